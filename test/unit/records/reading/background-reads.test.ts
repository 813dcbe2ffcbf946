import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { readPartition } from '../../../../broker-core/client/reading/read-partition.ts'
import { BudgetExhausted, createBackgroundClients } from '../../../../src-main/records/reading/background-reads.ts'
import { scriptedCluster, type ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

let cluster: ScriptedCluster
let client: KafkaClient
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  client = cluster.client()
})
afterEach(async () => {
  vi.restoreAllMocks()
  await client.close()
})

/** Serves a topic whose batches have one record of this size. */
async function serve(topicId: string, sizes: readonly number[]): Promise<void> {
  const log = new ScriptedLog()
  for (const size of sizes) log.append(['x'.repeat(size)])
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId })
  log.serve(cluster)
  await client.refresh(['t'])
}

const readBytes = async (reader: KafkaClient, offset: number): Promise<number> =>
  (await readPartition(reader, { topic: 't', partition: 0, offset, isolation: 'read_committed', bytesMax: 1 })).bytes
const countFetches = () => cluster.heard.filter(it => it.api === 'Fetch').length

it('fetches a batch once for all purposes, and again when the topic has been recreated', async () => {
  const clientFor = createBackgroundClients(client)
  await serve('AAAAAAAAAAAAAAAAAAAAAg', [100])
  const bytes = await readBytes(clientFor('histogram'), 0)
  expect(await readBytes(clientFor('monitoring'), 0)).toBe(bytes)
  expect(countFetches()).toBe(1)
  await serve('AAAAAAAAAAAAAAAAAAAAAw', [110])
  expect(await readBytes(clientFor('monitoring'), 0)).toBe(bytes + 10)
})

it('stops before the budget is exceeded, and has a new one after ten minutes', async () => {
  const worker = createBackgroundClients(client)('worker')
  await serve('AAAAAAAAAAAAAAAAAAAAAg', [700_000, 700_000, 700_000, 700_000])
  for (const offset of [0, 1]) await readBytes(worker, offset)
  await expect(readBytes(worker, 2)).rejects.toThrow(BudgetExhausted)
  expect(countFetches()).toBe(2)
  const { clock } = client.env
  vi.spyOn(clock, 'monotonicMs').mockReturnValue(clock.monotonicMs() + 600_000)
  for (const offset of [2, 3]) expect(await readBytes(worker, offset)).toBeGreaterThan(700_000)
})

it('gives monitoring a budget for each partition of the offsets topic', async () => {
  const topic = '__consumer_offsets'
  const log = new ScriptedLog()
  log.append(['x'.repeat(1_800_000)])
  log.append(['x'])
  cluster.topics.set(topic, { leaderId: 1, leaderEpoch: 1, others: [1] })
  ScriptedLog.serveAll(cluster, [log, log])
  const monitoring = createBackgroundClients(client)('monitoring')
  const read = (partition: number, offset: number) =>
    readPartition(monitoring, { topic, partition, offset, isolation: 'read_committed', bytesMax: 1 })
  await read(0, 0)
  await expect(read(0, 1)).rejects.toThrow(BudgetExhausted)
  expect((await read(1, 1)).nextOffset).toBe(2)
})
