import { describe, expect, it } from 'vitest'
import { type Lag, toLag, unknownLag, type LagTrend } from '../../../src-main/contract/lag.ts'
import { diagnoseGroup } from '../../../src-main/diagnosis/groups/diagnose-group.ts'
import { toOffsetSample } from '../../../src-main/diagnosis/groups/group-context.ts'
import { GroupProgress } from '../../../src-main/sampling/progress/progress.ts'
import { WatchedTotals } from './watched-totals.ts'
import { createGroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'
import { bulk } from '../../helpers/project/bulk.ts'
import { reading } from './group-samples.ts'
import type { LagTotal } from '../../../src-main/diagnosis/groups/trend/lag-points.ts'
import {
  isWorkingOffBurst,
  judgeTrend,
  listTrendTotals,
  toListedTrend,
} from '../../../src-main/diagnosis/groups/trend/lag-trend.ts'
import { type SeededRandom, seededRandom } from '../../helpers/simulation/sim-random.ts'
import {
  bent,
  committingEvery,
  every,
  irregularly,
  linear,
  type Model,
  recordModel,
  sampleModel,
  type Schedule,
} from './lag-models.ts'

const judge = (totals: readonly LagTotal[]) => judgeTrend(totals.at(-1) as LagTotal, totals)

/** The models are judged at this second. */
const now = 20_000
const seeds = Number(process.env['TREND_SEEDS'] ?? bulk(1, 20))

const schedules = {
  'every second': every(1),
  'every 15 s': every(15),
  'every 1 to 40 s': irregularly(1, 40),
  'every 5 min': every(300),
  'every 15 min': every(900),
  'every 5 to 15 min': irregularly(300, 900),
} satisfies Record<string, Schedule>
type ScheduleName = keyof typeof schedules
const all = Object.keys(schedules) as ScheduleName[]
const frequent = all.slice(0, 3)
const dense = all.slice(0, 1)

interface Case {
  readonly name: string
  /** `rate` is a random rate of production. */
  readonly create: (random: SeededRandom, rate: number) => Model
  readonly truth: LagTrend
  /** The true change, as a share of `rate`. */
  readonly share?: number
  /** With these, the trend must be found. With the others, it may also be unknown. */
  readonly foundBy: readonly ScheduleName[]
  /** Defaults to all. Rare samples cannot show what has only just begun. */
  readonly sampledBy?: readonly ScheduleName[]
}

const backlog = 1_000_000_000
const withConsumer =
  (share: number, ...intervals: number[]): Case['create'] =>
  (random, rate) => ({
    produced: linear(rate, backlog),
    consumed: linear(rate * share),
    members: committingEvery(random, ...intervals),
  })
const changing =
  (before: number, secondsAgo: number, after: number, interval = 5): Case['create'] =>
  (random, rate) => ({
    produced: linear(rate, backlog),
    consumed: bent(rate * before, now - secondsAgo, rate * after),
    members: committingEvery(random, interval),
  })
const withBurst =
  (secondsAgo: number, share: number): Case['create'] =>
  (random, rate) => ({
    produced: second => backlog + rate * second + (second > now - secondsAgo ? 1_000 * rate : 0),
    consumed: bent(rate, now - secondsAgo, rate * share),
    members: committingEvery(random, 5),
  })
const crashed =
  (produced: Model['produced']): Case['create'] =>
  random => ({ produced, consumed: () => 0, members: committingEvery(random, 5) })

const cases: readonly Case[] = [
  { name: 'a crashed group', create: withConsumer(0, 5), truth: 'growing', share: 1, foundBy: all },
  { name: 'one record a minute on a million', create: crashed(linear(1 / 60, 1e6)), truth: 'growing', foundBy: all },
  { name: 'one record in five minutes', create: crashed(linear(1 / 300, 1e6)), truth: 'growing', foundBy: all },
  { name: 'a batch every two minutes', create: crashed(it => 500 * Math.floor(it / 120)), truth: 'growing', foundBy: all },
  { name: 'an abandoned group', create: crashed(() => 500), truth: 'steady', foundBy: all },
  { name: 'a consumer that is 1% too slow', create: withConsumer(0.99, 0.001), truth: 'growing', foundBy: ['every second'] },
  ...[5, 60, 300].flatMap((interval): Case[] => [
    // The window may have only two commits that are 300 s apart.
    {
      name: `commits every ${interval} s`,
      create: withConsumer(1, interval),
      truth: 'steady',
      foundBy: interval < 300 ? dense : [],
    },
    {
      name: `commits every ${interval} s, 1% too slowly`,
      create: withConsumer(0.99, interval),
      truth: 'growing',
      foundBy: dense,
    },
    {
      name: `commits every ${interval} s at half the rate`,
      create: withConsumer(0.5, interval),
      truth: 'growing',
      share: 0.5,
      foundBy: all,
    },
    {
      name: `commits every ${interval} s on a slowly rising floor`,
      create: withConsumer(0.98, interval),
      truth: 'growing',
      share: 0.02,
      foundBy: dense,
      sampledBy: dense,
    },
    {
      name: `commits every ${interval} s at twice the rate`,
      create: withConsumer(2, interval),
      truth: 'shrinking',
      share: -1,
      foundBy: all,
    },
  ]),
  { name: 'members with different intervals', create: withConsumer(1, 5, 60, 300), truth: 'steady', foundBy: [] },
  { name: 'six members out of phase', create: withConsumer(1, 60, 60, 60, 60, 60, 60), truth: 'steady', foundBy: [] },
  { name: 'a crash a minute ago', create: changing(1, 60, 0), truth: 'growing', share: 1, foundBy: dense, sampledBy: dense },
  { name: 'a crash 5 min ago', create: changing(2, 300, 0), truth: 'growing', foundBy: frequent, sampledBy: frequent },
  { name: 'a slowdown 40 s ago', create: changing(1, 40, 0.5), truth: 'growing', share: 0.5, foundBy: dense, sampledBy: dense },
  { name: 'a recovery 25 s ago', create: changing(0.5, 25, 2), truth: 'shrinking', share: -1, foundBy: dense, sampledBy: dense },
  {
    name: 'a recovery 4 min ago',
    create: changing(0, 240, 2, 60),
    truth: 'shrinking',
    foundBy: ['every second', 'every 15 s'],
    sampledBy: frequent,
  },
  { name: 'a recovery an hour ago', create: changing(0.5, 3_600, 2), truth: 'shrinking', share: -1, foundBy: all },
  { name: 'growth that ended 5 min ago', create: changing(0.5, 300, 1), truth: 'steady', foundBy: [], sampledBy: dense },
  { name: 'growth that ended 12 min ago', create: changing(0.5, 720, 1), truth: 'steady', foundBy: dense, sampledBy: dense },
  { name: 'a drain that ended 5 min ago', create: changing(2, 300, 1), truth: 'steady', foundBy: [], sampledBy: dense },
  { name: 'a drain that ended 10 min ago', create: changing(2, 600, 1), truth: 'steady', foundBy: dense, sampledBy: dense },
  { name: 'a burst that is being worked off', create: withBurst(25, 2), truth: 'shrinking', foundBy: dense, sampledBy: dense },
  { name: 'a burst that has stayed', create: withBurst(720, 1), truth: 'steady', foundBy: dense },
  {
    name: 'batches that are never quite worked off',
    create: (random, rate) => ({
      produced: second => backlog + rate * 120 * Math.floor(second / 120),
      consumed: linear(rate * 0.7),
      members: committingEvery(random, 5),
    }),
    truth: 'growing',
    foundBy: [],
    sampledBy: dense,
  },
]

describe.each(cases)('$name', ({ create, truth, share, foundBy, sampledBy = all }) => {
  it(`is ${truth}`, () => {
    const wrong: Record<string, number> = {}
    for (const name of sampledBy)
      for (let seed = 1; seed <= seeds; seed++) {
        const random = seededRandom(seed)
        const rate = 10 ** random.between(0.5, 4)
        const { trend, trendPerSecond } = judge(sampleModel(create(random, rate), schedules[name](random), now))
        const ratio = share === undefined || trend !== truth ? 1 : (trendPerSecond ?? 0) / (share * rate)
        const isRight = trend === truth || (trend === 'unknown' && !foundBy.includes(name))
        const key = `${name}: ${isRight ? 'rate' : trend}`
        if (!isRight || ratio < 0.5 || ratio > 2) wrong[key] = (wrong[key] ?? 0) + 1
      }
    expect(wrong).toEqual({})
  })
})

describe('from the first sample on', () => {
  interface Line {
    readonly produceRate: number
    readonly consumeRate: number
    readonly interval: number
    readonly initialLag: number
  }

  /** Judges the window at every sample, as the app does, and returns each trend that differs from the previous one. */
  function listTrends(line: Line, nextStep: () => number, phase: number, seconds: number): LagTrend[] {
    const { produceRate, consumeRate, interval, initialLag } = line
    const model = {
      produced: linear(produceRate, 1e6 + initialLag),
      consumed: linear(consumeRate, 1e6),
      members: [{ interval, phase }],
    }
    const totals = recordModel(model, nextStep, seconds)
    const trends = totals.map(({ atMs }, index) => {
      const windowStart = totals.findIndex(it => atMs - it.atMs <= 900_000)
      return judge(totals.slice(windowStart, index + 1)).trend
    })
    return trends.filter((it, index) => it !== trends[index - 1])
  }

  const lines: readonly Line[] = [
    { produceRate: 30, consumeRate: 29.7, interval: 5, initialLag: 9_000 },
    { produceRate: 30, consumeRate: 29.1, interval: 30, initialLag: 9_000 },
    { produceRate: 2_000, consumeRate: 1_950, interval: 30, initialLag: 200_000 },
    { produceRate: 30, consumeRate: 33, interval: 30, initialLag: 90_000 },
    { produceRate: 30, consumeRate: 30, interval: 5, initialLag: 90_000 },
    { produceRate: 30, consumeRate: 30, interval: 30, initialLag: 0 },
    { produceRate: 30, consumeRate: 30, interval: 60, initialLag: 0 },
  ]

  describe.each(lines)('$consumeRate of $produceRate records/s, committed every $interval s', line => {
    const index = lines.indexOf(line)
    const truth = (['shrinking', 'steady', 'growing'] as const)[Math.sign(line.produceRate - line.consumeRate) + 1]

    it.each(bulk([index % 2 === 0 ? 2.05 : 2], [2, 2.05]))(`becomes ${truth} and stays so, sampled every %d s`, step => {
      expect(listTrends(line, () => step, 3.3, 1_000)).toEqual(['unknown', truth])
    })

    it(`is ${truth} or unknown if it is rarely sampled`, () => {
      const steps = [every(15), every(30), every(60), irregularly(2, 60)]
      const trends = steps.flatMap(schedule =>
        bulk([1], [1, 2, 3]).flatMap(seed => listTrends(line, schedule(seededRandom(seed)), 1.3 * seed, 1_300)),
      )
      expect(trends.filter(it => it !== truth && it !== 'unknown')).toEqual([])
    })
  })

  it('never calls a growth of 0.2% steady', () => {
    const line = { produceRate: 30, consumeRate: 29.94, interval: 1, initialLag: 9_000 }
    expect(listTrends(line, () => 2, 0.3, 1_000)).not.toContain('steady')
  })

  it('ignores rates that were measured over part of a commit interval', () => {
    const totals = recordModel(
      { produced: linear(30, 9_000), consumed: linear(29.7), members: [{ interval: 5, phase: 1 }] },
      () => 2,
      8,
    )
    expect(judgeTrend(totals.at(-1) as LagTotal, totals, { consumeRate: 49.5, produceRate: 30 }).trend).toBe('unknown')
  })
})

/** One sample every `step` seconds. */
const series = (count: number, lagAt: (second: number) => number | Lag, step = 1, lagMs: number | null = null): LagTotal[] =>
  Array.from({ length: count }, (_, index) => {
    const lag = lagAt(index * step)
    return { atMs: index * step * 1_000, lag: typeof lag === 'number' ? toLag(lag) : lag, lagMs, committedPerSecond: 0 }
  })
const withCommits = (totals: readonly LagTotal[], committedPerSecond: number | null) =>
  totals.map(it => ({ ...it, committedPerSecond }))
const later = (totals: readonly LagTotal[], seconds: number) => totals.map(it => ({ ...it, atMs: it.atMs + seconds * 1_000 }))
const atLeast = (records: number): Lag => ({ kind: 'at-least', records })

it.each<[string, readonly LagTotal[], LagTrend]>([
  ['no lag', series(1, () => 0), 'caught-up'],
  ['young records', series(1, () => 12, 1, 800), 'keeping-up'],
  ['two samples', series(2, it => 100 + it), 'unknown'],
  ['a rise of a few seconds', series(6, it => 100 + it), 'unknown'],
  ['a minute without a change', series(60, () => 100), 'unknown'],
  ['a single new record', series(900, it => (it < 100 ? 100 : 101)), 'unknown'],
  ['a burst a moment ago', series(900, it => (it < 890 ? 100 : 5_000)), 'unknown'],
  ['a burst long ago', series(900, it => (it < 500 ? 100 : 5_000)), 'steady'],
  ['a lower bound', series(60, it => atLeast(100 + it)), 'unknown'],
  ['a rise before the first commit is due', series(60, it => 100 + it), 'unknown'],
  ['a line with holes', series(70, it => (it % 7 === 1 ? unknownLag : it % 7 === 2 ? atLeast(5) : 100 + it)), 'growing'],
  ['lower bounds before a constant lag', series(900, it => (it < 600 ? atLeast(it + 1) : 1_000)), 'steady'],
  [
    'growth before a night of sleep',
    [
      ...series(7, it => 100 + it, 300),
      ...later(
        series(2, () => 9_000),
        30_000,
      ),
    ],
    'unknown',
  ],
  [
    'growth before the clock went back',
    [
      ...later(
        series(60, it => 100 + it),
        3_600,
      ),
      ...series(2, () => 200),
    ],
    'unknown',
  ],
  [
    'a line that may be an aliased sawtooth',
    withCommits(
      series(8, it => 100 + (it % 300) * 10, 305),
      10,
    ),
    'unknown',
  ],
  [
    'that line, with an unknown commit rate',
    withCommits(
      series(8, it => 100 + (it % 300) * 10, 305),
      null,
    ),
    'unknown',
  ],
  ['that line, without commits', series(8, it => 100 + (it % 300) * 10, 305), 'growing'],
  [
    'young records on a rising line',
    withCommits(
      series(900, it => 100 + it, 1, 2_000),
      1_000,
    ),
    'growing',
  ],
  ['young records in a sawtooth', series(900, it => 1 + (it % 5) * 100, 1, 4_000), 'keeping-up'],
  ['young records after an idle time', series(900, it => (it < 700 ? 0 : 50 + (it % 5) * 100), 1, 4_000), 'keeping-up'],
])('judges %s', (_, totals, trend) => expect(judge(totals).trend).toBe(trend))

it('finds slow growth in irregular samples, which cannot be an aliased sawtooth', () => {
  const totals = [0, 310, 1_120, 1_590, 2_260, 2_640, 3_480, 4_030].map(second => ({
    atMs: second * 1_000,
    lag: toLag(1_000_000 + Math.floor(second / 60)),
    lagMs: null,
    committedPerSecond: 1_000,
  }))
  expect(judge(totals)).toEqual({ trend: 'growing', trendPerSecond: expect.closeTo(1 / 60, 3) })
})

it('never calls one record a minute steady, from the first sample on', () => {
  const totals = series(900, it => 1_000_000 + Math.floor(it / 60))
  const trends = totals.map((_, index) => judge(totals.slice(0, index + 1)).trend)
  expect(trends.filter((it, index) => it !== trends[index - 1])).toEqual(['unknown', 'growing'])
})

describe('the list', () => {
  function track(seconds: number, offsetAt: (second: number) => number) {
    const tracker = createGroupLagTracker('g', 900)
    for (let second = 0; second <= seconds; second++) {
      const committed = [{ topic: 't', partition: 0, offset: offsetAt(second), metadata: null }]
      tracker.add(second * 1_000, committed, { end: () => 10_000, history: () => undefined })
    }
    return tracker
  }

  it('judges a group without a diagnosis by its totals', () => {
    const tracker = track(60, second => second * 100)
    expect(toListedTrend(tracker.now, undefined, tracker)).toEqual({
      trend: 'shrinking',
      trendPerSecond: -100,
      secondsToCatchUp: 40,
    })
  })

  it("repeats a diagnosis' verdict", () => {
    const tracker = track(60, second => second * 100)
    const diagnosis = { ...diagnoseGroup({ detail: reading(0, [[0, 5, 'a']]) }), trend: 'steady', trendPerSecond: 0 } as const
    expect(toListedTrend(tracker.now, diagnosis, tracker)).toEqual({ trend: 'steady', trendPerSecond: 0, secondsToCatchUp: null })
  })

  it('forgets the totals before a reset', () => {
    expect(listTrendTotals(track(60, second => (second < 58 ? second * 100 : 0))).map(it => it.atMs)).toEqual([
      58_000, 59_000, 60_000,
    ])
  })
})

it('judges a stuck partition by its own history while the other one is caught up', () => {
  const progress = new GroupProgress()
  const totals = new WatchedTotals()
  const trends = Array.from({ length: 120 }, (_, index) => {
    const detail = reading(2 * index, [
      [0, 500 + 10 * index, 'a'],
      [10 * index, 10 * index, 'b'],
    ])
    progress.add(toOffsetSample(detail))
    totals.add(detail)
    return diagnoseGroup({ detail, progress, totals: totals.list() }).trend
  })
  expect(new Set(trends.slice(30))).toEqual(new Set(['growing']))
})

describe('the headline', () => {
  /** Samples a group every 2 s, and diagnoses each sample. */
  function watch(seconds: number, produced: (second: number) => number, consumed: (second: number) => number) {
    const progress = new GroupProgress()
    const totals = new WatchedTotals()
    return Array.from({ length: seconds / 2 }, (_, index) => {
      const second = 2 * index
      const detail = reading(second, [[Math.floor(consumed(second - (second % 5))), Math.floor(produced(second)), 'a']])
      progress.add(toOffsetSample(detail))
      totals.add(detail)
      return diagnoseGroup({ detail, progress, totals: totals.list() })
    })
  }

  const allowedTrends: Readonly<Record<string, readonly LagTrend[]>> = {
    'g is falling behind.': ['growing'],
    'g is not catching up.': ['steady', 'unknown'],
    'The group is catching up.': ['shrinking'],
    'The group is keeping up.': ['keeping-up', 'caught-up'],
  }

  it('does not flap while slow growth is still unproven', () => {
    const headlines = watch(400, linear(30, 9_000), linear(29.7)).map(it => it.verdict.main)
    const changes = headlines.slice(40).filter((it, index, rest) => it !== rest[index - 1])
    expect(changes).toEqual(['g is not catching up.', 'g is falling behind.'])
  })

  it.each([
    ['g is falling behind.', linear(0.4, 500), linear(0.2)],
    ['g is falling behind.', linear(1_000, 1e6), linear(970)],
    ['g is not catching up.', linear(100, 1e6), bent(50, 100, 100)],
    ['The group is catching up.', linear(100, 1e6), bent(50, 300, 103)],
    ['The group is keeping up.', linear(100), linear(100)],
  ])('agrees with the trend at each sample, and ends as: %s', (last, produced, consumed) => {
    const diagnoses = watch(800, produced, consumed)
    const contradictions = diagnoses.filter(({ verdict, trend }) => allowedTrends[verdict.main]?.includes(trend) === false)
    expect(contradictions).toEqual([])
    expect(diagnoses.at(-1)?.verdict.main).toBe(last)
  })
})

it.for<[string, readonly number[], boolean]>([
  ['one burst', [0, 0, 900, 500, 0], true],
  ['traffic that has risen for good', [0, 0, 300, 300, 300], false],
  ['too few samples', [0, 900, 0], false],
])('tells whether a produce rate is only high because of %s', ([, rates, expected]) => {
  const totals = series(rates.length, () => 5_000, 6).map((it, index) => ({ ...it, appendedPerSecond: rates[index] ?? null }))
  expect(isWorkingOffBurst(totals, 60, 200)).toBe(expected)
})
