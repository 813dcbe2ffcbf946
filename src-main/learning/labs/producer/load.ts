// The load of the producer lab, in which users try out producer settings: how many records to send, and what they contain.
import type { ParsedOf } from '../../../contract/contract.ts'

export type ProducerLabSettings = ParsedOf<'labs.produce'>

/** Value of the records that the lab sends. */
export interface Order {
  readonly order: number
  readonly customer: string
  readonly note: string
}

/** After the event loop was blocked, the load catches up by at most this much time. */
const catchUpMaxMs = 200

/** Computes how many records are due, spread evenly at the given rate. */
export class LoadPace {
  #lastMs: number
  /** The records that are due but not yet returned, including a fraction. Starts at 1, so that the first record is sent at once. */
  #recordsOwed = 1

  constructor(nowMs: number) {
    this.#lastMs = nowMs
  }

  /** Returns how many records have become due since the previous call. */
  due(nowMs: number, recordsPerSecond: number): number {
    this.#recordsOwed += (Math.min(nowMs - this.#lastMs, catchUpMaxMs) * recordsPerSecond) / 1_000
    this.#lastMs = nowMs
    const count = Math.floor(this.#recordsOwed)
    this.#recordsOwed -= count
    return count
  }
}

const customerCount = 1_000
const words = [
  'the',
  'parcel',
  'goes',
  'to',
  'a',
  'neighbour',
  'please',
  'ring',
  'twice',
  'coffee',
  'beans',
  'green',
  'tea',
  'and',
  'two',
  'blue',
  'cups',
  'leave',
  'it',
  'at',
  'door',
  'after',
  'noon',
  'call',
  'before',
  'delivery',
  'gift',
  'wrap',
]
const noteBytesMax = 100_000
const wordBytesMax = 10
/** Length of the JSON of an order with empty fields. */
const emptyOrderBytes = '{"order":,"customer":"","note":""}'.length

/** Generates orders of a given size. Their notes consist of words, so they compress like text. `random` is like `Math.random`. */
export function createOrderGenerator(
  random: () => number,
): (settings: ProducerLabSettings) => { key: string | null; value: Order } {
  // Each note is an excerpt of this text that begins at a random word in its first half.
  let wordPool = ''
  while (wordPool.length < noteBytesMax * 2) wordPool += `${words[Math.floor(random() * words.length)]} `
  let order = 0
  return ({ keys, recordBytes }) => {
    order += 1
    const customer = `customer-${keys === 'one' ? 1 : 1 + Math.floor(random() * customerCount)}`
    const noteBytes = Math.max(0, recordBytes - emptyOrderBytes - String(order).length - customer.length)
    const from = wordPool.indexOf(' ', Math.floor(random() * (noteBytesMax - wordBytesMax))) + 1
    return { key: keys === 'none' ? null : customer, value: { order, customer, note: wordPool.slice(from, from + noteBytes) } }
  }
}
