// Imports a file of records into a topic. The whole file is checked before the first record is produced.
// A failed import can be resumed from the position in its last progress report (`continueFrom`). The check then also verifies that the
// file still begins with the records that were written, and those are skipped.
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import type { TextFile } from '../../base/files/text-file.ts'
import { assertSameFile, assertSameTarget, refused, toFailure } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ImportPosition, TransferProgress } from '../../contract/views/transfer.ts'
import { readBatchLimit } from '../../records/produce/write-check/target-limits.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { keepTransferredRecords, previewKeeping } from '../keep-transferred.ts'
import { newPartitioner, type PartitionerRules, rulesOfTopic } from '../partitioner.ts'
import { openWriter, type RecordWriter } from '../record-writer.ts'
import { fetchTargetId } from '../target-id.ts'
import { findEarlierRecords } from './earlier-records.ts'
import { type ImportContext, ImportPlan } from './import-plan.ts'
import { validateRecords } from './record-file.ts'

export interface ImportJob extends ImportContext<ParsedOf<'transfer.import'>> {
  readonly emit: (progress: TransferProgress) => void
}

/**
 * Produces the records of a file. If a line is invalid, ambiguous or rejected, nothing is written. If the cluster fails during the import,
 * the last progress report has the position to resume from.
 */
export async function importRecords(job: ImportJob): Promise<void> {
  const { client, request, path, emit } = job
  const reportProgress = createProgressReporter(path, emit)
  const canLiftRetention = async () => (await previewKeeping(client, 'imported', [request.topic])).topics.length > 0
  const keepsOldRecords = await canLiftRetention()
  let checkedFile = await checkFile(job, { keepsOldRecords }, reportProgress)
  // Before the first record, whose timestamp may already be older than the retention.
  const retentionNote = await keepTransferredRecords(client, request.topic, 'imported')
  // The user may not be allowed to change the retention.
  if (keepsOldRecords && (await canLiftRetention()))
    checkedFile = await checkFile(job, { keepsOldRecords: false }, reportProgress)
  await produceFile(job, checkedFile, retentionNote, reportProgress)
}

const progressEveryMs = 250

/**
 * Reports the progress of an import, at most every quarter of a second unless `isForced`. `progress` is only called if a report is due.
 * `scanned` counts the records that were read from the file, and `records` those that the brokers have acknowledged.
 */
type ReportProgress = (
  progress: () => Pick<TransferProgress, 'records' | 'scanned' | 'bytes' | 'recordsTotal'> & Partial<TransferProgress>,
  options?: { readonly isForced: boolean },
) => void

function createProgressReporter(path: string, emit: (progress: TransferProgress) => void): ReportProgress {
  const startMs = performance.now()
  let reportedAtMs = startMs
  return (progress, { isForced } = { isForced: false }) => {
    const nowMs = performance.now()
    if (!isForced && nowMs - reportedAtMs < progressEveryMs) return
    reportedAtMs = nowMs
    emit({ path, tookMs: nowMs - startMs, done: false, ...progress() })
  }
}

/** Returns what decides a record's partition, such as the partition count. A resumed import must use the rules of its first attempt. */
async function readPartitionerRules({ client, request, signal }: ImportJob, { gate }: ImportPlan): Promise<PartitionerRules> {
  const { topic, continueFrom } = request
  const rules = await rulesOfTopic(client, topic, gate.placement, signal)
  if (continueFrom === undefined) return rules
  // Records without a key must be spread over the partitions in the same way as in the first attempt.
  if (continueFrom.partitionCount === rules.partitionCount) return { ...rules, keyless: continueFrom.keyless }
  throw refused(
    `${topic} now has ${rules.partitionCount} partitions instead of the ${continueFrom.partitionCount} when the import began`,
    'Import the remaining lines as a separate file.',
  )
}

interface CheckedFile {
  readonly plan: ImportPlan
  readonly rules: PartitionerRules
  /** For each partition, how many records an earlier, failed attempt has already written. Empty for a first attempt. */
  readonly earlier: ImportPosition['partitions']
  /** The number of records to import. */
  readonly total: number
}

async function assertAsReviewed({ client, request, signal }: ImportJob, file: TextFile): Promise<void> {
  const { topic, reviewed } = request
  if (reviewed === undefined) return
  assertSameFile(file.path, reviewed, file)
  assertSameTarget(topic, reviewed.targetId, await fetchTargetId(client, topic, signal))
}

/** Throws if a record is invalid or rejected, or if the file can be read in more than one way. */
async function checkFile(
  job: ImportJob,
  { keepsOldRecords }: { readonly keepsOldRecords: boolean },
  reportProgress: ReportProgress,
): Promise<CheckedFile> {
  const { request, signal } = job
  const onProgress = (bytes: number) => {
    signal.throwIfAborted()
    reportProgress(() => ({ phase: 'checking', records: 0, scanned: 0, bytes, recordsTotal: null }))
  }
  const plan = await ImportPlan.open(job, { keepsOldRecords, onProgress })
  // A resumed import checks the file against what it has written.
  if (request.continueFrom === undefined) await assertAsReviewed(job, plan.survey.file.file)
  try {
    return await checkRecords(job, plan, onProgress)
  } catch (error) {
    signal.throwIfAborted()
    // An invalid line comes first, because it may be the cause of the other problem.
    throw (await plan.survey.findProblem()) ?? error
  }
}

async function checkRecords(job: ImportJob, plan: ImportPlan, onProgress: (bytes: number) => void): Promise<CheckedFile> {
  const { client, request, signal } = job
  const { topic, continueFrom } = request
  const fileProblem = (plan.survey.file.needsSurvey ? await plan.survey.findProblem() : null) ?? plan.findSelectionProblem()
  if (fileProblem !== null) throw fileProblem
  const ambiguity = plan.survey.file.unclear()
  if (ambiguity !== null)
    throw new FailureError({
      code: 'BAD_INPUT',
      reason: 'AMBIGUOUS_FILE',
      message: ambiguity,
      hint: 'Choose how to read the file.',
    })
  const rules = await readPartitionerRules(job, plan)
  // For a resumed import, this is shown each record, and throws if the file no longer begins with the records that were written.
  const earlierRecords = continueFrom === undefined ? null : await findEarlierRecords(client, topic, continueFrom, signal)
  const choosePartition = newPartitioner(rules)
  // Sorting is slow, and only the checksums of a resumed import depend on the order.
  const batches = () => plan.batches({ inAnyOrder: earlierRecords === null })
  const { counts, problem } = await validateRecords(
    { batches },
    {
      onProgress,
      onRecord: ({ record }) => earlierRecords?.observe(choosePartition(record), record),
    },
  )
  const recordProblem = problem ?? plan.findMissingRecords() ?? plan.findMissingFormat()
  if (recordProblem !== null) throw recordProblem
  return { plan, rules, earlier: earlierRecords?.finish() ?? [], total: counts.records }
}

/** Returns 0 for a partition that is not in `keyless`, because it may have no leader. */
async function readTargetEnds({ client, request: { topic }, signal }: ImportJob, rules: PartitionerRules): Promise<number[]> {
  const partitions = rules.keyless.map(partition => ({ topic, partition }))
  const endOffsets = new Map((await offsetRanges(client, partitions, { signal })).map(it => [it.partition, it.endOffset]))
  return Array.from({ length: rules.partitionCount }, (_, partition) => endOffsets.get(partition) ?? 0)
}

/** Skips the records of earlier attempts. After a failure, the last report has the position to resume from. */
async function produceFile(
  job: ImportJob,
  { plan, rules, earlier, total }: CheckedFile,
  retentionNote: string | undefined,
  reportProgress: ReportProgress,
): Promise<void> {
  const { client, signal } = job
  const { topic, continueFrom, resumeFile } = job.request
  const { file } = plan.survey
  if (retentionNote !== undefined)
    reportProgress(() => ({ phase: 'writing', records: 0, scanned: 0, bytes: 0, recordsTotal: total, retentionNote }), {
      isForced: true,
    })
  const batchBytesMax = readBatchLimit(plan.gate.configs)
  const targetEnds = resumeFile && (await readTargetEnds(job, rules))
  const writer = await openWriter({ client, topic, rules, batchBytesMax, earlier, signal })
  const needsNoFormatCheck = continueFrom?.needsNoFormatCheck ?? plan.needsNoFormatCheck
  const describeProgress = ({ bytes, scanned }: { readonly bytes: number; readonly scanned: number }) => ({
    phase: 'writing' as const,
    records: writer.records,
    scanned,
    bytes,
    recordsTotal: total,
    line: writer.line,
    position: { ...writer.position(), needsNoFormatCheck, ...(targetEnds && { targetEnds }) },
    ...(retentionNote !== undefined && { retentionNote }),
  })
  let sentBytes: number | undefined
  let sentCount = 0
  const describeSent = () => describeProgress({ bytes: sentBytes ?? 0, scanned: sentCount })
  try {
    await writer.write(plan.batches(), {
      // The file is read from its start, so the writer skips the records in `earlier`.
      beginsAgain: true,
      onSent({ bytes }, scanned) {
        const isFirst = sentBytes === undefined
        sentBytes = bytes
        sentCount = scanned
        // After a crash, the records are found by their producer id, so a position must be saved before the first one leaves.
        reportProgress(describeSent, { isForced: isFirst && resumeFile !== undefined })
      },
      // Over a slow link, the acknowledgements arrive long after the last record is queued.
      onAcknowledged: () => reportProgress(describeSent),
    })
    await writer.close()
    const notes = [plan.listWarnings(), plan.listNotes(), plan.partitioning?.note ?? []].flat()
    if (retentionNote !== undefined) notes.push(retentionNote)
    const wholeFile = { bytes: file.file.sizeBytes, scanned: total }
    reportProgress(() => ({ ...describeProgress(wholeFile), ...(notes.length > 0 && { notes }), done: true }), { isForced: true })
  } catch (error) {
    // A file that cannot be sorted fails before its first record, and there is nothing to resume.
    if (sentBytes === undefined && continueFrom === undefined) throw error
    // This report is sent for its count and its `position`.
    reportProgress(() => describeProgress({ bytes: sentBytes ?? 0, scanned: writer.records }), { isForced: true })
    signal.throwIfAborted()
    throw withImportedCount(error, writer, plan)
  }
}

/** Extends the error's message with the number of records that were imported. */
function withImportedCount(error: unknown, { records, line }: RecordWriter, { survey }: ImportPlan): Error {
  const failure = toFailure(error)
  if (failure.code === 'BUG') return error as Error
  const summary =
    records === 0
      ? 'No records were imported.'
      : `${formatCount(records)} records were imported${survey.isReordered ? ' in offset order' : ''}; line ${formatCount(line)} is the first that may be missing.`
  return new FailureError({ ...failure, message: `${failure.message}. ${summary}` }, { cause: error })
}
