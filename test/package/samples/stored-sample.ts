// A small data directory. The same functions freeze a release and check today's build.
import { createRequire } from 'node:module'
import type * as kafkajs from 'kafkajs'
import { connectWorkbench, type WorkbenchCalls } from '../../helpers/app/workbench-call.ts'
import { runCommand, type Installation, type Served } from '../../helpers/releases/programs.ts'
import type { Frozen } from '../../helpers/releases/frozen.ts'

const { CompressionTypes, ConfigResourceTypes, Kafka, logLevel, Partitioners } = createRequire(import.meta.url)(
  'kafkajs',
) as typeof kafkajs

const topic = 'orders'
const snapshotName = 'seeded'
const kafkaAt = ({ bootstrap }: Served['ready']) =>
  new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, connectionTimeout: 30_000, retry: { retries: 12 } })

export async function writeSample(ready: Served['ready']): Promise<void> {
  await writeRecords(kafkaAt(ready))
  const workbench = await connectWorkbench(ready.workbench)
  await writeSettings(workbench).finally(() => workbench.close())
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'total', type: 'double' }] })
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) }
  await fetch(`${ready.registry}/subjects/orders-value/versions`, request)
}

async function writeRecords(kafka: kafkajs.Kafka): Promise<void> {
  const admin = kafka.admin()
  await admin.createTopics({ topics: [{ topic, configEntries: [{ name: 'retention.ms', value: '-1' }] }] })
  const producer = kafka.producer({
    transactionalId: 'shop',
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  })
  await producer.connect()
  for (const [end, compression] of [
    ['commit', CompressionTypes.None],
    ['abort', CompressionTypes.None],
    ['commit', CompressionTypes.GZIP],
  ] as const) {
    const transaction = await producer.transaction()
    const messages = [
      { key: end, value: 'zwei Äpfel', headers: { trace: '1' } },
      { key: 'deleted', value: null },
    ]
    await transaction.send({ topic, compression, messages })
    await transaction[end]()
  }
  await admin.setOffsets({ groupId: 'billing', topic, partitions: [{ partition: 0, offset: '1' }] })
  await Promise.all([producer.disconnect(), admin.disconnect()])
}

async function writeSettings({ call }: WorkbenchCalls): Promise<void> {
  await call('settings.write', { theme: 'dark', density: 'comfortable', timeZone: 'Europe/Berlin', window: { sample: 'kept' } })
  await call('local.setProperties', { set: { 'num.partitions': '2' } })
  const security = { protocol: 'sasl-tls', mechanism: 'SCRAM-SHA-512', username: 'shop' }
  await call('connections.add', { name: 'staging', bootstrap: ['127.0.0.1:1'], colour: 'red', security })
  const route = {
    mappings: ['broker-1:9092=127.0.0.1:2'],
    tunnel: { kind: 'socks', host: '127.0.0.1', port: 1, username: 'shop' },
  }
  await call('connections.add', { name: 'production', bootstrap: ['127.0.0.1:2'], security, route })
}

/** Saves a snapshot of the sample, and then changes the cluster, so that a restore has records, offsets and settings to undo. */
export async function saveSnapshot(installation: Installation, data: string, ready: Served['ready']): Promise<void> {
  await runCommand(installation, ['snapshots', 'save', snapshotName, '--data', data])
  const kafka = kafkaAt(ready)
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  await producer.send({ topic, messages: [{ key: 'later', value: 'not in the snapshot' }] })
  const admin = kafka.admin()
  await admin.setOffsets({ groupId: 'billing', topic, partitions: [{ partition: 0, offset: '6' }] })
  const configEntries = [
    { name: 'retention.ms', value: '-1' },
    { name: 'max.message.bytes', value: '2000000' },
  ]
  await admin.alterConfigs({ validateOnly: false, resources: [{ type: ConfigResourceTypes.TOPIC, name: topic, configEntries }] })
  await Promise.all([producer.disconnect(), admin.disconnect()])
}

/** Restores the snapshot of `saveSnapshot`, and reads the sample. */
export async function readSnapshot(installation: Installation, data: string, ready: Served['ready']): Promise<Frozen['stored']> {
  await runCommand(installation, ['snapshots', 'restore', snapshotName, '--data', data])
  return await readSample(ready)
}

/** Everything in the sample, and the names of the properties of brokers and topics. */
export async function readSample(ready: Served['ready']): Promise<Frozen['stored']> {
  const workbench = await connectWorkbench(ready.workbench)
  const admin = kafkaAt(ready).admin()
  try {
    const connections = (await workbench.first('connections.watch')) as readonly { kind: string }[]
    return {
      clusterId: (await admin.describeCluster()).clusterId,
      ...(await readOrders(ready)),
      brokerProperties: await propertiesOf(admin, ConfigResourceTypes.BROKER, '1'),
      settings: await workbench.call('settings.read'),
      connections: connections.filter(({ kind }) => kind === 'foreign'),
    }
  } finally {
    workbench.close()
    await admin.disconnect()
  }
}

/** The part of the sample that a bundle carries too: the topic with its records, settings and schema. */
export async function readOrders(ready: Served['ready']): Promise<Frozen['stored']> {
  const kafka = kafkaAt(ready)
  const admin = kafka.admin()
  try {
    const schema = ready.registry && (await fetch(`${ready.registry}/subjects/orders-value/versions/1`))
    // The manual names the change of GUIDs.
    const { guid: _, ...registered } = schema ? ((await schema.json()) as { guid?: string }) : {}
    return {
      offsets: await admin.fetchTopicOffsets(topic),
      records: await readRecords(kafka),
      topicProperties: await propertiesOf(admin, ConfigResourceTypes.TOPIC, topic),
      schema: registered,
    }
  } finally {
    await admin.disconnect()
  }
}

const chosenProperties = new Set(['retention.ms', 'num.partitions'])

/** Only the values that the sample sets: others depend on ports and folders. */
async function propertiesOf(admin: kafkajs.Admin, type: kafkajs.ConfigResourceTypes, name: string): Promise<object> {
  const { resources } = await admin.describeConfigs({ includeSynonyms: false, resources: [{ type, name }] })
  const entries = resources[0]?.configEntries ?? []
  return Object.fromEntries(entries.map(it => [it.configName, chosenProperties.has(it.configName) ? it.configValue : true]))
}

/** The committed records from the committed offset of the group `billing`, which is not changed. */
async function readRecords(kafka: kafkajs.Kafka): Promise<readonly object[]> {
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  await consumer.subscribe({ topic, fromBeginning: true })
  const records: object[] = []
  await new Promise<void>((resolve, reject) => {
    const eachMessage = async ({ message: { offset, key, value, headers, timestamp } }: kafkajs.EachMessagePayload) => {
      records.push({ offset, timestamp, key: String(key), value: String(value), trace: String(headers?.['trace']) })
      if (offset === lastOffset) resolve()
    }
    consumer.on('consumer.crash', ({ payload }) => reject(payload.error))
    consumer.run({ autoCommit: false, eachMessage }).catch(reject)
  }).finally(() => consumer.disconnect())
  return records
}

/** Each transaction has two records and a marker. */
const lastOffset = '7'
