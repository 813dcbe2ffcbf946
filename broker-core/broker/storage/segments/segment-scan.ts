import { batchHeaderBytes, batchSizeBytes } from '../../../kafka/records/batch-header.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'

const blockBytes = 16 * 1024
/** The read buffer is reused, because most scans read only a header or two. It is undefined while in use, so a nested scan gets its own. */
let spareBlock: Uint8Array | undefined

/** The batch's header starts at index `at` in `bytes`, and at `position` in the file. Return false to end the scan. */
type HeaderVisitor = (bytes: Uint8Array, at: number, position: number) => boolean | void

/**
 * Visits the batch headers of a log file in [from, to). It reads a block at a time, and jumps over the rest of a batch that exceeds the
 * block. Returns the position of the batch at which the visitor stopped, otherwise the end of the last complete batch.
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
    const bytesRead = files.read(path, block.subarray(0, Math.min(block.length, to - position)), position)
    let at = 0
    while (at + batchHeaderBytes <= bytesRead) {
      const size = batchSizeBytes(block, at)
      const isDamagedOrIncomplete = size < batchHeaderBytes || position + at + size > to
      if (isDamagedOrIncomplete) return position + at
      if (visit(block, at, position + at) === false) return position + at
      at += size
    }
    // The file ended before a whole header could be read.
    if (at === 0) return position
    position += at
  }
  return position
}
