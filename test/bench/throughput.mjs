// Three brokers with acks=all and replication factor 3: batches, single records, and no clients at all.
import {
  connectProducer,
  createKafkajs,
  createTopics,
  measureConsume,
  measureLatency,
  measureProduce,
  recordBytes,
} from './load.mjs'
import { findMedians, measureIdle, repeat } from './measure.mjs'

export const parts = {
  start: (_run, { firstRecordMs }) => ({ 'from the start to the first acknowledged record, ms': firstRecordMs }),
  idle: measureIdle,
  latency,
  batches,
  compressed,
}

export async function prepare(run) {
  const startMs = performance.now()
  const cluster = await run.startCluster()
  await createTopics(cluster, ['single'])
  const producer = await connectProducer(createKafkajs(cluster))
  await producer.send({ topic: 'single', messages: [{ value: 'first' }] })
  const firstRecordMs = performance.now() - startMs
  await producer.disconnect()
  return { ...cluster, firstRecordMs }
}

/** At 1,000 records a second. The first ones also pay for compiling. */
async function latency(run, cluster) {
  const send = (durationMs, options) => measureLatency(cluster, 'single', run.scale(durationMs), options)
  const cold = await send(5_000)
  await send(20_000, { mode: 'e2e', perSecond: 3000 })
  const acknowledged = await send(10_000)
  const consumed = await send(10_000, { mode: 'e2e' })
  return {
    'single records: CPU time, ms each': acknowledged.cpuMs,
    'single records: CPU time of the first ones, ms each': cold.cpuMs,
    'single records: until acknowledged, p50, ms': acknowledged.p50Ms,
    'single records: until acknowledged, p99, ms': acknowledged.p99Ms,
    'single records: until consumed, p50, ms': consumed.p50Ms,
    'single records: until consumed, p99, ms': consumed.p99Ms,
  }
}

async function batches(run, cluster) {
  const count = run.scale(500_000)
  const produce = () => measureProduce(cluster, 'batches', count)
  await createTopics(cluster, ['batches'])
  await repeat(2, produce)
  const userBefore = cluster.userCpuSeconds()
  const produced = await produce()
  const userSeconds = cluster.userCpuSeconds() - userBefore
  const consumed = findMedians(await repeat(5, () => measureConsume(cluster, 'batches', 3 * count)))
  return {
    'produce 1 KiB in batches, records/s': produced.perSecond,
    'produce: CPU time, µs a record': produced.cpuMicros,
    'produce: CPU time outside the kernel, µs a record': (userSeconds * 1e6) / count,
    'consume 1 KiB, GB/s': (consumed.perSecond * recordBytes) / 1e9,
    'consume: CPU time, s a GB': (consumed.cpuMicros * 1000) / recordBytes,
  }
}

/** The leader decompresses every batch to validate its records. */
async function compressed(run, cluster) {
  const count = run.scale(500_000)
  const figures = {}
  for (const codec of ['lz4', 'zstd']) {
    const produce = () => measureProduce(cluster, codec, count, { settings: [`compression.type=${codec}`] })
    await createTopics(cluster, [codec])
    await repeat(2, produce)
    const { perSecond, cpuMicros } = findMedians(await repeat(3, produce))
    figures[`produce 1 KiB with ${codec}, records/s`] = perSecond
    figures[`produce with ${codec}: CPU time, µs a record`] = cpuMicros
  }
  return figures
}
