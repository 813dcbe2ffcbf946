import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { Kafka, logLevel } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import type { ClusterOptions, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }

async function start(options: ClusterOptions = {}) {
  const cluster = await library.startCluster(options)
  onTestFinished(() => cluster.stop())
  const kafka = new Kafka({ clientId: 'test', brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  onTestFinished(() => admin.disconnect())
  return { cluster, kafka, admin }
}

const canConnect = (address: string): Promise<boolean> =>
  new Promise(resolve => {
    const [host, port] = address.split(':')
    const socket = connect({ host: host ?? '', port: Number(port) })
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
    socket.once('connect', () => socket.destroy())
  })

it('starts with the given topics and properties, and is empty again after a reset', async () => {
  const topics = [{ name: 'orders', partitions: 3, configs: { 'cleanup.policy': 'compact' } }, 'payments']
  const { cluster, kafka, admin } = await start({ topics, properties: { 'message.max.bytes': 2_000_000 } })
  const producer = kafka.producer()
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  await producer.send({ topic: 'orders', messages: [{ key: 'A-1', value: '1' }] })
  await admin.createTopics({ topics: [{ topic: 'left-behind' }] })
  await admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '0' }] })

  await cluster.reset()

  expect((await admin.listTopics()).sort()).toEqual(['orders', 'payments'])
  expect((await admin.fetchTopicOffsets('orders')).map(it => it.high)).toEqual(['0', '0', '0'])
  expect((await admin.listGroups()).groups).toEqual([])
})

it('leaves a running application working: after each reset, it writes and reads the records of the next test', async () => {
  const topics = [{ name: '_orders', partitions: 2, configs: { 'cleanup.policy': 'compact' } }]
  const { cluster, kafka, admin } = await start({ topics, properties: { 'auto.create.topics.enable': true } })
  const [consumer, producer] = [kafka.consumer({ groupId: 'shop', maxWaitTimeInMs: 100 }), kafka.producer(transactional)]
  await Promise.all([consumer.connect(), producer.connect()])
  onTestFinished(() => Promise.all([consumer.disconnect(), producer.disconnect()]).then(() => undefined))
  await consumer.subscribe({ topic: '_orders', fromBeginning: true })
  const read: string[] = []
  await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) })
  // Fewer records each time, so that an old position in an emptied topic would be past its end.
  for (const values of [['a', 'b', 'c'], ['d', 'e'], ['f']]) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: '_orders', messages: values.map(value => ({ key: value, value })) })
    await transaction.commit()
    await expect.poll(() => read.toSorted()).toEqual(values)
    await admin.createTopics({ topics: [{ topic: 'left-behind' }, { topic: '_schemas' }] })
    await cluster.reset()
    read.length = 0
  }
  expect((await admin.listTopics()).filter(name => ['left-behind', '_schemas'].includes(name))).toEqual([])
  expect((await admin.fetchTopicOffsets('_orders')).every(({ low, high }) => low === high)).toBe(true)
})

const transactional = { transactionalId: 'shop', idempotent: true, maxInFlightRequests: 1 }

it('a killed member does not block its group after a reset', async () => {
  const { cluster, kafka } = await start({ topics: ['orders'] })
  const member = spawn(process.execPath, ['-e', killedMember, cluster.bootstrap], {
    cwd: projectFolder,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void member.kill('SIGKILL'))
  await new Promise(resolve => member.stdout.once('data', resolve))
  member.kill('SIGKILL')
  await new Promise(resolve => member.once('exit', resolve))
  await cluster.reset()
  const next = kafka.consumer({ groupId: 'shop', maxWaitTimeInMs: 100 })
  onTestFinished(() => next.disconnect())
  await next.connect()
  await next.subscribe({ topic: 'orders', fromBeginning: true })
  const joined = new Promise(resolve => next.on('consumer.group_join', resolve))
  await next.run({ eachMessage: async () => undefined })
  await joined
})

/** Its session would outlast this test. */
const killedMember = `
  const { Kafka, logLevel } = require('kafkajs')
  const consumer = new Kafka({ brokers: [process.argv[1]], logLevel: logLevel.NOTHING }).consumer({ groupId: 'shop', sessionTimeout: 300_000 })
  consumer.on('consumer.group_join', () => console.log('joined'))
  consumer.connect().then(() => consumer.subscribe({ topic: 'orders' })).then(() => consumer.run({ eachMessage: async () => {} }))`

it('a test that fails before it stops its cluster does not keep node:test waiting', async () => {
  const script = `
    import { test } from 'node:test'
    import { startCluster } from ${JSON.stringify(pathToFileURL(join(projectFolder, 'out', 'main', 'library.js')).href)}
    test('fails', async () => { await (await startCluster()).reset(); throw new Error('planned') })`
  const run = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void run.kill())
  let output = ''
  run.stdout.on('data', text => (output += String(text)))
  await new Promise(resolve => run.once('close', resolve))
  expect(output).toContain('planned')
})

it('starts a schema registry on request, whose schemas survive a reset', async () => {
  const { cluster } = await start({ schemaRegistry: true })
  const ask = async (path: string, init?: RequestInit) => await (await fetch(`${cluster.schemaRegistryUrl}${path}`, init)).json()
  const headers = { 'content-type': 'application/json' }
  const { id } = await ask('/subjects/orders-value/versions', { method: 'POST', headers, body: '{"schema":"\\"string\\""}' })
  await cluster.reset()
  expect(await ask(`/schemas/ids/${id}`)).toMatchObject({ schema: '"string"' })
})

it('stops, kills and restarts single brokers', async () => {
  const { cluster } = await start({ brokers: 3 })
  const second = cluster.bootstrap.split(',')[1] as string
  for (const end of [cluster.stopBroker, cluster.killBroker]) {
    await end(2)
    expect(await canConnect(second)).toBe(false)
    await cluster.restartBroker(2)
    expect(await canConnect(second)).toBe(true)
  }
  await expect(cluster.stopBroker(4)).rejects.toThrow(/4/)
})

it('says what is wrong with an option', async () => {
  await expect(library.startCluster({ properties: { 'num.partitions': 'many' } })).rejects.toThrow(/num\.partitions/)
  await expect(library.startCluster({ topics: ['a b'] })).rejects.toThrow('could not create topic a b')
})

it('warns of an option that it does not know, and starts', async () => {
  const warned = once(process, 'warning')
  await start({ brokers: 1, onDone: () => undefined } as ClusterOptions)
  expect(String(await warned)).toContain('startCluster ignores "onDone"')
})

it('serve --ephemeral ends with its parent process, and leaves no files', async () => {
  const entry = join(projectFolder, 'out', 'main', 'serve.js')
  const script = `
    const child = require('node:child_process').spawn(process.execPath, process.argv.slice(1), { stdio: ['pipe', 'inherit', 'inherit'] })
    child.on('exit', () => process.exit())`
  const parent = spawn(process.execPath, ['-e', script, entry, '--ephemeral', '--ready-json', '--brokers', '1', '--no-ui'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void parent.kill())
  const line = await new Promise<string>(resolve => createInterface({ input: parent.stdout }).once('line', resolve))
  const ready = JSON.parse(line) as { bootstrap: string; pid: number; dataDirectory: string }
  expect(await canConnect(ready.bootstrap)).toBe(true)
  expect(existsSync(ready.dataDirectory)).toBe(true)

  parent.kill('SIGKILL')

  await expect.poll(() => canConnect(ready.bootstrap)).toBe(false)
  await expect.poll(() => existsSync(ready.dataDirectory)).toBe(false)
})

it('security: opens a listener with TLS and SASL beside the plaintext one', async () => {
  const { cluster, admin } = await start({ topics: ['orders'], security: { names: ['kafka.test'] } })
  const { administrator, application, bootstrap, ca } = cluster.secured ?? expect.fail('there is no secured listener')
  const signedIn = (user: typeof application) =>
    new Kafka({
      brokers: bootstrap.split(','),
      ssl: { ca },
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
      // By itself, kafkajs would give its only try one second to connect.
      connectionTimeout: 30_000,
      authenticationTimeout: 30_000,
      sasl: { mechanism: 'scram-sha-256', ...user },
    })
  const producer = signedIn(application).producer()
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  await producer.send({ topic: 'orders', messages: [{ value: '1' }] })
  expect(await admin.fetchTopicOffsets('orders')).toMatchObject([{ high: '1' }])
  await expect(
    signedIn({ ...administrator, password: 'wrong' })
      .admin()
      .connect(),
  ).rejects.toThrow(/authentication/i)
  await expect(start({ security: { names: ['not a name'] } })).rejects.toThrow(/security.names must be host names/)
})
