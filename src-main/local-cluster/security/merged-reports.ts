import type { ClientActivity, ClientRefusal } from '../../../broker-core/broker/security/client-activity.ts'
import type { PermissionReport, RefusedPermission, UsedPermission } from '../../../broker-core/broker/security/usage.ts'

/** Each broker notes what it was asked; together they know everything. */
export const mergedReports = (reports: readonly PermissionReport[]): PermissionReport => ({
  learning: [...new Set(reports.flatMap(({ learning }) => learning))],
  isComplete: reports.every(({ isComplete }) => isComplete),
  used: merged(
    reports.flatMap(({ used }) => used),
    keyOf,
    one => one,
  ),
  refused: merged<RefusedPermission>(
    reports.flatMap(({ refused }) => refused),
    one => `${keyOf(one)} ${one.host}`,
    summed,
  ),
  clients: merged(
    reports.flatMap(({ clients }) => clients),
    clientKey,
    oneClient,
  ),
})

const keyOf = ({ operation, principal, resource, resourceType }: UsedPermission): string =>
  JSON.stringify([principal, resourceType, resource, operation])

const clientKey = ({ clientId, host, refusal, user }: ClientActivity): string =>
  JSON.stringify([host, clientId, user, clientId === '' && user === '' ? refusal?.reason : ''])

function merged<T>(items: readonly T[], key: (item: T) => string, both: (one: T, other: T) => T): readonly T[] {
  const found = new Map<string, T>()
  for (const one of items) {
    const other = found.get(key(one))
    found.set(key(one), other === undefined ? one : both(one, other))
  }
  return [...found.values()]
}

/** The later refusal, with the numbers of both. */
const summed = <T extends Pick<ClientRefusal, 'count' | 'firstMs' | 'lastMs'>>(one: T, other: T): T => ({
  ...(one.lastMs >= other.lastMs ? one : other),
  count: one.count + other.count,
  firstMs: Math.min(one.firstMs, other.firstMs),
})

const oneClient = (one: ClientActivity, other: ClientActivity): ClientActivity => ({
  ...one,
  connections: one.connections + other.connections,
  lastSignInMs: Math.max(one.lastSignInMs ?? 0, other.lastSignInMs ?? 0) || null,
  refusal: one.refusal && other.refusal ? summed(one.refusal, other.refusal) : (one.refusal ?? other.refusal),
})
