// Changes the ISR of a partition for its leader (REPL-05). The leader cannot change the ISR itself: it *proposes* a new one with an
// AlterPartition request, and the controller *commits* it. At most one proposal is pending at a time.
// Example: the committed ISR is [1, 2], and the leader proposes [1, 2, 3]. Until the controller responds, `committed` is still [1, 2].
import type { CancelTimer } from '../../kafka/env/clock.ts'
import { commitIsr, maximalIsr, propose, settle, type IsrState } from './isr-change.ts'
import type { LeadershipPorts, PartitionAssignment } from './partition-types.ts'
import type { IsrChange, IsrChangeResult } from './ports.ts'

const retryDelayMs = 500
/** The leader recovery state (KIP-704) that every proposal reports. */
const recovered = 0

interface PartitionName {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

/** Holds the ISR of one partition during one leader epoch. */
export class IsrProposer {
  readonly #name: PartitionName
  readonly #leaderEpoch: number
  readonly #ports: LeadershipPorts
  readonly #onResponse: (isCommitted: boolean) => void
  #state: IsrState
  #cancelRetry: CancelTimer | undefined
  #hasEnded = false

  /** `onResponse` is called after each AlterPartition response, unless the request is going to be retried. */
  constructor(
    { topic, topicId, partition }: PartitionName,
    assignment: PartitionAssignment,
    ports: LeadershipPorts,
    onResponse: (isCommitted: boolean) => void,
  ) {
    this.#name = { topic, topicId, partition }
    this.#leaderEpoch = assignment.leaderEpoch
    this.#ports = ports
    this.#onResponse = onResponse
    this.#state = { committed: assignment.isr, partitionEpoch: assignment.partitionEpoch, proposed: undefined }
  }

  get committed(): readonly number[] {
    return this.#state.committed
  }
  /** The union of the committed and the proposed ISR. */
  get maximal(): readonly number[] {
    return maximalIsr(this.#state)
  }
  /** The version of the committed ISR. The controller raises it with every change to the partition. */
  get partitionEpoch(): number {
    return this.#state.partitionEpoch
  }
  get hasPendingProposal(): boolean {
    return this.#state.proposed !== undefined
  }

  /** Takes the ISR from the metadata log, if its partition epoch is newer. That also ends a pending proposal. */
  applyMetadata({ isr, partitionEpoch }: PartitionAssignment): void {
    this.#state = commitIsr(this.#state, isr, partitionEpoch)
  }

  /**
   * Sends a proposal. It includes the current epoch of each broker (KIP-903), so that the controller can reject it if one of them has
   * restarted meanwhile, and may have lost records.
   */
  propose(isr: readonly number[]): void {
    this.#state = propose(this.#state, isr)
    this.#sendAlterPartition({
      topicId: this.#name.topicId,
      partition: this.#name.partition,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#state.partitionEpoch,
      newIsr: isr.map(brokerId => ({ brokerId, brokerEpoch: this.#ports.brokers.activeEpochOf(brokerId) })),
      leaderRecoveryState: recovered,
    })
  }

  /** From now on, the response to a pending proposal is ignored. So is the metadata log, which never has a higher partition epoch. */
  end(): void {
    this.#hasEnded = true
    this.#cancelRetry?.()
    this.#state = { ...this.#state, proposed: undefined, partitionEpoch: Number.MAX_SAFE_INTEGER }
  }

  #sendAlterPartition(change: IsrChange): void {
    void this.#ports.isrChannel
      .alterIsr(change)
      .catch((error: unknown): IsrChangeResult => ({ ok: false, error: String(error), retriable: true }))
      .then(result => this.#handleResponse(change, result))
  }

  #handleResponse(change: IsrChange, result: IsrChangeResult): void {
    if (this.#hasEnded) return
    const { state, retry: shouldRetry } = settle(this.#state, change.partitionEpoch, result)
    this.#state = state
    const { topic, partition } = this.#name
    const isr = change.newIsr.map(member => member.brokerId).join(',')
    this.#ports.logger.write('info', 'isr.changed', { topic, partition, isr, result: result.ok ? 'committed' : result.error })
    if (shouldRetry) this.#cancelRetry = this.#ports.timers.after(retryDelayMs, () => this.#retryIfStillPending(change))
    else this.#onResponse(result.ok)
  }

  #retryIfStillPending(change: IsrChange): void {
    if (this.hasPendingProposal && this.#state.partitionEpoch === change.partitionEpoch) this.#sendAlterPartition(change)
  }
}
