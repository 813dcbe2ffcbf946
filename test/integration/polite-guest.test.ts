import { randomBytes } from 'node:crypto'
import { Kafka, logLevel } from 'kafkajs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { type ProxiedBroker, startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { shortQuotaWindow } from '../helpers/checks/reading-under-quota.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../helpers/app/workbench-in-process.ts'
import { applyChange } from '../helpers/app/apply-change.ts'

const partitions = 12
const recordsPerPartition = 5_000
const valueBytes = 200
/** The size of a record in a batch. */
const recordBytes = valueBytes + 11
const recordsPerBatch = { large: 3_400, small: 75 }
const firstMs = Date.now() - 7_200_000
let broker: ProxiedBroker

const createKafka = () => new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING, connectionTimeout: 45_000 })

beforeAll(async () => {
  broker = await startProxiedBroker({ requiresPassword: () => false, properties: shortQuotaWindow })
  const admin = createKafka().admin()
  await admin.createTopics({ topics: Object.keys(recordsPerBatch).map(topic => ({ topic, numPartitions: partitions })) })
  await admin.disconnect()
  for (const [topic, count] of Object.entries(recordsPerBatch)) await produce(topic, 0, recordsPerPartition, count)
})
afterAll(() => broker.close())

/** Appends to every partition. One record in a thousand is a minute late. */
async function produce(topic: string, from: number, to: number, perBatch: number): Promise<void> {
  const producer = createKafka().producer()
  await producer.connect()
  for (let first = from; first < to; first += perBatch) {
    const offsets = Array.from({ length: Math.min(perBatch, to - first) }, (_, index) => first + index)
    const toMessage = (partition: number, offset: number) => ({
      partition,
      timestamp: `${firstMs + offset * 1_000 - (offset % 1_000 === 500 ? 60_000 : 0)}`,
      value: `${offset % 997 === 0 ? 'needle' : 'hay hay'} ${randomBytes(valueBytes / 2).toString('hex')}`.slice(0, valueBytes),
    })
    const messages = Array.from({ length: partitions }, (_, partition) => offsets.map(offset => toMessage(partition, offset)))
    await producer.send({ topic, messages: messages.flat() })
  }
  await producer.disconnect()
}

function openWorkbench(): WorkbenchInProcess {
  const workbench = openWorkbenchOn(broker.bootstrap)
  onTestFinished(() => workbench.close())
  return workbench
}

const countRequests = (api: string) => broker.proxy.seen.filter(it => it.api === api).length

async function measure<T>(work: () => Promise<T>) {
  const bytesBefore = broker.proxy.responseBytes()
  const fetchesBefore = countRequests('Fetch')
  const result = await work()
  return { result, bytes: broker.proxy.responseBytes() - bytesBefore, fetches: countRequests('Fetch') - fetchesBefore }
}

async function search({ connection, stream }: WorkbenchInProcess, topic: string, kind: 'newest' | 'oldest') {
  const request = { connection, topic, start: { kind }, filter: { kind: 'text', text: 'needle' } } as const
  for await (const item of stream('records.scan', request, new AbortController().signal)) if (item.kind === 'done') return item
  return undefined
}

const openNewest = ({ call, connection }: WorkbenchInProcess, topic: string) =>
  call('records.open', {
    connection,
    topic,
    partitions: null,
    start: { kind: 'newest' },
    isolation: 'read-uncommitted',
    firstRows: 200,
  })

it.each([
  ['large', 'newest'],
  ['large', 'oldest'],
  ['small', 'newest'],
  ['small', 'oldest'],
] as const)('a search receives the topic about once: %s batches, %s first', async (topic, direction) => {
  const { result, bytes } = await measure(() => search(openWorkbench(), topic, direction))
  expect(result).toMatchObject({ reason: 'range-done', scanned: partitions * recordsPerPartition, matched: partitions * 6 })
  expect(bytes).toBeLessThan(1.3 * partitions * recordsPerPartition * recordBytes)
})

it.each(['large', 'small'] as const)('the first page receives the last batch of each partition: %s batches', async topic => {
  const { result, bytes } = await measure(() => openNewest(openWorkbench(), topic))
  expect(result.firstPage?.rows).toHaveLength(200)
  // To mark poison records, the topic is sampled once: 256 KiB, or at least four batches.
  const sampleBytes = Math.max(262_144, 4 * recordsPerBatch[topic] * recordBytes)
  expect(bytes).toBeLessThan(1.3 * partitions * (recordsPerPartition % recordsPerBatch[topic]) * recordBytes + sampleBytes)
})

it('reads that nobody asked for stay within 5 MB, and the histogram says that it is approximate', async () => {
  const { call, connection } = openWorkbench()
  const topic = 'large'
  const { result, bytes } = await measure(async () => {
    const [histogram, probe] = await Promise.all([
      call('records.histogram', { connection, topic, roundBuckets: true }),
      call('deadLetters.probe', { connection, topic }),
    ])
    await call('records.usualTypes', { connection, topic, records: 1_000 })
    await call('records.histogram', { connection, topic, buckets: 10 })
    return { histogram, probe }
  })
  expect(result).toMatchObject({ histogram: { total: partitions * recordsPerPartition, isOverBudget: true }, probe: 'others' })
  expect(bytes).toBeLessThan(5_000_000)
})

it('the histogram of a live topic fetches only the new batches', async () => {
  const { call, connection } = openWorkbench()
  const topic = 'live'
  await call('connections.update', { connection, readOnly: false })
  await call('topics.create', { connection, topic, partitions })
  await produce(topic, 0, 600, recordsPerBatch.small)
  const draw = () => measure(() => call('records.histogram', { connection, topic, roundBuckets: true }))
  await draw()
  await produce(topic, 600, 610, recordsPerBatch.small)
  const { result, fetches } = await draw()
  expect(result.total).toBe(partitions * 610)
  expect(result.isOverBudget).toBeUndefined()
  expect(fetches).toBeLessThanOrEqual(partitions)
})

it('a quota is reported while a page is waiting for it', async () => {
  const workbench = openWorkbench()
  const { call, stream, connection } = workbench
  const waits = stream('cluster.quotaWait', { connection }, new AbortController().signal)[Symbol.asyncIterator]()
  expect((await waits.next()).value).toBeNull()
  await call('connections.update', { connection, readOnly: false })
  const setRate = (rate: number | null) =>
    applyChange(
      { call, connection },
      { kind: 'access.setQuota', entity: [{ type: 'client-id', name: 'brokerbench' }], limits: { consumer_byte_rate: rate } },
    )
  await setRate(100_000)
  onTestFinished(async () => void (await setRate(null)))
  const page = openNewest(workbench, 'large').catch(() => undefined)
  expect(await Promise.race([waits.next(), page])).toMatchObject({ value: { remainingMs: expect.any(Number) } })
})
