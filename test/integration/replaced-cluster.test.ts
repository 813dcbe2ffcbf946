import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { Admin, Producer } from '../../broker-core/client/node/index.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { heartbeat } from '../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { toFailure } from '../../src-main/base/failures.ts'
import type { InputOf } from '../../src-main/contract/contract.ts'
import type { CopyProgress } from '../../src-main/contract/views/copy.ts'
import { rawClient } from '../helpers/clusters/scripted-proxy.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { type ClusterName, clusterIds, replaceableCluster } from '../helpers/clusters/replaceable-cluster.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { scriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import { tailRequest } from '../helpers/app/tail-request.ts'

const home = mkdtempSync(join(tmpdir(), 'brokerbench-replaced-'))
const topics = ['orders', 'produced', 'copied']
const orderCount = 500
const namesBoth = new RegExp(`now leads to cluster ${clusterIds.production} instead of cluster ${clusterIds.staging}`)
const refusal = { kafkaError: 'INCONSISTENT_CLUSTER_ID', retriable: false, message: expect.stringMatching(namesBoth) }
let remote: Awaited<ReturnType<typeof startRemote>>
let bench: LocalWorkbench

const openBench = () => openLocalWorkbench(join(home, 'brokerbench'), { brokers: 1, port: 0 })

const startRemote = () =>
  replaceableCluster(async properties => {
    const cluster = await startCluster({ brokers: 1, properties })
    return { ...cluster, port: cluster.bootstrap[0]?.port ?? 0 }
  })

beforeAll(async () => {
  remote = await startRemote()
  bench = await openBench()
  for (const name of ['production', 'staging'] as const) {
    remote.leadTo(name)
    await using admin = new Admin({ 'bootstrap.servers': remote.address })
    await admin.createTopics(topics.map(topic => ({ name: topic, partitions: 1 })))
  }
  await using producer = new Producer({ 'bootstrap.servers': remote.address })
  await Promise.all(Array.from({ length: orderCount }, (_, index) => producer.send({ topic: 'orders', value: `${index}` })))
})

beforeEach(() => remote.leadTo('staging'))

afterAll(async () => {
  await bench.close()
  await remote.close()
  rmSync(home, { recursive: true, force: true })
})

const save = async (name: string) =>
  (await bench.call('connections.add', { name, bootstrap: [remote.address], readOnly: false })).id

/** Resolves with the failure of a call, or with null if it succeeds. */
const failureOf = (call: Promise<unknown>) => call.then(() => null, toFailure)

const createTopic = (connection: string, topic: string) =>
  failureOf(bench.call('topics.create', { connection, topic, partitions: 1, replicationFactor: 1 }))

const signalOfTest = () => {
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  return stop.signal
}

/** Reads a stream to its end. `started` resolves at the first item that shows progress. */
function follow<Item>(stream: AsyncIterable<Item>, hasStarted: (item: Item) => boolean = () => true) {
  const items: Item[] = []
  const read = async () => {
    for await (const item of stream) items.push(item)
  }
  return { items, failure: failureOf(read()), started: () => expect.poll(() => items.some(hasStarted)).toBe(true) }
}

async function recordsIn(name: ClusterName): Promise<string> {
  remote.leadTo(name)
  return (await runCli(['get-offsets', '-b', remote.address, '--topic-partitions', topics.join()])).stdout
}

it('stops a producer, a search and a copy when the cluster is replaced, and resumes no copy in the accepted one', async () => {
  const connection = await save('running')
  const signal = signalOfTest()
  const request: InputOf<'transfer.copy'> = { connection, topic: 'orders', to: { connection, topic: 'copied' } }
  const copy = follow(bench.stream('transfer.copy', { ...request, ratePerSecond: 10 }, signal), it => it.records > 0)
  const many = { connection, topic: 'produced', count: 100_000, ratePerSecond: 20 }
  const producer = follow(bench.stream('records.produceMany', many, signal), it => it.acked > 0)
  await Promise.all([copy.started(), producer.started()])
  const isSearching = remote.stallFetches()
  const search = follow(
    bench.stream('records.scan', { connection, topic: 'orders', filter: { kind: 'text', text: '7' } }, signal),
  )
  await isSearching
  const tail = follow(bench.stream('topicSet.tail', tailRequest({ connection, topic: 'orders' }), signal))
  await tail.started()

  remote.leadTo('production')
  expect(await copy.failure).toMatchObject(refusal)
  expect(await search.failure).toBeNull()
  expect(search.items.at(-1)).toMatchObject({ kind: 'done', reason: 'cluster-failed', message: refusal.message })
  expect(await tail.failure).toMatchObject(refusal)
  expect(await producer.failure).toMatchObject(refusal)
  // Only workers have used the connection so far.
  const clusterChange = { expectedId: clusterIds.staging, foundId: clusterIds.production }
  expect(await createTopic(connection, 'early')).toMatchObject({ ...refusal, clusterChange })

  await bench.call('connections.acceptCluster', { connection, clusterId: clusterIds.production })
  expect(await createTopic(connection, 'early')).toMatchObject({ code: 'READ_ONLY' })
  await bench.call('connections.update', { connection, readOnly: false })
  const rest = (copy.items.at(-1) as CopyProgress).rest as NonNullable<CopyProgress['rest']>
  // Brokers before Kafka 2.8 have no topic ids that would give the change away.
  const continueFrom = { ...rest, sourceId: null, targetId: null }
  const resume = (position: typeof rest) => follow(bench.stream('transfer.copy', { ...request, continueFrom: position }, signal))
  expect((await resume(continueFrom).failure)?.message).toMatch(/the source was cluster staging.* is now cluster production/)
  const ofSameSource = { ...continueFrom, sourceClusterId: clusterIds.production }
  expect((await resume(ofSameSource).failure)?.message).toMatch(/the target was cluster staging/)
  expect(await recordsIn('production')).toBe('copied:0:0\norders:0:0\nproduced:0:0\n')

  expect(await createTopic(connection, 'accepted')).toBeNull()
  expect(await failureOf(bench.call('records.produce', { connection, topic: 'accepted' }))).toBeNull()
})

it('logs in to another cluster once for the main process, workers and proxy together, until the user acts', async () => {
  const cluster = await scriptedCluster(1)
  cluster.answer(saslHandshake, () => ({ errorCode: 0, mechanisms: ['PLAIN'] }))
  cluster.answer(saslAuthenticate, () => saslAuthenticate.response.zero)
  cluster.clusterId = clusterIds.staging
  const bootstrap = [`127.0.0.1:${cluster.advertised[0]}`]
  const security = { protocol: 'sasl-plaintext', mechanism: 'PLAIN', username: 'app' } as const
  const profile = { name: 'logins', bootstrap, security, secrets: { password: 'secret' }, readOnly: false }
  const { id: connection } = await bench.call('connections.add', profile)
  onTestFinished(async () => void (await bench.call('connections.remove', { connection })))
  const proxy = await bench.call('proxy.start', { connection })
  // The proxy also checks the advertised address, in the background.
  await expect.poll(() => cluster.count(metadata)).toBe(2)
  const signal = signalOfTest()
  const tail = () => follow(bench.stream('topicSet.tail', tailRequest({ connection, topic: 'missing' }), signal)).failure
  const create = () => createTopic(connection, 'orders')
  /** Uses the connection in every way, beginning with `first`. */
  const countLogins = async (first: () => Promise<unknown>) => {
    const before = cluster.count(saslAuthenticate)
    for (const use of [first, create, tail]) expect(await use()).toMatchObject(refusal)
    const sampling = new AbortController()
    const status = bench.stream('cluster.status', { connection }, sampling.signal)
    await follow(status, it => it.failure?.clusterChange !== undefined).started()
    sampling.abort()
    const client = await rawClient(Number(proxy.bootstrap.split(':')[1]))
    client.send(heartbeat, 0)
    await client.closed
    return cluster.count(saslAuthenticate) - before
  }

  cluster.clusterId = clusterIds.production
  expect(await countLogins(tail)).toBe(1)
  expect(await countLogins(create)).toBe(0)
  await bench.call('connections.acceptCluster', { connection, clusterId: clusterIds.staging })
  expect(await countLogins(create)).toBe(1)

  cluster.clusterId = clusterIds.staging
  expect(await tail()).toMatchObject(refusal)
  await bench.call('connections.test', { connection, bootstrap, security, secrets: null })
  expect(await tail()).toMatchObject({ code: 'NOT_FOUND' })
})

it('ends a console producer and a console consumer whose cluster is replaced', async () => {
  const address = ['-b', remote.address, '--topic', 'produced']
  const output: unknown[] = []
  const write = (data: unknown) => Promise.resolve(void output.push(data))
  const consumer = runCli(['console-consumer', ...address, '--partition', '0', '--offset', 'earliest'], '', { write })
  async function* input() {
    yield Buffer.from('before\n')
    await expect.poll(() => output.join()).not.toBe('')
    remote.leadTo('production')
    yield Buffer.from('after\n')
    await new Promise(() => undefined)
  }
  const failed = { status: 1, stderr: expect.stringMatching(namesBoth) }
  expect(await runCli(['console-producer', ...address], '', { input: input() })).toMatchObject(failed)
  expect(await consumer).toMatchObject(failed)
})

it('keeps producing while the broker restarts', async () => {
  const connection = await save('restarted')
  const many = { connection, topic: 'produced', count: 20, ratePerSecond: 40 }
  const producer = follow(bench.stream('records.produceMany', many, signalOfTest()), it => it.acked > 0)
  await producer.started()
  await remote.clusters.staging.stop(1)
  await (await remote.clusters.staging.start(1)).ready
  expect(await producer.failure).toBeNull()
  expect(producer.items.at(-1)).toMatchObject({ acked: 20 })
})

it('remembers the cluster after a restart of the app and other edits, but not for a new address', async () => {
  const connection = await save('edited')
  expect(await createTopic(connection, 'first')).toBeNull()
  await bench.close()
  remote.leadTo('production')
  bench = await openBench()
  await bench.call('connections.update', {
    connection,
    name: 'renamed',
    bootstrap: [remote.address],
    security: null,
    route: null,
  })
  expect(await createTopic(connection, 'second')).toMatchObject(refusal)
  await bench.call('connections.update', { connection, readOnly: false, bootstrap: [remote.address, '127.0.0.1:1'] })
  expect(await createTopic(connection, 'second')).toBeNull()
})

// On macOS, no variable moves the data directory of the CLI.
it.skipIf(process.platform !== 'linux')(
  'shares the cluster of a saved connection with the CLI, where a script can accept',
  async () => {
    const connection = await save('my staging')
    const environment = (name: string) => (name === 'XDG_DATA_HOME' ? home : undefined)
    const run = (...words: string[]) => runCli([...words, '-c', 'my staging'], 'a record\n', { environment })
    expect(await run('topics', '--list')).toMatchObject({ status: 0, stderr: '' })
    remote.leadTo('production')
    const refused = await run('console-producer', '--topic', 'orders')
    expect(refused).toMatchObject({ status: 1, stderr: expect.stringMatching(namesBoth) })
    expect(refused.stderr).toContain("brokerbench cluster accept-id -c 'my staging'")
    expect(await createTopic(connection, 'scripted')).toMatchObject(refusal)
    expect(await run('cluster', 'accept-id', '--cluster-id', 'another')).toMatchObject({ status: 1 })
    expect(await run('topics', '--list')).toMatchObject({ status: 1 })

    expect(await run('cluster', 'accept-id')).toMatchObject({ status: 0, stdout: expect.stringContaining(clusterIds.production) })
    expect(await run('topics', '--list')).toMatchObject({ status: 0, stderr: '' })
    expect((await run('console-producer', '--topic', 'orders')).stderr).toContain('read-only')
    await expect.poll(() => createTopic(connection, 'scripted')).toMatchObject({ code: 'READ_ONLY' })
    await bench.call('connections.update', { connection, readOnly: false })
    await expect.poll(() => createTopic(connection, 'scripted')).toBeNull()
  },
)
