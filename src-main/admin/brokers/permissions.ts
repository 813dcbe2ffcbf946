// Converts the brokers' report on a local cluster's security into the view that the UI shows: which permissions clients have used or
// were denied, who is connected, and which security fault (such as an expired certificate) the user has injected to test a client.
import { aclOperation, aclResource, implies, operationName, resourceTypeName } from '../../../broker-core/kafka/model/acls.ts'
import { deniedPermission, type Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { ClientAccess } from '../../../broker-core/traffic/authentications.ts'
import type {
  ConnectedClient,
  PermissionReport,
  RefusedPermission,
  UsedPermission,
} from '../../../broker-core/broker/security/usage.ts'
import type {
  ClientView,
  InjectedFaultView,
  LocalPermissions,
  PermissionView,
  RefusalView,
  SecurityFaultView,
} from '../../contract/views/local-cluster.ts'
import type { ClusterSecurity } from '../../local-cluster/security/cluster-security.ts'
import type { InjectedFault } from '../../local-cluster/security/host-security.ts'
import { refusalReason } from '../../local-cluster/security/secured-properties.ts'
import { administratorClientId } from './secured-clients.ts'

interface PermissionContext {
  /** `own` is the user with which Brokerbench itself authenticates. Undefined if the cluster has no secured listeners. */
  readonly security: Pick<ClusterSecurity, 'own'> | undefined
  /** The security fault that is active, or else the most recent one. */
  readonly injected: InjectedFault | undefined
  readonly isOwnClientId: (clientId: string) => boolean
}

export function toLocalPermissions(report: PermissionReport, context: PermissionContext): LocalPermissions {
  const { injected, isOwnClientId, security } = context
  const minimalPermissions = dropImpliedPermissions(report.used)
  const denials = dropImpliedPermissions(report.refused).toSorted((a, b) => b.lastMs - a.lastMs)
  // Brokerbench's own clients are left out, so that only the user's applications are listed.
  const securedClients = report.clients.filter(it => it.user !== security?.own.name && it.clientId !== administratorClientId)
  const plaintextConnections = (report.connected ?? []).filter(
    ({ clientId }) => !isOwnClientId(clientId) && !internalClientIds.test(clientId),
  )
  return {
    // The users who are allowed everything for now, so that the permissions that they need can be recorded.
    learning: report.learning,
    // False if the brokers have reached their limit of recorded permissions.
    isComplete: report.isComplete,
    used: report.used.map(toPermissionView),
    smallest: minimalPermissions.map(toPermissionView),
    refused: denials.map(toRefusalView),
    clients: securedClients.map(toClientView),
    plainClients: countConnections(plaintextConnections),
    rehearsal: injected === undefined ? null : toInjectedFaultView(injected),
  }
}

function toRefusalView(denial: RefusedPermission): RefusalView {
  // `isDenied` means that a DENY rule applies. Otherwise the request failed only because no rule allows it.
  const { clientId, count, firstMs, host, isDenied, lastMs } = denial
  return { ...toPermissionView(denial), clientId, count, firstMs, host, isDenied, lastMs }
}

const toInjectedFaultView = ({ fault, sinceMs, untilMs }: InjectedFault): InjectedFaultView => ({
  mishap: toFaultView(fault),
  sinceMs,
  untilMs,
})

/** The client ids of brokers and of the schema registry. */
export const internalClientIds = /^(broker-\d+-(fetcher-\d+|coordinator|to-controller)|raft-client-\d+|schema-registry)$/

function countConnections(connected: readonly ConnectedClient[]): LocalPermissions['plainClients'] {
  const clients = new Map<string, LocalPermissions['plainClients'][number]>()
  for (const { clientId, host } of connected) {
    const key = JSON.stringify([host, clientId])
    clients.set(key, { host, clientId, connections: (clients.get(key)?.connections ?? 0) + 1 })
  }
  return [...clients.values()].toSorted((a, b) => a.clientId.localeCompare(b.clientId))
}

const { idempotentWrite, write } = aclOperation

/** Drops permissions that others imply: WRITE on a topic implies DESCRIBE, and also IDEMPOTENT_WRITE (KIP-679). */
function dropImpliedPermissions<T extends UsedPermission>(used: readonly T[]): readonly T[] {
  const toResourceKey = ({ principal, resource, resourceType }: T) => JSON.stringify([principal, resourceType, resource])
  const operationsByResource = new Map<string, number[]>()
  for (const permission of used)
    operationsByResource.set(toResourceKey(permission), [
      ...(operationsByResource.get(toResourceKey(permission)) ?? []),
      permission.operation,
    ])
  const producerPrincipals = new Set(
    used.filter(it => it.resourceType === aclResource.topic && it.operation === write).map(it => it.principal),
  )
  const isImplied = (permission: T): boolean => {
    if (permission.operation === idempotentWrite) return producerPrincipals.has(permission.principal)
    return operationsByResource.get(toResourceKey(permission))?.some(other => implies(other, permission.operation)) === true
  }
  return used.filter(permission => !isImplied(permission))
}

const toPermissionView = ({ operation, principal, resource, resourceType }: UsedPermission): PermissionView => ({
  principal,
  resource,
  operation: operationName(operation),
  resourceType: resourceTypeName(resourceType),
})

function toClientView({ refusal, ...client }: ClientAccess): ClientView {
  if (refusal === null) return { ...client, refusal }
  return { ...client, refusal: { ...refusal, reason: refusalReason(refusal.listener, refusal.reason) } }
}

function toFaultView(fault: Fault): SecurityFaultView {
  if (fault.deny !== undefined) return { kind: 'removed-permission', permission: deniedPermission(fault) }
  if (fault.password !== undefined) return { kind: 'changed-password', user: fault.user ?? '' }
  return { kind: fault.certificate === 'expired' ? 'expired-certificate' : 'wrong-host-name' }
}
