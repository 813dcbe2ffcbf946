import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import {
  Admin,
  Consumer,
  type ConsumerEvent,
  type ConsumerProperties,
  type ConsumerRecord,
  deserializers,
  Producer,
  serializers,
} from '../../broker-core/client/node/index.ts'
import { KafkaConsumer } from '../../broker-core/client/consumer/consumer.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'

/** Set to test against another cluster, for example a new Apache Kafka, to compare the behaviour. */
const foreign = process.env.KAFKA_BOOTSTRAP
let cluster: InProcessCluster | undefined
let servers: { readonly 'bootstrap.servers': string }
let admin: Admin
let producer: Producer

beforeAll(async () => {
  const quick = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  if (foreign === undefined) cluster = await startCluster({ brokers: 1, properties: quick })
  servers = { 'bootstrap.servers': foreign ?? `127.0.0.1:${cluster?.bootstrap[0]?.port}` }
  admin = new Admin(servers)
  producer = new Producer({ ...servers, 'linger.ms': 0 })
})

afterAll(async () => {
  await producer?.close()
  await admin?.close()
  await cluster?.close()
})

/** Creates a topic with the values 0, 1, 2, …, distributed over its partitions in turn. */
async function filled(topic: string, numPartitions: number, count: number): Promise<string> {
  await admin.createTopics([{ name: topic, numPartitions }])
  const sent = Array.from({ length: count }, (_, i) =>
    producer.send({ topic, partition: i % numPartitions, value: String(i), timestamp: 1_000 + i }),
  )
  await Promise.all(sent)
  return topic
}

function consumer(groupId: string, properties: Partial<ConsumerProperties<string, string>> = {}): Consumer<string, string> {
  const made = new Consumer<string, string>({
    ...servers,
    'group.id': groupId,
    'auto.offset.reset': 'earliest',
    'heartbeat.interval.ms': 50,
    'fetch.max.wait.ms': 50,
    'key.deserializer': deserializers.string,
    'value.deserializer': deserializers.string,
    ...properties,
  })
  onTestFinished(() => made.close())
  return made
}

async function read(from: Consumer<string, string>, count: number): Promise<string[]> {
  const values: string[] = []
  while (values.length < count) values.push(...(await from.poll()).map(it => it.value ?? ''))
  return values
}

/** Polls until the condition is met, because a rebalance only continues during polls. */
async function pollUntil(
  consumers: readonly Consumer<string, string>[],
  isSo: () => boolean,
): Promise<readonly ConsumerRecord<string, string>[]> {
  const records: ConsumerRecord<string, string>[] = []
  while (!isSo()) for (const some of await Promise.all(consumers.map(it => it.poll(20)))) records.push(...some)
  return records
}

const inOrder = (values: readonly string[]): readonly string[] => [...values].sort((a, b) => Number(a) - Number(b))
const numbers = (from: number, to: number): readonly string[] => Array.from({ length: to - from }, (_, i) => String(from + i))

describe('brokerbench/client', () => {
  it.each(['classic', 'consumer'] as const)('a %s group continues where a loop has ended', async protocol => {
    const topic = await filled(`loop-${protocol}`, 1, 10)
    const first = consumer(topic, { 'group.protocol': protocol })
    first.subscribe(topic)
    const values: string[] = []
    for await (const { value } of first) if (values.push(value ?? '') === 4) break
    for await (const { value } of first) if (values.push(value ?? '') === 6) break
    await first.close()
    expect(values).toEqual(numbers(0, 6))
    expect(await admin.listConsumerGroupOffsets(topic)).toEqual([{ topic, partition: 0, offset: 6 }])
    const second = consumer(topic, { 'group.protocol': protocol })
    second.subscribe(topic)
    expect(await read(second, 4)).toEqual(numbers(6, 10))
  })

  it.each(['range', 'roundrobin', 'sticky', 'cooperative-sticky'] as const)(
    '%s: a second member takes over half of the partitions, and every record is read once',
    async strategy => {
      const topic = await filled(`share-${strategy}`, 4, 40)
      const members = [1, 2].map(() => consumer(topic, { 'partition.assignment.strategy': strategy }))
      const [first, second] = members as [Consumer<string, string>, Consumer<string, string>]
      const events: ConsumerEvent[] = []
      first.observe(event => events.push(event))
      first.subscribe(topic)
      const before = await read(first, 40)
      second.subscribe(topic)
      await pollUntil(members, () => members.every(it => it.assignment().length === 2))
      const revoked = events.flatMap(event => (event.type === 'partitionsRevoked' ? event.partitions : []))
      expect(revoked).toHaveLength(strategy === 'cooperative-sticky' ? 2 : 4)
      await Promise.all(numbers(40, 80).map((value, i) => producer.send({ topic, partition: i % 4, value })))
      const after: string[] = []
      while (after.length < 40) for (const it of members) after.push(...(await it.poll(20)).map(record => record.value ?? ''))
      expect(inOrder([...before, ...after])).toEqual(numbers(0, 80))
    },
  )

  it('subscribes by pattern to topics that are created later', async () => {
    await filled('pattern-a', 1, 1)
    const member = consumer('pattern', { 'metadata.max.age.ms': 100 })
    member.subscribe(/^pattern-/)
    expect(await read(member, 1)).toEqual(['0'])
    await filled('pattern-b', 1, 1)
    expect(await read(member, 1)).toEqual(['0'])
    expect(member.subscription()).toEqual(['pattern-a', 'pattern-b'])
  })

  it('seeks by offset and time, pauses partitions, and returns at most max.poll.records', async () => {
    const topic = await filled('places', 2, 20)
    const reader = consumer('places', { 'max.poll.records': 3 })
    const [even, odd] = [{ topic, partition: 0 } as const, { topic, partition: 1 } as const]
    reader.assign([even, odd])
    reader.pause([odd])
    expect(await read(reader, 3)).toEqual(['0', '2', '4'])
    reader.seek(even, 9)
    expect(await read(reader, 1)).toEqual(['18'])
    const found = await reader.offsetsForTimes([even, odd], 1_015)
    expect(found.map(it => it.offset)).toEqual([8, 7])
    reader.resume([odd])
    reader.seek(odd, found[1]?.offset ?? -1)
    expect(await read(reader, 3)).toEqual(['15', '17', '19'])
  })

  it('leaves the group without a poll for max.poll.interval.ms, and joins it again', async () => {
    const topic = await filled('absent', 1, 1)
    const intervalMs = 299_999
    // The test decides when that time has passed.
    let isOver: () => void = () => {}
    const env = nodeEnv()
    const after = (delayMs: number, callback: () => void) => {
      if (delayMs !== intervalMs) return env.timers.after(delayMs, callback)
      isOver = callback
      return () => (isOver = () => {})
    }
    const properties = { ...servers, 'group.id': topic, 'auto.offset.reset': 'earliest', 'max.poll.interval.ms': intervalMs }
    const member = new KafkaConsumer(properties, { ...env, timers: { ...env.timers, after } })
    onTestFinished(() => member.close())
    const lost: number[] = []
    member.subscribe(topic, { onPartitionsLost: partitions => void lost.push(partitions.length) })
    const next = async () => {
      for (;;) for (const { offset } of await member.poll()) return offset
    }
    expect(await next()).toBe(0)
    isOver()
    await expect.poll(async () => (await admin.describeConsumerGroup(topic)).members).toEqual([])
    // As with Java's client, a late commit fails, and only the next poll reports the lost partitions.
    await expect(member.commitSync()).rejects.toMatchObject({ code: 'UNKNOWN_MEMBER_ID' })
    expect(lost).toEqual([])
    expect(await next()).toBe(0)
    expect(lost).toEqual([1])
  })

  it('copies in transactions, and read_committed consumers see only committed records', async () => {
    const topic = await filled('source', 1, 3)
    await admin.createTopics([{ name: 'copies' }])
    const copier = new Producer({ ...servers, 'transactional.id': 'copier' })
    onTestFinished(() => copier.close())
    const source = consumer('copying', { 'enable.auto.commit': false })
    source.subscribe(topic)
    await copier.initTransactions()
    const values = await read(source, 3)
    // After an abort, waiting records are not sent, whether the topic is known or not.
    for (const text of ['topic unknown', 'topic known']) {
      copier.beginTransaction()
      const dropped = expect(copier.send({ topic: 'copies', value: text })).rejects.toMatchObject({ code: 'CANCELLED' })
      await copier.abortTransaction()
      await dropped
      await copier.partitionsFor('copies')
    }
    for (const end of ['abort', 'commit'] as const) {
      copier.beginTransaction()
      const sent = values.map(value => copier.send({ topic: 'copies', value: `${end} ${value}` }))
      await copier.sendOffsetsToTransaction([{ topic, partition: 0, offset: 3 }], source.groupMetadata())
      await Promise.all(sent)
      if (end === 'commit') await copier.commitTransaction()
      else await copier.abortTransaction()
      expect(await source.committed([{ topic, partition: 0 }])).toEqual([end === 'commit' ? 3 : undefined])
    }
    const reader = consumer('committed', { 'isolation.level': 'read_committed' })
    reader.subscribe('copies')
    expect(await read(reader, 3)).toEqual(['commit 0', 'commit 1', 'commit 2'])
  })

  it('reports a record that cannot be deserialized, and continues after it', async () => {
    await admin.createTopics([{ name: 'mixed' }])
    const writer = new Producer({ ...servers, 'value.serializer': serializers.json })
    onTestFinished(() => writer.close())
    await writer.send({ topic: 'mixed', value: { id: 1 } })
    await producer.send({ topic: 'mixed', value: 'no JSON' })
    await writer.send({ topic: 'mixed', value: { id: 3 } })
    const reader = new Consumer({ ...servers, 'auto.offset.reset': 'earliest', 'value.deserializer': deserializers.json })
    onTestFinished(() => reader.close())
    reader.assign([{ topic: 'mixed', partition: 0 }])
    const next = async () => {
      for (;;) {
        const records = await reader.poll()
        if (records.length > 0) return records.map(it => it.value)
      }
    }
    expect(await next()).toEqual([{ id: 1 }])
    await expect(next()).rejects.toThrow('To go on behind it, seek to 2.')
    reader.seek({ topic: 'mixed', partition: 0 }, 2)
    expect(await next()).toEqual([{ id: 3 }])
  })
})
