import type { IsolationLevel } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type FetchedBatch, isDamaged, type TransactionOutcome } from '../../../broker-core/client/reading/fetched-batch.ts'
import { type PartitionAnswer, readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { recordsOf, type RecordView } from '../../../broker-core/kafka/records/record-reader.ts'

export interface ReadRequest {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly isolation?: IsolationLevel
  readonly bytesMax?: number
  readonly signal?: AbortSignal
}

export interface ReadPage extends Omit<PartitionAnswer, 'batches'> {
  readonly records: readonly (RecordView & { readonly outcome: TransactionOutcome })[]
}

/** What a consumer gets from one fetch: no markers, and with read_committed no aborted records. Throws for damaged records. */
export async function readRecords(client: KafkaClient, request: ReadRequest): Promise<ReadPage> {
  const { isolation = 'read_uncommitted', bytesMax = 1_048_576, ...rest } = request
  const { batches, ...answer } = await readPartition(client, { ...rest, isolation, bytesMax })
  const records = batches.flatMap(batch => {
    if (isDamaged(batch))
      throw new Error(`${request.topic}-${request.partition} is damaged at offset ${batch.firstOffset}: ${batch.damage}`)
    if (batchIsControl(batch.bytes, 0) || (isolation === 'read_committed' && batch.outcome === 'aborted')) return []
    return recordsFrom(client, batch, answer.fromOffset).map(record => ({ ...record, outcome: batch.outcome }))
  })
  return { ...answer, records }
}

/** All records up to the end of the partition. */
export async function readAllRecords(client: KafkaClient, request: ReadRequest): Promise<ReadPage['records']> {
  const records: ReadPage['records'][number][] = []
  for (let { offset } = request; ; ) {
    const page = await readRecords(client, { ...request, offset })
    records.push(...page.records)
    if (page.nextOffset >= page.endOffset) return records
    offset = page.nextOffset
  }
}

/** The first batch of a response may begin before the requested offset. */
export const recordsFrom = ({ env }: KafkaClient, { bytes }: FetchedBatch, offset: number): RecordView[] =>
  [...recordsOf(bytes, env.compression)].filter(record => record.offset >= offset)
