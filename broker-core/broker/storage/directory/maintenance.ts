import type { CancelTimer } from '../../../kafka/env/clock.ts'
import { isDiskFull, unlessBusy } from '../../../kafka/env/disk.ts'
import type { Cleaner } from '../compaction/cleaner.ts'
import type { Pause } from '../compaction/compaction-run.ts'
import type { DirectoryFiles } from './directory-files.ts'
import type { MaintenanceIntervals, StorageEnv } from './log-directory-port.ts'
import type { Log } from '../log.ts'
import { DirectoryCheckpoints } from './offset-checkpoints.ts'
import { StorageFailure } from '../partition-log.ts'
import { deleteExpired } from '../retention-run.ts'
import { continueWork, stepMs } from '../work-in-steps.ts'

const defaults: MaintenanceIntervals = {
  highWatermarkCheckpointMs: 5_000,
  recoveryPointCheckpointMs: 60_000,
  logStartCheckpointMs: 60_000,
  retentionCheckMs: 300_000,
  cleanerBackoffMs: 15_000,
  producerExpirationCheckMs: 600_000,
}

/** How often `flush.ms` is checked. */
const flushCheckMs = 1_000

interface MaintainedDirectory {
  logs(): Iterable<Log>
  readonly checkpoints: DirectoryCheckpoints
}

/**
 * Starts the periodic work of a log directory and returns a function that stops it. It ends by itself when the directory goes
 * offline.
 */
export function startMaintenance(
  directory: MaintainedDirectory,
  env: StorageEnv,
  intervals: Partial<MaintenanceIntervals>,
  cleaner: Cleaner,
  files: DirectoryFiles,
): () => void {
  const every = { ...defaults, ...intervals }
  const rounds = new Rounds(env)
  rounds.every(every.highWatermarkCheckpointMs, function* () {
    yield* eachLog(directory, log => files.toleratingFullDisk(() => writeCollected(log)), hasCollected)()
    directory.checkpoints.writeHighWatermarks('background')
  })
  rounds.every(
    every.recoveryPointCheckpointMs,
    once(() => directory.checkpoints.writeRecoveryPoints('background')),
  )
  rounds.every(
    every.logStartCheckpointMs,
    once(() => directory.checkpoints.writeLogStartOffsets('background')),
  )
  rounds.every(
    flushCheckMs,
    eachLog(
      directory,
      log => log.flush(),
      log => log.isFlushDue,
    ),
  )
  rounds.every(
    every.retentionCheckMs,
    eachLog(directory, log => deleteExpired(log, env)),
  )
  rounds.every(
    every.producerExpirationCheckMs,
    eachLog(directory, log => void log.expireProducers()),
  )
  rounds.every(every.cleanerBackoffMs, () => cleaner.cleanAll('beside'))
  return () => rounds.stop()
}

const once = (work: () => void) =>
  function* (): Generator<Pause, void> {
    work()
    yield undefined
  }

/** Logs without work cost no step, so that a round over thousands of idle ones is short. A log with a locked file waits for the next round. */
const eachLog = (directory: MaintainedDirectory, work: (log: Log) => void, hasWork: (log: Log) => boolean = () => true) =>
  function* (): Generator<Pause, void> {
    for (const log of [...directory.logs()].filter(hasWork)) {
      if (!log.isClosed) unlessBusy(() => work(log))
      yield undefined
    }
  }

const hasCollected = ({ epochs, logEndOffset, segments }: Log): boolean =>
  epochs.changedFromOffset < logEndOffset || segments.active.hasUnwrittenIndexes

function writeCollected(log: Log): void {
  log.writeEpochs()
  log.segments.active.writeIndexes()
}

/** Repeats each kind of work: a round in steps, with pauses as long as the steps took, and then the interval. */
class Rounds {
  readonly #env: StorageEnv
  readonly #cancels = new Map<number, CancelTimer>()
  #isStopped = false

  constructor(env: StorageEnv) {
    this.#env = env
  }

  every(pauseMs: number, begin: () => Generator<Pause, void>): void {
    const id = this.#cancels.size
    const rest = () => this.#after(id, pauseMs, () => this.#step(id, begin(), rest))
    rest()
  }

  stop(): void {
    this.#isStopped = true
    for (const cancel of this.#cancels.values()) cancel()
  }

  #step(id: number, steps: Generator<Pause, void>, rest: () => void): void {
    try {
      if (continueWork(steps, this.#env.clock) !== undefined) return rest()
    } catch (error) {
      // DISK-38: the next round tries again.
      if (isDiskFull(error)) return rest()
      // The directory has already reported its failure.
      if (!(error instanceof StorageFailure)) throw error
      return this.stop()
    }
    this.#after(id, stepMs, () => this.#step(id, steps, rest))
  }

  #after(id: number, delayMs: number, work: () => void): void {
    if (!this.#isStopped) this.#cancels.set(id, this.#env.timers.after(delayMs, work))
  }
}
