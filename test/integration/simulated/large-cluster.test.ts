import { describe, expect, it } from 'vitest'
import { describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import { deleteRecordsBefore } from '../../../broker-core/client/admin/delete-records.ts'
import { describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { alterGroupOffsets, committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { listTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { listGroups as listGroupsApi } from '../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import {
  batchOf,
  type BrokerRequester,
  createBrokerRequester,
  createTopic,
  describeTopic,
  fetchFrom,
  produceTo,
} from '../../helpers/clients/broker-requests.ts'
import { portsIn } from '../../helpers/waiting/caught-up.ts'
import { startConsuming } from '../../helpers/clients/consuming-program.ts'
import { range } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import { companyCluster } from '../../helpers/clusters/large-cluster/company-cluster.ts'
import type { Conditions } from '../../helpers/clusters/large-cluster/large-cluster.ts'
import { simulateLargeCluster, simulateLargeWorkbench } from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'
import { epochMs } from '../../helpers/simulation/sim-clock.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'
import { readGroupList } from '../../helpers/app/watched-lists.ts'

const orders = { topic: 'orders', partition: 0 }
const configs = { 'retention.ms': '86400000' }

/** Reads everything but the ids and addresses, which differ between clusters. */
async function observe(client: KafkaClient, talk: BrokerRequester, port: number) {
  const topic = await describeTopic(talk, port, 'orders')
  if (topic === undefined) return expect.unreachable('orders exists')
  const times = ['earliest', 'latest', { timestampMs: epochMs + 7 }, { timestampMs: epochMs + 100 }] as const
  const describeWithoutIds = async (name: string) => {
    const group = await describeGroup(client, name)
    return { ...group, members: group.members.map(member => ({ ...member, memberId: '', clientId: '', host: '' })) }
  }
  const fetchWithoutRecords = async (offset: number) => ({ ...(await fetchFrom(talk, port, topic, offset)), records: null })
  const missing = { ...metadata.request.zero, topics: [{ topicId: 'A'.repeat(22), name: 'none' }], allowAutoTopicCreation: false }
  return {
    partitions: topic.partitions,
    missingTopic: (await talk.call(port, metadata, missing)).topics,
    offsets: await Promise.all(times.map(at => listOffsets(client, [{ ...orders, at }]))),
    fetches: await Promise.all([2, 10, 11].map(fetchWithoutRecords)),
    groups: (await listGroups(client)).groups.toSorted((a, b) => a.groupId.localeCompare(b.groupId)),
    descriptions: await Promise.all(['abandoned', 'active'].map(describeWithoutIds)),
    committed: await committedOffsets(client, 'abandoned'),
    named: await committedOffsets(client, 'abandoned', { partitions: [orders, { ...orders, partition: 1 }] }),
    missingGroup: await committedOffsets(client, 'none'),
    configs: await describeConfigs(client, [{ type: 'topic', name: 'orders' }], { names: ['retention.ms', 'cleanup.policy'] }),
  }
}

it('the fake brokers respond as a real broker in the same state does', async () => {
  let expected: unknown
  await simulate({ brokers: 1 }, async ({ client, talk, port, eventually }) => {
    const topic = await createTopic(talk, port, { name: 'orders', replicationFactor: 1, configs })
    await produceTo(talk, port, topic, batchOf(range(10).map(String), {}, epochMs))
    await deleteRecordsBefore(client, [{ ...orders, beforeOffset: 3 }])
    const join = async (group: string) => {
      const consumer = startConsuming(client, { 'group.id': group, 'group.protocol': 'classic' }, ['orders'], {
        receive: () => undefined,
      })
      await eventually(() => consumer.status().state === 'stable' || undefined, `${group} is stable`)
      return consumer
    }
    await join('active')
    await (await join('abandoned')).leave()
    await alterGroupOffsets(client, 'abandoned', [{ ...orders, offset: 4 }])
    expected = await observe(client, talk, port)
  })
  const topic = {
    name: 'orders',
    partitions: 1,
    configs,
    start: () => 3,
    end: (_: number, atMs: number) => Math.min(10, atMs + 1),
  }
  const groups = [
    { name: 'abandoned', topics: ['orders'], behavior: 'abandoned' as const, committed: () => 4 },
    { name: 'active', topics: ['orders'] },
  ]
  await simulateLargeCluster({ brokers: 1, topics: [topic], groups }, async ({ cluster, client, env, sleep }) => {
    await sleep(1_000)
    expect(await observe(client, createBrokerRequester(env), portsIn(cluster.bootstrap)[0] ?? 0)).toEqual(expected)
  })
})

it('the company has the promised size', () => {
  const { topics, groups } = companyCluster()
  expect(new Set(topics.map(topic => topic.name)).size).toBe(10_000)
  expect(topics.reduce((sum, topic) => sum + topic.partitions, 0)).toBe(100_000)
  expect(new Set(groups.map(group => group.name)).size).toBe(15_000)
})

it('a workbench reports the lag and the loss of the model', () => {
  const topics = [{ name: 'orders', partitions: 4, start: () => 600 }]
  const groups = [{ name: 'billing', topics: ['orders'], behavior: 'lost-records' as const }]
  return simulateLargeWorkbench({ topics, groups }, async ({ cluster, workbench, waitFor }) => {
    expect(cluster.model.computeLag('billing')).toEqual({ lag: 1_600, lost: 2_000 })
    const expected = [{ lag: { kind: 'exact', records: 1_600 }, removed: 2_000 }]
    await waitFor(async () => expect((await readGroupList(workbench)).groups).toMatchObject(expected))
  })
})

describe('conditions', () => {
  const spec = companyCluster(0.01)

  it('connections share the link, and a small response overtakes large ones', () =>
    simulateLargeCluster({ ...spec, link: { roundTripMs: 50, megabitsPerSecond: 1 } }, async ({ cluster, env }) => {
      const talk = createBrokerRequester(env)
      const [first = 0, second = 0, third = 0] = portsIn(cluster.bootstrap)
      await Promise.all([first, second, third].map(port => talk.connection(port)))
      const startMs = env.clock.monotonicMs()
      const timeRequest = (port: number, topics: [] | null) =>
        talk.call(port, metadata, { ...metadata.request.zero, topics }).then(() => env.clock.monotonicMs() - startMs)
      const [largeMs, otherMs, smallMs] = await Promise.all([
        timeRequest(first, null),
        timeRequest(second, null),
        timeRequest(third, []),
      ])
      const expectedMs = 50 + cluster.traffic('Metadata').responseBytes / 125
      for (const durationMs of [largeMs, otherMs]) expect(durationMs / expectedMs).toBeCloseTo(1, 1)
      expect(smallMs).toBeLessThan(100)
    }))

  it.for<[string, Conditions, number, number]>([
    ['a slow broker delays each response', { slowBroker: { id: 1, delayMs: 300 } }, 600, 0],
    ['another slow broker does not', { slowBroker: { id: 2, delayMs: 300 } }, 0, 0],
    ['a quota delays the next response', { throttleMs: 400 }, 400, 400],
  ])('%s', ([, conditions, durationMs, throttleTimeMs]) =>
    simulateLargeCluster({ ...spec, ...conditions }, async ({ cluster, env }) => {
      const connection = await createBrokerRequester(env).connection(portsIn(cluster.bootstrap)[0] ?? 0)
      const startMs = env.clock.monotonicMs()
      await connection.call(listGroupsApi, 5, listGroupsApi.request.zero)
      expect(await connection.call(listGroupsApi, 5, listGroupsApi.request.zero)).toMatchObject({ throttleTimeMs })
      expect(env.clock.monotonicMs() - startMs).toBeCloseTo(durationMs, -1)
    }),
  )

  it('a user with few permissions sees only those topics and their offsets', () => {
    const topics = ['orders', 'secret'].map(name => ({ name, partitions: 1 }))
    const groups = [{ name: 'billing', topics: ['orders', 'secret'] }]
    return simulateLargeCluster({ topics, groups, permissions: { topics: ['orders'] } }, async ({ client }) => {
      expect((await listTopics(client)).map(topic => topic.name)).toEqual(['orders'])
      expect(await committedOffsets(client, 'billing')).toMatchObject([orders])
    })
  })
})
