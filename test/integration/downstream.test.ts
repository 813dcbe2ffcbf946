import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench, openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'
import { applyChange } from '../helpers/app/apply-change.ts'

const connection = 'local'
const toTraceparent = (id: number, span: string) => `00-${String(id + 1).padStart(32, 'a')}-${span.repeat(16)}-01`

/** `billing` turns each order except the third into a payment with another key. It keeps the field `id` and the trace id. */
async function runPipeline(bootstrap: string): Promise<void> {
  const kafka = new Kafka({ clientId: 'billing-app', brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const options = { createPartitioner: Partitioners.DefaultPartitioner }
  const web = new Kafka({ clientId: 'web', brokers: [bootstrap], logLevel: logLevel.NOTHING }).producer(options)
  const producer = kafka.producer(options)
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  onTestFinished(async () => void (await Promise.all([web, producer, consumer].map(client => client.disconnect()))))
  await Promise.all([web.connect(), producer.connect()])
  const toMessage = (key: string, id: number, span: string) => ({
    key,
    value: JSON.stringify({ id: `A ${id}` }),
    headers: { traceparent: toTraceparent(id, span) },
  })
  await web.send({ topic: 'orders', messages: [0, 1, 2, 3].map(id => toMessage(id === 3 ? 'two\nlines' : `C-${id}`, id, '1')) })
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    async eachMessage({ message }) {
      const id = Number(message.offset)
      if (id !== 2) await producer.send({ topic: 'payments', messages: [toMessage(`P-${id}`, id, '2')] })
    },
  })
}

it('follows a record to the topic that its group produces to, and claims a loss only with evidence', async () => {
  const folder = newDataFolder()
  const port = await freePortRun(1)
  const bench = await openLocalWorkbench(folder, { brokers: 1, port, overrides: { 'group.initial.rebalance.delay.ms': '0' } })
  onTestFinished(async () => {
    await bench.close()
    removeDataFolder(folder)
  })
  await bench.start()
  for (const topic of ['orders', 'payments']) await bench.call('topics.create', { connection, topic, partitions: 1 })
  await runPipeline(`127.0.0.1:${port}`)
  const record = { connection, topic: 'orders', partition: 0 }
  const follow = (offset: number, link?: string) => bench.call('trace.downstream', { ...record, offset, link })

  await expect.poll(async () => (await follow(2)).summary, { timeout: 30_000 }).toBe('payments is the first topic that lacks it.')
  expect((await follow(2, 'id')).hops).toMatchObject([{ consumer: 'billing', outcome: 'missing' }])
  for (const link of [undefined, 'id'])
    expect((await follow(3, link)).hops).toMatchObject([{ outcome: 'found', rows: [{ offset: 2 }] }])
  expect((await follow(2, 'key')).hops).toMatchObject([{ outcome: 'unknown', text: expect.stringContaining('may not keep') }])
  for (const [offset, link] of [
    [2, 'total'],
    [3, 'key'],
    [9, 'key'],
  ] as const)
    expect(await follow(offset, link)).toMatchObject({ link: null, hops: [] })
  await expect(follow(2, 'offset')).rejects.toThrow('offset cannot be followed')

  const other = openWorkbenchOn(`127.0.0.1:${port}`)
  onTestFinished(() => other.close())
  const remote = await other.call('trace.downstream', { ...record, connection: other.connection, offset: 2 })
  expect(remote.summary).toContain('it is not known')

  await applyChange(bench, { kind: 'topics.empty', topics: ['payments'] })
  expect((await follow(0)).hops).toMatchObject([{ outcome: 'unknown', text: expect.stringContaining('retention') }])
})
