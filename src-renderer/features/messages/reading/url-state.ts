import type { MessagesShown, TopicStart } from '../../../navigation/topic-address.ts'
import { omitUndefined } from '../../../navigation/timeline-route.ts'
import { fieldFiltersFromUrl, fieldFiltersToUrl } from '../scan/field-filters.ts'
import { filterToDraft, splitFilter } from '../../../common/query-box/query-draft.ts'
import type { ScanRequest } from '../scan/scan-state.ts'
import { searchFor, searchToUrlState, searchFromUrlState } from '../scan/search.ts'
import { offsetText, parseOffset } from '../../../../src-main/shared/text/offset-text.ts'
import { initialChoice, isStartKind, resolveRange, type StartChoice } from '../toolbar/start-choice.ts'
import type { TabState } from './tab-state.ts'

type Shown = Pick<TabState, 'choice' | 'partitions' | 'isolation' | 'showControl' | 'search' | 'fieldFilters' | 'openView'>

/** Returns the view state for the URL: only what differs from a topic that was just opened at `at`. */
export function viewToUrlState(view: Shown, at: TopicStart | undefined): MessagesShown | undefined {
  const { kind, offset, timestampMs, untilMs } = view.choice
  const hasTime = kind === 'time' || kind === 'between'
  const shown = omitUndefined({
    // The record at which the tab was opened is already in the URL.
    start: kind === 'record' || (kind === 'newest' && at === undefined) ? undefined : kind,
    offset: kind === 'offset' ? offsetText(offset) : undefined,
    timestampMs: hasTime ? (timestampMs ?? undefined) : undefined,
    untilMs: kind === 'between' ? (untilMs ?? undefined) : undefined,
    partitions: view.partitions ?? undefined,
    isolation: view.isolation === 'read-uncommitted' ? view.isolation : undefined,
    markers: view.showControl ? 'shown' : undefined,
    ...searchToUrlState(view.search),
    where: fieldFiltersToUrl(view.fieldFilters ?? []),
    layout: view.openView?.name,
  })
  return Object.keys(shown).length === 0 ? undefined : shown
}

/** Builds the view from the state in a URL. An incomplete or inverted range is ignored. */
export function viewFromUrlState(shown: MessagesShown | undefined, at: TopicStart | undefined): TabState {
  const first = initialChoice(at)
  const { start, offset = '', timestampMs = null, untilMs = null, partitions, isolation, markers, selected = '' } = shown ?? {}
  const typed = parseOffset(offset)
  const choice = isStartKind(start) ? { ...first, kind: start, timestampMs, untilMs } : first
  const record = /^(\d{1,7}):(\d{1,15})$/.exec(selected)
  return {
    choice: resolveRange(choice, 0) === null ? first : { ...choice, offset: 'choice' in typed ? typed.choice : first.offset },
    partitions: partitions ?? (shown === undefined && at?.kind === 'record' ? [at.partition] : null),
    isolation: isolation === 'read-uncommitted' ? isolation : 'read-committed',
    showControl: markers === 'shown',
    search: searchFromUrlState(shown ?? {}, Date.now()),
    fieldFilters: fieldFiltersFromUrl(shown?.where),
    selected: record === null ? null : { partition: Number(record[1]), offset: Number(record[2]) },
    isInspecting: record !== null,
    position: null,
  }
}

/** Builds the view for an existing scan, which keeps running after its tab is closed. */
export function viewFromScan({ start, untilMs, partitions, isolation, filter }: ScanRequest): TabState {
  const view = viewFromUrlState(undefined, undefined)
  let choice: StartChoice = view.choice
  if (start.kind === 'time')
    choice = { ...choice, kind: untilMs === null ? 'time' : 'between', timestampMs: start.timestampMs, untilMs }
  else if (start.kind === 'offset' || start.kind === 'offsets') choice = { ...choice, kind: 'offset', offset: start }
  else choice = { ...choice, kind: start.kind }
  const fieldFilters = splitFilter(filter).filter(part => part.kind === 'field')
  const nowMs = splitFilter(filter).find(part => part.kind === 'query')?.nowMs ?? Date.now()
  return { ...view, choice, partitions, isolation, search: searchFor(filterToDraft(filter), nowMs), fieldFilters }
}
