import { randomInt } from 'node:crypto'
import { badInput } from '../../base/failures.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { LatestCounts } from '../../contract/views/stats.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { KeyTable } from '../keys/key-table.ts'

const defaultLimits = { keysMax: 5_000_000, keyBytesMax: 268_435_456 }

/**
 * Lets statistics count only the latest record of each key, without keeping values in memory. The topic is read twice: the first pass
 * calls `add` to find each key's latest offset in each partition, and the second calls `has` to select those records.
 */
export class LatestRecords {
  /** Gives each key an id, which indexes the table's arrays `offsets` and `isDeleted`. */
  readonly #table: KeyTable
  /** The number of keys whose latest record is a tombstone. */
  #deleted = 0
  #withoutKey = 0

  constructor(offsetsTotal: number, limits = defaultLimits) {
    const hashSeed = randomInt(2 ** 31)
    this.#table = new KeyTable({ ...limits, keysMax: Math.min(limits.keysMax, offsetsTotal) }, hashSeed)
  }

  /** Call it with the records of each partition in order. Throws BAD_INPUT if there are too many keys. */
  add(partition: number, { key, value, offset }: LogRecord): void {
    if (key === null) {
      this.#withoutKey += 1
      return
    }
    const table = this.#table
    const id = table.findOrAdd(partition, key, 0, key.length)
    const isTableFull = id < 0
    if (isTableFull)
      throw badInput(
        `cannot find the latest values of more than ${formatCount(table.count)} keys`,
        'Select fewer partitions or a shorter time range.',
      )
    const isDeleted = value === null ? 1 : 0
    // The flags are 0 or 1, so this adds 1 when a key becomes deleted, and subtracts 1 when it gets a value again.
    this.#deleted += isDeleted - (table.isDeleted[id] as number)
    table.isDeleted[id] = isDeleted
    table.offsets[id] = offset
  }

  /** Whether this is the latest record of its key, and not a tombstone. */
  readonly has = (partition: number, { key, value, offset }: LogRecord): boolean =>
    key !== null && value !== null && this.#table.offsets[this.#table.find(partition, key)] === offset

  summarize(): LatestCounts {
    return { keys: this.#table.count - this.#deleted, deletedKeys: this.#deleted, recordsWithoutKey: this.#withoutKey }
  }
}
