import type { Time } from './time.ts'

const sliceMs = 15

/** Returns a function that yields to the event loop if the caller has been running for a while. */
export function createTimeSlicer({ clock, timers }: Time): () => Promise<void> {
  let startedMs = clock.monotonicMs()
  return async () => {
    if (clock.monotonicMs() - startedMs < sliceMs) return
    await new Promise<void>(resolve => timers.soon(resolve))
    startedMs = clock.monotonicMs()
  }
}
