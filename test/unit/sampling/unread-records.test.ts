import { expect, it } from 'vitest'
import { createGroupLagTracker } from '../../../src-main/sampling/group-lag.ts'
import { createOffsetHistory } from '../../../src-main/sampling/offset-history.ts'
import type { Probe, SampledGroup } from '../../../src-main/sampling/probe.ts'
import { createUnreadRecords } from '../../../src-main/sampling/unread-records.ts'
import { BudgetExhausted } from '../../../src-main/records/reading/background-reads.ts'

const { signal } = new AbortController()
const committed = [{ topic: 'purged', partition: 0, offset: 100, metadata: null }]
const groups = [{ group: 'nightly', committed } as unknown as SampledGroup]
const end = () => 1_000

/** A group committed 100 of 1,000 records; retention then removed all but the last ten. */
it('the lag counts only records that still exist, and the age of the oldest is known even if it predates the sampler', async () => {
  const asked: unknown[] = []
  const probe = {
    starts: () => Promise.resolve(new Map([['purged/0', 990]])),
    timeOfNext: (position: object) => {
      asked.push(position)
      return Promise.resolve(40_000)
    },
  } as unknown as Probe
  const unread = createUnreadRecords()
  const round = { atMs: 100_000, groups, end, probe, signal }
  await unread.fetchStarts(round)
  await unread.readTimes(round)
  // The record does not change, so it is not read again.
  await unread.readTimes(round)
  expect(asked).toEqual([{ ...committed[0], offset: 990, endOffset: 1_000 }])
  const tracker = createGroupLagTracker('nightly', 10)
  tracker.add(100_000, committed, { end, history: () => undefined, unread })
  expect(tracker.now).toMatchObject({ lag: { kind: 'exact', records: 10 }, removed: 890, lagMs: 60_000 })
})

it('transaction markers count as lag, but have no age, and do not make the next record look old', async () => {
  const probe = { timeOfNext: () => Promise.resolve('no record') } as unknown as Probe
  const [unread, history, tracker] = [createUnreadRecords(), createOffsetHistory(), createGroupLagTracker('nightly', 10)]
  const lagAt = (atMs: number, endOffset: number) => {
    history.add(atMs, endOffset)
    tracker.add(atMs, committed, { end: () => endOffset, history: () => history, unread })
    return tracker.now.partitions[0]
  }
  lagAt(0, 100)
  lagAt(1_000, 101)
  await unread.readTimes({ atMs: 1_000, groups, end: () => 101, probe, signal })
  expect(lagAt(90_000, 101)).toMatchObject({ lag: 1, lagMs: 0, isBehind: false })
  expect(lagAt(91_000, 103)).toMatchObject({ lag: 3, lagMs: 500, isBehind: true })
})

it('reads few records in one round, and the others in the next ones', async () => {
  const many = Array.from({ length: 50 }, (_, partition) => ({ topic: 't', partition, offset: 1, metadata: null }))
  let reads = 0
  const probe = { timeOfNext: () => Promise.resolve((reads += 1)) } as unknown as Probe
  const unread = createUnreadRecords()
  const round = { atMs: 0, groups: [{ committed: many } as unknown as SampledGroup], end, probe, signal }
  await unread.readTimes(round)
  expect(reads).toBe(32)
  await unread.readTimes(round)
  expect(reads).toBe(50)
})

it('a record whose age is known is not fetched, and one that exceeded the budget is fetched later', async () => {
  let reads = 0
  const probe = { timeOfNext: () => ((reads += 1) === 1 ? Promise.reject(new BudgetExhausted()) : Promise.resolve(5)) }
  const unread = createUnreadRecords()
  const countReads = async (atMs: number, isAgeKnown: boolean) => {
    await unread.readTimes({ atMs, groups, end, probe: probe as unknown as Probe, signal }, () => isAgeKnown)
    return reads
  }
  expect([await countReads(0, true), await countReads(1_000, false), await countReads(2_000, false)]).toEqual([0, 1, 1])
  expect(await countReads(61_000, false)).toBe(2)
})
