import { Duplex } from 'node:stream'
import { type ListenerTls, NetworkError, type TlsOptions } from '../../network.ts'
import { networkError } from '../network/network-error.ts'
import { startTls } from './tls-connect.ts'
import { tlsServer } from './tls-listen.ts'

/** A dummy address. It is removed from error messages. */
const endpoint = { host: 'memory', port: 0 }

/**
 * Tests whether two TLS configurations work together, by running a real handshake over in-memory streams. Resolves with the reason if
 * either side rejects the other, and with undefined on success.
 */
export async function tryHandshake(server: Omit<ListenerTls, 'refused'>, client: TlsOptions): Promise<string | undefined> {
  const [serverEnd, clientEnd] = createStreamPair()
  try {
    const serverRejection = new Promise<string | undefined>(resolve => {
      const listener = tlsServer({ ...server, refused: (_peer, reason) => resolve(reason) }, {}, socket => {
        socket.on('error', () => {})
        resolve(undefined)
      })
      listener.server.emit('connection', serverEnd)
    })
    const clientRejection = runClientHandshake(client, clientEnd)
    // The first rejection wins. A side that accepts has to wait for the other one.
    const firstRejection = await Promise.race([
      clientRejection.then(reason => reason ?? serverRejection),
      serverRejection.then(reason => reason ?? clientRejection),
    ])
    return firstRejection?.replace(`${endpoint.host}:${endpoint.port}: `, '')
  } catch (error) {
    if (error instanceof NetworkError) return error.detail
    throw error
  } finally {
    serverEnd.destroy()
    clientEnd.destroy()
  }
}

async function runClientHandshake(client: TlsOptions, stream: Duplex): Promise<string | undefined> {
  const openTransport = () => Promise.resolve({ socket: stream })
  // There is no real host, so no SNI name is sent, and any name in the server's certificate is accepted.
  const sniHostName = undefined
  const { failureOf: findCertificateProblem, socket } = await startTls(
    endpoint,
    { ...client, takesAnyName: true },
    sniHostName,
    openTransport,
  )
  return await new Promise(resolve => {
    socket.on('error', error => resolve(networkError(error).detail))
    socket.once('secureConnect', () => resolve(findCertificateProblem()?.detail))
  })
}

/** Returns two streams, each of which reads what the other writes. Node has `duplexPair` for this, but only since 20.17. */
function createStreamPair(): [Duplex, Duplex] {
  const createStreamTo = (other: () => Duplex) =>
    new Duplex({
      read() {},
      write(chunk: Buffer, _encoding, done) {
        setImmediate(() => {
          other().push(chunk)
          done()
        })
      },
    })
  const first: Duplex = createStreamTo(() => second)
  const second: Duplex = createStreamTo(() => first)
  return [first, second]
}
