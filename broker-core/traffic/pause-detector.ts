/** The interval at which `tick` must be called. */
export const tickIntervalMs = 1_000
/** A longer gap between two ticks counts as a pause. */
const pauseMinMs = 4_000
/** After a pause, expired sessions and transactions cause errors for about this long. */
const recoveryMs = 15_000

/** Detects that the broker itself was not running, for example because the computer slept. Clients are not blamed for what follows. */
export class PauseDetector {
  /** Infinity until the first tick, so that the start does not count as a pause. */
  #lastTickMs = Number.POSITIVE_INFINITY
  /** When the most recent pause ended. 0 if there was none. */
  resumedMs = 0

  tick(nowMs: number): void {
    this.check(nowMs)
    this.#lastTickMs = nowMs
  }

  /** Detects a pause that has just ended. Call it for each request too, because one may be handled before the first tick after a pause. */
  check(nowMs: number): void {
    if (nowMs - this.#lastTickMs > pauseMinMs) {
      this.#lastTickMs = nowMs
      this.resumedMs = nowMs
    }
  }

  isRecovering(nowMs: number): boolean {
    return nowMs - this.resumedMs < recoveryMs
  }
}
