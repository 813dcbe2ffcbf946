import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { streamsGroupHeartbeat } from '../../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsStatus } from '../../../kafka/protocol/streams-group-parts.ts'
import type { StreamsTopologies } from '../../../traffic/groups/heartbeats.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { type InternalTopic, summarize } from '../../coordinator/groups/streams/topology.ts'
import type { Access } from '../access.ts'
import { groupCaller } from '../group-caller.ts'
import { handler, type Handler } from '../handler.ts'

/** Starts to create the topics without waiting, and returns the failures of earlier attempts. A failed topic is retried after the delay. */
export type CreateStreamsTopics = (topics: readonly InternalTopic[], retryDelayMs: number) => readonly string[]

/**
 * StreamsGroupHeartbeat v0-1 (KIP-1071): STR-01 to STR-09. The group coordinator builds the response. This handler also creates the
 * internal topics (repartition and changelog) that the group's topology needs and that do not exist yet.
 */
export function streamsGroupHeartbeatHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'streamsHeartbeat'>
  readonly createTopics: CreateStreamsTopics
  /** Tells the app's monitoring which topics the tasks of each group consume. */
  readonly topologies: StreamsTopologies
}): Handler<typeof streamsGroupHeartbeat> {
  /** Starts to create the topics (STR-04). Returns a sentence that tells the member why that fails, or else an empty string. */
  function createMissing(topics: readonly InternalTopic[], access: Access | undefined, retryDelayMs: number): string {
    const forbidden = listForbidden(topics, access)
    if (forbidden.length > 0) return ` The user lacks the permission CREATE on ${summarize(forbidden)}.`
    const failures = deps.createTopics(topics, retryDelayMs)
    return failures.length === 0 ? '' : ` Could not create ${summarize(failures)}.`
  }
  return handler(streamsGroupHeartbeat, async (request, context) => {
    const { response, missingTopics, topology } = await deps.groups.streamsHeartbeat({ ...request, caller: groupCaller(context) })
    if (topology !== undefined) deps.topologies.set(request.groupId, topology.subtopologies)
    if (missingTopics.length === 0) return response
    const retryDelayMs = 2 * response.heartbeatIntervalMs
    const reason = createMissing(missingTopics, context.access, retryDelayMs)
    const status = (response.status ?? []).map(it =>
      it.statusCode === streamsStatus.MISSING_INTERNAL_TOPICS ? { ...it, statusDetail: it.statusDetail + reason } : it,
    )
    return { ...response, status }
  })
}

/** Returns the topics that the user may not create. `access` is undefined if ACLs do not apply. */
function listForbidden(topics: readonly InternalTopic[], access: Access | undefined): readonly string[] {
  // A denial on the cluster is not recorded, because a permission on each topic is enough.
  const isQuiet = true
  if (access === undefined || access.may(aclOperation.create, aclResource.cluster, clusterName, isQuiet)) return []
  return topics.map(({ name }) => name).filter(name => !access.may(aclOperation.create, aclResource.topic, name))
}
