import { describe, expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { rowsSavedMax, scansFromText, scansToText } from '../../../../src-renderer/features/messages/scan/saved-scans.ts'
import {
  canContinueScan,
  computeProgress,
  scanReducer,
  startedScan,
  totals,
  type ScanRun,
} from '../../../../src-renderer/features/messages/scan/scan-state.ts'
import type { ScanState } from '../../../../src-renderer/features/messages/scan/scan-state.ts'

const row = (offset: number) => ({ partition: 0, offset, value: { text: 'x' } }) as unknown as RecordRow
const request = {
  connection: 'local',
  topic: 'orders',
  start: { kind: 'oldest' },
  filter: { kind: 'text', text: 'x' },
} as unknown as ScanRun['request']
const run: ScanState = {
  ...startedScan,
  rows: [row(1), row(2)],
  whole: [{ partition: 0, fromOffset: 0, toOffset: 100 }],
  offsetsTotal: 100,
  remaining: [{ partition: 0, fromOffset: 40, toOffset: 100 }],
  now: { ...startedScan.now, offsetsDone: 40, scanned: 40, matched: 2, bytes: 400, tookMs: 50 },
}
const reloaded = (state: ScanState): ScanState => {
  const kept = scansFromText(scansToText(new Map([['local orders', { request, state }]]))).get('local orders')
  if (kept === undefined) throw new Error('not kept')
  return kept.state
}

describe('a scan after the page was reloaded', () => {
  it('is marked as interrupted, and can be resumed', () => {
    const state = reloaded(run)
    expect(state).toMatchObject({ phase: { kind: 'ended', reason: 'reloaded' }, remaining: run.remaining, rows: run.rows })
    expect(totals(state)).toEqual(totals(run))
    expect(computeProgress(state)).toBe(0.4)
    expect(canContinueScan(state)).toBe(true)
    const resumed = scanReducer(state, { kind: 'resumed' })
    expect(totals(resumed).scanned).toBe(40)
    expect(resumed.rows).toEqual(run.rows)
  })

  it('stays finished if it had finished', () => {
    const ended: ScanState = { ...run, phase: { kind: 'ended', reason: 'range-done', message: null }, remaining: [] }
    expect(reloaded(ended).phase).toEqual(ended.phase)
    expect(canContinueScan(reloaded(ended))).toBe(false)
  })

  it('keeps a limited number of matches, and says how many were lost', () => {
    const many = { ...run, rows: Array.from({ length: 1_234 }, (_, offset) => row(offset)) }
    expect(reloaded(many).rows).toHaveLength(rowsSavedMax)
    expect(reloaded(reloaded(many)).lostRows).toBe(1_234 - rowsSavedMax)
  })

  it('is dropped if it exceeds the size limit, and invalid text is ignored', () => {
    const long = { ...run, rows: [{ ...row(1), value: { text: 'x'.repeat(3_000_000) } } as unknown as RecordRow] }
    const text = scansToText(
      new Map([
        ['a', { request, state: long }],
        ['b', { request, state: run }],
      ]),
    )
    expect([...scansFromText(text).keys()]).toEqual(['b'])
    for (const other of [null, '', '{}', '[[1,{}]]', '[["a",{"order":{}}]]']) expect(scansFromText(other).size).toBe(0)
  })
})
