// Three brokers with acks=all and replication factor 3: single records, and batches with and without compression.
import { readCompilerCpuSeconds } from '../helpers/benchmarks/cluster.mjs'
import { measureConsume, measureLatency, measureProduce } from './generator.mjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { median, repeat } from '../helpers/benchmarks/measure.mjs'

export const caption =
  'uses librdkafka, `acks=all` and three replicas. Kafka is warmed up with the same load for at least a minute.'
export const parts = { latency, produce, consume }

const recordsPerRound = 300_000
const rounds = 3
/** The leader decompresses every batch to validate its records. */
const workloads = [
  { label: 'produce uncompressed JSON, records/s', topic: 'plain' },
  { label: 'produce JSON with lz4, records/s', topic: 'lz4', codec: 'lz4' },
  { label: 'produce JSON with zstd, records/s', topic: 'zstd', codec: 'zstd' },
  { label: 'produce Avro with lz4, records/s', topic: 'avro', codec: 'lz4', format: 'Avro' },
  { label: 'produce Protobuf with lz4, records/s', topic: 'protobuf', codec: 'lz4', format: 'Protobuf' },
]
/** Between the two limits, the warm-up ends when the JIT compilers have become quiet. V8 needs only seconds. */
const warmUpLimits = { kafka: { minMs: 60_000, maxMs: 100_000 }, ours: { minMs: 20_000, maxMs: 20_000 } }
const quietCompilerPercent = 10
/** A slower median means that Kafka is still behind the load, so the run would compare against its warm-up. */
const settledP50Ms = 100

const say = text => process.stdout.write(`${text}\n`)
const produceRound = (run, cluster, workload) =>
  measureProduce(run, cluster, workload.topic, run.scale(recordsPerRound), workload)

export async function prepare(run) {
  const cluster = await run.startCluster()
  await createTopics(cluster, ['single', ...workloads.map(({ topic }) => topic)])
  await warmUp(run, cluster)
  return cluster
}

/** Prints each round, so that one can see the latency settle. */
async function warmUp(run, cluster) {
  const { minMs, maxMs } = run.isKafka ? warmUpLimits.kafka : warmUpLimits.ours
  const startMs = performance.now()
  for (const workload of workloads) await produceRound(run, cluster, workload)
  for (;;) {
    const roundStartMs = performance.now()
    const compilerSecondsBefore = readCompilerCpuSeconds(cluster)
    const { p50Ms, p99Ms } = await measureLatency(run, cluster, 'single', run.scale(5_000))
    const compilerPercent =
      ((readCompilerCpuSeconds(cluster) - compilerSecondsBefore) * 100_000) / (performance.now() - roundStartMs)
    const elapsedMs = performance.now() - startMs
    const compilers = run.isKafka ? `, JIT compilers at ${Math.round(compilerPercent)}% of a core` : ''
    say(`Warming up for ${Math.round(elapsedMs / 1_000)} s: p50 ${p50Ms} ms, p99 ${p99Ms} ms${compilers}`)
    if (elapsedMs < run.scale(compilerPercent < quietCompilerPercent ? minMs : maxMs)) continue
    // Kafka cannot settle in a warm-up that `--scale` has shortened.
    if (!run.isKafka || elapsedMs < minMs || p50Ms < settledP50Ms) return
    throw new Error(`Kafka still takes ${p50Ms} ms per record after its warm-up. Run this on an idle machine.`)
  }
}

async function latency(run, cluster) {
  const { p50Ms, p99Ms } = await measureLatency(run, cluster, 'single', run.scale(10_000))
  return { 'median acknowledgement at 1,000 records/s, ms': p50Ms, 'p99 acknowledgement at 1,000 records/s, ms': p99Ms }
}

async function produce(run, cluster) {
  const figures = {}
  for (const workload of workloads)
    figures[workload.label] = median(await repeat(rounds, () => produceRound(run, cluster, workload)))
  return figures
}

/** The first two rounds warm up. */
async function consume(run, cluster) {
  const count = run.scale(recordsPerRound)
  await measureProduce(run, cluster, 'plain', 2 * count)
  const rates = await repeat(2 + rounds, () => measureConsume(cluster, 'plain', 3 * count))
  return { 'consume uncompressed JSON, records/s': median(rates.slice(2)) }
}
