import { memo, type Ref, useEffect, useImperativeHandle, useMemo, useRef, useState } from 'react'
import * as z from 'zod/mini'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useCall } from '../../bridge/use-call.ts'
import type { CodeEditor } from '../../editor/monaco.ts'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { formatPoison } from '../../../src-main/shared/wording/poison-text.ts'
import { damagedOffsets, damagedPosition } from '../../common/records/damage-text.ts'
import { type DecoderChoices, useDecoderChoices } from '../../common/decoders/decoder-choice.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import { useCommands } from '../../widgets/input/commands.ts'
import { Banner, FailureState, Skeleton } from '../../widgets/display/states.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import type { ShowStats } from '../../common/records/stats-target.ts'
import type { TreeOptions } from './field-tree.tsx'
import { InspectorBar, type InspectorBarProps, tabTitles, TextTools } from './inspector-bar.tsx'
import { LocationView } from './location-view.tsx'
import { batchFactList } from './record-facts.ts'
import { PartView, type TextOptions } from './part-view.tsx'
import { RecordActions } from './record-actions.tsx'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { FactsList, FactsPane } from './facts-pane.tsx'
import { DeadLetterBanner } from './dead-letter-banner.tsx'
import { HeadersView } from './headers-view.tsx'
import { memoryField, savedField, useTabState } from '../../tab-state/tab-state.ts'
import type { TopicView } from '../../navigation/topic-address.ts'
import { RecordHistoryLoader } from '../../common/record-history/history-view.tsx'
import { type InspectorTab, useInspectorTab } from '../../common/records/inspector-tab.ts'

const maximizedField = savedField('inspector.maximized', z.boolean(), false, { scope: 'visit' })
/** Not saved, because the id of a node consists of names from a record. */
const expandedField = memoryField<TreeOptions['expanded']>('inspector.expanded', new Map())

export interface InspectorProps {
  readonly connection: string
  readonly topic: string
  readonly record: { readonly partition: number; readonly offset: number }
  /** Each view of a topic has an inspector of its own. */
  readonly view?: TopicView
  /** The search pattern to highlight. */
  readonly highlight?: RegExp | null
  /** Shows the record in the row above (-1) or below (1). */
  readonly onStep?: (step: -1 | 1) => void
  /** Receives a function that scrolls the content by a page, so that the list can keep the focus. */
  readonly pagerRef?: Ref<(step: -1 | 1) => void>
  /** Opens the statistics of a field, if the page has them. */
  readonly onStats?: ShowStats
  readonly onClose: () => void
}

/** Shows one record with its value, key, headers, history and metadata. */
export function Inspector(props: InspectorProps) {
  const { connection, topic, view = 'messages', highlight = null, onStep, onStats } = props
  const { partition, offset } = props.record
  const record = useMemo(() => ({ connection, topic, partition, offset }), [connection, topic, partition, offset])
  const [decoders, setDecoders] = useDecoderChoices(connection, topic)
  const detailCall = useCall('records.detail', { ...record, keyDecoder: decoders.key, valueDecoder: decoders.value })
  const detail = useLastDetail(detailCall.data, detailCall.failure !== undefined)
  const isLoading = detailCall.data === undefined && detailCall.failure === undefined
  const isSlow = useIsSlow(isLoading)
  const { tab: chosenTab, setTab, resetTab, leaderEpoch } = useInspectorTab(view, record)
  // Only the history can say why an offset has no record.
  const tab = detailCall.failure?.code === 'NOT_FOUND' ? 'history' : chosenTab
  const { textOptions, toolbarProps } = useViewOptions(record, highlight, onStats)
  const section = useRef<HTMLElement>(null)
  const [isMaximized, setMaximized] = useTabState(maximizedField, view)
  const onClose = () => {
    resetTab()
    setMaximized(false)
    props.onClose()
  }
  const toggleMaximized = () => {
    // The shortcut is the letter M. It is ignored in menus, lists and dialogs, where a letter may select an entry.
    if (document.activeElement?.closest('[role=menu], [role=listbox], [role=dialog]')) return
    // Maximizing hides the list, so move the focus into the inspector first.
    if (section.current?.contains(document.activeElement) === false) section.current.focus()
    setMaximized(!isMaximized)
  }
  const barActions = useStableActions({ onTab: setTab, onStep, onMaximize: toggleMaximized, onClose })
  useImperativeHandle(props.pagerRef, () => step => scrollByPage(step, section.current, toolbarProps.editor))
  useCommands({ closePanel: onClose, maximizeInspector: toggleMaximized })

  return (
    <section
      ref={section}
      tabIndex={-1}
      data-maximized={isMaximized}
      aria-label={texts.name}
      aria-busy={isLoading}
      data-slow={isSlow}
      className={styles.inspector}
      onKeyDown={event => {
        if (event.key !== 'Escape' || event.defaultPrevented) return
        event.preventDefault()
        onClose()
      }}
    >
      <div className={styles.layout}>
        <InspectorBar
          tab={tab}
          headerCount={detail?.headers.length}
          isMaximized={isMaximized}
          {...barActions}
          text={toolbarProps}
        />
        {tab === 'history' ? (
          <HistoryPanel record={record} leaderEpoch={leaderEpoch} detail={detailCall.data} />
        ) : (
          <>
            <div className={styles.content} role="tabpanel" aria-label={tabTitles[tab]}>
              {detailCall.failure !== undefined && (
                <FailureState failure={detailCall.failure} onRetry={() => void detailCall.reload()} />
              )}
              {detail?.deadLetter !== undefined && (
                <DeadLetterBanner record={record} deadLetter={detail.deadLetter} isLoading={isLoading} />
              )}
              {detail !== undefined && <TransactionBanner detail={detail} />}
              {detail === undefined && detailCall.failure === undefined && <Skeleton lines={6} />}
              {detail !== undefined && (
                <Content
                  connection={connection}
                  detail={detail}
                  tab={tab}
                  decoders={decoders}
                  options={textOptions}
                  onStats={onStats}
                />
              )}
              {detail !== undefined && (tab === 'value' || tab === 'key') && <PoisonBanners detail={detail} />}
            </div>
            {(tab === 'value' || tab === 'key' || tab === 'headers') && (
              <TextTools {...toolbarProps} tab={tab} detail={detail} choices={decoders} onChoices={setDecoders} />
            )}
            {tab !== 'details' &&
              (detail === undefined ? <div className={styles.facts} /> : <FactsPane detail={detail} connection={connection} />)}
            <RecordActions
              record={record}
              detail={detailCall.data}
              choices={decoders}
              offersResend={detail?.deadLetter === undefined && (detail?.control ?? null) === null}
            />
          </>
        )}
      </div>
    </section>
  )
}

const slowLoadMs = 120

/** The previous record is dimmed only if the next one is slow. A delayed CSS transition would repaint the editor for every record. */
function useIsSlow(isLoading: boolean): boolean {
  const [isSlow, setSlow] = useState(false)
  useEffect(() => {
    if (!isLoading) return undefined
    const timer = setTimeout(() => setSlow(true), slowLoadMs)
    return () => clearTimeout(timer)
  }, [isLoading])
  if (isSlow && !isLoading) setSlow(false)
  return isSlow
}

type BarActions = Pick<InspectorBarProps, 'onTab' | 'onStep' | 'onMaximize' | 'onClose'>

/** Keeps the identity of the bar's callbacks, so that the next record does not render the bar. */
function useStableActions(actions: BarActions): BarActions {
  const latest = useLatestValue(actions)
  const canStep = actions.onStep !== undefined
  return useMemo(
    () => ({
      onTab: tab => latest.current.onTab(tab),
      onStep: canStep ? step => latest.current.onStep?.(step) : undefined,
      onMaximize: () => latest.current.onMaximize(),
      onClose: () => latest.current.onClose(),
    }),
    [latest, canStep],
  )
}

/** A page overlaps the previous one by the rest of its height. */
const pageShare = 0.85

function scrollByPage(step: number, section: HTMLElement | null, editor: CodeEditor | undefined): void {
  if (editor !== undefined) return editor.setScrollTop(editor.getScrollTop() + step * pageShare * editor.getLayoutInfo().height)
  const pane = [...(section?.querySelectorAll('[role=tabpanel], [role=tabpanel] [tabindex]') ?? [])].find(
    it => it.scrollHeight > it.clientHeight,
  )
  pane?.scrollBy(0, step * pageShare * pane.clientHeight)
}

interface HistoryPanelProps {
  readonly record: RecordId
  readonly leaderEpoch: number | undefined
  /** What the log has at the offset now. A history does not need it. */
  readonly detail: RecordDetail | undefined
}

function HistoryPanel({ record: { connection, ...position }, leaderEpoch, detail }: HistoryPanelProps) {
  const target = leaderEpoch === undefined ? position : { ...position, leaderEpoch }
  const isOffsetReused = leaderEpoch !== undefined && detail !== undefined && detail.batch.leaderEpoch !== leaderEpoch
  return (
    <div className={styles.history} role="tabpanel" aria-label={texts.bar.history} tabIndex={0}>
      {isOffsetReused && (
        <p className="warn">A later leader has reused this offset. The list and the other tabs show the new record.</p>
      )}
      <RecordHistoryLoader key={JSON.stringify(target)} connection={connection} target={target} />
    </div>
  )
}

/** How keys, values and headers are shown. These choices stay while the user steps through records. */
function useViewOptions(record: RecordId, highlight: RegExp | null, onStats: ShowStats | undefined) {
  const [wordWrap, onWordWrap] = useRemembered('inspector.wrap', true, isBoolean)
  const [showHex, onShowHex] = useRemembered('inspector.hex', false, isBoolean)
  const [showTree, onShowTree] = useRemembered('inspector.tree', false, isBoolean)
  const [editor, onEditor] = useState<CodeEditor | undefined>(undefined)
  const [expanded, setExpanded] = useTabState(expandedField)
  const onExpand = (id: string, isExpanded: boolean) => setExpanded(new Map(expanded).set(id, isExpanded))
  const plainOptions = useMemo(() => ({ wordWrap, showHex, highlight, onEditor, tree: null }), [wordWrap, showHex, highlight])
  const toolbarProps = useMemo(
    () => ({ wordWrap, showHex, showTree, editor, onWordWrap, onShowHex, onShowTree }),
    [wordWrap, showHex, showTree, editor, onWordWrap, onShowHex, onShowTree],
  )
  return {
    textOptions: showTree ? { ...plainOptions, tree: { record, expanded, onExpand, onStats } } : plainOptions,
    toolbarProps,
  }
}

/**
 * Returns the previous record until the next one is loaded, so that moving through rows does not flicker. The result is only for display:
 * actions such as copying use the loaded data itself, so that they never apply to the previous record.
 */
function useLastDetail(data: RecordDetail | undefined, hasFailed: boolean): RecordDetail | undefined {
  const [lastDetail, setLastDetail] = useState(data)
  // In an effect, this would render the whole inspector once more.
  if ((data !== undefined || hasFailed) && data !== lastDetail) setLastDetail(data)
  return hasFailed ? undefined : (data ?? lastDetail)
}

interface ContentProps {
  readonly connection: string
  readonly detail: RecordDetail
  readonly tab: Exclude<InspectorTab, 'history'>
  readonly decoders: DecoderChoices
  readonly options: TextOptions
  readonly onStats: ShowStats | undefined
}

/** The content of the current tab. Its partition and offset come from `detail`, which is the previous record while the next one loads. */
const Content = memo(function Content({ connection, detail, tab, decoders, options, onStats }: ContentProps) {
  const { topic, partition, offset } = detail
  const record: RecordId = useMemo(() => ({ connection, topic, partition, offset }), [connection, topic, partition, offset])
  const timeZone = useTimeZone()
  if (tab === 'headers') return <HeadersView record={record} headers={detail.headers} options={options} onStats={onStats} />
  if (tab === 'details') return <FactsPane detail={detail} connection={connection} />
  if (tab === 'location') return <LocationView key={`${topic} ${partition} ${offset}`} record={record} />
  if (tab === 'batch')
    return (
      <div className={styles.batch} tabIndex={0} role="group" aria-label={texts.bar.batch}>
        <FactsList facts={batchFactList(detail, timeZone)} />
      </div>
    )
  return (
    <PartView
      {...options}
      key={tab}
      record={record}
      name={tab}
      title={texts.bar[tab]}
      part={detail[tab]}
      decoder={decoders[tab]}
      damage={describeDamage(detail)}
    />
  )
})

/** A link can open an offset that the list hides, as applications never see it. */
function TransactionBanner({ detail: { control, transaction } }: { readonly detail: RecordDetail }) {
  if (control !== null) return <Banner tone="info">{texts.part.marker(control)}</Banner>
  return transaction === 'aborted' && <Banner tone="info">{texts.part.aborted}</Banner>
}

/**
 * Warns of a poison pill: a key or a value that does not match its topic's format. The key tab and the value tab show the same banners,
 * because the inspector opens on the value, and the user would otherwise miss a bad key.
 */
const PoisonBanners = ({ detail }: { readonly detail: RecordDetail }) =>
  (['key', 'value'] as const).map(part => {
    const poison = detail[part]?.poison
    return (
      poison && (
        <Banner key={part} tone="bad">
          <strong>{texts.part.poison}</strong> {formatPoison(part, poison)}
        </Banner>
      )
    )
  })

function describeDamage({ offset, damage }: RecordDetail): string | undefined {
  if (damage === undefined) return undefined
  return texts.part.damaged(damagedOffsets(offset, damage), damage.reason, damagedPosition(damage))
}
