// Starts and stops local proxies in front of remote clusters. An application connects to the proxy instead of the cluster, so that the app
// can observe its requests and inject faults. A `connection` is the id of a cluster that the user has configured.
import { join } from 'node:path'
import { z } from 'zod'
import { endpointText } from '../../../broker-core/kafka/env/address-mapping.ts'
import { refused, hasReason } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { watched } from '../../base/scheduling/watch.ts'
import type { ProxyView } from '../../contract/views/proxy.ts'
import type { Connections } from '../../connections/connections.ts'
import { readJsonFile, writeJsonFile } from '../../settings/json-file.ts'
import type { RunningProxy } from './start-proxy.ts'

interface ProxyDependencies {
  readonly connections: Pick<Connections, 'get' | 'list'>
  /** Port 0 means any free port. */
  start(connection: string, port: number): Promise<RunningProxy>
  readonly dataDirectory: string
  reportProblem(problem: string): void
  /** Called when a running proxy ends with an error. */
  failed(connection: string, reason: string): void
}

/** Each proxy has its own thread. */
const proxiesMax = 16
const anyFreePort = 0

/** The proxies started from the UI, at most one for each connection. */
export class ConnectionProxies {
  /** The running proxies, as an observable value for the UI. */
  readonly views = watched<readonly ProxyView[]>([])
  readonly #dependencies: ProxyDependencies
  readonly #lastPorts: ReturnType<typeof openPortStore>
  /** All proxies by connection, including those that are still starting. */
  readonly #requested = new Map<string, Promise<RunningProxy>>()
  readonly #running = new Map<string, RunningProxy>()
  readonly #closed = new AbortController()

  constructor(dependencies: ProxyDependencies) {
    this.#dependencies = dependencies
    this.#lastPorts = openPortStore(dependencies)
    void this.#watchReadOnlyChanges()
  }

  of(connection: string): RunningProxy | undefined {
    return this.#running.get(connection)
  }

  async start(connection: string): Promise<ProxyView> {
    const starting = this.#requested.get(connection) ?? this.#launch(connection)
    const proxy = await starting.catch((error: unknown) => {
      if (this.#requested.get(connection) === starting) this.#requested.delete(connection)
      throw refused(`The proxy has not started: ${messageOf(error)}`)
    })
    // `stop` may have been called during the wait, and a concurrent `start` may have registered the same proxy already.
    if (this.#requested.get(connection) !== starting) throw refused('The proxy was stopped while it started.')
    if (this.#running.get(connection) !== proxy) this.#registerRunning(connection, proxy)
    return toProxyView(connection, proxy)
  }

  async stop(connection: string): Promise<void> {
    const starting = this.#requested.get(connection)
    this.#requested.delete(connection)
    if (this.#running.delete(connection)) this.#publishViews()
    const proxy = await starting?.catch(() => undefined)
    await proxy?.close()
  }

  /** A connection is pinned to one cluster id. When the user accepts another cluster at its address, this switches its proxy over too. */
  async followPin(connection: string): Promise<void> {
    await this.#requested
      .get(connection)
      ?.then(proxy => proxy.followPin())
      .catch(() => undefined)
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await Promise.all([...this.#requested.keys()].map(connection => this.stop(connection)))
  }

  #launch(connection: string): Promise<RunningProxy> {
    const { connections } = this.#dependencies
    if (connections.get(connection).kind !== 'foreign') throw refused('Only a connection to another cluster can have a proxy.')
    if (this.#closed.signal.aborted) throw refused('Brokerbench is quitting.')
    if (this.#requested.size >= proxiesMax) throw refused(`${proxiesMax} proxies run already, which is the limit.`, 'Stop one.')
    // The previous port is preferred. If it is in use by now, any free port will do.
    const port = this.#lastPorts.read(connection) ?? anyFreePort
    const starting = this.#dependencies.start(connection, port).catch((error: unknown) => {
      if (!hasReason(error, 'PORT_UNAVAILABLE')) throw error
      return this.#dependencies.start(connection, anyFreePort)
    })
    this.#requested.set(connection, starting)
    return starting
  }

  #registerRunning(connection: string, proxy: RunningProxy): void {
    this.#running.set(connection, proxy)
    // The connection may have become read-only during the start.
    this.#updateReadOnly()
    this.#publishViews()
    void proxy.ended.then(async failure => {
      if (failure !== undefined) this.#dependencies.failed(connection, failure)
      if (this.#running.get(connection) === proxy) await this.stop(connection)
    })
    this.#lastPorts.write(connection, proxy.addresses()[0]?.port ?? 0)
  }

  #publishViews(): void {
    this.views.set([...this.#running].map(([connection, proxy]) => toProxyView(connection, proxy)))
  }

  async #watchReadOnlyChanges(): Promise<void> {
    // The loop runs each time the list of connections changes.
    for await (const _ of this.#dependencies.connections.list.read(this.#closed.signal)) this.#updateReadOnly()
  }

  #updateReadOnly(): void {
    for (const [connection, proxy] of this.#running) {
      const view = this.#dependencies.connections.list.value.find(it => it.id === connection)
      proxy.setReadOnly(view?.readOnly ?? true).catch(() => undefined)
    }
  }
}

const toProxyView = (connection: string, proxy: RunningProxy): ProxyView => ({
  connection,
  bootstrap: proxy.addresses().slice(0, 1).map(endpointText).join(),
})

const portsFile = z.record(z.string().max(64), z.number().int().min(0).max(65_535))

/** Remembers the port of each connection's proxy, so that its clients can keep their bootstrap address. */
function openPortStore({ dataDirectory, connections, reportProblem }: ProxyDependencies) {
  const path = join(dataDirectory, 'proxy-ports.json')
  const readPorts = () => readJsonFile(path, portsFile, {}, reportProblem)
  return {
    read: (id: string): number | undefined => readPorts()[id],
    write(id: string, port: number): void {
      // The ports of deleted connections are dropped.
      const kept = Object.entries(readPorts()).filter(([storedId]) => connections.list.value.some(it => it.id === storedId))
      try {
        writeJsonFile(path, { ...Object.fromEntries(kept), [id]: port })
      } catch {
        reportProblem(`${path} cannot be written, so the proxy may have another port next time`)
      }
    },
  }
}
