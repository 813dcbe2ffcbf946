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

/** Builds the response to a successful heartbeat. It includes the tasks and the endpoints only if the member may lack them (STR-08). */
export function acceptHeartbeat(request: StreamsHeartbeat, outcome: Outcome, context: GroupContext): StreamsHeartbeatReply {
  const { group, member, before, reported } = outcome
  const isJoining = request.memberEpoch === joinEpoch
  const hasAssignmentChanged = before === undefined || !haveSamePartitions(before.assigned, member.assigned)
  // A client reports its tasks after a failed heartbeat. The response that it missed may have changed its assignment.
  const reportsOtherTasks = reported !== null && !reportsExactly(reported, member.assigned)
  // The coordinator asks for a description of the topology when a member joins, and until it has stored or rejected one.
  const lacksDescription = isJoining || (group.description === undefined && !group.isDescriptionRejected)
  const response: Response = {
    ...streamsGroupHeartbeat.response.zero,
    memberId: member.memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: streamsSetting(context, group.groupId, 'heartbeat.interval.ms'),
    taskOffsetIntervalMs: streamsSetting(context, group.groupId, 'task.offset.interval.ms'),
    acceptableRecoveryLag: streamsSetting(context, group.groupId, 'acceptable.recovery.lag'),
    status: listStatuses(request, outcome, context),
    ...(isJoining || hasAssignmentChanged || reportsOtherTasks ? listTasks(member.assigned) : {}),
    topologyDescriptionRequired:
      request.caller.apiVersion >= 1 && lacksDescription && member.topologyEpoch === outcome.topology.epoch,
    endpointInformationEpoch: group.endpointEpoch,
    partitionsByUserEndpoint: request.endpointInformationEpoch === group.endpointEpoch ? null : listEndpoints(outcome, context),
  }
  return { response, missingTopics: outcome.resolved.missingTopics, topology: outcome.topology }
}

function listStatuses({ caller }: StreamsHeartbeat, outcome: Outcome, context: GroupContext): Status[] {
  const { group, member, topology, delayedBy } = outcome
  const { problem } = outcome.resolved
  const statuses: Status[] = []
  const add = (name: keyof typeof streamsStatus, statusDetail: string) =>
    statuses.push({ statusCode: streamsStatus[name], statusDetail })
  if (member.topologyEpoch < topology.epoch)
    add('STALE_TOPOLOGY', `The member has topology epoch ${member.topologyEpoch}, but the group has ${topology.epoch}.`)
  if (delayedBy !== undefined) add('ASSIGNMENT_DELAYED', `The assignment is waiting for ${delayedBy}.`)
  // INVALID is not one of the protocol's status codes.
  if (problem !== undefined && problem.status !== 'INVALID') add(problem.status, problem.detail)
  if (group.shutdownMemberId !== undefined)
    add('SHUTDOWN_APPLICATION', `Member ${group.shutdownMemberId.slice(0, 200)} requested the shutdown of the application.`)
  const missingTags = listRequiredTags(context, group.groupId).filter(tag => !member.clientTags.some(({ key }) => key === tag))
  if (missingTags.length > 0 && caller.apiVersion >= 1)
    add('MISSING_CLIENT_TAGS', `The group requires the settings ${summarize(missingTags.map(tag => `client.tag.${tag}`))}.`)
  return statuses
}

/** For interactive queries, returns the input partitions of each member that has an `application.server`. */
function listEndpoints({ group, topology }: Outcome, { metadata }: GroupContext): Response['partitionsByUserEndpoint'] {
  const inputs = new Map(topology.subtopologies.map(it => [it.subtopologyId, listInputTopics(it)]))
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
