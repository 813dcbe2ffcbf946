// Tracks the idempotent and transactional producers of one partition, like Kafka's ProducerStateManager: their epochs, their latest
// sequence numbers and their open transactions. A leader calls `judgeSequence` before it appends a batch. Every replica updates its
// `ProducerStates` after an append. Example: a producer's last batch had the sequence numbers 10 to 14. A batch that starts at 15 is
// appended, a batch with 10 to 14 is a duplicate, and a batch that starts at 20 is rejected.
// A batch is passed as `bytes` and its start position `at`.
import {
  batchBaseOffset,
  batchBaseSequence,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
} from '../../../kafka/records/batch-header.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ProducerStateView } from '../partition-log.ts'

/** The number of recent batches that are remembered for each producer, to recognize retries (IDEM-03). */
const rememberedBatchesMax = 5
/** After this sequence number, the next one is 0. */
const sequenceMax = 2147483647

/** A batch that its producer may send again. */
export interface RememberedBatch {
  readonly lastSequence: number
  readonly lastOffset: number
  /** The last offset minus the first. The sequence numbers differ by the same amount. */
  readonly offsetDelta: number
  readonly timestampMs: number
}

export interface ProducerEntry {
  readonly producerId: number
  producerEpoch: number
  coordinatorEpoch: number
  lastTimestampMs: number
  /** -1 when no transaction is open. */
  currentTransactionFirstOffset: number
  /** Oldest first. */
  batches: RememberedBatch[]
}

interface CompletedTransaction {
  readonly producerId: number
  readonly firstOffset: number
  /** Offset of the marker. */
  readonly lastOffset: number
  readonly isAborted: boolean
}

type SequenceVerdict =
  | { readonly kind: 'append' }
  | { readonly kind: 'duplicate'; readonly batch: RememberedBatch }
  | { readonly kind: 'refused'; readonly error: KafkaErrorName; readonly message: string }

const append: SequenceVerdict = { kind: 'append' }

/**
 * Decides whether a batch is appended, is a duplicate, or is rejected (IDEM-02 to IDEM-07). `entry` is undefined for an unknown producer,
 * which may start with any sequence number unless `mustStartAtZero` is set.
 */
export function judgeSequence(
  entry: ProducerEntry | undefined,
  bytes: Uint8Array,
  at: number,
  mustStartAtZero: boolean,
): SequenceVerdict {
  if (entry === undefined) {
    const isValidStart = !mustStartAtZero || batchBaseSequence(bytes, at) === 0
    return isValidStart ? append : rejectOutOfOrder(bytes, at, 'an unknown producer must begin with sequence 0')
  }
  const epoch = batchProducerEpoch(bytes, at)
  if (epoch < entry.producerEpoch) return rejectOldEpoch(entry, epoch)
  return epoch > entry.producerEpoch ? judgeInNewEpoch(entry, bytes, at) : judgeInSameEpoch(entry, bytes, at)
}

function judgeInNewEpoch(entry: ProducerEntry, bytes: Uint8Array, at: number): SequenceVerdict {
  const hasNoPreviousEpoch = entry.producerEpoch === -1
  const isValidStart = batchBaseSequence(bytes, at) === 0 || hasNoPreviousEpoch
  if (!isValidStart) return rejectOutOfOrder(bytes, at, `a new epoch must begin with sequence 0`)
  return checkOpenTransaction(entry, bytes, at)
}

function judgeInSameEpoch(entry: ProducerEntry, bytes: Uint8Array, at: number): SequenceVerdict {
  const firstSequence = batchBaseSequence(bytes, at)
  const lastSequence = batchLastSequence(bytes, at)
  const duplicate = entry.batches.find(
    batch => batch.lastSequence === lastSequence && computeFirstSequence(batch) === firstSequence,
  )
  if (duplicate !== undefined) return { kind: 'duplicate', batch: duplicate }
  const previousSequence = findLastSequence(entry)
  if (!isInSequence(previousSequence, firstSequence))
    return rejectOutOfOrder(bytes, at, `the last sequence is ${previousSequence}`)
  return checkOpenTransaction(entry, bytes, at)
}

function computeFirstSequence(batch: RememberedBatch): number {
  const first = batch.lastSequence - batch.offsetDelta
  // The result is negative if the sequence numbers have wrapped around within the batch.
  return first >= 0 ? first : first + sequenceMax + 1
}

/** Returns -1 if the producer has no batch in its current epoch, so that the next sequence number is 0. */
const findLastSequence = ({ batches }: ProducerEntry): number => batches[batches.length - 1]?.lastSequence ?? -1

const isInSequence = (last: number, next: number): boolean => next === last + 1 || (next === 0 && last === sequenceMax)

const hasOpenTransaction = (entry: ProducerEntry): boolean => entry.currentTransactionFirstOffset >= 0

function rejectOldEpoch(entry: ProducerEntry, epoch: number): SequenceVerdict {
  return {
    kind: 'refused',
    error: 'INVALID_PRODUCER_EPOCH',
    message: `Epoch ${epoch} of producer ${entry.producerId} is older than the last seen ${entry.producerEpoch}`,
  }
}

function rejectOutOfOrder(bytes: Uint8Array, at: number, why: string): SequenceVerdict {
  return {
    kind: 'refused',
    error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    message: `Out of order sequence number ${batchBaseSequence(bytes, at)} of producer ${batchProducerId(bytes, at)}: ${why}`,
  }
}

/** A producer with an open transaction may not write outside of it. */
function checkOpenTransaction(entry: ProducerEntry, bytes: Uint8Array, at: number): SequenceVerdict {
  if (!hasOpenTransaction(entry) || batchIsTransactional(bytes, at)) return append
  return {
    kind: 'refused',
    error: 'INVALID_TXN_STATE',
    message: `Expected a transactional write from producer ${entry.producerId}`,
  }
}

/**
 * The state of all producers of a partition. A transaction holds back the last stable offset in two phases: it is *ongoing* from its first
 * batch until its marker is appended, and then *unreplicated* until the high watermark has passed that marker.
 */
export class ProducerStates {
  readonly #producers = new Map<number, ProducerEntry>()
  /** Maps the first offset of each open transaction to its producer id. The entries are kept in ascending order of offset. */
  readonly #ongoing = new Map<number, number>()
  /** Transactions that have ended, but whose marker is not below the high watermark yet (TXN-30). */
  #unreplicated: CompletedTransaction[] = []

  get size(): number {
    return this.#producers.size
  }
  get(producerId: number): ProducerEntry | undefined {
    return this.#producers.get(producerId)
  }
  entries(): Iterable<ProducerEntry> {
    return this.#producers.values()
  }

  clear(): void {
    this.#producers.clear()
    this.#ongoing.clear()
    this.#unreplicated = []
  }

  /** Restores an entry of a snapshot. */
  load(entry: ProducerEntry): void {
    this.#producers.set(entry.producerId, entry)
    if (!hasOpenTransaction(entry)) return
    this.#ongoing.set(entry.currentTransactionFirstOffset, entry.producerId)
    // A snapshot lists producers in any order, so the map must be sorted again.
    const ascending = [...this.#ongoing].sort(([one], [other]) => one - other)
    this.#ongoing.clear()
    for (const [firstOffset, producerId] of ascending) this.#ongoing.set(firstOffset, producerId)
  }

  /** Updates the state for a data batch that has been appended. This validates nothing, because followers call it too (IDEM-09). */
  noteBatch(bytes: Uint8Array, at: number): void {
    const producerId = batchProducerId(bytes, at)
    const isIdempotent = producerId >= 0
    if (!isIdempotent || batchIsControl(bytes, at)) return
    const entry = this.#getOrCreateEntry(producerId, batchProducerEpoch(bytes, at))
    const offsetDelta = batchLastOffsetDelta(bytes, at)
    entry.batches.push({
      lastSequence: batchLastSequence(bytes, at),
      lastOffset: batchLastOffset(bytes, at),
      offsetDelta,
      timestampMs: batchMaxTimestamp(bytes, at),
    })
    if (entry.batches.length > rememberedBatchesMax) entry.batches.shift()
    entry.lastTimestampMs = batchMaxTimestamp(bytes, at)
    if (batchIsTransactional(bytes, at) && !hasOpenTransaction(entry)) {
      entry.currentTransactionFirstOffset = batchBaseOffset(bytes, at)
      this.#ongoing.set(entry.currentTransactionFirstOffset, producerId)
    }
  }

  /**
   * Updates the producer's entry for a transaction marker, and returns the transaction that the marker ends, if there is one. As in Kafka,
   * the caller then computes the entry for the transaction index with `lastStableOffsetAfter`, and finally calls `completed`.
   */
  noteMarker(marker: {
    readonly producerId: number
    readonly producerEpoch: number
    readonly coordinatorEpoch: number
    readonly isAbort: boolean
    readonly offset: number
    readonly timestampMs: number
  }): CompletedTransaction | undefined {
    const entry = this.#getOrCreateEntry(marker.producerId, marker.producerEpoch)
    const firstOffset = entry.currentTransactionFirstOffset
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.lastTimestampMs = marker.timestampMs
    entry.currentTransactionFirstOffset = -1
    if (firstOffset < 0) return undefined
    return { producerId: marker.producerId, firstOffset, lastOffset: marker.offset, isAborted: marker.isAbort }
  }

  /**
   * Returns the last stable offset as the transaction index stores it (docs/rules/files.md): the start of the earliest other ongoing
   * transaction, or else the offset after this transaction's marker.
   */
  lastStableOffsetAfter(transaction: CompletedTransaction): number {
    for (const firstOffset of this.#ongoing.keys()) if (firstOffset !== transaction.firstOffset) return firstOffset
    return transaction.lastOffset + 1
  }

  /** Moves a transaction from the ongoing ones to the unreplicated ones. */
  completed(transaction: CompletedTransaction): void {
    this.#ongoing.delete(transaction.firstOffset)
    this.#unreplicated.push(transaction)
  }

  highWatermarkMoved(highWatermark: number): void {
    if (this.#unreplicated.length === 0) return
    this.#unreplicated = this.#unreplicated.filter(transaction => transaction.lastOffset >= highWatermark)
  }

  /** Returns the first offset of the earliest transaction that is open, or whose marker is not replicated yet (TXN-30). */
  firstUnstableOffset(): number | undefined {
    let first: number | undefined
    // The map is sorted, so its first key is the lowest.
    for (const offset of this.#ongoing.keys()) {
      first = offset
      break
    }
    for (const transaction of this.#unreplicated) {
      if (first === undefined || transaction.firstOffset < first) first = transaction.firstOffset
    }
    return first
  }

  /** Removes the producers that have been idle for `expirationMs` and have no open transaction (IDEM-08). Returns their number. */
  expire(nowMs: number, expirationMs: number): number {
    let count = 0
    for (const entry of this.#producers.values()) {
      if (hasOpenTransaction(entry) || nowMs - entry.lastTimestampMs < expirationMs) continue
      this.#producers.delete(entry.producerId)
      count++
    }
    return count
  }

  views(): ProducerStateView[] {
    return [...this.#producers.values()].map(entry => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: findLastSequence(entry),
      lastTimestampMs: entry.lastTimestampMs,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionStartOffset: entry.currentTransactionFirstOffset,
    }))
  }

  /** Returns the producer's entry, creating it if needed. If the epoch has changed, the remembered batches are dropped (IDEM-05). */
  #getOrCreateEntry(producerId: number, producerEpoch: number): ProducerEntry {
    let entry = this.#producers.get(producerId)
    if (entry === undefined) {
      entry = {
        producerId,
        producerEpoch,
        coordinatorEpoch: -1,
        lastTimestampMs: -1,
        currentTransactionFirstOffset: -1,
        batches: [],
      }
      this.#producers.set(producerId, entry)
    } else if (entry.producerEpoch !== producerEpoch) {
      entry.producerEpoch = producerEpoch
      entry.batches = []
    }
    return entry
  }
}
