import { setTimeout as sleep } from 'node:timers/promises'
import { watched, type Watched } from '../base/scheduling/watch.ts'
import type { QuotaWait } from '../contract/views/cluster.ts'

/** A throttled client is usually throttled again by its next request. The notice stays in between. */
const lingerMs = 1_500

/** Collects the throttle times that brokers give the clients of each connection, including those in worker processes. */
export class QuotaWaits {
  /** When the longest wait of each connection ends, by `performance.now`. */
  readonly #untilMs = new Map<string, Watched<number>>()

  add(connection: string, throttleTimeMs: number): void {
    const untilMs = this.#of(connection)
    untilMs.set(Math.max(untilMs.value, performance.now() + throttleTimeMs))
  }

  /** Yields the remaining wait every second, and null while there is none. */
  async *watch(connection: string, signal: AbortSignal): AsyncGenerator<QuotaWait | null, void> {
    const untilMs = this.#of(connection)
    const remainingMs = () => untilMs.value - performance.now()
    for await (const _change of untilMs.read(signal)) {
      while (remainingMs() > -lingerMs && !signal.aborted) {
        yield { remainingMs: Math.max(0, Math.round(remainingMs())) }
        await sleep(1_000, undefined, { signal }).catch(() => undefined)
      }
      yield null
    }
  }

  #of(connection: string): Watched<number> {
    const untilMs = this.#untilMs.get(connection) ?? watched(Number.NEGATIVE_INFINITY)
    this.#untilMs.set(connection, untilMs)
    return untilMs
  }
}
