import { createHash, timingSafeEqual } from 'node:crypto'
import { isOwnHost } from '../../base/process/listen-on-loopback.ts'
import { webSocketProtocol } from '../../contract/messages.ts'

const tokenPrefix = 'token.'

/** The headers of a WebSocket request that are checked before it is accepted. */
export interface UpgradeRequest {
  readonly host: string | undefined
  readonly origin: string | undefined
  /** The `Sec-WebSocket-Protocol` header. */
  readonly protocols: string | undefined
  readonly path: string | undefined
}

export type Admission = 'admitted' | 'wrong-host' | 'wrong-origin' | 'wrong-path' | 'wrong-protocol' | 'wrong-token'

/**
 * Accepts only the page that this server itself delivered. Host and origin keep out other websites, also those whose names
 * resolve to loopback. The token from the printed address keeps out other programs on this machine.
 */
export function admit(request: UpgradeRequest, server: { readonly host: string; readonly token: string }): Admission {
  if (!isOwnHost(request.host, server.host)) return 'wrong-host'
  if (request.origin === undefined || !request.origin.startsWith('http://') || !isOwnHost(request.origin.slice(7), server.host))
    return 'wrong-origin'
  if (request.path !== '/bridge') return 'wrong-path'
  const protocols = (request.protocols ?? '').split(',').map(part => part.trim())
  if (!protocols.includes(webSocketProtocol)) return 'wrong-protocol'
  const token = protocols.find(protocol => protocol.startsWith(tokenPrefix))?.slice(tokenPrefix.length)
  return token !== undefined && sameSecret(token, server.token) ? 'admitted' : 'wrong-token'
}

/** Compares in constant time, also for texts of different lengths. */
function sameSecret(given: string, own: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(given), digest(own))
}
