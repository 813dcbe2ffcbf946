import { join } from 'node:path'
import { describe, it, type TestContext } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { faultyDisk } from '../helpers/fakes/faulty-disk.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { slowPolling, readClusterVerdict, readTopicVerdict } from '../helpers/app/verdicts.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench, openWorkbenchOn, type WorkbenchInProcess } from '../helpers/app/workbench-in-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { applyChange } from '../helpers/app/apply-change.ts'

const overrides = { 'offsets.topic.num.partitions': '1' }

async function localCluster({ onTestFinished }: TestContext, brokers: number, more: Record<string, string> = {}) {
  const folder = newDataFolder()
  const bench = await openLocalWorkbench(folder, { brokers, port: 0, overrides: { ...overrides, ...more } })
  onTestFinished(async () => {
    await bench.host.kill()
    await bench.close()
    removeDataFolder(folder)
  })
  return { bench, host: bench.host, said: () => readClusterVerdict(bench) }
}

function clientOf({ onTestFinished }: TestContext, bootstrap: string) {
  const client = createClient({ bootstrap, clientId: 'writer' }, steadyEnv())
  const producer = new KafkaProducer({ 'linger.ms': 0, acks: 'all' }, client)
  onTestFinished(() => producer.close().then(() => client.close()))
  return {
    write: (topic: string, { bytes = 1, partition = 0, timestamp = Date.now() } = {}) =>
      producer.send({ topic, partition, key: null, value: new Uint8Array(bytes), timestamp }),
  }
}

const create = ({ call, connection }: WorkbenchInProcess, topic: string, assignment: number[][], minInSync = 1) =>
  call('topics.create', { connection, topic, partitions: 1, assignment, configs: { 'min.insync.replicas': String(minInSync) } })

// The words for each situation are in the tables of test/unit/diagnosis/cluster.
describe.concurrent('the collected state of a real cluster', () => {
  it('show what follows from a stopped broker, and nothing once it is back', async context => {
    const { bench, host, said } = await localCluster(context, 3)
    await host.start()
    await Promise.all([create(bench, 'single', [[3]]), create(bench, 'strict', [[1, 3]], 2), create(bench, 'safe', [[1, 3]])])
    await host.broker(3).stop(30_000)
    const sentences = () => Promise.all([said(), ...['strict', 'safe'].map(topic => readTopicVerdict(bench, topic))])
    const starts = [/^Broker 3 is down: 1 partition has no leader/, /1 partition rejects records/, /^Broker 3 is down. Every/]
    await context.expect.poll(sentences, slowPolling).toEqual(starts.map(start => context.expect.stringMatching(start)))
    await host.broker(3).start()
    await context.expect.poll(said, slowPolling).toBe('All good. 3 brokers are running.')
  })

  it('do not count a replica that is being added, but a leader that has crashed', async context => {
    const { bench, host, said } = await localCluster(context, 1, { 'broker.session.timeout.ms': '300000' })
    await host.start()
    await bench.call('local.addBroker', {})
    await Promise.all([create(bench, 'moving', [[1]]), create(bench, 'orders', [[2, 1]])])
    const { write } = clientOf(context, host.bootstrap)
    await Promise.all(Array.from({ length: 6 }, () => write('moving', { bytes: 900_000 })))
    const moves = [{ topic: 'moving', partition: 0, replicas: [1, 2] }]
    await applyChange(bench, { kind: 'topics.reassign', moves, throttleBytesPerSecond: 1_024 })
    const { call, connection } = bench
    await context.expect
      .poll(async () => (await call('cluster.overview', { connection })).health.underReplicated, slowPolling)
      .toBe(1)
    await context.expect.poll(said, slowPolling).toBe('All good. 2 brokers are running.')
    await host.broker(2).kill()
    await context.expect.poll(said, slowPolling).toMatch(/^Broker 2 is down\. .* leader\. 1 partition is missing a replica\./)
  })

  it('do not call a broker down that has only lost a disk', async context => {
    const folder = newDataFolder()
    const failing = { directory: join(folder, 'second'), isBroken: false }
    const refuse = (operation: string, path: string) =>
      failing.isBroken && operation === 'write' && path.startsWith(failing.directory) ? ('io' as const) : undefined
    const cluster = await startCluster({
      brokers: 1,
      observers: 1,
      envOf: (_nodeId, env) => ({ ...env, disk: faultyDisk(env.disk, { refuse }) }),
      propertiesOf: nodeId => (nodeId === 2 ? { 'log.dirs': `${join(folder, 'first')},${failing.directory}` } : {}),
    })
    const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
    const bench = openWorkbenchOn(bootstrap)
    context.onTestFinished(() =>
      bench
        .close()
        .then(cluster.close)
        .then(() => removeDataFolder(folder)),
    )
    await (await cluster.start(2)).ready
    await bench.call('connections.update', { connection: bench.connection, readOnly: false })
    await create(bench, 'orders', [
      [1, 2],
      [1, 2],
    ])
    const { write } = clientOf(context, bootstrap)
    const writeToBoth = () => Promise.all([0, 1].map(partition => write('orders', { partition })))
    await writeToBoth()
    failing.isBroken = true
    await writeToBoth()
    await context.expect
      .poll(() => readClusterVerdict(bench), slowPolling)
      .toBe('Broker 2 has lost a log directory. Every partition still has a leader.')
  })
})
