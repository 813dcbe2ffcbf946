// A proxy between local clients and a remote cluster (the `upstream`). It opens one local port for bootstrapping, and one for each broker.
// Each client connection is a `Session`, which forwards the requests and records them as `Traffic`.
// A broker may itself advertise a local address, such as localhost:9093. If the proxy listened on that port, it would connect to itself
// in an endless loop. So it skips such ports, and `OwnPorts` detects the addresses that still lead back to the proxy.
import { setNewest } from '../../kafka/base/newest-entries.ts'
import { endpointText } from '../../kafka/env/address-mapping.ts'
import { type Endpoint, NetworkError, type Socket } from '../../kafka/env/network.ts'
import type { ActiveFault } from '../faults/active-fault.ts'
import { RequestFaults } from '../faults/request-faults.ts'
import { Traffic, type TrafficQueries } from '../traffic.ts'
import type { BrokerAddress } from './addresses.ts'
import { responseBytesMax } from './broker-link.ts'
import { FrameBudget } from './frame-budget.ts'
import { type ProxiedTopic, KnownTopics } from './known-topics.ts'
import { LocalPorts } from './local-ports.ts'
import { OwnAddress, OwnPorts } from './own-ports.ts'
import { Session, type SessionParts } from './session.ts'
import { bootstrapNodeId, type ProxyEnv, Upstream, type UpstreamOptions } from './upstream.ts'

export interface ProxyOptions extends UpstreamOptions {
  /** The bootstrap port, which leads to any broker. Brokers get the next free ports. With 0, all ports are chosen by the system. */
  readonly port: number
  /** Called for every request. */
  isReadOnly(): boolean
  /** Shows a warning to the user. The same warning is repeated at most once a minute. */
  notice(sentence: string): void
  /** Called after new ports were opened, before they are advertised to any client. */
  listening?(addresses: readonly ProxyAddress[]): void
  /** Returns the address that is really dialled after address mappings, or undefined if a tunnel is used. Default: the address itself. */
  dialled?(endpoint: Endpoint): Endpoint | undefined
  /** The memory limit for large frames, per direction. */
  readonly budgetBytes?: number
}

/** The bootstrap port has the node id -1. */
export type ProxyAddress = Endpoint & { readonly nodeId: number }

/** Connections beyond this number are closed immediately. */
const connectionsMax = 10_000
const noticeEveryMs = 60_000
const noticesMax = 200

/** Forwards local ports to the brokers of another cluster, and observes the clients that use them. */
export class KafkaProxy {
  readonly #options: ProxyOptions
  /** What all sessions share. */
  readonly #parts: SessionParts
  readonly #sessions = new Set<Session>()
  /** The recorded client activity, by the node id of the port. */
  readonly #traffic = new Map<number, Traffic>()
  readonly #lastNoticeMs = new Map<string, number>()
  readonly #startedMs: number
  #lastConnectionId = 0

  constructor(options: ProxyOptions, env: ProxyEnv) {
    const { budgetBytes = responseBytesMax, port } = options
    // The callbacks in this constructor are only called later, when `#parts` has been set.
    const ownPorts = new OwnPorts({
      ports: () => this.addresses().map(it => it.port),
      dialled: endpoint => (options.dialled === undefined ? endpoint : options.dialled(endpoint)),
    })
    const upstream = new Upstream(options, new FrameBudget(budgetBytes, env.timers), ownPorts, env)
    // The proxy must not listen on a local port that belongs to the cluster, even while that broker is down.
    const listClusterPorts = () => upstream.addresses().map(it => ownPorts.localPortOf(it))
    const onAccepted = (socket: Socket, nodeId: number) => this.#startSession(socket, nodeId)
    const onOpened = () => options.listening?.(this.addresses())
    this.#options = options
    this.#startedMs = env.clock.nowMs()
    this.#parts = {
      env,
      upstream,
      ownPorts,
      ports: new LocalPorts({ network: env.network, port, taken: listClusterPorts, accepted: onAccepted, opened: onOpened }),
      topics: new KnownTopics(upstream, env.clock),
      faults: new RequestFaults(env),
      requestBudget: new FrameBudget(budgetBytes, env.timers),
      // With its own credentials, the proxy authenticates to the brokers on behalf of its clients.
      signsIn: options.sasl !== undefined,
      isReadOnly: () => options.isReadOnly(),
      notice: sentence => this.#notice(sentence),
      ended: session => void this.#sessions.delete(session),
    }
  }

  /**
   * Resolves when the ports are open. Rejects if the cluster is unreachable, rejects the credentials or has an unexpected id, or if the
   * bootstrap port is in use or is one of the cluster's own addresses.
   */
  async start(): Promise<void> {
    const { upstream, ports, ownPorts } = this.#parts
    const discoveredBrokers = await upstream.discover().catch((error: unknown) => {
      throw this.#explainDiscoveryError(error)
    })
    // The brokers are unknown if the cluster requires credentials that the proxy does not have. Only the bootstrap port is opened then.
    if (discoveredBrokers === undefined) this.#notice('the cluster asks for a sign-in, so each client must sign in itself')
    const brokers = discoveredBrokers ?? []
    upstream.learn(brokers)
    await ports.open([bootstrapNodeId, ...brokers.map(it => it.nodeId)])
    // `refuse` throws only if the cluster's address is now a port of the proxy.
    for (const endpoint of upstream.addresses()) ownPorts.refuse(endpoint)
    for (const broker of brokers) void this.#warnIfUnreachable(broker)
  }

  /**
   * If a bootstrap address of the cluster is the very port that the proxy is about to open, a network error would hide that mistake.
   * Returns an error that names it in this case, and otherwise the original error.
   */
  #explainDiscoveryError(error: unknown): unknown {
    const { bootstrap, port: proxyPort } = this.#options
    const addressOfProxy = bootstrap.find(it => this.#parts.ownPorts.localPortOf(it) === proxyPort)
    return addressOfProxy !== undefined && error instanceof NetworkError ? new OwnAddress(addressOfProxy) : error
  }

  /** The first address leads to any broker. The list grows as brokers are discovered. */
  addresses(): ProxyAddress[] {
    return this.#parts.ports.all()
  }

  /** Returns the traffic on the port of this node. */
  traffic(nodeId: number): TrafficQueries {
    return this.#getOrCreateTraffic(nodeId)
  }

  /** Returns the topics that clients have requested metadata for. */
  topics(): ReadonlyMap<string, ProxiedTopic> {
    return this.#parts.topics.shapes
  }

  /** Replaces the active faults. */
  setFaults(faults: readonly ActiveFault[]): void {
    this.#parts.faults.set(faults)
  }

  /**
   * A connection is *pinned* to the id of its cluster. Call this when the user has accepted another id. All clients are disconnected, so
   * that none stays on the old cluster.
   */
  pinMoved(): void {
    this.#parts.upstream.forget()
    this.#lastNoticeMs.clear()
    for (const session of this.#sessions) session.close()
  }

  async close(): Promise<void> {
    await this.#parts.ports.close()
    for (const session of this.#sessions) session.close()
  }

  #startSession(socket: Socket, nodeId: number): void {
    if (this.#sessions.size >= connectionsMax) {
      this.#notice(`closed a connection: ${connectionsMax} are open already`)
      return socket.destroy()
    }
    const connection = { socket, nodeId, connectionId: ++this.#lastConnectionId, traffic: this.#getOrCreateTraffic(nodeId) }
    this.#sessions.add(new Session(connection, this.#parts))
  }

  #getOrCreateTraffic(nodeId: number): Traffic {
    const { env, topics } = this.#parts
    // Every peer of the proxy is a client, and never a node of the cluster.
    // `sinceMs` says from when the recording is complete. That is the proxy's start even for a port that is first used later.
    const traffic =
      this.#traffic.get(nodeId) ??
      new Traffic({ ...env, sinceMs: this.#startedMs, topicNames: topics.nameOf, isNode: () => false })
    this.#traffic.set(nodeId, traffic)
    return traffic
  }

  async #warnIfUnreachable(broker: BrokerAddress): Promise<void> {
    const advertised = endpointText(broker)
    await this.#parts.upstream.check(broker).catch((error: Error) => {
      if (error.cause instanceof OwnAddress) return this.#notice(`cannot reach broker ${broker.nodeId}: ${error.message}`)
      const remedy = `If it is reached at another address, map it: ${advertised}=HOST:PORT`
      this.#notice(`cannot reach broker ${broker.nodeId}, which advertises ${advertised} (${error.message}). ${remedy}`)
    })
  }

  #notice(sentence: string): void {
    const nowMs = this.#parts.env.clock.monotonicMs()
    if (nowMs - (this.#lastNoticeMs.get(sentence) ?? Number.NEGATIVE_INFINITY) < noticeEveryMs) return
    setNewest(this.#lastNoticeMs, sentence, nowMs, noticesMax)
    this.#options.notice(sentence)
  }
}
