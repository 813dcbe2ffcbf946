import { uuidFromRandom } from '../../../kafka/base/bytes/uuid.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts, PartitionLeadership } from '../ports.ts'
import type { FactProducer, Ticket } from '../runtime/machine.ts'
import { partitionFor } from '../runtime/partitioner.ts'
import { defaultShardLimits } from '../runtime/shard.ts'
import { Shards } from '../runtime/shards.ts'
import { watchedMachine } from '../runtime/watched-machine.ts'
import type { JoinReply, SyncReply } from './classic/classic-group.ts'
import { joinRefusal, syncRefusal } from './classic/draft.ts'
import type {
  CommitOffsetsCommand,
  CommitReply,
  DeleteOffsetsCommand,
  HeartbeatCommand,
  JoinCommand,
  LeaveCommand,
  LeaveReply,
  SyncCommand,
} from './commands.ts'
import type { GroupContext } from './common/context.ts'
import { type GroupHeartbeatReply, refusedHeartbeat } from './common/heartbeat-reply.ts'
import type { ConsumerHeartbeatCommand } from './consumer/commands.ts'
import { type DescribedConsumerGroup, describeConsumerGroup } from './consumer/describe.ts'
import { requestRefusal } from './consumer/heartbeat.ts'
import { type GroupReport, describeClassicGroup, type GroupFilters, listGroupsIn, type GroupInList } from './describe.ts'
import { groupMachine, type GroupShards } from './machine.ts'
import { fetchOffsetsIn, type FetchedOffsets, type OffsetsToFetch } from './offsets/fetch.ts'
import { rebalanceWatch } from './rebalance-watch.ts'
import { defaultGroupSettings, type GroupSettings } from './settings.ts'
import type { ShareParts } from './share/members.ts'
import { type ShareRequests, shareRequests } from './share/requests.ts'
import { StateWork } from './share/state-work.ts'
import { consumerGroupIn } from './state.ts'
import { type StreamsRequests, streamsRequests } from './streams/requests.ts'

/** The caller's part of a command; the coordinator adds the rest. */
type Requested<Command> = Omit<Command, 'kind' | 'ticket' | 'freshId'>

interface TransactionEnd {
  readonly producer: FactProducer
  readonly coordinatorEpoch: number
  readonly committed: boolean
  readonly transactionVersion: number
}

/**
 * The groups whose partition of `__consumer_offsets` this broker leads. All others get NOT_COORDINATOR. Responses are sent when
 * their content is committed.
 */
export interface GroupCoordinator extends ShareRequests, StreamsRequests {
  readonly leadership: PartitionLeadership
  /** INT-02; undefined while the offsets topic does not exist. */
  partitionOf(groupId: string): number | undefined
  /** The leader epoch in which this broker coordinates the group; undefined when it does not. */
  leaderEpochOf(groupId: string): number | undefined
  joinGroup(request: Requested<JoinCommand>): Promise<JoinReply>
  syncGroup(request: Requested<SyncCommand>): Promise<SyncReply>
  heartbeat(request: Requested<HeartbeatCommand>): Promise<KafkaErrorName>
  leaveGroup(request: Requested<LeaveCommand>): Promise<LeaveReply>
  /** One error for all offsets, or one for each in order. */
  commitOffsets(request: Requested<CommitOffsetsCommand>): Promise<CommitReply>
  fetchOffsets(request: OffsetsToFetch): Promise<FetchedOffsets>
  deleteOffsets(request: Requested<DeleteOffsetsCommand>): Promise<CommitReply>
  deleteGroup(groupId: string): Promise<KafkaErrorName>
  /** Undefined when there is no such classic group. */
  describeGroup(groupId: string): Promise<GroupReport | KafkaErrorName | undefined>
  /** The groups of all partitions led here, with an error when one of them is still loading. */
  listGroups(filters: GroupFilters): Promise<{ readonly error: KafkaErrorName; readonly groups: readonly GroupInList[] }>
  /** WriteTxnMarkers for one partition of the offsets topic: commits or drops pending offsets and writes the marker. */
  endTransaction(partition: number, end: TransactionEnd): Promise<KafkaErrorName>
  consumerHeartbeat(request: Requested<ConsumerHeartbeatCommand>): Promise<GroupHeartbeatReply>
  /** Undefined when there is no such consumer group. */
  describeConsumerGroup(groupId: string): Promise<DescribedConsumerGroup | KafkaErrorName | undefined>
  close(): void
}

export function startGroupCoordinator(ports: CoordinatorPorts, settings: GroupSettings = defaultGroupSettings): GroupCoordinator {
  let metadataVersion = 0
  const context = { settings, metadata: ports.metadata, metadataVersion: () => metadataVersion }
  const machine = watchedMachine(groupMachine(context), rebalanceWatch(ports.logger))
  const partitionOf = (groupId: string): number | undefined => {
    const topic = ports.metadata.topic('__consumer_offsets')
    return topic && partitionFor(groupId, topic.partitionCount)
  }
  const shards: GroupShards = new Shards({
    machine: () => machine,
    ports,
    partitionOf,
    perform: ({ groupId }) => share.work.catchUp(groupId),
    limits: { ...defaultShardLimits, commitTimeoutMs: settings.commitTimeoutMs },
  })
  const share: ShareParts = { shards, ports, work: new StateWork(shards, ports) }
  const unwatch = ports.metadata.watchTopics(({ deleted }) => {
    metadataVersion++
    if (deleted.length === 0) return
    for (const shard of shards.all()) void shard.ask(() => ({ kind: 'topics-deleted', topics: deleted }), errorAsReply)
  })
  return {
    leadership: shards,
    partitionOf,
    leaderEpochOf(groupId) {
      const partition = partitionOf(groupId)
      return partition === undefined ? undefined : shards.shard(partition)?.leaderEpoch
    },
    ...groupRequests(shards, ports),
    ...consumerRequests(shards, ports, context),
    ...offsetRequests(shards),
    ...shareRequests(share),
    ...streamsRequests(shards, ports.metadata, settings),
    deleteGroup: groupId => deleteGroup(share, groupId),
    async listGroups(filters) {
      const lists = await Promise.all(
        shards
          .all()
          .map(shard => shard.query<GroupInList[] | KafkaErrorName>(state => listGroupsIn(state, filters), errorAsReply)),
      )
      const groups = lists.flatMap(list => (typeof list === 'string' ? [] : list))
      const error = lists.find(list => list === 'COORDINATOR_LOAD_IN_PROGRESS')
      return { error: typeof error === 'string' ? error : 'NONE', groups }
    },
    close() {
      unwatch()
      shards.close()
    },
  }
}

/** For requests whose reply to a coordinator error is just that error. */
const errorAsReply = (error: KafkaErrorName): KafkaErrorName => error

function groupRequests(shards: GroupShards, ports: CoordinatorPorts) {
  const groupIdError = (groupId: string): KafkaErrorName | undefined => (groupId === '' ? 'INVALID_GROUP_ID' : undefined)
  return {
    joinGroup(request: Requested<JoinCommand>): Promise<JoinReply> {
      const refuse = (error: KafkaErrorName) => joinRefusal(error, request.memberId)
      const invalid = groupIdError(request.groupId)
      if (invalid !== undefined) return Promise.resolve(refuse(invalid))
      const freshId = dashedUuid(ports.random.bytes(16))
      return shards.ask(request.groupId, (ticket: Ticket<JoinReply>) => ({ ...request, kind: 'join', ticket, freshId }), refuse)
    },
    syncGroup(request: Requested<SyncCommand>): Promise<SyncReply> {
      const invalid = groupIdError(request.groupId)
      if (invalid !== undefined) return Promise.resolve(syncRefusal(invalid))
      return shards.ask(request.groupId, (ticket: Ticket<SyncReply>) => ({ ...request, kind: 'sync', ticket }), syncRefusal)
    },
    heartbeat(request: Requested<HeartbeatCommand>): Promise<KafkaErrorName> {
      const invalid = groupIdError(request.groupId)
      if (invalid !== undefined) return Promise.resolve(invalid)
      // A group that is still loading accepts heartbeats, so that its members do not look for another coordinator.
      const refuse = (error: KafkaErrorName): KafkaErrorName => (error === 'COORDINATOR_LOAD_IN_PROGRESS' ? 'NONE' : error)
      return shards.ask(request.groupId, (ticket: Ticket<KafkaErrorName>) => ({ ...request, kind: 'heartbeat', ticket }), refuse)
    },
    leaveGroup(request: Requested<LeaveCommand>): Promise<LeaveReply> {
      const refuse = (error: KafkaErrorName): LeaveReply => ({ error, members: [] })
      const invalid = groupIdError(request.groupId)
      if (invalid !== undefined) return Promise.resolve(refuse(invalid))
      return shards.ask(request.groupId, (ticket: Ticket<LeaveReply>) => ({ ...request, kind: 'leave', ticket }), refuse)
    },
    describeGroup: (groupId: string): Promise<GroupReport | KafkaErrorName | undefined> =>
      shards.query<GroupReport | KafkaErrorName | undefined>(
        groupId,
        state => describeClassicGroup(state, groupId),
        errorAsReply,
      ),
  }
}

/** SH-11: a share group is deleted only after its state in the share coordinators. */
async function deleteGroup(share: ShareParts, groupId: string): Promise<KafkaErrorName> {
  if (groupId === '') return 'INVALID_GROUP_ID'
  const remove = () =>
    share.shards.ask<KafkaErrorName | 'has-share-state'>(
      groupId,
      ticket => ({ kind: 'delete-group', ticket, groupId }),
      errorAsReply,
    )
  const first = await remove()
  if (first !== 'has-share-state') return first
  await share.work.change(groupId, { kind: 'delete-group' })
  const second = await remove()
  return second === 'has-share-state' ? 'COORDINATOR_NOT_AVAILABLE' : second
}

/** The consumer protocol exists from this level of `group.version` on. */
const consumerProtocolSince = 1

/** META-11: an operator may have switched the protocol off. */
function checkConsumerProtocolEnabled({ metadata }: CoordinatorPorts, settings: GroupSettings): GroupHeartbeatReply | undefined {
  if (metadata.featureLevel('group.version') < consumerProtocolSince)
    return refusedHeartbeat('UNSUPPORTED_VERSION', 'The feature group.version is below 1.')
  if (!settings.hasConsumerProtocol)
    return refusedHeartbeat('UNSUPPORTED_VERSION', 'group.coordinator.rebalance.protocols of the broker has no consumer.')
  return undefined
}

function consumerRequests(shards: GroupShards, ports: CoordinatorPorts, context: GroupContext) {
  return {
    consumerHeartbeat(request: Requested<ConsumerHeartbeatCommand>): Promise<GroupHeartbeatReply> {
      const invalid =
        checkConsumerProtocolEnabled(ports, context.settings) ?? requestRefusal(request, context.settings.consumerAssignors)
      if (invalid !== undefined) return Promise.resolve(invalid)
      const freshId = uuidFromRandom(ports.random.bytes(16))
      return shards.ask(
        request.groupId,
        (ticket: Ticket<GroupHeartbeatReply>) => ({ ...request, kind: 'consumer-heartbeat', ticket, freshId }),
        refusedHeartbeat,
      )
    },
    describeConsumerGroup: (groupId: string): Promise<DescribedConsumerGroup | KafkaErrorName | undefined> =>
      shards.query<DescribedConsumerGroup | KafkaErrorName | undefined>(
        groupId,
        state => {
          const group = consumerGroupIn(state, groupId)
          return group && describeConsumerGroup(group, context)
        },
        errorAsReply,
      ),
  }
}

function offsetRequests(shards: GroupShards) {
  return {
    commitOffsets: (request: Requested<CommitOffsetsCommand>): Promise<CommitReply> =>
      shards.ask(
        request.groupId,
        (ticket: Ticket<CommitReply>) => ({ ...request, kind: 'commit-offsets', ticket }),
        errorAsReply,
      ),
    fetchOffsets: (request: OffsetsToFetch): Promise<FetchedOffsets> =>
      shards.query<FetchedOffsets>(
        request.groupId,
        state => fetchOffsetsIn(state, request),
        error => ({ error, topics: [] }),
      ),
    deleteOffsets: (request: Requested<DeleteOffsetsCommand>): Promise<CommitReply> =>
      shards.ask(
        request.groupId,
        (ticket: Ticket<CommitReply>) => ({ ...request, kind: 'delete-offsets', ticket }),
        errorAsReply,
      ),
    endTransaction(partition: number, end: TransactionEnd): Promise<KafkaErrorName> {
      const shard = shards.shard(partition)
      if (shard === undefined) return Promise.resolve('NOT_LEADER_OR_FOLLOWER')
      return shard.ask<KafkaErrorName>(ticket => ({ ...end, kind: 'complete-transaction', ticket }), errorAsReply)
    },
  }
}

/** 16 random bytes as a version 4 uuid in its usual form, the last part of member ids (GRP-02). */
function dashedUuid(random: Uint8Array): string {
  const bytes = random.slice(0, 16)
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  const hex = Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}
