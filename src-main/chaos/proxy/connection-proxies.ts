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

interface ProxyParts {
  readonly connections: Pick<Connections, 'get' | 'list'>
  /** Port 0 means any free port. */
  start(connection: string, port: number): Promise<RunningProxy>
  readonly dataDirectory: string
  reportProblem(problem: string): void
  failed(connection: string, reason: string): void
}

/** Each proxy has its own thread. */
const proxiesMax = 16

/** The proxies started from the UI, at most one for each connection. */
export class ConnectionProxies {
  readonly views = watched<readonly ProxyView[]>([])
  readonly #parts: ProxyParts
  readonly #lastPorts: ReturnType<typeof openPortStore>
  /** Includes the proxies that are still starting. */
  readonly #requested = new Map<string, Promise<RunningProxy>>()
  readonly #running = new Map<string, RunningProxy>()
  readonly #closed = new AbortController()

  constructor(parts: ProxyParts) {
    this.#parts = parts
    this.#lastPorts = openPortStore(parts)
    void this.#followReadOnly()
  }

  of(connection: string): RunningProxy | undefined {
    return this.#running.get(connection)
  }

  async start(connection: string): Promise<ProxyView> {
    const starting = this.#requested.get(connection) ?? this.#begin(connection)
    const proxy = await starting.catch((error: unknown) => {
      if (this.#requested.get(connection) === starting) this.#requested.delete(connection)
      throw refused(`The proxy has not started: ${messageOf(error)}`)
    })
    if (this.#requested.get(connection) !== starting) throw refused('The proxy was stopped while it started.')
    if (this.#running.get(connection) !== proxy) this.#adopt(connection, proxy)
    return viewOf(connection, proxy)
  }

  async stop(connection: string): Promise<void> {
    const starting = this.#requested.get(connection)
    this.#requested.delete(connection)
    if (this.#running.delete(connection)) this.#publish()
    await (await starting?.catch(() => undefined))?.close()
  }

  /** Moves the connection's proxy, if it has one, to the cluster that the user has accepted. */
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

  #begin(connection: string): Promise<RunningProxy> {
    const { connections } = this.#parts
    if (connections.get(connection).kind !== 'foreign') throw refused('Only a connection to another cluster can have a proxy.')
    if (this.#closed.signal.aborted) throw refused('Brokerbench is quitting.')
    if (this.#requested.size >= proxiesMax) throw refused(`${proxiesMax} proxies run already, which is the limit.`, 'Stop one.')
    const port = this.#lastPorts.read(connection) ?? 0
    const starting = this.#parts.start(connection, port).catch((error: unknown) => {
      if (!hasReason(error, 'PORT_UNAVAILABLE')) throw error
      return this.#parts.start(connection, 0)
    })
    this.#requested.set(connection, starting)
    return starting
  }

  #adopt(connection: string, proxy: RunningProxy): void {
    this.#running.set(connection, proxy)
    // The connection may have become read-only during the start.
    this.#updateReadOnly()
    this.#publish()
    void proxy.ended.then(async failure => {
      if (failure !== undefined) this.#parts.failed(connection, failure)
      if (this.#running.get(connection) === proxy) await this.stop(connection)
    })
    this.#lastPorts.write(connection, proxy.addresses()[0]?.port ?? 0)
  }

  #publish(): void {
    this.views.set([...this.#running].map(([connection, proxy]) => viewOf(connection, proxy)))
  }

  async #followReadOnly(): Promise<void> {
    for await (const _ of this.#parts.connections.list.read(this.#closed.signal)) this.#updateReadOnly()
  }

  #updateReadOnly(): void {
    for (const [connection, proxy] of this.#running) {
      const view = this.#parts.connections.list.value.find(it => it.id === connection)
      proxy.setReadOnly(view?.readOnly ?? true).catch(() => undefined)
    }
  }
}

const viewOf = (connection: string, proxy: RunningProxy): ProxyView => ({
  connection,
  bootstrap: proxy.addresses().slice(0, 1).map(endpointText).join(),
})

const portsFile = z.record(z.string().max(64), z.number().int().min(0).max(65_535))

/** Remembers the port of each connection's proxy, so that its clients can keep their bootstrap address. */
function openPortStore({ dataDirectory, connections, reportProblem }: ProxyParts) {
  const path = join(dataDirectory, 'proxy-ports.json')
  const all = () => readJsonFile(path, portsFile, {}, reportProblem)
  return {
    read: (id: string): number | undefined => all()[id],
    write(id: string, port: number): void {
      const kept = Object.entries(all()).filter(([known]) => connections.list.value.some(it => it.id === known))
      try {
        writeJsonFile(path, { ...Object.fromEntries(kept), [id]: port })
      } catch {
        reportProblem(`${path} cannot be written, so the proxy may have another port next time`)
      }
    },
  }
}
