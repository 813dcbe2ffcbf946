import { writeSync, writevSync } from 'node:fs'
import type * as net from 'node:net'
import { bytesAfter } from '../../../base/bytes/bytes-after.ts'

/** Closes the socket with a TCP reset if possible. Node cannot reset a TLS socket, or one that has sent its FIN, so those just close. */
export function reset(socket: net.Socket): void {
  try {
    if (socket.writable) socket.resetAndDestroy()
  } catch {
    // The socket is closed below.
  }
  socket.destroy()
}

/** Writes to a socket's file descriptor without blocking, bypassing Node's stream. Returns the bytes that could not be written. */
export function writeDirectly(descriptor: number, chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  try {
    const singleChunk = chunks.length === 1 ? chunks[0] : undefined
    const writtenBytes =
      singleChunk === undefined ? writevSync(descriptor, chunks) : writeSync(descriptor, singleChunk, 0, singleChunk.length)
    return bytesAfter(chunks, writtenBytes)
  } catch {
    // The send buffer is full, or the connection is broken. The caller then uses the stream, which waits for room or reports the error.
    return chunks
  }
}

/** Writes through Node's stream, in one batch. Calls `onSent` after the last chunk, unless the write failed or the socket was destroyed. */
export function writeToStream(socket: net.Socket, chunks: readonly Uint8Array[], onSent: (() => void) | undefined): void {
  const onLastChunkWritten = onSent && ((error?: Error | null) => (error || socket.destroyed ? undefined : onSent()))
  if (chunks.length > 1) socket.cork()
  for (const [index, chunk] of chunks.entries()) socket.write(chunk, index === chunks.length - 1 ? onLastChunkWritten : undefined)
  if (chunks.length > 1) socket.uncork()
}
