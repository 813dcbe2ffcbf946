// Splits a byte stream into Kafka's frames. A frame is one request or response, preceded by a size field: its length as an int32.
import { getInt32 } from '../base/bytes/big-endian.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { speaksHttp } from '../env/network.ts'

/** Default of `socket.request.max.bytes` (WIRE-01). */
export const frameBytesMaxDefault = 100 * 1024 * 1024
export const sizeFieldBytes = 4

export interface FrameSplitter {
  /**
   * Processes the next bytes of the stream, and calls `onFrame` for each frame that they complete, without its size field. It keeps no
   * reference to `bytes`. At a size that is negative or beyond the limit, it throws WireFormatError, and the stream is then unusable.
   */
  push(bytes: Uint8Array, onFrame: (frame: Uint8Array) => void): void
  /** Bytes of an unfinished frame, including its size field. */
  heldBytes(): number
}

interface CopyingSplitter extends FrameSplitter {
  /** The size that the unfinished frame claims; 0 if there is none, or its size field is incomplete. */
  announcedBytes(): number
}

const noBytes: Uint8Array = new Uint8Array(0)
const allocateBytes = (sizeBytes: number): Uint8Array => new Uint8Array(sizeBytes)

/**
 * Copies each frame into a buffer from `allocate`, which the receiver of the frame then owns. The size that a peer claims is not trusted
 * (WIRE-01): the buffer is at most twice as large as the bytes received for the frame, or as the largest earlier frame.
 */
export function createFrameSplitter(frameBytesMax: number = frameBytesMaxDefault, allocate = allocateBytes): CopyingSplitter {
  const sizeField = new Uint8Array(sizeFieldBytes)
  let sizeFieldFilled = 0
  // The unfinished frame: its announced size, its buffer, and how much of that buffer is filled.
  let frameBytes = 0
  let frame = noBytes
  let filled = 0
  let largestFrameBytes = 0

  // Both read functions copy as much as they can from `bytes` into the state above, and return the position of the first unread byte.
  function readSizeField(bytes: Uint8Array, start: number): number {
    let at = start
    while (sizeFieldFilled < sizeFieldBytes && at < bytes.length) sizeField[sizeFieldFilled++] = bytes[at++] as number
    if (sizeFieldFilled === sizeFieldBytes) frameBytes = checkedSize(sizeField, 0, frameBytesMax)
    return at
  }

  function readFrameContent(bytes: Uint8Array, at: number): number {
    const end = Math.min(bytes.length, at + frameBytes - filled)
    const needed = filled + end - at
    if (needed > frame.length) {
      const larger = allocate(Math.min(frameBytes, 2 * Math.max(needed, largestFrameBytes)))
      if (filled > 0) larger.set(frame.subarray(0, filled))
      frame = larger
    }
    frame.set(bytes.subarray(at, end), filled)
    filled = needed
    return end
  }

  return {
    heldBytes: () => sizeFieldFilled + filled,
    announcedBytes: () => (sizeFieldFilled === sizeFieldBytes ? frameBytes : 0),
    push(bytes, onFrame) {
      for (let at = 0; at < bytes.length; ) {
        at = sizeFieldFilled < sizeFieldBytes ? readSizeField(bytes, at) : readFrameContent(bytes, at)
        const isIncomplete = sizeFieldFilled < sizeFieldBytes || filled < frameBytes
        if (isIncomplete) continue
        const completeFrame = frame
        largestFrameBytes = Math.max(largestFrameBytes, frameBytes)
        sizeFieldFilled = 0
        filled = 0
        frame = noBytes
        onFrame(completeFrame)
      }
    },
  }
}

/** The first two bytes that a TLS client sends. Read as the start of a size field, they exceed any limit. */
const tlsHandshake = 0x1603
export const speaksTls =
  'the client speaks TLS, and this listener does not: it needs security.protocol=PLAINTEXT or SASL_PLAINTEXT'

/** The first four bytes of HTTP requests, which also exceed any limit when they are read as a size. */
const httpStart = /^(GET |POST|PUT |HEAD|DELE|OPTI|PATC|PRI )/

/** Reads the size field at `at`. Throws WireFormatError if it is negative or beyond the limit, with a hint for HTTP and TLS clients. */
export function checkedSize(bytes: Uint8Array, at: number, frameBytesMax: number): number {
  const size = getInt32(bytes, at)
  if (size >= 0 && size <= frameBytesMax) return size
  if (httpStart.test(String.fromCharCode(...bytes.subarray(at, at + sizeFieldBytes)))) throw new WireFormatError(speaksHttp)
  throw new WireFormatError(size >> 16 === tlsHandshake ? speaksTls : `a frame of ${size} bytes; the limit is ${frameBytesMax}`)
}
