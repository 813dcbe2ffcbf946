// Starts a Kafka proxy in front of any cluster. Applications connect to the proxy, so that Brokerbench can observe their requests and
// inject faults. The proxy runs in a worker thread, and this file is the side that controls it.
// A "pin" holds the id of the cluster that the proxy must stay on, and its "mismatches": addresses where another cluster has answered.
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { nodeClock } from '../../../broker-core/kafka/env/node/clock.ts'
import { shareFallbackWarning } from '../../../broker-core/kafka/env/node/codecs/fallback-warning.ts'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import {
  type ClusterId,
  type ClusterPin,
  type Mismatch,
  type PinSnapshot,
  pinSnapshot,
} from '../../../broker-core/kafka/wire/cluster-pin.ts'
import type { ActiveFault } from '../../../broker-core/traffic/faults/active-fault.ts'
import { FaultList, type Faults } from '../../../broker-core/traffic/faults/fault-list.ts'
import type { ProxiedTopic } from '../../../broker-core/traffic/proxy/known-topics.ts'
import { validateProxyFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import type { ProxyAddress } from '../../../broker-core/traffic/proxy/proxy.ts'
import type { Scope } from '../../../broker-core/traffic/tally.ts'
import { messageOf } from '../../base/process/process-end.ts'
import type { DiagnosisScope, Finding } from '../../contract/views/findings.ts'
import { summarizeScope, doctorFindings } from '../../diagnosis/clients/diagnose-clients.ts'
import { raiseHeapFloor } from '../../base/process/heap-floor.ts'
import { BrokersTraffic, type HostTraffic } from '../../local-cluster/host-traffic.ts'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import type { TrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import { type RpcClient, rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import type { Environment } from '../../base/process/child-processes.ts'
import { getShellVariables } from '../../base/process/user-environment.ts'
import type { ClientSecurity } from '../../connections/authentication/credentials.ts'
import type { ClientTunnel } from '../../connections/tunnels/client-tunnel.ts'

/** The cluster behind a proxy, and how to reach it. Plain data, because it is sent to the proxy's thread. */
export interface ProxyTarget {
  readonly bootstrap: readonly Endpoint[]
  /** With credentials, the proxy authenticates on behalf of its clients. Otherwise it forwards their own SASL exchange. */
  readonly security: ClientSecurity
  /** The caller owns the tunnel and keeps it open. */
  readonly route?: ClientTunnel | undefined
  readonly isReadOnly: boolean
  /** The bootstrap port. Brokers get the next free ports. With 0, all ports are chosen by the system. */
  readonly port: number
}

export interface RunningProxy {
  /** Loopback addresses. The first has node id -1 and leads to any broker. The others lead to one broker each, including new ones. */
  addresses(): readonly ProxyAddress[]
  /** The requests that the proxy has observed, with the same interface as for the local cluster. Each port counts as one broker. */
  readonly traffic: HostTraffic
  /** Accepts only faults that affect nothing but the proxy's own clients. */
  readonly faults: Faults
  /** Diagnoses the proxy's clients, as `brokerbench doctor` does. */
  findings(scope: Scope): Promise<Finding[]>
  /** Summarizes the activity that the diagnosis is based on. */
  coverage(): Promise<DiagnosisScope>
  /** Resolves when the setting applies to all further requests, including those on open connections. */
  setReadOnly(isReadOnly: boolean): Promise<void>
  /** Sends the pin's current state to the proxy's thread. If the cluster id has changed, the clients reconnect. */
  followPin(): Promise<void>
  /** Resolves when the proxy has stopped: with the reason if it failed, and with undefined after `close`. */
  readonly ended: Promise<string | undefined>
  /** Clears the faults, and closes all ports and connections. Safe to call again. */
  close(): Promise<void>
}

/** The proxy's host is the code that starts it, such as the app or the CLI. */
interface ProxyHost {
  /** The build folder that contains the thread's entry point. */
  readonly mainFolder: string
  /** The cluster that the proxy has to stay on. */
  readonly pin: ClusterPin
  /** Shows a warning to the user, for example about an unreachable broker. */
  notice(sentence: string): void
  /** Called whenever new ports have been opened. */
  listening?(addresses: readonly ProxyAddress[]): void
}

/** The methods of a proxy's thread, implemented in `proxy-thread.ts`. */
export interface ProxyThreadMethods {
  start(target: ProxyTarget, pin: PinSnapshot): Promise<void>
  movePin(pin: PinSnapshot): void
  queryTraffic(nodeId: number, query: TrafficQuery): unknown
  topics(): ReadonlyMap<string, ProxiedTopic>
  setFaults(activeFaults: readonly ActiveFault[]): void
  setReadOnly(isReadOnly: boolean): void
}

/** What a proxy's thread calls on its host. */
export interface ProxyHostMethods {
  notice(sentence: string): void
  listening(addresses: readonly ProxyAddress[]): void
  learnClusterId(clusterId: ClusterId): void
  addMismatch(mismatch: Mismatch): void
  getShellVariables(): Promise<Environment>
}

/** Starts a proxy in its own thread. On failure it cleans up, and rejects with a message for the user. */
export async function startProxy(target: ProxyTarget, host: ProxyHost): Promise<RunningProxy> {
  const proxy = new ProxyThread(host)
  await proxy.start(target)
  return proxy
}

class ProxyThread implements RunningProxy {
  readonly traffic = new BrokersTraffic(Date.now)
  readonly faults: Faults
  readonly ended: Promise<string | undefined>
  readonly #host: ProxyHost
  readonly #worker: Worker
  /** Calls the methods of the proxy's thread. */
  readonly #rpc: RpcClient<ProxyThreadMethods>
  #addresses: readonly ProxyAddress[] = []

  constructor(host: ProxyHost) {
    this.#host = host
    // The new thread starts with a larger heap, and so collects garbage less often.
    raiseHeapFloor()
    // If native codecs are missing, the new thread must not warn about that again.
    shareFallbackWarning()
    this.#worker = new Worker(join(host.mainFolder, 'proxy-thread.js'), { name: 'proxy' })
    const exited = awaitExit(this.#worker)
    // When the thread exits, pending calls are rejected with this reason.
    const exitReason = exited.then(failure => failure ?? 'the proxy has ended')
    this.#rpc = rpcClient(this.#worker, exitReason)
    serveRpc<ProxyHostMethods>(this.#worker, {
      notice: sentence => host.notice(sentence),
      listening: addresses => this.#onListening(addresses),
      addMismatch: mismatch => host.pin.mismatches?.add(mismatch),
      learnClusterId: clusterId => this.#onClusterId(clusterId),
      getShellVariables: async () => (await getShellVariables()) ?? {},
    })
    this.faults = this.#createFaultList()
    this.ended = exited.finally(() => this.faults.clear())
  }

  async start(target: ProxyTarget): Promise<void> {
    try {
      await this.#rpc.call('start', target, pinSnapshot(this.#host.pin))
    } catch (error) {
      await this.close()
      throw error
    }
  }

  addresses(): readonly ProxyAddress[] {
    return this.#addresses
  }

  async findings(scope: Scope): Promise<Finding[]> {
    // `expire` clears the cached activity, so that a full report is up to date.
    if (scope === 'all') this.traffic.expire()
    const [activity, recentActivity] = await Promise.all([this.traffic.activity('all'), this.traffic.activity('recent')])
    const topics = await this.#rpc.call('topics')
    // Other clients may connect to the cluster directly.
    return doctorFindings(activity, topics, { seesAllClients: false, recentActivity, scope })
  }

  async coverage(): Promise<DiagnosisScope> {
    return summarizeScope(await this.traffic.activity('all'))
  }

  setReadOnly(isReadOnly: boolean): Promise<void> {
    return this.#rpc.call('setReadOnly', isReadOnly)
  }

  followPin(): Promise<void> {
    return this.#rpc.call('movePin', pinSnapshot(this.#host.pin))
  }

  async close(): Promise<void> {
    await Promise.all([this.#worker.terminate(), this.ended])
  }

  /**
   * The thread has learned the cluster's id. The pin keeps the first id that any of Brokerbench's own connections has seen. If that is
   * another id, the thread is told to expect it instead.
   */
  #onClusterId(clusterId: ClusterId): void {
    const pinnedId = this.#host.pin.learn(clusterId)
    if (pinnedId !== clusterId) this.followPin().catch(() => undefined)
  }

  /** Registers each port as a broker in `traffic`, which queries the thread for the requests that the port has seen. */
  #onListening(addresses: readonly ProxyAddress[]): void {
    this.#addresses = addresses
    for (const { nodeId } of addresses)
      this.traffic.add(nodeId, {
        queryTraffic: query => this.#rpc.call('queryTraffic', nodeId, query),
        recordsInFlight: () => Promise.reject(new Error('a proxy cannot see the records in flight')),
      })
    this.#host.listening?.(addresses)
  }

  #createFaultList(): Faults {
    return new FaultList({
      clock: nodeClock,
      timers: nodeTimers,
      // The counters of a fault are shared with the proxy's thread.
      memory: sizeBytes => new SharedArrayBuffer(sizeBytes),
      // For a fault that selects a client or a group, the list needs the current clients.
      activity: () => {
        this.traffic.expire()
        return this.traffic.activity('all')
      },
      admit: fault => validateProxyFault(fault, this.#addresses),
      // Whenever a fault begins or ends, the thread gets the full list of active faults.
      begin: (_, activeFaults) => this.#rpc.call('setFaults', activeFaults),
      end: (_, activeFaults) => this.#rpc.call('setFaults', activeFaults).catch(() => undefined),
    })
  }
}

/** Resolves when the thread has exited, with the message of its uncaught error if it had one. */
function awaitExit(worker: Worker): Promise<string | undefined> {
  let failure: string | undefined
  worker.on('error', error => (failure ??= messageOf(error)))
  return new Promise(resolve => worker.once('exit', () => resolve(failure)))
}
