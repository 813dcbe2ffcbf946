// Finds the groups that cannot advance until an open transaction ends.
// Example: the last stable offset is 100. A group that has committed 100 is waiting, and so is one at 99 if that offset is a marker.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type FetchedOrDamagedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { type Holder, type PartitionEnds, toPartitionName } from '../../records/transactions/partition-holders.ts'

/** A group with more lag than this is assumed to have real records left, not just markers. */
const markerLagMax = 50
const readBytesMax = 65_536

interface GroupCommit {
  readonly group: string
  readonly offset: number
}

/**
 * Collects the groups' committed offsets in the partitions that open transactions hold back, by partition name. A holder is the producer
 * of such a transaction, and its `ends` has the partition with its last stable offset.
 */
export function indexCommits(
  groups: readonly SampledGroup[],
  holders: readonly Holder[],
): ReadonlyMap<string, readonly GroupCommit[]> {
  const topics = new Set(holders.map(it => it.ends.topic))
  const commits = new Map(holders.map(it => [toPartitionName(it.ends), [] as GroupCommit[]]))
  const groupsOfTopics = groups.filter(it => it.topics.some(topic => topics.has(topic)))
  for (const { group, committed } of groupsOfTopics) {
    for (const commit of committed) {
      if (topics.has(commit.topic)) commits.get(toPartitionName(commit))?.push({ group, offset: commit.offset })
    }
  }
  return commits
}

/**
 * Returns the groups that have consumed everything before an open transaction. Their committed offset may be below the last stable offset,
 * because some clients commit the offset after their last record, and leave out the markers and aborted records that follow it.
 */
export async function findWaitingGroups(
  client: KafkaClient,
  ends: PartitionEnds,
  commits: readonly GroupCommit[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { lastStableOffset } = ends
  const nearbyCommits = commits.filter(({ offset }) => offset >= lastStableOffset - markerLagMax && offset <= lastStableOffset)
  const lowestCommit = nearbyCommits.reduce((lowest, it) => Math.min(lowest, it.offset), lastStableOffset)
  const endOfRecords =
    lowestCommit < lastStableOffset ? await findEndOfRecords(client, ends, lowestCommit, signal) : lastStableOffset
  return nearbyCommits.filter(it => it.offset >= endOfRecords).map(it => it.group)
}

/** The offset after the last record that read_committed consumers can get, or `from` if there is no such record after it. */
async function findEndOfRecords(client: KafkaClient, ends: PartitionEnds, from: number, signal: AbortSignal): Promise<number> {
  const { topic, partition, lastStableOffset } = ends
  const { batches, nextOffset } = await readCommittedBatches(client, { topic, partition, offset: from }, lastStableOffset, signal)
  // The part that could not be read may have records.
  if (nextOffset < lastStableOffset) return lastStableOffset
  const lastBatchWithRecords = batches.findLast(hasRecords)
  return lastBatchWithRecords === undefined ? from : lastBatchWithRecords.lastOffset + 1
}

/**
 * Reads batches with read_committed isolation until it reaches `end`, has read `readBytesMax`, or exceeds the app's limit on background
 * traffic. It may take several reads, because the reader can return a cached response that ends early.
 */
export async function readCommittedBatches(
  client: KafkaClient,
  from: TopicPartition & { readonly offset: number },
  end: number,
  signal: AbortSignal,
) {
  const reader = new TopicReader(client, { topic: from.topic, isolation: 'read-committed' })
  const batches: FetchedOrDamagedBatch[] = []
  let nextOffset = from.offset
  try {
    for (let bytes = 0; nextOffset < end && bytes < readBytesMax; ) {
      const response = await reader.readBatches(from.partition, nextOffset, { bytesMax: readBytesMax, signal })
      if (response.nextOffset === nextOffset) break
      batches.push(...response.batches)
      nextOffset = response.nextOffset
      bytes += response.bytes
    }
  } catch (error) {
    if (!(error instanceof BudgetExhausted)) throw error
  }
  return { batches, nextOffset }
}

/** Whether a read_committed consumer would get anything from the batch. A damaged batch is assumed to have records. */
export const hasRecords = (batch: FetchedOrDamagedBatch): boolean =>
  isDamaged(batch) || (!batchIsControl(batch.bytes, 0) && batch.outcome !== 'aborted')
