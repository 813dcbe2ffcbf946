// The admin client of the public library. It wraps the admin functions in this folder, which return a result for each topic, group or
// partition. It throws the first error among those results, and converts the data to the public types in admin-types.ts.

import type { TopicPartition } from '../../kafka/model/ids.ts'
import { checkLocalBrokers, describeCluster } from './cluster.ts'
import { alterConfigs, describeConfigs } from './configs.ts'
import { deleteRecordsBefore } from './delete-records.ts'
import { describeGroup, type GroupDetails } from './describe-group.ts'
import { alterGroupOffsets, committedOffsets, deleteGroupOffsets } from './group-offsets.ts'
import { deleteGroups, type ListedGroup, listGroups } from './groups.ts'
import type { IsolationLevel } from './offsets.ts'
import { alterShareOffsets, deleteShareOffsets, shareOffsets } from './share-offsets.ts'
import { createPartitions, createTopics, deleteTopics, describeTopics, listTopics } from './topics.ts'
import { type ClientErrorCode, type ErrorContext, KafkaClientError } from '../client-error.ts'
import type { ClientEnv } from '../client-options.ts'
import { createClient } from '../connect-cluster.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { TopicMetadata } from '../metadata/cluster-metadata.ts'
import { offsetsAt } from '../consumer/offsets-at.ts'
import type { OffsetToCommit } from '../producer/producer-types.ts'
import {
  type ClientProperties,
  clientOptionsOf,
  clientRules,
  type Security,
  propertiesWithoutEffect,
} from '../properties/client-properties.ts'
import { readProperties } from '../properties/read-properties.ts'
import type {
  ClusterDescription,
  ConfigEntry,
  ConfigResource,
  GroupDescription,
  NewTopic,
  PartitionOffset,
  SharePartitionOffset,
  TopicDescription,
} from './admin-types.ts'

/** The result for one topic, group or partition of a call. */
interface ItemResult {
  /** NONE if the item has succeeded. */
  readonly error: ClientErrorCode
  readonly message: string
}

/** Throws the error of the first item that has failed. `toContext` returns what the error is to name, such as the item's topic. */
function throwFirstError<T extends ItemResult>(results: readonly T[], toContext: (result: T) => ErrorContext): void {
  const failed = results.find(it => it.error !== 'NONE')
  if (failed !== undefined) throw new KafkaClientError(failed.error, toContext(failed), failed.message)
}

/**
 * Manages topics, configurations, groups, offsets and records. A call about several items does what it can for each of them, and
 * then rejects with the first error.
 */
export class KafkaAdmin {
  readonly #client: KafkaClient

  /** @internal */
  constructor(properties: ClientProperties, env: ClientEnv, security: Security = {}) {
    const validatedProperties = readProperties(clientRules, properties, propertiesWithoutEffect)
    this.#client = createClient(clientOptionsOf(validatedProperties, security, 'admin'), env)
  }

  async describeCluster(): Promise<ClusterDescription> {
    const { clusterId, controllerId, brokers } = await describeCluster(this.#client)
    return { clusterId, controllerId, brokers: brokers.map(({ nodeId: id, host, port, rack }) => ({ id, host, port, rack })) }
  }

  async createTopics(topics: readonly NewTopic[]): Promise<void> {
    const requested = topics.map(({ numPartitions, ...rest }) => ({
      ...rest,
      ...(numPartitions === undefined ? {} : { partitions: numPartitions }),
    }))
    const results = await createTopics(this.#client, requested)
    throwFirstError(results, ({ name }) => ({ topic: name }))
  }

  async deleteTopics(names: readonly string[]): Promise<void> {
    const results = await deleteTopics(this.#client, names)
    throwFirstError(results, ({ name }) => ({ topic: name }))
  }

  /** Returns the sorted names of all topics except internal ones. */
  async listTopics(): Promise<readonly string[]> {
    const topics = await listTopics(this.#client)
    // Throws if the cluster advertises a localhost address that belongs to another cluster, which metadata alone would not reveal.
    await checkLocalBrokers(this.#client)
    return topics.flatMap(topic => (topic.isInternal ? [] : [topic.name]))
  }

  async describeTopics(names: readonly string[]): Promise<readonly TopicDescription[]> {
    const found = await describeTopics(this.#client, names)
    await checkLocalBrokers(this.#client)
    const missing = names.find(name => !found.some(topic => topic.name === name))
    if (missing !== undefined)
      throw new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', { topic: missing }, 'there is no such topic')
    const denied = found.find(topic => topic.error === 'TOPIC_AUTHORIZATION_FAILED')
    if (denied !== undefined) throw new KafkaClientError(denied.error, { topic: denied.name })
    return found.map(toTopicDescription)
  }

  /** Raises the number of partitions. Afterwards, keys may belong to other partitions. */
  async createPartitions(topic: string, totalCount: number): Promise<void> {
    const result = await createPartitions(this.#client, topic, totalCount)
    throwFirstError([result], () => ({ topic }))
  }

  async describeConfigs(resource: ConfigResource): Promise<readonly ConfigEntry[]> {
    const [described] = await describeConfigs(this.#client, [resource])
    if (described === undefined) return []
    throwFirstError([described], () => toErrorContext(resource))
    return described.configs.map(({ name, value, source, isReadOnly }) => ({
      name,
      value,
      isDefault: source === 'default',
      isReadOnly,
    }))
  }

  /** Sets values. Null restores the default. Either all changes are made or none. */
  async incrementalAlterConfigs(resource: ConfigResource, values: Readonly<Record<string, string | null>>): Promise<void> {
    const changes = Object.entries(values).map(
      ([name, value]) => ({ name, value, operation: value === null ? 'remove' : 'set' }) as const,
    )
    const result = await alterConfigs(this.#client, resource, changes)
    throwFirstError([result], () => toErrorContext(resource))
  }

  /** Returns the sorted ids of all groups. */
  async listGroups(): Promise<readonly string[]> {
    return (await this.#listAllGroups()).map(group => group.groupId)
  }

  async #listAllGroups(): Promise<readonly ListedGroup[]> {
    const { groups, silentBrokers } = await listGroups(this.#client)
    // Each broker lists only the groups that it coordinates, so the list is incomplete if one of them has not responded.
    const [silentBroker] = silentBrokers
    if (silentBroker !== undefined) throw silentBroker.error
    return groups
  }

  async describeConsumerGroup(groupId: string): Promise<GroupDescription> {
    return toGroupDescription(groupId, await describeGroup(this.#client, groupId))
  }

  /** Deletes groups without members, including their offsets. */
  async deleteConsumerGroups(groupIds: readonly string[]): Promise<void> {
    const results = await deleteGroups(this.#client, groupIds)
    throwFirstError(results, ({ groupId }) => ({ group: groupId }))
  }

  /** Returns the committed offsets of the group. */
  async listConsumerGroupOffsets(groupId: string): Promise<readonly PartitionOffset[]> {
    const committed = await committedOffsets(this.#client, groupId)
    // The offset is -1 for a partition without a commit.
    return committed.filter(it => it.offset >= 0).map(({ topic, partition, offset }) => ({ topic, partition, offset }))
  }

  /** The group must have no members. */
  async alterConsumerGroupOffsets(groupId: string, offsets: readonly OffsetToCommit[]): Promise<void> {
    const results = await alterGroupOffsets(this.#client, groupId, offsets)
    throwFirstError(results, ({ topic, partition }) => ({ topic, partition, group: groupId }))
  }

  async deleteConsumerGroupOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<void> {
    const results = await deleteGroupOffsets(this.#client, groupId, partitions)
    throwFirstError(results, ({ topic, partition }) => ({ topic, partition, group: groupId }))
  }

  /** Returns the sorted ids of the share groups. */
  async listShareGroups(): Promise<readonly string[]> {
    return (await this.#listAllGroups()).flatMap(group => (group.type === 'share' ? [group.groupId] : []))
  }

  async describeShareGroup(groupId: string): Promise<GroupDescription> {
    const group = await describeGroup(this.#client, groupId)
    if (group.type === 'share') return toGroupDescription(groupId, group)
    throw new KafkaClientError('GROUP_ID_NOT_FOUND', { group: groupId }, 'There is no share group with this id.')
  }

  /** Deletes share groups without members, including their offsets. */
  async deleteShareGroups(groupIds: readonly string[]): Promise<void> {
    // DeleteGroups deletes a group of any type, so first check that each id belongs to a share group.
    const checks = await Promise.allSettled(groupIds.map(groupId => this.describeShareGroup(groupId)))
    const shareGroupIds = checks.filter(it => it.status === 'fulfilled').map(it => it.value.groupId)
    // `deleteConsumerGroups` just sends DeleteGroups. The share groups are deleted even if the check of another id has failed.
    await this.deleteConsumerGroups(shareGroupIds)
    for (const check of checks) if (check.status === 'rejected') throw check.reason
  }

  /** A start offset or lag is null if the broker does not know it. */
  async listShareGroupOffsets(groupId: string): Promise<readonly SharePartitionOffset[]> {
    return (await shareOffsets(this.#client, groupId)).map(({ topic, partition, startOffset, lag }) => ({
      topic,
      partition,
      startOffset: startOffset < 0 ? null : startOffset,
      lag: lag < 0 ? null : lag,
    }))
  }

  /** Sets the start offsets of a share group without members. All records from there on are delivered, even those already acknowledged. */
  alterShareGroupOffsets(groupId: string, offsets: readonly PartitionOffset[]): Promise<void> {
    return alterShareOffsets(this.#client, groupId, offsets)
  }

  /** Makes a share group without members forget these topics. */
  async deleteShareGroupOffsets(groupId: string, topics: readonly string[]): Promise<void> {
    const results = await deleteShareOffsets(this.#client, groupId, topics)
    throwFirstError(results, ({ topic }) => ({ topic, group: groupId }))
  }

  /** Returns each partition's start or end offset, or the offset of its first record at or after a timestamp. */
  async listOffsets(
    partitions: readonly TopicPartition[],
    at: 'earliest' | 'latest' | { readonly timestamp: number },
    isolation: IsolationLevel = 'read_uncommitted',
  ): Promise<readonly PartitionOffset[]> {
    return offsetsAt(this.#client, partitions, typeof at === 'string' ? at : { timestampMs: at.timestamp }, isolation)
  }

  /** Deletes all records before these offsets. -1 deletes all records. */
  async deleteRecords(before: readonly PartitionOffset[]): Promise<void> {
    const requested = before.map(({ topic, partition, offset }) => ({ topic, partition, beforeOffset: offset }))
    const results = await deleteRecordsBefore(this.#client, requested)
    throwFirstError(results, ({ topic, partition }) => ({ topic, partition }))
  }

  close(): Promise<void> {
    return this.#client.close()
  }
}

function toErrorContext({ type, name }: ConfigResource): ErrorContext {
  if (type === 'topic') return { topic: name }
  return type === 'group' ? { group: name } : { broker: `broker ${name}` }
}

const toGroupDescription = (groupId: string, { state, assignor, members }: GroupDetails): GroupDescription => ({
  groupId,
  state,
  assignor,
  members: members.map(({ memberId, instanceId: groupInstanceId, clientId, host, assignment }) => ({
    memberId,
    groupInstanceId,
    clientId,
    host,
    assignment,
  })),
})

const toTopicDescription = ({ name, topicId, isInternal, partitions }: TopicMetadata): TopicDescription => ({
  name,
  topicId,
  isInternal,
  partitions: partitions.map(({ partition, leaderId: leader, replicas, isr }) => ({ partition, leader, replicas, isr })),
})
