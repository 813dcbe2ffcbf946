import { type ConsumerConfig, type Kafka, Partitioners, type Producer } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { createWithKafkajs } from '../helpers/clients/kafkajs-topic.ts'

describe('kafkajs on three brokers', () => {
  let cluster: InProcessCluster
  let brokers: string[]
  let kafka: Kafka
  beforeAll(async () => {
    cluster = await startCluster({
      properties: { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' },
    })
    brokers = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`)
    kafka = createTestKafka(brokers.join())
  })
  afterAll(() => cluster.close())

  const producerOf = async (transactionalId: string): Promise<Producer> => {
    const createPartitioner = Partitioners.DefaultPartitioner
    const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1, createPartitioner })
    await producer.connect()
    return producer
  }
  const createTopic = (topic: string) => createWithKafkajs(brokers.join(), { topic, numPartitions: 3, replicationFactor: 3 })

  async function produce(topic: string, values: readonly string[]): Promise<void> {
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
    await producer.connect()
    await producer.send({ topic, acks: -1, messages: values.map((value, index) => ({ value, partition: index % 3 })) })
    await producer.disconnect()
  }

  it('a consumer group reads what was produced, and resumes at its committed offsets', async () => {
    await createTopic('orders')
    await produce('orders', ['a', 'b', 'c'])
    expect(await read(kafka, { groupId: 'billing' }, 'orders', 3)).toEqual(['a', 'b', 'c'])
    await produce('orders', ['d', 'e', 'f'])
    expect(await read(kafka, { groupId: 'billing' }, 'orders', 3)).toEqual(['d', 'e', 'f'])
  })

  it('TXN-10, TXN-33: committed records are read, aborted ones are not, and offsets are part of their transaction', async () => {
    await createTopic('ledger')
    const producer = await producerOf('ledger-writer')
    for (let i = 0; i < 12; i++) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'ledger', messages: [{ value: `${i}`, partition: i % 3 }] })
      const topics = [{ topic: 'ledger', partitions: [{ partition: 0, offset: String(i) }] }]
      await transaction.sendOffsets({ consumerGroupId: 'ledger-readers', topics })
      if (i % 4 === 3) await transaction.abort()
      else await transaction.commit()
    }
    await producer.disconnect()
    expect(await read(kafka, { groupId: 'committed' }, 'ledger', 9)).toEqual(
      ['0', '1', '2', '4', '5', '6', '8', '9', '10'].toSorted(),
    )
    const all = { groupId: 'everything', readUncommitted: true }
    expect((await read(kafka, all, 'ledger', 12)).length).toBe(12)
    const admin = kafka.admin()
    await admin.connect()
    const [offsets] = await admin.fetchOffsets({ groupId: 'ledger-readers', topics: ['ledger'] })
    expect(offsets?.partitions.find(({ partition }) => partition === 0)?.offset).toBe('10')
    await admin.disconnect()
  })

  it('TXN-05: a second producer with the same id fences the first, whose open transaction is aborted', async () => {
    await createTopic('fenced')
    const zombie = await producerOf('one-at-a-time')
    const lost = await zombie.transaction()
    await lost.send({ topic: 'fenced', messages: [{ value: 'lost', partition: 0 }] })
    const successor = await producerOf('one-at-a-time')
    const kept = await successor.transaction()
    await kept.send({ topic: 'fenced', messages: [{ value: 'kept', partition: 0 }] })
    await kept.commit()
    await expect(lost.commit()).rejects.toThrow('old epoch')
    expect(await read(kafka, { groupId: 'survivors' }, 'fenced', 1)).toEqual(['kept'])
    await zombie.disconnect()
    await successor.disconnect()
  })

  it('acknowledged records and committed offsets survive a crash of all brokers', async () => {
    await createTopic('durable')
    await produce('durable', ['a', 'b', 'c'])
    await read(kafka, { groupId: 'shipping' }, 'durable', 3)
    await produce('durable', ['d', 'e', 'f'])

    const nodeIds = [1, 2, 3]
    await Promise.all(nodeIds.map(nodeId => cluster.kill(nodeId)))
    await Promise.all(nodeIds.map(async nodeId => await (await cluster.start(nodeId)).ready))
    await cluster.caughtUp()

    expect(await read(kafka, { groupId: 'shipping' }, 'durable', 3)).toEqual(['d', 'e', 'f'])
    expect(await read(kafka, { groupId: 'audit' }, 'durable', 6)).toEqual(['a', 'b', 'c', 'd', 'e', 'f'])
  })
})

async function read(kafka: Kafka, config: ConsumerConfig, topic: string, count: number): Promise<string[]> {
  // A consumer disconnects only after its last fetch, which waits five seconds by default.
  const consumer = kafka.consumer({ ...config, maxWaitTimeInMs: 100 })
  const seen: string[] = []
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) })
  await expect.poll(() => seen.length).toBeGreaterThanOrEqual(count)
  await consumer.disconnect()
  return seen.toSorted()
}
