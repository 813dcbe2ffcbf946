import { createFaultInjector, planOf, type Fault, type PlanOptions, usualKinds } from './faults.ts'
import { type FileRules, fileRules } from '../helpers/simulation/file-rules.ts'
import { flavourOf } from './flavour.ts'
import { createHistory } from '../helpers/simulation/history.ts'
import { startJournal } from './journal-workload.ts'
import { compareMetadataLogs, findFencedLeaders } from './replica-files.ts'
import { createSimCluster, type SimCluster, type SimClusterOptions } from '../helpers/simulation/sim-cluster.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'
import type { Run, StartWorkload, Workload } from './workload.ts'

export interface ScenarioOptions extends PlanOptions {
  readonly partitions?: number
  readonly cluster?: SimClusterOptions
  /** Added to the broker properties of the seed. */
  readonly properties?: Readonly<Record<string, string>> | undefined
  /** Default: those of Linux. */
  readonly fileRules?: FileRules
  /** The clients of the cluster. Default: the journal. */
  readonly workload?: StartWorkload
  /** Replaces the faults of the seed, to replay some of them. */
  readonly plan?: readonly Fault[]
}

interface Played {
  readonly acknowledged: number
  /** How many faults cost a broker records or files. */
  readonly lossCount: number
}

export interface Outcome extends Played {
  readonly seed: number
  readonly violations: readonly string[]
  /** How many calls the disks refused because a file was in use. */
  readonly busyCount: number
  readonly events: number
  /** A digest of all events and of all bytes between processes. */
  readonly digest: number
  readonly virtualMs: number
  readonly plan: readonly Fault[]
  /** The log lines of the brokers, identical for the same seed. */
  readonly trace: readonly string[]
}

/**
 * Options that make brokers lose files, beside those of the workload. Odd seeds have the local cluster's `min.insync.replicas` of 1. They
 * have no other faults, which could leave a record on the damaged broker alone.
 */
export function withLostFiles(seed: number, options: ScenarioOptions): ScenarioOptions {
  const hasOtherFaults = seed % 2 === 0
  return {
    ...options,
    kinds: hasOtherFaults ? [...usualKinds, ...usualKinds.map(() => 'lose-files' as const)] : ['lose-files'],
    properties: { 'log.roll.ms': '700', ...options.properties, 'min.insync.replicas': hasOtherFaults ? '2' : '1' },
    cluster: { ...options.cluster, hasDynamicVoters: true },
  }
}

const startMs = 60_000
const convergeMs = 120_000

/**
 * Runs one seed: three brokers and their clients, with the planned faults. Then all faults are repaired, and the cluster must
 * agree with everything that it ever told its clients. Never throws for errors of the brokers; they are in `violations`.
 */
export async function runScenario(seed: number, options: ScenarioOptions = {}): Promise<Outcome> {
  const flavour = flavourOf(seed)
  const world = createSimWorld(seed, flavour.network)
  const history = createHistory(world.time)
  const lossReports: string[] = []
  const watch: SimClusterOptions['watch'] = (id, event, { role, epoch }) => {
    if (event === 'raft.role-changed' && role === 'leader') history.sawLeader('the quorum', Number(epoch), id)
    // With three replicas and at most one that lacks records, every leader has all that were committed.
    if (event === 'log.committed-records-removed') history.violated(`broker ${id} truncated committed records`)
    if (event === 'log.records-missing' || event === 'log.records-lost') lossReports.push(`broker ${id}: ${event}`)
  }
  const cluster = createSimCluster(world, {
    logLevel: 'info',
    watch,
    properties: { ...flavour.properties, ...options.properties },
    fileRules: options.fileRules ?? fileRules.linux,
    ...options.cluster,
  })
  const run: Run = { world, cluster, history, partitions: options.partitions ?? 2, producers: flavour.producersPerPartition }
  const plan = options.plan ?? planOf(world.random.fork('faults'), run.cluster.ids, options)
  let played: Played = { acknowledged: 0, lossCount: 0 }
  const escaped: unknown[] = []
  const onEscape = (error: unknown) => escaped.push(error)
  process.on('unhandledRejection', onEscape)
  try {
    played = await play(run, plan, options.workload ?? startJournal)
  } catch (error) {
    escaped.push(error)
  } finally {
    process.off('unhandledRejection', onEscape)
  }
  for (const error of escaped)
    run.history.violated(`an error escaped: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  if (played.lossCount === 0)
    for (const report of lossReports) history.violated(`an undamaged cluster reported a loss: ${report}`)
  for (const failure of run.cluster.failures) run.history.violated(`a broker failed: ${failure}`)
  return {
    seed,
    plan,
    violations: run.history.violations,
    ...played,
    busyCount: cluster.ids.reduce((sum, id) => sum + cluster.diskOf(id).busyCount, 0),
    events: world.time.eventCount(),
    digest: world.time.digest(),
    virtualMs: world.time.nowMs(),
    trace: run.cluster.log,
  }
}

async function play(run: Run, plan: readonly Fault[], startWorkload: StartWorkload): Promise<Played> {
  const { cluster, history, world } = run
  for (const id of cluster.ids) cluster.start(id)
  if (!(await world.time.run(startMs, () => allReady(cluster)))) history.violated('the cluster did not start')
  const clients = history.violations.length > 0 ? undefined : await startWorkload(run)
  if (clients === undefined) return { acknowledged: 0, lossCount: 0 }
  const faults = createFaultInjector(world, cluster, () => clients.areInSync() && cluster.hasAllVoters())
  for (const fault of plan) world.time.after(fault.atMs, undefined, () => faults.apply(fault))
  const lastMs = Math.max(0, ...plan.map(fault => fault.atMs + fault.forMs))
  await runWatched(run, lastMs + 2_000)
  clients.stopProducing()
  world.network.heal()
  for (const id of cluster.ids) {
    cluster.diskOf(id).isScanned = false
    cluster.running(id)?.node.process.resume()
    if (!cluster.isRunning(id)) cluster.start(id)
  }
  if (history.violations.length === 0) await checkFinalState(run, clients)
  return { acknowledged: clients.acknowledged(), lossCount: faults.lossCount }
}

/** To be called when all faults are repaired: everything must converge, and acknowledged data must exist. */
async function checkFinalState({ cluster, history, world }: Run, clients: Workload): Promise<void> {
  const isConverged = await world.time.run(convergeMs, () => cluster.failures.length > 0 || clients.isConverged())
  if (!isConverged) return history.violated(`no agreement within ${convergeMs} ms after healing: ${clients.describe()}`)
  clients.checkComplete()
  // Records that were not acknowledged may still be on their way to a follower that counts as in sync.
  const differences = (): string[] => [...clients.differences(), ...compareMetadataLogs(cluster)]
  for (let round = 0; round < 60 && differences().length > 0; round++) await world.time.run(500)
  for (const difference of differences()) history.violated(difference)
  for (const violation of findFencedLeaders(cluster, cluster.ids[0] as number)) history.violated(violation)
}

/** Continues the run, and stops at the first violation. */
async function runWatched({ cluster, history, world }: Run, forMs: number): Promise<void> {
  await world.time.run(forMs, () => history.violations.length > 0 || cluster.failures.length > 0)
}

const allReady = (cluster: SimCluster): boolean =>
  cluster.failures.length > 0 || cluster.ids.every(id => cluster.running(id)?.isReady === true)
