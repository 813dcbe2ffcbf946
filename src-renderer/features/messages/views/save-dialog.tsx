import { type ReactNode, useState } from 'react'
import type { SavedFileState, AnySavedView } from '../../../../src-main/contract/calls/saved.ts'
import { searchToView, listAllViews } from '../../../../src-main/shared/fields/saved-view.ts'
import { minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { decoderTitle } from '../../../common/decoders/decoder-choice.ts'
import { NameDialog } from '../../../common/name-dialog.tsx'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { Facts } from '../../../widgets/layout/layout.tsx'
import { useNow } from '../../../widgets/display/states.tsx'
import { showToast } from '../../../widgets/dialogs/toasts.ts'
import { filterText } from '../scan/filter-draft.ts'
import { shortenLabel } from '../scan/search-history.ts'
import { texts as messagesTexts } from '../texts.ts'
import { texts as timeTexts } from '../../../common/time/texts.ts'
import { partitionsText } from '../toolbar/partition-list.ts'
import { positionText, type StartChoice } from '../toolbar/start-choice.ts'
import type { ColumnsInView } from '../toolbar/view-menu.tsx'
import type { Messages } from '../use-messages.ts'
import { useOpenView } from './open-view.tsx'
import { useOwnQueries } from './own-queries.ts'
import { texts as savedViewTexts } from './texts.ts'
import { summarizeView, describeViewTopics, isForAnyTopic } from './view-route.ts'
import { toSavedColumns } from './view-columns.ts'
import { pageToView } from './view-state.ts'
import type { TopicSet } from '../../../../src-main/contract/topic-set.ts'
import { tryCompilePattern } from '../../../navigation/topic-set.ts'

const labels = savedViewTexts.save

interface SaveViewDialogProps {
  /** The file that stores the saved views. */
  readonly file: SavedFileState
  /** The state of the Messages page. */
  readonly messages: Messages
  readonly columns: ColumnsInView | null
  readonly onClose: () => void
}

/**
 * Saves the state of the Messages page as a named view: its topic, range, Live, query, columns and decoders. The user can instead save
 * only the query, which gives a plain search that applies to any topic.
 */
export function SaveViewDialog({ file, messages, columns, onClose }: SaveViewDialogProps) {
  // The saved view that the page is currently showing, if any.
  const [openView, setOpenView] = useOpenView()
  const [isOnlyQuery, setOnlyQuery] = useState(false)
  const ownQueries = useOwnQueries()
  const fullView = buildViewFromPage(messages, columns)
  const view = isOnlyQuery ? searchToView(fullView) : fullView
  const findSavedView = (name: string) => listAllViews(file).find(saved => saved.name === name)
  const save = async (name: string) => {
    await bridge.call('saved.changeAnyView', { before: findSavedView(name) ?? null, after: { ...view, name } })
    ownQueries.remember(view.query, file)
    if (openView !== undefined && !isOnlyQuery) setOpenView({ ...openView, name })
    showToast({ level: 'info', title: labels.saved(name), detail: file.path })
  }
  const describeReplacement = (name: string) => {
    const replacedView = findSavedView(name)
    return replacedView && { action: labels.replace, hint: labels.replaces(shortenLabel(summarizeView(replacedView))) }
  }
  // A view cannot store the filters on single fields.
  const unsavedFilterTexts = messages.searching.fieldFilters.map(filterText)
  return (
    <NameDialog
      title={labels.title}
      initial={openView?.name ?? ''}
      describeReplacement={describeReplacement}
      run={save}
      onClose={onClose}
    >
      <Summary view={view} startChoice={messages.reading.choice} />
      {fullView.query !== '' && <Checkbox label={labels.onlyQuery} checked={isOnlyQuery} onChange={setOnlyQuery} />}
      {unsavedFilterTexts.length > 0 && <p className="warn">{labels.leftOut(unsavedFilterTexts.join(', '))}</p>}
    </NameDialog>
  )
}

function buildViewFromPage({ context, reading, searching, loadedRows, fields }: Messages, columns: ColumnsInView | null) {
  const sortedBy = reading.sorting?.column
  // The table ignores a sort by a hidden column.
  const isSorted = sortedBy === 'time' || columns?.sortable.some(({ id }) => id === sortedBy) === true
  const sorting = isSorted ? reading.sorting : null
  const content = { hasStoredColumns: fields.length > 0, hasRows: loadedRows.length > 0, sortedBy: sorting?.column }
  const page = {
    ...reading,
    sorting,
    muted: 'topics' in context ? reading.muted.filter(topic => isInSet(context.topics, topic)) : [],
    search: searching.search,
    columns: columns === null ? { columns: null } : toSavedColumns(columns, content),
  }
  if ('topic' in context)
    return pageToView({ ...page, topic: context.topic, decoders: { key: context.keyDecoder, value: context.valueDecoder } })
  const view = pageToView({ ...page, topic: null, partitions: null, decoders: { key: 'auto', value: 'auto' } })
  return { ...view, topics: context.topics, decoders: context.decoders.filter(({ topic }) => isInSet(context.topics, topic)) }
}

function isInSet(topics: TopicSet, topic: string): boolean {
  if (topics.kind === 'pattern') return tryCompilePattern(topics.pattern)?.test(topic) === true
  return topics.kind === 'all' || topics.names.includes(topic)
}

/** Lists what will be saved. `startChoice` is where the page starts reading, such as at the newest record or at a time. */
function Summary({ view, startChoice }: { readonly view: AnySavedView; readonly startChoice: StartChoice }) {
  const { partitions, isolation, query, caseSensitive, columns, order, keyDecoder, valueDecoder } = view
  const timeZone = useTimeZone()
  const nowMs = useNow(minuteMs)
  const rangeText =
    view.live === 'only-new'
      ? labels.onlyNew
      : (describeRelativeRange(view, startChoice) ?? positionText(startChoice, timeZone, nowMs))
  const joinPresent = (...parts: readonly (string | false)[]) => parts.filter(Boolean).join(', ')
  const recordsText = joinPresent(
    partitions !== null && partitionsText(partitions),
    isolation !== 'read-committed' && messagesTexts.view.uncommitted,
  )
  const decodersText = joinPresent(
    ...(view.decoders ?? []).map(it => `${it.topic}: ${decoderTitle(it.valueDecoder)}`),
    valueDecoder !== 'auto' && decoderTitle(valueDecoder),
    keyDecoder !== 'auto' && messagesTexts.view.keyAs(decoderTitle(keyDecoder)),
  )
  const facts: (readonly [string, ReactNode])[] = [
    [labels.topic, describeViewTopics(view)],
    [labels.range, !isForAnyTopic(view) && rangeText],
    [labels.live, view.live !== undefined && labels.liveOn],
    [labels.muted, view.muted?.join(', ')],
    [labels.records, recordsText],
    [labels.query, query !== '' && caseSensitive ? labels.matchingCase(query) : query],
    [labels.columns, columns?.join(', ')],
    [labels.shownColumns, view.shownColumns?.join(', ')],
    [labels.hiddenColumns, view.hiddenColumns?.join(', ')],
    [labels.order, order && labels.orderBy(order.by, order.descending)],
    [labels.decoders, decodersText],
  ]
  return <Facts facts={facts.filter(([, value]) => Boolean(value))} />
}

/**
 * Describes a range with a relative time as the user typed it, such as `From -6h`, to show that it will stay relative. Returns
 * undefined if the range has no relative time.
 */
function describeRelativeRange({ from, until }: AnySavedView, startChoice: StartChoice): string | undefined {
  const relativeTimes = Object.values(startChoice.typedTimes ?? {})
  const hasRelativeTime = relativeTimes.some(text => text === from || text === until)
  if (!hasRelativeTime) return undefined
  if (from !== null && until !== null) return timeTexts.range(from, until)
  if (from !== null) return labels.from(from)
  return until === null ? undefined : labels.until(until)
}
