import { describe, expect, it } from 'vitest'
import { knownRecords } from '../../../src-main/contract/lag.ts'
import { type ClusterSampler, startSampler } from '../../../src-main/sampling/cluster-sampler.ts'
import { createDenialCache } from '../../../src-main/sampling/polling/denial-cache.ts'
import { createKafkaProbe } from '../../../src-main/sampling/polling/kafka-probe.ts'
import { PollingBudget } from '../../../src-main/sampling/polling/polling-budget.ts'
import { createPollingClient } from '../../../src-main/sampling/polling/polling-client.ts'
import { type GroupSpec, range, type TopicSpec } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import { companyCluster } from '../../helpers/clusters/large-cluster/company-cluster.ts'
import type { LargeCluster, LargeClusterOptions } from '../../helpers/clusters/large-cluster/large-cluster.ts'
import {
  type SimulatedLargeCluster,
  simulateLargeCluster,
  simulateLargeWorkbench,
} from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'
import { readGroupList } from '../../helpers/app/watched-lists.ts'
import { bulk } from '../../helpers/project/bulk.ts'

const link = { roundTripMs: 50, megabitsPerSecond: 10 }

describe("a group's verdict", () => {
  const topics: TopicSpec[] = [
    { name: 'orders', partitions: 3, recordsPerSecond: 2, initialEnd: 100_000 },
    { name: 'invoices', partitions: 3, initialEnd: 900, start: () => 800 },
    { name: 'bursts', partitions: 1, end: (_, atMs) => 1_000 + 50 * Math.floor(atMs / 23_000) },
  ]
  const groups: GroupSpec[] = [
    { name: 'billing', topics: ['invoices'], behavior: 'stuck', committed: () => 0 },
    { name: 'healthy', topics: ['orders'] },
    { name: 'healthy-with-bursts', topics: ['bursts'] },
    { name: 'past-the-end', topics: ['invoices'], behavior: 'abandoned', committed: () => 5_000 },
    { name: 'slow', topics: ['orders'], behavior: 'falling-behind' },
    { name: 'stopped', topics: ['orders'], behavior: 'abandoned' },
    { name: 'stuck', topics: ['orders'], behavior: 'stuck' },
  ]
  const names = groups.map(it => it.name)

  /** Never opens a group, which would give it priority. */
  async function judge(others: Pick<LargeClusterOptions, 'topics' | 'groups'>) {
    const options = { link, topics: [...topics, ...others.topics], groups: [...groups, ...(others.groups ?? [])] }
    const verdicts: Record<string, unknown> = {}
    await simulateLargeWorkbench(options, async ({ cluster, sleep, workbench: { stream, connection } }) => {
      const raised = new Set<string>()
      for (let round = 0; round < 40; round++) {
        for await (const { findings } of stream('findings.watch', { connection }, new AbortController().signal)) {
          for (const { id, about } of findings) if (about.kind === 'group') raised.add(`${about.group} ${id}`)
          break
        }
        await sleep(8_000)
      }
      for (const group of (await readGroupList({ stream, connection })).groups.filter(it => names.includes(it.group))) {
        const findings = [...raised].filter(it => it.startsWith(`${group.group} `)).map(it => it.split(' ')[1])
        const isRight = group.group !== 'billing' || knownRecords(group.lag) === cluster.model.computeLag('billing').lag
        const isLate = (group.lagMs ?? Number.NaN) > 30_000
        verdicts[group.group] = { findings: findings.sort(), lag: group.lag.kind, removed: group.removed, isLate, isRight }
      }
    })
    return verdicts
  }

  it('is the same alone and among thousands', async () => {
    const alone = await judge({ topics: [] })
    expect(alone).toMatchObject({
      billing: { findings: expect.arrayContaining(['deleted-unread']), removed: 2_400, isRight: true },
      healthy: { findings: [], isLate: false },
      'healthy-with-bursts': { findings: [] },
      slow: { findings: ['group-behind'], isLate: true },
      stopped: { findings: ['group-stopped'], isLate: true },
      stuck: { findings: ['member-stuck'], isLate: true },
    })
    // The first ones have a higher lag, so that the groups above are not among the worst.
    const busy: GroupSpec[] = range(30).map(index => ({ name: `a-busy-${index}`, topics: ['clicks'] }))
    const idle: GroupSpec[] = range(bulk(3_000, 15_000)).map(index => ({
      name: `a-${index}`,
      topics: ['idle'],
      behavior: 'caught-up',
    }))
    const among = await judge({
      topics: [
        { name: 'archive', partitions: 6_000 },
        { name: 'clicks', partitions: 1, recordsPerSecond: 100_000 },
        { name: 'idle', partitions: 1 },
      ],
      groups: [...busy, ...idle, { name: 'archive', topics: ['archive'], behavior: 'abandoned', initialLag: 60 }],
    })
    expect(among).toEqual(alone)
  })
})

type Sampled = SimulatedLargeCluster & { readonly sampler: ClusterSampler }

function simulateSampler(options: LargeClusterOptions, play: (sampled: Sampled) => Promise<void>): Promise<void> {
  return simulateLargeCluster(options, async simulated => {
    const { clock, timers } = simulated.env
    const denials = createDenialCache(() => clock.nowMs())
    const polling = createPollingClient(simulated.client, denials)
    const budget = new PollingBudget(clock)
    const sampler = startSampler({ probe: createKafkaProbe(() => polling, denials, budget), budget, clock, timers })
    await play({ ...simulated, sampler }).finally(() => sampler.stop())
  })
}

function countBytes(cluster: LargeCluster): number {
  const { requestBytes, responseBytes } = cluster.traffic()
  return requestBytes + responseBytes
}

/** The groups whose lag is unknown, or outside of what the model had between their committed and their end offsets. */
function findWrongLags({ cluster, sampler }: Sampled, readMs: number): string[] {
  return sampler.now.value.groups.flatMap(({ group }) => {
    const { asOfMs = null, lag } = sampler.group(group)?.now ?? {}
    if (asOfMs === null || lag?.kind !== 'exact') return [`${group}: ${lag?.kind}`]
    const { topics } = cluster.model.groups.get(group) as GroupSpec
    const perSecond = topics.reduce((sum, name) => {
      const { partitions = 0, recordsPerSecond = 0 } = cluster.model.topics.get(name) ?? {}
      return sum + partitions * (recordsPerSecond === 0 ? 0 : recordsPerSecond + 1)
    }, 0)
    const expected = cluster.model.computeLag(group, asOfMs - cluster.startedAtMs).lag
    // A commit may fall between the request and the time of the sample.
    const tolerance = (perSecond * (readMs + 30_000)) / 1_000
    return Math.abs(lag.records - expected) <= tolerance ? [] : [`${group}: ${lag.records} instead of ${expected}`]
  })
}

describe('the sampler', () => {
  it('reads a small cluster completely once a second, with one request of each kind per broker', () =>
    simulateSampler(companyCluster(0.004), async ({ cluster, sampler, sleep }) => {
      await sleep(10_500)
      cluster.resetTraffic()
      await sleep(9_000)
      expect(sampler.now.value.progress).toBeNull()
      expect(sampler.now.value.groups.filter(it => sampler.group(it.group)?.now.asOfMs !== sampler.now.value.asOfMs)).toEqual([])
      expect(['ListGroups', 'OffsetFetch'].map(api => cluster.traffic(api).requests)).toEqual([9 * 6, 9 * 6])
    }))

  it('serves an open group with each poll, and the others in turn, within the budget', () =>
    simulateSampler({ ...companyCluster(0.06), link }, async sampled => {
      const { cluster, sampler, sleep } = sampled
      await sampler.untilRead(30_000)
      expect(findWrongLags(sampled, 5_000)).toEqual([])
      await sleep(30_000)
      cluster.resetTraffic()
      const open = sampler.now.value.groups[7]?.group ?? ''
      const ages: number[] = []
      for (let second = 0; second < 60; second++) {
        sampler.show({ groups: [open] })
        await sleep(1_000)
        ages.push(sampler.now.value.asOfMs - (sampler.group(open)?.now.asOfMs ?? 0))
      }
      expect(Math.max(...ages)).toBeLessThan(1_500)
      expect(countBytes(cluster) / 60).toBeLessThan(140_000)
      expect(sampler.now.value.asOfMs - (sampler.now.value.progress?.lagAsOfMs ?? 0)).toBeLessThan(60_000)
    }))

  it.for<[string, Partial<LargeClusterOptions>, Parameters<typeof companyCluster>[1]?]>([
    ['a group that reads every topic', {}, { hasGroupOnEveryTopic: true }],
    ['groups that keep rebalancing', {}, { hasRebalanceStorm: true }],
    ['one slow broker', { slowBroker: { id: 2, delayMs: 3_000 } }],
    ['a quota', { throttleMs: 500 }],
    ['a link of 200 kbit/s', { link: { roundTripMs: 200, megabitsPerSecond: 0.2 } }],
    ['brokers that return the offsets of one group at a time', { maxVersions: { OffsetFetch: 7 } }],
  ])('learns every lag with %s, and never calls the cluster unreachable', ([, conditions, company]) =>
    simulateSampler({ ...companyCluster(0.05, company), link, ...conditions }, async sampled => {
      await sampled.waitFor(() => {
        expect(sampled.sampler.now.value.lag.kind).toBe('exact')
      }, 600_000)
      expect(findWrongLags(sampled, 60_000)).toEqual([])
      expect(sampled.sampler.events.items.filter(it => it.kind === 'unreachable')).toEqual([])
    }),
  )

  it('downloads the metadata of a large cluster once, although that takes longer than a broker is waited for', () =>
    simulateSampler(
      { ...companyCluster(0.2), groups: [], link: { roundTripMs: 50, megabitsPerSecond: 0.2 } },
      async ({ cluster, sampler, waitFor }) => {
        await waitFor(() => expect(sampler.now.value.cluster.topics.size).toBe(2_000))
        expect(sampler.now.value.failure).toBeNull()
        expect(cluster.traffic('Metadata').responseBytes).toBeLessThan(1_100_000)
      },
    ))

  it('notices new and deleted topics and groups in a large cluster', () =>
    simulateSampler({ ...companyCluster(0.05), link }, async ({ cluster, sampler, waitFor }) => {
      await sampler.untilRead(30_000)
      const gone = sampler.now.value.groups[0]?.group ?? ''
      cluster.model.removeGroup(gone)
      cluster.model.setTopic({ name: 'new', partitions: 2 })
      cluster.model.setGroup({ name: 'newcomer', topics: ['new'], behavior: 'abandoned', initialLag: 7 })
      await waitFor(() => expect(sampler.group('newcomer')?.now.lag).toEqual({ kind: 'exact', records: 14 }), 120_000)
      expect([sampler.listed(gone), sampler.groupsOf('new').map(it => it.group)]).toEqual([undefined, ['newcomer']])
    }))
})
