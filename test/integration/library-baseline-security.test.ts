import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { anyResource, listAcls } from '../../broker-core/client/admin/acls.ts'
import { describeScramUsers, removeScramPassword, setScramPassword } from '../../broker-core/client/admin/scram-users.ts'
import { createTopics, listTopics } from '../../broker-core/client/admin/topics.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import { Admin, Consumer, Producer } from '../../src-main/library/client/index.ts'
import { setQuota } from '../../src-main/admin/access/access-control.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { anonymousClient, denyEverything, withOpenAuthorizer } from '../helpers/clusters/denying-acls.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

const allBrokers = { type: 'broker', name: '' } as const

it('restarts brokers while ACLs and connection limits refuse everybody', async () => {
  const port = await freePortRun(3)
  const cluster = await startLibraryCluster({ brokers: 3, port, topics: ['orders'], properties: withOpenAuthorizer })
  expect(cluster.bootstrap).toBe([port, port + 1, port + 2].map(each => `127.0.0.1:${each}`).join())
  const servers = { 'bootstrap.servers': cluster.bootstrap, logger: null }
  const client = anonymousClient(cluster)
  await using admin = new Admin(servers)
  await cluster.reset()
  await admin.incrementalAlterConfigs({ type: 'broker', name: '3' }, { 'max.connections': '0' })
  await denyEverything(anonymousClient({ bootstrap: `127.0.0.1:${port}` }))
  await Promise.all([cluster.killBroker(2), cluster.killBroker(3)])
  await expect(cluster.setBaseline()).rejects.toThrow('needs a majority of the brokers to be running')

  await cluster.reset()

  expect(await listAcls(client, anyResource)).toEqual([])
  await using producer = new Producer(servers)
  expect(await producer.send({ topic: 'orders', value: 'of the next test' })).toMatchObject({ offset: 0 })
})

it('is not held up by the ACLs and quotas of its baseline', async () => {
  const cluster = await startLibraryCluster({ topics: [{ name: 'orders', partitions: 2 }], properties: withOpenAuthorizer })
  const servers = { 'bootstrap.servers': cluster.bootstrap, logger: null }
  const client = anonymousClient(cluster)
  await cluster.snapshot('open')
  await using admin = new Admin(servers)
  // With a member and an added partition, a reset also describes groups and commits offsets in a transaction.
  await admin.createPartitions('orders', 3)
  const consumer = new Consumer({ ...servers, 'group.id': 'shop', 'enable.auto.commit': false })
  onTestFinished(() => consumer.close().catch(() => undefined))
  consumer.subscribe('orders')
  while (consumer.assignment().length === 0) await consumer.poll(20)
  await createTopics(client, [{ name: 'left-over', partitions: 20 }])
  await setQuota(client, { entity: [{ type: 'user', name: null }], limits: { controller_mutation_rate: 0.0001 } }, {})
  await denyEverything(client)

  await cluster.reset()
  await cluster.reset()

  await cluster.restore('open')
  expect(await listAcls(client, anyResource)).toEqual([])
  await cluster.reset()
  expect(await listTopics(client)).toEqual([])
})

it('imports its bundle again although the baseline denies everything', async () => {
  const from = join(projectFolder, 'test', 'fixtures', 'bundles', 'format-1.bundle')
  const cluster = await startLibraryCluster({ from, properties: withOpenAuthorizer })
  await denyEverything(anonymousClient(cluster))
  await cluster.reset()
  await cluster.stopBroker(1)
  await cluster.reset()
  expect((await fetch(`${cluster.schemaRegistryUrl}/schemas/ids/1`)).status).toBe(200)
})

it('restores the passwords of the set-up, and does not bring back a user whom the set-up deleted', async () => {
  const cluster = await startLibraryCluster({ security: true })
  const { bootstrap, ca } = cluster.secured ?? expect.fail('there is no secured listener')
  const client = anonymousClient(cluster)
  await using admin = new Admin({ 'bootstrap.servers': cluster.bootstrap, logger: null })
  const mechanism = 'SCRAM-SHA-512'
  const authenticate = async (username: string, password: string) => {
    const endpoint = { host: '127.0.0.1', port: Number(bootstrap.split(':')[1]) }
    const sasl = { mechanism, username, password } as const
    const connection = await openConnection(
      endpoint,
      { clientId: 'test', requestTimeoutMs: 30_000, tls: { caPem: ca }, sasl },
      nodeEnv(),
    )
    connection.close()
  }
  for (const user of ['app', 'guest']) await setScramPassword(client, { user, password: 'of the set-up', mechanism })
  for (const each of ['SCRAM-SHA-256', mechanism] as const) await removeScramPassword(client, { user: 'admin', mechanism: each })
  await cluster.faults.add({ api: 'DescribeConfigs', silent: true })
  await cluster.setBaseline()
  await setScramPassword(client, { user: 'app', password: 'of a test', mechanism })
  await removeScramPassword(client, { user: 'guest', mechanism })
  await admin.incrementalAlterConfigs(allBrokers, { 'max.connections': '0' })
  await cluster.stopBroker(1)

  await cluster.reset()

  expect((await describeScramUsers(client)).map(({ user }) => user).sort()).toEqual(['app', 'guest'])
  await Promise.all(['app', 'guest'].map(user => authenticate(user, 'of the set-up')))
  await expect(authenticate('app', 'of a test')).rejects.toThrow(/authentication/i)
})
