// Polls the transactions of a remote cluster for the timeline, and keeps the load low however many transactional ids there are.
// It reports two things:
// - The activity of each id, found by comparing two of its descriptions. Each poll describes the next 50 ids, and one pass over all ids is
//   called a turn. Example: with 120 ids, a turn takes 3 polls, or 45 s.
// - Long transactions. One that stays open for 30 s becomes an ongoing event, which ends with the transaction.
// The first poll of a turn lists all ids. The other polls list only the long transactions, which keeps their responses small.
import {
  describeListedTransactions,
  type ListedTransaction,
  listTransactions,
  type TransactionDescription,
} from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { durationText } from '../../shared/text/amounts.ts'
import { inferTransactionActivity, type SeenTransaction } from './inferred-events.ts'
import {
  type EventEnd,
  eventTopicsMax,
  newEvent,
  type ReportedEvent,
  neverCombined,
  type TimelineReport,
} from './reported-event.ts'

/** Transactions that are open for longer are reported. */
const longTransactionMs = 30_000
const intervalMsMin = 15_000
/** Each poll describes this many ids in turn, besides the transactions that may be long. */
const idsPerPoll = 50
/** The average load to stay within. A large poll is followed by a longer pause. */
const bytesPerSecond = 1_200
/** Estimates for an entry of ListTransactions and of DescribeTransactions, without their names. */
const entryBytes = { listed: 25, described: 45, partition: 10 }

/** The name that links an ongoing event (its `span`) to the report of its end (its `endedSpan`). */
const toEventName = (transactionalId: string): string => `transaction ${transactionalId}`

interface OpenTransactionChanges {
  /** Open in both of the last two polls, and not reported yet. Only a description has their start time. */
  readonly possiblyLong: readonly ListedTransaction[]
  /** Reported as long, and no longer open. */
  readonly endedLong: readonly ListedTransaction[]
}

/** If an id runs several transactions within one turn, only the newest is reported. */
export class TransactionPoll {
  /** The pause before the next poll. */
  intervalMs = intervalMsMin
  readonly #client: KafkaClient
  /** The ids that were open in the last poll. */
  #openTransactions = new Map<string, ListedTransaction>()
  /** The long transactions that have been reported and have not ended yet, by id. */
  readonly #reportedAsLong = new Map<string, ListedTransaction>()
  /** The last description of each id. */
  readonly #lastDescriptions = new Map<string, SeenTransaction>()
  /** The ids that have not been described in this turn. */
  #remainingInTurn: readonly ListedTransaction[] = []
  /** The number of ids in this turn. This field and the next two only serve to estimate `turnMs`. */
  #idCount = 0
  /** The extra pause that the listing of all ids causes once per turn. */
  #fullListingPauseMs = 0
  /** The pause after a poll that does not list all ids. */
  #intervalWithinTurnMs = intervalMsMin

  constructor(client: KafkaClient) {
    this.#client = client
  }

  /** How long it takes until every id has been described. The timeline tells the user if that is slow. */
  get turnMs(): number {
    const pollsPerTurn = Math.max(1, Math.ceil(this.#idCount / idsPerPoll))
    return pollsPerTurn * this.#intervalWithinTurnMs + this.#fullListingPauseMs
  }

  /** Performs one poll: lists transactions, describes some of them, and returns what the timeline should show. */
  async run(atMs: number, signal: AbortSignal): Promise<TimelineReport[]> {
    const options = { signal, timeoutMs: 5_000 }
    const startsTurn = this.#remainingInTurn.length === 0
    const onlyLong = { states: ['Ongoing'], openMs: longTransactionMs }
    const listed = await listTransactions(this.#client, startsTurn ? options : { ...options, ...onlyLong })
    if (startsTurn) this.#startTurn(listed)
    const { possiblyLong, endedLong } = this.#updateOpenTransactions(listed)
    const nextInTurn = this.#remainingInTurn.slice(0, idsPerPoll)

    // A description tells how a long transaction has ended, what an id has done, or when an open transaction began. An id may be in
    // several of the three lists, but is described only once.
    const toDescribeById = new Map([...endedLong, ...nextInTurn, ...possiblyLong].map(it => [it.transactionalId, it]))
    const descriptions = await describeListedTransactions(this.#client, [...toDescribeById.values()], options)
    this.#remainingInTurn = this.#remainingInTurn.slice(idsPerPoll)
    this.#adjustInterval(listed, [...descriptions.values()], startsTurn)

    const endedIds = new Set(endedLong.map(it => it.transactionalId))
    for (const id of endedIds) this.#reportedAsLong.delete(id)
    const longReports = possiblyLong.flatMap(it => this.#reportIfLong(it, descriptions.get(it.transactionalId), atMs))
    const endReports = [...endedIds].map(id => reportEnd(id, descriptions.get(id), atMs))
    const activityReports = nextInTurn.flatMap(({ transactionalId: id }) => {
      const activity = this.#recordActivity(descriptions.get(id), atMs)
      // The description is always remembered. But the end of a long transaction is already in `endReports`, and is not reported twice.
      return endedIds.has(id) ? [] : activity
    })
    return [...longReports, ...endReports, ...activityReports]
  }

  /** Replaces the open transactions with those of a new listing, and compares the two. */
  #updateOpenTransactions(listed: readonly ListedTransaction[]): OpenTransactionChanges {
    const previouslyOpen = this.#openTransactions
    const nowOpen = new Map(listed.filter(it => it.state === 'Ongoing').map(it => [it.transactionalId, it]))
    this.#openTransactions = nowOpen
    const stillOpen = [...nowOpen.values()].filter(it => previouslyOpen.get(it.transactionalId)?.producerId === it.producerId)
    return {
      possiblyLong: stillOpen.filter(it => !this.#reportedAsLong.has(it.transactionalId)),
      endedLong: [...this.#reportedAsLong.values()].filter(it => !nowOpen.has(it.transactionalId)),
    }
  }

  #startTurn(listed: readonly ListedTransaction[]): void {
    const ids = new Set(listed.map(it => it.transactionalId))
    for (const id of this.#lastDescriptions.keys()) if (!ids.has(id)) this.#lastDescriptions.delete(id)
    this.#remainingInTurn = listed
    this.#idCount = listed.length
  }

  /** Estimates the size of this poll's responses, and lengthens the pause so that the load stays within `bytesPerSecond`. */
  #adjustInterval(listed: readonly ListedTransaction[], described: readonly TransactionDescription[], startsTurn: boolean): void {
    const listedBytes = listed.reduce((sum, it) => sum + entryBytes.listed + it.transactionalId.length, 0)
    const describedBytes = described.reduce(
      // The id is in both the request and the response.
      (sum, it) => sum + entryBytes.described + 2 * it.transactionalId.length + entryBytes.partition * it.partitions.length,
      0,
    )
    const toIntervalMs = (bytes: number) => Math.max(intervalMsMin, (1_000 * bytes) / bytesPerSecond)
    this.intervalMs = toIntervalMs(listedBytes + describedBytes)
    // For `turnMs`, the long pause after a turn's first poll is split into an ordinary pause and the extra time for listing all ids.
    if (startsTurn) {
      this.#intervalWithinTurnMs = toIntervalMs(describedBytes)
      this.#fullListingPauseMs = this.intervalMs - this.#intervalWithinTurnMs
    } else this.#intervalWithinTurnMs = this.intervalMs
  }

  #reportIfLong(listed: ListedTransaction, description: TransactionDescription | undefined, atMs: number): ReportedEvent[] {
    if (description === undefined) return []
    const hasStartTime = description.startTimestampMs >= 0
    if (!hasStartTime || atMs - description.startTimestampMs < longTransactionMs) return []
    this.#reportedAsLong.set(listed.transactionalId, listed)
    return [reportLongTransaction(description)]
  }

  /** Remembers the description, and reports what the id has done since the previous one. */
  #recordActivity(description: TransactionDescription | undefined, atMs: number): ReportedEvent[] {
    if (description === undefined) return []
    const before = this.#lastDescriptions.get(description.transactionalId)
    const after = { ...description, seenMs: atMs }
    this.#lastDescriptions.set(description.transactionalId, after)
    return before === undefined ? [] : inferTransactionActivity(before, after)
  }
}

const endings: Readonly<Record<string, string>> = { CompleteCommit: ', then committed', CompleteAbort: ', then aborted' }

function reportEnd(transactionalId: string, description: TransactionDescription | undefined, atMs: number): EventEnd {
  // The ending continues the event's sentence: "Transaction of app-1 open for more than 30 s, then committed".
  const ending = endings[description?.state ?? ''] ?? ''
  return {
    endedSpan: toEventName(transactionalId),
    atMs,
    ending,
    level: description?.state === 'CompleteAbort' ? 'warning' : 'info',
  }
}

function reportLongTransaction({ transactionalId, startTimestampMs, partitions }: TransactionDescription): ReportedEvent {
  const topics = [...new Set(partitions.map(it => it.topic))].slice(0, eventTopicsMax)
  const event = newEvent(
    'transaction',
    `Transaction of ${transactionalId} open for more than ${durationText(longTransactionMs)}`,
    {
      atMs: startTimestampMs,
      isOpen: true,
      transactionalId,
      topic: topics.length === 1 ? (topics[0] ?? null) : null,
      topics: topics.length > 1 ? topics : [],
    },
  )
  // The timeline combines similar events into one entry, but each long transaction keeps its own.
  return { event, similar: neverCombined, span: toEventName(transactionalId) }
}
