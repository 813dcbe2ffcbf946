import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { streamsTopicCreation } from '../../../../../broker-core/broker/cluster/streams-topics.ts'
import type { TopologyDescription } from '../../../../../broker-core/broker/coordinator/groups/streams/description.ts'
import { factsIn } from '../../../../../broker-core/broker/coordinator/runtime/fact-reader.ts'
import type { NodeFacts } from '../../../../../broker-core/broker/security/permission-checks/permission-check.ts'
import { streamsGroupChecks } from '../../../../../broker-core/broker/security/permission-checks/streams-groups.ts'
import type { Handler, RequestContext } from '../../../../../broker-core/broker/server/handler.ts'
import { streamsGroupHeartbeatHandler } from '../../../../../broker-core/broker/server/handlers/88-streams-group-heartbeat.ts'
import { streamsGroupDescribeHandler } from '../../../../../broker-core/broker/server/handlers/89-streams-group-describe.ts'
import { aclOperation } from '../../../../../broker-core/kafka/model/acls.ts'
import { StreamsTopologies } from '../../../../../broker-core/traffic/groups/heartbeats.ts'
import { errorCode } from '../../../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../../../broker-core/kafka/protocol/api.ts'
import { decodeGroupRecord } from '../../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { beat, joinWishes } from './consumer-fixture.ts'
import { commit, committed, type GroupFixture, groupId, join, now, stableGroup } from './group-fixture.ts'
import { counting, joinRequest, settle, createStreamsFixture, StreamThread } from './streams-fixture.ts'

const allTasks = ['0_0', '0_1', '1_0', '1_1']
const oneStandby = { 'streams.num.standby.replicas': '1' }
type May = (operation: number, name: string) => boolean

/** Calls a handler through its permission check. */
function call<A extends Api>(
  at: GroupFixture,
  inner: Handler<A>,
  request: RequestOf<A>,
  may: May = () => true,
): Promise<ResponseOf<A>> {
  const secured = streamsGroupChecks.find(check => check.key === inner.api.key)?.secure(inner, {} as NodeFacts)
  const access = { may: (operation: number, _type: number, name: string) => may(operation, name) }
  const context = { access, apiVersion: 1, remoteAddress: '127.0.0.1:1' } as RequestContext
  return now(at, Promise.resolve(secured?.handle(request, context))) as Promise<ResponseOf<A>>
}

async function describeGroup(at: GroupFixture, may?: May) {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false, includeTopologyDescription: true }
  return (await call(at, streamsGroupDescribeHandler({ groups: at.coordinator }), request, may)).groups[0]
}

async function startThreads(
  at: GroupFixture,
  joinWith: (id: string) => ConstructorParameters<typeof StreamThread>[2] = () => ({}),
) {
  const a = new StreamThread(at, 'a', joinWith('a'))
  const b = new StreamThread(at, 'b', joinWith('b'))
  await settle(a, b)
  return { a, b }
}

describe('the topology', () => {
  it('STR-03, STR-05: has tasks only while all its topics exist', async () => {
    const at = await createStreamsFixture()
    const a = new StreamThread(at, 'a')
    at.metadata.drop('counts')
    expect(await a.beat()).toMatchObject({
      statuses: ['MISSING_INTERNAL_TOPICS'],
      missingTopics: [{ name: 'counts', partitions: 2 }],
    })
    expect([a.active, (await describeGroup(at))?.groupState]).toEqual([[], 'NotReady'])
    at.metadata.put('counts', 2)
    expect([(await a.beat()).statuses, a.active]).toEqual([[], allTasks])
    expect(await describeGroup(at)).toMatchObject({
      groupState: 'Stable',
      topology: { subtopologies: [{}, { stateChangelogTopics: [{ partitions: 2 }] }] },
      members: [{ memberId: 'a', memberEpoch: 3, assignment: a.tasks, targetAssignment: a.tasks }],
    })
    at.metadata.drop('orders')
    expect([(await a.beat()).statuses, a.active]).toEqual([['MISSING_SOURCE_TOPICS'], []])
  })

  it('STR-02: cannot change, but members with an older one may join', async () => {
    const at = await createStreamsFixture()
    const joinWith = (memberId: string, epoch: number, subtopologies = counting.subtopologies) =>
      new StreamThread(at, memberId, { topology: { epoch, subtopologies } }).beat()
    const shorter = counting.subtopologies.slice(0, 1)
    expect((await joinWith('a', 1, counting.subtopologies.slice(1))).error).toBe('STREAMS_INVALID_TOPOLOGY')
    expect(at.facts.batches).toEqual([])
    await joinWith('a', 1)
    await at.failover()
    expect((await joinWith('b', 1, counting.subtopologies.toReversed())).error).toBe('NONE')
    expect([(await joinWith('c', 1, shorter)).error, (await joinWith('c', 2)).error]).toEqual([
      'INVALID_REQUEST',
      'INVALID_REQUEST',
    ])
    expect(await joinWith('c', 0, shorter)).toMatchObject({ statuses: ['STALE_TOPOLOGY'], topologyDescriptionRequired: false })
  })

  it('STR-04, GRP-16: gets its internal topics with the permissions of the user, who learns of failures', async () => {
    const at = await createStreamsFixture()
    at.metadata.drop('counts')
    const requested: unknown[] = []
    const createAll = async (topics: readonly unknown[]) => (requested.push(...topics), new Map([['counts', 'too few brokers']]))
    const handler = streamsGroupHeartbeatHandler({
      groups: at.coordinator,
      createTopics: streamsTopicCreation({ createAll }, at.clock),
      topologies: new StreamsTopologies(),
    })
    const send = (may?: May) => call(at, handler, joinRequest, may)
    expect((await send((_, name) => name !== groupId)).errorCode).toBe(errorCode('GROUP_AUTHORIZATION_FAILED'))
    expect((await send((_, name) => name !== 'by-user')).errorCode).toBe(errorCode('TOPIC_AUTHORIZATION_FAILED'))
    expect((await send(operation => operation !== aclOperation.create)).status?.[0]?.statusDetail).toContain('CREATE on counts')
    expect(requested).toEqual([])
    await send((operation, name) => operation !== aclOperation.create || name === 'counts')
    expect((await send()).status?.[0]?.statusDetail).toContain('counts (too few brokers)')
    expect(requested).toMatchObject([{ name: 'counts', numPartitions: 2, replicationFactor: -1 }])
    await at.time.advance(10_000)
    await send()
    expect(requested).toHaveLength(2)
  })

  it('STR-11: has a description that survives a failover, and is replaced by that of a new member', async () => {
    const at = await createStreamsFixture()
    const a = new StreamThread(at, 'a')
    const describing = (name: string): TopologyDescription => ({
      subtopologies: [
        { subtopologyId: '0', nodes: [{ name, nodeType: 3, sourceTopics: [], sinkTopic: 'out', stores: [], successors: [] }] },
      ],
      globalStores: [],
    })
    const push = async (topologyDescription: TopologyDescription, memberId = 'a', topologyEpoch = 0) =>
      (await now(at, at.coordinator.updateTopologyDescription({ groupId, memberId, topologyEpoch, topologyDescription })))?.error
    expect(await push(describing('sink'))).toBe('GROUP_ID_NOT_FOUND')
    const anonymous = { groupId, memberId: '', topologyEpoch: 0, topologyDescription: describing('sink') }
    expect((await at.coordinator.updateTopologyDescription(anonymous))?.message).toBe('memberId must not be empty.')
    await a.beat()
    expect([await push(describing('sink'), 'x'), await push(describing('sink'), 'a', 1)]).toEqual([
      'UNKNOWN_MEMBER_ID',
      'INVALID_REQUEST',
    ])
    expect([(await a.beat()).topologyDescriptionRequired, await push(describing('sink'))]).toEqual([true, undefined])
    await at.failover()
    expect((await a.beat()).topologyDescriptionRequired).toBe(false)
    expect(await describeGroup(at)).toMatchObject({ topologyDescriptionStatus: 3, topologyDescription: describing('sink') })
    expect((await describeGroup(at, (_, name) => name !== 'out'))?.errorCode).toBe(errorCode('TOPIC_AUTHORIZATION_FAILED'))
    expect((await new StreamThread(at, 'b').beat()).topologyDescriptionRequired).toBe(true)
    const huge = { subtopologies: Array(30).fill(describing('x'.repeat(30_000)).subtopologies[0]), globalStores: [] }
    expect(await push(huge, 'b')).toBe('STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED')
    expect([(await a.beat()).topologyDescriptionRequired, (await describeGroup(at))?.topologyDescriptionStatus]).toEqual([
      false,
      1,
    ])
  })
})

describe('members', () => {
  it('STR-01: are rejected if the protocol is off, the group is full, or they report an unknown task', async () => {
    const at = await createStreamsFixture({}, { streamsGroupSizeMax: 2 })
    const { a } = await startThreads(at)
    expect((await new StreamThread(at, 'c').beat()).error).toBe('GROUP_MAX_SIZE_REACHED')
    expect((await a.beat({ activeTasks: [{ subtopologyId: '0', partitions: [2] }] })).error).toBe('INVALID_REQUEST')
    expect((await a.beat({ memberEpoch: 9 })).error).toBe('FENCED_MEMBER_EPOCH')
    at.metadata.features.set('streams.version', 0)
    expect((await a.beat()).error).toBe('UNSUPPORTED_VERSION')
    expect((await describeGroup(at))?.errorCode).toBe(errorCode('UNSUPPORTED_VERSION'))
  })

  it('are rejected if their id does not fit into the key of a record, as in a consumer group', async () => {
    const at = await createStreamsFixture()
    const memberId = 'x'.repeat(40_000)
    const errors = [(await new StreamThread(at, memberId).beat()).error, (await beat(at, { ...joinWishes, memberId })).error]
    expect([errors, at.facts.batches]).toEqual([['INVALID_REQUEST', 'INVALID_REQUEST'], []])
  })

  it('STR-06, STR-12: wait for the initial delay and for the assignment interval', async () => {
    const at = await createStreamsFixture({
      'streams.initial.rebalance.delay.ms': '3000',
      'streams.assignment.interval.ms': '99000',
    })
    const a = new StreamThread(at, 'a')
    expect(await a.beat()).toMatchObject({ memberEpoch: 1, statuses: ['ASSIGNMENT_DELAYED'], activeTasks: [] })
    await at.time.advance(3_000)
    expect([(await a.beat()).statuses, a.active]).toEqual([[], allTasks])
    const b = new StreamThread(at, 'b')
    expect((await b.beat()).statuses).toEqual(['ASSIGNMENT_DELAYED'])
    await at.time.advance(15_000)
    await settle(a, b)
    expect(b.active).toHaveLength(2)
  })

  it('STR-05: get standbys when the setting changes, and write nothing while nothing changes', async () => {
    const at = await createStreamsFixture()
    const { a, b } = await startThreads(at)
    at.metadata.groupConfigs.set(groupId, new Map(Object.entries(oneStandby)))
    await settle(a, b)
    expect([...a.standby, ...b.standby].sort()).toEqual(['1_0', '1_1'])
    const written = at.facts.batches.length
    await at.failover()
    at.metadata.put('unrelated', 1)
    const taskOffsets = [{ subtopologyId: '1', partition: 0, offset: 7 }]
    expect(await a.beat({ taskOffsets })).toMatchObject({ activeTasks: null, partitionsByUserEndpoint: null })
    expect([at.facts.batches.length, (await describeGroup(at))?.members[0]?.taskOffsets]).toEqual([written, taskOffsets])
  })

  it('STR-07: have given up their tasks and their epoch when they join again', async () => {
    const at = await createStreamsFixture()
    const a = new StreamThread(at, 'a')
    const b = new StreamThread(at, 'b')
    await a.beat()
    const oldEpoch = a.epoch
    await b.beat()
    a.reset()
    await a.beat()
    await b.beat()
    expect([a.active.length, b.active.length]).toEqual([2, 2])
    expect((await a.beat({ memberEpoch: oldEpoch })).error).toBe('FENCED_MEMBER_EPOCH')
  })

  it('STR-10, CG-06: are removed when they keep revoked tasks or fall silent, also after a failover', async () => {
    const at = await createStreamsFixture()
    const a = new StreamThread(at, 'a')
    const b = new StreamThread(at, 'b')
    for (const thread of [a, b, a]) await thread.beat()
    await at.failover()
    await at.time.advance(30_000)
    await b.beat()
    expect([(await a.beat()).error, b.active]).toEqual(['UNKNOWN_MEMBER_ID', allTasks])
    await at.failover()
    await at.time.advance(45_000)
    expect(await describeGroup(at)).toMatchObject({ groupState: 'Empty', groupEpoch: 5, assignmentEpoch: 5 })
  })

  it('CG-09: restart without a rebalance if they are static', async () => {
    const at = await createStreamsFixture()
    const { a, b } = await startThreads(at, id => ({ instanceId: id }))
    const replacement = new StreamThread(at, 'a2', { instanceId: 'a', processId: 'a' })
    expect((await replacement.beat()).error).toBe('UNRELEASED_INSTANCE_ID')
    await a.send({ memberEpoch: -2 })
    await settle(replacement, b)
    expect([replacement.active, replacement.epoch, (await a.beat()).error]).toEqual([a.active, a.epoch, 'FENCED_INSTANCE_ID'])
  })

  it('STR-08: learn the partitions of all endpoints when these change, and which tags they lack', async () => {
    const at = await createStreamsFixture({ ...oneStandby, 'streams.rack.aware.assignment.tags': 'zone' })
    const { a, b } = await startThreads(at, host => ({ userEndpoint: { host, port: 80 } }))
    expect(await a.beat()).toMatchObject({ partitionsByUserEndpoint: null, statuses: ['MISSING_CLIENT_TAGS'] })
    expect((await a.beat({ caller: { ...joinRequest.caller, apiVersion: 0 } })).statuses).toEqual([])
    expect((await a.beat({ endpointInformationEpoch: -1 })).partitionsByUserEndpoint?.[1]).toEqual({
      userEndpoint: { host: 'b', port: 80 },
      activePartitions: [
        { topic: 'orders', partitions: [1] },
        { topic: 'by-user', partitions: [1] },
      ],
      standbyPartitions: [{ topic: 'by-user', partitions: [0] }],
    })
    await b.beat({ memberEpoch: -1 })
    expect(await a.beat({ clientTags: [{ key: 'zone', value: 'x' }] })).toMatchObject({
      partitionsByUserEndpoint: [{}],
      statuses: [],
    })
  })

  it('STR-09: are told of a shutdown until the group is empty', async () => {
    const at = await createStreamsFixture()
    const { a, b } = await startThreads(at)
    await a.beat({ memberEpoch: -1, shutdownApplication: true })
    expect((await b.beat()).statuses).toEqual(['SHUTDOWN_APPLICATION'])
    await b.beat({ memberEpoch: -1 })
    expect((await new StreamThread(at, 'c').beat()).statuses).toEqual([])
  })

  it('STR-07, STR-08, STR-10: never share a task, and converge despite lost responses, restarts and failovers', async () => {
    const step = fc.tuple(fc.nat(3), fc.constantFrom('beat', 'beat', 'beat', 'beat', 'lose', 'leave', 'rejoin', 'failover'))
    const property = fc.asyncProperty(fc.array(step, { maxLength: 60, size: 'max' }), async steps => {
      const at = await createStreamsFixture(oneStandby)
      const threads = ['p', 'p', 'q', 'r'].map((processId, index) => new StreamThread(at, `m${index}`, { processId }))
      const listHeld = () =>
        threads.flatMap(it => [...it.active, ...[...it.active, ...it.standby].map(task => `${it.joinWith.processId} ${task}`)])
      const finalRounds = Array.from({ length: 28 }, (_, index) => [index % 4, 'beat'] as const)
      for (const [index, action] of [...steps, ...finalRounds]) {
        const thread = threads[index]!
        if (action === 'failover') await at.failover()
        else if (action === 'lose') await thread.send()
        else if (action === 'leave') await thread.send({ memberEpoch: -1, topology: null })
        const isFenced = action === 'beat' && (await thread.beat()).error !== 'NONE'
        if (isFenced || action === 'leave' || action === 'rejoin') thread.reset()
        expect(listHeld()).toEqual([...new Set(listHeld())])
      }
      expect([threads.flatMap(it => it.active).sort(), threads.flatMap(it => it.standby).sort()]).toEqual([
        allTasks,
        ['1_0', '1_1'],
      ])
      expect((await describeGroup(at))?.groupState).toBe('Stable')
    })
    await fc.assert(property, { numRuns: 20 })
  })
})

describe('offsets and other group types', () => {
  it.each([undefined, { producerId: 1, producerEpoch: 0 }])(
    'OFF-08: an older epoch commits only for tasks that the member had then (%o)',
    async producer => {
      const at = await createStreamsFixture()
      const { a, b } = await startThreads(at)
      const before = a.epoch
      await b.beat({ memberEpoch: -1 })
      await a.beat()
      await at.failover()
      const commitIn = (generationIdOrMemberEpoch: number, topic: string, partition: number) => {
        const offsets = [
          { topic, topicId: at.metadata.topic(topic)?.topicId ?? '', partition, offset: 1, leaderEpoch: -1, metadata: '' },
        ]
        const request = {
          groupId,
          memberId: 'a',
          groupInstanceId: null,
          apiVersion: 9,
          retentionTimeMs: -1,
          generationIdOrMemberEpoch,
          offsets,
        }
        return now(at, at.coordinator.commitOffsets(producer === undefined ? request : { ...request, producer }))
      }
      expect([await commitIn(before, 'by-user', 0), await commitIn(a.epoch, 'orders', 1)]).toEqual([['NONE'], ['NONE']])
      for (const [epoch, topic, partition] of [
        [before, 'orders', 1],
        [before, 'counts', 0],
        [a.epoch + 1, 'orders', 0],
      ] as const)
        expect(await commitIn(epoch, topic, partition)).toBe('STALE_MEMBER_EPOCH')
      const fetching = { groupId, memberId: 'a', memberEpoch: before, topics: null, requireStable: false }
      expect((await now(at, at.coordinator.fetchOffsets(fetching))).error).toBe('STALE_MEMBER_EPOCH')
    },
  )

  it('GRP-17: a group with members is protected, and an empty one switches between classic and streams with its offsets', async () => {
    const at = await createStreamsFixture()
    await now(at, commit(at, 7))
    const a = new StreamThread(at, 'a')
    await a.beat()
    await at.failover()
    expect([(await now(at, join(at))).error, (await beat(at, joinWishes)).error]).toEqual([
      'INCONSISTENT_GROUP_PROTOCOL',
      'GROUP_ID_NOT_FOUND',
    ])
    expect([await now(at, commit(at, 1)), await now(at, at.coordinator.deleteGroup(groupId))]).toEqual([
      'UNKNOWN_MEMBER_ID',
      'NON_EMPTY_GROUP',
    ])
    const partitions = ['orders', 'other'].map(topic => ({ topic, partition: 0 }))
    expect(await now(at, at.coordinator.deleteOffsets({ groupId, partitions }))).toEqual(['GROUP_SUBSCRIBED_TO_TOPIC', 'NONE'])
    await a.beat({ memberEpoch: -1 })
    await stableGroup(at)
    expect([(await new StreamThread(at, 'b').beat()).error, await committed(at)]).toEqual(['GROUP_ID_NOT_FOUND', 7])
  })

  it("INT-03: a member's progress is stored with Kafka's code for its state", async () => {
    const at = await createStreamsFixture()
    await new StreamThread(at, 'a').beat()
    const { persisted } = at.facts.batches.flatMap(batch => [...factsIn(batch, at.compression)]).at(-1)!
    const stored = persisted.kind === 'record' ? decodeGroupRecord(persisted.key, persisted.value) : undefined
    expect(stored?.value).toMatchObject({ memberEpoch: 2, state: 1, activeTasks: [{ assignmentEpochs: [2, 2] }, {}] })
  })
})
