// Opens a bundle: a zip file with records and other data from a cluster, which `brokerbench slice` has written. Its table of contents
// is the file at `contentsPath`. On its way to the user, a bundle may have been wrapped in further zip or gzip files. Each is a layer.
import { open, readFile, stat } from 'node:fs/promises'
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { type Entry, fromBufferPromise, openPromise, type ZipFile } from 'yauzl'
import { crc32 } from '../../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { badInput, notFound } from '../../../base/failures.ts'
import { FailureError } from '../../../contract/failure.ts'
import { contentsPath, bundleFilesMax, unpackedBytesAlwaysAllowed } from './table-of-contents.ts'
import { formatList } from '../../../shared/text/lists.ts'

/** The innermost layer: the zip file that contains the table of contents. */
export interface Archive {
  readonly path: string
  /** The size of the outermost file, so that the decompression limits apply across all layers. */
  readonly fileBytes: number
  /** Whether the bundle is inside a gzip file or another zip file. */
  readonly isWrapped: boolean
  readonly zip: ZipFile
  /** Keyed by path, relative to the table of contents. */
  readonly entries: ReadonlyMap<string, Entry>
}

/** A bundle inside another archive is unpacked in memory, so that its records never reach a temporary folder. */
const wrappedBytesMax = unpackedBytesAlwaysAllowed
const wrappersMax = 2

const gzipMagic = '\u001f\u008b'
const tarMagic = 'ustar'
const tarMagicAt = 257

interface Layer {
  readonly path: string
  readonly fileBytes: number
  /** How many layers enclose this one. */
  readonly depth: number
  /** The content of a nested layer; undefined for the outermost file. */
  readonly bytes?: Buffer
}

/** Opens a bundle, even if it was rezipped with its folder, nested in another zip file, or gzipped. Throws FailureError. */
export async function openArchive(path: string): Promise<Archive> {
  try {
    const file = await stat(path)
    if (!file.isFile()) throw badInput(`${path} is not a file`, 'Name a bundle that brokerbench slice has written.')
    return await openLayer({ path, fileBytes: file.size, depth: 0 })
  } catch (error) {
    throw toFailure(path, error)
  }
}

/** Unwraps layers recursively until one has a table of contents. That zip file is returned open. */
async function openLayer(layer: Layer): Promise<Archive> {
  const { path, fileBytes, depth, bytes } = layer
  const firstBytes = (bytes ?? (await readStart(path))).toString('latin1', 0, 512)
  if (firstBytes.startsWith(gzipMagic)) return await openLayer({ ...layer, depth: depth + 1, bytes: await gunzipLayer(layer) })
  if (firstBytes.startsWith(tarMagic, tarMagicAt))
    throw badInput(`${path} is a tar archive`, 'Extract it with tar -xf, and open the bundle in it.')
  const zip = await (bytes === undefined ? openPromise(path, { autoClose: false }) : fromBufferPromise(bytes))
  let innerArchive: Buffer
  try {
    const files = await listFiles(path, zip)
    const entries = findBundleEntries(path, files)
    if (entries !== undefined) return { path, fileBytes, isWrapped: depth > 0, zip, entries }
    innerArchive = await readInnerBundle(layer, zip, files)
  } catch (error) {
    zip.close()
    throw error
  }
  zip.close()
  return await openLayer({ ...layer, depth: depth + 1, bytes: innerArchive })
}

async function readStart(path: string): Promise<Buffer> {
  const file = await open(path)
  return (await file.read(Buffer.alloc(512)).finally(() => file.close())).buffer
}

async function gunzipLayer({ path, fileBytes, depth, bytes }: Layer): Promise<Buffer> {
  const tooLargeOrDeepError = badInput(`${path} is compressed with gzip`, 'Unpack it with gunzip, and open the result.')
  if (depth >= wrappersMax || (bytes?.length ?? fileBytes) > wrappedBytesMax) throw tooLargeOrDeepError
  const compressed = bytes ?? (await readFile(path))
  try {
    return await promisify(gunzip)(compressed, { maxOutputLength: wrappedBytesMax })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLargeOrDeepError
    throw damaged(path, 'its gzip data is cut short or corrupt')
  }
}

/** Folders, and the metadata that macOS and Windows add to an archive. */
const clutterPattern = /\/$|(^|\/)(__MACOSX\/|\._|\.DS_Store$|Thumbs\.db$|desktop\.ini$)/

async function listFiles(path: string, zip: ZipFile): Promise<Entry[]> {
  if (zip.entryCount > 2 * bundleFilesMax) throw notBundle(path, 'it has too many files')
  const files: Entry[] = []
  for await (const entry of zip.eachEntry()) files.push(entry)
  return files
}

const withoutClutter = (files: readonly Entry[]): Entry[] => files.filter(({ fileName }) => !clutterPattern.test(fileName))

/** Returns the files in the folder that has the table of contents, by their relative paths. Undefined if no folder has one. */
function findBundleEntries(path: string, files: readonly Entry[]): Map<string, Entry> | undefined {
  const atRoot = files.find(({ fileName }) => fileName === contentsPath)
  const contentsFiles = atRoot ? [atRoot] : withoutClutter(files).filter(({ fileName }) => fileName.endsWith(`/${contentsPath}`))
  const folders = contentsFiles.map(({ fileName }) => fileName.slice(0, -contentsPath.length))
  const [folder] = folders
  if (folders.length > 1)
    throw badInput(`${path} has several bundles: ${formatNames(folders)}`, 'Extract it, and zip only one of these folders.')
  if (folder === undefined) return undefined
  return new Map(files.filter(it => it.fileName.startsWith(folder)).map(it => [it.fileName.slice(folder.length), it]))
}

/** Reads the nested bundle. If no file is named like a bundle, any archive is accepted, because issue trackers rename attachments. */
async function readInnerBundle({ path, depth }: Layer, zip: ZipFile, files: readonly Entry[]): Promise<Buffer> {
  const findByName = (pattern: RegExp) => withoutClutter(files).filter(({ fileName }) => pattern.test(fileName))
  const bundles = findByName(/\.bundle(\.\w+)?$/i)
  const candidates = bundles.length > 0 ? bundles : findByName(/\.(zip|gz)$/i)
  const [entry] = candidates
  if (entry === undefined) throw notBundle(path, `it has no ${contentsPath}`)
  const names = formatNames(candidates.map(it => it.fileName))
  if (candidates.length > 1) throw badInput(`${path} has several bundles: ${names}`, 'Extract it, and open one of them.')
  if (depth >= wrappersMax || entry.uncompressedSize > wrappedBytesMax || entry.isEncrypted())
    throw badInput(`${path} is an archive with ${names} in it`, 'Extract that file, and open it.')
  return await orDamaged(path, entry.fileName, () => readEntry(zip, entry))
}

const formatNames = (names: readonly string[]): string => formatList(names.map(name => JSON.stringify(name.slice(0, 200))))

function toFailure(path: string, error: unknown): FailureError {
  if (error instanceof FailureError) return error
  const { code, message } = error as NodeJS.ErrnoException
  if (code === 'ENOENT') return notFound(`${path} does not exist`)
  if (code !== undefined) return badInput(`cannot read ${path}: ${code === 'EACCES' ? 'permission denied' : message}`)
  if (/^(absolute path|invalid relative path|invalid characters)/.test(message))
    return badInput(`${path} has a path that leads out of the bundle, so it was not opened`, foreignBundleHint)
  if (/end of central directory/i.test(message))
    return badInput(`${path} is cut short, or is not a bundle`, 'Download or copy it again, and compare the sizes.')
  return damaged(path, 'its list of files cannot be read')
}

/** Reads an entry and verifies its checksum. The zip library enforces the declared size, but not the checksum. */
export async function readEntry(zip: ZipFile, entry: Entry): Promise<Buffer> {
  const bytes = Buffer.concat(await (await zip.openReadStreamPromise(entry)).toArray())
  if (crc32(bytes) !== entry.crc32) throw new Error('its checksum is wrong')
  return bytes
}

/** Runs `read`, and turns any error into a failure that says that the bundle's file `name` is damaged. */
export async function orDamaged<T>(path: string, name: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (error) {
    // The message of a syntax error would quote untrusted text.
    const reason = error instanceof SyntaxError ? 'it is not JSON' : (error as Error).message
    throw damaged(path, `${JSON.stringify(name)} cannot be read (${reason})`)
  }
}

export const foreignBundleHint = 'Brokerbench does not write such bundles. Ask for a new one.'

export const notBundle = (path: string, reason: string) =>
  badInput(`${path} is not a bundle: ${reason}`, 'Name a file that brokerbench slice has written.')

export const damaged = (path: string, reason: string) => badInput(`${path} is damaged: ${reason}`, 'Download or copy it again.')
