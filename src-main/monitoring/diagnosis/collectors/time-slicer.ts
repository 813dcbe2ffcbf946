import { setImmediate } from 'node:timers/promises'

const sliceMs = 15

/** Returns a function that yields to the event loop if the caller has been running for a while. */
export function createTimeSlicer(): () => Promise<void> {
  let startedMs = performance.now()
  return async () => {
    if (performance.now() - startedMs < sliceMs) return
    await setImmediate()
    startedMs = performance.now()
  }
}
