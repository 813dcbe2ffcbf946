import { assert } from '../../kafka/base/assert.ts'
import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import type { OffsetAndEpoch, RaftLog } from './ports.ts'
import type { RaftListener } from './raft-node.ts'

/** About this many bytes of committed records are delivered at once. The rest follows in a later turn of the event loop. */
const deliveryBytesMax = 1024 * 1024
/** Added for each batch, so that batches without values also count towards that limit. */
const batchOverheadBytes = 64

/** A caller of `whenDelivered`, which is waiting for the record that this node appended as the leader of `epoch`. */
interface Waiter {
  readonly offset: number
  readonly epoch: number
  readonly resolve: (committed: boolean) => void
}

/** The quorum's current leader, as far as this node knows. */
interface Leadership {
  readonly leaderId: number | undefined
  readonly epoch: number
  /** Offset of the first record of its epoch, if this node is the leader. */
  readonly ownEpochStartOffset: number | undefined
}

/**
 * Passes the committed records of the metadata quorum's Raft log, and changes of its leader, to the listeners in order. It also lets the
 * leader wait until a record that it has appended is committed and delivered.
 */
export class RaftDelivery {
  readonly #log: RaftLog
  readonly #timers: Timers
  readonly #leadership: () => Leadership
  readonly #listeners: RaftListener[] = []
  #waiters: Waiter[] = []
  #highWatermark = 0
  /** The offset of the next record to deliver. */
  #delivered = 0
  #isDelivering = false
  #isStopped = false
  #announced: { readonly leaderId: number | undefined; readonly epoch: number } = { leaderId: undefined, epoch: -1 }
  #cancelNextDelivery: CancelTimer = () => {}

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

  /** Raises the high watermark and delivers the newly committed records. A lower value is ignored. */
  advance(to: number): void {
    if (to <= this.#highWatermark) return
    this.#highWatermark = to
    this.#log.advanceHighWatermark(to)
    this.#deliver()
  }

  /** Called when the log has come to start at the snapshot `id`. Passes the snapshot's content to the listeners. */
  snapshotLoaded(id: OffsetAndEpoch): void {
    assert(id.endOffset >= this.#delivered, `raft: snapshot ${id.endOffset} is older than what was delivered, ${this.#delivered}`)
    this.#highWatermark = Math.max(this.#highWatermark, id.endOffset)
    this.#delivered = id.endOffset
    this.#log.advanceHighWatermark(this.#highWatermark)
    const values = this.#log.readSnapshotValues(id)
    for (const listener of this.#listeners) listener.loadSnapshot(values, id.endOffset, id.epoch)
  }

  /** For the leader of `epoch`: resolves to true once `offset` is delivered, or to false if the node stops leading before that. */
  whenDelivered(offset: number, epoch: number): Promise<boolean> {
    if (this.#delivered > offset) return Promise.resolve(true)
    return new Promise(resolve => this.#waiters.push({ offset, epoch, resolve }))
  }

  /** Resolves the waiters of all other epochs with false. `epoch` is the one in which this node leads; undefined fails all waiters. */
  failWaitersOfOtherEpochs(epoch: number | undefined): void {
    const lost = this.#waiters.filter(waiter => waiter.epoch !== epoch)
    this.#waiters = this.#waiters.filter(waiter => waiter.epoch === epoch)
    for (const waiter of lost) waiter.resolve(false)
  }

  /**
   * Tells the listeners about a new leader or epoch. This node is announced as the leader only after the first record of its epoch has
   * been delivered, because only then do the listeners have everything that earlier leaders committed.
   */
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
    this.#cancelNextDelivery()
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
        bytes += batchOverheadBytes
        this.#delivered = batch.lastOffset + 1
      }
    }
    this.#isDelivering = false
    const due = this.#waiters.filter(waiter => waiter.offset < this.#delivered)
    this.#waiters = this.#waiters.filter(waiter => waiter.offset >= this.#delivered)
    for (const waiter of due) waiter.resolve(true)
    this.announce()
    if (this.#delivered < this.#highWatermark) {
      this.#cancelNextDelivery()
      this.#cancelNextDelivery = this.#timers.soon(() => this.#deliver())
    }
  }
}
