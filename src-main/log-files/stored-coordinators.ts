// Shows the groups and transactions in a broker's data directory without a running broker, by replaying the internal topics through the
// coordinators' own state machines. Each partition of an internal topic gives a state of its own, so a lookup searches all the states.
import { emptyClassicGroup } from '../../broker-core/broker/coordinator/groups/classic/classic-group.ts'
import type { GroupContext } from '../../broker-core/broker/coordinator/groups/common/context.ts'
import { describeConsumerGroup } from '../../broker-core/broker/coordinator/groups/consumer/describe.ts'
import { describeClassicGroup, listGroupsIn } from '../../broker-core/broker/coordinator/groups/describe.ts'
import type { GroupCoordinator } from '../../broker-core/broker/coordinator/groups/group-coordinator.ts'
import { groupMachine } from '../../broker-core/broker/coordinator/groups/machine.ts'
import { fetchOffsetsIn } from '../../broker-core/broker/coordinator/groups/offsets/fetch.ts'
import { defaultGroupSettings } from '../../broker-core/broker/coordinator/groups/settings.ts'
import { consumerGroupIn, type GroupsState, streamsGroupIn } from '../../broker-core/broker/coordinator/groups/state.ts'
import type { CoordinatorTopic } from '../../broker-core/broker/coordinator/ports.ts'
import { shareStateMachine } from '../../broker-core/broker/coordinator/share-state/machine.ts'
import { describeTransactionIn, listTransactionsIn } from '../../broker-core/broker/coordinator/transactions/describe.ts'
import { transactionMachine } from '../../broker-core/broker/coordinator/transactions/machine.ts'
import { defaultTransactionSettings } from '../../broker-core/broker/coordinator/transactions/settings.ts'
import type { TransactionCoordinator } from '../../broker-core/broker/coordinator/transactions/transaction-coordinator.ts'
import type { Compression } from '../../broker-core/kafka/env/codec.ts'
import type { TopicFinder } from '../../broker-core/broker/server/topic-address.ts'
import type { DirectoryTopic, OpenedDirectory } from './opened-directory.ts'
import { createStateLoader } from './coordinator-replay.ts'

export interface StoredParts {
  readonly directory: OpenedDirectory
  readonly compression: Compression
  readonly nowMs: () => number
}

/** Looks up the directory's topics by name or id. The partition count is inferred from the highest partition that the directory has. */
export function storedTopicNames(directory: OpenedDirectory): TopicFinder {
  const toCoordinatorTopic = (topic: DirectoryTopic | undefined): CoordinatorTopic | undefined =>
    topic && { name: topic.name, topicId: topic.topicId, partitionCount: (topic.partitions.at(-1)?.partition ?? -1) + 1 }
  return {
    topic: name => toCoordinatorTopic(directory.topic(name)),
    topicById: topicId => toCoordinatorTopic(directory.topics().find(topic => topic.topicId === topicId)),
  }
}

type ReadGroups = Pick<
  GroupCoordinator,
  'listGroups' | 'describeGroup' | 'describeConsumerGroup' | 'describeStreamsGroup' | 'fetchOffsets'
>

/** Loads the consumer groups from `__consumer_offsets`, with their committed offsets and last known members. */
export function storedGroups(parts: StoredParts): ReadGroups {
  const context = createGroupContext(parts.directory)
  const loadReplayedStates = createStateLoader({ ...parts, topic: '__consumer_offsets' }, groupMachine(context))
  const loadStates = async () => {
    const all = await loadReplayedStates()
    for (const state of all) addGroupsWithOffsetsOnly(state, parts.nowMs())
    return all
  }
  const findStateWithGroup = async (groupId: string) => (await loadStates()).find(({ groups }) => groups.has(groupId))
  return {
    listGroups: async filters => ({ error: 'NONE', groups: (await loadStates()).flatMap(state => listGroupsIn(state, filters)) }),
    async describeGroup(groupId) {
      const state = await findStateWithGroup(groupId)
      return state && describeClassicGroup(state, groupId)
    },
    async describeConsumerGroup(groupId) {
      const state = await findStateWithGroup(groupId)
      const group = state && consumerGroupIn(state, groupId)
      return group && describeConsumerGroup(group, context)
    },
    async describeStreamsGroup(groupId) {
      const state = await findStateWithGroup(groupId)
      return state && streamsGroupIn(state, groupId)
    },
    async fetchOffsets(request) {
      const state = await findStateWithGroup(request.groupId)
      return state === undefined ? { error: 'NONE', topics: [] } : fetchOffsetsIn(state, request)
    },
  }
}

/** A group whose consumers use assign() has offset records, but no group record. A coordinator shows it as an empty classic group. */
function addGroupsWithOffsetsOnly({ groups, offsets }: GroupsState, nowMs: number): void {
  for (const groupId of offsets.groupIds()) if (!groups.has(groupId)) groups.set(groupId, emptyClassicGroup(groupId, nowMs))
}

function createGroupContext(directory: OpenedDirectory): GroupContext {
  const names = storedTopicNames(directory)
  return {
    settings: defaultGroupSettings,
    metadata: {
      topic: name => names.topic(name),
      topicById: id => names.topicById(id),
      topicNames: () => directory.topics().map(({ name }) => name),
      partitionRacks: () => [],
      groupConfig: () => new Map(),
    },
    metadataVersion: () => 0,
  }
}

/** Loads the transactional ids from `__transaction_state`. */
export function storedTransactions(parts: StoredParts): Pick<TransactionCoordinator, 'listTransactions' | 'describeTransaction'> {
  const loadStates = createStateLoader({ ...parts, topic: '__transaction_state' }, transactionMachine(defaultTransactionSettings))
  return {
    async listTransactions(filters) {
      const nowMs = parts.nowMs()
      return { error: 'NONE', transactions: (await loadStates()).flatMap(state => listTransactionsIn(state, filters, nowMs)) }
    },
    async describeTransaction(transactionalId) {
      const state = (await loadStates()).find(one => one.has(transactionalId))
      return state && describeTransactionIn(state, transactionalId)
    },
  }
}

/** Loads the start offsets of share groups from `__share_group_state`. */
export async function storedShareStarts(parts: StoredParts) {
  // This setting only affects writing, and nothing is written here.
  const updatesPerSnapshot = 0
  const loadShareStates = createStateLoader({ ...parts, topic: '__share_group_state' }, shareStateMachine(updatesPerSnapshot))
  const states = await loadShareStates()
  const names = new Map(parts.directory.topics().map(({ topicId, name }) => [topicId, name]))
  return states
    .flatMap(state => [...state.values()])
    .flatMap(({ id: { groupId, topicId, partition }, startOffset }) => {
      const topic = names.get(topicId)
      return topic === undefined ? [] : [{ groupId, topic, partition, startOffset }]
    })
}
