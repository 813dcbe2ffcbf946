// Collects what the brokers of a local cluster, or the ports of a proxy, have observed of their clients. Each broker keeps its own tables
// of client activity (who produces, consumes and commits what) and of record history (who produced and fetched which offsets).
// These tables are lost when a broker ends, so they are saved just before it is stopped or killed. A "run" is one life of a broker.
import { setImmediate } from 'node:timers/promises'
import type { InFlightQuestion, PartitionInFlight } from '../../broker-core/kafka/model/records-in-flight.ts'
import { recentMs, type Scope } from '../../broker-core/traffic/tally.ts'
import { mergeActivity, type ClientActivity } from '../../broker-core/traffic/client-activity.ts'
import {
  type HistoryQuery,
  selectHistory,
  type TrafficHistory,
} from '../../broker-core/traffic/record-history/history-tracker.ts'
import { RegistryErrorTracker } from '../../broker-core/traffic/registry-errors.ts'
import type { TrafficResult, TrafficQuery, TrafficQueries } from '../../broker-core/traffic/traffic.ts'
import { nodeTimers } from '../../broker-core/kafka/env/node/timers.ts'
import { resultWithin } from '../base/scheduling/time.ts'
import type { BrokerHandle, RunBroker } from './brokers/broker-runner.ts'

type BrokerHistory = TrafficHistory & { readonly brokerId: number }

/** What the brokers of a cluster, or the ports of a proxy, have seen happen to one record. */
export interface ObservedHistory {
  /** Includes the most recent runs of brokers that were stopped or killed. */
  readonly brokers: readonly BrokerHistory[]
  /** Nothing that happened after this time is missing. Null if a broker did not respond. */
  readonly sinceMs: number | null
  /** False if a group member may be missing: a broker has evicted members from its table, or has ended and taken its table with it. */
  readonly knowsAllMembers: boolean
}

/** The client activity of all brokers of a cluster. */
export interface HostTraffic {
  /** The errors that applications have received from the local schema registry. */
  readonly registry: RegistryErrorTracker
  /**
   * Includes the activity of brokers that were stopped or killed, but not of brokers that crashed. With thousands of rows, the result is
   * cached for up to 10 s.
   */
  activity(scope: Scope): Promise<ClientActivity>
  /** Clears the cache, so that the next `activity` call queries the brokers. */
  expire(): void
  /** Clears all activity and history, both in the running brokers and from earlier runs. */
  forget(): Promise<void>
  /** Queries the running brokers, and returns the results by broker id. A broker that does not respond in time is left out. */
  query<Name extends keyof TrafficQueries>(query: TrafficQuery<Name>): Promise<ReadonlyMap<number, TrafficResult<Name>>>
  /** `replicas` are the brokers that may have served the record. One that runs elsewhere counts as not responding. */
  history(query: HistoryQuery, replicas: readonly number[]): Promise<ObservedHistory>
  /** Returns the in-flight records of share groups, by share partition. A broker that does not respond in time is left out. */
  inFlight(query: InFlightQuestion): Promise<readonly PartitionInFlight[]>
}

const queryTimeoutMs = 5_000
/** For `history` and `inFlight`. The UI polls every second, and one hanging broker must not delay the results of the others. */
const pollTimeoutMs = 1_500
/** For the last query before a broker is stopped. A hanging broker must still stop promptly. */
const finalQueryTimeoutMs = 1_000
// Limits on the saved activity of stopped brokers. The oldest run is dropped first, and the newest is always kept.
const pastRunsMax = 30
const pastRowsMax = 50_000
const pastHistoryRowsMax = 100_000
/** Each row costs about 10 µs in its broker and as much in this thread, so larger results are cached for longer. */
const cachePerRowMs = 0.3
/** A result whose cache duration would be shorter than this is not reused at all. */
const cacheMinMs = 500
const cacheMaxMs = 10_000
/** With fewer rows than this, activities are merged without yielding to the event loop. */
const singleStepRowsMax = 2_000

type TrafficSource = Pick<BrokerHandle, 'queryTraffic' | 'recordsInFlight'>
/** The saved activity of a stopped broker, for both scopes: `recent` (the last 15 to 30 seconds) and `all`. */
type PastRun = Readonly<Record<Scope, ClientActivity>> & { readonly handle: TrafficSource }

/** Wraps `run`, so that the activity of each broker is saved before the broker is stopped or killed. */
export function hostTraffic(run: RunBroker, nowMs: () => number): { readonly run: RunBroker; readonly traffic: HostTraffic } {
  const traffic = new BrokersTraffic(nowMs)
  return {
    traffic,
    run: (properties, ...callbacks) => traffic.track(Number(properties.get('node.id')), run(properties, ...callbacks)),
  }
}

export class BrokersTraffic implements HostTraffic {
  readonly registry = new RegistryErrorTracker()
  readonly #nowMs: () => number
  readonly #running = new Map<number, TrafficSource>()
  readonly #cache = new Map<Scope, ClientActivity>()
  #pastRuns: readonly PastRun[] = []
  #pastHistories: readonly BrokerHistory[] = []
  /** The brokers that have not ended yet, including those that are stopping. */
  readonly #alive = new Set<TrafficSource>()
  /** The ids of all brokers that have ever run here. */
  readonly #knownIds = new Set<number>()
  /** When a broker last ended. Null if none has. */
  #lastEndMs: number | null = null
  /** Resolves when the activity of all stopping brokers has been saved. */
  #saving: Promise<unknown> = Promise.resolve()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Adds a source that is never removed, such as a port of a proxy. */
  add(brokerId: number, source: TrafficSource): void {
    if (!this.#running.has(brokerId)) this.#running.set(brokerId, source)
    this.#knownIds.add(brokerId)
  }

  /** Adds a running broker. Returns a handle whose `stop` and `kill` first save its activity and history. */
  track(brokerId: number, handle: BrokerHandle): BrokerHandle {
    // Returns false if this run was already removed, or a later run has taken its place.
    const removeFromRunning = () => this.#running.get(brokerId) === handle && this.#running.delete(brokerId)
    const save = async () => {
      if (!removeFromRunning()) return
      const saved = Promise.all([this.#saveActivity(handle), this.#saveHistory(brokerId, handle)])
      this.#saving = Promise.all([this.#saving, saved]).then(() => undefined)
      await saved
    }
    this.#running.set(brokerId, handle)
    this.#alive.add(handle)
    this.#knownIds.add(brokerId)
    void handle.ended.then(() => {
      removeFromRunning()
      this.#alive.delete(handle)
      this.#lastEndMs = this.#nowMs()
    })
    return { ...handle, stop: (...args) => save().then(() => handle.stop(...args)), kill: () => save().then(() => handle.kill()) }
  }

  readonly query: HostTraffic['query'] = async query => {
    const results = await Promise.all(
      [...this.#running].map(async ([brokerId, source]) => [brokerId, await querySource(source, query, queryTimeoutMs)] as const),
    )
    return new Map(results.flatMap(([brokerId, result]) => (result === undefined ? [] : [[brokerId, result]])))
  }

  readonly activity: HostTraffic['activity'] = async scope => {
    const cached = this.#cache.get(scope)
    if (cached !== undefined && Math.abs(this.#nowMs() - cached.asOfMs) < cacheDurationMs(cached)) return cached
    const sources = [...this.#running.values()]
    const startMs = performance.now()
    const results = await Promise.all(sources.map(source => fetchActivity(source, scope, queryTimeoutMs)))
    // A result is also missing if its broker is still starting, but that broker responds at once. Only the elapsed time shows a timeout.
    const hasTimedOut = performance.now() - startMs >= queryTimeoutMs - 100
    await this.#saving
    const responded = new Set(sources.filter((_, index) => results[index] !== undefined))
    // A broker that responded and was stopped meanwhile is also among the past runs, and must not be counted twice.
    const past = this.#pastRuns.filter(it => !responded.has(it.handle)).map(it => it[scope])
    const inScope = past.filter(it => scope === 'all' || this.#nowMs() - it.asOfMs < recentMs)
    const merged = await mergeInSteps([...inScope, ...results.flatMap(it => it ?? [])], this.#nowMs())
    const timedOutSources = [...this.#running.values()].filter(it => hasTimedOut && sources.includes(it) && !responded.has(it))
    // `forgotten` counts what the activity lacks: evicted rows, plus 1 for each broker that could not be read.
    const activity = { ...merged, forgotten: merged.forgotten + timedOutSources.length }
    this.#cache.set(scope, activity)
    return activity
  }

  async history(query: HistoryQuery, replicas: readonly number[]): Promise<ObservedHistory> {
    // The saved histories are read first, so that a broker that stops meanwhile is not counted twice.
    const past = this.#pastHistories.map(it => ({ ...selectHistory(it, query), brokerId: it.brokerId }))
    const sources = [...this.#running.values()]
    const ids = [...this.#running.keys()]
    const hasStoppingBroker = [...this.#alive].some(it => !sources.includes(it))
    const request = { name: 'history', args: [query] } satisfies TrafficQuery
    const results = await Promise.all(sources.map(it => querySource<'history'>(it, request, pollTimeoutMs)))
    const current = results.flatMap((it, index) => (it === undefined ? [] : { ...it, brokerId: ids[index]! }))
    const isComplete = !hasStoppingBroker && current.length === sources.length && replicas.every(id => this.#knownIds.has(id))
    return {
      brokers: [...past, ...current],
      sinceMs: isComplete ? Math.max(this.#lastEndMs ?? 0, ...current.map(it => it.sinceMs)) : null,
      knowsAllMembers: this.#lastEndMs === null && current.every(it => !it.hasEvictedMembers),
    }
  }

  async inFlight(query: InFlightQuestion): Promise<readonly PartitionInFlight[]> {
    const results = await Promise.all(
      [...this.#running.values()].map(it => resultWithin(nodeTimers, pollTimeoutMs, it.recordsInFlight(query))),
    )
    // Two brokers report the same share partition if its former leader doesn't know yet that it was replaced. The start offset never
    // decreases, so the report with the higher one is newer. It is sorted last, and so overwrites the other in the map.
    const reports = results.flatMap(it => it ?? []).sort((one, other) => one.startOffset - other.startOffset)
    return [...new Map(reports.map(it => [`${it.topic} ${it.partition} ${it.groupId}`, it])).values()]
  }

  expire(): void {
    this.#cache.clear()
  }

  async forget(): Promise<void> {
    await Promise.all([this.query<'forget'>({ name: 'forget', args: [] }), this.#saving])
    this.registry.table.clear()
    this.#pastRuns = []
    this.#pastHistories = []
    this.expire()
  }

  async #saveActivity(handle: BrokerHandle): Promise<void> {
    const scopes = ['all', 'recent'] as const
    const [all, recent] = await Promise.all(scopes.map(scope => fetchActivity(handle, scope, finalQueryTimeoutMs)))
    if (all === undefined || recent === undefined) return
    const runs = [...this.#pastRuns, { handle, all: markDisconnected(all), recent: markDisconnected(recent) }].slice(-pastRunsMax)
    while (runs.length > 1 && runs.reduce((sum, it) => sum + countRows(it.all), 0) > pastRowsMax) runs.shift()
    this.#pastRuns = runs
  }

  async #saveHistory(brokerId: number, handle: BrokerHandle): Promise<void> {
    // A null query returns the history of all records.
    const history = await querySource<'history'>(handle, { name: 'history', args: [null] }, finalQueryTimeoutMs)
    if (history === undefined) return
    const histories = [...this.#pastHistories, { ...history, brokerId }].slice(-pastRunsMax)
    while (histories.length > 1 && histories.reduce((sum, it) => sum + countRows(it), 0) > pastHistoryRowsMax) histories.shift()
    this.#pastHistories = histories
  }
}

const countRows = (activity: ClientActivity | TrafficHistory): number =>
  Object.values(activity).reduce((sum: number, rows) => sum + (Array.isArray(rows) ? rows.length : 0), 0)

function cacheDurationMs(activity: ClientActivity): number {
  const ms = countRows(activity) * cachePerRowMs
  return ms < cacheMinMs ? 0 : Math.min(ms, cacheMaxMs)
}

/** Fetches page by page, so that the broker can serve its clients in between. Returns undefined if a page times out. */
async function fetchActivity(source: TrafficSource, scope: Scope, timeoutMs: number): Promise<ClientActivity | undefined> {
  const count = (await querySource<'pageCount'>(source, { name: 'pageCount', args: [] }, timeoutMs)) ?? 0
  const pages: ClientActivity[] = []
  for (let index = 0; index < count; index += 1) {
    const page = await querySource<'activityPage'>(source, { name: 'activityPage', args: [scope, { index, count }] }, timeoutMs)
    if (page === undefined) return undefined
    pages.push(page)
  }
  const [first] = pages
  return first === undefined || count === 1 ? first : await mergeInSteps(pages, first.asOfMs)
}

/** Large tables are merged one at a time, so that the main thread is never blocked for long. */
async function mergeInSteps(activities: readonly ClientActivity[], nowMs: number): Promise<ClientActivity> {
  if (activities.reduce((sum, it) => sum + countRows(it), 0) < singleStepRowsMax) return mergeActivity(activities, nowMs)
  const empty = mergeActivity([], nowMs)
  const tables = Object.keys(empty).filter(name => Array.isArray(empty[name as keyof ClientActivity])) as (keyof ClientActivity)[]
  const emptyTables = Object.fromEntries(tables.map(name => [name, []]))
  const mergeOneTable = (name: keyof ClientActivity) =>
    mergeActivity(
      activities.map(it => ({ ...it, ...emptyTables, [name]: it[name] })),
      nowMs,
    )
  // `asOfMs` is not a table, so this first step merges only the other fields, and leaves all tables empty.
  const merged = mergeOneTable('asOfMs')
  for (const name of tables) {
    await setImmediate()
    Object.assign(merged, { [name]: mergeOneTable(name)[name] })
  }
  return merged
}

const querySource = <Name extends keyof TrafficQueries>(source: TrafficSource, query: TrafficQuery<Name>, timeoutMs: number) =>
  resultWithin(nodeTimers, timeoutMs, source.queryTraffic(query as TrafficQuery) as Promise<TrafficResult<Name> | undefined>)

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
