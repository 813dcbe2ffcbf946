import { KafkaClientError } from './client-error.ts'
import type { KafkaClient } from './kafka-client.ts'

/** The latest lookup of a topic's metadata. */
interface Lookup {
  /** When the next lookup is due. Infinity while this one is still running. */
  untilMs: number
}

export const retryAfterMs = 100

export interface LeaderCallbacks {
  /** A lookup has ended, so whoever waits for a leader can try again. */
  readonly changed: () => void
  /** The topic does not exist or may not be accessed. */
  readonly onError: (topic: string, error: KafkaClientError) => void
}

/** Finds the leaders of partitions without waiting. A topic is looked up in the background when its metadata is old or stale. */
export class TopicLeaders {
  readonly #client: KafkaClient
  readonly #callbacks: LeaderCallbacks
  readonly #lookups = new Map<string, Lookup>()
  readonly #staleTopics = new Set<string>()

  constructor(client: KafkaClient, callbacks: LeaderCallbacks) {
    this.#client = client
    this.#callbacks = callbacks
  }

  /**
   * Called when a broker has rejected a request or cannot be reached. The topic is looked up before anything else is sent to its
   * partitions.
   */
  markStale(topic: string): void {
    this.#staleTopics.add(topic)
    const lookup = this.#lookups.get(topic)
    const hasFinished = lookup !== undefined && lookup.untilMs !== Number.POSITIVE_INFINITY
    // This makes the next lookup due at once.
    if (hasFinished) lookup.untilMs = 0
  }

  /** Returns the cached leader, or undefined if there is none or the topic is stale. Starts a lookup if one is due. */
  leaderOf(topic: string, partition: number, nowMs: number): number | undefined {
    const lookup = this.#lookups.get(topic)
    if (lookup === undefined || lookup.untilMs <= nowMs) void this.#lookUp(topic)
    if (this.#staleTopics.has(topic)) return undefined
    const leaderId = this.#client.cluster().topics.get(topic)?.partitions[partition]?.leaderId ?? -1
    return leaderId < 0 ? undefined : leaderId
  }

  async #lookUp(topic: string): Promise<void> {
    const lookup: Lookup = { untilMs: Number.POSITIVE_INFINITY }
    this.#lookups.set(topic, lookup)
    let validForMs = this.#client.settings.metadataMaxAgeMs
    try {
      const { partitions } = await this.#client.topic(topic)
      this.#staleTopics.delete(topic)
      if (partitions.some(it => it.leaderId < 0)) {
        // This marks the client's metadata as stale, so that the next lookup requests it again.
        this.#client.noteFailure(new KafkaClientError('LEADER_NOT_AVAILABLE', { topic }))
        validForMs = retryAfterMs
      }
    } catch (error) {
      validForMs = retryAfterMs
      if (error instanceof KafkaClientError && !['CLOSED', 'CANCELLED'].includes(error.code))
        this.#callbacks.onError(topic, error)
    }
    lookup.untilMs = this.#client.env.clock.monotonicMs() + validForMs
    this.#callbacks.changed()
  }
}
