import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createGroupLagTracker, type GroupLagTracker } from '../../../src-main/sampling/group-lag.ts'
import { openLagStore } from '../../../src-main/sampling/lag-store.ts'
import { mergeLagHistory } from '../../../src-renderer/features/groups/lag-feed.ts'
import { formatLag, type Lag, sumLags } from '../../../src-main/contract/lag.ts'

const noon = Date.parse('2026-11-21T12:00:00Z')
const dayMs = 86_400_000
let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** One group with the given lag per partition. */
function groups(atMs: number, lags: readonly number[], group = 'g') {
  const book = createGroupLagTracker(group, 10)
  const committed = lags.map((_, partition) => ({ topic: 'orders', partition, offset: 0, metadata: null }))
  book.add(atMs, committed, { end: at => lags[at.partition], history: () => undefined })
  return new Map([[group, book]])
}

function open(atMs = noon, problems: string[] = []) {
  const store = openLagStore(
    folder,
    () => atMs,
    problem => problems.push(problem),
  )
  const add = (sampledAtMs: number, trackers: ReadonlyMap<string, GroupLagTracker>, total?: Lag) =>
    store.add(sampledAtMs, trackers, total ?? sumLags([...trackers.values()].map(it => it.now.lag)))
  return { ...store, add }
}

describe('the lag history on disk', () => {
  it('is kept across a restart, which is marked', async () => {
    const first = open()
    first.add(noon, groups(noon, [5, 7]))
    first.add(noon + 60_000, groups(noon + 60_000, [6, 8]))
    const second = open(noon + 120_000)
    second.add(noon + 130_000, groups(noon + 130_000, [1]))
    const history = await second.read('g', noon, noon + dayMs)
    expect(history.partitions).toEqual([
      { topic: 'orders', partition: 0 },
      { topic: 'orders', partition: 1 },
    ])
    expect(history.samples.map(sample => [sample.atMs - noon, sample.totalLag, sample.lags])).toEqual([
      [0, 12, [5, 7]],
      [60_000, 14, [6, 8]],
      [130_000, 1, [1, null]],
    ])
    expect(history.restartsAtMs).toEqual([noon, noon + 120_000])
    expect((await second.read('g', noon + 1, noon + 100_000)).samples).toHaveLength(1)
    expect((await second.read('other', noon, noon + dayMs)).samples).toEqual([])
  })

  it('gets a sample every 15 s, but only the first one while a group has no lag', async () => {
    const store = open()
    for (let second = 0; second <= 60; second += 1)
      store.add(noon + second * 1_000, groups(noon + second * 1_000, [second < 20 ? 3 : 0]))
    const { samples } = await store.read('g', noon, noon + dayMs)
    expect(samples.map(sample => (sample.atMs - noon) / 1_000)).toEqual([0, 15, 30])
  })

  it.each([
    ['with lag', 5, [5, null, 5, null, 5]],
    ['without lag', 0, [0, 0, null, 0, null, 0]],
  ])('has a gap where a group %s was not sampled, and at a restart', async (_, lag, line) => {
    const tracker = createGroupLagTracker('g', 10)
    const store = open()
    for (const atMs of [noon, noon + 1_000, noon + 13_000]) {
      tracker.add(atMs, [{ topic: 'orders', partition: 0, offset: 0, metadata: null }], {
        end: () => lag,
        history: () => undefined,
      })
      store.add(atMs, new Map([['g', tracker]]))
    }
    open(noon + 20_000).add(noon + 21_000, groups(noon + 21_000, [lag]))
    const period = { fromMs: noon, toMs: noon + 21_000 }
    expect((await store.lines({ ...period, max: 100, groupsMax: 1 }))[0]?.lags).toEqual(line)
    const { moments } = mergeLagHistory(await store.read('g', period.fromMs, period.toMs), null)
    expect(moments.map(it => ('isGap' in it ? null : it.totalLag))).toEqual(line)
  })

  it('keeps lower bounds and unknown lags apart from exact ones, in every way of reading it', async () => {
    const tracker = createGroupLagTracker('g', 10)
    const store = open()
    const committed = [{ topic: 'orders', partition: 0, offset: 5, metadata: null }]
    const polls = [[5], [undefined], [8, 1], [5, 1], [9]]
    for (const [index, ends] of polls.entries()) {
      const atMs = noon + index * 15_000
      tracker.add(atMs, committed, { end: at => ends[at.partition], history: () => undefined, partitionCount: () => ends.length })
      store.add(atMs, new Map([['g', tracker]]), index === 4 ? { kind: 'at-least', records: 4 } : undefined)
    }
    const period = { fromMs: noon, toMs: noon + 60_000, max: 100 }
    const expected = ['0', 'unknown', '≥ 3', 'unknown', '4']
    const format = (samples: readonly { readonly lag: Lag }[]) => samples.map(it => formatLag(it.lag))
    expect(format((await store.read('g', period.fromMs, period.toMs)).samples)).toEqual(expected)
    expect(format(await store.total('g', period))).toEqual(expected)
    expect(format(await store.total(null, period))).toEqual(expected.with(4, '≥ 4'))
    const [line] = await store.lines({ ...period, groupsMax: 1 })
    expect(line).toMatchObject({ lags: [0, null, null, 3, null, 4], lowerBounds: [3] })
  })

  it('can be read after a crash cut off the last line', async () => {
    const store = open()
    store.add(noon, groups(noon, [5]))
    appendFileSync(join(folder, '2026-11-21.jsonl'), '{"t":17,"g":"g","l":[')
    expect((await store.read('g', noon, noon + dayMs)).samples).toHaveLength(1)
  })

  it('keeps 14 days, and no file grows beyond its share of the day', () => {
    for (const name of ['2026-11-06.jsonl', '2026-11-07.jsonl', 'notes.txt']) writeFileSync(join(folder, name), '')
    const store = open()
    expect(readdirSync(folder).sort()).toEqual(['2026-11-07.jsonl', '2026-11-21.jsonl', 'notes.txt'])
    writeFileSync(join(folder, '2026-11-21.jsonl'), 'x'.repeat(8_000_000))
    store.add(noon, groups(noon, [5]))
    expect(statSync(join(folder, '2026-11-21.jsonl')).size).toBe(8_000_000)
  })

  it('reports once that it cannot be written, and the app continues', () => {
    rmSync(folder, { recursive: true })
    writeFileSync(folder, 'a file in the way')
    const problems: string[] = []
    const store = open(noon, problems)
    store.add(noon, groups(noon, [5]))
    expect(problems).toHaveLength(1)
    expect(problems[0]).toMatch(/could not write the lag history/)
  })
})
