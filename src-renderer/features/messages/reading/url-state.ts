// Converts between the state of a topic's Messages tab and the part of it that is stored in the URL (`MessagesShown`).
// In the tab's state, `choice` says where reading starts: at the newest or oldest records, at an offset, at a time, or between two times.
import type { MessagesShown, TopicStart } from '../../../navigation/topic-address.ts'
import { omitUndefined } from '../../../navigation/timeline-route.ts'
import { fieldFiltersFromUrl, fieldFiltersToUrl } from '../scan/field-filters.ts'
import { searchToUrlState, searchFromUrlState } from '../scan/search.ts'
import { offsetText, parseOffset } from '../../../../src-main/shared/text/offset-text.ts'
import { initialChoice, isChoiceFromNewest, isRange, isStartKind, resolveRange } from '../toolbar/start-choice.ts'
import type { ListState } from './list-state.ts'
import { isSameData } from '../../../tab-state/same-data.ts'
import { parseRowKey, rowKey } from './row-window.ts'

type UrlBackedState = Pick<
  ListState,
  | 'choice'
  | 'searchesNewestFirst'
  | 'partitions'
  | 'isolation'
  | 'showControl'
  | 'search'
  | 'origin'
  | 'fieldFilters'
  | 'openView'
  | 'isLive'
  | 'muted'
  | 'sorting'
>

/** Returns only what differs from a newly opened tab. `openedAt` is the record or time at which the tab was opened, if any. */
export function viewToUrlState(view: UrlBackedState, openedAt: TopicStart | undefined): MessagesShown | undefined {
  const { kind, offset, timestampMs, untilMs } = view.choice
  const isLive = view.isLive === true
  const hasTime = kind === 'time' || kind === 'between'
  // The record at which the tab was opened is already in the URL. Otherwise, `newest` is the default unless `openedAt` is set.
  const isStartImplied = kind === 'record' || (kind === 'newest' && openedAt === undefined && !view.searchesNewestFirst)
  const opensAtBottom = view.sorting?.column === 'time' && view.sorting.descending !== isChoiceFromNewest(view.choice)
  const urlState = omitUndefined({
    start: isStartImplied ? undefined : kind,
    offset: kind === 'offset' ? offsetText(offset) : undefined,
    timestampMs: hasTime ? (timestampMs ?? undefined) : undefined,
    untilMs: kind === 'between' ? (untilMs ?? undefined) : undefined,
    first: isRange(view.choice) && view.choice.fromNewest === true ? 'newest' : undefined,
    top: opensAtBottom ? (view.sorting.descending ? 'newest' : 'oldest') : undefined,
    partitions: view.partitions ?? undefined,
    isolation: view.isolation === 'read-uncommitted' ? view.isolation : undefined,
    markers: view.showControl ? 'shown' : undefined,
    ...searchToUrlState(view.search),
    origin: view.origin && view.search.submitted !== null ? rowKey(view.origin) : undefined,
    where: fieldFiltersToUrl(view.fieldFilters),
    layout: view.openView?.name,
    // The start `live` implies that Live is on.
    live: isLive === (kind === 'live') ? undefined : isLive ? 'on' : 'off',
    muted: view.muted?.join(',') || undefined,
  })
  return Object.keys(urlState).length === 0 ? undefined : urlState
}

const isTopicName = (name: string): boolean => /^[\w.-]{1,249}$/.test(name)

function parseOrigin(text = ''): Pick<ListState, 'origin'> {
  const { topic, partition, offset } = parseRowKey(text)
  return topic !== undefined && /^[\w.-]{1,249}:\d{1,7}:\d{1,15}$/.test(text) ? { origin: { topic, partition, offset } } : {}
}

/** Builds the view from the state in a URL. An incomplete or inverted range is ignored. */
export function viewFromUrlState(urlState: MessagesShown | undefined, openedAt: TopicStart | undefined): ListState {
  const defaultChoice = initialChoice(openedAt)
  const { start, offset = '', timestampMs = null, untilMs = null, partitions, isolation, markers, selected = '' } = urlState ?? {}
  const parsedOffset = parseOffset(offset)
  const choice = isStartKind(start) ? { ...defaultChoice, kind: start, timestampMs, untilMs } : defaultChoice
  const offsetChoice = 'choice' in parsedOffset ? parsedOffset.choice : defaultChoice.offset
  // Whether the range is valid does not depend on the current time.
  const anyTimeMs = 0
  const isRangeValid = resolveRange(choice, anyTimeMs) !== null
  // A plain link to a record shows only that record's partition.
  const defaultPartitions = urlState === undefined && openedAt?.kind === 'record' ? [openedAt.partition] : null
  const hasSelection = /^([\w.-]+:)?\d{1,7}:\d{1,15}$/.test(selected)
  return {
    choice: isRangeValid
      ? { ...choice, offset: offsetChoice, ...(urlState?.first === 'newest' && { fromNewest: true }) }
      : defaultChoice,
    ...(start === 'newest' && openedAt === undefined && { searchesNewestFirst: true }),
    ...(urlState?.top !== undefined && { sorting: { column: 'time', descending: urlState.top === 'newest' } }),
    partitions: partitions ?? defaultPartitions,
    isolation: isolation === 'read-uncommitted' ? isolation : 'read-committed',
    showControl: markers === 'shown',
    search: searchFromUrlState(urlState ?? {}, Date.now()),
    ...parseOrigin(urlState?.origin),
    fieldFilters: fieldFiltersFromUrl(urlState?.where),
    ...((urlState?.live !== undefined || start === 'live') && { isLive: urlState?.live !== 'off' }),
    ...(urlState?.muted !== undefined && { muted: urlState.muted.split(',').filter(isTopicName) }),
    selected: hasSelection ? parseRowKey(selected) : null,
    isInspecting: hasSelection,
    chosenAtMs: Date.now(),
  }
}

export const namesSavedView = (shown: MessagesShown | undefined): boolean =>
  shown?.view !== undefined || shown?.layout !== undefined

/**
 * A link keeps its spelling for as long as it leads to the list's state. The name of a saved view is always replaced, because opening
 * that view again would otherwise not change the URL, and so would have no effect.
 */
export function isUrlCurrent(list: ListState, at: TopicStart | undefined, shown: MessagesShown | undefined): boolean {
  const current = viewToUrlState(list, at)
  if (isSameData(current ?? {}, shown ?? {})) return true
  return !namesSavedView(shown) && isSameData(current, viewToUrlState(viewFromUrlState(shown, at), at))
}
