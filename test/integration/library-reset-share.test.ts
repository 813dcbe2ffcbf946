import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { listGroups } from '../../broker-core/client/admin/groups.ts'
import { shareOffsets } from '../../broker-core/client/admin/share-offsets.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { Admin, Producer } from '../../src-main/library/client/index.ts'
import type { Cluster, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { shareWorker } from '../helpers/clients/share-worker.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }

let cluster: Cluster
const servers = () => ({ 'bootstrap.servers': cluster.bootstrap, logger: null })

beforeAll(async () => {
  const properties = { 'group.share.min.heartbeat.interval.ms': '50', 'group.share.heartbeat.interval.ms': '50' }
  cluster = await library.startCluster({ topics: ['jobs'], properties })
})
beforeEach(() => cluster.reset())
afterAll(() => cluster?.stop())

function newClient() {
  const client = createClient({ bootstrap: cluster.bootstrap, clientId: 'test' }, steadyEnv())
  onTestFinished(() => client.close())
  return client
}

async function send(...values: readonly string[]): Promise<void> {
  await using producer = new Producer({ ...servers(), 'linger.ms': 0 })
  await Promise.all(values.map(value => producer.send({ topic: 'jobs', partition: 0, value })))
}

const startOf = async (client: ReturnType<typeof newClient>, groupId: string) =>
  (await shareOffsets(client, groupId).catch(() => [])).find(it => it.partition === 0)?.startOffset ?? -1

/** Begins at the end of `jobs`, as share groups do by default. Resolves when it is reading. */
async function application(groupId: string) {
  const worker = shareWorker(cluster.bootstrap, groupId, 'jobs')
  do await worker.poll(30)
  while ((await startOf(worker.client, groupId)) < 0)
  return worker
}

it('a running share group forgets its records in flight, and gets the first record of the next test', async () => {
  const worker = await application('workers')
  await send('held')
  const [held] = await worker.poll()
  // More than may be in flight, so that the held record would block the next test until its lock runs out.
  await send(...Array.from({ length: 2_500 }, () => 'waiting'))

  await cluster.reset()

  await expect.poll(() => startOf(worker.client, 'workers')).toBe(2_501)
  held?.end('release')
  await worker.commit()
  await send('of test 2')
  expect([(await worker.poll()).map(it => it.value), worker.results]).toEqual([['of test 2'], ['NONE']])
})

it('so it does when its topic has to be created again', async () => {
  const worker = await application('workers')
  await using admin = new Admin(servers())
  await admin.createPartitions('jobs', 3)
  await cluster.reset()
  await send('of test 2')
  expect((await worker.poll()).map(it => it.value)).toEqual(['of test 2'])
})

it.each(['alone', 'beside one that runs'])(
  'a share group without members is gone with its offsets and settings, %s',
  async how => {
    const others = how === 'alone' ? [] : [await application('others')]
    const client = newClient()
    const earliest = { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' } as const
    await alterConfigs(client, { type: 'group', name: 'workers' }, [earliest])
    await send('of test 1')
    const first = shareWorker(cluster.bootstrap, 'workers', 'jobs')
    await first.poll()
    await first.close()

    await cluster.reset()

    expect((await listGroups(client)).groups).toHaveLength(others.length)
    await send('before it joins', 'before it joins')
    const second = await application('workers')
    await send('of test 2')
    expect((await second.poll()).map(it => it.value)).toEqual(['of test 2'])
  },
)
