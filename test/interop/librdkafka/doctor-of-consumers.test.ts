// The findings about consumers that no application of the corpus (test/corpus) provokes.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { startDiagnosedCluster } from '../../helpers/clusters/diagnosed-cluster.ts'
import { librdkafkaMember } from './python.ts'

/** Each misconfigured client has the id of its finding as its client id and group id. */
const ids = ['aborted-records-read', 'busy-fetches', 'commit-per-record']

it('reports misconfigured consumers of kafkajs and librdkafka, but not their healthy twins', async () => {
  const cluster = await startDiagnosedCluster(['plain', 'aborted', 'idle'].map(name => ({ name, partitions: 1 })))
  onTestFinished(() => cluster.close())
  const kafka = (clientId: string) => new Kafka({ clientId, brokers: cluster.servers.split(','), logLevel: logLevel.NOTHING })
  const producer = kafka('setup').producer({ transactionalId: 'setup' })
  await producer.connect()
  for (const topic of ['plain', 'aborted']) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: Array.from({ length: 1_000 }, () => ({ value: 'x' })) })
    await (topic === 'aborted' ? transaction.abort() : transaction.commit())
  }
  await producer.disconnect()

  function startLibrdkafka(clientId: string, topic: string, settings = {}) {
    const member = librdkafkaMember(clientId, topic, { 'bootstrap.servers': cluster.servers, 'client.id': clientId, ...settings })
    onTestFinished(() => member.kill())
    return member
  }
  async function startKafkajs(clientId: string, autoCommitThreshold: number | null) {
    const consumer = kafka(clientId).consumer({ groupId: clientId, maxWaitTimeInMs: 500 })
    onTestFinished(() => consumer.disconnect())
    await consumer.subscribe({ topic: 'plain', fromBeginning: true })
    await consumer.run({ eachMessage: () => sleep(10), autoCommitThreshold })
  }

  const twin = startLibrdkafka('healthy-librdkafka', 'aborted')
  startLibrdkafka('aborted-records-read', 'aborted', { 'isolation.level': 'read_uncommitted' })
  startLibrdkafka('busy-fetches', 'idle', { 'fetch.wait.max.ms': 0 })
  await Promise.all([startKafkajs('healthy-kafkajs', null), startKafkajs('commit-per-record', 1)])
  await expect.poll(() => twin.owned).toBeDefined()

  const found = () => cluster.findings().flatMap(({ id, clients }) => (ids.includes(id) ? `${id} of ${clients.join()}` : []))
  await expect.poll(() => found().sort(), { interval: 500 }).toEqual(ids.map(id => `${id} of ${id}`))
  expect(cluster.findings().filter(({ clients }) => clients.some(id => id.startsWith('healthy')))).toEqual([])
})
