// Copies records from one topic to another, so that an interrupted copy can resume without duplicates.
// The records are read and written in rounds of up to a few thousand. A "position" is the checkpoint from which a copy resumes:
// - `ranges`: the source offsets that remain to be read. `arrived`: the records within them that are already in the target.
// - `sending`: the records in flight. `written`: how many records the target has acknowledged in each partition.
// - `lastRead`: the last offset read from each source partition, by which a resumed copy detects a truncated log.
// Example: a copy fails while offsets 100 to 199 are in flight. The next run finds that 100 to 149 have arrived, and skips them.
import { noExplanation } from '../../shared/query/explanation.ts'
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import { isOtherTopic } from '../../../broker-core/client/reading/read-partition.ts'
import { zeroUuid } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import { refused, toFailure } from '../../base/failures.ts'
import { type Failure, FailureError } from '../../contract/failure.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { CopyPosition, CopyProgress } from '../../contract/views/copy.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import type { ImportedRecord } from '../imported-record.ts'
import { newPartitioner, type PartitionerRules, rulesOfTopic } from '../partitioner.ts'
import { openWriter, type RecordWriter } from '../record-writer.ts'
import { assertSameCluster } from '../arrived-records.ts'
import { advancePosition, resolveInFlight, withArrivedRecords, withLastRead } from './copy-position.ts'
import { readRounds, type Round } from './copy-source.ts'
import { type CopyTarget, createTarget, limitOf } from './copy-target.ts'
import type { CopyContext, CopyRanges, SourceRecord } from './copy-context.ts'
import { type CopyCheck, checkCopy } from './check-copy.ts'
import { checkCopiedRecords } from './check-records.ts'
import { countOffsets } from '../../records/search/record-selection.ts'
import { assertNotRolledBack, listWrittenMarks } from '../log-marks.ts'
import { fullCoverage, toCoverage } from '../../contract/coverage.ts'

const progressIntervalMs = 250
/** The batch size limit if the target's limit is unknown. */
const batchBytesMax = 33_554_432

export interface CopyReports {
  readonly emit: (progress: CopyProgress) => void
  /** Saves a checkpoint before records are sent. If it is stored durably before this returns, the copy can resume after any crash. */
  readonly keep?: (position: CopyPosition) => void
}

/**
 * Copies records, preserving the order within each source partition. Writes nothing if the check of the first records fails. Resolves
 * when it is stopped and rejects on failure; either way, if writing had started, the last report has the position to resume from.
 */
export async function copyRecords(context: CopyContext, reports: CopyReports): Promise<void> {
  const copy = new RunningCopy(context, reports)
  try {
    await copy.run()
  } catch (error) {
    const { records } = await copy.interrupt()
    if (context.signal.aborted) return
    const failure = toFailure(error)
    if (failure.code === 'BUG') throw error
    if (!copy.hasStartedWriting) throw error
    throw new FailureError(describeInterruption(failure, copy.activeSide, records), { cause: error })
  }
}

/** Extends a failure with the side on which it happened, and with the number of records that were copied. */
function describeInterruption(failure: Failure, side: 'source' | 'target', records: number): Failure {
  const summary =
    records === 0 ? 'No records are known to have been copied.' : `${plural(records, 'record was', 'records were')} copied.`
  const isReplacedCluster = failure.kafkaError === 'INCONSISTENT_CLUSTER_ID'
  const isUnreachable = failure.code === 'UNREACHABLE' && !isReplacedCluster
  // The default hint for an unreachable cluster promises retries. A copy doesn't retry, so that hint is replaced.
  const hint = isUnreachable ? { hint: `Check that the ${side} is running and can be reached.` } : {}
  const action = side === 'source' ? 'read the source' : 'write to the target'
  const prefix = failure.code === 'REFUSED' ? '' : `cannot ${action}: `
  return { ...failure, ...hint, message: `${prefix}${failure.message.replace(/\.$/, '')}. ${summary}` }
}

/** The state of a copy that has passed its checks. */
interface WriteState {
  readonly check: CopyCheck
  readonly target: CopyTarget
  readonly writer: RecordWriter
  readonly choosePartition: (record: ImportedRecord) => number
  /** For each target partition, the offset after the last record that is known to be written. */
  readonly targetEnds: number[]
}

/** The progress of the round that is being written. */
interface RoundCounts {
  /** The source offsets that the round covers, including those whose records are not copied. */
  readonly offsets: number
  readonly records: number
  acknowledged: number
}

class RunningCopy {
  readonly #context: CopyContext
  readonly #reports: CopyReports
  readonly #startMs = performance.now()
  #reportedAtMs = 0
  /** The report with the position to resume from must remain the last one, even if acknowledgements still arrive. */
  #hasReportedInterruption = false
  #acknowledgedBytes = 0
  /** Undefined until a new copy starts writing. A resumed copy has the position of its earlier run from the start. */
  #position: CopyPosition | undefined
  #writeState: WriteState | undefined
  /** Set while a round is being written. It stays set if that write fails. */
  #roundCounts: RoundCounts | undefined
  #activeSide: 'source' | 'target' = 'source'

  constructor(context: CopyContext, reports: CopyReports) {
    this.#context = context
    this.#reports = reports
    this.#position = context.request.continueFrom
  }

  async run(): Promise<void> {
    this.#report({})
    if (this.#position !== undefined) await assertSameClusters(this.#context, this.#position)
    // The check reads the first records, and tests whether the target would accept them.
    const check = await checkCopy(this.#context, { readsAll: false })
    const writeState = await this.#prepare(check)
    this.#writeState = writeState
    // `masker` is set if the copy replaces private data with pseudonyms. The check has already masked the first records, so the masker's
    // report is reset, or it would count them twice.
    const { masker } = this.#context
    for (const topic of masker?.topics.values() ?? []) topic.resetReport()
    const readOutcome = await readRounds(this.#context, check.sourceRanges, async round => {
      this.#activeSide = 'target'
      await this.#write(writeState, round)
      this.#activeSide = 'source'
      const shouldContinue = true
      return shouldContinue
    })
    await writeState.writer.close()
    const { explanation, filterNotes } = readOutcome
    const { warnings, schemas } = check
    const notes = [...new Set([...warnings, ...filterNotes, ...schemas.notes(), ...schemas.describe()])]
    // The coverage tells the user which of the selected records could not be read.
    const coverage = toCoverage(check.coverage.gaps, readOutcome.coverage.gaps)
    this.#report({ done: true, notes, coverage, explanation, ...(masker && { masking: masker.summarize().reports[0] }) })
  }

  get hasStartedWriting(): boolean {
    return this.#writeState !== undefined
  }

  /** The cluster that the copy is currently using, or was using when it failed. */
  get activeSide(): 'source' | 'target' {
    return this.#activeSide
  }

  /** Closes the writer. The final report gets the position from which the copy can resume, as `rest`. */
  async interrupt(): Promise<CopyProgress> {
    if (this.#position === undefined) return this.#report({})
    if (this.#writeState !== undefined) {
      // A write that fails closes the writer itself.
      const hasWriteFailed = this.#roundCounts !== undefined
      if (!hasWriteFailed) await this.#writeState.writer.close()
      this.#position = withAcknowledgedRecords(this.#position, this.#writeState)
    }
    this.#hasReportedInterruption = true
    return this.#report({ rest: this.#position })
  }

  /** Creates the target topic and its schemas if necessary, opens the writer, and sets the position at which writing starts. */
  async #prepare(check: CopyCheck): Promise<WriteState> {
    const context = this.#context
    const { request, signal } = context
    const interruptedPosition = this.#position
    if (interruptedPosition !== undefined) assertSameTarget(interruptedPosition, check.target, request.to.topic)
    if (check.problem !== undefined) throw check.problem
    if (interruptedPosition !== undefined) await assertSameLogs(context, interruptedPosition)
    // `resolveInFlight` looks in the target for the records that were in flight when the earlier run ended.
    const resumedPosition = interruptedPosition && (await resolveInFlight(context, interruptedPosition))
    await check.schemas.register()
    const target = check.target.exists ? check.target : await createTarget(context, check.target)
    const partitionerRules = await rulesOfTopic(context.target.client, request.to.topic, check.keepsPartitions, signal)
    const targetEnds = await readTargetEnds(context, partitionerRules.partitionCount)
    const writer = await createWriter(context, { ...check, target, rules: partitionerRules }, resumedPosition)
    this.#position = {
      ...(resumedPosition ?? createInitialPosition(check.sourceRanges)),
      sourceClusterId: context.source.client.cluster().clusterId,
      // A broker that has no topic ids reports the zero UUID.
      targetId: target.id === zeroUuid ? null : target.id,
      sending: [],
      written: writer.position(),
      targetEnds,
      ...(context.masker && { masking: context.masker.state() }),
    }
    return { check, target, writer, choosePartition: newPartitioner(partitionerRules), targetEnds }
  }

  /** Writes one round. The position is stored before its records are sent, and advanced once all of them are acknowledged. */
  async #write(writeState: WriteState, round: Round): Promise<void> {
    const { check, target, writer, targetEnds } = writeState
    const positionBefore = withLastRead(this.#position as CopyPosition, round)
    const newRecords = withoutArrived(round.records, positionBefore)
    // `leftOut` counts the records that are skipped, for example because they are damaged. `kept` has all the others.
    const { kept, leftOut, rejectionError } = await checkCopiedRecords(this.#context, { target, codec: check.codec }, newRecords)
    if (rejectionError !== undefined) throw rejectionError
    const items = await createWriteItems(this.#context, writeState, kept)

    this.#position = {
      ...positionBefore,
      sending: items.map(toInFlightEntry),
      written: writer.position(),
      targetEnds: [...targetEnds],
    }
    if (items.length > 0) this.#reports.keep?.(this.#position)

    const { ranges: rangesAfterRound } = round
    const counts: RoundCounts = {
      offsets: countOffsets(positionBefore.ranges) - countOffsets(rangesAfterRound),
      records: items.length,
      acknowledged: 0,
    }
    this.#roundCounts = counts
    await writer.write(items, {
      onAcknowledged: ({ bytes }, { partition, offset }) => {
        targetEnds[partition] = Math.max(targetEnds[partition] ?? 0, offset + 1)
        counts.acknowledged += 1
        this.#acknowledgedBytes += bytes
        this.#reportIfDue()
      },
    })
    this.#roundCounts = undefined

    const alreadyArrivedCount = round.records.length - newRecords.length
    this.#position = {
      ...advancePosition(positionBefore, round, leftOut, alreadyArrivedCount),
      written: writer.position(),
    }
    this.#reportIfDue()
  }

  #reportIfDue(): void {
    if (this.#hasReportedInterruption) return
    if (performance.now() - this.#reportedAtMs >= progressIntervalMs) this.#report({})
  }

  #report(overrides: Partial<CopyProgress>): CopyProgress {
    const position = this.#position
    const progress: CopyProgress = {
      phase: this.#writeState === undefined ? 'checking' : 'writing',
      records: this.#writeState?.writer.records ?? countWrittenRecords(position),
      scanned: countScannedOffsets(position, this.#roundCounts),
      recordsTotal: position?.offsetsTotal ?? null,
      bytes: this.#acknowledgedBytes,
      tookMs: performance.now() - this.#startMs,
      leftOut: position?.leftOut ?? [],
      expired: position?.expired ?? 0,
      notes: this.#writeState?.check.warnings ?? [],
      coverage: this.#writeState?.check.coverage ?? fullCoverage,
      explanation: noExplanation,
      done: false,
      ...overrides,
    }
    this.#reportedAtMs = performance.now()
    this.#reports.emit(progress)
    return progress
  }
}

/** The offsets of the current round count in proportion to its acknowledged records, so that the progress advances smoothly. */
function countScannedOffsets(position: CopyPosition | undefined, round: RoundCounts | undefined): number {
  if (position === undefined) return 0
  const inFinishedRounds = position.offsetsTotal - countOffsets(position.ranges)
  if (round === undefined) return inFinishedRounds
  return inFinishedRounds + Math.floor((round.offsets * round.acknowledged) / Math.max(1, round.records))
}

/** Marks the in-flight records that the target has acknowledged as arrived, so that a resumed copy skips them. */
function withAcknowledgedRecords(position: CopyPosition, { writer, targetEnds }: WriteState): CopyPosition {
  const written = writer.position()
  const countsByPartition = new Map(written.partitions.map(it => [it.partition, it.records]))
  return { ...withArrivedRecords(position, countsByPartition), written, targetEnds: [...targetEnds] }
}

const createInitialPosition = ({ sourceId, ranges }: CopyRanges) => ({
  sourceId,
  ranges: [...ranges],
  offsetsTotal: countOffsets(ranges),
  arrived: [],
  leftOut: [],
  expired: 0,
})

async function readTargetEnds({ target, request, signal }: CopyContext, partitionCount: number): Promise<number[]> {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic: request.to.topic, partition }))
  return (await offsetRanges(target.client, partitions, { signal })).map(it => it.endOffset)
}

const countWrittenRecords = (position: CopyPosition | undefined): number =>
  position?.written.partitions.reduce((sum, it) => sum + it.records, 0) ?? 0

/** A resumed copy skips the records that were in flight when it was interrupted, and did arrive. */
function withoutArrived(records: readonly SourceRecord[], { arrived }: CopyPosition): SourceRecord[] {
  const arrivedKeys = new Set(arrived.map(([partition, offset]) => `${partition} ${offset}`))
  return records.filter(it => arrivedKeys.size === 0 || !arrivedKeys.has(`${it.partition} ${it.record.offset}`))
}

interface WriteItem {
  readonly record: ImportedRecord & { readonly partition: number }
  /** The offset in the source. The writer calls it a line, because it also imports files. */
  readonly line: number
  readonly sourcePartition: number
  readonly bytes: number
}

/** Gives the records the schema ids of the target, encodes them if the user chose that, and assigns their target partitions. */
async function createWriteItems(
  { request }: CopyContext,
  { check: { writeCheck, schemas }, choosePartition }: WriteState,
  sourceRecords: readonly SourceRecord[],
): Promise<WriteItem[]> {
  const records = sourceRecords.map(it => it.record)
  const getSourcePartition = (index: number) => (sourceRecords[index] as SourceRecord).partition
  await writeCheck.assertRulesApplied(records)
  const rewrittenRecords = await schemas.rewrite(records)
  const producerRecords = rewrittenRecords.map((record, index) => toProducerRecord(record, getSourcePartition(index)))
  const finalRecords =
    request.encode === true ? await Promise.all(producerRecords.map(it => writeCheck.target.encode(it))) : producerRecords
  return rewrittenRecords.map((record, index) => {
    const finalRecord = finalRecords[index] as ImportedRecord
    return {
      record: { ...finalRecord, partition: choosePartition(finalRecord) },
      line: record.offset,
      sourcePartition: getSourcePartition(index),
      bytes: sizeOf(record),
    }
  })
}

function toInFlightEntry({ sourcePartition, line: sourceOffset, record }: WriteItem): CopyPosition['sending'][number] {
  const targetPartition = record.partition
  return [sourcePartition, sourceOffset, targetPartition]
}

async function assertSameClusters({ source, target, signal }: CopyContext, position: CopyPosition): Promise<void> {
  await assertSameCluster(source.client, { role: 'source', clusterId: position.sourceClusterId }, signal)
  await assertSameCluster(target.client, { role: 'target', clusterId: position.written.clusterId }, signal)
}

/** Rejects resuming if the target or the source has lost records that the earlier run had written or read. */
async function assertSameLogs({ source, target, request, signal }: CopyContext, position: CopyPosition): Promise<void> {
  const lastWritten = listWrittenMarks(position.written)
  await assertNotRolledBack({ client: target.client, topic: request.to.topic, role: 'target', signal }, lastWritten)
  await assertNotRolledBack({ client: source.client, topic: request.topic, role: 'source', signal }, position.lastRead ?? [])
}

function assertSameTarget({ targetId }: CopyPosition, { id }: CopyTarget, topic: string): void {
  const isDeleted = id === null
  if (isDeleted || isOtherTopic({ id: targetId ?? undefined }, id))
    throw refused(`cannot resume: the target topic ${topic} was deleted or recreated`, 'Start again from the beginning.')
}

function createWriter(
  { target: { client }, request, signal }: CopyContext,
  { target, rules, codec, writeCheck }: Pick<CopyCheck, 'target' | 'codec' | 'writeCheck'> & { readonly rules: PartitionerRules },
  resumedPosition: CopyPosition | undefined,
): Promise<RecordWriter> {
  return openWriter({
    client,
    topic: request.to.topic,
    check: writeCheck.target,
    // The position must list a record's target partition before it is sent. So the copy chooses the partitions, and the writer keeps them.
    rules: { ...rules, keepPartition: true },
    keepTimestamp: request.keepTimestamp,
    ratePerSecond: request.ratePerSecond,
    bytesPerSecond: request.bytesPerSecond ?? null,
    batchBytesMax: Math.min(batchBytesMax, limitOf(target, 'max.message.bytes')),
    compression: codec,
    earlier: resumedPosition?.written.partitions ?? [],
    signal,
  })
}

const toProducerRecord = ({ key, value, headers, timestampMs }: LogRecord, partition: number): ImportedRecord => ({
  partition,
  key,
  value,
  headers: headers.map(header => ({ key: header.name, value: header.value })),
  timestampMs: timestampMs < 0 ? undefined : timestampMs,
})
