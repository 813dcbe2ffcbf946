import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Admin, Consumer, Producer } from '../../broker-core/client/node/index.ts'
import { defaultReserveBytes, spareFileName } from '../../src-main/local-cluster/data/disk-watch.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { startServe } from '../helpers/app/serve-process.ts'
import { createSmallDisk, type SmallDisk } from '../helpers/fakes/small-disk.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const fewPartitions = ['offsets.topic.num.partitions=1', 'transaction.state.log.num.partitions=1'].flatMap(it => [
  '--override',
  it,
])

async function serveOn({ folder, nodeArgs }: SmallDisk, brokers: number) {
  const serve = await startServe({ dataFolder: folder, nodeArgs, args: ['--no-ui', '--brokers', `${brokers}`, ...fewPartitions] })
  const connection = { 'bootstrap.servers': serve.bootstrap }
  const admin = new Admin(connection)
  const producer = new Producer(connection)
  onTestFinished(async () => {
    await Promise.all([producer.forceClose(), admin.close()])
    await serve.stop('SIGKILL')
  })
  const send = (topic: string, value: string) => producer.send({ topic, value })
  const run = (...words: string[]) => runCli([...words, '--data', folder])
  const read = async (topic: string, count: number) => {
    const options = ['--from-beginning', '--isolation-level', 'read_committed', '--max-messages', `${count}`]
    return (await runCli(['console-consumer', '--bootstrap-server', serve.bootstrap, '--topic', topic, ...options])).stdout
  }
  return { ...serve, connection, admin, send, run, read }
}

const waitUntil = (what: string, isDone: () => boolean) => eventually(() => isDone() || undefined, what)

it('DISK-56: a nearly full disk is reported and rejects records, and deleting a topic ends that', async () => {
  const disk = createSmallDisk()
  const { admin, connection, read, run, send, stderr } = await serveOn(disk, 3)
  const diagnose = async () => (await run('doctor')).stdout
  await admin.createTopics([{ name: 'orders' }, { name: 'runaway' }])
  // One replica must free enough: if the disk is full for under a second, the other brokers may keep their usual deletion delay.
  for (let count = 0; count < 12; count++) await send('runaway', 'x'.repeat(900_000))
  const transactional = new Producer({ ...connection, 'transactional.id': 'billing' })
  onTestFinished(() => transactional.forceClose())
  await transactional.initTransactions()
  transactional.beginTransaction()
  await transactional.send({ topic: 'orders', value: 'before' })

  disk.leave(2 ** 30)
  expect(await diagnose()).toMatch(/The disk is nearly full[^]*Largest topics: runaway \(3\d/)
  disk.leave(defaultReserveBytes - 2 ** 20)
  await waitUntil('the notice', () => stderr().includes('so new records are rejected'))
  const rejection = await eventually(
    () =>
      send('runaway', 'more').then(
        () => undefined,
        (error: unknown) => error,
      ),
    'a rejection',
  )
  expect(rejection).toMatchObject({ code: 'POLICY_VIOLATION', message: expect.stringContaining('is nearly full') })
  expect(await diagnose()).toMatch(/The disk is full, so new records are rejected[^]*runaway/)

  await transactional.commitTransaction()
  const consumer = new Consumer({ ...connection, 'group.id': 'shipping' })
  onTestFinished(() => consumer.close())
  await consumer.commitSync([{ topic: 'orders', partition: 0, offset: 1 }])
  await admin.deleteTopics(['runaway'])
  await waitUntil('the end', () => stderr().includes('accepted again'))
  await send('orders', 'after')
  expect(await read('orders', 2)).toBe('before\nafter\n')
  expect(stderr()).not.toContain('stopped, because')
})

it('starts, reads and deletes after another program has taken all the space', async () => {
  const disk = createSmallDisk()
  const first = await serveOn(disk, 1)
  await first.admin.createTopics([{ name: 'orders' }, { name: 'runaway' }])
  await first.send('orders', 'kept')
  for (let count = 0; count < 3; count++) await first.send('runaway', 'x'.repeat(900_000))
  await first.run('snapshots', 'save', 'large')
  await first.stop('SIGKILL')

  disk.leave(0)
  const { admin, read, run } = await serveOn(disk, 1)
  expect(await read('orders', 1)).toBe('kept\n')
  const usedBytes = disk.usedBytes()
  await admin.deleteTopics(['runaway'])
  expect(await run('snapshots', 'remove', 'large')).toMatchObject({ status: 0 })
  await waitUntil('free space', () => disk.usedBytes() < usedBytes - 2_000_000)

  const hasSpareFile = () => existsSync(join(disk.folder, spareFileName))
  disk.leave(defaultReserveBytes / 2)
  await waitUntil('a new spare file', hasSpareFile)
  disk.leave(0)
  await waitUntil('its release while the cluster is running', () => !hasSpareFile())
})
