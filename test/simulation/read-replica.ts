import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import type { Env } from '../../broker-core/kafka/env/env.ts'
import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { batchLastOffset } from '../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { createHistory } from '../helpers/simulation/history.ts'
import { onlyKafkaErrors, pause, simClient } from '../helpers/simulation/sim-clients.ts'
import type { SimCluster } from '../helpers/simulation/sim-cluster.ts'
import type { SimWorld } from '../helpers/simulation/sim-env.ts'

export interface Reader {
  readonly client: KafkaClient
  readonly env: Env
}

export async function connectReader(world: SimWorld, cluster: SimCluster, name: string): Promise<Reader> {
  const { env } = world.start({ name, disk: noDisk })
  const context = { env, history: createHistory(world.time), topic: '', random: world.random.fork(name), isOver: () => false }
  return { env, client: await simClient(cluster.bootstrap, name, context) }
}

const attemptsMax = 300
const fetchOptions = { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 1_000_000 } as const

/**
 * Reads from offset 0 to the high watermark, from `brokerId` or else from the leader, and retries errors as a consumer does. Returns the
 * records' offsets, or undefined if the end was not reached.
 */
export async function readReplica(
  { client, env }: Reader,
  { topic, partition }: TopicPartition,
  brokerId?: number,
): Promise<number[] | undefined> {
  async function fetchFrom(offset: number) {
    await client.refresh([topic], { timeoutMs: 1_000 })
    const { leaderId = -1, isr = [] } = (await client.topic(topic, { timeoutMs: 1_000 })).partitions[partition] ?? {}
    const from = brokerId ?? leaderId
    if (!isr.includes(from)) return undefined
    return (await fetchPartitions(client, from, [{ topic, partition, offset, bytesMax: fetchOptions.bytesMax }], fetchOptions))[0]
  }
  const offsets: number[] = []
  let offset = 0
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const response = await fetchFrom(offset).catch(onlyKafkaErrors)
    if (response?.error !== 'NONE') {
      await pause(env, 200)
      continue
    }
    for (const batch of batchesIn(response.records)) {
      for (const record of recordsOf(batch, env.compression)) offsets.push(record.offset)
      offset = batchLastOffset(batch, 0) + 1
    }
    if (offset >= response.highWatermark) return offsets
  }
  return undefined
}
