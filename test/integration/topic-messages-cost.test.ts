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

it('fetches little more than a page on each side of a record, however long the log is', async () => {
  let requestedBytes = 0
  const cluster = await startLargeCluster(steadyEnv(), {
    brokers: 1,
    topics: [{ name: 'orders', partitions: 1, initialEnd: 1_000_000 }],
    onRequest({ api, body }) {
      if (api !== 'Fetch') return
      const { topics } = body as { topics: { partitions: { fetchOffset: number; partitionMaxBytes: number }[] }[] }
      // The sample of the topic's formats is at the end of the log.
      for (const it of topics.flatMap(topic => topic.partitions))
        if (it.fetchOffset < 600_000) requestedBytes += it.partitionMaxBytes
    },
  })
  const { call, connection, close } = openWorkbenchOn(cluster.bootstrap)
  onTestFinished(() => close().then(() => cluster.close()))
  const start = { kind: 'offset', offset: 500_000 } as const
  for (const side of ['from-start', 'before-start'] as const) {
    const request = { connection, topic: 'orders', partitions: null, start, isolation: 'read-committed', side } as const
    const { firstPage } = await call('records.open', { ...request, firstRows: 50 })
    expect(firstPage?.rows).toHaveLength(50)
  }
  expect(requestedBytes).toBeLessThan(200_000)
})
