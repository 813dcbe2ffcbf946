// What a client notices when brokers die, stop and come back, and what many partitions cost. Each broker has its own process.
import { setTimeout as wait } from 'node:timers/promises'
import { createTopics, measurePause, withAdmin } from './load.mjs'
import { measureIdle, prefixLabels, repeat, timeMs, waitUntil } from './measure.mjs'

/** librdkafka 2.0 waits 100 ms before it resends, and 250 ms before it looks up the new leader. */
const withoutBackoff = ['retry.backoff.ms=1', 'topic.metadata.refresh.fast.interval.ms=10']
const topic = 'failover'

export const prepare = run => run.startCluster({ isSeparate: true })
export const parts = { leaders, partitions }

async function leaders(run, cluster) {
  await createTopics(cluster, [topic], { numPartitions: 1 })
  return await withAdmin(cluster, async admin => {
    const stopLeader = (signal, settings = []) => measureLeaderLoss(run, cluster, admin, signal, settings)
    return {
      ...prefixLabels('leader killed', await stopLeader('SIGKILL')),
      ...prefixLabels('leader stopped', await stopLeader('SIGTERM')),
      ...prefixLabels('leader stopped, client without backoff', await stopLeader('SIGTERM', withoutBackoff)),
    }
  })
}

/** Sends 500 records a second. The leader goes down after 5 s. */
async function measureLeaderLoss(run, cluster, admin, signal, settings) {
  const describe = async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions[0]
  const isInSync = async () => (await describe().catch(() => undefined))?.isr.length === 3
  const waitForReplicas = () => waitUntil('three replicas are in sync', isInSync, 20)
  await waitForReplicas()
  const { leader } = await describe()
  const [{ pauseMs, failed }] = await Promise.all([
    measurePause(cluster, topic, 500, 5 + run.scale(20), ['linger.ms=0', ...settings]),
    wait(5_000).then(() => cluster.stopBroker(leader, signal)),
  ])
  const recoveryMs = await timeMs(() => cluster.startBroker(leader).then(waitForReplicas))
  return { 'longest pause, ms': pauseMs, 'failed sends': failed, 'in sync again, ms': recoveryMs }
}

async function partitions(run, cluster) {
  const count = run.scale(1_000)
  const names = Array.from({ length: count }, (_, index) => `many-${index}`)
  const topicsMs = await timeMs(() => createTopics(cluster, names, { numPartitions: 1 }))
  const wideMs = await timeMs(() => createTopics(cluster, ['wide'], { numPartitions: count }))
  await repeat(30, index => createTopics(cluster, [`more-${index}`], { numPartitions: run.scale(100) }))
  return {
    [`create ${count} topics, ms`]: topicsMs,
    [`create a topic of ${count} partitions, ms`]: wideMs,
    ...prefixLabels(`${2 * count + 30 * run.scale(100)} partitions`, await measureIdle(run, cluster)),
  }
}
