// Records how the committed offsets of groups have moved, so that the app can show who committed past a record. Each move is stored as a
// `Run`, a range of offsets whose `source` says who caused it. Example: the group's offset is 100. Member A commits 150 and then 200,
// which forms one run from 100 to 200. When member B commits 260, a second run from 200 to 260 starts.
// An OffsetFetch, called a "lookup", moves nothing, but reveals the group's offset. It is stored as an empty run at that offset.
// Each run is started under a key, such as the group id. Only the newest run of a partition and key can be extended.

import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../kafka/protocol/messages/09-offset-fetch.ts'
import { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { truncateText } from '../activity-table.ts'
import { firstError } from '../groups/commits.ts'
import { type ApiObserver, type Exchange, observe } from '../exchange.ts'
import { findRequestedOffsets } from '../groups/offsets.ts'
import type { ClientIdentity } from './authors.ts'
import { extendRun, findTopicKey, OffsetRuns, type PartitionKey, type Run, type TopicLookup } from './offset-runs.ts'

/** The source of a move's run: who committed. The run ends at the committed offset, or at -1 if the group has none. */
export interface OffsetMove {
  readonly groupId: string
  readonly client: ClientIdentity
  /** Empty for a client that is not a member. Null if the offset was only seen in an OffsetFetch response. */
  readonly memberId: string | null
  /** The committed offset before the run; null if it is unknown. */
  readonly previous: number | null
  readonly atMs: number
}

/** The source of a lookup's run: who sent an OffsetFetch. The run is empty, and lies at the returned offset (-1 for none). */
export interface OffsetLookup {
  readonly groupId: string
  readonly client: ClientIdentity
  readonly connectionId: number
  /** How many partition assignments the connection had received so far. It shows whether there was a rebalance between two lookups. */
  readonly assignments: number
  readonly atMs: number
}

/** The source of a rejected commit's run: who tried to commit, and which error they got. */
export interface RejectedCommit {
  readonly groupId: string
  readonly memberId: string
  readonly error: string
}

const moveRunsMax = 20_000
const lookupRunsMax = 10_000
const rejectedRunsMax = 2_000
/** The group has no committed offset, or it is unknown. */
const noOffset = -1
const unknownTopicKey = ''

/** Watches the OffsetCommit and OffsetFetch requests that pass through a broker or the proxy. */
export class OffsetMoveTracker {
  /** The moves of committed offsets, keyed by group. */
  readonly runs = new OffsetRuns<OffsetMove>(moveRunsMax)
  /** Where each consumer has started, keyed by connection and group. */
  readonly lookups = new OffsetRuns<OffsetLookup>(lookupRunsMax)
  /** The commits that have failed, keyed by group. */
  readonly rejectedCommits = new OffsetRuns<RejectedCommit>(rejectedRunsMax)
  /** The callbacks for each API. An `Exchange` is one request, with the client and the connection that it came from. */
  readonly observers: readonly ApiObserver[] = [
    observe(offsetFetch, { answered: (...args) => this.#onOffsetFetch(...args) }),
    observe(offsetCommit, { answered: (...args) => this.#onOffsetCommit(...args) }),
    observe(txnOffsetCommit, { answered: exchange => this.#endRuns(exchange) }),
  ]
  readonly #topics: TopicLookup

  constructor(topics: TopicLookup) {
    this.#topics = topics
  }

  #onOffsetFetch(
    exchange: Exchange<typeof offsetFetch>,
    response: ResponseOf<typeof offsetFetch> | undefined,
    atMs: number,
  ): void {
    const { groupId: requestedGroupId, topics } = findRequestedOffsets(exchange.request, response)
    const groupId = truncateText(requestedGroupId)
    const client = exchange.client.identity
    for (const { name, topicId = '', partitions } of topics) {
      // A broker identifies a topic by its id, and the proxy by its name.
      const topicKey = findTopicKey(this.#topics, name, topicId)
      for (const { partitionIndex: partition, committedOffset, errorCode } of partitions) {
        if (topicKey === undefined || errorCode !== 0) continue
        const offset = Math.max(noOffset, committedOffset)
        this.#addLookup({ topicKey, partition }, groupId, offset, exchange, atMs)
        // An offset that no observed commit has led to starts a new run, whose committer is unknown.
        const isAlreadyKnown = this.runs.newest(topicKey, partition, groupId)?.endOffset === offset
        if (isAlreadyKnown) continue
        const source = { groupId, client, memberId: null, previous: null, atMs }
        this.runs.start({ topicKey, partition }, groupId, source, offset, atMs)
      }
    }
  }

  /**
   * Records only a connection's first lookup after each partition assignment, because that offset is where the consumer starts.
   * Further lookups, such as those of a lag monitor, are ignored.
   */
  #addLookup(key: PartitionKey, groupId: string, offset: number, { client, connection }: Exchange, atMs: number): void {
    const { id: connectionId, assignments } = connection
    const sourceKey = `${connectionId} ${groupId}`
    const previousLookup = this.lookups.newest(key.topicKey, key.partition, sourceKey)?.source
    const hasNewAssignment = previousLookup?.assignments !== assignments
    if (!hasNewAssignment) return
    this.lookups.start(key, sourceKey, { groupId, client: client.identity, connectionId, assignments, atMs }, offset, atMs)
  }

  #onOffsetCommit(
    exchange: Exchange<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit> | undefined,
    nowMs: number,
  ): void {
    const errorCode = firstError(response)
    if (errorCode !== 0) this.#addRejectedCommit(exchange, errorName(errorCode), nowMs)
    if (response === undefined || errorCode !== 0) return this.#endRuns(exchange)
    for (const { name, topicId, partitions } of exchange.request.topics) {
      const topicKey = findTopicKey(this.#topics, name, topicId)
      if (topicKey === undefined) continue
      for (const { partitionIndex: partition, committedOffset } of partitions) {
        const offset = Math.max(noOffset, committedOffset)
        const run = this.#continueOrStartRun({ topicKey, partition }, offset, exchange)
        extendRun(run, offset, exchange.startedMs, nowMs)
      }
    }
  }

  /** Continues the group's newest run if the same member commits further ahead, and starts a new run otherwise. */
  #continueOrStartRun(key: PartitionKey, offset: number, { client, request, startedMs }: Exchange<typeof offsetCommit>) {
    const groupId = truncateText(request.groupId)
    const memberId = truncateText(request.memberId)
    const newestRun = this.runs.newest(key.topicKey, key.partition, groupId)
    if (newestRun !== undefined && canContinue(newestRun, client.identity, memberId, offset)) return newestRun
    const previousOffset = newestRun?.endOffset ?? null
    const source = { groupId, client: client.identity, memberId, previous: previousOffset, atMs: startedMs }
    // The run starts at the previous offset. If the commit moves the offset backwards, the run is empty, and lies at the new offset.
    const firstOffset = Math.min(previousOffset ?? noOffset, offset)
    return this.runs.start(key, groupId, source, firstOffset, startedMs)
  }

  #addRejectedCommit({ request, startedMs }: Exchange<typeof offsetCommit>, error: string, nowMs: number): void {
    const source = { groupId: truncateText(request.groupId), memberId: truncateText(request.memberId), error }
    for (const { name, topicId, partitions } of request.topics) {
      const topicKey = findTopicKey(this.#topics, name, topicId)
      if (topicKey === undefined) continue
      for (const { partitionIndex: partition, committedOffset } of partitions) {
        // The commit would have covered everything below its offset.
        const firstOffset = 0
        const run = this.rejectedCommits.start({ topicKey, partition }, source.groupId, source, firstOffset, startedMs)
        extendRun(run, committedOffset, startedMs, nowMs)
      }
    }
  }

  /** A transactional or failed commit may or may not take effect. The group's offset is then unknown, so its runs cannot be continued. */
  #endRuns({ request }: Exchange<typeof offsetCommit> | Exchange<typeof txnOffsetCommit>): void {
    for (const topic of request.topics) {
      const topicId = 'topicId' in topic ? topic.topicId : ''
      const topicKey = findTopicKey(this.#topics, topic.name, topicId) ?? unknownTopicKey
      for (const { partitionIndex } of topic.partitions) this.runs.end(topicKey, partitionIndex, truncateText(request.groupId))
    }
  }
}

/** A run is not continued if the offset before it is unknown. The next commit then starts a new run, whose range is exact. */
function canContinue({ source, endOffset }: Run<OffsetMove>, client: ClientIdentity, memberId: string, offset: number): boolean {
  const isSameCommitter = source.memberId === memberId && source.client === client
  const hasKnownStart = source.previous !== null
  return isSameCommitter && hasKnownStart && offset >= endOffset
}
