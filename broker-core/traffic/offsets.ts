import type { RequestOf, ResponseOf } from '../kafka/protocol/api.ts'
import { offsetCommit } from '../kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../kafka/protocol/messages/09-offset-fetch.ts'
import type { Client } from './clients.ts'
import type { FetchTracker } from './consumed-topics.ts'
import { type Connection, type Exchange, type TopicNames, resolveTopicName, observe, type ApiObserver } from './exchange.ts'
import { ActivityTable, truncateText } from './activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from './tally.ts'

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
  // Commits of the last delivered record's own offset, and of the offset after it. Only known where the coordinator is also the leader.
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
  readonly sinceMs: number
  /** The most recent distinct offsets that OffsetFetch returned to the client. */
  readonly resumedAt: readonly number[]
  /** When OffsetFetch last told the client that there is no offset. 0 if never. */
  readonly missingMs: number
}

interface OffsetRow {
  readonly client: Client
  readonly groupId: string
  readonly topic: string
  connection: Connection
  lastMs: number
  readonly tallies: Tallies<(typeof countNames)[number]>
  readonly partitions: Map<number, { offset: number; sinceMs: number; resumedAt: readonly number[]; missingMs: number }>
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

const partitionsMax = 50_000
/** A row takes about as much memory as this many partitions. */
const rowWeight = 10
const resumesMax = 8

/** Consumers list their partitions. A client that fetches all offsets of a group is only monitoring it, and is ignored. */
export function findRequestedOffsets(
  { groupId, groups, topics }: RequestOf<typeof offsetFetch>,
  response: ResponseOf<typeof offsetFetch> | undefined,
): { readonly groupId: string; readonly topics: readonly FetchedTopic[] } {
  if (response === undefined || groups.length > 1 || (groups[0] ?? { topics }).topics === null) return { groupId, topics: [] }
  return { groupId: groups[0]?.groupId ?? groupId, topics: response.groups[0]?.topics ?? response.topics }
}

export class OffsetTracker {
  readonly table = new ActivityTable<OffsetRow>(partitionsMax, row => rowWeight + row.partitions.size)
  readonly observers: readonly ApiObserver[] = [
    observe(offsetFetch, { answered: (...seen) => this.#fetched(...seen) }),
    observe(offsetCommit, { answered: (...seen) => this.#committed(...seen) }),
  ]
  readonly #names: TopicNames
  readonly #fetches: Pick<FetchTracker, 'deliveredEnd'>

  constructor(names: TopicNames, fetches: Pick<FetchTracker, 'deliveredEnd'>) {
    this.#names = names
    this.#fetches = fetches
  }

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

  #fetched(exchange: Exchange<typeof offsetFetch>, response: ResponseOf<typeof offsetFetch> | undefined, nowMs: number): void {
    const { groupId, topics } = findRequestedOffsets(exchange.request, response)
    for (const { name, topicId = '', partitions } of topics)
      for (const { partitionIndex, committedOffset, errorCode } of partitions) {
        const row = errorCode === 0 ? this.#row(exchange, groupId, name, topicId, nowMs) : undefined
        if (row === undefined) continue
        row.tallies.lookups.add(nowMs)
        const committed = this.#set(row, partitionIndex, committedOffset, nowMs)
        if (committedOffset < 0) committed.missingMs = nowMs
        if (!committed.resumedAt.includes(committedOffset))
          committed.resumedAt = [...committed.resumedAt, committedOffset].slice(-resumesMax)
      }
  }

  #committed(
    exchange: Exchange<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit> | undefined,
    nowMs: number,
  ): void {
    if (response?.topics.some(topic => topic.partitions.some(it => it.errorCode !== 0))) return
    for (const { name, topicId, partitions } of exchange.request.topics) {
      const row = this.#row(exchange, exchange.request.groupId, name, topicId, nowMs)
      if (row === undefined) continue
      let step = 0
      for (const { partitionIndex, committedOffset } of partitions) {
        const before = row.partitions.get(partitionIndex)?.offset ?? -1
        if (before >= 0) step += Math.max(0, committedOffset - before)
        if (committedOffset < before && committedOffset >= 0) row.tallies.backwards.add(nowMs)
        if (committedOffset > before) this.#compareWithDelivered(row, partitionIndex, committedOffset, nowMs)
        this.#set(row, partitionIndex, committedOffset, nowMs)
      }
      if (step > 0) row.tallies.records.add(nowMs, step)
      if (step > 0) row.tallies.steps.add(nowMs)
      if (step === 1) row.tallies.stepsOfOne.add(nowMs)
    }
  }

  #compareWithDelivered({ client, topic, tallies }: OffsetRow, partition: number, offset: number, nowMs: number): void {
    const end = this.#fetches.deliveredEnd(client, topic, partition)
    if (end > 0 && offset >= end - 1) (offset < end ? tallies.atLastRecord : tallies.afterLastRecord).add(nowMs)
  }

  #set(row: OffsetRow, partition: number, offset: number, nowMs: number) {
    let committed = row.partitions.get(partition)
    if (committed === undefined) {
      row.partitions.set(partition, (committed = { offset, sinceMs: nowMs, resumedAt: [], missingMs: 0 }))
      this.table.grew(1)
    }
    if (committed.offset !== offset) committed.sinceMs = nowMs
    committed.offset = offset
    return committed
  }

  #row({ client, connection }: Exchange, sentGroupId: string, name: string, topicId: string, lastMs: number) {
    const topic = resolveTopicName(name, topicId, this.#names)
    if (topic === undefined || topic.length > 249) return undefined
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
