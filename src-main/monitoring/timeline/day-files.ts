import { appendFileSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { discardPathSync } from '../../base/files/file-operations.ts'

/** Stores the timeline's events as lines, in one file for each day (UTC), such as `2026-03-01.jsonl`. */
export interface DayFiles {
  /** The days that have a file, oldest first. */
  days(): string[]
  /** Reads synchronously. Like `read`, it returns the empty string if the file cannot be read. */
  readNow(day: string): string
  read(day: string): Promise<string>
  /** Returns false if the text could not be written, or only a part of it. */
  append(day: string, text: string): boolean
  sizeBytes(day: string): number
  remove(day: string): void
}

export const toDayName = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10)

export function openDayFiles(folder: string, reportProblem: (problem: string) => void): DayFiles {
  const toPath = (day: string) => join(folder, `${day}.jsonl`)
  // After a crash or a failed write, a file may end with an incomplete line. So an append starts with a newline unless its day is here.
  const daysAppendedTo = new Set<string>()
  let hasReportedProblem = false
  const report = (error: unknown) => {
    if (!hasReportedProblem) reportProblem(`the timeline will not be kept after the app quits: ${(error as Error).message}`)
    hasReportedProblem = true
  }
  return {
    days() {
      try {
        return readdirSync(folder)
          .flatMap(name => /^(\d{4}-\d\d-\d\d)\.jsonl$/.exec(name)?.[1] ?? [])
          .sort()
      } catch {
        return []
      }
    },
    readNow(day) {
      try {
        return readFileSync(toPath(day), 'utf8')
      } catch (error) {
        report(error)
        return ''
      }
    },
    read: day => readFile(toPath(day), 'utf8').catch(() => ''),
    append(day, text) {
      try {
        mkdirSync(folder, { recursive: true })
        appendFileSync(toPath(day), daysAppendedTo.has(day) ? text : `\n${text}`, { mode: 0o600 })
        daysAppendedTo.add(day)
        hasReportedProblem = false
        return true
      } catch (error) {
        daysAppendedTo.delete(day)
        report(error)
        return false
      }
    },
    sizeBytes(day) {
      try {
        return statSync(toPath(day)).size
      } catch {
        // There is no file yet, or it cannot be reached, which the next write will report.
        return 0
      }
    },
    remove: day => discardPathSync(toPath(day), { waitMs: 0 }),
  }
}
