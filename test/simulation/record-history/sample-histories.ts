import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'
import { BrokersTraffic } from '../../../src-main/local-cluster/host-traffic.ts'
import { noDisk } from '../../helpers/fakes/no-disk.ts'
import { listFalseStatements } from '../../helpers/checks/record-history/check-history.ts'
import type { ClientLog, HistorySample } from '../../helpers/checks/record-history/client-log.ts'
import { cleanupProperties } from '../cleanup-workload.ts'
import { createFaultInjector, planOf } from '../faults.ts'
import { flavourOf } from '../flavour.ts'
import { onlyKafkaErrors, pause, until } from '../../helpers/simulation/sim-clients.ts'
import { createSimCluster, type SimCluster } from '../../helpers/simulation/sim-cluster.ts'
import { createSimWorld } from '../../helpers/simulation/sim-env.ts'
import { type Applications, createLogs, findEndOffset, startApplications } from './applications.ts'
import { type Explain, startWorkbench, trackBrokers } from './simulated-workbench.ts'

interface SamplingOptions {
  readonly count: number
  /** The time before the first fault. */
  readonly calmMs: number
  /** Faults begin within this time. */
  readonly faultsMs: number
}

interface SampledRun {
  readonly samples: readonly HistorySample[]
  readonly falseStatements: readonly string[]
}

/** Calls that were under way at the last history get their responses. */
const settleMs = 4_000
/** The local brokers share the clock of the workbench, and a power loss needs the replicas' states, which nobody here follows. */
const faultKinds = ['crash', 'stop', 'pause', 'isolate', 'isolate', 'cut', 'reset', 'slow'] as const

/** Most requests are about recent records, whose state is still changing. */
function chooseRecord({ world: { random } }: Applications, log: ClientLog): HistorySample['request'] {
  const send = random.pick(random.chance(0.5) ? log.sends.slice(-12) : log.sends)
  if (random.chance(0.15)) return { kind: 'key', key: send.key }
  const { partition } = log
  if (send.offset === null || random.chance(0.2))
    return { kind: 'offset', partition, offset: random.integer(findEndOffset(log) + 2) }
  // An acknowledgement with acks=1 does not prove that the offset still belongs to this key.
  return { kind: 'offset', partition, offset: send.offset, ...(send.waitsForReplicas && { key: send.key }) }
}

async function sampleOnce(apps: Applications, explain: Explain, samples: Map<HistorySample, ClientLog>): Promise<void> {
  const log = apps.world.random.pick(apps.logs)
  if (log.sends.length === 0) return
  const request = chooseRecord(apps, log)
  const fromMs = apps.nowMs()
  try {
    const history = await explain(log.topic, request, apps.world.random.chance(0.8))
    samples.set({ fromMs, toMs: apps.nowMs(), request, history }, log)
  } catch (error) {
    if (!(error instanceof FailureError)) onlyKafkaErrors(error)
  }
}

async function setUp(apps: Applications, cluster: SimCluster): Promise<void> {
  const { env } = apps.world.start({ name: 'setup', disk: noDisk })
  for (const id of cluster.ids) cluster.start(id)
  await until(env, () => cluster.ids.every(id => cluster.running(id)?.isReady === true))
  const client = createClient({ bootstrap: cluster.bootstrap, clientId: 'setup' }, env)
  const topics = apps.logs.map(
    ({ topic, partition, configs }) => [topic, { name: topic, partitions: partition + 1, configs }] as const,
  )
  await createTopics(client, [...new Map(topics).values()])
  await client.close()
}

/** Runs one seed, requests about `count` histories while faults come and go, and checks them against the clients' final log. */
export async function sampleHistories(seed: number, { count, calmMs, faultsMs }: SamplingOptions): Promise<SampledRun> {
  const flavour = flavourOf(seed)
  const world = createSimWorld(seed, flavour.network)
  const director = world.start({ name: 'director', disk: noDisk })
  const nowMs = () => director.env.clock.nowMs()
  const traffic = new BrokersTraffic(nowMs)
  const brokers = createSimCluster(world, {
    properties: { ...flavour.properties, ...cleanupProperties },
    decorate: env => ({ ...env, clock: { ...env.clock, nowMs } }),
  })
  const cluster = trackBrokers(brokers, traffic)
  const errors: unknown[] = []
  const apps: Applications = {
    world,
    nowMs,
    bootstrap: cluster.bootstrap,
    logs: createLogs(),
    transactions: new Map(),
    sleep: delayMs => pause(director.env, delayMs),
    spawn: task => void task.catch((error: unknown) => errors.push(error)),
  }
  const samples = new Map<HistorySample, ClientLog>()
  let isOver = false
  const play = async () => {
    await setUp(apps, cluster)
    startApplications(apps)
    const explain = startWorkbench(apps, cluster, traffic)
    const faults = createFaultInjector(world, cluster, () => false)
    for (const fault of planOf(world.random.fork('faults'), cluster.ids, { faultsMs, kinds: faultKinds }))
      world.time.after(calmMs + fault.atMs, undefined, () => faults.apply(fault))
    for (let number = 0; number < count; number++) {
      await apps.sleep((calmMs + 1.5 * faultsMs) / count)
      apps.spawn(sampleOnce(apps, explain, samples))
    }
    await apps.sleep(settleMs)
    isOver = true
  }
  apps.spawn(play())
  await world.time.run(3_600_000, () => isOver || errors.length > 0)
  if (errors.length > 0 || cluster.failures.length > 0) throw errors[0] ?? new Error(cluster.failures[0])
  const falseStatements = [...samples].flatMap(([sample, log]) =>
    listFalseStatements(log, sample).map(text => `seed ${seed}, ${log.topic} ${JSON.stringify(sample.request)}: ${text}`),
  )
  return { samples: [...samples.keys()], falseStatements }
}
