import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { DescribedGroupMember, GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { Position } from '../../../broker-core/traffic/consuming/positions.ts'
import { waitForAssignment, waitForConsumed } from '../../../src-main/library/test-cluster/wait-for-group.ts'
import { waitForRecords } from '../../../src-main/library/test-cluster/wait-for-records.ts'
import { createFinding, type Entry, FakeCluster, readTimeout } from './fake-cluster.ts'

const createMember = (clientId: string, partitions: readonly number[], subscribedTopics = ['orders']) =>
  ({
    memberId: `${clientId}-id`,
    clientId,
    subscribedTopics,
    assignment: partitions.map(partition => ({ topic: 'orders', partition })),
  }) as Partial<DescribedGroupMember> as DescribedGroupMember

const createGroup = (members: readonly DescribedGroupMember[], state = 'Stable') =>
  ({ groupId: 'billing', type: 'classic', state, members }) as GroupDetails

/** The group `billing` consumes `orders`. An offset of -1 is not committed. */
function createCluster(logs: readonly (readonly Entry[])[], offsets: readonly number[] = []): FakeCluster {
  const cluster = new FakeCluster({ orders: logs })
  cluster.group = createGroup([createMember('app', [...logs.keys()])])
  cluster.offsets = offsets.map((offset, partition) => ({ topic: 'orders', partition, offset }))
  return cluster
}

const waitUntilConsumed = (cluster: FakeCluster, topics?: string[]) =>
  cluster.run(context => waitForConsumed(context, { group: 'billing', timeoutMs: 30, ...(topics && { topics }) }))
const waitUntilAssigned = (cluster: FakeCluster, members = 1) =>
  cluster.run(context => waitForAssignment(context, { group: 'billing', timeoutMs: 30, members }))

it.each([waitUntilConsumed, waitUntilAssigned])('explains a missing group, with its findings: %o', async wait => {
  const cluster = new FakeCluster()
  cluster.findings = async () => ['shipping', 'billing'].map(group => createFinding(`About ${group}`, { groups: [group] }))
  const message = await readTimeout(wait(cluster))
  expect(message).toMatch(/waiting for group billing to .*\. The group does not exist\. No consumer has joined any group\./)
  expect(message.match(/About \w+/g)).toEqual(['About billing'])
  cluster.group = { ...createGroup([]), groupId: 'biling' }
  expect(await readTimeout(wait(cluster))).toContain('The group does not exist. Groups: biling.')
})

it.each<[GroupDetails, string | undefined]>([
  [createGroup([createMember('app', [0])]), 'No member of group billing is assigned orders-1 and orders-2.'],
  [createGroup([createMember('app', [0, 2]), createMember('other', [1])]), undefined],
  [createGroup([createMember('app', [])], 'PreparingRebalance'), undefined],
])('names unassigned partitions when a wait for another topic times out: %#', async (group, line) => {
  const cluster = createCluster([[], [], []])
  cluster.group = group
  const request = { topic: 'payments', count: 1, isolation: 'read_committed', encoding: 'utf8', timeoutMs: 30 } as const
  expect((await readTimeout(cluster.run(context => waitForRecords(context, request)))).split('\n')[1]).toBe(line)
})

describe('waitForConsumed', () => {
  it('succeeds if and only if nothing that a consumer will get follows a committed offset', async () => {
    const skipped = fc.constantFrom<Entry>('aborted', 'marker', 'gap')
    const entry = fc.oneof({ arbitrary: skipped, weight: 4 }, fc.constantFrom<Entry>('record', 'open', 'unreplicated'))
    const partition = fc
      .array(entry)
      .chain(log => fc.record({ log: fc.constant(log), offset: fc.integer({ min: -1, max: log.length }) }))
    const property = fc.asyncProperty(fc.array(partition, { minLength: 1, maxLength: 3 }), async partitions => {
      const cluster = createCluster(
        partitions.map(it => it.log),
        partitions.map(it => it.offset),
      )
      const lagging = partitions.flatMap(({ log, offset }, number) =>
        log.some((it, at) => it === 'unreplicated' || (at >= offset && (it === 'record' || it === 'open')))
          ? [`orders-${number}`]
          : [],
      )
      if (lagging.length === 0) expect(await waitUntilConsumed(cluster)).toBeNull()
      else expect((await readTimeout(waitUntilConsumed(cluster))).match(/orders-\d/g)).toEqual(lagging)
    })
    await fc.assert(property)
  })

  it.each<[Entry[], number]>([
    [[], -1],
    [['record'], 1],
    [['record', 'marker'], 1],
    [['record', 'aborted', 'marker'], 1],
    [['record', 'gap', 'gap', 'gap', 'gap'], 1],
  ])('does not wait for %j at offset %i', async (log, offset) => {
    expect(await waitUntilConsumed(createCluster([log], [offset]))).toBeNull()
  })

  it.each<[Entry[], number, string]>([
    [['record'], -1, 'has no committed offset, and ends at offset 1'],
    [['record'], 0, 'is committed up to offset 0, and ends at offset 1'],
    [['aborted', 'aborted', 'marker', 'record'], 0, 'is committed up to offset 0, and ends at offset 4'],
    [['record', 'open'], 1, 'is committed up to offset 1, and ends at offset 2, behind an open transaction'],
    [['record'], 100, 'is committed up to offset 100, and ends at offset 1'],
    [['record', 'unreplicated'], 1, 'has records that are not replicated yet'],
  ])('explains the lag of %j at offset %i', async (log, offset, state) => {
    const message = await readTimeout(waitUntilConsumed(createCluster([log], [offset])))
    expect(message.split('consume everything. ')[1]).toBe(`The group has 1 member (app). orders-0 ${state}.`)
  })

  it('ends when the group commits', async () => {
    const cluster = createCluster([['record']])
    cluster.after(10, () => cluster.offsets.push({ topic: 'orders', partition: 0, offset: 1 }))
    await waitUntilConsumed(cluster)
    expect(cluster.time.nowMs()).toBe(15)
  })

  it('sees a record that the group produces just before it commits', async () => {
    const cluster = createCluster([['record']])
    cluster.reader.readGroupOffsets = async () => {
      cluster.log('orders', 0)[1] = 'record'
      return [{ topic: 'orders', partition: 0, offset: 1 }]
    }
    expect(await readTimeout(waitUntilConsumed(cluster))).toContain('ends at offset 2')
  })

  it('does not take an unreadable partition for an empty one', async () => {
    const cluster = createCluster([[]])
    cluster.reader.readLogEnds = async partitions => partitions.map(it => ({ ...it, offset: -1, error: 'LEADER_NOT_AVAILABLE' }))
    expect(await readTimeout(waitUntilConsumed(cluster))).toContain('orders-0 cannot be read (LEADER_NOT_AVAILABLE)')
  })

  it.each([
    [10, /orders-9 [^;]*$/],
    [12, /orders-9 [^;]*; 2 more partitions have a lag\.$/],
  ])('lists ten of %i partitions with a lag', async (count, ending) => {
    expect(await readTimeout(waitUntilConsumed(createCluster(Array.from({ length: count }, (): Entry[] => ['record']))))).toMatch(
      ending,
    )
  })

  it('covers the topics that are subscribed to, assigned or committed, unless the caller names them', async () => {
    const cluster = createCluster([['record']])
    for (const topic of ['subscribed', 'committed', 'other']) cluster.topics.set(topic, [['record']])
    cluster.group = createGroup([createMember('app', [0], ['subscribed', 'deleted'])])
    cluster.offsets = [{ topic: 'committed', partition: 0, offset: 0 }]
    const listLagging = async (topics?: string[]) => (await readTimeout(waitUntilConsumed(cluster, topics))).match(/\w+(?=-0 )/g)
    expect(await listLagging()).toEqual(['subscribed', 'orders', 'committed'])
    expect(await listLagging(['other'])).toEqual(['other'])
  })

  it.each<[GroupDetails, string[] | undefined, string]>([
    [createGroup([], 'Empty'), undefined, 'The group has no members. It has no subscriptions and no committed offsets.'],
    [createGroup([createMember('app', [], ['order'])]), undefined, 'Topic order does not exist.'],
    [createGroup([]), ['orders', 'refunds'], 'Topic refunds does not exist.'],
    [createGroup([createMember('app', [0])], 'PreparingRebalance'), undefined, 'It is rebalancing (PreparingRebalance).'],
  ])('does not succeed while its topics are unknown: %#', async (group, topics, state) => {
    const cluster = createCluster([[]])
    cluster.group = group
    expect(await readTimeout(waitUntilConsumed(cluster, topics))).toContain(state)
  })

  it('ignores a rebalance if the caller names the topics', async () => {
    const cluster = createCluster([[]])
    cluster.group = createGroup([], 'CompletingRebalance')
    expect(await waitUntilConsumed(cluster, ['orders'])).toBeNull()
  })
})

describe('waitForAssignment', () => {
  it('returns the partitions of each member', async () => {
    const cluster = createCluster([[], []])
    cluster.after(10, () => (cluster.group = createGroup([createMember('one', [1]), createMember('two', [0])])))
    expect(await waitUntilAssigned(cluster, 2)).toEqual([
      { memberId: 'one-id', clientId: 'one', partitions: [{ topic: 'orders', partition: 1 }] },
      { memberId: 'two-id', clientId: 'two', partitions: [{ topic: 'orders', partition: 0 }] },
    ])
  })

  it.each<[GroupDetails, string]>([
    [createGroup([], 'Empty'), 'The group has no members. Expected: at least 1.'],
    [createGroup([createMember('app', [0, 1])], 'Reconciling'), 'It is rebalancing (Reconciling).'],
    [createGroup([createMember('app', [], [])]), 'It does not subscribe to any existing topic.'],
    [createGroup([createMember('app', [], ['order'])]), 'Topic order does not exist.'],
    [createGroup([createMember('app', [0])]), 'Not assigned: orders-1.'],
  ])('explains an incomplete assignment: %#', async (group, state) => {
    const cluster = createCluster([[], []])
    cluster.group = group
    expect(await readTimeout(waitUntilAssigned(cluster))).toContain(state)
  })

  const nowMs = 100_000
  const assignedMs = nowMs - 4_999

  interface Observed {
    readonly member?: Partial<ObservedMember>
    readonly fetched?: Partial<Pick<ConsumedTopic, 'client' | 'topic'> & Position>
    readonly committed?: number
  }

  /** By default, the member has had `orders-0` for just under 5 s, and has not fetched it. */
  function observe({ member, fetched, committed = -1 }: Observed): FakeCluster {
    const cluster = createCluster([[]], [committed])
    const assigned = [{ topic: 'orders', partition: 0, sinceMs: assignedMs }]
    const own = { client: 'app', groupId: 'billing', memberId: 'app-id', firstMs: 0, disconnectedMs: null, assigned, ...member }
    const strangers = [{ groupId: 'shipping' }, { memberId: 'gone-id' }].map(it => ({ ...own, ...it, disconnectedMs: 1 }))
    const fetch = { client: 'app', topic: 'orders', partition: 0, isConnected: true, requestedMs: assignedMs, ...fetched }
    const positions = [fetch, { ...fetch, partition: 9 }] as Partial<Position>[]
    cluster.activity = {
      ...cluster.activity,
      asOfMs: nowMs,
      members: [...strangers, own] as Partial<ObservedMember>[] as ObservedMember[],
      consumed:
        fetched === undefined
          ? []
          : [{ client: fetch.client, topic: fetch.topic, positions } as Partial<ConsumedTopic> as ConsumedTopic],
    }
    return cluster
  }

  it.each<[string, Observed]>([
    ['has fetched since its assignment', { fetched: {} }],
    ['has a committed offset', { committed: 0 }],
    ['has paused the partition for 5 s', { member: { assigned: [{ topic: 'orders', partition: 0, sinceMs: nowMs - 5_000 }] } }],
    ['joined long ago, with an unknown assignment', { member: { assigned: null } }],
  ])('accepts a member that %s', async (_, observed) => {
    expect(await waitUntilAssigned(observe(observed))).toHaveLength(1)
  })

  const others = [
    { topic: 'orders', partition: 1, sinceMs: 0 },
    { topic: 'refunds', partition: 0, sinceMs: 0 },
  ]

  it.each<[string, Observed]>([
    ['has not fetched', {}],
    ['fetched before its assignment', { fetched: { requestedMs: assignedMs - 1 } }],
    ['fetched on a connection that has closed', { fetched: { isConnected: false } }],
    ['fetched another partition', { fetched: { partition: 1 } }],
    ['fetched another topic', { fetched: { topic: 'refunds' } }],
    ['is not the client that fetched', { fetched: { client: 'other' } }],
    ['has not been told its assignment', { member: { assigned: others }, fetched: {} }],
    ['has just joined, with an unknown assignment', { member: { assigned: null, firstMs: nowMs } }],
  ])('waits for a member that %s, because it could still skip records', async (_, observed) => {
    expect(await readTimeout(waitUntilAssigned(observe(observed)))).toContain('app has not started to fetch orders-0.')
  })

  it('does not accept the assignment of a member that has crashed', async () => {
    const cluster = observe({ member: { disconnectedMs: nowMs }, committed: 0 })
    expect(await readTimeout(waitUntilAssigned(cluster))).toContain('app has disconnected without leaving the group')
  })
})
