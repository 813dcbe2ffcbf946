// A naive coordinator with one partition of `__consumer_offsets`. It remembers the true offsets of the group `g` at each second.
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient, SendOptions } from '../../../../broker-core/client/kafka-client.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { errorCode, type KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import type { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import {
  type CoordinatorRecord,
  encodeRecordKey,
  encodeRecordValue,
} from '../../../../broker-core/kafka/protocol/persisted/coordinator-record.ts'
import { offsetCommitRecord } from '../../../../broker-core/kafka/protocol/persisted/group/offsets.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { controlRecordKey, controlTypes } from '../../../../broker-core/kafka/records/control-records.ts'
import { withSend } from '../../../../src-main/base/with-send.ts'
import { loadGroupPast, loadPastOffsets } from '../../../../src-main/sampling/past-lag/commits/commit-log.ts'
import { BudgetExhausted } from '../../../../src-main/records/reading/background-reads.ts'
import { createDenialCache } from '../../../../src-main/sampling/polling/denial-cache.ts'
import { steadyEnv } from '../../../helpers/waiting/steady-env.ts'

const env = steadyEnv()
export const ordersId = 'AAAAAAAAAAAAAAAAAAAAAg'

interface Batch {
  readonly baseOffset: number
  readonly lastOffsetDelta: number
  readonly maxTimestampMs: number
  readonly producerId: number
  readonly control: boolean
  records: {
    readonly key: Uint8Array
    readonly value: Uint8Array | null
    readonly offsetDelta: number
    readonly timestampMs: number
  }[]
  isAborted?: boolean
}

export class OffsetsLog {
  second = 1
  partitionCount = 1
  batchesPerFetch = 1_000
  budgetFetches = Number.POSITIVE_INFINITY
  fetchCount = 0
  fetchError: KafkaErrorName = 'NONE'
  isShareGroup = false
  /** The timestamps of the records in `orders`. */
  orderSeconds: number[] = []
  /** The APIs that were called on the connection that the sampler polls on. */
  readonly sharedApis = new Set<string>()
  readonly missingTopics = new Set<string>()
  readonly truth: { readonly second: number; readonly partition: number; readonly offset: number | null; readonly at: number }[] =
    []
  #batches: Batch[] = []
  #endOffset = 0
  #open: { readonly batch: Batch; readonly apply: () => void }[] = []
  readonly #source = this.#createSource()

  /** `offsets` is by partition of `orders`. Null is a tombstone. */
  commit(offsets: Record<number, number | null>, { group = 'g', producerId = -1, topicId = zeroUuid } = {}): this {
    const commits = Object.entries(offsets).map(([partition, offset]) => ({ partition: Number(partition), offset }))
    const records = commits.map(({ partition, offset }) =>
      encode(offsetCommitRecord, { group, topic: 'orders', partition }, offset === null ? null : { offset, topicId }),
    )
    const batch = this.#append(records, producerId)
    const apply = () => {
      for (const commit of group === 'g' ? commits : [])
        if (!this.truth.some(it => it.partition === commit.partition && it.at > batch.baseOffset))
          this.truth.push({ ...commit, second: this.second, at: batch.baseOffset })
    }
    if (producerId < 0) apply()
    else this.#open.push({ batch, apply })
    return this
  }

  end(producerId: number, outcome: 'commit' | 'abort'): this {
    this.#append([{ key: controlRecordKey(controlTypes[outcome]), value: new Uint8Array(6) }], producerId, true)
    for (const { batch, apply } of this.#open.filter(it => it.batch.producerId === producerId))
      if (outcome === 'commit') apply()
      else batch.isAborted = true
    this.#open = this.#open.filter(it => it.batch.producerId !== producerId)
    return this
  }

  write<K, V>(definition: CoordinatorRecord<K, V>, key: K, value: Partial<V> | null): this {
    this.#append([encode(definition, key, value)], -1)
    return this
  }

  at(second: number): this {
    this.second = second
    return this
  }

  /** Commits of a neighbouring group, enough to outlast the first step back. */
  addNoise(): this {
    const offsets = Object.fromEntries(Array.from({ length: 700 }, (_, partition) => [partition, null]))
    return this.commit(offsets, { group: 'gg' })
  }

  /** Keeps the last record of each key, up to the first open transaction. */
  compact(fromOffset = 0): this {
    const seen = new Set<string>()
    const isLast = (key: string) => !seen.has(key) && seen.add(key).size > 0
    for (const batch of this.#batches
      .filter(it => !it.control && it.baseOffset >= fromOffset && it.baseOffset < this.#findStableOffset())
      .reverse())
      batch.records = batch.isAborted ? [] : batch.records.filter(it => isLast(it.key.join()))
    this.#batches = this.#batches.filter(it => it.records.length > 0)
    return this
  }

  clear(): this {
    this.#batches = []
    this.#endOffset = 0
    this.truth.length = 0
    return this
  }

  findTruth(partition: number, second: number): number | 'none' {
    return this.truth.findLast(it => it.partition === partition && it.second <= second)?.offset ?? 'none'
  }

  read(fromSecond: number, toSecond: number, bytesMax: number | null = null) {
    const { signal } = new AbortController()
    return loadGroupPast(this.#source, { group: 'g', fromMs: fromSecond * 1_000, toMs: toSecond * 1_000, bytesMax, signal })
  }

  readForReset(second: number) {
    return loadPastOffsets(this.#source, second * 1_000, { group: 'g', bytesMax: null, signal: new AbortController().signal })
  }

  #findStableOffset(): number {
    return this.#open[0]?.batch.baseOffset ?? this.#endOffset
  }

  #append(contents: readonly ReturnType<typeof encode>[], producerId: number, control = false): Batch {
    const timestampMs = Math.round(this.second * 1_000)
    const records = contents.map((it, offsetDelta) => ({ ...it, offsetDelta, timestampMs }))
    const batch = {
      baseOffset: this.#endOffset,
      lastOffsetDelta: records.length - 1,
      maxTimestampMs: timestampMs,
      producerId,
      control,
      records,
    }
    this.#batches.push(batch)
    this.#endOffset += records.length
    return batch
  }

  #createSource() {
    const describeTopic = (name: string) => ({
      name,
      topicId: ordersId,
      error: this.missingTopics.has(name) ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'NONE',
      partitions: Array.from({ length: this.partitionCount }, (_, partition) => ({ partition, leaderId: 1, leaderEpoch: 0 })),
    })
    const cluster = () => ({ topics: new Map(['orders', '__consumer_offsets'].map(it => [it, describeTopic(it)])) })
    const client = {
      env,
      settings: {},
      cluster,
      refresh: () => Promise.resolve(cluster()),
      topic: (name: string) => Promise.resolve(describeTopic(name)),
      coordinator: () => Promise.resolve(1),
      noteLeader: () => undefined,
      retry: (attempt: () => unknown) => attempt(),
      send: ({ name }: { name: string }, body: unknown, _to: unknown, options?: SendOptions) => {
        if (options?.connectionName === undefined) this.sharedApis.add(name)
        return Promise.resolve().then(() => this.#respond(name, body))
      },
    } as unknown as KafkaClient
    const polling = withSend(client, (api, body, to, options) =>
      api.name === 'Fetch' && this.budgetFetches-- <= 0
        ? Promise.reject(new BudgetExhausted())
        : client.send(api, body, to, options),
    )
    return { client, polling, denials: createDenialCache(() => 0) }
  }

  #respond(api: string, body: unknown): unknown {
    if (api === 'Fetch') return this.#fetch(body as RequestOf<typeof fetch>)
    if (api === 'ListOffsets') return this.#listOffsets(body as RequestOf<typeof listOffsets>)
    if (api === (this.isShareGroup ? 'ShareGroupDescribe' : 'ConsumerGroupDescribe'))
      return { groups: [{ errorCode: 0, members: [] }] }
    if (api !== 'OffsetFetch') throw new KafkaClientError('GROUP_ID_NOT_FOUND')
    const newest = new Map(this.truth.map(it => [it.partition, it.offset ?? -1]))
    const partitions = [...newest].map(([partitionIndex, committedOffset]) => ({ partitionIndex, committedOffset, errorCode: 0 }))
    return { groups: [{ errorCode: 0, topics: [{ name: 'orders', partitions }] }] }
  }

  #listOffsets({ topics: [topic] }: RequestOf<typeof listOffsets>) {
    const partitions = topic?.partitions.map(({ partitionIndex, timestamp }) => {
      if (topic.name === 'orders') {
        const seconds = this.orderSeconds
        const offset = timestamp < 0 ? [0, seconds.length].at(timestamp) : seconds.findIndex(it => it * 1_000 >= timestamp)
        return { partitionIndex, errorCode: 0, offset, timestamp }
      }
      const batch = this.#batches.find(it => it.maxTimestampMs >= timestamp)
      const found = batch === undefined ? -1 : batch.baseOffset + (batch.records[0]?.offsetDelta ?? 0)
      const offset = timestamp < 0 ? [0, this.#endOffset].at(timestamp) : found
      return { partitionIndex, errorCode: 0, offset, timestamp: batch?.maxTimestampMs ?? -1 }
    })
    return { topics: [{ ...topic, partitions }] }
  }

  #fetch({ topics: [topic], isolationLevel }: RequestOf<typeof fetch>) {
    this.fetchCount++
    const lastStableOffset = this.#findStableOffset()
    const partitions = topic?.partitions.map(({ partition, fetchOffset }) => {
      const batches = this.#batches
        .filter(
          it => it.baseOffset + it.lastOffsetDelta >= fetchOffset && (isolationLevel === 0 || it.baseOffset < lastStableOffset),
        )
        .slice(0, this.batchesPerFetch)
      const bytes = Buffer.concat(batches.map(it => encodeBatch({ ...it, transactional: it.producerId >= 0 }, env)))
      return {
        partitionIndex: partition,
        errorCode: errorCode(this.fetchError),
        highWatermark: this.#endOffset,
        lastStableOffset,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
        records: { chunks: [bytes], sizeBytes: bytes.length },
      }
    })
    return { ...fetch.response.zero, responses: [{ ...topic, partitions }] }
  }
}

const encode = <K, V>(definition: CoordinatorRecord<K, V>, key: K, value: Partial<V> | null) => ({
  key: encodeRecordKey(definition, key),
  value: value === null ? null : encodeRecordValue(definition, { ...definition.valueBody.zero, ...value }),
})
