import { quotaEntityKey, type MetadataImage, type QuotaEntityPart } from '../../controller/image.ts'
import { Rate, defaultWindow, windowMs, type QuotaWindow } from './rate.ts'
import { setNewest } from '../../../kafka/base/newest-entries.ts'

type BandwidthQuota = 'producer_byte_rate' | 'consumer_byte_rate'
/** `request_percentage` is a percentage of the time of this broker's only thread. */
type ClientQuota = BandwidthQuota | 'request_percentage' | 'controller_mutation_rate'

/** The authenticated user and the client id. */
export interface QuotaClient {
  readonly user: string
  readonly clientId: string
}

/** The most rates that are kept in memory. Beyond this number, the least recently used one is dropped. */
const ratesMax = 10_000

/**
 * Finds a client's quota, measures its usage on this broker, and computes its throttle time (QUO-01 to QUO-03, QUO-05). Usage is measured
 * as a `Rate` over a sliding window. Clients under a common quota, such as all clients of one user, share one rate.
 */
export class ClientQuotas {
  readonly #getMetadata: () => MetadataImage
  readonly #window: QuotaWindow
  readonly #rates = new Map<string, Rate>()

  constructor(image: () => MetadataImage, window: QuotaWindow = defaultWindow) {
    this.#getMetadata = image
    this.#window = window
  }

  /** True when there are no quotas, so that nothing needs to be counted. */
  areNone(): boolean {
    return this.#getMetadata().quotas.size === 0
  }

  /** Returns how many bytes a client may transfer within one sliding window, or Infinity if it has no quota. */
  windowBytes(quota: BandwidthQuota, client: QuotaClient): number {
    const limit = this.limitOf(quota, client)
    return limit === undefined ? Number.POSITIVE_INFINITY : limit.perSecond * (windowMs(this.#window) / 1000)
  }

  /** Counts the usage and returns the time to wait; 0 while the client is within its quota. */
  record(quota: ClientQuota, client: QuotaClient, usage: number, nowMs: number): number {
    const limit = this.limitOf(quota, client)
    if (limit === undefined) return 0
    const rate = this.#getOrCreateRate(`${quota}\u0000${limit.share}`)
    rate.record(usage, nowMs)
    return rate.throttleMs(limit.perSecond, nowMs)
  }

  /** Subtracts bytes that were counted but not sent. */
  unrecord(quota: BandwidthQuota, client: QuotaClient, bytes: number, nowMs: number): void {
    const limit = this.limitOf(quota, client)
    if (limit !== undefined) this.#getOrCreateRate(`${quota}\u0000${limit.share}`).record(-bytes, nowMs)
  }

  /** Returns the quota that applies to a client, if any. `share` identifies the clients whose usage is added up for that quota. */
  limitOf(quota: ClientQuota, client: QuotaClient): { readonly perSecond: number; readonly share: string } | undefined {
    const { quotas } = this.#getMetadata()
    if (quotas.size === 0) return undefined
    for (const { key, share } of listQuotaEntities(client)) {
      const perSecond = quotas.get(key)?.values.get(quota)
      if (perSecond !== undefined) return { perSecond, share }
    }
    return undefined
  }

  #getOrCreateRate(rateKey: string): Rate {
    const rate = this.#rates.get(rateKey) ?? new Rate('whole-window', this.#window)
    setNewest(this.#rates, rateKey, rate, ratesMax)
    return rate
  }
}

/**
 * QUO-02: yields the entities whose quota could apply to a client, in order of precedence: user and client id, then user, then client id.
 * A null name stands for the default entity. `key` finds the quota in the metadata, and `share` is as in `limitOf`.
 */
function* listQuotaEntities({ user, clientId }: QuotaClient): Generator<{ readonly key: string; readonly share: string }> {
  for (const userName of [user, null]) {
    for (const clientName of [clientId, null]) {
      yield {
        key: quotaEntityKey([toEntityPart('user', userName), toEntityPart('client-id', clientName)]),
        share: `${user}\u0000${clientId}`,
      }
    }
    yield { key: quotaEntityKey([toEntityPart('user', userName)]), share: `user\u0000${user}` }
  }
  for (const clientName of [clientId, null])
    yield { key: quotaEntityKey([toEntityPart('client-id', clientName)]), share: `client\u0000${clientId}` }
}

const toEntityPart = (entityType: string, entityName: string | null): QuotaEntityPart => ({ entityType, entityName })
