import { homedir } from 'node:os'
import { join } from 'node:path'
import { parseFileUrl } from '../../broker-core/kafka/env/node/disk/file-url.ts'

/** The target of `brokerbench open`. */
export type OpenTarget =
  | { readonly kind: 'cluster'; readonly bootstrap: readonly string[]; readonly topic?: string }
  | { readonly kind: 'directory'; readonly path: string }

const hostAndPort = /^(\[[0-9A-Fa-f:.]+\]|[^\s:,/\\]+):(\d{1,5})$/

/**
 * Parses `host:port`, a comma-separated list of them, a path, or a link such as `kafka://host:9092/orders`. Throws for a link that
 * cannot be followed.
 */
export function parseOpenTarget(text: string, home = homedir()): OpenTarget {
  // `kafka:9092` is a host and a port.
  if (/^kafka:(?!\d)/i.test(text)) return parseClusterLink(text)
  if (/^file:/i.test(text)) return { kind: 'directory', path: parseFileUrl(text) }
  const parts = text.split(',').map(part => part.trim())
  const isCluster = parts.every(part => Number(hostAndPort.exec(part)?.[2] ?? Number.NaN) <= 65_535)
  return isCluster ? { kind: 'cluster', bootstrap: parts } : { kind: 'directory', path: expandHome(text, home) }
}

/** The port is optional. A link with a user is rejected, because sharing the link would leak the password. */
function parseClusterLink(link: string): OpenTarget {
  const [, hosts = '', path = ''] = /^kafka:\/\/([^/?#]*)(?:\/([^?#]*))?/i.exec(link) ?? []
  const bootstrap = hosts.split(',').map(host => (/:\d+$/.test(host) ? host : `${host}:9092`))
  const isWhole = bootstrap.every(host => Number(hostAndPort.exec(host)?.[2] ?? Number.NaN) <= 65_535)
  if (!isWhole || hosts.includes('@') || /%(?![\da-f]{2})/i.test(path))
    throw new Error('a link to a cluster must look like kafka://HOST:PORT/TOPIC, without a user or password')
  const topic = decodeURIComponent(path.replace(/\/$/, ''))
  return { kind: 'cluster', bootstrap, ...(topic === '' ? {} : { topic }) }
}

/** Expands `~`, which a shell leaves alone in quotes and in `--open=~/kafka`. */
const expandHome = (path: string, home: string): string => (/^~(?=$|[/\\])/.test(path) ? join(home, path.slice(1)) : path)
