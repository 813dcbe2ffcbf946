import { assert } from '../../kafka/base/assert.ts'
import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import type { OffsetAndEpoch, RaftLog } from './ports.ts'
import type { RaftListener } from './raft-node.ts'

/** Bytes of committed records that are delivered at once; more follows in a later turn of the event loop. */
const deliveryBytesMax = 1024 * 1024

interface Waiter {
  readonly offset: number
  readonly epoch: number
  readonly resolve: (committed: boolean) => void
}

/** The leader as this node may announce it. */
interface Leadership {
  readonly leaderId: number | undefined
  readonly epoch: number
  /** Offset of the first record of its epoch, if this node is the leader. */
  readonly ownEpochStartOffset: number | undefined
}

/**
 * Delivers committed records and changes of the leader to the listeners, in order, and then resolves the waits for single
 * records.
 */
export class RaftDelivery {
  readonly #log: RaftLog
  readonly #timers: Timers
  readonly #leadership: () => Leadership
  readonly #listeners: RaftListener[] = []
  #waiters: Waiter[] = []
  #highWatermark = 0
  #delivered = 0
  #isDelivering = false
  #isStopped = false
  #announced: { readonly leaderId: number | undefined; readonly epoch: number } = { leaderId: undefined, epoch: -1 }
  #cancelRest: CancelTimer = () => {}

  constructor(log: RaftLog, timers: Timers, leadership: () => Leadership) {
    this.#log = log
    this.#timers = timers
    this.#leadership = leadership
  }

  get highWatermark(): number {
    return this.#highWatermark
  }

  subscribe(listener: RaftListener): void {
    this.#listeners.push(listener)
  }

  /** The high watermark never moves back. */
  advance(to: number): void {
    if (to <= this.#highWatermark) return
    this.#highWatermark = to
    this.#log.advanceHighWatermark(to)
    this.#deliver()
  }

  /** The snapshot `id` is now the start of the log. */
  snapshotLoaded(id: OffsetAndEpoch): void {
    assert(id.endOffset >= this.#delivered, `raft: snapshot ${id.endOffset} is older than what was delivered, ${this.#delivered}`)
    this.#highWatermark = Math.max(this.#highWatermark, id.endOffset)
    this.#delivered = id.endOffset
    this.#log.advanceHighWatermark(this.#highWatermark)
    const values = this.#log.readSnapshotValues(id)
    for (const listener of this.#listeners) listener.loadSnapshot(values, id.endOffset, id.epoch)
  }

  /** For the leader of `epoch`: true once `offset` is delivered, false when `lose` came first. */
  whenDelivered(offset: number, epoch: number): Promise<boolean> {
    if (this.#delivered > offset) return Promise.resolve(true)
    return new Promise(resolve => this.#waiters.push({ offset, epoch, resolve }))
  }

  /** Ends the waits for records of any epoch other than `epoch`: they are lost. */
  failWaitersOfOtherEpochs(epoch: number | undefined): void {
    const lost = this.#waiters.filter(waiter => waiter.epoch !== epoch)
    this.#waiters = this.#waiters.filter(waiter => waiter.epoch === epoch)
    for (const waiter of lost) waiter.resolve(false)
  }

  /** Announces this node's own leadership only after the first record of its epoch was delivered. */
  announce(): void {
    const { leaderId, epoch, ownEpochStartOffset } = this.#leadership()
    const isReady = ownEpochStartOffset === undefined || this.#delivered > ownEpochStartOffset
    const announcedId = isReady ? leaderId : undefined
    if (this.#announced.leaderId === announcedId && this.#announced.epoch === epoch) return
    this.#announced = { leaderId: announcedId, epoch }
    for (const listener of this.#listeners) listener.leaderChanged(announcedId, epoch)
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelRest()
    this.failWaitersOfOtherEpochs(undefined)
  }

  /** Delivers committed batches in order, a limited number per turn of the event loop; then resolves the waits for them. */
  #deliver(): void {
    if (this.#isDelivering || this.#isStopped) return
    this.#isDelivering = true
    let bytes = 0
    while (this.#delivered < this.#highWatermark && bytes < deliveryBytesMax) {
      for (const batch of this.#log.readBatches(this.#delivered, this.#highWatermark, deliveryBytesMax)) {
        for (const listener of this.#listeners) listener.commit(batch)
        for (const value of batch.values) bytes += value.length
        bytes += 64
        this.#delivered = batch.lastOffset + 1
      }
    }
    this.#isDelivering = false
    const due = this.#waiters.filter(waiter => waiter.offset < this.#delivered)
    this.#waiters = this.#waiters.filter(waiter => waiter.offset >= this.#delivered)
    for (const waiter of due) waiter.resolve(true)
    this.announce()
    if (this.#delivered < this.#highWatermark) {
      this.#cancelRest()
      this.#cancelRest = this.#timers.soon(() => this.#deliver())
    }
  }
}
