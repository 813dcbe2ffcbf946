import type { Timers } from '../../kafka/env/clock.ts'
import { type CancelSignal, onCancel, pause, throwIfCancelled } from '../cancel.ts'
import { Canceller } from '../canceller.ts'

/** A pause that can be ended early. */
export class WakeablePause {
  readonly #timers: Timers
  /** Ends the current pause. Undefined while there is none. */
  #currentPause: Canceller | undefined
  #isWoken = false

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** Returns immediately if `wake` was called since the last pause. Rejects only with CANCELLED, when the signal aborts. */
  async sleep(delayMs: number, signal: CancelSignal): Promise<void> {
    if (!this.#isWoken) {
      const currentPause = new Canceller()
      this.#currentPause = currentPause
      const stopWaiting = onCancel(signal, () => currentPause.abort())
      await pause(this.#timers, delayMs, currentPause.signal).catch(() => undefined)
      stopWaiting()
      this.#currentPause = undefined
    }
    this.#isWoken = false
    throwIfCancelled(signal)
  }

  wake(): void {
    this.#isWoken = true
    this.#currentPause?.abort()
  }
}

/**
 * Sends heartbeats while `work` is running, so that a member that is busy with its partitions stays in the group. Their results are
 * ignored, because the next regular request gets the same response.
 */
export async function whileBeating<T>(
  timers: Timers,
  intervalMs: number,
  sendHeartbeat: () => Promise<unknown>,
  work: () => Promise<T>,
): Promise<T> {
  const done = new Canceller()
  const runHeartbeatLoop = async (): Promise<void> => {
    for (;;) {
      await pause(timers, intervalMs, done.signal)
      await sendHeartbeat().catch(() => undefined)
    }
  }
  // The loop ends with a rejection, when `done` cancels its pause.
  runHeartbeatLoop().catch(() => undefined)
  try {
    return await work()
  } finally {
    done.abort()
  }
}
