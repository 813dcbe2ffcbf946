import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { z } from 'zod'
import { auditMax } from '../../contract/limits.ts'
import { tryParseJson } from '../../contract/text/try-parse-json.ts'
import type { AuditEntry } from '../../contract/views/app.ts'
import { feed } from '../../base/watch.ts'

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

/** Opens a file of JSON lines. It is trimmed to the newest `auditMax` entries now, and again whenever it reaches twice as many. */
export function openAuditLog(path: string, reportProblem: (problem: string) => void): AuditLog {
  const entries = feed<AuditEntry>(auditMax)
  let lines = 0
  let isBroken = false
  const add = (one: Omit<AuditEntry, 'id'>) => entries.push({ id: entries.pushed + 1, ...one })
  const persist = (write: () => void) => {
    try {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
      write()
      isBroken = false
    } catch (error) {
      if (!isBroken) reportProblem(`could not write the audit log: ${(error as Error).message}`)
      isBroken = true
    }
  }
  const trim = () => {
    const text = entries.items.map(({ id: _id, ...one }) => `${JSON.stringify(one)}\n`).join('')
    writeFileSync(`${path}.tmp`, text, { mode: 0o600, flush: true })
    renameSync(`${path}.tmp`, path)
    lines = entries.items.length
  }
  for (const line of readLines(path)) {
    lines += 1
    const one = parseLine(line)
    if (one !== undefined) add(one)
  }
  if (lines > auditMax) persist(trim)
  return {
    add(one) {
      add(one)
      persist(() => {
        appendFileSync(path, `${JSON.stringify(one)}\n`, { mode: 0o600 })
        lines += 1
        if (lines >= auditMax * 2) trim()
      })
    },
    async *read(connection, signal) {
      for await (const one of entries.read(signal)) if (connection === null || one.connection === connection) yield one
    },
  }
}

function readLines(path: string): string[] {
  try {
    return readFileSync(path, 'utf8')
      .split('\n')
      .filter(line => line !== '')
  } catch {
    return []
  }
}

/** Undefined for an invalid line: a crash may have cut off the last one. */
const parseLine = (line: string): Omit<AuditEntry, 'id'> | undefined => entry.safeParse(tryParseJson(line)).data
