import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import type { Upstream } from './upstream.ts'

export interface ProxiedTopic {
  readonly partitions: number
  readonly replicas: number
}

/** Beyond this limit, the least recently seen topic is evicted. */
const topicsMax = 100_000
const lookupIntervalMs = 1_000
const lookupBatchMax = 100

/** Caches the topics in forwarded Metadata responses. Newer versions of Produce and Fetch name a topic only by its id. */
export class KnownTopics {
  readonly shapes = new Map<string, ProxiedTopic>()
  readonly #names = new Map<string, string>()
  readonly #missing = new Set<string>()
  readonly #upstream: Pick<Upstream, 'topics'>
  readonly #clock: Clock
  #lastLookupMs = Number.NEGATIVE_INFINITY

  constructor(upstream: Pick<Upstream, 'topics'>, clock: Clock) {
    this.#upstream = upstream
    this.#clock = clock
  }

  learn({ topics }: ResponseOf<typeof metadata>): void {
    for (const { name, topicId, partitions, errorCode } of topics) {
      if (name === null || errorCode !== 0) continue
      if (topicId !== zeroUuid) setNewest(this.#names, topicId, name, topicsMax)
      setNewest(
        this.shapes,
        name,
        { partitions: partitions.length, replicas: partitions[0]?.replicaNodes.length ?? 1 },
        topicsMax,
      )
    }
  }

  /** An unknown id is looked up in the background, because a client may have learned it before the proxy started. */
  readonly nameOf = (topicId: string): string | undefined => {
    const name = this.#names.get(topicId)
    if (name === undefined && topicId !== zeroUuid) this.#lookUp(topicId)
    return name
  }

  #lookUp(topicId: string): void {
    if (this.#missing.size < lookupBatchMax) this.#missing.add(topicId)
    if (this.#clock.monotonicMs() - this.#lastLookupMs < lookupIntervalMs) return
    this.#lastLookupMs = this.#clock.monotonicMs()
    const requested = [...this.#missing].map(id => ({ topicId: id, name: null }))
    this.#missing.clear()
    this.#upstream.topics(requested).then(
      response => response && this.learn(response),
      () => undefined,
    )
  }
}
