import { expect, it } from 'vitest'
import type { TimelineEvent } from '../../../../src-main/contract/views/timeline.ts'
import { timelineSentence } from '../../../../src-renderer/features/timeline/timeline-sentence.ts'
import { itemOf } from '../../../../src-renderer/timeline/event-list.ts'

const item = (text: string, seconds: number, more: Partial<TimelineEvent> = {}) =>
  itemOf({
    text,
    atMs: seconds * 1_000,
    kind: 'rebalance',
    level: 'info',
    untilMs: null,
    isOpen: false,
    count: 1,
    ...more,
  } as TimelineEvent)
const lag = [20, 25, 400, 30, 40, 60].map((value, at) => ({ atMs: at * 20_000, value }))

it.each([
  [[item('Later', 500)], 'Nothing happened in this period.'],
  [[item('a left', 20), item('a joined', 80)], 'a left. Then lag grew from 25 to 400.'],
  [[item('Compacted', 20, { kind: 'compaction' }), item('a joined', 80)], '2 events in this period. None of them is a problem.'],
  [[item('Killed', 70, { level: 'error' }), item('Slow', 80, { level: 'warning' })], 'Killed. 1 more problem in this period.'],
  // Among events that are only counted, there may be problems.
  [[{ ...item('', 80), event: null, count: 700 }], '700 events in this period.'],
])('says what matters in a period: %#', (items, expected) => {
  const { main, rest } = timelineSentence(items, { fromMs: 0, toMs: 120_000 }, lag)
  expect(`${main} ${rest}`.trim()).toBe(expected)
})
