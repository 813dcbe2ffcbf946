// Checks that a snapshot of the local cluster is unchanged before it is used. A snapshot shares files with the cluster through hard
// links, so a program that writes to the cluster's files in place, such as an older release, changes the snapshot too.
// To detect that, each snapshot has a `sizes.json` with the size of each file at the time it was saved.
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

const sizesFileName = 'sizes.json'

export async function writeSizes(snapshot: string, files: readonly BrokerFile[]): Promise<void> {
  await writeJsonFileAsync(join(snapshot, sizesFileName), Object.fromEntries(files.map(({ path, bytes }) => [path, bytes])))
}

/**
 * Returns the files of the snapshot in the folder `snapshot`, as they were saved. Data that was later appended to a segment or an index
 * is removed here. For any other change, this throws an Error.
 */
export function verifySnapshotFiles(snapshot: string, volume: Volume = realVolume): BrokerFile[] {
  const savedSizes = z.record(z.string(), z.number()).safeParse(tryReadJson(join(snapshot, sizesFileName))).data
  if (savedSizes === undefined) throw new Error(`${join(snapshot, sizesFileName)} is missing or damaged`)
  // Reject topics whose names differ only in case if this file system ignores case: copying the snapshot here has merged their folders.
  // A path looks like `broker-1/orders-0/FILE`.
  const topics = Object.keys(savedSizes).flatMap(path => parsePartitionDirectoryName(path.split('/')[1] ?? '')?.topic ?? [])
  const conflict = findCaseConflict(snapshot, topics)
  if (conflict !== undefined) throw new Error(describeCaseConflict('topics', conflict))
  const root = brokersFolderOf(snapshot)
  const filesOnDisk = new Map(brokerFilesIn(root).map(file => [file.path, file]))
  const addedSegment = [...filesOnDisk.keys()].find(path => path.endsWith('.log') && !Object.hasOwn(savedSizes, path))
  if (addedSegment !== undefined) throw new Error(`its file ${addedSegment} was added after it was saved`)
  const files = Object.entries(savedSizes).map(([path, bytes]) => {
    const file = filesOnDisk.get(path)
    if (file === undefined) throw new Error(`its file ${path} is missing`)
    if (file.bytes === bytes || (file.bytes > bytes && wasAppendedTo(join(root, path), bytes))) return { ...file, bytes }
    throw new Error(`its file ${path} has ${file.bytes} bytes instead of ${bytes}, possibly because an older version modified it`)
  })
  for (const { path, bytes } of files)
    if (filesOnDisk.get(path)?.bytes !== bytes) replaceWithTruncatedCopy(root, path, bytes, volume)
  return files
}

/**
 * Whether a file that has grown was only appended to. Indexes are assumed to be. A segment must also have a batch boundary at its saved
 * size, which is unlikely if it was truncated and then written again.
 */
function wasAppendedTo(path: string, savedBytes: number): boolean {
  const kind = parseSegmentFileName(basename(path))?.kind
  if (kind === '.log') return hasBatchEndAt(path, savedBytes)
  // A `.snapshot` file holds Kafka's producer state. The remaining kinds are indexes.
  return kind !== undefined && kind !== '.snapshot'
}

/** A batch starts with its base offset (8 bytes) and its length (4 bytes). The length does not include this prefix. */
const batchPrefixBytes = 12
const baseOffsetBytes = 8

/** Follows the batch lengths from the start of a segment, and returns whether a batch ends exactly at the byte position `end`. */
function hasBatchEndAt(path: string, end: number): boolean {
  const file = openSync(path, 'r')
  const chunk = Buffer.alloc(65_536)
  try {
    let position = 0
    while (position < end) {
      const bytesRead = readSync(file, chunk, 0, chunk.length, position)
      let positionInChunk = 0
      while (positionInChunk + batchPrefixBytes <= bytesRead && position + positionInChunk < end) {
        const batchBytes = batchPrefixBytes + chunk.readInt32BE(positionInChunk + baseOffsetBytes)
        if (batchBytes < batchHeaderBytes) return false
        positionInChunk += batchBytes
      }
      // The file has ended before `end`.
      if (positionInChunk === 0) return false
      position += positionInChunk
    }
    return position === end
  } finally {
    closeSync(file)
  }
}

/** Cuts a file back to `bytes` by replacing it with a copy. Truncating it in place would also truncate the cluster's hard-linked file. */
function replaceWithTruncatedCopy(root: string, name: string, bytes: number, volume: Volume): void {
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

/** Like `findDamage`, for a log directory that the user has named. Returns undefined unless it is the `brokers` folder of a snapshot. */
export function findDamageOfDirectory(directory: string): string | undefined {
  const snapshot = dirname(directory)
  const isSnapshot = brokersFolderOf(snapshot) === directory && existsSync(join(snapshot, sizesFileName))
  const damage = isSnapshot ? findDamage(snapshot) : undefined
  return damage && `${directory} belongs to a damaged snapshot: ${damage}`
}

/** Checks a snapshot, and returns the folder with its `broker-N` folders, which must only be read. Throws FailureError. */
export function snapshotFolder(dataDirectory: string, name: string): string {
  const snapshot = findSnapshot(dataDirectory, name)
  // Throws if this release cannot read the snapshot's description.
  descriptionOf(snapshot)
  const damage = findDamage(snapshot.folder)
  if (damage !== undefined) throw refused(`the snapshot “${snapshot.view.name}” is damaged: ${damage}`, 'Use another snapshot.')
  return brokersFolderOf(snapshot.folder)
}
