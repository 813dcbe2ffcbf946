import { appendFileSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { discardPathSync } from '../../base/files/file-operations.ts'

/** One file of lines for each day (UTC), named `2026-03-01.jsonl`. */
export interface DayFiles {
  /** The days that have a file, oldest first. */
  days(): string[]
  /** Empty if the file cannot be read. */
  readNow(day: string): string
  read(day: string): Promise<string>
  /** Returns false if the text could not be written, or only a part of it. */
  append(day: string, text: string): boolean
  sizeBytes(day: string): number
  remove(day: string): void
}

export const dayOfFile = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10)

export function openDayFiles(folder: string, reportProblem: (problem: string) => void): DayFiles {
  const pathOf = (day: string) => join(folder, `${day}.jsonl`)
  /** The files that this process has appended to. In any other file, the last line may be incomplete. */
  const begun = new Set<string>()
  let isBroken = false
  const report = (error: unknown) => {
    if (!isBroken) reportProblem(`the timeline will not be kept after the app quits: ${(error as Error).message}`)
    isBroken = true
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
        return readFileSync(pathOf(day), 'utf8')
      } catch (error) {
        report(error)
        return ''
      }
    },
    read: day => readFile(pathOf(day), 'utf8').catch(() => ''),
    append(day, text) {
      try {
        mkdirSync(folder, { recursive: true })
        appendFileSync(pathOf(day), begun.has(day) ? text : `\n${text}`, { mode: 0o600 })
        begun.add(day)
        isBroken = false
        return true
      } catch (error) {
        begun.delete(day)
        report(error)
        return false
      }
    },
    sizeBytes(day) {
      try {
        return statSync(pathOf(day)).size
      } catch {
        // There is no file yet, or it cannot be reached, which the next write will report.
        return 0
      }
    },
    remove: day => discardPathSync(pathOf(day), { waitMs: 0 }),
  }
}
