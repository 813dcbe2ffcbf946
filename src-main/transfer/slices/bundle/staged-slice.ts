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

/*
 * A slice for the local cluster is staged in a folder until it is complete, so that a failing source leaves no trace in the cluster.
 * All pieces are appended to one file. Only the app that wrote the folder reads it, so the format has no compatibility guarantee.
 */
const recordsPath = 'records'

/** `abandon` removes the folder. */
export function createStagingWriter(folder: string): SliceWriter {
  const pieces: BundlePiece[] = []
  const inFolder = (write: () => Promise<void>) =>
    writingTo(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }).then(write))
  const append = (bytes: Uint8Array) => inFolder(() => retryWhileLocked(() => appendFile(join(folder, recordsPath), bytes)))
  const collector = new PieceCollector(async (topic, partition, bytes, release) => {
    pieces.push({ path: recordsPath, topic, partition, bytes: bytes.length })
    await append(bytes)
    release()
  })
  return {
    write: (topic, partition, batches) => collector.add(topic, partition, batches),
    async finish(contents) {
      await collector.storeAll()
      await append(new Uint8Array(0))
      await inFolder(() => writeFile(join(folder, contentsPath), formatContents(contents, pieces)))
    },
    abandon: () => discardPath(folder, { recursive: true }),
  }
}

/** Opens a staged slice. Closing it doesn't delete the folder. */
export async function openStaged(folder: string): Promise<Slice> {
  const { pieces, ...contents } = JSON.parse(await readFile(join(folder, contentsPath), 'utf8')) as TableOfContents
  let end = 0
  const piecesOf = piecesByPartition(pieces.map(piece => ({ ...piece, position: (end += piece.bytes) - piece.bytes })))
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
