// What happens at ten times the usual size. Each part has a new cluster.
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { startOurs } from './cluster.mjs'
import { connectProducer, createKafkajs, createTopics, measurePause, measureProduce, withAdmin } from './load.mjs'
import { measureCpuPercent, measureIdle, prefixLabels, repeat, timeMs, waitUntil } from './measure.mjs'

export const parts = { topics, transactions, deletion }

/** Brokers open their logs after the controller has responded. */
const waitUntilQuiet = cluster => waitUntil('the brokers are quiet', async () => (await measureCpuPercent(cluster, 1_000)) <= 20)

async function topics(run) {
  const perRequest = run.scale(1_000)
  const start = async () => {
    const cluster = await startOurs({ dataFolder: join(run.scratch, 'topics') })
    run.defer(cluster.stop)
    return cluster
  }
  const first = await start()
  const createMs = await timeMs(async () => {
    await repeat(10, request => {
      const names = Array.from({ length: perRequest }, (_, index) => `topic-${request}-${index}`)
      return createTopics(first, names, { numPartitions: 1 })
    })
    await waitUntilQuiet(first)
  })
  const stopMs = await timeMs(first.stop)
  let second
  const startMs = await timeMs(async () => (second = await start()))
  await waitUntilQuiet(second)
  const idle = await measureIdle(run, second, 0)
  await second.stop()
  const figures = { 'created and quiet, ms': createMs, 'clean stop, ms': stopMs, 'next start, ms': startMs, ...idle }
  return prefixLabels(`${10 * perRequest} topics`, figures)
}

/** Twenty producers at a time: each connects, commits one transaction and leaves. */
async function transactions(run) {
  const count = run.scale(1_000)
  const cluster = await run.startCluster()
  await createTopics(cluster, ['orders'])
  const kafka = createKafkajs(cluster)
  const commitOnce = async id => {
    const producer = await connectProducer(kafka, { transactionalId: `id-${id}`, idempotent: true })
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ value: 'order' }] })
    await transaction.commit()
    await producer.disconnect()
  }
  await commitOnce('first')
  const elapsedMs = await timeMs(() => repeat(count, commitOnce, 20))
  await cluster.stop()
  return { [`${count} transactional ids with one commit each, ms`]: elapsedMs }
}

async function deletion(run) {
  const count = run.scale(10_000_000)
  const cluster = await run.startCluster()
  const configEntries = [{ name: 'file.delete.delay.ms', value: '3000' }]
  await createTopics(cluster, ['large'], { numPartitions: 1, replicationFactor: 1, configEntries })
  await createTopics(cluster, ['other'])
  await measureProduce(cluster, 'large', count)
  const [{ pauseMs }] = await Promise.all([
    measurePause(cluster, 'other', 200, 15),
    wait(2_000).then(() => withAdmin(cluster, admin => admin.deleteTopics({ topics: ['large'] }))),
  ])
  return { [`delete ${count / 1e6} GB: longest pause of another producer, ms`]: pauseMs }
}
