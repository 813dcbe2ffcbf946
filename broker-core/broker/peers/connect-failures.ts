// Logs failed connections from this node to other brokers and controllers, without the noise that starting and stopping nodes cause.
// A failure is either a rejection (something responded, but the handshake failed), or the peer is unreachable. It is logged only after
// it has persisted for a grace period, and then at most every five minutes.
import type { Env } from '../../kafka/env/env.ts'
import { NetworkError } from '../../kafka/env/network.ts'
import { AuthenticationFailed, ConnectionLost } from '../../kafka/wire/connection-errors.ts'

interface Peer {
  readonly nodeId: number | undefined
  readonly address: string | undefined
}

export interface ConnectFailures {
  failed(peer: Peer, error: unknown): void
  connected(peer: Peer): void
}

interface ConnectFailuresOptions {
  readonly env: Pick<Env, 'clock' | 'logger'>
  readonly role: 'broker' | 'controller'
  readonly listener: string
  /** Returns false if the node may have been stopped, so that it is normal for it to be unreachable. */
  shouldBeReachable(nodeId: number | undefined): boolean
}

/** Consecutive failures of one kind at one address. */
interface Streak {
  readonly isRejection: boolean
  readonly sinceMs: number
  lastMs: number
  attempts: number
  /** When the last warning was logged, if any. */
  warnedMs: number | undefined
}

/** Brief rejections are normal: a stopping node drops handshakes, and nodes switch their listeners to SASL at slightly different times. */
const rejectedGraceMs = 3_000
/** Longer than the default broker session, after which a crashed broker is fenced. */
const unreachableGraceMs = 10_000
const attemptsMin = 2
const warningIntervalMs = 300_000
/** Failures that are further apart than this are unrelated. It exceeds the default connection timeouts. */
const streakExpiryMs = 60_000

/** Whether something answered at the address, and the TLS handshake or the authentication failed. */
export const isRejection = (error: unknown): boolean =>
  error instanceof NetworkError
    ? error.kind === 'tls' || error.kind === 'reset'
    : error instanceof AuthenticationFailed || error instanceof ConnectionLost

/** Returns a tracker that must be told the outcome of every connection attempt. */
export function connectFailures({ env, listener, role, shouldBeReachable }: ConnectFailuresOptions): ConnectFailures {
  const streaks = new Map<string, Streak>()
  const toKey = ({ address, nodeId }: Peer) => address ?? String(nodeId)
  const toLogFields = ({ address, nodeId }: Peer) => ({ role, node: nodeId, address, listener })

  /** Counts a failure. It begins a new streak if the peer has none, or has one of the other kind. Expired streaks are dropped first. */
  function extendStreak(key: string, kind: Pick<Streak, 'isRejection'>, nowMs: number): Streak {
    for (const [other, { lastMs }] of streaks) if (nowMs - lastMs > streakExpiryMs) streaks.delete(other)
    const previous = streaks.get(key)
    const streak =
      previous?.isRejection === kind.isRejection
        ? previous
        : { ...kind, sinceMs: nowMs, lastMs: nowMs, attempts: 0, warnedMs: undefined }
    streak.lastMs = nowMs
    streak.attempts += 1
    streaks.set(key, streak)
    return streak
  }

  return {
    failed(peer, error) {
      const kind = { isRejection: isRejection(error) }
      if (!kind.isRejection && !shouldBeReachable(peer.nodeId)) return void streaks.delete(toKey(peer))
      const nowMs = env.clock.monotonicMs()
      const streak = extendStreak(toKey(peer), kind, nowMs)
      const { attempts, sinceMs, warnedMs } = streak
      const graceMs = kind.isRejection ? rejectedGraceMs : unreachableGraceMs
      if (attempts < attemptsMin || nowMs - sinceMs < graceMs) return
      if (warnedMs !== undefined && nowMs - warnedMs < warningIntervalMs) return
      streak.warnedMs = nowMs
      // An `expected` warning is logged without notifying the user. That applies to a repeated warning, and to an unreachable
      // controller, because a quorum without a leader is reported separately.
      const isExpected = warnedMs !== undefined || (role === 'controller' && !kind.isRejection)
      const fields = { ...toLogFields(peer), attempts, error: describeError(error), ...(isExpected ? { expected: true } : {}) }
      env.logger.write('warn', 'connection.peer-failed', fields)
    },
    connected(peer) {
      if (streaks.get(toKey(peer))?.warnedMs !== undefined)
        env.logger.write('info', 'connection.peer-restored', toLogFields(peer))
      streaks.delete(toKey(peer))
    },
  }
}

function describeError(error: unknown): string {
  if (error instanceof ConnectionLost)
    return `${error.message}; the other node may have refused this node's certificate or security protocol, see its log`
  return error instanceof Error ? error.message : String(error)
}
