// Reads the layout of one zstd frame without decompressing it (RFC 8878, section 3.1.1). A frame is a header, then blocks until the one
// that is marked as the last, and then an optional checksum.

import { CompressionError } from './codec.ts'

export interface ZstdFrameLayout {
  /** The total decompressed size of the blocks that state it: uncompressed blocks, and those that repeat one byte. */
  readonly plainBytes: number
  /** The number of compressed blocks, which don't state their decompressed size. */
  readonly compressedBlockCount: number
  /** The decompressed size of the whole frame according to its header. Undefined if the header has none, or the frame is cut off. */
  readonly contentSize: number | undefined
  /** The position after the frame. If the frame is cut off, this is beyond the end of the bytes. */
  readonly end: number
}

const littleEndian = true
const magicBytes = 4
const checksumFieldBytes = 4
const blockHeaderBytes = 3
// The bits of the frame header descriptor, which is the byte after the magic number.
const contentSizeFlagShift = 6
const singleSegmentBit = 0x20
const checksumBit = 0x04
const dictionaryFlagMask = 0x03
const dictionaryIdBytesByFlag = [0, 1, 2, 4]
const contentSizeBytesByFlag = [1, 2, 4, 8]
// Block types. An RLE block stores one byte, and its size says how often that byte is repeated.
const rleBlock = 1
const compressedBlock = 2

/** `start` is the position of the frame's magic number. `view` is a view of `bytes`. */
export function scanZstdFrame(bytes: Uint8Array, view: DataView, start: number): ZstdFrameLayout {
  const { contentSizeAt, contentSizeBytes, checksumBytes } = readHeaderLayout(bytes, start)
  let position = contentSizeAt + contentSizeBytes
  let plainBytes = 0
  let compressedBlockCount = 0
  let isLastBlock = false
  while (!isLastBlock) {
    if (position + blockHeaderBytes > bytes.length) throw new CompressionError('zstd: block cut off')
    // Bit 0 of a block header marks the last block, bits 1 and 2 are the type, and the others are the size.
    const header = bytes[position]! | (bytes[position + 1]! << 8) | (bytes[position + 2]! << 16)
    isLastBlock = (header & 1) !== 0
    const type = (header >> 1) & 0b11
    const size = header >> 3
    if (type === compressedBlock) compressedBlockCount++
    else plainBytes += size
    position += blockHeaderBytes + (type === rleBlock ? 1 : size)
  }
  const hasContentSize = contentSizeBytes > 0 && position <= bytes.length
  const contentSize = hasContentSize ? readContentSize(view, contentSizeAt, contentSizeBytes) : undefined
  return { plainBytes, compressedBlockCount, contentSize, end: position + checksumBytes }
}

/** A header is the magic number, a descriptor byte, and three optional fields: window size, dictionary id and content size. */
function readHeaderLayout(bytes: Uint8Array, start: number) {
  const descriptorAt = start + magicBytes
  const descriptor = bytes[descriptorAt]!
  const isSingleSegment = (descriptor & singleSegmentBit) !== 0
  // A single-segment frame has no window size, and always has a content size.
  const windowBytes = isSingleSegment ? 0 : 1
  const dictionaryIdBytes = dictionaryIdBytesByFlag[descriptor & dictionaryFlagMask]!
  const contentSizeFlag = descriptor >> contentSizeFlagShift
  const hasContentSize = contentSizeFlag !== 0 || isSingleSegment
  return {
    contentSizeAt: descriptorAt + 1 + windowBytes + dictionaryIdBytes,
    contentSizeBytes: hasContentSize ? contentSizeBytesByFlag[contentSizeFlag]! : 0,
    checksumBytes: descriptor & checksumBit ? checksumFieldBytes : 0,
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
