import type { PartitionLog } from '../storage/partition-log.ts'
import { IsrProposer } from './isr-proposer.ts'
import type { PartitionAssignment, LeadershipPorts } from './partition-types.ts'
import {
  forgetCaughtUp,
  hasReached,
  isReplicaCaughtUp,
  isOfEarlierLife,
  lowWatermarkOf,
  newProgress,
  noteFetch,
  noteStillThere,
  outOfSync,
  replicatedUpTo,
  type FetchSeen,
  type ReplicaProgress,
} from './replica-progress.ts'

/** The leader recovery state (KIP-704) after an unclean election. It lasts until the leader's next AlterPartition request. */
const recovering = 1

/**
 * A broker's state while it leads a partition in one leader epoch. It tracks the progress of the followers, advances the high watermark,
 * and decides who should join or leave the ISR. Such a change is only *proposed*: it takes effect when the controller *commits* it.
 */
export class Leadership {
  /** The log end offset when this leader epoch began. */
  readonly epochStartOffset: number
  #log: PartitionLog
  readonly #brokerId: number
  readonly #ports: LeadershipPorts
  /** Returns the effective `min.insync.replicas`, which can change at any time. */
  readonly #minIsr: () => number
  readonly #wakeWaitingRequests: () => void
  readonly #progressByFollower = new Map<number, ReplicaProgress>()
  readonly #isr: IsrProposer

  constructor(
    log: PartitionLog,
    brokerId: number,
    assignment: PartitionAssignment,
    ports: LeadershipPorts,
    minIsr: () => number,
    wakeWaitingRequests: () => void,
  ) {
    this.#log = log
    this.#brokerId = brokerId
    this.#ports = ports
    this.#minIsr = minIsr
    this.#wakeWaitingRequests = wakeWaitingRequests
    this.epochStartOffset = log.logEndOffset
    this.#isr = new IsrProposer(log, assignment, ports, isCommitted => this.#handleProposalResponse(isCommitted))
    this.#trackReplicas(assignment)
    // Proposing the unchanged ISR tells the controller that the leader has recovered.
    if (assignment.leaderRecoveryState === recovering) this.#isr.propose(assignment.isr)
  }

  /** REPL-18: switches to the new log after the replica has moved to another log directory. */
  replaceLog(log: PartitionLog): void {
    this.#log = log
  }

  get isr(): readonly number[] {
    return this.#isr.committed
  }

  /** Applies the partition's replicas and ISR from the metadata log. The leader epoch must be the same. */
  committed(assignment: PartitionAssignment): void {
    // This state may be known already, because the AlterPartition response arrives before the record in the metadata log.
    const isNewer = assignment.partitionEpoch > this.#isr.partitionEpoch
    if (isNewer) this.#resetRemovedFollowers(assignment.isr)
    this.#isr.applyMetadata(assignment)
    this.#trackReplicas(assignment)
  }

  /** Records a follower's fetch, unless it was sent before that broker restarted. Returns true if the high watermark has moved. */
  followerFetched(brokerId: number, fetch: FetchSeen): boolean {
    const progress = this.#progressByFollower.get(brokerId)
    if (progress === undefined) return false
    const isFromBeforeRestart = isOfEarlierLife(progress, fetch)
    if (isFromBeforeRestart) return false
    noteFetch(progress, fetch)
    this.#expandIsr(progress)
    return this.advanceHighWatermark()
  }

  /**
   * A fast path for the fetch of an in-sync follower that is still at the log end: it records only the time, and returns true. Any other
   * fetch must be passed to `followerFetched`. `replicaEpoch` is the Fetch request's name for the follower's broker epoch.
   */
  tryRecordIdleFetch(
    brokerId: number,
    position: { readonly fetchOffset: number; readonly logStartOffset: number },
    follower: { readonly replicaEpoch: number; readonly nowMs: number },
  ): boolean {
    const progress = this.#progressByFollower.get(brokerId)
    if (progress === undefined) return false
    const isSameAsLastFetch =
      progress.logEndOffset === position.fetchOffset &&
      progress.logStartOffset === position.logStartOffset &&
      progress.brokerEpoch === follower.replicaEpoch
    const isAtLogEnd = position.fetchOffset === this.#log.logEndOffset
    const isInStableIsr = !this.#isr.hasPendingProposal && this.#isr.committed.includes(brokerId)
    if (!isSameAsLastFetch || !isAtLogEnd || !isInStableIsr) return false
    noteStillThere(progress, follower.nowMs)
    return true
  }

  /** The followers' progress in this epoch. */
  followers(): Iterable<Readonly<ReplicaProgress>> {
    return this.#progressByFollower.values()
  }

  /**
   * REPL-07: moves the high watermark to the lowest log end among the *maximal* ISR (the committed and the proposed members), and
   * the followers that are about to join it. Returns true if it has moved. It never moves while the ISR is below `min.insync.replicas`.
   */
  advanceHighWatermark(): boolean {
    if (this.#isr.committed.length < this.#minIsr()) return false
    const logEndOffset = this.#log.logEndOffset
    if (this.#log.highWatermark >= logEndOffset) return false
    const nowMs = this.#ports.clock.monotonicMs()
    const replicatedOffset = replicatedUpTo(
      logEndOffset,
      this.#isr.maximal,
      this.#progressByFollower,
      progress => isReplicaCaughtUp(progress, logEndOffset, nowMs, this.#ports.replicaLagTimeMaxMs) && this.#isEligible(progress),
    )
    if (replicatedOffset <= this.#log.highWatermark) return false
    return this.#log.advanceHighWatermark(replicatedOffset)
  }

  /** REPL-09: returns the smallest log start offset of all live replicas. */
  lowWatermark(): number {
    return lowWatermarkOf(this.#log.logStartOffset, this.#progressByFollower, brokerId => this.#ports.brokers.isAlive(brokerId))
  }

  /** REPL-03: proposes an ISR without the followers that have fallen behind. */
  shrink(): void {
    if (this.#isr.hasPendingProposal) return
    const laggingIds = outOfSync(this.#isr.committed, this.#progressByFollower, {
      brokerId: this.#brokerId,
      logEndOffset: this.#log.logEndOffset,
      nowMs: this.#ports.clock.monotonicMs(),
      lagMaxMs: this.#ports.replicaLagTimeMaxMs,
    })
    if (laggingIds.length > 0) this.#isr.propose(this.#isr.committed.filter(brokerId => !laggingIds.includes(brokerId)))
  }

  /** Ends the leadership. The response to a pending proposal, and any later ISR from the metadata log, is ignored. */
  end(): void {
    this.#isr.end()
  }

  /** A follower that the controller has removed from the ISR no longer counts as caught up, so the high watermark won't wait for it. */
  #resetRemovedFollowers(newIsr: readonly number[]): void {
    for (const brokerId of this.#isr.committed) {
      const progress = this.#progressByFollower.get(brokerId)
      if (progress !== undefined && !newIsr.includes(brokerId)) forgetCaughtUp(progress)
    }
  }

  /** Starts to track the followers that the assignment adds, and drops those that it no longer has. */
  #trackReplicas(assignment: PartitionAssignment): void {
    const nowMs = this.#ports.clock.monotonicMs()
    for (const brokerId of assignment.replicas) {
      if (brokerId === this.#brokerId || this.#progressByFollower.has(brokerId)) continue
      this.#progressByFollower.set(brokerId, newProgress(brokerId, assignment.isr.includes(brokerId), nowMs))
    }
    for (const brokerId of this.#progressByFollower.keys()) {
      if (!assignment.replicas.includes(brokerId)) this.#progressByFollower.delete(brokerId)
    }
  }

  /** REPL-04: proposes an ISR with this follower, if its log reaches both the high watermark and the start of this leader epoch. */
  #expandIsr(progress: ReplicaProgress): void {
    if (this.#isr.hasPendingProposal || this.#isr.committed.includes(progress.brokerId)) return
    if (!hasReached(progress, this.#log.highWatermark, this.epochStartOffset) || !this.#isEligible(progress)) return
    this.#isr.propose([...this.#isr.committed, progress.brokerId])
  }

  /**
   * A follower may join the ISR if its broker is active, and its last fetch had the broker's current epoch or none (-1).
   * `activeEpochOf` returns -1 for a broker that is unregistered, fenced or shutting down.
   */
  #isEligible(progress: ReplicaProgress): boolean {
    const activeEpoch = this.#ports.brokers.activeEpochOf(progress.brokerId)
    return activeEpoch >= 0 && (progress.brokerEpoch === -1 || progress.brokerEpoch === activeEpoch)
  }

  #handleProposalResponse(isCommitted: boolean): void {
    const hasHighWatermarkMoved = this.advanceHighWatermark()
    // The outcome of a waiting acks=all request also depends on the size of the ISR.
    if (hasHighWatermarkMoved || isCommitted) this.#wakeWaitingRequests()
  }
}
