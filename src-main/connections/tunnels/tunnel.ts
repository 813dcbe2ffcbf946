import type { Duplex } from 'node:stream'
import { type Endpoint, NetworkError, type NetworkErrorKind } from '../../../broker-core/kafka/env/network.ts'
import type { TunnelSuggestion, TunnelSecretName } from '../../contract/views/tunnels.ts'

export type TunnelSecrets = Readonly<Record<TunnelSecretName, string | null>>

/** Carries connections into another network. */
export interface Tunnel {
  /** Names are resolved at the other end. Rejects with NetworkError. */
  open(endpoint: Endpoint): Promise<Duplex>
  /** Forgets a failure, so that the next connection tries again. */
  retry(): void
  close(): void
}

interface TunnelErrorOptions {
  readonly kind?: NetworkErrorKind
  readonly offer?: TunnelSuggestion
  /** The backoff before the next attempt. */
  readonly pauseMs?: number
}

/** The tunnel itself fails, as opposed to an address behind it. */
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
 * Starts an SSH session or a kubectl process. It must abort `life` when it ends, with a TunnelError if it has broken down, and stop when
 * `life` is aborted.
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
  let failed: { readonly error: unknown; readonly pauseMs: number; readonly atMs: number } | undefined
  let isClosed = false
  const users = idleTracker(() => running?.life.abort())
  const backOff = (error: unknown) => {
    const grownMs = Math.min(2 * (failed?.pauseMs ?? pauseMinMs / 2), pauseMaxMs)
    failed = { error, pauseMs: (error instanceof TunnelError ? error.pauseMs : undefined) ?? grownMs, atMs: nowMs() }
  }
  const started = async (life: AbortController) => {
    life.signal.addEventListener('abort', () => life.signal.reason instanceof TunnelError && backOff(life.signal.reason))
    try {
      const open = await start(life)
      failed = undefined
      return open
    } catch (error) {
      backOff(error)
      life.abort()
      throw error
    }
  }
  const transport = () => {
    if (isClosed) throw new TunnelError('the tunnel was closed')
    if (running?.life.signal.aborted === false) return running.open
    if (failed !== undefined && nowMs() - failed.atMs < failed.pauseMs) throw failed.error
    const life = new AbortController()
    running = { life, open: started(life) }
    return running.open
  }
  return {
    open: endpoint => users.count(async () => await (await transport())(endpoint)),
    retry() {
      failed = undefined
    },
    close() {
      isClosed = true
      running?.life.abort()
    },
  }
}

function idleTracker(onIdle: () => void) {
  let count = 0
  let timer: NodeJS.Timeout | undefined
  const leave = () => {
    count -= 1
    if (count === 0) timer = setTimeout(onIdle, idleMs).unref()
  }
  return {
    async count(open: () => Promise<Duplex>): Promise<Duplex> {
      count += 1
      clearTimeout(timer)
      try {
        return (await open()).once('close', leave)
      } catch (error) {
        leave()
        throw error
      }
    },
  }
}
