import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { beginQuorumEpoch } from '../../kafka/protocol/messages/53-begin-quorum-epoch.ts'
import type { endQuorumEpoch } from '../../kafka/protocol/messages/54-end-quorum-epoch.ts'
import type { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import type { fetchSnapshot } from '../../kafka/protocol/messages/59-fetch-snapshot.ts'
import type { vote } from '../../kafka/protocol/messages/52-vote.ts'
import type { addRaftVoter } from '../../kafka/protocol/messages/80-add-raft-voter.ts'
import type { removeRaftVoter } from '../../kafka/protocol/messages/81-remove-raft-voter.ts'
import type { updateRaftVoter } from '../../kafka/protocol/messages/82-update-raft-voter.ts'
import type { RaftBatch } from './ports.ts'
import type { ChangeOutcome } from './voter-change-rules.ts'
import type { QuorumMembership } from './voter-history.ts'

/**
 * A node of the KRaft metadata quorum, as the rest of the broker sees it (KIP-595, 630, 853, 996). Each broker process has one node,
 * which is either a voter or an observer.
 */
export interface RaftNode {
  start(): void
  stop(): Promise<void>
  /** Stops at once, like a crash: it does not resign or flush. */
  abandon(): void
  isStopped(): boolean
  readonly nodeId: number
  leaderAndEpoch(): { readonly leaderId: number | undefined; readonly epoch: number }
  readonly highWatermark: number
  readonly logEndOffset: number
  /** Returns the addresses at which the controller listener of a voter or the leader may be reached, best first. */
  endpointsOf(nodeId: number): readonly { readonly host: string; readonly port: number }[]
  /** Returns the latest kraft.version and voter set in the log, whether or not they are committed. */
  membership(): QuorumMembership
  /**
   * For the leader: appends encoded record values as one atomic batch in `epoch` and returns the last offset. Undefined when it
   * no longer leads that epoch.
   */
  append(values: readonly Uint8Array[], epoch: number): number | undefined
  /** Resolves with true when `offset` is committed in `epoch`, or with false if leadership of that epoch is lost first. */
  whenCommitted(offset: number, epoch: number): Promise<boolean>
  /**
   * Delivers the committed records to the listener, in order. At startup, and when this node has fallen too far behind, the listener gets
   * a snapshot instead. Call this before `start`.
   */
  subscribe(listener: RaftListener): void
  /**
   * Writes a snapshot of everything below `endOffset`, which must be committed and delivered, and removes the log below it.
   * `values` are the records that recreate this state.
   */
  writeSnapshot(endOffset: number, values: readonly Uint8Array[]): void
  /** End offset of the latest snapshot, 0 without one. */
  readonly snapshotEndOffset: number
  handleVote(request: RequestOf<typeof vote>): Promise<ResponseOf<typeof vote>>
  handleBeginQuorumEpoch(request: RequestOf<typeof beginQuorumEpoch>): Promise<ResponseOf<typeof beginQuorumEpoch>>
  handleEndQuorumEpoch(request: RequestOf<typeof endQuorumEpoch>): Promise<ResponseOf<typeof endQuorumEpoch>>
  /** Waits up to maxWaitMs when there is nothing new. */
  handleFetch(request: RequestOf<typeof fetch>): Promise<ResponseOf<typeof fetch>>
  handleFetchSnapshot(request: RequestOf<typeof fetchSnapshot>): Promise<ResponseOf<typeof fetchSnapshot>>
  addVoter(request: RequestOf<typeof addRaftVoter>): Promise<ChangeOutcome>
  removeVoter(request: RequestOf<typeof removeRaftVoter>): Promise<ChangeOutcome>
  handleUpdateRaftVoter(request: RequestOf<typeof updateRaftVoter>): Promise<ResponseOf<typeof updateRaftVoter>>
  /**
   * For the leader: raises kraft.version to `level`, or with `isTrial` only checks whether it could. Returns the reason when it
   * is not possible.
   */
  upgradeKRaftVersion(level: number, options: { readonly isTrial: boolean }): string | undefined
  describe(): QuorumReport
}

export interface RaftListener {
  /** The snapshot's records replace the listener's entire state. */
  loadSnapshot(values: readonly Uint8Array[], endOffset: number, epoch: number): void
  /** One committed batch. Control batches have no values and only advance the offset. */
  commit(batch: RaftBatch): void
  /**
   * Called when a leader becomes known, or with undefined when it is lost. If this node is the new leader, the call waits until the first
   * record of its epoch is committed and all earlier ones are delivered. Only then is its state complete enough to act as the controller.
   */
  leaderChanged(leaderId: number | undefined, epoch: number): void
}

export interface QuorumReport {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly voters: readonly QuorumReplicaProgress[]
  readonly observers: readonly QuorumReplicaProgress[]
}

export interface QuorumReplicaProgress {
  readonly replicaId: number
  readonly directoryId: string | undefined
  readonly logEndOffset: number
  readonly lastFetchTimestampMs: number
  readonly lastCaughtUpTimestampMs: number
}
