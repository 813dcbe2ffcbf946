import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createLabRoom } from '../../../src-main/learning/labs/lab-room.ts'
import type { Lab } from '../../../src-main/learning/labs/lab-room.ts'
import { createPracticeCluster } from '../../../src-main/learning/labs/practice-cluster.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'

it('each run finds empty, running brokers, whatever the one before left, and the end leaves no files', async () => {
  const connection = { renew: vi.fn<() => void>(), remove: vi.fn<() => void>() }
  const cluster = createPracticeCluster(join(projectFolder, 'out', 'main'), connection)
  const room = createLabRoom(cluster)
  onTestFinished(() => room.close())
  const killsABroker: Lab<string> = async function* ({ admin, brokers, producer }) {
    await admin.createTopics([{ name: 'left-behind', numPartitions: 1, replicationFactor: 3 }])
    await producer().send({ topic: 'left-behind', value: 'one' })
    await brokers.broker(3).kill()
    yield 'killed'
  }
  const looks: Lab<readonly string[]> = async function* ({ admin }) {
    yield await admin.listTopics()
  }
  const { signal } = new AbortController()

  for await (const item of room.run(killsABroker, signal)) expect(item).toBe('killed')
  for await (const topics of room.run(looks, signal)) expect(topics).toEqual([])

  expect(cluster.view.value.brokers.map(broker => broker.state)).toEqual(['running', 'running', 'running'])
  const folder = (await cluster.open()).shape.dataDirectory
  expect(connection.remove).not.toHaveBeenCalled()
  await room.close()
  expect(connection.remove).toHaveBeenCalledOnce()
  expect(existsSync(folder)).toBe(false)
})

it('a lab that is started ends the one that runs, which hears why', async () => {
  const room = createLabRoom(createPracticeCluster(join(projectFolder, 'out', 'main')))
  onTestFinished(() => room.close())
  const { signal } = new AbortController()
  const waits: Lab<string> = async function* (tools) {
    yield 'begun'
    await new Promise(resolve => tools.signal.addEventListener('abort', resolve))
  }
  const first = room.run(waits, signal)
  expect((await first.next()).value).toBe('begun')
  const firstEnds = first.next()
  const second = room.run(waits, signal)
  expect((await Promise.all([second.next(), firstEnds.catch((error: Error) => error.message)]))[1]).toMatch(/another lab/i)
  await room.close()
})
