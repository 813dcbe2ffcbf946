import { checkedSize, frameBytesMaxDefault, type FrameSplitter, sizeFieldBytes } from './frame-splitter.ts'

const initialBufferBytes = 64 * 1024
/** A buffer that has grown beyond this size is released once its frame is complete. */
const retainedBufferBytesMax = 4 * 1024 * 1024

/**
 * Splits a byte stream into Kafka's frames, each of which starts with an int32 size. The caller only borrows a frame: it is valid
 * until the next push. A complete frame is a view of the pushed bytes, and one that arrives in pieces is assembled in a reused buffer.
 * Memory grows with the bytes received, never with the size that a peer claims (WIRE-01).
 */
export function createBorrowingSplitter(frameBytesMax: number = frameBytesMaxDefault): FrameSplitter {
  let buffer = new Uint8Array(0)
  /** Bytes of the unfinished frame in `buffer`, including its size field. */
  let bufferedBytes = 0

  function appendToBuffer(piece: Uint8Array): void {
    const needed = bufferedBytes + piece.length
    if (needed > buffer.length) {
      const doubledBytes = Math.min(buffer.length * 2, frameBytesMax + sizeFieldBytes)
      const larger = new Uint8Array(Math.max(initialBufferBytes, needed, doubledBytes))
      larger.set(buffer.subarray(0, bufferedBytes))
      buffer = larger
    }
    buffer.set(piece, bufferedBytes)
    bufferedBytes = needed
  }
  /**
   * Copies the missing bytes of the unfinished frame from `bytes` at `at`. Returns the position after them, and the frame when it
   * is complete.
   */
  function continueFrame(bytes: Uint8Array, at: number): { at: number; frame: Uint8Array | undefined } {
    let from = at
    // Complete the size field first, because it says how many bytes follow.
    if (bufferedBytes < sizeFieldBytes) {
      const end = Math.min(bytes.length, from + sizeFieldBytes - bufferedBytes)
      appendToBuffer(bytes.subarray(from, end))
      from = end
      if (bufferedBytes < sizeFieldBytes) return { at: from, frame: undefined }
    }
    const frameEnd = sizeFieldBytes + checkedSize(buffer, 0, frameBytesMax)
    const end = Math.min(bytes.length, from + frameEnd - bufferedBytes)
    appendToBuffer(bytes.subarray(from, end))
    return { at: end, frame: bufferedBytes === frameEnd ? buffer.subarray(sizeFieldBytes, frameEnd) : undefined }
  }

  return {
    heldBytes: () => bufferedBytes,
    push(bytes, onFrame) {
      const frames: Uint8Array[] = []
      let at = 0
      if (bufferedBytes === 0 && buffer.length > retainedBufferBytesMax) buffer = new Uint8Array(0)
      // 1. Continue the frame that an earlier push left unfinished.
      if (bufferedBytes > 0) {
        const continued = continueFrame(bytes, 0)
        at = continued.at
        if (continued.frame !== undefined) {
          frames.push(continued.frame)
          bufferedBytes = 0
        }
      }
      if (bufferedBytes > 0) return deliverFrames(frames, onFrame)
      // 2. Take the frames that lie completely within `bytes`, without copying them.
      for (let end = findFrameEnd(bytes, at, frameBytesMax); end !== -1; end = findFrameEnd(bytes, at, frameBytesMax)) {
        frames.push(bytes.subarray(at + sizeFieldBytes, end))
        at = end
      }
      if (at === bytes.length) return deliverFrames(frames, onFrame)
      // 3. Buffer the start of the next frame. If the frame from step 1 still occupies the buffer, use a new one.
      if (frames[0]?.buffer === buffer.buffer) buffer = new Uint8Array(0)
      continueFrame(bytes, at)
      deliverFrames(frames, onFrame)
    },
  }
}

function deliverFrames(frames: readonly Uint8Array[], onFrame: (frame: Uint8Array) => void): void {
  for (const frame of frames) onFrame(frame)
}

/** The end of the frame at `at`; -1 when it is incomplete. */
function findFrameEnd(bytes: Uint8Array, at: number, frameBytesMax: number): number {
  if (bytes.length - at < sizeFieldBytes) return -1
  const end = at + sizeFieldBytes + checkedSize(bytes, at, frameBytesMax)
  return end > bytes.length ? -1 : end
}
