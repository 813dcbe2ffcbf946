import { describe, expect, it } from 'vitest'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../broker-core/kafka/protocol/embedded/consumer-protocol.ts'
import { encodeVersioned } from '../../../broker-core/kafka/protocol/message.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { joinGroup } from '../../../broker-core/kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../../broker-core/kafka/protocol/messages/13-leave-group.ts'
import { shareGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import { syncGroup } from '../../../broker-core/kafka/protocol/messages/14-sync-group.ts'
import { mergeActivity } from '../../../broker-core/traffic/client-activity.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { type FakeConnection, createFakeTraffic } from '../../helpers/fakes/fake-traffic.ts'

const member = { groupId: 'billing', memberId: 'm-1' }

function join(connection: FakeConnection, partitions: number[]): void {
  const metadata = encodeVersioned(consumerProtocolSubscription, 0, {
    ...consumerProtocolSubscription.body.zero,
    topics: ['orders'],
  })
  const settings = { protocolType: 'consumer', sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000 }
  connection.ask(joinGroup, 5, { ...member, ...settings, protocols: [{ name: 'range', metadata }] })({ memberId: 'm-1' })
  const assigned = { assignedPartitions: [{ topic: 'orders', partitions }], userData: null }
  connection.ask(syncGroup, 3, member)({ assignment: encodeVersioned(consumerProtocolAssignment, 0, assigned) })
}

describe('clients', () => {
  it('are distinguished by their library, and do not include other brokers', () => {
    const { connect, traffic } = createFakeTraffic()
    for (const software of ['librdkafka', 'librdkafka', 'apache-kafka-java']) connect('app', software).ask(metadata, 9, {})()
    connect('broker-2-fetcher-0').ask(metadata, 9, {})()
    const seen = traffic.activity('all').clients.map(it => [it.clientId, it.software?.name, it.connections])
    expect(seen).toEqual([
      ['app', 'librdkafka', 2],
      ['app', 'apache-kafka-java', 1],
    ])
  })

  it('record how their connections were closed', () => {
    const { connect, traffic } = createFakeTraffic()
    const [waits, idle, refused] = [connect('app'), connect('app'), connect('app')]
    waits.ask(metadata, 9, {})
    for (const connection of [idle, refused]) connection.ask(metadata, 9, {})()
    waits.close()
    idle.close({ by: 'idle' })
    refused.close({ by: 'broker', reason: 'too old' })
    const one = { total: 1 }
    expect(traffic.activity('all').clients).toMatchObject([
      {
        connections: 0,
        lastClosing: { reason: 'too old' },
        counts: { opened: { total: 3 }, closedByClient: one, closedWhileWaiting: one, closedAsIdle: one, closedByBroker: one },
      },
    ])
  })

  it('stay bounded when each connection has a new client id, and an active one is not evicted', () => {
    const { connect, pass, traffic } = createFakeTraffic()
    const steady = connect('steady')
    for (let index = 0; index < 3_000; index++) {
      pass(1)
      connect(`${index}-${'x'.repeat(300)}`).ask(heartbeat, 3, {})()
      steady.ask(heartbeat, 3, {})()
    }
    const { clients, forgotten } = traffic.activity('all')
    expect(clients.length).toBeLessThanOrEqual(1_000)
    expect(doctorFindings(traffic.activity('all'), new Map()).map(it => it.id)).toContain('facts-forgotten')
    expect(clients.length + forgotten).toBe(3_001)
    expect(Math.max(...clients.map(it => it.clientId.length))).toBe(200)
    expect(clients.find(it => it.clientId === 'steady')?.counts.requests.total).toBe(3_000)
  })

  it('keep their open connections when the activity is reset', () => {
    const { connect, traffic } = createFakeTraffic()
    const connection = connect('app', 'librdkafka')
    for (let count = 0; count < 3; count++) connection.ask(metadata, 9, {})()
    traffic.forget()
    expect(traffic.activity('all').clients).toEqual([])
    connection.ask(metadata, 9, {})()
    expect(traffic.activity('all').clients).toMatchObject([
      { software: { name: 'librdkafka' }, connections: 1, counts: { requests: { total: 1 } } },
    ])
  })
})

describe('a member', () => {
  it('that was evicted no longer counts as evicted after a reset', () => {
    const { connect, traffic } = createFakeTraffic()
    const connection = connect('app')
    for (let index = 0; index <= 10_000; index++) connection.ask(heartbeat, 3, { ...member, memberId: `m-${index}` })()
    expect(traffic.activity('all').forgotten).toBeGreaterThan(0)
    traffic.forget()
    expect(traffic.activity('all').forgotten).toBe(0)
  })

  it('owns each partition from its assignment, not from the last rebalance', () => {
    const { connect, nowMs, pass, traffic } = createFakeTraffic()
    const [connection, startMs] = [connect('app'), nowMs()]
    join(connection, [0])
    pass(40_000)
    join(connection, [0, 1])
    const assigned = [
      { partition: 0, sinceMs: startMs },
      { partition: 1, sinceMs: startMs + 40_000 },
    ]
    expect(traffic.activity('recent').members).toMatchObject([{ topics: ['orders'], assignors: ['range'], assigned }])
  })

  it('is lost when its connection closes, unless it has left or reconnected', () => {
    const { connect, nowMs, traffic } = createFakeTraffic()
    const [first, second] = [connect('app'), connect('app')]
    join(first, [0])
    first.close()
    expect(traffic.activity('recent').members).toMatchObject([{ disconnectedMs: nowMs(), end: null }])
    expect([traffic.takeLostMembers(), traffic.takeLostMembers()]).toEqual([[{ ...member, protocol: 'classic' }], []])
    second.ask(heartbeat, 3, member)()
    expect(traffic.activity('recent').members).toMatchObject([{ disconnectedMs: null }])
    second.ask(leaveGroup, 1, member)()
    second.close()
    expect(traffic.activity('recent').members).toMatchObject([{ end: { how: 'left' } }])
    expect(traffic.takeLostMembers()).toEqual([])
  })

  it.each(['move', 'heartbeat', 'commit'])('is not lost while it looks for its coordinator after a %s', cause => {
    const { connect, traffic } = createFakeTraffic()
    const first = connect('app')
    join(first, [0])
    const unavailable = { errorCode: errorCode('COORDINATOR_NOT_AVAILABLE') }
    const topics = [{ name: 'orders', topicId: '', partitions: [{ partitionIndex: 0, ...unavailable }] }]
    if (cause === 'move') traffic.coordinatorMoved(groupId => groupId === member.groupId)
    else if (cause === 'heartbeat') first.ask(heartbeat, 3, member)(unavailable)
    else first.ask(offsetCommit, 8, member)({ topics })
    first.close()
    expect(traffic.takeLostMembers()).toEqual([])
    const second = connect('app')
    second.ask(heartbeat, 3, member)()
    traffic.coordinatorMoved(groupId => groupId === 'other')
    second.close()
    expect(traffic.takeLostMembers()).toMatchObject([member])
  })

  it('is lost in the same way in a share group', () => {
    const { connect, traffic } = createFakeTraffic()
    const worker = connect('app')
    const queue = { groupId: 'queue', rackId: null, subscribedTopicNames: ['orders'] }
    for (const memberId of ['stays', 'leaves']) worker.ask(shareGroupHeartbeat, 1, { ...queue, memberId, memberEpoch: 0 })()
    worker.ask(shareGroupHeartbeat, 1, { ...queue, memberId: 'leaves', memberEpoch: -1 })()
    worker.close()
    expect(traffic.takeLostMembers()).toEqual([{ groupId: 'queue', memberId: 'stays', protocol: 'share' }])
  })

  it('shows how long it was silent when it comes back too late', () => {
    const { connect, nowMs, pass, traffic } = createFakeTraffic()
    const connection = connect('app')
    join(connection, [0])
    pass(50_000)
    connection.ask(heartbeat, 3, member)({ errorCode: errorCode('UNKNOWN_MEMBER_ID') })
    expect(traffic.activity('recent').members).toMatchObject([
      { lastMs: nowMs() - 50_000, end: { how: 'expelled', atMs: nowMs() } },
    ])
  })

  it('keeps its settings when another broker becomes its coordinator', () => {
    const [before, after] = [createFakeTraffic(), createFakeTraffic()]
    join(before.connect('app'), [0])
    after.pass(3_000)
    after.connect('app').ask(heartbeat, 3, member)()
    const { members } = mergeActivity([before.traffic.activity('all'), after.traffic.activity('all')], after.nowMs())
    expect(members).toMatchObject([{ lastMs: after.nowMs(), sessionTimeoutMs: 45_000, assigned: [{ partition: 0 }] }])
  })

  it('has a commit interval, which stays known between rare commits', () => {
    const { connect, pass, traffic } = createFakeTraffic()
    const connection = connect('app')
    for (const pauseMs of [60_000, 10, 60_000, 55_000]) {
      connection.ask(offsetCommit, 7, member)()
      pass(pauseMs)
    }
    expect(traffic.activity('recent').commits).toMatchObject([{ pausesMs: [60_000, 60_000], counts: { commits: { total: 0 } } }])
  })
})

describe('a position', () => {
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
  const named = { topic: '', topicId }
  const asking = (fetchOffset: number, sessionEpoch: number) => {
    const partition = { partition: 2, currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1, partitionMaxBytes: 1 }
    const partitions = [{ ...partition, fetchOffset, replicaDirectoryId: topicId, highWatermark: 0 }]
    return { sessionEpoch, topics: [{ ...named, partitions }] }
  }
  const records = {
    partitionIndex: 2,
    errorCode: 0,
    highWatermark: 9,
    lastStableOffset: 9,
    logStartOffset: 0,
    divergingEpoch: { epoch: -1, endOffset: -1 },
    currentLeader: { leaderId: -1, leaderEpoch: -1 },
    snapshotId: { endOffset: -1, epoch: -1 },
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: { chunks: [new Uint8Array(70)], sizeBytes: 70 },
  }
  const given = { responses: [{ ...named, partitions: [records] }] }

  it('advances with delivered records, and a seek does not count as consuming', () => {
    const { connect, traffic } = createFakeTraffic({ [topicId]: 'orders' })
    const connection = connect('app')
    connection.ask(fetch, 13, asking(0, -1))(given)
    connection.ask(fetch, 13, asking(5, -1))()
    for (let count = 0; count < 2; count++) connection.ask(fetch, 13, asking(500, -1))(given)
    const counts = { offsets: { total: 5 }, bytes: { total: 210 } }
    expect(traffic.activity('all').consumed).toMatchObject([
      { topic: 'orders', counts, positions: [{ offset: 500, deliveries: 2 }] },
    ])
  })

  it('counts as fetched by every request of its fetch session, until it is removed from the session', () => {
    const { connect, nowMs, pass, traffic } = createFakeTraffic({ [topicId]: 'orders' })
    const connection = connect('app')
    const askedAgoMs = () => nowMs() - (traffic.activity('recent').consumed[0]?.positions[0]?.requestedMs ?? 0)
    connection.ask(fetch, 13, asking(0, 0))()
    pass(60_000)
    connection.ask(fetch, 13, { sessionEpoch: 1 })()
    expect(askedAgoMs()).toBe(0)
    connection.ask(fetch, 13, { sessionEpoch: 2, forgottenTopicsData: [{ ...named, partitions: [2] }] })()
    pass(5_000)
    connection.ask(fetch, 13, { sessionEpoch: 3 })()
    expect(askedAgoMs()).toBe(5_000)
  })
})
