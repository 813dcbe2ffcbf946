import { isStringList } from '../preferences/use-remembered.ts'
import { routeFromHash, routeId, routeToHash } from './route.ts'
import type { Route } from './pages.ts'

/** The number of recently visited pages that are remembered. When there are more, the oldest is dropped. */
export const recentMax = 8

/** Moves a page to the front of the recent pages, which are stored as URL hashes. */
export function withRecent(hashes: readonly string[], route: Route): string[] {
  // Routes with the same id, such as the views of one topic, count as one page. Hashes that are no longer valid are dropped.
  const others = hashes.filter(hash => {
    const recentRoute = routeFromHash(hash)
    return recentRoute !== undefined && routeId(recentRoute) !== routeId(route)
  })
  return [routeToHash(route), ...others].slice(0, recentMax)
}

export const recentPages = (hashes: readonly string[]): Route[] => hashes.flatMap(hash => routeFromHash(hash) ?? [])

/** The key under which the list is stored in the preferences. */
export const recentKey = 'recent'
export { isStringList as isRecentList }
