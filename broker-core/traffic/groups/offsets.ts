// Observes OffsetFetch and OffsetCommit requests, to diagnose how consumers commit. It keeps a row for each client, group and topic, with
// the committed offsets and some counters ("tallies"). An *exchange* is one request, with its client and connection.
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../kafka/protocol/messages/09-offset-fetch.ts'
import type { Client } from '../clients.ts'
import type { FetchTracker } from '../consuming/consumed-topics.ts'
import { type Connection, type Exchange, type TopicNames, resolveTopicName, observe, type ApiObserver } from '../exchange.ts'
import { ActivityTable, truncateText } from '../activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from '../tally.ts'

const countNames = [
  /** Partitions whose offset the client has requested, as it does after each start and rebalance. */
  'lookups',
  // Commits that advanced this topic's offsets, and those among them that advanced the offsets by exactly one record in total.
  'steps',
  'stepsOfOne',
  /** The number of records by which the offsets advanced. */
  'records',
  /** Commits of a partition with a lower offset than before. */
  'backwards',
  // Commits of the last delivered record's own offset (an off-by-one bug), and of the offset after it (correct). A broker can count these
  // only if it is both the group's coordinator and the partition's leader.
  'atLastRecord',
  'afterLastRecord',
] as const

/** The committed offsets of one topic and group, as one client has fetched or committed them. */
export interface OffsetActivity {
  readonly client: string
  readonly groupId: string
  readonly topic: string
  readonly lastMs: number
  /** When the connection of the most recent request closed. Null while it is open. */
  readonly closedMs: number | null
  readonly counts: Counts<(typeof countNames)[number]>
  readonly partitions: readonly CommittedOffset[]
}

interface CommittedOffset {
  readonly partition: number
  /** Negative if there is none. */
  readonly offset: number
  /** When the offset last changed. */
  readonly sinceMs: number
  /** The most recent distinct offsets that OffsetFetch returned to the client. */
  readonly resumedAt: readonly number[]
  /** When OffsetFetch last told the client that there is no offset. 0 if never. */
  readonly missingMs: number
  /** When a commit last covered all delivered records. 0 if none has, or if another broker leads the partition. */
  readonly completeMs: number
  /** The client's first commit. Null before any. */
  readonly firstCommit: { readonly offset: number; readonly atMs: number } | null
  /** The offset that was known until the latest committing connection, `connectionId`, made its first commit. Null before any commit. */
  readonly replaced: {
    readonly offset: number
    readonly sinceMs: number
    readonly untilMs: number
    readonly connectionId: number
  } | null
}

type CommittedRow = { -readonly [Name in Exclude<keyof CommittedOffset, 'partition'>]: CommittedOffset[Name] }

interface OffsetRow {
  readonly client: Client
  readonly groupId: string
  readonly topic: string
  connection: Connection
  lastMs: number
  readonly tallies: Tallies<(typeof countNames)[number]>
  readonly partitions: Map<number, CommittedRow>
}

interface FetchedTopic {
  readonly name: string
  readonly topicId?: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly committedOffset: number
    readonly errorCode: number
  }[]
}

/** The table's memory limit, measured in partitions. Beyond it, the least recently used rows are evicted. */
const partitionsMax = 50_000
/** A row takes about as much memory as this many partitions. */
const rowWeight = 10
const resumedOffsetsMax = 8
const topicNameCharsMax = 249

/**
 * Returns the offsets in a consumer's OffsetFetch response. Consumers list their partitions, so a request for all offsets of a group, or
 * for several groups, comes from a monitoring tool. No topics are returned for those.
 */
export function findRequestedOffsets(
  { groupId, groups, topics }: RequestOf<typeof offsetFetch>,
  response: ResponseOf<typeof offsetFetch> | undefined,
): { readonly groupId: string; readonly topics: readonly FetchedTopic[] } {
  // From version 8 on, requests and responses have a list of `groups`. Before that, the fields of the only group are at the top level.
  const requestedTopics = groups[0] === undefined ? topics : groups[0].topics
  const isMonitoring = groups.length > 1 || requestedTopics === null
  if (response === undefined || isMonitoring) return { groupId, topics: [] }
  return { groupId: groups[0]?.groupId ?? groupId, topics: response.groups[0]?.topics ?? response.topics }
}

export class OffsetTracker {
  readonly table = new ActivityTable<OffsetRow>(partitionsMax, row => rowWeight + row.partitions.size)
  readonly observers: readonly ApiObserver[] = [
    observe(offsetFetch, { answered: (...args) => this.#onOffsetFetch(...args) }),
    observe(offsetCommit, { answered: (...args) => this.#onOffsetCommit(...args) }),
  ]
  readonly #topicNames: TopicNames
  readonly #fetches: Pick<FetchTracker, 'deliveredEnd'>

  constructor(names: TopicNames, fetches: Pick<FetchTracker, 'deliveredEnd'>) {
    this.#topicNames = names
    this.#fetches = fetches
  }

  /** Returns the rows as plain data. The scope `recent` includes older rows only if their connection is still open. */
  activity(scope: Scope, nowMs: number): OffsetActivity[] {
    return this.table
      .rows(scope, nowMs, row => row.connection.closedMs === null)
      .map(({ client, connection, tallies, partitions, ...row }) => ({
        ...row,
        client: client.identity.key,
        closedMs: connection.closedMs,
        counts: readCounts(tallies, scope, nowMs),
        partitions: [...partitions].map(([partition, committed]) => ({ partition, ...committed })),
      }))
  }

  #onOffsetFetch(
    exchange: Exchange<typeof offsetFetch>,
    response: ResponseOf<typeof offsetFetch> | undefined,
    nowMs: number,
  ): void {
    const { groupId, topics } = findRequestedOffsets(exchange.request, response)
    for (const { name, topicId = '', partitions } of topics)
      for (const { partitionIndex, committedOffset, errorCode } of partitions) {
        const row = errorCode === 0 ? this.#touchRow(exchange, groupId, name, topicId, nowMs) : undefined
        if (row === undefined) continue
        row.tallies.lookups.add(nowMs)
        const committed = this.#storeOffset(row, partitionIndex, committedOffset, nowMs)
        if (committedOffset < 0) committed.missingMs = nowMs
        if (!committed.resumedAt.includes(committedOffset))
          committed.resumedAt = [...committed.resumedAt, committedOffset].slice(-resumedOffsetsMax)
      }
  }

  #onOffsetCommit(
    exchange: Exchange<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit> | undefined,
    nowMs: number,
  ): void {
    if (response?.topics.some(topic => topic.partitions.some(it => it.errorCode !== 0))) return
    for (const { name, topicId, partitions } of exchange.request.topics) {
      const row = this.#touchRow(exchange, exchange.request.groupId, name, topicId, nowMs)
      if (row === undefined) continue
      let advancedBy = 0
      for (const { partitionIndex, committedOffset } of partitions) {
        const { offset: previousOffset = -1, sinceMs = 0 } = row.partitions.get(partitionIndex) ?? {}
        if (previousOffset >= 0) advancedBy += Math.max(0, committedOffset - previousOffset)
        if (committedOffset < previousOffset && committedOffset >= 0) row.tallies.backwards.add(nowMs)
        const committed = this.#storeOffset(row, partitionIndex, committedOffset, nowMs)
        committed.firstCommit ??= { offset: committedOffset, atMs: nowMs }
        const connectionId = exchange.connection.id
        if (committed.replaced?.connectionId !== connectionId)
          committed.replaced = { offset: previousOffset, sinceMs, untilMs: nowMs, connectionId }
        if (committedOffset > previousOffset) this.#compareWithDelivered(row, partitionIndex, committed, nowMs)
      }
      if (advancedBy > 0) {
        row.tallies.records.add(nowMs, advancedBy)
        row.tallies.steps.add(nowMs)
      }
      if (advancedBy === 1) row.tallies.stepsOfOne.add(nowMs)
    }
  }

  #compareWithDelivered({ client, topic, tallies }: OffsetRow, partition: number, committed: CommittedRow, nowMs: number): void {
    // The offset after the last record that this broker has sent to the client, or -1 if it has sent none.
    const deliveredEnd = this.#fetches.deliveredEnd(client, topic, partition)
    if (deliveredEnd <= 0) return
    if (committed.offset === deliveredEnd - 1) tallies.atLastRecord.add(nowMs)
    if (committed.offset < deliveredEnd) return
    tallies.afterLastRecord.add(nowMs)
    committed.completeMs = nowMs
  }

  #storeOffset(row: OffsetRow, partition: number, offset: number, nowMs: number) {
    let committed = row.partitions.get(partition)
    if (committed === undefined) {
      committed = { offset, sinceMs: nowMs, resumedAt: [], missingMs: 0, completeMs: 0, firstCommit: null, replaced: null }
      row.partitions.set(partition, committed)
      this.table.grew(1)
    }
    if (committed.offset !== offset) committed.sinceMs = nowMs
    committed.offset = offset
    return committed
  }

  /** Finds or adds the row, and marks it as just used. Returns undefined if the topic id is unknown or the name is too long. */
  #touchRow({ client, connection }: Exchange, sentGroupId: string, name: string, topicId: string, lastMs: number) {
    const topic = resolveTopicName(name, topicId, this.#topicNames)
    if (topic === undefined || topic.length > topicNameCharsMax) return undefined
    const groupId = truncateText(sentGroupId)
    const key = `${client.id} ${topic} ${groupId}`
    const row =
      this.table.get(key) ??
      this.table.add(key, { client, groupId, topic, connection, lastMs, tallies: newTallies(countNames), partitions: new Map() })
    row.connection = connection
    row.lastMs = lastMs
    return row
  }
}
