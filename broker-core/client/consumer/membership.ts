import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { CancelSignal } from '../cancel.ts'
import type { KafkaClientError } from '../client-error.ts'

/** The current identity of a consumer in its group. */
export interface GroupMemberIdentity {
  readonly memberId: string
  readonly generation: number
  readonly assignor: string
  readonly isLeader: boolean
}

/** What the protocol asks the consumer to do with partitions. Each call is awaited before the protocol continues. */
export interface MembershipEvents {
  readonly signal: CancelSignal
  joining(): void
  /** Receives all partitions that the member has now. */
  assigned(partitions: readonly TopicPartition[]): Promise<void>
  /** Receives partitions that the member must stop reading, commit and give up. */
  revoke(partitions: readonly TopicPartition[]): Promise<void>
  /** Receives partitions that may already belong to another member. */
  lose(partitions: readonly TopicPartition[]): Promise<void>
  onError(error: KafkaClientError): void
}

/** Group membership with either the classic protocol or the consumer protocol (KIP-848). */
export interface GroupMembership {
  identity(): GroupMemberIdentity
  /** Joins the group, sends heartbeats and takes part in rebalances until the signal aborts. Rejects with permanent errors. */
  run(events: MembershipEvents): Promise<void>
  /** Called when the subscription or the partitions of its topics have changed, so that the group has to rebalance. */
  rejoin(): void
  /** Leaves the group. */
  leave(reason?: string): Promise<void>
}

const toKey = ({ topic, partition }: TopicPartition): string => `${partition} ${topic}`

/** Returns the partitions that are not in `excluded`. */
export function without(partitions: readonly TopicPartition[], excluded: readonly TopicPartition[]): readonly TopicPartition[] {
  const excludedKeys = new Set(excluded.map(toKey))
  return partitions.filter(it => !excludedKeys.has(toKey(it)))
}
