import { randomBytes, timingSafeEqual } from 'node:crypto'
import { connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { endpointText } from '../../../broker-core/kafka/env/address-mapping.ts'
import { type Endpoint, NetworkError, type NetworkErrorKind } from '../../../broker-core/kafka/env/network.ts'
import type { Tunnel } from './tunnel.ts'

/**
 * A relay is a local socket through which all Kafka clients of one cluster, including those in worker processes, share its tunnel (such as
 * SSH). A client sends one line: the token, followed by the broker's address as JSON. It receives one line, which is empty on success, or
 * has an error as JSON. After that, bytes are piped unchanged.
 */
export interface RelayAddress {
  readonly path: string
  /** Required because other users of this computer can open the socket too. */
  readonly token: string
  /** Names the tunnel in errors. */
  readonly tunnelName: string
}

const lineBytesMax = 4_096
const greetingTimeoutMs = 30_000
/** Further connections are closed immediately. */
const connectionsMax = 10_000

export function openRelay(tunnel: Tunnel, tunnelName: string): { readonly address: RelayAddress; close(): void } {
  const address = { path: newSocketPath(), token: randomBytes(24).toString('hex'), tunnelName }
  const sockets = new Set<Socket>()
  const server = createServer(socket => {
    sockets.add(socket)
    socket.on('error', () => {}).on('close', () => sockets.delete(socket))
    serveClient(socket, address.token, tunnel).catch(() => socket.destroy())
  })
  server.maxConnections = connectionsMax
  // If listening fails, the clients report the error when they connect.
  server.on('error', () => {})
  server.listen(address.path).unref()
  return {
    address,
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}

/** Uses a named pipe on Windows and an abstract socket (`\0…`) on Linux, because those disappear with the process, even after a kill. */
function newSocketPath(): string {
  const name = `brokerbench-${randomBytes(9).toString('hex')}`
  if (process.platform === 'win32') return `\\\\.\\pipe\\${name}`
  return process.platform === 'linux' ? `\0${name}` : join(tmpdir(), name)
}

async function serveClient(socket: Socket, token: string, tunnel: Tunnel): Promise<void> {
  const line = await readLine(socket, greetingTimeoutMs)
  const hasValidToken = timingSafeEqual(Buffer.from(line.slice(0, token.length)), Buffer.from(token))
  if (!hasValidToken) return void socket.destroy()
  try {
    const stream = await tunnel.open(JSON.parse(line.slice(token.length)) as Endpoint)
    socket.write('\n')
    pipeAndFlush(socket, stream)
    pipeAndFlush(stream, socket)
  } catch (error) {
    const { kind, detail } = error instanceof NetworkError ? error : { kind: 'unreachable', detail: (error as Error).message }
    // `resume` discards any unread input, which would keep the socket from closing.
    socket.resume().end(`${JSON.stringify({ kind, detail: detail.slice(0, 1_000) })}\n`)
  }
}

/** Pipes one direction. When the source closes, buffered data is still flushed to the destination. */
function pipeAndFlush(from: Duplex, to: Duplex): void {
  const finish = () => to.resume().end(() => to.destroy())
  from.on('error', () => from.destroy())
  if (from.closed) finish()
  else from.once('close', finish).pipe(to)
}

/** Connects to a broker through the relay. Rejects with NetworkError. */
export async function dialRelay(relay: RelayAddress, { host, port }: Endpoint, timeoutMs: number): Promise<Socket> {
  const socket = connect(relay.path).on('error', () => {})
  socket.write(`${relay.token}${JSON.stringify({ host, port })}\n`)
  const line = await readLine(socket, timeoutMs).catch((error: NetworkError) => {
    throw new NetworkError(error.kind, `${endpointText({ host, port })} through ${relay.tunnelName}: ${error.detail}`)
  })
  if (line === '') return socket
  socket.destroy()
  const { kind, detail } = JSON.parse(line) as { readonly kind: NetworkErrorKind; readonly detail: string }
  throw new NetworkError(kind, detail)
}

/** Reads one line and leaves any further bytes in the socket. Destroys the socket on failure. */
function readLine(socket: Socket, timeoutMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    let bytes = Buffer.alloc(0)
    const timer = setTimeout(() => fail('timeout', `no connection within ${timeoutMs} ms`), timeoutMs)
    const onClose = () => fail('reset', 'the tunnel is closed')
    function stopListening(): void {
      clearTimeout(timer)
      socket.off('readable', read).off('close', onClose)
    }
    function fail(kind: NetworkErrorKind, detail: string): void {
      stopListening()
      socket.destroy()
      reject(new NetworkError(kind, detail))
    }
    function read(): void {
      bytes = Buffer.concat([bytes, (socket.read() as Buffer | null) ?? Buffer.alloc(0)])
      const end = bytes.indexOf('\n')
      if (end === -1) return bytes.length > lineBytesMax ? fail('reset', 'the line is too long') : undefined
      stopListening()
      if (end + 1 < bytes.length) socket.unshift(bytes.subarray(end + 1))
      resolve(bytes.toString('utf8', 0, end))
    }
    socket.on('readable', read).on('close', onClose)
  })
}
