import { describe, expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { OffsetRange, ScanProgress } from '../../../../src-main/contract/views/search.ts'
import {
  canContinueScan,
  toScanCoverage,
  partitionRanges,
  computeProgress,
  computeRate,
  countRepeatedRows,
  findSurplusScans,
  progressText,
  rowsKeptMax,
  scanReducer,
  startedScan,
  totals,
} from '../../../../src-renderer/features/messages/scan/scan-state.ts'
import type { ScanEvent, ScanState } from '../../../../src-renderer/features/messages/scan/scan-state.ts'
import { createGap } from '../../../../src-main/shared/gaps.ts'
import { listGaps } from '../../../../src-main/contract/coverage.ts'

const row = (partition: number, offset: number): RecordRow => ({
  partition,
  offset,
  timestampMs: 1,
  timestampType: 'create',
  runsBackwards: false,
  key: null,
  value: null,
  headers: [],
  headerCount: 0,
  sizeBytes: 0,
  transaction: null,
  control: null,
  fields: [],
  batch: null,
})
const range = (partition: number, fromOffset: number, toOffset: number): OffsetRange => ({ partition, fromOffset, toOffset })
const hits = (...rows: RecordRow[]): ScanEvent => ({ kind: 'item', item: { kind: 'hits', rows } })
const progress = (remaining: readonly OffsetRange[], more: Partial<ScanProgress> = {}): ScanProgress => ({
  kind: 'progress',
  partitions: [
    { ...range(0, 10, 110), nextOffset: 10 },
    { ...range(1, 0, 100), nextOffset: 0 },
  ],
  remaining,
  offsetsTotal: 200,
  offsetsDone: 200 - remaining.reduce((sum, it) => sum + it.toOffset - it.fromOffset, 0),
  scanned: 0,
  matched: 0,
  undecodable: 0,
  firstProblem: null,
  bytes: 0,
  tookMs: 100,
  coverage: { gaps: [] },
  explanation: { terms: [], hints: [] },
  ...more,
})
const reportProgress = (...args: Parameters<typeof progress>): ScanEvent => ({ kind: 'item', item: progress(...args) })
const after = (...events: ScanEvent[]): ScanState => events.reduce(scanReducer, startedScan)
const offsetsOf = (state: ScanState) => state.rows.map(it => [it.partition, it.offset])

describe('an extended scan', () => {
  const endsAt = (offset: number) => ({ topicId: null, offsets: [{ partition: 0, offset }] })
  const done = (report: ScanProgress): ScanEvent => ({
    kind: 'item',
    item: { ...report, kind: 'done', reason: 'range-done', message: null },
  })
  const added = { partitions: [{ ...range(0, 110, 115), nextOffset: 110 }], offsetsTotal: 5, offsetsDone: 5, scanned: 4 }
  const extension = [
    { kind: 'extended' },
    reportProgress(added.partitions, { ...added, logEnds: endsAt(115) }),
    hits(row(0, 112)),
    done(progress([], added)),
  ] as const

  it('adds the new matches and counts, and forgets a transaction that has ended', () => {
    const coverage = { gaps: [createGap('open-transaction', { partitions: [0] })] }
    const state = after(hits(row(0, 12)), done(progress([], { scanned: 200, logEnds: endsAt(110), coverage })), ...extension)
    expect(state).toMatchObject({ rows: [{ offset: 12 }, { offset: 112 }], offsetsTotal: 205, logEnds: endsAt(115) })
    expect([progressText(state), toScanCoverage(state).gaps]).toEqual(['Done: 204 records searched', []])
  })

  it('still has the older records to search', () => {
    const coverage = { gaps: [createGap('limit', { partitions: [0], detail: 'not searched' })] }
    const state = after(reportProgress([range(0, 10, 60)], { logEnds: endsAt(110), coverage }), ...extension)
    expect([state.remaining, progressText(state), toScanCoverage(state)]).toEqual([[range(0, 10, 60)], 'Up to 50 left', coverage])
    const resumed = scanReducer(scanReducer(state, { kind: 'resumed' }), done(progress([])))
    expect([resumed.remaining, resumed.offsetsTotal, toScanCoverage(resumed).gaps]).toEqual([[], 205, []])
  })

  it('reports a failure to start, and keeps the records new', () => {
    const failure = { code: 'UNREACHABLE', message: 'down' } as const
    const state = after(done(progress([], { logEnds: endsAt(110) })), { kind: 'extended' }, { kind: 'failed', failure })
    expect(state).toMatchObject({ phase: { kind: 'failed' }, logEnds: endsAt(110) })
  })
})

describe('a running scan', () => {
  it('adds matches as they arrive, and takes the counts from the last progress report', () => {
    const state = after(
      hits(row(0, 12)),
      reportProgress([range(0, 60, 110), range(1, 0, 100)], { scanned: 50, bytes: 9 }),
      hits(row(0, 70)),
    )
    expect(offsetsOf(state)).toEqual([
      [0, 12],
      [0, 70],
    ])
    expect(totals(state)).toMatchObject({ scanned: 50, matched: 2, bytes: 9, offsetsDone: 50 })
    expect(computeProgress(state)).toBe(0.25)
    expect(computeRate(state)).toBe(500)
    expect(canContinueScan(state)).toBe(false)
  })

  it('lists matches in the order of all message lists', () => {
    const at = (timestampMs: number, ...position: [number, number]) => ({ ...row(...position), timestampMs })
    const state = after(hits(at(9, 0, 8), at(5, 0, 7)), hits(at(5, 1, 3), at(7, 1, 4), at(5, 0, 6)))
    expect(offsetsOf(state)).toEqual([
      [0, 6],
      [0, 7],
      [1, 3],
      [1, 4],
      [0, 8],
    ])
  })

  it('has no progress until the range is known, and is complete for an empty range', () => {
    expect(computeProgress(startedScan)).toBeNull()
    expect(computeProgress(after(reportProgress([], { partitions: [], offsetsTotal: 0, offsetsDone: 0 })))).toBe(1)
  })

  it('limits the number of matches', () => {
    const many = Array.from({ length: rowsKeptMax }, (_, index) => row(0, index))
    const state = after(hits(...many), hits(row(1, 1)), { kind: 'cancelled' })
    expect(state.rows).toHaveLength(rowsKeptMax)
    expect(canContinueScan(state)).toBe(false)
  })
})

describe('a stopped scan', () => {
  it('continues with the remaining ranges, without finding a match twice or missing one', () => {
    const stopped = after(
      hits(row(0, 12)),
      reportProgress([range(0, 60, 110), range(1, 0, 100)], { scanned: 50 }),
      // Sent after the last progress report, so it will be found again.
      hits(row(0, 70), row(1, 3)),
      { kind: 'cancelled' },
    )
    expect(stopped.phase).toEqual({ kind: 'ended', reason: 'cancelled', message: null })
    expect(stopped.rows).toHaveLength(3)
    expect(canContinueScan(stopped)).toBe(true)
    const resumed = scanReducer(stopped, { kind: 'resumed' })
    expect([resumed.rows, countRepeatedRows(resumed)]).toEqual([stopped.rows, 2])
    const end = [
      hits(row(0, 70), row(1, 3)),
      { kind: 'item', item: { ...progress([], { scanned: 150, offsetsTotal: 150, offsetsDone: 150 }), kind: 'done' } },
    ] as ScanEvent[]
    const done = end
      .map(event =>
        event.kind === 'item' && event.item.kind === 'done' ? { ...event, item: { ...event.item, ...whole } } : event,
      )
      .reduce<ScanState>((state, event) => scanReducer(state, event), resumed)
    expect(offsetsOf(done)).toEqual([
      [0, 12],
      [0, 70],
      [1, 3],
    ])
    expect(totals(done)).toMatchObject({ scanned: 200, offsetsDone: 200 })
    expect(computeProgress(done)).toBe(1)
    expect(canContinueScan(done)).toBe(false)
  })

  it('starts again if it was cancelled before the first progress report', () => {
    const stopped = after(hits(row(0, 12)), { kind: 'cancelled' })
    expect(canContinueScan(stopped)).toBe(true)
    expect(scanReducer(stopped, { kind: 'resumed' }).rows).toEqual([])
  })

  it('cannot continue after a filter that never ended', () => {
    const item = { ...progress([range(0, 60, 110)]), kind: 'done', reason: 'filter-failed', message: 'no end' } as const
    expect(canContinueScan(after({ kind: 'item', item }))).toBe(false)
  })

  it('keeps the gaps that resuming cannot close, and adds up their records', () => {
    const failed = (detail: string) => createGap('filter-failed', { records: 2, detail })
    const down = createGap('unreachable', { partitions: [0, 5], detail: 'it has no leader now' })
    const stopped = createGap('limit', { partitions: [0], detail: 'the search stopped early' })
    const state = after(
      reportProgress([range(0, 60, 110)], { coverage: { gaps: [failed('a'), down, stopped] } }),
      { kind: 'resumed' },
      reportProgress([], { coverage: { gaps: [failed('b')] } }),
    )
    expect(listGaps(toScanCoverage(state))).toEqual([
      'the filter failed on 4 records: a',
      'partition 5 could not be read: it has no leader now',
    ])
  })
})

const whole = { reason: 'range-done', message: null } as const

describe('scanned ranges', () => {
  it('show the remaining parts of each partition', () => {
    const state = after(reportProgress([range(0, 90, 110), range(0, 10, 50)]))
    expect(partitionRanges(state)).toEqual([
      { partition: 0, fromOffset: 10, toOffset: 110, doneOffsets: 40, open: [range(0, 90, 110), range(0, 10, 50)] },
      { partition: 1, fromOffset: 0, toOffset: 100, doneOffsets: 100, open: [] },
    ])
  })
})

it.each([
  [30, []],
  [29, [2]],
  [20, [2]],
  [0, [2, 3]],
])('drops the oldest unused results to retain at most %i matches', (rowsMax, dropped) => {
  const scans = [10, 0, 10, 10].map((rowCount, index) => ({ index, rowCount, isInUse: index === 0 }))
  expect(findSurplusScans(scans, rowsMax).map(scan => scan.index)).toEqual(dropped)
})

it('estimates the remaining time from the pace after the first records, and measures it anew in each run', () => {
  const reportAt = (tookMs: number, done: number) => reportProgress([range(0, done, 200)], { tookMs, scanned: done })
  expect(progressText(after(reportAt(9_000, 1)))).toBe('199 left')
  const steady = [reportAt(9_000, 10), reportAt(10_000, 20), reportAt(11_000, 30), reportAt(12_000, 40)]
  expect(progressText(after(...steady))).toMatch(/^160 left, about 16(\.0+)? s$/)
  expect(progressText(after(...steady, { kind: 'cancelled' }, { kind: 'resumed' }))).toBe('160 left')
})
