// Decides which records the pages of a session can reach. The two sides of a start have no record in common.
import type { ParsedOf } from '../../contract/contract.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { listRangePartitions, requestedOffset, type StartOffsets } from '../reading/start-offsets.ts'
import { inTimeRange } from '../reading/time-range.ts'
import type { TopicReader } from '../reading/topic-reader.ts'

type SessionRequest = Pick<ParsedOf<'records.open'>, 'partitions' | 'start' | 'untilMs' | 'side' | 'fromNewest'>

interface SessionRange extends StartOffsets {
  /** Whether a record within `ranges` belongs to the session. */
  readonly includes: (record: LogRecord, partition: number) => boolean
}

export async function resolveSessionRange(
  reader: TopicReader,
  request: SessionRequest,
  signal: AbortSignal,
): Promise<SessionRange> {
  const { start, side } = request
  if (side === 'before-start') return await resolveEarlierRange(reader, request, signal)
  const offsets = await reader.resolveStart({ ...request, signal })
  const isInTimeRange = inTimeRange(request)
  if (side === undefined || start.kind === 'newest' || start.kind === 'oldest') return { ...offsets, includes: isInTimeRange }
  // An offset beyond the end of a partition also excludes the records that are produced until it is reached.
  const firstOffsets = new Map(offsets.partitions.map(({ partition }) => [partition, requestedOffset(start, partition) ?? 0]))
  const range = clipAtAnchor(offsets, 'forward')
  return {
    ...range,
    ...(request.fromNewest === true && { anchor: range.partitions.map(it => it.endOffset), firstDirection: 'backward' }),
    includes: (record, partition) =>
      isInTimeRange(record) && (record.damage?.lastOffset ?? record.offset) >= (firstOffsets.get(partition) ?? 0),
  }
}

async function resolveEarlierRange(
  reader: TopicReader,
  { partitions, start }: SessionRequest,
  signal: AbortSignal,
): Promise<SessionRange> {
  // A record with an earlier time can have a later offset, so this is a time range of its own.
  if (start.kind === 'time') {
    const earlier = await resolveSessionRange(
      reader,
      { partitions, start: { kind: 'newest' }, untilMs: start.timestampMs },
      signal,
    )
    // A record without a timestamp may be in the result.
    return { ...earlier, includes: (record, partition) => record.timestampMs >= 0 && earlier.includes(record, partition) }
  }
  const withoutEnds =
    start.kind === 'offsets'
      ? { ...start, offsets: start.offsets.map(({ partition, offset }) => ({ partition, offset })) }
      : start
  const request = { partitions: partitions ?? listRangePartitions(start), start: withoutEnds, signal }
  const offsets = clipAtAnchor(await reader.resolveStart(request), 'backward')
  for (const { partition, endOffset } of offsets.partitions) reader.endAt(partition, endOffset)
  return { ...offsets, includes: () => true }
}

/** Keeps only the offsets that lie in one direction from the anchor. */
function clipAtAnchor(offsets: StartOffsets, direction: StartOffsets['firstDirection']): StartOffsets {
  const ranges = new Map(offsets.ranges)
  let recordsAtMost = 0
  const partitions = offsets.partitions.map((log, index) => {
    const anchor = offsets.anchor[index] as number
    const { from, to } = ranges.get(log.partition) ?? { from: 0, to: Number.POSITIVE_INFINITY }
    ranges.set(log.partition, direction === 'forward' ? { from: anchor, to } : { from, to: anchor })
    const clipped = direction === 'forward' ? { ...log, startOffset: anchor } : { ...log, endOffset: anchor }
    recordsAtMost += clipped.endOffset - clipped.startOffset
    return clipped
  })
  return {
    ...offsets,
    partitions,
    ranges,
    firstDirection: direction,
    recordsAtMost: Math.min(recordsAtMost, offsets.recordsAtMost),
  }
}
