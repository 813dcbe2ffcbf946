// Scans Kafka log directories on this machine again and again, for the UI. An entry is one file or folder directly inside of a log
// directory, such as `orders-0` or `meta.properties`. Each entry is reported with its size and with any obvious damage.
import { setTimeout as pause } from 'node:timers/promises'
import { readFileSync, readdirSync, statSync, statfsSync, closeSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { diskBytesOf } from '../../admin/brokers/data-size.ts'
import type {
  DirectoriesItem,
  DirectoryEntry,
  DirectoryProblem,
  LogDirectoryView,
  EntryProblem,
  EntryKind,
} from '../../contract/views/directories.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import { Changes, pauseAfterMs } from '../segments/changes.ts'
import type { KnownDirectory } from './known-directories.ts'
import { parseMetaProperties } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import { isFolder, readTextIfPresent } from '../../log-files/log-roots.ts'
import { getInt32, getInt64 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { CorruptCheckpoint, decodePartitionOffsets } from '../../../broker-core/broker/storage/directory/checkpoints.ts'
import {
  parseCheckpointFileName,
  parseSegmentFileName,
  parsePartitionDirectoryName,
} from '../../../broker-core/kafka/model/file-names.ts'

const metadataLogFolder = '__cluster_metadata-0'
/** The files that a broker keeps directly in a log directory. Checkpoints are written as `.tmp` files first. */
const brokerFile = /^(meta\.properties|\.lock|\.kafka_cleanshutdown|bootstrap\.checkpoint|[a-z-]+-checkpoint)(\.tmp)?$/
const kindsBySuffix = { '-future': 'moving', '-delete': 'deleted', '-stray': 'stray' } as const

/** Classifies an entry of a log directory by its name. */
export function classifyEntry(name: string, isFolder: boolean): Pick<DirectoryEntry, 'kind' | 'topic' | 'partition'> {
  const other = (kind: EntryKind) => ({ kind, topic: null, partition: null })
  if (!isFolder) return other(brokerFile.test(name) ? 'broker' : 'unknown')
  if (name === metadataLogFolder) return other('quorum')
  const parsed = parsePartitionDirectoryName(name)
  if (parsed === undefined) return other('unknown')
  const { topic, partition, suffix } = parsed
  return { kind: suffix === undefined ? 'partition' : kindsBySuffix[suffix], topic, partition }
}

/**
 * Yields the contents of the log directories as they are scanned, then every change. Reads only names, sizes and a few bytes per
 * partition.
 */
export async function* watchDirectories(
  listDirectories: () => readonly KnownDirectory[],
  { nowMs, signal }: { readonly nowMs: () => number; readonly signal: AbortSignal },
): AsyncGenerator<DirectoriesItem> {
  // Collects the entries that have changed since they were last yielded. `isDue` says when it is time to yield a partial result.
  const changes = new Changes<DirectoryEntry>()
  const yieldToEventLoop = createYielder(signal)
  for (let hasScannedOnce = false; ; hasScannedOnce = true) {
    const startedMs = performance.now()
    const infos = flagOtherClusters(listDirectories().map(readDirectoryInfo))
    const readCounts = infos.map(() => 0)
    const takeUpdate = ({ isComplete = hasScannedOnce, gone = [] }: Partial<DirectoriesItem> = {}): DirectoriesItem => ({
      asOfMs: nowMs(),
      entries: changes.take(),
      gone,
      isComplete,
      directories: infos.map(({ view }, index) => ({ ...view, readCount: readCounts[index] ?? 0 })),
    })
    yield takeUpdate()
    for (const [directory, { view, entries }] of infos.entries())
      for (const namedEntry of entries) {
        const entry = readEntry(view.path, directory, namedEntry)
        if (entry !== undefined) changes.add(entryKey(entry), entry)
        readCounts[directory] = (readCounts[directory] ?? 0) + 1
        await yieldToEventLoop()
        if (changes.isDue()) yield takeUpdate()
      }
    yield takeUpdate({ isComplete: true, gone: changes.gone() })
    await pause(pauseAfterMs(performance.now() - startedMs), undefined, { signal })
  }
}

const entryKey = ({ directory, name }: DirectoryEntry): string => `${directory} ${name}`

interface DirectoryInfo {
  readonly view: Omit<LogDirectoryView, 'readCount'>
  readonly entries: readonly NamedEntry[]
}

/** Reads a log directory's `meta.properties` and lists its entries. `only` names a single folder that was opened instead of all of them. */
function readDirectoryInfo({ path, isLive, only }: KnownDirectory): DirectoryInfo {
  const entries = listEntries(path, only)
  const properties = readTextIfPresent(join(path, 'meta.properties'))
  const meta = parseMetaProperties(properties ?? '')
  const hasCleanShutdownMarker = entries?.some(({ name }) => name === '.kafka_cleanshutdown') === true
  const problems: DirectoryProblem[] = []
  if (entries === undefined) problems.push('unreadable')
  else if (only === undefined) {
    if (properties === undefined) problems.push('no-meta-properties')
    // The directory of a running broker has no clean shutdown marker.
    if (!isLive && !hasCleanShutdownMarker) problems.push('unclean')
  }
  return {
    entries: entries ?? [],
    view: {
      path,
      problems,
      entryCount: entries?.length ?? 0,
      disk: readDiskSpace(path),
      brokerId: meta.nodeId ?? null,
      clusterId: meta.clusterId ?? null,
    },
  }
}

/** Flags directories that belong to a different cluster than the first one. */
function flagOtherClusters(directories: readonly DirectoryInfo[]): DirectoryInfo[] {
  const firstClusterId = directories.find(({ view }) => view.clusterId !== null)?.view.clusterId
  return directories.map(({ view, entries }) =>
    view.clusterId === null || view.clusterId === firstClusterId
      ? { view, entries }
      : { view: { ...view, problems: [...view.problems, 'other-cluster' as const] }, entries },
  )
}

function listEntries(path: string, only: string | undefined): NamedEntry[] | undefined {
  if (only !== undefined) return [{ name: only, isFolder: true }]
  try {
    return readdirSync(path, { withFileTypes: true }).map(entry => ({ name: entry.name, isFolder: isFolder(path, entry) }))
  } catch {
    return undefined
  }
}

function readDiskSpace(path: string): LogDirectoryView['disk'] {
  try {
    const { bsize, blocks, bavail } = statfsSync(path)
    return { id: statSync(path).dev, freeBytes: bavail * bsize, totalBytes: blocks * bsize }
  } catch {
    return null
  }
}

interface NamedEntry {
  readonly name: string
  readonly isFolder: boolean
}

const emptyContent = { sizeBytes: 0, logBytes: 0, segmentCount: 0, leftoverBytes: 0, problems: [] }

/**
 * Returns the sizes of an entry, and any damage that can be seen without reading whole files. Undefined if it was deleted in the meantime.
 * `directory` is the index of its log directory.
 */
function readEntry(root: string, directory: number, { name, isFolder }: NamedEntry): DirectoryEntry | undefined {
  const path = join(root, name)
  const base = { directory, name, ...classifyEntry(name, isFolder) }
  try {
    const content = isFolder ? inspectFolder(path, base.kind) : inspectFile(path, name)
    // A folder like `backup-2024` has the name of a partition, but nothing that a broker writes.
    const isForeign = isFolder && base.topic !== null && content.segmentCount === 0 && content.problems.includes('unknown-files')
    return isForeign
      ? { ...base, kind: 'unknown', topic: null, partition: null, ...content, problems: [] }
      : { ...base, ...content }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    return code === 'ENOENT' ? undefined : { ...base, ...emptyContent, problems: ['unreadable'] }
  }
}

type Content = Omit<DirectoryEntry, 'directory' | 'name' | 'kind' | 'topic' | 'partition'>

function inspectFile(path: string, name: string): Content {
  const isDamaged = name.endsWith('-offset-checkpoint') && !isCheckpoint(readFileSync(path, 'utf8'))
  return { ...emptyContent, sizeBytes: statSync(path).size, problems: isDamaged ? ['damaged-checkpoint'] : [] }
}

function isCheckpoint(text: string): boolean {
  try {
    decodePartitionOffsets(text)
    return true
  } catch (error) {
    if (error instanceof CorruptCheckpoint) return false
    throw error
  }
}

const otherFiles: readonly string[] = ['leader-epoch-checkpoint', 'partition.metadata', 'quorum-state']

/** Whether a broker writes files of this name beside its segments. */
function isExpected(name: string): boolean {
  const finalName = name.replace(/\.(tmp|deleted)$/, '')
  return otherFiles.includes(finalName) || parseCheckpointFileName(finalName) !== undefined
}

/** The size of an intact index file is a multiple of these. */
const indexEntryBytes: Readonly<Record<string, number>> = { '.index': 8, '.timeindex': 12, '.txnindex': 34 }

/** Adds up the sizes of a partition's files, and checks them. Leftovers are segment files with a suffix such as `.deleted` or `.swap`. */
function inspectFolder(path: string, kind: DirectoryEntry['kind']): Content {
  let sizeBytes = 0
  let logBytes = 0
  let leftoverBytes = 0
  const problems = new Set<EntryProblem>()
  const logs: { readonly name: string; readonly offset: number; readonly size: number }[] = []
  const indexedOffsets = new Set<number>()
  for (const name of readdirSync(path)) {
    const stats = statSync(join(path, name), { throwIfNoEntry: false })
    if (stats === undefined) continue
    const parsed = parseSegmentFileName(name)
    const isLog = parsed?.kind === '.log'
    const bytes = isLog ? stats.size : diskBytesOf(stats)
    sizeBytes += bytes
    if (parsed === undefined) {
      if (!isExpected(name)) problems.add('unknown-files')
    } else if (parsed.suffix !== '') leftoverBytes += bytes
    else if (isLog) {
      logBytes += bytes
      logs.push({ name, offset: parsed.offset, size: stats.size })
    } else {
      if (parsed.kind === '.index') indexedOffsets.add(parsed.offset)
      if (stats.size % (indexEntryBytes[parsed.kind] ?? 1) !== 0) problems.add('damaged-index')
    }
  }
  logs.sort((a, b) => a.offset - b.offset)
  if (logs.length === 0 && kind !== 'deleted') problems.add('no-segments')
  // The metadata log has no indexes, and that of the newest segment may not have been written yet.
  if (kind === 'partition' && logs.slice(0, -1).some(({ offset }) => !indexedOffsets.has(offset))) problems.add('missing-index')
  const newest = logs.findLast(({ size }) => size > 0)
  if (newest !== undefined && !beginsWithBatch(join(path, newest.name), newest.offset)) problems.add('not-batches')
  return { sizeBytes, logBytes, leftoverBytes, segmentCount: logs.length, problems: [...problems] }
}

/** A batch starts with its base offset (8 bytes), length (4), leader epoch (4) and magic byte. */
const checkedBytes = 17
const newestMagic = 2

/** Whether the file plausibly starts with a batch. Zeros are preallocated space. */
function beginsWithBatch(path: string, baseOffset: number): boolean {
  const file = openSync(path, 'r')
  try {
    const bytes = new Uint8Array(checkedBytes)
    const count = readSync(file, bytes, 0, checkedBytes, 0)
    if (bytes.every(byte => byte === 0)) return true
    const batchBaseOffset = getInt64(bytes, 0)
    const batchLength = getInt32(bytes, 8)
    const magic = bytes[16] ?? 0
    return count === checkedBytes && batchBaseOffset >= baseOffset && batchLength > 0 && magic <= newestMagic
  } finally {
    closeSync(file)
  }
}
