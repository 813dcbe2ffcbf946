import { appendFileSync, mkdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { renamePathSync } from '../files/file-operations.ts'

const bytesMax = 1_000_000
const keptFiles = 3

export interface AppLog {
  readonly path: string
  add(line: string): void
}

/**
 * The app's log file, for launches without a terminal. It is rotated at 1 MB, and three files are kept. Several instances may write to
 * it. Write errors are ignored.
 */
export function openAppLog(path: string, nowMs: () => number): AppLog {
  return {
    path,
    add(line) {
      try {
        mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
        if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) >= bytesMax) rotate(path)
        appendFileSync(path, `${new Date(nowMs()).toISOString()} ${process.pid} ${withoutSecrets(line)}\n`, { mode: 0o600 })
      } catch {
        // There is nowhere to report that the log cannot be written.
      }
    },
  }
}

function rotate(path: string): void {
  try {
    for (let number = keptFiles - 1; number > 0; number -= 1) {
      const from = number === 1 ? path : `${path}.${number - 1}`
      if (statSync(from, { throwIfNoEntry: false }) !== undefined) renamePathSync(from, `${path}.${number}`, 0)
    }
  } catch {
    // A viewer has the log open. The next line tries again.
  }
}

const charactersMax = 20_000

/** Redacts secrets, because users attach the log to public issues, and messages from other software may contain anything. */
export const withoutSecrets = (line: string): string =>
  line
    .slice(0, charactersMax)
    .replace(/-----BEGIN [^-]*PRIVATE KEY-----[^]*?(-----END [^-]*-----|$)/g, '(private key)')
    .replace(/(:\/\/)[^\s/@]{1,1000}@/g, '$1…@')
    .replace(/\b(Bearer|Basic)\s+[\w.~+/=-]+/gi, '$1 …')
    .replace(
      /((?:pass(?:word|phrase|wd)?|secret|token|credentials?|api[._-]?key|access[._-]?key)["']?\s*[=:]\s*)("[^"]*"|'[^']*'|[^\s,;&]+)/gi,
      '$1…',
    )
