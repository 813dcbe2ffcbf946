import type { TopicPartition } from '../../kafka/model/ids.ts'
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { type IsolationLevel, offsetRanges } from '../admin/offsets.ts'
import type { CancelSignal } from '../cancel.ts'
import { withContext, KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type FetchedPartition, fetchPartitions } from './fetch-partitions.ts'
import type { FetchTogether } from './fetch-together.ts'
import { type FetchedOrDamagedBatch, readAnswer, isDamaged, type TransactionOutcome } from './fetched-batch.ts'
import { batchIsControl, batchProducerId, batchHeaderBytes, batchSizeBytes } from '../../kafka/records/batch-header.ts'
import type { ClientEnv } from '../client-options.ts'
import { damagedBatch } from './answer-batches.ts'
import { claimedLastOffset, magicEnd as headerPrefixBytes, problemAt } from './damaged-batch.ts'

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
  /** Combines the requests of concurrent calls for many partitions into one Fetch. It returns undefined if a call must send its own. */
  readonly together?: FetchTogether
  /** Limit for all attempts together. Default: `apiTimeoutMs`. */
  readonly timeoutMs?: number
  readonly signal?: CancelSignal
}

export interface PartitionAnswer {
  /** In order of offsets, including aborted batches and transaction markers. */
  readonly batches: readonly FetchedOrDamagedBatch[]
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
 * Each batch has the `outcome` of its transaction. Only read_committed responses list the aborted transactions, so below the last stable
 * offset, such requests are used even if the caller wants read_uncommitted.
 */
export async function readPartition(client: KafkaClient, request: PartitionRequest): Promise<PartitionAnswer> {
  const result = await readAt(client, request)
  if (result !== undefined) return result
  // The offset is out of range. That error does not say what the valid range is, so it has to be requested.
  const { topic, partition, isolation, offset } = request
  const [range] = await offsetRanges(client, [{ topic, partition }], { isolation, ...pickRetryOptions(request) })
  const { startOffset = 0, endOffset = 0 } = range ?? {}
  const emptyResult = {
    batches: [],
    fromOffset: offset,
    nextOffset: offset,
    startOffset,
    endOffset,
    highWatermark: endOffset,
    bytes: 0,
  }
  if (offset >= startOffset) return emptyResult
  return (await readAt(client, { ...request, offset: startOffset })) ?? emptyResult
}

/** Undefined if the offset is out of range. */
async function readAt(client: KafkaClient, request: PartitionRequest): Promise<PartitionAnswer | undefined> {
  const committed = await fetchOne(client, request, 'read_committed')
  const isPastStableOffset = request.offset >= committed.lastStableOffset && request.offset < committed.highWatermark
  const needsUncommittedFetch = request.isolation === 'read_uncommitted' && isPastStableOffset
  const fetched = needsUncommittedFetch ? await fetchOne(client, request, 'read_uncommitted') : committed
  if (fetched.error === 'OFFSET_OUT_OF_RANGE') return undefined
  // After a reset, a test cluster accepts offsets below the log start instead of failing. An empty response then does not mean damage.
  if (fetched.records.length === 0 && request.offset < fetched.logStartOffset)
    return await readAt(client, { ...request, offset: fetched.logStartOffset })
  const endOffset = request.isolation === 'read_committed' ? fetched.lastStableOffset : fetched.highWatermark
  const fetchedBatches = await extractBatches(client, request, fetched, endOffset)
  const fetchUncommitted = (offset: number, bytesMax: number) =>
    fetchOne(client, { ...request, offset, bytesMax }, 'read_uncommitted')
  const batches = needsUncommittedFetch
    ? await resolveOpenTransactions(client, fetchedBatches, fetched.highWatermark, fetchUncommitted)
    : fetchedBatches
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

/** Splits a response into batches. If it has none although records are expected, the damaged part is returned as one batch. */
async function extractBatches(
  client: KafkaClient,
  request: PartitionRequest,
  fetched: FetchedPartition,
  endOffset: number,
): Promise<readonly FetchedOrDamagedBatch[]> {
  const { offset } = request
  const isUnexpectedlyEmpty = fetched.records.length === 0 && offset < endOffset
  // Brokers with tiered storage may need a moment, and return nothing unless the request waits.
  const first =
    isUnexpectedlyEmpty && fetched.error === 'NONE'
      ? await fetchOne(client, request, fetched.isolation, tieredStorageWaitMs)
      : fetched
  const { batches, unclear: damageOfUnknownLength } = readAnswer(first, offset, client.env)
  const startsWithDamage = batches.length === 0 && (damageOfUnknownLength !== undefined || isUnexpectedlyEmpty)
  if (!startsWithDamage) return batches
  const fetch = (at: number, bytesMax: number) => fetchOne(client, { ...request, offset: at, bytesMax }, fetched.isolation)
  return await skipDamage({ offset, endOffset, first, env: client.env, fetch })
}

const tieredStorageWaitMs = 1_000

const pickRetryOptions = ({ signal, timeoutMs }: PartitionRequest) => ({
  ...(signal === undefined ? {} : { signal }),
  ...(timeoutMs === undefined ? {} : { timeoutMs }),
})

/** Fetches from the partition's leader, with retries. OFFSET_OUT_OF_RANGE and CORRUPT_MESSAGE are returned instead of thrown. */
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
    // A request that waits would hold up the others on its connection.
    const ownConnection = waitMs === 0 ? {} : { connectionName: 'waiting reads' }
    const options = { isolation, waitMs, bytesMax, ...ownConnection, ...(signal === undefined ? {} : { signal }) }
    const canCombine = isolation === 'read_committed' && waitMs === 0
    const fromCombinedFetch = canCombine ? await request.together?.(leaderId, position, signal) : undefined
    const [fetched] =
      fromCombinedFetch === undefined
        ? await fetchPartitions(client, leaderId, [position], options).catch((error: unknown) => {
            throw error instanceof KafkaClientError ? withContext(error, context) : error
          })
        : [fromCombinedFetch]
    // A throttled client gets an empty response (KIP-219).
    if (fetched === undefined) throw new KafkaClientError('THROTTLING_QUOTA_EXCEEDED', context)
    if (!returnedErrors.has(fetched.error)) throw new KafkaClientError(fetched.error, context)
    if (request.known !== undefined && topicId !== zeroUuid) request.known.id ??= topicId
    return fetched
  }
  const fetched = await client.retry(attempt, pickRetryOptions(request))
  if (fetched === 'other topic') throw topicRecreated(topic)
  return fetched.error === 'CORRUPT_MESSAGE' ? await addLogRange(client, request, fetched) : fetched
}

/** Adds the range of the log, which brokers leave out of an error response. */
async function addLogRange(client: KafkaClient, request: PartitionRequest, fetched: FetchedPartition): Promise<FetchedPartition> {
  const { topic, partition, isolation } = request
  const [range] = await offsetRanges(client, [{ topic, partition }], { isolation, ...pickRetryOptions(request) })
  const { startOffset = 0, endOffset = 0 } = range ?? {}
  return { ...fetched, logStartOffset: startOffset, highWatermark: endOffset, lastStableOffset: endOffset }
}

const returnedErrors: ReadonlySet<string> = new Set(['NONE', 'OFFSET_OUT_OF_RANGE', 'CORRUPT_MESSAGE'])

/** Whether the topic was deleted and recreated, so that its old offsets are meaningless. */
export const isOtherTopic = (known: KnownTopic, topicId: string): boolean =>
  known.id !== undefined && topicId !== zeroUuid && known.id !== topicId

export const topicRecreated = (topic: string): KafkaClientError =>
  new KafkaClientError('INCONSISTENT_TOPIC_ID', { topic }, 'the topic was deleted and created again')

/**
 * How many bytes after a response are searched for the end of its transactions. Transactions whose end is not found count as
 * open.
 */
const markerSearchBytesMax = 8_388_608
const markerFetchBytes = 1_048_576

/**
 * Corrects the outcome of batches whose transaction seems open, by reading ahead for its commit or abort marker. A transaction past the
 * last stable offset may well have ended, because that offset only waits for the oldest open one.
 */
async function resolveOpenTransactions(
  client: KafkaClient,
  batches: readonly FetchedOrDamagedBatch[],
  highWatermark: number,
  fetch: (offset: number, bytesMax: number) => Promise<FetchedPartition>,
): Promise<readonly FetchedOrDamagedBatch[]> {
  // Returns -1 unless the batch belongs to an open transaction.
  const findOpenProducerId = (batch: FetchedOrDamagedBatch) =>
    isDamaged(batch) || batch.outcome !== 'open' ? -1 : batch.header.producerId
  const openProducerIds = new Set(batches.map(findOpenProducerId).filter(id => id >= 0))
  const outcomesByProducerId = new Map<number, TransactionOutcome>()
  let offset = (batches.at(-1)?.lastOffset ?? highWatermark) + 1
  for (let bytesLeft = markerSearchBytesMax; openProducerIds.size > 0 && offset < highWatermark && bytesLeft > 0; ) {
    const fetched = await fetch(offset, markerFetchBytes)
    const laterBatches = readAnswer(fetched, offset, client.env).batches
    for (const batch of laterBatches) {
      if (isDamaged(batch) || !batchIsControl(batch.bytes, 0)) continue
      const wasOpen = openProducerIds.delete(batchProducerId(batch.bytes, 0))
      if (wasOpen) outcomesByProducerId.set(batch.header.producerId, batch.outcome)
    }
    const last = laterBatches.at(-1)
    if (last === undefined) break
    offset = last.lastOffset + 1
    bytesLeft -= fetched.records.length
  }
  return outcomesByProducerId.size === 0
    ? batches
    : batches.map(batch =>
        isDamaged(batch) ? batch : { ...batch, outcome: outcomesByProducerId.get(findOpenProducerId(batch)) ?? batch.outcome },
      )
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
/** This many bytes are requested beyond a damaged batch, to find the next one. */
const followingBytes = 65_536

/**
 * Finds the end of a damaged part that is longer than the response, by requesting more bytes or later offsets. Returns that part as a
 * damaged batch, so that the caller can continue after it.
 */
async function skipDamage(position: DamagedPosition): Promise<readonly FetchedOrDamagedBatch[]> {
  const { offset, endOffset, env } = position
  const fetched = await fetchMoreBytes(position)
  const { batches } = readAnswer(fetched, offset, env)
  if (batches.length > 0) return batches
  const bytes = fetched.records
  const damage = bytes.length === 0 ? describeEmptyResponse(fetched) : (problemAt(bytes, 0, env.crc32c) ?? unknownEndProblem)
  const lastOffset = await findLastDamagedOffset(position, bytes)
  // Keep only the bytes of the first batch, if its header has a plausible size.
  const size = bytes.length < headerPrefixBytes ? bytes.length : batchSizeBytes(bytes, 0)
  const damagedBytes = size >= batchHeaderBytes && size < bytes.length ? bytes.subarray(0, size) : bytes
  return [damagedBatch(damagedBytes, damage, { from: 0, to: Math.min(lastOffset, endOffset - 1), requested: offset })]
}

const describeEmptyResponse = ({ error }: FetchedPartition): string =>
  error === 'NONE' ? 'the broker has nothing in this place' : `the broker cannot read it: ${error}`
const unknownEndProblem = 'the batches behind it cannot be told apart'

/** Fetches again, with room for the size that the damaged batch claims to have, and for what follows it. Returns the longer response. */
async function fetchMoreBytes({ first, offset, fetch }: DamagedPosition): Promise<FetchedPartition> {
  const { records } = first
  if (records.length < headerPrefixBytes) return first
  const claimedSize = batchSizeBytes(records, 0)
  const bytesMax = Math.max(claimedSize > oneBatchBytesMax ? 0 : claimedSize, records.length) + followingBytes
  const longer = await fetch(offset, bytesMax)
  return longer.records.length > records.length ? longer : first
}

/**
 * Searches for the last offset of the damaged `bytes` by probing later offsets. An offset is past the damage if the broker returns a
 * different batch for it.
 */
async function findLastDamagedOffset({ offset, endOffset, fetch }: DamagedPosition, bytes: Uint8Array): Promise<number> {
  const isPastDamage = async (at: number): Promise<boolean> => {
    const { error, records } = await fetch(at, 1)
    return error === 'NONE' && records.length > 0 && !hasSameStart(records, bytes)
  }
  const claimedOffset = claimedLastOffset(bytes, offset, endOffset - 1)
  let lastDamaged = offset
  let firstIntact = endOffset
  // Probe in doubling steps, starting after the last offset that the damaged header claims.
  for (let at = (claimedOffset ?? offset) + 1, step = 1; at < endOffset; at += step, step *= 2) {
    if (await isPastDamage(at)) {
      firstIntact = at
      break
    }
    lastDamaged = at
  }
  // Then bisect. The first probe is just before the intact offset, which ends the search if the header was right, as it usually is.
  for (let at = firstIntact - 1; firstIntact - lastDamaged > 1; at = Math.floor((lastDamaged + firstIntact) / 2)) {
    if (await isPastDamage(at)) firstIntact = at
    else lastDamaged = at
  }
  return lastDamaged
}

function hasSameStart(one: Uint8Array, other: Uint8Array): boolean {
  const length = Math.min(batchHeaderBytes, one.length, other.length)
  for (let at = 0; at < length; at++) if (one[at] !== other[at]) return false
  return length > 0
}
