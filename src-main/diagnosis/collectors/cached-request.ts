// Caches the response to a request that the diagnosis sends again and again. A diagnosis is needed most when requests hang, so a caller
// waits only briefly for a response, and otherwise gets the previous one.
// Example: a response takes 2 s. The caller gets the previous response after 300 ms, and so do others until the new one arrives.
import { resultWithin, type Time } from '../../base/scheduling/time.ts'

const requestWaitMaxMs = 300

interface CacheOptions<T> {
  readonly time: Time
  /** A response is reused until it has this age. */
  readonly maxAgeMs: number
  /** The result before the first response, and after a failure. */
  readonly fallback: T
  readonly waitMaxMs?: number
}

/** Returns a function that provides the latest response. At most one request is in flight. */
export function cachedRequest<T>(options: CacheOptions<T>, request: () => Promise<T>): () => Promise<T> {
  const { time, maxAgeMs, fallback, waitMaxMs = requestWaitMaxMs } = options
  const { clock, timers } = time
  let result = fallback
  let refreshedAtMs = Number.NEGATIVE_INFINITY
  /** Set while a request is in flight. Resolves when its response arrives, or after `waitMaxMs`. */
  let pending: Promise<unknown> | undefined

  function store(response: T): void {
    result = response
    refreshedAtMs = clock.nowMs()
    pending = undefined
  }

  return async () => {
    const needsRequest = pending === undefined && Math.abs(clock.nowMs() - refreshedAtMs) >= maxAgeMs
    if (needsRequest) {
      const refreshed = request()
        .catch(() => fallback)
        .then(store)
      pending = resultWithin(timers, waitMaxMs, refreshed)
    }
    await pending
    return result
  }
}
