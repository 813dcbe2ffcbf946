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

/** The same event is logged only once in a window of this length. */
const windowMs = 10_000
/** Silent connections are reported once there are this many within one `windowMs`. */
const silentConnectionsMin = 20
const listenerChangeGraceMs = 500

export function securityLog(logger: Logger, clock: Clock, traffic: Traffic): SecurityLog {
  const clients = traffic.signIns
  const listenerChangedAtMs = new Map<string, number>()
  let silentConnections = { count: 0, sinceMs: Number.NEGATIVE_INFINITY }
  const log: SecurityLog = {
    clients,
    hasFault: false,
    hasFaultyCertificate: false,
    signInRefused: reportFailedAuthentication,
    signedIn: (peer, clientId) => traffic.signedIn(peer, clientId),
    operationRefused: reportDeniedOperation,
    stayedSilent: countSilentConnection,
    listenerChanged: listener => void listenerChangedAtMs.set(listener, clock.monotonicMs()),
  }
  const logWarning = createRateLimitedLog(clock, (event, fields, isNew) => {
    // The app shows an expected warning in its timeline, but does not notify the user of it.
    const isExpected = !isNew || log.hasFault
    logger.write('warn', event, isExpected ? { ...fields, expected: true } : { ...fields })
  })
  const logInfo = createRateLimitedLog(clock, (event, fields) => logger.write('info', event, fields))

  function hasJustChanged(listener: string): boolean {
    const changedAtMs = listenerChangedAtMs.get(listener) ?? Number.NEGATIVE_INFINITY
    return clock.monotonicMs() < changedAtMs + listenerChangeGraceMs
  }

  function reportFailedAuthentication(event: FailedAuthentication): void {
    const { client, clientId, listener, mechanism, reason, user } = event
    if (hasJustChanged(listener)) return
    const host = hostOf(client)
    // A client that sends HTTP has not failed to authenticate. It has connected to the wrong port, which is counted separately.
    if (reason === speaksHttp) return traffic.wrongPorts.sentHttp(host, clock.nowMs())
    // Healthy clients abandon TLS handshakes too, so that is no reason for a warning, unless the certificate is known to be bad.
    const mayBeHarmless = reason.startsWith(closedDuringHandshake) && !log.hasFaultyCertificate
    if (mayBeHarmless) {
      clients.abandoned(host, { listener, reason }, clock.nowMs())
      return logInfo('sign-in.abandoned', [host, listener], { client, listener, reason })
    }
    clients.refused({ host, clientId, user }, { step: 'sign-in', listener, reason }, clock.nowMs())
    logWarning('sign-in.refused', [host, listener, mechanism, user, reason], { ...event })
  }

  function reportDeniedOperation(event: DeniedOperation): void {
    const { client, clientId, operation, resource, resourceType, user } = event
    const reason = `no permission to ${toLowerCaseWords(operation)} the ${toLowerCaseWords(resourceType)} ${resource}`
    const deniedClient = { host: hostOf(client), clientId, user: user.replace(/^User:/, '') }
    clients.refused(deniedClient, { step: 'permission', listener: '', reason }, clock.nowMs())
    logWarning('access.refused', [deniedClient.host, user, operation, resourceType, resource], { ...event })
  }

  function countSilentConnection(client: string, listener: string): void {
    const nowMs = clock.monotonicMs()
    if (nowMs - silentConnections.sinceMs >= windowMs) silentConnections = { count: 0, sinceMs: nowMs }
    silentConnections.count += 1
    if (silentConnections.count < silentConnectionsMin) return
    reportFailedAuthentication({ client, clientId: '', listener, mechanism: '', user: '', reason: manySilentConnections })
  }

  return log
}

const toLowerCaseWords = (name: string): string => name.toLowerCase().replaceAll('_', ' ')

/** At most this many different events are logged per window. Further ones are only counted. */
const eventsPerWindowMax = 20
/** How many different events are remembered. When there are more, all are forgotten and count as new again. */
const rememberedEventsMax = 1_000

type Fields = Readonly<Record<string, string | number>>

/**
 * Wraps `write` so that a client that keeps retrying cannot fill the log. Events with the same `identity` count as the same event. The
 * field `repeated` of an entry is the number of events that were suppressed since the previous entry. `write` is also told
 * whether the event is logged for the first time (`isNew`).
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
