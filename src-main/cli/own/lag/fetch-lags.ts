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
  const results = (await readGroupOffsets(client, batch, offsetOptions)).map(result =>
    'error' in result ? result : { ...result, others: listOtherPartitions(client, result.offsets) },
  )
  const groups = results.flatMap(it => ('error' in it ? [] : it))
  const others = groups.flatMap(it => it.others)
  const ends = await lookUpOffsets(client, others, 'latest', offsetOptions)
  // The start offset cannot change a lag of zero.
  const lagging = groups.flatMap(it => it.offsets.filter(({ end, lag }) => end !== null && lag !== 0))
  const othersWithEnd = others.filter(it => ends.has(toPartitionName(it)))
  const starts = await lookUpOffsets(client, [...lagging, ...othersWithEnd], 'earliest', offsetOptions)
  const uncommitted = { member: null, committed: null, leaderEpoch: null, lag: null }
  return results.map(result => {
    if ('error' in result) return result
    const unlisted = result.others.map(it => ({ ...it, ...uncommitted, end: ends.get(toPartitionName(it)) ?? null }))
    const nonEmpty = unlisted.filter(it => it.end !== starts.get(toPartitionName(it)))
    const offsets = [...result.offsets, ...nonEmpty]
    return { groupId: result.group.groupId, lags: offsets.map(it => toPartitionLag(it, starts.get(toPartitionName(it)))) }
  })
}

export async function fetchLags(client: KafkaClient, group: GroupDescription): Promise<readonly PrintedLag[]> {
  const [result] = await fetchLagsOfGroups(client, [group])
  if (result !== undefined && 'error' in result) throw result.error
  return result?.lags ?? []
}

/** Returns the remaining partitions of the listed topics. Looking up the end offsets has already loaded their metadata. */
function listOtherPartitions(client: KafkaClient, listed: readonly TopicPartition[]): TopicPartition[] {
  const names = new Set(listed.map(toPartitionName))
  const { topics } = client.cluster()
  return [...new Set(listed.map(it => it.topic))]
    .flatMap(topic => topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [])
    .filter(it => !names.has(toPartitionName(it)))
}

function toPartitionLag(offset: GroupOffset, start: number | undefined): PrintedLag {
  const { lag, committed, end } = offset
  if (lag === 0) return { ...offset, removed: 0, isUnknown: false }
  if (lag === null || committed === null) return { ...offset, removed: 0, isUnknown: end !== start }
  // Without the start offset, deleted records would count as lag.
  if (lag < 0 || start === undefined) return { ...offset, lag: null, removed: 0, isUnknown: true }
  const removed = Math.max(0, start - committed)
  return { ...offset, lag: Math.max(0, lag - removed), removed, isUnknown: false }
}

export const sumPartitionLags = (lags: readonly PrintedLag[]): Lag =>
  sumLags(lags.map(it => (it.isUnknown ? unknownLag : toLag(it.lag ?? 0))))

const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)
