import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { PartitionLog } from '../storage/partition-log.ts'
import { commitIsr, maximalIsr, propose, settle, type IsrState } from './isr-change.ts'
import type { PartitionAssignment, LeadershipPorts } from './partition-types.ts'
import type { IsrChange } from './ports.ts'
import {
  forgetCaughtUp,
  hasReached,
  isCaughtUp,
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

const retryDelayMs = 500

/** The leader recovery state (KIP-704). A partition is `recovering` after an unclean election, until its leader reports otherwise. */
const recovered = 0
const recovering = 1

/**
 * A broker's state while it leads a partition in one leader epoch: the progress of its followers, and the ISR. The leader does not change
 * the ISR itself. It *proposes* a change to the controller with AlterPartition, one at a time, and the controller *commits* it.
 */
export class Leadership {
  /** The log end offset when this leader epoch began. */
  readonly epochStartOffset: number
  #log: PartitionLog
  readonly #brokerId: number
  readonly #topicId: string
  readonly #leaderEpoch: number
  readonly #ports: LeadershipPorts
  readonly #minIsr: () => number
  readonly #onWatermarkMoved: () => void
  readonly #progressByFollower: Map<number, ReplicaProgress>
  #isr: IsrState
  #recoveryState: 0 | 1
  #cancelRetry: CancelTimer | undefined
  #hasEnded = false

  constructor(
    log: PartitionLog,
    brokerId: number,
    assignment: PartitionAssignment,
    ports: LeadershipPorts,
    minIsr: () => number,
    onWatermarkMoved: () => void,
  ) {
    this.#log = log
    this.#brokerId = brokerId
    this.#topicId = log.topicId
    this.#leaderEpoch = assignment.leaderEpoch
    this.#ports = ports
    this.#minIsr = minIsr
    this.#onWatermarkMoved = onWatermarkMoved
    this.epochStartOffset = log.logEndOffset
    this.#isr = { committed: assignment.isr, partitionEpoch: assignment.partitionEpoch, proposed: undefined }
    this.#recoveryState = assignment.leaderRecoveryState
    this.#progressByFollower = new Map()
    this.#trackReplicas(assignment)
    // Proposing the unchanged ISR tells the controller that the leader has recovered.
    if (this.#recoveryState === recovering) this.#propose(assignment.isr)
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
    this.#isr = commitIsr(this.#isr, assignment.isr, assignment.partitionEpoch)
    this.#recoveryState = assignment.leaderRecoveryState
    this.#trackReplicas(assignment)
  }

  /** Records a follower's fetch, unless it was sent before that broker restarted. Returns true if the high watermark has moved. */
  followerFetched(brokerId: number, fetch: FetchSeen): boolean {
    const progress = this.#progressByFollower.get(brokerId)
    if (progress === undefined || isOfEarlierLife(progress, fetch)) return false
    noteFetch(progress, fetch)
    this.#expandIsr(progress)
    return this.advanceHighWatermark()
  }

  /** A fast path for an in-sync follower that is still at the log end: it records only the time. Returns false for any other fetch. */
  tryRecordIdleFetch(
    brokerId: number,
    position: { readonly fetchOffset: number; readonly logStartOffset: number },
    follower: { readonly replicaEpoch: number; readonly nowMs: number },
  ): boolean {
    const progress = this.#progressByFollower.get(brokerId)
    const isIdleAtLogEnd =
      progress !== undefined &&
      progress.logEndOffset === position.fetchOffset &&
      progress.logStartOffset === position.logStartOffset &&
      progress.brokerEpoch === follower.replicaEpoch &&
      position.fetchOffset === this.#log.logEndOffset &&
      this.#isr.proposed === undefined &&
      this.#isr.committed.includes(brokerId)
    if (isIdleAtLogEnd) noteStillThere(progress, follower.nowMs)
    return isIdleAtLogEnd
  }

  /** The followers' progress in this epoch. */
  followers(): Iterable<Readonly<ReplicaProgress>> {
    return this.#progressByFollower.values()
  }

  /**
   * REPL-07: moves the high watermark to the lowest log end among the committed ISR, the proposed ISR, and the followers that are about
   * to join. Returns true if it has moved.
   */
  advanceHighWatermark(): boolean {
    if (this.#isr.committed.length < this.#minIsr()) return false
    const logEndOffset = this.#log.logEndOffset
    if (this.#log.highWatermark >= logEndOffset) return false
    const nowMs = this.#ports.clock.monotonicMs()
    const replicatedOffset = replicatedUpTo(
      logEndOffset,
      maximalIsr(this.#isr),
      this.#progressByFollower,
      progress => isCaughtUp(progress, logEndOffset, nowMs, this.#ports.replicaLagTimeMaxMs) && this.#isEligible(progress),
    )
    return replicatedOffset > this.#log.highWatermark && this.#log.advanceHighWatermark(replicatedOffset)
  }

  lowWatermark(): number {
    return lowWatermarkOf(this.#log.logStartOffset, this.#progressByFollower, brokerId => this.#ports.brokers.isAlive(brokerId))
  }

  /** REPL-03: proposes an ISR without the followers that have fallen behind. */
  shrink(): void {
    if (this.#isr.proposed !== undefined) return
    const laggingIds = outOfSync(this.#isr.committed, this.#progressByFollower, {
      brokerId: this.#brokerId,
      logEndOffset: this.#log.logEndOffset,
      nowMs: this.#ports.clock.monotonicMs(),
      lagMaxMs: this.#ports.replicaLagTimeMaxMs,
    })
    if (laggingIds.length > 0) this.#propose(this.#isr.committed.filter(brokerId => !laggingIds.includes(brokerId)))
  }

  /** Ends the leadership. The response to a pending proposal, and any later ISR from the metadata log, is ignored. */
  end(): void {
    this.#hasEnded = true
    this.#cancelRetry?.()
    this.#isr = { ...this.#isr, proposed: undefined, partitionEpoch: Number.MAX_SAFE_INTEGER }
  }

  /** A follower that the controller has removed from the ISR no longer counts as caught up, so the high watermark won't wait for it. */
  #resetRemovedFollowers(newIsr: readonly number[]): void {
    for (const brokerId of this.#isr.committed) {
      const progress = this.#progressByFollower.get(brokerId)
      if (progress !== undefined && !newIsr.includes(brokerId)) forgetCaughtUp(progress)
    }
  }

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

  /** REPL-04: proposes an ISR with this follower, if it has caught up. */
  #expandIsr(progress: ReplicaProgress): void {
    if (this.#isr.proposed !== undefined || this.#isr.committed.includes(progress.brokerId)) return
    if (!hasReached(progress, this.#log.highWatermark, this.epochStartOffset) || !this.#isEligible(progress)) return
    this.#propose([...this.#isr.committed, progress.brokerId])
  }

  /**
   * A follower may join the ISR if its broker is active, and its last fetch had the broker's current epoch or none (-1).
   * `activeEpochOf` returns -1 for a broker that is unregistered, fenced or shutting down.
   */
  #isEligible(progress: ReplicaProgress): boolean {
    const activeEpoch = this.#ports.brokers.activeEpochOf(progress.brokerId)
    return activeEpoch >= 0 && (progress.brokerEpoch === -1 || progress.brokerEpoch === activeEpoch)
  }

  /**
   * KIP-903: a proposal includes the current epoch of each broker. The controller rejects it if one of them has restarted meanwhile,
   * because that broker may have lost records.
   */
  #propose(isr: readonly number[]): void {
    this.#isr = propose(this.#isr, isr)
    this.#sendAlterPartition({
      topicId: this.#topicId,
      partition: this.#log.partition,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#isr.partitionEpoch,
      newIsr: isr.map(brokerId => ({ brokerId, brokerEpoch: this.#ports.brokers.activeEpochOf(brokerId) })),
      leaderRecoveryState: recovered,
    })
  }

  #sendAlterPartition(change: IsrChange): void {
    const { isrChannel, logger, timers } = this.#ports
    const isr = change.newIsr.map(member => member.brokerId).join(',')
    const fields = { topic: this.#log.topic, partition: this.#log.partition, isr }
    void isrChannel
      .alterIsr(change)
      .catch((error: unknown) => ({ ok: false as const, error: String(error), retriable: true }))
      .then(result => {
        if (this.#hasEnded) return
        const settled = settle(this.#isr, change.partitionEpoch, result)
        this.#isr = settled.state
        logger.write('info', 'isr.changed', { ...fields, result: result.ok ? 'committed' : result.error })
        if (settled.retry) this.#cancelRetry = timers.after(retryDelayMs, () => this.#retryIfStillProposed(change))
        else if (this.advanceHighWatermark()) this.#onWatermarkMoved()
        // Waiting requests are also woken up if only the ISR has changed, because their outcome depends on its size.
        else if (result.ok) this.#onWatermarkMoved()
      })
  }

  #retryIfStillProposed(change: IsrChange): void {
    if (this.#isr.proposed !== undefined && this.#isr.partitionEpoch === change.partitionEpoch) this.#sendAlterPartition(change)
  }
}
