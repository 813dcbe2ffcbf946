// Chooses the input records that the feeds of a failure scenario send. The records are numbered from 1. By default they are generated:
// with the value template `{"id": {n}}`, record 7 of the topic `orders` has the key `orders-7` and the value `{"id": 7}`. The user can
// supply a source of their own records instead.
// With a "fixed input" (`inputSize`), every run sends the same number of records. Records in aborted transactions don't count towards it.
import type { ProducerRecord } from '../../../broker-core/client/producer/producer-types.ts'
import type { Scenario, SteadyFeed } from './scenario.ts'

interface UserRecords {
  /** May be infinite. */
  readonly size: number
  recordAt(number: number): Pick<ProducerRecord, 'key' | 'value' | 'headers'>
}

export class FeedInput {
  readonly #source: UserRecords | undefined
  readonly #inputSize: number | undefined
  /** How many input records earlier runs have used. This run continues after them. */
  readonly #usedRecords: number
  /** Includes the records that were sent in aborted transactions. */
  #sentCount = 0
  #abortedCount = 0

  constructor(source: UserRecords | undefined, { inputSize, usedRecords = 0 }: Pick<Scenario, 'inputSize' | 'usedRecords'>) {
    this.#usedRecords = usedRecords
    this.#inputSize = inputSize && Math.min(inputSize, source?.size ?? inputSize)
    this.#source = source && skipRecords(source, usedRecords)
  }

  get isFixed(): boolean {
    return this.#inputSize !== undefined
  }

  /** How many records have been sent outside aborted transactions. */
  get committedCount(): number {
    return this.#sentCount - this.#abortedCount
  }

  get recordsLeft(): number {
    if (this.#inputSize !== undefined) return this.#inputSize - (this.#sentCount - this.#abortedCount)
    return (this.#source?.size ?? Number.POSITIVE_INFINITY) - this.#sentCount
  }

  /** Returns the feed's next record, and counts it as sent. */
  takeNext({ topic, keys: keyCount, value: valueTemplate, isAborted }: SteadyFeed): ProducerRecord {
    this.#sentCount += 1
    if (isAborted) this.#abortedCount += 1
    const number = this.#chooseRecordNumber(isAborted)
    // A feed with a limited number of keys cycles through the keys of the first records.
    const keyNumber = keyCount === undefined ? number : ((number - 1) % keyCount) + 1
    const key = this.#source?.recordAt(keyNumber).key ?? `${topic}-${this.#usedRecords + keyNumber}`
    const content = this.#source?.recordAt(number) ?? {
      value: valueTemplate.replaceAll('{n}', String(this.#usedRecords + number)),
    }
    return { topic, ...content, key }
  }

  #chooseRecordNumber(isAborted: boolean): number {
    if (this.#inputSize === undefined) return this.#sentCount
    if (!isAborted) return this.#sentCount - this.#abortedCount
    // Aborted records must not use up the fixed input. They are taken from after its end, and wrap around at the end of the source.
    const sourceSize = this.#source?.size ?? Number.POSITIVE_INFINITY
    return ((this.#inputSize + this.#abortedCount - 1) % sourceSize) + 1
  }
}

/** Skips the first `count` records of a source. If fewer than `count` would be left, none are skipped. */
const skipRecords = (source: UserRecords, count: number): UserRecords =>
  source.size < 2 * count ? source : { size: source.size - count, recordAt: number => source.recordAt(count + number) }
