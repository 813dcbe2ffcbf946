import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Consumer, Producer } from '../../src-main/library/client/index.ts'
import type { Cluster, WaitOptions } from '../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

const steps = readFileSync(join(projectFolder, 'test', 'fixtures', 'wait-steps.txt'), 'utf8')
  .split('\n')
  .filter(line => /^\w/.test(line))

function startBilling({ bootstrap }: Cluster): void {
  const servers = { 'bootstrap.servers': bootstrap, logger: null }
  const consumer = new Consumer({ ...servers, 'group.id': 'billing', 'enable.auto.commit': false })
  const producer = new Producer(servers)
  const ended = new AbortController()
  consumer.subscribe(['orders'])
  const loop = (async () => {
    while (!ended.signal.aborted) {
      const orders = await consumer.poll(50)
      for (const { key } of orders) await producer.send({ topic: 'payments', key, value: 'paid' })
      if (orders.length > 0) await consumer.commitSync()
    }
  })()
  onTestFinished(async () => {
    ended.abort()
    await loop
    await Promise.all([consumer.close(), producer.close()])
  })
}

async function runStep(cluster: Cluster, [call, name = '', words = '']: readonly string[], options: WaitOptions) {
  const keys = words.match(/\w+/g) ?? []
  const records = keys.map(key => ({ key, value: 'order' }))
  switch (call) {
    case 'reset':
      return await cluster.reset()
    case 'produce':
      return await cluster.produce(name, records)
    case 'waitForAssignment':
    case 'waitForConsumed':
      return await cluster[call](name, options)
    case 'waitForRecords':
      return expect((await cluster.waitForRecords(name, keys.length, options)).map(it => it.key).sort()).toEqual(keys)
    default:
      throw new Error(`unknown call ${call}`)
  }
}

it('passes the steps that all packages share', async () => {
  const cluster = await startLibraryCluster({ topics: [{ name: 'orders', partitions: 3 }, 'payments'] })
  startBilling(cluster)
  expect(steps).not.toEqual([])
  for (const step of steps) {
    const cells = step.split('|').map(cell => cell.trim())
    const timeout = cells[3]
    if (timeout === '') await runStep(cluster, cells, {})
    else await expect(runStep(cluster, cells, { timeoutMs: 0 }), step).rejects.toThrow(timeout)
  }
})
