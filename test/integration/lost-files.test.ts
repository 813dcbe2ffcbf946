import { cpSync, existsSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  leaderPort,
  produceTo,
} from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import {
  checkDamage,
  createFilledFolder,
  createFolder,
  createTopics,
  damageNames,
  damages,
  expectReplicatedToBeWhole,
  findTopic,
  listLosses,
  produceSegment,
  startClusterIn,
} from '../helpers/clusters/damaged-cluster.ts'
import { startServe } from '../helpers/app/serve-process.ts'
import { checkUnreadable } from '../helpers/checks/unreadable-files.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

describe('DISK-42, LEAD-07: a broker that has lost files', () => {
  const rows = damageNames.map((name, index) => [(index % 3) + 1, name, index % 2 === 0 ? 'kill' : 'stop'] as const)
  it.each(rows)('broker %i loses %s after a %s', (brokerId, name, ending) => checkDamage(name, brokerId, ending))

  it.each([
    ['all small files', 'zero-filled', 1],
    ['the middle segments', 'one zeroed page', 2],
    ['the transaction indexes', 'emptied', 3],
  ] as const)('DISK-45: %s: %s on broker %i', (kind, harm, brokerId) => checkUnreadable(kind, harm, brokerId, 'stop'))

  it('recovers from the one broker that is left', async () => {
    const folder = await createFilledFolder('kill')
    for (const brokerId of [1, 3]) damages['its directory'].apply(join(folder, `broker-${brokerId}`))
    const cluster = await startClusterIn(folder)
    await expectReplicatedToBeWhole(cluster)
    await findTopic(cluster, 'single')
    expect(listLosses(cluster).map(loss => loss.topic)).toEqual(['single', 'single'])
  })

  it('does not let two directories from a backup outvote the third', async () => {
    const folder = createFolder()
    const first = await startClusterIn(folder)
    await createTopics(first)
    await produceSegment(first, 0)
    await first.end('stop')
    const backup = createFolder(folder)
    const second = await startClusterIn(folder)
    for (const index of [1, 2]) await produceSegment(second, index)
    await createTopic(second.talk, second.host.broker(1).view.port, { name: 'newer' })
    await second.end('stop')
    for (const name of ['broker-1', 'broker-2']) {
      rmSync(join(folder, name), { recursive: true })
      cpSync(join(backup, name), join(folder, name), { recursive: true })
    }

    const cluster = await startClusterIn(folder)
    await expectReplicatedToBeWhole(cluster)
    await findTopic(cluster, 'newer')
    await findTopic(cluster, 'single')
    const loss = { topic: 'single', offsets: 'offsets from 10 on' }
    expect(listLosses(cluster)).toMatchObject([loss, loss])
  })

  it('does not let two metadata logs that were cut short outvote the third', async () => {
    const folder = createFolder()
    const first = await startClusterIn(folder)
    await first.caughtUp()
    const logOf = (brokerId: number) => join(folder, `broker-${brokerId}/__cluster_metadata-0/${'0'.repeat(20)}.log`)
    const { size } = statSync(logOf(1))
    await createTopics(first)
    await first.end('kill')
    for (const brokerId of [1, 2]) truncateSync(logOf(brokerId), size)

    const cluster = await openLocalWorkbench(folder, { port: 0 })
    onTestFinished(() => cluster.close())
    await Promise.all([1, 2].map(brokerId => cluster.host.broker(brokerId).start()))
    const talk = createBrokerRequester()
    onTestFinished(() => talk.close())
    expect(await describeTopic(talk, cluster.host.broker(1).view.port, 'replicated')).toBeDefined()
  })

  it('rejoins as a voter when its directory is deleted while the others are running', async () => {
    const cluster = await startClusterIn(await createFilledFolder('stop'))
    await cluster.host.broker(2).kill()
    damages['its directory'].apply(join(cluster.folder, 'broker-2'))
    await cluster.host.broker(2).start()
    await expectReplicatedToBeWhole(cluster)
    await cluster.host.broker(3).stop(3_000)
    await createTopic(cluster.talk, cluster.host.broker(1).view.port, { name: 'needs-a-quorum', replicationFactor: 2 })
  })

  it.each(['the metadata log', 'the segments of the metadata log'] as const)(
    'names the way out, and changes no partition, when every broker has lost %s',
    async name => {
      const folder = await createFilledFolder('stop')
      for (const brokerId of [1, 2, 3]) damages[name].apply(join(folder, `broker-${brokerId}`))
      await expect(startClusterIn(folder)).rejects.toThrow(/has a complete metadata log .* Restore .* brokerbench open/)
      expect(existsSync(join(folder, 'broker-1/replicated-0'))).toBe(true)
    },
  )
})

it('names the lost offsets on stderr and in doctor, also for records that were produced just before a kill -9', async () => {
  const dataFolder = createFolder()
  const first = await startServe({ dataFolder, args: ['--no-ui', '--brokers', '1'] })
  const talk = createBrokerRequester()
  onTestFinished(() => talk.close())
  const topic = await createTopic(talk, Number(first.bootstrap.split(':')[1]), { name: 'orders', replicationFactor: 1 })
  await produceTo(talk, leaderPort(topic), topic, batchOf(['a', 'b']))
  await first.stop('SIGKILL')
  expect(readdirSync(join(dataFolder, 'broker-1'))).toContain('orders-0')
  rmSync(join(dataFolder, 'broker-1/orders-0'), { recursive: true })

  const second = await startServe({ dataFolder, args: ['--no-ui'] })
  onTestFinished(async () => void (await second.stop()))
  await eventually(() => /has lost records of orders-0 \(all offsets\)/.exec(second.stderr()) ?? undefined, 'the notice')
  const { stdout } = await runCli(['doctor', '--data', dataFolder, '--json'])
  const finding = { id: 'records-missing', level: 'problem', evidence: expect.stringContaining('orders-0 (all offsets)') }
  expect(JSON.parse(stdout)).toMatchObject([finding])
})
