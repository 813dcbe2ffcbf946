// Imports a file of records into a topic, in two passes: the first validates the whole file, and the second produces the records.
// A failed import can be resumed from its position (`continueFrom`), which has the number of acknowledged records and their
// checksum for each partition. Example: 500 records of partition 0 were acknowledged, and the broker turns out to have 520. The
// first pass then verifies the checksum of the file's first 500 records for that partition, and the second pass skips the first 520.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Crc32c } from '../../../broker-core/kafka/env/codec.ts'
import { badInput, refused, toFailure } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ImportPosition, TransferProgress } from '../../contract/views/transfer.ts'
import { countWrittenRecords, assertSameCluster } from '../arrived-records.ts'
import type { ImportedRecord } from '../imported-record.ts'
import { newPartitioner, type PartitionerRules, rulesOfTopic } from '../partitioner.ts'
import { type RecordFile, validateRecords } from './record-file.ts'
import { openCheckedFile } from './open-record-file.ts'
import { openWriter, type RecordWriter } from '../record-writer.ts'
import { recordSum } from '../written-records.ts'
import { assertNotRolledBack, marksOfWritten } from '../log-marks.ts'
import type { WriteCheck } from '../../records/produce/write-check/write-check.ts'

const progressEveryMs = 250

/** Reports the progress of an import, at most every quarter of a second unless `isForced`. */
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

export interface ImportJob {
  readonly client: KafkaClient
  readonly request: ParsedOf<'transfer.import'>
  readonly path: string
  readonly check: WriteCheck
  /** Applies to times in the file without a time zone. Default: UTC. */
  readonly timeZone?: string
  readonly signal: AbortSignal
  readonly emit: (progress: TransferProgress) => void
}

/**
 * Produces the records of a file, keeping their order within each partition. The whole file is validated first: if a line is invalid or
 * ambiguous, nothing is written. If the cluster fails during the import, the last progress report has the position to resume from.
 */
export async function importRecords(job: ImportJob): Promise<void> {
  const { request, path, timeZone = 'UTC', emit } = job
  const file = await openCheckedFile({ ...request, path, timeZone }, job.check)
  const rules = await readPartitionerRules(job)
  const report = createProgressReporter(path, emit)
  const checkedFile = await checkFile(job, file, rules, report)
  await produceFile(job, file, rules, checkedFile, report)
}

async function readPartitionerRules({ client, request, signal }: ImportJob): Promise<PartitionerRules> {
  const { topic, keepPartition, continueFrom } = request
  const rules = await rulesOfTopic(client, topic, keepPartition, signal)
  if (continueFrom === undefined) return rules
  // Records without a key must be spread over the partitions in the same way as in the first attempt.
  if (continueFrom.partitionCount === rules.partitionCount) return { ...rules, keyless: continueFrom.keyless }
  throw refused(
    `${topic} now has ${rules.partitionCount} partitions instead of the ${continueFrom.partitionCount} when the import began`,
    'Import the remaining lines as a separate file.',
  )
}

interface CheckedFile {
  /** What an earlier, failed attempt has already written. */
  readonly earlier: ImportPosition['partitions']
  /** The number of records in the file. */
  readonly total: number
}

async function checkFile(
  job: ImportJob,
  file: RecordFile,
  rules: PartitionerRules,
  report: ReportProgress,
): Promise<CheckedFile> {
  const earlierRecords = await findEarlierRecords(job)
  const partitionOf = newPartitioner(rules)
  const { counts, problem } = await validateRecords(file, {
    ...rules,
    onProgress: bytes => report(() => ({ phase: 'checking', records: 0, scanned: 0, bytes, recordsTotal: null })),
    ...(earlierRecords === null ? {} : { onRecord: record => earlierRecords.observe(partitionOf(record), record) }),
  })
  if (problem !== null) throw problem
  // Set if the file can be read in more than one way.
  const ambiguity = file.unclear()
  if (ambiguity !== null)
    throw badInput(
      ambiguity,
      'Nothing was imported. Choose how to read the file in the import dialog, or with “reading” in a call.',
    )
  return { earlier: earlierRecords?.end() ?? [], total: counts.records }
}

async function findEarlierRecords({ client, request, signal }: ImportJob): Promise<EarlierRecords | null> {
  const { continueFrom, topic } = request
  if (continueFrom === undefined) return null
  await assertSameCluster(client, { role: 'target', clusterId: continueFrom.clusterId }, signal)
  await assertNotRolledBack({ client, topic, role: 'target', signal }, marksOfWritten(continueFrom))
  const arrivedCounts = await countWrittenRecords({
    client,
    topic,
    position: continueFrom,
    signal,
    unknownOutcome: createUnknownOutcomeError,
  })
  return new EarlierRecords(client.env.crc32c, continueFrom.partitions, arrivedCounts)
}

type PartitionPositions = ImportPosition['partitions']

const createUnknownOutcomeError = (partition: number, reason = 'its leader no longer remembers the import'): Error =>
  refused(
    `cannot tell which records of the import arrived in partition ${partition}: ${reason}`,
    'Compare the end of the topic with the file before importing the rest.',
  )

/** The first records of the file for one partition, which an earlier attempt has already written. */
interface WrittenPrefix {
  /** The records that were acknowledged in the failed attempt, with their checksum. */
  readonly acknowledged: PartitionPositions[number]
  /** The number of records that the partition has received. It also includes those whose acknowledgement was lost. */
  readonly arrived: number
  /** The number and the checksum of the records that have been read from the file so far, up to `arrived`. */
  count: number
  sum: number
}

/** Checks that the file still begins with the records that were already written. */
class EarlierRecords {
  readonly #crc32c: Crc32c
  readonly #partitions: ReadonlyMap<number, WrittenPrefix>

  constructor(crc32c: Crc32c, partitions: PartitionPositions, arrivedCounts: ReadonlyMap<number, number>) {
    this.#crc32c = crc32c
    this.#partitions = new Map(
      partitions.map(acknowledged => [
        acknowledged.partition,
        { acknowledged, arrived: arrivedCounts.get(acknowledged.partition) ?? acknowledged.records, count: 0, sum: 0 },
      ]),
    )
  }

  /** Must be called for each record of the file, in order. Throws REFUSED if the record differs from the one that was written. */
  observe(partition: number, record: ImportedRecord): void {
    const prefix = this.#partitions.get(partition)
    if (prefix === undefined || prefix.count === prefix.arrived) return
    prefix.count += 1
    prefix.sum = recordSum(this.#crc32c, record, prefix.sum)
    const hasReadAllAcknowledged = prefix.count === prefix.acknowledged.records
    if (hasReadAllAcknowledged && prefix.sum !== prefix.acknowledged.sum) throw createChangedFileError()
  }

  /** Returns the verified positions. Throws REFUSED if the file has become shorter. */
  end(): PartitionPositions {
    return [...this.#partitions.values()].map(({ acknowledged, count, arrived, sum }) => {
      if (count < arrived) throw createChangedFileError()
      return { ...acknowledged, records: arrived, sum, unsureAfter: null }
    })
  }
}

const createChangedFileError = (): Error =>
  refused('the imported part of the file has changed in the meantime', 'Restore the file, or import it again from the beginning.')

/** Produces the records that are not written yet. After a failure, the last progress report has the position to resume from. */
async function produceFile(
  { client, request, check, signal }: ImportJob,
  file: RecordFile,
  rules: PartitionerRules,
  { earlier, total }: CheckedFile,
  report: ReportProgress,
): Promise<void> {
  const { topic, keepTimestamp } = request
  const writer = await openWriter({ client, topic, check, rules, keepTimestamp, earlier, signal })
  const progress = (bytes: number, scanned: number) => ({
    phase: 'writing' as const,
    records: writer.records,
    scanned,
    bytes,
    recordsTotal: total,
    line: writer.line,
    position: writer.position(),
  })
  try {
    await writer.write(file.records(), {
      // The file is read from its start, so the writer skips the records in `earlier`.
      beginsAgain: true,
      onSent: ({ bytes }, scanned) => report(() => progress(bytes, scanned)),
    })
    await writer.close()
    // The preview has checked only the start of a large file.
    const offsetOrderWarning = file.offsetOrder?.warning
    const notes = offsetOrderWarning === undefined ? {} : { notes: [offsetOrderWarning] }
    report(() => ({ ...progress(file.file.sizeBytes, total), ...notes, done: true }), { isForced: true })
  } catch (error) {
    signal.throwIfAborted()
    report(() => progress(0, writer.records), { isForced: true })
    throw withImportedCount(error, writer)
  }
}

/** Extends the error's message with the number of records that were imported. */
function withImportedCount(error: unknown, { records, line }: RecordWriter): Error {
  const failure = toFailure(error)
  if (failure.code === 'BUG') return error as Error
  const summary =
    records === 0
      ? 'No records were imported.'
      : `${records.toLocaleString('en-US')} records were imported; line ${line.toLocaleString('en-US')} is the first that may be missing.`
  return new FailureError({ ...failure, message: `${failure.message}. ${summary}` }, { cause: error })
}
