// All brokers lose their power at the same moment, while producers commit and abort transactions. The producers keep running.
import { backgroundSyncProperty } from '../../broker-core/broker/config/broker-config.ts'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { createHistory } from '../helpers/simulation/history.ts'
import { groupOf, type LedgerContext, noProgress, readCommitted, startPositions, transactLoop } from './ledger-clients.ts'
import { createLedger, type TransactionFate } from './ledger.ts'
import { compareReplicas } from './replica-files.ts'
import { onlyKafkaErrors, pause, simClient, until } from '../helpers/simulation/sim-clients.ts'
import { createSimCluster, type LogFields } from '../helpers/simulation/sim-cluster.ts'
import type { SimulatedDisk, Survival } from '../helpers/simulation/sim-disk.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'
import { setTransactionLevel } from './transaction-level.ts'

const lossWindowMs = 2_000
const properties = {
  [backgroundSyncProperty]: 'true',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '2',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  'broker.heartbeat.interval.ms': '300',
  'broker.session.timeout.ms': '1500',
}

/** A persistent local cluster in the simulation: its brokers sync in the background, and share a clock and a power supply. */
export function createMachine(seed: number, brokers: number) {
  const world = createSimWorld(seed)
  const recovered: LogFields[] = []
  const cluster = createSimCluster(world, {
    brokers,
    sharesClock: true,
    properties: {
      ...properties,
      'offsets.topic.replication.factor': String(brokers),
      'transaction.state.log.replication.factor': String(brokers),
      'transaction.state.log.min.isr': String(Math.min(2, brokers)),
    },
    watch(_id, event, fields) {
      if (event === 'transaction.recovered') recovered.push(fields)
    },
  })
  const { env } = world.start({ name: 'clients', disk: noDisk })
  const context: LedgerContext = {
    env,
    topic: 'ledger',
    partitions: 2,
    random: world.random.fork('clients'),
    history: createHistory(world.time),
    ledger: createLedger(world.time, () => {}),
    markers: { data() {}, marker() {} },
    isOver: () => false,
  }
  function powerOff(survival: Survival): void {
    for (const id of cluster.ids) {
      // This closes the connections, so that producers return at once and race with the recovery.
      cluster.running(id)?.node.process.die('killed')
      cluster.crash(id, survival)
    }
  }
  async function powerOn(): Promise<void> {
    for (const id of cluster.ids) cluster.start(id)
    await until(env, () => cluster.ids.every(id => cluster.running(id)?.isReady === true))
  }
  async function prepare(version: 1 | 2): Promise<KafkaClient> {
    await powerOn()
    const admin = await simClient(cluster.bootstrap, 'admin', context)
    await createTopics(admin, [{ name: context.topic, partitions: context.partitions, replicationFactor: brokers }])
    await setTransactionLevel(admin, context, version)
    return simClient(cluster.bootstrap, 'application', context)
  }
  /** Starts the cluster, and lets virtual time pass until the script has ended. */
  async function run(version: 1 | 2, script: (client: KafkaClient) => Promise<void>): Promise<void> {
    let isDone = false
    const result = prepare(version).then(script)
    void Promise.allSettled([result]).then(() => (isDone = true))
    await world.time.run(120_000, () => isDone || cluster.failures.length > 0)
    if (!isDone || cluster.failures.length > 0)
      throw new Error([`seed ${seed} failed`, ...cluster.failures, ...cluster.log.slice(-20)].join('\n'))
    await result
  }
  /** What read_committed consumers get. Throws if a partition stays blocked. */
  async function readAll(client: KafkaClient): Promise<string[]> {
    const values: string[] = []
    const reading: LedgerContext = {
      ...context,
      ledger: { ...context.ledger, saw: (_partition, _offset, value) => void values.push(value) },
    }
    const positions = startPositions(context)
    const deadlineMs = world.time.nowMs() + 20_000
    for (let partition = 0; partition < context.partitions; ) {
      if (world.time.nowMs() > deadlineMs) throw new Error(`partition ${partition} is blocked at offset ${positions[partition]}`)
      const ends = await readCommitted(client, reading, partition, positions).catch(onlyKafkaErrors)
      if (ends !== undefined && positions[partition] === ends.watermark) partition++
      else await pause(env, 100)
    }
    return values
  }
  /** A group's offset in the first partition. Undefined while a transaction has one pending. */
  async function readOffset(client: KafkaClient, groupId: string): Promise<number | undefined> {
    const [found] = await committedOffsets(client, groupId, {
      partitions: [{ topic: context.topic, partition: 0 }],
      requireStable: true,
    })
    return found?.error === 'NONE' ? found.offset : undefined
  }
  return { cluster, context, recovered, powerOff, powerOn, run, readAll, readOffset }
}

function writeBack(disk: SimulatedDisk, directory: string): void {
  for (const path of disk.paths().filter(it => it.startsWith(directory) && it.endsWith('.log'))) {
    const file = disk.open(path, 'write')
    file.sync()
    file.close()
  }
}

interface Attempt {
  readonly beganMs: number
  readonly values: string[]
  endedMs: number
  fate: TransactionFate
}

/** Returns the violations. With `everything`, the brokers are only killed, so nothing may be lost or need recovery. */
export async function runPowerCut(seed: number, brokers: number, version: 1 | 2, survival: Survival): Promise<string[]> {
  const { cluster, context, recovered, powerOff, powerOn, run, readAll, readOffset } = createMachine(seed, brokers)
  const { env, random } = context
  const attempts = new Map<string, Attempt>()
  const violations: string[] = []
  let isOver = false
  const producing: LedgerContext = {
    ...context,
    isOver: () => isOver,
    ledger: {
      ...context.ledger,
      begin: id => void attempts.set(id, { beganMs: env.clock.nowMs(), endedMs: Infinity, values: [], fate: 'open' }),
      sent: (id, value) => void attempts.get(id)?.values.push(value),
      ended: (id, fate) => void Object.assign(attempts.get(id) ?? {}, { fate, endedMs: env.clock.nowMs() }),
    },
  }
  const hasCommitted = (name: string, sinceMs: number) =>
    [...attempts].some(([id, it]) => id.startsWith(name) && it.fate === 'committed' && it.beganMs > sinceMs)

  await run(version, async client => {
    const producers = ['a', 'b', 'c'].map(name => ({ name, progress: noProgress() }))
    // The first producer begins nothing after the cut, so no later marker of its own can unblock a partition.
    let isCut = false
    const loops = producers.map(({ name, progress }, index) =>
      transactLoop(client, index === 0 ? { ...producing, isOver: () => isCut } : producing, name, progress),
    )
    await until(env, () => producers.every(it => hasCommitted(it.name, 0)))
    await pause(env, lossWindowMs + random.between(100, 1_500))
    const cutMs = env.clock.nowMs()
    isCut = true
    // The operating system writes some files back by itself, so one log may keep a second more than another.
    for (const partition of [`${context.topic}-0`, '__transaction_state-0']) {
      for (const id of cluster.ids) writeBack(cluster.diskOf(id), `/broker-${id}/${partition}/`)
    }
    powerOff(survival)
    await powerOn()
    await until(env, () => producers.slice(1).every(it => hasCommitted(it.name, cutMs)))
    isOver = true
    await Promise.all(loops)
    // An abandoned transaction times out meanwhile.
    await pause(env, 12_000)
    const visible = await readAll(client)
    for (const [id, { beganMs, endedMs, fate, values }] of attempts) {
      const count = visible.filter(value => values.includes(value)).length
      const isSafe = survival === 'everything' || endedMs < cutMs - lossWindowMs || beganMs > cutMs
      const isWrong = fate === 'aborted' ? count > 0 : fate === 'committed' && isSafe && count !== values.length
      if (isWrong) violations.push(`${id}, ${fate} ${endedMs - cutMs} ms after the cut: ${count} of ${values.length} are visible`)
    }
    for (const { name, progress } of producers) {
      const offset = await readOffset(client, groupOf(name))
      if (offset === undefined || progress.never.has(offset))
        violations.push(`the offset of ${name} is pending or aborted: ${offset}`)
    }
  })
  if (survival === 'everything') violations.push(...recovered.map(it => `needless recovery: ${JSON.stringify(it)}`))
  return [...violations, ...compareReplicas(cluster, context.topic, context.partitions)]
}
