// Decompresses whole values, for the steps of a decoder chain such as `gunzip>json`. Unlike the records of a batch, a value may be several
// streams in a row, as when files are concatenated. The codecs silently stop after the first stream, so this file finds where each one
// ends, and continues from there.
import { gunzipSync, inflateRawSync, inflateSync } from 'node:zlib'
import { DecompressionLimitError } from '../../../broker-core/kafka/env/codec.ts'
import {
  findZstdFrames,
  isSkippableMagic,
  isXerial,
  measureLz4Frame,
  viewOf,
  xerialBlocks,
  xerialMagic,
} from '../../../broker-core/kafka/env/compressed-frames.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { DecodeError } from './decoder.ts'

/** Each function returns all of the content or throws. */
export const decompressions = {
  gunzip: (bytes, bytesMax) => readAllStreams((rest, max) => readZlib(gunzipSync, rest, max), bytes, bytesMax),
  inflate(bytes, bytesMax) {
    const unpack = hasZlibHeader(bytes) ? inflateSync : inflateRawSync
    return readAllStreams((rest, max) => readZlib(unpack, rest, max), bytes, bytesMax)
  },
  lz4: (bytes, bytesMax) => readAllStreams(readLz4, bytes, bytesMax),
  zstd: (bytes, bytesMax) => readAllStreams(readZstd, bytes, bytesMax),
  snappy: (bytes, bytesMax) => readAllStreams(readSnappy, bytes, bytesMax),
} satisfies Record<string, (bytes: Uint8Array, bytesMax: number) => Uint8Array>

/** RFC 1950: the method is 8 (deflate), and the first two bytes are a multiple of 31. */
const hasZlibHeader = ([first = 0, second = 0]: Uint8Array): boolean => first % 16 === 8 && (first * 256 + second) % 31 === 0

/** Decompresses the first stream in the bytes. `end` is the position after it. */
type ReadStream = (bytes: Uint8Array, bytesMax: number) => { readonly content: Uint8Array; readonly end: number }

/** Limits the streams in one value, because setting up a codec takes time even for an empty stream. */
const streamsMax = 10_000

const lineFeed = 0x0a
const carriageReturn = 0x0d

/** Zeros and line breaks after the last stream are ignored. */
const isPadding = (byte: number): boolean => byte === 0 || byte === lineFeed || byte === carriageReturn

/** Decompresses one stream after another, and joins their content. `bytesMax` limits the total output. */
function readAllStreams(read: ReadStream, bytes: Uint8Array, bytesMax: number): Uint8Array {
  const paddingStart = bytes.findLastIndex(byte => !isPadding(byte)) + 1
  const parts: Uint8Array[] = []
  let outputBytesLeft = bytesMax
  let at = 0
  do {
    if (parts.length === streamsMax) throw new DecodeError(`has more than ${streamsMax} frames`)
    try {
      const { content, end } = read(bytes.subarray(at), outputBytesLeft)
      const isStuck = end === 0 && at < paddingStart
      if (isStuck) throw new DecodeError('no compressed data')
      parts.push(content)
      outputBytesLeft -= content.length
      at += end
    } catch (error) {
      if (isLimitError(error)) throw createLimitError(bytesMax)
      const isFirstStream = at === 0
      throw isFirstStream ? error : new DecodeError(`the data from byte ${at} on cannot be read: ${(error as Error).message}`)
    }
    if (outputBytesLeft < 0) throw createLimitError(bytesMax)
  } while (at < paddingStart)
  return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts)
}

const createLimitError = (bytesMax: number): DecodeError => new DecodeError(`expands to more than ${bytesMax} bytes`)

const isLimitError = (error: unknown): boolean =>
  error instanceof DecompressionLimitError || (error as { code?: string }).code === 'ERR_BUFFER_TOO_LARGE'

/** With `info`, zlib returns this instead of the buffer that its types declare. */
interface ZlibResult {
  readonly buffer: Buffer
  /** `bytesWritten` counts the input that zlib has consumed. */
  readonly engine: { readonly bytesWritten: number }
}

function readZlib(unpack: typeof gunzipSync, bytes: Uint8Array, bytesMax: number): ReturnType<ReadStream> {
  // zlib rejects a limit of 0.
  const maxOutputLength = Math.max(1, bytesMax)
  const { buffer, engine } = unpack(bytes, { maxOutputLength, info: true }) as unknown as ZlibResult
  return { content: buffer, end: engine.bytesWritten }
}

/** A skippable LZ4 frame has no content. It consists of a 4-byte magic number, a 4-byte length, and that many bytes. */
const skippableHeaderBytes = 8
const skippableLengthAt = 4
const littleEndian = true

const readLz4: ReadStream = (bytes, bytesMax) => {
  const view = viewOf(bytes)
  const isSkippable = bytes.length >= skippableHeaderBytes && isSkippableMagic(view.getUint32(0, littleEndian))
  const end = isSkippable ? skippableHeaderBytes + view.getUint32(skippableLengthAt, littleEndian) : measureLz4Frame(bytes).end
  if (end > bytes.length) throw new DecodeError('frame cut off')
  return { content: isSkippable ? new Uint8Array() : nodeCompression.decompress('lz4', bytes.subarray(0, end), bytesMax), end }
}

const readZstd: ReadStream = (bytes, bytesMax) => {
  const { end } = findZstdFrames(bytes)
  return { content: nodeCompression.decompress('zstd', bytes.subarray(0, end), bytesMax), end }
}

const xerialLengthBytes = 4

/**
 * Unlike the other codecs, the Snappy codec reads all concatenated streams at once, and doesn't report where it stopped. Raw Snappy
 * always uses all the bytes, while Xerial's format (snappy-java) may leave some.
 */
const readSnappy: ReadStream = (bytes, bytesMax) => {
  const content = nodeCompression.decompress('snappy', bytes, bytesMax)
  const unreadBytes = isXerial(bytes) ? countXerialTrailingBytes(bytes) : 0
  return { content, end: bytes.length - unreadBytes }
}

/**
 * Each Xerial stream consists of a header, which is `xerialMagic`, and of length-prefixed blocks. The codec ignores up to three bytes at
 * the end, which are too few for a length. Without the blocks, two headers and such bytes leave, for example, 34 bytes: 34 % 16 = 2.
 */
function countXerialTrailingBytes(bytes: Uint8Array): number {
  const headerBytes = xerialMagic.length
  const blockBytes = xerialBlocks(bytes).reduce((sum, block) => sum + xerialLengthBytes + block.length, 0)
  return (bytes.length - blockBytes) % headerBytes
}
