// The background work on the files of a lag history. The history consists of *segments*, each of which covers an hour or a day.
// - *Recovery* runs once, at the start. It converts the journals that earlier runs have left, and the legacy files of releases up to 0.3.0.
// - A *maintenance run* saves each finished hour as a `samples` file, downsamples each older day to a `peaks` file, and deletes the files
//   that have been replaced or have expired.
// Example: `2026-11-21T12.7.journal` is replaced by `2026-11-21T12.7.samples`, and two days later by `2026-11-21.18.peaks`, which has all
// hours of that day up to the sequence number 18.
import { mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { discardPath } from '../../base/files/file-operations.ts'
import { downsampleDay } from './downsample-day.ts'
import type { HistoryFiles } from './history-files.ts'
import { replayJournal } from './journal.ts'
import { formatLegacyName, importLegacyDay } from './legacy-days.ts'
import { encodeStretches, findRebuiltFiles, formatRebuiltName, type RebuiltStretch } from './rebuilt-stretches.ts'
import type { MemorySegment, YieldPoint } from './segment.ts'
import { writeSegmentFile } from './segment-file.ts'
import { findDaysToDownsample, omitReplacedFiles, type SegmentName, toDay } from './segment-names.ts'

/** While the disk is full, segments wait in memory. Beyond this size the oldest are dropped, which leaves a gap. */
const unsavedBytesMax = 64 * 2 ** 20
/** Per group. Beyond this, the older file with the shortest period is deleted: most likely a zoom into what another file covers. */
const rebuiltFilesMax = 100

/** A segment in memory, with the name of the file to which it will be saved. */
export interface UnsavedSegment extends SegmentName {
  readonly segment: MemorySegment
}

interface MaintenanceOptions {
  readonly files: HistoryFiles
  /** Aborts when the history is closed, which ends the background work. */
  readonly closed: AbortSignal
  /** Lets other tasks run if the current one has used up its time slice. */
  readonly pause: YieldPoint
  /** The queries that are reading the files. No file is deleted until they have finished. */
  readonly runningReads: ReadonlySet<Promise<unknown>>
  /** Returns the day that is being written, such as `2026-11-21`. */
  readonly findToday: () => string
  readonly reportError: (error: unknown) => void
}

export class HistoryMaintenance {
  /** Resolves when the recovery has finished. */
  readonly recovery: Promise<void>
  readonly #options: MaintenanceOptions
  readonly #files: HistoryFiles
  #unsavedSegments: readonly UnsavedSegment[] = []
  #lastRun: Promise<void>
  #isRunQueued = false
  #isFailing = false

  /** Starts the recovery. `existingFiles` are the segments that are on disk at the start. */
  constructor(options: MaintenanceOptions, existingFiles: readonly SegmentName[]) {
    this.#options = options
    this.#files = options.files
    this.recovery = this.#recover(omitReplacedFiles(existingFiles))
    this.#lastRun = this.recovery
  }

  /** The finished segments that have no file yet, oldest first. */
  get unsavedSegments(): readonly UnsavedSegment[] {
    return this.#unsavedSegments
  }

  /** Resolves when the recovery and all queued runs have finished. */
  get lastRun(): Promise<void> {
    return this.#lastRun
  }

  /** True from an error until a maintenance run succeeds. */
  get isFailing(): boolean {
    return this.#isFailing
  }

  /** Keeps a segment in memory until it has been saved. */
  queueForSaving({ period, number, type, segment }: UnsavedSegment): void {
    if (segment.sizeBytes === 0) return
    const queue = [...this.#unsavedSegments, { period, number, type, segment }]
    const countQueuedBytes = () => queue.reduce((sum, it) => sum + it.segment.sizeBytes, 0)
    while (queue.length > 1 && countQueuedBytes() > unsavedBytesMax) queue.shift()
    this.#unsavedSegments = queue
  }

  /** Queues a maintenance run after the current work, unless a run is already waiting. */
  queueRun(): void {
    if (this.#isRunQueued) return
    this.#isRunQueued = true
    this.#lastRun = this.#lastRun.then(() => {
      this.#isRunQueued = false
      return this.#runReportingErrors(() => this.#maintain())
    })
  }

  /** If the disk rejects the stretches, that is reported, and they have to be rebuilt again. */
  saveRebuilt(group: string, stretches: readonly RebuiltStretch[]): Promise<void> {
    const { rebuiltFolder } = this.#files
    return this.#runReportingErrors(async () => {
      const files = findRebuiltFiles(this.#files.listRebuiltNames(), group).sort(
        (a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs),
      )
      mkdirSync(rebuiltFolder, { recursive: true })
      await writeSegmentFile(join(rebuiltFolder, formatRebuiltName(group, stretches)), encodeStretches(stretches), this.#pause)
      for (const { name } of files.slice(rebuiltFilesMax - 1)) await discardPath(join(rebuiltFolder, name))
    })
  }

  /** Lets other tasks run, and throws once the history is closed. */
  readonly #pause: YieldPoint = async () => {
    await this.#options.pause()
    this.#options.closed.throwIfAborted()
  }

  async #recover(existingFiles: readonly SegmentName[]): Promise<void> {
    for (const path of this.#files.listTemporaryPaths()) await discardPath(path)
    for (const journal of existingFiles.filter(it => it.type === 'journal'))
      await this.#runReportingErrors(() => this.#convertJournal(journal))
    for (const day of this.#files.listLegacyDays()) await this.#runReportingErrors(() => this.#convertLegacyDay(day))
  }

  async #convertJournal(name: SegmentName): Promise<void> {
    const segment = await replayJournal(this.#files.toPath(name), this.#pause)
    this.queueForSaving({ ...name, type: 'samples', segment })
    await this.#saveUnsaved()
  }

  /** The days must be converted oldest first, because each import also reads the start of the next day's file. */
  async #convertLegacyDay(day: string): Promise<void> {
    const path = join(this.#files.folder, formatLegacyName(day))
    const segment = await importLegacyDay(this.#files.folder, day, this.#pause)
    this.queueForSaving({ period: day, number: statSync(path).size, type: 'imported', segment })
    await this.#saveUnsaved()
    await discardPath(path)
  }

  async #maintain(): Promise<void> {
    // Deleting comes first, because it may free the space for the rest.
    await this.#removeObsolete()
    await this.#saveUnsaved()
    // The journals of the segments that were just saved are now obsolete too.
    await this.#removeObsolete()
    const oldDays = findDaysToDownsample(this.#files.listSegments(), this.#options.findToday())
    for (const hoursOfDay of oldDays) await this.#replaceWithPeaks(hoursOfDay)
    this.#isFailing = false
  }

  async #saveUnsaved(): Promise<void> {
    for (const unsaved of this.#unsavedSegments) {
      await writeSegmentFile(this.#files.toPath(unsaved), unsaved.segment, this.#pause)
      this.#unsavedSegments = this.#unsavedSegments.filter(it => it !== unsaved)
    }
  }

  /** Replaces the `samples` files of one day with a `peaks` file. */
  async #replaceWithPeaks(hours: readonly SegmentName[]): Promise<void> {
    const lastHour = hours.at(-1) as SegmentName
    const day = toDay(lastHour.period)
    // A peaks file replaces all segments of its day up to its number. That could include an unsaved hour, whose samples would then be lost.
    // So a day with an unsaved hour is left to a later run.
    const hasUnsavedHour = this.#unsavedSegments.some(it => toDay(it.period) === day)
    if (hasUnsavedHour) return
    const segments = hours.map(it => this.#files.open(this.#files.toPath(it)))
    const peaks = await downsampleDay(segments, this.#pause)
    await writeSegmentFile(this.#files.toPath({ period: day, number: lastHour.number, type: 'peaks' }), peaks, this.#pause)
    await this.#removeObsolete()
  }

  async #removeObsolete(): Promise<void> {
    const paths = this.#files.listObsoletePaths(this.#options.findToday())
    if (paths.length > 0) await Promise.allSettled(this.#options.runningReads)
    for (const path of paths) {
      await this.#pause()
      await discardPath(path)
    }
  }

  async #runReportingErrors(work: () => Promise<void>): Promise<void> {
    if (this.#options.closed.aborted) return
    try {
      await work()
    } catch (error) {
      this.#options.reportError(error)
      this.#isFailing = true
    }
  }
}
