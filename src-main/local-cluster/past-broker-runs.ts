// A local broker records client activity (who produces, consumes and commits what) and record history (who produced and fetched which
// offsets) in memory only. This file saves both just before the broker is stopped or killed, so that they can still be shown afterwards.
// A *run* is one life of a broker, from its start to its exit.
import type { ClientActivity } from '../../broker-core/traffic/client-activity.ts'
import {
  type HistoryQuery,
  selectHistory,
  type TrafficHistory,
} from '../../broker-core/traffic/record-history/history-tracker.ts'
import { recentMs, type Scope } from '../../broker-core/traffic/tally.ts'
import { countTableRows, fetchActivityInPages, queryTrafficSource, type TrafficSource } from './traffic-source.ts'

export type BrokerRecordHistory = TrafficHistory & { readonly brokerId: number }

/** The activity of one run, for both scopes: `recent` (the last 15 to 30 seconds) and `all`. */
type SavedActivity = Readonly<Record<Scope, ClientActivity>> & { readonly source: TrafficSource }

/** Short, because a hanging broker must still stop promptly. */
const queryTimeoutMs = 1_000
const runsMax = 30
const activityRowsMax = 50_000
const historyRowsMax = 100_000

export class PastBrokerRuns {
  readonly #nowMs: () => number
  #activities: readonly SavedActivity[] = []
  #histories: readonly BrokerRecordHistory[] = []
  #pendingSaves: Promise<unknown> = Promise.resolve()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Resolves when all calls of `save` so far have finished. */
  get pendingSaves(): Promise<unknown> {
    return this.#pendingSaves
  }

  /** Saves the activity and history of a broker that is about to stop. Whatever the broker doesn't deliver in time is lost. */
  save(brokerId: number, source: TrafficSource): Promise<unknown> {
    const saved = Promise.all([this.#saveActivity(source), this.#saveHistory(brokerId, source)])
    this.#pendingSaves = Promise.all([this.#pendingSaves, saved]).then(() => undefined)
    return saved
  }

  /** For the scope `recent`, only the runs that have ended recently count. */
  listActivities(scope: Scope, { except }: { readonly except: ReadonlySet<TrafficSource> }): ClientActivity[] {
    const activities = this.#activities.filter(it => !except.has(it.source)).map(it => it[scope])
    return scope === 'all' ? activities : activities.filter(it => this.#nowMs() - it.asOfMs < recentMs)
  }

  listHistories(query: HistoryQuery): BrokerRecordHistory[] {
    return this.#histories.map(it => ({ ...selectHistory(it, query), brokerId: it.brokerId }))
  }

  clear(): void {
    this.#activities = []
    this.#histories = []
  }

  async #saveActivity(source: TrafficSource): Promise<void> {
    const scopes = ['all', 'recent'] as const
    const [all, recent] = await Promise.all(scopes.map(scope => fetchActivityInPages(source, scope, queryTimeoutMs)))
    if (all === undefined || recent === undefined) return
    const saved: SavedActivity = { source, all: markDisconnected(all), recent: markDisconnected(recent) }
    this.#activities = keepNewestRuns([...this.#activities, saved], activityRowsMax, it => countTableRows(it.all))
  }

  async #saveHistory(brokerId: number, source: TrafficSource): Promise<void> {
    // A null query returns the history of all records.
    const history = await queryTrafficSource<'history'>(source, { name: 'history', args: [null] }, queryTimeoutMs)
    if (history === undefined) return
    const saved: BrokerRecordHistory = { ...history, brokerId }
    this.#histories = keepNewestRuns([...this.#histories, saved], historyRowsMax, it => countTableRows(it))
  }
}

/** Drops the oldest runs until the rest fit the limits. The newest run is always kept. */
function keepNewestRuns<Run>(runs: readonly Run[], rowsMax: number, countRows: (run: Run) => number): Run[] {
  const kept = runs.slice(-runsMax)
  while (kept.length > 1 && kept.reduce((sum, run) => sum + countRows(run), 0) > rowsMax) kept.shift()
  return kept
}

/**
 * Marks the clients in a saved activity as disconnected, because connections close with their broker. The table of group members is left
 * as it is, because a disconnected member would suggest that its application has ended.
 */
const markDisconnected = (activity: ClientActivity): ClientActivity => ({
  ...activity,
  clients: activity.clients.map(it => ({ ...it, connections: 0 })),
  consumed: activity.consumed.map(it => ({
    ...it,
    positions: it.positions.map(position => ({ ...position, isConnected: false })),
  })),
  transactionalIds: activity.transactionalIds.map(it => ({ ...it, isConnected: false })),
})
