// Buffer pools for the request frames that a server receives, and for the records in its responses. All connections of a thread share
// them. A buffer is taken with `frameMemory` or `replyMemory`, and returned with `recycleFrame` or `recycleReply`.
import { BufferPool } from '../base/bytes/buffer-pool.ts'

const framePool = new BufferPool()
const replyPool = new BufferPool()

/** Small frames are slices of a shared buffer, because allocating a buffer for each would cost more than reading it. */
const SHARED_FRAME_BYTES_MAX = 1024
const SHARED_BUFFER_BYTES = 16 * 1024
let sharedBuffer = new ArrayBuffer(0)
let sharedUsedBytes = 0

export function frameMemory(sizeBytes: number): Uint8Array {
  if (sizeBytes > SHARED_FRAME_BYTES_MAX) return framePool.take(sizeBytes)
  if (sharedUsedBytes + sizeBytes > sharedBuffer.byteLength) {
    sharedBuffer = new ArrayBuffer(SHARED_BUFFER_BYTES)
    sharedUsedBytes = 0
  }
  sharedUsedBytes += sizeBytes
  return new Uint8Array(sharedBuffer, sharedUsedBytes - sizeBytes, sizeBytes)
}

/** Every request begins with its API key, which is 0 for Produce. */
export const isProduce = (frame: Uint8Array): boolean => frame[0] === 0 && frame[1] === 0

/**
 * Only the frames of Produce requests are reused. The handler of another request may keep a view on its frame, for example on the
 * subscription of a group member.
 */
export function recycleFrame(frame: Uint8Array): void {
  if (isProduce(frame)) framePool.giveBack(frame)
}

/** Memory for one chunk of one response. It is used again as soon as that response was sent, so keep no view on it. */
export const replyMemory = (sizeBytes: number): Uint8Array => replyPool.take(sizeBytes)

export function recycleReply(chunks: readonly Uint8Array[]): void {
  for (const chunk of chunks) replyPool.giveBack(chunk)
}
