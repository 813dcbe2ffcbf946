import { Kafka, logLevel, Partitioners, type Producer, type ProducerConfig } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { startDiagnosedCluster } from '../../helpers/clusters/diagnosed-cluster.ts'
import { JsonProcess } from '../../helpers/clients/json-process.ts'
import { program, pythonPath } from './python.ts'

const keys = ['354afe16-939a-4ea8-8e17-8bb0840b6886', 'f562ac3b-2224-4e25-a0ab-56094e10c239', 'TT0124', 'a', 'bc', 'def']
const manyKeys = Array.from({ length: 50 }, (_, index) => `customer-${index}`)
const messages = keys.map(key => ({ key, value: 'x' }))
const wellSet = { 'enable.idempotence': true, 'compression.type': 'gzip', 'linger.ms': 50, partitioner: 'murmur2_random' }
/** They share a transactional id. One may be fenced just before the other's takeover completes, so only their final finding counts. */
const rivals = ['first', 'second']
const single = (name: string, partitions = 1) => ({ name, partitions, replicationFactor: 1 })

async function scene(...options: Parameters<typeof startDiagnosedCluster>) {
  const cluster = await startDiagnosedCluster(...options)
  onTestFinished(() => cluster.close())
  const python = new JsonProcess(pythonPath, [program('write.py'), cluster.servers], () => undefined)
  onTestFinished(async () => void (await python.kill()))
  const seen = new Set<string>()
  const look = () => {
    const current = cluster.findings().map(({ clients, id }) => ({ clients, text: `${id} ${clients.join(' ')}` }))
    for (const { clients, text } of current) if (!clients.every(it => rivals.includes(it))) seen.add(text)
    return [...new Set([...seen, ...current.map(it => it.text)])].sort()
  }
  return {
    cluster,
    librdkafka(clientId: string, habit: string, topic: string, settings: object = {}, used: readonly string[] = keys): void {
      python.write(JSON.stringify({ habit, topic, keys: used, settings: { ...wellSet, 'client.id': clientId, ...settings } }))
    },
    async kafkajs(clientId: string, config: ProducerConfig = {}): Promise<Producer> {
      const kafka = new Kafka({ clientId, brokers: cluster.servers.split(','), logLevel: logLevel.NOTHING })
      const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config })
      onTestFinished(() => producer.disconnect())
      await producer.connect()
      return producer
    },
    /** Everything that was ever found counts, so that a healthy twin must be quiet all the time. */
    expectFound: (expected: string[]) => expect.poll(look, { interval: 250, timeout: 90_000 }).toEqual(expected.toSorted()),
  }
}

/** Repeats a step until the test ends. */
function keepDoing(step: () => Promise<unknown>): void {
  let isOver = false
  const loop = (async () => {
    for (;;) if (await step().then(() => isOver)) return
  })()
  onTestFinished(() => ((isOver = true), loop))
}

it('finds what went wrong between and within real producers, and nothing in their well-set twins', async () => {
  const small = { ...single('small'), configs: { 'max.message.bytes': '2000' } }
  const topics = [single('split', 10), single('legacy', 10), single('fnv', 10), single('agreed', 10), single('ledger'), small]
  const { expectFound, kafkajs, librdkafka } = await scene([...topics, { name: 'safe', partitions: 1, replicationFactor: 3 }])
  const plain = { 'compression.type': 'none' }
  librdkafka('app', 'once', 'split', { partitioner: 'consistent_random' }, keys.slice(0, 2))
  librdkafka('fnv', 'once', 'fnv', { partitioner: 'fnv1a' })
  librdkafka('twin', 'once', 'agreed')
  librdkafka('leader-only', 'once', 'safe', { 'enable.idempotence': false, acks: 1 })
  librdkafka('twin', 'once', 'safe')
  librdkafka('large', 'large', 'small', plain, ['a'])
  librdkafka('twin', 'large', 'small', {}, ['a'])
  librdkafka('many', 'once', 'small', { ...plain, 'linger.ms': 1_000 }, [...manyKeys, ...manyKeys, ...manyKeys])
  for (const name of rivals) librdkafka(name, 'transactions', 'ledger', { 'transactional.id': 'shared' })
  librdkafka('twin', 'transactions', 'ledger', { 'transactional.id': 'own' })

  const app = await kafkajs('app')
  for (const topic of ['split', 'legacy', 'fnv', 'agreed']) await app.send({ topic, messages })
  await (await kafkajs('old', { createPartitioner: Partitioners.LegacyPartitioner })).send({ topic: 'legacy', messages })

  const transact = async (producer: Producer) => {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'ledger', messages })
    await transaction.commit()
  }
  const instance = (name: string) => kafkajs(name, { transactionalId: name, idempotent: true, retry: { retries: 8 } })
  const [before, after, one, other] = await Promise.all([
    instance('restarted'),
    instance('restarted'),
    instance('js'),
    instance('js'),
  ])
  await transact(before).then(() => before.disconnect())
  for (const producer of [after, one, other]) await transact(producer)
  await expect(transact(one)).rejects.toThrow('old epoch')

  await expectFound([
    'key-in-two-partitions app',
    'key-in-two-partitions app fnv',
    'key-in-two-partitions app old',
    'weak-acks leader-only',
    'record-too-large large',
    'batch-too-large many',
    'shared-transactional-id first second',
    'shared-transactional-id js',
  ])
})

it('finds the duplicates of producers without idempotence that timed out', async () => {
  const { cluster, expectFound, kafkajs, librdkafka } = await scene([{ name: 'orders', assignments: [[1, 2, 3]] }])
  const retry = { retries: 20, maxRetryTime: 300 }
  const producers = [await kafkajs('js', { retry }), await kafkajs('js-twin', { idempotent: true, retry })]
  await cluster.faults.add({ broker: 3, follower: 'slow', delay: '1m' })
  librdkafka('rd', 'once', 'orders', { 'enable.idempotence': false, 'request.timeout.ms': 300 })
  librdkafka('rd-twin', 'once', 'orders', { 'request.timeout.ms': 300 })
  const sent = Promise.all(producers.map(producer => producer.send({ topic: 'orders', messages, timeout: 300 })))
  const timedOut = () => new Set(cluster.facts().errors.flatMap(it => (it.error === 'REQUEST_TIMED_OUT' ? [it.client] : []))).size
  await expect.poll(timedOut, { timeout: 20_000 }).toBe(4)
  await cluster.faults.clear()
  await sent
  await expectFound(['duplicates-written js', 'duplicates-written rd'])
})

it('finds the duplicate after a lost response', async () => {
  const { cluster, librdkafka } = await scene([{ name: 'orders', assignments: [[1]] }])
  librdkafka('rd', 'flush_each', 'orders', { 'enable.idempotence': false })
  librdkafka('rd-twin', 'flush_each', 'orders')
  const written = () => cluster.facts().produced.map(it => it.counts.records.total)
  await expect.poll(written, { timeout: 20_000 }).toHaveLength(2)
  for (const client of ['rd', 'rd-twin']) await cluster.faults.add({ client, api: 'Produce', lose: 'response', count: 1 })
  await expect.poll(() => cluster.faults.list().map(it => it.hits), { timeout: 20_000 }).toEqual([1, 1])
  const duplicates = () =>
    cluster
      .findings()
      .filter(it => it.level === 'problem')
      .map(it => [it.id, ...it.clients])
  await expect.poll(duplicates, { timeout: 20_000 }).toEqual([['duplicates-written', 'rd']])
})

// Hints that depend on how promptly a client is scheduled are in unit/diagnosis/producer-checks.test.ts, where the test sets the times.
it('finds what real producers waste, and nothing in their well-set twins', async () => {
  const { expectFound, kafkajs, librdkafka } = await scene([
    single('one'),
    single('spread', 3),
    single('hot', 3),
    single('even', 3),
  ])
  librdkafka('flushing', 'flush_each', 'spread', {}, manyKeys)
  librdkafka('plain', 'stream', 'one', { 'compression.type': 'none' })
  librdkafka('skewed', 'stream', 'hot', {}, [...Array.from({ length: 9 }, () => 'guest'), 'alice'])
  librdkafka('default', 'stream', 'one', { 'enable.idempotence': false })
  librdkafka('twin', 'stream', 'even', {}, manyKeys)
  keepDoing(async () => {
    const producer = await kafkajs('wasteful')
    await producer.send({ topic: 'one', messages: [{ value: 'x' }] }).finally(() => producer.disconnect())
  })
  await expectFound([
    'one-record-at-a-time flushing',
    'uncompressed plain',
    'hot-key skewed',
    'no-idempotence default',
    'producer-per-record wasteful',
  ])
})
