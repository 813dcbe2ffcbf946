// Share groups on three broker processes. The members accept records without decoding them, so that the brokers are measured and
// not the client.
import { setTimeout as wait } from 'node:timers/promises'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { BareShareMember, type Call, joinShareGroup } from '../helpers/bare-share-member.ts'
import type { Cluster, Figures, Run } from './benchmark.d.ts'
import { findMedians, median, prefixLabels, repeat } from './measure.mjs'

interface Subject {
  readonly cluster: Cluster
  readonly client: KafkaClient
}

const recordBytes = 100
const roundTimeoutMs = 4_000
/** Kafka's brokers compile for about a minute. Both sides get the same rounds, of which only the last ones count. */
const [warmUpRounds, countedRounds] = [4, 3]
const lockMs = 1_000
const groupsPerConnection = 50

export const parts = { throughput: measureThroughput, locks: measureLocks, memory: measureMemory }

export async function prepare(run: Run): Promise<Subject> {
  const cluster = await run.startCluster({ isSeparate: true, properties: { 'group.share.min.record.lock.duration.ms': lockMs } })
  const client = await connectCluster(
    { bootstrap: cluster.bootstrap, clientId: 'bench-share' },
    nodeEnv({ logger: { write() {} } }),
  )
  run.defer(() => client.close())
  const topics = ['jobs', 'few'].map(name => ({ name, partitions: 1, replicationFactor: 3 }))
  await createTopics(client, topics)
  await fill(client, 'few', 1)
  return { cluster, client }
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

async function measureThroughput(run: Run, subject: Subject): Promise<Figures> {
  const recordCount = run.scale(3_000_000)
  await fill(subject.client, 'jobs', recordCount)
  const rounds = await repeat(run.scale(warmUpRounds) + run.scale(countedRounds), async round => {
    const figures = {}
    for (const memberCount of [1, 4, 16]) {
      const measured = await consumeAll(subject, `speed-${round}-${memberCount}`, memberCount, recordCount)
      Object.assign(figures, prefixLabels(`group of ${memberCount}`, measured))
    }
    return figures
  })
  return findMedians(rounds.slice(run.scale(warmUpRounds)))
}

async function consumeAll({ client, cluster }: Subject, groupId: string, memberCount: number, recordCount: number) {
  const createMember = await newGroup(client, groupId, 'jobs')
  // Until the leader has heard of the group's settings.
  await wait(200)
  const [startMs, cpuBefore] = [performance.now(), cluster.cpuSeconds()]
  let [count, endMs] = [0, startMs]
  const consume = async (member: BareShareMember) => {
    while (count < recordCount && performance.now() - startMs < roundTimeoutMs) {
      const { recordCount: fetched } = await member.fetch()
      count += fetched
      if (fetched > 0) endMs = performance.now()
    }
  }
  const ids = Array.from({ length: memberCount }, (_, index) => `member-${index}`)
  await Promise.all(ids.map(id => consume(createMember(id))))
  const cpuMicros = ((cluster.cpuSeconds() - cpuBefore) * 1e6) / count
  for (const id of ids) client.closeConnections(id)
  return { 'records/s': (count * 1000) / (endMs - startMs), "the brokers' CPU time, µs a record": cpuMicros }
}

/** One member acquires a record and never acknowledges it, while another waits for it. */
async function measureLocks(run: Run, { client }: Subject): Promise<Figures> {
  const createMember = await newGroup(client, 'locks', 'few', {
    'share.record.lock.duration.ms': String(lockMs),
    'share.delivery.count.limit': '10',
  })
  await wait(200)
  const receivedMs: number[] = []
  for (let delivery = 0; delivery < Math.min(10, run.scale(10, 3)); delivery++) {
    const member = createMember(`silent-${delivery}`)
    while ((await member.fetch({ maxWaitMs: 5_000 })).recordCount === 0);
    receivedMs.push(performance.now())
  }
  const lateMs = receivedMs.slice(1).map((atMs, index) => atMs - receivedMs[index]! - lockMs)
  return { 'end of a lock to the next delivery, ms': median(lateMs) }
}

/** Each group has a member, a session and a record in flight. */
async function measureMemory(run: Run, { client, cluster }: Subject): Promise<Figures> {
  const connections = run.scale(20)
  const before = cluster.residentMb()
  const fillConnection = async (connection: number) => {
    for (let index = 0; index < groupsPerConnection; index++) {
      const member = (await newGroup(client, `many-${connection}-${index}`, 'few'))('member', `many-${connection}`)
      await member.fetch({ maxWaitMs: 100 })
    }
  }
  await repeat(connections, fillConnection, connections)
  await wait(run.scale(3_000))
  const after = cluster.residentMb()
  return prefixLabels(`${connections * groupsPerConnection} share groups`, { 'memory, MB': after, 'added, MB': after - before })
}
