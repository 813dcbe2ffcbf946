import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { TopicIdPartitions } from './members.ts'

/** The response to ConsumerGroupHeartbeat and ShareGroupHeartbeat. */
export interface GroupHeartbeatReply {
  readonly error: KafkaErrorName
  readonly message: string | null
  readonly memberId: string
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null if the member already knows its assignment (CG-08). */
  readonly assignment: readonly TopicIdPartitions[] | null
}

export const refusedHeartbeat = (error: KafkaErrorName, message: string | null = null): GroupHeartbeatReply => ({
  error,
  message,
  memberId: '',
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  assignment: null,
})
