// Each broker knows only the authentications and requests that it has served. This file merges their reports into one for the cluster.
// A report has these lists:
// - `used` and `refused`: the operations that the ACLs have allowed or denied.
// - `learning`: the users in learning mode, whose operations are recorded so that ACLs can be derived from them.
// - `clients`: each client's latest authentication and rejection. `connected` has the open connections.
// - `abandoned`: the TLS handshakes that clients have broken off. `reached` has the periods in which clients completed a handshake.
import { mergeByKey } from '../../../broker-core/kafka/base/grouped-by.ts'
import type {
  AbandonedHandshakes,
  AccessActivity,
  ClientAccess,
  ClientRefusal,
} from '../../../broker-core/traffic/authentications.ts'
import type { PermissionReport, RefusedPermission, UsedPermission } from '../../../broker-core/broker/security/usage.ts'

const keepFirst = <T>(first: T): T => first

export const mergeReports = (reports: readonly PermissionReport[], nowMs: number): PermissionReport => ({
  learning: [...new Set(reports.flatMap(({ learning }) => learning))],
  isComplete: reports.every(({ isComplete }) => isComplete),
  used: mergeByKey(
    reports.flatMap(({ used }) => used),
    permissionKey,
    keepFirst,
  ),
  refused: mergeByKey<RefusedPermission>(
    reports.flatMap(({ refused }) => refused),
    one => `${permissionKey(one)} ${one.host}`,
    mergeRefusals,
  ),
  ...mergeAccess(reports, nowMs),
  connected: reports.flatMap(({ connected = [] }) => connected),
})

/** Merges what each broker has seen of its clients' authentications into one row per client. */
export function mergeAccess(brokers: readonly AccessActivity[], nowMs: number): AccessActivity {
  const combined = {
    clients: brokers.flatMap(it => it.clients),
    abandoned: brokers.flatMap(it => it.abandoned),
    reached: brokers.flatMap(it => it.reached),
  }
  return {
    ...combined,
    clients: mergeByKey([...combined.clients, ...findCertificateRejections(combined, nowMs)], clientKey, mergeClientAccess),
  }
}

const permissionKey = ({ operation, principal, resource, resourceType }: UsedPermission): string =>
  JSON.stringify([principal, resourceType, resource, operation])

/** Identifies a client. Clients that were rejected before they sent a client id or user are told apart by the reason. */
function clientKey({ clientId, host, refusal, user }: ClientAccess): string {
  const isUnidentified = clientId === '' && user === ''
  return JSON.stringify([host, clientId, user, isUnidentified ? refusal?.reason : ''])
}

/** The later of two refusals, with the sum of their counts. */
const mergeRefusals = <T extends Pick<ClientRefusal, 'count' | 'firstMs' | 'lastMs'>>(one: T, other: T): T => ({
  ...(one.lastMs > other.lastMs ? one : other),
  count: one.count + other.count,
  firstMs: Math.min(one.firstMs, other.firstMs),
})

const mergeClientAccess = (one: ClientAccess, other: ClientAccess): ClientAccess => ({
  ...one,
  connections: one.connections + other.connections,
  lastSignInMs: mergeNullable(one.lastSignInMs, other.lastSignInMs, Math.max),
  // When the client first authenticated again after a fault, on any broker.
  backAtMs: mergeNullable(one.backAtMs, other.backAtMs, Math.min),
  refusal: mergeNullable(one.refusal, other.refusal, mergeRefusals),
})

function mergeNullable<T>(one: T | null, other: T | null, merge: (one: T, other: T) => T): T | null {
  if (one === null) return other
  return other === null ? one : merge(one, other)
}

/**
 * A healthy client may connect to several bootstrap servers at once, keep the first that responds, and drop the spare connections during
 * their handshakes. It authenticates on the remaining connection within this time.
 */
const authenticatesWithinMs = 2_000
/** A client that keeps failing makes this many attempts within `attemptsWithinMs`. */
const attemptsMin = 3
const attemptsWithinMs = 10_000

/**
 * Finds the clients that have probably rejected the brokers' certificate. Node clients do that by just closing the connection during the
 * TLS handshake. But healthy clients abandon handshakes too, when they drop a spare connection, so those are left out first.
 */
export function findCertificateRejections(activity: AccessActivity, nowMs: number): ClientAccess[] {
  const suspects = activity.abandoned.filter(it => !mayBeSpareConnection(it, activity, nowMs))
  const seemsFixedSince = ({ host, firstMs }: AbandonedHandshakes) => hasPassedTls(activity, host, firstMs, nowMs)
  // The success may belong to another application on the same machine, so a series of failed attempts is reported anyway.
  const keepsFailing = (suspect: AbandonedHandshakes) => countNearbyAttempts(suspect, suspects) >= attemptsMin
  return suspects.filter(suspect => !seemsFixedSince(suspect) || keepsFailing(suspect)).map(toRejectedClient)
}

/** True if the same address got past TLS on any broker at about the same time, or if it is too early to tell. */
function mayBeSpareConnection({ host, firstMs }: AbandonedHandshakes, activity: AccessActivity, nowMs: number): boolean {
  const mayStillAuthenticate = nowMs - firstMs < authenticatesWithinMs
  if (mayStillAuthenticate) return true
  const nearbyFromMs = firstMs - authenticatesWithinMs
  const nearbyUntilMs = firstMs + 2 * authenticatesWithinMs
  return hasPassedTls(activity, host, nearbyFromMs, nearbyUntilMs)
}

/** Whether any client from this address completed a handshake or authenticated in the period. */
function hasPassedTls(
  { clients, reached: periodsPastTls }: AccessActivity,
  host: string,
  fromMs: number,
  untilMs: number,
): boolean {
  // A period without a host may be from any address.
  const periodsOfHost = periodsPastTls.filter(it => it.host === null || it.host === host)
  if (periodsOfHost.some(it => it.lastMs >= fromMs && it.firstMs <= untilMs)) return true
  const isInPeriod = (atMs: number | null) => atMs !== null && atMs >= fromMs && atMs <= untilMs
  return clients.some(it => it.host === host && isInPeriod(it.lastSignInMs))
}

function countNearbyAttempts({ host, firstMs }: AbandonedHandshakes, suspects: readonly AbandonedHandshakes[]): number {
  const series = suspects.filter(it => it.host === host && Math.abs(it.firstMs - firstMs) < attemptsWithinMs)
  return series.reduce((sum, it) => sum + it.count, 0)
}

/** The client id and the user are empty, because the client never got far enough to send them. */
const toRejectedClient = ({ host, ...handshakeFields }: AbandonedHandshakes): ClientAccess => ({
  host,
  clientId: '',
  user: '',
  connections: 0,
  lastSignInMs: null,
  backAtMs: null,
  refusal: { step: 'sign-in', ...handshakeFields },
})
