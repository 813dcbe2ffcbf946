// Manages the security of the local cluster while it is running. It applies changed settings and injected security faults (a bad
// certificate, a changed password, a denied permission) to all brokers, and merges the brokers' reports about authentication and
// permissions. `members().shape` is the cluster's configuration, and `reshape` changes it.
import type { SecurityChange } from '../../../broker-core/broker/cluster/security-change.ts'
import { mergeByKey } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { AccessActivity, ClientAccess, ClientRefusal } from '../../../broker-core/traffic/authentications.ts'
import type { PermissionReport, RefusedPermission, UsedPermission } from '../../../broker-core/broker/security/usage.ts'
import { operationNames, resourceNames } from '../../../broker-core/kafka/model/acls.ts'
import { deniedPermission, type Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import type { InjectedFaultView } from '../../contract/views/local-cluster.ts'
import type { ClusterMembers, MembersOptions } from '../cluster-members.ts'
import type { ClusterShape } from '../cluster-shape.ts'
import type { LocalBroker } from '../brokers/local-broker.ts'
import { writeFaultyCertificate, type ClusterSecurity, type SecurityRequest } from './cluster-security.ts'
import type { HostFault } from './secured-properties.ts'

export interface SecurityActions extends Pick<MembersOptions, 'secure' | 'nowMs'> {
  /** Creates users that a secured cluster does not have yet. */
  readonly createUsers: (running: readonly Endpoint[], security: ClusterSecurity) => Promise<void>
  /** The current brokers. Throws during a reset, when they cannot be changed. */
  members(): ClusterMembers
  onChange(): void
}

type ChangeOptions = Parameters<LocalBroker['changeSecurity']>[0]
export type InjectedFault = Omit<InjectedFaultView, 'mishap'> & { readonly fault: Fault }

/** TLS, users and permissions of the local cluster. No change restarts a broker. Calls to `secure` must not overlap. */
export interface HostSecurity {
  /** Opens a SASL listener next to the plaintext one, or changes the settings of a cluster that is already secured. */
  secure(request: SecurityRequest): Promise<ClusterSecurity>
  /** Applies a security fault, replacing the active one. */
  injectFault(fault: Fault): Promise<void>
  /** Does nothing if another fault has replaced this one. */
  endFault(fault: Fault): Promise<void>
  /** Returns the active security fault, or else the most recent one. */
  injectedFault(): InjectedFault | undefined
  /** Reports which permissions users have needed, on all running brokers. The users in `learning` may do everything from now on. */
  permissions(learning?: readonly string[]): Promise<PermissionReport>
  /** Does nothing for a cluster that is not secured. */
  createMissingUsers(): Promise<void>
}

export function hostSecurity({ createUsers, members, ...options }: SecurityActions): HostSecurity {
  let lastFault: InjectedFault | undefined
  const brokers = () => members().all()
  const applyInOrder = createChangeQueue()
  async function createMissingUsers(): Promise<void> {
    const { security } = members().shape
    const running = brokers().flatMap(({ view }) => (view.state === 'running' ? [{ host: view.host, port: view.port }] : []))
    if (security !== undefined) await createUsers(running, security)
  }
  /** Applies the current configuration to all brokers. Waits for all of them before it throws the first error. */
  async function updateBrokers(changeOptions: ChangeOptions = {}): Promise<void> {
    const results = await Promise.allSettled(brokers().map(broker => applyInOrder(broker, changeOptions)))
    options.onChange()
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }
  return {
    createMissingUsers,
    async secure(request) {
      const security = await options.secure(members().shape, request)
      members().reshape({ security })
      await updateBrokers()
      // Only a request to secure the cluster has `names`. Other requests, such as a new password, must not recreate a deleted user.
      const isSecuring = request.names !== undefined
      if (isSecuring) await createMissingUsers()
      return security
    },
    async injectFault(fault) {
      const newFault = { fault, sinceMs: options.nowMs(), untilMs: null }
      lastFault = newFault
      const hostFault = await toHostFault(fault, members().shape, newFault.sinceMs)
      const hasEndedOrBeenReplaced = lastFault !== newFault
      if (hasEndedOrBeenReplaced) return
      members().reshape({ fault: hostFault })
      await updateBrokers({ forgetsRefusals: true, disconnects: selectDisconnects(fault, members().shape) })
    },
    async endFault(fault) {
      if (lastFault?.fault !== fault) return
      lastFault = { ...lastFault, untilMs: options.nowMs() }
      members().reshape({ fault: undefined })
      await updateBrokers()
    },
    injectedFault: () => lastFault,
    async permissions(learning) {
      const reports = await Promise.all(brokers().map(broker => broker.permissions(learning)))
      return mergeReports(
        reports.flatMap(report => report ?? []),
        options.nowMs(),
      )
    },
  }
}

/** Serializes changes, because a fault can end at any moment. Each broker has its own queue, so that a paused one blocks no other. */
function createChangeQueue(): (broker: LocalBroker, changeOptions: ChangeOptions) => Promise<void> {
  const lastChanges = new WeakMap<LocalBroker, Promise<unknown>>()
  return (broker, changeOptions) => {
    const applyChange = async () => (broker.view.state === 'stopping' ? undefined : await broker.changeSecurity(changeOptions))
    // A change is applied even if the previous one has failed.
    const queuedChange = lastChanges.get(broker)?.then(applyChange, applyChange) ?? applyChange()
    lastChanges.set(broker, queuedChange)
    return queuedChange
  }
}

async function toHostFault(fault: Fault, { dataDirectory, security }: ClusterShape, nowMs: number): Promise<HostFault> {
  if (fault.password !== undefined) return { changedPassword: fault.user ?? '' }
  if (fault.certificate !== undefined)
    return {
      keyStore: await writeFaultyCertificate(dataDirectory, { fault: fault.certificate, names: security?.names ?? [], nowMs }),
    }
  const { operation, resourceType, ...names } = deniedPermission(fault)
  return {
    removedPermission: {
      ...names,
      operation: operationNames.indexOf(operation),
      resourceType: resourceNames.indexOf(resourceType),
    },
  }
}

/**
 * A faulty certificate or password affects only new connections, so the open ones are closed to show the effect now. A denied
 * permission (`deny`) applies to open connections too.
 */
const selectDisconnects = ({ deny, user }: Fault, { security }: ClusterShape): SecurityChange['disconnects'] =>
  deny === undefined && security !== undefined
    ? { listener: security.listener.protocol, principal: user && `User:${user}` }
    : undefined

const keepFirst = <T>(first: T): T => first

/** Each broker knows only the requests that it has served, so their reports are merged. */
const mergeReports = (reports: readonly PermissionReport[], nowMs: number): PermissionReport => ({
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
    clients: mergeByKey([...combined.clients, ...handshakeRefusals(combined, nowMs)], clientKey, mergeClientAccess),
  }
}

const permissionKey = ({ operation, principal, resource, resourceType }: UsedPermission): string =>
  JSON.stringify([principal, resourceType, resource, operation])

/** Identifies a client. Clients that were rejected before they sent a client id or user are told apart by the reason. */
const clientKey = ({ clientId, host, refusal, user }: ClientAccess): string =>
  JSON.stringify([host, clientId, user, clientId === '' && user === '' ? refusal?.reason : ''])

/** The later of two refusals, with the sum of their counts. */
const mergeRefusals = <T extends Pick<ClientRefusal, 'count' | 'firstMs' | 'lastMs'>>(one: T, other: T): T => ({
  ...(one.lastMs > other.lastMs ? one : other),
  count: one.count + other.count,
  firstMs: Math.min(one.firstMs, other.firstMs),
})

const mergeClientAccess = (one: ClientAccess, other: ClientAccess): ClientAccess => ({
  ...one,
  connections: one.connections + other.connections,
  lastSignInMs: Math.max(one.lastSignInMs ?? 0, other.lastSignInMs ?? 0) || null,
  // When the client first authenticated again after a fault, on any broker.
  backAtMs: one.backAtMs && other.backAtMs ? Math.min(one.backAtMs, other.backAtMs) : (one.backAtMs ?? other.backAtMs),
  refusal: one.refusal && other.refusal ? mergeRefusals(one.refusal, other.refusal) : (one.refusal ?? other.refusal),
})

/** A healthy client that drops its spare connections authenticates on the remaining one within this time. */
const authenticatesWithinMs = 2_000
/** A client that keeps failing makes this many attempts within `attemptsWithinMs`. */
const attemptsMin = 3
const attemptsWithinMs = 10_000

/**
 * Returns the abandoned TLS handshakes that probably mean that a client rejected the certificate, as rows of rejected clients.
 * Node clients just close the connection when they distrust a certificate, but healthy clients close spare connections too. So a
 * handshake counts only if no client from its address got past TLS (`reached`) on any broker at about the same time.
 * If one got past TLS later, only a series of attempts counts, because several applications on one machine share their address.
 * Example: a handshake is abandoned at 12:00:00. It is ignored if that address authenticates at 12:00:01, and counts if it never does.
 */
export function handshakeRefusals({ abandoned, clients, reached }: AccessActivity, nowMs: number): ClientAccess[] {
  const hasPassedTls = (host: string, fromMs: number, untilMs: number) => {
    // An entry without a host may be from any address.
    const hasPassedHandshake = reached.some(it => (it.host ?? host) === host && it.lastMs >= fromMs && it.firstMs <= untilMs)
    const isInPeriod = (atMs: number | null) => atMs !== null && atMs >= fromMs && atMs <= untilMs
    return hasPassedHandshake || clients.some(it => it.host === host && isInPeriod(it.lastSignInMs))
  }
  const unexplainedHandshakes = abandoned.filter(({ host, firstMs }) => {
    const mayStillAuthenticate = nowMs - firstMs < authenticatesWithinMs
    return !mayStillAuthenticate && !hasPassedTls(host, firstMs - authenticatesWithinMs, firstMs + 2 * authenticatesWithinMs)
  })
  const countAttempts = ({ host, firstMs }: (typeof abandoned)[number]) => {
    const series = unexplainedHandshakes.filter(it => it.host === host && Math.abs(it.firstMs - firstMs) < attemptsWithinMs)
    return series.reduce((sum, it) => sum + it.count, 0)
  }
  return unexplainedHandshakes
    .filter(it => !hasPassedTls(it.host, it.firstMs, nowMs) || countAttempts(it) >= attemptsMin)
    .map(({ host, ...handshakeFields }) => ({
      host,
      clientId: '',
      user: '',
      connections: 0,
      lastSignInMs: null,
      backAtMs: null,
      refusal: { step: 'sign-in', ...handshakeFields },
    }))
}
