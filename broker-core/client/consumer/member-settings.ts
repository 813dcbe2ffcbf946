import type { ConsumerValues } from '../properties/consumer-properties.ts'
import type { AssignorName } from './assignors.ts'

/** What a consumer tells its group. */
export interface MemberSettings {
  readonly groupId: string
  /** The current subscription. */
  readonly topics: readonly string[]
  /** `consumer` is the protocol of KIP-848, in which the broker assigns the partitions. */
  readonly protocol: 'classic' | 'consumer'
  /** For the classic protocol, in order of preference. */
  readonly assignors: readonly AssignorName[]
  /** For the protocol of KIP-848. Null: chosen by the broker. */
  readonly serverAssignor: string | null
  /** The id of a static member (KIP-345), which keeps its partitions during a restart. */
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly sessionTimeoutMs: number
  /** For the classic protocol. With KIP-848, the broker sets the interval. */
  readonly heartbeatIntervalMs: number
  /** How long a rebalance waits for this member. */
  readonly rebalanceTimeoutMs: number
}

/** `topics` is called whenever the member reports its subscription. */
export function memberSettings<K, V>(values: ConsumerValues<K, V>, topics: () => readonly string[]): MemberSettings {
  const strategy = values['partition.assignment.strategy']
  return {
    groupId: values['group.id'] ?? '',
    protocol: values['group.protocol'],
    assignors: typeof strategy === 'string' ? [strategy] : strategy,
    serverAssignor: values['group.remote.assignor'],
    instanceId: values['group.instance.id'],
    rackId: values['client.rack'] || null,
    sessionTimeoutMs: values['session.timeout.ms'],
    heartbeatIntervalMs: values['heartbeat.interval.ms'],
    // A member rejoins when it polls, so a rebalance waits for at most one poll interval.
    rebalanceTimeoutMs: values['max.poll.interval.ms'],
    get topics() {
      return topics()
    },
  }
}
