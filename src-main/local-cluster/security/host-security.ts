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
  let injected: InjectedFault | undefined
  const brokers = () => members().all()
  const applyInOrder = oneChangeAtATime()
  async function createMissingUsers(): Promise<void> {
    const { security } = members().shape
    const running = brokers().flatMap(({ view }) => (view.state === 'running' ? [{ host: view.host, port: view.port }] : []))
    if (security !== undefined) await createUsers(running, security)
  }
  async function updateBrokers(how: ChangeOptions): Promise<void> {
    const results = await Promise.allSettled(brokers().map(broker => applyInOrder(broker, how)))
    options.onChange()
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }
  return {
    createMissingUsers,
    async secure(request) {
      const security = await options.secure(members().shape, request)
      members().reshape({ security })
      await updateBrokers({})
      // Only securing creates users. Requiring authentication or changing a password must not recreate a deleted user.
      if (request.names !== undefined) await createMissingUsers()
      return security
    },
    async injectFault(fault) {
      const begun = { fault, sinceMs: options.nowMs(), untilMs: null }
      injected = begun
      const hostFault = await toHostFault(fault, members().shape, begun.sinceMs)
      if (injected !== begun) return
      members().reshape({ fault: hostFault })
      await updateBrokers({ forgetsRefusals: true, disconnects: selectDisconnects(fault, members().shape) })
    },
    async endFault(fault) {
      if (injected?.fault !== fault) return
      injected = { ...injected, untilMs: options.nowMs() }
      members().reshape({ fault: undefined })
      await updateBrokers({})
    },
    injectedFault: () => injected,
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
function oneChangeAtATime(): (broker: LocalBroker, how: ChangeOptions) => Promise<void> {
  const last = new WeakMap<LocalBroker, Promise<unknown>>()
  return (broker, how) => {
    const change = async () => (broker.view.state === 'stopping' ? undefined : await broker.changeSecurity(how))
    const changed = last.get(broker)?.then(change, change) ?? change()
    last.set(broker, changed)
    return changed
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

/** A faulty certificate or password affects only new connections, so the open ones are closed to show the effect now. */
const selectDisconnects = ({ deny, user }: Fault, { security }: ClusterShape): SecurityChange['disconnects'] =>
  deny === undefined && security !== undefined
    ? { listener: security.listener.protocol, principal: user && `User:${user}` }
    : undefined

/** Each broker knows only the requests that it has served, so their reports are merged. */
const mergeReports = (reports: readonly PermissionReport[], nowMs: number): PermissionReport => ({
  learning: [...new Set(reports.flatMap(({ learning }) => learning))],
  isComplete: reports.every(({ isComplete }) => isComplete),
  used: mergeByKey(
    reports.flatMap(({ used }) => used),
    permissionKey,
    one => one,
  ),
  refused: mergeByKey<RefusedPermission>(
    reports.flatMap(({ refused }) => refused),
    one => `${permissionKey(one)} ${one.host}`,
    mergeRefusals,
  ),
  ...mergeAccess(reports, nowMs),
  connected: reports.flatMap(({ connected = [] }) => connected),
})

export function mergeAccess(brokers: readonly AccessActivity[], nowMs: number): AccessActivity {
  const all = {
    clients: brokers.flatMap(it => it.clients),
    abandoned: brokers.flatMap(it => it.abandoned),
    reached: brokers.flatMap(it => it.reached),
  }
  return { ...all, clients: mergeByKey([...all.clients, ...handshakeRefusals(all, nowMs)], clientKey, mergeClientAccess) }
}

const permissionKey = ({ operation, principal, resource, resourceType }: UsedPermission): string =>
  JSON.stringify([principal, resourceType, resource, operation])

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
  backAtMs: one.backAtMs && other.backAtMs ? Math.min(one.backAtMs, other.backAtMs) : (one.backAtMs ?? other.backAtMs),
  refusal: one.refusal && other.refusal ? mergeRefusals(one.refusal, other.refusal) : (one.refusal ?? other.refusal),
})

/** A healthy client that drops its spare connections authenticates on the remaining one within this time. */
const signsInWithinMs = 2_000
/** A client that keeps failing makes this many attempts within `attemptsWithinMs`. */
const attemptsMin = 3
const attemptsWithinMs = 10_000

/**
 * Returns the abandoned TLS handshakes that count as rejections: no client from that address reached authentication at about that time, on
 * any broker. Node clients just close the connection when they distrust a certificate, whereas other clients send an alert. A later
 * authentication excuses isolated attempts, but not a series, because applications on one machine share their address.
 */
export function handshakeRefusals({ abandoned, clients, reached }: AccessActivity, nowMs: number): ClientAccess[] {
  const wasReached = (host: string, fromMs: number, untilMs: number) => {
    const hasAttempted = reached.some(it => (it.host ?? host) === host && it.lastMs >= fromMs && it.firstMs <= untilMs)
    const isInPeriod = (atMs: number | null) => atMs !== null && atMs >= fromMs && atMs <= untilMs
    return hasAttempted || clients.some(it => it.host === host && isInPeriod(it.lastSignInMs))
  }
  const unexplained = abandoned.filter(({ host, firstMs }) => {
    const mayStillAuthenticate = nowMs - firstMs < signsInWithinMs
    return !mayStillAuthenticate && !wasReached(host, firstMs - signsInWithinMs, firstMs + 2 * signsInWithinMs)
  })
  const countAttempts = ({ host, firstMs }: (typeof abandoned)[number]) => {
    const series = unexplained.filter(it => it.host === host && Math.abs(it.firstMs - firstMs) < attemptsWithinMs)
    return series.reduce((sum, it) => sum + it.count, 0)
  }
  return unexplained
    .filter(it => !wasReached(it.host, it.firstMs, nowMs) || countAttempts(it) >= attemptsMin)
    .map(({ host, ...counted }) => ({
      host,
      clientId: '',
      user: '',
      connections: 0,
      lastSignInMs: null,
      backAtMs: null,
      refusal: { step: 'sign-in', ...counted },
    }))
}
