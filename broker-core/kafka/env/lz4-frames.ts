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
const uncompressedBit = 0x80000000
/** The size of a block's header, of the end mark, and of the checksum of a block or of the content. */
const wordBytes = 4
/** Positions in a frame. The descriptor starts with the flags, and the content size is optional. */
const flagsAt = 4
const blockSizeCodeAt = 5
const contentSizeAt = 6
const contentSizeBytes = 8
/** The bits of the flags that hold the version, a reserved bit and the dictionary flag, and their only supported value. */
const fixedFlags = { mask: 0xc3, value: 0x40 }
const reservedBlockSizeBits = 0x8f
/** This length in a token is followed by bytes that are added to it, up to and including the first one below `lengthByteMax`. */
const tokenLengthMax = 15
const lengthByteMax = 255
const hashBits = 12
/** The multiplier of Knuth's multiplicative hash. */
const hashFactor = 0x9e3779b1
const matchBytesMin = 4
/** Decoders rely on these distances between the end of a block and the start and end of its last match. */
const lastMatchMargin = { start: 12, end: 5 }

export function compressLz4(bytes: Uint8Array): Uint8Array {
  // Literals cost one more byte in 255, and each block has a header.
  const frame = new Uint8Array(bytes.length + (bytes.length >>> 7) + 32)
  frame.set(frameHeader)
  let at = frameHeader.length
  for (let from = 0; from < bytes.length; from += writtenBlockBytes) {
    const block = bytes.subarray(from, from + writtenBlockBytes)
    const compressedBytes = compressBlock(block, frame.subarray(at + wordBytes))
    if (compressedBytes >= block.length) frame.set(block, at + wordBytes)
    viewOf(frame).setUint32(at, compressedBytes < block.length ? compressedBytes : block.length + uncompressedBit, true)
    at += wordBytes + Math.min(compressedBytes, block.length)
  }
  // The end mark.
  return frame.fill(0, at, at + wordBytes).slice(0, at + wordBytes)
}

/** Takes the first match that a hash table of earlier positions offers. Returns the number of bytes written to `output`. */
function compressBlock(block: Uint8Array, output: Uint8Array): number {
  const view = viewOf(block)
  const positions = new Uint16Array(1 << hashBits)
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
    const slot = Math.imul(view.getInt32(at, true), hashFactor) >>> (32 - hashBits)
    const distance = at - positions[slot]!
    positions[slot] = at
    if (view.getInt32(at - distance) !== view.getInt32(at)) continue
    let end = at + matchBytesMin
    while (end < block.length - lastMatchMargin.end && block[end] === block[end - distance]) end++
    putTokenAndLiterals(at, end - at - matchBytesMin)
    output[size++] = distance & 0xff
    output[size++] = distance >>> 8
    putLengthBytes(end - at - matchBytesMin)
    literalsFrom = end
    at = end - 1
  }
  putTokenAndLiterals(block.length, 0)
  return size
}

/** Decompresses the first frame. It allocates `lz4OutputBound`, which also ensures that all blocks are complete. */
export function decompressLz4(frame: Uint8Array): Uint8Array {
  const output = new Uint8Array(lz4OutputBound(frame))
  const view = viewOf(frame)
  const flags = frame[flagsAt]!
  const blockBytesMax = lz4BlockBytes[frame[blockSizeCodeAt]! >> 4] ?? 0
  const descriptorEnd = flags & flagBits.contentSize ? contentSizeAt + contentSizeBytes : contentSizeAt
  const isSupported = (flags & fixedFlags.mask) === fixedFlags.value && (frame[blockSizeCodeAt]! & reservedBlockSizeBits) === 0
  check(isSupported, 'unsupported version, dictionary or reserved bit')
  check(frame[descriptorEnd] === ((xxh32(frame.subarray(flagsAt, descriptorEnd)) >>> 8) & 0xff), 'wrong header checksum')
  let at = descriptorEnd + 1
  let size = 0
  for (let header = view.getUint32(at, true); header !== 0; header = view.getUint32(at, true)) {
    const block = frame.subarray(at + wordBytes, at + wordBytes + (header % uncompressedBit))
    at += wordBytes + block.length
    check(block.length <= blockBytesMax, 'block too large')
    if (flags & flagBits.blockChecksums) {
      check(view.getUint32(at, true) === xxh32(block), 'wrong block checksum')
      at += wordBytes
    }
    const windowStart = flags & flagBits.independentBlocks ? size : 0
    const window = output.subarray(windowStart, size + blockBytesMax)
    const isUncompressed = header >= uncompressedBit
    if (isUncompressed) {
      output.set(block, size)
      size += block.length
    } else size = windowStart + decompressBlock(block, window, size - windowStart)
  }
  const content = output.slice(0, size)
  if (flags & flagBits.contentSize) check(view.getBigUint64(contentSizeAt, true) === BigInt(size), 'wrong content size')
  if (flags & flagBits.contentChecksum) check(view.getUint32(at + wordBytes, true) === xxh32(content), 'wrong content checksum')
  return content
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
    for (; size < matchEnd; size++) window[size] = window[size - distance]!
  }
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) throw new CompressionError(`lz4: ${problem}`)
}
