import { Duplex } from 'node:stream'
import { type ListenerTls, NetworkError, type TlsOptions } from '../../network.ts'
import { networkError } from '../network/network-error.ts'
import { startTls } from './tls-connect.ts'
import { tlsServer } from './tls-listen.ts'

const endpoint = { host: 'memory', port: 0 }

/** Connects the real TLS client to the real TLS server through memory. Resolves with the reason if either refuses the other. */
export async function tryHandshake(server: Omit<ListenerTls, 'refused'>, client: TlsOptions): Promise<string | undefined> {
  const [serverEnd, clientEnd] = connectedStreams()
  try {
    const byServer = new Promise<string | undefined>(resolve => {
      const listener = tlsServer({ ...server, refused: (_peer, reason) => resolve(reason) }, {}, socket => {
        socket.on('error', () => {})
        resolve(undefined)
      })
      listener.server.emit('connection', serverEnd)
    })
    const byClient = clientVerdict(client, clientEnd)
    const firstRefusal = await Promise.race([
      byClient.then(reason => reason ?? byServer),
      byServer.then(reason => reason ?? byClient),
    ])
    return firstRefusal?.replace(`${endpoint.host}:${endpoint.port}: `, '')
  } catch (error) {
    if (error instanceof NetworkError) return error.detail
    throw error
  } finally {
    serverEnd.destroy()
    clientEnd.destroy()
  }
}

async function clientVerdict(client: TlsOptions, stream: Duplex): Promise<string | undefined> {
  const carrier = () => Promise.resolve({ socket: stream })
  const { failureOf, socket } = await startTls(endpoint, { ...client, takesAnyName: true }, undefined, carrier)
  return await new Promise(resolve => {
    socket.on('error', error => resolve(networkError(error).detail))
    socket.once('secureConnect', () => resolve(failureOf()?.detail))
  })
}

/** Node 20 has no `duplexPair` before 20.17. */
function connectedStreams(): [Duplex, Duplex] {
  const writingTo = (other: () => Duplex) =>
    new Duplex({
      read() {},
      write(chunk: Buffer, _encoding, done) {
        setImmediate(() => {
          other().push(chunk)
          done()
        })
      },
    })
  const first: Duplex = writingTo(() => second)
  const second: Duplex = writingTo(() => first)
  return [first, second]
}
