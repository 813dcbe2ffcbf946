import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Admin, Consumer, Producer } from '../../broker-core/client/node/index.ts'
import { incrementalAlterConfigs } from '../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import { newAuthority, newServerCertificate } from '../../src-main/local-cluster/security/certificate-authority.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

type Properties = Readonly<Record<string, string>>

/** Writes the files `old`, `new`, `old-ca`, `new-ca` and `both-cas`, and returns a function that gives their paths. */
async function writeStores(): Promise<(name: string) => string> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-rotation-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const path = (name: string) => join(folder, name)
  for (const name of ['old', 'new']) {
    const authority = await newAuthority(Date.now())
    const { certificatePem, keyPem } = await newServerCertificate(authority, ['broker', '127.0.0.1'], Date.now())
    writeFileSync(path(name), keyPem + certificatePem)
    writeFileSync(path(`${name}-ca`), authority.certificatePem)
    writeFileSync(path('both-cas'), authority.certificatePem, { flag: 'a' })
  }
  return path
}

/** Node 1 is a broker and controller, node 2 a broker. They use mutual TLS between them, and clients use a plain listener. */
async function startPair(path: (name: string) => string, propertiesOfSecond: Properties = {}) {
  const ports = await freePorts(5)
  const address = (index: number) => `127.0.0.1:${ports[index]}`
  const cluster = await startCluster({
    brokers: 1,
    observers: 1,
    properties: {
      'controller.quorum.voters': `1@${address(0)}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:SSL,CONTROLLER:SSL',
      'inter.broker.listener.name': 'INTERNAL',
      'ssl.client.auth': 'required',
      'ssl.keystore.location': path('old'),
      'ssl.truststore.location': path('old-ca'),
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    },
    propertiesOf(id) {
      const own = `PLAINTEXT://${address(id)},INTERNAL://${address(id + 2)}`
      const listeners = id === 1 ? `${own},CONTROLLER://${address(0)}` : own
      return { listeners, 'advertised.listeners': own, ...(id === 2 ? propertiesOfSecond : {}) }
    },
  })
  onTestFinished(() => cluster.close())
  const servers = { 'bootstrap.servers': `${address(1)},${address(2)}`, logger: null }
  const admin = new Admin(servers)
  onTestFinished(() => admin.close())
  return { admin, cluster, servers }
}

const startNodes = (cluster: InProcessCluster, ids: readonly number[]) =>
  Promise.all(ids.map(async id => await (await cluster.start(id)).ready))

const replicatedTopic = (name: string) => ({ name, partitions: 2, replicationFactor: 2, configs: { 'min.insync.replicas': '2' } })

it('SEC-16: changing the CA under load and restarting all nodes loses nothing', async () => {
  const path = await writeStores()
  const { admin, cluster, servers } = await startPair(path)
  await startNodes(cluster, [2])
  await admin.createTopics([replicatedTopic('orders')])
  await using producer = new Producer(servers)
  const acknowledged: string[] = []
  const load = { isRunning: true }
  const producing = (async () => {
    while (load.isRunning) {
      const value = String(acknowledged.length)
      await producer.send({ topic: 'orders', partition: acknowledged.length % 2, value })
      acknowledged.push(value)
    }
  })()
  const progress = async () => {
    const count = acknowledged.length
    await expect.poll(() => acknowledged.length).toBeGreaterThan(count + 10)
  }

  const steps = [
    { store: 'truststore', file: 'both-cas' },
    { store: 'keystore', file: 'new' },
    { store: 'truststore', file: 'new-ca' },
  ]
  for (const { file, store } of steps) {
    await progress()
    const configs = ['internal', 'controller'].map(name => [`listener.name.${name}.ssl.${store}.location`, path(file)])
    for (const name of ['1', '2']) await admin.incrementalAlterConfigs({ type: 'broker', name }, Object.fromEntries(configs))
  }
  // The coordinators have not connected to any broker before this transaction.
  await using transactional = new Producer({ ...servers, 'transactional.id': 'rotation' })
  await transactional.initTransactions()
  transactional.beginTransaction()
  for (const partition of [0, 1]) await transactional.send({ topic: 'orders', partition, value: 'in a transaction' })
  await transactional.commitTransaction()

  for (const file of ['old', 'old-ca', 'both-cas']) rmSync(path(file))
  await cluster.stop(2)
  await startNodes(cluster, [2])
  await progress()
  for (const id of [2, 1]) await cluster.kill(id)
  await startNodes(cluster, [1, 2])
  await progress()
  load.isRunning = false
  await producing

  await using consumer = new Consumer({ ...servers, 'auto.offset.reset': 'earliest', 'isolation.level': 'read_committed' })
  consumer.assign([0, 1].map(partition => ({ topic: 'orders', partition })))
  const consumed: string[] = []
  const consume = async () => consumed.push(...(await consumer.poll(100)).map(({ value }) => Buffer.from(value ?? []).toString()))
  await expect.poll(consume).toBeGreaterThanOrEqual(acknowledged.length + 2)
  expect(consumed.toSorted()).toEqual([...acknowledged, 'in a transaction', 'in a transaction'].toSorted())
  expect(cluster.complaints.filter(line => /certificate|peer-failed|sign-in/.test(line))).toEqual([])
})

it('SEC-16: a broker starts with stored stores that are missing or do not work, and says what is wrong', async () => {
  const path = await writeStores()
  const { admin, cluster } = await startPair(path)
  await startNodes(cluster, [2])
  await admin.incrementalAlterConfigs(
    { type: 'broker', name: '2' },
    {
      'listener.name.internal.ssl.truststore.location': path('both-cas'),
      'listener.name.controller.ssl.truststore.location': path('new-ca'),
    },
  )
  await cluster.stop(2)
  rmSync(path('both-cas'))
  await startNodes(cluster, [2])
  expect(cluster.complaints.filter(line => line.includes('certificate.refused'))).toEqual([
    expect.stringContaining('both-cas: not-found'),
  ])
})

it('SEC-16: a node that is only a controller follows its stores, also after a restart', async () => {
  const path = await writeStores()
  const [port = 0] = await freePorts(1)
  const cluster = await startCluster({
    brokers: 1,
    properties: {
      'process.roles': 'controller',
      listeners: `CONTROLLER://127.0.0.1:${port}`,
      'controller.quorum.voters': `1@127.0.0.1:${port}`,
      'listener.security.protocol.map': 'CONTROLLER:SSL',
      'ssl.keystore.location': path('old'),
      'ssl.truststore.location': path('both-cas'),
    },
  })
  onTestFinished(() => cluster.close())
  const setKeyStore = async (trusted: string) => {
    const options = { clientId: 'test', requestTimeoutMs: 10_000, tls: { caPem: readFileSync(path(trusted), 'utf8') } }
    const connection = await openConnection({ host: '127.0.0.1', port }, options, steadyEnv())
    const configs = [{ name: 'listener.name.controller.ssl.keystore.location', configOperation: 0, value: path('new') }]
    const request = { resources: [{ resourceType: 4, resourceName: '1', configs }], validateOnly: false }
    const { responses } = await connection.call(incrementalAlterConfigs, 1, request).finally(() => connection.close())
    return responses[0]?.errorCode
  }
  await expect.poll(() => setKeyStore('both-cas')).toBe(0)
  await expect.poll(() => setKeyStore('new-ca')).toBe(0)
  await cluster.stop(1)
  await startNodes(cluster, [1])
  await expect.poll(() => setKeyStore('new-ca')).toBe(0)
})

it('a follower that does not trust its leader says so', async () => {
  const path = await writeStores()
  const { admin, cluster } = await startPair(path, { 'listener.name.internal.ssl.truststore.location': path('new-ca') })
  await startNodes(cluster, [2])
  await admin.createTopics([replicatedTopic('orders')])
  await expect
    .poll(() => cluster.complaints.find(line => line.startsWith('[2] warn connection.peer-failed')))
    .toMatch(/"role":"broker","node":1,.*"listener":"INTERNAL".*not trusted/)
})
