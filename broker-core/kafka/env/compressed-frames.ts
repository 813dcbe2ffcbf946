// Finds the largest possible size of compressed data from its framing alone, so that nothing is decompressed that could exceed a limit.
// This file covers snappy, LZ4 and zstd, in that order. Snappy states the exact size. With the other two, each compressed block is counted
// at its maximum size, so the result is only an upper *bound*.

import { CompressionError, type CompressionName } from './codec.ts'
import { scanZstdFrame, type ZstdFrameLayout } from './zstd-frame-layout.ts'

const littleEndian = true
const int32Bytes = 4

export const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/**
 * Kafka wraps snappy in the "xerial" framing of snappy-java: this header, and then blocks that each start with an int32 length.
 * The header is `82 SNAPPY 00`, the version 1, and the compatible version 1.
 */
export const xerialMagic = new Uint8Array([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1])
const xerialHeaderBytes = 16
/** The part of the header before the two versions. */
const xerialSignature = xerialMagic.subarray(0, 8)

/** Whether a xerial header starts at `position`, with any versions. */
export const isXerial = (bytes: Uint8Array, position = 0): boolean =>
  position + xerialHeaderBytes <= bytes.length && xerialSignature.every((byte, index) => bytes[position + index] === byte)

/** Splits xerial data into raw snappy blocks. Like Java's decoder, it accepts repeated headers and ignores up to 3 trailing bytes. */
export function xerialBlocks(bytes: Uint8Array): Uint8Array[] {
  const view = viewOf(bytes)
  const blocks: Uint8Array[] = []
  let position = 0
  while (position + int32Bytes <= bytes.length) {
    if (isXerial(bytes, position)) {
      position += xerialHeaderBytes
      continue
    }
    const length = view.getInt32(position)
    position += int32Bytes
    if (length < 0 || position + length > bytes.length) throw new CompressionError(`snappy: block of ${length} bytes`)
    blocks.push(bytes.subarray(position, position + length))
    position += length
  }
  return blocks
}

// Each byte of a varint has seven bits of the value, lowest first, and a bit that says whether another byte follows.
const varintBytesMax = 5
const varintContinuationBit = 0x80
const varintValueMask = 0x7f

/** Returns the decompressed size, which a raw snappy block states at its start as a varint. The decoder enforces it. */
export function snappyBlockBytes(block: Uint8Array): number {
  let size = 0
  let scale = 1
  for (let position = 0; position < Math.min(varintBytesMax, block.length); position++) {
    const byte = block[position]!
    size += (byte & varintValueMask) * scale
    if ((byte & varintContinuationBit) === 0) return size
    scale *= 2 ** 7
  }
  throw new CompressionError('snappy: no length')
}

// An LZ4 frame is a magic number (4 bytes), the FLG byte, the BD byte, optional fields, a header checksum (1 byte), and then blocks.
const lz4Magic = 0x184d2204
const lz4FlagsPosition = 4
const lz4BlockDescriptorPosition = 5
const lz4HeaderBytesMin = 7
const lz4ContentSizeBytes = 8
// The bits of a frame's FLG byte.
const lz4IndependentBlocksBit = 0x20
const lz4BlockChecksumBit = 0x10
const lz4ContentSizeBit = 0x08
const lz4ContentChecksumBit = 0x04
const lz4DictionaryIdBit = 0x01
/** The maximum block size for each code in bits 4 to 6 of the BD byte. */
export const lz4BlockBytes: Readonly<Record<number, number>> = { 4: 65536, 5: 262144, 6: 1048576, 7: 4194304 }
export const lz4BlockBytesMax = 4194304
/** An LZ4 block decompresses to at most 255 times its size. */
const lz4RatioMax = 255

/** Returns the highest possible decompressed size of the first LZ4 frame. Decoders ignore anything after that frame. */
export const lz4OutputBound = (bytes: Uint8Array): number => measureLz4Frame(bytes).bound

/** Reads the block headers of the first frame. Returns the highest possible decompressed size, and the position after the frame. */
export function measureLz4Frame(bytes: Uint8Array): { readonly bound: number; readonly end: number } {
  if (bytes.length < lz4HeaderBytesMin) throw new CompressionError('lz4: frame cut off')
  const view = viewOf(bytes)
  if (view.getUint32(0, littleEndian) !== lz4Magic) throw new CompressionError('lz4: no frame')
  const flags = bytes[lz4FlagsPosition]!
  const blockSizeCode = (bytes[lz4BlockDescriptorPosition]! >> 4) & 0b111
  const blockMax = lz4BlockBytes[blockSizeCode]
  if (blockMax === undefined) throw new CompressionError('lz4: block size')
  const blockChecksumBytes = flags & lz4BlockChecksumBit ? int32Bytes : 0
  const contentChecksumBytes = flags & lz4ContentChecksumBit ? int32Bytes : 0
  const contentSizeBytes = flags & lz4ContentSizeBit ? lz4ContentSizeBytes : 0
  const dictionaryIdBytes = flags & lz4DictionaryIdBit ? int32Bytes : 0
  let position = lz4HeaderBytesMin + contentSizeBytes + dictionaryIdBytes
  let bound = 0
  for (;;) {
    if (position + int32Bytes > bytes.length) throw new CompressionError('lz4: block cut off')
    // The highest bit of a block header means "uncompressed", and the others are the size. A header of 0 ends the frame.
    const header = view.getUint32(position, littleEndian)
    if (header === 0) return { bound, end: position + int32Bytes + contentChecksumBytes }
    const size = header & 0x7fffffff
    const isUncompressed = header >>> 31 === 1
    bound += isUncompressed ? size : Math.min(blockMax, size * lz4RatioMax)
    position += int32Bytes + size + blockChecksumBytes
  }
}

/** LZ4 and zstd share the format of skippable frames: one of 16 magic numbers, a length, and data that decoders ignore. */
export const isSkippableMagic = (magic: number): boolean => magic >= 0x184d2a50 && magic <= 0x184d2a5f

const zstdMagic = 0xfd2fb528
/** The magic number and the length of a skippable frame. */
const skippableHeaderBytes = 8
/** No block decompresses to more than this. */
export const zstdBlockBytesMax = 128 * 1024

interface ZstdFrames {
  /** All frames except skippable ones. `bound` is the highest possible decompressed size of a frame. */
  readonly frames: readonly { readonly bytes: Uint8Array; readonly bound: number }[]
  /** The position after the last frame. */
  readonly end: number
}

/** Splits zstd data into its frames. Stops at the first bytes that are not a frame, and throws if those are the very first bytes. */
export function findZstdFrames(bytes: Uint8Array): ZstdFrames {
  const view = viewOf(bytes)
  const frames = []
  let position = 0
  while (position + skippableHeaderBytes <= bytes.length) {
    const magic = view.getUint32(position, littleEndian)
    if (isSkippableMagic(magic)) {
      position += skippableHeaderBytes + view.getUint32(position + int32Bytes, littleEndian)
      continue
    }
    if (magic !== zstdMagic) break
    const layout = scanZstdFrame(bytes, view, position)
    frames.push({ bytes: bytes.subarray(position, layout.end), bound: boundZstdFrame(layout) })
    position = layout.end
  }
  if (position > bytes.length) throw new CompressionError('zstd: frame cut off')
  if (position === 0 && bytes.length > 0) throw new CompressionError('zstd: no frame')
  return { frames, end: position }
}

/** Returns the highest possible decompressed size of a frame. */
function boundZstdFrame({ plainBytes, compressedBlockCount, contentSize }: ZstdFrameLayout): number {
  const boundFromBlocks = plainBytes + compressedBlockCount * zstdBlockBytesMax
  // The decoder enforces the content size that a header states, so it can be trusted as a bound.
  return contentSize === undefined ? boundFromBlocks : Math.min(boundFromBlocks, contentSize)
}

/** Throws CompressionError for framing that Java's decoders reject. Our decoders accept it, so that they can read any stored batch. */
export function checkFraming(codec: CompressionName | undefined, bytes: Uint8Array): void {
  if (codec === 'lz4' && (bytes[lz4FlagsPosition]! & lz4IndependentBlocksBit) === 0)
    throw new CompressionError('lz4: the blocks are linked, but Kafka requires independent blocks')
  if (codec === 'zstd' && findZstdFrames(bytes).end < bytes.length) throw new CompressionError('zstd: bytes after the last frame')
}
