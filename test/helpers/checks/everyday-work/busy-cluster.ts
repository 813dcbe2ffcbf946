import { setTimeout as pause } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { type Kafka, Partitioners } from 'kafkajs'
import { commitOffsets, createTestKafka, createTopics } from '../../clients/kafkajs-client.ts'

/** Makes retention and compaction run all the time. */
export const busyOverrides = [
  'log.initial.task.delay.ms=0',
  'log.retention.check.interval.ms=100',
  'log.cleaner.backoff.ms=100',
  'group.initial.rebalance.delay.ms=0',
  'offsets.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
]

const rolling = { 'segment.ms': '200' }
const topics = {
  orders: {},
  totals: {},
  events: {},
  imported: {},
  clicks: { ...rolling, 'retention.ms': '2000' },
  prices: { ...rolling, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' },
}
const partitionCount = 3
const times = <Item>(count: number, create: (index: number) => Item) => Array.from({ length: count }, (_, index) => create(index))

/**
 * Fills a cluster, and keeps it busy until the returned function is called:
 * - `orders` has 60 records, whose keys a Java and a librdkafka producer have partitioned. The group `billing` has consumed some.
 * - `totals` has 5 visible records, an open transaction, and committed records behind it, as between a job's checkpoints.
 * - `events` has 10 records of two types, in Avro if there is a registry.
 * - `clicks` is expiring, and `prices` is being compacted to 5 keys.
 */
export async function startBusyWork(bootstrap: string, registryUrl: string | undefined): Promise<() => Promise<void>> {
  const kafka = createTestKafka(bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(
    admin,
    Object.entries(topics).map(([topic, configs]) => ({
      topic,
      numPartitions: partitionCount,
      replicationFactor: 1,
      configEntries: Object.entries(configs).map(([name, value]) => ({ name, value })),
    })),
  )
  const orders = times(60, index => ({
    key: `C-${index}`,
    value: JSON.stringify({ id: `ORD-${index}`, city: index % 2 === 0 ? 'Lyon' : 'Lagos', total: index }),
    ...(index % 2 === 1 && { partition: crc32(`C-${index}`) % partitionCount }),
  }))
  await producer.send({ topic: 'orders', messages: orders })
  await producer.send({ topic: 'events', messages: await createEvents(registryUrl) })
  await commitOffsets(kafka, 'billing', 'orders', [{ partition: 0, offset: '2' }])

  const [first, second] = await Promise.all([startSubtask(kafka, 'job-0'), startSubtask(kafka, 'job-1')])
  await (await first.write()).commit()
  const open = await first.write()
  await (await second.write()).commit()

  const sendTraffic = async () => {
    await producer.send({ topic: 'clicks', messages: times(6, index => ({ key: `V-${index}`, value: '{"page":"/"}' })) })
    await producer.send({
      topic: 'prices',
      messages: times(5, index => ({ key: `P-${index}`, value: `{"cents":${Date.now()}}` })),
    })
  }
  const stop = new AbortController()
  await sendTraffic()
  const traffic = (async () => {
    while (!stop.signal.aborted) await Promise.all([sendTraffic(), pause(100)])
  })()
  return async () => {
    stop.abort()
    await traffic
    await open.commit()
    await Promise.all([admin, producer, first.producer, second.producer].map(client => client.disconnect()))
  }
}

async function startSubtask(kafka: Kafka, transactionalId: string) {
  const settings = { transactionalId, idempotent: true, maxInFlightRequests: 1, transactionTimeout: 900_000 }
  const producer = kafka.producer({ ...settings, createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  async function write() {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'totals', messages: times(5, () => ({ partition: 0, value: '{"status":"NEW"}' })) })
    return transaction
  }
  return { producer, write }
}

async function createEvents(registryUrl: string | undefined) {
  const types = [
    { name: 'Placed', field: 'total' },
    { name: 'Shipped', field: 'parcels' },
  ]
  const values = await Promise.all(
    types.map(async ({ name, field }) => {
      if (registryUrl === undefined) return Buffer.from(`{"${field}":1}`)
      const schema = JSON.stringify({ type: 'record', name, namespace: 'shop', fields: [{ name: field, type: 'long' }] })
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) }
      const { id } = (await (await fetch(`${registryUrl}/subjects/events-shop.${name}/versions`, request)).json()) as {
        id: number
      }
      return Buffer.from([0, 0, 0, 0, id, 2])
    }),
  )
  return times(10, index => ({ key: `E-${index}`, value: values[index % 2] as Buffer }))
}
