// Describes a list as a slice. What a slice cannot express is named, so that it never takes more records than the list without saying so.
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { LogEnds } from '../../../../src-main/contract/views/search.ts'
import type { TopicSet } from '../../../../src-main/contract/topic-set.ts'
import { hasEndOffsets } from '../../../../src-main/shared/text/offset-text.ts'
import { emptyDraft, filterToDraft, type ScanFilter, splitFilter } from '../../../common/query-box/query-draft.ts'
import type { SliceOrigin } from '../../../navigation/slice-origin.ts'
import { type ListContext, toRowContext } from '../reading/read-context.ts'
import type { RowPosition } from '../reading/row-window.ts'
import { filterText } from '../scan/filter-draft.ts'
import type { ListedRow } from './chosen-rows.ts'
import { texts } from './texts.ts'

const words = texts.slice

export interface OpenEndFacts {
  readonly start: LogEnds
  /** Whether the list has only this open end. */
  readonly isCleared: boolean
  readonly rows: readonly Pick<RecordRow, 'timestampMs'>[]
}

/** `listed` are the rows on screen, if they are the whole result. */
export function toSliceOrigin(
  context: ListContext,
  filter: ScanFilter | null,
  listed: readonly RowPosition[] | null,
  openEnd?: OpenEndFacts,
): SliceOrigin {
  const topics = chooseTopics(context, listed ?? [])
  const range = openEnd?.isCleared === true ? convertClearedRange(context, openEnd) : convertRange(context, filter)
  const hasEnd = context.untilMs !== null || hasEndOffsets(context.start)
  const omissions = hasEnd && (openEnd?.rows.length ?? 0) > 0 ? [words.droppedLiveRows] : []
  const decoding = convertDecoders(context, filter === null ? null : topics)
  return {
    topics,
    partitions: range.partitions,
    span: range.span,
    query: filter === null ? emptyDraft : filterToDraft(filter),
    decoders: decoding.decoders,
    differences: [
      ...range.differences,
      ...omissions,
      ...listDroppedFilters(filter).map(words.droppedFilter),
      ...decoding.differences,
    ],
  }
}

/** For a search that has read only parts of its range. The slice would read all of it, so it gets just the period of the matches. */
export function toSliceOfMatches(context: ListContext, filter: ScanFilter | null, listed: readonly ListedRow[]): SliceOrigin {
  const origin = toSliceOrigin(context, filter, listed)
  const times = listed.map(row => row.timestampMs ?? -1).sort((a, b) => a - b)
  const [fromMs = -1] = times
  if (fromMs < 0) return origin
  const span = { kind: 'times', fromMs, untilMs: (times.at(-1) ?? fromMs) + 1 } as const
  return { ...origin, span, differences: [...origin.differences, words.periodOfMatches] }
}

/** A set's topics without a match are left out, because they would arrive empty. */
function chooseTopics(context: ListContext, rows: readonly RowPosition[]): TopicSet {
  if (!('topics' in context)) return { kind: 'names', names: [context.topic] }
  const names = [...new Set(rows.flatMap(row => row.topic ?? []))].sort()
  return names.length === 0 ? context.topics : { kind: 'names', names }
}

/** A slice cannot start each topic at its own offsets, so that of a set starts at the time of its earliest row. */
function convertClearedRange(context: ListContext, { start, rows }: OpenEndFacts): ReturnType<typeof convertRange> {
  if ('topic' in context) {
    const offsets = start.offsets.map(({ partition, offset }) => ({ partition, offset }))
    const partitions = context.partitions ?? offsets.map(it => it.partition)
    return {
      ...convertRange({ ...context, partitions, start: { kind: 'offsets', offsets } }, null),
      partitions: context.partitions,
    }
  }
  const fromMs = rows.reduce((earliest, row) => Math.min(earliest, Math.max(0, row.timestampMs)), Date.now())
  return { partitions: null, span: { kind: 'times', fromMs, untilMs: null }, differences: [words.clearedByTime] }
}

function convertRange(
  { partitions, start, untilMs }: ListContext,
  filter: ScanFilter | null,
): Pick<SliceOrigin, 'partitions' | 'span' | 'differences'> {
  if (start.kind !== 'offset' && start.kind !== 'offsets') {
    const fromMs = start.kind === 'time' ? start.timestampMs : null
    if (fromMs !== null || untilMs !== null) return { partitions, span: { kind: 'times', fromMs, untilMs }, differences: [] }
    // A search covers the whole topic, even if it starts at the newest record.
    return { partitions, span: start.kind === 'newest' && filter === null ? null : { kind: 'all' }, differences: [] }
  }
  const differences = untilMs === null ? [] : [words.droppedEndTime]
  if (start.kind === 'offset') return { partitions, span: { kind: 'offsets', first: start.offset, last: null }, differences }
  const offsets = start.offsets.filter(it => partitions?.includes(it.partition) ?? true)
  const named = offsets.map(it => it.partition)
  // Unless the offsets have ends, the list also reads the other partitions, from their start.
  const readsOthers = !hasEndOffsets(start) && (partitions === null || partitions.length > named.length)
  const firsts = [...offsets.map(it => it.offset), ...(readsOthers ? [0] : [])]
  const ends = offsets.map(it => it.untilOffset ?? Infinity)
  const end = Math.max(0, ...ends)
  const isWider = new Set(firsts).size > 1 || new Set(ends).size > 1
  return {
    partitions: readsOthers || named.length === 0 ? partitions : named,
    span: {
      kind: 'offsets',
      first: firsts.length === 0 ? null : Math.min(...firsts),
      last: end === Infinity || end === 0 ? null : end - 1,
    },
    differences: isWider ? [...differences, words.widerOffsets] : differences,
  }
}

/** The dialog's query box has room for one query and one script. */
function listDroppedFilters(filter: ScanFilter | null): string[] {
  const parts = filter === null ? [] : splitFilter(filter)
  const kept = new Set<ScanFilter | undefined>([
    parts.find(it => it.kind === 'query'),
    parts.find(it => it.kind === 'javascript'),
  ])
  return parts.filter(it => !kept.has(it)).map(filterText)
}

/** A slice has one choice of decoders for all of its topics. They only matter for a query, without which `searched` is null. */
function convertDecoders(context: ListContext, searched: TopicSet | null): Pick<SliceOrigin, 'decoders' | 'differences'> {
  if (searched === null) return { decoders: null, differences: [] }
  const [topic, ...others] = searched.kind === 'names' ? searched.names : []
  if (topic === undefined || others.length > 0) {
    const chosen = 'topics' in context ? context.decoders : []
    const isAffected = chosen.some(it => searched.kind !== 'names' || searched.names.includes(it.topic))
    return { decoders: null, differences: isAffected ? [words.droppedDecoders] : [] }
  }
  const { keyDecoder, valueDecoder } = toRowContext(context, { topic })
  return { decoders: keyDecoder === 'auto' && valueDecoder === 'auto' ? null : { keyDecoder, valueDecoder }, differences: [] }
}
