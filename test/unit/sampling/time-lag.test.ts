import { expect, it } from 'vitest'
import { combineTimeLags, toLag } from '../../../src-main/contract/lag.ts'
import { BudgetExhausted } from '../../../src-main/records/reading/background-reads.ts'
import { ClusterOffsets } from '../../../src-main/sampling/cluster-offsets.ts'
import { GroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'
import type { TrackedGroup } from '../../../src-main/sampling/groups/tracked-groups.ts'
import { UnreadRecords } from '../../../src-main/sampling/groups/unread-records.ts'
import { OffsetHistory } from '../../../src-main/sampling/offset-history.ts'
import type { Probe } from '../../../src-main/sampling/polling/probe.ts'
import { formatTimeLag } from '../../../src-main/shared/wording/lag-text.ts'
import { describeCluster, describeTopic } from '../../helpers/fakes/fake-probe.ts'

const hourMs = 3_600_000
const startMs = 1_800_000_000_000

interface Entry {
  readonly offset: number
  readonly timestampMs: number
  readonly isMarker?: boolean
}

/** 1,000 records, evenly spread between two ages in hours. */
const produce = (firstOffset: number, fromHours: number, untilHours: number): Entry[] =>
  Array.from({ length: 1_000 }, (_, index) => ({
    offset: firstOffset + index,
    timestampMs: Math.round(startMs - (fromHours + ((untilHours - fromHours) * index) / 1_000) * hourMs),
  }))

/** Connects after the log was produced. `poll` samples a commit, checks its time lag against the log, and returns it as text. */
function connect(log: readonly Entry[], { mayFetch = true, stepMs = 1_000, state = 'Stable' } = {}) {
  const requests = { lookups: 0, fetches: 0 }
  const findRecord = (offset: number) => log.find(it => it.offset >= offset && !it.isMarker)
  const probe: Pick<Probe, 'offsetsByTime' | 'timeOfNext'> = {
    async offsetsByTime(queries) {
      requests.lookups += queries.length
      return queries.map(query => log.find(it => it.timestampMs >= query.timestampMs) ?? null)
    },
    async timeOfNext({ offset }) {
      requests.fetches += 1
      if (!mayFetch) throw new BudgetExhausted()
      const time = findRecord(offset)?.timestampMs ?? 'no record'
      return time === -1 ? null : time
    },
  }
  const offsets = new ClusterOffsets()
  offsets.setMetadata(describeCluster([describeTopic('orders', [1])]))
  const history = offsets.topics.get('orders')?.history
  const lag = new GroupLagTracker('billing', 2)
  const groups = [{ state, lag } as TrackedGroup]
  const options = { groups, probe, signal: new AbortController().signal, concurrency: 1, mayRead: () => true, markersAfterMs: 0 }
  const end = (log.at(-1) as Entry).offset + 1
  let atMs = startMs - stepMs
  async function poll(offset: number): Promise<string> {
    atMs += stepMs
    history?.add(atMs, [end])
    lag.add(atMs, [{ topic: 'orders', partition: 0, offset, metadata: null }], { end: () => end, history: () => history })
    const trueMs = atMs - (findRecord(offset)?.timestampMs ?? atMs)
    const { lagMs, lagMsAtLeast } = lag.now.lags.list()[0] ?? {}
    expect(Math.abs((lagMs ?? trueMs) - trueMs)).toBeLessThanOrEqual(trueMs * 0.03)
    expect(lagMsAtLeast ?? 0).toBeLessThanOrEqual(trueMs)
    await new UnreadRecords(offsets).readTimestamps({ ...options, atMs })
    return formatTimeLag(lag.now)
  }
  return { poll, requests }
}

const even = produce(0, 36, 0)
const acrossNight = [...produce(0, 20, 14), ...produce(1_000, 2, 0)]
const markAt = (log: readonly Entry[], offset: number) => log.map(it => ({ ...it, isMarker: it.offset === offset }))
const untimedUntil = (offset: number) => even.map(it => (it.offset < offset ? { ...it, timestampMs: -1 } : it))
const skewFirst = (hours: number) => even.with(0, { offset: 0, timestampMs: startMs + hours * hourMs })

it.for<[string, Entry[], number]>([
  ['even traffic', even, 1_000],
  ['hours of polling', even, 300_000],
  ['a night without traffic', acrossNight, 1_000],
  ['records with one timestamp', produce(0, 6, 6), 1_000],
  ['a compacted log', even.filter(it => it.offset > 100 && it.offset % 3 === 0), 1_000],
])('a group that commits before every poll has a time lag without any download: %s', async ([, log, stepMs]) => {
  const { poll, requests } = connect(log, { mayFetch: false, stepMs })
  await poll(0)
  for (let offset = 20; offset < (log.at(-1) as Entry).offset - 150; offset += 20) expect(await poll(offset)).toMatch(/^\d/)
  expect(requests.lookups).toBeLessThan(250)
})

it('a stalled group costs no further requests, and a reset is a lower bound for one poll', async () => {
  const { poll, requests } = connect(even)
  for (let count = 0; count < 3; count++) await poll(500)
  const { lookups } = requests
  await poll(500)
  expect(requests).toEqual({ lookups, fetches: 0 })
  expect([await poll(100), await poll(100)]).toEqual([expect.stringMatching(/^≥ /), '1 d 8 h'])
})

it.for<[string, Entry[], number, boolean, RegExp]>([
  ["the evening's last marker", markAt(acrossNight, 999), 999, true, /^2 h/],
  ['that marker, if it cannot be fetched', markAt(acrossNight, 999), 999, false, /^≥ 2 h/],
  ['the last marker of the log, if it cannot be fetched', markAt(produce(0, 9, 8), 999), 999, false, /^—/],
  ['a long range that compaction has removed', [...produce(0, 20, 14), ...produce(5_000, 2, 0)], 3_000, true, /^2 h/],
  ['a log without timestamps', untimedUntil(1_000), 500, false, /^[≥—]/],
  ['timestamps in seconds', even.map(it => ({ ...it, timestampMs: Math.round(it.timestampMs / 1_000) })), 500, true, /^≥ 1 s/],
  ['a record before the first timestamp', untimedUntil(900), 500, true, /^≥ 3 h/],
  ['a record after one from the future', skewFirst(100), 500, true, /^18 h/],
  ['a record after a much newer one', skewFirst(-5), 500, true, /^18 h/],
])('dates a commit at %s', async ([, log, offset, mayFetch, expected]) => {
  const { poll } = connect(log, { mayFetch })
  await poll(offset)
  expect(await poll(offset)).toMatch(expected)
})

it('even traffic is dated in few round trips', async () => {
  const { poll, requests } = connect(even, { state: 'Empty' })
  await poll(300)
  expect(await poll(300)).toBe('1 d 1 h')
  expect(requests.lookups).toBeLessThanOrEqual(7)
})

it('timestamps that are out of order give a moving group a lower bound', async () => {
  const { poll } = connect(skewFirst(-5))
  await poll(500)
  expect(await poll(510)).toMatch(/^≥ 4 h/)
})

it('dates a record that is newer than a recent sample, and forgets the timestamps of a replaced log', () => {
  const history = new OffsetHistory()
  history.add(100_000, [200])
  const measure = (offset: number, atMs: number) => history.measureTimeLag({ partition: 0, offset, endOffset: 210 }, atMs).lagMs
  history.ensureRecordTimes(0).addFetched(5, { kind: 'record', timestampMs: 2_000 })
  expect([measure(200, 102_000), measure(200, 160_000), measure(5, 102_000)]).toEqual([1_000, null, 100_000])
  history.forget(0)
  expect(measure(5, 102_000)).toBeNull()
})

it('a time lag that lacks a partition is a lower bound', () => {
  const lag = toLag(10)
  const timeLag = combineTimeLags(
    lag,
    [60_000, null].map(lagMs => ({ lag: 5, lagMs })),
  )
  expect(timeLag).toEqual({ lagMs: null, lagMsAtLeast: 60_000 })
  expect(formatTimeLag({ lag, ...timeLag })).toBe('≥ 1 min')
  expect(formatTimeLag({ lag: { kind: 'at-least', records: 5 }, lagMs: 60_000 }, 'sentence')).toBe('at least 1 min')
})
