import { stat } from 'node:fs/promises'
import { type Entry, openPromise, type ZipFile } from 'yauzl'
import { crc32, crc32c } from '../../../broker-core/kafka/env/node/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/compression.ts'
import { badInput, notFound } from '../../base/failures.ts'
import { FailureError } from '../../contract/failure.ts'
import { withOwnCodecs } from './plain-batches.ts'
import type { Slice } from './slice.ts'
import {
  bundleFormat,
  bytesOf,
  contentsBytesMax,
  contentsPath,
  contradictionIn,
  mayUnpackTo,
  type Piece,
  piecesByPartition,
  piecesMax,
  type TableOfContents,
  tableOfContents,
} from './table-of-contents.ts'

interface Archive {
  readonly path: string
  readonly fileBytes: number
  readonly zip: ZipFile
  readonly entries: ReadonlyMap<string, Entry>
}

/** Checks the table of contents now, and each piece when it is read. Nothing is extracted to the disk. Throws FailureError. */
export async function openBundle(path: string): Promise<Slice> {
  const archive = await openArchive(path)
  try {
    const { pieces, ...contents } = await readTable(archive)
    checkPieces(archive, pieces)
    const piecesOf = piecesByPartition(pieces)
    const codecs = { compression: nodeCompression, crc32c }
    return {
      contents,
      bytes: bytesOf(pieces),
      async *batchesOf(topic, partition) {
        for (const piece of piecesOf(topic, partition))
          yield await orDamaged(path, piece.path, async () => withOwnCodecs(await readPiece(archive, piece), codecs))
      },
      close: async () => archive.zip.close(),
    }
  } catch (error) {
    archive.zip.close()
    throw error
  }
}

async function openArchive(path: string): Promise<Archive> {
  let zip: ZipFile | undefined
  try {
    const file = await stat(path)
    if (!file.isFile()) throw badInput(`${path} is not a file`, 'Name a bundle that brokerbench slice has written.')
    zip = await openPromise(path, { autoClose: false })
    if (zip.entryCount > 2 * piecesMax) throw notBundle(path, 'it has too many files')
    const entries = new Map<string, Entry>()
    for await (const entry of zip.eachEntry()) entries.set(entry.fileName, entry)
    return { path, fileBytes: file.size, zip, entries }
  } catch (error) {
    zip?.close()
    throw archiveFailure(path, error)
  }
}

function archiveFailure(path: string, error: unknown): FailureError {
  if (error instanceof FailureError) return error
  const { code, message } = error as NodeJS.ErrnoException
  if (code === 'ENOENT') return notFound(`${path} does not exist`)
  if (code !== undefined) return badInput(`cannot read ${path}: ${code === 'EACCES' ? 'permission denied' : message}`)
  if (/^(absolute path|invalid relative path|invalid characters)/.test(message))
    return badInput(`${path} has a path that leads out of the bundle, so it was not opened`, notOursHint)
  if (/end of central directory/i.test(message))
    return badInput(`${path} is cut short, or is not a bundle`, 'Download or copy it again, and compare the sizes.')
  return damaged(path, 'its list of files cannot be read')
}

async function readTable(archive: Archive): Promise<TableOfContents> {
  const { entries, fileBytes, path } = archive
  const entry = entries.get(contentsPath)
  if (entry === undefined) throw notBundle(path, `it has no ${contentsPath}`)
  if (entry.uncompressedSize > contentsBytesMax || !mayUnpackTo(fileBytes, entry.uncompressedSize))
    throw tooLarge(archive, entry.uncompressedSize)
  const read = async () => JSON.parse(new TextDecoder().decode(await readEntry(archive, entry))) as { format?: unknown } | null
  const json = await orDamaged(path, contentsPath, read)
  checkFormat(path, json?.format)
  const { data, error } = tableOfContents.safeParse(json)
  if (data === undefined) throw damaged(path, `${contentsPath} has no valid ${error.issues[0]?.path.join('.').slice(0, 200)}`)
  const contradiction = contradictionIn(data)
  if (contradiction !== undefined) throw damaged(path, contradiction)
  return data
}

function checkFormat(path: string, format: unknown): void {
  if (format === bundleFormat) return
  if (typeof format !== 'number' || format < bundleFormat) throw notBundle(path, `its ${contentsPath} names no format`)
  const message = `${path} was made by a newer Brokerbench: it has format ${format}, and this release reads up to ${bundleFormat}`
  throw badInput(message, 'Update Brokerbench.')
}

/** What zstd adds to bytes that it cannot compress is far below this. */
const storedBytesMax = ({ bytes }: Piece): number => 1.01 * bytes + 1_024

function checkPieces(archive: Archive, pieces: readonly Piece[]): void {
  if (!mayUnpackTo(archive.fileBytes, bytesOf(pieces))) throw tooLarge(archive, bytesOf(pieces))
  for (const piece of pieces) {
    const entry = archive.entries.get(piece.path)
    if (entry === undefined) throw damaged(archive.path, `${JSON.stringify(piece.path)} is missing`)
    if (entry.uncompressedSize > storedBytesMax(piece)) throw damaged(archive.path, `${JSON.stringify(piece.path)} is too large`)
  }
}

/** On Node 20, the limit counts every block of zstd as 128 KiB, but mixed data is split into blocks of as little as 8 KiB. */
const slackBytes = 134_217_728

async function readPiece(archive: Archive, piece: Piece): Promise<Uint8Array> {
  const stored = await readEntry(archive, archive.entries.get(piece.path) as Entry)
  const bytes = nodeCompression.decompress(piece.path.endsWith('.zst') ? 'zstd' : 'none', stored, piece.bytes + slackBytes)
  if (bytes.length !== piece.bytes)
    throw new Error(`it is ${bytes.length < piece.bytes ? 'shorter' : 'longer'} than the table of contents says`)
  return bytes
}

/** The archive's reader stops at the size that the entry claims, but does not look at its checksum. */
async function readEntry({ zip }: Archive, entry: Entry): Promise<Uint8Array> {
  const bytes = Buffer.concat(await (await zip.openReadStreamPromise(entry)).toArray())
  if (crc32(bytes) !== entry.crc32) throw new Error('its checksum is wrong')
  return bytes
}

async function orDamaged<T>(path: string, name: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (error) {
    // The message of a syntax error quotes the text, which is not to be trusted.
    const reason = error instanceof SyntaxError ? 'it is not JSON' : (error as Error).message
    throw damaged(path, `${JSON.stringify(name)} cannot be read (${reason})`)
  }
}

const notOursHint = 'Brokerbench does not write such bundles. Ask for a new one.'

const notBundle = (path: string, reason: string) =>
  badInput(`${path} is not a bundle: ${reason}`, 'Name a file that brokerbench slice has written.')

const damaged = (path: string, reason: string) => badInput(`${path} is damaged: ${reason}`, 'Download or copy it again.')

function tooLarge({ fileBytes, path }: Archive, unpackedBytes: number): FailureError {
  const times = Math.round(unpackedBytes / fileBytes).toLocaleString('en')
  return badInput(`${path} would unpack to ${times} times its size, so it was not opened`, notOursHint)
}
