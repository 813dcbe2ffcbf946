// The group coordinator's API for request handlers. Each partition of `__consumer_offsets` that this broker leads is a shard with its
// own state machine, as in Kafka. This file turns each request into a command for the shard of its group, or into a read-only query.
// `shards.ask` runs a command and `shards.query` a query. Their last argument turns an error of the shard into a response.
// A response may come much later, as for JoinGroup. So each command gets a `ticket`, the id by which the state machine responds to it.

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
import { validateConsumerHeartbeat } from './consumer/heartbeat.ts'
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

/**
 * A command without the fields that the coordinator adds. `freshId` is a random id, which the state machine uses if the member needs a
 * new member id.
 */
type RequestFor<Command> = Omit<Command, 'kind' | 'ticket' | 'freshId'>

interface TransactionEnd {
  /** The producer's id and epoch. */
  readonly producer: FactProducer
  readonly coordinatorEpoch: number
  readonly committed: boolean
  readonly transactionVersion: number
}

/**
 * Coordinates the groups whose partition of `__consumer_offsets` this broker leads. Requests for other groups get
 * NOT_COORDINATOR. A response is sent only when the records that it depends on are committed.
 */
export interface GroupCoordinator extends ShareRequests, StreamsRequests {
  /** The broker reports here when it starts or stops leading a partition of `__consumer_offsets`. */
  readonly leadership: PartitionLeadership
  /** The group's partition of `__consumer_offsets` (INT-02); undefined while that topic does not exist. */
  partitionOf(groupId: string): number | undefined
  /** The leader epoch in which this broker coordinates the group; undefined when it does not. */
  leaderEpochOf(groupId: string): number | undefined
  joinGroup(request: RequestFor<JoinCommand>): Promise<JoinReply>
  syncGroup(request: RequestFor<SyncCommand>): Promise<SyncReply>
  heartbeat(request: RequestFor<HeartbeatCommand>): Promise<KafkaErrorName>
  leaveGroup(request: RequestFor<LeaveCommand>): Promise<LeaveReply>
  /** Returns either one error for the whole request, or one per offset in the order of the request. */
  commitOffsets(request: RequestFor<CommitOffsetsCommand>): Promise<CommitReply>
  fetchOffsets(request: OffsetsToFetch): Promise<FetchedOffsets>
  deleteOffsets(request: RequestFor<DeleteOffsetsCommand>): Promise<CommitReply>
  deleteGroup(groupId: string): Promise<KafkaErrorName>
  /** Undefined when there is no such classic group. */
  describeGroup(groupId: string): Promise<GroupReport | KafkaErrorName | undefined>
  /** The groups of all partitions led here, with an error when one of them is still loading. */
  listGroups(filters: GroupFilters): Promise<{ readonly error: KafkaErrorName; readonly groups: readonly GroupInList[] }>
  /** WriteTxnMarkers for one partition of the offsets topic: commits or drops pending offsets and writes the marker. */
  endTransaction(partition: number, end: TransactionEnd): Promise<KafkaErrorName>
  consumerHeartbeat(request: RequestFor<ConsumerHeartbeatCommand>): Promise<GroupHeartbeatReply>
  /** Undefined when there is no such consumer group. */
  describeConsumerGroup(groupId: string): Promise<DescribedConsumerGroup | KafkaErrorName | undefined>
  close(): void
}

export function startGroupCoordinator(ports: CoordinatorPorts, settings: GroupSettings = defaultGroupSettings): GroupCoordinator {
  // Counts the changes of topics, so that groups can tell when to check their subscriptions again.
  let metadataVersion = 0
  const context = { settings, metadata: ports.metadata, metadataVersion: () => metadataVersion }
  // The state machine of the groups, wrapped so that rebalances are logged.
  const machine = watchedMachine(groupMachine(context), rebalanceWatch(ports.logger))
  const partitionOf = (groupId: string): number | undefined => {
    const topic = ports.metadata.topic('__consumer_offsets')
    return topic && partitionFor(groupId, topic.partitionCount)
  }
  const shards: GroupShards = new Shards({
    machine: () => machine,
    ports,
    partitionOf,
    // Carries out a command's side effect. There is only one: a share group's state in the share coordinators needs updating.
    perform: ({ groupId }) => stateWork.catchUp(groupId),
    limits: { ...defaultShardLimits, commitTimeoutMs: settings.commitTimeoutMs },
  })
  // Initializes and deletes the state that share groups have in the share coordinators, such as their start offsets.
  const stateWork: StateWork = new StateWork(shards, ports)
  const share: ShareParts = { shards, ports, work: stateWork }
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
    ...createClassicHandlers(shards, ports),
    ...createConsumerHandlers(shards, ports, context),
    ...createOffsetHandlers(shards),
    ...shareRequests(share),
    ...streamsRequests(shards, ports.metadata, settings),
    deleteGroup: groupId => deleteGroup(share, groupId),
    listGroups: filters => listGroups(shards, filters),
    close() {
      unwatch()
      shards.close()
    },
  }
}

async function listGroups(shards: GroupShards, filters: GroupFilters): ReturnType<GroupCoordinator['listGroups']> {
  const groupsOrErrors = await Promise.all(
    shards.all().map(shard => shard.query<GroupInList[] | KafkaErrorName>(state => listGroupsIn(state, filters), errorAsReply)),
  )
  const groups = groupsOrErrors.flatMap(result => (typeof result === 'string' ? [] : result))
  const isLoading = groupsOrErrors.includes('COORDINATOR_LOAD_IN_PROGRESS')
  return { error: isLoading ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NONE', groups }
}

/** For requests whose response can be a bare error, such as NOT_COORDINATOR. */
const errorAsReply = (error: KafkaErrorName): KafkaErrorName => error

function createClassicHandlers(shards: GroupShards, ports: CoordinatorPorts) {
  const groupIdError = (groupId: string): KafkaErrorName | undefined => (groupId === '' ? 'INVALID_GROUP_ID' : undefined)
  return {
    joinGroup(request: RequestFor<JoinCommand>): Promise<JoinReply> {
      const toErrorReply = (error: KafkaErrorName) => joinRefusal(error, request.memberId)
      const validationError = groupIdError(request.groupId)
      if (validationError !== undefined) return Promise.resolve(toErrorReply(validationError))
      const freshId = formatAsUuid(ports.random.bytes(16))
      return shards.ask(
        request.groupId,
        (ticket: Ticket<JoinReply>) => ({ ...request, kind: 'join', ticket, freshId }),
        toErrorReply,
      )
    },
    syncGroup(request: RequestFor<SyncCommand>): Promise<SyncReply> {
      const validationError = groupIdError(request.groupId)
      if (validationError !== undefined) return Promise.resolve(syncRefusal(validationError))
      return shards.ask(request.groupId, (ticket: Ticket<SyncReply>) => ({ ...request, kind: 'sync', ticket }), syncRefusal)
    },
    heartbeat(request: RequestFor<HeartbeatCommand>): Promise<KafkaErrorName> {
      const validationError = groupIdError(request.groupId)
      if (validationError !== undefined) return Promise.resolve(validationError)
      // A group that is still loading accepts heartbeats, so that its members do not look for another coordinator.
      const toErrorReply = (error: KafkaErrorName): KafkaErrorName => (error === 'COORDINATOR_LOAD_IN_PROGRESS' ? 'NONE' : error)
      return shards.ask(
        request.groupId,
        (ticket: Ticket<KafkaErrorName>) => ({ ...request, kind: 'heartbeat', ticket }),
        toErrorReply,
      )
    },
    leaveGroup(request: RequestFor<LeaveCommand>): Promise<LeaveReply> {
      const toErrorReply = (error: KafkaErrorName): LeaveReply => ({ error, members: [] })
      const validationError = groupIdError(request.groupId)
      if (validationError !== undefined) return Promise.resolve(toErrorReply(validationError))
      return shards.ask(request.groupId, (ticket: Ticket<LeaveReply>) => ({ ...request, kind: 'leave', ticket }), toErrorReply)
    },
    describeGroup: (groupId: string): Promise<GroupReport | KafkaErrorName | undefined> =>
      shards.query<GroupReport | KafkaErrorName | undefined>(
        groupId,
        state => describeClassicGroup(state, groupId),
        errorAsReply,
      ),
  }
}

/** Deletes a group of any type. If a share group still has state in the share coordinators, that is deleted first (SH-11). */
async function deleteGroup(share: ShareParts, groupId: string): Promise<KafkaErrorName> {
  if (groupId === '') return 'INVALID_GROUP_ID'
  const tryDelete = () =>
    share.shards.ask<KafkaErrorName | 'has-share-state'>(
      groupId,
      ticket => ({ kind: 'delete-group', ticket, groupId }),
      errorAsReply,
    )
  const firstResult = await tryDelete()
  if (firstResult !== 'has-share-state') return firstResult
  // The share coordinators delete the group's state. If some is still left afterwards, the client has to retry.
  await share.work.change(groupId, { kind: 'delete-group' })
  const secondResult = await tryDelete()
  return secondResult === 'has-share-state' ? 'COORDINATOR_NOT_AVAILABLE' : secondResult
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

function createConsumerHandlers(shards: GroupShards, ports: CoordinatorPorts, context: GroupContext) {
  return {
    consumerHeartbeat(request: RequestFor<ConsumerHeartbeatCommand>): Promise<GroupHeartbeatReply> {
      const validationError =
        checkConsumerProtocolEnabled(ports, context.settings) ??
        validateConsumerHeartbeat(request, context.settings.consumerAssignors)
      if (validationError !== undefined) return Promise.resolve(validationError)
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

function createOffsetHandlers(shards: GroupShards) {
  return {
    commitOffsets: (request: RequestFor<CommitOffsetsCommand>): Promise<CommitReply> =>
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
    deleteOffsets: (request: RequestFor<DeleteOffsetsCommand>): Promise<CommitReply> =>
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

/** Formats 16 random bytes as a version 4 UUID with dashes. The member ids of classic groups end with one (GRP-02). */
function formatAsUuid(random: Uint8Array): string {
  const bytes = random.slice(0, 16)
  // RFC 4122: the high bits of byte 6 are the version (4), and those of byte 8 are the variant (binary 10).
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  const hex = Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}
