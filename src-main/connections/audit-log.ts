import { appendFileSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { auditMax } from '../contract/limits.ts'
import { tryParseJson } from '../shared/json/try-parse-json.ts'
import type { AuditEntry } from '../contract/views/app.ts'
import { feed } from '../base/scheduling/watch.ts'
import { replaceFileSync, retryWhileLockedSync } from '../base/files/file-operations.ts'

const entry = z.object({
  atMs: z.number(),
  connection: z.string(),
  connectionName: z.string(),
  call: z.string(),
  target: z.string(),
  outcome: z.enum(['done', 'failed', 'cancelled']),
  message: z.string().nullable(),
  kafkaError: z.string().nullable(),
  tookMs: z.number(),
})

/** The list of changes to other clusters. Keeps the last `auditMax` entries, also across restarts. */
export interface AuditLog {
  add(entry: Omit<AuditEntry, 'id'>): void
  read(connection: string | null, signal: AbortSignal): AsyncGenerator<AuditEntry, void>
}

const pollIntervalMs = 1_000

/**
 * Opens a file of JSON lines, to which the app and any number of commands append. It is trimmed to the newest `auditMax` entries
 * whenever it reaches twice as many.
 */
export function openAuditLog(dataDirectory: string, reportProblem: (problem: string) => void): AuditLog {
  const path = join(dataDirectory, 'audit.jsonl')
  const entries = feed<AuditEntry>(auditMax)
  const push = (one: Omit<AuditEntry, 'id'>) => entries.push({ id: entries.pushed + 1, ...one })
  let knownLines: readonly string[] = []
  /** Loads the entries that are new in the file. Returns false if its last line is incomplete. */
  const load = (): boolean => {
    const lines = readText(path).split('\n')
    const isComplete = lines.pop() === ''
    for (const one of lines.slice(countOverlap(knownLines, lines)).map(parseLine)) if (one !== undefined) push(one)
    knownLines = lines
    return isComplete
  }
  const append = (one: Omit<AuditEntry, 'id'>) => {
    mkdirSync(dataDirectory, { recursive: true, mode: 0o700 })
    const lineBreak = load() ? '' : '\n'
    if (knownLines.length + 1 >= auditMax * 2) trim(path, knownLines.slice(-auditMax))
    retryWhileLockedSync(() => appendFileSync(path, `${lineBreak}${JSON.stringify(one)}\n`, { mode: 0o600 }))
  }
  let isBroken = false
  return {
    add(one) {
      try {
        append(one)
        isBroken = false
        load()
      } catch (error) {
        if (!isBroken) reportProblem(`could not write the audit log: ${(error as Error).message}`)
        isBroken = true
        push(one)
      }
    },
    async *read(connection, signal) {
      const timer = setInterval(load, pollIntervalMs).unref()
      try {
        load()
        for await (const one of entries.read(signal)) if (connection === null || one.connection === connection) yield one
      } finally {
        clearInterval(timer)
      }
    },
  }
}

function trim(path: string, keptLines: readonly string[]): void {
  try {
    replaceFileSync(path, `${keptLines.join('\n')}\n`)
  } catch {
    // The new entry matters more than the size of the file. The next entry tries again.
  }
}

/** Returns how many lines at the start of the file were read before. Another process may have trimmed it since. */
function countOverlap(known: readonly string[], lines: readonly string[]): number {
  const start = known.findIndex((_, from) => known.slice(from).every((line, index) => line === lines[index]))
  return start < 0 ? 0 : known.length - start
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** Undefined for an invalid line: a crash may have cut off the last one. */
const parseLine = (line: string): Omit<AuditEntry, 'id'> | undefined => entry.safeParse(tryParseJson(line)).data
