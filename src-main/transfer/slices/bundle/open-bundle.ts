// Opens a bundle: a ZIP archive with a slice (selected records) of a cluster. It has a table of contents, and pieces: archive entries
// that each hold consecutive record batches of one partition. `orDamaged` turns an error in reading an entry into "the bundle is damaged".
import type { Entry } from 'yauzl'
import { crc32c } from '../../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { badInput } from '../../../base/failures.ts'
import type { FailureError } from '../../../contract/failure.ts'
import { type Archive, damaged, notBundle, foreignBundleHint, openArchive, orDamaged, readEntry } from './bundle-archive.ts'
import { restoreCodecs } from './plain-batches.ts'
import type { Slice } from './slice.ts'
import {
  bundleFormat,
  sumPieceBytes,
  contentsBytesMax,
  contentsPath,
  findInconsistency,
  mayUnpackTo,
  type BundlePiece,
  piecesByPartition,
  type TableOfContents,
  tableOfContents,
} from './table-of-contents.ts'

/** Validates the table of contents immediately, and each piece when it is read. Extracts nothing to disk. Throws FailureError. */
export async function openBundle(path: string): Promise<Slice> {
  const archive = await openArchive(path)
  try {
    const { pieces, ...contents } = await readTable(archive)
    checkPieces(archive, pieces)
    const piecesOf = piecesByPartition(pieces)
    const codecs = { compression: nodeCompression, crc32c }
    return {
      contents,
      bytes: sumPieceBytes(pieces),
      async *batchesOf(topic, partition) {
        // `restoreCodecs` compresses each batch again with the codec that it had in the source cluster.
        for (const piece of piecesOf(topic, partition))
          yield await orDamaged(path, piece.path, async () => restoreCodecs(await readPiece(archive, piece), codecs))
      },
      close: async () => archive.zip.close(),
    }
  } catch (error) {
    archive.zip.close()
    throw error
  }
}

async function readTable(archive: Archive): Promise<TableOfContents> {
  const { entries, fileBytes, path } = archive
  const entry = entries.get(contentsPath) as Entry
  if (entry.uncompressedSize > contentsBytesMax || !mayUnpackTo(fileBytes, entry.uncompressedSize))
    throw createTooLargeError(archive, entry.uncompressedSize)
  const read = async () =>
    JSON.parse(new TextDecoder().decode(await readEntry(archive.zip, entry))) as { format?: unknown } | null
  const json = await orDamaged(path, contentsPath, read)
  checkFormat(path, json?.format)
  const { data, error } = tableOfContents.safeParse(json)
  if (data === undefined) throw damaged(path, `${contentsPath} has no valid ${error.issues[0]?.path.join('.').slice(0, 200)}`)
  const inconsistency = findInconsistency(data)
  if (inconsistency !== undefined) throw damaged(path, inconsistency)
  return data
}

function checkFormat(path: string, format: unknown): void {
  if (format === bundleFormat) return
  if (typeof format !== 'number' || format < bundleFormat) throw notBundle(path, `its ${contentsPath} names no format`)
  const message = `${path} was made by a newer Brokerbench: it has format ${format}, and this release reads up to ${bundleFormat}`
  throw badInput(message, 'Update Brokerbench.')
}

/** A generous upper bound for zstd's overhead on incompressible data. */
const storedBytesMax = ({ bytes }: BundlePiece): number => 1.01 * bytes + 1_024

function checkPieces(archive: Archive, pieces: readonly BundlePiece[]): void {
  if (!mayUnpackTo(archive.fileBytes, sumPieceBytes(pieces))) throw createTooLargeError(archive, sumPieceBytes(pieces))
  for (const piece of pieces) {
    const entry = archive.entries.get(piece.path)
    if (entry === undefined) throw damaged(archive.path, `${JSON.stringify(piece.path)} is missing`)
    if (entry.uncompressedSize > storedBytesMax(piece)) throw damaged(archive.path, `${JSON.stringify(piece.path)} is too large`)
  }
}

/**
 * Added to a piece's size to get the limit for decompressing it. On Node 20, the output size is estimated as 128 KiB for each zstd block,
 * although a block may hold as little as 8 KiB. Without the slack, valid pieces would be rejected.
 */
const slackBytes = 134_217_728

async function readPiece(archive: Archive, piece: BundlePiece): Promise<Uint8Array> {
  const stored = await readEntry(archive.zip, archive.entries.get(piece.path) as Entry)
  const bytes = nodeCompression.decompress(piece.path.endsWith('.zst') ? 'zstd' : 'none', stored, piece.bytes + slackBytes)
  if (bytes.length !== piece.bytes)
    throw new Error(`it is ${bytes.length < piece.bytes ? 'shorter' : 'longer'} than the table of contents says`)
  return bytes
}

function createTooLargeError({ fileBytes, isWrapped: isInOuterArchive, path }: Archive, unpackedBytes: number): FailureError {
  const times = Math.round(unpackedBytes / fileBytes).toLocaleString('en')
  const hint = isInOuterArchive ? 'Unpack the outer archive, and open the bundle in it.' : foreignBundleHint
  return badInput(`${path} would unpack to ${times} times its size, so it was not opened`, hint)
}
