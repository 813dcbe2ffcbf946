import { expect, it, onTestFinished } from 'vitest'
import { Consumer, Producer } from '../../src-main/library/client/index.ts'
import type { Cluster } from '../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'

const fault = { api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' }
const settingsFor = ({ bootstrap }: Cluster) => ({ 'bootstrap.servers': bootstrap, 'client.id': 'billing', logger: null })
const listReported = async (cluster: Cluster) =>
  (await cluster.findings()).filter(({ id }) => id === 'record-from-earlier-test').flatMap(({ clients }) => clients)

it('drains a retry past a waiting consumer, cancels its own send, and accepts old timestamps afterwards', async () => {
  const cluster = await startLibraryCluster({ topics: ['orders'] })
  const consumer = new Consumer({ ...settingsFor(cluster), 'group.id': 'billing', 'auto.offset.reset': 'earliest' })
  consumer.subscribe('orders')
  const seen: string[] = []
  const consuming = (async () => {
    for await (const { value } of consumer) seen.push(String(value))
  })()
  onTestFinished(() => consumer.close().then(() => consuming))
  await cluster.waitForAssignment('billing', { timeoutMs: 60_000 })
  await using producer = new Producer({ ...settingsFor(cluster), 'retry.backoff.max.ms': 100 })
  await cluster.faults.add(fault)
  await cluster.faults.add({ ...fault, client: 'brokerbench' })
  const sent = producer.send({ topic: 'orders', value: 'stale' })
  const ownSend = cluster.produce('orders', [{ value: 'own' }]).catch((error: unknown) => error)
  const countHits = async (index: number) => (await cluster.faults.list())[index]?.hits
  // After a second of failures, the reset waits for its full time.
  await expect.poll(() => countHits(0)).toBeGreaterThan(10)
  await expect.poll(() => countHits(1)).toBeGreaterThan(0)

  await cluster.reset()

  expect(await ownSend).toMatchObject({ code: 'CANCELLED' })
  await sent
  await producer.send({ topic: 'orders', value: 'new', timestamp: Date.now() - 500 })
  await expect.poll(() => seen).toContain('new')
  expect(seen).toEqual(['new'])
  expect(await listReported(cluster)).toEqual([])
})

it('reports a retry that arrives after the reset, with its client', async () => {
  const cluster = await startLibraryCluster({ topics: ['orders'] })
  // Sending the same batch by hand puts the retry after the reset, however long that takes.
  const send = async (timestamp: number) => {
    await using producer = new Producer({ ...settingsFor(cluster), 'enable.idempotence': false, retries: 0 })
    await producer.send({ topic: 'orders', value: 'stale', timestamp })
  }
  await cluster.faults.add(fault)
  const timestamp = Date.now()
  await expect(send(timestamp)).rejects.toMatchObject({ code: 'NOT_ENOUGH_REPLICAS' })
  await cluster.reset()
  await send(timestamp - 1)
  expect(await listReported(cluster)).toEqual([])
  await send(timestamp)
  expect(await listReported(cluster)).toEqual(['billing'])
  await cluster.reset()
  expect(await listReported(cluster)).toEqual([])
})
