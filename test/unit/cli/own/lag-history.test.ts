import { expect, it } from 'vitest'
import {
  formatHistory,
  listHeadlines,
  summarizeHistory,
  toJsonPeak,
  toJsonPoint,
  toJsonSummary,
} from '../../../../src-main/cli/own/lag/history-output.ts'
import { type GroupHistory, parseHistoryRange } from '../../../../src-main/cli/own/lag/read-history.ts'
import { toEstimate, toLag } from '../../../../src-main/contract/lag.ts'
import type { LagSample } from '../../../../src-main/contract/views/groups.ts'

const at = (time: string) => Date.parse(`2026-03-02T${time}Z`)
const clock = { timeZone: 'UTC', nowMs: at('15:00') }

it.each([
  ['6h', undefined, '09:00', '15:00'],
  ['1h30m', undefined, '13:30', '15:00'],
  ['PT2H', '-1h', '13:00', '14:00'],
  ['-15m', '16:00', '14:45', '15:00'],
  ['14:00', '14:10', '14:00', '14:10'],
  ['2026-03-02T08:00:00Z', undefined, '08:00', '15:00'],
])('reads --since %s --until %s', (since, until, from, to) => {
  expect(parseHistoryRange({ since, until }, clock, () => undefined)).toEqual({ fromMs: at(from), toMs: at(to) })
})

it.each([
  ['today 16:00', undefined, 'not in the past'],
  ['earliest', undefined, 'give a duration'],
  ['1h', '13:00', 'ends before it begins'],
])('rejects --since %s --until %s', (since, until, message) => {
  expect(() => parseHistoryRange({ since, until }, clock, () => undefined)).toThrow(message)
})

const sample = (second: number, lag: number | null, fields: Partial<LagSample> = {}): LagSample => ({
  atMs: at('14:00') + second * 1_000,
  lag: toLag(lag),
  lags: [lag],
  lagMs: lag && lag * 100,
  appendedPerSecond: 10,
  committedPerSecond: 0,
  isRebuilt: true,
  ...fields,
})

const toHistory = (...samples: LagSample[]): GroupHistory => ({
  fromMs: at('14:00'),
  toMs: at('14:06'),
  history: { group: 'billing', partitions: [], samples, restartsAtMs: [] },
  events: [{ atMs: at('14:01'), kind: 'left', summary: 'billing-1 left' }],
  stalls: [],
  possibleStalls: [],
  activity: [],
  skips: [],
  omissions: [],
  remainingBytes: null,
})

it('keeps the peak of each interval, and never hides a gap', () => {
  const history = toHistory(
    sample(40, 400),
    sample(50, 5, { committedPerSecond: 50 }),
    sample(130, 70),
    sample(310, 20, { gapSinceMs: at('14:02:10') }),
  )
  expect(summarizeHistory(history, 6).points.map(toJsonPoint)).toMatchObject([
    { time: '2026-03-02T14:00:40.000Z', lag: 400, lagKind: 'exact', lagMs: 40_000, consumedPerSecond: 25, source: 'rebuilt' },
    { lag: 70, lagKind: 'at-least', lagMsKind: 'at-least' },
    { time: '2026-03-02T14:03:00.000Z', lag: null, lagKind: 'unknown', producedPerSecond: null, source: null },
    { lag: 20, lagKind: 'at-least' },
  ])
})

it('gives each interval its lowest lag, and its highest time lag', () => {
  const history = toHistory(sample(10, 400), sample(20, 0), sample(30, 7, { lagMs: 90_000 }), sample(40, null))
  expect(summarizeHistory(history, 1).points.map(toJsonPoint)).toMatchObject([{ lag: 400, minLag: 0, lagMs: 90_000 }])
})

it('prints the produce rate and the events even if the lag is unknown', () => {
  const text = formatHistory(toHistory(sample(5, null, { committedPerSecond: null })), 'Europe/Berlin')
  expect(text).toMatch(/^2026-03-02 15:00:05 +unknown +unknown +- +10 +- +rebuilt$/m)
  expect(text).toContain('2026-03-02 15:01:00  billing-1 left')
})

it('leads with lost records, marks estimates and doubtful stalls, and lists what the commits did', () => {
  const period = { fromMs: at('14:01'), toMs: at('14:03') }
  const where = { topic: 'orders', partition: 0 }
  const past: GroupHistory = {
    ...toHistory(sample(40, 400, { lag: toEstimate(toLag(400)) })),
    possibleStalls: [{ group: 'billing', ...where, offset: 7, fromMs: period.fromMs, untilMs: period.toMs, isProbable: true }],
    activity: [{ ...period, kind: 'in-place' }],
    skips: [{ atMs: period.toMs, ...where, fromOffset: 7, recordsMax: 5_300 }],
  }
  expect(formatHistory(past, 'UTC')).toMatch(
    / ~400 +~400 +~40.s[^]*Commits:\n2026-03-02 14:01:00 {2}Committed in place for 2.min\n$/,
  )
  expect(past.history.samples.map(toJsonPoint)).toMatchObject([{ lag: 400, lagKind: 'estimated', lagMsKind: 'estimated' }])
  expect(toJsonSummary(past)).toMatchObject({
    summary: [
      expect.stringContaining('may have lost up to 5,300 records'),
      expect.stringContaining('or its producer delivered late'),
    ],
    stalls: [{ offset: 7, certainty: 'possible' }],
    commits: [{ from: '2026-03-02T14:01:00.000Z', kind: 'in-place' }],
  })
  const stalls = [{ group: 'billing', ...where, offset: 9, fromMs: period.toMs, untilMs: period.toMs + 15_000 }]
  expect(toJsonSummary({ ...past, stalls, skips: past.skips.map(it => ({ ...it, isPending: true })) })).toMatchObject({
    summary: [
      expect.stringContaining('deleted before being committed'),
      expect.stringMatching(/stalled for 2.min on orders-0, or/),
      expect.stringMatching(/stalled for 15.s on orders-0\.$/),
    ],
  })
  expect(listHeadlines({ ...past, stalls, fromMs: period.toMs })[2]).toContain('stalled for at least 15')
})

it('names the partitions that were blocked while the group advanced', () => {
  const stall = { group: 'billing', topic: 'orders', partition: 1, offset: 7, fromMs: at('14:01'), untilMs: at('14:04') }
  const stalls = [stall, { ...stall, partition: 2 }, { ...stall, partition: 3, fromMs: at('14:05'), untilMs: at('14:06') }]
  const past: GroupHistory = { ...toHistory(), stalls, activity: [{ fromMs: at('14:00'), toMs: at('14:05'), kind: 'advanced' }] }
  expect(formatHistory(past, 'UTC')).toMatch(
    /Advanced for 5.min, but orders-1 and 1 more partition made no progress for up to 3.min/,
  )
  expect(toJsonSummary(past)).toMatchObject({
    summary: [expect.stringMatching(/^billing stalled for 3.min on orders-1 and 1 more partition\.$/)],
    commits: [{ kind: 'advanced', stalledPartitions: ['orders-1', 'orders-2'] }],
  })
})

it('marks the peak as partial if some of the lag is unknown', () => {
  const known = [sample(10, 5), sample(20, 400)]
  expect(toJsonPeak(known)).toEqual(toJsonPoint(sample(20, 400)))
  expect(toJsonPeak([...known, sample(30, 0, { lag: toLag(null) })])).toMatchObject({ lag: 400, isPartial: true })
})
