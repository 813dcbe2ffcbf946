import { expect, it } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { alterReplicaLogDirs } from '../../broker-core/kafka/protocol/messages/34-alter-replica-log-dirs.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { bulk } from '../helpers/project/bulk.ts'
import { batchOf } from '../helpers/fakes/storage-env.ts'
import { oneCrash } from './faults.ts'
import { fileRules } from '../helpers/simulation/file-rules.ts'
import { createHistory } from '../helpers/simulation/history.ts'
import { runScenario, type ScenarioOptions } from './scenario.ts'
import { report } from './shorten.ts'
import { pause, sendOnce, simClient, until } from '../helpers/simulation/sim-clients.ts'
import { createSimCluster } from '../helpers/simulation/sim-cluster.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'
import type { StartWorkload } from './workload.ts'
import { type WorkloadName, workloadProperties, workloads } from './workloads.ts'

const toBroker = { to: 'broker', nodeId: 1 } as const

/** Returns the errors of a Fetch and of a ListOffsets by time. */
async function readErrors(client: KafkaClient): Promise<string[]> {
  const target = { topic: 't', partition: 0, offset: 0, bytesMax: 1_000, leaderEpoch: -1 }
  const options = { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 1_000, connectionName: 't' } as const
  const [fetched] = await fetchPartitions(client, 1, [target], options)
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: 0 }] }]
  const listed = await client.send(listOffsets, { ...listOffsets.request.zero, replicaId: -1, topics }, toBroker)
  return [fetched!.error, errorName(listed.topics[0]!.partitions[0]!.errorCode)]
}

it('DISK-39: a start, reads and a move outlast a segment that is locked against reading for a minute', async () => {
  const world = createSimWorld(1, { delayMsMin: 0.05, delayMsMax: 0.5 })
  const properties = { 'log.dirs': '/a,/b', 'default.replication.factor': '1', 'min.insync.replicas': '1' }
  const cluster = createSimCluster(world, { brokers: 1, properties, logLevel: 'info' })
  const { env } = world.start({ name: 'clients', disk: noDisk })
  const context = { env, history: createHistory(world.time), topic: '', random: world.random, isOver: () => false }
  const countEvents = (event: string) => cluster.log.filter(line => line.includes(event)).length
  const lock = (forMs: number) => cluster.diskOf(1).hold('/a/t-0/00000000000000000000.log', forMs, 'nothing')
  const start = async () => {
    cluster.start(1)
    await until(env, () => cluster.running(1)?.isReady === true || cluster.failures.length > 0)
  }
  async function run(): Promise<void> {
    await start()
    const client = await simClient(cluster.bootstrap, 'locks', context)
    await createTopics(client, [{ name: 't' }])
    await pause(env, 500)
    await client.refresh(['t'])
    expect(await sendOnce(client, 't', 0, batchOf([{}]))).toBe(0)

    await cluster.stop(1)
    lock(200_000)
    await start()
    expect(cluster.failures.splice(0)).toEqual([expect.stringContaining('busy: /a/t-0/00000000000000000000.log')])
    cluster.crash(1, 'everything')
    lock(60_000)
    await start()
    expect([countEvents('log-directory.start-delayed'), cluster.failures]).toEqual([2, []])

    // Only a file that the broker has closed can be locked like this.
    cluster.running(1)!.broker!.readyForCopy()
    lock(60_000)
    await client.send(alterReplicaLogDirs, { dirs: [{ path: '/b', topics: [{ name: 't', partitions: [0] }] }] }, toBroker)
    await pause(env, 55_000)
    expect(await readErrors(client)).toEqual(['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR'])
    expect([countEvents('log-directory.file-locked'), countEvents('replica-move.done')]).toEqual([1, 0])
    await until(env, () => countEvents('replica-move.done') === 1)
    expect(await readErrors(client)).toEqual(['NONE', 'NONE'])
  }
  let isDone = false
  const running = run().finally(() => (isDone = true))
  await Promise.all([world.time.run(120_000, () => isDone).then(ended => expect(ended).toBe(true)), running])
  expect(cluster.failures).toEqual([])
})

/** Like a backup program: every second, it locks some of the closed segment files and producer snapshots of one broker. */
const withBackups =
  (startWorkload: StartWorkload): StartWorkload =>
  async run => {
    const { cluster, world } = run
    const random = world.random.fork('backups')
    const workload = await startWorkload(run)
    const lockFiles = (): void => {
      const id = random.pick(cluster.ids)
      const disk = cluster.diskOf(id)
      if (!disk.isScanned || cluster.running(id)?.isReady !== true || cluster.running(id)?.isStopping === true) return
      cluster.running(id)?.broker?.readyForCopy()
      const paths = disk.paths().filter(path => /\d\.(log|\w*index|snapshot)$/.test(path) && !path.includes('__cluster_metadata'))
      for (const path of paths) if (random.chance(0.3)) disk.hold(path, random.between(100, 4_000), 'nothing')
    }
    for (let second = 1; second < 30; second++) world.time.after(second * 1_000, undefined, lockFiles)
    return workload
  }

const seedCount = Number(process.env.CRASH_SEEDS ?? 1)
const faults = bulk<ScenarioOptions>({ plan: oneCrash }, { faultsMs: 6_000 })
const testedWorkloads = bulk<WorkloadName[]>(['cleanup'], ['cleanup', 'queue'])

it.each(testedWorkloads)('DISK-39: the workload %s survives files that are locked against reading', async name => {
  for (let seed = 1; seed <= seedCount; seed++) {
    const options = {
      properties: workloadProperties[name],
      fileRules: { ...fileRules.windows, scannedShare: 0 },
      ...faults,
    }
    const outcome = await runScenario(seed, { ...options, workload: withBackups(workloads[name]) })
    if (outcome.violations.length > 0) expect.fail(report(outcome))
    expect(Math.min(outcome.acknowledged, outcome.busyCount)).toBeGreaterThan(0)
  }
})
