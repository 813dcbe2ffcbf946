// Measures share groups on a cluster of three brokers, ours or Apache Kafka's. The workers accept records without looking into
// them, so that the brokers are measured and not the client.
import { setTimeout as wait } from 'node:timers/promises'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { BareShareMember, type Call, joinShareGroup } from '../helpers/bare-share-member.ts'
import type { Measured } from './groups-figures.ts'

type Row = readonly [name: string, value: number]

const recordCount = 3_000_000
const recordBytes = 100
const runMsMax = 4_000
/** Kafka's brokers compile for about a minute. Both sides get the same rounds, of which only the last ones count. */
const [warmUpRounds, countedRounds] = [4, 3]
const workerCounts = [1, 4, 16]
const lockMs = 1_000
const [manyGroups, groupsPerConnection] = [1_000, 50]

export async function measureShareGroups(on: Measured): Promise<readonly Row[]> {
  const client = await connectCluster({ bootstrap: on.bootstrap, clientId: 'bench-share' }, nodeEnv({ logger: { write() {} } }))
  try {
    await createTopics(
      client,
      ['jobs', 'few'].map(name => ({ name, partitions: 1, replicationFactor: 3 })),
    )
    await fill(client, 'jobs', recordCount)
    await fill(client, 'few', 1)
    const parts = { throughput: measureThroughput, locks: measureLocks, memory: measureMemory }
    const rows: Row[] = []
    for (const [name, measure] of Object.entries(parts)) if (name.includes(on.only)) rows.push(...(await measure(client, on)))
    return rows
  } finally {
    await client.close()
  }
}

/** In batches of Kafka's default size, 16 KiB. */
async function fill(client: KafkaClient, topic: string, count: number): Promise<void> {
  const producer = new KafkaProducer({ 'linger.ms': 20, 'batch.size': 16_384 }, client)
  const value = new Uint8Array(recordBytes).fill(120)
  for (let sent = 1; sent <= count; sent++) {
    producer.send({ topic, partition: 0, value }, () => {})
    if (sent % 50_000 === 0) await producer.flush()
  }
  await producer.close()
}

/** A group that reads the topic from its start, and a way to make members for it. */
async function newGroup(client: KafkaClient, groupId: string, topic: string, settings: Record<string, string> = {}) {
  const all = Object.entries({ 'share.auto.offset.reset': 'earliest', ...settings })
  await alterConfigs(
    client,
    { type: 'group', name: groupId },
    all.map(([name, value]) => ({ name, value, operation: 'set' })),
  )
  await joinShareGroup((api, body) => client.send(api, body, { to: 'coordinator', of: 'group', key: groupId }), groupId, [topic])
  const { topicId } = await client.topic(topic)
  return (memberId: string, connectionName = memberId): BareShareMember => {
    const call: Call = (api, body) => client.send(api, body, { to: 'leader', topic, partition: 0 }, { connectionName })
    return new BareShareMember(call, groupId, memberId, [topicId])
  }
}

async function measureThroughput(client: KafkaClient, on: Measured): Promise<Row[]> {
  const runs: { workers: number; perSecond: number; cpuMs: number }[] = []
  for (let round = 0; round < warmUpRounds + countedRounds; round++)
    for (const workers of workerCounts) {
      const run = await workOff(client, on, `speed-${round}-${workers}`, workers)
      on.say(`  round ${round}, ${workers} workers: ${run.perSecond.toFixed(0)} records/s`)
      if (round >= warmUpRounds) runs.push({ workers, ...run })
    }
  return workerCounts.flatMap(workers => {
    const own = runs.filter(run => run.workers === workers)
    return [
      [`${workers} workers: records/s`, median(own.map(run => run.perSecond))],
      [`${workers} workers: brokers' CPU ms per million`, median(own.map(run => run.cpuMs))],
    ] as const
  })
}

async function workOff(client: KafkaClient, on: Measured, groupId: string, workers: number) {
  const member = await newGroup(client, groupId, 'jobs')
  // Until the leader has heard of the group's settings.
  await wait(200)
  const [startMs, cpuBefore] = [performance.now(), on.cpuSeconds()]
  let [count, endMs] = [0, startMs]
  const work = async (worker: BareShareMember) => {
    while (count < recordCount && performance.now() - startMs < runMsMax) {
      const { recordCount: got } = await worker.fetch()
      count += got
      if (got > 0) endMs = performance.now()
    }
  }
  const ids = Array.from({ length: workers }, (_, index) => `worker-${index}`)
  await Promise.all(ids.map(id => work(member(id))))
  const cpuMs = ((on.cpuSeconds() - cpuBefore) * 1000 * 1e6) / count
  for (const id of ids) client.closeConnections(id)
  return { perSecond: (count * 1000) / (endMs - startMs), cpuMs }
}

/** One worker takes a record and says nothing, while another waits for it. */
async function measureLocks(client: KafkaClient): Promise<Row[]> {
  const member = await newGroup(client, 'locks', 'few', {
    'share.record.lock.duration.ms': String(lockMs),
    'share.delivery.count.limit': '10',
  })
  await wait(200)
  const receivedMs: number[] = []
  for (let delivery = 0; delivery < 10; delivery++) {
    const worker = member(`silent-${delivery}`)
    while ((await worker.fetch({ maxWaitMs: 5_000 })).recordCount === 0);
    receivedMs.push(performance.now())
  }
  const lateMs = receivedMs.slice(1).map((atMs, index) => atMs - receivedMs[index]! - lockMs)
  return [['end of a lock to the next delivery, ms', median(lateMs)]]
}

/** Each group has a member, a session and a record in flight. */
async function measureMemory(client: KafkaClient, on: Measured): Promise<Row[]> {
  const before = on.residentMb()
  const fillConnection = async (connection: number) => {
    for (let index = 0; index < groupsPerConnection; index++) {
      const worker = (await newGroup(client, `many-${connection}-${index}`, 'few'))('worker', `many-${connection}`)
      await worker.fetch({ maxWaitMs: 100 })
    }
  }
  await Promise.all(Array.from({ length: manyGroups / groupsPerConnection }, (_, connection) => fillConnection(connection)))
  await wait(3_000)
  return [
    ['memory with 1,000 share groups, MB', on.residentMb()],
    ['of which they added, MB', on.residentMb() - before],
  ]
}

const median = (values: readonly number[]): number =>
  values.toSorted((one, other) => one - other)[values.length >> 1] ?? Number.NaN
