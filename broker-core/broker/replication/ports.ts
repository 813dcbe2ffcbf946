import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { Logger } from '../../kafka/env/logger.ts'

// The interfaces ("ports") through which replication reaches the controller and other brokers. `cluster/` connects them.

/** REPL-05: sends ISR changes to the controller. One change per partition is in flight at a time. */
export interface IsrChannel {
  /**
   * Resolves with the controller's response. Rejects when the controller could not be reached; the change is then repeated later.
   */
  alterIsr(change: IsrChange): Promise<IsrChangeResult>
}

export interface IsrChange {
  readonly topicId: string
  readonly partition: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly newIsr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[]
  /** 1 while the leader is recovering from an unclean election, and 0 otherwise (KIP-704). */
  readonly leaderRecoveryState: 0 | 1
}

export type IsrChangeResult =
  | {
      readonly ok: true
      readonly isr: readonly number[]
      readonly leader: number
      readonly leaderEpoch: number
      readonly partitionEpoch: number
    }
  | { readonly ok: false; readonly error: string; readonly retriable: boolean }

/**
 * A follower's connection to a leader, which hides the wire format from the follower.
 * One request is in flight at a time, with fetch sessions as in KIP-227.
 */
export interface LeaderEndpoint {
  /** Rejects if the leader could not be reached or did not respond in time. The records' bytes are valid only until the next request. */
  fetch(request: FollowerFetch): Promise<FollowerFetchAnswer>
  /** REPL-14: requests the leader's log start offset and log end offset, with ListOffsets. */
  logBounds(position: FollowerPosition): Promise<LeaderLogBounds>
  close(): void
}

export type LeaderLogBounds =
  | { readonly error: 'NONE'; readonly logStartOffset: number; readonly logEndOffset: number }
  | { readonly error: string }

/** LEAD-12: the replication throttle for replicas that are not in sync. A broker has one as a leader, and one as a follower. */
export interface CatchUpLimit {
  /** False when there is no limit; then the other functions need not be called. */
  readonly isOn: boolean
  /** Whether this partition is throttled. */
  covers(topic: string, partition: number): boolean
  /** The bytes that may be sent now. At 0 or less, replicas outside of the ISR must wait. */
  roomBytes(): number
  /** Counts bytes that were transferred. */
  took(bytes: number): void
}

export interface FollowerFetch {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly positions: readonly FollowerPosition[]
  /** The partitions to remove from the fetch session. */
  readonly forgotten: readonly { readonly topic: string; readonly topicId: string; readonly partition: number }[]
}

export interface FollowerPosition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  /** Epoch of the last record before `fetchOffset`; -1 when the log is empty. */
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
  readonly maxBytes: number
}

export interface FollowerFetchAnswer {
  /** Name of a Kafka error; NONE when the response is valid. */
  readonly error: string
  readonly sessionId: number
  readonly partitions: readonly FollowerPartitionAnswer[]
}

export interface FollowerPartitionAnswer {
  readonly topicId: string
  readonly partition: number
  readonly error: string
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly divergingEpoch?: { readonly epoch: number; readonly endOffset: number } | undefined
  readonly records: readonly Uint8Array[]
  readonly recordsSizeBytes: number
}

/** The dependencies of a follower loop, which fetches all the partitions that one other broker leads. */
export interface FollowerLoopPorts {
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  /** LEAD-12: shared by all loops of this broker. */
  readonly limit: CatchUpLimit
  /** Connects to the leader that this loop follows; called again after a failure. */
  connect(): Promise<LeaderEndpoint>
  /** Receives an unexpected error: the broker must stop. */
  bug(error: unknown): void
}

export interface FollowerLoopOptions {
  readonly leaderId: number
  readonly maxWaitMs: number
  readonly minBytes: number
  /** Limits for each partition and for the whole response. */
  readonly partitionMaxBytes: number
  readonly responseMaxBytes: number
  readonly backoffMs: number
}
