// Implements `Network` with Node's TCP and TLS sockets.
// Node normally allocates a buffer for every read. To avoid that, a socket can *lend* its bytes: it reads into a reused buffer, so the
// bytes are valid only until the data handler returns (`until-returned`), or until the connection's next read (`until-next`).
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
import { addressTrials as addressFallbackOptions, noteAnswer as rememberWorkingAddress } from './host-addresses.ts'
import { ipv6Loopback, listen, loopback } from './listen.ts'
import { networkError } from './network-error.ts'
import { reset, writeDirectly, writeToStream } from './socket-writes.ts'
import { namesToAskFor, startTls, type TlsAttempt } from '../security/tls-connect.ts'
import { subjectText } from '../certificates/subject.ts'
import { tlsServer } from '../security/tls-listen.ts'

export const nodeNetwork: Network = {
  async listen({ host, port }, onSocket, tls) {
    const accept = host === loopback ? (socket: Socket) => onSocket(asIpv4Client(socket)) : onSocket
    const secureServer =
      tls === undefined
        ? undefined
        : tlsServer(tls, socketOptions, socket => {
            const certificate = socket.getPeerX509Certificate()
            // The server name (SNI) and the address that the client has connected to.
            const dialled = { serverName: socket.servername || undefined, localAddress: socket.localAddress ?? '' }
            accept({ ...wrapAcceptedTlsSocket(socket), dialled, peerSubject: certificate && subjectText(certificate) })
          })
    const options = { ...socketOptions, pauseOnConnect: secureServer === undefined }
    const server = secureServer?.server ?? net.createServer(options, socket => accept(wrapAcceptedSocket(socket)))
    const listener = await listen(server, host, port, options).catch((error: unknown) => {
      throw networkError(error)
    })
    return secureServer === undefined ? listener : { ...listener, renew: secureServer.renew }
  },
  async connect(endpoint, { timeoutMs, tls, lendsBytes, advertised = endpoint }) {
    if (tls !== undefined)
      return await connectTls(advertised, tls, timeoutMs, () =>
        Promise.resolve({ host: endpoint.host, port: endpoint.port, ...socketOptions, ...addressFallbackOptions(timeoutMs) }),
      )
    const lending = lendsBytes === undefined ? undefined : createLentReads(lendsBytes)
    const socket = openPlainSocket(endpoint, timeoutMs, lending)
    await waitUntilConnected(socket, 'connect', endpoint, timeoutMs)
    return wrapSocket(socket, lending)
  },
}

/** Opens a byte stream to an address, for example through a tunnel. Rejects with NetworkError. */
export type Dial = (endpoint: Endpoint, timeoutMs: number) => Promise<net.Socket>

/** Connects with `dial`, and speaks TLS over its streams. */
export const dialledNetwork = (dial: Dial): Network => ({
  listen: (...args) => nodeNetwork.listen(...args),
  async connect(endpoint, { timeoutMs, tls, advertised = endpoint }) {
    if (tls === undefined) return wrapSocket(await dial(endpoint, timeoutMs))
    return await connectTls(advertised, tls, timeoutMs, async () => ({ socket: await dial(endpoint, timeoutMs) }))
  },
})

/** Returns the options of `tls.connect` that choose the transport: an address, or an open socket. It is called for each attempt. */
type OpenTransport = () => Promise<object>

/** Connects with TLS, trying each possible server name (SNI) in turn. If none works, it throws the first error. */
async function connectTls(peer: Endpoint, options: TlsOptions, timeoutMs: number, openTransport: OpenTransport): Promise<Socket> {
  let failure: unknown
  for (const name of namesToAskFor(peer.host, options.serverName)) {
    try {
      return await completeHandshake(await startTls(peer, options, name, openTransport), peer, timeoutMs)
    } catch (error) {
      if (!mayBeWrongServerName(error)) throw error
      failure ??= error
    }
  }
  throw failure
}

/** A peer that does not know the server name may present the wrong certificate or reset the connection, so another name may work. */
const mayBeWrongServerName = (error: unknown): boolean =>
  error instanceof NetworkError && (error.kind === 'tls' || error.kind === 'reset')

async function completeHandshake(attempt: TlsAttempt, endpoint: Endpoint, timeoutMs: number): Promise<Socket> {
  await waitUntilConnected(attempt.socket, 'secureConnect', endpoint, timeoutMs).catch(error => {
    throw explainHandshakeError(error, endpoint)
  })
  // The handshake also completes if the peer's certificate cannot be trusted.
  const failure = attempt.failureOf()
  if (failure === undefined) return wrapSocket(attempt.socket)
  attempt.socket.destroy()
  throw failure
}

/** Adds the address to a handshake error. A reset gets a hint, because a plaintext port often just closes a TLS connection. */
function explainHandshakeError(error: NetworkError, { host, port }: Endpoint): NetworkError {
  if (error.kind === 'tls') return new NetworkError('tls', `${host}:${port}: ${error.detail}`, error)
  if (error.kind !== 'reset') return error
  return new NetworkError(
    'reset',
    `${host}:${port} ended the connection during the TLS handshake; a port that speaks plain text does that`,
  )
}

/** Resolves when the socket emits `event`. On failure, it destroys the socket and rejects with NetworkError. */
function waitUntilConnected(
  socket: net.Socket,
  event: 'connect' | 'secureConnect',
  endpoint: Endpoint,
  timeoutMs: number,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const address = `${endpoint.host}:${endpoint.port}`
    const timer = setTimeout(
      () => fail(new NetworkError('timeout', `${address}: no connection within ${timeoutMs} ms`)),
      timeoutMs,
    )
    const onError = (error: Error): void => fail(networkError(error))
    const onClose = (): void => fail(new NetworkError('reset', `${address}: closed while connecting`))
    function fail(error: NetworkError): void {
      stopWaiting()
      socket.destroy()
      reject(error)
    }
    function stopWaiting(): void {
      clearTimeout(timer)
      socket.off('error', onError).off('close', onClose)
    }
    // This listener stays, because an error before the wrapper adds its own listeners would end the process.
    socket.on('error', () => {})
    socket.on('error', onError).on('close', onClose)
    socket.once(event, () => {
      stopWaiting()
      rememberWorkingAddress(endpoint.host, socket.remoteAddress)
      resolve()
    })
  })
}

function openPlainSocket({ host, port }: Endpoint, timeoutMs: number, lending: LentReads | undefined): net.Socket {
  const reads = lending === undefined ? {} : { onread: lending.onread }
  return net.connect({ host, port, ...socketOptions, ...addressFallbackOptions(timeoutMs), ...reads })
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

/** Makes a socket lend its bytes. `onread` is Node's option for reading into one buffer, and it passes each read to `take`. */
interface LentReads {
  readonly onread: net.OnReadOpts
  /** Does nothing until `wrapSocket` replaces it with the data handler. */
  take(bytes: Uint8Array): void
}

/** All `until-returned` connections can share one buffer, because each read is handled before the next one begins. */
let sharedReadBuffer: ArrayBuffer | undefined

function createLentReads(lendingPeriod: LendsBytes): LentReads {
  const buffer =
    lendingPeriod === 'until-next' ? new ArrayBuffer(highWaterBytes) : (sharedReadBuffer ??= new ArrayBuffer(highWaterBytes))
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
 * Wraps a plain connection that a server accepted with `pauseOnConnect`. Node accepts `onread` only when a socket is created, so the
 * handle is moved to a new socket.
 */
function wrapAcceptedSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithHandle)._handle
  const canMoveHandle = typeof handle?.fd === 'number' && !('bun' in process.versions || 'deno' in process.versions)
  if (!canMoveHandle) return wrapSocket(accepted.resume())
  ;(accepted as WithHandle)._handle = null
  accepted.destroy()
  const lending = createLentReads('until-returned')
  const options = { handle, onread: lending.onread, highWaterMark: highWaterBytes, readable: true, writable: true }
  return copyUnlessBorrowed(wrapSocket(new net.Socket(options), lending))
}

/**
 * Wraps a TLS connection when its handshake ends. librdkafka sends about one TLS record for each message, and Node's stream would allocate
 * memory for each. Node supports `onread` only for TLS clients, so this sets the socket's private symbols as that option would.
 */
function wrapAcceptedTlsSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithHandle)._handle
  const [bufferKey, callbackKey] = ['kBuffer', 'kBufferCb'].map(name =>
    Object.getOwnPropertySymbols(accepted).find(({ description }) => description === name),
  )
  if (handle?.useUserBuffer === undefined || bufferKey === undefined || callbackKey === undefined || accepted.readableLength > 0)
    return wrapSocket(accepted)
  const lending = createLentReads('until-returned')
  Object.assign(accepted, { [bufferKey]: lending.onread.buffer, [callbackKey]: lending.onread.callback })
  handle.useUserBuffer(lending.onread.buffer as Uint8Array)
  return copyUnlessBorrowed(wrapSocket(accepted, lending))
}

/** Gives handlers a copy of the lent bytes, unless they declare with `borrowsBytes` that they don't keep them. */
function copyUnlessBorrowed(socket: Socket): Socket {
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
function wrapSocket(socket: net.Socket, lending?: LentReads): Socket {
  let failure = socket.errored ? networkError(socket.errored) : undefined
  socket.on('error', error => (failure ??= networkError(error)))
  // Writing directly to the file descriptor is faster than Node's stream. It is -1 where that is impossible: with TLS, and on Windows.
  const descriptor = 'encrypted' in socket ? -1 : ((socket as WithHandle)._handle?.fd ?? -1)
  return {
    remoteAddress: `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`,
    localPort: socket.localPort,
    setHandlers(handlers) {
      if (lending === undefined) socket.on('data', bytes => handlers.data(bytes))
      else lending.take = bytes => handlers.data(bytes)
      attachDrainAndClose(socket, handlers, () => failure)
    },
    write(chunks, onSent) {
      if (!socket.writable) return false
      const unwrittenChunks = descriptor >= 0 && socket.writableLength === 0 ? writeDirectly(descriptor, chunks) : chunks
      if (unwrittenChunks.length > 0) writeToStream(socket, unwrittenChunks, onSent && (() => onSent(chunks)))
      else onSent?.(chunks)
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

function attachDrainAndClose(socket: net.Socket, handlers: SocketHandlers, getFailure: () => NetworkError | undefined): void {
  socket.on('drain', () => handlers.drained())
  if (socket.closed) handlers.closed(getFailure())
  else socket.on('close', () => handlers.closed(getFailure()))
}
