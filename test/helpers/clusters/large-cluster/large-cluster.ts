import type { Env } from '../../../../broker-core/kafka/env/env.ts'
import type { Socket } from '../../../../broker-core/kafka/env/network.ts'
import { apiVersions } from '../../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { decodeRequest, encodeResponse } from '../../../../broker-core/kafka/protocol/frames.ts'
import { createFrameSplitter, sizeFieldBytes } from '../../../../broker-core/kafka/wire/frame-splitter.ts'
import { ClusterModel, type ClusterSpec } from './cluster-model.ts'
import { clusterResponders } from './cluster-responders.ts'
import { groupResponders } from './group-responders.ts'
import { logResponders } from './log-responders.ts'
import { type BrokerAddress, type Permissions, type Responder, responder } from './responder.ts'
import { type LinkShape, SharedLink } from './shared-link.ts'

/** A test may change these at any time. */
export interface Conditions {
  /** One link between all clients and all brokers. By default it has no delay and no limit. */
  link?: LinkShape | undefined
  /** This broker takes that long for each request. */
  slowBroker?: { readonly id: number; readonly delayMs: number } | undefined
  permissions?: Permissions | undefined
  /** An exhausted request quota: each response reports this throttle time, and its connection is then muted for that long. */
  throttleMs?: number | undefined
  /** By API name, to imitate older brokers. Clients read the versions when they connect. */
  maxVersions?: Readonly<Record<string, number>> | undefined
  onRequest?: ((request: ReceivedRequest) => void) | undefined
}

export interface ReceivedRequest {
  readonly api: string
  readonly brokerId: number
  readonly clientId: string | null
  readonly body: unknown
}

export interface Traffic {
  requests: number
  requestBytes: number
  responseBytes: number
}

export type LargeClusterOptions = ClusterSpec & Conditions

type ClusterEnv = Pick<Env, 'clock' | 'timers' | 'network' | 'crc32c' | 'compression'>

const host = '127.0.0.1'

/** Starts fake brokers that serve a `ClusterModel`. Their only write is DeleteTopics. `env` decides between real sockets and virtual time. */
export async function startLargeCluster(env: ClusterEnv, options: LargeClusterOptions): Promise<LargeCluster> {
  const cluster = new LargeCluster(env, options)
  await cluster.listen()
  return cluster
}

export class LargeCluster {
  readonly model: ClusterModel
  readonly conditions: Conditions
  /** The wall clock at the model's time 0. */
  readonly startedAtMs: number
  readonly uplink: SharedLink
  readonly downlink: SharedLink
  /** By API name, since the start or `resetTraffic`. */
  readonly trafficByApi = new Map<string, Traffic>()
  /** Requests that the fake could not handle. Each one closed its connection. */
  readonly failures: unknown[] = []
  readonly #env: ClusterEnv
  readonly #brokers: BrokerAddress[] = []
  readonly #closers = new Set<() => unknown>()
  readonly #responders: readonly Responder[] = [
    responder(apiVersions, () => ({ apiKeys: this.#listVersions() })),
    ...clusterResponders,
    ...logResponders,
    ...groupResponders,
  ]
  readonly #apis = new Map(this.#responders.map(({ api }) => [api.key, api]))

  constructor(env: ClusterEnv, { brokers = 3, topics, groups = [], ...conditions }: LargeClusterOptions) {
    const originMs = env.clock.monotonicMs()
    this.#env = env
    this.startedAtMs = env.clock.nowMs()
    this.model = new ClusterModel({ brokers, topics, groups }, () => env.clock.monotonicMs() - originMs)
    this.conditions = conditions
    this.uplink = new SharedLink(env, () => conditions.link)
    this.downlink = new SharedLink(env, () => conditions.link)
  }

  /** `host:port` of every broker, separated by commas. */
  get bootstrap(): string {
    return this.#brokers.map(({ port }) => `${host}:${port}`).join(',')
  }

  /** The traffic of one API, such as `ListOffsets`, or of all. */
  traffic(api?: string): Traffic {
    const total = { requests: 0, requestBytes: 0, responseBytes: 0 }
    for (const [name, traffic] of this.trafficByApi) if (api === undefined || api === name) addTraffic(total, traffic)
    return total
  }

  resetTraffic(): void {
    this.trafficByApi.clear()
  }

  async listen(): Promise<void> {
    for (const nodeId of this.model.brokerIds) {
      const listener = await this.#env.network.listen({ host, port: 0 }, socket => this.#serve(socket, nodeId))
      this.#closers.add(() => listener.close())
      this.#brokers.push({ nodeId, host, port: listener.port, rack: null })
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#closers].map(close => Promise.resolve(close())))
  }

  /** Like Kafka, handles the requests of a connection one at a time. */
  #serve(socket: Socket, brokerId: number): void {
    const splitter = createFrameSplitter()
    const destroy = () => socket.destroy()
    const responses = this.downlink.open(bytes => this.#closers.has(destroy) && socket.write([bytes]))
    // The TCP handshake costs a round trip.
    let previous = this.#sleep(this.conditions.link?.roundTripMs)
    const handle = async (frame: Uint8Array) => {
      const { slowBroker } = this.conditions
      if (slowBroker?.id === brokerId && this.#closers.has(destroy)) await this.#sleep(slowBroker.delayMs)
      if (!this.#closers.has(destroy)) return
      const { bytes, throttleMs } = await this.#respond(frame, brokerId)
      if (this.#closers.has(destroy)) responses.send(bytes)
      await this.#sleep(throttleMs)
    }
    const fail = (error: unknown) => {
      this.failures.push(error)
      destroy()
    }
    const enqueue = (frame: Uint8Array) => void (previous = previous.then(() => handle(frame)).catch(fail))
    const requests = this.uplink.open(bytes => splitter.push(bytes, enqueue))
    this.#closers.add(destroy)
    socket.setHandlers({
      data: bytes => requests.send(bytes),
      drained: () => undefined,
      closed: () => {
        this.#closers.delete(destroy)
        requests.close()
        responses.close()
      },
    })
  }

  async #respond(frame: Uint8Array, brokerId: number): Promise<{ bytes: Uint8Array; throttleMs: number }> {
    const request = decodeRequest(frame, this.#apis)
    const { apiKey, apiVersion: version, correlationId, clientId } = request.header
    if (request.kind !== 'request') throw new Error(`The simulated cluster does not serve version ${version} of API ${apiKey}.`)
    const { api, body } = request
    const { model, startedAtMs, conditions } = this
    conditions.onRequest?.({ api: api.name, brokerId, clientId, body })
    const cluster = { env: this.#env, model, startedAtMs, brokers: this.#brokers, permissions: conditions.permissions }
    const context = { ...cluster, brokerId, version, atMs: model.elapsedMs() }
    const fields = await this.#responders.find(it => it.api === api)?.respond(body, context)
    const isThrottled = api !== apiVersions && 'throttleTimeMs' in api.response.zero
    const throttleMs = isThrottled ? (conditions.throttleMs ?? 0) : 0
    const response: unknown = { ...api.response.zero, ...fields, ...(isThrottled && { throttleTimeMs: throttleMs }) }
    const bytes = Buffer.concat(encodeResponse(api, version, correlationId, response))
    const traffic = { requests: 1, requestBytes: sizeFieldBytes + frame.length, responseBytes: bytes.length }
    this.trafficByApi.set(api.name, addTraffic(traffic, this.traffic(api.name)))
    return { bytes, throttleMs }
  }

  #listVersions() {
    return [...this.#apis.values()].map(({ key, name, versions: [minVersion, maxVersion] }) => ({
      apiKey: key,
      minVersion,
      maxVersion: this.conditions.maxVersions?.[name] ?? maxVersion,
    }))
  }

  async #sleep(delayMs = 0): Promise<void> {
    if (delayMs > 0) await new Promise<void>(resolve => this.#env.timers.after(delayMs, resolve, { isBackground: true }))
  }
}

function addTraffic(total: Traffic, added: Traffic): Traffic {
  total.requests += added.requests
  total.requestBytes += added.requestBytes
  total.responseBytes += added.responseBytes
  return total
}
