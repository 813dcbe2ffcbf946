import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { discardPath } from '../../base/files/file-operations.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { downsampleDay } from './downsample-day.ts'
import { createJournal, type LagJournal, replayJournal } from './journal.ts'
import { formatLegacyName, importLegacyDay, parseLegacyName } from './legacy-days.ts'
import type { MemorySegment, YieldPoint, LagSegment } from './segment.ts'
import { openSegmentFile, writeSegmentFile } from './segment-file.ts'
import { findCurrent, findDaysToDownsample, findExpiredDays, formatHour, formatName } from './segment-names.ts'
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
  private current: (UnsavedSegment & LagJournal) | undefined
  private unsaved: readonly UnsavedSegment[] = []
  private lastNumber: number
  /** Reads wait until the journals of earlier runs and the files of earlier releases are converted. */
  private readonly recovery: Promise<void>
  private maintenance: Promise<void>
  private isMaintenanceQueued = false
  private readonly reads = new Set<Promise<unknown>>()
  private isJournalFailing = false
  private isMaintenanceFailing = false
  private readonly damaged = new Set<string>()

  constructor(options: HistoryOptions) {
    this.options = options
    this.path = join(options.folder, formatFolder)
    const names = this.listFiles()
    // The number of an imported file is a size, not part of the sequence.
    const numbered = names.filter(it => it.type !== 'imported')
    this.lastNumber = numbered.reduce((last, it) => Math.max(last, it.number), 0)
    this.recovery = this.recover(findCurrent(names))
    this.maintenance = this.recovery
  }

  /** Lets `fill` add to the segment of this hour, and writes the additions to its journal. */
  write(atMs: number, fill: (segment: MemorySegment) => void): void {
    if (this.abort.signal.aborted) return
    const period = formatHour(atMs)
    if (this.current?.period !== period || this.current.segment.sizeBytes > journalBytesMax) {
      if (this.current !== undefined) this.hold(this.current)
      this.lastNumber += 1
      const name = { period, number: this.lastNumber }
      this.current = { ...name, type: 'samples', ...createJournal(this.locate({ ...name, type: 'journal' })) }
      this.queueMaintenance()
    }
    fill(this.current.segment)
    try {
      const hasWritten = this.current.flush()
      if (!hasWritten) return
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
    this.reads.add(result)
    return await result.finally(() => this.reads.delete(result))
  }

  /** Resolves when the background work that is due has finished. */
  settled(): Promise<void> {
    return this.maintenance
  }

  /** Stops all writing. The next start converts the journal. */
  close(): void {
    this.abort.abort()
  }

  private readonly pause: YieldPoint = async () => {
    await this.options.pause()
    this.abort.signal.throwIfAborted()
  }

  private locate(name: SegmentName): string {
    return join(this.path, formatName(name))
  }

  private listFiles(): SegmentName[] {
    return listFolder(this.path).flatMap(name => parseName(name) ?? [])
  }

  private listLegacyDays(): string[] {
    return listFolder(this.options.folder).flatMap(name => parseLegacyName(name) ?? [])
  }

  private listSegments(): ListedSegment[] {
    const inMemory = [...this.unsaved, ...(this.current === undefined ? [] : [this.current])]
    const segments = new Map(inMemory.map(it => [formatName(it), it.segment]))
    const files = this.listFiles().filter(it => it.type !== 'journal' && !segments.has(formatName(it)))
    return findCurrent([...files, ...inMemory])
      .sort((a, b) => parsePeriod(a.period).startMs - parsePeriod(b.period).startMs || a.number - b.number)
      .map(name => {
        const segment = segments.get(formatName(name)) ?? this.openFile(name)
        return {
          ...parsePeriod(name.period),
          isDownsampled: name.type === 'peaks',
          find: (kind, keys) => segment.find(kind, keys),
          scan: kind => segment.scan(kind),
        }
      })
  }

  private openFile(name: SegmentName): LagSegment {
    const path = this.locate(name)
    return openSegmentFile(path, () => {
      if (!this.damaged.has(path)) this.options.reportProblem(`${path} is damaged, so the lag history has a gap`)
      this.damaged.add(path)
    })
  }

  private async recover(names: readonly SegmentName[]): Promise<void> {
    const { folder } = this.options
    for (const name of listFolder(this.path)) if (name.endsWith('.tmp')) await discardPath(join(this.path, name))
    for (const name of names.filter(it => it.type === 'journal'))
      await this.attempt(async () => {
        this.hold({ ...name, type: 'samples', segment: await replayJournal(this.locate(name), this.pause) })
        await this.saveUnsaved()
      })
    for (const period of this.listLegacyDays())
      await this.attempt(async () => {
        // The file grows if the earlier release runs again.
        const { size } = statSync(join(folder, formatLegacyName(period)))
        if (names.some(it => it.type === 'imported' && it.period === period && it.number >= size)) return
        this.hold({ period, number: size, type: 'imported', segment: await importLegacyDay(folder, period, this.pause) })
        await this.saveUnsaved()
      })
  }

  /** Keeps a segment in memory until `saveUnsaved` has written it. */
  private hold({ period, number, type, segment }: UnsavedSegment): void {
    if (segment.sizeBytes === 0) return
    const all = [...this.unsaved, { period, number, type, segment }]
    while (all.length > 1 && all.reduce((sum, it) => sum + it.segment.sizeBytes, 0) > unsavedBytesMax) all.shift()
    this.unsaved = all
  }

  private async saveUnsaved(): Promise<void> {
    for (const name of this.unsaved) {
      await writeSegmentFile(this.locate(name), name.segment, this.pause)
      this.unsaved = this.unsaved.filter(it => it !== name)
    }
  }

  private queueMaintenance(): void {
    if (this.isMaintenanceQueued) return
    this.isMaintenanceQueued = true
    this.maintenance = this.maintenance.then(() => {
      this.isMaintenanceQueued = false
      return this.attempt(() => this.maintain())
    })
  }

  private async maintain(): Promise<void> {
    // Deleting comes first, because it may free the space for the rest.
    await this.removeObsolete()
    await this.saveUnsaved()
    await this.removeObsolete()
    for (const hours of findDaysToDownsample(this.listFiles(), this.findToday())) {
      const { period, number } = hours.at(-1) as SegmentName
      // The new file would replace an hour that has not been saved yet.
      if (this.unsaved.some(it => toDay(it.period) === toDay(period))) continue
      const day = await downsampleDay(
        hours.map(it => this.openFile(it)),
        this.pause,
      )
      await writeSegmentFile(this.locate({ period: toDay(period), number, type: 'peaks' }), day, this.pause)
      await this.removeObsolete()
    }
    this.isMaintenanceFailing = false
  }

  private async removeObsolete(): Promise<void> {
    const names = this.listFiles()
    const legacyDays = this.listLegacyDays()
    const current = new Set(findCurrent(names))
    const expired = findExpiredDays([...names.map(it => it.period), ...legacyDays], this.findToday())
    const paths = [
      ...legacyDays.filter(day => expired.has(day)).map(day => join(this.options.folder, formatLegacyName(day))),
      ...names.filter(it => !current.has(it) || expired.has(toDay(it.period))).map(it => this.locate(it)),
    ]
    if (paths.length > 0) await Promise.allSettled(this.reads)
    for (const path of paths) {
      await this.pause()
      await discardPath(path)
    }
  }

  private findToday(): string {
    return toDay(this.current?.period ?? '')
  }

  private async attempt(work: () => Promise<void>): Promise<void> {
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

function listFolder(path: string): string[] {
  try {
    return readdirSync(path).sort()
  } catch {
    // It does not exist yet, or it cannot be accessed, which the next write will report.
    return []
  }
}
