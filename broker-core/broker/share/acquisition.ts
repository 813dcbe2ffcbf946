// Chooses and locks the records that one ShareFetch gets from one partition (KIP-932). The `Ledger` tracks the partition's in-flight
// records, from its start offset to its end offset, as "runs": ranges of offsets with the same state and delivery count.
// A fetch first takes the runs that are available again, and then "new" records, which lie at or after the ledger's end offset.
import {
  batchBaseOffset,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  batchRecordCount,
} from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import type { AbortedRange } from '../storage/partition-log.ts'
import type { Ledger } from './ledger.ts'
import { type Lock, type OffsetRange, type Run, sizeOf } from './runs.ts'

/** What one fetch may still take. */
export interface Wanted {
  readonly records: number
  readonly bytes: number
  /** The first batch of a response may be larger than `bytes`. */
  readonly atLeastOneBatch: boolean
  /** True in the acquire mode `record_limit`, which never exceeds `records`. Otherwise whole batches are acquired (SH-16). */
  readonly isStrict: boolean
  /** The request's `BatchSize`. Unless `isStrict` is set, a range of acquired records stops growing once it has this many. */
  readonly batchSize: number
}

export interface AcquisitionLimits {
  readonly deliveryCountLimit: number
  /** No new records are acquired while this many offsets are in flight. */
  readonly recordLocksMax: number
}

interface AcquiredRange {
  readonly firstOffset: number
  lastOffset: number
  readonly deliveryCount: number
}

/** Returns the first offset at or after `from` that can be acquired, or Infinity if the lock limit allows none (SH-15). */
export function nextAcquirable(ledger: Ledger, { recordLocksMax }: AcquisitionLimits, from: number): number {
  const available = ledger.availableFrom(from)
  if (available !== undefined) return Math.max(available.firstOffset, from)
  const inFlightCount = ledger.endOffset - ledger.startOffset
  return inFlightCount < recordLocksMax ? ledger.endOffset : Number.POSITIVE_INFINITY
}

/** Collects the records of one fetch, and locks them in the ledger. The caller reads the log at `nextOffset` and calls `offer`. */
export class Acquisition {
  readonly lock: Lock
  /** The batches that contain acquired records, as views of the offered bytes. */
  readonly chunks: Uint8Array[] = []
  readonly ranges: AcquiredRange[] = []
  sizeBytes = 0
  recordCount = 0
  readonly #ledger: Ledger
  readonly #limits: AcquisitionLimits
  readonly #request: Wanted
  /** The offset after the last acquired record. */
  #cursor = 0
  #isFull = false
  /** If this fetch redelivers records that keep failing, it ends before this offset (SH-18). */
  #throttledEndOffset = Number.POSITIVE_INFINITY
  /** The range to which further new records are added. An in-flight batch is a range of records that were first acquired together. */
  #inFlightBatch: { readonly firstOffset: number; lastOffset: number } | undefined

  constructor(ledger: Ledger, limits: AcquisitionLimits, request: Wanted, memberId: string) {
    this.#ledger = ledger
    this.#limits = limits
    this.#request = request
    // The lock's timeout starts only when the records are sent to the member.
    this.lock = { memberId, sinceMs: 0, endMs: Number.POSITIVE_INFINITY }
  }

  /** The offset to read next, or Infinity if the fetch can acquire nothing more. */
  get nextOffset(): number {
    if (this.#isFull) return Number.POSITIVE_INFINITY
    const offset = nextAcquirable(this.#ledger, this.#limits, this.#cursor)
    return offset < this.#throttledEndOffset ? offset : Number.POSITIVE_INFINITY
  }

  /** How many records could be acquired from `nextOffset` on. The caller chooses the size of a read by it. */
  get recordsLeft(): number {
    const available = this.#ledger.availableFrom(this.#cursor)
    const recordsLeft = this.#request.records - this.recordCount
    return Math.min(recordsLeft, available === undefined ? this.#countFreeLocks() : sizeOf(available))
  }

  /** Acquires records from `chunk`, which consists of the next whole batches of the log. Only their headers are read. */
  offer(chunk: Uint8Array, aborted: readonly AbortedRange[]): void {
    // Consecutive batches that are kept become one view, which begins at `keptStart`. `batchEnd` returns -1 if no whole batch is left.
    let keptStart = 0
    let at = 0
    for (let end = batchEnd(chunk, 0); end !== -1 && !this.#isFull; end = batchEnd(chunk, at)) {
      const isKept = this.#offerBatch(chunk, at, end - at, aborted)
      if (isKept) this.sizeBytes += end - at
      else {
        if (keptStart < at) this.chunks.push(chunk.subarray(keptStart, at))
        keptStart = end
      }
      at = end
    }
    if (keptStart < at) this.chunks.push(chunk.subarray(keptStart, at))
  }

  /** Acquires records from the batch at position `at`. Returns whether it got any, in which case the batch has to be sent. */
  #offerBatch(bytes: Uint8Array, at: number, sizeBytes: number, aborted: readonly AbortedRange[]): boolean {
    const baseOffset = batchBaseOffset(bytes, at)
    const lastOffset = batchLastOffset(bytes, at)
    const hasNoDeliverableRecords = batchRecordCount(bytes, at) === 0 || isAborted(bytes, at, aborted)
    // Archive the offsets that will never be delivered: any before the batch, which compaction has removed, and an empty or aborted batch.
    const undeliverable = { firstOffset: this.nextOffset, lastOffset: hasNoDeliverableRecords ? lastOffset : baseOffset - 1 }
    if (undeliverable.firstOffset <= undeliverable.lastOffset) this.#ledger.skip(undeliverable)
    if (this.nextOffset > lastOffset) return false
    const mayExceedBytes = this.sizeBytes === 0 && this.#request.atLeastOneBatch
    this.#isFull = !mayExceedBytes && this.sizeBytes + sizeBytes > this.#request.bytes
    const countBefore = this.recordCount
    // Each call advances `nextOffset`, which is Infinity once the fetch is full.
    for (let offset = this.nextOffset; offset <= lastOffset; offset = this.nextOffset)
      this.#acquireRange(offset, { firstOffset: baseOffset, lastOffset })
    this.#isFull ||= this.recordCount >= this.#request.records
    return this.recordCount > countBefore
  }

  /** Acquires consecutive records of a batch: from an available run, or else new ones. Marks the fetch as full if it may take none. */
  #acquireRange(firstOffset: number, batch: OffsetRange): void {
    const run = firstOffset < this.#ledger.endOffset ? this.#ledger.availableFrom(firstOffset) : undefined
    const count = run === undefined ? this.#countNewToAcquire() : this.#countToRedeliver(run, firstOffset)
    if (count > 0) {
      const lastOffset = Math.min(firstOffset + count - 1, batch.lastOffset, run?.lastOffset ?? batch.lastOffset)
      if (run === undefined) this.#trackInFlightBatch(firstOffset, batch.lastOffset)
      this.#addAcquiredRange({ firstOffset, lastOffset }, (run?.deliveryCount ?? 0) + 1)
      this.#ledger.acquire({ firstOffset, lastOffset }, this.lock)
    } else this.#isFull = true
  }

  /** Infinity stands for the whole rest of the batch. */
  #countNewToAcquire(): number {
    return this.#request.isStrict
      ? Math.min(this.#request.records - this.recordCount, this.#countFreeLocks())
      : Number.POSITIVE_INFINITY
  }

  /**
   * Returns how many records of an available run may be delivered again. To isolate a poison record, a run that has used up half of its
   * deliveries is "suspect", and gets a fetch of its own (SH-18). That fetch takes half of the run's in-flight batch, after the next
   * failure a quarter, and so on. The last delivery has a single record. This sets `#throttledEndOffset` accordingly.
   */
  #countToRedeliver(run: Readonly<Run>, firstOffset: number): number {
    const { deliveryCountLimit } = this.#limits
    const recordsLeft = this.#request.isStrict ? this.#request.records - this.recordCount : Number.POSITIVE_INFINITY
    const suspectDeliveryCount = Math.max(2, Math.ceil(deliveryCountLimit / 2))
    const isSuspect = run.deliveryCount >= suspectDeliveryCount
    const isAlreadyThrottled = this.#throttledEndOffset !== Number.POSITIVE_INFINITY
    if (isSuspect && !isAlreadyThrottled) {
      if (this.recordCount > 0) return 0
      const batch = this.#ledger.findInFlightBatch(firstOffset) ?? run
      const isLastDelivery = run.deliveryCount >= deliveryCountLimit - 1
      const halvings = run.deliveryCount - suspectDeliveryCount + 1
      const count = isLastDelivery ? 1 : Math.max(1, sizeOf(batch) >> halvings)
      this.#throttledEndOffset = Math.min(firstOffset + count, run.lastOffset + 1, batch.lastOffset + 1)
    }
    return Math.min(recordsLeft, this.#throttledEndOffset - firstOffset)
  }

  /** Extends the current in-flight batch, or starts one. It reaches to the end of the log's batch, even if only a part is acquired. */
  #trackInFlightBatch(firstOffset: number, lastOffset: number): void {
    if (this.#inFlightBatch !== undefined && this.#mayExtend(this.#inFlightBatch)) this.#inFlightBatch.lastOffset = lastOffset
    else {
      this.#inFlightBatch = { firstOffset, lastOffset }
      this.#ledger.addInFlightBatch(this.#inFlightBatch)
    }
  }

  #mayExtend(range: OffsetRange): boolean {
    return this.#request.isStrict || sizeOf(range) < this.#request.batchSize
  }

  #countFreeLocks(): number {
    return this.#limits.recordLocksMax - (this.#ledger.endOffset - this.#ledger.startOffset)
  }

  #addAcquiredRange(range: OffsetRange, deliveryCount: number): void {
    const { firstOffset, lastOffset } = range
    const last = this.ranges.at(-1)
    const isContinuation = last?.deliveryCount === deliveryCount && last.lastOffset + 1 === firstOffset
    if (isContinuation && this.#mayExtend(last)) last.lastOffset = lastOffset
    else this.ranges.push({ firstOffset, lastOffset, deliveryCount })
    this.recordCount += sizeOf(range)
    this.#cursor = lastOffset + 1
  }
}

/** Whether a batch has records of an aborted transaction. False for the abort marker, which is delivered as in Kafka (SH-06). */
function isAborted(bytes: Uint8Array, at: number, aborted: readonly AbortedRange[]): boolean {
  if (aborted.length === 0 || !batchIsTransactional(bytes, at) || batchIsControl(bytes, at)) return false
  const producerId = batchProducerId(bytes, at)
  const offset = batchBaseOffset(bytes, at)
  return aborted.some(it => it.producerId === producerId && it.firstOffset <= offset && offset <= it.lastOffset)
}
