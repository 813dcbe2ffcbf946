// Records which client has deleted which offsets with DeleteRecords. A deletion is stored as a run: the range of offsets from 0 up to the
// requested offset. The run's source is the client, or null while it is unknown what was deleted.

import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { deleteRecords } from '../../kafka/protocol/messages/21-delete-records.ts'
import { type ApiObserver, type Exchange, observe } from '../exchange.ts'
import type { Author } from './authors.ts'
import { extendRun, findTopicKeyByName, OffsetRuns, type PartitionKey, type Run, type TopicLookup } from './offset-runs.ts'

const runsMax = 2_000
/** `OffsetRuns` uses this key to find a client's newest run and continue it. Deletions are never continued, so one key serves all. */
const sourceKey = 0

export class DeletionTracker {
  readonly runs = new OffsetRuns<Author | null>(runsMax)
  /** The callbacks that see each DeleteRecords request and its response. An `Exchange` is one such request with its client. */
  readonly observers: readonly ApiObserver[] = [
    observe(deleteRecords, {
      requested: exchange => this.#onDeleteRequest(exchange),
      answered: (...args) => this.#onDeleteResponse(...args),
    }),
  ]
  readonly #topics: TopicLookup
  readonly #pendingDeletions = new WeakMap<Exchange<typeof deleteRecords>, readonly Run<Author | null>[]>()

  constructor(topics: TopicLookup) {
    this.#topics = topics
  }

  #startDeletion(key: PartitionKey, { author }: { readonly author: Author | null }, nowMs: number): Run<Author | null> {
    // A deletion covers everything below its offset.
    const firstOffset = 0
    return this.runs.start(key, sourceKey, author, firstOffset, nowMs)
  }

  /**
   * Adds provisional runs, because the leader deletes at once, but responds only when its followers have deleted too. A negative
   * offset means the high watermark, which is unknown here, so that run covers all offsets.
   */
  #onDeleteRequest(exchange: Exchange<typeof deleteRecords>): void {
    const { request, startedMs } = exchange
    const runs = request.topics.flatMap(({ name, partitions }) => {
      const topicKey = findTopicKeyByName(this.#topics, name)
      if (topicKey === undefined) return []
      return partitions.map(({ partitionIndex: partition, offset }) => {
        const run = this.#startDeletion({ topicKey, partition }, { author: null }, startedMs)
        extendRun(run, offset < 0 ? Number.MAX_SAFE_INTEGER : offset, startedMs, startedMs)
        return run
      })
    })
    this.#pendingDeletions.set(exchange, runs)
  }

  /** Replaces the provisional runs of the request by its result. */
  #onDeleteResponse(
    exchange: Exchange<typeof deleteRecords>,
    response: ResponseOf<typeof deleteRecords> | undefined,
    nowMs: number,
  ) {
    if (response === undefined) return
    // A run cannot be removed from the list, so it is made empty.
    for (const run of this.#pendingDeletions.get(exchange) ?? []) run.endOffset = 0
    for (const { name, partitions } of response.topics) {
      const topicKey = findTopicKeyByName(this.#topics, name)
      if (topicKey === undefined) continue
      const requestedPartitions = exchange.request.topics.find(it => it.name === name)?.partitions ?? []
      const offsets = new Map(requestedPartitions.map(it => [it.partitionIndex, it.offset]))
      for (const { partitionIndex: partition, lowWatermark, errorCode } of partitions) {
        const offset = offsets.get(partition) ?? 0
        const effect = classifyDeletion(offset, errorCode)
        if (effect === 'none') continue
        // If the effect is unknown, the run has no client, and covers all offsets that may have been deleted.
        const author = effect === 'known' ? exchange.client.identity : null
        const reportedEnd = effect === 'known' ? lowWatermark : Number.MAX_SAFE_INTEGER
        const run = this.#startDeletion({ topicKey, partition }, { author }, nowMs)
        extendRun(run, offset >= 0 ? offset : reportedEnd, exchange.startedMs, nowMs)
      }
    }
  }
}

/** What the response to DeleteRecords says about its effect on one partition. A negative `offset` stands for the high watermark. */
function classifyDeletion(offset: number, errorCode: number): 'known' | 'unknown' | 'none' {
  switch (errorName(errorCode)) {
    case 'NONE':
      return 'known'
    // The leader has deleted the records, but the response does not say where its high watermark was.
    case 'REQUEST_TIMED_OUT':
      return offset >= 0 ? 'known' : 'unknown'
    // The leader may have been replaced after it had deleted the records.
    case 'NOT_LEADER_OR_FOLLOWER':
      return 'unknown'
    default:
      return 'none'
  }
}
