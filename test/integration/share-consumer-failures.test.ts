import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { Admin, deserializers, Producer, ShareConsumer } from '../../src-main/library/client/index.ts'
import type { Cluster, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }
const serversOf = (cluster: Cluster) => ({ 'bootstrap.servers': cluster.bootstrap, logger: null })

/** A member on a topic with the records a, b and c. */
async function workerOn(cluster: Cluster, replicationFactor: number) {
  await using admin = new Admin(serversOf(cluster))
  await admin.createTopics([{ name: 'jobs', numPartitions: 1, replicationFactor }])
  await admin.incrementalAlterConfigs({ type: 'group', name: 'workers' }, { 'share.auto.offset.reset': 'earliest' })
  await using producer = new Producer(serversOf(cluster))
  await Promise.all(['a', 'b', 'c'].map(value => producer.send({ topic: 'jobs', value })))
  const worker = new ShareConsumer({ ...serversOf(cluster), 'group.id': 'workers', 'value.deserializer': deserializers.string })
  worker.subscribe('jobs')
  return worker
}

it('a share consumer reports a killed leader, and only unacknowledged records are redelivered', async () => {
  await using cluster = await library.startCluster({ brokers: 3 })
  await using admin = new Admin(serversOf(cluster))
  await using worker = await workerOn(cluster, 3)
  const seen: unknown[] = []
  for await (const { value } of worker) {
    const isHit = seen.length === 2
    if (isHit) await cluster.killBroker((await admin.describeTopics(['jobs']))[0]?.partitions[0]?.leader ?? -1)
    const results = await worker.commitSync()
    seen.push(value, results.every(it => it.error === undefined) ? 'confirmed' : 'failed')
    if (value === 'b' && !isHit) break
  }
  expect(seen.join(' ')).toBe('a confirmed b failed c failed b confirmed')
})

it('a share consumer warns of a missing topic, and waits for it', async () => {
  await using cluster = await library.startCluster()
  const warnings: string[] = []
  const properties = {
    'group.id': 'workers',
    'allow.auto.create.topics': false,
    logger: { warn: (it: string) => warnings.push(it) },
  }
  await using worker = new ShareConsumer({ ...serversOf(cluster), ...properties })
  worker.subscribe('jobs')
  while (warnings.length === 0) await worker.poll(100)
  expect(warnings).toEqual(['consumer-workers: there is no topic jobs: waiting for it'])
  await (await workerOn(cluster, 1)).close()
  expect(await worker.poll(30_000)).toHaveLength(3)
})

it('a slow loop sends its acknowledgements before the records of its poll are used up', async () => {
  await using cluster = await library.startCluster()
  await using worker = await workerOn(cluster, 1)
  const confirmed: number[] = []
  worker.setAcknowledgementCommitCallback(({ offsets }) => confirmed.push(...offsets))
  for await (const { value } of worker) {
    // The work itself, which has to take longer than the loop keeps acknowledgements.
    if (value === 'a') await sleep(250)
    else {
      await expect.poll(() => confirmed, { timeout: 10_000 }).toEqual([0])
      break
    }
  }
})
