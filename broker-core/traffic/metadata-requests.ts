// Counts the Metadata requests of each client, for diagnosis. For example, a client that keeps repeating them probably cannot
// reach the advertised addresses.
import { errorCode } from '../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../kafka/protocol/api.ts'
import { metadata } from '../kafka/protocol/messages/03-metadata.ts'
import type { Client } from './clients.ts'
import { type Exchange, observe, type ApiObserver } from './exchange.ts'
import { ActivityTable } from './activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from './tally.ts'

const countNames = [
  // Requests for all topics, for existing topics and for unknown topics. A request for brokers only is not counted here.
  'ofAll',
  'ofKnown',
  'ofUnknown',
  /** Requests that follow the previous one within three seconds. */
  'soonAgain',
] as const

/** The Metadata requests of one client. */
export interface MetadataActivity {
  readonly client: string
  /** The addresses of the first few brokers in the most recent response. */
  readonly addresses: readonly string[]
  readonly lastMs: number
  readonly counts: Counts<(typeof countNames)[number]>
}

interface MetadataRow {
  readonly client: Client
  brokers: ResponseOf<typeof metadata>['brokers']
  lastMs: number
  /** The running counters, from which `counts` is read. */
  readonly tallies: Tallies<(typeof countNames)[number]>
}

const rowsMax = 1_000
const addressesMax = 3
const soonAgainWithinMs = 3_000
const unknownTopicCode = errorCode('UNKNOWN_TOPIC_OR_PARTITION')

export class MetadataTracker {
  readonly table = new ActivityTable<MetadataRow>(rowsMax)
  /** Callbacks for each *exchange*, which is a request together with its response. */
  readonly observers: readonly ApiObserver[] = [observe(metadata, { answered: (...args) => this.#recordResponse(...args) })]

  /** `scope` chooses between recent activity and all activity. */
  activity(scope: Scope, nowMs: number): MetadataActivity[] {
    return this.table.rows(scope, nowMs).map(({ client, brokers, tallies, ...row }) => ({
      ...row,
      client: client.identity.key,
      addresses: brokers.map(({ host, port }) => `${host}:${port}`),
      counts: readCounts(tallies, scope, nowMs),
    }))
  }

  #recordResponse(exchange: Exchange<typeof metadata>, response: ResponseOf<typeof metadata> | undefined, nowMs: number): void {
    const { client, request, version } = exchange
    const isForAllTopics = request.topics === null || (version === 0 && request.topics.length === 0)
    if (response === undefined) return
    const key = String(client.id)
    const row =
      this.table.get(key) ?? this.table.add(key, { client, brokers: [], lastMs: nowMs, tallies: newTallies(countNames) })
    if (nowMs > row.lastMs && nowMs - row.lastMs < soonAgainWithinMs) row.tallies.soonAgain.add(nowMs)
    row.lastMs = nowMs
    row.brokers = response.brokers.slice(0, addressesMax)
    if (isForAllTopics) return row.tallies.ofAll.add(nowMs)
    if (request.topics?.length === 0) return
    const hasUnknown = response.topics.some(it => it.errorCode === unknownTopicCode)
    row.tallies[hasUnknown ? 'ofUnknown' : 'ofKnown'].add(nowMs)
  }
}
