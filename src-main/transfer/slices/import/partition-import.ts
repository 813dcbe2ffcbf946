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
  readonly #to: number
  readonly #codecs: BatchCodecs
  /** The epoch of each producer with an open transaction. */
  readonly #open = new Map<number, number>()
  #endOffset: number
  #lastTimeMs = -1
  #records = 0

  constructor({ from, to }: { readonly from: number; readonly to: number }, codecs: BatchCodecs) {
    this.#endOffset = from
    this.#to = to
    this.#codecs = codecs
  }

  /** The log end offset after all batches that were passed to `take` or returned by `ending`. */
  get endOffset(): number {
    return this.#endOffset
  }

  get records(): number {
    return this.#records
  }

  /** Validates the batches, and rewrites their producer ids in place. Throws for a batch that must not reach a broker. */
  take(piece: Uint8Array): void {
    for (let at = 0; at < piece.length; at = batchEnd(piece, at)) {
      this.#check(piece, at)
      this.#followProducer(piece, at)
      this.#endOffset = batchLastOffset(piece, at) + 1
      this.#lastTimeMs = batchMaxTimestamp(piece, at)
      if (!batchIsControl(piece, at)) this.#records += batchRecordCount(piece, at)
    }
  }

  /**
   * Returns the batches that end the log: an abort marker for each open transaction, which would otherwise block consumers forever, or
   * else an empty batch if the last offsets have no records.
   */
  ending(): Uint8Array {
    const timestampMs = this.#lastTimeMs
    const batches = [...this.#open].map(([producerId, producerEpoch]) =>
      encodeTransactionMarker({ producerId, producerEpoch, coordinatorEpoch: 0, committed: false, timestampMs }, this.#codecs),
    )
    if (batches.length === 0 && this.#endOffset < this.#to)
      batches.push(encodeBatch({ records: [], lastOffsetDelta: 0, maxTimestampMs: timestampMs }, this.#codecs))
    const first = Math.max(this.#endOffset, this.#to - batches.length)
    for (const [index, batch] of batches.entries()) stampOffsetAndEpoch(batch, 0, first + index, 0)
    this.#endOffset = first + batches.length
    this.#open.clear()
    return joinBytes(batches)
  }

  #check(piece: Uint8Array, at: number): void {
    const refuse = (problem: string) => new CorruptRecords(`the batch after offset ${this.#endOffset - 1} ${problem}`)
    if (batchEnd(piece, at) === -1) throw refuse('is cut off')
    if (batchMagic(piece, at) !== currentMagic || batchCompression(piece, at) === undefined) throw refuse('has an unknown format')
    if (!batchCrcIsValid(piece, at, this.#codecs.crc32c)) throw refuse('has a wrong checksum')
    // Parsing the whole header rejects numbers that the brokers can't represent.
    const { lastOffsetDelta, recordCount } = readBatchHeader(piece, at)
    if (lastOffsetDelta < 0 || recordCount < 0) throw refuse('has a negative size')
    if (batchBaseOffset(piece, at) < this.#endOffset) throw refuse('goes back')
    if (batchLastOffset(piece, at) >= this.#to) throw refuse('is beyond the end of the slice')
  }

  #followProducer(piece: Uint8Array, at: number): void {
    const original = batchProducerId(piece, at)
    if (original < 0) return
    const producerId = original < importedProducerIdBase ? original + importedProducerIdBase : original
    stampProducerId(piece, at, producerId, this.#codecs.crc32c)
    if (transactionMarkerIn(piece, at, this.#codecs.compression) !== undefined) this.#open.delete(producerId)
    else if (batchIsTransactional(piece, at)) this.#open.set(producerId, batchProducerEpoch(piece, at))
  }
}
