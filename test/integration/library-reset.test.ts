import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { addAcls, anyResource, listAcls, removeAcls } from '../../broker-core/client/admin/acls.ts'
import { describeScramUsers, setScramPassword } from '../../broker-core/client/admin/scram-users.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { Admin, Consumer, Producer, propertiesFromFile } from '../../src-main/library/client/index.ts'
import type { Cluster, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { listQuotas, setQuota } from '../../src-main/admin/access/access-control.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }

let cluster: Cluster
let admin: Admin
const servers = () => ({ 'bootstrap.servers': cluster.bootstrap, logger: null })
const orders = { topic: 'orders', partition: 0 }

beforeAll(async () => {
  cluster = await library.startCluster({ topics: ['orders', 'shop-events'], security: true })
  admin = new Admin(servers())
})
beforeEach(() => cluster.reset())
afterAll(async () => {
  await admin?.close()
  await cluster?.stop()
})

/** Returns the offset. */
async function send(value: string, topic = 'orders'): Promise<number> {
  await using producer = new Producer({ ...servers(), 'linger.ms': 0 })
  return (await producer.send({ topic, partition: 0, value })).offset
}

/** A member of the group `shop` that begins at the end of `orders`, as clients do by default. Resolves when it is reading. */
async function application(topic = 'orders') {
  const consumer = new Consumer({ ...servers(), 'group.id': 'shop', 'fetch.max.wait.ms': 20 })
  const seen: string[] = []
  const hasFetched = new Promise(resolve => consumer.observe(event => event.type === 'fetched' && resolve(event)))
  consumer.subscribe(topic)
  const loop = (async () => {
    for await (const { value } of consumer) seen.push(String(value))
  })()
  onTestFinished(() => consumer.close().then(() => loop))
  await hasFetched
  return { consumer, seen }
}

it('lagging consumers get the first record of the next test, also after a broker restart', async () => {
  const { consumer, seen } = await application()
  const theirs = new Kafka({ brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING }).consumer({
    groupId: 'other',
    maxWaitTimeInMs: 20,
  })
  onTestFinished(() => theirs.disconnect())
  await theirs.subscribe({ topic: 'orders' })
  const theirSeen: string[] = []
  let goOn = () => {}
  const busy = new Promise<void>(resolve => (goOn = resolve))
  const hasFetched = new Promise(resolve => theirs.on('consumer.fetch', resolve))
  await theirs.run({
    async eachMessage({ message }) {
      theirSeen.push(String(message.value))
      await busy
    },
  })
  await hasFetched
  await send('slow')
  await expect.poll(() => [seen, theirSeen]).toEqual([['slow'], ['slow']])
  consumer.pause([orders])
  consumer.seek(orders, 1)
  await send('last of test 1')

  await cluster.reset()
  await send('first of test 2')
  goOn()
  await expect.poll(() => theirSeen.at(-1)).toBe('first of test 2')
  // After the restart it might fail to leave its group, and later resets would then keep the topic's offsets.
  await theirs.disconnect()
  await cluster.restartBroker(1)
  consumer.resume([orders])
  await expect.poll(() => seen).toEqual(['slow', 'first of test 2'])
})

it('records that a test deletes itself are out of range, as in Kafka', async () => {
  await application()
  await send('of test 1')
  await cluster.reset()
  await admin.deleteRecords([{ ...orders, offset: (await send('of test 2')) + 1 }])
  await using reader = new Consumer({ ...servers(), 'auto.offset.reset': 'none' })
  reader.assign([orders])
  reader.seek(orders, 0)
  await expect(reader.poll(60_000)).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' })
})

it('removes added partitions under a running consumer, and restarts topics without consumers at offset 0', async () => {
  const { seen } = await application()
  await Promise.all([send('of test 1'), send('of test 1', 'shop-events'), admin.createPartitions('orders', 4)])
  await expect.poll(() => seen).toEqual(['of test 1'])

  await cluster.reset()

  expect((await admin.describeTopics(['orders']))[0]?.partitions).toHaveLength(1)
  expect(await admin.listConsumerGroupOffsets('shop')).toEqual([{ ...orders, offset: 1 }])
  expect([await send('of test 2'), await send('of test 2', 'shop-events')]).toEqual([1, 0])
  await expect.poll(() => seen).toEqual(['of test 1', 'of test 2'])
})

it.each([
  ['an earlier test', 2, () => cluster.createTopics([{ name: 'refunds', partitions: 2 }])],
  ['the topics of an earlier reset', 1, () => cluster.reset({ topics: [{ name: 'refunds', partitions: 2 }] })],
])('restores the shape of a consumed topic that was created by %s', async (_, usualCount, create) => {
  await create()
  await application('refunds')
  const countPartitions = async () => (await admin.describeTopics(['refunds']))[0]?.partitions.length
  await cluster.reset({ topics: [{ name: 'refunds', partitions: 3 }] })
  expect(await countPartitions()).toBe(3)
  await cluster.reset({ topics: ['refunds'] })
  expect(await countPartitions()).toBe(usualCount)
  await admin.createPartitions('refunds', 4)
  await cluster.reset()
  expect(await countPartitions()).toBe(usualCount)
})

it('restartOffsets starts a topic at 0 although a consumer reads it', async () => {
  await application()
  await send('of test 1')
  await cluster.reset({ restartOffsets: true })
  expect(await send('of test 2')).toBe(0)
})

it('starts a stopped broker, and restores ACLs, users, passwords, quotas and settings', async () => {
  const client = createClient({ bootstrap: cluster.bootstrap, clientId: 'test' }, steadyEnv())
  onTestFinished(() => client.close())
  const resources = [
    { type: 'broker', name: '' },
    { type: 'broker', name: '1' },
    { type: 'group', name: 'shop' },
  ] as const
  const state = async () => ({
    acls: new Set((await listAcls(client, anyResource)).flatMap(it => it.acls)),
    users: (await describeScramUsers(client)).map(it => it.user).sort(),
    quotas: await listQuotas(client, {}),
    configs: await Promise.all(resources.map(resource => admin.describeConfigs(resource))),
  })
  const first = await state()
  const [acl = expect.fail('there is no ACL')] = first.acls
  const outcomes = await Promise.all([
    removeAcls(client, [acl]),
    addAcls(client, [{ ...acl, permission: 2 }]),
    ...['guest', 'app'].map(user => setScramPassword(client, { user, password: 'other', mechanism: 'SCRAM-SHA-512' })),
  ])
  expect(outcomes.flat().map(it => it.error)).toEqual(['NONE', 'NONE', 'NONE', 'NONE'])
  await setQuota(client, { entity: [{ type: 'user', name: null }], limits: { producer_byte_rate: 1 } }, {})
  await admin.incrementalAlterConfigs(resources[0], { 'min.insync.replicas': '2', 'log.retention.ms': '1' })
  await admin.incrementalAlterConfigs(resources[1], { 'message.max.bytes': '2000' })
  await admin.incrementalAlterConfigs(resources[2], { 'consumer.session.timeout.ms': '50000' })
  await cluster.stopBroker(1)

  await cluster.reset()

  expect(await state()).toEqual(first)
  for (const file of ['java.properties', 'librdkafka.properties']) {
    await using producer = new Producer(propertiesFromFile(join(cluster.secured?.clientFolder ?? '', file)))
    expect(await producer.send({ topic: 'orders', value: file })).toMatchObject(orders)
  }
})

it('also resets a cluster that was closed in its workbench', async () => {
  const bench = await connectWorkbench(cluster.workbenchUrl)
  onTestFinished(async () => {
    await bench.call('local.closePlain', { isClosed: false })
    bench.close()
  })
  await bench.call('local.closePlain', { isClosed: true })
  await bench.call('topics.create', { connection: 'local', topic: 'left-over', partitions: 1, replicationFactor: 1 })
  await cluster.reset()
  await bench.call('local.closePlain', { isClosed: false })
  await using lister = new Admin(servers())
  expect(JSON.stringify(await lister.listTopics())).not.toContain('left-over')
})

const guest = { user: 'guest', password: 'secret', mechanism: 'SCRAM-SHA-512' } as const

/** A cluster that was never reset, with a user, an ACL, a quota and a setting of its own. */
async function preparedCluster() {
  const fresh = await library.startCluster({ topics: ['orders'], security: true })
  const client = createClient({ bootstrap: fresh.bootstrap, clientId: 'test' }, steadyEnv())
  const ownAdmin = new Admin({ 'bootstrap.servers': fresh.bootstrap, logger: null })
  onTestFinished(() => Promise.all([client.close(), ownAdmin.close()]).then(() => fresh.stop()))
  const allBrokers = { type: 'broker', name: '' } as const
  const acls = async () => (await listAcls(client, anyResource)).flatMap(it => it.acls)
  const state = async () => ({
    acls: new Set(await acls()),
    users: (await describeScramUsers(client)).map(it => it.user).sort(),
    quotas: await listQuotas(client, {}),
    configs: await ownAdmin.describeConfigs(allBrokers),
  })
  const change = async (user: string, limit: number) => {
    await addAcls(
      client,
      (await acls()).map(acl => ({ ...acl, principal: `User:${user}` })),
    )
    await setScramPassword(client, { ...guest, user })
    await setQuota(client, { entity: [{ type: 'user', name: 'guest' }], limits: { producer_byte_rate: limit } }, {})
    await ownAdmin.incrementalAlterConfigs(allBrokers, { 'message.max.bytes': String(limit) })
    await expect.poll(async () => JSON.stringify((await state()).configs)).toContain(String(limit))
  }
  await change('guest', 20_001)
  return { fresh, state, change }
}

it('keeps for every test what a suite has set up before its first reset', async () => {
  const { fresh, state, change } = await preparedCluster()
  const prepared = await state()
  await fresh.reset()
  expect(await state()).toEqual(prepared)
  await change('visitor', 30_001)
  await fresh.reset()
  expect(await state()).toEqual(prepared)
})
