// Finds the largest possible size of compressed data from its framing alone, so that nothing is decompressed that could exceed a limit.
// The size is exact for snappy. For lz4 and zstd frames without a content size, each block counts with its maximum.

import { CompressionError, type CompressionName } from './codec.ts'

const xerialHeaderBytes = 16
/** `82 SNAPPY 00`, version 1, compatible with 1. */
export const xerialMagic = new Uint8Array([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1])

/** The versions after the first eight bytes do not matter. */
export const isXerial = (bytes: Uint8Array, at = 0): boolean =>
  at + xerialHeaderBytes <= bytes.length && xerialMagic.every((byte, index) => index >= 8 || bytes[at + index] === byte)

/** Raw snappy blocks of xerial streams. As in Java's decoder, streams may follow each other, and an incomplete length ends them. */
export function xerialBlocks(bytes: Uint8Array): Uint8Array[] {
  const view = viewOf(bytes)
  const blocks: Uint8Array[] = []
  for (let at = 0; at + 4 <= bytes.length; ) {
    if (isXerial(bytes, at)) {
      at += xerialHeaderBytes
      continue
    }
    const length = view.getInt32(at)
    at += 4
    if (length < 0 || at + length > bytes.length) throw new CompressionError(`snappy: block of ${length} bytes`)
    blocks.push(bytes.subarray(at, at + length))
    at += length
  }
  return blocks
}

/** The decompressed size that a raw snappy block states. The decoder enforces it. */
export function snappyBlockBytes(block: Uint8Array): number {
  let size = 0
  let scale = 1
  for (let at = 0; at < Math.min(5, block.length); at++) {
    const byte = block[at]!
    size += (byte & 127) * scale
    if (byte < 128) return size
    scale *= 128
  }
  throw new CompressionError('snappy: no length')
}

const lz4Magic = 0x184d2204
// The bits of a frame's FLG byte.
const lz4IndependentBlocksBit = 0x20
const lz4BlockChecksumBit = 0x10
const lz4ContentSizeBit = 0x08
const lz4ContentChecksumBit = 0x04
const lz4DictionaryIdBit = 0x01
export const lz4BlockBytes: Readonly<Record<number, number>> = { 4: 65536, 5: 262144, 6: 1048576, 7: 4194304 }
export const lz4BlockBytesMax = 4194304
/** An LZ4 block decompresses to at most 255 times its size. */
const lz4RatioMax = 255

/** Upper limit for the first LZ4 frame in `bytes`; decoders stop after it. */
export const lz4OutputBound = (bytes: Uint8Array): number => measureLz4Frame(bytes).bound

/** Reads the block headers of the first frame. `end` is the position after it. */
export function measureLz4Frame(bytes: Uint8Array): { readonly bound: number; readonly end: number } {
  if (bytes.length < 7) throw new CompressionError('lz4: frame cut off')
  const view = viewOf(bytes)
  if (view.getUint32(0, true) !== lz4Magic) throw new CompressionError('lz4: no frame')
  const flags = bytes[4]!
  const blockMax = lz4BlockBytes[(bytes[5]! >> 4) & 7]
  if (blockMax === undefined) throw new CompressionError('lz4: block size')
  const blockChecksumBytes = flags & lz4BlockChecksumBit ? 4 : 0
  let at = 7 + (flags & lz4ContentSizeBit ? 8 : 0) + (flags & lz4DictionaryIdBit ? 4 : 0)
  let bound = 0
  for (;;) {
    if (at + 4 > bytes.length) throw new CompressionError('lz4: block cut off')
    const header = view.getUint32(at, true)
    if (header === 0) return { bound, end: at + 4 + (flags & lz4ContentChecksumBit ? 4 : 0) }
    const size = header & 0x7fffffff
    const isUncompressed = header >>> 31 === 1
    bound += isUncompressed ? size : Math.min(blockMax, size * lz4RatioMax)
    at += 4 + size + blockChecksumBytes
  }
}

/** LZ4 and zstd share the format of skippable frames: one of 16 magic numbers, a length, and data that decoders ignore. */
export const isSkippableMagic = (magic: number): boolean => magic >>> 4 === 0x184d2a5

const zstdMagic = 0xfd2fb528
const zstdRleBlock = 1
const zstdCompressedBlock = 2
export const zstdBlockBytesMax = 128 * 1024

interface ZstdFrames {
  /** Without skippable frames. `bound` limits the decompressed size; the decoder enforces a stated size, so that can be used. */
  readonly frames: readonly { readonly bytes: Uint8Array; readonly bound: number }[]
  /** The position after the last frame. */
  readonly end: number
}

export function findZstdFrames(bytes: Uint8Array): ZstdFrames {
  const view = viewOf(bytes)
  const frames = []
  let at = 0
  while (at + 8 <= bytes.length) {
    const magic = view.getUint32(at, true)
    if (isSkippableMagic(magic)) {
      at += 8 + view.getUint32(at + 4, true)
      continue
    }
    if (magic !== zstdMagic) break
    const { bound, end } = measureZstdFrame(bytes, view, at)
    frames.push({ bytes: bytes.subarray(at, end), bound })
    at = end
  }
  if (at > bytes.length) throw new CompressionError('zstd: frame cut off')
  if (at === 0 && bytes.length > 0) throw new CompressionError('zstd: no frame')
  return { frames, end: at }
}

/** RFC 8878 section 3.1.1: header, then blocks until the one marked last, then an optional checksum. */
function measureZstdFrame(bytes: Uint8Array, view: DataView, start: number): { bound: number; end: number } {
  const descriptor = bytes[start + 4]!
  const isSingleSegment = (descriptor & 0x20) !== 0
  const windowBytes = isSingleSegment ? 0 : 1
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3]!
  const checksumBytes = descriptor & 4 ? 4 : 0
  const sizeFlag = descriptor >> 6
  const hasContentSize = sizeFlag !== 0 || isSingleSegment
  const contentSizeAt = start + 5 + windowBytes + dictionaryBytes
  let at = contentSizeAt + (hasContentSize ? 1 << sizeFlag : 0)
  let bound = 0
  for (let isLast = false; !isLast; ) {
    if (at + 3 > bytes.length) throw new CompressionError('zstd: block cut off')
    const header = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16)
    const size = header >> 3
    const type = (header >> 1) & 3
    isLast = (header & 1) !== 0
    bound += type === zstdCompressedBlock ? zstdBlockBytesMax : size
    at += 3 + (type === zstdRleBlock ? 1 : size)
  }
  if (hasContentSize && at <= bytes.length) bound = Math.min(bound, readContentSize(view, contentSizeAt, sizeFlag))
  return { bound, end: at + checksumBytes }
}

function readContentSize(view: DataView, at: number, sizeFlag: number): number {
  switch (sizeFlag) {
    case 0:
      return view.getUint8(at)
    case 1:
      return view.getUint16(at, true) + 256
    case 2:
      return view.getUint32(at, true)
    default:
      return Number(view.getBigUint64(at, true))
  }
}

/** Throws CompressionError for framing that Java's decoders reject but ours tolerate, as they must for stored batches. */
export function checkFraming(codec: CompressionName | undefined, bytes: Uint8Array): void {
  if (codec === 'lz4' && (bytes[4]! & lz4IndependentBlocksBit) === 0)
    throw new CompressionError('lz4: the blocks are linked, but Kafka requires independent blocks')
  if (codec === 'zstd' && findZstdFrames(bytes).end < bytes.length) throw new CompressionError('zstd: bytes after the last frame')
}

export const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
