// Checks that are needed to resume an interrupted import or copy without losing or duplicating records.
import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import { describeProducers } from '../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { isDamaged } from '../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../broker-core/client/reading/read-ranges.ts'
import { reasonOf, refused } from '../base/failures.ts'
import { mapConcurrently } from '../base/scheduling/async.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import { type ClusterId, describeClusterId } from '../../broker-core/kafka/wire/cluster-pin.ts'
import { TopicReader } from '../records/reading/topic-reader.ts'
import { toReadRange } from '../records/search/record-selection.ts'

const concurrency = 16

export interface WrittenRecordsQuery {
  readonly client: KafkaClient
  readonly topic: string
  /** How far the transfer had got: its last producer id, and the acknowledged records of each partition. */
  readonly position: ImportPosition
  readonly signal: AbortSignal
  /** Creates the error for a partition whose outcome is unknown. `reason` is undefined if the leader has forgotten the producer. */
  readonly unknownOutcome: (partition: number, reason?: string) => Error
  /** For each partition, the lowest offset that an unacknowledged record can have. Needed if the leader has forgotten the producer. */
  readonly targetEnds?: readonly number[] | undefined
}

/**
 * Counts, per partition, the records that an interrupted `RecordWriter` has written. Some may never have been acknowledged, so this
 * requests the producer's last sequence number from each leader. Sequence numbers start at 0.
 * Example: 130 records were acknowledged, 30 of them in the last attempt. If the last sequence number is 41, that attempt wrote 42
 * records, so the total is 142.
 */
export async function countWrittenRecords(query: WrittenRecordsQuery): Promise<ReadonlyMap<number, number>> {
  const { producerId, partitions } = query.position
  const counted = await mapConcurrently(partitions, concurrency, async progress => {
    // `ackedInLastAttempt` is null if no records were in flight, so that the total is exact.
    const { partition, records: ackedTotal, unsureAfter: ackedInLastAttempt, last } = progress
    if (ackedInLastAttempt === null || producerId === null) return [partition, ackedTotal] as const
    let lastSequence = await fetchLastSequence(query, partition, producerId)
    if (lastSequence < 0 && query.targetEnds !== undefined) {
      const fromOffset = Math.max(query.targetEnds[partition] ?? 0, (last?.offset ?? -1) + 1)
      lastSequence = Math.max(ackedInLastAttempt - 1, await findLastSequenceInLog(query, partition, fromOffset))
    }
    const writtenInLastAttempt = lastSequence + 1
    if (writtenInLastAttempt < ackedInLastAttempt) throw query.unknownOutcome(partition)
    return [partition, ackedTotal + writtenInLastAttempt - ackedInLastAttempt] as const
  })
  return new Map(counted)
}

/** Returns -1 if the producer has written nothing to the partition, or if the leader has forgotten it. */
async function fetchLastSequence(
  { client, topic, signal, unknownOutcome }: WrittenRecordsQuery,
  partition: number,
  producerId: number,
): Promise<number> {
  try {
    const producers = await describeProducers(client, { topic, partition }, { signal })
    return producers.find(it => it.producerId === producerId)?.lastSequence ?? -1
  } catch (error) {
    signal.throwIfAborted()
    throw unknownOutcome(partition, reasonOf(error))
  }
}

/**
 * Finds the producer's last sequence number by reading the partition, or returns -1. The leader may no longer know it: a producer
 * expires within minutes if its records have old timestamps, as copied and imported records often do.
 */
async function findLastSequenceInLog(
  { client, topic, position, signal, unknownOutcome }: WrittenRecordsQuery,
  partition: number,
  fromOffset: number,
): Promise<number> {
  const [bounds] = await offsetRanges(client, [{ topic, partition }], { signal })
  if (bounds === undefined || bounds.startOffset > fromOffset)
    throw unknownOutcome(partition, 'records have since been deleted there')
  let lastSequence = -1
  const onChunk = ({ batches }: FetchedChunk) => {
    for (const batch of batches)
      if (!isDamaged(batch) && batch.header.producerId === position.producerId)
        lastSequence = batch.header.baseSequence + batch.header.lastOffsetDelta
    const shouldContinue = true
    return shouldContinue
  }
  const ranges = [toReadRange({ partition, fromOffset, toOffset: bounds.endOffset })]
  await new TopicReader(client, { topic, isolation: 'read-uncommitted' }).readRanges({ ranges, signal, onChunk })
  return lastSequence
}

/**
 * Throws REFUSED unless the client is connected to the cluster on which an interrupted transfer started, because its offsets and counts
 * are meaningless elsewhere. Topic ids can't be used for this, since brokers before Kafka 2.8 have none.
 */
export async function assertSameCluster(
  client: KafkaClient,
  side: { readonly role: 'source' | 'target'; readonly clusterId: ClusterId | undefined },
  signal: AbortSignal,
): Promise<void> {
  if (side.clusterId === undefined) return
  const { clusterId } = await client.refresh([], { signal })
  if (clusterId === side.clusterId) return
  throw refused(
    `cannot continue: the ${side.role} was ${describeClusterId(side.clusterId)}, but is now ${describeClusterId(clusterId)}`,
    'Start again from the beginning.',
    'OUTDATED_CHECKPOINT',
  )
}
