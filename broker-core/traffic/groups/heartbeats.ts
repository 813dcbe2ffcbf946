// Reads ConsumerGroupHeartbeat, ShareGroupHeartbeat and StreamsGroupHeartbeat into one common form, so that the trackers of
// client activity can treat the three protocols alike.

import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { type HeartbeatApi, heartbeatApis, type HeartbeatProtocol } from '../../kafka/protocol/group-heartbeats.ts'
import { listInputTopics, type SubtopologyTopics } from '../../kafka/protocol/streams-group-parts.ts'
import { type ApiObserver, type Exchange, observe } from '../exchange.ts'

/** Either `topic` or `topicId` is set. */
export interface AssignedTopic {
  readonly topic?: string
  readonly topicId?: string
  readonly partitions: readonly number[]
  /** In a streams group, the changelogs of the tasks that consume these partitions. */
  readonly changelogs?: readonly string[]
}

/** The content of a heartbeat and its response. As in the protocol, a field is left undefined if it has not changed. */
export interface Heartbeat {
  readonly protocol: HeartbeatProtocol
  readonly memberId: string
  readonly instanceId?: string | undefined
  /** -1 if it has not changed. Missing in share groups, which have no such timeout. */
  readonly rebalanceTimeoutMs?: number
  readonly assignor?: string | undefined
  /** The subscribed topics. Null for a regex subscription, because only the broker knows which topics match. */
  readonly topics: readonly string[] | null | undefined
  readonly assigned: readonly AssignedTopic[] | undefined
  readonly statuses?: NonNullable<ResponseOf<typeof heartbeatApis.streams>['status']> | undefined
}

interface Subtopology extends SubtopologyTopics {
  readonly subtopologyId: string
  /** Topics that must be co-partitioned, given as indexes into this subtopology's `sourceTopics` and `repartitionSourceTopics`. */
  readonly copartitionGroups: readonly Readonly<Record<'sourceTopics' | 'repartitionSourceTopics', readonly number[]>>[]
}

type Topology = readonly Subtopology[]

export interface ObservedTopology {
  readonly groupId: string
  /** The sets of topics that must be co-partitioned, for example because the application joins them. */
  readonly copartitionGroups: readonly (readonly string[])[]
}

const listCopartitionGroups = ({ copartitionGroups, sourceTopics, repartitionSourceTopics }: Subtopology): string[][] =>
  copartitionGroups.map(group => [
    ...group.sourceTopics.flatMap(index => sourceTopics[index] ?? []),
    ...group.repartitionSourceTopics.flatMap(index => repartitionSourceTopics[index]?.name ?? []),
  ])

const topologiesMax = 200

/**
 * The topologies of streams groups, by group id. Such a group assigns tasks, and only its topology says which topics they
 * consume. Members send the topology only when they join. So a broker that becomes a group's coordinator also adds the stored
 * topology here.
 */
export class StreamsTopologies {
  readonly #byGroup = new Map<string, Topology>()

  set(groupId: string, topology: Topology): void {
    setNewest(this.#byGroup, groupId, topology, topologiesMax)
  }

  get(groupId: string): Topology | undefined {
    return this.#byGroup.get(groupId)
  }

  activity(): ObservedTopology[] {
    return [...this.#byGroup].map(([groupId, topology]) => ({
      groupId,
      copartitionGroups: topology.flatMap(listCopartitionGroups),
    }))
  }
}

type HeartbeatReader<A> = (
  request: RequestOf<A>,
  response: ResponseOf<A> | undefined,
  topologies?: StreamsTopologies,
) => Heartbeat

const readConsumer: HeartbeatReader<typeof heartbeatApis.consumer> = (request, response) => ({
  protocol: 'consumer',
  memberId: response?.memberId || request.memberId,
  instanceId: request.instanceId ?? undefined,
  rebalanceTimeoutMs: request.rebalanceTimeoutMs,
  assignor: request.serverAssignor ?? undefined,
  topics: request.subscribedTopicRegex ? null : (request.subscribedTopicNames ?? undefined),
  assigned: response?.assignment?.topicPartitions,
})

const readShare: HeartbeatReader<typeof heartbeatApis.share> = (request, response) => ({
  protocol: 'share',
  memberId: request.memberId,
  topics: request.subscribedTopicNames ?? undefined,
  assigned: response?.assignment?.topicPartitions,
})

/** Only active tasks count as assigned, because standbys consume no input. */
const readStreams: HeartbeatReader<typeof heartbeatApis.streams> = (request, response, topologies) => {
  const acceptedResponse = response?.errorCode === 0 ? response : undefined
  if (acceptedResponse && request.topology !== null) topologies?.set(request.groupId, request.topology.subtopologies)
  const activeTasks = acceptedResponse?.activeTasks
  // Without a new assignment, `topics` and `assigned` stay undefined, so the topology is not needed.
  const topology = activeTasks ? topologies?.get(request.groupId) : undefined
  return {
    protocol: 'streams',
    memberId: request.memberId,
    instanceId: request.instanceId ?? undefined,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs,
    topics: topology && [...new Set(topology.flatMap(listInputTopics))],
    assigned: topology && listAssignedTopics(topology, activeTasks ?? []),
    statuses: acceptedResponse?.status ?? undefined,
  }
}

/** A task consumes the partition with its number in each input topic of its subtopology. */
function listAssignedTopics(
  topology: Topology,
  tasks: readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[],
): AssignedTopic[] {
  const partitionsBySubtopology = new Map(tasks.map(it => [it.subtopologyId, it.partitions]))
  return topology.flatMap(subtopology => {
    const partitions = partitionsBySubtopology.get(subtopology.subtopologyId)
    if (partitions === undefined) return []
    const changelogs = subtopology.stateChangelogTopics.map(it => it.name)
    return listInputTopics(subtopology).map(topic => ({ topic, partitions, changelogs }))
  })
}

const readers = new Map<Api, HeartbeatReader<never>>([
  [heartbeatApis.consumer, readConsumer],
  [heartbeatApis.share, readShare],
  [heartbeatApis.streams, readStreams],
])

/** Returns undefined for other APIs. Without `topologies`, the topics and partitions of a streams group stay unknown. */
export function readHeartbeat(
  api: Api,
  request: unknown,
  response: unknown,
  topologies?: StreamsTopologies,
): Heartbeat | undefined {
  return readers.get(api)?.(request as never, response as never, topologies)
}

export type HeartbeatExchange = Exchange<Api<RequestOf<HeartbeatApi>, ResponseOf<HeartbeatApi>>>

/** Observes the heartbeats of all types of group. */
export function observeHeartbeats(
  answered: (exchange: HeartbeatExchange, heartbeat: Heartbeat, code: number, nowMs: number) => void,
  topologies?: StreamsTopologies,
): ApiObserver[] {
  return [...readers].map(([api, read]) =>
    observe(api as HeartbeatExchange['api'], {
      answered: (exchange, response, nowMs) =>
        answered(exchange, read(exchange.request as never, response as never, topologies), response?.errorCode ?? 0, nowMs),
    }),
  )
}
