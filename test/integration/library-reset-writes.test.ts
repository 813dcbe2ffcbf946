import { expect, it, onTestFinished } from 'vitest'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'

const connection = 'local'
const toError = (pending: Promise<unknown>) => pending.catch((error: unknown) => error)

it('a reset ends the writes of the workbench and of the library, and a restore does too', async () => {
  const cluster = await startLibraryCluster({ topics: ['parcels'] })
  const bench = await connectWorkbench(cluster.workbenchUrl)
  onTestFinished(() => bench.close())
  await cluster.snapshot('empty')
  const record = { connection, topic: 'parcels', value: { encoding: 'text', text: 'box' } }
  const generating = toError(bench.last('records.produceMany', { ...record, count: 10_000, ratePerSecond: 50 }))
  await bench.call('sampleShop.start', { connection, ordersPerSecond: 1 })
  await cluster.waitForRecords('parcels', 1)
  await cluster.stopBroker(1)
  const creating = toError(bench.call('topics.create', { connection, topic: 'late', partitions: 1, replicationFactor: 1 }))
  // The window's calls arrive in order.
  await bench.call('local.properties')

  await cluster.reset()

  const stopped = { message: 'REFUSED: Stopped because the cluster was reset.' }
  expect(await Promise.all([generating, creating])).toMatchObject([stopped, stopped])
  await expect.poll(() => bench.first('sampleShop.watch', { connection })).toMatchObject({ state: 'absent' })
  expect(await cluster.produce('parcels', [{ value: 'first' }])).toEqual([{ partition: 0, offset: 0 }])
  // This fails if the topic exists.
  await cluster.createTopics(['late'])

  await cluster.stopBroker(1)
  const pending = toError(cluster.createTopics(['later']))
  // The library's calls arrive in order too.
  await cluster.faults.list()
  await cluster.restore('empty')
  expect(await pending).toMatchObject({ code: 'CANCELLED' })
  await cluster.createTopics(['later'])
})
