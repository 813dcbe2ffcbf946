import { expect, it } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import { segmentFileName } from '../../broker-core/kafka/model/file-names.ts'
import { encodeBatch } from '../../broker-core/kafka/records/batch-writer.ts'
import { sampleCases } from '../helpers/project/bulk.ts'
import { connectReader, readReplica } from './read-replica.ts'
import { compareReplicas } from './replica-files.ts'
import { sendOnce } from '../helpers/simulation/sim-clients.ts'
import { createSimCluster } from '../helpers/simulation/sim-cluster.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'

const topic = 'orders'
const allOffsets = [0, 1, 2, 3, 4]

/** Three brokers, and a partition led by broker 1 with one record in each of five segments. */
async function start(replicas: readonly number[], minInsyncReplicas = 1) {
  const world = createSimWorld(1)
  const reports: string[] = []
  const cluster = createSimCluster(world, {
    properties: { 'log.roll.ms': '1000', 'min.insync.replicas': `${minInsyncReplicas}` },
    watch(id, event, { offsets }) {
      if (event === 'log.records-lost') reports.push(`${id} lost ${offsets}`)
      if (event === 'log.lost-records-recovered') reports.push(`${id} recovered ${offsets}`)
    },
  })
  async function settle<T>(work: Promise<T>): Promise<T> {
    let isDone = false
    const result = work.finally(() => (isDone = true))
    await world.time.run(120_000, () => isDone)
    await world.time.run(1_000)
    expect([isDone, cluster.failures]).toEqual([true, []])
    return await result
  }
  async function startBrokers(...ids: number[]): Promise<void> {
    for (const id of ids) cluster.start(id)
    await world.time.run(30_000, () => ids.every(id => cluster.running(id)?.isReady === true))
    await world.time.run(3_000)
  }
  await startBrokers(...cluster.ids)
  const reader = await settle(connectReader(world, cluster, 'clients'))
  const { client, env } = reader
  await settle(createTopics(client, [{ name: topic, assignments: [replicas] }]))
  async function send() {
    await settle(client.refresh([topic]))
    // Smaller records would be served from memory.
    const records = [{ timestampMs: env.clock.nowMs(), key: null, value: new Uint8Array(5_000).fill(1) }]
    return await settle(sendOnce(client, topic, 0, encodeBatch({ records }, env)))
  }
  for (const offset of allOffsets) expect(await send()).toBe(offset)
  const pathOf = (id: number, offset: number) => `/broker-${id}/${topic}-0/${segmentFileName(offset, '.log')}`
  return {
    cluster,
    reports,
    send,
    startBrokers,
    stop: (...ids: number[]) => settle(Promise.all(ids.map(id => cluster.stop(id, { handsOver: ids.length === 1 })))),
    read: (brokerId?: number) => settle(readReplica(reader, { topic, partition: 0 }, brokerId)),
    async fetchError(brokerId: number, offset: number) {
      const options = { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 1 } as const
      const [response] = await settle(fetchPartitions(client, brokerId, [{ topic, partition: 0, offset, bytesMax: 1 }], options))
      return response?.error
    },
    zero: (id: number, offset: number) => cluster.diskOf(id).bytesOf(pathOf(id, offset)).fill(0),
    remove: (id: number, offset: number) => cluster.diskOf(id).lose(pathOf(id, offset)),
  }
}

const cases: Record<string, () => Promise<void>> = {
  async 'the third replica heals a leader and its damaged successor'() {
    const { cluster, read, reports, zero } = await start([1, 2, 3])
    zero(1, 1)
    zero(2, 3)
    expect([await read(), reports]).toEqual([allOffsets, []])
    expect(compareReplicas(cluster, topic, 1)).toEqual([])
  },
  async 'a truncated former leader sends its consumers away'() {
    const { fetchError, stop, zero } = await start([1, 2, 3])
    await stop(3)
    for (const id of [1, 2]) zero(id, 1)
    expect([await fetchError(1, 1), await fetchError(1, 4)]).toEqual(['KAFKA_STORAGE_ERROR', 'NOT_LEADER_OR_FOLLOWER'])
  },
  async 'a follower heals when it is read'() {
    const { cluster, read, reports, zero } = await start([1, 2, 3])
    zero(3, 4)
    expect([await read(3), reports]).toEqual([allOffsets, []])
    expect(compareReplicas(cluster, topic, 1)).toEqual([])
  },
  async 'the only replica reports each loss, and stays usable'() {
    const { read, reports, send, zero } = await start([1])
    zero(1, 1)
    expect(await read()).toEqual([0, 2, 3, 4])
    zero(1, 3)
    expect([await read(), await send()]).toEqual([[0, 2, 4], 5])
    expect(reports).toEqual(['1 lost offset 1', '1 lost offsets 1 and 3'])
  },
  async 'records that were reported as lost return with a stopped replica, also after a restart'() {
    const { read, reports, send, startBrokers, stop, zero } = await start([1, 2])
    await stop(2)
    zero(1, 0)
    expect([await read(), await send()]).toEqual([[1, 2, 3, 4], 5])
    await stop(1, 3)
    await startBrokers(1, 2, 3)
    expect(await read(1)).toEqual([...allOffsets, 5])
    expect(reports).toEqual(['1 lost offset 0', '1 recovered offset 0'])
  },
  async 'a partition whose replicas have all lost their newest record accepts acks=all again'() {
    const { read, reports, send, zero } = await start([1, 2, 3], 2)
    for (const id of [1, 2, 3]) zero(id, 4)
    expect([await read(), await send(), reports]).toEqual([[0, 1, 2, 3], 6, ['3 lost offset 4']])
  },
  async 'the only copy is kept if the new leader turns out to be damaged'() {
    const { cluster, read, reports, zero } = await start([1, 2])
    zero(1, 1)
    zero(2, 3)
    expect([await read(), reports]).toEqual([[0, 1, 2, 4], ['2 lost offset 3']])
    expect(cluster.diskOf(1).paths()).toContainEqual(expect.stringMatching(/-stray\/0+3\.log$/))
  },
  async 'a follower keeps the first records, which its leader lacked at the start'() {
    const { read, remove, startBrokers, stop } = await start([1, 2])
    await stop(1, 2, 3)
    remove(1, 0)
    remove(2, 4)
    await startBrokers(1, 2, 3)
    expect([await read(1), await read(2)]).toEqual([allOffsets, allOffsets])
  },
}

it.each(sampleCases(Object.entries(cases), 1))('LEAD-14: %s', (_, run) => run())
