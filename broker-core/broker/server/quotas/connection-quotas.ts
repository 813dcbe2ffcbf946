import { ipOf } from '../../../kafka/env/network.ts'
import { quotaEntityKey, type MetadataImage } from '../../controller/image.ts'
import { Rate, defaultWindow, type QuotaWindow } from './rate.ts'
import { setNewest } from '../../../kafka/base/newest-entries.ts'

/** Rates are kept for at most this many addresses. The least recently used one is dropped first. */
const addressesMax = 10_000

/** Enforces `connection_creation_rate`, the number of connections per second that one IP address may open (QUO-01). */
export class ConnectionQuotas {
  readonly #image: () => MetadataImage
  readonly #nowMs: () => number
  readonly #window: QuotaWindow
  readonly #rates = new Map<string, Rate>()

  constructor(image: () => MetadataImage, nowMs: () => number, window: QuotaWindow = defaultWindow) {
    this.#image = image
    this.#window = window
    this.#nowMs = nowMs
  }

  /**
   * Counts a connection from `address:port`. Returns how long it should have waited; 0 when it is within the quota. A connection
   * above the quota does not count.
   */
  waitMs(remoteAddress: string): number {
    const { quotas } = this.#image()
    if (quotas.size === 0) return 0
    const address = ipOf(remoteAddress)
    // The quota of the address itself takes precedence over the default quota, whose entity name is null.
    const limitPerSecond = [address, null]
      .map(entityName => quotas.get(quotaEntityKey([{ entityType: 'ip', entityName }]))?.values.get('connection_creation_rate'))
      .find(rate => rate !== undefined)
    if (limitPerSecond === undefined) return 0
    const nowMs = this.#nowMs()
    const rate = this.#getOrCreateRate(address)
    rate.record(1, nowMs)
    const waitMs = rate.throttleMs(limitPerSecond, nowMs)
    if (waitMs > 0) rate.record(-1, nowMs)
    return waitMs
  }

  #getOrCreateRate(address: string): Rate {
    const rate = this.#rates.get(address) ?? new Rate('whole-window', this.#window)
    setNewest(this.#rates, address, rate, addressesMax)
    return rate
  }
}
