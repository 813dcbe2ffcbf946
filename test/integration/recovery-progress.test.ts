import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { brokersInThreads } from '../../src-main/local-cluster/brokers/broker-thread.ts'
import type { LocalClusterView } from '../../src-main/contract/views/local-cluster.ts'
import { batchOf, createBrokerRequester, portOf, produceTo, servedTopic } from '../helpers/clients/broker-requests.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench, type LocalWorkbench } from '../helpers/app/workbench-in-process.ts'

let folder: string
let bench: LocalWorkbench
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  // Uses threads like the app: a broker that is recovering its logs must not block the others or the UI.
  const { run } = brokersInThreads(join(projectFolder, 'out', 'main', 'broker-worker.cjs'))
  bench = await openLocalWorkbench(folder, { port: await freePortRun(3) }, run)
  await bench.host.start()
})
afterEach(async () => {
  await bench.close()
  rmSync(folder, { recursive: true, force: true })
})

/** The views of the cluster that the UI receives while `work` is running. */
async function viewsWhile(work: () => Promise<unknown>): Promise<LocalClusterView[]> {
  const watching = new AbortController()
  const views: LocalClusterView[] = []
  const read = (async () => {
    for await (const view of bench.stream('local.watch', undefined, watching.signal)) views.push(view)
  })()
  await work()
  watching.abort()
  await read
  return views
}

it('DISK-31: after a kill, the UI shows recovery progress while the other brokers keep running', async () => {
  await bench.call('topics.create', { connection: 'local', topic: 'big', partitions: 1, replicationFactor: 1 })
  const talk = createBrokerRequester()
  const [port] = bench.host.shape.ports
  const topic = await servedTopic(talk, port ?? 0, 'big')
  const leader = topic.partitions[0]?.leaderId ?? 0
  const batch = batchOf(['x'.repeat(900_000)])
  const count = 20
  for (let i = 0; i < count; i++) {
    expect((await produceTo(talk, portOf(topic, leader), topic, batch.slice(), { acks: 1 })).error).toBe('NONE')
  }
  talk.close()
  await bench.call('local.killBroker', { brokerId: leader })
  const views = await viewsWhile(() => bench.call('local.startBroker', { brokerId: leader }))
  const progress = views.flatMap(({ brokers }) => {
    const recovery = brokers.find(broker => broker.brokerId === leader)?.recovery ?? null
    return recovery === null ? [] : [{ recovery, others: brokers.filter(broker => broker.brokerId !== leader) }]
  })
  expect(progress.length).toBeGreaterThan(0)
  expect(progress.every(({ others }) => others.every(broker => broker.state === 'running'))).toBe(true)
  expect(progress.every(({ recovery }) => recovery.totalBytes === count * batch.length && recovery.partition === 'big-0')).toBe(
    true,
  )
  expect(progress.at(-1)?.recovery.doneBytes).toBe(count * batch.length)
  expect(views.at(-1)?.brokers.map(broker => broker.state)).toEqual(['running', 'running', 'running'])
  expect(views.at(-1)?.brokers.map(broker => broker.recovery)).toEqual([null, null, null])
})
