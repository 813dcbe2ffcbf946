import type { Ticket } from '../../runtime/machine.ts'
import type { GroupCaller } from '../common/context.ts'
import type { GroupHeartbeatReply } from '../common/heartbeat-reply.ts'
import type { TopicIdPartitions } from '../common/members.ts'

/** Which topics the user of a heartbeat may see. */
export interface TopicViewer {
  maySee(topic: string): boolean
  /** Increases whenever an answer may have changed. */
  readonly version: number
}

/** Null and -1 mean "unchanged" (CG-02). */
export interface ConsumerHeartbeatCommand {
  readonly kind: 'consumer-heartbeat'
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
  /** Undefined where everybody may see every topic. */
  readonly viewer?: TopicViewer | undefined
  /** The id for a member that sends none (version 0). */
  readonly freshId: string
}
