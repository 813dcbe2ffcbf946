import { expect, it } from 'vitest'
import { zeroUuid } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { findCoordinator } from '../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeCluster } from '../../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { initProducerId } from '../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { mergeActivity } from '../../../broker-core/traffic/client-activity.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { type FakeConnection } from '../../helpers/fakes/fake-traffic.ts'
import { levelsOf, produceTo, type Stage, staged, table, topics } from './client-stage.ts'

function lookUp(connection: FakeConnection, name: string | null, { leaderId = 1, leaderEpoch = 0, isAdmin = false } = {}): void {
  const named = { name, topicId: zeroUuid }
  const code = name === null || topics.has(name) ? 0 : errorCode('UNKNOWN_TOPIC_OR_PARTITION')
  const topic = {
    ...named,
    name: name ?? 'orders',
    errorCode: code,
    isInternal: false,
    partitions: [
      { errorCode: 0, partitionIndex: 0, leaderId, leaderEpoch, replicaNodes: [1], isrNodes: [1], offlineReplicas: [] },
    ],
    topicAuthorizedOperations: 0,
  }
  const brokers = [{ nodeId: 1, host: 'kafka', port: 9092, rack: null }]
  connection.ask(metadata, 9, { topics: name === null ? null : [named], allowAutoTopicCreation: !isAdmin })({
    brokers,
    topics: [topic],
  })
}
const lookUps = (s: Stage, { connection }: FakeConsumer, name: string | null, times: number, pauseMs: number) =>
  s.repeat(times, pauseMs, () => lookUp(connection, name))
/** With a new connection each time, like librdkafka and command-line tools. */
const visits = (s: Stage, more: (consumer: FakeConsumer) => unknown) =>
  s.repeat(8, 1_000, () => {
    const consumer = s.start()
    lookUp(consumer.connection, 'orders')
    more(consumer)
    consumer.close()
  })

function oldFetch({ traffic }: Stage): void {
  const header = { apiKey: fetch.key, apiVersion: 3, correlationId: 1, clientId: 'sarama' }
  const peer = { connectionId: 1, principal: 'User:ANONYMOUS', remoteAddress: '127.0.0.1:40000', isClosed: () => false }
  traffic.requested(new Uint8Array(20), { kind: 'unsupported-version', api: fetch, header }, peer)
}

table('connections', [
  ['a removed version', oldFetch, 'old-api-version', 'Fetch version 3'],
  ['the oldest version that is left', s => s.start().connection.ask(fetch, 4, {})()],
  ['only metadata', s => lookUps(s, s.start(), 'orders', 8, 1_000), 'only-metadata', 'connect to kafka:9092'],
  ['only its coordinator', s => visits(s, it => it.connection.ask(findCoordinator, 2, {})()), 'only-metadata'],
  ['a tool that lists a topic', s => visits(s, () => undefined)],
  ['a producer with nothing to write', s => lookUps(s, s.start(), 'orders', 20, 300_000)],
  ['a topic that is missing', s => lookUps(s, s.start(), 'ordres', 6, 1_000), 'unknown-topic', 'Topic ordres does not exist'],
  ['a topic that comes a moment later', s => lookUps(s, s.start(), 'ordres', 20, 100)],
  ['all topics all the time', s => lookUps(s, s.start().fetch(0), null, 60, 100), 'metadata-storm', '"now":10'],
  ['a refresh every second', s => lookUps(s, s.start().fetch(0), null, 60, 1_000)],
  ['many instances that start', s => s.repeat(60, 100, () => lookUp(s.start().fetch(0).connection, 'orders'))],
])

const startJava = (s: Stage) => s.start('producer-1', 'apache-kafka-java')

function refreshAfterProducing(
  s: Stage,
  pauseMs: number,
  answer: (turn: number) => Parameters<typeof lookUp>[2] = () => ({}),
): void {
  const { connection } = startJava(s)
  produceTo(connection, 'orders')
  s.repeat(60, pauseMs, turn => lookUp(connection, 'orders', answer(turn)))
}

table('a Java client', [
  ['that names a missing partition', s => lookUps(s, startJava(s), 'orders', 8, 1_000), 'unknown-partition', 'only partition 0'],
  ['whose partitioner sometimes returns one', s => refreshAfterProducing(s, 100), 'unknown-partition', 'custom partitioner'],
  ['that waits for a leader', s => refreshAfterProducing(s, 1_000, () => ({ leaderId: -1 }))],
  ['that has waited for a failover', s => refreshAfterProducing(s, 1_000, turn => ({ leaderEpoch: turn < 59 ? 0 : 1 }))],
  ['that refreshes every 2 s', s => refreshAfterProducing(s, 2_000)],
  ['that describes the topic for each record', s => refreshAfterProducing(s, 100, () => ({ isAdmin: true })), 'metadata-storm'],
  ['that is a group member', s => lookUps(s, startJava(s).join(), 'orders', 8, 1_000)],
  [
    'that keeps falling back to its bootstrap address',
    s =>
      s.repeat(8, 1_000, () => {
        const { connection } = startJava(s)
        connection.ask(initProducerId, 2, {})()
        lookUp(connection, 'orders')
        connection.close()
      }),
    'only-metadata',
  ],
])

it('finds a missing partition in requests that are spread over three brokers', () => {
  const brokers = [staged(), staged(), staged()]
  for (const [index, s] of brokers.entries()) {
    s.pass(index * 1_000)
    lookUps(s, startJava(s), 'orders', 4, 3_000)
  }
  const activity = mergeActivity(
    brokers.map(it => it.traffic.activity('all')),
    brokers[2]!.nowMs(),
  )
  expect(doctorFindings(activity, topics)).toMatchObject([
    { id: 'unknown-partition', evidence: expect.stringContaining('12 times') },
  ])
})

it('calls an error harmless only while the client is still retrying', () => {
  const s = staged()
  const client = s.start()
  const listCaveats = () => doctorFindings(s.traffic.activity('all'), topics).map(it => it.caveat)
  lookUps(s, client, 'ordres', 7, 1_000)
  expect(listCaveats()).toEqual([expect.stringContaining('harmless')])
  client.close()
  expect(listCaveats()).toEqual([undefined])
})

it.each([
  ['a consumer', 'risk'],
  ['a producer', 'problem'],
])('the level of a topic that %s has missed for 40 s', (who, level) => {
  const s = staged()
  const client = s.start()
  if (who === 'a consumer') client.connection.ask(findCoordinator, 2, {})()
  lookUps(s, client, 'dead-letters', 40, 1_000)
  expect(levelsOf(s)).toEqual([`${level} unknown-topic`])
})

it('keeps the error at which a client has given up', () => {
  const s = staged()
  const client = s.start()
  lookUps(s, client, 'ordres', 4, 300)
  client.close()
  s.pass(60_000)
  expect(levelsOf(s)).toEqual(['risk unknown-topic'])
})

it.each([
  ['an application', 'shop', [apiVersions], ['risk wrong-port']],
  ['a tool for controllers', 'admin', [apiVersions, describeCluster], []],
  ['another node', 'broker-1-to-controller', [apiVersions], []],
])('%s on the controller listener', (_, clientId, apis, expected) => {
  const s = staged()
  const peer = { connectionId: 1, principal: 'User:ANONYMOUS', remoteAddress: '127.0.0.1:40000', isClosed: () => false }
  for (const api of apis) {
    const header = { apiKey: api.key, apiVersion: 0, correlationId: 1, clientId }
    s.traffic.ofController.requested(new Uint8Array(20), { kind: 'request', api, header, body: {} }, peer)
  }
  s.pass(3_000)
  expect(levelsOf(s)).toEqual(expected)
})
