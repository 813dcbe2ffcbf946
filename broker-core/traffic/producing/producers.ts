// Counts the Produce requests of each client of a broker, and keeps the times of its latest ones, for the diagnosis of producers.
// The times show, for example, whether a producer waits for each response before it sends its next record.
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
  /**
   * The most recent requests, oldest first. Empty unless the last `reportedRequestsMin` came on one connection. Several instances of an
   * application can count as one client, and their interleaved times would say nothing about how each of them sends.
   */
  readonly lastRequests: readonly RequestTimes[]
}

export interface RequestTimes {
  /**
   * The earliest base timestamp of the request's batches, but no later than `startedMs`. It comes from the client's clock, unless the
   * application set it.
   */
  readonly createdMs: number
  /** When the broker received the request, and when it had handled it. */
  readonly startedMs: number
  readonly answeredMs: number
}

interface ProducerRow {
  readonly client: string
  lastMs: number
  /** One counter for each of `countNames`. `add(nowMs, amount = 1)` increases it. */
  readonly tallies: Tallies<(typeof countNames)[number]>
  /** The connection of the client's last request. */
  connection: Connection | undefined
  /** The number of consecutive requests on that connection. */
  consecutiveRequests: number
  /**
   * A ring buffer of those requests: the one with index N is at `N % ringSize`. It is not cleared when the connection changes, so only
   * its first `consecutiveRequests` entries are valid.
   */
  readonly times: RequestTimes[]
}

const rowsMax = 1_000
const reportedRequestsMin = 8
const ringSize = 32

export class ProducerTracker {
  readonly table = new ActivityTable<ProducerRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(produce, { answered: (exchange, _, nowMs) => this.#onProduceResponse(exchange, nowMs) }),
  ]
  /** Keeps a connection from being counted again each time that the client returns to it. */
  readonly #countedConnections = new WeakSet<Connection>()

  /** `scope` selects the recent activity, or all of it. */
  activity(scope: Scope, nowMs: number): ProducerActivity[] {
    return this.table.rows(scope, nowMs).map(row => ({
      client: row.client,
      lastMs: row.lastMs,
      counts: readCounts(row.tallies, scope, nowMs),
      lastRequests: listLastRequests(row),
    }))
  }

  #onProduceResponse({ client, connection, request, startedMs }: Exchange<typeof produce>, nowMs: number): void {
    const { key } = client.identity
    const row = this.table.get(key) ?? this.table.add(key, newRow(key, nowMs))
    if (row.connection !== connection) this.#changeConnection(row, connection, nowMs)
    let earliestBatchMs = Number.POSITIVE_INFINITY
    for (const { partitionData } of request.topicData)
      for (const { records } of partitionData) {
        // A Produce request has one batch for each partition.
        const batch = records?.chunks[0]
        if (batch === undefined || batch.length < batchHeaderBytes) continue
        earliestBatchMs = Math.min(earliestBatchMs, batchBaseTimestamp(batch, 0))
        row.tallies.batches.add(nowMs)
        row.tallies.records.add(nowMs, Math.max(0, batchRecordCount(batch, 0)))
        row.tallies.bytes.add(nowMs, batch.length)
      }
    row.lastMs = nowMs
    row.tallies.requests.add(nowMs)
    row.times[row.consecutiveRequests % ringSize] = {
      createdMs: Math.min(earliestBatchMs, startedMs),
      startedMs,
      answeredMs: nowMs,
    }
    row.consecutiveRequests += 1
  }

  #changeConnection(row: ProducerRow, connection: Connection, nowMs: number): void {
    row.connection = connection
    row.consecutiveRequests = 0
    if (this.#countedConnections.has(connection)) return
    this.#countedConnections.add(connection)
    row.tallies.connections.add(nowMs)
  }
}

/** Returns the valid entries of the ring buffer, oldest first, or none if there are too few. */
function listLastRequests({ times, consecutiveRequests }: ProducerRow): RequestTimes[] {
  if (consecutiveRequests < reportedRequestsMin) return []
  if (consecutiveRequests < ringSize) return times.slice(0, consecutiveRequests)
  const oldestIndex = consecutiveRequests % ringSize
  return [...times.slice(oldestIndex), ...times.slice(0, oldestIndex)]
}

const newRow = (client: string, lastMs: number): ProducerRow => ({
  client,
  lastMs,
  tallies: newTallies(countNames),
  times: [],
  connection: undefined,
  consecutiveRequests: 0,
})

/** Merges the requests to two brokers, for the period that both lists cover. */
export function mergeRequestTimes(one: readonly RequestTimes[], other: readonly RequestTimes[]): RequestTimes[] {
  const fromMs = Math.max(one[0]?.startedMs ?? 0, other[0]?.startedMs ?? 0)
  return [...one, ...other]
    .filter(it => it.startedMs >= fromMs)
    .sort((first, second) => first.startedMs - second.startedMs || first.answeredMs - second.answeredMs)
}
