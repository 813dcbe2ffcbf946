import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer, type TlsOptions } from 'node:tls'
import { saslHandshake } from '../../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { correlationIdOf, decodeResponse, encodeResponse } from '../../../broker-core/kafka/protocol/frames.ts'
import { allApis, apisByKey } from '../../../broker-core/kafka/protocol/registry.ts'
import { createFrameSplitter } from '../../../broker-core/kafka/wire/frame-splitter.ts'

const authenticationFailed = 58
const readable = new TextDecoder()

/** A request that passed the proxy, by Kafka's names. */
export interface SeenRequest {
  readonly api: string
  readonly clientId: string
}

/**
 * A proxy in front of one broker, which advertises the proxy's address. It records every request and, where a password is
 * required, speaks SASL PLAIN itself, as a broker with such a listener does.
 */
export interface BrokerProxy {
  readonly port: number
  readonly seen: readonly SeenRequest[]
  /** The bytes of all responses so far. */
  responseBytes(): number
  /** `false`: from now on every password is wrong, and open connections are closed. `true`: passwords are right again. */
  setAdmits(admits: boolean): void
  /**
   * Closes the connection instead of forwarding the next answer to such a request that contains these bytes. Resolves when that
   * has happened. With `isSilent`, nothing more arrives, and it is the client that gives the connection up.
   */
  loseAnswer(lost: SeenRequest & { readonly answerHas: Uint8Array; readonly isSilent?: boolean }): Promise<void>
  close(): Promise<void>
}

export interface ProxyOptions {
  readonly brokerPort: number
  /** Clients that must authenticate, by client id. Others are let through, so that a test can prepare and read back. */
  readonly requiresPassword: (clientId: string) => boolean
  readonly tls?: TlsOptions
  /** Checks the text of a SaslAuthenticate request. By default, any credentials are right. */
  readonly accepts?: (message: string) => boolean
  /** Requests whose connection is closed without a response, as some Kafka-compatible services do. */
  readonly hangsUpOn?: (request: SeenRequest & { readonly version: number; readonly bytes: number }) => boolean
  /** Receives every request, without its size prefix. */
  readonly onRequest?: (frame: Uint8Array) => void
  /** Replacements for the broker's responses, by API name. */
  readonly rewrites?: Readonly<Record<string, (response: never) => unknown>>
}

export async function openBrokerProxy(options: ProxyOptions): Promise<BrokerProxy> {
  const seen: SeenRequest[] = []
  const sockets = new Set<Socket>()
  let admits = true
  let responseBytes = 0
  let toLose: (Parameters<BrokerProxy['loseAnswer']>[0] & { readonly lost: () => void }) | undefined
  const server = listenWith(options.tls, client => {
    const broker = connect(options.brokerPort, '127.0.0.1')
    for (const socket of [client, broker]) {
      sockets.add(socket)
      socket.on('error', () => undefined)
      socket.on('close', () => {
        sockets.delete(socket)
        client.destroy()
        broker.destroy()
      })
    }
    /** Correlation ids of the requests whose responses are inspected. */
    const watched = new Set<number>()
    const responses = createResponseWriter(client, options.rewrites)
    broker.on('data', (bytes: Buffer) => {
      responseBytes += bytes.length
      const isWatched = bytes.length >= 8 && watched.has(bytes.readInt32BE(4))
      if (toLose === undefined || !isWatched || !bytes.includes(Buffer.from(toLose.answerHas))) return responses.write(bytes)
      client.once('close', toLose.lost)
      if (toLose.isSilent === true) broker.pause()
      else client.destroy()
      toLose = undefined
    })
    let isAuthenticated = false
    const frames = createFrameSplitter()
    client.on('data', (bytes: Uint8Array) =>
      frames.push(bytes, frame => {
        const header = headerOf(frame)
        seen.push(header)
        options.onRequest?.(frame)
        if (options.hangsUpOn?.({ ...header, bytes: frame.length }) === true) {
          client.resetAndDestroy()
          return
        }
        responses.expect(header)
        if (header.api === toLose?.api && header.clientId === toLose.clientId) watched.add(header.correlationId)
        if (header.api === 'SaslHandshake') answer(client, saslHandshake, header, { errorCode: 0, mechanisms: ['PLAIN'] })
        else if (header.api === 'SaslAuthenticate') {
          isAuthenticated = admits && options.accepts?.(readable.decode(frame)) !== false
          answer(client, saslAuthenticate, header, authenticated(isAuthenticated))
        } else if (isAuthenticated || header.api === 'ApiVersions' || !options.requiresPassword(header.clientId))
          broker.write(framed(frame))
        else client.destroy()
      }),
    )
  })
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  return {
    port: (server.address() as AddressInfo).port,
    seen,
    responseBytes: () => responseBytes,
    setAdmits(admitted) {
      admits = admitted
      if (!admits) for (const socket of sockets) socket.destroy()
    },
    loseAnswer: wanted =>
      new Promise(lost => {
        toLose = { ...wanted, lost }
      }),
    async close() {
      for (const socket of sockets) socket.destroy()
      await new Promise(resolve => server.close(resolve))
    },
  }
}

const listenWith = (tls: TlsOptions | undefined, onClient: (client: Socket) => void): Server =>
  tls === undefined ? createServer(onClient) : createTlsServer(tls, onClient)

function createResponseWriter(client: Socket, rewrites: ProxyOptions['rewrites']) {
  const pending = new Map<number, Header>()
  const frames = createFrameSplitter()
  function forward(frame: Uint8Array): void {
    const header = pending.get(correlationIdOf(frame))
    const api = allApis.find(it => it.name === header?.api)
    if (header === undefined || api === undefined) return void client.write(framed(frame))
    pending.delete(header.correlationId)
    answer(client, api, header, rewrites?.[api.name]?.(decodeResponse(api, header.version, frame).body as never))
  }
  return {
    expect(header: Header): void {
      if (rewrites?.[header.api] !== undefined) pending.set(header.correlationId, header)
    },
    write(bytes: Uint8Array): void {
      if (rewrites === undefined) client.write(bytes)
      else frames.push(bytes, forward)
    },
  }
}

const authenticated = (admits: boolean) => ({
  errorCode: admits ? 0 : authenticationFailed,
  errorMessage: admits ? null : 'Authentication failed: invalid credentials',
  authBytes: new Uint8Array(),
  sessionLifetimeMs: 0,
})

interface Header extends SeenRequest {
  readonly version: number
  readonly correlationId: number
}

function headerOf(frame: Uint8Array): Header {
  const view = new DataView(frame.buffer, frame.byteOffset, frame.length)
  const key = view.getInt16(0)
  const clientBytes = Math.max(0, view.getInt16(8))
  return {
    api: apisByKey.get(key)?.name ?? String(key),
    version: view.getInt16(2),
    correlationId: view.getInt32(4),
    clientId: readable.decode(frame.subarray(10, 10 + clientBytes)),
  }
}

function answer<Res>(to: Socket, api: Parameters<typeof encodeResponse<Res>>[0], header: Header, body: Res): void {
  for (const chunk of encodeResponse(api, header.version, header.correlationId, body)) to.write(chunk)
}

function framed(frame: Uint8Array): Uint8Array {
  const whole = new Uint8Array(frame.length + 4)
  new DataView(whole.buffer).setInt32(0, frame.length)
  whole.set(frame, 4)
  return whole
}
