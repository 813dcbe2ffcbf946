import { orCancelled } from '../../../../broker-core/client/cancel.ts'
import type { Destination, KafkaClient, SendOptions } from '../../../../broker-core/client/kafka-client.ts'
import { batchesInAnswer } from '../../../../broker-core/client/reading/answer-batches.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { batchBaseOffset, batchLastOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import { withSend } from '../../../base/with-send.ts'

export type FetchRequest = RequestOf<typeof fetch>
export type FetchResponse = ResponseOf<typeof fetch>
export type SendFetch = (request: FetchRequest, to: Destination, options?: SendOptions) => Promise<FetchResponse>
type RequestedTopic = FetchRequest['topics'][number]
type PartitionData = FetchResponse['responses'][number]['partitions'][number]

/** Returns a client whose Fetch requests go to `sendFetch`. */
export const withFetch = (client: KafkaClient, sendFetch: SendFetch): KafkaClient =>
  withSend(client, (api, body, to, options) =>
    api.name === fetch.name ? (sendFetch(body as FetchRequest, to, options) as never) : client.send(api, body, to, options),
  )

/** One partition's part of a Fetch response. It can serve any fetch offset from `firstOffset` to `lastOffset`. */
interface Entry {
  /** Identifies the topic and the partition. */
  readonly key: string
  readonly firstOffset: number
  readonly lastOffset: number
  readonly data: PartitionData
  readonly bytes: number
  readonly atMs: number
}

/** The oldest entries are evicted first. */
const cachedBytesMax = 33_554_432
/** Small entries count as this size, which also limits their number. */
const entryBytesMin = 8_192
/** Entries expire, because compaction, retention and truncation can change batches after they were fetched. */
const maxAgeMs = 600_000
/** The isolation level of a Fetch request. */
const readUncommitted = 0

const toKey = ({ topic, topicId }: RequestedTopic, partition: number): string => `${topic} ${topicId} ${partition}`

/**
 * Answers Fetch requests from earlier responses, which saves fetching the same batch again for each offset in it. Only read_committed
 * requests for a single topic are cached, so all cached batches are below the last stable offset. The log start and end offsets in a
 * cached response are those at the time of the original fetch.
 */
export class BatchCache {
  readonly #client: KafkaClient
  #entries: Entry[] = []
  readonly #inFlightByKey = new Map<string, Promise<unknown>>()

  constructor(client: KafkaClient) {
    this.#client = client
  }

  /** Returns a client that reads through this cache, and sends all other requests with `client`. */
  wrap(client: KafkaClient = this.#client): KafkaClient {
    return withFetch(client, (request, to, options) =>
      this.#fetch(request, options, misses => client.send(fetch, misses, to, options)),
    )
  }

  clear(): void {
    this.#entries = []
  }

  /** Serves the cached partitions itself, and uses `send` to request the others. */
  async #fetch(request: FetchRequest, options: SendOptions | undefined, send: (misses: FetchRequest) => Promise<FetchResponse>) {
    const [topic, ...otherTopics] = request.topics
    const isCacheable = topic !== undefined && otherTopics.length === 0 && request.isolationLevel !== readUncommitted
    if (!isCacheable) return await send(request)

    // Wait for requests that are in flight for these partitions, because their responses may fill the cache. This is a loop, because
    // another caller that was waiting too may have sent a new request first.
    const keys = topic.partitions.map(it => toKey(topic, it.partition))
    const listInFlight = () => keys.flatMap(key => this.#inFlightByKey.get(key) ?? [])
    while (listInFlight().length > 0) await orCancelled(Promise.allSettled(listInFlight()), options?.signal)

    const { cachedPart, misses } = this.#splitByCache(topic)
    if (misses.length === 0) return { ...fetch.response.zero, responses: [cachedPart] }

    const missingPart = { ...topic, partitions: misses }
    const pendingResponse = send({ ...request, topics: [missingPart] })
    for (const { partition } of misses) this.#inFlightByKey.set(toKey(topic, partition), pendingResponse)
    try {
      const response = await pendingResponse
      this.#addResponse(missingPart, response)
      // The result lists the topic twice: with the fetched partitions, and with the cached ones.
      return { ...response, responses: [...response.responses, cachedPart] }
    } finally {
      for (const { partition } of misses) this.#inFlightByKey.delete(toKey(topic, partition))
    }
  }

  /** Returns the topic's part of a response with the partitions that are cached, and the requested partitions that are not. */
  #splitByCache(topic: RequestedTopic) {
    const hits = topic.partitions.map(it => this.#find(toKey(topic, it.partition), it.fetchOffset))
    return {
      cachedPart: { topic: topic.topic, topicId: topic.topicId, partitions: hits.flatMap(it => it?.data ?? []) },
      misses: topic.partitions.filter((_, index) => hits[index] === undefined),
    }
  }

  #addResponse(topic: RequestedTopic, response: FetchResponse): void {
    const fetchOffsets = new Map(topic.partitions.map(it => [it.partition, it.fetchOffset]))
    for (const data of response.responses.flatMap(it => it.partitions)) {
      const fetchOffset = fetchOffsets.get(data.partitionIndex) ?? Number.POSITIVE_INFINITY
      this.#add(toKey(topic, data.partitionIndex), fetchOffset, data)
    }
  }

  #find(key: string, offset: number): Entry | undefined {
    const oldestMs = this.#client.env.clock.monotonicMs() - maxAgeMs
    return this.#entries.findLast(
      it => it.firstOffset <= offset && offset <= it.lastOffset && it.key === key && it.atMs > oldestMs,
    )
  }

  #add(key: string, fetchOffset: number, data: PartitionData): void {
    const { env } = this.#client
    const records = data.records?.chunks[0]
    if (data.errorCode !== 0 || records === undefined) return
    const { batches } = batchesInAnswer(records, { from: fetchOffset, highWatermark: data.highWatermark }, env)
    // An intact batch is given as its bytes, and a damaged one as an object that describes the damage.
    const intactBatches = batches.filter(it => it instanceof Uint8Array)
    const [firstBatch] = intactBatches
    // A response with a damaged batch is not cached, because finding the end of the damage needs fresh responses from the broker.
    if (firstBatch === undefined || intactBatches.length < batches.length) return
    // The first batch may begin before the fetch offset, or after it if the log has a gap there.
    const firstOffset = Math.min(fetchOffset, batchBaseOffset(firstBatch, 0))
    const lastOffset = batchLastOffset(intactBatches.at(-1) ?? firstBatch, 0)
    const bytes = Math.max(entryBytesMin, records.length)
    this.#entries.push({ key, firstOffset, lastOffset, data, bytes, atMs: env.clock.monotonicMs() })
    this.#evictOldest()
  }

  #evictOldest(): void {
    let totalBytes = this.#entries.reduce((sum, it) => sum + it.bytes, 0)
    while (totalBytes > cachedBytesMax) totalBytes -= this.#entries.shift()?.bytes ?? totalBytes
  }
}
