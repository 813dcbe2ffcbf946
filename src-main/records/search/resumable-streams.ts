import type { ParsedOf } from '../../contract/contract.ts'
import type { RecordRow, Cut } from '../../contract/views/records.ts'
import type { DamageSummary, ScanEnd, ScanItem, ScanProgress, TailItem } from '../../contract/views/search.ts'
import { createGap, findLastingGaps, fullCoverage, type Gap, isFailedRead, toCoverage } from '../../contract/coverage.ts'
import { type ExplainedPart, mergeExplanations, noExplanation } from '../../shared/query/explanation.ts'
import { plural } from '../../shared/text/numbers.ts'

type ParsedScan = ParsedOf<'records.scan'>

/** Combines the scans of successive workers, each resuming after a crashed one. Removes duplicate hits and adds up the counts. */
export interface ResumableScan {
  /** Returns the request for the next worker, which covers what earlier workers haven't read. */
  nextRequest(): ParsedScan
  /** Converts an item from the current worker into an item of the whole scan. Returns undefined for a duplicate. */
  take(item: ScanItem): ScanItem | undefined
  progress(): Omit<ScanProgress, 'kind'>
}

type Progress = Omit<ScanProgress, 'kind'>

const noProgress: Progress = {
  partitions: [],
  remaining: [],
  offsetsTotal: 0,
  offsetsDone: 0,
  scanned: 0,
  matched: 0,
  undecodable: 0,
  firstProblem: null,
  bytes: 0,
  tookMs: 0,
  coverage: fullCoverage,
  explanation: noExplanation,
}

/** Creates the last item of a scan, whose coverage also names the offsets that were not searched. */
export function endScan(progress: Progress, reason: ScanEnd, message: string | null): ScanItem {
  const { remaining, coverage } = progress
  const failed = new Set(coverage.gaps.filter(isFailedRead).flatMap(gap => gap.partitions))
  const unread = remaining.filter(({ partition }) => !failed.has(partition))
  const records = unread.reduce((sum, { fromOffset, toOffset }) => sum + toOffset - fromOffset, 0)
  const left = `up to ${plural(records, 'record has', 'records have')} not been searched`
  const detail = reason === 'hits-reached' ? `the search has reached its limit of matches, so ${left}` : left
  const limits = records === 0 ? [] : [createGap('limit', { partitions: unread.map(it => it.partition), records, detail })]
  return { ...progress, coverage: toCoverage(coverage.gaps, limits), kind: 'done', reason, message }
}

export function createResumableScan(request: ParsedScan): ResumableScan {
  /** The progress of all earlier workers. */
  let before: Progress | undefined
  let last: Progress | undefined
  /** Positions of the hits sent so far, limited by `hitsMax` of the request. */
  const sent = new Set<string>()
  /** Excludes damaged rows, which are sent too but aren't matches. */
  let matched = 0
  function takeNewRows(rows: readonly RecordRow[]): RecordRow[] {
    const newRows: RecordRow[] = []
    for (const row of rows) {
      const position = `${row.partition} ${row.offset}`
      if (!sent.has(position)) newRows.push(row)
      sent.add(position)
    }
    return newRows
  }
  return {
    nextRequest() {
      before = last
      if (before === undefined) return request
      return { ...request, ranges: [...before.remaining], hitsMax: Math.max(1, request.hitsMax - before.matched) }
    },
    take(item) {
      if (item.kind === 'hits') {
        const rows = takeNewRows(item.rows)
        matched += rows.filter(({ damage }) => damage === undefined).length
        return rows.length === 0 ? undefined : { kind: 'hits', rows }
      }
      last = before === undefined ? item : combineProgress(before, item, matched)
      return { ...item, ...last }
    },
    progress: () => last ?? noProgress,
  }
}

/** A new worker rereads what the previous one read after its last progress report, which must not be counted twice. */
function combineProgress(before: Progress, now: Progress, matched: number): Progress {
  const left = now.remaining.reduce((sum, { fromOffset, toOffset }) => sum + toOffset - fromOffset, 0)
  const offsetsDone = before.offsetsTotal - left
  const damaged = combineDamage(before.damaged, now.damaged)
  return {
    partitions: before.partitions.map(range => ({
      ...range,
      nextOffset: now.partitions.find(({ partition }) => partition === range.partition)?.nextOffset ?? range.nextOffset,
    })),
    remaining: now.remaining,
    offsetsTotal: before.offsetsTotal,
    offsetsDone,
    scanned: Math.min(before.scanned + now.scanned, offsetsDone),
    matched,
    undecodable: before.undecodable + now.undecodable,
    firstProblem: before.firstProblem ?? now.firstProblem,
    ...(damaged === undefined ? {} : { damaged }),
    ...mergeExplanations(before, now),
    bytes: before.bytes + now.bytes,
    tookMs: before.tookMs + now.tookMs,
    coverage: toCoverage(findLastingGaps(before.coverage, before.remaining), now.coverage.gaps),
  }
}

function combineDamage(before: DamageSummary | undefined, now: DamageSummary | undefined): DamageSummary | undefined {
  if (before === undefined || now === undefined) return before ?? now
  return { batches: before.batches + now.batches, offsets: before.offsets + now.offsets, first: before.first }
}

/** Combines the tails of successive workers, each resuming after a crashed one. */
interface ResumableTail {
  /** Call it when a worker starts. Returns the offsets at which it does, or null to start with new records. */
  from(): Cut | null
  /** Converts an item from the current worker into an item of the whole tail. Returns undefined for a duplicate. */
  take(item: TailItem): TailItem | undefined
}

export function createResumableTail(start: Cut | null = null): ResumableTail {
  let from = start
  let partitionsKnown = 0
  let seenBefore = 0
  let seenTotal = 0
  let coverage = fullCoverage
  let earlierGaps: readonly Gap[] = []
  let hints: ExplainedPart = { scanned: 0, explanation: noExplanation }
  let earlierHints = hints
  return {
    from() {
      seenBefore = seenTotal
      earlierHints = hints
      // The new worker finds out by itself which partitions are unreadable or held back now.
      earlierGaps = coverage.gaps.filter(gap => !isFailedRead(gap) && gap.reason !== 'open-transaction')
      return from
    },
    take(item) {
      if (item.kind === 'failure') return item
      if (item.kind === 'ready') {
        // The UI needs to know about new partitions, but not about a restarted worker.
        if (item.partitions.length <= partitionsKnown) return undefined
        partitionsKnown = item.partitions.length
        from = item.from
        return item
      }
      from = item.next
      seenTotal = seenBefore + item.seenTotal
      coverage = toCoverage(earlierGaps, item.coverage.gaps)
      // A tail counts only its matches, but a hint also shows that it has read a record.
      const scanned = item.seenTotal + item.explanation.hints.length
      const merged = mergeExplanations(earlierHints, { ...item, scanned })
      hints = { scanned: earlierHints.scanned + scanned, ...merged }
      return { ...item, seenTotal, coverage, ...merged }
    },
  }
}
