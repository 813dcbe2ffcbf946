import * as net from 'node:net'
import {
  ipOf,
  NetworkError,
  type Endpoint,
  type LendsBytes,
  type Network,
  type Socket,
  type SocketHandlers,
  type TlsOptions,
} from '../../network.ts'
import { addressTrials, noteAnswer } from './host-addresses.ts'
import { ipv6Loopback, listen, loopback } from './listen.ts'
import { networkError } from './network-error.ts'
import { reset, writeDirectly, writeToStream } from './socket-writes.ts'
import { namesToAskFor, startTls, type TlsAttempt } from '../security/tls-connect.ts'
import { subjectText } from '../certificates/subject.ts'
import { tlsServer } from '../security/tls-listen.ts'

/** TCP and TLS of this machine. */
export const nodeNetwork: Network = {
  async listen({ host, port }, onSocket, tls) {
    const accept = host === loopback ? (socket: Socket) => onSocket(asIpv4Client(socket)) : onSocket
    const secured =
      tls === undefined
        ? undefined
        : tlsServer(tls, socketOptions, socket => {
            const certificate = socket.getPeerX509Certificate()
            const dialled = { serverName: socket.servername || undefined, localAddress: socket.localAddress ?? '' }
            accept({ ...acceptedTlsSocket(socket), dialled, peerSubject: certificate && subjectText(certificate) })
          })
    const options = { ...socketOptions, pauseOnConnect: secured === undefined }
    const server = secured?.server ?? net.createServer(options, socket => accept(acceptedSocket(socket)))
    const listener = await listen(server, host, port, options).catch((error: unknown) => {
      throw networkError(error)
    })
    return secured === undefined ? listener : { ...listener, renew: secured.renew }
  },
  async connect(endpoint, { timeoutMs, tls, lendsBytes, advertised = endpoint }) {
    if (tls !== undefined)
      return await securedByAnyName(advertised, tls, timeoutMs, () =>
        Promise.resolve({ host: endpoint.host, port: endpoint.port, ...socketOptions, ...addressTrials(timeoutMs) }),
      )
    const lending = lendsBytes === undefined ? undefined : lentReads(lendsBytes)
    const socket = plainSocket(endpoint, timeoutMs, lending)
    await connected(socket, 'connect', endpoint, timeoutMs)
    return nodeSocket(socket, lending)
  },
}

/** Opens a byte stream to an address, for example through a tunnel. Rejects with NetworkError. */
export type Dial = (endpoint: Endpoint, timeoutMs: number) => Promise<net.Socket>

/** Connects with `dial`, and speaks TLS over its streams. */
export const dialledNetwork = (dial: Dial): Network => ({
  listen: (...given) => nodeNetwork.listen(...given),
  async connect(endpoint, { timeoutMs, tls, advertised = endpoint }) {
    if (tls === undefined) return nodeSocket(await dial(endpoint, timeoutMs))
    return await securedByAnyName(advertised, tls, timeoutMs, async () => ({ socket: await dial(endpoint, timeoutMs) }))
  },
})

/** What a TLS connection runs on, as options of `tls.connect`: an address, or an open socket. Called for each attempt. */
type Carrier = () => Promise<object>

async function securedByAnyName(peer: Endpoint, options: TlsOptions, timeoutMs: number, carrier: Carrier): Promise<Socket> {
  let failure: unknown
  for (const name of namesToAskFor(peer.host, options.serverName)) {
    try {
      return await secured(await startTls(peer, options, name, carrier), peer, timeoutMs)
    } catch (error) {
      if (!isAboutName(error)) throw error
      failure ??= error
    }
  }
  throw failure
}

/** With other certificates, or none, the peer may also be expected under another name. */
const isAboutName = (error: unknown): boolean => error instanceof NetworkError && (error.kind === 'tls' || error.kind === 'reset')

async function secured(attempt: TlsAttempt, endpoint: Endpoint, timeoutMs: number): Promise<Socket> {
  await connected(attempt.socket, 'secureConnect', endpoint, timeoutMs).catch(error => {
    throw duringHandshake(error, endpoint)
  })
  const failure = attempt.failureOf()
  if (failure === undefined) return nodeSocket(attempt.socket)
  attempt.socket.destroy()
  throw failure
}

/** A server that receives TLS and expects something else often just closes the connection. */
function duringHandshake(error: NetworkError, { host, port }: Endpoint): NetworkError {
  if (error.kind !== 'reset')
    return error.kind === 'tls' ? new NetworkError('tls', `${host}:${port}: ${error.detail}`, error) : error
  return new NetworkError(
    'reset',
    `${host}:${port} ended the connection during the TLS handshake; a port that speaks plain text does that`,
  )
}

/** Resolves with the event. Rejects with NetworkError and destroys the socket. */
function connected(socket: net.Socket, event: 'connect' | 'secureConnect', endpoint: Endpoint, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const where = `${endpoint.host}:${endpoint.port}`
    const timer = setTimeout(() => fail(new NetworkError('timeout', `${where}: no connection within ${timeoutMs} ms`)), timeoutMs)
    const onError = (error: Error): void => fail(networkError(error))
    const onClose = (): void => fail(new NetworkError('reset', `${where}: closed while connecting`))
    function fail(error: NetworkError): void {
      settle()
      socket.destroy()
      reject(error)
    }
    function settle(): void {
      clearTimeout(timer)
      socket.off('error', onError).off('close', onClose)
    }
    // This listener stays, because an error before the wrapper adds its own listeners would end the process.
    socket.on('error', () => {})
    socket.on('error', onError).on('close', onClose)
    socket.once(event, () => {
      settle()
      noteAnswer(endpoint.host, socket.remoteAddress)
      resolve()
    })
  })
}

function plainSocket({ host, port }: Endpoint, timeoutMs: number, lending: LentReads | undefined): net.Socket {
  const reads = lending === undefined ? {} : { onread: lending.onread }
  return net.connect({ host, port, ...socketOptions, ...addressTrials(timeoutMs), ...reads })
}

/**
 * A listener on 127.0.0.1 reports its clients on `::1` under that address too, so that ACLs and quotas for it apply however a client
 * resolves `localhost`. They get no `localPort`, because their pair of ports may equal that of an IPv4 connection.
 */
function asIpv4Client(socket: Socket): Socket {
  if (ipOf(socket.remoteAddress) !== ipv6Loopback) return socket
  return { ...socket, remoteAddress: socket.remoteAddress.replace(ipv6Loopback, loopback), localPort: undefined }
}

/** With more unsent bytes than this, `write` asks its caller to wait. The same number is read ahead of a paused reader. */
const highWaterBytes = 256 * 1024

const socketOptions = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 30_000,
  highWaterMark: highWaterBytes,
} as const

/**
 * A socket with its internal handle. Node's streams cost more than a small request, and the handle bypasses them. It is not
 * documented, so every use here falls back to the streams if it is missing.
 */
interface WithHandle {
  _handle?: { readonly fd?: number; useUserBuffer?(buffer: Uint8Array): void } | null
}

/** All reads go into one buffer, which is passed to `take`. */
interface LentReads {
  readonly onread: net.OnReadOpts
  take(bytes: Uint8Array): void
}

/** Each read is handled before the next one begins, on whatever connection. */
let sharedReadBuffer: ArrayBuffer | undefined

function lentReads(until: LendsBytes): LentReads {
  const buffer = until === 'until-next' ? new ArrayBuffer(highWaterBytes) : (sharedReadBuffer ??= new ArrayBuffer(highWaterBytes))
  const lent: LentReads = {
    onread: {
      buffer: new Uint8Array(buffer),
      callback(count) {
        lent.take(new Uint8Array(buffer, 0, count))
        return true
      },
    },
    take: () => {},
  }
  return lent
}

/**
 * Wraps a plain connection that a server accepted with `pauseOnConnect`. Node takes a buffer for reads only when a socket is made, so the
 * handle moves to a new one.
 */
function acceptedSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithHandle)._handle
  if (typeof handle?.fd !== 'number' || 'bun' in process.versions || 'deno' in process.versions)
    return nodeSocket(accepted.resume())
  ;(accepted as WithHandle)._handle = null
  accepted.destroy()
  const lending = lentReads('until-returned')
  const options = { handle, onread: lending.onread, highWaterMark: highWaterBytes, readable: true, writable: true }
  return borrowing(nodeSocket(new net.Socket(options), lending))
}

/**
 * Wraps a TLS connection when its handshake ends. librdkafka sends about one TLS record for each message, and Node's stream would allocate
 * memory for each. Node has `onread` for TLS clients only, so this sets what that option sets.
 */
function acceptedTlsSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithHandle)._handle
  const [buffer, callback] = ['kBuffer', 'kBufferCb'].map(name =>
    Object.getOwnPropertySymbols(accepted).find(({ description }) => description === name),
  )
  if (handle?.useUserBuffer === undefined || buffer === undefined || callback === undefined || accepted.readableLength > 0)
    return nodeSocket(accepted)
  const lending = lentReads('until-returned')
  Object.assign(accepted, { [buffer]: lending.onread.buffer, [callback]: lending.onread.callback })
  handle.useUserBuffer(lending.onread.buffer as Uint8Array)
  return borrowing(nodeSocket(accepted, lending))
}

/** Copies the bytes for handlers that do not borrow them. */
function borrowing(socket: Socket): Socket {
  return {
    ...socket,
    setHandlers: handlers =>
      socket.setHandlers(
        handlers.borrowsBytes === true ? handlers : { ...handlers, data: bytes => handlers.data(bytes.slice()) },
      ),
  }
}

/**
 * Wraps a connected socket. Handlers must be set in the same turn of the event loop, since bytes may arrive afterwards. After the
 * socket is closed, `write` ignores its bytes.
 */
function nodeSocket(socket: net.Socket, lending?: LentReads): Socket {
  let failure = socket.errored ? networkError(socket.errored) : undefined
  socket.on('error', error => (failure ??= networkError(error)))
  // Windows has no descriptors for sockets, and TLS must see the bytes first.
  const descriptor = 'encrypted' in socket ? -1 : ((socket as WithHandle)._handle?.fd ?? -1)
  return {
    remoteAddress: `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`,
    localPort: socket.localPort,
    setHandlers(handlers) {
      if (lending === undefined) socket.on('data', bytes => handlers.data(bytes))
      else lending.take = bytes => handlers.data(bytes)
      attach(socket, handlers, () => failure)
    },
    write(chunks, sent) {
      if (!socket.writable) return false
      const rest = descriptor >= 0 && socket.writableLength === 0 ? writeDirectly(descriptor, chunks) : chunks
      if (rest.length > 0) writeToStream(socket, rest, sent && (() => sent(chunks)))
      else sent?.(chunks)
      return socket.writableLength <= highWaterBytes
    },
    bufferedBytes: () => socket.writableLength,
    pause() {
      socket.pause()
    },
    resume() {
      socket.resume()
    },
    end() {
      socket.end()
    },
    destroy() {
      socket.destroy()
    },
    reset: () => reset(socket),
  }
}

function attach(socket: net.Socket, handlers: SocketHandlers, failure: () => NetworkError | undefined): void {
  socket.on('drain', () => handlers.drained())
  if (socket.closed) handlers.closed(failure())
  else socket.on('close', () => handlers.closed(failure()))
}
