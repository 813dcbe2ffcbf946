// Exports the selected records of a topic or a topic set to a file. Fetched chunks are turned into lines, which go either straight to the file
// or, if an order was requested, through a sorter first.
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { openExportFile, toDiskFailure, toPartPath } from './export-file.ts'
import { type AnyExportRequest, createExportLines, createExportTask, exportTask } from './export-lines.ts'
import { ExportReporter } from './export-reporter.ts'
import { ExportWriter } from './export-writer.ts'
import { ListedRows } from './listed-rows.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { RecordSorter, type SortLimits } from './record-sorter.ts'
import { openScratchFile } from './scratch-file.ts'
import { fileExists } from '../../base/files/file-errors.ts'
import { discardPath, renamePath } from '../../base/files/file-operations.ts'
import { findCaseConflict } from '../../base/files/letter-case.ts'
import { type PassContext, type ReadableTopic, selectSingleTopic, TopicPass } from '../../records/topic-set/topic-pass.ts'
import { selectTopics, type TopicSetSource } from '../../records/topic-set/selected-topics.ts'
import { listGaps } from '../../contract/coverage.ts'

interface ExportJob<Request = AnyExportRequest> extends PassContext {
  readonly client: KafkaClient
  readonly request: Request
  readonly path: string
  readonly emit: (progress: ExportProgress) => void
  /** An additional filter: only records for which it returns true are exported. With it, the export is not split. */
  readonly isWanted?: (partition: number, record: LogRecord) => boolean
  /** Tests can replace the sorter's limits, and the way it opens its temporary files. */
  readonly sortLimits?: SortLimits
  readonly openScratchFile?: typeof openScratchFile
}

export interface ExportContext extends ExportJob<ParsedOf<'transfer.export'>> {
  readonly decoding: Decoding
}

export function assertCanOverwrite({ request, path }: Pick<ExportJob, 'request' | 'path'>): void {
  if (!request.overwrite && existsSync(path)) throw fileExists(path)
}

export const exportRecords = (context: ExportContext): Promise<void> =>
  exportTopics(context, async ranges => {
    const topic = await selectSingleTopic({ ...context.request, ranges }, context)
    if (topic.problem !== null)
      throw refused(topic.problem, 'Wait until the partition has a leader, or export the other partitions.')
    return [topic]
  })

/** Topics that cannot be read become gaps of the result, unless none can be read. */
export const exportTopicSet = (context: ExportJob<ParsedOf<'topicSet.export'>> & TopicSetSource): Promise<void> =>
  exportTopics(context, ranges => selectTopics({ ...context.request, ranges }, context))

/** Without `ranges`, the request's own range applies. */
type SelectTopics = (ranges: readonly OffsetRange[] | null) => Promise<readonly ReadableTopic[]>

/** Streams the records to a temporary file, and renames it when it is complete. Memory use doesn't depend on the size of the topic. */
async function exportTopics(context: ExportJob, select: SelectTopics): Promise<void> {
  const { request, path, isWanted } = context
  assertCanOverwrite(context)
  const startMs = performance.now()
  const { header } = createExportLines(request)
  const rows =
    request.rows && new ListedRows({ ...request.rows, keepsOrder: request.rows.keepsOrder && request.format !== 'raw' })
  const canSplit = isWanted === undefined && rows === undefined
  const task = canSplit ? exportTask.create(request) : createExportTask(request, { isWanted, rows })
  const sorter = createSorter(context, rows)
  const pass = new TopicPass(await select(rows?.listRanges() ?? null), task, {
    ...context,
    onClose: topic => sorter?.closeTopic(topic),
  })

  // The file is written under a temporary name, `toPartPath(path)`.
  const file = openExportFile(path)
  const reporter = new ExportReporter({
    path,
    emit: context.emit,
    format: request.format,
    pass,
    rows,
    startMs,
  })
  try {
    await file.write(Buffer.from(header))
    const writer = new ExportWriter({ sorter, file, reporter })
    await pass.readAll({ onOutput: (lines, partition, topic) => writer.write(lines, partition, topic) })
    if (pass.scanned === 0 && pass.topics.every(it => it.problem !== null))
      throw refused(listGaps(pass.getCoverage())[0] ?? 'there are no topics to export')
    const filterError = pass.findFilterFailure()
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

function createSorter(context: ExportJob, rows: ListedRows | undefined): RecordSorter | undefined {
  const { request, path, signal, sortLimits } = context
  const order = rows?.keepsOrder ? 'keys' : request.order
  if (order === undefined) return undefined
  return new RecordSorter({
    order,
    hasQuery: request.filter !== null,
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
