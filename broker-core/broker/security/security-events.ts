// Reports failed authentications and denied operations in two places: the broker's log, where repetitions are limited, and the
// per-client statistics (`clients`) that the app shows.
import type { Clock } from '../../kafka/env/clock.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { closedDuringHandshake, manySilentConnections, speaksHttp } from '../../kafka/env/network.ts'
import type { Peer } from '../../traffic/exchange.ts'
import type { AuthenticationTracker } from '../../traffic/authentications.ts'
import type { Traffic } from '../../traffic/traffic.ts'
import { hostOf } from '../server/address-bytes.ts'

interface FailedAuthentication {
  /** The address of the client, with its port. */
  readonly client: string
  /** Empty, like `user`, when the client named none. */
  readonly clientId: string
  readonly listener: string
  readonly mechanism: string
  readonly user: string
  readonly reason: string
}

interface DeniedOperation {
  readonly client: string
  readonly clientId: string
  /** A principal, such as `User:app`. */
  readonly user: string
  readonly operation: string
  readonly resourceType: string
  readonly resource: string
}

/** What the owner of a cluster should know about its clients. */
export interface SecurityEvents {
  signedIn(peer: Peer, clientId: string): void
  signInRefused(event: FailedAuthentication): void
  operationRefused(event: DeniedOperation): void
}

export interface SecurityLog extends SecurityEvents {
  readonly clients: AuthenticationTracker
  /** True while the user has injected a security fault. Rejections are then logged as expected. */
  hasFault: boolean
  /** True while the injected fault is a bad certificate. A client that abandons its TLS handshake then counts as rejected. */
  hasFaultyCertificate: boolean
  /** Called when a connection closes without having sent a request. Health checks do that too, so it is only reported if frequent. */
  stayedSilent(client: string, listener: string): void
  /** Called when a listener starts to require authentication. Other brokers need a moment to adapt, so its first failures are ignored. */
  listenerChanged(listener: string): void
}

/** Silent connections are reported once there are this many within one `windowMs`. */
const silentConnectionsMin = 20
const listenerChangeGraceMs = 500

export function securityLog(logger: Logger, clock: Clock, traffic: Traffic): SecurityLog {
  // A warning is marked as expected if it has been logged before, or if a fault has been injected.
  const logWarning = createRateLimitedLog(clock, (event, fields, isNew) =>
    logger.write('warn', event, { ...fields, ...(isNew && !log.hasFault ? {} : { expected: true }) }),
  )
  const logInfo = createRateLimitedLog(clock, (event, fields) => logger.write('info', event, fields))
  const clients = traffic.signIns
  const listenerChangedAtMs = new Map<string, number>()
  let silentConnections = { count: 0, sinceMs: Number.NEGATIVE_INFINITY }

  function signInRefused(event: FailedAuthentication): void {
    const { client, clientId, listener, mechanism, reason, user } = event
    if (clock.monotonicMs() < (listenerChangedAtMs.get(listener) ?? Number.NEGATIVE_INFINITY) + listenerChangeGraceMs) return
    const host = hostOf(client)
    if (reason === speaksHttp) return traffic.wrongPorts.sentHttp(host, clock.nowMs())
    if (reason.startsWith(closedDuringHandshake) && !log.hasFaultyCertificate) {
      clients.abandoned(host, { listener, reason }, clock.nowMs())
      return logInfo('sign-in.abandoned', [host, listener], { client, listener, reason })
    }
    clients.refused({ host, clientId, user }, { step: 'sign-in', listener, reason }, clock.nowMs())
    logWarning('sign-in.refused', [host, listener, mechanism, user, reason], { ...event })
  }
  const log: SecurityLog = {
    clients,
    hasFault: false,
    hasFaultyCertificate: false,
    signInRefused,
    signedIn: (peer, clientId) => traffic.signedIn(peer, clientId),
    operationRefused(event) {
      const { client, clientId, operation, resource, resourceType, user } = event
      const reason = `no permission to ${toLowerCaseWords(operation)} the ${toLowerCaseWords(resourceType)} ${resource}`
      const refused = { host: hostOf(client), clientId, user: user.replace(/^User:/, '') }
      clients.refused(refused, { step: 'permission', listener: '', reason }, clock.nowMs())
      logWarning('access.refused', [refused.host, user, operation, resourceType, resource], { ...event })
    },
    stayedSilent(client, listener) {
      const nowMs = clock.monotonicMs()
      if (nowMs - silentConnections.sinceMs >= windowMs) silentConnections = { count: 0, sinceMs: nowMs }
      silentConnections.count += 1
      const reason = manySilentConnections
      if (silentConnections.count >= silentConnectionsMin)
        signInRefused({ client, clientId: '', listener, mechanism: '', user: '', reason })
    },
    listenerChanged: listener => void listenerChangedAtMs.set(listener, clock.monotonicMs()),
  }
  return log
}

const toLowerCaseWords = (name: string): string => name.toLowerCase().replaceAll('_', ' ')

/** The same event is logged only once in a window of this length. */
const windowMs = 10_000
/** At most this many different events are logged per window. Further ones are only counted. */
const eventsPerWindowMax = 20
/** How many different events are remembered. When there are more, all are forgotten and count as new again. */
const rememberedEventsMax = 1_000

type Fields = Readonly<Record<string, string | number>>

/**
 * Wraps `write` so that a client that keeps retrying cannot fill the log. Events with the same `identity` count as the same event. The
 * field `repeated` of an entry is the number of events that were suppressed since the previous entry.
 */
function createRateLimitedLog(clock: Clock, write: (event: string, fields: Fields, isNew: boolean) => void) {
  let windowStartMs = Number.NEGATIVE_INFINITY
  const keysInWindow = new Set<string>()
  const rememberedKeys = new Set<string>()
  let suppressedCount = 0
  return (event: string, identity: readonly string[], fields: Fields): void => {
    const nowMs = clock.monotonicMs()
    if (nowMs - windowStartMs >= windowMs) {
      windowStartMs = nowMs
      keysInWindow.clear()
    }
    const key = JSON.stringify(identity)
    if (keysInWindow.has(key) || keysInWindow.size >= eventsPerWindowMax) {
      suppressedCount += 1
      return
    }
    keysInWindow.add(key)
    write(event, { ...fields, ...(suppressedCount === 0 ? {} : { repeated: suppressedCount }) }, !rememberedKeys.has(key))
    if (rememberedKeys.size >= rememberedEventsMax) rememberedKeys.clear()
    rememberedKeys.add(key)
    suppressedCount = 0
  }
}
