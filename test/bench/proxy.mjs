// Latency and throughput through `brokerbench proxy`, beside a direct connection to the same cluster.
import { startProgram } from './cluster.mjs'
import { measureConsume, measureLatency, measureProduce, promptDeletion, withTopic } from './load.mjs'
import { measureAlternately } from './measure.mjs'

export const parts = { traffic }

export async function prepare(run) {
  const direct = await run.startCluster({ properties: promptDeletion })
  const proxy = await startProgram('proxy', ['--to', direct.bootstrap])
  run.defer(proxy.stop)
  return { direct, proxy }
}

function traffic(run, connections) {
  const count = run.scale(200_000)
  return measureAlternately(run.scale(7), connections, connection =>
    withTopic(connections.direct, async topic => ({
      'produce 1 KiB, records/s': (await measureProduce(connection, topic, count)).perSecond,
      'consume 1 KiB, records/s': (await measureConsume(connection, topic, count)).perSecond,
      'until acknowledged, p50, ms': (await measureLatency(connection, topic, run.scale(1_500))).p50Ms,
    })),
  )
}
