// A slice is a range of records that was exported from another cluster. Importing it into the local cluster keeps the original offsets.
import { transactionMarkerIn } from '../../../../broker-core/broker/storage/producers/log-producers.ts'
import { joinBytes } from '../../../../broker-core/kafka/base/bytes/join-bytes.ts'
import {
  batchBaseOffset,
  batchCompression,
  batchCrcIsValid,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchMagic,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  currentMagic,
  readBatchHeader,
  stampOffsetAndEpoch,
  stampProducerId,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchEnd } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { type BatchCodecs, encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { encodeTransactionMarker } from '../../../../broker-core/kafka/records/control-records.ts'
import { CorruptRecords } from '../../../../broker-core/kafka/records/record-varint.ts'

/** Added to imported producer ids. No cluster allocates this many, so a local producer never inherits imported sequence numbers. */
const importedProducerIdBase = 1_000_000_000_000

/** Validates one partition's batches, which are untrusted input, and prepares them for a local log. */
export class PartitionImport {
  /** The slice has the offsets up to, but excluding, this one. */
  readonly #sliceEndOffset: number
  readonly #codecs: BatchCodecs
  /** The epoch of each producer with an open transaction, by producer id. */
  readonly #openTransactions = new Map<number, number>()
  #endOffset: number
  #lastTimestampMs = -1
  #records = 0

  constructor({ from, to }: { readonly from: number; readonly to: number }, codecs: BatchCodecs) {
    this.#endOffset = from
    this.#sliceEndOffset = to
    this.#codecs = codecs
  }

  /** The log end offset after all batches that were passed to `take` or returned by `ending`. */
  get endOffset(): number {
    return this.#endOffset
  }

  get records(): number {
    return this.#records
  }

  /** Validates the slice's next batches, and rewrites their producer ids in place. Throws for a batch that must not reach a broker. */
  take(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at = batchEnd(bytes, at)) {
      this.#validateBatch(bytes, at)
      this.#rewriteAndTrackProducer(bytes, at)
      this.#endOffset = batchLastOffset(bytes, at) + 1
      this.#lastTimestampMs = batchMaxTimestamp(bytes, at)
      if (!batchIsControl(bytes, at)) this.#records += batchRecordCount(bytes, at)
    }
  }

  /**
   * Returns the batches that end the log: an abort marker for each open transaction, which would otherwise block consumers forever, or
   * else an empty batch if the last offsets have no records.
   */
  ending(): Uint8Array {
    const timestampMs = this.#lastTimestampMs
    const batches = [...this.#openTransactions].map(([producerId, producerEpoch]) =>
      encodeTransactionMarker({ producerId, producerEpoch, coordinatorEpoch: 0, committed: false, timestampMs }, this.#codecs),
    )
    if (batches.length === 0 && this.#endOffset < this.#sliceEndOffset)
      batches.push(encodeBatch({ records: [], lastOffsetDelta: 0, maxTimestampMs: timestampMs }, this.#codecs))
    // Each of these batches takes one offset. They go at the very end of the slice, or beyond it if those offsets are in use.
    const firstOffset = Math.max(this.#endOffset, this.#sliceEndOffset - batches.length)
    const batchStart = 0
    const leaderEpoch = 0
    for (const [index, batch] of batches.entries()) stampOffsetAndEpoch(batch, batchStart, firstOffset + index, leaderEpoch)
    this.#endOffset = firstOffset + batches.length
    this.#openTransactions.clear()
    return joinBytes(batches)
  }

  #validateBatch(bytes: Uint8Array, at: number): void {
    const createError = (problem: string) => new CorruptRecords(`the batch after offset ${this.#endOffset - 1} ${problem}`)
    const isTruncated = batchEnd(bytes, at) === -1
    if (isTruncated) throw createError('is cut off')
    if (batchMagic(bytes, at) !== currentMagic || batchCompression(bytes, at) === undefined)
      throw createError('has an unknown format')
    if (!batchCrcIsValid(bytes, at, this.#codecs.crc32c)) throw createError('has a wrong checksum')
    // Parsing the whole header rejects numbers that the brokers can't represent.
    const { lastOffsetDelta, recordCount } = readBatchHeader(bytes, at)
    if (lastOffsetDelta < 0 || recordCount < 0) throw createError('has a negative size')
    if (batchBaseOffset(bytes, at) < this.#endOffset) throw createError('goes back')
    if (batchLastOffset(bytes, at) >= this.#sliceEndOffset) throw createError('is beyond the end of the slice')
  }

  #rewriteAndTrackProducer(bytes: Uint8Array, at: number): void {
    const originalId = batchProducerId(bytes, at)
    if (originalId < 0) return
    // An id from an earlier import already includes the base.
    const producerId = originalId < importedProducerIdBase ? originalId + importedProducerIdBase : originalId
    stampProducerId(bytes, at, producerId, this.#codecs.crc32c)
    if (transactionMarkerIn(bytes, at, this.#codecs.compression) !== undefined) this.#openTransactions.delete(producerId)
    else if (batchIsTransactional(bytes, at)) this.#openTransactions.set(producerId, batchProducerEpoch(bytes, at))
  }
}
