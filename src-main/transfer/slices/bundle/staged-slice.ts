// A slice is a copy of some of a cluster's records. One that is meant for the local cluster is staged in a folder until it is complete, so
// that a failing source leaves no trace in that cluster. The records are stored in pieces, each with batches of one partition. All pieces
// are appended to one file, and a table of contents lists them in that order. Only the app that wrote the folder reads it, so the format
// has no compatibility guarantee.
import { appendFile, mkdir, open, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PieceCollector } from './piece-collector.ts'
import type { Slice, SliceWriter } from './slice.ts'
import {
  sumPieceBytes,
  contentsPath,
  formatContents,
  type BundlePiece,
  piecesByPartition,
  type TableOfContents,
} from './table-of-contents.ts'
import { writingTo } from '../../../base/files/file-errors.ts'
import { discardPath, retryWhileLocked } from '../../../base/files/file-operations.ts'

const recordsPath = 'records'

/** Returns a writer that stages a slice in `folder`. Its `abandon` removes the folder. */
export function createStagingWriter(folder: string): SliceWriter {
  const pieces: BundlePiece[] = []
  const writeInFolder = (write: () => Promise<void>) =>
    writingTo(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }).then(write))
  const append = (bytes: Uint8Array) => writeInFolder(() => retryWhileLocked(() => appendFile(join(folder, recordsPath), bytes)))
  const collector = new PieceCollector(async (topic, partition, bytes, releaseBuffer) => {
    pieces.push({ path: recordsPath, topic, partition, bytes: bytes.length })
    await append(bytes)
    releaseBuffer()
  })
  return {
    write: (topic, partition, batches) => collector.add(topic, partition, batches),
    async finish(contents) {
      await collector.storeAll()
      // This creates the file if the slice has no records.
      await append(new Uint8Array(0))
      await writeInFolder(() => writeFile(join(folder, contentsPath), formatContents(contents, pieces)))
    },
    abandon: () => discardPath(folder, { recursive: true }),
  }
}

/** Opens a staged slice. Closing it doesn't delete the folder. */
export async function openStaged(folder: string): Promise<Slice> {
  const { pieces, ...contents } = JSON.parse(await readFile(join(folder, contentsPath), 'utf8')) as TableOfContents
  let nextPosition = 0
  const piecesWithPosition = pieces.map(piece => {
    const position = nextPosition
    nextPosition += piece.bytes
    return { ...piece, position }
  })
  const piecesOf = piecesByPartition(piecesWithPosition)
  const file = await open(join(folder, recordsPath))
  return {
    contents,
    bytes: sumPieceBytes(pieces),
    async *batchesOf(topic, partition) {
      for (const { bytes, position } of piecesOf(topic, partition)) {
        const { buffer, bytesRead } = await file.read(Buffer.allocUnsafeSlow(bytes), 0, bytes, position)
        yield buffer.subarray(0, bytesRead)
      }
    },
    close: () => file.close(),
  }
}
