// Reads offset ranges of a topic, with one loop of Fetch requests for each leader. Each partition of a response becomes a *step*: the
// batches for the caller, if any, and the offset up to which the range is then done. *Spare* batches were received for an adjacent
// range, and are kept so that they are not fetched twice.
import { type IsolationLevel, offsetRanges } from '../admin/offsets.ts'
import { type CancelSignal, pause, throwIfCancelled } from '../cancel.ts'
import { isCurable, KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type FetchedPartition, fetchPartitions } from './fetch-partitions.ts'
import { type AnswerBatch, isDamaged, readAnswer } from './fetched-batch.ts'
import { isOtherTopic, type KnownTopic, type PartitionAnswer, topicRecreated, readPartition } from './read-partition.ts'
import type { SpareBatches } from './spare-batches.ts'

/** A range of offsets of one partition. `next` moves from `from` to `to`. */
export interface ReadRange {
  readonly partition: number
  readonly from: number
  readonly to: number
  /** The offset of the next request. Runs ahead of `done`. */
  next: number
  /** All records before this offset have been processed by `onChunk`. */
  done: number
  /** Shared by adjacent ranges of the partition that are read one after the other. */
  readonly spare?: SpareBatches
}

export interface FetchedChunk {
  readonly partition: number
  /** The requested offset. Earlier records in the first batch are not part of the range. */
  readonly from: number
  /** The end of the range, exclusive. The last batch may continue after it. */
  readonly to: number
  readonly batches: readonly AnswerBatch[]
  /** The number of bytes received. */
  readonly bytes: number
}

export interface RangeReading {
  readonly client: KafkaClient
  readonly topic: string
  readonly isolation: IsolationLevel
  readonly ranges: readonly ReadRange[]
  /** The topic that the offsets belong to. Rejects with INCONSISTENT_TOPIC_ID if it was recreated in the meantime. */
  readonly known: KnownTopic
  readonly signal: CancelSignal
  /** Called in order of offsets within each partition. Returning false ends the reading. */
  readonly onChunk: (chunk: FetchedChunk) => boolean | Promise<boolean>
  /** Called for offsets of a range that are no longer in the log, because they were deleted or truncated. `to` is exclusive. */
  readonly onDeleted?: (partition: number, from: number, to: number) => void
  /** The reading fails after this time without progress. Default: 30 s. */
  readonly idleTimeoutMs?: number
}

const partitionBytesMin = 16_384
const partitionBytesMax = 1_048_576
const responseBytesMax = 8_388_608
const waitMs = 100
const backoffMs = 250
const idleTimeoutDefaultMs = 30_000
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
    isEnded: false,
    progressAtMs: clock.monotonicMs(),
    sizes: getSharedSizes(reading.known),
  }
  const isStalled = () => clock.monotonicMs() - state.progressAtMs > idleTimeoutMs
  let accessError: Error | undefined
  try {
    for (const range of ranges) {
      const startsWithSpareBatches = Boolean(range.spare?.from(range.next).length)
      if (startsWithSpareBatches)
        await processStep(advance(reading, range, { batches: [], bytes: 0, startOffset: 0 }), reading, state)
    }
    while (ranges.some(isUnfinished)) {
      throwIfCancelled(signal)
      const { leaders, leaderless } = await groupByLeader(reading, ranges.filter(isUnfinished))
      const failures = await Promise.all(
        [...leaders].map(([nodeId, leaderRanges]) => readLeader({ ...reading, ranges: leaderRanges }, nodeId, state, isStalled)),
      )
      if (state.isEnded || !ranges.some(isUnfinished)) return
      // Retrying does not help with an error that an operator has to fix, such as a missing permission.
      accessError = failures.find(it => it instanceof KafkaClientError && isCurable(it))
      if (accessError !== undefined) throw accessError
      if (isStalled()) throw failures.find(it => it !== undefined) ?? createStallError(topic, leaderless)
      await pause(timers, backoffMs, signal)
      await client.refresh([topic], { signal, timeoutMs: idleTimeoutMs })
    }
  } finally {
    // Responses may still be on their way. Otherwise the connections are kept, because a search reads many ranges, one after the other.
    // After an access error every leader has responded, and the readings of other topics still need the connections.
    if (accessError === undefined && (state.isEnded || ranges.some(isUnfinished))) client.closeConnections(scanConnectionName)
  }
}

const isUnfinished = ({ next, to }: ReadRange): boolean => next < to

function createStallError(topic: string, [first]: readonly ReadRange[]): KafkaClientError {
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
  isEnded: boolean
  progressAtMs: number
  readonly sizes: Sizes
}

/** The totals of the batches received so far. */
interface Sizes {
  bytes: number
  offsets: number
  batches: number
  batchBytesMax: number
}

/** Readings that belong together, such as the rounds of a search, share what they have learned about the topic's batches. */
const sizesByTopic = new WeakMap<KnownTopic, Sizes>()

function getSharedSizes(known: KnownTopic): Sizes {
  const sizes = sizesByTopic.get(known) ?? { bytes: 0, offsets: 0, batches: 0, batchBytesMax: 0 }
  sizesByTopic.set(known, sizes)
  return sizes
}

function noteSizes(sizes: Sizes, steps: readonly Step[]): void {
  for (const batch of steps.flatMap(({ chunk }) => chunk?.batches ?? [])) {
    if (isDamaged(batch)) continue
    sizes.bytes += batch.bytes.length
    sizes.batches += 1
    sizes.offsets += batch.header.lastOffsetDelta + 1
    sizes.batchBytesMax = Math.max(sizes.batchBytesMax, batch.bytes.length)
  }
}

/** The estimate until a batch has been received. */
const initialBytesPerOffset = 1_024

/**
 * Apache Kafka fills a partition's share of a response to the last byte, and the batch that it cuts off there is fetched again. So a
 * share has room for this many batches.
 */
const batchesAtOnce = 16

/** A request cannot name the end of a range, so its size limit keeps the broker from sending much more than is left of it. */
function chooseFetchBytes(range: ReadRange, sizes: Sizes): number {
  const { next, to, spare } = range
  const { batchBytesMax } = sizes
  const offsetsLeft = Math.min(to, spare?.firstAfter(next) ?? to) - next
  const expected = spare?.estimateBytesBefore(range) ?? estimateBytes(offsetsLeft, sizes)
  // A batch that is cut off by a few bytes is received twice.
  const margin = Math.min(expected / 10, batchBytesMax)
  const bytesMax = Math.min(responseBytesMax, Math.max(partitionBytesMax, batchesAtOnce * batchBytesMax))
  return Math.min(bytesMax, Math.max(partitionBytesMin, Math.ceil(expected + margin)))
}

/** Estimates the bytes of this many offsets, rounded up to whole batches of the average size. */
function estimateBytes(offsetCount: number, { bytes, offsets, batches, batchBytesMax }: Sizes): number {
  if (batches === 0) return offsetCount * initialBytesPerOffset
  const batchCount = Math.ceil((offsetCount * batches) / offsets)
  const averageBatchBytes = bytes / batches
  return Math.max(batchBytesMax, batchCount * averageBatchBytes)
}

/** Reads the partitions that one broker leads, until they are finished. Returns the error that stopped it earlier, if any. */
async function readLeader(
  reading: RangeReading,
  nodeId: number,
  state: ReadingState,
  isStalled: () => boolean,
): Promise<Error | undefined> {
  const { topic, ranges, signal } = reading
  // The ranges that have reached the last stable offset, but continue after it. They are read one by one at the end.
  const unstableRanges = new Set<ReadRange>()
  const requestNext = createRequester(reading, nodeId, state.sizes, () =>
    ranges.filter(it => isUnfinished(it) && !unstableRanges.has(it)),
  )
  try {
    let pending = requestNext()
    while (pending !== undefined && !state.isEnded) {
      const answers = await pending
      const steps = await toSteps(reading, answers, unstableRanges)
      noteSizes(state.sizes, steps)
      const failed = answers.find(it => !stepErrors.has(it.error))
      pending = failed === undefined ? requestNext() : undefined
      for (const step of steps) await processStep(step, reading, state)
      if (failed !== undefined) return new KafkaClientError(failed.error, { api: 'Fetch', topic, partition: failed.partition })
      // Only a throttled response lacks partitions.
      if (isStalled()) return new KafkaClientError(answers.length === 0 ? 'THROTTLING_QUOTA_EXCEEDED' : 'TIMED_OUT', { topic })
    }
    for (const range of unstableRanges) await readAlone(reading, range, state)
    return undefined
  } catch (error) {
    throwIfCancelled(signal)
    if (error instanceof KafkaClientError && error.retriable && error.code !== 'INCONSISTENT_TOPIC_ID') return error
    throw error
  }
}

/** The partition errors that result in a step. Any other error stops reading from the leader. */
const stepErrors: ReadonlySet<string> = new Set(['NONE', 'OFFSET_OUT_OF_RANGE', 'CORRUPT_MESSAGE'])

/** Returns a function that sends the next request, or undefined if nothing is left. */
function createRequester(reading: RangeReading, nodeId: number, sizes: Sizes, listRangesToFetch: () => readonly ReadRange[]) {
  let turn = 0
  return (): Promise<readonly FetchedPartition[]> | undefined => {
    const rangesToFetch = listRangesToFetch()
    if (rangesToFetch.length === 0) return undefined
    turn += 1
    // The order rotates, so that the first partitions do not fill every response.
    const positions = rangesToFetch.map((_, index) => {
      const range = rangesToFetch[(index + turn) % rangesToFetch.length] as ReadRange
      return { topic: reading.topic, partition: range.partition, offset: range.next, bytesMax: chooseFetchBytes(range, sizes) }
    })
    // Only read_committed responses contain the aborted transactions. Records after the last stable offset are read afterwards.
    const options = {
      isolation: 'read_committed',
      waitMs,
      bytesMax: responseBytesMax,
      connectionName: scanConnectionName,
      signal: reading.signal,
    } as const
    const answer = fetchPartitions(reading.client, nodeId, positions, options)
    // The response is awaited later. Until then, an error must not count as an unhandled rejection.
    answer.catch(() => undefined)
    return answer
  }
}

interface Step {
  readonly range: ReadRange
  readonly chunk: FetchedChunk | undefined
  /** The value of `done` after the chunk has been processed. */
  readonly done: number
}

async function processStep({ range, chunk, done }: Step, reading: RangeReading, state: ReadingState): Promise<void> {
  if (state.isEnded) return
  if (chunk !== undefined) {
    if (!(await reading.onChunk(chunk))) {
      state.isEnded = true
      return
    }
    state.progressAtMs = reading.client.env.clock.monotonicMs()
  }
  range.done = done
}

async function toSteps(
  reading: RangeReading,
  answers: readonly FetchedPartition[],
  unstableRanges: Set<ReadRange>,
): Promise<readonly Step[]> {
  const steps: Step[] = []
  const isAllEmpty = answers.every(({ records }) => records.length === 0)
  const ranges = new Map(reading.ranges.map(range => [range.partition, range]))
  for (const answer of answers) {
    const range = ranges.get(answer.partition)
    if (range === undefined || (answer.error !== 'NONE' && answer.error !== 'CORRUPT_MESSAGE')) continue
    const { batches, unclear: damagedStart } = readAnswer(answer, range.next, reading.client.env)
    if (damagedStart !== undefined || answer.error !== 'NONE') steps.push(await stepAlone(reading, range))
    else if (batches.length > 0)
      steps.push(advance(reading, range, { batches, bytes: answer.records.length, startOffset: answer.logStartOffset }))
    else if (range.next < answer.lastStableOffset) {
      // Other partitions may have filled the response. If it is completely empty, this partition has to be read separately.
      if (isAllEmpty) steps.push(await stepAlone(reading, range))
    } else if (reading.isolation === 'read_uncommitted' && range.next < answer.highWatermark) unstableRanges.add(range)
    else steps.push(skipTo(reading, range, range.to))
  }
  const outOfRange = answers.filter(answer => answer.error === 'OFFSET_OUT_OF_RANGE')
  if (outOfRange.length > 0) steps.push(...(await adjustToLog(reading, outOfRange)))
  return steps
}

const getFirstOffset = (batch: AnswerBatch): number => (isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset)

/** Moves the range forward by the received batches, and by the spare ones that follow them. */
function advance(
  reading: RangeReading,
  range: ReadRange,
  response: Pick<PartitionAnswer, 'batches' | 'bytes' | 'startOffset'>,
): Step {
  const { batches: received, bytes, startOffset } = response
  const { partition, to, next: from, spare } = range
  const offsetAfterReceived = (received.at(-1)?.lastOffset ?? from - 1) + 1
  const batches = spare === undefined ? received : [...received, ...spare.from(offsetAfterReceived)]
  spare?.keep(received, range)
  const [first] = batches
  const firstOffset = first === undefined ? to : getFirstOffset(first)
  // A hole after the start of the log comes from compaction, and hides no current record.
  const deletedTo = Math.min(startOffset, firstOffset, to)
  if (from < deletedTo) reading.onDeleted?.(partition, from, deletedTo)
  range.next = Math.min((batches.at(-1)?.lastOffset ?? to) + 1, to)
  return { range, chunk: { partition, from, to, batches, bytes }, done: range.next }
}

/** Skips to `to`, because there is nothing readable before it. */
function skipTo({ onDeleted }: RangeReading, range: ReadRange, to: number): Step {
  const from = range.next
  range.next = Math.min(to, range.to)
  if (from < range.next) onDeleted?.(range.partition, from, range.next)
  return { range, chunk: undefined, done: range.next }
}

/** Reads once from a single partition. This needs more requests, but skips damage and also reads after the last stable offset. */
async function stepAlone(reading: RangeReading, range: ReadRange): Promise<Step> {
  const { client, topic, isolation, known, signal, idleTimeoutMs: timeoutMs = idleTimeoutDefaultMs } = reading
  const request = { topic, partition: range.partition, offset: range.next, isolation, bytesMax: partitionBytesMax }
  const response = await readPartition(client, { ...request, known, signal, timeoutMs })
  if (response.batches.length > 0) return advance(reading, range, response)
  return skipTo(reading, range, range.next < response.startOffset ? response.startOffset : range.to)
}

async function readAlone(reading: RangeReading, range: ReadRange, state: ReadingState): Promise<void> {
  while (isUnfinished(range) && !state.isEnded) await processStep(await stepAlone(reading, range), reading, state)
}

/** Adjusts the range after records were deleted or the log was truncated, because the error does not contain the new range. */
async function adjustToLog(reading: RangeReading, outOfRange: readonly FetchedPartition[]): Promise<readonly Step[]> {
  const { client, topic, isolation, signal, ranges } = reading
  const affectedRanges = ranges.filter(range => outOfRange.some(({ partition }) => partition === range.partition))
  const partitions = affectedRanges.map(({ partition }) => ({ topic, partition }))
  const bounds = await offsetRanges(client, partitions, { signal, isolation })
  return affectedRanges.map((range, index): Step => {
    const { startOffset = 0, endOffset = 0 } = bounds[index] ?? {}
    if (range.next < startOffset) return skipTo(reading, range, startOffset)
    return skipTo(reading, range, range.next > endOffset ? range.to : range.next)
  })
}
