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

/** A partition has one log, so all producers share one newest run. */
const anyProducer = 0

/**
 * Tracks which client produced which records, from the offsets in Produce responses. Records sent with `acks=0` therefore have no known
 * producer.
 */
export class AuthorTracker {
  readonly runs = new OffsetRuns<Append>(40_000)
  readonly observers: readonly ApiObserver[] = [observe(produce, { answered: (...seen) => this.#produced(...seen) })]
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

  /** Matches results to batches by position, because our brokers keep the order of the request. A mismatch is skipped. */
  #produced(exchange: Exchange<typeof produce>, response: ResponseOf<typeof produce> | undefined, nowMs: number): void {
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
        if (result?.index !== index || result.errorCode !== 0 || batch === undefined || batch.length < batchHeaderBytes) continue
        const run = this.#runAt(topic, index, result.baseOffset, batch, exchange)
        if (run !== undefined) extendRun(run, result.baseOffset + batchRecordCount(batch, 0), exchange.startedMs, nowMs)
      }
    }
  }

  /** Returns the run that a batch continues or repeats, or else starts a new one. */
  #runAt(topic: CurrentTopic, partition: number, offset: number, batch: Uint8Array, exchange: Exchange<typeof produce>) {
    // The leader stamps offset and epoch into the request's own bytes, unless it recompresses the batch or has it already.
    const isStamped = batchBaseOffset(batch, 0) === offset
    const leaderEpoch = isStamped && offset > 0 ? batchLeaderEpoch(batch, 0) : topic.partitions[partition]?.leaderEpoch
    if (leaderEpoch === undefined || offset < 0) return undefined
    const author = exchange.client.identity
    const { acks } = exchange.request
    const isTimed = isStamped || batchProducerId(batch, 0) < 0
    const newest = this.runs.newest(topic.topicId, partition, anyProducer)
    if (newest?.source.author === author && newest.source.leaderEpoch === leaderEpoch && newest.firstOffset <= offset) {
      const continues = offset === newest.endOffset && newest.source.acks === acks && newest.source.isTimed === isTimed
      if (continues || offset < newest.endOffset) return newest
    }
    const source = { author, leaderEpoch, acks, isTimed }
    return this.runs.start({ topicKey: topic.topicId, partition }, anyProducer, source, offset, exchange.startedMs)
  }
}
