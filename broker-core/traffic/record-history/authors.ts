// Remembers which client (the author) has produced each record. Instead of an entry for each record, it keeps runs: ranges of
// consecutive offsets in a partition that have the same source. Example: offsets 100 to 249 came from "checkout-1" with acks=all.
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import {
  batchBaseOffset,
  batchHeaderBytes,
  batchLeaderEpoch,
  batchProducerId,
  batchRecordCount,
} from '../../kafka/records/batch-header.ts'
import type { Client } from '../clients.ts'
import { type Exchange, resolveTopicName, observe, type ApiObserver } from '../exchange.ts'
import { type CurrentTopic, extendRun, OffsetRuns, type TopicLookup } from './offset-runs.ts'

/** An offset alone does not identify a record: after a truncation the offset is reused, but with a different leader epoch. */
export interface RecordCoordinates {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** The leader epoch in the record's batch header. */
  readonly leaderEpoch: number
}

export type ClientIdentity = Client['identity']

/** The source of a run of produced records. */
export interface Append {
  readonly author: ClientIdentity
  readonly leaderEpoch: number
  readonly acks: number
  /**
   * True if the times of the requests are also the times at which the records were appended. False if the batches may have been retries
   * that the leader deduplicated, so that they were appended earlier.
   */
  readonly isTimed: boolean
}

/** `OffsetRuns` can keep a newest run for each key. Only the run at the end of a log can grow, so all producers use this one key. */
const anyProducer = 0
const runsMax = 40_000

/**
 * Tracks which client produced which records, from the offsets in Produce responses. Records sent with `acks=0` therefore have no known
 * producer.
 */
export class AuthorTracker {
  readonly runs = new OffsetRuns<Append>(runsMax)
  readonly observers: readonly ApiObserver[] = [observe(produce, { answered: (...args) => this.#recordProduced(...args) })]
  /** Its `topicNamed` is missing in a proxy, which does not know the current topic ids and leader epochs. No authors are tracked there. */
  readonly #topics: TopicLookup

  constructor(topics: TopicLookup) {
    this.#topics = topics
  }

  /** Returns the client that produced the record, or null if it is not known. */
  of({ topic, partition, offset, leaderEpoch }: RecordCoordinates): ClientIdentity | null {
    const topicId = this.#topics.topicNamed?.(topic)?.topicId
    const runs = this.runs.all.filter(it => it.firstOffset <= offset && offset < it.endOffset && it.partition === partition)
    return runs.find(it => it.topicKey === topicId && it.source.leaderEpoch === leaderEpoch)?.source.author ?? null
  }

  /**
   * Notes the batches of one Produce request. Matches results to batches by position, because our brokers keep the order of the
   * request. A mismatch is skipped.
   */
  #recordProduced(exchange: Exchange<typeof produce>, response: ResponseOf<typeof produce> | undefined, nowMs: number): void {
    if (response === undefined) return
    let topicIndex = 0
    for (const { name, topicId, partitionData } of exchange.request.topicData) {
      const topicResult = response.responses[topicIndex++]
      const topic = this.#topics.topicNamed?.(resolveTopicName(name, topicId, this.#topics.topicNames) ?? '')
      if (topic === undefined || topicResult?.name !== name || topicResult.topicId !== topicId) continue
      let resultIndex = 0
      for (const { index: partition, records } of partitionData) {
        const result = topicResult.partitionResponses[resultIndex++]
        const batch = records?.chunks[0]
        if (result?.index !== partition || result.errorCode !== 0) continue
        if (batch === undefined || batch.length < batchHeaderBytes) continue
        const run = this.#findOrStartRun(topic, partition, result.baseOffset, batch, exchange)
        if (run !== undefined) extendRun(run, result.baseOffset + batchRecordCount(batch, 0), exchange.startedMs, nowMs)
      }
    }
  }

  /** Returns the run that a batch continues or repeats, or else starts a new one. `offset` is the base offset from the response. */
  #findOrStartRun(topic: CurrentTopic, partition: number, offset: number, batch: Uint8Array, exchange: Exchange<typeof produce>) {
    // When the leader appends a batch, it stamps the offset and its epoch into the request's own bytes. A batch is not stamped if the
    // leader has recompressed it, or has dropped it as a duplicate.
    const looksStamped = batchBaseOffset(batch, 0) === offset
    // Producers send a base offset of 0, so at offset 0 an unstamped batch looks stamped too.
    const isCertainlyStamped = looksStamped && offset > 0
    const leaderEpoch = isCertainlyStamped ? batchLeaderEpoch(batch, 0) : topic.partitions[partition]?.leaderEpoch
    if (leaderEpoch === undefined || offset < 0) return undefined
    const author = exchange.client.identity
    const { acks } = exchange.request
    // Only an idempotent producer's batch can be dropped as a duplicate. An earlier request would then have appended its records.
    const isIdempotent = batchProducerId(batch, 0) >= 0
    const mayBeDuplicate = isIdempotent && !looksStamped
    const isTimed = !mayBeDuplicate

    const newestRun = this.runs.newest(topic.topicId, partition, anyProducer)
    if (newestRun?.source.author === author && newestRun.source.leaderEpoch === leaderEpoch) {
      const isRetry = newestRun.firstOffset <= offset && offset < newestRun.endOffset
      const continuesRun =
        offset === newestRun.endOffset && newestRun.source.acks === acks && newestRun.source.isTimed === isTimed
      if (isRetry || continuesRun) return newestRun
    }
    const source = { author, leaderEpoch, acks, isTimed }
    return this.runs.start({ topicKey: topic.topicId, partition }, anyProducer, source, offset, exchange.startedMs)
  }
}
