// Implements `Network` with Node's TCP and TLS sockets. This file establishes connections: it listens, connects and completes TLS
// handshakes. The `wrap…` functions then turn Node's connected socket into our own `Socket`.
import * as net from 'node:net'
import type { TLSSocket } from 'node:tls'
import { ipOf, NetworkError, type Endpoint, type Network, type Socket, type TlsOptions } from '../../network.ts'
import { addressFallbackOptions, rememberWorkingAddress } from './host-addresses.ts'
import { createLentReads, type LentReads, wrapAcceptedSocket, wrapAcceptedTlsSocket } from './lent-reads.ts'
import { ipv6Loopback, listen, loopback } from './listen.ts'
import { networkError } from './network-error.ts'
import { socketHighWaterBytes, wrapNodeSocket } from './node-socket.ts'
import { namesToAskFor, startTls, type TlsAttempt } from '../security/tls-connect.ts'
import { subjectText } from '../certificates/subject.ts'
import { tlsServer } from '../security/tls-listen.ts'

const socketOptions = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 30_000,
  highWaterMark: socketHighWaterBytes,
} as const

export const nodeNetwork: Network = {
  async listen({ host, port }, onSocket, tls) {
    const accept = host === loopback ? (socket: Socket) => onSocket(asIpv4Client(socket)) : onSocket
    const secureServer = tls === undefined ? undefined : tlsServer(tls, socketOptions, socket => accept(wrapTlsClient(socket)))
    // `wrapAcceptedSocket` needs a plain socket that has not started to read.
    const options = { ...socketOptions, pauseOnConnect: secureServer === undefined }
    const server = secureServer?.server ?? net.createServer(options, socket => accept(wrapAcceptedSocket(socket)))
    const listener = await listen(server, host, port, options).catch((error: unknown) => {
      throw networkError(error)
    })
    return secureServer === undefined ? listener : { ...listener, renew: secureServer.renew }
  },
  // `advertised` is the broker's own address, which its certificate must match. It differs from `endpoint` if the address is mapped.
  async connect(endpoint, { timeoutMs, tls, lendsBytes, advertised = endpoint }) {
    if (tls !== undefined)
      return await connectTls(advertised, tls, timeoutMs, () =>
        Promise.resolve({ host: endpoint.host, port: endpoint.port, ...socketOptions, ...addressFallbackOptions(timeoutMs) }),
      )
    // With `lendsBytes`, the socket reads into a reused buffer instead of allocating one for each read.
    const lending = lendsBytes === undefined ? undefined : createLentReads(lendsBytes)
    const socket = openPlainSocket(endpoint, timeoutMs, lending)
    await waitUntilConnected(socket, 'connect', endpoint, timeoutMs)
    return wrapNodeSocket(socket, lending)
  },
}

/** Opens a byte stream to an address, for example through a tunnel. Rejects with NetworkError. */
export type Dial = (endpoint: Endpoint, timeoutMs: number) => Promise<net.Socket>

/** A network that opens its connections with `dial`. If a connection needs TLS, the handshake runs over the dialled stream. */
export const dialledNetwork = (dial: Dial): Network => ({
  listen: (...args) => nodeNetwork.listen(...args),
  async connect(endpoint, { timeoutMs, tls, advertised = endpoint }) {
    if (tls === undefined) return wrapNodeSocket(await dial(endpoint, timeoutMs))
    return await connectTls(advertised, tls, timeoutMs, async () => ({ socket: await dial(endpoint, timeoutMs) }))
  },
})

/** Wraps an accepted TLS connection, and adds what its handshake has revealed about the client. */
function wrapTlsClient(socket: TLSSocket): Socket {
  const certificate = socket.getPeerX509Certificate()
  // The server name (SNI) and the address that the client has connected to.
  const dialled = { serverName: socket.servername || undefined, localAddress: socket.localAddress ?? '' }
  return { ...wrapAcceptedTlsSocket(socket), dialled, peerSubject: certificate && subjectText(certificate) }
}

/**
 * A listener on 127.0.0.1 also accepts clients on `::1`. They are reported as coming from 127.0.0.1, so that the ACLs and quotas for that
 * address apply however a client resolves `localhost`. They get no `localPort`, because an IPv4 connection may have the same two ports.
 */
function asIpv4Client(socket: Socket): Socket {
  if (ipOf(socket.remoteAddress) !== ipv6Loopback) return socket
  return { ...socket, remoteAddress: socket.remoteAddress.replace(ipv6Loopback, loopback), localPort: undefined }
}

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
  if (failure === undefined) return wrapNodeSocket(attempt.socket)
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
