// What a producer notices when a leader is killed or stopped. Each broker has its own process.
import { setTimeout as wait } from 'node:timers/promises'
import { measurePauseMs } from './generator.mjs'
import { createTopics, withAdmin } from '../helpers/benchmarks/load.mjs'
import { timeMs, waitUntil } from '../helpers/benchmarks/measure.mjs'

export const caption = 'uses newly started brokers.'
export const prepare = run => run.startCluster({ isSeparate: true })
export const parts = { leaders }

const topic = 'failover'

async function leaders(run, cluster) {
  await createTopics(cluster, [topic], { numPartitions: 1 })
  return await withAdmin(cluster, async admin => {
    const killed = await measureLeaderLoss(run, cluster, admin, 'SIGKILL')
    const stopped = await measureLeaderLoss(run, cluster, admin, 'SIGTERM')
    return {
      'producer’s pause when the leader is killed, ms': killed.pauseMs,
      'producer’s pause when the leader stops cleanly, ms': stopped.pauseMs,
      'restart a killed broker until it is in sync, ms': killed.recoveryMs,
    }
  })
}

/** The leader goes down after 5 s. */
async function measureLeaderLoss(run, cluster, admin, signal) {
  const describe = async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions[0]
  const isInSync = async () => (await describe().catch(() => undefined))?.isr.length === 3
  const waitForReplicas = () => waitUntil('three replicas are in sync', isInSync, 20)
  await waitForReplicas()
  const { leader } = await describe()
  const [pauseMs] = await Promise.all([
    measurePauseMs(run, cluster, topic, 5 + run.scale(20)),
    wait(5_000).then(() => cluster.stopBroker(leader, signal)),
  ])
  return { pauseMs, recoveryMs: await timeMs(() => cluster.startBroker(leader).then(waitForReplicas)) }
}
