// Resolves where the user wants to start reading (oldest, newest, an offset or a time) to an offset in each partition.
// Timestamps need not ascend with offsets, so a record of a time range may come after the first record beyond that range. To find such
// "late" records, reading continues for some offsets.
import type { ClientErrorCode } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { PageBoundary, SessionPartition } from '../../contract/views/records.ts'
import { badInput, plainReason } from '../../base/failures.ts'
import { formatPartitions } from '../../shared/gaps.ts'
import { formatDuration } from '../../shared/text/numbers.ts'
import { hasEndOffsets } from '../../shared/text/offset-text.ts'
import type { HeldOffsets } from './end-offsets.ts'
import { type BoundedPartition, type BoundsRequest, lookUpLogBounds, lookUpMaxTimestamps } from './log-bounds.ts'
import { describeOffsetsOutOfRange } from './out-of-range-note.ts'
import type { Isolation, SourceRange } from './partition-source.ts'
import { findFirstCommitted } from './behind-transaction.ts'
import { planTimeRange } from './time-range-plan.ts'

type Start = ParsedOf<'records.open'>['start']

export interface StartOffsets {
  /** The start and end offset of each partition, narrowed to `ranges`. */
  readonly partitions: readonly SessionPartition[]
  /** The same, before narrowing. */
  readonly wholeLogs: readonly SessionPartition[]
  /** The offset at which reading starts, in the order of `partitions`. */
  readonly anchor: PageBoundary
  readonly firstDirection: 'forward' | 'backward'
  /** Explains why the user may not see the records that they expect. */
  readonly note: string | null
  /** Set if reading stops before the end of a partition, so that late records of the time range may be missed. */
  readonly cutNote: string | null
  /** The offsets between the last stable offset and the high watermark, which open transactions are holding back. */
  readonly held: readonly HeldOffsets[]
  /** Also true if a transaction holds back only its own records. */
  readonly hasOpenTransaction: boolean
  /** For each partition that has one, the offset of the first record after the time range. */
  readonly timeEnds: ReadonlyMap<number, number>
  /** The number of offsets in the range, excluding those that are read only to find late records. */
  readonly recordsAtMost: number
  /** The partitions that are currently unreadable, with their errors. */
  readonly unreadable: ReadonlyMap<number, ClientErrorCode>
  /** The offsets that the range covers in each partition. Empty unless it has an end time or end offsets. */
  readonly ranges: ReadonlyMap<number, SourceRange>
}

export interface StartOffsetsRequest {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly isolation: Isolation
  readonly start: Start
  /** End of the time range, exclusive. */
  readonly untilMs?: number | null
  /** A scan reads to the end of a partition to find late records, and checks behind open transactions. A page cannot afford that. */
  readonly isThorough?: boolean
  /** Only these offsets are searched for behind an open transaction. Default: all. */
  readonly findSelectedOffsets?: (partition: number) => SourceRange
  readonly signal: AbortSignal
}

/** Finds the offset at which reading starts in each partition (ListOffsets). Throws if the lookup fails for all of them. */
export async function resolveStart(client: KafkaClient, request: StartOffsetsRequest): Promise<StartOffsets> {
  const { start, untilMs = null, isThorough = false } = request
  const fromMs = start.kind === 'time' ? start.timestampMs : null
  if (fromMs !== null && untilMs !== null && fromMs >= untilMs) throw badInput('the end of the time range is before its start')
  const findCommitted = isThorough ? (held: HeldOffsets) => findFirstCommitted(client, { ...request, untilMs }, held) : undefined
  const boundsRequest: BoundsRequest = { ...request, fromMs, untilMs, findCommitted }
  // Each entry of `bounds` has the start and end offset of a partition (`log`), and the offsets at which the time range starts and ends.
  const { bounds, held, hasOpenTransaction, unreadable } = await lookUpLogBounds(client, boundsRequest)
  // `ranges` are the offsets to read. They extend beyond the end of the time range, to find late records.
  const { ranges: timeRanges, unorderedNote } = await planTimeRange(client, { ...boundsRequest, isThorough }, bounds)
  const ranges = applyEndOffsets(timeRanges, request)
  const narrowedBounds = bounds.map(it => ({ ...it, log: narrowToRange(it.log, ranges.get(it.log.partition)) }))

  const wholeLogs = bounds.map(it => it.log)
  const narrowedLogs = narrowedBounds.map(it => it.log)
  const topicHasRecords = wholeLogs.some(hasOffsets)
  const isRangeEmpty = !hasEndOffsets(start) && topicHasRecords && !narrowedLogs.some(hasOffsets)
  const startsAfterLastRecord = fromMs !== null && topicHasRecords && bounds.every(it => it.offsetAtStartTime === undefined)
  // If nothing follows the start time, the user sees the records before it instead, unless the range also has an end.
  const readsBackwards = start.kind === 'newest' || (startsAfterLastRecord && untilMs === null)

  // There is room for only one note, so the first that applies is used.
  let note = unreadableNote(unreadable)
  // This note costs a request, and only pages show it.
  if (note === null && startsAfterLastRecord && !isThorough) note = await describeNothingAfter(client, boundsRequest, fromMs)
  if (note === null && isRangeEmpty) note = 'no records in this time range'
  // `unorderedNote` warns that a partition's timestamps are out of order, and `offsetNote` that a requested offset is out of range.
  note ??= unorderedNote ?? offsetNote(start, wholeLogs)

  return {
    partitions: narrowedLogs,
    wholeLogs,
    anchor: narrowedBounds.map(it => chooseStartOffset(start, it)),
    firstDirection: readsBackwards ? 'backward' : 'forward',
    note,
    cutNote: unorderedNote,
    held,
    hasOpenTransaction,
    timeEnds: collectTimeEnds(bounds),
    recordsAtMost: narrowedBounds.reduce((sum, it) => sum + countOffsetsBeforeEndTime(it), 0),
    unreadable,
    ranges,
  }
}

const hasOffsets = ({ startOffset, endOffset }: SessionPartition): boolean => startOffset < endOffset

function applyEndOffsets(ranges: StartOffsets['ranges'], { start, partitions }: StartOffsetsRequest): StartOffsets['ranges'] {
  if (start.kind !== 'offsets' || !hasEndOffsets(start)) return ranges
  const listed = new Map(start.offsets.map(it => [it.partition, it]))
  return new Map(
    partitions.map(partition => {
      const { offset, untilOffset = Number.POSITIVE_INFINITY } = listed.get(partition) ?? { offset: 0, untilOffset: 0 }
      const to = Math.min(untilOffset, ranges.get(partition)?.to ?? untilOffset)
      return [partition, { from: Math.min(offset, to), to }]
    }),
  )
}

/** Offset ranges select their own partitions, so that an unreachable one outside them is no gap. Null means all partitions. */
export const listRangePartitions = (start: Start): number[] | null =>
  start.kind === 'offsets' && hasEndOffsets(start) ? start.offsets.map(it => it.partition) : null

function narrowToRange(bounds: SessionPartition, range: SourceRange | undefined): SessionPartition {
  if (range === undefined) return bounds
  const endOffset = Math.min(bounds.endOffset, range.to)
  const startOffset = Math.max(bounds.startOffset, range.from)
  // If the log and the range don't overlap, the start would be after the end. The result is then empty.
  return { ...bounds, startOffset: Math.min(startOffset, endOffset), endOffset }
}

function chooseStartOffset(start: Start, { log, offsetAtStartTime }: BoundedPartition): number {
  const clamp = (offset: number) => Math.min(Math.max(offset, log.startOffset), log.endOffset)
  switch (start.kind) {
    case 'newest':
      return log.endOffset
    case 'oldest':
      return log.startOffset
    case 'offset':
      return clamp(start.offset)
    case 'offsets':
      return clamp(start.offsets.find(it => it.partition === log.partition)?.offset ?? log.startOffset)
    case 'time':
      return offsetAtStartTime === undefined ? log.endOffset : clamp(offsetAtStartTime)
  }
}

function collectTimeEnds(bounds: readonly BoundedPartition[]): Map<number, number> {
  const timeEnds = new Map<number, number>()
  for (const { log, offsetAtEndTime } of bounds) if (offsetAtEndTime !== undefined) timeEnds.set(log.partition, offsetAtEndTime)
  return timeEnds
}

function countOffsetsBeforeEndTime({ log, offsetAtEndTime = log.endOffset }: BoundedPartition): number {
  return Math.max(0, Math.min(log.endOffset, offsetAtEndTime) - log.startOffset)
}

/** Returns null if every partition can be read. */
export function unreadableNote(unreadable: ReadonlyMap<number, ClientErrorCode>): string | null {
  if (unreadable.size === 0) return null
  const byReason = new Map<string, number[]>()
  for (const [partition, error] of unreadable) {
    const reason = plainReason(error)
    byReason.set(reason, [...(byReason.get(reason) ?? []), partition])
  }
  const parts = [...byReason].map(([reason, partitions]) => `${formatPartitions(partitions)} (${reason})`)
  return `cannot be read at the moment: ${parts.join(', ')}`
}

/** The note also says how much earlier the topic's last record is, if the brokers can report it. */
async function describeNothingAfter(client: KafkaClient, request: BoundsRequest, fromMs: number): Promise<string> {
  const last = await lookUpMaxTimestamps(client, request)
  // ListOffsets reports -1 for a partition without a timestamp.
  const timestampsMs = last.map(response => response.timestampMs).filter(timestampMs => timestampMs >= 0)
  const lastRecordText =
    timestampsMs.length === 0 ? '' : `; the last record is ${formatDuration(fromMs - Math.max(...timestampsMs))} earlier`
  return `no records at or after this time${lastRecordText}`
}

/** Returns the requested partitions without duplicates, or all for null. Throws BAD_INPUT for a partition that doesn't exist. */
export function resolvePartitions(requested: readonly number[] | null, count: number): number[] {
  const all = Array.from({ length: count }, (_, index) => index)
  if (requested === null) return all
  const unknown = requested.find(partition => partition >= count)
  if (unknown !== undefined) throw badInput(`there is no partition ${unknown}`, `The topic has ${count} partitions.`)
  return all.filter(partition => requested.includes(partition))
}

/** Returns a note if the requested offset is out of range in some partitions, and otherwise null. */
export function offsetNote(start: Start, partitions: readonly SessionPartition[]): string | null {
  const requested = partitions.flatMap(bounds => {
    const offset = requestedOffset(start, bounds.partition)
    return offset === undefined ? [] : [{ ...bounds, offset }]
  })
  return describeOffsetsOutOfRange(requested)
}

/** Returns the offset that the user has entered for this partition, if any. */
export function requestedOffset(start: Start, partition: number): number | undefined {
  if (start.kind === 'offset') return start.offset
  return start.kind === 'offsets' ? start.offsets.find(it => it.partition === partition)?.offset : undefined
}
