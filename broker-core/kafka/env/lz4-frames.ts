// LZ4 frames in JavaScript, for computers on which the native module cannot be loaded. The formats are specified in the LZ4 project's
// lz4_Frame_format.md and lz4_Block_format.md.
// A frame is a magic number, a descriptor with a checksum, blocks that each start with their size, and an end mark (a size of 0).
// A compressed block is a series of sequences: a token, literal bytes, and a match, which repeats bytes from `distance` bytes earlier.
// The token's high four bits hold the number of literals, and its low four bits the length of the match beyond the minimum.
import { xxh32 } from '../base/bytes/hashes.ts'
import { CompressionError } from './codec.ts'
import { lz4BlockBytes, lz4OutputBound, viewOf } from './compressed-frames.ts'

const flagBits = { independentBlocks: 0x20, blockChecksums: 0x10, contentSize: 0x08, contentChecksum: 0x04 }
/** As Kafka's Java client writes it: independent blocks of 64 KiB, without checksums. */
const frameHeader = [0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]
const writtenBlockBytes = 65_536
const littleEndian = true
/** A block's header is its size, plus this bit if the block is stored uncompressed. */
const uncompressedBit = 0x80000000
const endMark = 0
/** The size of a block's header, of the end mark, and of the checksum of a block or of the content. */
const wordBytes = 4
/** Positions in a frame. The descriptor starts with the flags, and the content size is optional. */
const flagsAt = 4
const blockSizeCodeAt = 5
const contentSizeAt = 6
const contentSizeBytes = 8
/** The only supported value of the flag bits in `mask`: version 1, the reserved bit unset, and no dictionary. */
const fixedFlags = { mask: 0xc3, value: 0x40 }
const reservedBlockSizeBits = 0x8f
/** A token has room for lengths up to 15. From 15 on, extra bytes follow and are added up. A byte below 255 is the last one. */
const tokenLengthMax = 15
const lengthByteMax = 255
const hashBits = 12
/** The multiplier of Knuth's multiplicative hash. */
const hashFactor = 0x9e3779b1
const matchBytesMin = 4
/** The format requires the last match to start at least 12 bytes, and to end at least 5 bytes, before the end of its block. */
const lastMatchMargin = { start: 12, end: 5 }

export function compressLz4(bytes: Uint8Array): Uint8Array {
  // Incompressible data grows by one byte in 255, plus the headers. An extra 1/128 and 32 bytes are enough for that.
  const frame = new Uint8Array(bytes.length + (bytes.length >>> 7) + 32)
  frame.set(frameHeader)
  let at = frameHeader.length
  for (let from = 0; from < bytes.length; from += writtenBlockBytes) {
    const block = bytes.subarray(from, from + writtenBlockBytes)
    const compressedBytes = compressBlock(block, frame.subarray(at + wordBytes))
    // If compression did not help, the original bytes replace its output.
    const isSmaller = compressedBytes < block.length
    if (!isSmaller) frame.set(block, at + wordBytes)
    viewOf(frame).setUint32(at, isSmaller ? compressedBytes : block.length + uncompressedBit, littleEndian)
    at += wordBytes + (isSmaller ? compressedBytes : block.length)
  }
  const frameEnd = at + wordBytes
  frame.fill(endMark, at, frameEnd)
  return frame.slice(0, frameEnd)
}

/**
 * Compresses greedily. A hash table remembers where each group of four bytes last occurred. If the bytes at the current position occurred
 * before, the match is extended as far as possible and written. Returns the number of bytes written to `output`.
 */
function compressBlock(block: Uint8Array, output: Uint8Array): number {
  const view = viewOf(block)
  const lastPositionByHash = new Uint16Array(1 << hashBits)
  let size = 0
  let literalsFrom = 0
  const putLengthBytes = (length: number) => {
    for (let rest = length - tokenLengthMax; rest >= 0; rest -= lengthByteMax) output[size++] = Math.min(rest, lengthByteMax)
  }
  const putTokenAndLiterals = (end: number, matchLength: number) => {
    output[size++] = (Math.min(end - literalsFrom, tokenLengthMax) << 4) | Math.min(matchLength, tokenLengthMax)
    putLengthBytes(end - literalsFrom)
    while (literalsFrom < end) output[size++] = block[literalsFrom++]!
  }
  for (let at = 1; at < block.length - lastMatchMargin.start; at++) {
    const slot = Math.imul(view.getInt32(at, littleEndian), hashFactor) >>> (32 - hashBits)
    const distance = at - lastPositionByHash[slot]!
    lastPositionByHash[slot] = at
    const isMatch = view.getInt32(at - distance) === view.getInt32(at)
    if (!isMatch) continue
    let end = at + matchBytesMin
    while (end < block.length - lastMatchMargin.end && block[end] === block[end - distance]) end++
    const extraMatchBytes = end - at - matchBytesMin
    putTokenAndLiterals(at, extraMatchBytes)
    output[size++] = distance & 0xff
    output[size++] = distance >>> 8
    putLengthBytes(extraMatchBytes)
    literalsFrom = end
    // The loop's increment continues right after the match.
    at = end - 1
  }
  // The last sequence has only literals.
  putTokenAndLiterals(block.length, 0)
  return size
}

/** Decompresses the first frame, and verifies its checksums. */
export function decompressLz4(frame: Uint8Array): Uint8Array {
  // `lz4OutputBound` throws if a block is cut off, so the blocks below are known to be complete.
  const output = new Uint8Array(lz4OutputBound(frame))
  const view = viewOf(frame)
  const { flags, blockBytesMax, firstBlockAt } = readFrameHeader(frame)
  let at = firstBlockAt
  let size = 0
  for (let header = view.getUint32(at, littleEndian); header !== endMark; header = view.getUint32(at, littleEndian)) {
    const isUncompressed = header >= uncompressedBit
    const blockBytes = isUncompressed ? header - uncompressedBit : header
    const block = frame.subarray(at + wordBytes, at + wordBytes + blockBytes)
    at += wordBytes + block.length
    check(block.length <= blockBytesMax, 'block too large')
    if (flags & flagBits.blockChecksums) {
      check(view.getUint32(at, littleEndian) === xxh32(block), 'wrong block checksum')
      at += wordBytes
    }
    if (isUncompressed) {
      output.set(block, size)
      size += block.length
    } else {
      // The matches of an independent block may only refer to its own output. Otherwise they may reach back into earlier blocks.
      const windowStart = flags & flagBits.independentBlocks ? size : 0
      const window = output.subarray(windowStart, size + blockBytesMax)
      size = windowStart + decompressBlock(block, window, size - windowStart)
    }
  }
  const content = output.slice(0, size)
  if (flags & flagBits.contentSize) check(view.getBigUint64(contentSizeAt, littleEndian) === BigInt(size), 'wrong content size')
  if (flags & flagBits.contentChecksum)
    check(view.getUint32(at + wordBytes, littleEndian) === xxh32(content), 'wrong content checksum')
  return content
}

function readFrameHeader(frame: Uint8Array): { flags: number; blockBytesMax: number; firstBlockAt: number } {
  const flags = frame[flagsAt]!
  const blockSizeByte = frame[blockSizeCodeAt]!
  const isSupported = (flags & fixedFlags.mask) === fixedFlags.value && (blockSizeByte & reservedBlockSizeBits) === 0
  check(isSupported, 'unsupported version, dictionary or reserved bit')
  // The header checksum follows the descriptor. It is the second byte of the descriptor's hash.
  const checksumAt = flags & flagBits.contentSize ? contentSizeAt + contentSizeBytes : contentSizeAt
  const expectedChecksum = (xxh32(frame.subarray(flagsAt, checksumAt)) >>> 8) & 0xff
  check(frame[checksumAt] === expectedChecksum, 'wrong header checksum')
  // The upper four bits of this byte are the code for the maximum block size.
  return { flags, blockBytesMax: lz4BlockBytes[blockSizeByte >> 4] ?? 0, firstBlockAt: checksumAt + 1 }
}

/** Appends to the first `size` bytes of `window`, which matches may refer to. Returns the new size. */
function decompressBlock(block: Uint8Array, window: Uint8Array, size: number): number {
  let at = 0
  const readByte = () => {
    check(at < block.length, 'sequence cut off')
    return block[at++]!
  }
  const readLength = (tokenLength: number) => {
    let length = tokenLength
    let hasMoreBytes = tokenLength === tokenLengthMax
    while (hasMoreBytes) {
      const byte = readByte()
      length += byte
      hasMoreBytes = byte === lengthByteMax
    }
    return length
  }
  for (;;) {
    const token = readByte()
    const literalsEnd = size + readLength(token >> 4)
    check(literalsEnd <= window.length, 'block too large')
    while (size < literalsEnd) window[size++] = readByte()
    if (at === block.length) return size
    const distance = readByte() | (readByte() << 8)
    const matchEnd = size + readLength(token & 0x0f) + matchBytesMin
    check(distance > 0 && distance <= size && matchEnd <= window.length, 'match outside of the block')
    // A match may overlap the bytes that it produces, so it is copied byte by byte.
    for (; size < matchEnd; size++) window[size] = window[size - distance]!
  }
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) throw new CompressionError(`lz4: ${problem}`)
}
