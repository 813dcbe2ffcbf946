import { formatDirectories, parseInitialControllers } from '../../../broker-core/broker/cluster/format-directories.ts'
import { type BrokerConfig, brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { startBroker, type RunningBroker } from '../../../broker-core/broker/cluster/broker.ts'
import { parseMetaProperties } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { LogLevel } from '../../../broker-core/kafka/env/logger.ts'
import type { FileRules } from './file-rules.ts'
import type { RunningProcess, SimWorld } from './sim-env.ts'
import { epochMs } from './sim-clock.ts'
import { SimulatedDisk, type Survival } from './sim-disk.ts'

/** Complete brokers in a simulation. Ids start at 1, and ports are these base ports plus the id. */
export interface SimCluster {
  readonly ids: readonly number[]
  readonly bootstrap: string
  /** Starts a broker on the disk of its predecessor. */
  start(id: number): void
  /**
   * `everything`: kill -9, the operating system still runs. Otherwise the power is lost, with some or all of the data that was
   * not synced.
   */
  crash(id: number, survival: Survival): void
  /** Writes fail from now on, until the broker has been crashed. A broker that fails because of this is not a violation. */
  breakDisk(id: number, error: 'no-space' | 'io'): void
  /** Controlled shutdown; resolves when done (then the process is gone). */
  stop(id: number, how?: { readonly handsOver: boolean }): Promise<void>
  isRunning(id: number): boolean
  /** False from the loss of a broker's directory until every node knows the new directory as a voter. */
  hasAllVoters(): boolean
  running(id: number): SimBroker | undefined
  diskOf(id: number): SimulatedDisk
  /** Bugs that brokers reported, and starts that failed. */
  readonly failures: string[]
  readonly log: string[]
}

export interface SimBroker {
  readonly node: RunningProcess
  /** Undefined until its ports are open. */
  broker: RunningBroker | undefined
  isReady: boolean
  /** It was told to stop, so it is not a failure if it never became ready. */
  isStopping: boolean
  /** The name of this run of the broker. */
  readonly incarnation: string
}

export type LogFields = Readonly<Record<string, string | number | boolean | undefined>>

export interface SimClusterOptions {
  readonly brokers?: number
  /** Kafka properties for all brokers. */
  readonly properties?: Readonly<Record<string, string>>
  /** The brokers run on one machine. */
  readonly sharesClock?: boolean
  readonly fileRules?: FileRules
  /** KIP-853: the voters are formatted into the log, so that the quorum recognizes one that has lost its directory. */
  readonly hasDynamicVoters?: boolean
  /** Called with every event that a broker logs, at any level. */
  readonly watch?: (id: number, event: string, fields: LogFields) => void
  /** The lowest log level that is kept. */
  readonly logLevel?: LogLevel
  /** Wraps the environment of a broker. */
  readonly decorate?: (env: Env, id: number) => Env
}

const clientPort = 9091
const controllerPort = 19_091
const ranks: Record<LogLevel, number> = { debug: 0, info: 1, warn: 2, error: 3 }

const clusterId = 'simulated-cluster-idAA'
const controllerAddress = (id: number): string => `127.0.0.1:${controllerPort + id}`

function quorumProperties(ids: readonly number[], { hasDynamicVoters }: SimClusterOptions): Record<string, string> {
  if (hasDynamicVoters !== true) return { 'controller.quorum.voters': ids.map(id => `${id}@${controllerAddress(id)}`).join(',') }
  return {
    'cluster.id': clusterId,
    'controller.quorum.bootstrap.servers': ids.map(controllerAddress).join(','),
    'controller.quorum.auto.join.enable': 'true',
  }
}

function formatVoter(config: BrokerConfig, ids: readonly number[], env: Env & { readonly disk: SimulatedDisk }): void {
  const { isScanned } = env.disk
  // Formatting is not part of the run, and does not wait for other programs.
  env.disk.isScanned = false
  const voters = ids.map(id => `${id}@${controllerAddress(id)}:${String(id).padStart(20, 'd')}AA`)
  formatDirectories(config, { clusterId, initialControllers: parseInitialControllers(voters.join(','), 'CONTROLLER') }, env)
  env.disk.isScanned = isScanned
}

function isVoterEverywhere(disk: SimulatedDisk, id: number, voterLists: readonly string[]): boolean {
  const path = `/broker-${id}/meta.properties`
  const directoryId = disk.exists(path)
    ? parseMetaProperties(new TextDecoder().decode(disk.bytesOf(path))).directoryId
    : undefined
  return directoryId !== undefined && voterLists.every(voters => voters.includes(directoryId))
}

export function createSimCluster(world: SimWorld, options: SimClusterOptions = {}): SimCluster {
  const ids = Array.from({ length: options.brokers ?? 3 }, (_, index) => index + 1)
  const wallMs = () => epochMs + Math.floor(world.time.nowMs())
  const disks = new Map(
    ids.map(id => [id, new SimulatedDisk(world.random.fork(`disk-${id}`).fraction, wallMs, options.fileRules)]),
  )
  const live = new Map<number, SimBroker>()
  const failures: string[] = []
  const log: string[] = []
  let runs = 0
  // Real clocks drift by millionths; two percent show more.
  const clocks = new Map(ids.map(id => [id, world.random.fork(`clock-${id}`)]))
  const formatted = new Set<number>()
  /** By node: the voters in its log, as it last logged them. */
  const votersSeen = new Map<number, string>()

  const configOf = (id: number) =>
    brokerConfig(
      new Map(
        Object.entries({
          'node.id': String(id),
          'process.roles': 'broker,controller',
          listeners: `PLAINTEXT://127.0.0.1:${clientPort + id},CONTROLLER://127.0.0.1:${controllerPort + id}`,
          ...quorumProperties(ids, options),
          'log.dirs': `/broker-${id}`,
          'default.replication.factor': '3',
          'min.insync.replicas': '2',
          ...options.properties,
        }),
      ),
      warning => log.push(warning),
    )
  const diskOf = (id: number): SimulatedDisk => {
    const disk = disks.get(id)
    if (disk === undefined) throw new Error(`no broker ${id}`)
    return disk
  }
  function note(id: number, level: LogLevel, text: string): void {
    if (ranks[level] >= ranks[options.logLevel ?? 'warn']) log.push(`${world.time.nowMs().toFixed(2)} ${id} ${level} ${text}`)
  }

  return {
    ids,
    bootstrap: ids.map(id => `127.0.0.1:${clientPort + id}`).join(','),
    failures,
    log,
    diskOf,
    isRunning: id => live.has(id),
    hasAllVoters: () =>
      options.hasDynamicVoters !== true || ids.every(id => isVoterEverywhere(diskOf(id), id, [...votersSeen.values()])),
    running: id => live.get(id),
    start(id) {
      const logger = {
        write(level: LogLevel, event: string, fields: LogFields = {}) {
          options.watch?.(id, event, fields)
          if (event === 'raft.voters') votersSeen.set(id, String(fields['voters']))
          // All clients and brokers here send sound requests, so one that is refused was damaged on the way.
          // META-02: a broker that is cut off from the controller closes connections too.
          const reason = String(fields['reason'])
          if (event === 'connection.closing' && !reason.startsWith('no controller answers'))
            failures.push(`broker ${id} refused a request: ${reason}`)
          note(id, level, `${event} ${JSON.stringify(fields)}`)
        },
      }
      const clock = clocks.get(id) ?? world.random
      const clockRate = options.sharesClock === true ? 1 : clock.between(0.98, 1.02)
      const clockOffsetMs = options.sharesClock === true ? 0 : Math.round(clock.between(-5_000, 5_000))
      const node = world.start({ name: `broker-${id}`, disk: diskOf(id), logger, clockRate, clockOffsetMs })
      // A file stays open during a background sync, which matters only where that prevents renames.
      if (options.fileRules?.protectsOpenFiles === true)
        diskOf(id).syncDelay = () => new Promise(resolve => node.env.timers.after(node.env.random.fraction() * 300, resolve))
      const one: SimBroker = {
        node,
        broker: undefined,
        isReady: false,
        isStopping: false,
        incarnation: `broker ${id} run ${++runs}`,
      }
      live.set(id, one)
      const env = options.decorate?.(node.env, id) ?? node.env
      const failed = (error: unknown): void => {
        if (live.get(id) === one && !one.isStopping)
          failures.push(`broker ${id}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
      }
      if (options.hasDynamicVoters === true && !formatted.has(id)) formatVoter(configOf(id), ids, { ...env, disk: diskOf(id) })
      formatted.add(id)
      startBroker(configOf(id), env).then(broker => {
        one.broker = broker
        broker.ready.then(() => (one.isReady = true), failed)
        void broker.failed.then(failed)
      }, failed)
    },
    crash(id, survival) {
      const one = live.get(id)
      if (one === undefined) return
      live.delete(id)
      one.node.process.die(survival === 'everything' ? 'killed' : 'power-lost')
      diskOf(id).refuse = () => undefined
      diskOf(id).restart(survival)
    },
    breakDisk(id, error) {
      const one = live.get(id)
      if (one === undefined) return
      one.isStopping = true
      const refused = error === 'io' ? ['write', 'create', 'resize', 'sync'] : ['write', 'create', 'resize']
      diskOf(id).refuse = operation => (refused.includes(operation) ? error : undefined)
    },
    async stop(id, how) {
      const one = live.get(id)
      if (one === undefined || one.isStopping) return
      one.isStopping = true
      await one.broker?.stop(how)
      if (live.get(id) !== one) return
      live.delete(id)
      one.node.process.die()
      diskOf(id).restart('everything')
    },
  }
}
