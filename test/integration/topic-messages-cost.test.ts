import { expect, it, onTestFinished } from 'vitest'
import { startLargeCluster } from '../helpers/clusters/large-cluster/large-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'

it('opens the messages of a topic without the metadata of any other', async () => {
  const requested = new Set<string>()
  const cluster = await startLargeCluster(steadyEnv(), {
    brokers: 1,
    topics: ['orders', 'orders.dlq', 'payments'].map(name => ({ name, partitions: 2, initialEnd: 20 })),
    onRequest({ api, body }) {
      if (api !== 'Metadata') return
      for (const { name } of (body as { topics: { name: string }[] | null }).topics ?? [{ name: 'all topics' }])
        requested.add(name)
    },
  })
  const { call, connection, close } = openWorkbenchOn(cluster.bootstrap)
  onTestFinished(() => close().then(() => cluster.close()))
  const orders = { connection, topic: 'orders' }
  await call('topics.detail', orders)
  await call('deadLetters.probe', orders)
  const { session, anchor } = await call('records.open', {
    ...orders,
    partitions: null,
    start: { kind: 'newest' },
    isolation: 'read-committed',
  })
  const { rows } = await call('records.page', { session, from: anchor, direction: 'backward', count: 10 })
  await call('records.detail', { ...orders, partition: 0, offset: 3 })
  expect(rows).toHaveLength(10)
  expect([...requested]).toEqual(['orders'])
})
