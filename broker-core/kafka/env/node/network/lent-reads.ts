// Node normally allocates a buffer for every read from a socket. To avoid that, a socket can *lend* its bytes: it reads into a reused
// buffer, so the bytes are valid only until the data handler returns (`until-returned`), or until the connection's next read
// (`until-next`). A client socket does that with Node's `onread` option. Accepted sockets lack that option, and need workarounds.
import * as net from 'node:net'
import type { LendsBytes, Socket } from '../../network.ts'
import { type ReadReceiver, socketHighWaterBytes, type WithNodeHandle, wrapNodeSocket } from './node-socket.ts'

/** Create the socket with `onread`, and then pass this object to `wrapNodeSocket`, which sets `onData` to the data handler. */
export interface LentReads extends ReadReceiver {
  readonly onread: net.OnReadOpts
}

/** All `until-returned` connections can share one buffer, because each read is handled before the next one begins. */
let sharedReadBuffer: ArrayBuffer | undefined

export function createLentReads(lendingPeriod: LendsBytes): LentReads {
  const buffer =
    lendingPeriod === 'until-next'
      ? new ArrayBuffer(socketHighWaterBytes)
      : (sharedReadBuffer ??= new ArrayBuffer(socketHighWaterBytes))
  const lent: LentReads = {
    onread: {
      buffer: new Uint8Array(buffer),
      callback(count) {
        lent.onData(new Uint8Array(buffer, 0, count))
        // False would pause the socket.
        return true
      },
    },
    onData: () => {},
  }
  return lent
}

/**
 * Wraps a plain connection that a server accepted with `pauseOnConnect`. Node accepts `onread` only when a socket is created, so the
 * handle is moved to a new socket.
 */
export function wrapAcceptedSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithNodeHandle)._handle
  const canMoveHandle = typeof handle?.fd === 'number' && !('bun' in process.versions || 'deno' in process.versions)
  if (!canMoveHandle) return wrapNodeSocket(accepted.resume())
  ;(accepted as WithNodeHandle)._handle = null
  accepted.destroy()
  const lending = createLentReads('until-returned')
  const options = { handle, onread: lending.onread, highWaterMark: socketHighWaterBytes, readable: true, writable: true }
  return copyUnlessBorrowed(wrapNodeSocket(new net.Socket(options), lending))
}

/**
 * Wraps a TLS connection when its handshake ends. librdkafka sends about one TLS record for each message, and Node's stream would allocate
 * memory for each. Node supports `onread` only for TLS clients, so this sets the socket's private symbols as that option would.
 */
export function wrapAcceptedTlsSocket(accepted: net.Socket): Socket {
  const handle = (accepted as WithNodeHandle)._handle
  const [bufferKey, callbackKey] = ['kBuffer', 'kBufferCb'].map(name =>
    Object.getOwnPropertySymbols(accepted).find(({ description }) => description === name),
  )
  // The stream is used if Node's internals have changed, or if the stream has already buffered some bytes.
  if (handle?.useUserBuffer === undefined || bufferKey === undefined || callbackKey === undefined || accepted.readableLength > 0)
    return wrapNodeSocket(accepted)
  const lending = createLentReads('until-returned')
  Object.assign(accepted, { [bufferKey]: lending.onread.buffer, [callbackKey]: lending.onread.callback })
  handle.useUserBuffer(lending.onread.buffer as Uint8Array)
  return copyUnlessBorrowed(wrapNodeSocket(accepted, lending))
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
