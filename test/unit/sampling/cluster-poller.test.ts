import { describe, expect, it, onTestFinished } from 'vitest'
import { knownRecords, type Lag, toLag, unknownLag } from '../../../src-main/contract/lag.ts'
import { BatchReader } from '../../../src-main/sampling/polling/batch-reader.ts'
import { ClusterPoller } from '../../../src-main/sampling/polling/cluster-poller.ts'
import type { CommittedResult, Probe } from '../../../src-main/sampling/polling/probe.ts'
import { formatLag } from '../../../src-main/shared/wording/lag-text.ts'
import { createFakeProbe, describeCluster, describeTopic } from '../../helpers/fakes/fake-probe.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

const cluster = describeCluster([describeTopic('orders', [1])])
const endOffset = 10_000

const toResult = (lag: number): CommittedResult => ({
  kind: 'offsets',
  committed: [{ topic: 'orders', partition: 0, offset: endOffset - lag, metadata: null }],
})

/** Each group is named after its lag, from 1 to `groupCount`. */
function createPoller(groupCount: number, changes: Partial<Probe> = {}) {
  const time = new ManualTime()
  const groups = Array.from({ length: groupCount }, (_, index) => ({
    group: String(index + 1),
    state: 'Stable',
    type: 'classic',
    protocolType: 'consumer',
    coordinatorId: 1,
  }))
  const probe = createFakeProbe({
    metadata: async () => cluster,
    controllerId: async () => 1,
    groups: async () => ({ groups, unresponsiveBrokers: new Map() }),
    committed: async requested => requested.map(({ group }) => toResult(Number(group))),
    ends: async () => [endOffset],
    starts: async () => [0],
    timeOfNext: async () => time.nowMs(),
    describeGroup: async () => undefined,
    ...changes,
  })
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const poller = new ClusterPoller({ probe, clock: time, timers: time }, stop.signal)
  const pollAfter = async (delayMs: number): Promise<void> => {
    await time.advance(delayMs)
    await Promise.all([poller.poll(), time.settle()])
  }
  return { poller, probe, time, signal: stop.signal, pollAfter }
}

describe('the lag of a group', () => {
  it('is not replaced by a response that a later one has overtaken', async () => {
    const { poller, probe, time, signal, pollAfter } = createPoller(1)
    await pollAfter(0)
    const { groups, offsets, resets } = poller
    const reader = new BatchReader({
      groups,
      offsets,
      resets,
      clock: time,
      timers: time,
      wasQueuedSince: () => false,
      keepsFewerSamples: () => false,
    })
    const committed = () => new Promise<CommittedResult[]>(resolve => time.after(2_000, () => resolve([toResult(500)])))
    const reading = reader.read({ groups: groups.all, topics: [] }, { probe: { ...probe, committed }, signal })
    await pollAfter(1_000)
    await Promise.all([reading, time.advance(1_000)])
    expect(groups.get('1')?.lag.now.lag).toEqual(toLag(1))
  })

  it('becomes unknown if the start offset cannot be renewed for a minute', async () => {
    const starts = [0]
    const { poller, pollAfter } = createPoller(1, { starts: async () => starts.splice(0) })
    await pollAfter(0)
    for (let poll = 0; poll < 11; poll += 1) await pollAfter(5_000)
    expect(poller.groups.get('1')?.lag.now.lag).toEqual(toLag(1))
    await pollAfter(10_000)
    expect(poller.groups.get('1')?.lag.now.lag).toEqual(unknownLag)
  })
})

describe('the history of lag', () => {
  /** Polls every 10 s. Each of the two groups has a lag of 100 in each of three partitions. */
  function createHistory(committedPartitions = [0, 1, 2]) {
    let silent: readonly (number | string)[] = []
    const committed = committedPartitions.map(partition => ({
      topic: 'orders',
      partition,
      offset: endOffset - 100,
      metadata: null,
    }))
    const threePartitions = describeCluster([describeTopic('orders', [1, 1, 1])])
    const { poller, pollAfter } = createPoller(2, {
      metadata: async () => threePartitions,
      committed: async groups =>
        groups.map(it => (silent.includes(it.group) ? { kind: 'error', reason: 'timed out' } : { kind: 'offsets', committed })),
      ends: async partitions => partitions.map(it => (silent.includes(it.partition) ? Number.NaN : endOffset)),
      starts: async partitions => partitions.map(() => 0),
    })
    let storedTotal: Lag = unknownLag
    poller.listeners.add((_atMs, _sampled, total) => (storedTotal = total))
    /** Takes the partitions and groups that don't respond. Returns the new points of the first group and of the total. */
    const poll = async (...nextSilent: typeof silent) => {
      silent = nextSilent
      await pollAfter(10_000)
      expect(poller.rates.items.at(-1)?.lag).toEqual(storedTotal)
      return [poller.groups.get('1')?.lag.latest?.lag ?? unknownLag, storedTotal].map(it => formatLag(it)).join(', ')
    }
    return { poller, poll }
  }

  it('has a gap where a poll missed a partition or a group, while the current lag is a lower bound', async () => {
    const { poller, poll } = createHistory()
    expect([await poll(), await poll('2'), await poll(), await poll(0)]).toEqual([
      '300, 600',
      '300, unknown',
      '300, 600',
      'unknown, unknown',
    ])
    const tracker = poller.groups.get('1')?.lag
    expect(tracker?.latest).toMatchObject({ lag: { kind: 'unknown' }, lagMs: null, lags: [null, 100, 100] })
    expect(tracker?.latest).not.toHaveProperty('lagMsAtLeast')
    expect([tracker?.now.lag, poller.now.value.lag]).toEqual([200, 400].map(records => ({ kind: 'at-least', records })))
  })

  it('has a lower bound after a minute without a partition, and a gap if another one is missed', async () => {
    const { poll } = createHistory()
    await poll()
    for (let count = 0; count < 6; count += 1) expect(await poll(0)).toBe('unknown, unknown')
    expect([await poll(0), await poll(0, 1), await poll(0)]).toEqual(['≥ 200, ≥ 400', 'unknown, unknown', '≥ 200, ≥ 400'])
    expect([await poll(), await poll(0)]).toEqual(['300, 600', 'unknown, unknown'])
  })

  it('does not dip while a cluster returns from a long outage', async () => {
    const { poll } = createHistory()
    await poll()
    await poll(0)
    for (let count = 0; count < 7; count += 1) await poll('1', '2')
    expect(await poll(0)).toBe('unknown, unknown')
  })

  it.each([
    ['a partition without a commit', [0, 1], [], '≥ 200, ≥ 400'],
    ['a partition that has never been read', [0, 1, 2], [0], '≥ 200, ≥ 400'],
    ['a group that has never been read', [0, 1, 2], ['2'], '300, ≥ 300'],
  ])('has a lower bound at once for %s', async (_, committedPartitions, silent, points) => {
    const { poll } = createHistory(committedPartitions)
    expect([await poll(...silent), await poll(...silent)]).toEqual([points, points])
  })
})

describe('a large cluster with a slow broker', () => {
  const partitionCount = 2_000
  const leaderIds = Array.from({ length: partitionCount }, () => 1)

  /** Each group has its own topic, in whose first partition it keeps up with a record per second. So a lag is an error in seconds. */
  async function readLags(findDelayMs: (request: number) => number): Promise<(number | null)[]> {
    const groupCount = 13
    const large = describeCluster(Array.from({ length: groupCount }, (_, index) => describeTopic(String(index + 1), leaderIds)))
    let requests = 0
    const wait = () => new Promise<void>(resolve => time.after(findDelayMs(requests++), resolve))
    const findEnd = () => Math.floor(time.nowMs() / 1_000)
    const { poller, time, pollAfter } = createPoller(groupCount, {
      metadata: async () => large,
      async committed(groups) {
        const offset = findEnd()
        await wait()
        return groups.map(({ group }) => ({
          kind: 'offsets',
          committed: [{ topic: group, partition: 0, offset, metadata: null }],
        }))
      },
      async ends(partitions) {
        if (partitions.length > 0) await wait()
        return partitions.map(({ partition }) => (partition === 0 ? findEnd() : 0))
      },
      starts: async partitions => partitions.map(() => 0),
    })
    const lags = new Map<string, number | null>()
    poller.listeners.add((_, sampled) => {
      for (const [group, { now }] of sampled) if (!lags.has(group)) lags.set(group, knownRecords(now.lag))
    })
    await pollAfter(0)
    for (let step = 0; step < 100 && lags.size < groupCount; step += 1) await time.advance(1_000)
    expect(lags.size).toBe(groupCount)
    return [...new Set(lags.values())]
  }

  it.each<[string, (request: number) => number, number]>([
    ['each request takes 2 s', () => 2_000, 4],
    ['the first requests also wait for a connection', request => (request < 2 ? 4_000 : 2_000), 4],
    ['each request takes 4 s', () => 4_000, 8],
  ])('has lags that include only one round of requests if %s', async (_, findDelayMs, lag) => {
    expect(await readLags(findDelayMs)).toEqual([lag])
  })
})

describe('a cluster that is too large for one poll', () => {
  const groupCount = 1_600

  it('has the groups with the worst lag sampled without waiting for their turn', async () => {
    const { poller, pollAfter } = createPoller(groupCount)
    await pollAfter(0)
    await pollAfter(5_000)
    const countSamples = (lag: number) => poller.groups.get(String(lag))?.sampleCount
    expect([countSamples(1), countSamples(groupCount)]).toEqual([1, 2])
  })

  it('has no total rates until every group has been sampled twice', async () => {
    const { poller, pollAfter } = createPoller(groupCount)
    await pollAfter(0)
    await pollAfter(5_000)
    expect(poller.now.value).toMatchObject({ recordsInPerSecond: null, recordsReadPerSecond: null })
    for (let poll = 0; poll < 3; poll += 1) await pollAfter(4_000)
    expect(poller.now.value).toMatchObject({ recordsInPerSecond: 0, recordsReadPerSecond: 0 })
  })
})
