import { describe, expect, it } from 'vitest'
import type { ParsedOf } from '../../../../src-main/contract/contract.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { ScanProgress, SetTailItem } from '../../../../src-main/contract/views/search.ts'
import { createResumableScan } from '../../../../src-main/records/search/resumable-streams.ts'
import { createResumableSetTail } from '../../../../src-main/shared/resumable-tail.ts'

const row = (offset: number) => ({ partition: 0, offset }) as RecordRow
const hits = (...offsets: number[]) => ({ kind: 'hits', rows: offsets.map(row) }) as const
const missing = { fieldHints: [{ kind: 'missing', field: 'coupon', suggestion: null, message: '' }] } as const
const range = (fromOffset: number) => [{ partition: 0, fromOffset, toOffset: 100 }]

/** Progress: the current worker has read the offsets from `from` up to `at`. */
const progress = (from: number, at: number, matched: number): ScanProgress => ({
  kind: 'progress',
  partitions: [{ partition: 0, fromOffset: from, toOffset: 100, nextOffset: at }],
  remaining: range(at),
  offsetsTotal: 100 - from,
  offsetsDone: at - from,
  scanned: at - from,
  matched,
  undecodable: 1,
  firstProblem: `at ${from}`,
  bytes: 10,
  tookMs: 5,
  coverage: { gaps: [] },
  explanation: { terms: [], hints: [] },
})

describe('a scan that is resumed by another worker', () => {
  const order = { hitsMax: 5, ranges: null } as unknown as ParsedOf<'records.scan'>

  it('continues after the last progress report, sends each hit once, and counts everything', () => {
    const scan = createResumableScan(order)
    expect(scan.nextRequest()).toBe(order)
    expect(scan.take(hits(3, 7))).toEqual(hits(3, 7))
    scan.take(progress(0, 10, 2))
    // These were sent, but the worker was lost before it reported its progress.
    scan.take(hits(12))
    expect(scan.nextRequest()).toMatchObject({ ranges: range(10), hitsMax: 3 })
    expect(scan.take(hits(12))).toBeUndefined()
    expect(scan.take(hits(12, 15))).toEqual(hits(15))
    expect(scan.take(progress(10, 20, 2))).toEqual({
      coverage: { gaps: [] },
      explanation: { terms: [], hints: [] },
      kind: 'progress',
      partitions: [{ partition: 0, fromOffset: 0, toOffset: 100, nextOffset: 20 }],
      remaining: range(20),
      offsetsTotal: 100,
      offsetsDone: 20,
      scanned: 20,
      matched: 4,
      undecodable: 2,
      firstProblem: 'at 0',
      bytes: 20,
      tookMs: 10,
    })
  })

  it('adds up damaged records, and does not count them as matches', () => {
    const scan = createResumableScan(order)
    const damaged = (batches: number, first: string) => ({ damaged: { batches, offsets: batches * 5, first } })
    const damagedRow = (offset: number) => ({
      ...row(offset),
      damage: { lastOffset: offset + 4, reason: 'wrong checksum', file: null },
    })
    scan.take({ kind: 'hits', rows: [damagedRow(1), row(7)] })
    scan.take({ ...progress(0, 10, 1), ...damaged(1, 'the first') })
    scan.nextRequest()
    scan.take({ kind: 'hits', rows: [damagedRow(12)] })
    const received = scan.take({ ...progress(10, 20, 0), ...damaged(2, 'the second') })
    expect(received).toMatchObject({ matched: 1, damaged: { batches: 3, offsets: 15, first: 'the first' } })
  })

  it('does not report a field as missing that an earlier worker has seen', () => {
    const scan = createResumableScan(order)
    scan.take(progress(0, 10, 0))
    scan.nextRequest()
    expect(scan.take({ ...progress(10, 20, 0), ...missing })).toMatchObject({ fieldHints: [] })
  })

  it('starts again if there was no progress report', () => {
    const scan = createResumableScan(order)
    scan.nextRequest()
    expect(scan.nextRequest()).toBe(order)
  })
})

describe('a live tail', () => {
  const at = (...offsets: (number | null)[]) => [{ topic: 't', topicId: null, offsets }]
  const ready = (...offsets: (number | null)[]): SetTailItem => ({ kind: 'ready', from: at(...offsets) })
  const rows = (next: ReturnType<typeof at>, seenTotal = 1): Extract<SetTailItem, { kind: 'rows' }> => ({
    kind: 'rows',
    rows: [],
    settled: [],
    coverage: { gaps: [] },
    explanation: { terms: [], hints: [] },
    seen: 1,
    seenTotal,
    next,
    heldBytes: 0,
    skipped: [],
  })

  it('is resumed by another worker where it stopped, and counts everything', () => {
    const tail = createResumableSetTail()
    expect(tail.from()).toBeNull()
    tail.take(ready(40))
    expect(tail.from()).toEqual(at(40))
    expect(tail.take(rows(at(43), 3))).toEqual(rows(at(43), 3))
    expect(tail.from()).toEqual(at(43))
    expect(tail.take(rows(at(45), 2))).toEqual(rows(at(45), 5))
    expect(tail.take({ ...rows(at(45), 2), ...missing })).toMatchObject({ fieldHints: [] })
  })
})
