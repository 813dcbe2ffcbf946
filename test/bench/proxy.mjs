// Latency and throughput through `brokerbench proxy`, beside a direct connection to the same cluster.
import { startProgram } from '../helpers/benchmarks/cluster.mjs'
import { measureConsume, measureLatency, measureProduce } from './generator.mjs'
import { promptDeletion, withTopic } from '../helpers/benchmarks/load.mjs'
import { measureColumns } from '../helpers/benchmarks/measure.mjs'

export const caption = 'uses uncompressed JSON orders.'
export const parts = { traffic }

export async function prepare(run) {
  const direct = await run.startCluster({ properties: promptDeletion })
  const proxy = await startProgram('proxy', ['--to', direct.bootstrap])
  run.defer(proxy.stop)
  return { direct, 'through the proxy': proxy }
}

async function traffic(run, connections) {
  const count = run.scale(400_000)
  const measure = name =>
    withTopic(connections.direct, async topic => ({
      'produce, records/s': await measureProduce(run, connections[name], topic, count),
      'consume, records/s': await measureConsume(connections[name], topic, count),
      'acknowledgement, p50, ms': (await measureLatency(run, connections[name], topic, run.scale(1_500))).p50Ms,
    }))
  // The first round only warms up.
  await measureColumns(Object.keys(connections), measure)
  return await measureColumns(Object.keys(connections), measure, run.scale(5))
}
