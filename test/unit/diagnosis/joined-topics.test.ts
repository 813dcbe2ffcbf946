import { expect, it } from 'vitest'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { streamsGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { hashKey, type PartitionerName } from '../../../broker-core/kafka/records/key-partitioners.ts'
import type { Scope } from '../../../broker-core/traffic/tally.ts'
import { createClientContext } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { joinedTopics } from '../../../src-main/diagnosis/clients/joined-topics.ts'
import { toFindings } from '../../../src-main/diagnosis/finding.ts'
import { noOddRecords } from '../../../src-main/diagnosis/records/odd-records.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { type Stage, staged } from './client-stage.ts'

const env = steadyEnv()
const repartition = 'shop-customers-repartition'
const partitionCounts = { orders: 6, customers: 6, 'orders-retry': 6, [repartition]: 6, prices: 4 }
const topics = new Map(Object.entries(partitionCounts).map(([name, partitions]) => [name, { partitions, replicas: 1 }]))

function send(s: Stage, name: string, partitioner: PartitionerName, { prefix = 'C', clientId = `${name}-service` } = {}): void {
  const connection = s.connect(clientId, partitioner === 'crc32' ? 'librdkafka' : 'apache-kafka-java')
  for (let number = 0; number < 8; number += 1) {
    const key = Buffer.from(`${prefix}-${number}`)
    const batch = encodeBatch({ records: [{ timestampMs: s.nowMs(), key, value: null }] }, env)
    const index = hashKey(key)[partitioner] % (topics.get(name)?.partitions ?? 1)
    const partitionData = [{ index, records: { chunks: [batch], sizeBytes: batch.length } }]
    connection.ask(produce, 9, { acks: -1, topicData: [{ name, topicId: '', partitionData }] })()
  }
}

function declare(s: Stage, isJoined = true): void {
  const subtopology = {
    subtopologyId: '0',
    sourceTopics: ['orders', 'customers'],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: isJoined ? [{ sourceTopics: [0, 1], sourceTopicRegex: [], repartitionSourceTopics: [] }] : [],
  }
  const request = { groupId: 'shop', memberId: 'a', memberEpoch: 0, topology: { epoch: 0, subtopologies: [subtopology] } }
  s.connect('shop-StreamThread-1-consumer').ask(streamsGroupHeartbeat, 1, request)({ status: [] })
}

const subscribe = (s: Stage, assignor: string, ...others: string[]) =>
  s.start('shop-StreamThread-1-consumer', 'apache-kafka-java', 'shop').join({ assignor, topics: ['orders', ...others] })

function diagnose(s: Stage, scope: Scope) {
  const createContext = (it: Scope) =>
    createClientContext(s.traffic.activity(it), { topics, seesAllClients: true, oddRecords: noOddRecords })
  return toFindings(joinedTopics({ ...createContext(scope), cumulative: createContext('all') }), s.nowMs())
}

const sendCustomers = (s: Stage) => send(s, 'customers', 'crc32')
const sendOtherKeys = (s: Stage) => send(s, 'customers', 'crc32', { prefix: 'X' })
const sendRepartitioned = (s: Stage) => send(s, repartition, 'murmur2', { clientId: 'shop-StreamThread-1-producer' })

it.each<[string, (s: Stage) => unknown, string?]>([
  ['a declared join', s => [declare(s), sendCustomers(s)], 'is in partition'],
  ['a declared join without a shared key', s => [declare(s), sendOtherKeys(s)], 'No key was sampled in both'],
  ['a declared join with one partitioner', s => [declare(s), send(s, 'customers', 'murmur2')]],
  ['a table that was produced again', s => [declare(s), sendCustomers(s), s.pass(10), send(s, 'customers', 'murmur2')]],
  ['a topology without a join', s => [declare(s, false), sendCustomers(s)]],
  ['Streams on the classic protocol', s => [subscribe(s, 'stream', 'customers'), sendCustomers(s)], 'only a guess'],
  ['the same without a shared key', s => [subscribe(s, 'stream', 'customers'), sendOtherKeys(s)]],
  [
    'the same with repartition()',
    s => [subscribe(s, 'stream', 'customers', repartition), sendCustomers(s), sendRepartitioned(s)],
  ],
  ['the range assignor', s => [subscribe(s, 'range', 'customers'), sendCustomers(s)], 'only a guess'],
  ['an assignor that cannot join', s => [subscribe(s, 'cooperative-sticky', 'customers'), sendCustomers(s)]],
  ['different partition counts', s => [subscribe(s, 'range', 'prices'), send(s, 'prices', 'crc32')]],
  ['a retry topic', s => [subscribe(s, 'range', 'orders-retry'), send(s, 'orders-retry', 'crc32')]],
])('keys in two topics, with %s', (_, play, says?: string) => {
  const s = staged()
  send(s, 'orders', 'murmur2')
  play(s)
  expect(diagnose(s, 'all').map(it => `${it.evidence} ${it.caveat}`)).toEqual(
    says === undefined ? [] : [expect.stringContaining(says)],
  )
})

it('shows the hint while the group runs, however old the records are', () => {
  const s = staged()
  send(s, 'orders', 'murmur2')
  sendCustomers(s)
  s.pass(600_000)
  declare(s)
  expect(diagnose(s, 'recent')).toMatchObject([
    { id: 'join-partitioners-differ', level: 'hint', groups: ['shop'], lines: [{ text: 'partitioner=murmur2_random' }] },
  ])
  expect(diagnose(s, 'recent')[0]?.cure).toContain('Use murmur2 for customers, and')
  s.pass(60_000)
  expect(diagnose(s, 'recent')).toEqual([])
})
