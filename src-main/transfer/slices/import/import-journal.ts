// Importing a slice, which is an excerpt of another cluster, creates topics, schemas and groups. Each step is noted in a journal, so that
// an import that was interrupted can be rolled back or completed.
import { appendFile, mkdir, readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { z } from 'zod'
import { writingTo } from '../../../base/files/file-errors.ts'
import { retryWhileLocked } from '../../../base/files/file-operations.ts'

const journalFormat = 1

const importStep = z.discriminatedUnion('kind', [
  /** Written before the topic is created, and again with its id. */
  z.object({ kind: z.literal('topic'), name: z.string(), topicId: z.string().optional() }),
  /** A schema registry subject is about to enter IMPORT mode. `before` is its previous mode, or null if it had none of its own. */
  z.object({ kind: z.literal('mode'), subject: z.string(), before: z.string().nullable() }),
  z.object({ kind: z.literal('schema'), subject: z.string(), version: z.number(), id: z.number() }),
  /** Written only for groups that didn't exist before. */
  z.object({ kind: z.literal('group'), name: z.string(), isShare: z.boolean() }),
  /**
   * All records are imported, and the topics are about to be opened to producers by getting these final configs. From this point, an
   * interrupted import is completed rather than rolled back, because producers may already be writing.
   */
  z.object({
    kind: z.literal('open'),
    topics: z.array(z.object({ name: z.string(), settings: z.record(z.string(), z.string()) })),
  }),
])

export type ImportStep = z.output<typeof importStep>

/** A write-ahead journal with one line per import step, so that the next start can clean up after a crash. */
export class ImportJournal {
  readonly path: string
  readonly steps: ImportStep[] = []

  constructor(path: string) {
    this.path = path
  }

  /** Appends a step to the file. Throws FailureError if that fails. */
  async add(step: ImportStep): Promise<void> {
    await writingTo(this.path, async () => {
      if (this.steps.length === 0) await mkdir(dirname(this.path), { recursive: true, mode: 0o700 })
      const line = `${JSON.stringify({ format: journalFormat, ...step })}\n`
      await retryWhileLocked(() => appendFile(this.path, line, { mode: 0o600 }))
    })
    this.steps.push(step)
  }
}

/** Reads a journal. Ignores a torn last line, whose step never ran, and throws for any other invalid line. */
export async function readImportJournal(path: string): Promise<ImportStep[]> {
  // What follows the last line break is either empty or torn.
  const lines = (await readFile(path, 'utf8')).split('\n').slice(0, -1)
  return lines.map((line, index) => {
    const content = JSON.parse(line) as { readonly format?: unknown } | null
    const step = content?.format === journalFormat ? importStep.safeParse(content).data : undefined
    if (step === undefined) throw new Error(`line ${index + 1} is damaged, or was written by a newer version of Brokerbench`)
    return step
  })
}

export const stepsOfKind = <Kind extends ImportStep['kind']>(steps: readonly ImportStep[], kind: Kind) =>
  steps.filter((step): step is Extract<ImportStep, { kind: Kind }> => step.kind === kind)
