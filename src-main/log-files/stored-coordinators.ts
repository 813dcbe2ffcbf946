// Shows the groups and transactions in a broker's data directory without a running broker, by replaying the internal topics through the
// coordinators' own state machines. A machine decodes each record into a "fact", which is one change of state, and applies it with
// `evolve`. Each partition of an internal topic has a state of its own.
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
import { type Compression, CompressionError } from '../../broker-core/kafka/env/codec.ts'
import type { TopicFinder } from '../../broker-core/broker/server/topic-address.ts'
import type { DirectoryTopic, OpenedDirectory } from './opened-directory.ts'
import { factsIn } from '../../broker-core/broker/coordinator/runtime/fact-reader.ts'
import type { Machine } from '../../broker-core/broker/coordinator/runtime/machine.ts'
import { CorruptRecords } from '../../broker-core/kafka/records/record-reader.ts'
import { createYielder } from '../base/scheduling/async.ts'
import type { PartitionFiles } from './partition-files.ts'

export interface StoredParts {
  readonly directory: OpenedDirectory
  readonly compression: Compression
  readonly nowMs: () => number
}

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

type StoredMachine<State, Fact> = Pick<Machine<State, never, Fact, never>, 'initial' | 'evolve' | 'decode'>

interface ReplayedState<State> {
  readonly state: State
  /** The batches before this offset have been applied to `state`. */
  readonly endOffset: number
}

/**
 * Returns a function that loads the coordinator state of each local partition of an internal topic. Each call replays only the batches
 * that are new since the previous one, and skips damaged batches.
 */
function createStateLoader<State, Fact>(
  {
    directory,
    topic,
    compression,
  }: { readonly directory: OpenedDirectory; readonly topic: string; readonly compression: Compression },
  machine: StoredMachine<State, Fact>,
): () => Promise<readonly State[]> {
  const cached = new Map<number, ReplayedState<State>>()
  const update = async (): Promise<readonly State[]> => {
    const partitions = directory.topic(topic)?.partitions ?? []
    for (const { partition, files } of partitions) {
      const known = cached.get(partition) ?? { state: machine.initial(), endOffset: 0 }
      cached.set(partition, { state: known.state, endOffset: await replayNewBatches(files, known, { machine, compression }) })
    }
    return partitions.flatMap(({ partition }) => cached.get(partition)?.state ?? [])
  }
  // Updates run one after another, so that no batch is applied twice.
  let lastUpdate: Promise<unknown> = Promise.resolve()
  return () => {
    const nextUpdate = lastUpdate.then(update, update)
    lastUpdate = nextUpdate
    return nextUpdate
  }
}

/** Applies the new batches to the state, and returns the offset up to which it is complete. */
async function replayNewBatches<State, Fact>(
  files: PartitionFiles,
  { state, endOffset: from }: ReplayedState<State>,
  { machine, compression }: { readonly machine: StoredMachine<State, Fact>; readonly compression: Compression },
): Promise<number> {
  try {
    const endOffset = files.endOffset()
    if (endOffset <= from) return from
    // An internal topic can have millions of records.
    const yieldToEventLoop = createYielder()
    for (const batch of files.batches(from)) {
      applyBatch(state, batch, { machine, compression })
      await yieldToEventLoop()
    }
    return endOffset
  } catch (error) {
    // Ignore file system errors, which have a `code`, so that an unreadable or deleted file does not hide the other partitions.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return from
  }
}

function applyBatch<State, Fact>(
  state: State,
  batch: Uint8Array,
  { machine, compression }: { readonly machine: StoredMachine<State, Fact>; readonly compression: Compression },
): void {
  try {
    for (const { persisted, timestampMs } of factsIn(batch, compression)) {
      const fact = machine.decode(persisted, timestampMs)
      if (fact !== undefined) machine.evolve(state, fact)
    }
  } catch (error) {
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
  }
}
