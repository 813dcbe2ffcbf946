// Finds and opens the files of one connection's lag history. Its folder looks like this:
//   2026-10-02.jsonl              a *legacy* file: one day, as releases up to 0.3.0 wrote it, until it has been imported
//   v2/2026-11-21T12.7.samples    a *segment*: an hour or a day in the current format, named PERIOD.NUMBER.TYPE
//   rebuilt/…                     see `rebuilt-stretches.ts`
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseLegacyName } from './legacy-days.ts'
import type { LagSegment } from './segment.ts'
import { openSegmentFile } from './segment-file.ts'
import { findExpiredDays, formatName, omitReplacedFiles, parseName, type SegmentName, toDay } from './segment-names.ts'

/** The subfolder's name is the number of the format. */
const formatFolder = 'v2'

export class HistoryFiles {
  /** The connection's folder, which has the legacy files. */
  readonly folder: string
  readonly rebuiltFolder: string
  readonly #segmentFolder: string
  readonly #reportProblem: (problem: string) => void
  readonly #damagedPaths = new Set<string>()

  constructor(folder: string, reportProblem: (problem: string) => void) {
    this.folder = folder
    this.rebuiltFolder = join(folder, 'rebuilt')
    this.#segmentFolder = join(folder, formatFolder)
    this.#reportProblem = reportProblem
  }

  toPath(name: SegmentName): string {
    return join(this.#segmentFolder, formatName(name))
  }

  listSegments(): SegmentName[] {
    return listFolder(this.#segmentFolder).flatMap(name => parseName(name) ?? [])
  }

  /** Oldest first. */
  listRebuiltNames(): string[] {
    return listFolder(this.rebuiltFolder)
  }

  /** Opens a segment for reading. If its file turns out to be damaged, that is reported once. */
  open(path: string): LagSegment {
    return openSegmentFile(path, () => {
      if (!this.#damagedPaths.has(path)) this.#reportProblem(`${path} is damaged, so the lag history has a gap`)
      this.#damagedPaths.add(path)
    })
  }

  /** Oldest first. */
  listLegacyDays(): string[] {
    return listFolder(this.folder).flatMap(name => parseLegacyName(name) ?? [])
  }

  /** Returns the files that an interrupted write has left behind. */
  listTemporaryPaths(): string[] {
    const names = listFolder(this.#segmentFolder).filter(name => name.endsWith('.tmp'))
    return names.map(name => join(this.#segmentFolder, name))
  }

  /** Returns the files whose day has expired, and the segments whose content is also in a newer file that replaces them. */
  listObsoletePaths(today: string): string[] {
    const segments = this.listSegments()
    const rebuiltNames = this.listRebuiltNames().filter(name => name.includes('.rebuilt'))
    const unreplacedSegments = new Set(omitReplacedFiles(segments))
    const expiredDays = findExpiredDays([...segments.map(it => it.period), ...rebuiltNames], today)
    const obsoleteSegments = segments.filter(it => !unreplacedSegments.has(it) || expiredDays.has(toDay(it.period)))
    return [
      ...obsoleteSegments.map(it => this.toPath(it)),
      ...rebuiltNames.filter(name => expiredDays.has(toDay(name))).map(name => join(this.rebuiltFolder, name)),
    ]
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
