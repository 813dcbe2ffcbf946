// Exports the selected records of a topic to a file. Fetched chunks are turned into lines, which go either straight to the file
// or, if an order was requested, through a sorter first.
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordSearch } from '../../records/search/record-search.ts'
import {
  createSearch,
  groupRangesForFetch,
  toReadRange,
  type ResolvedSelection,
  resolveSelection,
} from '../../records/search/record-selection.ts'
import { LineBuffer } from './line-buffer.ts'
import { type ExportFile, openExportFile, toDiskFailure, toPartPath } from './export-file.ts'
import { createExportLines, type ExportLines } from './export-lines.ts'
import { listFormatGuesses } from './format-guesses.ts'
import { RecordSorter, type SortLimits } from './record-sorter.ts'
import { openScratchFile } from './scratch-file.ts'
import { fileExists } from '../../base/files/file-errors.ts'
import { discardPath, renamePath } from '../../base/files/file-operations.ts'
import { findCaseConflict } from '../../base/files/letter-case.ts'
import { listHintMessages, noExplanation } from '../../shared/query/explanation.ts'
import { listGaps } from '../../contract/coverage.ts'
import { keyAndValue } from '../../records/reading/missing-schemas.ts'
import { UncommittedRecords } from '../../records/reading/uncommitted-records.ts'

const progressIntervalMs = 250
/** Lines are buffered up to this size before they are written. */
const writeBytesMin = 1_048_576
/** The buffer has room for the lines that exceed that size, so that it rarely has to grow. */
const bufferBytes = writeBytesMin * 1.25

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
  // The writer updates these counts, and the reporter reads them.
  const counts: ExportCounts = { records: 0, bytes: 0, reportedAtMs: startMs, uncommitted: new UncommittedRecords() }
  const reporter = createReporter(context, { search, selection, counts, startMs })
  try {
    await file.write(Buffer.from(lineFormat.header))
    const writer = createChunkWriter(context, search, { file, lines: lineFormat, sorter }, counts, reporter.reportProgress)
    // A fetch can read each partition at only one offset, so several ranges of one partition are read in separate groups.
    for (const group of groupRangesForFetch(selection.ranges)) await selection.read(group.map(toReadRange), writer.write)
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

interface ProgressSources {
  readonly search: RecordSearch
  readonly selection: ResolvedSelection
  readonly counts: ExportCounts
  readonly startMs: number
}

/** Emits progress. `coverage` says which records could not be read, and `explanation` how the query was understood. */
function createReporter(context: ExportContext, { search, selection, counts, startMs }: ProgressSources) {
  const { path, emit } = context
  const { recordsAbout: estimatedRecords } = selection
  const measure = () => ({
    path,
    records: counts.records,
    scanned: search.scanned,
    bytes: counts.bytes,
    recordsTotal: Math.max(estimatedRecords, search.scanned),
    tookMs: performance.now() - startMs,
  })
  return {
    reportProgress: (): void => {
      const { sorted } = counts
      const damaged = search.damaged.summary()
      emit({
        ...measure(),
        ...(sorted !== undefined && { sorted }),
        ...(damaged !== undefined && { damaged }),
        coverage: selection.coverage(search.gaps()),
        explanation: noExplanation,
        done: false,
      })
    },
    reportCompletion: (): void => {
      const damaged = search.damaged.summary()
      const coverage = selection.coverage(search.gaps())
      const { explanation } = search.explain()
      const notes = [
        ...listGaps(coverage),
        ...listHintMessages(explanation),
        ...counts.uncommitted.notes(),
        ...(context.request.format === 'raw' ? [] : listFormatGuesses(context.decoding)),
      ]
      emit({
        ...measure(),
        ...(damaged !== undefined && { damaged }),
        ...(notes.length > 0 && { notes }),
        coverage,
        explanation,
        done: true,
      })
    },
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

interface ExportCounts {
  records: number
  bytes: number
  /** The number of sorted lines that have been written. Only set once all records have been read. */
  sorted?: number
  reportedAtMs: number
  /** Counts the exported records whose transaction is not committed, for a warning. */
  readonly uncommitted: UncommittedRecords
}

interface ExportOutput {
  readonly file: ExportFile
  readonly lines: ExportLines
  readonly sorter: RecordSorter | undefined
}

/** Writes fetched chunks one after the other, although several leaders respond concurrently. It updates `counts` as it goes. */
function createChunkWriter(
  { isWanted }: ExportContext,
  search: RecordSearch,
  output: ExportOutput,
  counts: ExportCounts,
  report: () => void,
) {
  const { file, lines: lineFormat, sorter } = output
  const buffer = new LineBuffer(bufferBytes)
  let lastWrite: Promise<unknown> = Promise.resolve()
  const writeIfFull = async () => {
    if (buffer.length >= writeBytesMin) counts.bytes += await file.write(buffer.take())
  }
  const reportIfDue = () => {
    const nowMs = performance.now()
    if (nowMs - counts.reportedAtMs < progressIntervalMs) return
    counts.reportedAtMs = nowMs
    report()
  }
  const writeChunk = async (chunk: FetchedChunk) => {
    await search.read(chunk, {
      found(record) {
        if (record.damage !== undefined) return
        if (isWanted?.(chunk.partition, record) === false) return
        lineFormat.write(buffer, chunk.partition, record)
        // In a sorted export, the line moves from the buffer to the sorter. `finish` later writes all lines in the right order.
        sorter?.add(chunk.partition, record, buffer.takeCopy())
        counts.records += 1
        counts.uncommitted.add(chunk.partition, record)
      },
      // Called after each group of records. Returning true continues the search.
      async flush() {
        await (sorter === undefined ? writeIfFull() : sorter.spillIfFull())
        return true
      },
    })
    reportIfDue()
  }
  const writeSorted = async (batches: AsyncIterable<readonly Buffer[]>) => {
    counts.sorted = 0
    report()
    for await (const batch of batches) {
      for (const line of batch) buffer.bytes(line)
      counts.sorted += batch.length
      await writeIfFull()
      reportIfDue()
    }
  }
  return {
    /** Writes a chunk once all earlier ones have been written. Resolves to true, which tells the reader to keep fetching. */
    async write(chunk: FetchedChunk): Promise<boolean> {
      const thisWrite = lastWrite.then(() => writeChunk(chunk))
      lastWrite = thisWrite
      await thisWrite
      return true
    },
    /** Writes the remaining lines. */
    async finish() {
      if (sorter !== undefined) await writeSorted(sorter.lines())
      counts.bytes += await file.write(buffer.take())
    },
  }
}

const pathsInUse = new Set<string>()

/** Returns the path of a running export that names the same file. On some file systems, it may differ in letter case. */
function findConflictingPath(path: string): string | undefined {
  if (pathsInUse.has(path)) return path
  const [conflictingPath] = findCaseConflict(dirname(path), [path], [...pathsInUse]) ?? []
  return conflictingPath
}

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
