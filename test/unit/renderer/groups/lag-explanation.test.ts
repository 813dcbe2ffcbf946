import { expect, it } from 'vitest'
import type { TimelineEvent } from '../../../../src-main/contract/views/timeline.ts'
import type { ChartPoint } from '../../../../src-renderer/charts/series.ts'
import { mergeLagLines } from '../../../../src-renderer/features/groups/lag/use-lag-lines.ts'
import { extendToRise, explainLagPeriod } from '../../../../src-renderer/features/groups/lag/lag-explanation.ts'

const second = 1_000
const stall = (partition: number, fromMs: number, untilMs: number) => ({
  group: 'g',
  topic: 'orders',
  partition,
  offset: 48_120 + partition,
  fromMs,
  untilMs,
})
const left = { atMs: 60 * second, text: 'Group g rebalanced (2 → 1 member)', reason: 'b left', level: 'info' } as TimelineEvent
const lags: readonly ChartPoint[] = [0, 10, 900, 7_560, 3_000, 20, 0].map((value, at) => ({ atMs: at * 20 * second, value }))

it('explains a peak in order: who left, how long partitions stalled, and at which record', () => {
  const story = explainLagPeriod({
    group: 'g',
    range: { fromMs: 0, toMs: 120 * second },
    records: lags,
    events: [left],
    account: { stalls: [stall(3, 2 * second, 63 * second), stall(4, second, 64 * second)] },
  })
  expect(story.title).toBe('The lag of g peaked at 7,560 records')
  expect(story.about).toBe('2 partitions stalled, for up to 1 min 3 s.')
  expect(story.longest?.offset).toBe(48_124)
  expect(story.steps.map(({ title }) => title)).toEqual([
    'Stuck at orders-4 @ 48124',
    'b left',
    'Lag of 7,560 records',
    'Caught up',
  ])
})

it('stays within its period, although stalls and events overlap it', () => {
  const range = { fromMs: 61 * second, toMs: 100 * second }
  const stalls = [stall(1, 0, 60 * second), stall(2, 40 * second, 70 * second)]
  const { steps, longest } = explainLagPeriod({ group: 'g', range, records: lags, events: [left], account: { stalls } })
  expect(steps.filter(({ atMs }) => atMs < range.fromMs || atMs > range.toMs)).toEqual([])
  expect(longest).toMatchObject({ partition: 2, fromMs: 61 * second, untilMs: 70 * second })
})

it('reports nothing for a quiet period', () => {
  const story = explainLagPeriod({
    group: 'g',
    range: { fromMs: 0, toMs: second },
    records: lags,
    events: [],
    account: { stalls: [] },
  })
  expect(story).toEqual({
    title: 'g had no lag',
    about: 'No stalled partitions were detected.',
    steps: [],
    longest: undefined,
  })
})

it('points out gaps in the data, and does not mistake an offset reset for catching up', () => {
  const reset = { ...left, kind: 'reset', atMs: 90 * second, text: 'Group g was reset' } as const
  const records = lags.with(1, { atMs: 20 * second, value: null })
  const story = explainLagPeriod({
    group: 'g',
    range: { fromMs: 0, toMs: 120 * second },
    records,
    events: [reset],
    account: { stalls: [] },
  })
  expect(story.about).toBe('No data is available for the gaps in the chart.')
  expect(story.steps.map(({ title }) => title)).toEqual(['Lag of 7,560 records', 'Group g was reset'])
})

it.each([
  ['records were deleted', { skips: [{ atMs: 119 * second, topic: 'orders', partition: 0, fromOffset: 7, recordsMax: 9 }] }],
  ['the group made no commits', { activity: [{ kind: 'silent', fromMs: 0, toMs: 200 * second }] }],
  ['its offsets jumped', { activity: [{ kind: 'jumped', fromMs: 90 * second, toMs: 90 * second }] }],
  ['its commits have not been read yet', { isLoading: true }],
] as const)('does not call a drop catching up if %s', (_, known) => {
  const range = { fromMs: 0, toMs: 120 * second }
  const { steps } = explainLagPeriod({ group: 'g', range, records: lags, events: [], account: { stalls: [], ...known } })
  expect(steps.map(it => it.title)).not.toContain('Caught up')
})

it('does not call a drop across a gap catching up', () => {
  const records = lags.with(4, { atMs: 80 * second, value: null })
  const { steps } = explainLagPeriod({
    group: 'g',
    range: { fromMs: 0, toMs: 120 * second },
    records,
    events: [],
    account: { stalls: [] },
  })
  expect(steps.map(({ title }) => title)).toEqual(['Lag of 7,560 records'])
})

it('merges the stored history with the more detailed live samples', () => {
  const line = (group: string, atMs: number[], value: number) => ({
    group,
    atMs,
    lags: atMs.map(() => value),
    lowerBounds: [],
    ages: atMs.map(() => null),
  })
  const joined = mergeLagLines([line('a', [1, 5, 9], 1), line('old', [1], 3)], [line('a', [5, 6], 2)])
  expect(joined.map(({ group, records }) => [group, records.map(({ atMs, value }) => [atMs, value])])).toEqual([
    [
      'a',
      [
        [1, 1],
        [5, 2],
        [6, 2],
      ],
    ],
    ['old', [[1, 3]]],
  ])
})

it('extends the range to the start of a peak if the selection begins on its slope', () => {
  const records = [10, 12, 200, 400, 300, 20, 9].map((value, at) => ({ atMs: 100_000 + at * 10_000, value }))
  const startFor = (fromMs: number) => extendToRise(records, { fromMs, toMs: 160_000 }).fromMs
  expect([startFor(125_000), startFor(108_000), startFor(135_000)]).toEqual([95_000, 108_000, 135_000])
})
