import { randomInt } from 'node:crypto'
import { badInput } from '../../base/failures.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { LatestCounts } from '../../contract/views/stats.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { KeyTable } from '../keys/key-table.ts'

const defaultLimits = { keysMax: 5_000_000, keyBytesMax: 268_435_456 }

/** Learns in a first pass which record is the newest of each key and partition, so that a second pass needs to store no values. */
export class LatestRecords {
  readonly #table: KeyTable
  #deleted = 0
  #withoutKey = 0

  constructor(offsetsTotal: number, limits = defaultLimits) {
    this.#table = new KeyTable({ ...limits, keysMax: Math.min(limits.keysMax, offsetsTotal) }, randomInt(2 ** 31))
  }

  /** Takes the records of each partition in order. Throws BAD_INPUT if there are too many keys. */
  add(partition: number, { key, value, offset }: LogRecord): void {
    if (key === null) {
      this.#withoutKey += 1
      return
    }
    const table = this.#table
    const id = table.findOrAdd(partition, key, 0, key.length)
    if (id < 0)
      throw badInput(
        `cannot find the latest values of more than ${formatCount(table.count)} keys`,
        'Select fewer partitions or a shorter time range.',
      )
    const isDeleted = value === null ? 1 : 0
    this.#deleted += isDeleted - (table.isDeleted[id] as number)
    table.isDeleted[id] = isDeleted
    table.offsets[id] = offset
  }

  readonly has = (partition: number, { key, value, offset }: LogRecord): boolean =>
    key !== null && value !== null && this.#table.offsets[this.#table.find(partition, key)] === offset

  summarize(): LatestCounts {
    return { keys: this.#table.count - this.#deleted, deletedKeys: this.#deleted, recordsWithoutKey: this.#withoutKey }
  }
}
