import { deleteRecordsBefore } from '../../../broker-core/client/admin/delete-records.ts'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { KafkaConsumer } from '../../../broker-core/client/consumer/consumer.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { noDisk } from '../../helpers/fakes/no-disk.ts'
import type { MemberProperties } from '../../helpers/clients/consuming-program.ts'
import {
  type ClientLog,
  createClientLog,
  createTransaction,
  type LoggedConsumer,
  type LoggedTransaction,
} from '../../helpers/checks/record-history/client-log.ts'
import { onlyKafkaErrors, pause } from '../../helpers/simulation/sim-clients.ts'
import type { SimWorld } from '../../helpers/simulation/sim-env.ts'
import { logRequests } from './logging-client.ts'

export interface Applications {
  readonly world: SimWorld
  readonly bootstrap: string
  readonly logs: readonly ClientLog[]
  readonly transactions: Map<string, LoggedTransaction>
  readonly nowMs: () => number
  readonly sleep: (delayMs: number) => Promise<void>
  /** Runs a task in the background, and fails the run if it throws. */
  readonly spawn: (task: Promise<unknown>) => void
}

const sizeLimit = { 'max.message.bytes': '2000' }

export function createLogs(): ClientLog[] {
  const orders = [0, 1].map(partition => createClientLog('orders', partition, sizeLimit))
  for (const log of orders) log.otherPartitions.push(...orders.filter(it => it !== log))
  return [
    ...orders,
    createClientLog('profiles', 0, { ...sizeLimit, 'cleanup.policy': 'compact' }),
    createClientLog('metrics', 0, { ...sizeLimit, 'retention.ms': '5000' }),
  ]
}

export const findEndOffset = (log: ClientLog): number => Math.max(0, ...log.sends.slice(-20).map(it => (it.offset ?? -1) + 1))

function connect(apps: Applications, clientId: string, consumer: LoggedConsumer | null = null) {
  const { env, process } = apps.world.start({ name: `${clientId}-${apps.world.random.integer(1e9)}`, disk: noDisk })
  const timeouts = { requestTimeoutMs: 3_000, connectTimeoutMs: 1_000, apiTimeoutMs: 10_000, metadataMaxAgeMs: 2_000 }
  // Timestamps decide about retention, so all clients share the clock of the log.
  const clock = { ...env.clock, nowMs: apps.nowMs }
  const client = createClient({ bootstrap: apps.bootstrap, clientId, ...timeouts }, { ...env, clock })
  return { process, client: logRequests({ ...apps, client, consumer }) }
}

function createRecord({ world: { random } }: Applications, { topic, partition }: ClientLog) {
  const id = `${random.integer(1e9)}x${random.integer(1e9)}`
  const key = `${partition}-${random.chance(topic === 'profiles' ? 0.8 : 0.3) ? `common-${random.integer(4)}` : id}`
  return { topic, partition, key, value: `record-${id}` }
}

/** With acks=1, an isolated leader acknowledges records that are lost. Retries then also produce duplicates. */
async function produceRecords(apps: Applications, acks: 'all' | 1): Promise<void> {
  const { random } = apps.world
  const { client } = connect(apps, `web-${acks}`)
  const producer = new KafkaProducer({ acks, 'enable.idempotence': acks === 'all', 'linger.ms': 20 }, client)
  for (;;) {
    const log = random.pick(apps.logs)
    for (let count = 1 + random.integer(3); count > 0; count--) producer.send(createRecord(apps, log), () => {})
    await apps.sleep(random.between(30, 500))
    if (acks === 'all' || !random.chance(0.1)) continue
    // An oversized batch with several records would be split and sent again.
    await producer.flush()
    const record = createRecord(apps, log)
    await producer.send({ ...record, value: record.value.padEnd(3_000, '.') }).catch(onlyKafkaErrors)
  }
}

/** Any error ends the producer, and its successor aborts the open transaction. */
async function produceTransactions(apps: Applications): Promise<void> {
  const { random } = apps.world
  const { client, process } = connect(apps, 'payments')
  const producer = new KafkaProducer({ 'transactional.id': 'payments', 'transaction.timeout.ms': 900_000 }, client)
  let transaction = createTransaction()
  try {
    await producer.initTransactions()
    for (;;) {
      transaction = createTransaction()
      producer.beginTransaction()
      const records = Array.from({ length: 1 + random.integer(4) }, () => createRecord(apps, random.pick(apps.logs.slice(0, 3))))
      for (const { value } of records) apps.transactions.set(value, transaction)
      await Promise.all(records.map(record => producer.send(record)))
      await apps.sleep(random.between(0, 1_500))
      const isCommit = random.chance(0.6)
      transaction[isCommit ? 'commitRequestedMs' : 'abortRequestedMs'] = apps.nowMs()
      await (isCommit ? producer.commitTransaction() : producer.abortTransaction())
      transaction.isCommitted = isCommit
      await apps.sleep(random.between(0, 1_500))
    }
  } catch (error) {
    onlyKafkaErrors(error)
  }
  transaction.abortRequestedMs = Math.min(transaction.abortRequestedMs, apps.nowMs())
  process.die()
  apps.spawn(apps.sleep(500).then(() => produceTransactions(apps)))
}

interface ConsumerPlan {
  readonly group: string | null
  readonly clientId: string
  readonly properties?: Partial<MemberProperties> & { readonly 'isolation.level'?: 'read_committed' }
  readonly seekChance?: number
  /** The consumer seeks back to this offset of each partition again and again. */
  readonly poisonOffset?: number
}

const consumerDefaults = {
  'session.timeout.ms': 6_000,
  'heartbeat.interval.ms': 1_000,
  'max.poll.interval.ms': 8_000,
  'auto.offset.reset': 'earliest',
  'auto.commit.interval.ms': 700,
} as const

/** Consumes for a while, and then leaves its group or crashes. */
async function consume(apps: Applications, plan: ConsumerPlan, forMs: number): Promise<void> {
  const { random } = apps.world
  const { group, clientId, properties, seekChance = 0, poisonOffset = Infinity } = plan
  const isReadCommitted = properties?.['isolation.level'] === 'read_committed'
  const logged = { group, clientId, isReadCommitted, memberIds: new Set<string>() }
  const { client, process } = connect(apps, clientId, logged)
  const consumer = new KafkaConsumer({ ...consumerDefaults, ...properties, ...(group && { 'group.id': group }) }, client)
  if (group === null) consumer.assign(apps.logs.map(({ topic, partition }) => ({ topic, partition })))
  else consumer.subscribe(poisonOffset === Infinity ? [...new Set(apps.logs.map(it => it.topic))] : ['orders'])
  const life = { isOver: false }
  const poll = async () => {
    const records = (await consumer.poll(1_000).catch(onlyKafkaErrors)) ?? []
    for (const log of apps.logs) {
      const last = records.findLast(it => it.topic === log.topic && it.partition === log.partition)?.offset
      if (last === undefined || (last < poisonOffset && !random.chance(seekChance))) continue
      const offset = last < poisonOffset ? Math.max(0, last - 5 + random.integer(12)) : poisonOffset
      log.jumps.push({ fromMs: apps.nowMs(), toMs: apps.nowMs(), consumer: logged, offset, by: 'seek' })
      consumer.seek(log, offset)
    }
    await pause(client.env, poisonOffset === Infinity ? random.between(0, 300) : 1_500)
  }
  const polling = (async () => {
    while (!life.isOver) await poll()
  })()
  apps.spawn(polling)
  await apps.sleep(forMs)
  life.isOver = true
  if (random.chance(0.7)) await Promise.race([polling.then(() => consumer.close()).catch(onlyKafkaErrors), apps.sleep(3_000)])
  process.die(random.pick(['killed', 'power-lost'] as const))
}

async function rotateMembers(apps: Applications, plan: ConsumerPlan): Promise<void> {
  for (;;) {
    await consume(apps, plan, apps.world.random.between(4_000, 20_000))
    await apps.sleep(apps.world.random.between(50, 2_000))
  }
}

/** A group that starts late and is often down. Meanwhile, an operator resets its offsets and deletes records. */
async function runBatchJob(apps: Applications, plan: ConsumerPlan): Promise<void> {
  const { random } = apps.world
  const { client } = connect(apps, 'operator')
  await apps.sleep(random.between(1_000, 6_000))
  for (;;) {
    await consume(apps, plan, random.between(2_000, 5_000))
    await apps.sleep(random.between(1_000, 8_000))
    for (const log of apps.logs) {
      const { topic, partition } = log
      const offset = Math.max(0, findEndOffset(log) - random.integer(30))
      if (random.chance(0.5)) await alterGroupOffsets(client, 'reports', [{ topic, partition, offset }]).catch(onlyKafkaErrors)
      if (topic === 'profiles' || !random.chance(0.15)) continue
      const deletion = { fromMs: apps.nowMs(), toMs: Infinity, beforeOffset: offset }
      log.deletions.push(deletion)
      const results = await deleteRecordsBefore(client, [{ topic, partition, beforeOffset: offset }]).catch(onlyKafkaErrors)
      if (results?.[0]?.error === 'NONE') deletion.toMs = apps.nowMs()
    }
  }
}

/** Starts producers, groups of both protocols and isolation levels, and a consumer without a group. They run until the world ends. */
export function startApplications(apps: Applications): void {
  const { random } = apps.world
  const sharesClientId = random.chance(0.3)
  const named = (group: string | null) => ({ group, clientId: sharesClientId ? 'app' : `${group ?? 'viewer'}-app` })
  const billing = { ...named('billing'), properties: { 'isolation.level': 'read_committed' } } as const
  const audit = { ...named('audit'), properties: { 'group.protocol': 'consumer' }, seekChance: 0.04 } as const
  const tasks = [
    produceRecords(apps, 'all'),
    produceRecords(apps, 1),
    produceTransactions(apps),
    ...[billing, billing, audit, audit].map(plan => rotateMembers(apps, plan)),
    runBatchJob(apps, { ...named('reports'), properties: { 'auto.offset.reset': 'latest' } }),
    consume(apps, { ...named('shipping'), poisonOffset: 5 + random.integer(10) }, 3_600_000),
    consume(apps, named(null), 3_600_000),
  ]
  for (const task of tasks) apps.spawn(task)
}
