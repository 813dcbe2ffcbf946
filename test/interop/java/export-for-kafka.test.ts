import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startBroker } from '../../../broker-core/broker/cluster/broker.ts'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { nodeProperties } from '../../../src-main/local-cluster/cluster-shape.ts'
import { savedSnapshots } from '../../../src-main/local-cluster/snapshots/saved-snapshots.ts'
import { Admin, Consumer, Producer, propertiesFromFile, ShareConsumer } from '../../../src-main/library/client/index.ts'
import { runBuilt, readComposeServices, retireSchemaId } from '../../helpers/clusters/exported-cluster.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { recordingFolder } from '../../helpers/data/recorded-directories.ts'
import { startServe } from '../../helpers/app/serve-process.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { composeUp } from './fake-compose.ts'
import { kafkaToolsMissing, runTool } from '../../helpers/clients/kafka-jars.mjs'

const missing = kafkaToolsMissing()
if (missing !== undefined) process.stdout.write(`export-for-kafka: ${missing}; no export is started\n`)

const patiently = { timeout: 90_000, interval: 500 }
/** Errors that Kafka logs about data or settings. Timeouts on a busy machine do not count. */
const complaint =
  /corrupt|ConfigException|fatal fault| ERROR .*\((\w*Log\w*|\w*Publisher|\w*Config\w*|MetadataLoader|\w*FaultHandler)\)$/im

/** Each function takes the file with the properties of a client. */
const settingsOf = (file: string) => ({ ...propertiesFromFile(file), logger: null })

async function command(file: string, line: string): Promise<string> {
  const [name = '', ...args] = line.split(' ')
  const bootstrap = propertiesFromFile(file)['bootstrap.servers']
  const result = await runBuilt('kafka-commands', name, '--bootstrap-server', bootstrap, '--command-config', file, ...args)
  expect(result.status, `${line}: ${result.stderr}`).toBe(0)
  return result.stdout
}

/** Writes 502 records that count, and one that is aborted. */
async function write(file: string): Promise<void> {
  for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
    const producer = new Producer({ ...settingsOf(file), 'compression.type': codec })
    const record = (n: number) => ({ topic: 'orders', key: `${n}`, value: codec.repeat(n % 9), headers: { codec } })
    await Promise.all(Array.from({ length: 100 }, (_, n) => producer.send(record(n))))
    await producer.close()
  }
  const producer = new Producer({ ...settingsOf(file), 'transactional.id': 'writer' })
  await producer.initTransactions()
  for (const fate of ['commitTransaction', 'abortTransaction', 'commitTransaction'] as const) {
    producer.beginTransaction()
    await producer.send({ topic: 'orders', partition: 0, value: fate })
    await producer[fate]()
  }
  await producer.close()
}

async function read(file: string, topic: string, partitions = 1): Promise<string[]> {
  const consumer = new Consumer({ ...settingsOf(file), 'isolation.level': 'read_committed', 'auto.offset.reset': 'earliest' })
  const lines: string[] = []
  for (let partition = 0; partition < partitions; partition++) {
    consumer.assign([{ topic, partition }])
    const [end] = await consumer.endOffsets([{ topic, partition }])
    while ((consumer.position({ topic, partition }) ?? 0) < (end?.offset ?? 0))
      for (const { headers, key, offset, timestamp, value } of await consumer.poll(200))
        lines.push([partition, offset, timestamp, key, value, ...headers.flatMap(it => [it.key, it.value])].map(String).join(' '))
  }
  await consumer.close()
  return lines
}

/** Accepts the records below this offset, and returns the first that it gets. */
async function work(file: string, belowOffset: number): Promise<number | undefined> {
  const worker = new ShareConsumer({ ...settingsOf(file), 'group.id': 'packers' })
  worker.subscribe('jobs')
  let first: number | undefined
  for await (const { offset } of worker) {
    first ??= offset
    if (offset >= belowOffset) break
  }
  await worker.close()
  return first
}

async function fill(file: string): Promise<void> {
  const admin = new Admin(settingsOf(file))
  const compacted = { 'cleanup.policy': 'compact', 'segment.bytes': '1048576', 'min.cleanable.dirty.ratio': '0.01' }
  await admin.createTopics([
    { name: 'orders', numPartitions: 4, configs: { 'retention.ms': '86400001' } },
    { name: 'prices', numPartitions: 1, configs: compacted },
    { name: 'jobs', numPartitions: 1 },
  ])
  await admin.incrementalAlterConfigs({ type: 'group', name: 'packers' }, { 'share.auto.offset.reset': 'earliest' })
  await admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 1, offset: 47 }])
  await admin.close()
  await command(file, 'configs --alter --entity-type brokers --entity-default --add-config message.max.bytes=2000000')
  await command(file, 'configs --alter --entity-type clients --entity-name slow --add-config producer_byte_rate=1024')
  await write(file)
  const producer = new Producer(settingsOf(file))
  for (let n = 0; n < 10; n++) await producer.send({ topic: 'jobs', value: `job ${n}` })
  // The last one fills a segment alone, so nothing is left to compact.
  for (const [n, bytes] of [10, 10, 10, 10, 10, 600_000, 600_000].entries())
    await producer.send({ topic: 'prices', key: bytes > 10 ? `large ${n}` : 'apple', value: `${n}`.repeat(bytes) })
  await producer.close()
  await expect.poll(async () => (await read(file, 'prices')).length, patiently).toBe(3)
  await work(file, 6)
  await expect.poll(async () => (await read(file, 'orders', 4)).length, patiently).toBe(502)
}

const sortedLines = (text: string): string[] => text.split('\n').sort()

/** All that clients can see of what `fill` wrote. */
async function see(file: string) {
  const admin = new Admin(settingsOf(file))
  try {
    return {
      orders: await read(file, 'orders', 4),
      prices: (await read(file, 'prices')).map(line => `${line.slice(0, 50)} ${line.length}`),
      committed: await admin.listConsumerGroupOffsets('billing'),
      shared: (await admin.listShareGroupOffsets('packers')).map(it => it.startOffset),
      settings: await Promise.all(
        ['topics --entity-name orders', 'brokers --entity-default', 'clients', 'groups --entity-name packers'].map(async entity =>
          sortedLines(await command(file, `configs --describe --entity-type ${entity}`)).map(it => it.replace(/ synonyms.*/, '')),
        ),
      ),
    }
  } finally {
    await admin.close()
  }
}

/** ACLs and users. Kafka lists the mechanisms of a user in any order. */
async function access(file: string): Promise<string[]> {
  const lines = sortedLines(
    `${await command(file, 'acls --list')}${await command(file, 'configs --describe --entity-type users')}`,
  )
  return lines.map(line => line.split(/,? /).sort().join(' '))
}

async function serve(dataFolder: string, ...args: string[]) {
  const quick = ['offsets.topic.num.partitions=3', 'transaction.state.log.num.partitions=3', 'log.cleaner.backoff.ms=100']
  const overrides = [...quick, 'share.coordinator.state.topic.num.partitions=3'].flatMap(it => ['--override', it])
  const cluster = await startServe({ dataFolder, port: await freePortRun(8), args: ['--no-ui', ...overrides, ...args] })
  onTestFinished(async () => void (await cluster.stop()))
  return cluster
}

function plainClient(bootstrap: string): string {
  const file = join(scratchFolder(), 'client.properties')
  writeFileSync(file, `bootstrap.servers=${bootstrap}\n`)
  return file
}

async function exported(data: string, ...args: string[]): Promise<string> {
  const folder = join(scratchFolder(), 'export')
  const { status, stderr } = await runBuilt('export', '--for', 'kafka', folder, '--data', data, ...args)
  expect(status, stderr).toBe(0)
  return folder
}

async function expectSameAndWritable(file: string, before: Awaited<ReturnType<typeof see>>): Promise<void> {
  expect(before.orders).toHaveLength(502)
  expect(before).toMatchObject({ committed: [{ offset: 47 }], shared: [6] })
  await expect.poll(() => see(file), patiently).toEqual(before)
  expect(await work(file, 9)).toBe(6)
  await write(file)
  await expect.poll(async () => (await read(file, 'orders', 4)).length, patiently).toBe(1_004)
}

describe.runIf(missing === undefined)('Apache Kafka on an export', { timeout: 600_000 }, () => {
  it('serves a stopped broker at its old port, from a folder that was moved, without what it would refuse', async () => {
    const data = scratchFolder()
    const ours = await serve(data, '--brokers', '1')
    const client = plainClient(ours.bootstrap)
    await fill(client)
    await command(client, `configs --alter --entity-type brokers --entity-name 1 --add-config cordoned.log.dirs=${data}/broker-1`)
    const before = await see(client)
    await ours.stop()
    const folder = join(scratchFolder(), 'moved')
    renameSync(await exported(data, '--override', 'num.partitions=7', '--override', 'log.segment.bytes=1000'), folder)

    const log = await composeUp(folder)
    await expectSameAndWritable(client, before)
    await command(client, 'topics --create --topic later')
    await expect.poll(() => command(client, 'topics --describe --topic later'), patiently).toContain('PartitionCount: 7')
    expect(complaint.exec(log())).toBeNull()
  })

  it.each([true, false])('serves the retired schema ids (the cluster has _schemas: %s)', async hasTopic => {
    const data = scratchFolder()
    const ours = await serve(data, '--brokers', '2', '--registry-port', '0', '--topic', 'orders')
    const registry = /registry=(\S+)/.exec(ours.readyLine)?.[1]
    const post = { method: 'POST', body: JSON.stringify({ schema: '"string"' }), headers: { 'content-type': 'application/json' } }
    if (hasTopic) expect((await fetch(`${registry}/subjects/live/versions`, post)).ok).toBe(true)
    await ours.stop()
    retireSchemaId(data, 7)

    const log = await composeUp(await exported(data))
    const client = plainClient(ours.bootstrap)
    await expect.poll(async () => (await read(client, '_schemas')).at(-1), patiently).toContain('Retired7')
    const producer = new Producer(settingsOf(client))
    await producer.send({ topic: '_schemas', key: 'later', value: '{}' }).finally(() => producer.close())
    await expect.poll(() => command(client, 'topics --describe --under-replicated-partitions'), patiently).toBe('')
    expect(complaint.exec(log())).toBeNull()
  })

  it('serves three brokers that were exported while they ran, in the middle of a transaction', async () => {
    const data = scratchFolder()
    const ours = await serve(data, '--brokers', '3')
    const client = plainClient(ours.bootstrap)
    await fill(client)
    const before = await see(client)
    const producer = new Producer({ ...settingsOf(client), 'transactional.id': 'writer' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: 'orders', partition: 0, value: 'open at the export, and aborted by the next writer' })
    const folder = await exported(data)
    await producer.commitTransaction()
    await producer.close()
    await expect.poll(async () => (await read(client, 'orders', 4)).length, patiently).toBe(503)
    expect(savedSnapshots(data)).toEqual([])
    await ours.stop()

    const log = await composeUp(folder)
    await expectSameAndWritable(client, before)
    await expect.poll(() => command(client, 'topics --describe --under-replicated-partitions'), patiently).toBe('')
    expect(complaint.exec(log())).toBeNull()
  })

  it('serves three voters and an added broker that were secured, with their users and ACLs', async () => {
    const data = scratchFolder()
    await (await serve(data, '--brokers', '3')).stop()
    const ours = await serve(data, '--brokers', '4', '--secure')
    const source = join(data, 'security', 'clients', 'admin.java.properties')
    await fill(source)
    await command(source, 'configs --alter --entity-type users --entity-name ada --add-config SCRAM-SHA-256=[password=secret]')
    await command(source, 'acls --add --allow-principal User:ada --operation Read --topic jobs')
    const [before, accessBefore] = [await see(source), await access(source)]
    await ours.stop()
    const port = await freePortRun(4)
    const folder = await exported(data, '--port', String(port))

    const log = await composeUp(folder)
    const [admin = '', app = ''] = ['admin.java.properties', 'java.properties'].map(name => join(folder, 'clients', name))
    await expectSameAndWritable(admin, before)
    expect(await access(admin)).toEqual(accessBefore)
    const listed = await runTool('topics', '--bootstrap-server', `127.0.0.1:${port}`, '--command-config', app, '--list')
    expect(listed.text).toContain('orders')
    const ada = join(folder, 'ada.properties')
    const login =
      'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ada" password="secret";'
    writeFileSync(ada, `${readFileSync(app, 'utf8')}sasl.mechanism=SCRAM-SHA-256\n${login}\n`)
    expect(await read(ada, 'jobs')).toHaveLength(10)
    await expect(read(ada, 'orders')).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
    await expect.poll(() => command(admin, 'topics --describe --under-replicated-partitions'), patiently).toBe('')
    expect(complaint.exec(log())).toBeNull()
  })

  it('serves three brokers of release 0.1.0, which this release has never started', async () => {
    const unpacked = scratchFolder()
    execFileSync('tar', ['-xzf', join(recordingFolder, 'release-0.1.0.tar.gz'), '-C', unpacked])
    await expectWritable(join(unpacked, 'three'), 3, 3)
  })

  it('serves a cluster with static voters', async () => {
    const data = scratchFolder()
    const port = await freePortRun(2)
    const file = { clusterId: 'AAAAAAAAAAAAAAAAAAAA7w', ports: [port], controllerPorts: [port + 1], added: [] }
    writeFileSync(join(data, 'cluster.json'), JSON.stringify({ ...file, version: 1, brokers: 1 }))
    mkdirSync(join(data, 'broker-1'))
    const properties = nodeProperties({ ...file, host: '127.0.0.1', dataDirectory: data, overrides: {} }, 1)
    const broker = await startBroker(
      brokerConfig(properties, () => undefined),
      steadyEnv(),
    )
    await broker.ready
    await broker.stop()
    const folder = await expectWritable(data, 1, 0)
    expect(readFileSync(join(folder, 'kafka-1', 'server.properties'), 'utf8')).toContain('controller.quorum.voters=1@kafka-1:')
  })
})

async function expectWritable(data: string, brokers: number, oldOrders: number): Promise<string> {
  const port = await freePortRun(brokers)
  // Recorded data is older than the default retention, which Kafka first applies 30 seconds after it starts.
  const folder = await exported(data, '--port', String(port), '--override', 'log.retention.ms=-1')
  expect(Object.keys(readComposeServices(folder))).toHaveLength(brokers)
  const log = await composeUp(folder)
  const client = plainClient(`127.0.0.1:${port}`)
  await command(client, `topics --create --topic orders --partitions 4 --replication-factor ${brokers} --if-not-exists`)
  await write(client)
  await expect.poll(async () => (await read(client, 'orders', 4)).length, patiently).toBe(oldOrders + 502)
  expect(complaint.exec(log())).toBeNull()
  return folder
}
