import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { dayMs, hourMs } from '../../../../src-main/shared/time/time-units.ts'
import type { LagHistory, Stall } from '../../../../src-main/contract/views/groups.ts'
import type { TimelineLag } from '../../../../src-main/contract/views/timeline.ts'
import { withTotalLags, createHistoryFolder } from '../../../helpers/data/lag-history.ts'
import { knownRecords } from '../../../../src-main/contract/lag.ts'

const midnight = Date.parse('2026-11-21T00:00:00Z')
const period = { fromMs: midnight - hourMs, toMs: midnight + hourMs, max: 5_000 }
const days = ['2026-11-20.jsonl', '2026-11-21.jsonl']

/** What the release itself has read from its files. */
interface Results {
  readonly histories: readonly LagHistory[]
  readonly total: TimelineLag['samples']
  readonly stalls: readonly Stall[]
}

// Each release's own code wrote its files: a run across midnight with a stall, a sleep and a missing end offset, and a second run.
describe.each(['0.2.0', '0.3.0'])('the lag history of %s', release => {
  const fixture = fileURLToPath(new URL(`../../../fixtures/lag-history/${release}`, import.meta.url))
  function copyFixture() {
    const history = createHistoryFolder()
    for (const day of days) copyFileSync(join(fixture, day), join(history.folder, day))
    return history
  }

  it('opens whole, also once its files have been deleted', async () => {
    const expected = JSON.parse(readFileSync(join(fixture, 'results.json'), 'utf8')) as Results
    const { open, folder, problems } = copyFixture()
    await (await open(midnight + 5 * dayMs)).settled()
    expect(readdirSync(folder)).toEqual(['v2'])
    const store = await open(midnight + 5 * dayMs)
    for (const { samples, ...history } of expected.histories) {
      const actual = withTotalLags(await store.read(history.group, period))
      // Zeros that the release did not store are filled in.
      const stored = actual.samples.filter(it => knownRecords(it.lag) !== 0 || samples.some(({ atMs }) => atMs === it.atMs))
      const rounded = samples.map(it => ({ ...it, lagMs: it.lagMs === null ? null : Math.round(it.lagMs) }))
      expect({ ...actual, samples: stored }).toMatchObject({ ...history, samples: rounded })
    }
    expect(withTotalLags(await store.total(null, period))).toMatchObject(expected.total)
    for (const stall of expected.stalls) expect(await store.stalls(stall.group, period)).toEqual([stall])
    expect(expected.stalls).not.toEqual([])
    expect(problems).toEqual([])
  })

  it('continues on the day of the upgrade, with a zero that lasts past midnight', async () => {
    const store = await copyFixture().open(midnight + 900_000)
    store.poll(midnight + 900_000, { idle: [3] })
    const line = (await store.lines(period)).find(it => it.group === 'idle')
    const points = line?.atMs.map((atMs, index) => `${Math.round((atMs - midnight) / 1_000)}: ${line.lags[index]}`)
    expect(points?.join(', ')).toBe('-300: 0, -15: 0, 0: 0, 20: 0, 20: null, 50: 0, 50: null, 600: 0, 600: null, 900: 3')
  })
})

const formatSample = (t: number, lag: number) => `${JSON.stringify({ t, g: 'g', l: [lag], a: null, c: null, e: null })}\n`

it('replaces the import of a smaller file, and reads on after a torn line', async () => {
  const { open, folder, listFiles } = createHistoryFolder()
  const path = join(folder, '2026-11-21.jsonl')
  const firstRun = `${formatSample(midnight, 5)}null\n{"t":17,"g":"g","l":[`
  writeFileSync(path, firstRun)
  expect(await (await open(midnight + 1_000)).lines(period)).toMatchObject([{ lags: [5] }])
  // Releases up to 0.7.0 kept the file beside its import.
  writeFileSync(path, `${firstRun}{"start":${midnight + 9_000}}\n${formatSample(midnight + 10_000, 6)}`)
  const store = await open(midnight + 20_000)
  expect(await store.lines(period)).toMatchObject([{ lags: [5, null, 6] }])
  await store.settled()
  expect(listFiles().filter(it => it.endsWith('.imported'))).toHaveLength(1)
})

it('keeps a file until its import is on disk', async () => {
  const { open, folder, problems } = createHistoryFolder()
  const sample = formatSample(midnight, 5)
  writeFileSync(join(folder, '2026-11-21.jsonl'), sample)
  const obstacle = join(folder, 'v2', `2026-11-21.${sample.length}.imported`)
  mkdirSync(join(obstacle, 'in-the-way'), { recursive: true })
  await (await open(midnight + 1_000)).settled()
  expect(problems).not.toEqual([])
  expect(readdirSync(folder)).toContain('2026-11-21.jsonl')
  rmSync(obstacle, { recursive: true })
  expect(await (await open(midnight + 2_000)).lines(period)).toMatchObject([{ lags: [5] }])
  expect(readdirSync(folder)).toEqual(['v2'])
})
