import { writeSync, writevSync } from 'node:fs'
import * as net from 'node:net'
import { bytesAfter } from '../../base/bytes/bytes-after.ts'
import type { LendsBytes, NetworkError, Socket, SocketHandlers } from '../network.ts'
import { networkError } from './network-error.ts'

/** With more unsent bytes than this, `write` asks its caller to wait. The same number is read ahead of a paused reader. */
const highWaterBytes = 256 * 1024

export const socketOptions = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 30_000,
  highWaterMark: highWaterBytes,
} as const

/**
 * Node's streams cost more than a small request itself, and only the socket's handle leads past them. It is not documented, so both
 * of its uses here fall back to the streams where it is missing.
 */
interface WithHandle {
  _handle?: { readonly fd?: number } | null
}

/** All reads go into one buffer, which is passed to `take`. */
export interface LentReads {
  readonly onread: net.OnReadOpts
  take(bytes: Uint8Array): void
}

/** Each read is handled before the next one begins, on whatever connection. */
let sharedReadBuffer: ArrayBuffer | undefined

export function lentReads(until: LendsBytes): LentReads {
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
export function acceptedSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithHandle)._handle
  if (typeof handle?.fd !== 'number' || 'bun' in process.versions || 'deno' in process.versions)
    return nodeSocket(accepted.resume())
  ;(accepted as WithHandle)._handle = null
  accepted.destroy()
  const lending = lentReads('until-returned')
  const options = { handle, onread: lending.onread, highWaterMark: highWaterBytes, readable: true, writable: true }
  const socket = nodeSocket(new net.Socket(options), lending)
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
export function nodeSocket(socket: net.Socket, lending?: LentReads): Socket {
  let failure = socket.errored ? networkError(socket.errored) : undefined
  socket.on('error', error => (failure ??= networkError(error)))
  // Windows has no descriptors for sockets, and TLS must see the bytes first.
  const descriptor = 'encrypted' in socket ? -1 : ((socket as WithHandle)._handle?.fd ?? -1)
  return {
    remoteAddress: `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`,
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
  }
}

/** Returns what the system did not take. It never blocks. */
function writeDirectly(descriptor: number, chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  try {
    const only = chunks.length === 1 ? chunks[0] : undefined
    return bytesAfter(chunks, only === undefined ? writevSync(descriptor, chunks) : writeSync(descriptor, only, 0, only.length))
  } catch {
    // The system's buffer is full, or the connection is broken. The stream waits for the one and reports the other.
    return chunks
  }
}

function writeToStream(socket: net.Socket, chunks: readonly Uint8Array[], sent: (() => void) | undefined): void {
  const afterLast = sent && ((error?: Error | null) => (error || socket.destroyed ? undefined : sent()))
  if (chunks.length > 1) socket.cork()
  for (const [index, chunk] of chunks.entries()) socket.write(chunk, index === chunks.length - 1 ? afterLast : undefined)
  if (chunks.length > 1) socket.uncork()
}

function attach(socket: net.Socket, handlers: SocketHandlers, failure: () => NetworkError | undefined): void {
  socket.on('drain', () => handlers.drained())
  if (socket.closed) handlers.closed(failure())
  else socket.on('close', () => handlers.closed(failure()))
}
