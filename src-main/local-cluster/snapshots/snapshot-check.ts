import { closeSync, constants, copyFileSync, existsSync, openSync, readSync, statSync, truncateSync, utimesSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { z } from 'zod'
import { parsePartitionDirectoryName, parseSegmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { batchHeaderBytes } from '../../../broker-core/kafka/records/batch-header.ts'
import { refused } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { discardPathSync, renamePathSync, temporaryPathFor } from '../../base/files/file-operations.ts'
import { describeCaseConflict, findCaseConflict } from '../../base/files/letter-case.ts'
import { tryReadJson, writeJsonFileAsync } from '../../settings/json-file.ts'
import { type BrokerFile, brokerFilesIn, realVolume, requireSpace, type Volume } from './linked-copy.ts'
import { brokersFolderOf, descriptionOf, findSnapshot } from './saved-snapshots.ts'

const sizesName = 'sizes.json'

export async function writeSizes(snapshot: string, files: readonly BrokerFile[]): Promise<void> {
  await writeJsonFileAsync(join(snapshot, sizesName), Object.fromEntries(files.map(({ path, bytes }) => [path, bytes])))
}

/**
 * Returns the files of a snapshot, as they were saved. Programs that know nothing of snapshots, such as older releases, write
 * through the hard links. What they have appended to a segment is removed here; for any other change, this throws an Error.
 */
export function verifySnapshotFiles(snapshot: string, volume: Volume = realVolume): BrokerFile[] {
  const sizes = z.record(z.string(), z.number()).safeParse(tryReadJson(join(snapshot, sizesName))).data
  if (sizes === undefined) throw new Error(`${join(snapshot, sizesName)} is missing or damaged`)
  // Copying such a snapshot from Linux has merged the folders of both topics.
  const topics = Object.keys(sizes).flatMap(path => parsePartitionDirectoryName(path.split('/')[1] ?? '')?.topic ?? [])
  const conflict = findCaseConflict(snapshot, topics)
  if (conflict !== undefined) throw new Error(describeCaseConflict('topics', conflict))
  const root = brokersFolderOf(snapshot)
  const found = new Map(brokerFilesIn(root).map(file => [file.path, file]))
  const added = [...found.keys()].find(path => path.endsWith('.log') && !Object.hasOwn(sizes, path))
  if (added !== undefined) throw new Error(`its file ${added} was added after it was saved`)
  const files = Object.entries(sizes).map(([path, bytes]) => {
    const file = found.get(path)
    if (file === undefined) throw new Error(`its file ${path} is missing`)
    if (file.bytes === bytes || (file.bytes > bytes && wasAppendedTo(join(root, path), bytes))) return { ...file, bytes }
    throw new Error(`its file ${path} has ${file.bytes} bytes instead of ${bytes}, possibly because an older version modified it`)
  })
  for (const { path, bytes } of files) if (found.get(path)?.bytes !== bytes) replaceWithPrefix(root, path, bytes, volume)
  return files
}

/** Only segments and their indexes are append-only. A log that was truncated first hardly ever has a batch end at the old size. */
function wasAppendedTo(path: string, savedBytes: number): boolean {
  const kind = parseSegmentFileName(basename(path))?.kind
  return kind === '.log' ? hasBatchEndAt(path, savedBytes) : kind !== undefined && kind !== '.snapshot'
}

/** The base offset and the length, which doesn't count these bytes. */
const batchPrefixBytes = 12

function hasBatchEndAt(path: string, end: number): boolean {
  const file = openSync(path, 'r')
  const chunk = Buffer.alloc(65_536)
  try {
    let position = 0
    while (position < end) {
      const bytesRead = readSync(file, chunk, 0, chunk.length, position)
      let at = 0
      while (at + batchPrefixBytes <= bytesRead && position + at < end) {
        const batchBytes = batchPrefixBytes + chunk.readInt32BE(at + 8)
        if (batchBytes < batchHeaderBytes) return false
        at += batchBytes
      }
      if (at === 0) return false
      position += at
    }
    return position === end
  } finally {
    closeSync(file)
  }
}

/** Truncating the file itself would delete records of the cluster, which shares it. */
function replaceWithPrefix(root: string, name: string, bytes: number, volume: Volume): void {
  const path = join(root, name)
  const temporary = temporaryPathFor(path)
  const { atime, mtime, size } = statSync(path)
  try {
    requireSpace(root, size, volume)
    copyFileSync(path, temporary, constants.COPYFILE_FICLONE)
    truncateSync(temporary, bytes)
    utimesSync(temporary, atime, mtime)
    renamePathSync(temporary, path)
  } catch (error) {
    discardPathSync(temporary)
    throw new Error(`its file ${name} has grown, and could not be repaired (${messageOf(error)})`, { cause: error })
  }
}

/** Like `verifySnapshotFiles`, but returns why a snapshot cannot be used, or undefined if it can. */
export function findDamage(snapshot: string): string | undefined {
  try {
    verifySnapshotFiles(snapshot)
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}

/** For a log directory that the user has named, which may be the `brokers` folder of a snapshot. */
export function findDamageOfDirectory(directory: string): string | undefined {
  const snapshot = dirname(directory)
  const isSnapshot = brokersFolderOf(snapshot) === directory && existsSync(join(snapshot, sizesName))
  const damage = isSnapshot ? findDamage(snapshot) : undefined
  return damage && `${directory} belongs to a damaged snapshot: ${damage}`
}

/** Checks a snapshot, and returns the folder with its `broker-N` folders, which must only be read. Throws FailureError. */
export function snapshotFolder(dataDirectory: string, name: string): string {
  const found = findSnapshot(dataDirectory, name)
  descriptionOf(found)
  const damage = findDamage(found.folder)
  if (damage !== undefined) throw refused(`the snapshot “${found.view.name}” is damaged: ${damage}`, 'Use another snapshot.')
  return brokersFolderOf(found.folder)
}
