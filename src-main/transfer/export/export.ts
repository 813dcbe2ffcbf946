// Exports the selected records of a topic to a file. Fetched chunks are turned into lines, which go either straight to the file
// or, if an order was requested, through a sorter first.
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { createSearch, groupRangesForFetch, toReadRange, resolveSelection } from '../../records/search/record-selection.ts'
import { openExportFile, toDiskFailure, toPartPath } from './export-file.ts'
import { createExportLines } from './export-lines.ts'
import { ExportReporter } from './export-reporter.ts'
import { ExportWriter } from './export-writer.ts'
import { RecordSorter, type SortLimits } from './record-sorter.ts'
import { openScratchFile } from './scratch-file.ts'
import { fileExists } from '../../base/files/file-errors.ts'
import { discardPath, renamePath } from '../../base/files/file-operations.ts'
import { findCaseConflict } from '../../base/files/letter-case.ts'
import { keyAndValue } from '../../records/reading/missing-schemas.ts'

export interface ExportContext {
  readonly client: KafkaClient
  readonly request: ParsedOf<'transfer.export'>
  readonly path: string
  readonly decoding: Decoding
  readonly signal: AbortSignal
  readonly emit: (progress: ExportProgress) => void
  /** An additional filter: only records for which it returns true are exported. */
  readonly isWanted?: (partition: number, record: LogRecord) => boolean
  /** Tests can replace the sorter's limits, and the way it opens its temporary files. */
  readonly sortLimits?: SortLimits
  readonly openScratchFile?: typeof openScratchFile
}

export function assertCanOverwrite({ request, path }: Pick<ExportContext, 'request' | 'path'>): void {
  if (!request.overwrite && existsSync(path)) throw fileExists(path)
}

/** Streams the records to a temporary file, and renames it when it is complete. Memory use doesn't depend on the size of the topic. */
export async function exportRecords(context: ExportContext): Promise<void> {
  const { request, path } = context
  assertCanOverwrite(context)
  const startMs = performance.now()
  // Keys and values are decoded to format them, or to sort by them.
  const needsDecoding = request.format !== 'raw' || request.order !== undefined
  const decodedParts = needsDecoding ? keyAndValue : []
  // The search applies the request's filter and time range to each record. The selection is the offset ranges to fetch.
  const search = createSearch(request, context, decodedParts)
  const lineFormat = createExportLines(request, context.decoding)
  const sorter = createSorter(context)
  const selection = await resolveSelection(request, context)
  const { unreadable: unreadablePartitionsNote } = selection
  if (unreadablePartitionsNote !== null)
    throw refused(unreadablePartitionsNote, 'Wait until the partition has a leader, or export the other partitions.')

  // The file is written under a temporary name, `toPartPath(path)`.
  const file = openExportFile(path)
  const reporter = new ExportReporter({
    path,
    emit: context.emit,
    format: request.format,
    decoding: context.decoding,
    search,
    selection,
    startMs,
  })
  try {
    await file.write(Buffer.from(lineFormat.header))
    const writer = new ExportWriter({ search, isWanted: context.isWanted, lineFormat, sorter, file, reporter })
    // A fetch can read each partition at only one offset, so several ranges of one partition are read in separate groups.
    for (const group of groupRangesForFetch(selection.ranges))
      await selection.read(group.map(toReadRange), chunk => writer.write(chunk))
    const filterError = search.failure()
    if (filterError !== null) throw badInput(filterError)
    await writer.finish()
    await file.close()
    // Normally the next fetch notices a cancellation. A sorted export writes its lines after the last fetch, so it has to check here.
    if (sorter !== undefined) context.signal.throwIfAborted()
    await renamePath(toPartPath(path), path)
    reporter.reportCompletion()
  } catch (error) {
    await file.abandon()
    throw toDiskFailure(error, path, { isSorted: sorter !== undefined })
  } finally {
    await sorter?.close()
  }
}

function createSorter(context: ExportContext): RecordSorter | undefined {
  const { request, path, decoding, signal, sortLimits } = context
  if (request.order === undefined) return undefined
  return new RecordSorter({
    order: request.order,
    hasQuery: request.filter !== null,
    decoding,
    // The system's temporary folder may be small, or in memory.
    openScratchFile: () => (context.openScratchFile ?? openScratchFile)(dirname(path)),
    signal,
    limits: sortLimits,
  })
}

/** The paths to which exports are currently being written. */
const pathsInUse = new Set<string>()

/**
 * Wraps an export that runs in a worker. A worker that is killed cannot clean up, so this removes its partial file. It also rejects a
 * second export to the same path.
 */
export async function* withPartialFileCleanup<Progress>(
  path: string,
  run: () => AsyncIterable<Progress>,
): AsyncGenerator<Progress, void> {
  const conflictingPath = findConflictingPath(path)
  if (conflictingPath !== undefined)
    throw refused(`another export is writing to ${conflictingPath}`, 'Wait until it has finished, or choose another name.')
  pathsInUse.add(path)
  try {
    yield* run()
  } finally {
    // A complete file has already been renamed.
    await discardPath(toPartPath(path))
    pathsInUse.delete(path)
  }
}

/** Returns the path of a running export that names the same file. On some file systems, it may differ in letter case. */
function findConflictingPath(path: string): string | undefined {
  if (pathsInUse.has(path)) return path
  const [conflictingPath] = findCaseConflict(dirname(path), [path], [...pathsInUse]) ?? []
  return conflictingPath
}
