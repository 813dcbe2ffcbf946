/** The interval at which `tick` must be called. */
export const tickIntervalMs = 1_000
const pauseMinMs = 4_000
/** After a pause, expired sessions and transactions cause errors for about this long. */
const recoveryMs = 15_000

/** Detects that the broker itself was not running, for example because the computer slept. Clients are not blamed for what follows. */
export class PauseDetector {
  #tickedMs = Number.POSITIVE_INFINITY
  /** When the most recent pause ended. 0 if there was none. */
  resumedMs = 0

  tick(nowMs: number): void {
    this.check(nowMs)
    this.#tickedMs = nowMs
  }

  /** After a pause, requests can be handled before the next tick. */
  check(nowMs: number): void {
    if (nowMs - this.#tickedMs > pauseMinMs) this.resumedMs = this.#tickedMs = nowMs
  }

  isRecovering(nowMs: number): boolean {
    return nowMs - this.resumedMs < recoveryMs
  }
}
