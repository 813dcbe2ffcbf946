import { expect, it } from 'vitest'
import type { EverydayQuestion } from '../../../src-main/contract/views/explanations.ts'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { createClientContext } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { explainSubjects } from '../../../src-main/diagnosis/explanations/explain.ts'
import {
  addGroupActivity,
  addTopicActivity,
  type ExplanationRequest,
  type GroupSample,
} from '../../../src-main/diagnosis/explanations/subjects.ts'
import { noOddRecords } from '../../../src-main/diagnosis/records/odd-records.ts'
import { describeGroupSuspects } from '../../../src-main/diagnosis/suspects/select-suspects.ts'
import { buildFinding } from '../../helpers/data/findings.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { produceTo, type Stage, staged, topics } from './client-stage.ts'

interface Situation {
  readonly play?: (stage: Stage) => unknown
  readonly request?: ExplanationRequest
  readonly question?: EverydayQuestion
  /** Of 10 records. */
  readonly offset?: number
  readonly finding?: Partial<Finding>
  readonly isRemote?: boolean
  readonly commits?: GroupSample['commits']
}

function listObservations({ play, request = { group: 'billing' }, offset = 0, finding, isRemote, commits }: Situation) {
  const stage = staged()
  play?.(stage)
  const activity = stage.traffic.activity('all')
  const clients = isRemote ? undefined : createClientContext(activity, { topics, seesAllClients: true, oddRecords: noOddRecords })
  const members = activity.members
    .filter(it => it.end === null)
    .map(({ memberId, assigned }) => ({ memberId, clientId: '', host: '', assignment: assigned ?? [] }))
  const partition = { topic: 'orders', partition: 0, startOffset: 0, endOffset: 10 }
  const committed = [{ ...partition, offset, lag: 10 - offset, isBehind: offset < 10 }]
  const group = { name: 'billing', type: 'classic', description: { state: 'Stable', epoch: null, members }, committed, commits }
  const log = { name: 'orders', partitionCount: 1, partitions: [partition], hasTransactions: false, groupNames: [] }
  const { observations } = explainSubjects(request, {
    cluster: { nowMs: stage.nowMs(), clients, isDiskFull: false, countPartitions: () => 1, findSimilarTopic: () => undefined },
    groups: request.group === 'unknown' ? [] : [addGroupActivity(group, clients)],
    topics: [addTopicActivity(log, clients)],
    findings: finding === undefined ? [] : [buildFinding(finding)],
  })
  return observations
}

const findFirst = (situation: Situation) =>
  listObservations(situation)?.find(it => it.questions.includes(situation.question ?? 'nothing'))

/** Returns the first observation, with the ids of its suspects. */
function observe(situation: Situation) {
  const first = findFirst(situation)
  return first && `${first.id}: ${first.suspects.map(it => it.id).join(' ')}`
}

const java = 'apache-kafka-java'
const request = { topic: 'orders' }
const consume = (stage: Stage, software = java) => stage.start('app', software).join().resume(0).fetch(0, batch(10))
const stopFetching = (stage: Stage) => [consume(stage), stage.pass(20_000)]
const keepFetching = (software: string) => (stage: Stage) => {
  const consumer = consume(stage, software)
  stage.repeat(20, 1_000, () => consumer.beat().fetch(10))
}
const leave = (stage: Stage) => [consume(stage, 'sarama').leave(), stage.pass(20_000)]
const healthy = { play: (stage: Stage) => consume(stage).commit(10), offset: 10 }
const streamTo = (topic: string): Situation => ({
  offset: 10,
  play(stage) {
    stage.start('a-StreamThread-1-consumer', java).join({ assignor: 'stream' }).fetch(0, batch(10))
    produceTo(stage.connect('a-StreamThread-1-producer', java), topic)
  },
})
function actLater(stage: Stage, consumer: FakeConsumer, act: (consumer: FakeConsumer) => unknown): void {
  stage.pass(40_000)
  act(consumer)
}
const notFetching = 'not-fetching: deserializer-loop handler-blocked loop-ended'

it.each<[string, Situation, string | undefined]>([
  ['no client', { request }, 'no-producer: no-flush wrong-bootstrap other-name'],
  ['remote producers', { request, isRemote: true }, 'producers-unknown: no-flush size-limit serializer-fails'],
  [
    'a producer that exited',
    { request, play: s => s.connect('app', java).close() },
    'sent-nothing: no-flush size-limit serializer-fails',
  ],
  [
    'a connected producer',
    { request, play: s => produceTo(s.connect('app', 'librdkafka'), 'orders') },
    'sent-some: size-limit queue-full forked',
  ],
  ['an unknown group', { request: { group: 'unknown' } }, 'never-joined: wrong-bootstrap never-started other-name'],
  [
    'no topics',
    { play: s => s.start('kafkajs').join({ topics: [] }) },
    'empty-subscription: subscribe-not-awaited pattern-matches-nothing',
  ],
  ['no fetches', { play: stopFetching }, notFetching],
  [
    'outlasting the poll interval',
    { play: s => actLater(s, consume(s), it => it.beat()) },
    'not-fetching: deserializer-loop paused',
  ],
  [
    'fetches that may be those of another group',
    { play: s => [s.start('app', java, 'audit').resume(0), keepFetching(java)(s)] },
    'not-committing: deserializer-loop handler-blocked not-acknowledged',
  ],
  [
    'a member that was expelled',
    { play: s => actLater(s, consume(s, 'librdkafka'), it => it.beat('UNKNOWN_MEMBER_ID').close()) },
    'stayed-away: application-ended process-killed',
  ],
  [
    'a member that has rejoined',
    { play: s => actLater(s, consume(s).commit(10).leave(), it => it.join()), offset: 10 },
    'consuming: ',
  ],
  [
    'leaving with records in hand',
    { play: s => [consume(s, 'kafka-python').leave(), s.pass(20_000)] },
    'stayed-away: application-ended',
  ],
  ['no record to blame', { play: s => [s.start().join(), s.pass(20_000)] }, 'not-fetching: loop-ended paused'],
  ['fetches that prove polls', { play: keepFetching(java) }, 'not-committing: not-acknowledged rare-commits'],
  [
    'background fetches',
    { play: keepFetching('librdkafka') },
    'not-committing: handler-blocked not-acknowledged deserializer-fails',
  ],
  [
    'an overdue remote commit',
    { play: consume, isRemote: true, commits: 'overdue' },
    'not-committing: deserializer-loop handler-blocked not-acknowledged',
  ],
  ['a member that left', { play: leave }, 'stayed-away: consume-not-in-loop application-ended'],
  ['Streams without output', streamTo('billing-counts-changelog'), 'no-output: stream-time streams-skips streams-cache'],
  ['Streams with output', streamTo('refunds'), 'consuming: '],
  ['no lag', healthy, 'consuming: '],
  ['a growing lag', { play: consume, question: 'late', finding: { id: 'group-behind' } }, 'no-delay: slow-handler sent-late'],
  ['the whole cluster', { play: stopFetching, request: {} }, undefined],
  ['an observed cause', { play: stopFetching, finding: {} }, undefined],
  [
    'a stall beside recent commits',
    {
      play: s => {
        const consumer = consume(s)
        s.pass(20_000)
        consumer.commit(1)
      },
      finding: {
        id: 'member-stuck',
        about: { kind: 'group', group: 'billing', records: [{ topic: 'orders', partition: 0, offset: 1 }] },
      },
    },
    'not-fetching: deserializer-loop handler-blocked paused',
  ],
  ['a symptom', { play: stopFetching, finding: { id: 'member-stuck' } }, notFetching],
  ["another group's cause", { play: stopFetching, finding: { groups: ['audit'] } }, notFetching],
  [
    'a producer whose records were all rejected',
    { request, finding: { id: 'record-too-large', groups: [], topics: ['orders'], closed: { atMs: 1, by: 'departure' } } },
    undefined,
  ],
  [
    'a silent exit from the group',
    { play: s => [consume(s, 'aiokafka').leave(), s.pass(20_000)] },
    'stayed-away: poll-interval-exceeded application-ended',
  ],
  ['an old cause', { play: stopFetching, finding: { closed: { atMs: 1, by: 'recovery' } } }, notFetching],
])('chooses the suspects for %s', (_, situation, expected) => {
  expect(observe(situation)).toBe(expected)
})

function consumeTwoPartitions(stage: Stage): FakeConsumer {
  const consumer = consume(stage).commit(10)
  consumer.partition = 1
  return consumer.fetch(0, batch(10))
}

it('does not say that a group has no lag while a partition awaits its first commit', () => {
  const sentences = [healthy.play, consumeTwoPartitions].map(play => findFirst({ play, offset: 10 })?.sentence)
  expect(sentences).toEqual(['billing has no lag.', expect.not.stringContaining('no lag')])
})

it.each<[Situation, string]>([
  [healthy, 'billing has no lag.'],
  [{ play: consume, commits: 'advancing' }, 'billing is consuming and committing records.'],
  [{ play: consume, commits: 'advancing', isRemote: true }, 'billing is consuming and committing records.'],
])('gives a healthy group one sentence and no suspects (%#)', (situation, sentence) => {
  expect(listObservations(situation)).toMatchObject([{ sentence, questions: ['nothing', 'late'], suspects: [] }])
})

it('rules out nothing if only some of the stalled partitions are being fetched', () => {
  const stage = staged()
  const consumer = consumeTwoPartitions(stage)
  stage.repeat(20, 1_000, () => consumer.beat().fetch(10))
  const activity = stage.traffic.activity('all')
  const partitions = [0, 1].map(partition => ({ topic: 'orders', partition, memberId: activity.members[0]?.memberId ?? null }))
  expect(describeGroupSuspects(activity, 'billing', { partitions, idleMs: 15_000 })).toContain('A deserializer fails')
})

it("words the same suspects for a finding's fix", () => {
  const stage = staged()
  stopFetching(stage)
  const activity = stage.traffic.activity('all')
  const stall = {
    partitions: activity.members.map(({ memberId }) => ({ topic: 'orders', partition: 0, memberId })),
    idleMs: 15_000,
  }
  expect(describeGroupSuspects(activity, 'billing', stall)).toMatch(
    /with Java:\n.*Look for “Error deserializing”.*\n.*Not logged.*\n• The poll loop/,
  )
  expect(describeGroupSuspects(undefined, 'billing', stall)).toContain('Java reports “Error deserializing”')
  expect(describeGroupSuspects(undefined, 'billing')).toContain('was killed')
  expect(describeGroupSuspects(activity, 'billing')).not.toContain('was killed')
})
