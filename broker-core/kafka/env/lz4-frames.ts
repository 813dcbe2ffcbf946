// LZ4 frames in JavaScript, for computers on which the native module cannot be loaded. The formats are specified in the LZ4 project's
// lz4_Frame_format.md and lz4_Block_format.md.
import { xxh32 } from '../base/bytes/hashes.ts'
import { CompressionError } from './codec.ts'
import { lz4BlockBytes, lz4OutputBound, viewOf } from './compressed-frames.ts'

const flagBits = { independentBlocks: 0x20, blockChecksums: 0x10, contentSize: 0x08, contentChecksum: 0x04 }
/** As Kafka's Java client writes it: independent blocks of 64 KiB, without checksums. */
const frameHeader = [0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]
const writtenBlockBytes = 65_536
const uncompressedBit = 0x80000000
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
    const size = compressBlock(block, frame.subarray(at + 4))
    if (size >= block.length) frame.set(block, at + 4)
    viewOf(frame).setUint32(at, size < block.length ? size : block.length + uncompressedBit, true)
    at += 4 + Math.min(size, block.length)
  }
  // The end mark.
  return frame.fill(0, at, at + 4).slice(0, at + 4)
}

/** Takes the first match that a hash table of earlier positions offers. Returns the number of bytes written to `output`. */
function compressBlock(block: Uint8Array, output: Uint8Array): number {
  const view = viewOf(block)
  const positions = new Uint16Array(4096)
  let size = 0
  let literalsFrom = 0
  const putLength = (length: number) => {
    for (let rest = length - 15; rest >= 0; rest -= 255) output[size++] = Math.min(rest, 255)
  }
  const putLiterals = (end: number, matchLength: number) => {
    output[size++] = (Math.min(end - literalsFrom, 15) << 4) | Math.min(matchLength, 15)
    putLength(end - literalsFrom)
    while (literalsFrom < end) output[size++] = block[literalsFrom++]!
  }
  for (let at = 1; at < block.length - lastMatchMargin.start; at++) {
    const slot = Math.imul(view.getInt32(at, true), 0x9e3779b1) >>> 20
    const distance = at - positions[slot]!
    positions[slot] = at
    if (view.getInt32(at - distance) !== view.getInt32(at)) continue
    let end = at + matchBytesMin
    while (end < block.length - lastMatchMargin.end && block[end] === block[end - distance]) end++
    putLiterals(at, end - at - matchBytesMin)
    output[size++] = distance & 0xff
    output[size++] = distance >>> 8
    putLength(end - at - matchBytesMin)
    literalsFrom = end
    at = end - 1
  }
  putLiterals(block.length, 0)
  return size
}

/** Decompresses the first frame. It allocates `lz4OutputBound`, which also ensures that all blocks are complete. */
export function decompressLz4(frame: Uint8Array): Uint8Array {
  const output = new Uint8Array(lz4OutputBound(frame))
  const view = viewOf(frame)
  const flags = frame[4]!
  const blockBytesMax = lz4BlockBytes[frame[5]! >> 4] ?? 0
  const descriptorEnd = flags & flagBits.contentSize ? 14 : 6
  check((flags & 0xc3) === 0x40 && (frame[5]! & 0x8f) === 0, 'unsupported version, dictionary or reserved bit')
  check(frame[descriptorEnd] === ((xxh32(frame.subarray(4, descriptorEnd)) >>> 8) & 0xff), 'wrong header checksum')
  let at = descriptorEnd + 1
  let size = 0
  for (let header = view.getUint32(at, true); header !== 0; header = view.getUint32(at, true)) {
    const block = frame.subarray(at + 4, at + 4 + (header % uncompressedBit))
    at += 4 + block.length
    check(block.length <= blockBytesMax, 'block too large')
    if (flags & flagBits.blockChecksums) {
      check(view.getUint32(at, true) === xxh32(block), 'wrong block checksum')
      at += 4
    }
    const windowStart = flags & flagBits.independentBlocks ? size : 0
    const window = output.subarray(windowStart, size + blockBytesMax)
    if (header >= uncompressedBit) output.set(block, size)
    size = header >= uncompressedBit ? size + block.length : windowStart + decompressBlock(block, window, size - windowStart)
  }
  const content = output.slice(0, size)
  if (flags & flagBits.contentSize) check(view.getBigUint64(6, true) === BigInt(size), 'wrong content size')
  if (flags & flagBits.contentChecksum) check(view.getUint32(at + 4, true) === xxh32(content), 'wrong content checksum')
  return content
}

/** Appends to the first `size` bytes of `window`, which matches may refer to. Returns the new size. */
function decompressBlock(block: Uint8Array, window: Uint8Array, size: number): number {
  let at = 0
  const readByte = () => {
    check(at < block.length, 'sequence cut off')
    return block[at++]!
  }
  const readLength = (length: number) => {
    for (let byte = length === 15 ? 255 : 0; byte === 255; length += byte) byte = readByte()
    return length
  }
  for (;;) {
    const token = readByte()
    const literalsEnd = size + readLength(token >> 4)
    check(literalsEnd <= window.length, 'block too large')
    while (size < literalsEnd) window[size++] = readByte()
    if (at === block.length) return size
    const distance = readByte() | (readByte() << 8)
    const matchEnd = size + readLength(token & 15) + matchBytesMin
    check(distance > 0 && distance <= size && matchEnd <= window.length, 'match outside of the block')
    for (; size < matchEnd; size++) window[size] = window[size - distance]!
  }
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) throw new CompressionError(`lz4: ${problem}`)
}
