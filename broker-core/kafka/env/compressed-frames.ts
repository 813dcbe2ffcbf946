// Finds the largest possible size of compressed data from its framing alone, so that nothing is decompressed that could exceed a limit.
// The size is exact for snappy. For lz4 and zstd frames without a content size, each block counts with its maximum.

import { CompressionError, type CompressionName } from './codec.ts'

const littleEndian = true
const int32Bytes = 4

const xerialHeaderBytes = 16
/**
 * Kafka wraps snappy in the "xerial" framing of snappy-java: this header, and then blocks that each start with an int32 length.
 * The header is `82 SNAPPY 00`, the version 1, and the compatible version 1.
 */
export const xerialMagic = new Uint8Array([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1])
/** The part of the header before the two versions. */
const xerialSignature = xerialMagic.subarray(0, 8)

/** Whether a xerial header starts at `position`, with any versions. */
export const isXerial = (bytes: Uint8Array, position = 0): boolean =>
  position + xerialHeaderBytes <= bytes.length && xerialSignature.every((byte, index) => bytes[position + index] === byte)

/** Splits xerial data into raw snappy blocks. Like Java's decoder, it accepts repeated headers and ignores up to 3 trailing bytes. */
export function xerialBlocks(bytes: Uint8Array): Uint8Array[] {
  const view = viewOf(bytes)
  const blocks: Uint8Array[] = []
  for (let position = 0; position + int32Bytes <= bytes.length; ) {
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
const zstdBlockHeaderBytes = 3
// The bits of the frame header descriptor, which is the byte after the magic number.
const zstdContentSizeFlagShift = 6
const zstdSingleSegmentBit = 0x20
const zstdChecksumBit = 0x04
const zstdDictionaryFlagMask = 0x03
const zstdDictionaryIdBytesByFlag = [0, 1, 2, 4]
const zstdContentSizeBytesByFlag = [1, 2, 4, 8]
// Block types. An RLE block stores one byte, and its size says how often that byte is repeated.
const zstdRleBlock = 1
const zstdCompressedBlock = 2
export const zstdBlockBytesMax = 128 * 1024

interface ZstdFrames {
  /** All frames except skippable ones. `bound` is the highest possible decompressed size of a frame. */
  readonly frames: readonly { readonly bytes: Uint8Array; readonly bound: number }[]
  /** The position after the last frame. */
  readonly end: number
}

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
    const { bound, end } = measureZstdFrame(bytes, view, position)
    frames.push({ bytes: bytes.subarray(position, end), bound })
    position = end
  }
  if (position > bytes.length) throw new CompressionError('zstd: frame cut off')
  if (position === 0 && bytes.length > 0) throw new CompressionError('zstd: no frame')
  return { frames, end: position }
}

/** RFC 8878 section 3.1.1: header, then blocks until the one marked last, then an optional checksum. */
function measureZstdFrame(bytes: Uint8Array, view: DataView, start: number): { bound: number; end: number } {
  const { contentSizeAt, contentSizeBytes, checksumBytes } = readZstdHeaderLayout(bytes, start)
  let position = contentSizeAt + contentSizeBytes
  let bound = 0
  for (let isLast = false; !isLast; ) {
    if (position + zstdBlockHeaderBytes > bytes.length) throw new CompressionError('zstd: block cut off')
    // Bit 0 of a block header marks the last block, bits 1 and 2 are the type, and the others are the size.
    const header = bytes[position]! | (bytes[position + 1]! << 8) | (bytes[position + 2]! << 16)
    const size = header >> 3
    const type = (header >> 1) & 3
    isLast = (header & 1) !== 0
    bound += type === zstdCompressedBlock ? zstdBlockBytesMax : size
    position += zstdBlockHeaderBytes + (type === zstdRleBlock ? 1 : size)
  }
  // The decoder enforces the content size that a header states, so it can be trusted as a bound.
  if (contentSizeBytes > 0 && position <= bytes.length)
    bound = Math.min(bound, readContentSize(view, contentSizeAt, contentSizeBytes))
  return { bound, end: position + checksumBytes }
}

/** A header is the magic number, a descriptor byte, and three optional fields: window size, dictionary id and content size. */
function readZstdHeaderLayout(bytes: Uint8Array, start: number) {
  const descriptorAt = start + int32Bytes
  const descriptor = bytes[descriptorAt]!
  const isSingleSegment = (descriptor & zstdSingleSegmentBit) !== 0
  const windowBytes = isSingleSegment ? 0 : 1
  const dictionaryIdBytes = zstdDictionaryIdBytesByFlag[descriptor & zstdDictionaryFlagMask]!
  const contentSizeFlag = descriptor >> zstdContentSizeFlagShift
  const hasContentSize = contentSizeFlag !== 0 || isSingleSegment
  return {
    contentSizeAt: descriptorAt + 1 + windowBytes + dictionaryIdBytes,
    contentSizeBytes: hasContentSize ? zstdContentSizeBytesByFlag[contentSizeFlag]! : 0,
    checksumBytes: descriptor & zstdChecksumBit ? int32Bytes : 0,
  }
}

/** The field has 1, 2, 4 or 8 bytes. The 2-byte form stores the size minus 256. */
function readContentSize(view: DataView, position: number, fieldBytes: number): number {
  switch (fieldBytes) {
    case 1:
      return view.getUint8(position)
    case 2:
      return view.getUint16(position, littleEndian) + 256
    case 4:
      return view.getUint32(position, littleEndian)
    default:
      return Number(view.getBigUint64(position, littleEndian))
  }
}

/** Throws CompressionError for framing that Java's decoders reject. Our decoders accept it, so that they can read any stored batch. */
export function checkFraming(codec: CompressionName | undefined, bytes: Uint8Array): void {
  if (codec === 'lz4' && (bytes[lz4FlagsPosition]! & lz4IndependentBlocksBit) === 0)
    throw new CompressionError('lz4: the blocks are linked, but Kafka requires independent blocks')
  if (codec === 'zstd' && findZstdFrames(bytes).end < bytes.length) throw new CompressionError('zstd: bytes after the last frame')
}

export const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
