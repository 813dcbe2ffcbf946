// A restore keeps the cluster's id and ports, so a client that is still retrying would not notice that its cluster has been replaced.
import { expect, it, onTestFinished } from 'vitest'
import { openRunTools } from '../../src-main/local-cluster/run-tools.ts'
import { freePortRun } from '../helpers/free-ports.ts'
import { newDataFolder, removeDataFolder } from '../helpers/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/workbench-in-process.ts'

const connection = 'local'
const snapshot = { name: 'saved' }
const stopped = 'Stopped because the snapshot “saved” was restored.'

async function startWorkbench(): Promise<LocalWorkbench> {
  const folder = newDataFolder()
  const overrides = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  const bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(1), overrides })
  onTestFinished(async () => {
    await bench.close()
    removeDataFolder(folder)
  })
  await bench.start()
  await bench.call('topics.create', { connection, topic: 'events', partitions: 1, replicationFactor: 1 })
  return bench
}

async function countRecords({ call }: LocalWorkbench, topic: string): Promise<number> {
  const { partitions } = await call('topics.detail', { connection, topic })
  return partitions.reduce((sum, it) => sum + (it.endOffset ?? 0), 0)
}

it.for(['running', 'stopping', 'stopped'])('a scenario that is %s sends no queued record to a restored cluster', async state => {
  const bench = await startWorkbench()
  await bench.call('snapshots.save', snapshot)
  const tools = openRunTools(bench.host, new AbortController().signal)
  onTestFinished(() => tools.close())
  const producer = tools.producer({ logger: null, 'delivery.timeout.ms': 3_600_000 })
  await producer.send({ topic: 'events', value: 'sent' })
  await bench.call('local.stop', {})
  const sending = producer.send({ topic: 'events', value: 'queued' }).catch((error: unknown) => error)
  if (state === 'stopping') void tools.close()
  if (state === 'stopped') await tools.close()
  await bench.call('snapshots.restore', snapshot)
  expect(await sending).toMatchObject({ code: 'CLOSED' })
  expect(await countRecords(bench, 'events')).toBe(0)
})

it('a sample shop that is still stopping does not delete the restored shop', async () => {
  const bench = await startWorkbench()
  await bench.call('sampleShop.start', { connection, ordersPerSecond: 100 })
  await expect.poll(() => countRecords(bench, 'orders')).toBeGreaterThan(0)
  await bench.call('snapshots.save', snapshot)
  // The shop cannot stop while a record is unacknowledged.
  await bench.call('faults.add', { connection, fault: { api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' } })
  await expect.poll(() => bench.host.faults.list()[0]?.hits).toBeGreaterThan(0)
  const stopping = bench.call('sampleShop.stop', { connection }).catch((error: Error) => error.message)
  await bench.call('snapshots.restore', snapshot)
  expect(await stopping).toBe(stopped)
  expect(await countRecords(bench, 'orders')).toBeGreaterThan(0)
})

it('a slice that is still being read is not imported into a restored cluster', async () => {
  const bench = await startWorkbench()
  await bench.call('snapshots.save', snapshot)
  const target = { kind: 'local', names: { events: 'imported' } } as const
  const request = { connection, snapshot: snapshot.name, topics: ['events'], target }
  const takeSlice = async () => {
    let isRestored = false
    for await (const _ of bench.stream('slices.take', request, new AbortController().signal)) {
      if (!isRestored) await bench.call('snapshots.restore', snapshot)
      isRestored = true
    }
  }
  await expect(takeSlice()).rejects.toThrow(stopped)
  await expect(countRecords(bench, 'imported')).rejects.toThrow('There is no such topic')
})
