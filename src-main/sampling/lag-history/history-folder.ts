// Stores the lag history of one connection as segments, each of which covers an hour or a day. A segment has one of four file types:
// - `journal`: the current hour, appended after each poll, as in `2026-11-21T12.7.journal`, where 7 is a sequence number.
// - `samples`: a finished hour. `2026-11-21T12.7.samples` replaces that journal.
// - `peaks`: an older day, downsampled. `2026-11-21.18.peaks` replaces the day's `samples` files up to number 18.
// - `imported`: a day converted from a legacy file, which releases up to 0.3.0 wrote.
// Maintenance is the background work that makes these replacements and deletes expired days.
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { discardPath } from '../../base/files/file-operations.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { downsampleDay } from './downsample-day.ts'
import { createJournal, type LagJournal, replayJournal } from './journal.ts'
import { formatLegacyName, importLegacyDay, parseLegacyName } from './legacy-days.ts'
import type { MemorySegment, YieldPoint, LagSegment } from './segment.ts'
import { openSegmentFile, writeSegmentFile } from './segment-file.ts'
import { omitReplacedFiles, findDaysToDownsample, findExpiredDays, formatHour, formatName } from './segment-names.ts'
import { parseName, parsePeriod, type SegmentName, toDay } from './segment-names.ts'

/** Earlier releases ignore this subfolder. Its name is the number of the format. */
const formatFolder = 'v2'
/** A journal that needs more memory than this is saved before its hour is over. */
const journalBytesMax = 32 * 2 ** 20
/** While the disk is full, segments wait in memory. Beyond this size the oldest are dropped, which leaves a gap. */
const unsavedBytesMax = 64 * 2 ** 20

export interface HistoryOptions {
  readonly folder: string
  readonly reportProblem: (problem: string) => void
  /** Lets other tasks run if the current one has used up its time slice. */
  readonly pause: YieldPoint
}

export interface ListedSegment extends LagSegment {
  readonly startMs: number
  readonly endMs: number
  readonly isDownsampled: boolean
}

interface UnsavedSegment extends SegmentName {
  readonly segment: MemorySegment
}

/** Owns the files of one connection's lag history. They are converted, downsampled and deleted in the background, once an hour. */
export class HistoryFolder {
  private readonly options: HistoryOptions
  private readonly path: string
  private readonly abort = new AbortController()
  /** The segment that is being written, with its journal. */
  private activeSegment: (UnsavedSegment & LagJournal) | undefined
  /** Finished segments that have no file yet, oldest first. */
  private unsavedSegments: readonly UnsavedSegment[] = []
  /** The sequence number in the name of the newest journal. */
  private lastNumber: number
  /** Resolves when the journals of earlier runs and the files of earlier releases have been converted. Reads wait for that. */
  private readonly recovery: Promise<void>
  /** Resolves when the last of the queued maintenance runs has finished. */
  private maintenance: Promise<void>
  private isMaintenanceQueued = false
  private readonly runningReads = new Set<Promise<unknown>>()
  private isJournalFailing = false
  private isMaintenanceFailing = false
  private readonly damagedPaths = new Set<string>()

  constructor(options: HistoryOptions) {
    this.options = options
    this.path = join(options.folder, formatFolder)
    const names = this.listFiles()
    // The number of an imported file is the size of its legacy file, not a sequence number.
    const sequencedFiles = names.filter(it => it.type !== 'imported')
    this.lastNumber = sequencedFiles.reduce((last, it) => Math.max(last, it.number), 0)
    const unreplacedFiles = omitReplacedFiles(names)
    this.recovery = this.convertEarlierFiles(unreplacedFiles)
    this.maintenance = this.recovery
  }

  /** Calls `addSamples` with the in-memory segment of the hour of `atMs`, then appends what was added to that segment's journal. */
  write(atMs: number, addSamples: (segment: MemorySegment) => void): void {
    if (this.abort.signal.aborted) return
    const period = formatHour(atMs)
    const journal = this.openJournal(period)
    addSamples(journal.segment)
    try {
      const hasWritten = journal.flush()
      if (!hasWritten) return
      // The disk accepts writes again, so the unsaved segments can be retried.
      if (this.isJournalFailing) this.queueMaintenance()
      this.isJournalFailing = false
    } catch (error) {
      this.report(error)
      this.isJournalFailing = true
    }
  }

  /** Runs a query on all segments. None of them is replaced until it has finished. */
  async read<T>(query: (segments: readonly ListedSegment[]) => Promise<T>): Promise<T> {
    await this.recovery
    const result = query(this.listSegments())
    this.runningReads.add(result)
    return await result.finally(() => this.runningReads.delete(result))
  }

  /** Resolves when the background work that is due has finished. */
  settled(): Promise<void> {
    return this.maintenance
  }

  /** Stops all writing. The next start converts the journal. */
  close(): void {
    this.abort.abort()
  }

  /** Lets other tasks run, and ends the background work once the folder is closed. */
  private readonly pause: YieldPoint = async () => {
    await this.options.pause()
    this.abort.signal.throwIfAborted()
  }

  /** Returns the current journal. Starts a new one if the hour has changed, or if the current one has grown too large. */
  private openJournal(period: string): UnsavedSegment & LagJournal {
    const current = this.activeSegment
    if (current !== undefined) {
      const isFull = current.segment.sizeBytes > journalBytesMax
      if (current.period === period && !isFull) return current
      this.queueForSaving(current)
    }
    this.lastNumber += 1
    const name = { period, number: this.lastNumber }
    // The type is that of the file to which the segment will be saved once it is finished.
    this.activeSegment = { ...name, type: 'samples', ...createJournal(this.toPath({ ...name, type: 'journal' })) }
    this.queueMaintenance()
    return this.activeSegment
  }

  private toPath(name: SegmentName): string {
    return join(this.path, formatName(name))
  }

  private listFiles(): SegmentName[] {
    return listFolder(this.path).flatMap(name => parseName(name) ?? [])
  }

  private listLegacyDays(): string[] {
    return listFolder(this.options.folder).flatMap(name => parseLegacyName(name) ?? [])
  }

  /** Returns the segments in files and in memory, oldest first. */
  private listSegments(): ListedSegment[] {
    const inMemory = [...this.unsavedSegments, ...(this.activeSegment === undefined ? [] : [this.activeSegment])]
    const memorySegmentsByName = new Map(inMemory.map(it => [formatName(it), it.segment]))
    const files = this.listFiles().filter(it => it.type !== 'journal' && !memorySegmentsByName.has(formatName(it)))
    return omitReplacedFiles([...files, ...inMemory])
      .sort(compareOldestFirst)
      .map(name => {
        const segment = memorySegmentsByName.get(formatName(name)) ?? this.openFile(name)
        return {
          ...parsePeriod(name.period),
          isDownsampled: name.type === 'peaks',
          find: (kind, keys) => segment.find(kind, keys),
          scan: kind => segment.scan(kind),
        }
      })
  }

  private openFile(name: SegmentName): LagSegment {
    const path = this.toPath(name)
    return openSegmentFile(path, () => {
      if (!this.damagedPaths.has(path)) this.options.reportProblem(`${path} is damaged, so the lag history has a gap`)
      this.damagedPaths.add(path)
    })
  }

  /** Deletes temporary files, and converts the journals of earlier runs and the legacy files. */
  private async convertEarlierFiles(names: readonly SegmentName[]): Promise<void> {
    for (const name of listFolder(this.path)) if (name.endsWith('.tmp')) await discardPath(join(this.path, name))
    for (const journal of names.filter(it => it.type === 'journal'))
      await this.runReportingErrors(() => this.convertJournal(journal))
    for (const day of this.listLegacyDays()) await this.runReportingErrors(() => this.convertLegacyDay(day, names))
  }

  private async convertJournal(name: SegmentName): Promise<void> {
    const segment = await replayJournal(this.toPath(name), this.pause)
    this.queueForSaving({ ...name, type: 'samples', segment })
    await this.saveUnsaved()
  }

  /**
   * A legacy file grows if the earlier release runs again, and must then be imported again. To detect that, the number in an imported
   * file's name is the size that the legacy file had at the time.
   */
  private async convertLegacyDay(day: string, existingFiles: readonly SegmentName[]): Promise<void> {
    const { folder } = this.options
    const legacyBytes = statSync(join(folder, formatLegacyName(day))).size
    const isAlreadyImported = existingFiles.some(it => it.type === 'imported' && it.period === day && it.number >= legacyBytes)
    if (isAlreadyImported) return
    const segment = await importLegacyDay(folder, day, this.pause)
    this.queueForSaving({ period: day, number: legacyBytes, type: 'imported', segment })
    await this.saveUnsaved()
  }

  /** Keeps a segment in memory until `saveUnsaved` has written it. */
  private queueForSaving({ period, number, type, segment }: UnsavedSegment): void {
    if (segment.sizeBytes === 0) return
    const queue = [...this.unsavedSegments, { period, number, type, segment }]
    const countQueuedBytes = () => queue.reduce((sum, it) => sum + it.segment.sizeBytes, 0)
    while (queue.length > 1 && countQueuedBytes() > unsavedBytesMax) queue.shift()
    this.unsavedSegments = queue
  }

  private async saveUnsaved(): Promise<void> {
    for (const unsaved of this.unsavedSegments) {
      await writeSegmentFile(this.toPath(unsaved), unsaved.segment, this.pause)
      this.unsavedSegments = this.unsavedSegments.filter(it => it !== unsaved)
    }
  }

  private queueMaintenance(): void {
    if (this.isMaintenanceQueued) return
    this.isMaintenanceQueued = true
    this.maintenance = this.maintenance.then(() => {
      this.isMaintenanceQueued = false
      return this.runReportingErrors(() => this.maintain())
    })
  }

  private async maintain(): Promise<void> {
    // Deleting comes first, because it may free the space for the rest.
    await this.removeObsolete()
    await this.saveUnsaved()
    // The journals of the segments that were just saved are now obsolete too.
    await this.removeObsolete()
    for (const hours of findDaysToDownsample(this.listFiles(), this.findToday())) await this.replaceWithPeaks(hours)
    this.isMaintenanceFailing = false
  }

  /** Replaces the `samples` files of one day with a `peaks` file. */
  private async replaceWithPeaks(hours: readonly SegmentName[]): Promise<void> {
    const lastHour = hours.at(-1) as SegmentName
    const day = toDay(lastHour.period)
    // A peaks file replaces all segments of its day up to its number. That could include an unsaved hour, whose samples would then be lost.
    // So such a day is left to a later run.
    const hasUnsavedHour = this.unsavedSegments.some(it => toDay(it.period) === day)
    if (hasUnsavedHour) return
    const segments = hours.map(it => this.openFile(it))
    const peaks = await downsampleDay(segments, this.pause)
    await writeSegmentFile(this.toPath({ period: day, number: lastHour.number, type: 'peaks' }), peaks, this.pause)
    await this.removeObsolete()
  }

  /** Deletes the files that have been replaced or have expired, after the running reads have finished. */
  private async removeObsolete(): Promise<void> {
    const names = this.listFiles()
    const legacyDays = this.listLegacyDays()
    const unreplacedFiles = new Set(omitReplacedFiles(names))
    const expiredDays = findExpiredDays([...names.map(it => it.period), ...legacyDays], this.findToday())
    const expiredLegacyFiles = legacyDays.filter(day => expiredDays.has(day)).map(formatLegacyName)
    const obsoleteFiles = names.filter(it => !unreplacedFiles.has(it) || expiredDays.has(toDay(it.period)))
    const paths = [...expiredLegacyFiles.map(it => join(this.options.folder, it)), ...obsoleteFiles.map(it => this.toPath(it))]
    if (paths.length > 0) await Promise.allSettled(this.runningReads)
    for (const path of paths) {
      await this.pause()
      await discardPath(path)
    }
  }

  /** Returns the day that is being written. Maintenance only runs after the first write, so there is one. */
  private findToday(): string {
    return toDay(this.activeSegment?.period ?? '')
  }

  private async runReportingErrors(work: () => Promise<void>): Promise<void> {
    if (this.abort.signal.aborted) return
    try {
      await work()
    } catch (error) {
      this.report(error)
      this.isMaintenanceFailing = true
    }
  }

  /** Reports only the first of a series of failures. */
  private report(error: unknown): void {
    if (this.isJournalFailing || this.isMaintenanceFailing || this.abort.signal.aborted) return
    this.options.reportProblem(`could not write the lag history: ${messageOf(error)}`)
  }
}

const compareOldestFirst = (a: SegmentName, b: SegmentName): number =>
  parsePeriod(a.period).startMs - parsePeriod(b.period).startMs || a.number - b.number

function listFolder(path: string): string[] {
  try {
    return readdirSync(path).sort()
  } catch {
    // It does not exist yet, or it cannot be accessed, which the next write will report.
    return []
  }
}
