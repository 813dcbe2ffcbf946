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
import { findIsolationEndOffset, isSuspectedPoison } from './poison-isolation.ts'
import { type Lock, type InclusiveOffsetRange, type StateRun, countOffsetsInRange } from './runs.ts'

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
  /** The response's `AcquiredRecords`. */
  readonly ranges: AcquiredRange[] = []
  sizeBytes = 0
  recordCount = 0
  readonly #ledger: Ledger
  readonly #limits: AcquisitionLimits
  readonly #request: Wanted
  /** The offset after the last acquired record. */
  #cursor = 0
  #isFull = false
  /** To isolate a poison record, a fetch that redelivers records that keep failing ends before this offset (SH-18). Otherwise Infinity. */
  #isolationEndOffset = Number.POSITIVE_INFINITY
  /**
   * An *in-flight batch* is a range of records that were first acquired together, and may span several batches of the log. This is the
   * one to which further new records are added.
   */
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
    return offset < this.#isolationEndOffset ? offset : Number.POSITIVE_INFINITY
  }

  /** How many records could be acquired from `nextOffset` on. The caller chooses the size of a read by it. */
  get recordsLeft(): number {
    const available = this.#ledger.availableFrom(this.#cursor)
    const recordsLeft = this.#request.records - this.recordCount
    return Math.min(recordsLeft, available === undefined ? this.#countFreeLocks() : countOffsetsInRange(available))
  }

  #countFreeLocks(): number {
    return this.#limits.recordLocksMax - (this.#ledger.endOffset - this.#ledger.startOffset)
  }

  /** Acquires records from `chunk`, which consists of the next whole batches of the log. Only their headers are read. */
  offer(chunk: Uint8Array, aborted: readonly AbortedRange[]): void {
    // Consecutive batches that have to be sent become one view of the chunk, from `viewStart` to `at`.
    let viewStart = 0
    let at = 0
    while (!this.#isFull) {
      const end = batchEnd(chunk, at)
      const isChunkExhausted = end === -1
      if (isChunkExhausted) break
      const countBefore = this.recordCount
      this.#archiveUndeliverable(chunk, at, aborted)
      this.#acquireFromBatch(batchLastOffset(chunk, at), end - at)
      const mustSendBatch = this.recordCount > countBefore
      if (mustSendBatch) {
        this.sizeBytes += end - at
      } else {
        if (viewStart < at) this.chunks.push(chunk.subarray(viewStart, at))
        viewStart = end
      }
      at = end
    }
    if (viewStart < at) this.chunks.push(chunk.subarray(viewStart, at))
  }

  /** Archives the offsets before the batch at `at`, which compaction has removed, and the batch itself if it is empty or aborted. */
  #archiveUndeliverable(chunk: Uint8Array, at: number, aborted: readonly AbortedRange[]): void {
    const isBatchUndeliverable = batchRecordCount(chunk, at) === 0 || isAborted(chunk, at, aborted)
    const firstOffset = this.nextOffset
    const lastOffset = isBatchUndeliverable ? batchLastOffset(chunk, at) : batchBaseOffset(chunk, at) - 1
    if (firstOffset <= lastOffset) this.#ledger.skip({ firstOffset, lastOffset })
  }

  /** Acquires as many records as the request allows from the log's batch that ends at `lastOffsetInBatch`. */
  #acquireFromBatch(lastOffsetInBatch: number, batchBytes: number): void {
    if (this.nextOffset > lastOffsetInBatch) return
    const mayExceedBytes = this.sizeBytes === 0 && this.#request.atLeastOneBatch
    this.#isFull = !mayExceedBytes && this.sizeBytes + batchBytes > this.#request.bytes
    // Each step either advances `nextOffset`, or marks the fetch as full, which makes `nextOffset` Infinity.
    for (let offset = this.nextOffset; offset <= lastOffsetInBatch; offset = this.nextOffset) {
      const availableRun = offset < this.#ledger.endOffset ? this.#ledger.availableFrom(offset) : undefined
      const hasAcquired =
        availableRun === undefined
          ? this.#tryAcquireNew(offset, lastOffsetInBatch)
          : this.#tryRedeliver(availableRun, offset, lastOffsetInBatch)
      if (!hasAcquired) this.#isFull = true
    }
    if (this.recordCount >= this.#request.records) this.#isFull = true
  }

  /** Acquires new records: the whole rest of the batch, unless the request is strict. Returns false if it may take none. */
  #tryAcquireNew(firstOffset: number, lastOffsetInBatch: number): boolean {
    const { isStrict, records } = this.#request
    const countMax = isStrict ? Math.min(records - this.recordCount, this.#countFreeLocks()) : Number.POSITIVE_INFINITY
    if (countMax <= 0) return false
    this.#trackInFlightBatch(firstOffset, lastOffsetInBatch)
    const deliveryCount = 1
    this.#lockRange({ firstOffset, lastOffset: Math.min(firstOffset + countMax - 1, lastOffsetInBatch) }, deliveryCount)
    return true
  }

  /** Acquires records of a run that is available again. Returns false if it may take none. */
  #tryRedeliver(run: Readonly<StateRun>, firstOffset: number, lastOffsetInBatch: number): boolean {
    const { deliveryCountLimit } = this.#limits
    const isIsolating = this.#isolationEndOffset !== Number.POSITIVE_INFINITY
    if (!isIsolating && isSuspectedPoison(run, deliveryCountLimit)) {
      // Records that keep failing get a fetch of their own, which takes only a part of their in-flight batch.
      if (this.recordCount > 0) return false
      const inFlightBatch = this.#ledger.findInFlightBatch(firstOffset) ?? run
      this.#isolationEndOffset = findIsolationEndOffset(run, firstOffset, inFlightBatch, deliveryCountLimit)
    }
    const recordsLeft = this.#request.isStrict ? this.#request.records - this.recordCount : Number.POSITIVE_INFINITY
    const countMax = Math.min(recordsLeft, this.#isolationEndOffset - firstOffset)
    if (countMax <= 0) return false
    const lastOffset = Math.min(firstOffset + countMax - 1, lastOffsetInBatch, run.lastOffset)
    this.#lockRange({ firstOffset, lastOffset }, run.deliveryCount + 1)
    return true
  }

  /** Extends the current in-flight batch, or starts one. It reaches to the end of the log's batch, even if only a part is acquired. */
  #trackInFlightBatch(firstOffset: number, lastOffset: number): void {
    if (this.#inFlightBatch !== undefined && this.#mayExtend(this.#inFlightBatch)) this.#inFlightBatch.lastOffset = lastOffset
    else {
      this.#inFlightBatch = { firstOffset, lastOffset }
      this.#ledger.addInFlightBatch(this.#inFlightBatch)
    }
  }

  /** Adds the records to `ranges`, and locks them in the ledger. */
  #lockRange(range: InclusiveOffsetRange, deliveryCount: number): void {
    const { firstOffset, lastOffset } = range
    const last = this.ranges.at(-1)
    const isContinuation = last?.deliveryCount === deliveryCount && last.lastOffset + 1 === firstOffset
    if (isContinuation && this.#mayExtend(last)) last.lastOffset = lastOffset
    else this.ranges.push({ firstOffset, lastOffset, deliveryCount })
    this.recordCount += countOffsetsInRange(range)
    this.#cursor = lastOffset + 1
    this.#ledger.acquire(range, this.lock)
  }

  #mayExtend(range: InclusiveOffsetRange): boolean {
    return this.#request.isStrict || countOffsetsInRange(range) < this.#request.batchSize
  }
}

/** Whether a batch has records of an aborted transaction. False for the abort marker, which is delivered as in Kafka (SH-06). */
function isAborted(bytes: Uint8Array, at: number, aborted: readonly AbortedRange[]): boolean {
  if (aborted.length === 0 || !batchIsTransactional(bytes, at) || batchIsControl(bytes, at)) return false
  const producerId = batchProducerId(bytes, at)
  const offset = batchBaseOffset(bytes, at)
  return aborted.some(it => it.producerId === producerId && it.firstOffset <= offset && offset <= it.lastOffset)
}
