import type { PartitionOffset } from '../../../broker-core/client/admin/admin-types.ts'
import { describeGroup, type GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { listOffsets, type OffsetAnswer } from '../../../broker-core/client/admin/offsets.ts'
import { shareOffsets } from '../../../broker-core/client/admin/share-offsets.ts'
import { describeTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import type { Isolation } from '../../records/reading/partition-source.ts'
import { listApplicationTopics } from './topics.ts'

export interface ListedTopicPartitions {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly { readonly partition: number }[]
}

export type LogEnd = PartitionOffset & Pick<OffsetAnswer, 'error'>

/**
 * The read access that a test cluster needs to wait for a condition, such as the arrival of records, and to explain a timeout.
 * A request that fails rejects with a `KafkaClientError`.
 */
export interface ClusterReader {
  /** Omits the topics that do not exist. */
  describeTopics(names: readonly string[], signal: AbortSignal): Promise<readonly ListedTopicPartitions[]>
  /** Omits internal topics. */
  listTopicNames(): Promise<readonly string[]>
  openTopic(name: string, isolation: Isolation): Pick<TopicReader, 'read' | 'coverage'>
  /** The ends of the leaders' logs, including records that are not replicated yet. */
  readLogEnds(partitions: readonly TopicPartition[], signal: AbortSignal): Promise<readonly LogEnd[]>
  findGroup(groupId: string, signal: AbortSignal): Promise<GroupDetails | undefined>
  listGroupIds(): Promise<readonly string[]>
  /** The committed offsets, or the start offsets of a share group. An offset of -1 means that there is none. */
  readGroupOffsets(group: GroupDetails, signal: AbortSignal): Promise<readonly PartitionOffset[]>
  /** What the brokers have recorded about the requests of their clients. */
  readClientActivity(): Promise<ClientActivity>
  listBrokers(): readonly { readonly brokerId: number; readonly state: string }[]
  /** Returns one sentence for each injected fault that has not ended. */
  describeActiveFaults(): readonly string[]
}

export function createClusterReader(client: KafkaClient, host: Pick<ClusterHost, 'view' | 'traffic' | 'faults'>): ClusterReader {
  return {
    describeTopics: (names, signal) => describeTopics(client, names, { signal }),
    listTopicNames: async () => (await listApplicationTopics(client)).map(it => it.name),
    openTopic: (name, isolation) => new TopicReader(client, { topic: name, isolation }),
    readLogEnds(partitions, signal) {
      const queries = partitions.map(it => ({ ...it, at: 'latest' as const }))
      return listOffsets(client, queries, { includesUnreplicated: true, signal })
    },
    findGroup: (groupId, signal) => findGroup(client, groupId, signal),
    listGroupIds: async () => (await listGroups(client)).groups.map(it => it.groupId),
    async readGroupOffsets({ groupId, type }, signal) {
      if (type !== 'share') return await committedOffsets(client, groupId, { signal })
      return (await shareOffsets(client, groupId, { signal })).map(it => ({ ...it, offset: it.startOffset }))
    },
    readClientActivity: () => host.traffic.activity('all'),
    listBrokers: () => host.view.value.brokers,
    describeActiveFaults: () => host.faults.list().flatMap(it => (it.ended === null ? [it.sentence] : [])),
  }
}

async function findGroup(client: KafkaClient, groupId: string, signal: AbortSignal): Promise<GroupDetails | undefined> {
  try {
    const group = await describeGroup(client, groupId, { signal })
    return group.state === 'Dead' ? undefined : group
  } catch (error) {
    if (error instanceof KafkaClientError && error.code === 'GROUP_ID_NOT_FOUND') return undefined
    throw error
  }
}
