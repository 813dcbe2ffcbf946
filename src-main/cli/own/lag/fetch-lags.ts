import type { GroupDescription } from '../../../../broker-core/client/admin/describe-group.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { type Lag, sumLags, toLag, unknownLag } from '../../../contract/lag.ts'
import { type FailedGroup, type GroupOffset, lookUpOffsets, readGroupOffsets } from '../../kafka/groups/read-groups.ts'

export interface PrintedLag extends GroupOffset {
  /** The unread records that retention has deleted. */
  readonly removed: number
  /** True if the partition may have records, but its lag is unknown, for example because nothing is committed. */
  readonly isUnknown: boolean
}

interface GroupLags {
  readonly groupId: string
  readonly lags: readonly PrintedLag[]
}

/** A partition without a leader would otherwise delay the result for a minute. */
const offsetOptions = { timeoutMs: 5_000 }

/**
 * Computes the lags of a batch of groups as the UI does, which differs from Kafka's tool in two ways: unread records that retention has
 * deleted count as `removed` and not as lag, and partitions that have neither a commit nor a member are included.
 */
export async function fetchLagsOfGroups(
  client: KafkaClient,
  batch: readonly (GroupDescription | FailedGroup)[],
): Promise<readonly (GroupLags | FailedGroup)[]> {
  // `offsets` lists the partitions with a commit or a member. The other partitions of the same topics are *unlisted*.
  const results = (await readGroupOffsets(client, batch, offsetOptions)).map(result =>
    'error' in result ? result : { ...result, unlistedPartitions: listUnlistedPartitions(client, result.offsets) },
  )
  const groups = results.flatMap(it => ('error' in it ? [] : it))
  const unlistedPartitions = groups.flatMap(it => it.unlistedPartitions)
  const unlistedEndOffsets = await lookUpOffsets(client, unlistedPartitions, 'latest', offsetOptions)
  // The start offset cannot change a lag of zero.
  const laggingPartitions = groups.flatMap(it => it.offsets.filter(({ end, lag }) => end !== null && lag !== 0))
  const unlistedWithEnd = unlistedPartitions.filter(it => unlistedEndOffsets.has(toPartitionName(it)))
  const startOffsets = await lookUpOffsets(client, [...laggingPartitions, ...unlistedWithEnd], 'earliest', offsetOptions)
  const withoutCommitOrMember = { member: null, committed: null, leaderEpoch: null, lag: null }
  return results.map(result => {
    if ('error' in result) return result
    const unlistedOffsets = result.unlistedPartitions.map(it => ({
      ...it,
      ...withoutCommitOrMember,
      end: unlistedEndOffsets.get(toPartitionName(it)) ?? null,
    }))
    const nonEmptyUnlisted = unlistedOffsets.filter(it => it.end !== startOffsets.get(toPartitionName(it)))
    const offsets = [...result.offsets, ...nonEmptyUnlisted]
    return { groupId: result.group.groupId, lags: offsets.map(it => toPartitionLag(it, startOffsets.get(toPartitionName(it)))) }
  })
}

export async function fetchLags(client: KafkaClient, group: GroupDescription): Promise<readonly PrintedLag[]> {
  const [result] = await fetchLagsOfGroups(client, [group])
  if (result !== undefined && 'error' in result) throw result.error
  return result?.lags ?? []
}

/** Returns the remaining partitions of the listed topics. Looking up the end offsets has already loaded their metadata. */
function listUnlistedPartitions(client: KafkaClient, listedPartitions: readonly TopicPartition[]): TopicPartition[] {
  const listedNames = new Set(listedPartitions.map(toPartitionName))
  const { topics } = client.cluster()
  return [...new Set(listedPartitions.map(it => it.topic))]
    .flatMap(topic => topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [])
    .filter(it => !listedNames.has(toPartitionName(it)))
}

function toPartitionLag(offset: GroupOffset, startOffset: number | undefined): PrintedLag {
  const { lag, committed, end } = offset
  if (lag === 0) return { ...offset, removed: 0, isUnknown: false }
  // Without a commit or an end offset, the lag is unknown, unless the partition is empty.
  if (lag === null || committed === null) return { ...offset, removed: 0, isUnknown: end !== startOffset }
  // A negative lag means a commit past the end. Without the start offset, deleted records would count as lag.
  if (lag < 0 || startOffset === undefined) return { ...offset, lag: null, removed: 0, isUnknown: true }
  const removed = Math.max(0, startOffset - committed)
  return { ...offset, lag: Math.max(0, lag - removed), removed, isUnknown: false }
}

export const sumPartitionLags = (lags: readonly PrintedLag[]): Lag =>
  sumLags(lags.map(it => (it.isUnknown ? unknownLag : toLag(it.lag ?? 0))))

const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)
