// Lets a chaos scenario freeze an application's requests at an exact moment, for example to kill it just before its commit is applied.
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

/** The size of the shared memory: four 32-bit cells. */
export const holdBytes = 16
/**
 * The index of each cell.
 * - `state`: `idle`, `holding`, or, while armed, the awaited event's index in `protocolEvents` plus 1.
 * - `topic`: the hash of the awaited topic's name, or `anyTopic`.
 * - `released`: how many holds have ended. `discarded`: how many of those dropped their requests.
 */
const cells = { state: 0, topic: 1, released: 2, discarded: 3 }
const idle = 0
const holding = -1
const anyTopic = 0
const pollIntervalMs = 2

/**
 * Stops an application at a protocol event, through memory shared by all brokers and the scenario. The scenario arms it, the first
 * broker that sees the event triggers it, and from then on every broker holds the application's writes until the scenario releases them.
 */
export class RequestHold {
  readonly #cells: Int32Array
  #waiting: Promise<boolean> | undefined

  constructor(memory: ArrayBufferLike) {
    this.#cells = new Int32Array(memory, 0, holdBytes / 4)
  }

  /** Starts waiting for the event. `topic` is the hash of a topic's name, or 0 for any topic. */
  arm(event: ProtocolEvent, topic: number): void {
    Atomics.store(this.#cells, cells.topic, topic)
    Atomics.store(this.#cells, cells.state, protocolEvents.indexOf(event) + 1)
  }

  get isHolding(): boolean {
    return Atomics.load(this.#cells, cells.state) === holding
  }

  /** Ends the hold. `action` decides what happens to the held requests. */
  release(action: 'proceed' | 'discard'): void {
    if (action === 'discard') Atomics.add(this.#cells, cells.discarded, 1)
    Atomics.store(this.#cells, cells.state, idle)
    Atomics.add(this.#cells, cells.released, 1)
  }

  /** Begins to hold if this is the awaited event. `topics` has the hashes of the request's topics. Without any, it matches every topic. */
  trigger(event: string, topics: readonly number[]): void {
    const state = Atomics.load(this.#cells, cells.state)
    const topic = Atomics.load(this.#cells, cells.topic)
    const isAwaitedEvent = protocolEvents[state - 1] === event
    if (isAwaitedEvent && (topic === anyTopic || topics.length === 0 || topics.includes(topic)))
      Atomics.compareExchange(this.#cells, cells.state, state, holding)
  }

  /**
   * Undefined if nothing is held. Otherwise resolves with whether the request may proceed. All requests of a broker share the promise, so
   * they continue in their order of arrival.
   */
  wait(timers: Timers): Promise<boolean> | undefined {
    if (this.#waiting !== undefined) return this.#waiting
    const releasedBefore = Atomics.load(this.#cells, cells.released)
    const discardedBefore = Atomics.load(this.#cells, cells.discarded)
    if (!this.isHolding) return undefined
    this.#waiting = new Promise(resolve => {
      const poll = (): void => {
        if (Atomics.load(this.#cells, cells.released) === releasedBefore) return void timers.after(pollIntervalMs, poll)
        this.#waiting = undefined
        const mayProceed = Atomics.load(this.#cells, cells.discarded) === discardedBefore
        resolve(mayProceed)
      }
      timers.after(pollIntervalMs, poll)
    })
    return this.#waiting
  }
}
