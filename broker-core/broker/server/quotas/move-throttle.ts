import { brokerValue, type BrokerLayers } from '../config-layers.ts'
import { rateWindow } from './rate-window.ts'
import { Rate } from './rate.ts'

/**
 * Throttles the moves of replicas between this broker's log directories (KIP-113). All moves share one rate limit, which is a dynamic
 * config and is therefore looked up each time.
 */
export class MoveThrottle {
  readonly #configLayers: BrokerLayers
  readonly #nowMs: () => number
  readonly #rate: Rate

  constructor(layers: BrokerLayers, nowMs: () => number) {
    this.#configLayers = layers
    this.#nowMs = nowMs
    // The rate is measured over the time since its oldest sample, rather than over the whole window.
    this.#rate = new Rate('since-first', rateWindow(layers, 'alter.log.dirs.replication.'))
  }

  /** Returns how many bytes may be copied now, but at most one second's worth. At 0 or less, the caller has to wait. */
  roomBytes(): number {
    const limitPerSecond = Number(
      brokerValue(this.#configLayers, 'replica.alter.log.dirs.io.max.bytes.per.second') ?? Number.MAX_SAFE_INTEGER,
    )
    return Math.min(this.#rate.room(limitPerSecond, this.#nowMs()), limitPerSecond)
  }

  /** Records the bytes that have been copied. */
  took(bytes: number): void {
    if (bytes > 0) this.#rate.record(bytes, this.#nowMs())
  }
}
