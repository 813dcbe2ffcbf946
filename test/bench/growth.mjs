// What an idle cluster costs, empty and with very many topics. Each part has a new cluster.
import { join } from 'node:path'
import { startOurs } from '../helpers/benchmarks/cluster.mjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { measureCpuPercent, measureIdle, repeat, timeMs, waitUntil } from '../helpers/benchmarks/measure.mjs'

export const caption = 'gives each topic one partition and three replicas.'
export const parts = { empty, topics }

/** Brokers open their logs after the controller has responded. */
const waitUntilQuiet = cluster => waitUntil('the brokers are quiet', async () => (await measureCpuPercent(cluster, 1_000)) <= 20)

async function empty(run) {
  const cluster = await run.startCluster()
  const { cpuPercent, residentMb } = await measureIdle(run, cluster)
  await cluster.stop()
  return { 'CPU of an empty, idle cluster, % of a core': cpuPercent, 'memory of an empty cluster, MB': residentMb }
}

async function topics(run) {
  const start = async () => {
    const cluster = await startOurs({ dataFolder: join(run.scratch, 'topics') })
    run.defer(cluster.stop)
    return cluster
  }
  const first = await start()
  const createMs = await timeMs(async () => {
    await repeat(10, request => {
      const names = Array.from({ length: run.scale(1_000) }, (_, index) => `topic-${request}-${index}`)
      return createTopics(first, names, { numPartitions: 1 })
    })
    await waitUntilQuiet(first)
  })
  await first.stop()
  let second
  const startMs = await timeMs(async () => (second = await start()))
  await waitUntilQuiet(second)
  const { residentMb } = await measureIdle(run, second, 0)
  return {
    'create 10,000 topics, s': createMs / 1_000,
    'start with 10,000 topics, s': startMs / 1_000,
    'memory with 10,000 topics, MB': residentMb,
  }
}
