import { Fifo } from '../../../../broker-core/kafka/base/fifo.ts'
import type { Env } from '../../../../broker-core/kafka/env/env.ts'

export interface LinkShape {
  readonly roundTripMs: number
  /** In each direction. */
  readonly megabitsPerSecond: number
}

/** The bytes of one connection in one direction. */
export interface Flow {
  send(bytes: Uint8Array): void
  /** Drops the bytes that have not been transmitted. */
  close(): void
}

interface FlowState {
  readonly waiting: Uint8Array[]
  readonly deliver: (bytes: Uint8Array) => void
}

/** How long one flow may use the link before the next one gets its turn. */
const turnMs = 4
const packetBytes = 1_460

/** One direction of a link. Flows with waiting bytes take turns, so a small response overtakes a large one on another connection. */
export class SharedLink {
  /** The bytes transmitted so far. */
  bytes = 0
  readonly #env: Pick<Env, 'clock' | 'timers'>
  readonly #shape: () => LinkShape | undefined
  readonly #turns = new Fifo<FlowState>()
  readonly #inFlight = new Fifo<{ readonly dueMs: number; readonly deliver: () => void }>()
  #freeAtMs = 0
  #isTransmitting = false
  #isDelivering = false

  /** Without a shape, the link has no delay and no limit. */
  constructor(env: Pick<Env, 'clock' | 'timers'>, shape: () => LinkShape | undefined) {
    this.#env = env
    this.#shape = shape
  }

  open(deliver: (bytes: Uint8Array) => void): Flow {
    const flow: FlowState = { waiting: [], deliver }
    return {
      send: bytes => {
        if (flow.waiting.push(bytes) === 1) this.#turns.push(flow)
        if (this.#isTransmitting) return
        this.#isTransmitting = true
        this.#freeAtMs = this.#env.clock.monotonicMs()
        this.#transmit()
      },
      close: () => void flow.waiting.splice(0),
    }
  }

  /** Catches up if its timer was late, so real timers don't lower the bandwidth. */
  #transmit(): void {
    const nowMs = this.#env.clock.monotonicMs()
    while (this.#freeAtMs <= nowMs) {
      const flow = this.#turns.shift()
      if (flow === undefined) {
        this.#isTransmitting = false
        return
      }
      this.#takeTurn(flow)
    }
    this.#after(this.#freeAtMs - nowMs, () => this.#transmit())
  }

  #takeTurn(flow: FlowState): void {
    const bytes = flow.waiting.shift()
    if (bytes === undefined) return
    const { roundTripMs = 0, megabitsPerSecond = Infinity } = this.#shape() ?? {}
    const bytesPerMs = megabitsPerSecond * 125
    const chunk = bytes.subarray(0, Math.min(bytes.length, Math.max(packetBytes, bytesPerMs * turnMs)))
    if (chunk.length < bytes.length) flow.waiting.unshift(bytes.subarray(chunk.length))
    if (flow.waiting.length > 0) this.#turns.push(flow)
    this.bytes += chunk.length
    this.#freeAtMs += chunk.length / bytesPerMs
    this.#inFlight.push({ dueMs: this.#freeAtMs + roundTripMs / 2, deliver: () => flow.deliver(chunk) })
    if (this.#isDelivering) return
    this.#isDelivering = true
    this.#deliverDue()
  }

  /** One timer serves all chunks, because separate real timers could reorder them. */
  #deliverDue(): void {
    for (let next = this.#inFlight.first(); next !== undefined; next = this.#inFlight.first()) {
      const leftMs = next.dueMs - this.#env.clock.monotonicMs()
      if (leftMs > 0) return this.#after(leftMs, () => this.#deliverDue())
      this.#inFlight.shift()
      next.deliver()
    }
    this.#isDelivering = false
  }

  /** A tiny delay could be lost in rounding, and virtual time would then stand still. */
  #after(delayMs: number, callback: () => void): void {
    this.#env.timers.after(Math.max(delayMs, 0.001), callback)
  }
}
