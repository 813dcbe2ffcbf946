import { expect } from 'vitest'
import { knownRecords, type Lag, sumLags, toLag } from '../../../src-main/contract/lag.ts'
import { dayMs, hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import type { LagHistory } from '../../../src-main/contract/views/groups.ts'
import type { GroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'
import { seededRandom } from '../simulation/sim-random.ts'
import { createHistoryFolder, fakeTracker, nameOfPartition, type PartitionLags, type TestStore } from '../data/lag-history.ts'

export interface Days {
  readonly seed: number
  readonly groupCount: number
  readonly days: number
  /** The app runs for this many hours around each midnight. */
  readonly hoursPerNight: number
  /** The time between polls. The first three groups are sampled in each, the others every 5 to 15 minutes. */
  readonly pollMs: number
}

interface ModelSample {
  readonly atMs: number
  readonly lag: Lag
  /** Only of the groups that are checked in detail. */
  readonly lags: PartitionLags | undefined
  readonly isAfterGap: boolean
}

const firstMidnightMs = Date.parse('2026-11-21T00:00:00Z')
const detailedGroups = 12

/** Feeds a store with seeded polls, and returns it with a model that has every sample of every group. Null is the cluster. */
async function play({ seed, groupCount, days, hoursPerNight, pollMs }: Days) {
  const history = createHistoryFolder()
  const groups = Array.from({ length: groupCount }, (_, index) => {
    const random = seededRandom(seed * 100_000 + index)
    const everyMs = index < 3 ? pollMs : (5 + random.integer(11)) * minuteMs
    return { name: `app-${index}`, index, random, everyMs, dueMs: 0, partitionCount: [3, 40, 1, 12][index % 4] ?? 1 }
  })
  const model = new Map<string | null, ModelSample[]>([null, ...groups.map(it => it.name)].map(name => [name, []]))
  const totals = seededRandom(seed)
  let store: TestStore | undefined
  for (let day = 0; day < days; day += 1) {
    const startMs = firstMidnightMs + day * dayMs - (hoursPerNight / 2) * hourMs
    store = await history.open(startMs)
    for (let atMs = startMs; atMs < startMs + hoursPerNight * hourMs; atMs += pollMs) {
      const trackers: Record<string, GroupLagTracker> = {}
      for (const group of groups) {
        if (group.dueMs > atMs) continue
        const { random, partitionCount, everyMs } = group
        const samples = model.get(group.name) ?? []
        const lastMs = samples.at(-1)?.atMs ?? 0
        const scale = random.chance(0.3) ? 1 : 10 ** random.integer(7)
        const lags = Array.from({ length: partitionCount }, () => (random.chance(0.002) ? null : random.integer(scale)))
        const hasGap = lastMs >= startMs && random.chance(0.01)
        trackers[group.name] = fakeTracker(atMs, lags, hasGap ? { gapSinceMs: lastMs } : {})
        const isAfterGap = hasGap || lastMs < startMs
        samples.push({ atMs, lag: sumLags(lags.map(toLag)), lags: group.index < detailedGroups ? lags : undefined, isAfterGap })
        group.dueMs = atMs + everyMs
      }
      const total = toLag(totals.integer(1_000_000))
      model.get(null)?.push({ atMs, lag: total, lags: undefined, isAfterGap: atMs === startMs })
      store.poll(atMs, trackers, total)
      if (atMs % hourMs === 0) await store.settled()
    }
    await store.settled()
  }
  expect(history.problems).toEqual([])
  return { store: store as TestStore, model, endMs: firstMidnightMs + days * dayMs, files: history.listFiles() }
}

const measure = (sample: { readonly lag: Lag } | undefined): number => (sample && knownRecords(sample.lag)) ?? -1
const findPeak = (samples: readonly { readonly lag: Lag }[]): number =>
  samples.reduce((peak, it) => Math.max(peak, measure(it)), 0)

type Samples = readonly Pick<LagHistory['samples'][number], 'atMs' | 'lag' | 'gapSinceMs'>[]

/** Every sample is real, the peak is there, and no line crosses a gap or an unknown lag. */
function expectFaithful(actual: Samples, expected: readonly ModelSample[], isExactAboutGaps: boolean): void {
  const indexes = new Map(expected.map((it, index) => [it.atMs, index]))
  expect(actual.map(it => it.lag)).toEqual(actual.map(it => expected[indexes.get(it.atMs) ?? -1]?.lag))
  expect(findPeak(actual)).toBe(findPeak(expected))
  const wrong = actual.filter((sample, index) => {
    const last = actual[index - 1]
    if (measure(last) < 0 || measure(sample) < 0) return false
    const between = expected.slice((indexes.get(last?.atMs ?? 0) ?? 0) + 1, (indexes.get(sample.atMs) ?? 0) + 1)
    const hasGap = between.some(it => it.isAfterGap || measure(it) < 0)
    return sample.gapSinceMs === undefined ? hasGap : isExactAboutGaps && !hasGap
  })
  expect(wrong).toEqual([])
}

function expectRealPartitions({ partitions, samples }: LagHistory, expected: readonly ModelSample[]): void {
  const byTime = new Map(expected.map(it => [it.atMs, it.lags ?? []]))
  const all = expected[0]?.lags?.map((_, index) => JSON.stringify(nameOfPartition(index))) ?? []
  const columns = partitions.map(it => all.indexOf(JSON.stringify(it)))
  expect(columns.toSorted((a, b) => a - b)).toEqual([...all.keys()])
  const real = samples.map(({ atMs, lag, lags, isTotalOnly }) => {
    const isOmitted = isTotalOnly === true || (lag.kind === 'unknown' && lags.every(it => it === null))
    return columns.map(column => (isOmitted ? null : byTime.get(atMs)?.[column]))
  })
  expect(samples.map(it => it.lags)).toEqual(real)
}

/** Compares every way of reading with the model, and returns the whole history of the first three groups. */
export async function checkAgainstModel(days: Days): Promise<LagHistory[]> {
  const { store, model, endMs, files } = await play(days)
  const everything = { fromMs: 0, toMs: endMs }
  const fullSinceMs = endMs - 2 * dayMs
  const lastNightMs = endMs - dayMs
  expect(files.some(it => it.endsWith('.peaks'))).toBe(days.days > 1)
  const histories: LagHistory[] = []
  for (const [index, [group, expected]] of [...model].entries()) {
    // Reading all groups of a large cluster one by one would take minutes.
    if (index > detailedGroups && index % Math.ceil(model.size / 200) !== 0) continue
    const recent = await store.total(group, { fromMs: fullSinceMs, toMs: endMs, max: 1_000_000 })
    expect(recent.map(it => it.atMs)).toEqual(expected.filter(it => it.atMs >= fullSinceMs).map(it => it.atMs))
    expectFaithful(await store.total(group, { ...everything, max: 1_000_000 }), expected, true)
    if (index > detailedGroups) continue
    for (const max of [2, 7, 60]) {
      const samples = await store.total(group, { ...everything, max })
      expect(samples.length).toBeLessThanOrEqual(max)
      expectFaithful(samples, expected, false)
    }
    if (group === null) continue
    const history = await store.read(group, everything)
    expect(history.samples.length).toBeLessThanOrEqual(2_000)
    expectFaithful(history.samples, expected, false)
    expectRealPartitions(history, expected)
    histories.push(history)
  }
  for (const range of [everything, { fromMs: lastNightMs - 20 * minuteMs, toMs: lastNightMs + 7 * minuteMs + 1 }]) {
    const ranked = [...model].flatMap(([group, samples]) => {
      const leadsIn = (it: ModelSample, index: number) => !it.isAfterGap && (samples[index - 1]?.atMs ?? 0) < range.toMs
      const visible = samples.filter((it, index) => it.atMs >= range.fromMs && (it.atMs <= range.toMs || leadsIn(it, index)))
      return group === null || visible.length === 0 ? [] : [{ group, peak: findPeak(visible) }]
    })
    const top = ranked.sort((a, b) => b.peak - a.peak || (a.group < b.group ? -1 : 1)).slice(0, 50)
    const lines = await store.lines({ ...range, max: 100 })
    expect(lines.map(it => it.group)).toEqual(top.map(it => it.group))
    expect(lines.map((it, index) => it.lags.includes(top[index]?.peak ?? -1))).not.toContain(false)
    expect(lines.at(-1)?.hasMoreGroups).toBe(ranked.length > 50 ? true : undefined)
  }
  return histories.slice(0, 3)
}
