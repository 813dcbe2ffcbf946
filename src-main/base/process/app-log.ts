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

/** A locked file is not waited for, because that would block the app. */
const lockWaitMs = 0

/** Renames `path.1` to `path.2`, and then `path` to `path.1`. */
function rotate(path: string): void {
  try {
    for (let number = keptFiles - 1; number > 0; number -= 1) {
      const from = number === 1 ? path : `${path}.${number - 1}`
      if (statSync(from, { throwIfNoEntry: false }) !== undefined) renamePathSync(from, `${path}.${number}`, lockWaitMs)
    }
  } catch {
    // Another program may have locked the file. Rotation is tried again when the next line is logged.
  }
}

const charactersMax = 20_000

/** A PEM private key, up to its END line or, if that was cut off, the end of the text. */
const privateKey = /-----BEGIN [^-]*PRIVATE KEY-----[^]*?(-----END [^-]*-----|$)/g
/** The `user:password@` in a URL. */
const urlCredentials = /(:\/\/)[^\s/@]{1,1000}@/g
/** The value of an Authorization header, such as `Bearer abc123`. */
const authorization = /\b(Bearer|Basic)\s+[\w.~+/=-]+/gi
/** A setting such as `password=abc` or `"api_key": "abc"`. The first group is the name with its separator, and the second the value. */
const secretSetting =
  /((?:pass(?:word|phrase|wd)?|secret|token|credentials?|api[._-]?key|access[._-]?key)["']?\s*[=:]\s*)("[^"]*"|'[^']*'|[^\s,;&]+)/gi

/** Redacts secrets, because users attach the log to public issues, and messages from other software may contain anything. */
export const withoutSecrets = (line: string): string =>
  line
    .slice(0, charactersMax)
    .replace(privateKey, '(private key)')
    .replace(urlCredentials, '$1…@')
    .replace(authorization, '$1 …')
    .replace(secretSetting, '$1…')
