import { expect, it, onTestFinished } from 'vitest'
import { Admin } from '../../broker-core/client/node/index.ts'
import { openSchemaRegistry, type RegistryOptions } from '../../src-main/schema-registry/schema-registry.ts'
import { faultyDisk } from '../helpers/fakes/faulty-disk.ts'
import type { DiskFaults } from '../helpers/fakes/faulty-disk.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

async function registry(bootstrap: string, options?: RegistryOptions) {
  const opened = await openSchemaRegistry(0, options)
  onTestFinished(() => opened.close())
  await opened.connect(bootstrap)
  const ask = async (method: string, path: string, body?: object): Promise<unknown> => {
    const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' }
    const response = await fetch(`${opened.url}${path}`, {
      method,
      headers,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    })
    return await response.json()
  }
  return { ask, close: opened.close }
}

function adminOf(bootstrap: string): Admin {
  const admin = new Admin({ 'bootstrap.servers': bootstrap })
  onTestFinished(() => admin.close())
  return admin
}

async function leaderOfSchemas(bootstrap: string): Promise<number> {
  const [topic] = await adminOf(bootstrap).describeTopics(['_schemas'])
  return topic?.partitions[0]?.leader ?? -1
}

const recordNamed = (name: string) => ({
  schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type: 'long' }] }),
})

it('keeps schemas in the cluster and gives out no id twice, with two registries, and when their leader stops', async () => {
  const cluster = await startCluster({ brokers: 3 })
  onTestFinished(() => cluster.close())
  const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()
  const lazy = await registry(bootstrap, { isLazy: true })
  expect(await lazy.ask('GET', '/subjects')).toEqual([])
  expect(await adminOf(bootstrap).listTopics()).toEqual([])

  const [first, second] = [await registry(bootstrap), await registry(bootstrap)]
  const names = Array.from({ length: 24 }, (_, index) => `Order${index}`)
  const register = (name: string, index: number) =>
    (index % 2 === 0 ? first : second).ask('POST', `/subjects/${name}-value/versions`, recordNamed(name))

  const before = (await Promise.all(names.slice(0, 12).map(register))) as { id: number }[]
  const registering = Promise.all(names.slice(12).map((name, index) => register(name, index)))
  await cluster.stop(await leaderOfSchemas(bootstrap))
  const answers = [...before, ...((await registering) as { id: number }[])]

  expect(answers.map(it => it.id).sort((a, b) => a - b)).toEqual(names.map((_, index) => index + 1))
  expect(await lazy.ask('GET', '/subjects')).toHaveLength(names.length)
  const id = answers[3]?.id
  const schema = '{"type":"record","name":"Order3","fields":[{"name":"id","type":"long"}]}'
  expect(await first.ask('GET', `/schemas/ids/${id}`)).toMatchObject({ schema })
  await first.ask('DELETE', '/subjects/Order3-value')
  await second.ask('DELETE', '/subjects/Order3-value?permanent=true')

  await Promise.all([first.close(), second.close()])
  const third = await registry(bootstrap)

  expect(await third.ask('GET', '/subjects')).toHaveLength(23)
  expect(await third.ask('GET', `/schemas/ids/${id}`)).toEqual({ error_code: 40403, message: `Schema ${id} not found` })
  expect(await third.ask('POST', '/subjects/next-value/versions', recordNamed('Next'))).toMatchObject({ id: 25 })
})

// With one schema, the new topic reaches the end offset of the deleted one at the first write.
it.each([
  { count: 1, isRecreated: false },
  { count: 3, isRecreated: false },
  { count: 1, isRecreated: true },
])(
  'stores every schema again after its topic was deleted, and gives no id another meaning: %o',
  async ({ count, isRecreated }) => {
    const cluster = await startCluster({ brokers: 1, properties: { 'auto.create.topics.enable': 'false' } })
    onTestFinished(() => cluster.close())
    const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
    const [first, second] = [await registry(bootstrap), await registry(bootstrap)]
    const register = async ({ ask }: typeof first, name: string) =>
      ((await ask('POST', `/subjects/${name}/versions`, recordNamed(name))) as { id: number }).id
    for (let index = 0; index < count; index += 1) await register(first, `Order${index}`)
    await expect.poll(() => second.ask('GET', '/subjects')).toHaveLength(count)
    const admin = adminOf(bootstrap)
    await admin.deleteTopics(['_schemas'])
    await expect.poll(() => admin.listTopics()).toEqual([])
    if (isRecreated) await admin.createTopics([{ name: '_schemas' }])

    const ids = [await register(first, 'Order0'), ...(await Promise.all(['A', 'B', 'C'].map(name => register(second, name))))]
    expect(new Set(ids)).toEqual(new Set([1, count + 1, count + 2, count + 3]))
    const configs = () => admin.describeConfigs({ type: 'topic', name: '_schemas' })
    await expect.poll(async () => (await configs()).find(it => it.name === 'cleanup.policy')?.value).toBe('compact')
    for (const { ask } of [second, await registry(bootstrap)]) {
      expect(await ask('GET', '/subjects')).toEqual(['A', 'B', 'C', 'Order0'])
    }
  },
)

it('returns the id of a known schema while no broker is running', async () => {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const { ask } = await registry(bootstrap)
  const register = () => ask('POST', '/subjects/orders-value/versions', recordNamed('Order'))
  await register()
  await cluster.stop(await leaderOfSchemas(bootstrap))
  expect(await register()).toMatchObject({ id: 1 })
})

it('answers a known schema behind a stuck write, and drops the writes that are queued at their deadline', async () => {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const { ask } = await registry(bootstrap, { deadlineMs: 6_000 })
  const register = (name: string) => ask('POST', `/subjects/${name}/versions`, recordNamed(name))
  await register('Known')
  await cluster.kill(1)
  const stuck = register('Stuck')
  // This is answered when the writer sends the first write, so the next ones are queued behind it.
  expect(await register('Known')).toMatchObject({ id: 1 })
  expect(await Promise.all([stuck, register('Queued'), register('Known')])).toMatchObject([
    { error_code: 50002 },
    { error_code: 50002 },
    { id: 1 },
  ])
  await (await cluster.start(1)).ready
  await expect.poll(() => register('Later'), { timeout: 60_000 }).toHaveProperty('id')
  expect(await ask('GET', '/subjects')).not.toContain('Queued')
})

it('starts although partitions were added to its topic', async () => {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  await adminOf(bootstrap).createTopics([{ name: '_schemas', numPartitions: 3 }])
  await (await registry(bootstrap)).ask('POST', '/subjects/A/versions', recordNamed('A'))
  expect(await (await registry(bootstrap)).ask('GET', '/subjects')).toEqual(['A'])
})

it('responds while the disk of its topic is full, and loses nothing then or when the cluster is killed', async () => {
  let isFull = false
  const refuse: DiskFaults['refuse'] = (operation, path) =>
    isFull && operation === 'write' && path.includes('_schemas-0') ? 'no-space' : undefined
  const cluster = await startCluster({
    brokers: 1,
    envOf: (_nodeId, env) => ({ ...env, disk: faultyDisk(env.disk, { refuse }) }),
  })
  onTestFinished(() => cluster.close())
  const { ask } = await registry(cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join())
  const register = async (name: string) => (await ask('POST', `/subjects/${name}/versions`, recordNamed(name))) as { id?: number }
  const before = [await register('A'), await register('B')]

  isFull = true
  const refused = register('C')
  await expect.poll(() => cluster.complaints.some(line => line.includes('no-space'))).toBe(true)
  expect(await ask('GET', '/schemas/ids/2')).toMatchObject(recordNamed('B'))

  isFull = false
  await cluster.kill(1)
  await (await cluster.start(1)).ready
  // Every request during the outage gets a response, possibly an error. In that case, the next request gets the id.
  const after = [await refused, await register('C'), await register('D')]
  const ids = [...before, ...after].flatMap(it => it.id ?? [])
  expect([...new Set(ids)]).toEqual([1, 2, 3, 4])
  expect(await ask('GET', '/subjects')).toEqual(['A', 'B', 'C', 'D'])
})
