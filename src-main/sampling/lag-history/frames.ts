// The files of the lag history consist of frames, so that a reader can detect a torn or damaged block. A frame is the length of its
// payload and the payload's xxHash32, both as big-endian int32, followed by the payload.
import { getUint32, setInt32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { xxh32 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import type { Reader } from '../../../broker-core/kafka/base/bytes/reader.ts'
import type { Writer } from '../../../broker-core/kafka/base/bytes/writer.ts'
import type { Series } from './segment.ts'
import { encode, readBytes, readCompactString, writeAmount, writeBytes } from './series-codec.ts'

export const frameHeaderBytes = 8
/** The position of the hash in the header, after the length. */
const hashPosition = 4

export function encodeFrame(write: (writer: Writer) => void): Uint8Array {
  const payload = encode(write)
  const frame = new Uint8Array(frameHeaderBytes + payload.length)
  setInt32(frame, 0, payload.length)
  setInt32(frame, hashPosition, xxh32(payload))
  frame.set(payload, frameHeaderBytes)
  return frame
}

/** Returns the payload of the frame at this position, or undefined if it is incomplete or damaged. */
export function decodeFrame(bytes: Uint8Array, position = 0): Uint8Array | undefined {
  const start = position + frameHeaderBytes
  if (start > bytes.length) return undefined
  const length = getUint32(bytes, position)
  const hash = getUint32(bytes, position + hashPosition)
  const payload = bytes.subarray(start, start + length)
  return payload.length === length && xxh32(payload) === hash ? payload : undefined
}

/** Writes a series, such as the lag samples of one group, into a payload: its key, its highest value, and its encoded entries. */
export function writeSeries(writer: Writer, { key, peak, bytes }: Series): void {
  writer.compactString(key)
  writeAmount(writer, peak)
  writeBytes(writer, bytes)
}

export const readSeries = (reader: Reader): Series => ({
  key: readCompactString(reader),
  peak: reader.varlong(),
  bytes: readBytes(reader),
})
