import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { Route } from '../../navigation/pages.ts'
import { routeFromHash } from '../../navigation/route.ts'

export interface LinkedPage {
  readonly route: Route
  /** The name of the connection in which it opens, unless the page needs none. */
  readonly connectionName?: string
  /** True if the link names a connection that this user does not have. */
  readonly isElsewhere: boolean
}

/**
 * Resolves a link pasted from the desktop app or a browser. Connection ids differ between users, so a link to an unknown
 * connection opens in the current one.
 */
export function linkedPage(
  text: string,
  connections: readonly Pick<ConnectionView, 'id' | 'name'>[],
  currentConnectionId: string | null,
): LinkedPage | undefined {
  // The page is named by the link's fragment, which starts with `#/`.
  const fragment = /#\/.*/.exec(text.trim())?.[0] ?? ''
  const route = routeFromHash(fragment)
  if (route === undefined) return undefined
  if (!('connection' in route)) return { route, isElsewhere: false }
  const found = connections.find(({ id }) => id === route.connection) ?? connections.find(({ id }) => id === currentConnectionId)
  if (found === undefined) return undefined
  return { route: { ...route, connection: found.id }, connectionName: found.name, isElsewhere: found.id !== route.connection }
}
