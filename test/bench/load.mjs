// The clients that load every cluster in the same way: the generator in test/peers/load, and kafkajs for administration.
import { execFile, execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import kafkajs from 'kafkajs'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { waitUntil } from './measure.mjs'

export const recordBytes = 1024
let generator

export const createKafkajs = ({ bootstrap }, options) =>
  new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING, requestTimeout: 120_000, ...options })

export async function connectProducer(kafka, options) {
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner, ...options })
  await producer.connect()
  return producer
}

export async function withAdmin(cluster, work) {
  const admin = createKafkajs(cluster).admin()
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

/** Returns the generator's output and the cluster's CPU time meanwhile. `cluster.settings` are further settings of librdkafka. */
async function runGenerator(mode, cluster, ...args) {
  generator ??= execFileSync(join(projectFolder, 'test', 'peers', 'load', 'build'), { encoding: 'utf8' }).trim()
  const cpuBefore = cluster.cpuSeconds()
  const words = [mode, cluster.bootstrap, ...args, ...(cluster.settings ?? [])].map(String)
  const { stdout } = await promisify(execFile)(generator, words, { timeout: 300_000 })
  return { ...JSON.parse(stdout), cpuSeconds: cluster.cpuSeconds() - cpuBefore }
}

const batched = ['acks=all', 'linger.ms=5', 'batch.size=131072']
export const onePerRequest = ['linger.ms=0', 'batch.num.messages=1']

export async function measureProduce(cluster, topic, count, { bytes = recordBytes, settings = [] } = {}) {
  const result = await runGenerator('produce', cluster, topic, count, bytes, ...batched, ...settings)
  return { perSecond: result.records_s, cpuMicros: (result.cpuSeconds * 1e6) / count }
}

export async function measureConsume(cluster, topic, count) {
  const result = await runGenerator('consume', cluster, topic, count)
  return { perSecond: result.records_s, cpuMicros: (result.cpuSeconds * 1e6) / count }
}

/**
 * Single records of 100 bytes, until they are acknowledged (`latency`) or consumed (`e2e`). librdkafka before 2.12 holds small
 * requests back by default (Nagle's algorithm), for up to 40 ms, which says nothing about a broker.
 */
export async function measureLatency(cluster, topic, durationMs, { mode = 'latency', perSecond = 1000 } = {}) {
  const settings = ['acks=all', 'linger.ms=0', 'socket.nagle.disable=true']
  const result = await runGenerator(mode, cluster, topic, perSecond, durationMs / 1000, 100, ...settings)
  return { p50Ms: result.p50_ms, p99Ms: result.p99_ms, cpuMs: (result.cpuSeconds * 1e6) / (perSecond * durationMs) }
}

/** The longest pause between acknowledgements at a steady rate. */
export async function measurePause(cluster, topic, perSecond, seconds, settings = []) {
  const result = await runGenerator('gap', cluster, topic, perSecond, seconds, 'acks=all', ...settings)
  return { pauseMs: result.longest_gap_ms, failed: result.failed }
}
