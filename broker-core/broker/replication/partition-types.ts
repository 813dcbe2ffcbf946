import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import type { BatchRejection } from '../../kafka/records/batch-validation.ts'
import { StorageFailure } from '../storage/partition-log.ts'
import type { IsrChannel } from './ports.ts'

/** The metadata of this partition; the controller's PartitionImage has this form. */
export interface PartitionAssignment {
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly leader: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly leaderRecoveryState: 0 | 1
}

export interface LeadershipPorts {
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  readonly isrChannel: IsrChannel
  readonly brokers: BrokerStates
  readonly replicaLagTimeMaxMs: number
}

/** What leaders need to know about other brokers (KIP-841, KIP-903). */
interface BrokerStates {
  /** The epoch of the live registration; -1 when there is none, or the broker is fenced or shutting down. */
  activeEpochOf(brokerId: number): number
  isAlive(brokerId: number): boolean
}

export interface PartitionPorts extends LeadershipPorts {
  readonly clock: Clock
  readonly logger: Logger
  /** DISK-38: the disk under this partition failed. */
  storageFailed(failure: StorageFailure): void
}

export type AppendOutcome =
  | {
      readonly ok: true
      readonly firstOffset: number
      readonly lastOffset: number
      readonly logAppendTimeMs: number
      readonly logStartOffset: number
    }
  | ({ readonly ok: false } & BatchRejection)

export interface AppendOptions {
  readonly origin: 'client' | 'coordinator'
  /** PROD-08: true for acks=all, which needs `min.insync.replicas`. */
  readonly requiresIsr: boolean
  readonly produceVersion?: number
  /** Only set for transaction markers. */
  readonly transactionVersion?: number
  /** The append is rejected unless this is still the leader epoch. Used by coordinators. */
  readonly expectedLeaderEpoch?: number
}
