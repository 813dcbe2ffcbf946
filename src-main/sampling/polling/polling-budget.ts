// Limits the traffic that monitoring causes in a cluster that is too large to be read in each poll. Every request has a purpose, and
// each purpose has a token bucket of bytes.
// Example: 'members' earns 6,000 bytes per second, and can save up 60,000. If it has 10,000 and a response takes 40,000, its
// balance is -30,000, and no further group is described for 5 s.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { withSend } from '../../base/with-send.ts'

/**
 * The bytes per second that monitoring may spend on a large cluster, requests and responses together. What a purpose does not use goes
 * to `backgroundOffsets`. With the topic metadata and the timeline, which have their own limits, the sum stays below 150 kB/s.
 */
const bytesPerSecond = {
  /** The offsets of the groups and topics on screen. */
  onScreen: 35_000,
  /** The offsets of the groups with the highest lag. */
  highestLag: 15_000,
  /** The offsets of all other groups and topics, which take turns in the background. */
  backgroundOffsets: 25_000,
  /** ListGroups. */
  listing: 8_000,
  /** The members of groups. */
  members: 6_000,
  /** The sizes, configs and start offsets in the list of topics. */
  topicDetails: 10_000,
  /** The timestamps of unconsumed records. */
  timestamps: 5_000,
  /** What the diagnosis reads about stalled groups: transaction markers and open transactions at their committed offsets. */
  findings: 6_000,
} as const

export type Purpose = keyof typeof bytesPerSecond

const purposes = Object.keys(bytesPerSecond) as Purpose[]
/** A purpose saves up for at most this long, which limits its bursts. */
const savedSeconds = 10
/** The background batches are large, so their purpose may save up more. */
const backgroundBalanceMax = 1_000_000

const findBalanceMax = (purpose: Purpose): number =>
  purpose === 'backgroundOffsets' ? backgroundBalanceMax : bytesPerSecond[purpose] * savedSeconds

/**
 * Limits the traffic of monitoring. Work may start while its purpose has a positive balance, and may overdraw it, so that one large
 * response delays the next one instead of never being requested.
 */
export class PollingBudget {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #balances = new Map(purposes.map(purpose => [purpose, findBalanceMax(purpose)]))
  #refilledAtMs: number
  /** False while the cluster is small enough to be read completely in each poll. Only the sampler sets it. */
  isLimited = false

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
    this.#refilledAtMs = clock.monotonicMs()
  }

  /** Infinity for a small cluster. Negative while the purpose is overdrawn. */
  available(purpose: Purpose): number {
    if (!this.isLimited) return Number.POSITIVE_INFINITY
    this.#refill()
    return this.#balances.get(purpose) ?? 0
  }

  /** A negative amount is a refund. */
  charge(purpose: Purpose, bytes: number): void {
    if (!this.isLimited) return
    this.#refill()
    this.#balances.set(purpose, (this.#balances.get(purpose) ?? 0) - bytes)
  }

  /** Raises a negative balance to zero, for work that the user is waiting for. */
  forgive(purpose: Purpose): void {
    if (this.available(purpose) < 0) this.#balances.set(purpose, 0)
  }

  /** Returns a client that charges its traffic to the purpose. */
  meter(client: KafkaClient, purpose: Purpose): KafkaClient {
    return withSend(client, (api, body, to, options) =>
      client.send(api, body, to, {
        ...options,
        // The request does not time out while a large response is still arriving.
        waitsWhileReceiving: true,
        onBytes: (bytes, direction) => {
          this.charge(purpose, bytes)
          options?.onBytes?.(bytes, direction)
        },
      }),
    )
  }

  /** Adds what each purpose has earned since the last call. What exceeds its maximum balance goes to `backgroundOffsets`. */
  #refill(): void {
    const nowMs = this.#clock.monotonicMs()
    const seconds = (nowMs - this.#refilledAtMs) / 1_000
    this.#refilledAtMs = nowMs
    let overflowBytes = 0
    for (const [purpose, balance] of this.#balances) {
      const uncappedBalance = balance + bytesPerSecond[purpose] * seconds
      const cappedBalance = Math.min(uncappedBalance, findBalanceMax(purpose))
      overflowBytes += uncappedBalance - cappedBalance
      this.#balances.set(purpose, cappedBalance)
    }
    this.#balances.set(
      'backgroundOffsets',
      Math.min(backgroundBalanceMax, (this.#balances.get('backgroundOffsets') ?? 0) + overflowBytes),
    )
  }
}
