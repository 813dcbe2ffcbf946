import * as net from 'node:net'
import type { Endpoint, Listener, Network, Socket, TlsOptions } from '../network.ts'
import { NetworkError } from '../network.ts'
import { addressTrials, noteAnswer } from './host-addresses.ts'
import { networkError } from './network-error.ts'
import { acceptedSocket, type LentReads, lentReads, nodeSocket, socketOptions } from './socket.ts'
import { namesToAskFor, startTls } from './tls-connect.ts'
import { subjectText, tlsServer } from './tls-listen.ts'

/** TCP and TLS of this machine. */
export const nodeNetwork: Network = {
  listen: (endpoint, onSocket, tls) =>
    new Promise((resolve, reject) => {
      const secured =
        tls === undefined
          ? undefined
          : tlsServer(tls, socketOptions, socket => {
              const certificate = socket.getPeerX509Certificate()
              onSocket({ ...nodeSocket(socket), peerSubject: certificate && subjectText(certificate) })
            })
      const server =
        secured?.server ??
        net.createServer({ ...socketOptions, pauseOnConnect: true }, socket => onSocket(acceptedSocket(socket)))
      const refuse = (error: Error): void => reject(networkError(error))
      server.once('error', refuse)
      server.listen({ host: endpoint.host, port: endpoint.port, backlog: 511 }, () => {
        server.off('error', refuse)
        // A connection that could not be accepted (too many open files) does not end the listener.
        server.on('error', () => {})
        resolve({ ...listenerOf(server), ...(secured === undefined ? {} : { renew: secured.renew }) })
      })
    }),
  async connect(endpoint, { timeoutMs, tls: tlsOptions, lendsBytes }) {
    if (tlsOptions === undefined) {
      const lending = lendsBytes === undefined ? undefined : lentReads(lendsBytes)
      const socket = plainSocket(endpoint, timeoutMs, lending)
      await connected(socket, 'connect', endpoint, timeoutMs)
      return nodeSocket(socket, lending)
    }
    let failure: unknown
    for (const name of namesToAskFor(endpoint.host, tlsOptions.serverName)) {
      try {
        return await secured(endpoint, tlsOptions, name, timeoutMs)
      } catch (error) {
        if (!isAboutName(error)) throw error
        failure ??= error
      }
    }
    throw failure
  },
}

/** With other certificates, or none, the peer may also be expected under another name. */
const isAboutName = (error: unknown): boolean => error instanceof NetworkError && (error.kind === 'tls' || error.kind === 'reset')

async function secured(endpoint: Endpoint, options: TlsOptions, name: string | undefined, timeoutMs: number): Promise<Socket> {
  const attempt = await startTls(endpoint, options, name, { ...socketOptions, ...addressTrials(timeoutMs) })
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
  if (error.kind !== 'reset') return error.kind === 'tls' ? new NetworkError('tls', `${host}:${port}: ${error.detail}`) : error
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

function listenerOf(server: net.Server): Listener {
  const address = server.address()
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    // Node's own callback waits for every open socket, but the port itself is free at once.
    close() {
      server.close()
      return new Promise(resolve => setImmediate(resolve))
    },
  }
}
