// Records which offsets were sent to which consumer connection, so that the app can show who has fetched a record. Consecutive offsets
// that one connection received from one partition are stored as a single `Run`. Example: responses with offsets 0 to 99 and 100 to 199
// form one run. If the consumer then seeks to 50, or the leader epoch changes, a new run starts.
// There are three levels: a `PartitionFetcher` is one connection that fetches one partition. It has a series of runs, of which only the
// *newest* can grow. Each run has a `Delivery` as its `source`, with the details of that run and a pointer to the fetcher.
// A run names its topic by a *topic key*, which is the same whether a request gives the topic's name or its id.

import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { Records, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { truncateText } from '../activity-table.ts'
import { type ApiObserver, type ConnectionFetches, type Exchange, observe } from '../exchange.ts'
import type { ClientIdentity } from './authors.ts'
import {
  extendRun,
  findTopicKey,
  findTopicKeyById,
  findTopicKeyByName,
  OffsetRuns,
  type PartitionKey,
  type Run,
  type TopicLookup,
} from './offset-runs.ts'
import { type SentRange, visitSentRanges } from './sent-ranges.ts'

/** One connection that fetches one partition. */
export interface PartitionFetcher {
  /** The identity of the client. */
  readonly client: ClientIdentity
  /** Its `count` is the number of Fetch and ShareFetch requests on the connection so far. */
  readonly connection: ConnectionFetches
  readonly isReadCommitted: boolean
  /** Only a ShareFetch request names its group and member. */
  readonly share: { readonly groupId: string; readonly memberId: string } | null
  /** The offset of its first request; -1 if that was not observed. */
  readonly firstOffset: number
  readonly firstMs: number
  lastMs: number
  /** The last fetch offset that it has sent, or -1 if none was observed. In a fetch session, an unchanged offset is not sent again. */
  fetchOffset: number
  /** The highest log start offset in its responses, and the time of the first response that had it. */
  startOffset: number
  startOffsetMs: number
  /** The error of the partition in its latest response; 0 if there was none. */
  errorCode: number
  /** `from` is the latest offset that got OFFSET_OUT_OF_RANGE. `to` is the offset that the consumer reset to, or -1 until it has. */
  outOfRange: { readonly from: number; to: number } | null
}

/** The details of one run of offsets that were sent to a consumer. It is stored as the run's `source`. */
export interface Delivery {
  readonly fetcher: PartitionFetcher
  /** -1 if it is unknown. */
  readonly leaderEpoch: number
  /** True if the client may have skipped these records, or never received them. */
  readonly isDoubtful: boolean
  /**
   * The number of the connection's Fetch that got the run's latest records: 3 for its third Fetch. If the connection's `count` is higher,
   * the client has fetched again, which proves that those records have arrived.
   */
  request: number
  /** The first offset in the response to that Fetch. */
  responseOffset: number
  /** From this offset on, each offset held a record. Before it, compaction may have left gaps. */
  denseOffset: number
  /** From this offset on, each offset held a record outside a transaction. Before it, an offset may also have held a transaction marker. */
  plainOffset: number
}

const outOfRangeCode = errorCode('OFFSET_OUT_OF_RANGE')
const runsMax = 20_000
const unknownOffset = -1
const readCommittedLevel = 1
const unknownLeaderEpoch = -1

type DeliveredRange = Omit<SentRange, 'recordsEndOffset'>
type PartitionResponse = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]
type FetchExchange = Exchange<typeof fetch> | Exchange<typeof shareFetch>

/** Tracks which offsets were sent on which connection, from the batch headers of Fetch responses. */
export class DeliveryTracker {
  readonly runs = new OffsetRuns<Delivery>(runsMax)
  /** Callbacks for each *exchange*, which is a request together with its response. */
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

  /** Removes the records of a connection's last Fetch response, because they never reached the client. `topic` limits this to one topic. */
  retract(connection: ConnectionFetches, topic: string | undefined): void {
    const topicKey = topic === undefined ? undefined : findTopicKeyByName(this.#topics, topic)
    for (const run of this.runs.all) {
      const { fetcher, request, responseOffset } = run.source
      const isFromLastResponse = fetcher.connection === connection && request === connection.count
      const isInTopic = topic === undefined || run.topicKey === topicKey
      // The run now ends where that response began.
      if (isFromLastResponse && isInTopic) run.endOffset = responseOffset
    }
  }

  #onRequest(exchange: Exchange<typeof fetch>): void {
    const { connection, request, startedMs } = exchange
    connection.fetches.count += 1
    for (const { topic, topicId, partitions } of request.topics) {
      const topicKey = findTopicKey(this.#topics, topic, topicId)
      if (topicKey === undefined) continue
      for (const { partition, fetchOffset } of partitions) {
        const run = this.#findOrStartRun(topicKey, partition, exchange, fetchOffset)
        recordFetchOffset(run.source.fetcher, fetchOffset, startedMs)
        run.lastMs = startedMs
      }
    }
  }

  #onResponse(exchange: Exchange<typeof fetch>, response: ResponseOf<typeof fetch> | undefined, nowMs: number): void {
    if (response === undefined || exchange.connection.closedMs !== null) return
    for (const { topic, topicId, partitions } of response.responses) {
      const topicKey = findTopicKey(this.#topics, topic, topicId)
      if (topicKey === undefined) continue
      for (const partitionResponse of partitions) {
        const { partitionIndex: partition, records } = partitionResponse
        const run = this.#findOrStartRun(topicKey, partition, exchange, unknownOffset)
        recordPartitionStatus(run.source.fetcher, partitionResponse, nowMs)
        if (records !== null && records.sizeBytes > 0) this.#addBatches(run, records, nowMs)
      }
    }
  }

  #addBatches(newestRun: Run<Delivery>, records: Records, nowMs: number): void {
    const { fetchOffset } = newestRun.source.fetcher
    let run = newestRun
    // Without the fetch offset, it is unknown how many records of the first batch the client skips.
    const isDoubtful = fetchOffset < 0
    // Each range is a stretch of offsets in the response's batches. It extends the newest run or starts another.
    visitSentRanges(records, fetchOffset, range => {
      run = this.#addRange(run, range, isDoubtful, nowMs)
    })
  }

  #onShareResponse(exchange: Exchange<typeof shareFetch>, response: ResponseOf<typeof shareFetch> | undefined, nowMs: number) {
    if (response === undefined || exchange.connection.closedMs !== null) return
    // If an injected fault has replaced the response, the client may never have received the records.
    const isDoubtful = exchange.isFaulted
    for (const { topicId, partitions } of response.responses) {
      const topicKey = findTopicKeyById(this.#topics, topicId)
      if (topicKey === undefined) continue
      for (const { partitionIndex: partition, acquiredRecords } of partitions) {
        for (const { firstOffset, lastOffset } of acquiredRecords) {
          const run = this.#findOrStartRun(topicKey, partition, exchange, unknownOffset)
          this.#addRange(run, toAcquiredRange(firstOffset, lastOffset), isDoubtful, nowMs)
        }
      }
    }
  }

  /** Appends the range to the fetcher's newest run, or starts another run in the same partition. Returns the run that has the range. */
  #addRange(newestRun: Run<Delivery>, range: DeliveredRange, isDoubtful: boolean, nowMs: number): Run<Delivery> {
    const { firstOffset, endOffset, leaderEpoch } = range
    if (endOffset <= firstOffset) return newestRun
    const { fetcher } = newestRun.source
    const continuesRun =
      firstOffset === newestRun.endOffset &&
      leaderEpoch === newestRun.source.leaderEpoch &&
      isDoubtful === newestRun.source.isDoubtful
    const run = continuesRun ? newestRun : this.#startRun(newestRun, fetcher, { firstOffset, leaderEpoch, isDoubtful }, nowMs)
    updateDelivery(run.source, range)
    fetcher.lastMs = nowMs
    // `extendRun` takes the period in which the offsets were sent. Here that is a single moment.
    extendRun(run, endOffset, nowMs, nowMs)
    return run
  }

  /**
   * Returns the newest run of the request's sender in a partition. `fetchOffset` is only used if that fetcher is new. The handlers of
   * responses pass `unknownOffset`, because a response does not contain the fetch offset.
   */
  #findOrStartRun(topicKey: string, partition: number, exchange: FetchExchange, fetchOffset: number): Run<Delivery> {
    const run = this.runs.newest(topicKey, partition, exchange.connection.id)
    if (run !== undefined && isSentBy(run.source.fetcher, exchange)) return run
    return this.#startFetcher({ topicKey, partition }, exchange, fetchOffset)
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
    return this.#startRun(key, fetcher, { firstOffset: offset, leaderEpoch: unknownLeaderEpoch, isDoubtful: false }, startedMs)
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

/** A connection counts as a new fetcher when its client, its share group member or its isolation level changes. */
function isSentBy(fetcher: PartitionFetcher, { client, request }: FetchExchange): boolean {
  if (fetcher.client !== client.identity) return false
  const isShareFetch = 'memberId' in request
  if (isShareFetch) return fetcher.share !== null && fetcher.share.memberId === request.memberId
  return fetcher.isReadCommitted === (request.isolationLevel === readCommittedLevel)
}

function recordFetchOffset(fetcher: PartitionFetcher, fetchOffset: number, nowMs: number): void {
  const { outOfRange } = fetcher
  // The first request after OFFSET_OUT_OF_RANGE shows the offset that the consumer has reset to.
  if (outOfRange !== null && outOfRange.to === unknownOffset) outOfRange.to = fetchOffset
  fetcher.fetchOffset = fetchOffset
  fetcher.lastMs = nowMs
}

/** Stores the error and the log start offset that a Fetch response has for the fetcher's partition. */
function recordPartitionStatus(fetcher: PartitionFetcher, response: PartitionResponse, nowMs: number): void {
  fetcher.errorCode = response.errorCode
  if (response.errorCode === outOfRangeCode) fetcher.outOfRange = { from: fetcher.fetchOffset, to: unknownOffset }
  if (response.logStartOffset > fetcher.startOffset) {
    fetcher.startOffset = response.logStartOffset
    fetcher.startOffsetMs = nowMs
  }
}

/**
 * Converts the offsets that a member of a share group has acquired. The range is *dense*: each of its offsets has a record. The batches
 * are not inspected, so it is unknown whether they belong to a transaction, and the cautious assumption is that they do.
 */
const toAcquiredRange = (firstOffset: number, lastOffset: number): DeliveredRange => ({
  firstOffset,
  endOffset: lastOffset + 1,
  leaderEpoch: unknownLeaderEpoch,
  isDense: true,
  isTransactional: true,
})

/** Updates a run's details for a range of offsets that is being appended to the run. */
function updateDelivery(delivery: Delivery, range: DeliveredRange): void {
  const currentRequest = delivery.fetcher.connection.count
  const isFirstRangeOfResponse = delivery.request !== currentRequest
  if (isFirstRangeOfResponse) delivery.responseOffset = range.firstOffset
  delivery.request = currentRequest
  const mayHaveGaps = !range.isDense
  if (mayHaveGaps) delivery.denseOffset = range.endOffset
  if (mayHaveGaps || range.isTransactional) delivery.plainOffset = range.endOffset
}
