// Records which offsets were sent to which consumer connection, so that the app can show who has fetched a record. A *run* is a
// range of consecutive offsets that one connection received from one partition, and its `source` is a `Delivery`. Example:
// responses with offsets 0 to 99 and 100 to 199 form one run. If the consumer then seeks to 50, a second run starts there. A
// change of the leader epoch also starts a new run. `topicKey` is the topic id in a broker, and the topic name in a proxy.

import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { Records, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { truncateText } from '../activity-table.ts'
import { type ApiObserver, type ConnectionFetches, type Exchange, observe } from '../exchange.ts'
import type { Author } from './authors.ts'
import { extendRun, findTopicKey, OffsetRuns, type PartitionKey, type Run, type TopicLookup } from './offset-runs.ts'
import { type SentRange, visitSentRanges } from './sent-ranges.ts'

/** One connection that fetches one partition. */
export interface PartitionFetcher {
  readonly client: Author
  readonly connection: ConnectionFetches
  readonly isReadCommitted: boolean
  /** Only a ShareFetch request names its group and member. */
  readonly share: { readonly groupId: string; readonly memberId: string } | null
  /** The offset of its first request; -1 if that was not observed. */
  readonly firstOffset: number
  readonly firstMs: number
  lastMs: number
  /** The offset of its latest request, which a fetch session repeats implicitly; -1 if that was not observed. */
  fetchOffset: number
  /** The highest log start offset in its responses, and when that first appeared. */
  startOffset: number
  startOffsetMs: number
  /** The error of the partition in its latest response; 0 if there was none. */
  errorCode: number
  /** The latest offset that got OFFSET_OUT_OF_RANGE, and the next one that it requested; -1 until then. */
  outOfRange: { readonly from: number; to: number } | null
}

/** The source of a run of records that were sent to a consumer. */
export interface Delivery {
  readonly fetcher: PartitionFetcher
  /** -1 if it is unknown. */
  readonly leaderEpoch: number
  /** True if the client may have skipped these records, or never received them. */
  readonly isDoubtful: boolean
  /** The value of `connection.count` when the latest records were sent. A later request proves that they have arrived. */
  request: number
  /** Where the records of that response begin. */
  responseOffset: number
  /** From this offset on, each offset held a record. Before it, compaction may have left gaps. */
  denseOffset: number
  /** From this offset on, each offset held a record outside a transaction. */
  plainOffset: number
}

const outOfRangeCode = errorCode('OFFSET_OUT_OF_RANGE')
const runsMax = 20_000
const unknownOffset = -1
const readCommittedLevel = 1
/** `findTopicKey` takes a name and an id, of which one may be missing. */
const noTopicName = ''
const noTopicId = ''

type FetchExchange = Exchange<typeof fetch> | Exchange<typeof shareFetch>

/** Tracks which offsets were sent on which connection, from the batch headers of Fetch responses. */
export class DeliveryTracker {
  readonly runs = new OffsetRuns<Delivery>(runsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(fetch, {
      requested: exchange => this.#onRequest(exchange),
      answered: (...args) => this.#onResponse(...args),
    }),
    observe(shareFetch, {
      requested: ({ connection }) => {
        connection.fetches.count += 1
      },
      answered: (...args) => this.#onShareResponse(...args),
    }),
  ]
  readonly #topics: TopicLookup

  constructor(topics: TopicLookup) {
    this.#topics = topics
  }

  /** Call this if the response to a connection's last Fetch did not reach the client, or did so without the records of one topic. */
  retract(connection: ConnectionFetches, topic: string | undefined): void {
    const topicKey = topic === undefined ? undefined : findTopicKey(this.#topics, topic, noTopicId)
    for (const run of this.runs.all) {
      const { fetcher, request, responseOffset } = run.source
      const isFromLastResponse = fetcher.connection === connection && request === connection.count
      if (isFromLastResponse && (topic === undefined || run.topicKey === topicKey)) run.endOffset = responseOffset
    }
  }

  #onRequest(exchange: Exchange<typeof fetch>): void {
    const { connection, request, startedMs } = exchange
    connection.fetches.count += 1
    for (const { topic, topicId, partitions } of request.topics) {
      const topicKey = findTopicKey(this.#topics, topic, topicId)
      if (topicKey === undefined) continue
      for (const { partition, fetchOffset } of partitions) {
        const run =
          this.#findNewestRun(topicKey, partition, exchange) ?? this.#startFetcher({ topicKey, partition }, exchange, fetchOffset)
        const { outOfRange } = run.source.fetcher
        if (outOfRange?.to === unknownOffset) outOfRange.to = fetchOffset
        run.source.fetcher.fetchOffset = fetchOffset
        run.source.fetcher.lastMs = startedMs
        run.lastMs = startedMs
      }
    }
  }

  #onResponse(exchange: Exchange<typeof fetch>, response: ResponseOf<typeof fetch> | undefined, nowMs: number): void {
    if (response === undefined || exchange.connection.closedMs !== null) return
    for (const { topic, topicId, partitions } of response.responses) {
      const topicKey = findTopicKey(this.#topics, topic, topicId)
      if (topicKey === undefined) continue
      for (const { partitionIndex: partition, errorCode: code, logStartOffset, records } of partitions) {
        const run =
          this.#findNewestRun(topicKey, partition, exchange) ??
          this.#startFetcher({ topicKey, partition }, exchange, unknownOffset)
        const { fetcher } = run.source
        fetcher.errorCode = code
        if (code === outOfRangeCode) fetcher.outOfRange = { from: fetcher.fetchOffset, to: unknownOffset }
        if (logStartOffset > fetcher.startOffset) {
          fetcher.startOffset = logStartOffset
          fetcher.startOffsetMs = nowMs
        }
        if (records !== null && records.sizeBytes > 0) this.#addBatches(run, records, nowMs)
      }
    }
  }

  #addBatches(newestRun: Run<Delivery>, records: Records, nowMs: number): void {
    const { fetchOffset } = newestRun.source.fetcher
    let run = newestRun
    // Without the fetch offset, it is unknown how many records of the first batch the client skips.
    const isDoubtful = fetchOffset < 0
    visitSentRanges(records, fetchOffset, range => {
      run = this.#addRange(run, range, isDoubtful, nowMs)
    })
  }

  #onShareResponse(exchange: Exchange<typeof shareFetch>, response: ResponseOf<typeof shareFetch> | undefined, nowMs: number) {
    if (response === undefined || exchange.connection.closedMs !== null) return
    for (const { topicId, partitions } of response.responses) {
      const topicKey = findTopicKey(this.#topics, noTopicName, topicId)
      if (topicKey === undefined) continue
      for (const { partitionIndex: partition, acquiredRecords } of partitions)
        for (const { firstOffset, lastOffset } of acquiredRecords) {
          const run =
            this.#findNewestRun(topicKey, partition, exchange) ??
            this.#startFetcher({ topicKey, partition }, exchange, unknownOffset)
          const range = {
            firstOffset,
            endOffset: lastOffset + 1,
            leaderEpoch: -1,
            // Every acquired offset has a record. The batches are not inspected, so they must be assumed to be transactional.
            isDense: true,
            isTransactional: true,
          }
          this.#addRange(run, range, exchange.isFaulted, nowMs)
        }
    }
  }

  /** Returns the run that the range continues or starts. */
  #addRange(
    newestRun: Run<Delivery>,
    range: Omit<SentRange, 'recordsEndOffset'>,
    isDoubtful: boolean,
    nowMs: number,
  ): Run<Delivery> {
    const { firstOffset, endOffset, leaderEpoch } = range
    if (endOffset <= firstOffset) return newestRun
    const { fetcher } = newestRun.source
    const continuesRun =
      firstOffset === newestRun.endOffset &&
      leaderEpoch === newestRun.source.leaderEpoch &&
      isDoubtful === newestRun.source.isDoubtful
    const run = continuesRun ? newestRun : this.#startRun(newestRun, fetcher, { firstOffset, leaderEpoch, isDoubtful }, nowMs)
    const isNewResponse = run.source.request !== fetcher.connection.count
    if (isNewResponse) run.source.responseOffset = firstOffset
    run.source.request = fetcher.connection.count
    if (!range.isDense) run.source.denseOffset = endOffset
    if (!range.isDense || range.isTransactional) run.source.plainOffset = endOffset
    fetcher.lastMs = nowMs
    extendRun(run, endOffset, nowMs, nowMs)
    return run
  }

  /** Returns the connection's newest run in a partition, unless its client, share member or isolation level has changed since. */
  #findNewestRun(topicKey: string, partition: number, { client, connection, request }: FetchExchange): Run<Delivery> | undefined {
    const run = this.runs.newest(topicKey, partition, connection.id)
    if (run?.source.fetcher.client !== client.identity) return undefined
    const { share, isReadCommitted } = run.source.fetcher
    const isSameFetcher =
      'memberId' in request
        ? share?.memberId === request.memberId
        : isReadCommitted === (request.isolationLevel === readCommittedLevel)
    return isSameFetcher ? run : undefined
  }

  /** Starts an empty run for a new fetcher, so that the history also shows consumers that have received nothing. */
  #startFetcher(key: PartitionKey, { client, connection, request, startedMs }: FetchExchange, offset: number): Run<Delivery> {
    const isShare = 'memberId' in request
    const fetcher: PartitionFetcher = {
      client: client.identity,
      connection: connection.fetches,
      isReadCommitted: !isShare && request.isolationLevel === readCommittedLevel,
      share: isShare ? { groupId: truncateText(request.groupId ?? ''), memberId: truncateText(request.memberId ?? '') } : null,
      firstOffset: offset,
      firstMs: startedMs,
      lastMs: startedMs,
      fetchOffset: offset,
      startOffset: 0,
      startOffsetMs: startedMs,
      errorCode: 0,
      outOfRange: null,
    }
    return this.#startRun(key, fetcher, { firstOffset: offset, leaderEpoch: -1, isDoubtful: false }, startedMs)
  }

  #startRun(
    key: PartitionKey,
    fetcher: PartitionFetcher,
    range: Pick<SentRange, 'firstOffset' | 'leaderEpoch'> & Pick<Delivery, 'isDoubtful'>,
    nowMs: number,
  ): Run<Delivery> {
    const { firstOffset, leaderEpoch, isDoubtful } = range
    const source = {
      fetcher,
      leaderEpoch,
      isDoubtful,
      request: 0,
      responseOffset: firstOffset,
      denseOffset: firstOffset,
      plainOffset: firstOffset,
    }
    return this.runs.start(key, fetcher.connection.id, source, firstOffset, nowMs)
  }
}
