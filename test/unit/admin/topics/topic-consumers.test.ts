import { expect, it } from 'vitest'
import type { GroupLag } from '../../../../src-main/sampling/groups/group-lag.ts'
import { type PartitionLag, PartitionLags } from '../../../../src-main/sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../../../src-main/sampling/polling/probe.ts'
import { leastLoadedFirst, newTopicLayout } from '../../../../src-main/admin/topics/change-topics.ts'
import { commitsOfRecord, listTopicConsumers, selectActiveGroups } from '../../../../src-main/admin/topics/topic-consumers.ts'
import { TopicLagIndex } from '../../../../src-main/admin/topics/topic-lag-index.ts'
import { knownRecords } from '../../../../src-main/contract/lag.ts'

const group = (name: string): SampledGroup => ({
  group: name,
  state: 'Stable',
  type: 'classic',
  protocolType: 'consumer',
  coordinatorId: 1,
  topics: [],
  committed: [],
  error: null,
})
const lag = (topic: string, partition: number, count: number | null): PartitionLag => ({
  topic,
  partition,
  offset: 10,
  isBehind: (count ?? 0) > 0,
  metadata: null,
  endOffset: count === null ? null : 10 + count,
  lag: count,
  lagMs: count === null ? null : count * 1_000,
  recordsPastEnd: 0,
  removed: 0,
})
const partitionsByGroup = new Map([
  ['slow', [lag('orders', 0, 5), lag('orders', 1, 7), lag('other', 0, 1)]],
  ['fast', [lag('orders', 0, 0)]],
  ['unknown', [lag('orders', 0, null)]],
  ['idle', []],
])
const toGroupLag = (lags: readonly PartitionLag[]) =>
  ({
    lags: new PartitionLags(lags, lags),
    topics: [...new Set(lags.map(it => it.topic))],
    uncommitted: [],
  }) as unknown as GroupLag
const noPause = () => Promise.resolve()
const sample = {
  groups: [...partitionsByGroup.keys()].map(group),
  lagTracker: (name: string) => ({ now: toGroupLag(partitionsByGroup.get(name) ?? []) }),
}

it('a topic lists the groups that consume it, highest lag first', async () => {
  expect(
    (await listTopicConsumers('orders', sample, noPause)).map(it => [it.group, knownRecords(it.lag), it.worstLag, it.lagMs]),
  ).toEqual([
    ['slow', 12, 7, 7_000],
    ['fast', 0, 0, 0],
    ['unknown', null, null, null],
  ])
  expect(await listTopicConsumers('nobody', sample, noPause)).toEqual([])
})

it('the list shows the number of groups and the highest lag for every consumed topic', async () => {
  const { changed } = await new TopicLagIndex().update(sample, noPause)
  expect(changed).toMatchObject([
    {
      topic: 'orders',
      groupCount: 3,
      readers: [
        { group: 'slow', total: { records: 12 }, lagMs: 7_000 },
        { group: 'fast', total: { records: 0 }, lagMs: 0 },
        { group: 'unknown', total: { kind: 'unknown' }, lagMs: null },
      ],
    },
    { topic: 'other', groupCount: 1, readers: [{ group: 'slow', total: { records: 1 }, lagMs: 1_000 }] },
  ])
})

it('the replicas of a new topic are spread evenly over racks, on the emptiest brokers first', () => {
  const brokers = [1, 2, 3].map(brokerId => ({ brokerId, rack: brokerId === 3 ? 'b' : 'a' }))
  const full = [{ partitions: [{ replicas: [1, 2] }, { replicas: [1, 3] }] }] as unknown as Parameters<typeof leastLoadedFirst>[1]
  expect(leastLoadedFirst(brokers, full).map(it => it.brokerId)).toEqual([2, 3, 1])
  const layout = newTopicLayout(
    6,
    2,
    brokers.map(it => ({ ...it, rack: null })),
  )
  const count = (pick: (replicas: readonly number[]) => readonly number[]) =>
    [1, 2, 3].map(id => layout.flatMap(pick).filter(it => it === id).length)
  expect(count(replicas => replicas)).toEqual([4, 4, 4])
  expect(count(replicas => replicas.slice(0, 1))).toEqual([2, 2, 2])
  for (const replicas of newTopicLayout(4, 2, brokers)) expect(new Set(replicas).size).toBe(2)
})

it('a record is committed by the groups whose offset is past it, but not past the end', () => {
  const offsets: Readonly<Record<string, Partial<PartitionLag>>> = {
    past: { offset: 8 },
    'stands-at-it': { offset: 7 },
    'past-the-end': { offset: 900 },
    elsewhere: { offset: 8, partition: 1 },
  }
  const lagTracker = (name: string) => ({
    now: toGroupLag([{ ...lag('orders', 0, 0), endOffset: 100, ...offsets[name] }]),
  })
  const groups = Object.keys(offsets).map(group)
  expect(commitsOfRecord({ topic: 'orders', partition: 0, offset: 7 }, { groups, lagTracker })).toEqual({
    committedBy: ['past'],
    notCommittedBy: ['stands-at-it'],
  })
})

it('counts a group as active only if its state shows that it has members', () => {
  const groups = ['Stable', 'PreparingRebalance', 'Empty', 'Dead', ''].map(state => ({ ...group(state), state }))
  expect(selectActiveGroups({ ...sample, groups }).groups.map(it => it.state)).toEqual(['Stable', 'PreparingRebalance'])
})
