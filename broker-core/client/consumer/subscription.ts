import type { CancelTimer } from '../../kafka/env/clock.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ClusterMetadata } from '../metadata/cluster-metadata.ts'

/** Selects topics by name. A RegExp fits this interface. */
export interface TopicPattern {
  test(name: string): boolean
}

export interface SubscriptionOptions {
  readonly client: KafkaClient
  /** Whether a pattern skips internal topics, as with `exclude.internal.topics`. */
  readonly leavesOutInternal: boolean
  /** Called when the topics or their number of partitions have changed. */
  readonly onChange: () => void
  /** Called each time that a topic of the subscription cannot be read: it does not exist, or the user has no permission. */
  readonly onMissing: (error: KafkaClientError) => void
}

/** How often to look for topics that do not exist yet, or are not permitted yet. */
const missingTopicsEveryMs = 1_000

/** The topics of a subscription. Notices when topics are created or deleted, or get more partitions. */
export class Subscription {
  readonly #options: SubscriptionOptions
  /** Either a list of names, or a pattern, which is recognized by its `test` method. */
  readonly #subscribed: readonly string[] | TopicPattern
  #topics: readonly string[]
  /** The topics and their partition counts at the last refresh, as one string that is easy to compare. */
  #lastSignature: string | undefined
  #cancelTimer: CancelTimer | undefined
  #isStopped = false

  constructor(subscribed: readonly string[] | TopicPattern, options: SubscriptionOptions) {
    this.#subscribed = subscribed
    this.#options = options
    this.#topics = 'test' in subscribed ? [] : [...subscribed]
  }

  topics(): readonly string[] {
    return this.#topics
  }

  /** Refreshes the metadata now, and again every `metadata.max.age.ms`, or sooner while topics are missing. */
  async follow(): Promise<void> {
    const { client } = this.#options
    let delayMs = client.settings.metadataMaxAgeMs
    try {
      // A pattern needs the metadata of all topics, which null requests.
      const cluster = await client.refresh('test' in this.#subscribed ? null : this.#subscribed)
      this.#update(cluster)
      const missing = this.#topics.filter(name => !exists(cluster, name))
      for (const name of missing) if (!this.#isStopped) this.#options.onMissing(explainMissingTopic(cluster, name))
      if (this.#topics.length === 0 || missing.length > 0) delayMs = Math.min(delayMs, missingTopicsEveryMs)
    } catch {
      // The error is not reported here, because the consumer's fetch and group requests will run into it too.
      delayMs = Math.min(delayMs, missingTopicsEveryMs)
    }
    if (!this.#isStopped) this.#cancelTimer = client.env.timers.after(delayMs, () => void this.follow())
  }

  #update(cluster: ClusterMetadata): void {
    const subscribed = this.#subscribed
    if ('test' in subscribed) {
      const matching = [...cluster.topics.values()].filter(
        topic => subscribed.test(topic.name) && !(this.#options.leavesOutInternal && topic.isInternal),
      )
      this.#topics = matching.map(topic => topic.name).sort()
    }
    const signature = this.#topics.map(name => `${name} ${cluster.topics.get(name)?.partitions.length ?? 0}`).join()
    const isChanged = this.#lastSignature !== undefined && this.#lastSignature !== signature
    this.#lastSignature = signature
    if (isChanged && !this.#isStopped) this.#options.onChange()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelTimer?.()
  }
}

function explainMissingTopic(cluster: ClusterMetadata, topic: string): KafkaClientError {
  const isDenied = cluster.topics.get(topic)?.error === 'TOPIC_AUTHORIZATION_FAILED'
  return new KafkaClientError(isDenied ? 'TOPIC_AUTHORIZATION_FAILED' : 'UNKNOWN_TOPIC_OR_PARTITION', { topic })
}

const exists = (cluster: ClusterMetadata, name: string): boolean => (cluster.topics.get(name)?.partitions.length ?? 0) > 0
