import type { TopicPartition } from '../../kafka/model/ids.ts'
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { type IsolationLevel, offsetRanges } from '../admin/offsets.ts'
import type { CancelSignal } from '../cancel.ts'
import { withContext, KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type FetchedPartition, fetchPartitions } from './fetch-partitions.ts'
import type { FetchTogether } from './fetch-together.ts'
import { type AnswerBatch, readAnswer, isDamaged, type TransactionOutcome } from './fetched-batch.ts'
import { batchIsControl, batchProducerId, batchHeaderBytes, batchSizeBytes } from '../../kafka/records/batch-header.ts'
import type { ClientEnv } from '../client-options.ts'
import { damagedBatch } from './answer-batches.ts'
import { claimedLastOffset, magicEnd, problemAt } from './damaged-batch.ts'

/**
 * Remembers the id of a topic from the first response on, to notice when the topic is recreated. Brokers before Kafka 2.8 do not
 * report it.
 */
export interface KnownTopic {
  id: string | undefined
}

export interface PartitionRequest extends TopicPartition {
  readonly offset: number
  readonly isolation: IsolationLevel
  /** The size limit of the response. A single batch may be larger. */
  readonly bytesMax: number
  /** Shared by several calls that belong together. Throws INCONSISTENT_TOPIC_ID if the topic was recreated in the meantime. */
  readonly known?: KnownTopic
  /** Shared by calls that read many partitions of the topic at the same time. */
  readonly together?: FetchTogether
  /** Limit for all attempts together. Default: `apiTimeoutMs`. */
  readonly timeoutMs?: number
  readonly signal?: CancelSignal
}

export interface PartitionAnswer {
  /** In order of offsets, including aborted batches and transaction markers. */
  readonly batches: readonly AnswerBatch[]
  /** The requested offset, or the start of the log if that is later. The first batch may start before it. */
  readonly fromOffset: number
  /** The offset after the last batch. The requested offset if there were no batches. */
  readonly nextOffset: number
  readonly startOffset: number
  /** The end of the readable records, exclusive: the high watermark, or the last stable offset with read_committed. */
  readonly endOffset: number
  readonly highWatermark: number
  /** The number of bytes received. */
  readonly bytes: number
}

/**
 * Reads from the leader of a partition and returns immediately, even if there are no new records. If the requested records were
 * deleted in the meantime, it reads from the new start of the log. Follows leader changes and retries retriable errors.
 *
 * Below the last stable offset, uncommitted reading also uses read_committed requests, because only their responses contain the
 * aborted transactions.
 */
export async function readPartition(client: KafkaClient, request: PartitionRequest): Promise<PartitionAnswer> {
  const answer = await readAt(client, request)
  if (answer !== undefined) return answer
  // OFFSET_OUT_OF_RANGE does not contain the valid range.
  const { topic, partition, isolation, offset } = request
  const [range] = await offsetRanges(client, [{ topic, partition }], { isolation, ...limitsOf(request) })
  const { startOffset = 0, endOffset = 0 } = range ?? {}
  const empty = {
    batches: [],
    fromOffset: offset,
    nextOffset: offset,
    startOffset,
    endOffset,
    highWatermark: endOffset,
    bytes: 0,
  }
  if (offset >= startOffset) return empty
  return (await readAt(client, { ...request, offset: startOffset })) ?? empty
}

/** Undefined if the offset is out of range. */
async function readAt(client: KafkaClient, request: PartitionRequest): Promise<PartitionAnswer | undefined> {
  const committed = await fetchOne(client, request, 'read_committed')
  const isBehindStable = request.offset >= committed.lastStableOffset && request.offset < committed.highWatermark
  const isUncommitted = request.isolation === 'read_uncommitted' && isBehindStable
  const fetched = isUncommitted ? await fetchOne(client, request, 'read_uncommitted') : committed
  if (fetched.error === 'OFFSET_OUT_OF_RANGE') return undefined
  // After a reset, a test cluster serves earlier offsets from the start of the log, so an empty response is no gap in it.
  if (fetched.records.length === 0 && request.offset < fetched.logStartOffset)
    return await readAt(client, { ...request, offset: fetched.logStartOffset })
  const endOffset = request.isolation === 'read_committed' ? fetched.lastStableOffset : fetched.highWatermark
  const read = await batchesFrom(client, request, fetched, endOffset)
  const batches = isUncommitted
    ? await withLaterMarkers(client, read, fetched.highWatermark, (offset, bytesMax) =>
        fetchOne(client, { ...request, offset, bytesMax }, 'read_uncommitted'),
      )
    : read
  return {
    batches,
    fromOffset: request.offset,
    nextOffset: Math.max(request.offset, (batches.at(-1)?.lastOffset ?? -1) + 1),
    startOffset: Math.max(0, fetched.logStartOffset),
    endOffset,
    highWatermark: fetched.highWatermark,
    bytes: fetched.records.length,
  }
}

async function batchesFrom(
  client: KafkaClient,
  request: PartitionRequest,
  fetched: FetchedPartition,
  endOffset: number,
): Promise<readonly AnswerBatch[]> {
  const { offset } = request
  const isEmpty = fetched.records.length === 0 && offset < endOffset
  // Brokers with tiered storage may need a moment, and return nothing unless the request waits.
  const first =
    isEmpty && fetched.error === 'NONE' ? await fetchOne(client, request, fetched.isolation, tieredStorageWaitMs) : fetched
  const { batches, unclear } = readAnswer(first, offset, client.env)
  if (batches.length > 0 || (unclear === undefined && !isEmpty)) return batches
  const fetch = (at: number, bytesMax: number) => fetchOne(client, { ...request, offset: at, bytesMax }, fetched.isolation)
  return await skipDamage({ offset, endOffset, first, env: client.env, fetch })
}

const tieredStorageWaitMs = 1_000

const limitsOf = ({ signal, timeoutMs }: PartitionRequest) => ({
  ...(signal === undefined ? {} : { signal }),
  ...(timeoutMs === undefined ? {} : { timeoutMs }),
})

/** Errors for an offset outside of the log and for damaged records count as responses here. */
async function fetchOne(
  client: KafkaClient,
  request: PartitionRequest,
  isolation: IsolationLevel,
  waitMs = 0,
): Promise<FetchedPartition> {
  const { topic, partition, signal } = request
  const context = { api: 'Fetch', topic, partition }
  const attempt = async (): Promise<FetchedPartition | 'other topic'> => {
    const { partitions, topicId } = await client.topic(topic, signal === undefined ? {} : { signal })
    if (request.known !== undefined && isOtherTopic(request.known, topicId)) return 'other topic'
    const { leaderId, leaderEpoch } = partitions[partition] ?? {}
    if (leaderId === undefined) throw new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', context)
    if (leaderId < 0) throw new KafkaClientError('LEADER_NOT_AVAILABLE', context)
    const { offset, bytesMax } = request
    const position = { topic, partition, offset, bytesMax, ...(leaderEpoch === undefined ? {} : { leaderEpoch }) }
    const ownConnection = waitMs === 0 ? {} : { connectionName: 'waiting reads' }
    const options = { isolation, waitMs, bytesMax, ...ownConnection, ...(signal === undefined ? {} : { signal }) }
    const shared =
      isolation === 'read_committed' && waitMs === 0 ? await request.together?.(leaderId, position, signal) : undefined
    const [fetched] =
      shared === undefined
        ? await fetchPartitions(client, leaderId, [position], options).catch((error: unknown) => {
            throw error instanceof KafkaClientError ? withContext(error, context) : error
          })
        : [shared]
    if (fetched === undefined) throw new KafkaClientError('THROTTLING_QUOTA_EXCEEDED', context)
    if (!answers.has(fetched.error)) throw new KafkaClientError(fetched.error, context)
    if (request.known !== undefined && topicId !== zeroUuid) request.known.id ??= topicId
    return fetched
  }
  const fetched = await client.retry(attempt, limitsOf(request))
  if (fetched === 'other topic') throw topicRecreated(topic)
  return fetched.error === 'CORRUPT_MESSAGE' ? await withRange(client, request, fetched) : fetched
}

/** Adds the range of the log, which brokers leave out of an error response. */
async function withRange(client: KafkaClient, request: PartitionRequest, fetched: FetchedPartition): Promise<FetchedPartition> {
  const { topic, partition, isolation } = request
  const [range] = await offsetRanges(client, [{ topic, partition }], { isolation, ...limitsOf(request) })
  const { startOffset = 0, endOffset = 0 } = range ?? {}
  return { ...fetched, logStartOffset: startOffset, highWatermark: endOffset, lastStableOffset: endOffset }
}

const answers: ReadonlySet<string> = new Set(['NONE', 'OFFSET_OUT_OF_RANGE', 'CORRUPT_MESSAGE'])

/** Whether the topic was deleted and recreated, so that its old offsets are meaningless. */
export const isOtherTopic = (known: KnownTopic, topicId: string): boolean =>
  known.id !== undefined && topicId !== zeroUuid && known.id !== topicId

export const topicRecreated = (topic: string): KafkaClientError =>
  new KafkaClientError('INCONSISTENT_TOPIC_ID', { topic }, 'the topic was deleted and created again')

/**
 * How many bytes after a response are searched for the end of its transactions. Transactions whose end is not found count as
 * open.
 */
const searchBytesMax = 8_388_608
const requestBytes = 1_048_576

/**
 * A transaction after the last stable offset may have ended, because that offset waits for the oldest open transaction. The
 * marker shows it, and may be after the batches of this response.
 */
async function withLaterMarkers(
  client: KafkaClient,
  batches: readonly AnswerBatch[],
  highWatermark: number,
  fetch: (offset: number, bytesMax: number) => Promise<FetchedPartition>,
): Promise<readonly AnswerBatch[]> {
  const producerOf = (batch: AnswerBatch) => (isDamaged(batch) || batch.outcome !== 'open' ? -1 : batch.header.producerId)
  const open = new Set(batches.map(producerOf).filter(id => id >= 0))
  const endings = new Map<number, TransactionOutcome>()
  let offset = (batches.at(-1)?.lastOffset ?? highWatermark) + 1
  for (let bytesLeft = searchBytesMax; open.size > 0 && offset < highWatermark && bytesLeft > 0; ) {
    const fetched = await fetch(offset, requestBytes)
    const read = readAnswer(fetched, offset, client.env).batches
    for (const batch of read) {
      if (isDamaged(batch) || !batchIsControl(batch.bytes, 0) || !open.delete(batchProducerId(batch.bytes, 0))) continue
      endings.set(batch.header.producerId, batch.outcome)
    }
    const last = read.at(-1)
    if (last === undefined) break
    offset = last.lastOffset + 1
    bytesLeft -= fetched.records.length
  }
  return endings.size === 0
    ? batches
    : batches.map(batch => (isDamaged(batch) ? batch : { ...batch, outcome: endings.get(producerOf(batch)) ?? batch.outcome }))
}

interface DamagedPosition {
  /** The first offset that cannot be read. */
  readonly offset: number
  readonly endOffset: number
  /** The broker's response for that offset. */
  readonly first: FetchedPartition
  readonly env: Pick<ClientEnv, 'compression' | 'crc32c'>
  readonly fetch: (offset: number, bytesMax: number) => Promise<FetchedPartition>
}

/** The largest size that is accepted for one batch: 100 times the default of `message.max.bytes`. */
const oneBatchBytesMax = 104_857_600
/** Enough bytes to find the next batch. */
const followingBytes = 65_536

/** Finds the end of a damaged part that is longer than the response, by requesting more bytes or later offsets. */
async function skipDamage(position: DamagedPosition): Promise<readonly AnswerBatch[]> {
  const { offset, endOffset, env } = position
  const fetched = await longerAnswer(position)
  const { batches } = readAnswer(fetched, offset, env)
  if (batches.length > 0) return batches
  const bytes = fetched.records
  const damage = bytes.length === 0 ? missing(fetched) : (problemAt(bytes, 0, env.crc32c) ?? unknownEnd)
  const lastOffset = await lastDamagedOffset(position, bytes)
  const size = bytes.length < magicEnd ? bytes.length : batchSizeBytes(bytes, 0)
  const own = size >= batchHeaderBytes && size < bytes.length ? bytes.subarray(0, size) : bytes
  return [damagedBatch(own, damage, { from: 0, to: Math.min(lastOffset, endOffset - 1), requested: offset })]
}

const missing = ({ error }: FetchedPartition): string =>
  error === 'NONE' ? 'the broker has nothing in this place' : `the broker cannot read it: ${error}`
const unknownEnd = 'the batches behind it cannot be told apart'

/** The first batch is returned completely, unless its length is damaged or the broker limits the size. */
async function longerAnswer({ first, offset, fetch }: DamagedPosition): Promise<FetchedPartition> {
  const { records } = first
  if (records.length < magicEnd) return first
  const claimed = batchSizeBytes(records, 0)
  const wanted = Math.max(claimed > oneBatchBytesMax ? 0 : claimed, records.length) + followingBytes
  const longer = await fetch(offset, wanted)
  return longer.records.length > records.length ? longer : first
}

/**
 * The broker finds batches with its index and their headers. If it returns another batch for a later offset, that offset is after
 * the damage.
 */
async function lastDamagedOffset({ offset, endOffset, fetch }: DamagedPosition, bytes: Uint8Array): Promise<number> {
  const isBehind = async (at: number): Promise<boolean> => {
    const { error, records } = await fetch(at, 1)
    return error === 'NONE' && records.length > 0 && !hasSameStart(records, bytes)
  }
  const claimed = claimedLastOffset(bytes, offset, endOffset - 1)
  let damaged = offset
  let behind = endOffset
  for (let at = (claimed ?? offset) + 1, step = 1; at < endOffset; at += step, step *= 2) {
    if (await isBehind(at)) {
      behind = at
      break
    }
    damaged = at
  }
  // The batch's own header is usually correct. Then the next request is the last one.
  for (let at = behind - 1; behind - damaged > 1; at = Math.floor((damaged + behind) / 2)) {
    if (await isBehind(at)) behind = at
    else damaged = at
  }
  return damaged
}

function hasSameStart(one: Uint8Array, other: Uint8Array): boolean {
  const length = Math.min(batchHeaderBytes, one.length, other.length)
  for (let at = 0; at < length; at++) if (one[at] !== other[at]) return false
  return length > 0
}
