import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { createBrokerRequester } from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

it('serve without a UI exits with status 1 and the reason when its broker has failed for good', async () => {
  const checkpointsOften = ['--override', 'replica.high.watermark.checkpoint.interval.ms=200']
  const serve = await startServe({ args: ['--no-ui', '--brokers', '1', ...checkpointsOften] })
  const talk = createBrokerRequester()
  onTestFinished(async () => {
    talk.close()
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  })
  const closed = once(serve.process, 'close')
  // A folder is in the way of the checkpoint that the new topic causes.
  const obstacle = join(serve.dataFolder, 'broker-1', 'replication-offset-checkpoint.next.tmp')
  await eventually(() => mkdirSync(obstacle, { recursive: true }), 'the end of a checkpoint in progress')
  const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  const port = Number(serve.bootstrap.split(':')[1])
  await talk.call(port, createTopics, { topics, timeoutMs: 10_000, validateOnly: false }).catch(() => undefined)
  expect(await closed).toEqual([1, null])
  expect(serve.stderr()).toMatch(/the cluster has stopped: .*replication-offset-checkpoint/)
})
