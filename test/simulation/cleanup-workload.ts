import { createTopics, deleteTopics } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { encodeBatch } from '../../broker-core/kafka/records/batch-writer.ts'
import { recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { startChurn } from './churn-workload.ts'
import { type ClientContext, onlyKafkaErrors, pause, sendOnce, simClient } from '../helpers/simulation/sim-clients.ts'
import type { Run, StartWorkload } from './workload.ts'

/** Segments of all topics roll, expire and are compacted within seconds. */
export const cleanupProperties = {
  'log.roll.ms': '1500',
  'log.retention.check.interval.ms': '1000',
  'log.cleaner.backoff.ms': '1000',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'log.segment.delete.delay.ms': '500',
  'log.flush.offset.checkpoint.interval.ms': '3000',
}

const topicConfigs = {
  compacted: { 'cleanup.policy': 'compact' },
  expiring: { 'retention.bytes': '1000' },
}
type TopicName = keyof typeof topicConfigs

/** `key=value` by offset. */
type Records = Map<number, string>

/**
 * The churn, while segments roll, one topic is compacted, another expires, and a third is deleted and created again in changing
 * spellings. At the end, each replica has every acknowledged record that neither a newer one nor retention was allowed to remove.
 */
export const startCleanup: StartWorkload = async run => {
  const churn = await startChurn(run)
  if (churn === undefined) return undefined
  const { cluster, history, world } = run
  const { env } = world.start({ name: 'cleanup', disk: noDisk })
  const state = { isOver: false, isChecked: false }
  const context: ClientContext = { env, history, topic: '', random: world.random.fork('cleanup'), isOver: () => state.isOver }
  const work = async (): Promise<void> => {
    const client = await simClient(cluster.bootstrap, 'cleanup', context)
    const check = async (topic: TopicName) => checkReplicas(client, run, context, topic, await produceTo(client, context, topic))
    await Promise.all([check('compacted'), check('expiring'), recreateTopic(client, context)])
    state.isChecked = true
  }
  work().catch((error: unknown) => history.violated(`a client failed: ${error instanceof Error ? error.stack : String(error)}`))
  return {
    ...churn,
    stopProducing() {
      state.isOver = true
      churn.stopProducing()
    },
    isConverged: () => state.isChecked && churn.isConverged(),
    describe: () => `${churn.describe()}; the cleaned topics are ${state.isChecked ? '' : 'not '}checked`,
  }
}

function batchOf(key: string, value: string, { env }: ClientContext): Uint8Array {
  const encoder = new TextEncoder()
  return encodeBatch(
    { records: [{ timestampMs: env.clock.nowMs(), key: encoder.encode(key), value: encoder.encode(value) }] },
    env,
  )
}

/** Returns the acknowledged records. */
async function produceTo(client: KafkaClient, context: ClientContext, topic: TopicName): Promise<Records> {
  const acknowledged: Records = new Map()
  const spec = { name: topic, partitions: 1, replicationFactor: 3, configs: topicConfigs[topic] }
  for (let number = 0; !context.isOver(); number++) {
    if (acknowledged.size === 0) await createTopics(client, [spec], { timeoutMs: 2_000 }).catch(onlyKafkaErrors)
    const key = `k${context.random.integer(8)}`
    const offset = await sendOnce(client, topic, 0, batchOf(key, String(number), context))
    if (typeof offset === 'number') acknowledged.set(offset, `${key}=${number}`)
    else await client.refresh([topic], { timeoutMs: 1_000 }).catch(onlyKafkaErrors)
    await pause(context.env, context.random.between(20, 400))
  }
  return acknowledged
}

async function recreateTopic(client: KafkaClient, context: ClientContext): Promise<void> {
  const options = { timeoutMs: 2_000 }
  while (!context.isOver()) {
    const name = context.random.pick(['scratch', 'Scratch'])
    await createTopics(client, [{ name, partitions: 1, replicationFactor: 3 }], options).catch(onlyKafkaErrors)
    await client.refresh([name], options).catch(onlyKafkaErrors)
    await sendOnce(client, name, 0, batchOf('key', 'value', context))
    await pause(context.env, context.random.between(100, 2_000))
    await deleteTopics(client, [name], options).catch(onlyKafkaErrors)
  }
}

async function checkReplicas(client: KafkaClient, run: Run, context: ClientContext, topic: TopicName, acknowledged: Records) {
  if (acknowledged.size === 0) return
  const endOffset = Math.max(...acknowledged.keys()) + 1
  for (const id of run.cluster.ids) {
    const stored = await readReplica(client, context, { id, topic, endOffset })
    const lost = [...acknowledged].find(([offset, record]) =>
      stored.has(offset) ? stored.get(offset) !== record : !mayBeRemoved(topic, offset, record, stored),
    )
    if (lost !== undefined) run.history.violated(`${topic} on broker ${id} has lost ${lost[1]} at offset ${lost[0]}`)
  }
}

function mayBeRemoved(topic: TopicName, offset: number, record: string, stored: Records): boolean {
  // How much remains says nothing: retention also counts records that are never committed.
  if (topic === 'expiring') return offset < Math.min(...stored.keys())
  const key = record.slice(0, record.indexOf('=') + 1)
  return [...stored].some(([later, other]) => later > offset && other.startsWith(key))
}

/** Reads from one broker, leader or not, until it has everything below `endOffset` and has no more. */
async function readReplica(
  client: KafkaClient,
  { env }: ClientContext,
  { id, topic, endOffset }: { readonly id: number; readonly topic: string; readonly endOffset: number },
): Promise<Records> {
  const options = { isolation: 'read_uncommitted', waitMs: 50, bytesMax: 100_000, connectionName: topic } as const
  const decoder = new TextDecoder()
  const stored: Records = new Map()
  for (let offset = 0; ; ) {
    const target = { topic, partition: 0, offset, bytesMax: 100_000, leaderEpoch: -1 }
    const [response] = (await fetchPartitions(client, id, [target], options).catch(onlyKafkaErrors)) ?? []
    if (response?.error === 'OFFSET_OUT_OF_RANGE' && offset < endOffset) {
      // Retention is ahead of this reader. The error does not say by how much.
      stored.clear()
      offset++
    } else if (response?.error !== 'NONE') await pause(env, 200)
    else if (offset >= Math.max(endOffset, response.highWatermark)) return stored
    for (const batch of batchesIn(response?.records ?? new Uint8Array(0))) {
      for (const record of recordsOf(batch, env.compression)) {
        stored.set(record.offset, `${decoder.decode(record.key ?? undefined)}=${decoder.decode(record.value ?? undefined)}`)
        offset = Math.max(offset, record.offset + 1)
      }
    }
  }
}
