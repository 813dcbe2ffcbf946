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

/**
 * Remembers the topics in the Metadata responses that the proxy forwards. The proxy needs their names, because newer versions of Produce
 * and Fetch identify a topic only by its id. `upstream` sends the proxy's own requests to the real cluster.
 */
export class KnownTopics {
  /** The partition count and replication factor of each topic, by name. */
  readonly shapes = new Map<string, ProxiedTopic>()
  readonly #namesById = new Map<string, string>()
  readonly #idsToLookUp = new Set<string>()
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
      if (topicId !== zeroUuid) setNewest(this.#namesById, topicId, name, topicsMax)
      setNewest(
        this.shapes,
        name,
        { partitions: partitions.length, replicas: partitions[0]?.replicaNodes.length ?? 1 },
        topicsMax,
      )
    }
  }

  /** Returns undefined for an unknown id, and looks it up in the background: a client may have learned it before the proxy started. */
  readonly nameOf = (topicId: string): string | undefined => {
    const name = this.#namesById.get(topicId)
    if (name === undefined && topicId !== zeroUuid) this.#lookUp(topicId)
    return name
  }

  /** Queues the id, and requests the metadata of all queued ids, unless the last request was too recent. Failures are ignored. */
  #lookUp(topicId: string): void {
    if (this.#idsToLookUp.size < lookupBatchMax) this.#idsToLookUp.add(topicId)
    if (this.#clock.monotonicMs() - this.#lastLookupMs < lookupIntervalMs) return
    this.#lastLookupMs = this.#clock.monotonicMs()
    const requested = [...this.#idsToLookUp].map(id => ({ topicId: id, name: null }))
    this.#idsToLookUp.clear()
    this.#upstream.topics(requested).then(
      response => response && this.learn(response),
      () => undefined,
    )
  }
}
