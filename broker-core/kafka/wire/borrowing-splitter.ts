import { checkedSize, frameBytesMaxDefault, type FrameSplitter, sizeFieldBytes } from './frame-splitter.ts'

const firstBufferBytes = 64 * 1024
/** A larger buffer is released after its frame. */
const keptBufferBytes = 4 * 1024 * 1024

/**
 * A splitter whose frames are only lent, until the next push. A frame that arrives in pieces is put
 * together in a reused buffer, so that a stream of frames allocates nothing. Memory grows with the bytes received, never with the
 * size that a peer claims (WIRE-01).
 */
export function createBorrowingSplitter(frameBytesMax: number = frameBytesMaxDefault): FrameSplitter {
  let buffer = new Uint8Array(0)
  /** Bytes of the unfinished frame in `buffer`, including its size field. */
  let filled = 0

  function gather(piece: Uint8Array): void {
    const needed = filled + piece.length
    if (needed > buffer.length) {
      const larger = new Uint8Array(
        Math.max(firstBufferBytes, needed, Math.min(buffer.length * 2, frameBytesMax + sizeFieldBytes)),
      )
      larger.set(buffer.subarray(0, filled))
      buffer = larger
    }
    buffer.set(piece, filled)
    filled = needed
  }
  /**
   * Copies the missing bytes of the unfinished frame from `bytes` at `at`. Returns the position after them, and the frame when it
   * is complete.
   */
  function fill(bytes: Uint8Array, at: number): { at: number; frame: Uint8Array | undefined } {
    let from = at
    if (filled < sizeFieldBytes) {
      const end = Math.min(bytes.length, from + sizeFieldBytes - filled)
      gather(bytes.subarray(from, end))
      from = end
      if (filled < sizeFieldBytes) return { at: from, frame: undefined }
    }
    const frameEnd = sizeFieldBytes + checkedSize(buffer, 0, frameBytesMax)
    const end = Math.min(bytes.length, from + frameEnd - filled)
    gather(bytes.subarray(from, end))
    return { at: end, frame: filled === frameEnd ? buffer.subarray(sizeFieldBytes, frameEnd) : undefined }
  }

  return {
    heldBytes: () => filled,
    push(bytes, take) {
      const frames: Uint8Array[] = []
      let at = 0
      if (filled === 0 && buffer.length > keptBufferBytes) buffer = new Uint8Array(0)
      if (filled > 0) {
        const first = fill(bytes, 0)
        at = first.at
        if (first.frame !== undefined) {
          frames.push(first.frame)
          filled = 0
        }
      }
      if (filled > 0) return give(frames, take)
      for (let end = frameEndIn(bytes, at, frameBytesMax); end !== -1; end = frameEndIn(bytes, at, frameBytesMax)) {
        frames.push(bytes.subarray(at + sizeFieldBytes, end))
        at = end
      }
      if (at === bytes.length) return give(frames, take)
      // The first frame may still use the buffer, so the next one must not overwrite it.
      if (frames[0]?.buffer === buffer.buffer) buffer = new Uint8Array(0)
      fill(bytes, at)
      give(frames, take)
    },
  }
}

function give(frames: readonly Uint8Array[], take: (frame: Uint8Array) => void): void {
  for (const frame of frames) take(frame)
}

/** The end of the frame at `at`; -1 when it is incomplete. */
function frameEndIn(bytes: Uint8Array, at: number, frameBytesMax: number): number {
  if (bytes.length - at < sizeFieldBytes) return -1
  const end = at + sizeFieldBytes + checkedSize(bytes, at, frameBytesMax)
  return end > bytes.length ? -1 : end
}
