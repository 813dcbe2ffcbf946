// Collects what has happened to records, so that the app can show one record's history: who produced it, who fetched it, which
// groups committed past it, and who deleted it. Events are stored as *runs*: ranges of consecutive offsets in one partition with
// the same `source`. A run's *spans* give the approximate times within it. Example: one run says that a producer appended offsets
// 0 to 999, and `selectHistory` for offset 500 keeps that run. `topicKey` is the topic id in a broker, and the topic name in a proxy.

import type { Compression } from '../../kafka/env/codec.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { deleteRecords } from '../../kafka/protocol/messages/21-delete-records.ts'
import type { CommitTracker, LastCommit } from '../commits.ts'
import { type ApiObserver, type Exchange, observe } from '../exchange.ts'
import type { ObservedMembership, MemberTracker } from '../members.ts'
import { type Append, type Author, AuthorTracker } from './authors.ts'
import { type Delivery, DeliveryTracker } from './deliveries.ts'
import { type OffsetLookup, type OffsetMove, OffsetMoveTracker, type RejectedCommit } from './offset-moves.ts'
import { extendRun, findTopicKey, OffsetRuns, type PartitionKey, type Run, type TopicLookup } from './offset-runs.ts'
import { type RejectedBatch, RejectionTracker } from './rejections.ts'

/** What one broker, or one port of a proxy, has seen happen to records. Plain data, in ranges of offsets. */
export interface TrafficHistory {
  /** Nothing that happened after this time is missing, except for appends and rejections. */
  readonly sinceMs: number
  readonly appends: readonly Run<Append>[]
  readonly deliveries: readonly Run<Delivery>[]
  readonly offsetMoves: readonly Run<OffsetMove>[]
  readonly offsetLookups: readonly Run<OffsetLookup>[]
  readonly rejectedCommits: readonly Run<RejectedCommit>[]
  readonly lastCommits: readonly LastCommit[]
  /** Each run stands for a DeleteRecords request, and ends at the offset that it named. The source is null if its effect is unknown. */
  readonly deletions: readonly Run<Author | null>[]
  readonly rejections: readonly RejectedBatch[]
  readonly members: readonly ObservedMembership[]
  readonly hasEvictedMembers: boolean
  /** The settings of `acks` with which the selected partition has been produced to, apart from 0. Empty without a selection. */
  readonly acks: readonly number[]
}

export interface HistoryQuery {
  readonly topic: string
  readonly topicId: string
  /** Null selects only the rejections of the topic. */
  readonly position: { readonly partition: number; readonly offset: number } | null
}

/** Returns the part of a history that concerns one record. */
export function selectHistory(history: TrafficHistory, { topic, topicId, position }: HistoryQuery): TrafficHistory {
  const isOfTopic = ({ topicKey }: PartitionKey) => topicKey === topicId || topicKey === topic
  const isOfPartition = (run: PartitionKey) => run.partition === position?.partition && isOfTopic(run)
  const containsRecord = (run: Run<unknown>) =>
    position !== null && run.firstOffset <= position.offset && position.offset < run.endOffset
  const appends = history.appends.filter(isOfPartition)
  return {
    ...history,
    appends: appends.filter(containsRecord),
    acks: [...new Set(appends.map(it => it.source.acks))],
    deliveries: selectDeliveries(history.deliveries.filter(isOfPartition), containsRecord),
    offsetMoves: history.offsetMoves.filter(isOfPartition),
    offsetLookups: history.offsetLookups.filter(isOfPartition),
    rejectedCommits: history.rejectedCommits.filter(it => containsRecord(it) && isOfPartition(it)),
    deletions: history.deletions.filter(it => containsRecord(it) && isOfPartition(it)),
    rejections: history.rejections.filter(isOfTopic),
    members: history.members.map(member => ({
      ...member,
      topics: member.topics?.filter(it => it === topic) ?? null,
      ownerships: member.ownerships.filter(it => it.topic === topic && it.partition === position?.partition),
    })),
  }
}

/** Keeps the runs that contain the record. Each fetcher's first run is kept too, without its spans, to show who fetched the partition. */
function selectDeliveries(runs: readonly Run<Delivery>[], containsRecord: (run: Run<Delivery>) => boolean): Run<Delivery>[] {
  const selected: Run<Delivery>[] = []
  const seenFetchers = new Set<Delivery['fetcher']>()
  for (const run of runs) {
    if (containsRecord(run)) selected.push(run)
    else if (!seenFetchers.has(run.source.fetcher)) selected.push({ ...run, spans: [] })
    seenFetchers.add(run.source.fetcher)
  }
  return selected
}

const deletionRunsMax = 2_000
/** Deletion runs are never continued, so they can all have the same owner. */
const deletionOwner = 0
const noTopicId = ''

export class HistoryTracker {
  readonly authors: AuthorTracker
  readonly deliveries: DeliveryTracker
  readonly rejections: RejectionTracker
  readonly observers: readonly ApiObserver[]
  readonly #topics: TopicLookup
  readonly #members: MemberTracker
  readonly #commits: CommitTracker
  readonly #moves: OffsetMoveTracker
  readonly #deletions = new OffsetRuns<Author | null>(deletionRunsMax)
  readonly #pendingDeletions = new WeakMap<Exchange<typeof deleteRecords>, readonly Run<Author | null>[]>()

  constructor(options: TopicLookup & { readonly compression: Compression }, members: MemberTracker, commits: CommitTracker) {
    this.#topics = options
    this.#members = members
    this.#commits = commits
    this.authors = new AuthorTracker(options)
    this.deliveries = new DeliveryTracker(options)
    this.rejections = new RejectionTracker(options, options.compression)
    this.#moves = new OffsetMoveTracker(options)
    this.observers = [
      ...[this.authors, this.deliveries, this.rejections, this.#moves].flatMap(it => it.observers),
      observe(deleteRecords, {
        requested: exchange => this.#onDeleteRequest(exchange),
        answered: (...args) => this.#onDeleteResponse(...args),
      }),
    ]
  }

  /** `startedMs` is when tracking began, or when it was last cleared. */
  read(startedMs: number): TrafficHistory {
    const runLists = [this.deliveries.runs, this.#moves.runs, this.#deletions]
    return {
      sinceMs: Math.max(startedMs, ...runLists.map(it => it.evictedUntilMs)),
      appends: this.authors.runs.all,
      deliveries: this.deliveries.runs.all,
      offsetMoves: this.#moves.runs.all,
      offsetLookups: this.#moves.lookups.all,
      rejectedCommits: this.#moves.rejectedCommits.all,
      lastCommits: this.#commits.lastCommits(),
      deletions: this.#deletions.all,
      rejections: this.rejections.all,
      members: this.#members.memberships(),
      hasEvictedMembers: this.#members.table.forgotten > 0,
      acks: [],
    }
  }

  clear(): void {
    const { runs: moves, lookups, rejectedCommits } = this.#moves
    for (const runs of [this.authors.runs, this.deliveries.runs, moves, lookups, rejectedCommits, this.#deletions]) runs.clear()
    this.rejections.all = []
  }

  #startDeletion(key: PartitionKey, { author }: { readonly author: Author | null }, nowMs: number): Run<Author | null> {
    // A deletion covers everything below its offset.
    const firstOffset = 0
    return this.#deletions.start(key, deletionOwner, author, firstOffset, nowMs)
  }

  /**
   * Adds provisional runs, because the leader deletes at once, but responds only when its followers have deleted too. A negative
   * offset means the high watermark, which is unknown here, so that run covers all offsets.
   */
  #onDeleteRequest(exchange: Exchange<typeof deleteRecords>): void {
    const { request, startedMs } = exchange
    const runs = request.topics.flatMap(({ name, partitions }) => {
      const topicKey = findTopicKey(this.#topics, name, noTopicId)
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
      const topicKey = findTopicKey(this.#topics, name, noTopicId)
      if (topicKey === undefined) continue
      const requestedPartitions = exchange.request.topics.find(it => it.name === name)?.partitions ?? []
      const offsets = new Map(requestedPartitions.map(it => [it.partitionIndex, it.offset]))
      for (const { partitionIndex: partition, lowWatermark, errorCode } of partitions) {
        const offset = offsets.get(partition) ?? 0
        const effect = classifyDeletion(offset, errorCode)
        if (effect === 'none') continue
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
