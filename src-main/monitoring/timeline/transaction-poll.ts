import {
  describeListedTransactions,
  type ListedTransaction,
  listTransactions,
  type TransactionDescription,
} from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { durationText } from '../../shared/text/amounts.ts'
import { inferTransactionActivity, type SeenTransaction } from './inferred-events.ts'
import { type EventEnd, eventTopicsMax, newEvent, type ReportedEvent } from './reported-event.ts'

/** Transactions that are open for longer are reported. */
const longMs = 30_000
const usualIntervalMs = 15_000
/** Each poll describes this many ids in turn, besides the transactions that may be long. */
const idsPerPoll = 50
/** The average load to stay within. A large poll is followed by a longer pause. */
const bytesPerSecond = 1_200
/** Estimates for an entry of ListTransactions and of DescribeTransactions, without their names. */
const entryBytes = { listed: 25, described: 45, partition: 10 }

const toSpanId = (transactionalId: string): string => `transaction ${transactionalId}`

/**
 * Polls for long-running transactions. Of the transactions that start and end between two descriptions of their id, it reports the newest.
 * All ids are listed once per turn, and only the long-running ones in between.
 */
export class TransactionPoll {
  intervalMs = usualIntervalMs
  readonly #client: KafkaClient
  /** The ids that were open in the last poll. */
  #open = new Map<string, ListedTransaction>()
  readonly #reported = new Map<string, ListedTransaction>()
  readonly #seen = new Map<string, SeenTransaction>()
  /** The ids that have not been described in this turn. */
  #waiting: readonly ListedTransaction[] = []
  #idCount = 0
  /** The extra pause that the listing of all ids causes once per turn. */
  #listingMs = 0
  /** The interval of a poll without that listing. */
  #pollMs = usualIntervalMs

  constructor(client: KafkaClient) {
    this.#client = client
  }

  /** How long it takes until every id has been described. */
  get turnMs(): number {
    return Math.max(1, Math.ceil(this.#idCount / idsPerPoll)) * this.#pollMs + this.#listingMs
  }

  async run(atMs: number, signal: AbortSignal): Promise<(ReportedEvent | EventEnd)[]> {
    const options = { signal, timeoutMs: 5_000 }
    const startsTurn = this.#waiting.length === 0
    const onlyLong = { states: ['Ongoing'], openMs: longMs }
    const listed = await listTransactions(this.#client, startsTurn ? options : { ...options, ...onlyLong })
    if (startsTurn) this.#startTurn(listed)
    const before = this.#open
    this.#open = new Map(listed.filter(it => it.state === 'Ongoing').map(it => [it.transactionalId, it]))
    const stillOpen = [...this.#open.values()].filter(
      ({ transactionalId: id, producerId }) => before.get(id)?.producerId === producerId && !this.#reported.has(id),
    )
    const ended = [...this.#reported.values()].filter(it => !this.#open.has(it.transactionalId))
    const inTurn = this.#waiting.slice(0, idsPerPoll)
    const wanted = new Map([...ended, ...inTurn, ...stillOpen].map(it => [it.transactionalId, it]))
    const described = await describeListedTransactions(this.#client, [...wanted.values()], options)
    this.#waiting = this.#waiting.slice(idsPerPoll)
    this.#adjustInterval(listed, [...described.values()], startsTurn)
    const endedIds = new Set(ended.map(it => it.transactionalId))
    for (const id of endedIds) this.#reported.delete(id)
    return [
      ...stillOpen.flatMap(it => this.#reportIfLong(it, described.get(it.transactionalId), atMs)),
      ...[...endedIds].map(id => toEnd(id, described.get(id), atMs)),
      ...inTurn.flatMap(({ transactionalId: id }) => {
        const activity = this.#reportActivity(described.get(id), atMs)
        // The end of a long transaction is reported above.
        return endedIds.has(id) ? [] : activity
      }),
    ]
  }

  #startTurn(listed: readonly ListedTransaction[]): void {
    const ids = new Set(listed.map(it => it.transactionalId))
    for (const id of this.#seen.keys()) if (!ids.has(id)) this.#seen.delete(id)
    this.#waiting = listed
    this.#idCount = listed.length
  }

  #adjustInterval(listed: readonly ListedTransaction[], described: readonly TransactionDescription[], startsTurn: boolean): void {
    const listedBytes = listed.reduce((sum, it) => sum + entryBytes.listed + it.transactionalId.length, 0)
    const describedBytes = described.reduce(
      (sum, it) => sum + entryBytes.described + 2 * it.transactionalId.length + entryBytes.partition * it.partitions.length,
      0,
    )
    const toIntervalMs = (bytes: number) => Math.max(usualIntervalMs, (1_000 * bytes) / bytesPerSecond)
    this.intervalMs = toIntervalMs(listedBytes + describedBytes)
    this.#pollMs = startsTurn ? toIntervalMs(describedBytes) : this.intervalMs
    if (startsTurn) this.#listingMs = this.intervalMs - this.#pollMs
  }

  #reportIfLong(listed: ListedTransaction, found: TransactionDescription | undefined, atMs: number): ReportedEvent[] {
    if (found === undefined || found.startTimestampMs < 0 || atMs - found.startTimestampMs < longMs) return []
    this.#reported.set(listed.transactionalId, listed)
    return [toLongTransaction(found)]
  }

  #reportActivity(found: TransactionDescription | undefined, atMs: number): ReportedEvent[] {
    if (found === undefined) return []
    const before = this.#seen.get(found.transactionalId)
    const after = { ...found, seenMs: atMs }
    this.#seen.set(found.transactionalId, after)
    return before === undefined ? [] : inferTransactionActivity(before, after)
  }
}

const endings: Readonly<Record<string, string>> = { CompleteCommit: ', then committed', CompleteAbort: ', then aborted' }

function toEnd(transactionalId: string, found: TransactionDescription | undefined, atMs: number): EventEnd {
  const ending = endings[found?.state ?? ''] ?? ''
  return { finished: toSpanId(transactionalId), atMs, ending, level: found?.state === 'CompleteAbort' ? 'warning' : 'info' }
}

function toLongTransaction({ transactionalId, startTimestampMs, partitions }: TransactionDescription): ReportedEvent {
  const topics = [...new Set(partitions.map(it => it.topic))].slice(0, eventTopicsMax)
  const event = newEvent('transaction', `Transaction of ${transactionalId} open for more than ${durationText(longMs)}`, {
    atMs: startTimestampMs,
    isOpen: true,
    transactionalId,
    topic: topics.length === 1 ? (topics[0] ?? null) : null,
    topics: topics.length > 1 ? topics : [],
  })
  return { event, similar: { key: '', text: () => '' }, span: toSpanId(transactionalId) }
}
