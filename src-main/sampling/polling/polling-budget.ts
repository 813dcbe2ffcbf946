// A token bucket for each purpose of the monitoring traffic. It only applies to a cluster that is too large to be read in each poll.
// Example: 'members' earns 6,000 bytes per second, and can save up 60,000. If it has 10,000 and a response takes 40,000, its
// balance is -30,000, and no further group is described for 5 s.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { withSend } from '../../base/with-send.ts'

/**
 * The bytes per second that monitoring may spend on a large cluster, requests and responses together. With the metadata of all topics
 * (`all-topics.ts`) and the timeline's polls, they stay below 150 kB/s. What a purpose does not use goes to `turn`.
 */
const bytesPerSecond = {
  /** The offsets of the groups and topics on screen. */
  shown: 35_000,
  /** The offsets of the groups with the worst lag. */
  worst: 15_000,
  /** The offsets of all other groups and topics, which take turns in the background. */
  turn: 25_000,
  /** ListGroups. */
  listing: 8_000,
  /** The members of groups. */
  members: 6_000,
  /** The sizes, configs and start offsets in the list of topics. */
  details: 10_000,
  /** The timestamps of unconsumed records. */
  ages: 5_000,
  /** The transaction markers and open transactions in front of stalled groups. */
  findings: 6_000,
} as const

export type Purpose = keyof typeof bytesPerSecond

const purposes = Object.keys(bytesPerSecond) as Purpose[]
/** A purpose saves up for at most this long, which limits its bursts. */
const savedSeconds = 10
const turnBytesMax = 1_000_000

const findBalanceMax = (purpose: Purpose): number => (purpose === 'turn' ? turnBytesMax : bytesPerSecond[purpose] * savedSeconds)

/**
 * Limits the traffic of monitoring. Work may start while its purpose has a positive balance, and may overdraw it, so that one large
 * response delays the next one instead of never being requested.
 */
export class PollingBudget {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #balances = new Map(purposes.map(purpose => [purpose, findBalanceMax(purpose)]))
  #creditedAtMs: number
  /** False while the cluster is small enough to be read completely in each poll. Only the sampler sets it. */
  isLimited = false

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
    this.#creditedAtMs = clock.monotonicMs()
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

  /** Cancels a purpose's debt, for work that the user is waiting for. */
  forgive(purpose: Purpose): void {
    if (this.available(purpose) < 0) this.#balances.set(purpose, 0)
  }

  /** Returns a client that charges its traffic to the purpose. */
  meter(client: KafkaClient, purpose: Purpose): KafkaClient {
    return withSend(client, (api, body, to, options) =>
      client.send(api, body, to, {
        ...options,
        waitsWhileReceiving: true,
        onBytes: (bytes, direction) => {
          this.charge(purpose, bytes)
          options?.onBytes?.(bytes, direction)
        },
      }),
    )
  }

  /** Adds what each purpose has earned since the last call. What exceeds its maximum balance goes to `turn`. */
  #refill(): void {
    const nowMs = this.#clock.monotonicMs()
    const seconds = (nowMs - this.#creditedAtMs) / 1_000
    this.#creditedAtMs = nowMs
    let overflowBytes = 0
    for (const [purpose, balance] of this.#balances) {
      const uncappedBalance = balance + bytesPerSecond[purpose] * seconds
      const cappedBalance = Math.min(uncappedBalance, findBalanceMax(purpose))
      overflowBytes += uncappedBalance - cappedBalance
      this.#balances.set(purpose, cappedBalance)
    }
    this.#balances.set('turn', Math.min(turnBytesMax, (this.#balances.get('turn') ?? 0) + overflowBytes))
  }
}
