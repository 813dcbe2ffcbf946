// Adapts a connected Node socket to our own `Socket` interface. Node's streams cost more CPU time than a small request does, so reads
// and writes bypass them where that is possible.
import type * as net from 'node:net'
import type { NetworkError, Socket, SocketHandlers } from '../../network.ts'
import { networkError } from './network-error.ts'
import { reset, writeDirectly, writeToStream } from './socket-writes.ts'

/** With more unsent bytes than this, `write` asks its caller to wait. The same number is read ahead of a paused reader. */
export const socketHighWaterBytes = 256 * 1024

/** A socket with Node's internal handle. The handle is not documented, so code that uses it must fall back to streams if it is missing. */
export interface WithNodeHandle {
  _handle?: { readonly fd?: number; useUserBuffer?(buffer: Uint8Array): void } | null
}

/** A socket that was created with Node's `onread` option emits no `data` events. Its `onread` callback calls `onData` instead. */
export interface ReadReceiver {
  /** `setHandlers` assigns the data handler to this field. */
  onData: (bytes: Uint8Array) => void
}

/**
 * The handlers must be set in the same turn of the event loop, since bytes may arrive afterwards. After the socket is closed, `write`
 * ignores its bytes.
 */
export function wrapNodeSocket(socket: net.Socket, receiver?: ReadReceiver): Socket {
  let failure = socket.errored ? networkError(socket.errored) : undefined
  socket.on('error', error => (failure ??= networkError(error)))
  // Writing directly to the file descriptor is faster than Node's stream. With TLS, and on Windows, there is no usable descriptor.
  const descriptor = 'encrypted' in socket ? -1 : ((socket as WithNodeHandle)._handle?.fd ?? -1)
  const hasDescriptor = descriptor >= 0
  return {
    remoteAddress: `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`,
    localPort: socket.localPort,
    setHandlers(handlers) {
      if (receiver === undefined) socket.on('data', bytes => handlers.data(bytes))
      else receiver.onData = bytes => handlers.data(bytes)
      attachDrainAndClose(socket, handlers, () => failure)
    },
    write(chunks, onSent) {
      if (!socket.writable) return false
      // A direct write must not overtake bytes that are still waiting in the stream.
      const unwrittenChunks = hasDescriptor && socket.writableLength === 0 ? writeDirectly(descriptor, chunks) : chunks
      if (unwrittenChunks.length > 0) writeToStream(socket, unwrittenChunks, onSent && (() => onSent(chunks)))
      else onSent?.(chunks)
      return socket.writableLength <= socketHighWaterBytes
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
