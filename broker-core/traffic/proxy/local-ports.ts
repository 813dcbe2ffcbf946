import { type Endpoint, type Listener, type Network, NetworkError, type Socket } from '../../kafka/env/network.ts'
import { bootstrapNodeId, proxiedBrokersMax } from './upstream.ts'

const loopback = '127.0.0.1'
const portChosenBySystem = 0
/** After this many consecutive ports were in use, the system chooses one. */
const portsTriedMax = 100

interface PortOptions {
  readonly network: Network
  /** The bootstrap port. Brokers get the next free ports. With 0, all ports are chosen by the system. */
  readonly port: number
  /** Local ports that belong to the cluster. If the proxy took the port of a broker that is down, it would connect to itself. */
  taken(): readonly (number | undefined)[]
  /** Called for each client that connects to the port of a node. */
  accepted(socket: Socket, nodeId: number): void
  /** Called each time `open` has finished. */
  opened(): void
}

/** The proxy's loopback listeners: one for bootstrapping, and one for each node id. They stay open until the proxy stops. */
export class LocalPorts {
  readonly #options: PortOptions
  readonly #listeners = new Map<number, Listener>()
  /** Ports are opened one after the other, so that the same cluster gets the same ports at each start. */
  #opening: Promise<unknown> = Promise.resolve()
  #lastPort: number
  #isClosed = false

  constructor(options: PortOptions) {
    this.#options = options
    this.#lastPort = options.port
  }

  has(nodeId: number): boolean {
    return this.#listeners.has(nodeId)
  }

  /** The broker must already have a port. */
  readonly addressOf = (nodeId: number): Endpoint => ({ host: loopback, port: (this.#listeners.get(nodeId) as Listener).port })

  /** The bootstrap address comes first. */
  all(): (Endpoint & { readonly nodeId: number })[] {
    return [...this.#listeners.keys()].map(nodeId => ({ nodeId, ...this.addressOf(nodeId) }))
  }

  /** Resolves when each of these nodes has a port. */
  async open(nodeIds: readonly number[]): Promise<void> {
    const opened = this.#opening.then(async () => {
      for (const nodeId of nodeIds.toSorted((one, other) => one - other))
        if (!this.has(nodeId)) this.#listeners.set(nodeId, await this.#listenFor(nodeId))
      this.#options.opened()
    })
    this.#opening = opened.catch(() => undefined)
    await opened
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#opening
    await Promise.all([...this.#listeners.values()].map(listener => listener.close()))
  }

  async #listenFor(nodeId: number): Promise<Listener> {
    const { network, port: firstPort } = this.#options
    if (this.#isClosed) throw new Error('the proxy has ended')
    if (this.#listeners.size > proxiedBrokersMax) throw new Error(`the cluster has named more than ${proxiedBrokersMax} brokers`)
    const listen = (port: number) => network.listen({ host: loopback, port }, socket => this.#options.accepted(socket, nodeId))
    if (nodeId === bootstrapNodeId || firstPort === portChosenBySystem) return await listen(firstPort)
    for (let tried = 0; tried < portsTriedMax && this.#lastPort < 65_535; tried += 1) {
      const port = ++this.#lastPort
      if (this.#options.taken().includes(port)) continue
      // A network error usually means that the port is in use, so the next one is tried.
      const listener = await listen(port).catch((error: unknown) => {
        if (!(error instanceof NetworkError)) throw error
      })
      if (listener !== undefined) return listener
    }
    return await listen(portChosenBySystem)
  }
}
