import { useCallback, useEffect, useMemo, useRef, useState, useContext } from 'react'
import { ChartBar, Play, RotateCw } from 'lucide-react'
import { useIsActiveTab } from '../../bridge/active.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { ShowStats, StatsTarget } from '../../common/records/stats-target.ts'
import { FieldActionsContext } from '../../common/field-actions.ts'
import { copyLink } from '../../navigation/copy-link.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { Skeleton } from '../../widgets/display/states.tsx'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { runAfterMenuClosed } from '../../widgets/input/focus.ts'
import { useAddColumn } from './grid/columns/use-add-column.ts'
import { WithHistogram } from './histogram/histogram.tsx'
import { MessagesBody } from './messages-body.tsx'
import { rowKey } from './reading/row-window.ts'
import type { ListProps, ListState } from './reading/list-state.ts'
import { SearchField } from './scan/search-field.tsx'
import { hasCode } from './scan/search.ts'
import { type FollowDraft, useFollowingList } from './scan/use-typed-draft.ts'
import { StatsPanel } from './stats/stats-panel.tsx'
import { texts as statsTexts } from './stats/texts.ts'
import { useStats, statsTargetField } from './stats/use-stats.ts'
import { PositionMenu } from './toolbar/position-menu.tsx'
import { findChosenTimeRange } from './toolbar/start-choice.ts'
import { type ColumnsInView, ViewMenu } from './toolbar/view-menu.tsx'
import { useMessages, type Messages, type MessagesViewProps } from './use-messages.ts'
import { OpenViewScope } from './views/open-view.tsx'
import { useListState } from './views/use-opening.ts'
import { ViewsMenu } from './views/views-menu.tsx'
import { texts } from './texts.ts'
import styles from './messages.module.css'
import toolbar from './toolbar/toolbar.module.css'
import { TabScopeContext, useTabState } from '../../tab-state/tab-state.ts'
import { viewToUrlState } from './reading/url-state.ts'
import { useArrivalFocus, useFocusRows } from './use-focus-rows.ts'
import { toListRoute } from './reading/read-context.ts'

const mostFrequentKeys: StatsTarget = { field: 'key', view: 'top' }

/**
 * The Messages view of a topic or a topic set: the toolbar, and the list of records with its histogram. A side panel shows either the selected record (the
 * inspector) or the statistics of a field.
 */
export function MessagesView(props: MessagesViewProps) {
  const { visit } = useContext(TabScopeContext)
  return <Visit key={visit} {...props} />
}

function Visit(props: MessagesViewProps) {
  const { list, changeList } = useListState(props)
  if (list === null) return <Skeleton lines={14} />
  return (
    <OpenViewScope list={list} changeList={changeList}>
      <OpenedMessages {...props} list={list} changeList={changeList} />
    </OpenViewScope>
  )
}

function OpenedMessages({ list: storedList, changeList, ...props }: MessagesViewProps & ListProps) {
  const [listState, followDraft] = useFollowingList({ list: storedList, changeList })
  const messages = useMessages(props, { list: listState, changeList })
  const { scan, pager, isPaging } = messages
  // `reading.choice` is what the user has chosen to read, such as the last hour. `readContext` has the resulting read settings.
  const { reading, context: readContext } = messages
  // The list reports which columns it shows, because the toolbar's menus need them.
  const [columns, setColumns] = useState<ColumnsInView | null>(null)
  const isActiveTab = useIsActiveTab()
  const stats = useStatsPanel(messages)
  usePageAction(toListRoute(props, {}), 'show-top-keys', () => stats.show(mostFrequentKeys))
  const fieldActions = useFieldActions(messages, columns)
  const [viewRef, focusRows] = useFocusRows(messages)
  useArrivalFocus(messages, [viewRef, focusRows])
  // The histogram highlights this range. It is null unless the user has chosen to read a time range.
  const chosenTimeRange = useMemo(() => findChosenTimeRange(reading.choice, readContext), [reading.choice, readContext])
  const readTimeRange = useCallback(
    (fromMs: number, untilMs: number) =>
      reading.chooseRange({ ...reading.choice, kind: 'between', timestampMs: fromMs, untilMs }),
    [reading],
  )
  // The histogram counts the listed matches, which typing, muting and Live make differ from those of the scan.
  const searchState = messages.searching.scan?.state
  const listedSearch = useMemo(() => searchState && { ...searchState, rows: messages.rows }, [searchState, messages.rows])
  const list = (
    <WithHistogram
      context={messages.selection.context}
      search={listedSearch}
      isActiveTab={isActiveTab}
      isCleared={messages.isCleared}
      hasSidePanel={messages.inspected !== null || stats.isShown}
      isLoadingRows={'topics' in readContext ? scan?.isRunning === true : isPaging && pager.isLoading}
      readRange={chosenTimeRange}
      onChoose={readTimeRange}
    >
      <MessagesBody
        messages={messages}
        onColumns={setColumns}
        onStats={stats.show}
        onCopyLink={() => copyViewLink(props, listState)}
      />
    </WithHistogram>
  )
  // The topic page owns the inspector. It places either that or the statistics panel beside the list.
  const listWithSidePanel = props.withInspector(list, {
    record: messages.inspected,
    onClose: messages.closeInspector,
    highlight: messages.highlight,
    panel: stats.panel,
    onStats: stats.show,
  })
  return (
    <div ref={viewRef} className={styles.view}>
      <Toolbar
        page={props}
        messages={messages}
        columns={columns}
        stats={stats}
        followDraft={followDraft}
        onArrowDown={focusRows}
      />
      <FieldActionsContext value={fieldActions}>{listWithSidePanel}</FieldActionsContext>
    </div>
  )
}

/** Lets the inspector add a field of its record as a column, or as a term of the query. */
function useFieldActions(messages: Messages, columns: ColumnsInView | null) {
  const addColumn = useAddColumn(messages, columns?.automaticFields ?? [])
  const addTerm = useLatestValue(messages.addTerm)
  return useMemo(() => ({ addColumn, addTerm: (term: string) => addTerm.current(term) }), [addColumn, addTerm])
}

/**
 * Owns the state of the statistics panel. `target` is the field and the kind of statistics to show, or null if the panel is closed.
 * The statistics are computed here and not in the panel, so that the computation continues while the inspector covers the panel.
 */
function useStatsPanel(messages: Messages) {
  const [target, setTarget] = useTabState(statsTargetField)
  const [timesOpened, setTimesOpened] = useState(0)
  const statsRun = useStats(messages, target)
  const panelRef = useRef<HTMLElement>(null)
  const buttonRef = useRef<HTMLButtonElement>(null)
  // Moves the focus to the panel each time it is opened.
  useEffect(() => {
    if (timesOpened === 0) return undefined
    return runAfterMenuClosed(() => panelRef.current?.focus())
  }, [timesOpened])
  const latest = useLatestValue({ closeInspector: messages.closeInspector, setTarget })
  // Stable, so that selecting a record does not render the previous one's value again.
  const show = useCallback<ShowStats>(
    next => {
      // Close the inspector, which would cover the panel.
      latest.current.closeInspector()
      latest.current.setTarget(next)
      setTimesOpened(count => count + 1)
    },
    [latest],
  )
  const close = () => {
    setTarget(null)
    buttonRef.current?.focus()
  }
  const isShown = target !== null && messages.inspected === null
  return {
    show,
    isShown,
    buttonRef,
    toggle: () => (isShown ? close() : show(target ?? mostFrequentKeys)),
    panel: target && (
      <StatsPanel ref={panelRef} messages={messages} target={target} run={statsRun} onTarget={setTarget} onClose={close} />
    ),
  }
}

interface ToolbarProps {
  readonly page: MessagesViewProps
  readonly messages: Messages
  readonly columns: ColumnsInView | null
  readonly stats: ReturnType<typeof useStatsPanel>
  readonly followDraft: FollowDraft
  readonly onArrowDown: () => void
}

function Toolbar({ page, messages, columns, stats: { buttonRef, isShown, toggle }, followDraft, onArrowDown }: ToolbarProps) {
  const { reading, formats } = messages
  return (
    <div className={toolbar.bar} role="group" aria-label={texts.toolbar.name}>
      <PositionMenu reading={reading} />
      <SearchField messages={messages} followDraft={followDraft} onArrowDown={onArrowDown} />
      <ViewMenu reading={reading} formats={formats} columns={columns} />
      <ViewsMenu page={page} messages={messages} columns={columns} />
      <IconButton ref={buttonRef} label={statsTexts.name} tone="plain" isPressed={isShown} onClick={toggle}>
        <ChartBar aria-hidden />
      </IconButton>
      <IconButton label={texts.toolbar.refresh} tone="plain" onClick={() => reading.change({})}>
        <RotateCw aria-hidden />
      </IconButton>
      <Button isPressed={reading.isLive} onClick={() => reading.setLive(!reading.isLive)}>
        <Play aria-hidden /> {texts.toolbar.live}
      </Button>
    </div>
  )
}

/** Copies a link to this view and its inspected record. The link is built from the view's state, because the URL lags behind that. */
function copyViewLink(page: MessagesViewProps, list: ListState): void {
  const { selected, isInspecting, search } = list
  const inspectedRecord = isInspecting && selected !== null ? { selected: rowKey(selected) } : {}
  const viewState = { ...viewToUrlState(list, page.at), ...inspectedRecord }
  const queryHasCode = hasCode(search.draft.text)
  // Links never contain the JavaScript of a query, so the user is told that it is missing.
  if (queryHasCode) showToast({ level: 'info', title: texts.foot.codeOmitted, detail: texts.foot.linkWithoutCode })
  copyLink(toListRoute(page, viewState, page.at))
}
