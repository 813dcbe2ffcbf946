// Reads the settings and the subscription of a group member from its requests. In the classic protocol, they are all in JoinGroup. In
// consumer, share and streams groups, the first heartbeat has them, and later heartbeats have only what has changed.
// Clients can send long strings, so all texts are truncated before they are stored.
import type { RequestOf } from '../../kafka/protocol/api.ts'
import { decodeSubscribedTopics } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import type { HeartbeatProtocol } from '../../kafka/protocol/group-heartbeats.ts'
import type { joinGroup } from '../../kafka/protocol/messages/11-join-group.ts'
import { truncateText } from '../activity-table.ts'
import type { Heartbeat } from './heartbeats.ts'

/** The settings are null if the member's join was not observed, for example because it went to the previous coordinator. */
export interface ObservedMemberSettings {
  instanceId: string | null
  protocol: 'classic' | HeartbeatProtocol
  /** `consumer`, `connect`, … */
  protocolType: string | null
  /** Null outside the classic protocol, where the broker sets it. */
  sessionTimeoutMs: number | null
  /** Java and librdkafka send their `max.poll.interval.ms` here. */
  rebalanceTimeoutMs: number | null
  /** The assignors that the member supports, in order of preference. */
  assignors: readonly string[]
  /** The subscribed topics. Null if unknown, or if the broker resolves a pattern subscription. */
  topics: readonly string[] | null
  /** When the subscription last changed. */
  topicsSinceMs: number
}

const assignorsMax = 8
const topicNameLengthMax = 249

export const newMemberSettings = (nowMs: number): ObservedMemberSettings => ({
  instanceId: null,
  protocol: 'classic',
  protocolType: null,
  sessionTimeoutMs: null,
  rebalanceTimeoutMs: null,
  assignors: [],
  topics: null,
  topicsSinceMs: nowMs,
})

export function applyJoinSettings(settings: ObservedMemberSettings, request: RequestOf<typeof joinGroup>): void {
  settings.instanceId = request.groupInstanceId && truncateText(request.groupInstanceId)
  settings.protocolType = truncateText(request.protocolType)
  settings.sessionTimeoutMs = request.sessionTimeoutMs
  settings.rebalanceTimeoutMs = request.rebalanceTimeoutMs < 0 ? null : request.rebalanceTimeoutMs
  settings.assignors = request.protocols.slice(0, assignorsMax).map(({ name }) => truncateText(name))
}

/** Returns null if the member is not a consumer, or if its subscription cannot be decoded. */
export function readSubscribedTopics({ protocolType, protocols }: RequestOf<typeof joinGroup>): readonly string[] | null {
  const [preferredProtocol] = protocols
  if (protocolType !== 'consumer' || preferredProtocol === undefined) return null
  return decodeSubscribedTopics(preferredProtocol.metadata) ?? null
}

/** A heartbeat omits the settings that have not changed. For the rebalance timeout, it sends -1 instead. */
export function applyHeartbeatSettings(settings: ObservedMemberSettings, heartbeat: Heartbeat): void {
  const { instanceId, rebalanceTimeoutMs = -1, assignor } = heartbeat
  if (instanceId !== undefined) settings.instanceId = truncateText(instanceId)
  if (rebalanceTimeoutMs >= 0) settings.rebalanceTimeoutMs = rebalanceTimeoutMs
  if (assignor !== undefined) settings.assignors = [truncateText(assignor)]
}

/** `topics` is null if the subscribed topics are unknown. */
export function applySubscription(settings: ObservedMemberSettings, topics: readonly string[] | null, nowMs: number): void {
  const hasChanged = settings.topics?.toSorted().join() !== topics?.toSorted().join()
  if (hasChanged) settings.topicsSinceMs = nowMs
  settings.topics = topics?.map(topic => (topic.length > topicNameLengthMax ? truncateText(topic) : topic)) ?? null
}
