/** The offsets from `from` up to, but not including, `to`. */
interface OffsetRange {
  readonly from: number
  readonly to: number
}

/**
 * - `gap`: the first segment is missing, or one between two others.
 * - `possible-gap`: the same, unless the topic is compacted. Its configuration is not known yet when a log is loaded.
 * - `reported-gap`: a gap that no replica could fill. It is remembered so that it is reported only once.
 * - `end`: the log ended at `to`, and now ends earlier.
 * - `open-end`: the same, but the log may have been longer than `to`.
 */
export const missingRangeKinds = ['gap', 'possible-gap', 'reported-gap', 'end', 'open-end'] as const

export interface MissingRange extends OffsetRange {
  readonly kind: (typeof missingRangeKinds)[number]
}

export const isGap = ({ kind }: MissingRange): boolean => kind !== 'end' && kind !== 'open-end'

/** For a log that is known to have lost whatever followed its present end, but not how much that was. */
export const unknownEnd: MissingRange = { kind: 'open-end', from: 0, to: 0 }

/** What a log was found to hold, and what its checkpoints say that it held. */
export interface LogInspection {
  readonly logStartOffset: number
  readonly logEndOffset: number
  /** Between the end of a segment and the base offset of the next. `hasOrphans`: index files of the missing segment are left. */
  readonly segmentGaps: readonly (OffsetRange & { readonly hasOrphans: boolean })[]
  /** Compaction has left gaps below it. */
  readonly firstDirtyOffset: number
  readonly expected: OffsetRange
  /** After a clean shutdown the checkpoints have the exact log end; otherwise they have a lower bound. */
  readonly isEndExact: boolean
}

/** DISK-42: the offsets that a log has lost, in ascending order. `earlier` are those that previous starts have found. */
export function findMissingRanges(log: LogInspection, earlier: readonly MissingRange[]): MissingRange[] {
  return [...findMissingStart(log, earlier), ...findGaps(log, earlier), ...findMissingEnd(log, earlier)]
}

function findMissingStart({ expected, logStartOffset }: LogInspection, earlier: readonly MissingRange[]): MissingRange[] {
  const pending = earlier.filter(range => range.kind === 'gap' && range.to <= logStartOffset)
  const from = Math.min(expected.from, ...pending.map(range => range.from))
  return from < logStartOffset ? [{ kind: 'gap', from, to: logStartOffset }] : []
}

function findGaps(log: LogInspection, earlier: readonly MissingRange[]): MissingRange[] {
  return log.segmentGaps.flatMap(({ from, to, hasOrphans }): MissingRange[] => {
    if (to <= log.logStartOffset) return []
    const range = { from: Math.max(from, log.logStartOffset), to }
    const known = earlier.find(one => isGap(one) && one.to === to && one.from <= range.from)
    if (known !== undefined) return [{ ...range, kind: known.kind }]
    if (hasOrphans) return [{ ...range, kind: 'gap' }]
    return from >= log.firstDirtyOffset ? [{ ...range, kind: 'possible-gap' }] : []
  })
}

function findMissingEnd(log: LogInspection, earlier: readonly MissingRange[]): MissingRange[] {
  const from = log.logEndOffset
  const found: MissingRange = { kind: log.isEndExact ? 'end' : 'open-end', from, to: log.expected.to }
  const pending = earlier.filter(range => range.kind === 'open-end' || (range.kind === 'end' && range.to > from))
  const ends = found.to > from ? [found, ...pending] : pending
  if (ends.length === 0) return []
  const to = Math.max(from, ...ends.map(range => range.to))
  return [{ kind: ends.some(range => range.kind === 'open-end') ? 'open-end' : 'end', from, to }]
}

/** For example `offsets 0 to 99 and from 200 on`. */
export function describeRanges(ranges: readonly MissingRange[]): string {
  if (ranges.some(({ kind, from }) => kind === 'open-end' && from === 0)) return 'all offsets'
  const parts = ranges.map(({ kind, from, to }) => {
    if (kind === 'open-end') return `from ${from} on`
    return to - from === 1 ? `${from}` : `${from} to ${to - 1}`
  })
  const isOneOffset = parts.length === 1 && !parts[0]?.includes(' ')
  return `${isOneOffset ? 'offset' : 'offsets'} ${parts.join(' and ')}`
}
