// Copies records from one topic to another, so that an interrupted copy can resume without duplicates.
// The records are read and written in rounds of up to a few thousand. A "position" is the checkpoint from which a copy resumes. It has the
// source offsets that remain to be read (`ranges`), and is saved before each round is sent, with that round's records (`sending`).
// Example: a copy fails while offsets 100 to 199 are in flight. The next run finds that 100 to 149 have arrived, and skips them.
import { setImmediate } from 'node:timers/promises'
import { toFailure } from '../../base/failures.ts'
import { type Failure, FailureError } from '../../contract/failure.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { CopyPosition, CopyProgress } from '../../contract/views/copy.ts'
import { advancePosition, withArrivedRecords, withLastRead } from './copy-position.ts'
import { CopyProgressReporter, type CopyRoundCounts, type CopyState } from './copy-progress.ts'
import { readRounds, type Round } from './copy-source.ts'
import type { CopyContext, SourceRecord } from './copy-context.ts'
import { sizeOf } from '../../formats/log-record.ts'
import type { CheckedRecords } from './copy-gate.ts'
import { checkCopy } from './check-copy.ts'
import { describeWriting } from './preview-copy.ts'
import { assertSameClusters, type CopyWriteState, startCopyWriting } from './start-copy-writing.ts'
import { countOffsets } from '../../records/search/record-selection.ts'
import { describeKeptValues } from '../../masking/reports/kept-values.ts'
import { computeCopyCoverage, reportMasking } from './copy-coverage.ts'

export interface CopyReports {
  readonly emit: (progress: CopyProgress) => void
  /** Saves a checkpoint before records are sent. If it is stored durably before this returns, the copy can resume after any crash. */
  readonly keep?: ((position: CopyPosition) => void) | undefined
}

/**
 * Copies records, preserving the order within each source partition. Writes nothing if the check fails. Resolves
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
    // Only an ordinary failure during the writing is extended with how far the copy has got.
    if (failure.code === 'BUG' || !copy.hasStartedWriting) throw error
    throw new FailureError(describeInterruption(failure, copy.failedSide, { records, unconfirmed: copy.unconfirmedCount }), {
      cause: error,
    })
  }
}

/** Extends a failure with the side on which it happened, and with the number of records that were copied. */
function describeInterruption(
  failure: Failure,
  side: 'source' | 'target',
  { records, unconfirmed }: { readonly records: number; readonly unconfirmed: number },
): Failure {
  const copied = records === 0 ? 'No records were copied.' : `${plural(records, 'record was', 'records were')} copied.`
  const unknown = `${plural(unconfirmed, 'record was', 'records were')} not acknowledged, and may have been written.`
  const summary = unconfirmed === 0 ? copied : records === 0 ? unknown : `${copied} Another ${unknown}`
  const isReplacedCluster = failure.kafkaError === 'INCONSISTENT_CLUSTER_ID'
  const isUnreachable = failure.code === 'UNREACHABLE' && !isReplacedCluster
  // The default hint does not say which of the two clusters is unreachable.
  const hint = isUnreachable ? { hint: `Check that the ${side} is running and can be reached.` } : {}
  const action = side === 'source' ? 'read the source' : 'write to the target'
  const prefix = failure.code === 'REFUSED' ? '' : `cannot ${action}: `
  return { ...failure, ...hint, message: `${prefix}${failure.message.replace(/\.$/, '')}. ${summary}` }
}

interface CheckedRound extends Pick<CheckedRecords, 'kept' | 'leftOut'> {
  /** The records that an earlier run has already copied. */
  readonly alreadyArrivedCount: number
}

class RunningCopy {
  readonly #context: CopyContext
  readonly #reports: CopyReports
  readonly #state: CopyState
  /** Reads `#state` whenever it reports. */
  readonly #progress: CopyProgressReporter
  #failedSide: 'source' | 'target' = 'source'
  #unconfirmedCount = 0

  constructor(context: CopyContext, reports: CopyReports) {
    this.#context = context
    this.#reports = reports
    // A resumed copy starts with the position of its earlier run.
    this.#state = { position: context.request.continueFrom, writeState: undefined, roundCounts: undefined, acknowledgedBytes: 0 }
    const kept = context.request.masking?.keepSafe === true ? describeKeptValues(context.masker?.summarize().reports) : {}
    this.#progress = new CopyProgressReporter(this.#state, progress => reports.emit({ ...progress, ...kept }))
  }

  async run(): Promise<void> {
    this.#progress.report()
    const interruptedPosition = this.#state.position
    if (interruptedPosition !== undefined) await assertSameClusters(this.#context, interruptedPosition)
    // An earlier run has already changed the target, so a resumed copy gains nothing from a full first pass.
    const check = await checkCopy(this.#context, {
      extent: interruptedPosition === undefined ? 'as-needed' : 'sample',
      onProgress: checked => this.#progress.reportChecked(checked),
    })
    const { writeState, position } = await startCopyWriting(this.#context, check, interruptedPosition)
    this.#state.position = position
    this.#state.writeState = writeState
    // `masker` is set if the copy replaces private data with pseudonyms. The check has already masked the first records, so the masker's
    // report is reset, or it would count them twice.
    const { masker } = this.#context
    for (const topic of masker?.topics.values() ?? []) topic.resetReport()
    const readOutcome = await this.#copyRounds(writeState)
    await writeState.writer.close()
    const { explanation, filterNotes } = readOutcome
    const { schemas } = check.gate
    const notes = [...new Set([...check.warnings, ...filterNotes, ...schemas.notes(), ...schemas.describe()])]
    notes.push(...describeWriting(check))
    if (writeState.retentionNote !== undefined) notes.push(writeState.retentionNote)
    const gaps = [...check.coverage.gaps, ...readOutcome.coverage.gaps]
    const coverage = computeCopyCoverage(this.#context, gaps, this.#state.position)
    const routineExpiry = coverage.gaps.find(gap => gap.reason === 'deleted' && gap.isRoutine)
    const expired = this.#state.position.expired + (routineExpiry?.records ?? 0)
    this.#progress.report({ done: true, notes, coverage, expired, explanation, ...reportMasking(this.#context) })
  }

  get hasStartedWriting(): boolean {
    return this.#state.writeState !== undefined
  }

  /** The number of records that were sent, and neither acknowledged nor rejected. */
  get unconfirmedCount(): number {
    return this.#unconfirmedCount
  }

  /** The cluster that a failure is attributed to. */
  get failedSide(): 'source' | 'target' {
    return this.#failedSide
  }

  /** Closes the writer, and reports the position from which the copy can resume, if there is one. */
  async interrupt(): Promise<CopyProgress> {
    if (this.#state.position === undefined) return this.#progress.report()
    if (this.#state.writeState !== undefined) {
      // `#write` clears `roundCounts` only after a successful write. A write that fails closes the writer itself.
      const hasWriteFailed = this.#state.roundCounts !== undefined
      if (!hasWriteFailed) await this.#state.writeState.writer.close()
      this.#state.position = withAcknowledgedRecords(this.#state.position, this.#state.writeState)
    }
    return this.#progress.reportInterruption(this.#state.position)
  }

  /** Reads and checks each round while the previous one is in flight, unless the rate is limited. */
  async #copyRounds(writeState: CopyWriteState): ReturnType<typeof readRounds> {
    const blameTarget = (error: unknown): never => {
      this.#failedSide = 'target'
      throw error
    }
    const { ratePerSecond, bytesPerSecond = null } = this.#context.request
    const readsAhead = ratePerSecond === null && bytesPerSecond === null
    let writing = Promise.resolve()
    try {
      return await readRounds(this.#context, writeState.check.sourceRanges, async round => {
        // Lets the producer send the previous round.
        await setImmediate()
        const checked = await this.#check(writeState, round).catch(blameTarget)
        await writing
        writing = this.#write(writeState, round, checked).catch(blameTarget)
        // Its error is thrown by a later `await`.
        if (readsAhead) writing.catch(() => undefined)
        else await writing
        const shouldContinue = true
        return shouldContinue
      })
    } finally {
      // Also after a failure, so that the position is final. An error of the earlier round takes precedence.
      await writing
    }
  }

  async #check({ check }: CopyWriteState, round: Round): Promise<CheckedRound> {
    const newRecords = withoutArrived(round.records, this.#state.position as CopyPosition)
    const { kept, leftOut, rejectionError } = await check.gate.check(newRecords, { isDryRun: false })
    if (rejectionError !== undefined) throw rejectionError
    return { kept, leftOut, alreadyArrivedCount: round.records.length - newRecords.length }
  }

  /** Writes one round. The position is stored before its records are sent, and advanced once all of them are acknowledged. */
  async #write(
    { writer, targetEnds }: CopyWriteState,
    round: Round,
    { kept: items, leftOut, alreadyArrivedCount }: CheckedRound,
  ): Promise<void> {
    // The position remembers the last batch that was read from each partition, so that a resumed copy can detect a truncated source.
    const positionBefore = withLastRead(this.#state.position as CopyPosition, round)

    // After a crash, the next run looks for the records in `sending`. It compares the target with the counts of acknowledged records
    // (`written`), and may have to read each target partition from its end offset of this moment (`targetEnds`).
    this.#state.position = {
      ...positionBefore,
      // The gate gives a partition to every record that has a source partition.
      sending: items.map(({ source, line, record }) => [source.partition, line, record.partition as number]),
      written: writer.position(),
      targetEnds: [...targetEnds],
    }
    if (items.length > 0) this.#reports.keep?.(this.#state.position)

    const { ranges: rangesAfterRound } = round
    // These counts let the progress advance within the round.
    const counts: CopyRoundCounts = {
      offsets: countOffsets(positionBefore.ranges) - countOffsets(rangesAfterRound),
      records: items.length,
      acknowledged: 0,
    }
    this.#state.roundCounts = counts
    await writer.write([items], {
      onSent: () => {
        this.#unconfirmedCount += 1
      },
      onNotWritten: () => {
        this.#unconfirmedCount -= 1
      },
      onAcknowledged: ({ source }, { partition, offset }) => {
        this.#unconfirmedCount -= 1
        targetEnds[partition] = Math.max(targetEnds[partition] ?? 0, offset + 1)
        counts.acknowledged += 1
        this.#state.acknowledgedBytes += sizeOf(source.record)
        this.#progress.reportSoon()
      },
    })
    this.#state.roundCounts = undefined

    // The whole round is in the target, so the position moves past it.
    this.#state.position = {
      ...advancePosition(positionBefore, round, leftOut, alreadyArrivedCount),
      written: writer.position(),
    }
    this.#progress.reportIfDue()
  }
}

/** A resumed copy skips the records that were in flight when it was interrupted, and did arrive. */
function withoutArrived(records: readonly SourceRecord[], { arrived }: CopyPosition): readonly SourceRecord[] {
  if (arrived.length === 0) return records
  const arrivedKeys = new Set(arrived.map(([partition, offset]) => `${partition} ${offset}`))
  return records.filter(it => !arrivedKeys.has(`${it.partition} ${it.record.offset}`))
}

/** Marks the in-flight records that the target has acknowledged as arrived, so that a resumed copy skips them. */
function withAcknowledgedRecords(position: CopyPosition, { writer, targetEnds }: CopyWriteState): CopyPosition {
  const written = writer.position()
  const countsByPartition = new Map(written.partitions.map(it => [it.partition, it.records]))
  return { ...withArrivedRecords(position, countsByPartition), written, targetEnds: [...targetEnds] }
}
