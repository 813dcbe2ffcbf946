import { join } from 'node:path'
import { removePathSync } from '../base/files/file-operations.ts'

/** Deletes the timeline and the lag history, whose offsets mean nothing after a restore or a reset. */
export function removeLocalHistory(dataDirectory: string, reportProblem: (problem: string) => void): void {
  try {
    for (const kind of ['lag-history', 'timeline']) removePathSync(join(dataDirectory, kind, 'local'), { recursive: true })
  } catch (error) {
    reportProblem(`could not delete the history of the previous cluster: ${(error as Error).message}`)
  }
}
