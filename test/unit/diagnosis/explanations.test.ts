import { expect, it } from 'vitest'
import { parseLogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { createTopics } from '../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { findingIds } from '../../../src-main/contract/finding-catalogue.ts'
import type { StorageForecast } from '../../../src-main/contract/views/forecast.ts'
import { experiments } from '../../../src-main/learning/labs/experiments/all-experiments.ts'
import { createClientContext } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { explainSubjects, explanationRules } from '../../../src-main/diagnosis/explanations/explain.ts'
import {
  addGroupActivity,
  addTopicActivity,
  type ExplanationRequest,
  type GroupSample,
  type TopicLog,
} from '../../../src-main/diagnosis/explanations/subjects.ts'
import { noOddRecords } from '../../../src-main/diagnosis/records/odd-records.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { produceTo, type Stage, staged, topics } from './client-stage.ts'

interface Situation {
  readonly play?: (stage: Stage) => unknown
  readonly topic?: Partial<TopicLog>
  readonly group?: Partial<GroupSample>
  readonly isDiskFull?: boolean
}

const startMs = staged().nowMs()
const filled = { partition: 0, startOffset: 0, endOffset: 10 }
const commitAt = (offset: number, isBehind = false) => [
  { topic: 'orders', partition: 0, offset, endOffset: 10, lag: 10 - offset, isBehind },
]
const twoPartitions = (endOffset: number) => ({ partitionCount: 2, partitions: [filled, { ...filled, partition: 1, endOffset }] })
const withMembers = (assignments: number[][], state = 'Stable') => ({
  description: {
    state,
    epoch: null,
    members: assignments.map((partitions, index) => ({
      memberId: `m${index}`,
      clientId: 'app',
      host: '',
      assignment: partitions.map(partition => ({ topic: 'orders', partition })),
    })),
  },
})

function explain({ play, topic, group, isDiskFull = false }: Situation, request: ExplanationRequest = { topic: 'orders' }) {
  const stage = staged()
  play?.(stage)
  stage.pass(60_000)
  const clients = createClientContext(stage.traffic.activity('all'), { topics, seesAllClients: true, oddRecords: noOddRecords })
  const log = {
    name: 'orders',
    partitionCount: 1,
    partitions: [filled],
    config: parseLogConfig({}),
    hasTransactions: false,
    groupNames: [],
    ...topic,
  }
  const sample = { name: 'billing', type: 'classic', description: undefined, committed: [], ...group }
  return explainSubjects(request, {
    cluster: {
      nowMs: stage.nowMs(),
      clients,
      countPartitions: name => (name === 'ordres' ? 0 : log.partitionCount),
      findSimilarTopic: () => undefined,
      isDiskFull,
    },
    findings: [],
    groups: [addGroupActivity(sample, clients)],
    topics: [addTopicActivity(log, clients)],
  })
}

const consumeAll = (consumer: FakeConsumer) => consumer.resume(-1).fetch(0, batch(10)).fetch(10)

function lookUpEnd(consumer: FakeConsumer): FakeConsumer {
  const partition = { partitionIndex: 0, timestamp: -1 }
  const respond = consumer.connection.ask(listOffsets, 3, {
    topics: [{ name: 'orders', partitions: [{ ...partition, currentLeaderEpoch: -1 }] }],
  })
  respond({ topics: [{ name: 'orders', partitions: [{ ...partition, errorCode: 0, offset: 10, leaderEpoch: -1 }] }] })
  return consumer
}

const together = (...names: [clientId: string, group: string][]): Situation => ({
  play(stage) {
    const consumers = names.map(([clientId, group]) => stage.start(clientId, 'librdkafka', group).resume(-1))
    stage.repeat(3, 1_000, offset => consumers.map(it => it.fetch(offset, batch(1))))
  },
})

const inTurn = (first: (stage: Stage) => FakeConsumer, second: (stage: Stage) => unknown, pauseMs = 1_000): Situation => ({
  play(stage) {
    first(stage).close()
    stage.pass(pauseMs)
    second(stage)
  },
})

const restartAt = (offset: number, clientId: string) =>
  inTurn(
    s => consumeAll(s.start().join()).commit(offset),
    s => s.start(clientId).join().resume(offset).fetch(offset, batch(5)),
  )

function fetchAtLeast(stage: Stage, minBytes: number, group = 'billing') {
  const consumer = stage.start('kafkajs', undefined, group)
  consumer.settings = { ...consumer.settings, minBytes, maxWaitMs: 5_000 }
  consumeAll(consumer.join())
}

const heartbeatAfter = (pauseMs: number): Situation => ({
  play(stage) {
    const consumer = consumeAll(stage.start().join())
    stage.pass(pauseMs)
    consumer.beat()
  },
})

const consumeOneFromEnd = (endOffset: number): Situation => ({
  play: s => lookUpEnd(s.start()).fetch(10, batch(1)).fetch(11),
  topic: { partitions: [{ ...filled, endOffset }] },
})

function createTopic(stage: Stage, name: string) {
  stage.pass(1_000)
  const topic = { name, numPartitions: 1, replicationFactor: 1, configs: [] }
  const respond = stage.connect('admin').ask(createTopics, 4, { topics: [{ ...topic, assignments: [] }] })
  respond({ topics: [{ ...topic, topicId: '', errorCode: 0, errorMessage: null, topicConfigErrorCode: 0 }] })
  stage.pass(1_000)
}

const produceAs = (clientId: string, acks = 0): Situation => ({ play: s => produceTo(s.connect(clientId), 'orders', acks) })

const aged = (settings: Record<string, string>, newestMs = startMs + 60_000) => ({
  topic: {
    config: parseLogConfig({ 'retention.ms': '1000', ...settings }),
    partitions: [{ ...filled, firstMs: startMs, newestMs }],
  },
})
const compact = { 'cleanup.policy': 'compact' }
const openTransaction = { partitions: [{ ...filled, lastStableOffset: 4 }] }

it.each<[id: string, says: string, holds: Situation, doesNotHold: Situation]>([
  ['empty-topic', 'never received', { topic: { partitions: [{ ...filled, endOffset: 0 }] } }, { topic: { partitions: [] } }],
  [
    'subscription-matches-nothing',
    'ordres, which does not',
    { play: s => s.start().join({ topics: ['ordres'], given: [] }) },
    { play: s => s.start().join() },
  ],
  [
    'left-before-assignment',
    'first fetch',
    { play: s => s.start().join().leave() },
    { play: s => s.start().join().fetch(0).leave() },
  ],
  [
    'idle-member',
    '2 members for 1 partition',
    { group: withMembers([[0], []]) },
    { group: withMembers([[0], []], 'Reconciling') },
  ],
  [
    'idle-member',
    '2 members are idle',
    { group: withMembers([[0], [], []]) },
    { group: withMembers([[0], []]), topic: twoPartitions(5) },
  ],
  [
    'started-at-latest',
    'billing had no',
    { play: s => lookUpEnd(s.start().resume(-1)).fetch(10) },
    { play: s => lookUpEnd(s.start().resume(10)).fetch(10) },
  ],
  [
    'started-at-latest',
    '10 earlier',
    { play: s => lookUpEnd(s.start()).fetch(10) },
    { play: s => lookUpEnd(s.start()).fetch(0) },
  ],
  [
    'partial-assignment',
    'records in orders-1',
    { play: s => s.start().fetch(0), topic: twoPartitions(5) },
    { play: s => s.start().join().fetch(0), topic: twoPartitions(5) },
  ],
  ['open-transaction', 'offset 4', { topic: openTransaction }, { topic: openTransaction, play: s => s.start().fetch(0) }],
  ['records-deleted', 'All records', { topic: { partitions: [{ ...filled, startOffset: 10 }] } }, {}],
  ['one-partition-used', 'partition 0', { topic: twoPartitions(0) }, { topic: twoPartitions(1) }],
  [
    'empty-partitions-assigned',
    '1 member has',
    { topic: twoPartitions(0), group: withMembers([[0], [1]]) },
    { topic: twoPartitions(0), group: withMembers([[0, 1]]) },
  ],
  ['not-subscribed', 'No application', {}, { play: s => s.start().fetch(0) }],
  [
    'not-subscribed',
    'to orders-eu, created after',
    { play: s => [s.start().join(), createTopic(s, 'orders-eu')] },
    { play: s => [createTopic(s, 'orders-eu'), s.start().join(), createTopic(s, 'refunds')] },
  ],
  ['writer-batch-timeout', 'for 1 s', produceAs('app@host (github.com/segmentio/kafka-go)'), produceAs('sarama')],
  [
    'order-per-partition',
    '1,000 partitions',
    { topic: { partitionCount: 1_000, partitions: [] } },
    { topic: { partitions: [] } },
  ],
  [
    'consuming-keeps-records',
    'does not delete',
    { topic: { partitions: [] } },
    { topic: { partitions: [{ ...filled, endOffset: 0 }] } },
  ],
  ['retries-duplicate', 'not idempotent', produceAs('app', 1), produceAs('app', 0)],
  ['idle-member', 'is idle', { group: withMembers([[0], []]) }, { group: { ...withMembers([[0], []]), type: 'share' } }],
  [
    'left-before-assignment',
    'kafkajs left',
    { play: s => s.start('kafkajs').join().leave() },
    { play: s => s.start('kafkajs').join().commit(5).leave() },
  ],
  ['subscription-matches-nothing', 'subscription is empty', { play: s => s.start().join({ topics: [] }) }, {}],
  ['started-at-latest', 'at the end', consumeOneFromEnd(11), consumeOneFromEnd(12)],
  ['not-fetching', 'for 9 s', heartbeatAfter(9_000), heartbeatAfter(3_000)],
  ['members-split-partitions', 'only one', { group: withMembers([[0], [1]]) }, restartAt(10, 'app')],
  [
    'committed-offsets-win',
    'at the end',
    { play: s => s.start().resume(10), group: { committed: commitAt(10) } },
    { group: { committed: commitAt(11) } },
  ],
  [
    'committed-offsets-win',
    'resumes from',
    { play: s => s.start().join().resume(5).fetch(5), group: { committed: commitAt(5) } },
    { play: s => s.start().join().resume(5).fetch(10), group: { committed: commitAt(5) } },
  ],
  [
    'transaction-markers',
    'no record is waiting',
    { topic: { hasTransactions: true }, group: { committed: commitAt(9) } },
    { group: { committed: commitAt(9, true) } },
  ],
  [
    'assigned-twice',
    'a and b both',
    together(['a', 'billing'], ['b', 'billing']),
    inTurn(
      s => consumeAll(s.start('a')),
      s => consumeAll(s.start('b')),
    ),
  ],
  ['assigned-twice', 'named a', together(['a', 'billing'], ['a', 'billing']), together(['a', 'billing'], ['a', 'shipping'])],
  [
    'new-group-id',
    'where old had',
    inTurn(
      s => consumeAll(s.start('app', 'librdkafka', 'old')),
      s => consumeAll(s.start()),
    ),
    together(['a', 'old'], ['a', 'billing']),
  ],
  ['several-groups', 'billing and old', together(['a', 'old'], ['b', 'billing']), together(['a', 'billing'], ['b', 'billing'])],
  [
    'offsets-removed',
    'expired',
    inTurn(
      s => consumeAll(s.start()).commit(10),
      s => s.start().resume(-1),
    ),
    restartAt(10, 'app'),
  ],
  [
    'no-committed-offsets',
    'has not committed',
    { play: s => consumeAll(s.start()) },
    { play: s => consumeAll(s.start()).commit(10) },
  ],
  ['no-committed-offsets', 'without joining', { play: s => s.start().fetch(0, batch(1)) }, { play: s => s.start().fetch(0) }],
  ['resumed-from-commit', 'offset 5', restartAt(5, 'app'), restartAt(10, 'app')],
  ['resumed-from-commit', 'offset 4', restartAt(4, 'other'), restartAt(10, 'other')],
  ['fetch-min-bytes', 'up to 5 s', { play: s => fetchAtLeast(s, 100_000) }, { play: s => fetchAtLeast(s, 100) }],
  [
    'waited-for-session-timeout',
    'of 10 s',
    inTurn(
      s => s.start().join(),
      s => s.start().join(),
      10_000,
    ),
    inTurn(
      s => s.start().join().leave(),
      s => s.start().join(),
      10_000,
    ),
  ],
  ['order-per-partition', '2 partitions', { topic: twoPartitions(5) }, { topic: twoPartitions(0) }],
  ['create-time', 'by offset', {}, aged({ 'message.timestamp.type': 'LogAppendTime' })],
  ['future-timestamps', 'in the future', aged({}, startMs + 3_600_000), aged({})],
  ['retention-pending', 'their segment', aged({}), aged(compact)],
  ['retention-pending', 'retention check', aged({}, startMs), aged({ 'retention.ms': '-1' }, startMs)],
  [
    'retention-bytes-per-partition',
    'each partition',
    aged({ 'retention.bytes': '1000' }),
    aged({ 'retention.bytes': '1000', ...compact }),
  ],
  ['compact-ignores-retention', 'ignores', aged(compact), aged({ 'cleanup.policy': 'compact,delete' })],
])('%s says "%s" only where that holds', (id, says, holds, doesNotHold) => {
  const listSentences = (situation: Situation) => explain(situation).explanations.flatMap(it => (it.id === id ? it.sentence : []))
  expect(listSentences(holds).join()).toContain(says)
  expect(listSentences(doesNotHold)).toEqual([])
})

it('has nothing notable to say about an ordinary consumer', () => {
  const group = { ...withMembers([[0]]), committed: commitAt(10) }
  expect(explain({ play: s => consumeAll(s.start().join()).commit(10), group }, {})).toEqual({ explanations: [], missing: [] })
})

it.each([
  [9, []],
  [10, ['empty-partitions-assigned']],
])('with %i records in one of two partitions, finds %j notable', (endOffset, ids) => {
  const partitions = [endOffset, 0].map((end, partition) => ({ ...filled, partition, endOffset: end }))
  const { explanations } = explain({ topic: { partitionCount: 2, partitions }, group: withMembers([[0], [1]]) }, {})
  expect(explanations.map(it => it.id)).toEqual(ids)
})

it('spells a setting as the library does, and attributes it to a group only if no other group shares the client id', () => {
  const slow = expect.objectContaining({ setting: 'minBytes', isNotable: true })
  expect(explain({ play: s => fetchAtLeast(s, 100_000) }, { group: 'billing' }).explanations[0]).toEqual(slow)
  const shared: Situation = { play: s => [fetchAtLeast(s, 1), fetchAtLeast(s, 100_000, 'shipping')] }
  expect(explain(shared).explanations).toContainEqual(slow)
  expect(explain(shared, { group: 'billing' })).toMatchObject({
    explanations: expect.not.arrayContaining([slow]),
    missing: [expect.stringContaining('client id kafkajs')],
  })
})

it('gives every rule a lab that exists, and an id that no finding or other rule has', () => {
  const labs = ['producer', 'consumer', ...experiments.map(it => it.view.name)]
  expect(explanationRules.filter(it => !labs.includes(it.lab))).toEqual([])
  const ids = [...findingIds, ...explanationRules.map(it => it.id)]
  expect(ids).toEqual([...new Set(ids)])
})

it('does not wait for more records to exceed retention.bytes while the disk is full', () => {
  const oversized = {
    config: parseLogConfig({ 'retention.bytes': '400' }),
    forecast: {
      now: {
        deletion: { segments: 0 },
        settings: [{ name: 'retention.bytes', value: '400' }],
        segments: [{ reason: 'size', sizeBytes: 1_000, dueBytes: 5_000 }],
      },
    } as unknown as StorageForecast,
  }
  const explainRetention = (isDiskFull: boolean) =>
    explain({ topic: oversized, isDiskFull }).explanations.find(it => it.id === 'retention-pending')?.sentence
  expect(explainRetention(false)).toContain('the next after 5 kB more')
  expect(explainRetention(true)).toContain('while the disk is full. Lower retention.ms')
})
