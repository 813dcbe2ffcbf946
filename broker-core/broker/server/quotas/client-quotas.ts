import { quotaEntityKey, type MetadataImage, type QuotaEntityPart } from '../../controller/image.ts'
import { Rate, defaultWindow, windowMs, type RateWindow } from './rate.ts'
import { setNewest } from '../../../kafka/base/newest-entries.ts'

type BandwidthQuota = 'producer_byte_rate' | 'consumer_byte_rate'
/** Quotas of users and clients. Request time is measured in percent of this broker's one thread. */
type ClientQuota = BandwidthQuota | 'request_percentage' | 'controller_mutation_rate'

/** The authenticated user and the client id. */
export interface QuotaClient {
  readonly user: string
  readonly clientId: string
}

/** Rates in memory. Beyond it, the one unused for longest is dropped. */
const ratesMax = 10_000

/**
 * QUO-01 to QUO-03 on this broker (QUO-05): the quota of a client, and how long it must wait after a transfer. Clients under a
 * common quota, such as all clients of one user, share one rate.
 */
export class ClientQuotas {
  readonly #image: () => MetadataImage
  readonly #window: RateWindow
  readonly #rates = new Map<string, Rate>()

  constructor(image: () => MetadataImage, window: RateWindow = defaultWindow) {
    this.#image = image
    this.#window = window
  }

  /** True when there are no quotas, so that nothing needs to be counted. */
  areNone(): boolean {
    return this.#image().quotas.size === 0
  }

  /** Bytes that a client may transfer within the window of its rate; Infinity without a quota. */
  windowBytes(quota: BandwidthQuota, client: QuotaClient): number {
    const found = this.limitOf(quota, client)
    return found === undefined ? Number.POSITIVE_INFINITY : found.perSecond * (windowMs(this.#window) / 1000)
  }

  /** Counts the usage and returns the time to wait; 0 while the client is within its quota. */
  record(quota: ClientQuota, client: QuotaClient, used: number, nowMs: number): number {
    const found = this.limitOf(quota, client)
    if (found === undefined) return 0
    const rate = this.#rate(`${quota}\u0000${found.share}`)
    rate.record(used, nowMs)
    return rate.throttleMs(found.perSecond, nowMs)
  }

  /** Subtracts bytes that were counted but not sent. */
  unrecord(quota: BandwidthQuota, client: QuotaClient, bytes: number, nowMs: number): void {
    const found = this.limitOf(quota, client)
    if (found !== undefined) this.#rate(`${quota}\u0000${found.share}`).record(-bytes, nowMs)
  }

  /** The effective quota, and the name of the rate that counts for it. */
  limitOf(quota: ClientQuota, client: QuotaClient): { readonly perSecond: number; readonly share: string } | undefined {
    const { quotas } = this.#image()
    if (quotas.size === 0) return undefined
    for (const { key, share } of levels(client)) {
      const perSecond = quotas.get(key)?.values.get(quota)
      if (perSecond !== undefined) return { perSecond, share }
    }
    return undefined
  }

  #rate(share: string): Rate {
    const rate = this.#rates.get(share) ?? new Rate('whole-window', this.#window)
    setNewest(this.#rates, share, rate, ratesMax)
    return rate
  }
}

/** QUO-02, the most specific level first. `share` names the clients that share a rate at this level. */
function* levels({ user, clientId }: QuotaClient): Generator<{ readonly key: string; readonly share: string }> {
  for (const userName of [user, null]) {
    for (const clientName of [clientId, null]) {
      yield { key: quotaEntityKey([part('user', userName), part('client-id', clientName)]), share: `${user}\u0000${clientId}` }
    }
    yield { key: quotaEntityKey([part('user', userName)]), share: `user\u0000${user}` }
  }
  for (const clientName of [clientId, null])
    yield { key: quotaEntityKey([part('client-id', clientName)]), share: `client\u0000${clientId}` }
}

const part = (entityType: string, entityName: string | null): QuotaEntityPart => ({ entityType, entityName })
