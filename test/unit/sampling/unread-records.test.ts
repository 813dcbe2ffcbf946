import { expect, it } from 'vitest'
import { BudgetExhausted } from '../../../src-main/records/reading/background-reads.ts'
import { startSampler } from '../../../src-main/sampling/cluster-sampler.ts'
import type { Probe } from '../../../src-main/sampling/polling/probe.ts'
import { createFakeProbe, describeCluster, describeTopic } from '../../helpers/fakes/fake-probe.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

interface Log {
  readonly partitions?: number
  readonly start?: number
  /** Functions of the second. */
  readonly end: (second: number) => number
  readonly committed?: (second: number) => number
  readonly timeOfNext: Probe['timeOfNext']
}

/** Samples the group `nightly` once a second. By default it stays at offset 100. */
function sample({ partitions = 1, start = 0, end, committed = () => 100, timeOfNext }: Log) {
  const time = new ManualTime()
  const startMs = time.nowMs()
  const second = () => Math.floor((time.nowMs() - startMs) / 1_000)
  const topic = describeTopic(
    'orders',
    Array.from({ length: partitions }, () => 1),
  )
  const reads: unknown[] = []
  const probe = createFakeProbe({
    metadata: async () => describeCluster([topic]),
    controllerId: async () => 1,
    groups: async () => ({
      groups: [{ group: 'nightly', state: 'Empty', type: 'classic', protocolType: '', coordinatorId: 1 }],
      unresponsiveBrokers: new Map(),
    }),
    describeGroup: async () => undefined,
    committed: async () => [
      {
        kind: 'offsets',
        committed: topic.partitions.map(({ partition }) => ({
          topic: 'orders',
          partition,
          offset: committed(second()),
          metadata: null,
        })),
      },
    ],
    ends: async some => some.map(() => end(second())),
    starts: async some => some.map(() => start),
    timeOfNext: (position, signal) => {
      reads.push(position)
      return timeOfNext(position, signal)
    },
  })
  const sampler = startSampler({ probe, clock: time, timers: time })
  const pollUntil = async (untilSecond: number) => {
    while (time.nowMs() - startMs < untilSecond * 1_000 + 500) await time.advance(500)
    return sampler.group('nightly')?.now
  }
  return { pollUntil, reads, startMs }
}

it('the lag counts only records that still exist, and the age of the oldest is known even if it predates the sampler', async () => {
  const { pollUntil, reads, startMs } = sample({ start: 990, end: () => 1_000, timeOfNext: async () => startMs - 60_000 })
  expect(await pollUntil(3)).toMatchObject({ lag: { kind: 'exact', records: 10 }, removed: 890, lagMs: 63_000 })
  // The record does not change, so it is not read again.
  expect(reads).toEqual([{ topic: 'orders', partition: 0, offset: 990, endOffset: 1_000 }])
})

it('transaction markers count as lag, but have no age, and do not make the next record look old', async () => {
  const end = (second: number) => (second === 0 ? 100 : second <= 90 ? 101 : 103)
  const { pollUntil } = sample({ end, timeOfNext: async ({ offset }) => (offset === 100 ? 'no record' : null) })
  expect((await pollUntil(90))?.lags.list()).toMatchObject([{ lag: 1, lagMs: 0, isBehind: false }])
  expect((await pollUntil(91))?.lags.list()).toMatchObject([{ lag: 3, lagMs: 500, isBehind: true }])
})

it('reads few records in one poll, and the others in the next ones', async () => {
  const { pollUntil, reads } = sample({ partitions: 50, end: () => 1_000, timeOfNext: async () => 5 })
  await pollUntil(0)
  expect(reads).toHaveLength(32)
  await pollUntil(3)
  expect(reads).toHaveLength(50)
})

it('a record whose age is known from the end offsets is not fetched', async () => {
  const { pollUntil, reads } = sample({ end: second => 100 + 1_000 * second, timeOfNext: async () => 5 })
  expect((await pollUntil(5))?.lagMs).toBeCloseTo(5_000, -1)
  expect(reads).toEqual([])
})

it('a record that exceeded the budget is fetched a minute later', async () => {
  const { pollUntil, reads } = sample({ end: () => 1_000, timeOfNext: () => Promise.reject(new BudgetExhausted()) })
  await pollUntil(59)
  expect(reads).toHaveLength(1)
  await pollUntil(61)
  expect(reads).toHaveLength(2)
})
