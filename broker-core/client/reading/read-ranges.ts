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
const answerBytesMax = 8_388_608
const waitMs = 100
const backoffMs = 250
const idleTimeoutDefaultMs = 30_000
export const scanConnectionName = 'scan'

/**
 * Reads all ranges, from all leaders at the same time. While one response is processed, the next one is already requested.
 * Rejects if the cluster returns nothing for 30 s, and at once if the user may not read the topic. Waits for partitions that
 * temporarily have no leader.
 */
export async function readRanges(reading: RangeReading): Promise<void> {
  const { client, topic, signal, ranges, idleTimeoutMs = idleTimeoutDefaultMs } = reading
  const { clock, timers } = client.env
  const state: ReadingState = {
    isEnded: false,
    progressAtMs: clock.monotonicMs(),
    sizes: sizesOf(reading.known),
  }
  const isStalled = () => clock.monotonicMs() - state.progressAtMs > idleTimeoutMs
  let refusal: Error | undefined
  try {
    for (const range of ranges)
      if (range.spare?.from(range.next).length)
        await process(advance(reading, range, { batches: [], bytes: 0, startOffset: 0 }), reading, state)
    while (ranges.some(isOpen)) {
      throwIfCancelled(signal)
      const { leaders, leaderless } = await byLeader(reading, ranges.filter(isOpen))
      const failures = await Promise.all(
        [...leaders].map(([nodeId, some]) => readLeader({ ...reading, ranges: some }, nodeId, state, isStalled)),
      )
      if (state.isEnded || !ranges.some(isOpen)) return
      refusal = failures.find(it => it instanceof KafkaClientError && isCurable(it))
      if (refusal !== undefined) throw refusal
      if (isStalled()) throw failures.find(it => it !== undefined) ?? withoutLeader(topic, leaderless)
      await pause(timers, backoffMs, signal)
      await client.refresh([topic], { signal, timeoutMs: idleTimeoutMs })
    }
  } finally {
    // Responses may still be on their way. Otherwise the connections are kept, because a search reads many ranges, one after the other.
    // After a refusal every leader has answered, and the readings of other topics still need the connections.
    if (refusal === undefined && (state.isEnded || ranges.some(isOpen))) client.closeConnections(scanConnectionName)
  }
}

const isOpen = ({ next, to }: ReadRange): boolean => next < to

function withoutLeader(topic: string, [first]: readonly ReadRange[]): KafkaClientError {
  if (first === undefined) return new KafkaClientError('TIMED_OUT', { topic })
  return new KafkaClientError('LEADER_NOT_AVAILABLE', { topic, partition: first.partition })
}

async function byLeader({ client, topic, signal, known }: RangeReading, ranges: readonly ReadRange[]) {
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

/** Of the batches received so far. */
interface Sizes {
  bytes: number
  offsets: number
  batches: number
  batchBytesMax: number
}

/** Readings that belong together, such as the rounds of a search, share what they have learned about the topic's batches. */
const sizesByTopic = new WeakMap<KnownTopic, Sizes>()

function sizesOf(known: KnownTopic): Sizes {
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

const offsetBytesAtFirst = 1_024

/**
 * Apache Kafka fills a partition's share of a response to the last byte, and the batch that it cuts off there is fetched again. So a
 * share has room for this many batches.
 */
const batchesAtOnce = 16

/** A request cannot name the end of a range, so its size limit keeps the broker from sending much more than is left of it. */
function bytesFor(range: ReadRange, sizes: Sizes): number {
  const { next, to, spare } = range
  const { batchBytesMax } = sizes
  const offsetsLeft = Math.min(to, spare?.firstAfter(next) ?? to) - next
  const expected = spare?.estimateBytesBefore(range) ?? estimateBytes(offsetsLeft, sizes)
  // A batch that is cut off by a few bytes is received twice.
  const margin = Math.min(expected / 10, batchBytesMax)
  const bytesMax = Math.min(answerBytesMax, Math.max(partitionBytesMax, batchesAtOnce * batchBytesMax))
  return Math.min(bytesMax, Math.max(partitionBytesMin, Math.ceil(expected + margin)))
}

/** Counts in whole batches. */
function estimateBytes(offsetCount: number, { bytes, offsets, batches, batchBytesMax }: Sizes): number {
  if (batches === 0) return offsetCount * offsetBytesAtFirst
  return Math.max(batchBytesMax, Math.ceil((offsetCount * batches) / offsets) * (bytes / batches))
}

/** Reads the partitions that one broker leads, until they are finished. Returns the error that stopped it earlier, if any. */
async function readLeader(
  reading: RangeReading,
  nodeId: number,
  state: ReadingState,
  isStalled: () => boolean,
): Promise<Error | undefined> {
  const { topic, ranges, signal } = reading
  const undecided = new Set<ReadRange>()
  const requestNext = requester(reading, nodeId, state.sizes, () => ranges.filter(it => isOpen(it) && !undecided.has(it)))
  try {
    let pending = requestNext()
    while (pending !== undefined && !state.isEnded) {
      const answers = await pending
      const steps = await stepsOf(reading, answers, undecided)
      noteSizes(state.sizes, steps)
      const failed = answers.find(it => !stepErrors.has(it.error))
      pending = failed === undefined ? requestNext() : undefined
      for (const step of steps) await process(step, reading, state)
      if (failed !== undefined) return new KafkaClientError(failed.error, { api: 'Fetch', topic, partition: failed.partition })
      // Only a throttled response lacks partitions.
      if (isStalled()) return new KafkaClientError(answers.length === 0 ? 'THROTTLING_QUOTA_EXCEEDED' : 'TIMED_OUT', { topic })
    }
    for (const range of undecided) await readAlone(reading, range, state)
    return undefined
  } catch (error) {
    throwIfCancelled(signal)
    if (error instanceof KafkaClientError && error.retriable && error.code !== 'INCONSISTENT_TOPIC_ID') return error
    throw error
  }
}

/** Errors that are handled here. */
const stepErrors: ReadonlySet<string> = new Set(['NONE', 'OFFSET_OUT_OF_RANGE', 'CORRUPT_MESSAGE'])

/** Returns a function that sends the next request, or undefined if nothing is left. */
function requester(reading: RangeReading, nodeId: number, sizes: Sizes, openRanges: () => readonly ReadRange[]) {
  let turn = 0
  return (): Promise<readonly FetchedPartition[]> | undefined => {
    const open = openRanges()
    if (open.length === 0) return undefined
    turn += 1
    // The order rotates, so that the first partitions do not fill every response.
    const positions = open.map((_, index) => {
      const range = open[(index + turn) % open.length] as ReadRange
      return { topic: reading.topic, partition: range.partition, offset: range.next, bytesMax: bytesFor(range, sizes) }
    })
    // Only read_committed responses contain the aborted transactions. Records after the last stable offset are read afterwards.
    const options = {
      isolation: 'read_committed',
      waitMs,
      bytesMax: answerBytesMax,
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

async function process({ range, chunk, done }: Step, reading: RangeReading, state: ReadingState): Promise<void> {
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

async function stepsOf(
  reading: RangeReading,
  answers: readonly FetchedPartition[],
  undecided: Set<ReadRange>,
): Promise<readonly Step[]> {
  const steps: Step[] = []
  const isAllEmpty = answers.every(({ records }) => records.length === 0)
  const ranges = new Map(reading.ranges.map(range => [range.partition, range]))
  for (const answer of answers) {
    const range = ranges.get(answer.partition)
    if (range === undefined || (answer.error !== 'NONE' && answer.error !== 'CORRUPT_MESSAGE')) continue
    const { batches, unclear } = readAnswer(answer, range.next, reading.client.env)
    if (unclear !== undefined || answer.error !== 'NONE') steps.push(await stepAlone(reading, range))
    else if (batches.length > 0)
      steps.push(advance(reading, range, { batches, bytes: answer.records.length, startOffset: answer.logStartOffset }))
    else if (range.next < answer.lastStableOffset) {
      // Other partitions may have filled the response. If it is completely empty, this partition has to be read separately.
      if (isAllEmpty) steps.push(await stepAlone(reading, range))
    } else if (reading.isolation === 'read_uncommitted' && range.next < answer.highWatermark) undecided.add(range)
    else steps.push(skipTo(reading, range, range.to))
  }
  const outside = answers.filter(answer => answer.error === 'OFFSET_OUT_OF_RANGE')
  if (outside.length > 0) steps.push(...(await adjustToLog(reading, outside)))
  return steps
}

/** Moves the range forward by the received batches, and by the spare ones that follow them. */
function advance(
  reading: RangeReading,
  range: ReadRange,
  response: Pick<PartitionAnswer, 'batches' | 'bytes' | 'startOffset'>,
): Step {
  const { batches: received, bytes, startOffset } = response
  const { partition, to, next: from, spare } = range
  const batches = spare === undefined ? received : [...received, ...spare.from((received.at(-1)?.lastOffset ?? from - 1) + 1)]
  spare?.keep(received, range)
  const [first] = batches
  const firstOffset = first === undefined ? to : isDamaged(first) ? first.firstOffset : first.header.baseOffset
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
  while (isOpen(range) && !state.isEnded) await process(await stepAlone(reading, range), reading, state)
}

/** Adjusts the range after records were deleted or the log was truncated, because the error does not contain the new range. */
async function adjustToLog(reading: RangeReading, outside: readonly FetchedPartition[]): Promise<readonly Step[]> {
  const { client, topic, isolation, signal, ranges } = reading
  const gone = ranges.filter(range => outside.some(({ partition }) => partition === range.partition))
  const partitions = gone.map(({ partition }) => ({ topic, partition }))
  const bounds = await offsetRanges(client, partitions, { signal, isolation })
  return gone.map((range, index): Step => {
    const { startOffset = 0, endOffset = 0 } = bounds[index] ?? {}
    if (range.next < startOffset) return skipTo(reading, range, startOffset)
    return skipTo(reading, range, range.next > endOffset ? range.to : range.next)
  })
}
