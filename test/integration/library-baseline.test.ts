import type * as nodeTest from 'node:test'
import { expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { anyResource, listAcls } from '../../broker-core/client/admin/acls.ts'
import { createTopics, listTopics } from '../../broker-core/client/admin/topics.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { Admin, Producer } from '../../src-main/library/client/index.ts'
import type { Cluster } from '../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { anonymousClient, denyEverything, withOpenAuthorizer } from '../helpers/clusters/denying-acls.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'

const allBrokers = { type: 'broker', name: '' } as const

it('keeps the settings of a set-up that has also produced records, until setBaseline replaces them', async () => {
  const port = await freePortRun(1)
  const cluster = await startLibraryCluster({ topics: ['orders'], port })
  expect(cluster.bootstrap).toBe(`127.0.0.1:${port}`)
  const servers = { 'bootstrap.servers': cluster.bootstrap, logger: null }
  await using admin = new Admin(servers)
  await using producer = new Producer(servers)
  const setLimit = (bytes: number) => admin.incrementalAlterConfigs(allBrokers, { 'message.max.bytes': String(bytes) })
  const limitAfterReset = async () => {
    await cluster.reset()
    return (await admin.describeConfigs(allBrokers)).find(config => config.name === 'message.max.bytes')?.value
  }
  await setLimit(5_000_000)
  await producer.send({ topic: 'orders', value: 'health check' })

  expect(await limitAfterReset()).toBe('5000000')
  await setLimit(2_000)
  expect(await limitAfterReset()).toBe('5000000')
  await setLimit(3_000)
  await cluster.setBaseline()
  await setLimit(4_000)
  expect(await limitAfterReset()).toBe('3000')

  // Jest passes `done` to a hook that has a parameter, and Vitest reads a parameter in the source text as a list of fixtures.
  for (const hook of [cluster.reset, cluster.setBaseline, cluster.faults.clear, cluster.stop]) {
    expect(String(hook)).toMatch(/^[^(]*\(\)/)
    await Reflect.apply(hook, undefined, [() => expect.fail('the argument of a hook was called')])
  }
})

it('resets despite ACLs that deny everything, and keeps denying it to the clients of the test', async () => {
  const cluster = await startLibraryCluster({ topics: ['orders'], properties: withOpenAuthorizer })
  const client = anonymousClient(cluster)
  await cluster.setBaseline()
  await createTopics(client, [{ name: 'left-over' }])
  await denyEverything(client)

  await cluster.reset()

  expect(await listAcls(client, anyResource)).toEqual([])
  expect((await listTopics(client)).map(topic => topic.name)).toEqual(['orders'])

  await denyEverything(client)
  await cluster.setBaseline()
  await cluster.reset()

  await expect(listAcls(client, anyResource)).rejects.toMatchObject({ code: 'CLUSTER_AUTHORIZATION_FAILED' })
  expect(await createTopics(client, [{ name: 'forwarded' }])).toMatchObject([{ error: 'TOPIC_AUTHORIZATION_FAILED' }])
})

it('names the option port if that port is in use', async () => {
  const other = await nodeEnv().network.listen({ host: '127.0.0.1', port: 0 }, socket => socket.destroy())
  onTestFinished(() => other.close())
  await expect(startLibraryCluster({ port: other.port })).rejects.toThrow(
    `port ${other.port} on 127.0.0.1 is already in use: stop the other program, or choose another port with the option port`,
  )
})

it('has methods that compile as hooks of node:test and Jest', () => {
  type Hooks = Cluster['reset' | 'setBaseline' | 'stop']
  type JestHook = ((done: (reason?: string) => void) => undefined) | (() => Promise<unknown>)
  expectTypeOf<Hooks>().toExtend<NonNullable<Parameters<typeof nodeTest.beforeEach>[0]>>()
  expectTypeOf<Hooks>().toExtend<JestHook>()
})
