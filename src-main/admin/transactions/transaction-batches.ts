// Reads the record batches and transaction markers that one producer has written, to show the course of its transactions.
// Kafka cannot fetch by producer id, so each partition is scanned from a given time, up to a limit in bytes.
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isDamaged, type FetchedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { TransactionBatch, TransactionBatches } from '../../contract/views/transactions.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { recordsOfBatch } from '../../records/reading/batch-records.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'

const partitionsAtOnce = 4
const bytesPerRequest = 1_048_576
/** At most this much is read from each partition, since other producers may have written much more than this one. */
const bytesPerPartitionMax = 16_777_216
/** This total is divided evenly among the partitions. It can be exceeded, because each partition is fetched at least once. */
const totalBytesMax = 67_108_864
const batchesMax = 2_000

/** The batches that one producer has written to partitions since a given time. `isCut` is set if a limit left some out. */
export async function fetchTransactionBatches(
  client: KafkaClient,
  request: ParsedOf<'transactions.batches'>,
  signal: AbortSignal,
): Promise<TransactionBatches> {
  const queries = request.partitions.map(it => ({ ...it, at: { timestampMs: request.fromMs } }))
  const startOffsets = await listOffsets(client, queries, { signal })
  const bytesPerPartition = Math.min(bytesPerPartitionMax, totalBytesMax / startOffsets.length)
  const partitionResults = await mapConcurrently(startOffsets, partitionsAtOnce, start =>
    // A negative offset means that the partition has no record since that time.
    start.offset < 0
      ? Promise.resolve({ batches: [], isCut: false })
      : fetchProducerBatches(client, { ...start, producerId: request.producerId, bytesMax: bytesPerPartition }, signal),
  )
  const batches = partitionResults.flatMap(it => it.batches).toSorted((a, b) => a.atMs - b.atMs || a.baseOffset - b.baseOffset)
  return { batches: batches.slice(0, batchesMax), isCut: batches.length > batchesMax || partitionResults.some(it => it.isCut) }
}

interface PartitionRequest {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly producerId: number
  readonly bytesMax: number
}

async function fetchProducerBatches(
  client: KafkaClient,
  request: PartitionRequest,
  signal: AbortSignal,
): Promise<TransactionBatches> {
  const { topic, partition, producerId } = request
  const reader = new TopicReader(client, { topic, isolation: 'read-uncommitted' })
  const batches: TransactionBatch[] = []
  let { offset } = request
  let bytesRead = 0
  while (bytesRead < request.bytesMax) {
    const response = await reader.readBatches(partition, offset, { bytesMax: bytesPerRequest, signal })
    for (const batch of response.batches) {
      if (isDamaged(batch)) continue
      if (batch.header.producerId === producerId) batches.push(batchView(client, { topic, partition }, batch))
    }
    const hasReachedEnd = response.nextOffset <= offset
    if (hasReachedEnd) return { batches, isCut: false }
    offset = response.nextOffset
    // Every response counts as at least one byte, so that the loop ends.
    bytesRead += Math.max(response.bytes, 1)
  }
  return { batches, isCut: true }
}

function batchView(
  client: KafkaClient,
  topicPartition: { readonly topic: string; readonly partition: number },
  batch: FetchedBatch,
): TransactionBatch {
  const { header, bytes } = batch
  const batchStart = 0
  return {
    ...topicPartition,
    kind: batchIsControl(bytes, batchStart) ? readMarkerType(client, batch) : 'records',
    baseOffset: header.baseOffset,
    records: header.recordCount,
    bytes: bytes.length,
    atMs: header.maxTimestampMs,
  }
}

/** A control batch has a single record, which is the transaction marker. */
function readMarkerType(client: KafkaClient, batch: FetchedBatch): 'commit' | 'abort' {
  const chunksOfRecords = recordsOfBatch(batch, { compression: client.env.compression, from: batch.header.baseOffset })
  for (const [marker] of chunksOfRecords) if (marker?.control === 'commit') return 'commit'
  return 'abort'
}
