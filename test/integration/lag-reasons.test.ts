import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { alterGroupOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { fetchTransactionList } from '../../src-main/admin/transactions/open-transactions.ts'
import { text } from '../helpers/broker-conversation.ts'
import { startConsuming } from '../helpers/consuming-program.ts'
import { type InProcessCluster, startCluster } from '../helpers/in-process-cluster.ts'
import { calmly } from '../helpers/sentences.ts'
import { steadyEnv } from '../helpers/steady-env.ts'
import { openWorkbenchOn } from '../helpers/workbench-in-process.ts'
import { runOurs } from '../interop/kafka-commands/run-ours.ts'

let cluster: InProcessCluster
let bootstrap: string
let client: KafkaClient

beforeAll(async () => {
  const properties = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  cluster = await startCluster({ brokers: 1, properties })
  bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
  client = createClient({ bootstrap, clientId: 'reader' }, steadyEnv())
})
afterAll(async () => {
  await client?.close()
  await cluster?.close()
})

const run = (name: string, line: string) => runOurs([name, '--bootstrap-server', bootstrap, ...line.split(' ')], '')
const commit = (topic: string, offset: number) => alterGroupOffsets(client, topic, [{ topic, partition: 0, offset }])

it('lag names an open transaction, and does not call its marker a waiting record', async () => {
  const topic = 'payments'
  const reason = async () => (await run('lag', `--group ${topic}`)).stderr
  await run('topics', `--create --topic ${topic} --partitions 1`)
  const writer = new KafkaProducer({ 'transactional.id': 'billing', 'linger.ms': 0 }, client)
  onTestFinished(() => writer.close())
  writer.beginTransaction()
  await writer.send({ topic, partition: 0, key: null, value: text('open'), timestamp: Date.now() - 60_000 })
  await commit(topic, 0)
  const member = startConsuming(client, { 'group.id': topic, 'enable.auto.commit': false }, [topic])
  onTestFinished(() => member.crash())
  await expect.poll(() => member.status().assignment).toHaveLength(1)
  await expect.poll(reason, calmly).toMatch(/^payments: An open transaction is blocking payments-0\. billing last produced /)
  await writer.commitTransaction()
  await member.consumer.commitSync([{ topic, partition: 0, offset: 1 }])
  await expect.poll(reason, calmly).toMatch(/^payments: The group is keeping up\..* Its lag consists of transaction markers/)
  expect((await run('lag', `--group ${topic}`)).stdout).toMatch(/^GROUP +TOPIC +PARTITIONS +LAG\npayments +payments +1 +1\n$/)
})

it('a transaction with old event times is only blocking once its producer has stopped', async () => {
  const topic = 'events'
  await run('topics', `--create --topic ${topic} --partitions 1`)
  const producer = new KafkaProducer({ 'transactional.id': 'job', 'linger.ms': 0 }, client)
  onTestFinished(() => producer.close())
  const send = () => producer.send({ topic, partition: 0, key: null, value: text('event'), timestamp: Date.now() - 60_000 })
  producer.beginTransaction()
  await send()
  const metadata = await client.refresh(null)
  const fetchHeld = async (laterMs: number) => {
    const sources = { groups: [], cluster: metadata, nowMs: () => Date.now() + laterMs, signal: new AbortController().signal }
    return (await fetchTransactionList(client, sources)).held.find(it => it.topic === topic)
  }
  const stop = new AbortController()
  const producing = (async () => {
    while (!stop.signal.aborted) await send()
  })()
  const whileProducing = await fetchHeld(10_000)
  stop.abort()
  await producing
  expect(whileProducing).toMatchObject({ isBlocking: false })
  await fetchHeld(10_000)
  expect(await fetchHeld(41_000)).toMatchObject({ isBlocking: true })
  await producer.abortTransaction()
})

it('shows an offset reset on the timeline, whichever client made it', async () => {
  const topic = 'rewound'
  await run('topics', `--create --topic ${topic} --partitions 1`)
  await commit(topic, 40)
  const bench = openWorkbenchOn(bootstrap)
  onTestFinished(() => bench.close())
  const { call, connection } = bench
  await call('connections.update', { connection, readOnly: false })
  await call('groups.list', { connection })
  const period = { connection, group: topic, fromMs: 0, toMs: Date.now() + 3_600_000, max: 10, steps: 1 }
  const events = async () => (await call('timeline.window', period)).events.map(it => it.text)
  await call('groups.applyReset', { connection, group: topic, moves: [{ topic, partition: 0, from: 40, to: 90 }] })
  await expect.poll(events, calmly).toEqual(['Group rewound was reset 50 offsets forward, in 1 partition'])
  await commit(topic, 0)
  await expect.poll(events, calmly).toContain('Group rewound moved 90 offsets back, in 1 partition')
})
