import { describe, expect, it } from 'vitest'
import { groupRecord } from '../../../../../broker-core/broker/coordinator/groups/group-record.ts'
import { FactBatches } from '../../../../../broker-core/broker/coordinator/runtime/fact-batches.ts'
import { factsIn } from '../../../../../broker-core/broker/coordinator/runtime/fact-reader.ts'
import { streamsGroupDescribeCheck } from '../../../../../broker-core/broker/security/permission-checks/streams-groups.ts'
import type { NodeFacts } from '../../../../../broker-core/broker/security/permission-checks/permission-check.ts'
import type { RequestContext } from '../../../../../broker-core/broker/server/handler.ts'
import { streamsGroupDescribeHandler } from '../../../../../broker-core/broker/server/handlers/89-streams-group-describe.ts'
import { errorName } from '../../../../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../../../broker-core/kafka/protocol/api.ts'
import { streamsGroupDescribe } from '../../../../../broker-core/kafka/protocol/messages/89-streams-group-describe.ts'
import { decodeGroupRecord } from '../../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { offsetCommitRecord } from '../../../../../broker-core/kafka/protocol/persisted/group/offsets.ts'
import {
  streamsGroupCurrentMemberAssignmentRecord as currentRecord,
  streamsGroupMemberMetadataRecord as memberRecord,
  streamsGroupMetadataRecord as metadataRecord,
  streamsGroupTargetAssignmentMemberRecord as targetRecord,
  streamsGroupTargetAssignmentMetadataRecord as targetEpochRecord,
  streamsGroupTopologyRecord as topologyRecord,
} from '../../../../../broker-core/kafka/protocol/persisted/group/streams-group.ts'
import { beat, joinWishes } from './consumer-fixture.ts'
import { commit, committed, groupId, join, now, stableGroup } from './group-fixture.ts'
import { shareBeat, type ShareFixture, createShareFixture } from './share-fixture.ts'

const retentionMs = 3_600_000
const member = { groupId, memberId: 'thread-1' }
const subtopology = {
  subtopologyId: '0',
  sourceTopics: ['orders'],
  sourceTopicRegex: [],
  stateChangelogTopics: [{ name: 'counts-changelog', partitions: 0, replicationFactor: 0, topicConfigs: [] }],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
}

/** What Kafka has written when it is killed while the application is running. */
const running = [
  groupRecord(memberRecord, member, memberRecord.valueBody.zero),
  groupRecord(topologyRecord, { groupId }, { epoch: 0, subtopologies: [subtopology] }),
  groupRecord(metadataRecord, { groupId }, { ...metadataRecord.valueBody.zero, epoch: 2 }),
  groupRecord(targetRecord, member, targetRecord.valueBody.zero),
  groupRecord(targetEpochRecord, { groupId }, { assignmentEpoch: 2, assignmentTimestamp: 0 }),
  groupRecord(currentRecord, member, currentRecord.valueBody.zero),
  groupRecord(
    offsetCommitRecord,
    { group: groupId, topic: 'orders', partition: 0 },
    { ...offsetCommitRecord.valueBody.zero, offset: 7 },
  ),
]

const stopped = [
  ...running,
  groupRecord(currentRecord, member, undefined),
  groupRecord(targetRecord, member, undefined),
  groupRecord(memberRecord, member, undefined),
  groupRecord(metadataRecord, { groupId }, { ...metadataRecord.valueBody.zero, epoch: 3 }),
]

async function loaded(records: typeof running, ageMs = 0): Promise<ShareFixture> {
  const at = await createShareFixture({ offsetsRetentionMs: () => retentionMs, offsetsRetentionCheckIntervalMs: retentionMs / 4 })
  at.metadata.features.set('streams.version', 1)
  const batches = new FactBatches(at.facts.batchBytesMax)
  for (const record of records) batches.add(record)
  for (const batch of batches.take(at.clock.nowMs() - ageMs, at)) at.facts.append(batch)
  await at.failover()
  return at
}

/** The types of the tombstones after the first batch, which is Kafka's. */
const tombstonesWritten = (at: ShareFixture) =>
  at.facts.batches
    .slice(1)
    .flatMap(batch => [...factsIn(batch, at.compression)])
    .flatMap(({ persisted }) => (persisted.kind === 'record' && persisted.value === null ? [persisted.key] : []))
    .map(key => decodeGroupRecord(key, null)?.type)

async function listed(at: ShareFixture): Promise<readonly string[]> {
  const { groups } = await now(at, at.coordinator.listGroups({ states: new Set(), types: new Set() }))
  return groups.map(({ protocolType, state, type }) => `${type} ${protocolType} ${state}`)
}

describe('a streams group that Kafka stored after its application had stopped', () => {
  const records = stopped
  const tombstones = [targetEpochRecord, metadataRecord, topologyRecord].map(({ type }) => type)

  it('GRP-16: is listed as empty, and stays untouched by requests that are refused', async () => {
    const at = await loaded(records)
    expect((await now(at, join(at, { sessionTimeoutMs: 1 }))).error).toBe('INVALID_SESSION_TIMEOUT')
    expect((await now(at, join(at, { memberId: 'unknown' }))).error).toBe('UNKNOWN_MEMBER_ID')
    expect((await beat(at, joinWishes)).error).toBe('GROUP_ID_NOT_FOUND')
    expect((await shareBeat(at)).error).toBe('GROUP_ID_NOT_FOUND')
    expect(await now(at, commit(at, 1, { memberId: member.memberId, generationId: 2 }))).toBe('UNKNOWN_MEMBER_ID')
    expect(await listed(at)).toEqual(['streams streams Empty'])
    expect(at.facts.batches).toHaveLength(1)
  })

  it('GRP-17: is taken over with its offsets by a classic member', async () => {
    const at = await loaded(records)
    await stableGroup(at)
    expect(tombstonesWritten(at)).toEqual(tombstones)
    await at.failover()
    expect([await listed(at), await committed(at)]).toEqual([['classic consumer Stable'], 7])
  })

  it('GRP-17: keeps its type when its offsets are altered or deleted', async () => {
    const at = await loaded(records)
    expect([await now(at, commit(at, 1)), await committed(at)]).toEqual([['NONE'], 1])
    const partitions = [{ topic: 'orders', partition: 0 }]
    expect(await now(at, at.coordinator.deleteOffsets({ groupId, partitions }))).toEqual(['NONE'])
    expect([await listed(at), await committed(at)]).toEqual([['streams streams Empty'], -1])
  })

  it('GRP-17: can be deleted, which frees its id for any type', async () => {
    const at = await loaded(records)
    expect(await now(at, at.coordinator.deleteGroup(groupId))).toBe('NONE')
    expect(tombstonesWritten(at)).toEqual(['OffsetCommit', ...tombstones])
    await at.failover()
    expect([await listed(at), await committed(at)]).toEqual([[], -1])
    expect((await beat(at, joinWishes)).error).toBe('NONE')
  })

  it('GRP-18: expires with its offsets', async () => {
    const at = await loaded(records)
    await at.time.advance(retentionMs - 1)
    expect(await committed(at)).toBe(7)
    await at.time.advance(retentionMs / 2)
    expect([await listed(at), tombstonesWritten(at)]).toEqual([[], ['OffsetCommit', ...tombstones]])
  })
})

it('GRP-18: the retention starts when the last member left, also if its session expires only after loading', async () => {
  const offsetAfterFirstCheck = async (records: typeof running) => {
    const at = await loaded(records, retentionMs)
    await at.time.advance(retentionMs / 2)
    return committed(at)
  }
  expect([await offsetAfterFirstCheck(stopped), await offsetAfterFirstCheck(running)]).toEqual([-1, 7])
})

it('GRP-16, SEC-13: a streams group is described to users who may describe it and all topics of its topology', async () => {
  const at = await loaded(stopped)
  const secured = streamsGroupDescribeCheck.secure(streamsGroupDescribeHandler({ groups: at.coordinator }), {} as NodeFacts)
  const describeGroups = async (deniedName: string) => {
    const access = { may: (_operation: number, _type: number, name: string) => name !== deniedName }
    const request = { ...streamsGroupDescribe.request.zero, groupIds: [groupId, 'missing'] }
    const response = await now(at, Promise.resolve(secured.handle(request, { access } as RequestContext)))
    return (response as ResponseOf<typeof streamsGroupDescribe>).groups
  }
  const [group, missing] = await describeGroups('another')
  expect(group).toMatchObject({ groupState: 'Empty', groupEpoch: 3, members: [], topology: { subtopologies: [subtopology] } })
  expect(errorName(missing?.errorCode ?? 0)).toBe('GROUP_ID_NOT_FOUND')
  for (const [deniedName, error] of [
    [groupId, 'GROUP_AUTHORIZATION_FAILED'],
    ['orders', 'TOPIC_AUTHORIZATION_FAILED'],
    ['counts-changelog', 'TOPIC_AUTHORIZATION_FAILED'],
  ] as const) {
    const refused = (await describeGroups(deniedName)).find(described => described.groupId === groupId)
    expect([errorName(refused?.errorCode ?? 0), refused?.topology]).toEqual([error, null])
  }
})
