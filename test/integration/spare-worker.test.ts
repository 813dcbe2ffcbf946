import { expect, it, onTestFinished, vi } from 'vitest'
import { startInThreadWorker } from '../helpers/app/in-thread-worker.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

async function startLiveOrders() {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  await cluster.broker(1)?.ready
  const startWorker = vi.fn(startInThreadWorker)
  const workbench = openWorkbenchOn(cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(','), startWorker)
  onTestFinished(() => workbench.close())
  const { connection, call, stream } = workbench
  await call('connections.update', { connection, readOnly: false })
  for (const topic of ['orders', 'payments']) await call('topics.create', { connection, topic, partitions: 1 })
  const live = new AbortController()
  onTestFinished(() => live.abort())
  const tail = stream('topicSet.tail', { connection, topics: { kind: 'names', names: ['orders'] } }, live.signal)
  await tail[Symbol.asyncIterator]().next()
  return { startWorker, loadHistogram: (topic: string) => call('records.histogram', { connection, topic }) }
}

it('prepares a worker for a search when a histogram loads, unless its topic is live', async () => {
  const { startWorker, loadHistogram } = await startLiveOrders()
  expect(startWorker).toHaveBeenCalledTimes(1)
  await loadHistogram('orders')
  expect(startWorker).toHaveBeenCalledTimes(1)
  await loadHistogram('payments')
  expect(startWorker).toHaveBeenCalledTimes(2)
})
