// Finds out from a partition's leader what is at an offset (a record, a transaction marker or nothing), and what may keep a consumer
// from receiving it, such as an open transaction. This is part of the history that the app shows for a record.
import { describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import { describeProducers } from '../../../broker-core/client/admin/transactions.ts'
import { throwOnError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { assert } from '../../../broker-core/kafka/base/assert.ts'
import { offsetForLeaderEpoch } from '../../../broker-core/kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { EarlierRecords, LogAtOffset } from './record-evidence.ts'

/** The size of a fetch. A small one is enough, because brokers return the first batch in full, even if it is larger. */
const bytesMax = 16_384

/**
 * Finds out from the batch headers what an offset holds. `hasRecord` searches the batch, and is needed only if compaction has removed
 * some of its records. It returns undefined if it fails.
 */
export async function readLogState(
  client: KafkaClient,
  position: PartitionPosition,
  hasRecord: () => Promise<boolean | undefined>,
  options: RetryOptions,
): Promise<LogAtOffset> {
  const state = await readOnce(client, position, hasRecord, options)
  // A new leader's high watermark lags at first, so the offset may only seem to be beyond it. A second read is reliable, because the
  // first one has called `offsetRanges`, whose ListOffsets request succeeds only once the leader has caught up (KIP-207).
  const mayBeStale = state.highWatermark <= position.offset
  return mayBeStale ? await readOnce(client, position, hasRecord, options) : state
}

async function readOnce(
  client: KafkaClient,
  position: PartitionPosition,
  hasRecord: () => Promise<boolean | undefined>,
  options: RetryOptions,
): Promise<LogAtOffset> {
  const { topic, partition, offset } = position
  const readAtMs = client.env.clock.nowMs()
  const fetched = await readPartition(client, { ...position, ...options, isolation: 'read_uncommitted', bytesMax })
  const { startOffset, highWatermark } = fetched
  // With read_committed, the end offset is the last stable offset. It is requested after the records, because an earlier value could
  // make a new record seem to be held back by a transaction.
  const [committedRange] = await offsetRanges(client, [{ topic, partition }], { ...options, isolation: 'read_committed' })
  assert(committedRange !== undefined, 'offsetRanges returns every partition or throws')
  const lastStableOffset = committedRange.endOffset
  const leaderId = client.cluster().topics.get(topic)?.partitions[partition]?.leaderId ?? -1
  const state = { readAtMs, startOffset, highWatermark, lastStableOffset, leaderId, leaderEpoch: null }
  const [batch] = fetched.batches
  if (offset < startOffset || offset >= highWatermark) return { ...state, content: 'outside' }
  if (batch === undefined) return { ...state, content: 'missing' }
  if (isDamaged(batch)) return { ...state, content: 'damaged' }
  const isInBatch = await containsOffset(batch, offset, hasRecord)
  if (isInBatch === undefined) return { ...state, content: 'missing' }
  if (!isInBatch) return { ...state, content: (await mayBeCompacted(client, topic, options)) ? 'compacted' : 'missing' }
  const content = await classifyRecord(client, position, batch, options)
  return { ...state, leaderEpoch: batch.header.leaderEpoch, content }
}

/** `batch` is the first one that ends at the offset or after it. Returns undefined if its records could not be searched. */
async function containsOffset(
  batch: FetchedBatch,
  offset: number,
  hasRecord: () => Promise<boolean | undefined>,
): Promise<boolean | undefined> {
  const { baseOffset, recordCount } = batch.header
  if (offset < baseOffset) return false
  const hasAllOffsets = recordCount === batch.lastOffset - baseOffset + 1
  if (hasAllOffsets) return true
  return recordCount > 0 ? await hasRecord() : false
}

/** `batch.outcome` is the outcome of the batch's transaction, or `none`. The result `ended` means either committed or aborted. */
async function classifyRecord(
  client: KafkaClient,
  position: PartitionPosition,
  batch: FetchedBatch,
  options: RetryOptions,
): Promise<LogAtOffset['content']> {
  if (batchIsControl(batch.bytes, 0)) return 'marker'
  if (batch.outcome === 'none') return 'record'
  if (batch.outcome !== 'open') return batch.outcome === 'aborted' ? 'aborted' : 'committed'
  // `open` only means that `readPartition` found no commit or abort marker nearby. The leader knows if the transaction is still open.
  const producers = await describeProducers(client, position, options).catch(() => undefined)
  if (producers === undefined) return 'open'
  const transactionStartOffset = producers.find(it => it.producerId === batch.header.producerId)?.transactionStartOffset ?? -1
  const isInOpenTransaction = transactionStartOffset >= 0 && transactionStartOffset <= position.offset
  return isInOpenTransaction ? 'open' : 'ended'
}

/**
 * Classifies the records between a group's committed offset, `fromOffset`, and a position. Returns `none` if there are none, `aborted`
 * if all of them are aborted, and `other` in every other case, including when they cannot all be read.
 */
export async function readEarlierRecords(
  client: KafkaClient,
  position: PartitionPosition,
  fromOffset: number,
  options: RetryOptions,
): Promise<EarlierRecords> {
  if (fromOffset === position.offset) return 'none'
  const request = { ...position, ...options, offset: fromOffset, isolation: 'read_uncommitted', bytesMax } as const
  const fetched = await readPartition(client, request).catch(() => undefined)
  if (fetched === undefined || fetched.nextOffset < position.offset) return 'other'
  // The group cannot resume at an offset that was deleted.
  if (fetched.startOffset > fromOffset) return 'other'
  const dataBatches = fetched.batches.filter(batch => {
    if (isDamaged(batch)) return batch.firstOffset < position.offset
    const { baseOffset, recordCount } = batch.header
    return baseOffset < position.offset && recordCount > 0 && !batchIsControl(batch.bytes, 0)
  })
  if (dataBatches.length === 0) return 'none'
  return dataBatches.every(it => !isDamaged(it) && it.outcome === 'aborted') ? 'aborted' : 'other'
}

/**
 * Returns false only if the leader knows of no transactional producer. Such a producer has either an open transaction, or the
 * coordinator epoch of its last marker.
 */
export async function mayHaveTransactions(
  client: KafkaClient,
  position: PartitionPosition,
  options: RetryOptions,
): Promise<boolean> {
  const producers = await describeProducers(client, position, options).catch(() => undefined)
  return producers?.some(it => it.coordinatorEpoch >= 0 || it.transactionStartOffset >= 0) ?? true
}

/** Returns true if the topic is compacted, or if its configuration cannot be read. */
export async function mayBeCompacted(client: KafkaClient, name: string, options: RetryOptions): Promise<boolean> {
  const [described] = await describeConfigs(client, [{ type: 'topic', name }], options).catch(() => [])
  const cleanupPolicy = described?.configs.find(it => it.name === 'cleanup.policy')?.value
  return cleanupPolicy?.includes('compact') ?? true
}

/**
 * Whether a record that was written at this position in `leaderEpoch` has been truncated. It has if the current leader's log ends that
 * epoch at or before the record's offset (KIP-101). Throws if the request fails.
 */
export async function wasTruncatedAt(
  client: KafkaClient,
  position: PartitionPosition,
  leaderEpoch: number,
  options: RetryOptions,
): Promise<boolean> {
  const { topic, partition, offset } = position
  const body = { replicaId: -1, topics: [{ topic, partitions: [{ partition, currentLeaderEpoch: -1, leaderEpoch }] }] }
  const response = await client.send(offsetForLeaderEpoch, body, { to: 'leader', topic, partition }, options)
  const epochEnd = response.topics[0]?.partitions[0]
  throwOnError(epochEnd?.errorCode ?? -1, { api: offsetForLeaderEpoch.name, topic, partition })
  return epochEnd !== undefined && epochEnd.endOffset >= 0 && epochEnd.endOffset <= offset
}
