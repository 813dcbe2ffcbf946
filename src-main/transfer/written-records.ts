import type { Crc32c } from '../../broker-core/kafka/env/codec.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import type { ImportedRecord } from './imported-record.ts'

type LastRecord = NonNullable<ImportPosition['partitions'][number]['last']>

interface PartitionState {
  /** Acknowledged records, including those of earlier runs, and their checksum. */
  records: number
  sum: number
  /** Sent in this run. */
  sent: number
  acknowledged: number
  /** Checksum of all records sent, acknowledged or not. */
  sentSum: number
  last?: LastRecord | undefined
}

interface OpenLine {
  readonly line: number
  isDone: boolean
}

/** The maximum number of partitions in a stored position. */
const partitionsMax = 10_000

/** Tracks which records were acknowledged, so that an import or a copy can resume without losing or duplicating any. */
export class WrittenRecords {
  readonly #crc32c: Crc32c
  readonly #partitions = new Map<number, PartitionState>()
  /** In file order. Lines before `#firstOpen` are done. Bounded by the number of records in flight. */
  #lines: OpenLine[] = []
  #firstOpen = 0
  #lastLine = 0
  /** Acknowledged records, including those of earlier runs. */
  records = 0

  constructor(crc32c: Crc32c, earlier: ImportPosition['partitions'], partitionCount: number) {
    this.#crc32c = crc32c
    for (const { partition, records, sum, last } of earlier) {
      this.#partitions.set(partition, { records, sum, last, sentSum: sum, sent: 0, acknowledged: 0 })
      this.records += records
    }
    // Any position may be the last one before a crash, so it also lists partitions that have no records yet.
    for (let partition = 0; partition < Math.min(partitionCount, partitionsMax); partition += 1) this.#stateOf(partition)
  }

  /** Registers a record as in flight. Call the returned function when it is acknowledged. */
  send(partition: number, record: ImportedRecord, line: number): (last: LastRecord) => void {
    const state = this.#stateOf(partition)
    const sum = recordSum(this.#crc32c, record, state.sentSum)
    state.sentSum = sum
    state.sent += 1
    const open = { line, isDone: false }
    this.#lines.push(open)
    this.#lastLine = line
    return last => {
      state.last = last
      state.acknowledged += 1
      state.records += 1
      state.sum = sum
      this.records += 1
      open.isDone = true
      this.#passDone()
    }
  }

  /** Registers a line that an earlier run has written. */
  skip(line: number): void {
    this.#lastLine = line
  }

  /** The first line that may not have been written; the line after the last one when all have. */
  get line(): number {
    return this.#lines[this.#firstOpen]?.line ?? this.#lastLine + 1
  }

  /** `isFinal` means that no more records will be sent, so a partition without in-flight records has an exact count. */
  partitions(isFinal: boolean): ImportPosition['partitions'] {
    const named = [...this.#partitions].filter(([, { records, sent }]) => !isFinal || records + sent > 0)
    return named.map(([partition, { records, sum, sent, acknowledged, last }]) => ({
      partition,
      records,
      sum,
      unsureAfter: isFinal && sent === acknowledged ? null : acknowledged,
      ...(last && { last }),
    }))
  }

  #stateOf(partition: number): PartitionState {
    const known = this.#partitions.get(partition) ?? { records: 0, sum: 0, sentSum: 0, sent: 0, acknowledged: 0 }
    this.#partitions.set(partition, known)
    return known
  }

  #passDone(): void {
    while (this.#lines[this.#firstOpen]?.isDone === true) this.#firstOpen += 1
    if (this.#firstOpen < 10_000) return
    this.#lines = this.#lines.slice(this.#firstOpen)
    this.#firstOpen = 0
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
