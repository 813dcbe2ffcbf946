// A tunnel carries a client's TCP connections into another network. Its *transport* is the SSH session or kubectl process that does the
// carrying. The transport may end and be restarted many times, while the tunnel stays the same.
import type { Duplex } from 'node:stream'
import { type Endpoint, NetworkError, type NetworkErrorKind } from '../../../broker-core/kafka/env/network.ts'
import type { TunnelSuggestion, TunnelSecretName } from '../../contract/views/tunnels.ts'

export type TunnelSecrets = Readonly<Record<TunnelSecretName, string | null>>

export interface Tunnel {
  /** Opens a connection. Host names are resolved at the other end. Rejects with NetworkError. */
  open(endpoint: Endpoint): Promise<Duplex>
  /** Forgets a failure, so that the next connection tries again. */
  retry(): void
  close(): void
}

interface TunnelErrorOptions {
  readonly kind?: NetworkErrorKind
  /** A change of the tunnel's settings that would fix the error. */
  readonly offer?: TunnelSuggestion
  /** The backoff before the next attempt. */
  readonly pauseMs?: number
}

/** A failure of the tunnel itself, as opposed to one of an address behind it. */
export class TunnelError extends NetworkError {
  readonly offer: TunnelSuggestion | undefined
  readonly pauseMs: number | undefined
  constructor(detail: string, { kind = 'unreachable', offer, pauseMs }: TunnelErrorOptions = {}) {
    super(kind, detail)
    this.offer = offer
    this.pauseMs = pauseMs
  }
}

/** Servers lock out clients that keep failing to authenticate, so only the user can ask for another attempt. */
export const rejectedLogin = (detail: string): TunnelError =>
  new TunnelError(`${detail}. To try again, save the connection or restart the command`, { pauseMs: Number.POSITIVE_INFINITY })

/**
 * Starts a transport, and resolves with the function that opens connections through it. Either side may abort `lifetime`:
 * - The tunnel aborts it when it is closed or idle, or when the start has failed. The transport must then stop.
 * - The transport aborts it when it ends by itself. If it has broken down, the reason is a TunnelError, and the tunnel backs off.
 */
export type StartTransport = (lifetime: AbortController) => Promise<Tunnel['open']>

const pauseMinMs = 250
const pauseMaxMs = 10_000
const idleMs = 60_000

/**
 * Starts the transport on the first connection, and restarts it on demand after it has ended. After a failed start, connections fail with
 * the same error during an exponential backoff. An idle transport is closed after a minute.
 */
export function restartingTunnel(start: StartTransport, nowMs = (): number => performance.now()): Tunnel {
  /** The latest transport. It is starting or running, unless its `lifetime` is aborted. */
  let transport: { readonly lifetime: AbortController; readonly started: Promise<Tunnel['open']> } | undefined
  /** The failure that began the current backoff. A successful start clears it. */
  let lastFailure: { readonly error: unknown; readonly pauseMs: number; readonly atMs: number } | undefined
  let isClosed = false
  const connections = createIdleTracker(() => transport?.lifetime.abort())
  const backOff = (error: unknown) => {
    const doubledMs = lastFailure === undefined ? pauseMinMs : Math.min(2 * lastFailure.pauseMs, pauseMaxMs)
    const requestedMs = error instanceof TunnelError ? error.pauseMs : undefined
    lastFailure = { error, pauseMs: requestedMs ?? doubledMs, atMs: nowMs() }
  }
  const startTransport = async (lifetime: AbortController) => {
    lifetime.signal.addEventListener('abort', () => {
      const hasBrokenDown = lifetime.signal.reason instanceof TunnelError
      if (hasBrokenDown) backOff(lifetime.signal.reason)
    })
    try {
      const open = await start(lifetime)
      lastFailure = undefined
      return open
    } catch (error) {
      backOff(error)
      // This abort has no TunnelError as its reason, so the callback above doesn't back off again.
      lifetime.abort()
      throw error
    }
  }
  /** Returns the current transport's function for opening connections. Starts a new transport if the last one has ended. */
  const ensureTransport = () => {
    if (isClosed) throw new TunnelError('the tunnel was closed')
    if (transport !== undefined && !transport.lifetime.signal.aborted) return transport.started
    // During a backoff, connections fail with the error that caused it.
    if (lastFailure !== undefined && nowMs() - lastFailure.atMs < lastFailure.pauseMs) throw lastFailure.error
    const lifetime = new AbortController()
    transport = { lifetime, started: startTransport(lifetime) }
    return transport.started
  }
  return {
    open: endpoint =>
      connections.openAndTrack(async () => {
        const openThroughTransport = await ensureTransport()
        return await openThroughTransport(endpoint)
      }),
    retry() {
      lastFailure = undefined
    },
    close() {
      isClosed = true
      transport?.lifetime.abort()
    },
  }
}

/** Calls `onIdle` once no connection has been open for `idleMs`. `openAndTrack` opens one, and counts it until it closes or fails. */
function createIdleTracker(onIdle: () => void) {
  let openCount = 0
  let timer: NodeJS.Timeout | undefined
  const release = () => {
    openCount -= 1
    if (openCount === 0) timer = setTimeout(onIdle, idleMs).unref()
  }
  return {
    async openAndTrack(open: () => Promise<Duplex>): Promise<Duplex> {
      openCount += 1
      clearTimeout(timer)
      try {
        return (await open()).once('close', release)
      } catch (error) {
        release()
        throw error
      }
    },
  }
}
