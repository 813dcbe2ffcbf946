// Builds the StreamsGroupHeartbeat responses (KIP-1071). Each starts from `response.zero`, which has the default of every field.
import { errorCode } from '../../../../kafka/model/kafka-errors.ts'
import { streamsGroupHeartbeat } from '../../../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { listInputTopics, streamsStatus } from '../../../../kafka/protocol/streams-group-parts.ts'
import { type GroupContext, streamsSetting } from '../common/context.ts'
import type { Rejection } from '../common/member-checks.ts'
import { type TopicIdPartitions, joinEpoch } from '../common/members.ts'
import { reportsExactly, haveSamePartitions } from '../common/reconcile.ts'
import type { StreamsHeartbeat, StreamsHeartbeatReply } from './commands.ts'
import type { StreamsGroup, StreamsMember } from './streams-group.ts'
import { listRequiredTags } from './target.ts'
import { listTasks, type TaskIds } from './tasks.ts'
import { type ResolvedTopology, summarize, type Topology } from './topology.ts'

type Response = StreamsHeartbeatReply['response']
type Status = NonNullable<Response['status']>[number]

/** The state after the coordinator has processed a heartbeat. */
interface Outcome {
  readonly group: StreamsGroup
  readonly member: StreamsMember
  /** The member before the heartbeat. Undefined if it is new. */
  readonly before: StreamsMember | undefined
  /** The tasks that the member says it owns. Null if the heartbeat does not list them. */
  readonly reported: readonly TopicIdPartitions[] | null
  readonly topology: Topology
  /** The topology, checked against the topics that exist. */
  readonly resolved: ResolvedTopology
  /** The name of the setting that is delaying the new assignment, if there is one. */
  readonly delayedBy: string | undefined
}

export const rejectHeartbeat = ({ error, message }: Rejection): StreamsHeartbeatReply => ({
  response: { ...streamsGroupHeartbeat.response.zero, errorCode: errorCode(error), errorMessage: message },
  missingTopics: [],
})

export const acceptLeave = ({ memberId, memberEpoch }: StreamsHeartbeat): StreamsHeartbeatReply => ({
  response: { ...streamsGroupHeartbeat.response.zero, memberId, memberEpoch },
  missingTopics: [],
})

/** Version 1 adds the field `topologyDescriptionRequired` and the status MISSING_CLIENT_TAGS. */
const hasVersion1 = ({ caller }: StreamsHeartbeat): boolean => caller.apiVersion >= 1

const isJoining = ({ memberEpoch }: StreamsHeartbeat): boolean => memberEpoch === joinEpoch

/** Builds the response to a successful heartbeat. It includes the tasks and the endpoints only if the member may lack them (STR-08). */
export function acceptHeartbeat(request: StreamsHeartbeat, outcome: Outcome, context: GroupContext): StreamsHeartbeatReply {
  const { group, member } = outcome
  // The group's endpoint epoch increases whenever a member's endpoint, or the partitions behind it, change.
  const hasCurrentEndpoints = request.endpointInformationEpoch === group.endpointEpoch
  const response: Response = {
    ...streamsGroupHeartbeat.response.zero,
    memberId: member.memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: streamsSetting(context, group.groupId, 'heartbeat.interval.ms'),
    taskOffsetIntervalMs: streamsSetting(context, group.groupId, 'task.offset.interval.ms'),
    acceptableRecoveryLag: streamsSetting(context, group.groupId, 'acceptable.recovery.lag'),
    status: listStatuses(request, outcome, context),
    // This adds the three lists of active, standby and warm-up tasks.
    ...(mayLackTasks(request, outcome) ? listTasks(member.assigned) : {}),
    topologyDescriptionRequired: shouldRequestDescription(request, outcome),
    endpointInformationEpoch: group.endpointEpoch,
    partitionsByUserEndpoint: hasCurrentEndpoints ? null : listEndpoints(outcome, context),
  }
  // The request handler creates the internal topics that are missing.
  return { response, missingTopics: outcome.resolved.missingTopics, topology: outcome.topology }
}

/** Whether the member may not know its current tasks. They are stored like partitions, so the comparisons for partitions apply. */
function mayLackTasks(request: StreamsHeartbeat, { member, before, reported }: Outcome): boolean {
  const hasAssignmentChanged = before === undefined || !haveSamePartitions(before.assigned, member.assigned)
  // A client reports its tasks after a failed heartbeat. The response that it missed may have changed its assignment.
  const reportsOtherTasks = reported !== null && !reportsExactly(reported, member.assigned)
  return isJoining(request) || hasAssignmentChanged || reportsOtherTasks
}

/**
 * Whether the member should send a description of its topology. A joining member is always asked for one. The others are asked until the
 * coordinator has stored a description, or has rejected one as too large.
 */
function shouldRequestDescription(request: StreamsHeartbeat, { group, member, topology }: Outcome): boolean {
  const hasCurrentTopology = member.topologyEpoch === topology.epoch
  if (!hasVersion1(request) || !hasCurrentTopology) return false
  const isAwaitingDescription = group.description === undefined && !group.isDescriptionRejected
  return isJoining(request) || isAwaitingDescription
}

function listStatuses(request: StreamsHeartbeat, outcome: Outcome, context: GroupContext): Status[] {
  const { group, member, topology, delayedBy } = outcome
  const { problem } = outcome.resolved
  const statuses: Status[] = []
  const add = (name: keyof typeof streamsStatus, statusDetail: string) =>
    statuses.push({ statusCode: streamsStatus[name], statusDetail })
  if (member.topologyEpoch < topology.epoch)
    add('STALE_TOPOLOGY', `The member has topology epoch ${member.topologyEpoch}, but the group has ${topology.epoch}.`)
  if (delayedBy !== undefined) add('ASSIGNMENT_DELAYED', `The assignment is waiting for ${delayedBy}.`)
  // The protocol has no status code for an invalid topology, only the error STREAMS_INVALID_TOPOLOGY.
  if (problem !== undefined && problem.status !== 'INVALID') add(problem.status, problem.detail)
  if (group.shutdownMemberId !== undefined)
    add('SHUTDOWN_APPLICATION', `Member ${group.shutdownMemberId.slice(0, 200)} requested the shutdown of the application.`)
  const missingTags = listRequiredTags(context, group.groupId).filter(tag => !member.clientTags.some(({ key }) => key === tag))
  if (missingTags.length > 0 && hasVersion1(request))
    add('MISSING_CLIENT_TAGS', `The group requires the settings ${summarize(missingTags.map(tag => `client.tag.${tag}`))}.`)
  return statuses
}

/** For interactive queries, returns the input partitions of each member that has an `application.server`. */
function listEndpoints({ group, topology }: Outcome, { metadata }: GroupContext): Response['partitionsByUserEndpoint'] {
  const inputs = new Map(topology.subtopologies.map(it => [it.subtopologyId, listInputTopics(it)]))
  // A task consumes the partition with its number from each input topic, unless that topic has too few partitions.
  const listPartitions = ({ subtopologyId, partitions }: TaskIds) =>
    (inputs.get(subtopologyId) ?? []).map(topic => {
      const count = metadata.topic(topic)?.partitionCount ?? 0
      return { topic, partitions: partitions.filter(partition => partition < count) }
    })
  return [...group.members.values()].flatMap(({ userEndpoint, assigned }) => {
    if (userEndpoint === null) return []
    const { activeTasks, standbyTasks, warmupTasks } = listTasks(assigned)
    const standbyPartitions = [...standbyTasks, ...warmupTasks].flatMap(listPartitions)
    return [{ userEndpoint, activePartitions: activeTasks.flatMap(listPartitions), standbyPartitions }]
  })
}
