import { expect, it, onTestFinished } from 'vitest'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { expireSessions } from '../../src-main/chaos/scenarios/application/application-faults.ts'
import type { CallName, OutputOf } from '../../src-main/contract/contract.ts'
import type { Cluster, ClusterOptions } from '../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { createTopology, StreamsMember } from '../helpers/clients/streams-member.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'
import { applyChange } from '../helpers/app/apply-change.ts'
import { readGroupList } from '../helpers/app/watched-lists.ts'

const group = 'shop'
const connection = 'local'
const properties = { 'group.streams.min.heartbeat.interval.ms': 200, 'group.streams.heartbeat.interval.ms': 200 }

async function start(topics: NonNullable<ClusterOptions['topics']>) {
  const cluster = await startLibraryCluster({ topics, properties })
  const workbench = await connectWorkbench(cluster.workbenchUrl)
  onTestFinished(workbench.close)
  const call = <Name extends CallName>(name: Name, input: object = {}) =>
    workbench.call(name, { connection, ...input }) as Promise<OutputOf<Name>>
  return { cluster, workbench, call }
}

function connect(bootstrap: string, clientId: string) {
  const client = createClient({ bootstrap, clientId }, nodeEnv())
  onTestFinished(() => client.close())
  return client
}

/** Consumes and commits the partitions of its tasks until it is stopped, which it does without leaving. */
function runMember(bootstrap: string, name: string, topology = createTopology(group, ['orders'])) {
  const member = new StreamsMember(connect(bootstrap, name), group, name, topology)
  const { client } = member
  const ended = new AbortController()
  async function consume(): Promise<void> {
    await member.heartbeat()
    const committed = await committedOffsets(client, group)
    for (const at of member.partitions) {
      // A merged topic can have fewer partitions than there are tasks. Fetching a missing one becomes a finding after 5 s.
      if (at.partition >= (await client.topic(at.topic)).partitions.length) continue
      const offset = Math.max(0, committed.find(it => it.topic === at.topic && it.partition === at.partition)?.offset ?? 0)
      const options = { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 100_000 } as const
      const [fetched] = await fetchPartitions(client, 1, [{ ...at, offset, bytesMax: 100_000, leaderEpoch: -1 }], options)
      if (fetched?.error === 'NONE' && fetched.highWatermark > offset) await member.commit(at, fetched.highWatermark)
    }
  }
  const loop = (async () => {
    while (!ended.signal.aborted) {
      await consume().catch((error: unknown) => expect(error).toBeInstanceOf(KafkaClientError))
      await new Promise(resolve => setTimeout(resolve, 100))
    }
  })()
  async function stop(): Promise<void> {
    ended.abort()
    await loop
    await client.close()
  }
  onTestFinished(stop)
  return { member, stop }
}

async function feed(cluster: Cluster, value: string): Promise<void> {
  await cluster.produce('orders', [{ value, partition: 0 }])
  await cluster.waitForConsumed(group)
}

it('shows a streams group with its members, rebalances and deliveries, and injects errors into its heartbeats', async () => {
  const { cluster, workbench, call } = await start([{ name: 'orders', partitions: 2 }, 'refunds'])
  await readGroupList(workbench)
  const topology = createTopology(group, ['orders', 'refunds'])
  runMember(cluster.bootstrap, 'shop-1', topology)
  // Task 0_1 has no partition of refunds.
  const [first] = await cluster.waitForAssignment(group)
  expect(first?.partitions.map(it => `${it.topic}-${it.partition}`).sort()).toEqual([
    'orders-0',
    'orders-1',
    'refunds-0',
    'shop-counts-repartition-0',
    'shop-counts-repartition-1',
  ])
  await feed(cluster, 'first')
  const history = await call('records.explain', { topic: 'orders', record: { kind: 'offset', partition: 0, offset: 0 } })
  expect(history.groups).toMatchObject([{ events: [{ kind: 'delivered', memberId: 'shop-1' }, { kind: 'committed' }] }])

  runMember(cluster.bootstrap, 'shop-2', topology)
  await cluster.waitForAssignment(group, { members: 2 })
  await expect
    .poll(() => call('groups.detail', { group }))
    .toMatchObject({ summary: { type: 'streams', state: 'Stable' }, members: [{}, {}] })
  await expect
    .poll(async () => (await call('timeline.window', { fromMs: 0, toMs: Date.now() })).events.map(it => it.text).join('\n'))
    .toContain('Group shop rebalanced (1 → 2 members)')
  expect((await cluster.findings()).filter(it => it.level !== 'hint')).toEqual([])

  await cluster.faults.add({ group, api: 'StreamsGroupHeartbeat', error: 'FENCED_MEMBER_EPOCH', count: 1 })
  await expect.poll(() => cluster.faults.list()).toMatchObject([{ hits: 1 }])
  await feed(cluster, 'second')
})

it('keeps a running application through a reset and a restore, and removes one that has crashed', async () => {
  const { cluster, call } = await start(['orders'])
  const listTopics = async () => (await connect(cluster.bootstrap, 'test').refresh(null)).topics
  const running = runMember(cluster.bootstrap, 'shop-1')
  await cluster.waitForAssignment(group)
  await feed(cluster, 'first')
  const idsBefore = [...(await listTopics()).values()].map(it => it.topicId).sort()
  await cluster.reset()
  expect([...(await listTopics()).values()].map(it => it.topicId).sort()).toEqual(idsBefore)
  await cluster.snapshot('running')
  await feed(cluster, 'second')
  await cluster.restore('running')
  await feed(cluster, 'third')
  expect(await cluster.waitForRecords('orders', 1)).toMatchObject([{ offset: 1, value: 'third' }])

  // The restored coordinator has not seen the first member join.
  runMember(cluster.bootstrap, 'shop-2')
  await running.stop()
  await cluster.reset()
  await expect.poll(() => call('groups.detail', { group })).toMatchObject({ members: [{ clientId: 'shop-2' }] })
})

it('resets the offsets of a streams group once a scenario has expired its members, and puts them into a slice', async () => {
  const { cluster, workbench } = await start(['orders'])
  const running = runMember(cluster.bootstrap, 'shop-1')
  await feed(cluster, 'first')
  await feed(cluster, 'second')
  await running.stop()
  const moves = [{ topic: 'orders', partition: 0, from: 2, to: 1 }]
  await expect(applyChange(workbench, { kind: 'groups.applyReset', group, moves })).rejects.toThrow(/member/)
  const client = connect(cluster.bootstrap, 'test')
  await expireSessions(client)
  await applyChange(workbench, { kind: 'groups.applyReset', group, moves })
  const target = { kind: 'local', names: { orders: 'copy' } }
  workbench.follow('slices.take', { connection, topics: ['orders'], groups: null, target })
  await expect
    .poll(async () => (await committedOffsets(client, group)).map(it => `${it.topic} ${it.offset}`).sort())
    .toEqual(['copy 1', 'orders 1'])
})

it('says why a streams group cannot run, in a wait, on its page and behind the proxy', async () => {
  const { cluster, call } = await start([{ name: 'orders', partitions: 2 }])
  const remote = openWorkbenchOn(cluster.bootstrap)
  onTestFinished(() => remote.close())
  await remote.call('connections.update', { connection: remote.connection, readOnly: false })
  const proxy = await remote.call('proxy.start', { connection: remote.connection })
  runMember(proxy.bootstrap, 'shop-1', createTopology(group, ['orders', 'customers'], { isJoin: true }))
  await expect
    .poll(() => cluster.waitForAssignment(group, { timeoutMs: 0 }).catch(String))
    .toMatch(/It is not ready.*shop cannot run: a source topic is missing.*Missing source topics: customers/s)
  await expect
    .poll(async () => JSON.stringify(await remote.call('findings.all', { connection: remote.connection })))
    .toContain('missing-source-topic')
  await expect
    .poll(() => remote.call('findings.group', { connection: remote.connection, group }))
    .toMatchObject({ verdict: { main: expect.stringMatching(/not (been )?ready|cannot run/) } })
  await cluster.createTopics(['customers'])
  await expect
    .poll(async () => (await call('findings.group', { group }))?.findings)
    .toMatchObject([{ id: 'partition-counts-differ', evidence: expect.stringContaining('customers has 1, orders has 2') }])
})
