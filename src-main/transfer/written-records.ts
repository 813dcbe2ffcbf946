// Tracks the progress of an import or a copy. The progress is saved as a position: the first input line that may not have been written,
// and a count and a checksum of the records in each target partition. For a copy, a "line" is the record's offset in the source.
import type { Crc32c } from '../../broker-core/kafka/env/codec.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import type { ImportedRecord } from './imported-record.ts'

type LastRecord = NonNullable<ImportPosition['partitions'][number]['last']>

interface PartitionState {
  /** The number of acknowledged records, including those of earlier runs. */
  records: number
  /** The checksum of those records. */
  sum: number
  /** `sent` and `acknowledged` count only the records of this run. */
  sent: number
  acknowledged: number
  /** Checksum of all records sent, acknowledged or not. */
  sentSum: number
  /** The offset and the producer id of the last acknowledged record. */
  last?: LastRecord | undefined
}

interface SentLine {
  readonly line: number
  /** Whether the line's record has been acknowledged. */
  isDone: boolean
}

/** The maximum number of partitions in a stored position. */
const partitionsMax = 10_000

/** Tracks which records were acknowledged, so that an import or a copy can resume without losing or duplicating any. */
export class WrittenRecords {
  readonly #crc32c: Crc32c
  readonly #partitions = new Map<number, PartitionState>()
  /** In input order. The lines before `#firstPendingIndex` are acknowledged, and are removed from time to time. */
  #sentLines: SentLine[] = []
  #firstPendingIndex = 0
  #lastLine = 0
  /** Acknowledged records, including those of earlier runs. */
  records = 0

  constructor(crc32c: Crc32c, earlierProgress: ImportPosition['partitions'], partitionCount: number) {
    this.#crc32c = crc32c
    for (const { partition, records, sum, last } of earlierProgress) {
      this.#partitions.set(partition, { records, sum, last, sentSum: sum, sent: 0, acknowledged: 0 })
      this.records += records
    }
    // After a crash, any partition may have records that the saved position doesn't know about. So it has to list all partitions.
    for (let partition = 0; partition < Math.min(partitionCount, partitionsMax); partition += 1) this.#getOrCreateState(partition)
  }

  /** Registers a record as in flight. Call the returned function when it is acknowledged. */
  send(partition: number, record: ImportedRecord, line: number): (last: LastRecord) => void {
    const state = this.#getOrCreateState(partition)
    const sum = recordSum(this.#crc32c, record, state.sentSum)
    state.sentSum = sum
    state.sent += 1
    const sentLine = { line, isDone: false }
    this.#sentLines.push(sentLine)
    this.#lastLine = line
    return last => {
      state.last = last
      state.acknowledged += 1
      state.records += 1
      state.sum = sum
      this.records += 1
      sentLine.isDone = true
      this.#advancePastAcknowledged()
    }
  }

  /** Registers a line that an earlier run has written. */
  skip(line: number): void {
    this.#lastLine = line
  }

  /** The first line that may not have been written; the line after the last one when all have. */
  get line(): number {
    return this.#sentLines[this.#firstPendingIndex]?.line ?? this.#lastLine + 1
  }

  /**
   * Returns the progress of each partition. `isFinal` means that no more records will be sent. `unsureAfter` is null if the count is exact.
   * Otherwise, more records may have been written after that many of this run, and the next run has to check.
   */
  partitions(isFinal: boolean): ImportPosition['partitions'] {
    const listed = [...this.#partitions].filter(([, { records, sent }]) => !isFinal || records + sent > 0)
    return listed.map(([partition, { records, sum, sent, acknowledged, last }]) => ({
      partition,
      records,
      sum,
      unsureAfter: isFinal && sent === acknowledged ? null : acknowledged,
      ...(last && { last }),
    }))
  }

  #getOrCreateState(partition: number): PartitionState {
    const state = this.#partitions.get(partition) ?? { records: 0, sum: 0, sentSum: 0, sent: 0, acknowledged: 0 }
    this.#partitions.set(partition, state)
    return state
  }

  #advancePastAcknowledged(): void {
    while (this.#sentLines[this.#firstPendingIndex]?.isDone === true) this.#firstPendingIndex += 1
    // Acknowledged lines are removed in bulk, because that copies the array.
    if (this.#firstPendingIndex < 10_000) return
    this.#sentLines = this.#sentLines.slice(this.#firstPendingIndex)
    this.#firstPendingIndex = 0
  }
}

/** These marks give a null and an empty key or value different checksums. */
const nullMark = Uint8Array.of(0)
const bytesMark = Uint8Array.of(1)

/** Adds one record to the checksum of a partition's records. */
export function recordSum(crc32c: Crc32c, { key, value }: ImportedRecord, sum: number): number {
  const add = (bytes: Uint8Array | null, seed: number) =>
    bytes === null ? crc32c(nullMark, seed) : crc32c(bytesMark, crc32c(bytes, seed))
  return add(value, add(key, sum)) >>> 0
}
