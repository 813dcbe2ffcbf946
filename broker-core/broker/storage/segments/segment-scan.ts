import { batchHeaderBytes, batchSizeBytes } from '../../../kafka/records/batch-header.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'

const blockBytes = 16 * 1024
/** Every look-up reads a header or two, so the block is reused, unless a visitor starts a look-up itself. */
let spareBlock: Uint8Array | undefined

/**
 * `bytes` contains at least the header of the batch at `position` in the file, starting at `at`. Return false to end the scan.
 */
type HeaderVisitor = (bytes: Uint8Array, at: number, position: number) => boolean | void

/**
 * Reads the batch headers of a log file in [from, to), without the records after them unless they are in the same block. Returns
 * the position of the batch at which the visitor stopped, otherwise the end of the last complete batch.
 */
export function scanBatchHeaders(files: DirectoryFiles, path: string, from: number, to: number, visit: HeaderVisitor): number {
  if (from >= to) return from
  const block = spareBlock ?? new Uint8Array(blockBytes)
  spareBlock = undefined
  try {
    return walkHeaders(files, path, { from, to, block }, visit)
  } finally {
    spareBlock = block
  }
}

function walkHeaders(
  files: DirectoryFiles,
  path: string,
  { from, to, block }: { from: number; to: number; block: Uint8Array },
  visit: HeaderVisitor,
): number {
  let position = from
  while (position + batchHeaderBytes <= to) {
    const read = files.read(path, block.subarray(0, Math.min(block.length, to - position)), position)
    let at = 0
    while (at + batchHeaderBytes <= read) {
      const size = batchSizeBytes(block, at)
      if (size < batchHeaderBytes || position + at + size > to) return position + at
      if (visit(block, at, position + at) === false) return position + at
      at += size
    }
    if (at === 0) return position
    position += at
  }
  return position
}
