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
import { anyBroker, type ProxyEnv, Upstream, type UpstreamOptions } from './upstream.ts'

export interface ProxyOptions extends UpstreamOptions {
  /** The bootstrap port, which leads to any broker. Brokers get the next free ports. With 0, all ports are chosen by the system. */
  readonly port: number
  /** Called for every request. */
  isReadOnly(): boolean
  /** Shows a warning to the user. The same warning is repeated at most once a minute. */
  notice(sentence: string): void
  /** Called after new ports were opened, before they are advertised to any client. */
  listening?(addresses: readonly ProxyAddress[]): void
  /** Returns where the network connects to for this address; undefined through a tunnel. Default: the address itself. */
  dialled?(endpoint: Endpoint): Endpoint | undefined
  /** The memory limit for large frames, per direction. */
  readonly budgetBytes?: number
}

/** The bootstrap port has the node id -1. */
export type ProxyAddress = Endpoint & { readonly nodeId: number }

/** Further connections are closed immediately. */
const connectionsMax = 10_000
const noticeEveryMs = 60_000
const noticesMax = 200

/** Forwards local ports to the brokers of another cluster, and observes the clients that use them. */
export class KafkaProxy {
  readonly #options: ProxyOptions
  readonly #parts: SessionParts
  readonly #sessions = new Set<Session>()
  /** One for each port, just as each broker of the local cluster has its own. */
  readonly #traffic = new Map<number, Traffic>()
  readonly #noticedMs = new Map<string, number>()
  readonly #startedMs: number
  #lastConnectionId = 0

  constructor(options: ProxyOptions, env: ProxyEnv) {
    const { budgetBytes = responseBytesMax, port } = options
    const ownPorts = new OwnPorts({
      ports: () => this.addresses().map(it => it.port),
      dialled: endpoint => (options.dialled === undefined ? endpoint : options.dialled(endpoint)),
    })
    const upstream = new Upstream(options, new FrameBudget(budgetBytes, env.timers), ownPorts, env)
    const taken = () => upstream.addresses().map(it => ownPorts.localPortOf(it))
    const accepted = (socket: Socket, nodeId: number) => this.#accepted(socket, nodeId)
    const opened = () => options.listening?.(this.addresses())
    this.#options = options
    this.#startedMs = env.clock.nowMs()
    this.#parts = {
      env,
      upstream,
      ownPorts,
      ports: new LocalPorts({ network: env.network, port, taken, accepted, opened }),
      topics: new KnownTopics(upstream, env.clock),
      faults: new RequestFaults(env),
      requestBudget: new FrameBudget(budgetBytes, env.timers),
      signsIn: options.sasl !== undefined,
      isReadOnly: () => options.isReadOnly(),
      notice: sentence => this.#notice(sentence),
      ended: session => void this.#sessions.delete(session),
    }
  }

  /**
   * Resolves when the ports are open. Rejects if the cluster is unreachable, rejects the credentials or is not the pinned one, or if the
   * bootstrap port is in use or is one of the cluster's own addresses.
   */
  async start(): Promise<void> {
    const { upstream, ports, ownPorts } = this.#parts
    const brokers = await upstream.discover().catch((error: unknown) => {
      const own = this.#options.bootstrap.find(it => ownPorts.localPortOf(it) === this.#options.port)
      throw own !== undefined && error instanceof NetworkError ? new OwnAddress(own) : error
    })
    if (brokers === undefined) this.#notice('the cluster asks for a sign-in, so each client must sign in itself')
    upstream.learn(brokers ?? [])
    await ports.open([anyBroker, ...(brokers ?? []).map(it => it.nodeId)])
    for (const endpoint of upstream.addresses()) ownPorts.refuse(endpoint)
    for (const broker of brokers ?? []) void this.#warnUnlessReached(broker)
  }

  /** The first address leads to any broker. The list grows as brokers are discovered. */
  addresses(): ProxyAddress[] {
    return this.#parts.ports.all()
  }

  /** Returns the traffic on the port of this node. */
  traffic(nodeId: number): TrafficQueries {
    return this.#trafficOf(nodeId)
  }

  /** Returns the topics that clients have requested metadata for. */
  topics(): ReadonlyMap<string, ProxiedTopic> {
    return this.#parts.topics.shapes
  }

  /** Replaces the active faults. */
  setFaults(all: readonly ActiveFault[]): void {
    this.#parts.faults.set(all)
  }

  /** Call this when the pin has moved to another cluster. Clients reconnect, so that none is left on the old one. */
  pinMoved(): void {
    this.#parts.upstream.forget()
    this.#noticedMs.clear()
    for (const session of this.#sessions) session.close()
  }

  async close(): Promise<void> {
    await this.#parts.ports.close()
    for (const session of this.#sessions) session.close()
  }

  #accepted(socket: Socket, nodeId: number): void {
    if (this.#sessions.size >= connectionsMax) {
      this.#notice(`closed a connection: ${connectionsMax} are open already`)
      return socket.destroy()
    }
    const arrival = { socket, nodeId, connectionId: ++this.#lastConnectionId, traffic: this.#trafficOf(nodeId) }
    this.#sessions.add(new Session(arrival, this.#parts))
  }

  #trafficOf(nodeId: number): Traffic {
    const { env, topics } = this.#parts
    // A port that is first used later has missed nothing, so its record is complete since the proxy started.
    const traffic =
      this.#traffic.get(nodeId) ??
      new Traffic({ ...env, sinceMs: this.#startedMs, topicNames: topics.nameOf, isNode: () => false })
    this.#traffic.set(nodeId, traffic)
    return traffic
  }

  async #warnUnlessReached(broker: BrokerAddress): Promise<void> {
    const advertised = endpointText(broker)
    await this.#parts.upstream.check(broker).catch((error: Error) => {
      if (error.cause instanceof OwnAddress) return this.#notice(`cannot reach broker ${broker.nodeId}: ${error.message}`)
      const remedy = `If it is reached at another address, map it: ${advertised}=HOST:PORT`
      this.#notice(`cannot reach broker ${broker.nodeId}, which advertises ${advertised} (${error.message}). ${remedy}`)
    })
  }

  #notice(sentence: string): void {
    const nowMs = this.#parts.env.clock.monotonicMs()
    if (nowMs - (this.#noticedMs.get(sentence) ?? Number.NEGATIVE_INFINITY) < noticeEveryMs) return
    setNewest(this.#noticedMs, sentence, nowMs, noticesMax)
    this.#options.notice(sentence)
  }
}
