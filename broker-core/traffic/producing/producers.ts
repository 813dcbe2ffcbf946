// Counts the Produce requests of each client of a broker, and keeps the times of its latest ones, for the diagnosis of producers.
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { batchBaseTimestamp, batchHeaderBytes, batchRecordCount } from '../../kafka/records/batch-header.ts'
import { type Connection, type Exchange, observe, type ApiObserver } from '../exchange.ts'
import { ActivityTable } from '../activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from '../tally.ts'

const countNames = [
  'requests',
  'batches',
  'records',
  'bytes',
  /** Connections on which the client has produced. */
  'connections',
] as const

/** The Produce requests of one client, across all topics and regardless of the result. */
export interface ProducerActivity {
  readonly client: string
  readonly lastMs: number
  readonly counts: Counts<(typeof countNames)[number]>
  /** The most recent requests, oldest first. Empty if there were only a few, or if they came from several instances. */
  readonly lastRequests: readonly RequestTimes[]
}

export interface RequestTimes {
  /** The timestamp of the first record. It comes from the client's clock, unless the application set it. */
  readonly createdMs: number
  readonly startedMs: number
  readonly answeredMs: number
}

interface ProducerRow {
  readonly client: string
  lastMs: number
  /** One counter for each of `countNames`. `add(nowMs, amount = 1)` increases it. */
  readonly tallies: Tallies<(typeof countNames)[number]>
  /** A ring buffer of the requests on `connection`. */
  readonly times: RequestTimes[]
  /** The connection of the client's last request. */
  connection: Connection | undefined
  /** The number of consecutive requests on that connection. */
  requestsInRow: number
}

const rowsMax = 1_000
const reportedRequestsMin = 8
const ringSize = 32

export class ProducerTracker {
  readonly table = new ActivityTable<ProducerRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(produce, { answered: (exchange, _, nowMs) => this.#onProduceResponse(exchange, nowMs) }),
  ]
  readonly #countedConnections = new WeakSet<Connection>()

  /** `scope` selects the recent activity, or all of it. */
  activity(scope: Scope, nowMs: number): ProducerActivity[] {
    return this.table.rows(scope, nowMs).map(({ client, lastMs, requestsInRow, tallies, times }) => {
      const nextIndex = requestsInRow % ringSize
      // In a full ring, the entries from the next write position on are the oldest. Until then, that slice is empty.
      const oldestFirst = [...times.slice(nextIndex, requestsInRow), ...times.slice(0, nextIndex)]
      const lastRequests = requestsInRow < reportedRequestsMin ? [] : oldestFirst
      return { client, lastMs, counts: readCounts(tallies, scope, nowMs), lastRequests }
    })
  }

  #onProduceResponse({ client, connection, request, startedMs }: Exchange<typeof produce>, nowMs: number): void {
    const { key } = client.identity
    const row = this.table.get(key) ?? this.table.add(key, newRow(key, nowMs))
    if (row.connection !== connection) this.#changeConnection(row, connection, nowMs)
    let createdMs = Number.POSITIVE_INFINITY
    for (const { partitionData } of request.topicData)
      for (const { records } of partitionData) {
        const batch = records?.chunks[0]
        if (batch === undefined || batch.length < batchHeaderBytes) continue
        createdMs = Math.min(createdMs, batchBaseTimestamp(batch, 0))
        row.tallies.batches.add(nowMs)
        row.tallies.records.add(nowMs, Math.max(0, batchRecordCount(batch, 0)))
        row.tallies.bytes.add(nowMs, batch.length)
      }
    row.lastMs = nowMs
    row.tallies.requests.add(nowMs)
    row.times[row.requestsInRow % ringSize] = { createdMs: Math.min(createdMs, startedMs), startedMs, answeredMs: nowMs }
    row.requestsInRow += 1
  }

  #changeConnection(row: ProducerRow, connection: Connection, nowMs: number): void {
    row.connection = connection
    row.requestsInRow = 0
    if (this.#countedConnections.has(connection)) return
    this.#countedConnections.add(connection)
    row.tallies.connections.add(nowMs)
  }
}

const newRow = (client: string, lastMs: number): ProducerRow => ({
  client,
  lastMs,
  tallies: newTallies(countNames),
  times: [],
  connection: undefined,
  requestsInRow: 0,
})

/** Merges the requests to two brokers, for the period that both lists cover. */
export function mergeRequestTimes(one: readonly RequestTimes[], other: readonly RequestTimes[]): RequestTimes[] {
  const fromMs = Math.max(one[0]?.startedMs ?? 0, other[0]?.startedMs ?? 0)
  return [...one, ...other]
    .filter(it => it.startedMs >= fromMs)
    .sort((first, second) => first.startedMs - second.startedMs || first.answeredMs - second.answeredMs)
}
