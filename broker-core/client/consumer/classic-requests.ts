// Builds and sends the requests of the classic consumer group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { consumerProtocolAssignment, consumerProtocolSubscription } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned, encodeVersioned, type MessageOf } from '../../kafka/protocol/message.ts'
import { joinGroup } from '../../kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../kafka/protocol/messages/14-sync-group.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { readAssignment } from '../admin/describe-group.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import type { CancelSignal } from '../cancel.ts'
import type { KafkaClient, SendOptions } from '../kafka-client.ts'
import type { Assignment, AssignorName, MemberSubscription } from './assignors.ts'
import type { MemberSettings } from './member-settings.ts'
import { type Holdings, readCooperativeGeneration, readStickyUserData, userDataFor } from './sticky-user-data.ts'

const protocolType = 'consumer'

/** What a member needs to send requests to its group coordinator. */
export interface GroupConnection {
  readonly client: KafkaClient
  readonly settings: MemberSettings
  /** Selects a separate connection, because JoinGroup and SyncGroup block theirs while they wait for the other members. */
  readonly connectionName: string
}

const toCoordinator = ({ settings }: GroupConnection) => ({ to: 'coordinator', of: 'group', key: settings.groupId }) as const

/** The client waits this much longer than the broker's own limit. */
const graceMs = 5_000

const subscriptionVersion = 3
const assignmentVersion = 1

export interface JoiningMember {
  readonly memberId: string
  readonly owned: readonly TopicPartition[]
  readonly generation: number
  /** The member's last assignment with its generation. Sticky assignors need it even after those partitions have been revoked. */
  readonly before: Holdings
}

export function sendJoin(
  connection: GroupConnection,
  member: JoiningMember,
  signal: CancelSignal,
): Promise<ResponseOf<typeof joinGroup>> {
  const { client, settings } = connection
  const ownedPartitions = groupByTopic(member.owned).map(([topic, inTopic]) => ({
    topic,
    partitions: inTopic.map(it => it.partition),
  }))
  const encodeSubscription = (assignor: AssignorName): Uint8Array =>
    encodeVersioned(consumerProtocolSubscription, subscriptionVersion, {
      topics: settings.topics,
      userData: userDataFor(assignor, member.before),
      ownedPartitions,
      generationId: member.generation,
      rackId: settings.rackId,
    })
  const body = {
    ...joinGroup.request.zero,
    groupId: settings.groupId,
    sessionTimeoutMs: settings.sessionTimeoutMs,
    rebalanceTimeoutMs: settings.rebalanceTimeoutMs,
    memberId: member.memberId,
    groupInstanceId: settings.instanceId,
    protocolType,
    protocols: settings.assignors.map(name => ({ name, metadata: encodeSubscription(name) })),
  }
  const options: SendOptions = {
    connectionName: connection.connectionName,
    signal,
    timeoutMs: settings.rebalanceTimeoutMs + graceMs,
  }
  return client.send(joinGroup, body, toCoordinator(connection), options)
}

/** The subscriptions that the leader receives for the assignment. */
export function subscriptionsIn(
  members: ResponseOf<typeof joinGroup>['members'],
  assignor: AssignorName,
): readonly MemberSubscription[] {
  return members.map(({ memberId, groupInstanceId, metadata }) => {
    const subscription = decodeVersioned(consumerProtocolSubscription, metadata)
    return {
      memberId,
      instanceId: groupInstanceId,
      topics: subscription.topics,
      ...readPreviousAssignment(subscription, assignor),
    }
  })
}

/** Returns the partitions that a member had, and in which generation. Where a subscription stores them depends on the assignor. */
function readPreviousAssignment(subscription: MessageOf<typeof consumerProtocolSubscription>, assignor: AssignorName): Holdings {
  const { userData, ownedPartitions, generationId } = subscription
  if (assignor === 'sticky') return readStickyUserData(userData)
  const owned = ownedPartitions.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))
  // Old subscriptions lack `generationId`, so the cooperative assignor keeps the generation in its user data too.
  const needsUserData = generationId < 0 && assignor === 'cooperative-sticky'
  return { owned, generation: needsUserData ? readCooperativeGeneration(userData) : generationId }
}

export interface JoinedMember {
  readonly memberId: string
  readonly generation: number
  readonly protocolName: string
}

/** Only the leader sends an assignment. For other members it is empty. */
export function sendSync(
  connection: GroupConnection,
  member: JoinedMember,
  assignment: Assignment,
  signal: CancelSignal,
): Promise<ResponseOf<typeof syncGroup>> {
  const { client, settings } = connection
  const body = {
    groupId: settings.groupId,
    generationId: member.generation,
    memberId: member.memberId,
    groupInstanceId: settings.instanceId,
    protocolType,
    protocolName: member.protocolName,
    assignments: [...assignment].map(([memberId, partitions]) => ({ memberId, assignment: encodeAssignment(partitions) })),
  }
  const options: SendOptions = {
    connectionName: connection.connectionName,
    signal,
    timeoutMs: settings.rebalanceTimeoutMs + graceMs,
  }
  return client.send(syncGroup, body, toCoordinator(connection), options)
}

function encodeAssignment(partitions: readonly TopicPartition[]): Uint8Array {
  const assignedPartitions = groupByTopic(partitions).map(([topic, inTopic]) => ({
    topic,
    partitions: inTopic.map(it => it.partition),
  }))
  return encodeVersioned(consumerProtocolAssignment, assignmentVersion, { assignedPartitions, userData: null })
}

export const partitionsIn = (assignment: Uint8Array): readonly TopicPartition[] => readAssignment(assignment, protocolType)

/** Returns the error code of the response. */
export async function sendHeartbeat(connection: GroupConnection, member: JoinedMember, signal: CancelSignal): Promise<number> {
  const { client, settings } = connection
  const body = {
    groupId: settings.groupId,
    generationId: member.generation,
    memberId: member.memberId,
    groupInstanceId: settings.instanceId,
  }
  const reply = await client.send(heartbeat, body, toCoordinator(connection), {
    connectionName: connection.connectionName,
    signal,
  })
  return reply.errorCode
}

export async function sendLeave(connection: GroupConnection, memberId: string, reason: string): Promise<void> {
  const { client, settings } = connection
  const members = [{ memberId, groupInstanceId: settings.instanceId, reason }]
  const defaults = leaveGroup.request.zero
  await client.send(
    leaveGroup,
    version => ({ ...defaults, groupId: settings.groupId, ...(version < 3 ? { memberId } : { members }) }),
    toCoordinator(connection),
    // This avoids the member's own connection, on which a waiting JoinGroup may delay all later requests.
    { timeoutMs: 3_000 },
  )
}
