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
} from '../../../broker-core/traffic/faults/fault.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import type { BrokerEvent, RunBroker } from '../../local-cluster/brokers/broker-runner.ts'
import type { ClusterShape } from '../../local-cluster/cluster-shape.ts'
import type { InjectedFaults, FaultInjector, FaultTarget, RegistryFault } from '../../local-cluster/fault-injector.ts'
import { hasEnded } from '../../local-cluster/brokers/local-broker.ts'
import { assertClusterSupports } from './cluster-support.ts'
import { FaultSender } from './fault-sender.ts'

// A broker that hangs or cannot start must not block `add` or `clear` forever. So they wait with `resultWithin`, which gives up after a
// timeout and ignores errors.
const securityTimeoutMs = 10_000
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
  /** Sends the list of active faults to the running brokers. */
  readonly #sender: FaultSender
  /** Each promise resolves with the undo function once the fault has taken effect. */
  readonly #undoByFaultId = new Map<number, Promise<Undo | undefined>>()
  /** Aborted when the whole cluster stops, which keeps the undo functions from restarting anything. */
  #lifetime = new AbortController()
  /** Becomes true when a schema registry asks for its hook. */
  #hasRegistry = false

  constructor({ members, security, log, traffic }: FaultTarget) {
    this.#members = members
    this.#security = security
    this.#sender = new FaultSender({ listActiveFaults: () => this.#list.active(), getShape: () => members().shape })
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
      admit: (fault, otherFaults) => this.#validate(fault, otherFaults),
      begin: active => this.#begin(active),
      end: active => this.#end(active),
    })
    this.#list.watch(changedFault => log.add(wholeClusterId, toFaultEvent(changedFault)))
    // Callers get the list itself, extended by two methods.
    this.faults = Object.assign(this.#list, {
      forRegistry: () => this.#forRegistry(),
      keepJournal: (memory: SharedArrayBuffer | undefined) => this.#sender.keepJournal(memory),
    })
  }

  /** Wraps the function that starts a broker, so that each broker is tracked and gets the active faults. */
  wrapRun(run: RunBroker): RunBroker {
    return (properties, ...callbacks) => {
      const brokerId = Number(properties.get('node.id'))
      const handle = run(properties, ...callbacks)
      const trackedHandle = this.#sender.addBroker(brokerId, handle)
      this.#endOutagesOf(brokerId)
      return trackedHandle
    }
  }

  /** Ends all faults without restarting brokers or moving coordinators back, because the whole cluster is stopping. */
  endAllFaults(): void {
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

  /** A fault that has killed or stopped a broker is over as soon as that broker is running again. */
  #endOutagesOf(brokerId: number): void {
    for (const { id, fault } of this.#list.active())
      if (takesBrokerDown(fault) && fault.broker === brokerId) void this.#list.remove(id)
  }

  /** Throws FaultRefused unless the cluster supports this fault in addition to the active ones. */
  #validate(fault: Fault, otherFaults: readonly Fault[]): void {
    const members = this.#members()
    if (isSecurityFault(fault)) validateSecurityFault(fault, members.shape.security)
    assertClusterSupports(fault, { brokers: members.all(), hasRegistry: this.#hasRegistry, otherFaults })
  }

  async #begin(active: ActiveFault): Promise<void> {
    const pendingUndo = this.#carryOut(active, this.#lifetime.signal)
    // If the fault fails to take effect, there is nothing to undo, and this method rejects.
    const undoUnlessFailed = pendingUndo.catch(() => undefined)
    this.#undoByFaultId.set(active.id, undoUnlessFailed)
    await Promise.all([pendingUndo, this.#sender.sendToAll()])
  }

  async #end({ id, fault }: ActiveFault): Promise<void> {
    const pendingUndo = this.#undoByFaultId.get(id)
    this.#undoByFaultId.delete(id)
    await this.#sender.sendToAll()
    if (isSecurityFault(fault)) await resultWithin(nodeTimers, securityTimeoutMs, this.#security.endFault(fault))
    const undoing = pendingUndo?.then(undo => undo?.())
    // An error can be ignored here, because a broker that fails to restart reports that itself.
    await resultWithin(nodeTimers, undoTimeoutMs, undoing)
  }

  /** Does what the brokers cannot do by themselves. Returns the function that undoes it, if one is needed. */
  async #carryOut(active: ActiveFault, signal: AbortSignal): Promise<Undo | undefined> {
    if (isSecurityFault(active.fault)) {
      const injection = this.#security.injectFault(active.fault)
      // A paused broker applies the fault only when it resumes, so the wait is limited.
      const doneOrTimedOut = resultWithin(nodeTimers, securityTimeoutMs, injection)
      // `injection` is part of the race so that its error reaches the caller.
      await Promise.race([injection, doneOrTimedOut])
      // `#end` undoes a security fault.
      return undefined
    }
    const { coordinator: groupId, disk, kill, stop } = active.fault
    if (kill === true || stop === true || disk === 'full') return await this.#takeBrokerDown(active, signal)
    if (groupId !== undefined) return await this.#moveCoordinator(groupId, signal)
    // The brokers apply all other faults by themselves.
    return undefined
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
    if (kill === true) {
      await broker.kill()
      return restart
    }
    if (stop === true) {
      await broker.stop(handOverTimeoutMs)
      return restart
    }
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

/** Throws FaultRefused unless a cluster with this security supports the fault. */
function validateSecurityFault(fault: Fault, security: ClusterShape['security']): void {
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
