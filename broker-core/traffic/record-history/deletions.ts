// Records which client has deleted which offsets with DeleteRecords, so that a record's history can say who deleted it.
// Each deletion is stored as a "run", which is a range of offsets in one partition, with its time and its client. For example, a request
// to delete up to offset 100 becomes a run from 0 to 100. A run without a client (null) means that its offsets may have been deleted.

import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { deleteRecords } from '../../kafka/protocol/messages/21-delete-records.ts'
import { type ApiObserver, type Exchange, observe } from '../exchange.ts'
import type { ClientIdentity } from './authors.ts'
import { extendRun, findTopicKeyByName, OffsetRuns, type PartitionKey, type Run, type TopicLookup } from './offset-runs.ts'

const runsMax = 2_000
/** `OffsetRuns` uses this key to find a client's newest run and continue it. Deletions are never continued, so one key serves all. */
const sourceKey = 0
/** A deletion covers everything below its end offset, so every run starts here. */
const firstOffset = 0
/** The end of a deletion whose real end is unknown. Its run covers all offsets. */
const unknownEndOffset = Number.MAX_SAFE_INTEGER

/** In a DeleteRecords request, a negative offset stands for the high watermark. */
const meansHighWatermark = (offset: number): boolean => offset < 0

interface Deletion {
  /** The client. Null if it is not certain what was deleted. */
  readonly author: ClientIdentity | null
  /** Exclusive. */
  readonly endOffset: number
  /** The deletion happened at some moment between these two times. */
  readonly fromMs: number
  readonly toMs: number
}

export class DeletionTracker {
  readonly runs = new OffsetRuns<ClientIdentity | null>(runsMax)
  /** The callbacks that see each DeleteRecords request and its response. An `Exchange` is one such request with its client. */
  readonly observers: readonly ApiObserver[] = [
    observe(deleteRecords, {
      requested: exchange => this.#onDeleteRequest(exchange),
      answered: (...args) => this.#onDeleteResponse(...args),
    }),
  ]
  readonly #topics: TopicLookup
  readonly #provisionalRuns = new WeakMap<Exchange<typeof deleteRecords>, readonly Run<ClientIdentity | null>[]>()

  constructor(topics: TopicLookup) {
    this.#topics = topics
  }

  #addDeletion(key: PartitionKey, { author, endOffset, fromMs, toMs }: Deletion): Run<ClientIdentity | null> {
    const run = this.runs.start(key, sourceKey, author, firstOffset, toMs)
    extendRun(run, endOffset, fromMs, toMs)
    return run
  }

  /** Adds provisional runs without a client, because the leader deletes at once, but responds only when its followers have deleted too. */
  #onDeleteRequest(exchange: Exchange<typeof deleteRecords>): void {
    const { request, startedMs } = exchange
    const runs = request.topics.flatMap(({ name, partitions }) => {
      const topicKey = findTopicKeyByName(this.#topics, name)
      if (topicKey === undefined) return []
      return partitions.map(({ partitionIndex: partition, offset }) => {
        const endOffset = meansHighWatermark(offset) ? unknownEndOffset : offset
        return this.#addDeletion({ topicKey, partition }, { author: null, endOffset, fromMs: startedMs, toMs: startedMs })
      })
    })
    this.#provisionalRuns.set(exchange, runs)
  }

  /** Replaces the provisional runs of the request by its result. */
  #onDeleteResponse(
    exchange: Exchange<typeof deleteRecords>,
    response: ResponseOf<typeof deleteRecords> | undefined,
    nowMs: number,
  ) {
    if (response === undefined) return
    // A run cannot be removed from the list, so it is made empty.
    for (const run of this.#provisionalRuns.get(exchange) ?? []) run.endOffset = firstOffset
    for (const { name, partitions } of response.topics) {
      const topicKey = findTopicKeyByName(this.#topics, name)
      if (topicKey === undefined) continue
      const requestedPartitions = exchange.request.topics.find(it => it.name === name)?.partitions ?? []
      const requestedOffsets = new Map(requestedPartitions.map(it => [it.partitionIndex, it.offset]))
      for (const { partitionIndex: partition, lowWatermark, errorCode } of partitions) {
        const offset = requestedOffsets.get(partition) ?? 0
        const effect = classifyDeletion(offset, errorCode)
        if (effect === 'none') continue
        const author = effect === 'known' ? exchange.client.identity : null
        const reportedEnd = effect === 'known' ? lowWatermark : unknownEndOffset
        const endOffset = meansHighWatermark(offset) ? reportedEnd : offset
        this.#addDeletion({ topicKey, partition }, { author, endOffset, fromMs: exchange.startedMs, toMs: nowMs })
      }
    }
  }
}

/** What the response to DeleteRecords says about its effect on one partition. */
function classifyDeletion(offset: number, errorCode: number): 'known' | 'unknown' | 'none' {
  switch (errorName(errorCode)) {
    case 'NONE':
      return 'known'
    // The leader has deleted the records, but the response does not say where its high watermark was.
    case 'REQUEST_TIMED_OUT':
      return meansHighWatermark(offset) ? 'unknown' : 'known'
    // The leader may have been replaced after it had deleted the records.
    case 'NOT_LEADER_OR_FOLLOWER':
      return 'unknown'
    default:
      return 'none'
  }
}
