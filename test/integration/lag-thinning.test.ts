import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { knownRecords, type Lag } from '../../src-main/contract/lag.ts'
import { storedSampleIntervalMs } from '../../src-main/contract/limits.ts'
import { dayMs, hourMs } from '../../src-main/shared/time/time-units.ts'
import { createHistoryFolder, fakeTracker, type TestStore } from '../helpers/data/lag-history.ts'
import { seededRandom } from '../helpers/simulation/sim-random.ts'

// The polls cross midnight, and so the end of a file.
const startMs = Date.parse('2026-11-21T23:58:00Z')
const always = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER }

const rarely = fc.nat(99).map(it => it === 50)
const poll = fc.record({
  afterMs: fc.oneof({ weight: 20, arbitrary: fc.integer({ min: 200, max: 1_500 }) }, fc.integer({ min: 4_000, max: 40_000 })),
  lag: fc.option(fc.oneof(fc.constant(0), fc.nat(1_000_000)), { freq: 50 }),
  ageMs: fc.nat(1_000_000),
  isAfterGap: rarely,
  isAfterKill: rarely,
})

const findRange = (values: readonly (number | null)[]) => {
  const known = values.filter(it => it !== null)
  return { min: Math.min(...known), max: Math.max(...known) }
}
const listRecords = (samples: readonly { readonly lag: Lag }[]) => samples.map(it => knownRecords(it.lag))

it('a lag series keeps its extremes through storing, killing the app, ageing and every way of reading', () =>
  fc.assert(
    fc.asyncProperty(fc.array(poll, { minLength: 1, maxLength: 300, size: 'max' }), async polls => {
      const { open, problems } = createHistoryFolder()
      let store = await open(startMs)
      let atMs = startMs
      const polled: { readonly atMs: number; readonly lag: number; readonly lagMs: number }[] = []
      for (const { afterMs, lag, ageMs, isAfterGap, isAfterKill } of polls) {
        const lagMs = lag === 0 ? 0 : ageMs
        if (isAfterKill) store = await open(atMs)
        const gap = isAfterGap ? { gapSinceMs: atMs } : {}
        atMs += afterMs
        store.poll(atMs, { g: fakeTracker(atMs, [lag], { lagMs: lag === null ? null : lagMs, ...gap }) })
        if (lag !== null) polled.push({ atMs, lag, lagMs })
      }
      const expected = findRange(polled.map(it => it.lag))
      async function expectExtremes({ read, total, lines }: TestStore): Promise<void> {
        const { samples } = await read('g', always)
        expect(findRange(listRecords(samples))).toEqual(expected)
        for (const max of [9, 20, 100]) {
          const [line] = await lines({ ...always, max })
          const totals = await total(null, { ...always, max })
          expect([findRange(line?.lags ?? []), findRange(listRecords(totals))]).toEqual([expected, expected])
          expect(totals.length).toBeLessThanOrEqual(max)
          expect(findRange(line?.ages ?? []).max).toBe(findRange(polled.map(it => it.lagMs)).max)
        }
      }

      await expectExtremes(store)
      store = await open(atMs)
      await expectExtremes(store)
      const { samples } = await store.read('g', always)
      const lost = polled.filter(({ atMs: polledMs, lag }) => {
        const nearby = samples.filter(it => Math.abs(it.atMs - polledMs) < 2 * storedSampleIntervalMs)
        const { min, max } = findRange(listRecords(nearby))
        return lag < min || lag > max
      })
      expect(lost).toEqual([])
      const isHiddenByZeros = ({ atMs: polledMs, lag }: (typeof polled)[number]) =>
        lag > 0 &&
        listRecords(
          [samples.findLast(it => it.atMs <= polledMs), samples.find(it => it.atMs >= polledMs)].flatMap(it => it ?? []),
        ).join() === '0,0'
      expect(polled.filter(isHiddenByZeros)).toEqual([])
      for (const days of [2, 3]) await (await open(startMs + days * dayMs)).settled()
      store = await open(startMs + 3 * dayMs)
      expect((await store.read('g', always)).isDownsampled).toBe(true)
      await expectExtremes(store)
      expect(problems).toEqual([])
    }),
    // Shrinking would take minutes.
    { numRuns: 40, endOnFailure: true },
  ))

it('the largest history of a group stays within 6 MB', async () => {
  const { open, folder } = createHistoryFolder()
  const hourStartMs = startMs + 120_000
  const random = seededRandom(1)
  const store = await open(hourStartMs)
  const measure = async (nowMs: number, type: string) => {
    store.poll(nowMs, { other: [0] }, { kind: 'unknown' })
    await store.settled()
    const [name = ''] = readdirSync(join(folder, 'v2')).filter(it => it.endsWith(type))
    return statSync(join(folder, 'v2', name)).size
  }
  for (let atMs = hourStartMs; atMs < hourStartMs + hourMs; atMs += 1_000) {
    const lags = Array.from({ length: 120 }, () => (atMs % 4_000 === 0 ? 0 : random.integer(8_000)))
    store.poll(atMs, { g: fakeTracker(atMs, lags, { lagMs: random.integer(5_000) }) }, { kind: 'unknown' })
  }
  const recentBytes = await measure(hourStartMs + dayMs, '.samples')
  const oldBytes = await measure(hourStartMs + 2 * dayMs, '.peaks')
  expect(24 * (2 * recentBytes + 14 * oldBytes)).toBeLessThan(6_000_000)
})
