// Reports the progress of an export, and finally its result. Every report has the counts so far, and a `coverage`, which says which of the
// selected records could not be read. The final report adds notes for the user, and an `explanation` of how the query was understood.
import type { ParsedOf } from '../../contract/contract.ts'
import { listGaps } from '../../contract/coverage.ts'
import type { ExportProgress } from '../../contract/views/transfer.ts'
import { UncommittedRecords } from '../../records/reading/uncommitted-records.ts'
import { listHintMessages, noExplanation } from '../../shared/query/explanation.ts'
import { listFormatGuesses } from './format-guesses.ts'
import type { Lines } from './line-collector.ts'
import type { ListedRows } from './listed-rows.ts'
import type { TopicPass } from '../../records/topic-set/topic-pass.ts'

const progressIntervalMs = 250

interface ReporterOptions {
  readonly path: string
  readonly emit: (progress: ExportProgress) => void
  readonly format: ParsedOf<'transfer.export'>['format']
  readonly pass: TopicPass<Lines>
  readonly rows: ListedRows | undefined
  /** When the export started, according to `performance.now()`. */
  readonly startMs: number
}

/** The code that writes the file updates the public fields. */
export class ExportReporter {
  records = 0
  bytes = 0
  /** The number of lines that a sorted export has written. Undefined until it has read all records. */
  sortedLines: number | undefined
  /** Counts the exported records whose transaction is not committed, for a warning. */
  readonly uncommitted = new UncommittedRecords()
  readonly #options: ReporterOptions
  #reportedAtMs: number

  constructor(options: ReporterOptions) {
    this.#options = options
    this.#reportedAtMs = options.startMs
  }

  reportProgressIfDue(): void {
    const nowMs = performance.now()
    if (nowMs - this.#reportedAtMs < progressIntervalMs) return
    this.#reportedAtMs = nowMs
    this.reportProgress()
  }

  reportProgress(): void {
    const { emit, pass } = this.#options
    const sorted = this.sortedLines
    const { damaged } = pass.count()
    emit({
      ...this.#measure(),
      ...(sorted !== undefined && { sorted }),
      ...(damaged !== undefined && { damaged }),
      coverage: pass.getCoverage(),
      explanation: noExplanation,
      done: false,
    })
  }

  reportCompletion(): void {
    const { emit, format, pass, rows } = this.#options
    const { damaged } = pass.count()
    const coverage = rows?.correctCoverage(pass.getCoverage()) ?? pass.getCoverage()
    const { explanation } = pass.explain()
    const notes = [
      ...listGaps(coverage),
      ...listHintMessages(explanation),
      ...this.uncommitted.notes(),
      // A raw export has the bytes of keys and values, so it does not depend on a guess about their format.
      ...(format === 'raw' ? [] : listFormatGuesses(pass.listFormatHints())),
    ]
    emit({
      ...this.#measure(),
      ...(damaged !== undefined && { damaged }),
      ...(notes.length > 0 && { notes }),
      coverage,
      explanation,
      done: true,
    })
  }

  #measure(): Pick<ExportProgress, 'path' | 'records' | 'scanned' | 'bytes' | 'recordsTotal' | 'tookMs'> {
    const { path, pass, rows, startMs } = this.#options
    const estimatedRecords = pass.topics.reduce((sum, it) => sum + it.recordsAbout, 0)
    return {
      path,
      records: this.records,
      // The records between listed rows are only read to save fetches.
      scanned: rows === undefined ? pass.scanned : this.records,
      bytes: this.bytes,
      recordsTotal: rows?.count ?? Math.max(estimatedRecords, pass.scanned),
      tookMs: performance.now() - startMs,
    }
  }
}
