import type { OpenTarget } from '../connections/open-target.ts'
import { isHostAndPort, parseClusterLink } from '../shared/cluster-link.ts'

/** Reads the connection from the page's address, which follows the current tab: `#/CONNECTION/topics`, or `#/settings`. */
export function connectionIn(address: string): string | undefined {
  const [, connection, page] = /#\/([^/]+)\/(.+)$/.exec(address) ?? []
  return connection === undefined || page === undefined ? undefined : decodeURIComponent(connection)
}

export const connectionHash = (connection: string, page = 'overview'): string => `#/${encodeURIComponent(connection)}/${page}`

/** The page to show first: the topic's messages if a kafka:// link names a topic, otherwise the overview. */
export const pageOfTarget = (target: OpenTarget): string =>
  target.kind === 'cluster' && target.topic !== undefined ? `topic/${encodeURIComponent(target.topic)}/messages` : 'overview'

/** Returns the bootstrap servers of a link or an address, unless it is a page link with the id of the local cluster. */
export function findOtherCluster(open: string | undefined, readLocalClusterId: () => unknown): readonly string[] | undefined {
  if (open === undefined) return undefined
  const link = parseClusterLink(open)
  if (!('problem' in link)) return link.clusterId !== null && link.clusterId === readLocalClusterId() ? undefined : link.bootstrap
  const servers = open.split(',').map(server => server.trim())
  return servers.every(isHostAndPort) ? servers : undefined
}
