import { homedir } from 'node:os'
import { join } from 'node:path'
import { parseFileUrl } from '../../broker-core/kafka/env/node/disk/file-url.ts'

/** The target of `brokerbench open`. */
export type OpenTarget =
  | { readonly kind: 'cluster'; readonly bootstrap: readonly string[]; readonly topic?: string }
  | { readonly kind: 'directory'; readonly path: string }

/** The host is an IPv6 address in brackets, or a name without path separators. */
const hostAndPort = /^(?:\[[0-9A-Fa-f:.]+\]|[^\s:,/\\]+):(?<port>\d{1,5})$/

function isHostAndPort(text: string): boolean {
  const port = hostAndPort.exec(text)?.groups?.['port']
  return port !== undefined && Number(port) <= 65_535
}

/**
 * Parses `host:port`, a comma-separated list of them, a path, or a link such as `kafka://host:9092/orders`. Throws for a link that
 * cannot be followed.
 */
export function parseOpenTarget(text: string, home = homedir()): OpenTarget {
  // `kafka:` starts a link unless a digit follows: `kafka:9092` is a host and a port.
  if (/^kafka:(?!\d)/i.test(text)) return parseClusterLink(text)
  if (/^file:/i.test(text)) return { kind: 'directory', path: parseFileUrl(text) }
  const parts = text.split(',').map(part => part.trim())
  const isCluster = parts.every(isHostAndPort)
  return isCluster ? { kind: 'cluster', bootstrap: parts } : { kind: 'directory', path: expandHome(text, home) }
}

/** The port is optional. A link with a user is rejected, because sharing the link would leak the password. */
function parseClusterLink(link: string): OpenTarget {
  const [, hosts = '', path = ''] = /^kafka:\/\/([^/?#]*)(?:\/([^?#]*))?/i.exec(link) ?? []
  const bootstrap = hosts.split(',').map(host => (/:\d+$/.test(host) ? host : `${host}:9092`))
  const hasUser = hosts.includes('@')
  const topic = tryDecodePercentEscapes(path.replace(/\/$/, ''))
  if (!bootstrap.every(isHostAndPort) || hasUser || topic === undefined)
    throw new Error('a link to a cluster must look like kafka://HOST:PORT/TOPIC, without a user or password')
  return { kind: 'cluster', bootstrap, ...(topic === '' ? {} : { topic }) }
}

/** Returns undefined if an escape is malformed, or is not valid UTF-8. */
function tryDecodePercentEscapes(text: string): string | undefined {
  try {
    return decodeURIComponent(text)
  } catch {
    return undefined
  }
}

/** Expands `~`, which a shell leaves alone in quotes and in `--open=~/kafka`. */
const expandHome = (path: string, home: string): string => (/^~(?=$|[/\\])/.test(path) ? join(home, path.slice(1)) : path)
