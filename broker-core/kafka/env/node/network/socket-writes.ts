import { writeSync, writevSync } from 'node:fs'
import type * as net from 'node:net'
import { bytesAfter } from '../../../base/bytes/bytes-after.ts'

/** Node resets only plain TCP, and only before its end was sent. */
export function reset(socket: net.Socket): void {
  try {
    if (socket.writable) socket.resetAndDestroy()
  } catch {
    // It is closed below.
  }
  socket.destroy()
}

/** Returns what the system did not take. It never blocks. */
export function writeDirectly(descriptor: number, chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  try {
    const only = chunks.length === 1 ? chunks[0] : undefined
    return bytesAfter(chunks, only === undefined ? writevSync(descriptor, chunks) : writeSync(descriptor, only, 0, only.length))
  } catch {
    // The system's buffer is full, or the connection is broken. The stream waits for the one and reports the other.
    return chunks
  }
}

export function writeToStream(socket: net.Socket, chunks: readonly Uint8Array[], sent: (() => void) | undefined): void {
  const afterLast = sent && ((error?: Error | null) => (error || socket.destroyed ? undefined : sent()))
  if (chunks.length > 1) socket.cork()
  for (const [index, chunk] of chunks.entries()) socket.write(chunk, index === chunks.length - 1 ? afterLast : undefined)
  if (chunks.length > 1) socket.uncork()
}
