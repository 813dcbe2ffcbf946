import type { Timers } from '../../kafka/env/clock.ts'

/** `before-`: the request has arrived, but is not applied. `after-`: it is applied, but the client has no response. */
export const protocolEvents = [
  'before-commit',
  'after-commit',
  'before-produce',
  'after-produce',
  'after-fetch',
  'before-transaction-end',
  'after-transaction-end',
] as const
export type ProtocolEvent = (typeof protocolEvents)[number]

export const holdBytes = 16
// `state` is 0 while idle, `holding`, or the number of the awaited event, from 1.
const cells = { state: 0, topic: 1, released: 2, discarded: 3 }
const holding = -1
const pollIntervalMs = 2

/**
 * Stops an application at a protocol event, through memory shared by all brokers and their host. The host arms it, the first broker that
 * sees the event triggers it, and from then on every broker holds the application's writes until the host releases them.
 */
export class RequestHold {
  readonly #cells: Int32Array
  #waiting: Promise<boolean> | undefined

  constructor(memory: ArrayBufferLike) {
    this.#cells = new Int32Array(memory, 0, holdBytes / 4)
  }

  /** `topic` is a `nameHash`, or 0 for any topic. */
  arm(event: ProtocolEvent, topic: number): void {
    Atomics.store(this.#cells, cells.topic, topic)
    Atomics.store(this.#cells, cells.state, protocolEvents.indexOf(event) + 1)
  }

  get isHolding(): boolean {
    return Atomics.load(this.#cells, cells.state) === holding
  }

  release(held: 'proceed' | 'discard'): void {
    if (held === 'discard') Atomics.add(this.#cells, cells.discarded, 1)
    Atomics.store(this.#cells, cells.state, 0)
    Atomics.add(this.#cells, cells.released, 1)
  }

  /** Begins to hold if this is the awaited event. */
  trigger(event: string, topics: readonly number[]): void {
    const armed = Atomics.load(this.#cells, cells.state)
    const topic = Atomics.load(this.#cells, cells.topic)
    if (protocolEvents[armed - 1] === event && (topic === 0 || topics.length === 0 || topics.includes(topic)))
      Atomics.compareExchange(this.#cells, cells.state, armed, holding)
  }

  /**
   * Undefined if nothing is held. Otherwise resolves with whether the request may proceed. All requests of a broker share the promise, so
   * they continue in their order of arrival.
   */
  wait(timers: Timers): Promise<boolean> | undefined {
    if (this.#waiting !== undefined) return this.#waiting
    const released = Atomics.load(this.#cells, cells.released)
    const discarded = Atomics.load(this.#cells, cells.discarded)
    if (!this.isHolding) return undefined
    this.#waiting = new Promise(resolve => {
      const poll = (): void => {
        if (Atomics.load(this.#cells, cells.released) === released) return void timers.after(pollIntervalMs, poll)
        this.#waiting = undefined
        resolve(Atomics.load(this.#cells, cells.discarded) === discarded)
      }
      timers.after(pollIntervalMs, poll)
    })
    return this.#waiting
  }
}
