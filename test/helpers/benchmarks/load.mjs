// Creates and deletes topics on any cluster, with kafkajs.
import { randomUUID } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { waitUntil } from './measure.mjs'

export async function withAdmin({ bootstrap }, work) {
  const settings = { brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING, requestTimeout: 120_000 }
  const admin = new kafkajs.Kafka(settings).admin()
  await admin.connect()
  return await work(admin).finally(() => admin.disconnect())
}

/** Waits until every partition has a leader. kafkajs can wait too, but gives up if a broker does not know a topic yet. */
export function createTopics(cluster, names, settings) {
  const topics = names.map(topic => ({ topic, numPartitions: 6, replicationFactor: 3, ...settings }))
  return withAdmin(cluster, async admin => {
    await admin.createTopics({ topics, timeout: 100_000, waitForLeaders: false })
    const hasLeaders = async () => {
      const metadata = await admin.fetchTopicMetadata({ topics: names }).catch(() => undefined)
      return metadata?.topics.every(topic => topic.partitions.every(({ leader }) => leader >= 0))
    }
    await waitUntil('every partition has a leader', hasLeaders, 20)
  })
}

/** With these broker properties, the topics of `withTopic` do not pile up on the disk. */
export const promptDeletion = { 'log.segment.delete.delay.ms': 0 }

export async function withTopic(cluster, work) {
  const topic = randomUUID()
  await createTopics(cluster, [topic])
  // The previous round's topic is still being deleted.
  await wait(700)
  const result = await work(topic)
  await withAdmin(cluster, admin => admin.deleteTopics({ topics: [topic] }))
  return result
}
