import { expect, it, onTestFinished } from 'vitest'
import { Producer } from '../../broker-core/client/node/index.ts'
import type { Finding } from '../../src-main/contract/views/findings.ts'
import type { InFlight } from '../../src-main/contract/views/in-flight.ts'
import { openShareGroup } from '../helpers/clients/share-group.ts'
import { removeDataFolder, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'

const connection = 'local'
const slowPolling = { interval: 500, timeout: 40_000 }

it('finds a blocked partition and a late member on real brokers, and lists the members as consumers', async () => {
  const serve = await startServe({ args: ['--brokers', '1', '--override', 'group.share.min.record.lock.duration.ms=1000'] })
  const workbench = await connectWorkbench(serve.workbench)
  onTestFinished(async () => {
    workbench.close()
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  })
  const found = async () =>
    ((await workbench.call('findings.all', { connection })) as Finding[])
      .filter(it => it.level === 'problem' || it.id === 'in-flight-limit')
      .map(it => `${it.level} ${it.id} ${it.clients.join()}`)
  await workbench.call('topics.create', { connection, topic: 'jobs', partitions: 1 })
  const producer = new Producer({ 'bootstrap.servers': serve.bootstrap })
  const write = (count: number) =>
    Promise.all(Array.from({ length: count }, () => producer.send({ topic: 'jobs', value: 'job' })))
  await write(100)

  const narrow = await openShareGroup(serve.bootstrap, {
    group: 'narrow',
    topic: 'jobs',
    settings: { 'share.partition.max.record.locks': '100' },
  })
  const holder = narrow.worker('holder')
  for (const record of (await holder.take(100)).slice(1)) record.acknowledge('accept')
  await holder.commit()
  await write(5)
  await producer.close()
  await expect.poll(found, slowPolling).toEqual(['risk in-flight-limit holder'])
  expect(await workbench.call('applications.map', { connection })).toMatchObject({
    applications: expect.arrayContaining([
      expect.objectContaining({ name: 'narrow', clients: [expect.stringContaining('holder')] }),
    ]),
  })
  await narrow.close()

  const hasty = await openShareGroup(serve.bootstrap, {
    group: 'hasty',
    topic: 'jobs',
    settings: { 'share.record.lock.duration.ms': '1000' },
  })
  const slow = hasty.worker('slow')
  const [first] = await slow.take(1)
  const firstState = async () =>
    ((await workbench.call('groups.inFlight', { connection, group: 'hasty' })) as InFlight).partitions[0]?.runs[0]?.state
  await expect.poll(firstState, slowPolling).toBe('available')
  first?.acknowledge('accept')
  await slow.commit()
  await expect.poll(found, slowPolling).toEqual(['problem acknowledged-too-late slow'])
  await hasty.close()
})
