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
 * Starts a transport, and resolves with the function that opens connections through it. `life` works in both directions: the transport
 * must stop when it is aborted, and must abort it when it ends by itself, with a TunnelError as the reason if it has broken down.
 */
export type StartTransport = (life: AbortController) => Promise<Tunnel['open']>

const pauseMinMs = 250
const pauseMaxMs = 10_000
const idleMs = 60_000

/**
 * Starts the transport on the first connection, and restarts it on demand after it has ended. After a failed start, connections fail with
 * the same error during an exponential backoff. An idle transport is closed after a minute.
 */
export function restartingTunnel(start: StartTransport, nowMs = (): number => performance.now()): Tunnel {
  let running: { readonly life: AbortController; readonly open: Promise<Tunnel['open']> } | undefined
  let lastFailure: { readonly error: unknown; readonly pauseMs: number; readonly atMs: number } | undefined
  let isClosed = false
  const connections = createIdleTracker(() => running?.life.abort())
  const backOff = (error: unknown) => {
    const doubledMs = lastFailure === undefined ? pauseMinMs : Math.min(2 * lastFailure.pauseMs, pauseMaxMs)
    const requestedMs = error instanceof TunnelError ? error.pauseMs : undefined
    lastFailure = { error, pauseMs: requestedMs ?? doubledMs, atMs: nowMs() }
  }
  const startTransport = async (life: AbortController) => {
    life.signal.addEventListener('abort', () => {
      const hasBrokenDown = life.signal.reason instanceof TunnelError
      if (hasBrokenDown) backOff(life.signal.reason)
    })
    try {
      const open = await start(life)
      lastFailure = undefined
      return open
    } catch (error) {
      backOff(error)
      life.abort()
      throw error
    }
  }
  const ensureTransport = () => {
    if (isClosed) throw new TunnelError('the tunnel was closed')
    if (running?.life.signal.aborted === false) return running.open
    if (lastFailure !== undefined && nowMs() - lastFailure.atMs < lastFailure.pauseMs) throw lastFailure.error
    const life = new AbortController()
    running = { life, open: startTransport(life) }
    return running.open
  }
  return {
    open: endpoint =>
      connections.count(async () => {
        const openThroughTransport = await ensureTransport()
        return await openThroughTransport(endpoint)
      }),
    retry() {
      lastFailure = undefined
    },
    close() {
      isClosed = true
      running?.life.abort()
    },
  }
}

/** Calls `onIdle` once no connection has been open for `idleMs`. `count` opens a connection, and counts it until it closes or fails. */
function createIdleTracker(onIdle: () => void) {
  let openCount = 0
  let timer: NodeJS.Timeout | undefined
  const release = () => {
    openCount -= 1
    if (openCount === 0) timer = setTimeout(onIdle, idleMs).unref()
  }
  return {
    async count(open: () => Promise<Duplex>): Promise<Duplex> {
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
