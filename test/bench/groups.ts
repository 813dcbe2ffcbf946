// Consumer groups and transactions on three broker processes. Both sides get our own client, because hundreds of members and
// pipelined commits cost it little.
import { setTimeout as wait } from 'node:timers/promises'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { alterGroupOffsets, committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import { type ConsumingProgram, type MemberProperties, startConsuming } from '../helpers/consuming-program.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { partitionFor } from '../../broker-core/broker/coordinator/runtime/partitioner.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import type { Cluster, Figures, Run } from './benchmark.d.ts'
import { findMedians, measureRate, median, prefixLabels, quantile, repeat, timeMs, waitUntil } from './measure.mjs'

interface Subject {
  readonly cluster: Cluster
  readonly client: KafkaClient
}

type Protocol = 'classic' | 'consumer'

const protocols: readonly Protocol[] = ['classic', 'consumer']
const text = new TextEncoder()
const windowMs = 4_000
const stepTimeoutMs = 120_000
/** On both sides, a member's session expires after 6 s, and members of the new protocol send a heartbeat every second. */
const brokerProperties = {
  'group.consumer.min.session.timeout.ms': 6_000,
  'group.consumer.session.timeout.ms': 6_000,
  'group.consumer.min.heartbeat.interval.ms': 1_000,
  'group.consumer.heartbeat.interval.ms': 1_000,
}
/**
 * A client has enough connections for this many members. With more, the long polls of some would delay the heartbeats of others.
 */
const membersPerClient = 25
const offsetsPartitions = 50
const groupOffset = 42

const newClient = (bootstrap: string): Promise<KafkaClient> =>
  connectCluster({ bootstrap, clientId: 'bench-groups' }, nodeEnv({ logger: { write() {} } }))

export const parts = {
  rebalances: forEachProtocol(measureRebalances),
  commits: measureCommits,
  transactions: measureTransactions,
  members: forEachProtocol(measureManyMembers),
  memory: measureIdleGroups,
  failover: measureFailover,
}

export async function prepare(run: Run): Promise<Subject> {
  const cluster = await run.startCluster({ isSeparate: true, properties: brokerProperties })
  const client = await newClient(cluster.bootstrap)
  run.defer(() => client.close())
  await createTopics(client, [{ name: 'small', partitions: 4, replicationFactor: 3 }])
  for (const partition of [0, 1, 2, 3]) await persistently(() => writeRecord(client, partition))
  return { cluster, client }
}

function forEachProtocol(measure: (run: Run, subject: Subject, protocol: Protocol) => Promise<Figures>) {
  return async (run: Run, subject: Subject): Promise<Figures> => {
    const figures = {}
    for (const protocol of protocols) Object.assign(figures, prefixLabels(protocol, await measure(run, subject, protocol)))
    return figures
  }
}

async function writeRecord(client: KafkaClient, partition: number): Promise<void> {
  const producer = new KafkaProducer({ 'enable.idempotence': false }, client)
  try {
    await producer.send({ topic: 'small', partition, key: null, value: text.encode('a record') })
  } finally {
    await producer.close()
  }
}

/** A cluster that has just started may need some time, and more than one attempt. */
async function persistently(work: () => Promise<void>): Promise<void> {
  const deadline = performance.now() + stepTimeoutMs
  for (;;) {
    try {
      await work()
      return
    } catch (error) {
      if (performance.now() > deadline) throw error
      await wait(500)
    }
  }
}

const newMember = (
  client: KafkaClient,
  topic: string,
  properties: MemberProperties,
  receive: () => void = () => undefined,
): ConsumingProgram => {
  const timing = { 'heartbeat.interval.ms': 1_000, 'session.timeout.ms': 6_000 }
  return startConsuming(
    client,
    { 'auto.offset.reset': 'earliest', 'enable.auto.commit': false, ...timing, ...properties },
    [topic],
    { receive },
  )
}

const ownedBy = (consumer: ConsumingProgram): number =>
  consumer.status().state === 'stable' ? consumer.status().assignment.length : 0

/** Measures a lone consumer, a second one that joins, and the death of the first. */
async function measureRebalances(run: Run, { client }: Subject, protocol: Protocol): Promise<Figures> {
  const rounds = await repeat(run.scale(3), async round => {
    const properties = { 'group.id': `life-${protocol}-${round}`, 'group.protocol': protocol }
    let hasReceived = false
    const one = newMember(client, 'small', properties, () => (hasReceived = true))
    const firstMs = await timeMs(() => waitUntil('a record is consumed', () => hasReceived))
    await waitUntil('the first member has all partitions', () => ownedBy(one) === 4)
    // If both members sent heartbeats at the same moments, chance would decide whether the second one learns with its first
    // heartbeat that the first one gave up partitions.
    await wait(500)
    const two = newMember(client, 'small', properties)
    const joinMs = await timeMs(() => waitUntil('each member has two partitions', () => ownedBy(one) === 2 && ownedBy(two) === 2))
    one.crash()
    const deathMs = await timeMs(() => waitUntil('the survivor has all partitions', () => ownedBy(two) === 4))
    await two.leave()
    return { 'first record of a new group, ms': firstMs, 'a second member joins, ms': joinMs, 'a member dies, ms': deathMs }
  })
  return findMedians(rounds)
}

const commit = (client: KafkaClient, groupId: string, offset: number, topic = 'small', partition = 0) =>
  alterGroupOffsets(client, groupId, [{ topic, partition, offset }])

/** Each group member has its own connection, on which requests wait for each other. */
async function measureCommits(run: Run, { client, cluster }: Subject): Promise<Figures> {
  const commitOnce = (offset: number) => timeMs(() => commit(client, 'commits', offset))
  await repeat(run.scale(50), commitOnce)
  const alone = await repeat(run.scale(250), commitOnce)
  const members = await repeat(run.scale(64), async at => ({
    client: await newClient(cluster.bootstrap),
    groupId: `commits-${at % 16}`,
  }))
  await Promise.all(members.map(member => commit(member.client, member.groupId, 0)))
  const perSecond = await measureRate(run.scale(windowMs), members, member => commit(member.client, member.groupId, 1))
  await Promise.all(members.map(member => member.client.close()))
  return { [`commits of ${members.length} clients, per second`]: perSecond, 'one commit at a time, p50, ms': median(alone) }
}

async function measureTransactions(run: Run, { cluster: { bootstrap } }: Subject): Promise<Figures> {
  const figures = {}
  for (const count of [1, 8]) {
    const clients = await Promise.all(Array.from({ length: count }, () => newClient(bootstrap)))
    const producers = clients.map(
      (client, at) => new KafkaProducer({ 'transactional.id': `bench-${count}-${at}`, 'linger.ms': 0 }, client),
    )
    const commitMs: number[] = []
    const transact = async (producer: (typeof producers)[number]) => {
      producer.beginTransaction()
      const at = producers.indexOf(producer)
      await producer.send({ topic: 'small', partition: at % 4, key: null, value: text.encode('a record') })
      commitMs.push(await timeMs(() => producer.commitTransaction()))
    }
    for (let i = 0; i < 20; i++) await Promise.all(producers.map(transact))
    commitMs.length = 0
    const perSecond = await measureRate(run.scale(windowMs), producers, transact)
    const measured = {
      'transactions/s': perSecond,
      'commit, p50, ms': median(commitMs),
      'commit, p99, ms': quantile(commitMs, 0.99),
    }
    Object.assign(figures, prefixLabels(count === 1 ? 'one producer' : `${count} producers`, measured))
    await Promise.all(producers.map(producer => producer.close()))
    await Promise.all(clients.map(client => client.close()))
  }
  return figures
}

async function measureManyMembers(run: Run, { client, cluster }: Subject, protocol: Protocol): Promise<Figures> {
  const clientCount = run.scale(8)
  const memberCount = clientCount * membersPerClient
  const groupId = `many-${protocol}`
  await createTopics(client, [{ name: groupId, partitions: memberCount, replicationFactor: 3 }])
  // A long session, since this measures how long many members take, not how soon one that starts late is missed.
  const longSessionTimeout = { name: 'consumer.session.timeout.ms', operation: 'set', value: '45000' } as const
  await alterConfigs(client, { type: 'group', name: groupId }, [longSessionTimeout])
  const properties = {
    'group.id': groupId,
    'group.protocol': protocol,
    'fetch.max.wait.ms': 5_000,
    'session.timeout.ms': 45_000,
  }
  const clients = await repeat(clientCount, () => newClient(cluster.bootstrap))
  const startedAt = performance.now()
  const members = clients.flatMap(one => Array.from({ length: membersPerClient }, () => newMember(one, groupId, properties)))
  try {
    await waitUntil('each member has one partition', () => members.every(member => ownedBy(member) === 1))
    return { [`${memberCount} members until stable, ms`]: performance.now() - startedAt }
  } finally {
    for (const member of members) member.crash()
    await Promise.all(clients.map(one => one.close()))
  }
}

async function measureIdleGroups(run: Run, { client, cluster }: Subject): Promise<Figures> {
  const count = run.scale(10_000)
  await wait(run.scale(10_000))
  const before = cluster.residentMb()
  await repeat(count, at => commit(client, `idle-${at}`, groupOffset), 64)
  await wait(run.scale(10_000))
  return { 'memory of an idle group, KB': ((cluster.residentMb() - before) * 1024) / count }
}

/** Kills the coordinator of a partition with many records. It also coordinates hundreds of groups in other partitions. */
async function measureFailover(run: Run, { client, cluster }: Subject): Promise<Figures> {
  const partitions = run.scale(1_000)
  await createTopics(client, [{ name: 'wide', partitions, replicationFactor: 1 }])
  const offsets = Array.from({ length: partitions }, (_, partition) => ({ topic: 'wide', partition, offset: groupOffset }))
  await repeat(run.scale(300), () => alterGroupOffsets(client, 'large', offsets), 4)
  const groupIds = Array.from({ length: run.scale(1_000, 50) }, (_, at) => `idle-${at}`)
  await repeat(groupIds.length, at => commit(client, `idle-${at}`, groupOffset), 64)
  const victim = await client.coordinator('group', 'large')
  const orphans: string[] = []
  for (const groupId of groupIds) {
    const isBeside = partitionFor(groupId, offsetsPartitions) !== partitionFor('large', offsetsPartitions)
    if (isBeside && (await client.coordinator('group', groupId)) === victim) orphans.push(groupId)
  }
  const killedAt = performance.now()
  await cluster.stopBroker(victim, 'SIGKILL')
  const fetchOffset = async (groupId: string) => {
    const options = { partitions: [{ topic: 'small', partition: 0 }], timeoutMs: stepTimeoutMs }
    const [found] = await committedOffsets(client, groupId, options)
    if (found?.offset !== groupOffset) throw new Error(`${groupId} lost its offset: ${JSON.stringify(found)}`)
    return performance.now() - killedAt
  }
  const fetchMs = await Promise.all(orphans.map(fetchOffset))
  await cluster.startBroker(victim)
  const figures = { 'first response, ms': Math.min(...fetchMs), 'last response, ms': Math.max(...fetchMs) }
  return prefixLabels(`coordinator of ${groupIds.length} groups killed`, figures)
}
