// Caches the Metadata response from each address for a second, so that clients that connect to the proxy at the same time share one
// request. Failures are not cached, so that a broker is used as soon as it is back.
import { setNewest } from '../../kafka/base/newest-entries.ts'
import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { metadata } from '../../kafka/protocol/messages/03-metadata.ts'

type Metadata = ResponseOf<typeof metadata>

interface CacheEntry {
  readonly response: Promise<Metadata>
  /** By the monotonic clock. */
  expiresMs: number
}

const cacheMs = 1_000

export class RecentMetadata {
  readonly #entries = new Map<string, CacheEntry>()
  readonly #fetch: (endpoint: Endpoint) => Promise<Metadata>
  readonly #addressesMax: number
  readonly #clock: Clock

  constructor(fetch: (endpoint: Endpoint) => Promise<Metadata>, addressesMax: number, clock: Clock) {
    this.#fetch = fetch
    this.#addressesMax = addressesMax
    this.#clock = clock
  }

  getOrFetch(endpoint: Endpoint): Promise<Metadata> {
    const key = endpointText(endpoint)
    const cached = this.#entries.get(key)
    if (cached !== undefined && this.#clock.monotonicMs() < cached.expiresMs) return cached.response
    // The entry stays valid while its request is in flight. Afterwards it expires soon, or at once if the request has failed.
    const entry: CacheEntry = { response: this.#fetch(endpoint), expiresMs: Number.POSITIVE_INFINITY }
    setNewest(this.#entries, key, entry, this.#addressesMax)
    entry.response.then(
      () => (entry.expiresMs = this.#clock.monotonicMs() + cacheMs),
      () => (entry.expiresMs = Number.NEGATIVE_INFINITY),
    )
    return entry.response
  }

  clear(): void {
    this.#entries.clear()
  }
}
