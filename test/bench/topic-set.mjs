import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { callStream } from './bridge.mjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { measureColumns, measureIdle, timeMs } from '../helpers/benchmarks/measure.mjs'
import { createOrder } from './orders.mjs'

const ordersPerTopic = 400
const topics = { kind: 'pattern', pattern: 'small-.*' }

export const caption = 'searches 200,000 JSON orders, in 500 topics with one partition or in one topic with six.'
export const parts = {
  search: (_, cluster) => measureSearch(cluster),
  live: measureLive,
}

export async function prepare(run) {
  const cluster = await run.startCluster({ args: ['--registry-port', '0', '--ui-port', '0'] })
  const names = Array.from({ length: run.scale(500) }, (_, index) => `small-${index}`)
  await createTopics(cluster, names, { numPartitions: 1, replicationFactor: 1 })
  await createTopics(cluster, ['large'], { replicationFactor: 1 })
  const { Producer } = await import(pathToFileURL(join(run.checkout, 'out', 'main', 'client.js')).href)
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'compression.type': 'lz4' })
  for (const [topicIndex, name] of names.entries()) {
    const indexes = Array.from({ length: ordersPerTopic }, (_, index) => topicIndex * ordersPerTopic + index)
    const records = indexes.map(index => ({ key: `A-${index}`, value: JSON.stringify(createOrder(index)) }))
    await Promise.all([name, 'large'].flatMap(topic => records.map(record => producer.send({ topic, ...record }))))
  }
  await producer.close()
  return { ...cluster, count: names.length * ordersPerTopic }
}

function measureSearch(cluster) {
  const calls = { '500 topics': ['topicSet.scan', { topics }], 'one topic': ['records.scan', { topic: 'large' }] }
  const search = async column => {
    const [name, input] = calls[column]
    const { scanned } = await callStream(cluster.workbench, name, {
      ...input,
      start: { kind: 'newest' },
      filter: { kind: 'query', text: 'needle' },
    })
    if (scanned !== cluster.count) throw new Error(`${name} searched ${scanned} records`)
  }
  return measureColumns(Object.keys(calls), async column => ({ 'text search, ms': await timeMs(() => search(column)) }), 5)
}

async function measureLive(run, cluster) {
  const idle = await measureIdle(run, cluster)
  const live = measureIdle(run, cluster, 20_000)
  await callStream(cluster.workbench, 'topicSet.tail', { topics }, live)
  // Both are shown, because their difference can be smaller than the noise.
  return {
    'idle, with the brokers, % of a core': { '500 topics': idle.cpuPercent },
    '… with *Live* open': { '500 topics': (await live).cpuPercent },
  }
}
