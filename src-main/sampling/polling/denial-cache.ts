import { isDenial } from '../../base/missing-permission.ts'

/** The first backoff is short, because a newly granted permission may not have reached every broker yet. */
const firstBackoffMs = 10_000
const laterBackoffMs = 60_000
/** Beyond this size, the oldest denial is evicted. */
const denialsMax = 100_000

/**
 * Caches a connection's authorization failures. Each one adds a line to the cluster's authorizer log, so a denied request is only
 * repeated after a backoff.
 */
export interface DenialCache {
  /** The authorization error of the request that `key` identifies; undefined if there is none, or if it is time to retry. */
  get(key: string): unknown
  markDenied(key: string, denial: unknown): void
  markAllowed(key: string): void
  /** Runs the request, or rethrows the error with which it was recently denied. */
  guard<T>(key: string, request: () => Promise<T>): Promise<T>
  /** Call this when permissions have changed. */
  forget(): void
}

export function createDenialCache(nowMs: () => number): DenialCache {
  const denials = new Map<string, { readonly denial: unknown; readonly untilMs: number }>()
  const cache: DenialCache = {
    get(key) {
      const found = denials.get(key)
      return found !== undefined && nowMs() < found.untilMs ? found.denial : undefined
    },
    markDenied(key, denial) {
      // Requests that were sent at the same time count as one.
      if (cache.get(key) !== undefined) return
      // Deleting the expired entry first keeps the map ordered from oldest to newest.
      const wasDeniedBefore = denials.delete(key)
      const backoffMs = wasDeniedBefore ? laterBackoffMs : firstBackoffMs
      denials.set(key, { denial, untilMs: nowMs() + backoffMs })
      if (denials.size > denialsMax) denials.delete(denials.keys().next().value as string)
    },
    markAllowed: key => void denials.delete(key),
    async guard(key, request) {
      const denial = cache.get(key)
      if (denial !== undefined) throw denial
      try {
        const result = await request()
        cache.markAllowed(key)
        return result
      } catch (error) {
        if (isDenial(error)) cache.markDenied(key, error)
        throw error
      }
    },
    forget: () => denials.clear(),
  }
  return cache
}
