// Sends the results of one search (a "scan") to its caller, as a stream of three kinds of items:
// - `hits` has rows, which are records as the UI lists them.
// - `progress` has the counts so far and the remaining offset ranges, from which a stopped or crashed scan can be resumed.
// - `done` is the last item. It has the final progress, and the reason why the scan has ended.
import { toPartitionId } from '../../contract/topic-set.ts'
import { toCoverage } from '../../shared/gaps.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { LogEnds, OffsetRange, ScanEnd, ScanItem, ScanProgress } from '../../contract/views/search.ts'
import type { SearchWindow } from './search-rounds.ts'
import type { SearchSummary } from './topic-search.ts'
import { countOffsets } from './record-selection.ts'
import { createDoneItem } from './resumable-streams.ts'

const progressIntervalMs = 200
/** A report lists every topic, so those of a large set are sent less often. */
const intervalPerTopicMs = 1
const intervalMsMax = 5_000
const rowsPerItemMax = 500

/** How far a scan has come. */
export interface ScanPosition extends Pick<ScanProgress, 'topicCount' | 'earlyRows' | 'plan'> {
  readonly allRanges: readonly OffsetRange[]
  /** The parts of `allRanges` that may contain matches which have not been sent. */
  readonly remaining: readonly OffsetRange[]
  /** The ranges that are being fetched. In each, the records before the offset `done` have been searched. */
  readonly windows: readonly SearchWindow[]
}

interface ReporterOptions {
  readonly summarize: (stage: { readonly isDone: boolean }) => SearchSummary
  readonly startMs: number
  readonly getPosition: () => ScanPosition
  readonly nowMs: () => number
  readonly emit: (item: ScanItem) => void
}

export class ScanReporter {
  /** The number of bytes fetched. The scan adds to it. */
  bytes = 0
  readonly #options: ReporterOptions
  #intervalMs = progressIntervalMs
  #reportedAtMs: number
  #matched = 0
  #unsentRows: RecordRow[] = []

  constructor(options: ReporterOptions) {
    this.#options = options
    this.#reportedAtMs = options.nowMs()
  }

  /** The number of matches sent. */
  get matched(): number {
    return this.#matched
  }

  sendMatches(rows: readonly RecordRow[]): void {
    this.#matched += rows.length
    this.#unsentRows.push(...rows)
    this.#sendRows()
  }

  /** Queues a row that stands for a damaged batch. It doesn't count as a match, and is sent with the next matches or progress. */
  queueDamagedRow(row: RecordRow): void {
    this.#unsentRows.push(row)
  }

  sendProgress(logEnds?: LogEnds): void {
    this.#sendRows()
    const progress = this.#createProgress({ isDone: false })
    this.#intervalMs = Math.min(intervalMsMax, Math.max(progressIntervalMs, (progress.topicCount ?? 0) * intervalPerTopicMs))
    this.#options.emit({ ...progress, ...(logEnds && { logEnds }) })
  }

  sendProgressIfDue(): void {
    const { nowMs } = this.#options
    if (nowMs() - this.#reportedAtMs < this.#intervalMs) return
    this.sendProgress()
    this.#reportedAtMs = nowMs()
  }

  sendDone(reason: ScanEnd, message: string | null): void {
    this.#sendRows()
    // After a cluster failure, the unread records may have matches, so the hints about the query must not treat the result as final.
    const progress = this.#createProgress({ isDone: reason !== 'cluster-failed' })
    this.#options.emit(createDoneItem(progress, reason, message))
  }

  #sendRows(): void {
    const { emit } = this.#options
    const rows = this.#unsentRows
    this.#unsentRows = []
    for (let at = 0; at < rows.length; at += rowsPerItemMax) emit({ kind: 'hits', rows: rows.slice(at, at + rowsPerItemMax) })
  }

  #createProgress({ isDone }: { readonly isDone: boolean }): ScanProgress {
    const { summarize, getPosition, nowMs, startMs } = this.#options
    const { allRanges, remaining, windows, ...ofSet } = getPosition()
    const { scanned, undecodable, firstProblem, damaged, gaps, ...explained } = summarize({ isDone })
    const offsetsTotal = countOffsets(allRanges)
    const offsetsDone = offsetsTotal - countOffsets(remaining)
    const nextOffsets = new Map(windows.map(it => [toPartitionId(it), it.done]))
    return {
      kind: 'progress',
      partitions: allRanges.map(range => ({ ...range, nextOffset: nextOffsets.get(toPartitionId(range)) ?? range.fromOffset })),
      remaining,
      ...ofSet,
      offsetsTotal,
      offsetsDone,
      // `remaining` may include records that were scanned, but whose matches are unsent. A resumed scan would count them a second time.
      scanned: Math.min(scanned, offsetsDone),
      matched: this.#matched,
      undecodable,
      firstProblem,
      ...(damaged === undefined ? {} : { damaged }),
      // Adds hints about the query, for example that it names a field which no record has.
      ...explained,
      bytes: this.bytes,
      tookMs: nowMs() - startMs,
      coverage: toCoverage(gaps),
    }
  }
}
