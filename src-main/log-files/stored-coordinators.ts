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
  const named = (topic: DirectoryTopic | undefined): CoordinatorTopic | undefined =>
    topic && { name: topic.name, topicId: topic.topicId, partitionCount: (topic.partitions.at(-1)?.partition ?? -1) + 1 }
  return {
    topic: name => named(directory.topic(name)),
    topicById: topicId => named(directory.topics().find(topic => topic.topicId === topicId)),
  }
}

type ReadGroups = Pick<
  GroupCoordinator,
  'listGroups' | 'describeGroup' | 'describeConsumerGroup' | 'describeStreamsGroup' | 'fetchOffsets'
>

/** Loads the consumer groups from `__consumer_offsets`, with their committed offsets and last known members. */
export function storedGroups(parts: StoredParts): ReadGroups {
  const context = contextOf(parts.directory)
  const read = storedStates({ ...parts, topic: '__consumer_offsets' }, groupMachine(context))
  const states = async () => {
    const all = await read()
    for (const state of all) addGroupsWithOffsetsOnly(state, parts.nowMs())
    return all
  }
  const stateWith = async (groupId: string) => (await states()).find(({ groups }) => groups.has(groupId))
  return {
    listGroups: async filters => ({ error: 'NONE', groups: (await states()).flatMap(state => listGroupsIn(state, filters)) }),
    async describeGroup(groupId) {
      const state = await stateWith(groupId)
      return state && describeClassicGroup(state, groupId)
    },
    async describeConsumerGroup(groupId) {
      const state = await stateWith(groupId)
      const group = state && consumerGroupIn(state, groupId)
      return group && describeConsumerGroup(group, context)
    },
    async describeStreamsGroup(groupId) {
      const state = await stateWith(groupId)
      return state && streamsGroupIn(state, groupId)
    },
    async fetchOffsets(request) {
      const state = await stateWith(request.groupId)
      return state === undefined ? { error: 'NONE', topics: [] } : fetchOffsetsIn(state, request)
    },
  }
}

function addGroupsWithOffsetsOnly({ groups, offsets }: GroupsState, nowMs: number): void {
  for (const groupId of offsets.groupIds()) if (!groups.has(groupId)) groups.set(groupId, emptyClassicGroup(groupId, nowMs))
}

function contextOf(directory: OpenedDirectory): GroupContext {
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
  const states = storedStates({ ...parts, topic: '__transaction_state' }, transactionMachine(defaultTransactionSettings))
  return {
    async listTransactions(filters) {
      const nowMs = parts.nowMs()
      return { error: 'NONE', transactions: (await states()).flatMap(state => listTransactionsIn(state, filters, nowMs)) }
    },
    async describeTransaction(transactionalId) {
      const state = (await states()).find(one => one.has(transactionalId))
      return state && describeTransactionIn(state, transactionalId)
    },
  }
}

/** Loads the start offsets of share groups from `__share_group_state`. */
export async function storedShareStarts(parts: StoredParts) {
  const states = await storedStates({ ...parts, topic: '__share_group_state' }, shareStateMachine(0))()
  const names = new Map(parts.directory.topics().map(({ topicId, name }) => [topicId, name]))
  return states
    .flatMap(state => [...state.values()])
    .flatMap(({ id: { groupId, topicId, partition }, startOffset }) => {
      const topic = names.get(topicId)
      return topic === undefined ? [] : [{ groupId, topic, partition, startOffset }]
    })
}

type StoredMachine<State, Fact> = Pick<Machine<State, never, Fact, never>, 'initial' | 'evolve' | 'decode'>

interface Cached<State> {
  readonly state: State
  readonly endOffset: number
}

/**
 * Rebuilds the coordinator state of each local partition of an internal topic. Loading is lazy and incremental, and skips damaged
 * batches.
 */
function storedStates<State, Fact>(
  {
    directory,
    topic,
    compression,
  }: { readonly directory: OpenedDirectory; readonly topic: string; readonly compression: Compression },
  machine: StoredMachine<State, Fact>,
): () => Promise<readonly State[]> {
  const cached = new Map<number, Cached<State>>()
  const update = async (): Promise<readonly State[]> => {
    const partitions = directory.topic(topic)?.partitions ?? []
    for (const { partition, files } of partitions) {
      const known = cached.get(partition) ?? { state: machine.initial(), endOffset: 0 }
      cached.set(partition, { state: known.state, endOffset: await replayNewBatches(files, known, { machine, compression }) })
    }
    return partitions.flatMap(({ partition }) => cached.get(partition)?.state ?? [])
  }
  let last: Promise<unknown> = Promise.resolve()
  return () => {
    const next = last.then(update, update)
    last = next
    return next
  }
}

/** Applies the new batches to the state, and returns the offset up to which it is complete. */
async function replayNewBatches<State, Fact>(
  files: PartitionFiles,
  { state, endOffset: from }: Cached<State>,
  { machine, compression }: { readonly machine: StoredMachine<State, Fact>; readonly compression: Compression },
): Promise<number> {
  try {
    const endOffset = files.endOffset()
    if (endOffset <= from) return from
    // An internal topic can have millions of records.
    const yieldToEventLoop = createYielder()
    for (const batch of files.batches(from)) {
      evolve(state, batch, { machine, compression })
      await yieldToEventLoop()
    }
    return endOffset
  } catch (error) {
    // A file that cannot be read, or was deleted in the meantime, hides only its own groups.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return from
  }
}

function evolve<State, Fact>(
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
