import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { runCli } from '../helpers/app/run-cli.ts'

it('explains in doctor what clients that have exited did to their topics, and fails nothing', async () => {
  const cluster = await startLibraryCluster({ topics: [{ name: 'orders', partitions: 2 }, 'drafts'] })
  const doctor = (...words: string[]) => runCli(['doctor', '-b', cluster.bootstrap, ...words])
  const explain = async (topic: string) => (await doctor('--topic', topic)).stdout
  const kafka = new Kafka({ clientId: 'shop', brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  onTestFinished(() => admin.disconnect())
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: 'prices', configEntries: [{ name: 'cleanup.policy', value: 'compact' }] }] })
  await admin.deleteTopics({ topics: ['drafts'] })
  await expect.poll(() => admin.listTopics()).not.toContain('drafts')

  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }, { value: 'b' }] })
  for (const topic of ['prices', 'drafts']) await producer.send({ topic, messages: [{ key: 'k', value: 'a' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'billing' })
  await consumer.subscribe({ topic: 'ordres' })
  await consumer.disconnect()

  await expect.poll(() => explain('ordres')).toMatch(/^why nothing: ordres was auto-created .* similarly named orders/m)
  await expect.poll(() => explain('orders')).toContain('[keyless-records]')
  await expect.poll(() => explain('prices')).toContain('compaction skips the active segment until')
  // The explanation of added partitions answers two questions.
  await admin.createPartitions({ topicPartitions: [{ topic: 'prices', count: 2 }] })
  expect((await explain('prices')).match(/\[metadata-age]/g)).toHaveLength(1)
  expect(await explain('nowhere')).toContain('No topic named nowhere is known.')

  expect(await explain('orders')).toMatch(/shop sent 2 records to orders.*\n.*Usual suspects with kafkajs/)
  expect((await doctor('--topic', 'orders', '--ignore', 'sent-some')).stdout).not.toContain('sent-some')
  expect(await doctor('--topic', 'orders', '--json')).toMatchObject({
    stdout: expect.not.stringContaining('sent-some'),
    stderr: expect.stringContaining('[sent-some]'),
  })

  const ignored = ['--ignore', 'not-fetching', '--ignore', '*:shop', '--ignore', 'empty-topic']
  const { status, stdout } = await doctor('--json', '--fail-on', 'hint', ...ignored)
  expect(JSON.parse(stdout)).toMatchObject([{ id: 'topic-recreated', level: 'hint', question: 'still-here', topics: ['drafts'] }])
  expect(status).toBe(0)
  expect((await cluster.findings()).map(it => it.id)).not.toContain('topic-recreated')
})
