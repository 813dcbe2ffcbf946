import type { Ticket } from '../../runtime/machine.ts'
import type { GroupCaller } from '../common/context.ts'
import type { GroupHeartbeatReply } from '../common/heartbeat-reply.ts'
import type { TopicIdPartitions } from '../common/members.ts'

/** Says which topics the sender of a heartbeat is authorized to see. A regex subscription matches only those. */
export interface TopicViewer {
  maySee(topic: string): boolean
  /** Increases whenever the results of `maySee` may have changed. */
  readonly version: number
}

/** A ConsumerGroupHeartbeat request (KIP-848) for the coordinator. Null and -1 mean "unchanged since the last heartbeat" (CG-02). */
export interface ConsumerHeartbeatCommand {
  readonly kind: 'consumer-heartbeat'
  /** Identifies the waiting request, so that the coordinator can respond to it. */
  readonly ticket: Ticket<GroupHeartbeatReply>
  readonly caller: GroupCaller
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly rebalanceTimeoutMs: number
  readonly subscribedTopicNames: readonly string[] | null
  readonly subscribedTopicRegex: string | null
  readonly serverAssignor: string | null
  readonly ownedPartitions: readonly TopicIdPartitions[] | null
  /** Undefined if everybody may see every topic. */
  readonly viewer?: TopicViewer | undefined
  /** A newly generated member id. It is used if the member sends none, as in version 0 of the request. */
  readonly freshId: string
}
