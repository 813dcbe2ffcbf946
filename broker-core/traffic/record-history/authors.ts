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

export type Author = Client['identity']

/** The source of a run of produced records. */
export interface Append {
  readonly author: Author
  readonly leaderEpoch: number
  readonly acks: number
  /** False if the batches may have been retries that the leader deduplicated, so that they were appended earlier. */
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
  readonly #topics: TopicLookup

  constructor(topics: TopicLookup) {
    this.#topics = topics
  }

  /** Returns the client that produced the record, or null if it is not known. */
  of({ topic, partition, offset, leaderEpoch }: RecordCoordinates): Author | null {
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
      const results = response.responses[topicIndex++]
      const topic = this.#topics.topicNamed?.(resolveTopicName(name, topicId, this.#topics.topicNames) ?? '')
      if (topic === undefined || results?.name !== name || results.topicId !== topicId) continue
      let position = 0
      for (const { index, records } of partitionData) {
        const result = results.partitionResponses[position++]
        const batch = records?.chunks[0]
        if (result?.index !== index || result.errorCode !== 0) continue
        if (batch === undefined || batch.length < batchHeaderBytes) continue
        const run = this.#findOrStartRun(topic, index, result.baseOffset, batch, exchange)
        if (run !== undefined) extendRun(run, result.baseOffset + batchRecordCount(batch, 0), exchange.startedMs, nowMs)
      }
    }
  }

  /** Returns the run that a batch continues or repeats, or else starts a new one. */
  #findOrStartRun(topic: CurrentTopic, partition: number, offset: number, batch: Uint8Array, exchange: Exchange<typeof produce>) {
    // The leader writes the offset and its epoch into the request's own bytes, unless it recompresses the batch or finds it a duplicate.
    // Producers send a base offset of 0, so at offset 0 a match proves nothing, and the partition's current epoch is used.
    const hasAssignedOffset = batchBaseOffset(batch, 0) === offset
    const leaderEpoch = hasAssignedOffset && offset > 0 ? batchLeaderEpoch(batch, 0) : topic.partitions[partition]?.leaderEpoch
    if (leaderEpoch === undefined || offset < 0) return undefined
    const author = exchange.client.identity
    const { acks } = exchange.request
    const isIdempotent = batchProducerId(batch, 0) >= 0
    const isTimed = hasAssignedOffset || !isIdempotent
    const newestRun = this.runs.newest(topic.topicId, partition, anyProducer)
    if (newestRun?.source.author === author && newestRun.source.leaderEpoch === leaderEpoch && newestRun.firstOffset <= offset) {
      const continuesRun =
        offset === newestRun.endOffset && newestRun.source.acks === acks && newestRun.source.isTimed === isTimed
      const isRetry = offset < newestRun.endOffset
      if (continuesRun || isRetry) return newestRun
    }
    const source = { author, leaderEpoch, acks, isTimed }
    return this.runs.start({ topicKey: topic.topicId, partition }, anyProducer, source, offset, exchange.startedMs)
  }
}
