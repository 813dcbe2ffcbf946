import { expect, it } from 'vitest'
import type { GroupHistory, HistoryEvent, RecordHistory } from '../../../../src-main/contract/views/record-history.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { findAbsentOffset } from '../../../../src-renderer/features/messages/reading/absent-offset.ts'
import { isRecordAhead, mayChangeSoon, layOutHistory } from '../../../../src-renderer/common/record-history/history-layout.ts'
import { texts } from '../../../../src-renderer/common/record-history/texts.ts'
import { findQueryKey } from '../../../../src-renderer/common/record-history/query-key.ts'

it.each([
  ['key:C-1', 'C-1'],
  ['key="a b"', 'a b'],
  ['key:C-*', undefined],
  ['key!=C-1', undefined],
  ['key.id:7', undefined],
  ['key:C-1 total>5', undefined],
])('finds the key of %j', (text, key) => expect(findQueryKey(text)).toBe(key))

it.each([
  [0, 0, 'not delivered'],
  [0, null, 'delivery unknown'],
  [0, 1, 'delivery unknown'],
  [1, 1, 'delivered once'],
  [2, null, 'delivered at least 2 times'],
])('describes from %s to %s deliveries', (atLeast, atMost, text) =>
  expect(texts.history.deliveries({ atLeast, atMost })).toBe(text),
)

const event = (kind: string, fromMs?: number, toMs = fromMs) =>
  ({ kind, time: fromMs === undefined ? null : { fromMs, toMs } }) as HistoryEvent
const group = (outcome: string, committedOffset: number | null) =>
  ({ outcome, committedOffset, events: [] }) as unknown as GroupHistory
const row = (timestampMs: number) => ({ timestampMs }) as RecordRow
const history = (some: Partial<RecordHistory>) =>
  ({
    asOfMs: 9_000,
    outcome: 'visible',
    position: { offset: 5 },
    row: null,
    events: [],
    groups: [],
    consumers: [],
    ...some,
  }) as RecordHistory

it('draws only the times that are known', () => {
  expect(layOutHistory(history({ row: row(-1), events: [event('produced')] }))).toBeNull()
  expect(layOutHistory(history({ row: row(1_000) }))?.start).toEqual({ atMs: 1_000, isObserved: false })
  const deleted = (deletion: HistoryEvent) => history({ outcome: 'deleted', events: [event('produced', 1_000), deletion] })
  expect(layOutHistory(deleted(event('deleted')))?.inLog).toBeNull()
  expect(layOutHistory(deleted(event('deleted', 2_000, 3_000)))?.inLog).toEqual({ fromMs: 1_000, toMs: 2_000 })
})

it.each([
  [group('pending', 2), true, true],
  [group('delivered', 5), true, false],
  [group('delivered', 6), false, false],
])('keeps up with the group %j', (one, isChanging, endsNow) => {
  const shown = history({ row: row(1_000), groups: [one] })
  expect([mayChangeSoon(shown), (layOutHistory(shown)?.range.toMs ?? 0) > 9_000]).toEqual([isChanging, endsNow])
})

it.each<['record' | 'offset', number, boolean]>([
  ['record', 9, true],
  ['record', 20, false],
  ['record', 21, true],
  ['offset', 21, true],
  ['record', 50, false],
  ['record', 100, true],
  ['offset', 100, false],
])('offers the history for the %s %i: %s', (kind, offset, isAbsent) => {
  const choice = { kind, record: { partition: 0, offset }, offset: { kind: 'offset', offset } } as const
  const window = { rows: [20, 22].map(at => ({ partition: 0, offset: at }) as RecordRow), start: [20], end: [23] }
  const absent = findAbsentOffset(choice, [{ partition: 0, startOffset: 10, endOffset: 100 }], window)
  expect(absent).toEqual(isAbsent ? { partition: 0, offset } : null)
})

it.each([
  ['stuck-on', null, true],
  ['delivered', null, true],
  ['pending', 5, true],
  ['delivered', 6, false],
  ['started-after', null, false],
  ['skipped', 1, false],
])('offers a skip for a group that is %s at offset %s: %s', (outcome, committedOffset, expected) =>
  expect(isRecordAhead(5, group(outcome, committedOffset))).toBe(expected),
)
