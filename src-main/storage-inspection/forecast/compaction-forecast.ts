// Predicts what log compaction would remove from a partition. It runs the broker's own cleaner on the segment files, through a read-only
// disk, and counts the records that would be kept or removed instead of writing them.
// The part of a log that has been compacted before is *clean*, and the rest is *dirty*. Opening the log and compacting it are generators:
// each `yield` ends a *step*, after which `runInTimeSlices` may let the event loop run.
import { setImmediate } from 'node:timers/promises'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import { CorruptRecords } from '../../../broker-core/kafka/records/record-varint.ts'
import { decideCompaction } from '../../../broker-core/broker/storage/compaction/cleanable.ts'
import { cleanableOf } from '../../../broker-core/broker/storage/compaction/cleaner.ts'
import {
  CompactionRun,
  type CompactionResult,
  type Pause,
} from '../../../broker-core/broker/storage/compaction/compaction-run.ts'
import { parseLogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import type { StorageEnv } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import { StorageFailure } from '../../../broker-core/broker/storage/partition-log.ts'
import type { CompactionForecast, CompactionForecastItem } from '../../contract/views/forecast.ts'
import { refused } from '../../base/failures.ts'
import { CompactionCount } from './compaction-count.ts'
import { EstimatedPass } from './compaction-estimate.ts'
import { type ForecastLog, openForecastLog } from './forecast-log.ts'
import { wrapReadOnlyDisk } from './read-only-disk.ts'
import type { ForecastGroupOffset, LiveOffsets } from './stored-replica.ts'

export interface CompactionRequest {
  readonly directory: string
  /** The settings of the topic, by name. */
  readonly settings: Readonly<Record<string, string>>
  /** The offsets that a running broker has reported for the replica, if any. */
  readonly offsets: Partial<LiveOffsets>
  /** From the cleaner's checkpoint; null if the log was never compacted. */
  readonly firstDirtyOffset: number | null
  /** Assumes that the active segment is rolled first, so that its records can be compacted too. */
  readonly rollFirst: boolean
  /** The memory of the cleaner for keys: log.cleaner.dedupe.buffer.size. */
  readonly mapBytesMax: number
  /** The committed offsets of the consumer groups in this partition. */
  readonly readers: readonly ForecastGroupOffset[]
  /** The run stops after reading this much, and its last progress report has an estimate. Null for no limit. */
  readonly readBytesMax: number | null
}

interface ForecastContext {
  readonly env: StorageEnv
  readonly signal: AbortSignal
  readonly emit: (item: CompactionForecastItem) => void
}

/** How long the run may keep its thread busy at a time. */
const timeSliceMs = 50
/** An attempt can fail because a broker compacts the same log, or deletes its segments, at the same time. */
const attemptsMax = 3

/**
 * Emits progress reports, and finally an item with the result. It needs as much memory as the broker's cleaner: up to `mapBytesMax` for
 * keys, and a few blocks of 1 MiB.
 */
export async function forecastCompaction(request: CompactionRequest, context: ForecastContext): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await forecastOnce(request, context)
    } catch (error) {
      if (error instanceof CorruptRecords || error instanceof CompressionError)
        throw refused(`this log cannot be compacted: ${error.message}`, 'Brokers leave it as it is until the damage is repaired.')
      if (!(error instanceof StorageFailure)) throw error
      if (attempt === attemptsMax) throw refused(`the log changed while it was read: ${error.message}`, 'Try again.')
    }
  }
}

async function forecastOnce(request: CompactionRequest, context: ForecastContext): Promise<void> {
  let readBytes = 0
  const env: StorageEnv = { ...context.env, disk: wrapReadOnlyDisk(context.env.disk, bytes => (readBytes += bytes)) }
  const config = parseLogConfig(request.settings)
  const openingSteps = openForecastLog(env, { ...request, config, isEstimate: request.readBytesMax !== null })
  const opened = await runInTimeSlices(openingSteps, env, () => {
    context.signal.throwIfAborted()
    return 'continue'
  })
  if (opened.isStopped) return
  const log = opened.value
  try {
    const readContext: ReadContext = { env, readBytes: () => readBytes }
    const run = prepareRun(log, request, readContext)
    // The bytes that were read to open the log don't count as progress.
    readBytes = 0
    await runAndReport(run, request, readContext, context)
  } finally {
    log.close()
  }
}

interface ReadContext {
  /** Its disk is read-only. */
  readonly env: StorageEnv
  /** Returns how many bytes the run has read from that disk. */
  readonly readBytes: () => number
}

/** A run of the cleaner, which advances only when its steps are taken. */
interface PreparedRun {
  /** Their result is undefined if there is nothing to compact. */
  readonly steps: Generator<Pause, CompactionResult | undefined>
  readonly progress: () => Omit<CompactionForecastItem, 'result'>
  readonly toForecast: (result: CompactionResult | undefined) => CompactionForecast
}

/** Reports the progress after each time slice. A run that stops at `readBytesMax` reports no result. */
async function runAndReport(
  { steps, progress, toForecast }: PreparedRun,
  { readBytesMax }: CompactionRequest,
  { env, readBytes }: ReadContext,
  { signal, emit }: ForecastContext,
): Promise<void> {
  const startMs = env.clock.monotonicMs()
  const tookMs = () => env.clock.monotonicMs() - startMs
  const outcome = await runInTimeSlices(steps, env, () => {
    signal.throwIfAborted()
    emit({ ...progress(), tookMs: tookMs(), result: null })
    return readBytesMax === null || readBytes() < readBytesMax ? 'continue' : 'stop'
  })
  if (outcome.isStopped) return
  const { totalBytes } = progress()
  emit({ readBytes: totalBytes, totalBytes, tookMs: tookMs(), result: toForecast(outcome.value) })
}

function prepareRun(log: ForecastLog, { mapBytesMax, readers }: CompactionRequest, { env, readBytes }: ReadContext): PreparedRun {
  const asOfMs = env.clock.nowMs()
  // This is the range that the cleaner would compact, with the sizes of its clean and its dirty part.
  const cleanable = decideCompaction(cleanableOf(log), asOfMs)
  // The estimate extrapolates the result from the part that has been read so far.
  const pass = new EstimatedPass(cleanable, readBytes)
  // The count replaces the cleaner's output files: it only counts the records that would be written or dropped.
  const count = new CompactionCount({
    readers,
    pass,
    logStartOffset: log.logStartOffset,
    firstDirtyOffset: cleanable.firstDirtyOffset,
    // Tombstones that this run keeps for the first time may be removed after this time.
    newHorizonMs: asOfMs + log.config.deleteRetentionMs,
  })
  return {
    steps: new CompactionRun(log, env, { cleanable, mapBytesMax }, count).run(),
    progress() {
      // The dirty part is read twice: first to collect its keys, and then to filter it.
      const totalBytes = cleanable.cleanBytes + 2 * cleanable.dirtyBytes
      const estimate = pass.estimate()
      return { readBytes: Math.min(readBytes(), totalBytes), totalBytes, ...(estimate === undefined ? {} : { estimate }) }
    },
    toForecast: result => ({
      asOfMs,
      from: cleanable.firstDirtyOffset,
      // The result has the first offset that is still dirty afterwards. A run ends early if the memory for keys is full.
      end: result?.firstDirtyOffset ?? cleanable.firstDirtyOffset,
      isComplete: result === undefined || result.firstDirtyOffset >= cleanable.firstUncleanableOffset,
      ...count.result({ before: result?.bytesBefore ?? 0, after: result?.bytesAfter ?? 0 }),
    }),
  }
}

type RunOutcome<T> = { readonly isStopped: true } | { readonly isStopped: false; readonly value: T }

/** Runs all steps in time slices. Between two slices, it lets the event loop run and calls `afterSlice`. */
async function runInTimeSlices<T>(
  steps: Generator<Pause, T>,
  { clock }: StorageEnv,
  afterSlice: () => 'continue' | 'stop',
): Promise<RunOutcome<T>> {
  for (;;) {
    const sliceEndMs = clock.monotonicMs() + timeSliceMs
    do {
      const step = steps.next()
      if (step.done === true) return { isStopped: false, value: step.value }
    } while (clock.monotonicMs() < sliceEndMs)
    await setImmediate()
    if (afterSlice() === 'stop') return { isStopped: true }
  }
}
