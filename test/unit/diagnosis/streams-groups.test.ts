import { expect, it } from 'vitest'
import { findRestoringTasks } from '../../../broker-core/client/admin/streams-group.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { streamsGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsStatus } from '../../../broker-core/kafka/protocol/streams-group-parts.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { summarizeRequest } from '../../../broker-core/traffic/recording/summary.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { diagnoseGroup } from '../../../src-main/diagnosis/groups/diagnose-group.ts'
import { GroupProgress } from '../../../src-main/sampling/progress/progress.ts'
import { toOffsetSample } from '../../../src-main/diagnosis/groups/group-context.ts'
import { createTopology } from '../../helpers/clients/streams-member.ts'
import { type Stage, staged, table } from './client-stage.ts'
import { reading, startMs, two } from './group-samples.ts'

type Response = Partial<ResponseOf<typeof streamsGroupHeartbeat>>

const topology = createTopology('g', ['t'])
const told = (name: keyof typeof streamsStatus): Response => ({
  status: [{ statusCode: streamsStatus[name], statusDetail: `The detail of ${name}.` }],
})

/** Joins, and returns a function for further heartbeats, which are 5 s apart. */
function join(stage: Stage, response: Response = {}, memberId = 'a', joinWith = topology) {
  const connection = stage.connect(`g-${memberId}-StreamThread-1-consumer`, 'apache-kafka-java')
  const send = (memberEpoch: number, fields: Response) =>
    connection.ask(streamsGroupHeartbeat, 1, {
      groupId: 'g',
      memberId,
      memberEpoch,
      topology: memberEpoch === 0 ? joinWith : null,
    })({
      status: [],
      ...fields,
    })
  send(0, response)
  return (fields: Response = {}, memberEpoch = 1) => {
    stage.pass(5_000)
    send(memberEpoch, fields)
  }
}

const missingSource = told('MISSING_SOURCE_TOPICS')
const missingInternal = told('MISSING_INTERNAL_TOPICS')

table('the statuses of a streams group', [
  ['a missing source topic', s => join(s, missingSource), 'missing-source-topic', 'The detail of MISSING_SOURCE_TOPICS.'],
  ['which is then created', s => join(s, missingSource)()],
  ['after which the application exits', s => join(s, missingSource)({}, -1), 'missing-source-topic', 'g has stopped'],
  ['and is started with the topic', s => [join(s, missingSource)({}, -1), join(s, {}, 'b')]],
  ['a failed heartbeat', s => join(s, missingSource)({ errorCode: errorCode('NOT_COORDINATOR') }), 'missing-source-topic'],
  ['two members', s => ['a', 'b'].map(id => join(s, missingSource, id)), 'missing-source-topic', 'g cannot run'],
  ['a join of unequal topics', s => join(s, told('INCORRECTLY_PARTITIONED_TOPICS')), 'partition-counts-differ'],
  ['internal topics that are being created', s => join(s, missingInternal)(missingInternal)],
  [
    'and stay missing',
    s => [missingInternal, missingInternal].reduce((beat, it) => (beat(it), beat), join(s, missingInternal)),
    'missing-internal-topic',
  ],
  ['a delayed assignment', s => join(s, told('ASSIGNMENT_DELAYED'))],
  ['a stale member beside a newer one', s => [join(s, told('STALE_TOPOLOGY')), join(s, {}, 'b')()], 'stale-topology'],
  ['which has left', s => join(s, told('STALE_TOPOLOGY'))({}, -1)],
])

const rejected = (error: Parameters<typeof errorCode>[0], errorMessage: string): Response => ({
  errorCode: errorCode(error),
  errorMessage,
})
const deleteGroup = 'delete the group with streams-groups --delete, which loses its offsets'
const otherProtocol = 'g rejects a client that uses another group protocol'

table('the fixes and rejections of a streams group', [
  ['a misspelled source', s => join(s, missingSource), 'missing-source-topic', deleteGroup],
  ['a join to repartition', s => join(s, told('INCORRECTLY_PARTITIONED_TOPICS')), 'partition-counts-differ', deleteGroup],
  [
    'a changed topology',
    s => join(s, rejected('INVALID_REQUEST', 'The topology differs from that of group g, and …')),
    'request-rejected',
    'g rejects an instance whose topology has changed',
  ],
  [
    'the same on Apache Kafka',
    s => join(s, rejected('INVALID_REQUEST', 'Topology updates are not supported yet.')),
    'request-rejected',
    deleteGroup,
  ],
  ['another invalid request', s => join(s, rejected('INVALID_REQUEST', 'No task.')), 'request-rejected', 'Correct the request'],
  [
    'a streams member in a classic group',
    s => join(s, rejected('GROUP_ID_NOT_FOUND', 'Group g is not a streams group, but a classic group.')),
    'request-rejected',
    otherProtocol,
  ],
  [
    'a classic member in a streams group',
    s => [join(s), s.start('old', 'apache-kafka-java', 'g').join({ assignor: 'stream', error: 'INCONSISTENT_GROUP_PROTOCOL' })],
    'request-rejected',
    otherProtocol,
  ],
  ['a deleted group', s => join(s)(rejected('GROUP_ID_NOT_FOUND', 'Group g does not exist.'))],
])

it.each([
  ['INCORRECTLY_PARTITIONED_TOPICS', 290_000, ['partition-counts-differ']],
  ['INCORRECTLY_PARTITIONED_TOPICS', 310_000, []],
  ['ASSIGNMENT_DELAYED', 60_000, []],
] as const)('an application that exited on %s %i ms ago has the recent findings %j', (status, agoMs, ids) => {
  const stage = staged()
  const connection = stage.connect('app')
  const member = { groupId: 'g', memberId: 'a' }
  connection.ask(streamsGroupHeartbeat, 1, { ...member, memberEpoch: 0, topology })(told(status))
  connection.ask(streamsGroupHeartbeat, 1, { ...member, memberEpoch: -1 })({ status: [] })
  connection.close()
  stage.pass(agoMs)
  expect(doctorFindings(stage.traffic.activity('all'), new Map(), { scope: 'recent' }).map(it => it.id)).toEqual(ids)
})

it('takes only the inputs of active tasks for an assignment, also at a coordinator that has not seen the join', () => {
  const stage = staged()
  stage.traffic.topologies.set('g', topology.subtopologies)
  stage.connect('app').ask(streamsGroupHeartbeat, 1, { groupId: 'g', memberId: 'a', memberEpoch: 4 })({
    activeTasks: [{ subtopologyId: '1', partitions: [1] }],
    standbyTasks: [{ subtopologyId: '1', partitions: [0] }],
  })
  expect(stage.traffic.activity('all').members).toMatchObject([
    { protocol: 'streams', topics: ['t', 'g-counts-repartition'], assigned: [{ topic: 'g-counts-repartition', partition: 1 }] },
  ])
})

it.each<[Response, string, string | null]>([
  [{ status: [] }, 'group g', 'heartbeat'],
  [missingSource, 'group g, MISSING_SOURCE_TOPICS', null],
  [{ activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }] }, 'group g, is assigned 2 active tasks', null],
])('summarizes the heartbeat with %j', (response, about, routine) => {
  const { request, response: zero } = streamsGroupHeartbeat
  const sent = { ...request.zero, groupId: 'g', memberEpoch: 1 }
  expect(summarizeRequest(streamsGroupHeartbeat, sent, { ...zero.zero, ...response }, () => undefined)).toMatchObject({
    about,
    routine,
  })
})

it.each([
  [5, []],
  [20, ['group-not-ready']],
])('a group on another cluster that has not been ready for %i s has the findings %j', (seconds, ids) => {
  const progress = new GroupProgress()
  const sample = (at: number) => reading(at, [[0, 50, null]], { type: 'streams', protocolType: 'streams', state: 'NotReady' })
  for (let at = 0; at <= seconds; at++) progress.add(toOffsetSample(sample(at)))
  const { findings, verdict } = diagnoseGroup({
    detail: { ...sample(seconds), members: reading(0, [[0, 0, 'a']]).members },
    progress,
  })
  expect(findings.map(it => it.id)).toEqual(ids)
  expect(verdict.main).toMatch(/not (been )?ready/)
})

it.each([
  ['its own changelog', 'g-a-StateUpdater-1-restore-consumer', 'own-changelog', 0, []],
  ['its source topic', 'g-a-StreamThread-1-restore-consumer', 't', 0, []],
  ['a standby of another partition', 'g-a-StateUpdater-1-restore-consumer', 'own-changelog', 1, ['member-stuck']],
  ['a standby of another subtopology', 'g-a-StateUpdater-1-restore-consumer', 'other-changelog', 0, ['member-stuck']],
  ['a standby in another instance', 'g-b-StateUpdater-1-restore-consumer', 'own-changelog', 0, ['member-stuck']],
])('a task without commits, while %s is being restored', (_, clientId, topic, partition, ids) => {
  const stage = staged()
  const changelog = { name: 'own-changelog', partitions: 0, replicationFactor: 0, topicConfigs: [] }
  const stateful = { epoch: 0, subtopologies: topology.subtopologies.map(it => ({ ...it, stateChangelogTopics: [changelog] })) }
  join(stage, { activeTasks: [{ subtopologyId: '0', partitions: [0] }] }, 'a', stateful)
  const seen = stage.traffic.activity('all')
  const nowMs = startMs + 200_000
  const clientActivity = {
    ...seen,
    asOfMs: nowMs,
    resumedMs: 0,
    clients: [...seen.clients, { ...seen.clients[0], key: 'restorer', clientId }],
    members: seen.members.map(it => ({ ...it, lastMs: nowMs, assigned: it.assigned?.map(at => ({ ...at, sinceMs: startMs })) })),
    consumed: [{ client: 'restorer', topic, positions: [{ partition, deliveredMs: nowMs - 1_000 }] }],
  } as unknown as ClientActivity
  const { findings } = diagnoseGroup({ ...two(200, [[0, 50, 'a']]), clientActivity })
  expect(findings.map(it => it.id)).toEqual(ids)
})

it.each([
  [10, 50, [0]],
  [-1, 50, [0]],
  [50, 50, []],
  [10, Number.POSITIVE_INFINITY, []],
  [undefined, 50, []],
  [10, undefined, []],
])('a task at the changelog offset %s of %s is restoring: %j', (offset, endOffset, partitions) => {
  const report = (it: number | undefined) => (it === undefined ? [] : [{ subtopologyId: '1', partition: 0, offset: it }])
  const assignment = { activeTasks: [{ subtopologyId: '1', partitions: [0] }], standbyTasks: [], warmupTasks: [] }
  const { activeTasks } = findRestoringTasks({ assignment, taskOffsets: report(offset), taskEndOffsets: report(endOffset) })
  expect(activeTasks).toEqual([{ subtopologyId: '1', partitions }])
})
