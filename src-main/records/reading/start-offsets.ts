// Resolves where the user wants to start reading (oldest, newest, an offset or a time) to an offset in each partition, and finds the
// offsets that a time range covers. Timestamps need not ascend with offsets, so a record of the range may come after the first record
// beyond it. To find such "late" records, a margin of further offsets is read. The rest of the partition after that margin is its
// "remainder". A "note" is a message for the user, such as "no records in this time range".
import {
  type IsolationLevel,
  listOffsets,
  type OffsetAnswer,
  type OffsetSpec,
} from '../../../broker-core/client/admin/offsets.ts'
import { type ClientErrorCode, KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Cut, SessionPartition } from '../../contract/views/records.ts'
import { badInput, plainReason } from '../../base/failures.ts'
import { toIsolationLevel, type Isolation, type SourceRange } from './partition-source.ts'
import { sampleTimestamps, type PartitionPart } from './sampled-times.ts'
import { lateOffsets, lateOffsetsOfAll } from './time-range.ts'
import { formatPartitions } from '../../contract/coverage.ts'
import { pause } from '../../../broker-core/client/cancel.ts'
import { findEndOffsets, type HeldOffsets } from './end-offsets.ts'

type Start = ParsedOf<'records.open'>['start']

export interface StartOffsets {
  /** The start and end offset of each partition, narrowed to the time range. */
  readonly partitions: readonly SessionPartition[]
  /** The offset at which reading starts, in the order of `partitions`. */
  readonly anchor: Cut
  readonly firstDirection: 'forward' | 'backward'
  readonly note: string | null
  /** Set if reading stops before the end of a partition, so that late records of the time range may be missed. */
  readonly cutNote: string | null
  /** The offsets between the last stable offset and the high watermark, which open transactions are holding back. */
  readonly held: readonly HeldOffsets[]
  /** For each partition that has one, the offset of the first record after the time range. */
  readonly timeEnds: ReadonlyMap<number, number>
  /** The number of offsets in the range, excluding those that are read only to find late records. */
  readonly recordsAtMost: number
  /** The partitions that are currently unreadable, with their errors. */
  readonly unreadable: ReadonlyMap<number, ClientErrorCode>
  /** The offsets that the time range covers in each partition. Empty without `untilMs`. */
  readonly ranges: ReadonlyMap<number, SourceRange>
}

export interface StartOffsetsRequest {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly isolation: Isolation
  readonly start: Start
  /** End of the time range, exclusive. */
  readonly untilMs?: number | null
  /** Whether the caller can afford to read to the end of a partition to find late records of a time range. */
  readonly isThorough?: boolean
  readonly signal: AbortSignal
}

/** Finds the offset at which reading starts in each partition (ListOffsets). Throws if the lookup fails for all of them. */
export async function resolveStart(client: KafkaClient, request: StartOffsetsRequest): Promise<StartOffsets> {
  const { start } = request
  const isolation = toIsolationLevel(request.isolation)
  const { topic, signal } = request
  const lookUp: LookUp = (at, partitions = request.partitions, level = isolation) =>
    listOffsets(
      client,
      partitions.map(partition => ({ topic, partition, at })),
      { signal, timeoutMs: 5_000, isolation: level },
    )
  const untilMs = request.untilMs ?? null
  if (untilMs !== null && start.kind === 'time' && start.timestampMs >= untilMs)
    throw badInput('the end of the time range is before its start')
  const { starts, ends, held, atStartTime, atEndTime } = await lookUpBounds(client, request, lookUp)
  // These lists are in the order of the partitions. A lookup by time returns the offset -1 if no record is at or after that time.
  const [first] = starts
  if (first !== undefined && starts.every(response => response.error !== 'NONE'))
    throw new KafkaClientError(first.error, { topic: first.topic, partition: first.partition })
  const logBounds = starts.map((response, index) => ({
    partition: response.partition,
    startOffset: Math.max(0, response.offset),
    endOffset: Math.max(0, response.offset, ends[index]?.offset ?? 0),
  }))
  const lateMargin = lateOffsets(logBounds.length)
  const ranges = new Map(
    untilMs === null
      ? []
      : logBounds.map((it, index) => [it.partition, toOffsetRange(it, start, atStartTime[index], atEndTime[index], lateMargin)]),
  )
  const remainders = listRemainders(logBounds, ranges)
  const unordered = await findUnorderedPartitions(client, request, remainders, lookUp)
  const readToEnd = request.isThorough === true ? unordered : []
  for (const partition of readToEnd)
    ranges.set(partition, { from: ranges.get(partition)?.from ?? 0, to: Number.POSITIVE_INFINITY })
  const partitions = logBounds.map(it => narrowToRange(it, ranges.get(it.partition)))
  const isEmpty = logBounds.every(({ startOffset, endOffset }) => startOffset === endOffset)
  const isRangeEmpty = !isEmpty && partitions.every(({ startOffset, endOffset }) => startOffset === endOffset)
  const unreadable = collectErrors([...starts, ...ends, ...atStartTime, ...atEndTime])
  const startsAfterLastRecord = start.kind === 'time' && !isEmpty && atStartTime.every(response => response.offset < 0)
  const rangeNote = isRangeEmpty ? emptyRangeNote : (describeUnordered(unordered) ?? offsetNote(start, logBounds))
  const skippedRemainderNote = readToEnd.length < remainders.length ? describeEarlyStop(lateMargin) : null
  return {
    partitions,
    anchor: partitions.map((bounds, index) => chooseStartOffset(start, bounds, atStartTime[index])),
    firstDirection: start.kind === 'newest' || (startsAfterLastRecord && untilMs === null) ? 'backward' : 'forward',
    note: unreadableNote(unreadable) ?? (startsAfterLastRecord ? await describeNothingAfter(lookUp) : rangeNote),
    cutNote: request.isThorough === true ? skippedRemainderNote : describeUnordered(unordered),
    held,
    timeEnds: new Map(atEndTime.filter(it => it.offset >= 0).map(it => [it.partition, it.offset])),
    recordsAtMost: countOffsetsInRange(partitions, atEndTime),
    unreadable,
    ranges,
  }
}

const countOffsetsInRange = (partitions: readonly SessionPartition[], atEndTime: readonly OffsetAnswer[]): number =>
  partitions.reduce((sum, bounds, index) => {
    const offsetAtEndTime = atEndTime[index]?.offset ?? -1
    const endOffset = offsetAtEndTime < 0 ? bounds.endOffset : Math.min(bounds.endOffset, offsetAtEndTime)
    return sum + Math.max(0, endOffset - bounds.startOffset)
  }, 0)

type LookUp = (at: OffsetSpec, partitions?: readonly number[], isolation?: IsolationLevel) => Promise<readonly OffsetAnswer[]>

/** Looks up both ends of the logs and of the time range, all at the same time. */
async function lookUpBounds(client: KafkaClient, request: StartOffsetsRequest, lookUp: LookUp) {
  const { start, untilMs = null, signal } = request
  const lookUpTimes = () =>
    Promise.all([
      start.kind === 'time' ? lookUp({ timestampMs: start.timestampMs }) : [],
      untilMs === null ? [] : lookUp({ timestampMs: untilMs }),
    ])
  const [starts, { ends, held, wasRepeated }, times] = await Promise.all([
    lookUp('earliest'),
    findEndOffsets(request.partitions, toIsolationLevel(request.isolation), {
      lookUp: (partitions, isolation) => lookUp('latest', partitions, isolation),
      pause: ms => pause(client.env.timers, ms, signal),
    }),
    lookUpTimes(),
  ])
  // If the end offsets were polled while a transaction was open, the lookups by time may be outdated.
  const [atStartTime, atEndTime] = wasRepeated ? await lookUpTimes() : times
  return { starts, ends, held, atStartTime, atEndTime }
}

const describeEarlyStop = (lateMargin: number): string =>
  `reading ended ${formatCount(lateMargin)} offsets after the time range; later records may have earlier times`

const emptyRangeNote = 'no records in this time range'

/** Returns the offsets of a time range: from the first record at or after its start, to `lateMargin` offsets beyond its end. */
function toOffsetRange(
  bounds: SessionPartition,
  start: Start,
  atStartTime: OffsetAnswer | undefined,
  atEndTime: OffsetAnswer | undefined,
  lateMargin: number,
): SourceRange {
  const isOpenEnded = atEndTime === undefined || atEndTime.offset < 0
  const to = isOpenEnded ? Number.POSITIVE_INFINITY : Math.max(atEndTime.offset, bounds.startOffset) + lateMargin
  const offsetAtStartTime = atStartTime === undefined || atStartTime.offset < 0 ? bounds.endOffset : atStartTime.offset
  const from = start.kind === 'time' ? offsetAtStartTime : 0
  return { from: Math.min(from, to), to }
}

/** Returns the offsets of each partition that follow its range. */
const listRemainders = (logBounds: readonly SessionPartition[], ranges: ReadonlyMap<number, SourceRange>): PartitionPart[] =>
  logBounds
    .map(({ partition, endOffset: end }) => ({ partition, start: ranges.get(partition)?.to ?? end, end }))
    .filter(({ start, end }) => start < end)

const remainderSamples = 6

/**
 * Finds the partitions whose remainder may contain records of the time range: either their maximum timestamp is far from their end, or a
 * sampled record is late. If the caller is thorough and the remainders are short, all are returned, so that they are read without guessing.
 */
async function findUnorderedPartitions(
  client: KafkaClient,
  { topic, partitions, untilMs, isThorough, signal }: StartOffsetsRequest,
  remainders: readonly PartitionPart[],
  lookUp: LookUp,
): Promise<number[]> {
  const remainderOffsetCount = remainders.reduce((sum, { start, end }) => sum + end - start, 0)
  if (remainderOffsetCount === 0 || (isThorough === true && remainderOffsetCount <= lateOffsetsOfAll))
    return remainders.map(({ partition }) => partition)
  const [newest, sampled] = await Promise.all([
    lookUp('maxTimestamp').catch(() => []),
    sampleTimestamps(client, topic, remainders, { samples: remainderSamples, signal }),
  ])
  const maxTimestampOffsets = new Map(newest.filter(it => it.offset >= 0).map(it => [it.partition, it.offset]))
  const isUnordered = ({ partition, end }: PartitionPart) => {
    const isMaxTimestampFarFromEnd = (maxTimestampOffsets.get(partition) ?? end) + lateOffsets(partitions.length) < end
    const hasLateSample = sampled.get(partition)?.some(({ timestampMs }) => timestampMs < (untilMs ?? 0)) === true
    return isMaxTimestampFarFromEnd || hasLateSample
  }
  return remainders.filter(isUnordered).map(({ partition }) => partition)
}

const describeUnordered = (partitions: readonly number[]): string | null =>
  partitions.length === 0
    ? null
    : `the timestamps of ${formatPartitions(partitions)} are out of order, so later records in this time range may be missing`

function narrowToRange(bounds: SessionPartition, range: SourceRange | undefined): SessionPartition {
  if (range === undefined) return bounds
  const endOffset = Math.min(bounds.endOffset, range.to)
  return { ...bounds, startOffset: Math.min(Math.max(bounds.startOffset, range.from), endOffset), endOffset }
}

function chooseStartOffset(start: Start, bounds: SessionPartition, atStartTime: OffsetAnswer | undefined): number {
  const clamp = (offset: number) => Math.min(Math.max(offset, bounds.startOffset), bounds.endOffset)
  switch (start.kind) {
    case 'newest':
      return bounds.endOffset
    case 'oldest':
      return bounds.startOffset
    case 'offset':
      return clamp(start.offset)
    case 'offsets':
      return clamp(start.offsets.find(it => it.partition === bounds.partition)?.offset ?? bounds.startOffset)
    case 'time':
      return atStartTime === undefined || atStartTime.offset < 0 ? bounds.endOffset : clamp(atStartTime.offset)
  }
}

const collectErrors = (responses: readonly OffsetAnswer[]): Map<number, ClientErrorCode> =>
  new Map(responses.filter(response => response.error !== 'NONE').map(response => [response.partition, response.error]))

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

/** Brokers before Kafka 3.0 can't report the maximum timestamp, in which case the note omits it. */
async function describeNothingAfter(lookUp: LookUp): Promise<string> {
  const last = await lookUp('maxTimestamp').catch(() => [])
  const lastMs = Math.max(-1, ...last.map(response => response.timestampMs))
  const lastRecordText = lastMs < 0 ? '' : `; the last record is from ${new Date(lastMs).toISOString()}`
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

/** The number of partitions that a note lists; the others are only counted. */
const namedMax = 3

/** Returns a note if the requested offset is out of range in some partitions, and otherwise null. */
export function offsetNote(start: Start, partitions: readonly SessionPartition[]): string | null {
  const requested = partitions.flatMap(bounds => {
    const offset = requestedOffset(start, bounds.partition)
    return offset === undefined ? [] : [{ ...bounds, offset }]
  })
  // The end of an empty partition is where its first record will be.
  const beyond = requested.filter(it => (it.startOffset === it.endOffset ? it.offset > it.endOffset : it.offset >= it.endOffset))
  const before = requested.filter(it => it.offset < it.startOffset)
  const texts = [
    describeOutOfRange(beyond, 'past the end', it =>
      it.startOffset === it.endOffset ? 'is empty' : `ends at ${formatCount(it.endOffset - 1)}`,
    ),
    describeOutOfRange(before, 'before the start', it => `starts at ${formatCount(it.startOffset)}`),
  ]
  return texts.filter(text => text !== undefined).join('; ') || null
}

export function requestedOffset(start: Start, partition: number): number | undefined {
  if (start.kind === 'offset') return start.offset
  return start.kind === 'offsets' ? start.offsets.find(it => it.partition === partition)?.offset : undefined
}

interface OutOfRange extends SessionPartition {
  readonly offset: number
}

function describeOutOfRange(outside: readonly OutOfRange[], where: string, why: (it: OutOfRange) => string): string | undefined {
  const [first] = outside
  if (first === undefined) return undefined
  const isSame = outside.every(it => it.offset === first.offset)
  const what = isSame ? `offset ${formatCount(first.offset)} is` : 'the requested offsets are'
  const named = outside.slice(0, namedMax).map(it => `partition ${it.partition} ${why(it)}`)
  const more = outside.length > namedMax ? [`and ${formatCount(outside.length - namedMax)} more`] : []
  return `${what} ${where}: ${[...named, ...more].join(', ')}`
}

const formatCount = (value: number): string => value.toLocaleString('en-US')
