import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Admin, Producer } from '../../../broker-core/client/node/index.ts'
import type { startCluster } from '../../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { librdkafkaMember } from './python.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }

it('librdkafka and kafkajs consume the first record after each reset: with lag, added partitions and a killed broker', async () => {
  const cluster = await library.startCluster({ brokers: 3, topics: ['orders'] })
  onTestFinished(() => cluster.stop())
  const servers = { 'bootstrap.servers': cluster.bootstrap }
  const [admin, producer] = [new Admin({ ...servers, logger: null }), new Producer({ ...servers, logger: null })]
  onTestFinished(() => Promise.all([admin.close(), producer.close()]).then(() => undefined))
  const send = (value: string) => producer.send({ topic: 'orders', partition: 0, value })

  const member = librdkafkaMember('c', 'orders', { ...servers, 'auto.offset.reset': 'latest', 'session.timeout.ms': 120_000 })
  onTestFinished(() => member.kill())
  const consumer = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING }).consumer({
    groupId: 'js',
    maxWaitTimeInMs: 100,
  })
  onTestFinished(() => consumer.disconnect())
  const read: string[] = []
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) })
  await expect.poll(() => send('warm-up').then(() => member.read.length > 0 && read.length > 0), { interval: 200 }).toBe(true)

  async function nextTest(first: string, goOn = () => {}): Promise<void> {
    await cluster.reset()
    const partitions = (await admin.describeTopics(['orders'])).flatMap(topic => topic.partitions)
    expect(partitions.map(({ isr, leader, replicas }) => [isr.length, leader === replicas[0]])).toEqual([[3, true]])
    await send(first)
    goOn()
    await expect.poll(() => [member.read.at(-1), read.at(-1)]).toEqual([first, first])
  }

  // The first record completes the waiting fetches, so that the second one is never fetched.
  member.signal('SIGSTOP')
  consumer.pause([{ topic: 'orders' }])
  for (const value of ['fetched', 'not fetched']) await send(value)
  await nextTest('after being behind', () => {
    member.signal('SIGCONT')
    consumer.resume([{ topic: 'orders' }])
  })
  expect((await cluster.findings()).map(({ id }) => id)).not.toContain('position-lost')

  await admin.createPartitions('orders', 4)
  await nextTest('after added partitions')

  await cluster.killBroker((await producer.partitionsFor('orders'))[0]?.leader ?? 1)
  await nextTest('after a killed leader')

  await Promise.all([cluster.killBroker(1), cluster.killBroker(2)])
  await nextTest('after a lost quorum')
})

it('librdkafka keeps its membership when its coordinator returns to a broker, and follows a topic recreated after elections', async () => {
  const cluster = await library.startCluster({ brokers: 3, topics: ['orders'] })
  onTestFinished(() => cluster.stop())
  const servers = { 'bootstrap.servers': cluster.bootstrap }
  await using admin = new Admin({ ...servers, logger: null })
  await using producer = new Producer({ ...servers, logger: null })
  const send = (value: string) => producer.send({ topic: 'orders', partition: 0, value })
  const readCommitted = async () => (await admin.listConsumerGroupOffsets('c'))[0]?.offset
  const findPreferredLeader = async (topic: string) => (await admin.describeTopics([topic]))[0]?.partitions[0]?.replicas[0] ?? -1

  // The first request for offsets creates their topic. The member then joins at the second replica.
  await readCommitted()
  const coordinator = await vi.waitUntil(
    () =>
      findPreferredLeader('__consumer_offsets').then(
        id => id > 0 && id,
        () => false as const,
      ),
    60_000,
  )
  await cluster.killBroker(coordinator)
  const member = librdkafkaMember('c', 'orders', { ...servers, 'auto.offset.reset': 'latest', 'session.timeout.ms': 120_000 })
  onTestFinished(() => member.kill())
  await expect.poll(() => send('warm-up').then(() => member.read.length), { interval: 200 }).toBeGreaterThan(0)

  // The commit proves that the member has moved to the first replica, and so has closed its connection to the second.
  await cluster.reset()
  const { offset } = await send('at the first replica')
  await expect.poll(readCommitted).toBe(offset + 1)
  member.signal('SIGSTOP')
  await cluster.killBroker(coordinator)
  await cluster.reset()
  expect(await readCommitted()).toBe(offset + 1)
  member.signal('SIGCONT')

  await cluster.killBroker(await findPreferredLeader('orders'))
  await send('in a later epoch')
  await expect.poll(() => member.read.at(-1)).toBe('in a later epoch')
  await cluster.reset({ topics: [{ name: 'orders', replicationFactor: 2 }] })
  await send('in the new topic')
  await expect.poll(() => member.read.at(-1)).toBe('in the new topic')
})
