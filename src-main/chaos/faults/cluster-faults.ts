// Injects faults into the local cluster. Most faults, such as an error for Produce requests, are applied by the brokers, which all get the
// list of active faults. Others are carried out here, and undone when they end: a killed broker is then restarted.
// The fields of a `Fault` give its kind, as in `{ broker: 2, kill: true }`. A "security fault" changes a certificate, a password or a
// permission. The `FaultList` decides when each fault ends, and counts its "hits", the requests or writes that it has affected.
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { type ActiveFault, countHits, delayByFault, takeHit } from '../../../broker-core/traffic/faults/active-fault.ts'
import { FaultList, type FaultStatus } from '../../../broker-core/traffic/faults/fault-list.ts'
import {
  delayMsOf,
  deniedPermission,
  type Fault,
  FaultRefused,
  isSecurityFault,
  kindOf,
} from '../../../broker-core/traffic/faults/fault.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import type { BrokerEvent, BrokerHandle, RunBroker } from '../../local-cluster/brokers/broker-runner.ts'
import { type ClusterShape, membersOf } from '../../local-cluster/cluster-shape.ts'
import type { InjectedFaults, FaultInjector, FaultTarget, RegistryFault } from '../../local-cluster/fault-injector.ts'
import { hasEnded } from '../../local-cluster/brokers/local-broker.ts'

// A broker that hangs or cannot start must not block `add` or `clear` forever.
const updateTimeoutMs = 10_000
const undoTimeoutMs = 30_000
const stopTimeoutMs = 3_500
/** A broker that cannot hand over its partitions within this time, for example without a quorum, is killed. */
const handOverTimeoutMs = 10_000

/** The broker id of log entries that concern no particular broker. */
const wholeClusterId = -1

/** The cluster's brokers (`all()`), and its `shape`: their ids and ports, and its security settings. */
type Members = ReturnType<FaultTarget['members']>
type Undo = () => Promise<void>

export const createFaultInjector = (target: FaultTarget): FaultInjector => new ClusterFaultInjector(target)

/** Sends the active faults to the local brokers, and carries out those that a broker cannot apply to itself, such as a kill. */
class ClusterFaultInjector implements FaultInjector {
  readonly faults: InjectedFaults
  readonly #list: FaultList
  readonly #env = nodeEnv()
  readonly #members: () => Members
  /** Applies and undoes security faults. */
  readonly #security: FaultTarget['security']
  readonly #runningBrokers = new Map<number, BrokerHandle>()
  /** Each promise resolves with the undo function once the fault has taken effect. */
  readonly #undoByFaultId = new Map<number, Promise<Undo | undefined>>()
  /** Aborted when the whole cluster stops, which keeps the undo functions from restarting anything. */
  #lifetime = new AbortController()
  /** Becomes true when a schema registry asks for its hook. */
  #hasRegistry = false
  /** The shared memory in which the brokers record client requests during a scenario. */
  #journal: SharedArrayBuffer | undefined

  constructor({ members, security, log, traffic }: FaultTarget) {
    this.#members = members
    this.#security = security
    this.#list = new FaultList({
      ...this.#env,
      // The counters of a fault are shared with the brokers' threads.
      memory: sizeBytes => new SharedArrayBuffer(sizeBytes),
      // For a fault that selects a client or a group, the list needs the current clients. `expire` discards the cached ones.
      activity() {
        traffic.expire()
        return traffic.activity('all')
      },
      // The list calls these when a fault is added, when it begins and when it ends.
      admit: (fault, otherFaults) => validateForCluster(fault, otherFaults, members(), this.#hasRegistry),
      begin: active => this.#begin(active),
      end: active => this.#end(active),
    })
    this.#list.watch(changedFault => log.add(wholeClusterId, toFaultEvent(changedFault)))
    // Callers get the list itself, extended by two methods.
    this.faults = Object.assign(this.#list, {
      forRegistry: () => this.#forRegistry(),
      keepJournal: (memory: SharedArrayBuffer | undefined) => {
        this.#journal = memory
        return this.#sendFaultsToAll()
      },
    })
  }

  /** Wraps the function that starts a broker, so that each broker is tracked and gets the active faults. */
  wrapRun(run: RunBroker): RunBroker {
    return (properties, ...callbacks) => {
      const brokerId = Number(properties.get('node.id'))
      const handle = run(properties, ...callbacks)
      // A restarted broker has a new handle, which the end of this one must not remove.
      const isCurrent = () => this.#runningBrokers.get(brokerId) === handle
      const stop: BrokerHandle['stop'] = (...stopArguments) => {
        const activeFaults = this.#list.active()
        if (isCurrent()) {
          this.#runningBrokers.delete(brokerId)
          // A pause or a slow disk would hold up the shutdown, so the broker loses those faults first.
          if (activeFaults.length > 0) void this.#sendFaults(brokerId, handle, activeFaults.filter(letsBrokerShutDown))
        }
        return handle.stop(...stopArguments)
      }
      this.#runningBrokers.set(brokerId, handle)
      void handle.ended.then(() => {
        if (isCurrent()) this.#runningBrokers.delete(brokerId)
      })
      this.#onBrokerStart(brokerId)
      return { ...handle, stop }
    }
  }

  /** Ends all faults without restarting brokers or moving coordinators back, because the whole cluster is stopping. */
  abandon(): void {
    this.#lifetime.abort()
    this.#lifetime = new AbortController()
    void this.#list.clear()
  }

  /** Returns the hook that the schema registry calls for each request. It delays the request, or returns the fault to respond with. */
  #forRegistry(): RegistryFault {
    this.#hasRegistry = true
    return async isClientGone => {
      for (const active of this.#list.active()) {
        const { registry } = active.fault
        // `takeHit` decides whether the fault affects this request, and counts it if so.
        if (registry === undefined || !takeHit(active)) continue
        if (registry !== 'slow') return registry
        await delayByFault(active, delayMsOf(active.fault), this.#env, isClientGone)
      }
      return undefined
    }
  }

  #onBrokerStart(brokerId: number): void {
    const activeFaults = this.#list.active()
    // Each update includes the ports of all brokers. The others do not know those of a new broker yet, so all of them are updated.
    if (activeFaults.length > 0 || this.#journal !== undefined) void this.#sendFaultsToAll()
    // A fault that has killed or stopped this broker is over now that the broker is running again.
    for (const { id, fault } of activeFaults) if (takesBrokerDown(fault) && fault.broker === brokerId) void this.#list.remove(id)
  }

  async #begin(active: ActiveFault): Promise<void> {
    const pendingUndo = this.#carryOut(active, this.#lifetime.signal)
    // If the fault fails to take effect, there is nothing to undo. The error reaches the caller through the last line.
    this.#undoByFaultId.set(
      active.id,
      pendingUndo.catch(() => undefined),
    )
    await Promise.all([pendingUndo, this.#sendFaultsToAll()])
  }

  async #end({ id, fault }: ActiveFault): Promise<void> {
    const pendingUndo = this.#undoByFaultId.get(id)
    this.#undoByFaultId.delete(id)
    await this.#sendFaultsToAll()
    if (isSecurityFault(fault)) await resultWithin(nodeTimers, updateTimeoutMs, this.#security.endFault(fault))
    const undoing = pendingUndo?.then(undo => undo?.())
    // `resultWithin` ignores errors. That is fine here, because a broker that fails to restart reports that itself.
    await resultWithin(nodeTimers, undoTimeoutMs, undoing)
  }

  /** Does what the brokers cannot do by themselves. Returns the function that undoes it, if one is needed. */
  async #carryOut(active: ActiveFault, signal: AbortSignal): Promise<Undo | undefined> {
    if (isSecurityFault(active.fault)) {
      const injection = this.#security.injectFault(active.fault)
      // A paused broker applies the fault only when it resumes, so the wait is limited. `resultWithin` swallows errors, so the injection
      // itself is in the race too, to make its error reach the caller.
      await Promise.race([injection, resultWithin(nodeTimers, updateTimeoutMs, injection)])
      // `#end` undoes a security fault.
      return undefined
    }
    const { coordinator: groupId, disk, kill, stop } = active.fault
    if (kill === true || stop === true || disk === 'full') return await this.#takeBrokerDown(active, signal)
    return groupId === undefined ? undefined : await this.#moveCoordinator(groupId, signal)
  }

  /** Kills or stops a broker, or lets it fail on a full disk. The returned function restarts it. */
  async #takeBrokerDown(active: ActiveFault, signal: AbortSignal): Promise<Undo | undefined> {
    const { broker: brokerId, kill, stop } = active.fault
    const listBrokers = () => this.#members().all()
    const broker = listBrokers().find(({ view }) => view.brokerId === brokerId)
    if (broker === undefined) return undefined
    const restart: Undo = async () => {
      const isStillInCluster = !signal.aborted && listBrokers().includes(broker)
      if (isStillInCluster && hasEnded(broker)) await broker.start()
    }
    if (kill === true) return await broker.kill().then(() => restart)
    if (stop === true) return await broker.stop(handOverTimeoutMs).then(() => restart)
    // What remains is a full disk, which the broker simulates itself. It needs a restart only if a write has failed.
    return async () => {
      const hasFailedWrite = countHits(active) !== 0
      if (!hasFailedWrite || broker.view.state === 'stopped') return
      await broker.stop(stopTimeoutMs)
      await restart()
    }
  }

  /** Makes another broker the group's coordinator. The returned function moves it back. */
  async #moveCoordinator(groupId: string, signal: AbortSignal): Promise<Undo> {
    const { moveCoordinator } = await import('./move-coordinator.ts')
    const originalBrokerId = await moveCoordinator(this.#members().shape, groupId, signal)
    return async () => {
      if (!signal.aborted) await moveCoordinator(this.#members().shape, groupId, signal, originalBrokerId)
    }
  }

  async #sendFaultsToAll(): Promise<void> {
    const faults = this.#list.active()
    await Promise.all([...this.#runningBrokers].map(([brokerId, handle]) => this.#sendFaults(brokerId, handle, faults)))
  }

  async #sendFaults(brokerId: number, handle: BrokerHandle, faults: readonly ActiveFault[]): Promise<void> {
    const ports = listPortsByBroker(this.#members().shape)
    await resultWithin(nodeTimers, updateTimeoutMs, handle.setFaults({ brokerId, faults, ports, journal: this.#journal }))
  }
}

/** Creates the log entry for a fault. `sentence` describes the fault to the user. */
export const toFaultEvent = ({ id, sentence, fault, hits, ended }: FaultStatus): BrokerEvent => ({
  level: 'info',
  event: 'host.fault',
  fields: {
    id,
    sentence,
    broker: fault.broker,
    hits: hits ?? undefined,
    hasEnded: ended !== null,
    // The timeline lists security faults together with failed authentication and authorization.
    isAccess: isSecurityFault(fault),
  },
})

const takesBrokerDown = ({ kill, stop }: Fault): boolean => (kill ?? stop) === true

const letsBrokerShutDown = ({ fault }: ActiveFault): boolean => fault.pause === undefined && fault.disk !== 'slow'

/** Returns each broker's client port, and its controller port and secured port if it has them. */
const listPortsByBroker = (shape: ClusterShape): Map<number, number[]> =>
  new Map(
    membersOf(shape).map(({ brokerId, port }) => [
      brokerId,
      [port, shape.controllerPorts[brokerId - 1], shape.security?.ports[brokerId]].filter(it => it !== undefined),
    ]),
  )

/** Throws FaultRefused unless the cluster supports this fault in addition to the active ones. */
function validateForCluster(fault: Fault, otherFaults: readonly Fault[], members: Members, hasRegistry: boolean): void {
  if (isSecurityFault(fault)) validateSecurityFault(fault, members.shape.security)
  validateBrokers(fault, members)
  if (kindOf(fault) === 'registry' && !hasRegistry) throw new FaultRefused('this cluster has no schema registry')
  rejectConflicts(fault, otherFaults)
}

function validateBrokers(fault: Fault, members: Members): void {
  const brokers = new Map(members.all().map(broker => [broker.view.brokerId, broker]))
  // A `cut` fault disconnects `fault.broker` from the listed brokers, or from all others.
  const disconnectedIds = fault.cut === 'all' ? [] : (fault.cut ?? [])
  const unknownBrokerId = [fault.broker ?? [], disconnectedIds].flat().find(id => !brokers.has(id))
  if (unknownBrokerId !== undefined)
    throw new FaultRefused(`the cluster has no broker ${unknownBrokerId}, only ${[...brokers.keys()].join(', ')}`)
  const kind = kindOf(fault)
  // A `follower` fault slows down replication.
  if (['cut', 'follower', 'coordinator'].includes(kind) && brokers.size === 1)
    throw new FaultRefused(`"${kind}" needs a cluster with several brokers`)
  const isRunning = fault.broker !== undefined && brokers.get(fault.broker)?.view.state === 'running'
  if (kind === 'kill' && !isRunning) throw new FaultRefused(`broker ${fault.broker} is not running, so it cannot be killed`)
  if (kind === 'stop' && !isRunning) throw new FaultRefused(`broker ${fault.broker} is not running, so it cannot be stopped`)
}

/** Rejects a second move of the same coordinator, and a second security fault: ending either fault would also undo the other. */
function rejectConflicts(fault: Fault, otherFaults: readonly Fault[]): void {
  if (kindOf(fault) === 'coordinator' && otherFaults.some(other => other.coordinator === fault.coordinator))
    throw new FaultRefused(`another fault has already moved the coordinator of ${fault.coordinator}: remove it first`)
  if (isSecurityFault(fault) && otherFaults.some(isSecurityFault))
    throw new FaultRefused('a security fault is already active: remove it first')
}

/** Throws FaultRefused unless a cluster with this security supports the fault. */
export function validateSecurityFault(fault: Fault, security: ClusterShape['security']): void {
  if (security === undefined)
    throw new FaultRefused('this cluster is not secured, so it has no certificate and no users: secure it first')
  if (fault.certificate !== undefined && security.listener.protocol !== 'SASL_SSL')
    throw new FaultRefused('the secured listener uses SASL_PLAINTEXT, so it has no certificate')
  const { principal } = deniedPermission(fault)
  // A `deny` fault takes a permission away. It must not affect the anonymous user, or Brokerbench's own user.
  const internalPrincipals = ['User:ANONYMOUS', `User:${security.own.name}`]
  if (fault.deny !== undefined && internalPrincipals.includes(principal))
    throw new FaultRefused(`the brokers themselves work as ${principal}: choose another user`)
}
