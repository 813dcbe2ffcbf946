import { orCancelled } from '../../../broker-core/client/cancel.ts'
import type { Destination, KafkaClient, SendOptions } from '../../../broker-core/client/kafka-client.ts'
import { batchesInAnswer } from '../../../broker-core/client/reading/answer-batches.ts'
import type { RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { batchBaseOffset, batchLastOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { withSend } from '../../base/with-send.ts'

export type FetchRequest = RequestOf<typeof fetch>
export type FetchResponse = ResponseOf<typeof fetch>
export type SendFetch = (request: FetchRequest, to: Destination, options?: SendOptions) => Promise<FetchResponse>
type PartitionData = FetchResponse['responses'][number]['partitions'][number]

/** Returns a client whose Fetch requests go to `sendFetch`. */
export const withFetch = (client: KafkaClient, sendFetch: SendFetch): KafkaClient =>
  withSend(client, (api, body, to, options) =>
    api.name === fetch.name ? (sendFetch(body as FetchRequest, to, options) as never) : client.send(api, body, to, options),
  )

interface Entry {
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
/** Compaction, retention and truncation change batches after they were fetched. */
const maxAgeMs = 600_000

/**
 * Answers Fetch requests for one topic from earlier responses, because a broker returns a whole batch for each offset in it. Only
 * batches below the last stable offset are kept. A cached response has the log start and end offsets of its time.
 */
export class BatchCache {
  readonly #client: KafkaClient
  #entries: Entry[] = []
  readonly #pending = new Map<string, Promise<unknown>>()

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

  async #fetch(request: FetchRequest, options: SendOptions | undefined, send: (misses: FetchRequest) => Promise<FetchResponse>) {
    const [topic, ...others] = request.topics
    if (topic === undefined || others.length > 0 || request.isolationLevel === 0) return await send(request)
    const keyOf = (partition: number) => `${topic.topic} ${topic.topicId} ${partition}`
    const keys = topic.partitions.map(it => keyOf(it.partition))
    // A request that is in flight may return the same batches.
    const findPending = () => keys.flatMap(key => this.#pending.get(key) ?? [])
    while (findPending().length > 0) await orCancelled(Promise.allSettled(findPending()), options?.signal)
    const hits = topic.partitions.map(it => this.#find(keyOf(it.partition), it.fetchOffset))
    const cached = { topic: topic.topic, topicId: topic.topicId, partitions: hits.flatMap(it => it?.data ?? []) }
    const misses = topic.partitions.filter((_, index) => hits[index] === undefined)
    if (misses.length === 0) return { ...fetch.response.zero, responses: [cached] }
    const sent = send({ ...request, topics: [{ ...topic, partitions: misses }] })
    for (const { partition } of misses) this.#pending.set(keyOf(partition), sent)
    try {
      const response = await sent
      const offsets = new Map(misses.map(it => [it.partition, it.fetchOffset]))
      for (const data of response.responses.flatMap(it => it.partitions))
        this.#add(keyOf(data.partitionIndex), offsets.get(data.partitionIndex) ?? Number.POSITIVE_INFINITY, data)
      return { ...response, responses: [...response.responses, cached] }
    } finally {
      for (const { partition } of misses) this.#pending.delete(keyOf(partition))
    }
  }

  #find(key: string, offset: number): Entry | undefined {
    const oldestMs = this.#client.env.clock.monotonicMs() - maxAgeMs
    return this.#entries.findLast(
      it => it.firstOffset <= offset && offset <= it.lastOffset && it.key === key && it.atMs > oldestMs,
    )
  }

  #add(key: string, from: number, data: PartitionData): void {
    const { env } = this.#client
    const records = data.records?.chunks[0]
    if (data.errorCode !== 0 || records === undefined) return
    const { batches } = batchesInAnswer(records, { from, highWatermark: data.highWatermark }, env)
    const intact = batches.filter(it => it instanceof Uint8Array)
    const [first] = intact
    // To find the end of damaged records, a reader needs the broker's own responses.
    if (first === undefined || intact.length < batches.length) return
    const firstOffset = Math.min(from, batchBaseOffset(first, 0))
    const lastOffset = batchLastOffset(intact.at(-1) ?? first, 0)
    const bytes = Math.max(entryBytesMin, records.length)
    this.#entries.push({ key, firstOffset, lastOffset, data, bytes, atMs: env.clock.monotonicMs() })
    let total = this.#entries.reduce((sum, it) => sum + it.bytes, 0)
    while (total > cachedBytesMax) total -= this.#entries.shift()?.bytes ?? total
  }
}
