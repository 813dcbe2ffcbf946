// Reads offset ranges of a topic's partitions, and passes their batches to the caller in chunks:
// 1. The unfinished ranges are grouped by leader, and each leader gets its own loop of Fetch requests (`readLeader`).
// 2. Each response advances the ranges. The next request is sent at once, while the caller is still processing the chunks.
// 3. A partition that is damaged, or that continues after the last stable offset, is fetched on its own, which is slower.
// 4. If a leader fails, the metadata is refreshed, and the remaining ranges are grouped by leader again.
// Since fetching runs ahead of the caller, each range has two cursors, which are updated in place:
// - `next` moves as soon as a response arrives (`advanceOverBatches`, `skipTo`). The result is a `Step`, which holds the chunk.
// - `done` moves once the caller has processed that chunk (`processStep`).
import { type IsolationLevel, offsetRanges } from '../admin/offsets.ts'
import { type CancelSignal, pause, throwIfCancelled } from '../cancel.ts'
import { isCurable as needsOperator, KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type FetchedPartition, fetchPartitions } from './fetch-partitions.ts'
import {
  type BatchSizes,
  chooseFetchBytes,
  getSharedSizes,
  noteSizes,
  partitionBytesMax,
  fetchResponseBytesMax,
} from './fetch-size.ts'
import { type FetchedOrDamagedBatch, isDamaged, readAnswer as parseBatches } from './fetched-batch.ts'
import { isOtherTopic, type KnownTopic, type PartitionAnswer, topicRecreated, readPartition } from './read-partition.ts'
import type { SpareBatches } from './spare-batches.ts'

/** A range of offsets of one partition. Reading updates `next` and `done` in place: both move from `from` to `to`. */
export interface ReadRange {
  readonly partition: number
  readonly from: number
  readonly to: number
  /** The offset of the next request. Runs ahead of `done`. */
  next: number
  /** All records before this offset have been processed by `onChunk`. */
  done: number
  /**
   * Brokers return whole batches, which may extend beyond the range. Such spare batches are cached here for the adjacent range, which
   * shares this object, so that they are not fetched twice. `spare.from(offset)` returns the cached batches from that offset on.
   */
  readonly spare?: SpareBatches
}

export interface FetchedChunk {
  readonly partition: number
  /** The requested offset. Earlier records in the first batch are not part of the range. */
  readonly from: number
  /** The end of the range, exclusive. The last batch may continue after it. */
  readonly to: number
  readonly batches: readonly FetchedOrDamagedBatch[]
  /** The number of bytes received. */
  readonly bytes: number
}

export interface RangeReading {
  readonly client: KafkaClient
  readonly topic: string
  readonly isolation: IsolationLevel
  readonly ranges: readonly ReadRange[]
  /** Holds the id of the topic that the offsets belong to. Reading rejects with INCONSISTENT_TOPIC_ID if the topic has been recreated. */
  readonly known: KnownTopic
  readonly signal: CancelSignal
  /** Called in order of offsets within each partition. Returning false ends the reading. */
  readonly onChunk: (chunk: FetchedChunk) => boolean | Promise<boolean>
  /** Called for offsets of a range that are no longer in the log, because they were deleted or truncated. `to` is exclusive. */
  readonly onDeleted?: (partition: number, from: number, to: number) => void
  /** The reading fails after this time without progress. Default: 30 s. */
  readonly idleTimeoutMs?: number
}

const fetchMaxWaitMs = 100
const backoffMs = 250
const idleTimeoutDefaultMs = 30_000
/** These fetches have their own connection to each broker. */
export const scanConnectionName = 'scan'

/**
 * Reads all ranges, from all leaders at the same time. While one response is processed, the next one is already requested.
 * Rejects if the cluster returns nothing for `idleTimeoutMs`, and at once if the user may not read the topic. Waits for partitions
 * that temporarily have no leader.
 */
export async function readRanges(reading: RangeReading): Promise<void> {
  const { client, topic, signal, ranges, idleTimeoutMs = idleTimeoutDefaultMs } = reading
  const { clock, timers } = client.env
  const state: ReadingState = {
    isStoppedByCaller: false,
    progressAtMs: clock.monotonicMs(),
    sizes: getSharedSizes(reading.known),
  }
  const isStalled = () => clock.monotonicMs() - state.progressAtMs > idleTimeoutMs
  let accessError: Error | undefined
  try {
    for (const range of ranges) {
      // Batches that were received for an adjacent range are delivered first, without a request.
      if (startsWithSpareBatches(range)) await processStep(advanceOverSpareBatches(reading, range), reading, state)
    }
    while (ranges.some(isUnfinished)) {
      throwIfCancelled(signal)
      const { leaders, leaderless } = await groupByLeader(reading, ranges.filter(isUnfinished))
      const failures = await Promise.all(
        [...leaders].map(([nodeId, leaderRanges]) => readLeader({ ...reading, ranges: leaderRanges }, nodeId, state, isStalled)),
      )
      if (state.isStoppedByCaller || !ranges.some(isUnfinished)) return
      // Retrying does not help with an error that an operator has to fix, such as a missing permission.
      accessError = failures.find(it => it instanceof KafkaClientError && needsOperator(it))
      if (accessError !== undefined) throw accessError
      if (isStalled()) throw failures.find(it => it !== undefined) ?? createStallError(topic, leaderless)
      await pause(timers, backoffMs, signal)
      await client.refresh([topic], { signal, timeoutMs: idleTimeoutMs })
    }
  } finally {
    // The connections are kept for the next read, unless responses may still be on their way. That is the case if this read has ended
    // early, except after an access error, which is thrown only once every leader has responded.
    const hasEndedEarly = state.isStoppedByCaller || ranges.some(isUnfinished)
    const mayHavePendingResponses = hasEndedEarly && accessError === undefined
    if (mayHavePendingResponses) client.closeConnections(scanConnectionName)
  }
}

const isUnfinished = ({ next, to }: ReadRange): boolean => next < to

const startsWithSpareBatches = ({ spare, next }: ReadRange): boolean => spare !== undefined && spare.from(next).length > 0

function createStallError(topic: string, leaderless: readonly ReadRange[]): KafkaClientError {
  const [first] = leaderless
  if (first === undefined) return new KafkaClientError('TIMED_OUT', { topic })
  return new KafkaClientError('LEADER_NOT_AVAILABLE', { topic, partition: first.partition })
}

async function groupByLeader({ client, topic, signal, known }: RangeReading, ranges: readonly ReadRange[]) {
  const { partitions, topicId } = await client.topic(topic, { signal })
  if (isOtherTopic(known, topicId)) throw topicRecreated(topic)
  const leaders = new Map<number, ReadRange[]>()
  const leaderless: ReadRange[] = []
  for (const range of ranges) {
    const leaderId = partitions[range.partition]?.leaderId ?? -1
    if (leaderId < 0) leaderless.push(range)
    else leaders.set(leaderId, [...(leaders.get(leaderId) ?? []), range])
  }
  return { leaders, leaderless }
}

interface ReadingState {
  /** Whether `onChunk` has returned false. */
  isStoppedByCaller: boolean
  /** When the caller last finished processing a chunk. */
  progressAtMs: number
  /** The batch sizes seen in this topic, from which the size of each fetch is chosen. `noteSizes` updates them. */
  readonly sizes: BatchSizes
}

/** Reads the partitions that one broker leads, until they are finished. Returns the error that stopped it earlier, if any. */
async function readLeader(
  reading: RangeReading,
  nodeId: number,
  state: ReadingState,
  isStalled: () => boolean,
): Promise<Error | undefined> {
  const { topic, ranges, signal } = reading
  // The shared requests use read_committed, so they stop at the last stable offset. With read_uncommitted, a range may continue after
  // that offset. Such an "unstable" range is set aside, and is finished on its own at the end.
  const unstableRanges = new Set<ReadRange>()
  const requestNext = createRequester(reading, nodeId, state.sizes, () =>
    ranges.filter(it => isUnfinished(it) && !unstableRanges.has(it)),
  )
  try {
    let pendingResponse = requestNext()
    while (pendingResponse !== undefined && !state.isStoppedByCaller) {
      const fetchedPartitions = await pendingResponse
      const { steps, newUnstableRanges } = await advanceRanges(reading, fetchedPartitions)
      for (const range of newUnstableRanges) unstableRanges.add(range)
      const receivedBatches = steps.flatMap(({ chunk }) => chunk?.batches ?? [])
      noteSizes(state.sizes, receivedBatches)
      const failedPartition = fetchedPartitions.find(it => !recoverableErrors.has(it.error))
      // The next request is sent before the chunks of this response are passed to the caller.
      pendingResponse = failedPartition === undefined ? requestNext() : undefined
      for (const step of steps) await processStep(step, reading, state)
      if (failedPartition !== undefined)
        return new KafkaClientError(failedPartition.error, { api: 'Fetch', topic, partition: failedPartition.partition })
      // Only a throttled response has no partitions.
      const wasThrottled = fetchedPartitions.length === 0
      if (isStalled()) return new KafkaClientError(wasThrottled ? 'THROTTLING_QUOTA_EXCEEDED' : 'TIMED_OUT', { topic })
    }
    for (const range of unstableRanges) await fetchAloneToEnd(reading, range, state)
    return undefined
  } catch (error) {
    throwIfCancelled(signal)
    if (error instanceof KafkaClientError && error.retriable && error.code !== 'INCONSISTENT_TOPIC_ID') return error
    throw error
  }
}

/** The partition errors that `advanceRanges` can handle. Any other error stops reading from the leader. */
const recoverableErrors: ReadonlySet<string> = new Set(['NONE', 'OFFSET_OUT_OF_RANGE', 'CORRUPT_MESSAGE'])

/** Creates a function that sends the next Fetch request to one leader. That function returns undefined if no range is left to fetch. */
function createRequester(
  reading: RangeReading,
  nodeId: number,
  sizes: BatchSizes,
  listRangesToFetch: () => readonly ReadRange[],
) {
  let requestCount = 0
  return (): Promise<readonly FetchedPartition[]> | undefined => {
    const rangesToFetch = listRangesToFetch()
    if (rangesToFetch.length === 0) return undefined
    requestCount += 1
    // The order rotates, so that the first partitions do not fill every response.
    const firstIndex = requestCount % rangesToFetch.length
    const rotatedRanges = [...rangesToFetch.slice(firstIndex), ...rangesToFetch.slice(0, firstIndex)]
    const positions = rotatedRanges.map(range => {
      return { topic: reading.topic, partition: range.partition, offset: range.next, bytesMax: chooseFetchBytes(range, sizes) }
    })
    const options = {
      // Used whatever the caller's isolation level is, because only such a response says which transactions were aborted.
      isolation: 'read_committed',
      waitMs: fetchMaxWaitMs,
      bytesMax: fetchResponseBytesMax,
      connectionName: scanConnectionName,
      signal: reading.signal,
    } as const
    const response = fetchPartitions(reading.client, nodeId, positions, options)
    // The response is awaited later. Until then, an error must not count as an unhandled rejection.
    response.catch(() => undefined)
    return response
  }
}

/** How far one response has advanced a range. */
interface Step {
  readonly range: ReadRange
  /** The batches for the caller. Undefined if offsets were only skipped. */
  readonly chunk: FetchedChunk | undefined
  /** The value of `done` after the chunk has been processed. */
  readonly done: number
}

async function processStep({ range, chunk, done }: Step, reading: RangeReading, state: ReadingState): Promise<void> {
  if (state.isStoppedByCaller) return
  if (chunk !== undefined) {
    if (!(await reading.onChunk(chunk))) {
      state.isStoppedByCaller = true
      return
    }
    state.progressAtMs = reading.client.env.clock.monotonicMs()
  }
  range.done = done
}

/** Advances the ranges by one Fetch response. Also returns those that have reached the last stable offset and continue after it. */
async function advanceRanges(
  reading: RangeReading,
  fetchedPartitions: readonly FetchedPartition[],
): Promise<{ readonly steps: readonly Step[]; readonly newUnstableRanges: readonly ReadRange[] }> {
  const steps: Step[] = []
  const newUnstableRanges: ReadRange[] = []
  const isAllEmpty = fetchedPartitions.every(({ records }) => records.length === 0)
  const ranges = new Map(reading.ranges.map(range => [range.partition, range]))
  for (const fetched of fetchedPartitions) {
    const range = ranges.get(fetched.partition)
    const isOkOrDamaged = fetched.error === 'NONE' || fetched.error === 'CORRUPT_MESSAGE'
    if (range === undefined || !isOkOrDamaged) continue
    const { batches, unclear: damagedBytesAtStart } = parseBatches(fetched, range.next, reading.client.env)
    const startsWithDamage = damagedBytesAtStart !== undefined || fetched.error === 'CORRUPT_MESSAGE'
    const hasStableRecordsLeft = range.next < fetched.lastStableOffset
    const needsUnstableRecords = reading.isolation === 'read_uncommitted' && range.next < fetched.highWatermark
    if (startsWithDamage) {
      steps.push(await fetchAloneOnce(reading, range))
    } else if (batches.length > 0) {
      steps.push(
        advanceOverBatches(reading, range, { batches, bytes: fetched.records.length, startOffset: fetched.logStartOffset }),
      )
    } else if (hasStableRecordsLeft) {
      // The partition has records, but none were returned. If other partitions have filled the response, the next request tries again.
      // If the whole response is empty, repeating it would not help, so the partition is fetched on its own.
      if (isAllEmpty) steps.push(await fetchAloneOnce(reading, range))
    } else if (needsUnstableRecords) {
      newUnstableRanges.push(range)
    } else {
      // The readable part of the log ends before the range does.
      steps.push(skipTo(reading, range, range.to))
    }
  }
  const outOfRange = fetchedPartitions.filter(fetched => fetched.error === 'OFFSET_OUT_OF_RANGE')
  if (outOfRange.length > 0) steps.push(...(await skipMissingOffsets(reading, outOfRange)))
  return { steps, newUnstableRanges }
}

const getFirstOffset = (batch: FetchedOrDamagedBatch): number => (isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset)

function findOffsetAfter(batches: readonly FetchedOrDamagedBatch[]): number | undefined {
  const lastBatch = batches.at(-1)
  return lastBatch === undefined ? undefined : lastBatch.lastOffset + 1
}

/** Moves `range.next` past the received batches, and past the spare ones that follow them. */
function advanceOverBatches(
  reading: RangeReading,
  range: ReadRange,
  response: Pick<PartitionAnswer, 'batches' | 'bytes' | 'startOffset'>,
): Step {
  const { batches: received, bytes, startOffset: logStartOffset } = response
  const { partition, to, next: from, spare } = range
  const offsetAfterReceived = findOffsetAfter(received) ?? from
  const batches = spare === undefined ? received : [...received, ...spare.from(offsetAfterReceived)]
  spare?.keep(received, range)
  const [first] = batches
  const firstOffset = first === undefined ? to : getFirstOffset(first)
  // Only offsets before the start of the log count as deleted. A gap after it comes from compaction.
  const deletedTo = Math.min(logStartOffset, firstOffset, to)
  if (from < deletedTo) reading.onDeleted?.(partition, from, deletedTo)
  range.next = Math.min(findOffsetAfter(batches) ?? to, to)
  return { range, chunk: { partition, from, to, batches, bytes }, done: range.next }
}

function advanceOverSpareBatches(reading: RangeReading, range: ReadRange): Step {
  const emptyResponse = { batches: [], bytes: 0, startOffset: 0 }
  return advanceOverBatches(reading, range, emptyResponse)
}

/** Moves `range.next` to `offset`, and reports the skipped offsets as deleted. */
function skipTo({ onDeleted }: RangeReading, range: ReadRange, offset: number): Step {
  const from = range.next
  range.next = Math.min(offset, range.to)
  if (from < range.next) onDeleted?.(range.partition, from, range.next)
  return { range, chunk: undefined, done: range.next }
}

/** Reads once from a single partition. This needs more requests, but skips damage and also reads after the last stable offset. */
async function fetchAloneOnce(reading: RangeReading, range: ReadRange): Promise<Step> {
  const { client, topic, isolation, known, signal, idleTimeoutMs: timeoutMs = idleTimeoutDefaultMs } = reading
  const request = { topic, partition: range.partition, offset: range.next, isolation, bytesMax: partitionBytesMax }
  const response = await readPartition(client, { ...request, known, signal, timeoutMs })
  if (response.batches.length > 0) return advanceOverBatches(reading, range, response)
  // There are no batches if the offset is before the start of the log, or if the log ends before the range does.
  const isBeforeLogStart = range.next < response.startOffset
  return skipTo(reading, range, isBeforeLogStart ? response.startOffset : range.to)
}

async function fetchAloneToEnd(reading: RangeReading, range: ReadRange, state: ReadingState): Promise<void> {
  while (isUnfinished(range) && !state.isStoppedByCaller) await processStep(await fetchAloneOnce(reading, range), reading, state)
}

/** Handles OFFSET_OUT_OF_RANGE: looks up where each log now starts and ends, and skips the offsets that were deleted or truncated. */
async function skipMissingOffsets(reading: RangeReading, outOfRange: readonly FetchedPartition[]): Promise<readonly Step[]> {
  const { client, topic, isolation, signal, ranges } = reading
  const affectedRanges = ranges.filter(range => outOfRange.some(({ partition }) => partition === range.partition))
  const partitions = affectedRanges.map(({ partition }) => ({ topic, partition }))
  const bounds = await offsetRanges(client, partitions, { signal, isolation })
  return affectedRanges.map((range, index): Step => {
    const { startOffset = 0, endOffset = 0 } = bounds[index] ?? {}
    if (range.next < startOffset) return skipTo(reading, range, startOffset)
    const wasTruncated = range.next > endOffset
    // If the offset is within the log after all, nothing is skipped, and the request is repeated.
    return skipTo(reading, range, wasTruncated ? range.to : range.next)
  })
}
