// Reads the record batches of a segment file in order. It reads in large chunks, so that the size of the file does not matter.
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { batchHeaderBytes, batchSizeBytes } from '../../../../broker-core/kafka/records/batch-header.ts'
import { CommandFailure } from '../../shell/failure.ts'

const chunkBytes = 8 * 1024 * 1024
/** A batch starts with its base offset and its length, which are enough to know its size. */
const prefixBytes = 12

/**
 * Yields the complete batches within the first `bytesMax` bytes of the file, or within all of it if `bytesMax` is undefined. If the whole
 * file was read and does not end with a complete batch, `onInvalidEnd` finally gets the number of remaining bytes.
 */
export function* readSegmentBatches(
  path: string,
  bytesMax: number | undefined,
  onInvalidEnd: (byteCount: number) => void,
): Generator<Uint8Array, void> {
  const file = openFile(path)
  try {
    const end = Math.min(fstatSync(file).size, bytesMax ?? Number.POSITIVE_INFINITY)
    const readRange = createRangeReader(file, end)
    let position = 0
    while (position + batchHeaderBytes <= end) {
      const size = batchSizeBytes(readRange(position, prefixBytes), 0)
      if (size < batchHeaderBytes || position + size > end) break
      yield readRange(position, size)
      position += size
    }
    // A limit may cut a valid batch in two, so the remainder does not count as invalid then.
    if (bytesMax === undefined && position < end) onInvalidEnd(end - position)
  } finally {
    closeSync(file)
  }
}

/** Returns a function that serves a range from the current chunk, after reading a new chunk if the range is not completely in it. */
function createRangeReader(file: number, end: number): (from: number, length: number) => Uint8Array {
  let chunk = Buffer.alloc(0)
  let chunkPosition = 0
  return (from, length) => {
    if (from < chunkPosition || from + length > chunkPosition + chunk.length) {
      chunk = Buffer.allocUnsafe(Math.min(Math.max(length, chunkBytes), end - from))
      chunkPosition = from
      chunk = chunk.subarray(0, readSync(file, chunk, 0, chunk.length, from))
    }
    return chunk.subarray(from - chunkPosition, from - chunkPosition + length)
  }
}

function openFile(path: string): number {
  try {
    return openSync(path, 'r')
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new CommandFailure(`cannot read ${path}: ${code === 'ENOENT' ? 'there is no such file' : message}`)
  }
}
