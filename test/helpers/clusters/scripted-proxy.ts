import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { decodeRequest, decodeResponse, encodeRequest, encodeResponse } from '../../../broker-core/kafka/protocol/frames.ts'
import type { RequestHeader } from '../../../broker-core/kafka/protocol/headers.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { allApis, apisByKey } from '../../../broker-core/kafka/protocol/registry.ts'
import { createFrameSplitter } from '../../../broker-core/kafka/wire/frame-splitter.ts'
import { withSizePrefix } from '../../../broker-core/traffic/proxy/frame-reader.ts'
import { KafkaProxy, type ProxyOptions } from '../../../broker-core/traffic/proxy/proxy.ts'
import { steadyEnv } from '../waiting/steady-env.ts'

/** A proxy in this thread, which ends with the test. */
export async function proxyTo(bootstrap: readonly Endpoint[], options: Partial<ProxyOptions> = {}, env: Env = steadyEnv()) {
  const notices: string[] = []
  const proxy = new KafkaProxy({ bootstrap, port: 0, isReadOnly: () => false, notice: it => notices.push(it), ...options }, env)
  onTestFinished(() => proxy.close())
  await proxy.start()
  const portOf = (nodeId: number) => proxy.addresses().find(it => it.nodeId === nodeId)?.port ?? 0
  return { proxy, notices, portOf, bootstrap: `127.0.0.1:${portOf(-1)}` }
}

export interface Asked {
  readonly frame: Uint8Array
  readonly header: RequestHeader
  readonly body: unknown
  readonly socket: Socket
  answer<A extends Api>(api: A, fields: Partial<ResponseOf<A>>, version?: number): void
}

export interface ScriptedBroker extends Endpoint {
  /** The requests of clients. The proxy's own are answered like those of a healthy broker, and not listed. */
  readonly asked: Asked[]
  readonly sockets: Set<Socket>
  clusterId: string | null
  /** Closes a connection at the proxy's Metadata request, unless a client has sent SaslAuthenticate on it. */
  requiresSasl: boolean
  brokers: (Endpoint & { readonly nodeId: number })[]
  script(asked: Asked): void
  close(): Promise<void>
}

/** Broker 1 of a cluster, which responds according to its `script`. */
export async function scriptedBroker(port = 0): Promise<ScriptedBroker> {
  const server = createServer(socket => {
    const splitter = createFrameSplitter()
    broker.sockets.add(socket.on('error', () => {}).on('close', () => broker.sockets.delete(socket)))
    socket.on('data', bytes => splitter.push(bytes, frame => take(frame, socket)))
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const broker: ScriptedBroker = {
    ...endpoint,
    asked: [],
    sockets: new Set(),
    clusterId: 'scripted',
    requiresSasl: false,
    brokers: [{ nodeId: 1, ...endpoint }],
    script: () => {},
    async close() {
      for (const socket of broker.sockets) socket.destroy()
      await new Promise(resolve => server.close(resolve))
    },
  }
  const authenticated = new WeakSet<Socket>()
  function take(frame: Uint8Array, socket: Socket): void {
    const decoded = decodeRequest(frame, apisByKey)
    const { header } = decoded
    const answer: Asked['answer'] = (api, fields, version = header.apiVersion) => {
      for (const chunk of encodeResponse(api, version, header.correlationId, { ...api.response.zero, ...fields }))
        socket.write(chunk)
    }
    const asked = { frame, header, body: decoded.kind === 'request' ? decoded.body : undefined, socket, answer }
    if (header.apiKey === saslAuthenticate.key) authenticated.add(socket)
    if (broker.requiresSasl && header.apiKey === metadata.key && !authenticated.has(socket)) return void socket.destroy()
    if (header.clientId === 'brokerbench-proxy') return answerHealthily(asked, broker)
    broker.asked.push(asked)
    broker.script(asked)
  }
  onTestFinished(() => broker.close())
  return broker
}

export const topicWithId = { topicId: 'BBBBBBBBBBBBBBBBBBBBBA', name: 'known-to-the-broker' }

function answerHealthily({ header, body, answer }: Asked, { clusterId, brokers }: ScriptedBroker): void {
  const apiKeys = allApis.map(({ key, versions }) => ({ apiKey: key, minVersion: versions[0], maxVersion: versions[1] }))
  if (header.apiKey === apiVersions.key) return answer(apiVersions, { apiKeys })
  const topic = { ...topicWithId, errorCode: 0, isInternal: false, partitions: [], topicAuthorizedOperations: -(2 ** 31) }
  const topics = (body as RequestOf<typeof metadata>).topics?.length ? [topic] : []
  answer(metadata, { clusterId, topics, brokers: brokers.map(it => ({ ...it, rack: null })) })
}

/** A client that sends exactly what it is told to, and does not wait for one response before the next request. */
export async function rawClient(port: number) {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true })
  const splitter = createFrameSplitter(2 ** 30)
  const frames: Uint8Array[] = []
  const waiting: ((frame: Uint8Array) => void)[] = []
  let [failure, lastId] = ['orderly', 0]
  socket.on('error', (error: NodeJS.ErrnoException) => (failure = error.code ?? 'error'))
  socket.on('data', bytes => splitter.push(bytes, frame => (waiting.shift() ?? frames.push.bind(frames))(frame)))
  const closed = new Promise<string>(resolve => socket.on('close', () => resolve(failure)))
  onTestFinished(() => void socket.destroy())
  await once(socket, 'connect')
  const next = async (): Promise<Uint8Array> =>
    frames.shift() ??
    (await Promise.race([
      new Promise<Uint8Array>(resolve => waiting.push(resolve)),
      closed.then(how => Promise.reject(new Error(`closed: ${how}`))),
    ]))
  function send<A extends Api>(api: A, version: number, fields: Partial<RequestOf<A>> = {}): void {
    const caller = { correlationId: ++lastId, clientId: 'raw' }
    socket.write(Buffer.concat(encodeRequest(api, version, caller, { ...api.request.zero, ...fields })))
  }
  return {
    socket,
    closed,
    next,
    send,
    sendFrame: (frame: Uint8Array) => void socket.write(Buffer.concat(withSizePrefix(frame))),
    async call<A extends Api>(api: A, version: number, fields: Partial<RequestOf<A>> = {}): Promise<ResponseOf<A>> {
      send(api, version, fields)
      return decodeResponse<ResponseOf<A>>(api, version, await next()).body
    },
  }
}

/** A request with the correlation id 77 and no client id, also of an API or version that has no schema. */
export const requestBytes = (apiKey: number, version: number, ...body: number[]): Uint8Array =>
  Uint8Array.of(apiKey >> 8, apiKey & 255, 0, version, 0, 0, 0, 77, 255, 255, ...body)

/** A scripted broker, a proxy in front of it, and a client at the broker's port of the proxy. */
export async function startScriptedProxy(options: Partial<ProxyOptions> = {}, env?: Env) {
  const broker = await scriptedBroker()
  const proxied = await proxyTo([broker], options, env)
  return { broker, ...proxied, client: await rawClient(proxied.portOf(1)) }
}
