import { expect, it } from 'vitest'
import type { ClusterState } from '../../../../src-main/diagnosis/cluster/cluster-state.ts'
import { diagnoseCluster, diagnoseTopic, type TopicActivity } from '../../../../src-main/diagnosis/cluster/verdicts.ts'
import { cluster, found, group, local, listed, topic, withoutThree } from './situations.ts'

const use = (more: Partial<TopicActivity>): TopicActivity => ({
  topic: topic('orders'),
  consumers: [],
  isEmpty: false,
  mayBeLimited: false,
  ...more,
})
const inSync = 'All replicas of 1 partition are in sync.'

it.each<[string, Partial<TopicActivity>, Partial<ClusterState>, string | null]>([
  ['a fresh topic', { isEmpty: true, consumers: null }, {}, 'Nothing has been produced yet.'],
  ['a deleted topic', { isEmpty: true, topic: { ...topic('orders'), partitions: [] } }, {}, null],
  ['a paused sampler', { consumers: null }, {}, null],
  ['no readers', {}, {}, 'No group consumes this topic. A consumer without a group may still consume it.'],
  [
    'readers may be hidden',
    { mayBeLimited: true },
    {},
    'No group visible to this user consumes this topic. Listing a group requires the Describe permission on it.',
  ],
  ['a reader', { consumers: [group('a', 3, 200)] }, {}, `All good. 1 group consumes it, less than a minute behind. ${inSync}`],
  [
    'a reader that has left',
    { consumers: [group('a', 0, 0, { state: 'Empty' })] },
    {},
    `All good. 1 group has offsets here, but no members. ${inSync}`,
  ],
  ['a late reader', { consumers: [group('a', 3, 120_000)] }, {}, 'All replicas are in sync. a is 2 min behind.'],
  ['an unknown age', { consumers: [group('a', 3, null)] }, {}, 'All replicas are in sync. a has a lag of 3 records.'],
  [
    'a broker without its replicas is down',
    { topic: topic('orders', [{ replicas: [1], isr: [1] }]), isEmpty: true },
    { local: withoutThree },
    'Nothing has been produced yet.',
  ],
  [
    'a broker with its replicas is down',
    { consumers: [group('a', 3, 120_000)] },
    { local: withoutThree },
    'Broker 3 is down. Every partition still has a leader. 1 partition is missing a replica.',
  ],
  [
    'many partitions have no leader',
    {
      topic: topic(
        't',
        Array.from({ length: 6 }, () => ({ leaderId: -1 })),
      ),
    },
    {},
    '6 partitions have no leader. No client can produce to or consume from t-0, t-1, t-2 and 3 more.',
  ],
  [
    'no quorum',
    {},
    { local: local('running', 'stopped', 'stopped') },
    'No controller: 2 of 3 voters are down. No leader can change until one is back.',
  ],
])('says what is going on in a topic: %s', (_, more, facts, text) => {
  const { verdict } = diagnoseTopic(cluster(facts), use(more), listed(cluster(facts)))
  expect(verdict && `${verdict.main} ${verdict.rest}`.slice(0, text?.length)).toBe(text)
})

it('repeats the findings of the cluster about it and its groups, and no others', () => {
  const orders = topic('orders', [{ isr: [1] }], 2)
  const facts = cluster({ topics: [orders] })
  const others = {
    groups: ['billing', 'search'].map(name => found('late-poll', 'problem', { kind: 'group', group: name })),
    clients: [],
  }
  const { findings } = diagnoseTopic(facts, use({ topic: orders, consumers: [group('billing', 1, 1)] }), listed(facts, others))
  expect(findings.map(({ id }) => id)).toEqual(['too-few-in-sync', 'late-poll'])
  expect(findings).toEqual(diagnoseCluster(facts, listed(facts, others)).findings.slice(0, 2))
})

it('shows the eviction of its group instead of the stall, although the eviction names no topic', () => {
  const groups = [{ ...found('member-stuck', 'risk', { kind: 'group', group: 'billing' }), groups: ['billing'] }]
  const clients = [{ ...found('late-poll', 'problem', { kind: 'clients', keys: [] }), groups: ['billing'] }]
  const listIds = (name: string) =>
    diagnoseTopic(cluster({}), use({ consumers: [group(name, 1, 1)] }), listed(cluster({}), { groups, clients })).findings.map(
      it => it.id,
    )
  expect([listIds('billing'), listIds('audit')]).toEqual([['late-poll'], []])
})
