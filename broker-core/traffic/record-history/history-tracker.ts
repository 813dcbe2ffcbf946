// Collects what has happened to records, so that the app can show one record's history: who produced it, who fetched it, which
// groups committed past it, and who deleted it. Each event is stored as a `Run`: a range of consecutive offsets in one partition, with a
// `source` that says who caused the event. A delivery is a fetch response that brought records to a consumer.
// Example: one run says that a producer appended offsets 0 to 999, and `selectHistory` for offset 500 keeps that run.

import type { Compression } from '../../kafka/env/codec.ts'
import type { CommitTracker, LastCommit } from '../groups/commits.ts'
import type { ApiObserver } from '../exchange.ts'
import type { ObservedMembership, MemberTracker } from '../groups/members.ts'
import { type Append, type ClientIdentity, AuthorTracker } from './authors.ts'
import { DeletionTracker } from './deletions.ts'
import { type Delivery, DeliveryTracker } from './deliveries.ts'
import { type OffsetLookup, type OffsetMove, OffsetMoveTracker, type RejectedCommit } from './offset-moves.ts'
import type { PartitionKey, Run, TopicLookup } from './offset-runs.ts'
import { type RejectedBatch, RejectionTracker } from './rejections.ts'

/** What one broker, or one port of a proxy, has seen happen to records. Plain data, in ranges of offsets. */
export interface TrafficHistory {
  /** From this time on, the deliveries, offset moves and deletions are complete. Earlier ones may have been evicted. */
  readonly sinceMs: number
  readonly appends: readonly Run<Append>[]
  readonly deliveries: readonly Run<Delivery>[]
  /** The ranges of offsets that groups have committed past. */
  readonly offsetMoves: readonly Run<OffsetMove>[]
  /** The offsets that OffsetFetch has returned. */
  readonly offsetLookups: readonly Run<OffsetLookup>[]
  readonly rejectedCommits: readonly Run<RejectedCommit>[]
  readonly lastCommits: readonly LastCommit[]
  /**
   * One run per DeleteRecords request and partition, whose source is the client. If the result of the request is unknown, the source is
   * null, and the run covers all offsets that may have been deleted.
   */
  readonly deletions: readonly Run<ClientIdentity | null>[]
  /** The batches that a broker has rejected in a Produce request. */
  readonly rejections: readonly RejectedBatch[]
  /** The members of consumer groups. A member's `ownerships` say which partitions were assigned to it, and when. */
  readonly members: readonly ObservedMembership[]
  /** True if `members` is incomplete, because some were dropped to limit memory. */
  readonly hasEvictedMembers: boolean
  /** The `acks` values of the recorded appends to the selected partition. Only `selectHistory` fills this in. */
  readonly acks: readonly number[]
}

export interface HistoryQuery {
  readonly topic: string
  readonly topicId: string
  /** Null selects only the rejections of the topic. */
  readonly position: { readonly partition: number; readonly offset: number } | null
}

/**
 * Returns the part of a history that concerns one record. Most lists keep only the runs that contain the record. The offset moves and
 * lookups are kept for its whole partition, and the rejections for its whole topic.
 */
export function selectHistory(history: TrafficHistory, { topic, topicId, position }: HistoryQuery): TrafficHistory {
  // A broker identifies a topic by its id, and a proxy by its name.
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

/** Keeps the runs that contain the record. Each consumer's first run is kept too, to show who fetched the partition. */
function selectDeliveries(runs: readonly Run<Delivery>[], containsRecord: (run: Run<Delivery>) => boolean): Run<Delivery>[] {
  const selected: Run<Delivery>[] = []
  const seenFetchers = new Set<Delivery['fetcher']>()
  for (const run of runs) {
    if (containsRecord(run)) selected.push(run)
    // `spans` lists the times at which the run's offsets were fetched. This run does not have the record, so they are left out.
    else if (!seenFetchers.has(run.source.fetcher)) selected.push({ ...run, spans: [] })
    seenFetchers.add(run.source.fetcher)
  }
  return selected
}

/** Combines the trackers of all kinds of events. `authors` records who has produced which offsets, and `deliveries` who fetched them. */
export class HistoryTracker {
  readonly authors: AuthorTracker
  readonly deliveries: DeliveryTracker
  readonly rejections: RejectionTracker
  /** The callbacks through which the trackers see requests and their responses. */
  readonly observers: readonly ApiObserver[]
  readonly #members: MemberTracker
  readonly #commits: CommitTracker
  readonly #moves: OffsetMoveTracker
  readonly #deletions: DeletionTracker

  constructor(options: TopicLookup & { readonly compression: Compression }, members: MemberTracker, commits: CommitTracker) {
    this.#members = members
    this.#commits = commits
    this.authors = new AuthorTracker(options)
    this.deliveries = new DeliveryTracker(options)
    this.rejections = new RejectionTracker(options, options.compression)
    this.#moves = new OffsetMoveTracker(options)
    this.#deletions = new DeletionTracker(options)
    this.observers = [this.authors, this.deliveries, this.rejections, this.#moves, this.#deletions].flatMap(it => it.observers)
  }

  /** `startedMs` is when tracking began, or when it was last cleared. */
  read(startedMs: number): TrafficHistory {
    // These lists drop their oldest runs when they are full. The history is only complete after the last run that any of them dropped.
    const runLists = [this.deliveries.runs, this.#moves.runs, this.#deletions.runs]
    return {
      sinceMs: Math.max(startedMs, ...runLists.map(it => it.evictedUntilMs)),
      appends: this.authors.runs.all,
      deliveries: this.deliveries.runs.all,
      offsetMoves: this.#moves.runs.all,
      offsetLookups: this.#moves.lookups.all,
      rejectedCommits: this.#moves.rejectedCommits.all,
      lastCommits: this.#commits.lastCommits(),
      deletions: this.#deletions.runs.all,
      rejections: this.rejections.all,
      members: this.#members.memberships(),
      hasEvictedMembers: this.#members.table.forgotten > 0,
      acks: [],
    }
  }

  clear(): void {
    const { runs: moves, lookups, rejectedCommits } = this.#moves
    for (const runs of [this.authors.runs, this.deliveries.runs, moves, lookups, rejectedCommits, this.#deletions.runs])
      runs.clear()
    this.rejections.all = []
  }
}
