import { connect, type Socket } from 'node:net'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { Consumer, ShareConsumer } from '../../src-main/library/client/index.ts'
import type { Cluster } from '../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { serveEphemeral } from '../helpers/app/http-api.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'

// The decisions of the waits are tested in test/unit/library. These tests cover what they read from a real cluster.

const now = { timeoutMs: 0 }
const timeout = (message: RegExp) => ({ code: 'TIMEOUT', message: expect.stringMatching(message) })
const kafkaOf = ({ bootstrap }: Cluster) =>
  new Kafka({ clientId: 'shop', brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })

/** Repeats a wait until it times out with this message. On a busy machine, one attempt may only report that the cluster did not respond. */
const expectTimeout = (wait: () => Promise<unknown>, message: RegExp) =>
  expect.poll(() => wait().catch((error: unknown) => error)).toMatchObject(timeout(message))

/** Polls until the test ends. */
function keepPolling(consumer: { poll(timeoutMs: number): Promise<unknown>; close(): Promise<void> }): void {
  const ended = new AbortController()
  const loop = (async () => {
    while (!ended.signal.aborted) await consumer.poll(50)
  })()
  onTestFinished(async () => {
    ended.abort()
    await loop
    await consumer.close()
  })
}

it('counts neither markers nor aborted records, and waits for an open transaction', async () => {
  const cluster = await startLibraryCluster({ topics: ['orders'] })
  const producer = kafkaOf(cluster).producer({ transactionalId: 'shop', createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  const begin = async (value: string) => {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ value }] })
    return transaction
  }
  const valuesOf = async (...args: Parameters<Cluster['waitForRecords']>) =>
    (await cluster.waitForRecords(...args)).map(it => it.value)
  const consumer = new Consumer({ 'bootstrap.servers': cluster.bootstrap, 'group.id': 'billing', 'enable.auto.commit': false })
  onTestFinished(() => consumer.close())
  const commit = (offset: number) => consumer.commitSync([{ topic: 'orders', partition: 0, offset }])

  await (await begin('committed')).commit()
  await (await begin('aborted')).abort()
  await commit(1)
  await cluster.waitForConsumed('billing')

  const open = await begin('open')
  expect(await valuesOf('orders', 3, { isolation: 'read_uncommitted' })).toEqual(['committed', 'aborted', 'open'])
  const waiting = valuesOf('orders', 2)
  await open.commit()
  expect(await waiting).toEqual(['committed', 'open'])
})

it('a wait outlasts the restart of a broker, but not a reset, a restore or the cluster', async () => {
  const cluster = await startLibraryCluster({ topics: ['orders'] })
  const waitForOrder = () => cluster.waitForRecords('orders', 1, { timeoutMs: 100_000 }).catch((error: unknown) => error)
  await cluster.snapshot('empty')
  const waiting = waitForOrder()
  await cluster.stopBroker(1)
  await expect(cluster.waitForRecords('orders', 1, now)).rejects.toMatchObject(timeout(/Broker 1 is not running/))
  await cluster.restartBroker(1)
  await cluster.produce('orders', [{ value: 'first', headers: { trace: 'x', hop: ['a', 'b'] } }])
  const headers = [
    { key: 'trace', value: 'x' },
    { key: 'hop', value: 'a' },
    { key: 'hop', value: 'b' },
  ]
  expect(await waiting).toMatchObject([{ value: 'first', headers }])

  const endings = { reset: () => cluster.reset(), restored: () => cluster.restore('empty'), stopped: () => cluster.stop() }
  for (const [event, end] of Object.entries(endings)) {
    const pending = cluster.waitForRecords('orders', 5).catch((error: unknown) => error)
    await end()
    expect(await pending).toMatchObject({ code: 'CANCELLED', message: `the cluster was ${event} during the wait` })
  }
})

it.each(['classic', 'consumer', 'share'] as const)(
  'a %s group misses no record after its assignment, also after a reset',
  async protocol => {
    const properties = { 'group.consumer.heartbeat.interval.ms': 500, 'group.consumer.min.heartbeat.interval.ms': 500 }
    const shareProperties = { 'group.share.heartbeat.interval.ms': 500, 'group.share.min.heartbeat.interval.ms': 500 }
    const cluster = await startLibraryCluster({
      topics: [{ name: 'orders', partitions: 2 }],
      properties: { ...properties, ...shareProperties },
    })
    const settings = { 'bootstrap.servers': cluster.bootstrap, 'group.id': 'billing', 'client.id': 'billing-1' }
    const consumer =
      protocol === 'share'
        ? new ShareConsumer(settings)
        : new Consumer({ ...settings, 'group.protocol': protocol, 'enable.auto.commit': false })
    // A slow lookup of the position widens the gap in which a consumer that starts at the end misses records.
    await cluster.faults.add({ api: protocol === 'share' ? 'ShareGroupHeartbeat' : 'OffsetFetch', delay: '300ms' })
    const values: string[] = []
    consumer.subscribe(['orders'])
    keepPolling({
      close: () => consumer.close(),
      async poll(timeoutMs) {
        const records = await consumer.poll(timeoutMs)
        values.push(...records.map(it => String(it.value)))
        if (records.length > 0) await consumer.commitSync()
      },
    })
    for (const value of ['first', 'second']) {
      expect(await cluster.waitForAssignment('billing')).toMatchObject([{ clientId: 'billing-1', partitions: [{}, {}] }])
      await cluster.produce('orders', [{ value }])
      await cluster.waitForConsumed('billing')
      expect(values.splice(0)).toEqual([value])
      await cluster.reset()
    }
  },
)

it('does not take the partitions of a crashed member for an assignment, and names the finding', async () => {
  const cluster = await startLibraryCluster({ topics: ['orders'] })
  const sockets: Socket[] = []
  let hasCrashed = false
  const socketFactory = ({ host, port, onConnect }: { host: string; port: number; onConnect(): void }) => {
    if (hasCrashed) throw new Error('crashed')
    sockets.push(connect({ host, port }, onConnect))
    return sockets.at(-1) as Socket
  }
  const kafka = new Kafka({ clientId: 'billing-1', brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING, socketFactory })
  const consumer = kafka.consumer({
    groupId: 'billing',
    sessionTimeout: 120_000,
    retry: { retries: 3, restartOnFailure: async () => false },
  })
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => undefined })
  await cluster.waitForAssignment('billing')
  hasCrashed = true
  for (const socket of sockets) socket.destroy(new Error('crashed'))

  await expectTimeout(
    () => cluster.waitForAssignment('billing', { timeoutMs: 500 }),
    /billing-1 has disconnected without leaving the group[^]*\[member-gone\]/,
  )
})

it('saves a bundle that starts another cluster, and reports a bundle that cannot be saved', async () => {
  const cluster = await startLibraryCluster({})
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  expect(await cluster.saveBundle(folder, 'empty')).toEqual({ path: null, text: expect.stringContaining('there are no topics') })
  await cluster.produce('orders', [{ key: '7', value: 'paid' }])
  const { path } = await cluster.saveBundle(folder, '𝒳'.repeat(200))
  expect(await cluster.saveBundle(path as string, 'in a file')).toEqual({
    path: null,
    text: expect.stringContaining('No bundle was saved'),
  })

  const { call } = await serveEphemeral(['--from', path as string])
  await call('testCluster.produce', { topic: 'orders', records: [{ value: 'dropped' }] })
  await call('testCluster.setBaseline', { topics: true })
  await call('testCluster.reset')
  expect(await call('testCluster.waitForRecords', { topic: 'orders', count: 1 })).toMatchObject({
    records: [{ key: '7', value: 'paid' }],
  })
})
