// Reads client activity from a *source*: a local broker, or a port of a proxy. Activity is a set of tables (arrays of rows), such as
// `clients` and `commits`, and a few other fields. With many clients the tables are large, so they are fetched and merged in small steps.
import { setImmediate } from 'node:timers/promises'
import { nodeTimers } from '../../broker-core/kafka/env/node/timers.ts'
import { type ClientActivity, mergeActivity } from '../../broker-core/traffic/client-activity.ts'
import type { TrafficHistory } from '../../broker-core/traffic/record-history/history-tracker.ts'
import type { Scope } from '../../broker-core/traffic/tally.ts'
import type { TrafficQueries, TrafficQuery, TrafficResult } from '../../broker-core/traffic/traffic.ts'
import { resultWithin } from '../base/scheduling/time.ts'
import type { BrokerHandle } from './brokers/broker-runner.ts'

export type TrafficSource = Pick<BrokerHandle, 'queryTraffic' | 'recordsInFlight'>

/** With fewer rows than this, activities are merged without yielding to the event loop. */
const singleStepRowsMax = 2_000

/** Resolves to undefined if the query fails or times out, or if the broker is still starting. */
export const queryTrafficSource = <Name extends keyof TrafficQueries>(
  source: TrafficSource,
  query: TrafficQuery<Name>,
  timeoutMs: number,
) => resultWithin(nodeTimers, timeoutMs, source.queryTraffic(query as TrafficQuery) as Promise<TrafficResult<Name> | undefined>)

export const countTableRows = (activity: ClientActivity | TrafficHistory): number =>
  Object.values(activity).reduce((sum: number, rows) => sum + (Array.isArray(rows) ? rows.length : 0), 0)

/** Fetches page by page, so that the broker can serve its clients in between. Returns undefined if any query has no result. */
export async function fetchActivityInPages(
  source: TrafficSource,
  scope: Scope,
  timeoutMs: number,
): Promise<ClientActivity | undefined> {
  const first = await queryTrafficSource<'firstActivityPage'>(source, { name: 'firstActivityPage', args: [scope] }, timeoutMs)
  if (first === undefined) return undefined
  const { activity, pageCount: count } = first
  const pages = [activity]
  for (let index = 1; index < count; index += 1) {
    const page = await queryTrafficSource<'activityPage'>(
      source,
      { name: 'activityPage', args: [scope, { index, count }] },
      timeoutMs,
    )
    if (page === undefined) return undefined
    pages.push(page)
  }
  return count === 1 ? activity : await mergeActivityInSteps(pages, activity.asOfMs)
}

/** Large tables are merged one at a time, so that the main thread is never blocked for long. */
export async function mergeActivityInSteps(activities: readonly ClientActivity[], nowMs: number): Promise<ClientActivity> {
  if (activities.reduce((sum, it) => sum + countTableRows(it), 0) < singleStepRowsMax) return mergeActivity(activities, nowMs)
  const empty = mergeActivity([], nowMs)
  const tableNames = Object.keys(empty).filter(name =>
    Array.isArray(empty[name as keyof ClientActivity]),
  ) as (keyof ClientActivity)[]
  const emptyTables = Object.fromEntries(tableNames.map(name => [name, []]))
  // `mergeActivity` always merges all tables, so each step empties all but one of them.
  const mergeWithOnlyTable = (name: keyof ClientActivity) =>
    mergeActivity(
      activities.map(it => ({ ...it, ...emptyTables, [name]: it[name] })),
      nowMs,
    )
  // `asOfMs` is not a table, so this first step merges only the other fields, and leaves all tables empty.
  const merged = mergeWithOnlyTable('asOfMs')
  for (const name of tableNames) {
    await setImmediate()
    Object.assign(merged, { [name]: mergeWithOnlyTable(name)[name] })
  }
  return merged
}
