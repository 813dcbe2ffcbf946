import { expect, it, onTestFinished } from 'vitest'
import { aclOperation, aclResource } from '../../broker-core/kafka/model/acls.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { findCoordinator } from '../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { deleteAcls } from '../../broker-core/kafka/protocol/messages/31-delete-acls.ts'
import { alterPartitionReassignments } from '../../broker-core/kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { alterClientQuotas } from '../../broker-core/kafka/protocol/messages/49-alter-client-quotas.ts'
import { BareShareMember, type Call, joinShareGroup } from '../helpers/clients/bare-share-member.ts'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  portOf,
  produceTo,
} from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { type ClusterOptions, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { connect, passwordSignIn } from '../helpers/checks/permissions/callers.ts'
import { prepare } from '../helpers/checks/permissions/prepare.ts'
import { startSecuredNode } from '../helpers/checks/permissions/secured-node.ts'

const properties = { 'offsets.topic.num.partitions': '1' }

/** A topic, and a group `workers` whose member `a` has a session at its leader. Later records are the group's. */
async function startQueue(options: ClusterOptions) {
  const cluster = await startCluster({ ...options, properties: { ...properties, ...options.properties } })
  const talk = createBrokerRequester()
  onTestFinished(async () => {
    talk.close()
    await cluster.close()
  })
  const ports = cluster.bootstrap.map(({ port }) => port)
  const topic = await createTopic(talk, ports[0]!, { name: 'jobs', replicationFactor: ports.length })
  const leaderId = topic.partitions[0]!.leaderId
  const callTo =
    (nodeId: number): Call =>
    (api, request) =>
      talk.call(portOf(topic, nodeId), api, request)
  await joinShareGroup(await coordinatorCall(ports.map((_, index) => callTo(index + 1))), 'workers', ['jobs'])
  const member = (id: string, nodeId = leaderId) => new BareShareMember(callTo(nodeId), 'workers', id, [topic.topicId])
  const a = member('a')
  await eventually(async () => (await a.fetch({ maxWaitMs: 0 })) && cluster.broker(leaderId)?.recordsInFlight({})[0], 'a start')
  const write = (values: readonly string[]) => produceTo(talk, portOf(topic, leaderId), topic, batchOf(values))
  return { cluster, talk, topic, leaderId, call: callTo(leaderId), member, a, write }
}

async function coordinatorCall(calls: readonly Call[]): Promise<Call> {
  const key = 'workers'
  const request = { ...findCoordinator.request.zero, coordinatorKeys: [key] }
  const found = await eventually(
    async () => (await calls[0]!(findCoordinator, request)).coordinators.find(it => it.errorCode === 0),
    key,
  )
  return calls[found.nodeId - 1]!
}

it('SH-20: locks survive a new epoch of the same leader, and end when another broker leads', async () => {
  const { a, call, cluster, leaderId, member, talk, topic, write } = await startQueue({ brokers: 3 })
  const [second = 0] = topic.partitions[0]!.replicaNodes.filter(id => id !== leaderId)
  const reassign = async (replicas: number[]) => {
    const before = (await describeTopic(talk, portOf(topic, leaderId), 'jobs'))!.partitions[0]!.leaderEpoch
    const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, replicas }] }]
    await call(alterPartitionReassignments, { ...alterPartitionReassignments.request.zero, timeoutMs: 30_000, topics })
    await eventually(async () => {
      const now = (await describeTopic(talk, portOf(topic, leaderId), 'jobs'))?.partitions[0]
      return now !== undefined && now.leaderEpoch > before && now.replicaNodes.length === replicas.length ? true : undefined
    }, 'a new leader epoch')
    await cluster.caughtUp()
  }
  await write(['first', 'second'])
  expect((await a.fetch()).recordCount).toBe(2)
  await reassign([leaderId, second])
  expect((await member('b').fetch({ maxWaitMs: 0 })).recordCount).toBe(0)
  await write(['third'])
  const accepted = await a.fetch()
  expect([errorName(accepted.answerOf(topic.topicId)!.acknowledgeErrorCode), accepted.recordCount]).toEqual(['NONE', 1])

  await reassign([second])
  const { answerOf, response } = await a.fetch()
  const { acknowledgeErrorCode, currentLeader, errorCode } = answerOf(topic.topicId)!
  expect([errorCode, acknowledgeErrorCode].map(errorName)).toEqual(['NOT_LEADER_OR_FOLLOWER', 'NOT_LEADER_OR_FOLLOWER'])
  expect([currentLeader.leaderId, response.nodeEndpoints[0]?.port]).toEqual([second, portOf(topic, second)])
  const heir = member('c', second)
  const again = await eventually(async () => (await heir.fetch()).answerOf(topic.topicId)?.acquiredRecords[0], 'a delivery')
  expect(again).toEqual({ firstOffset: 2, lastOffset: 2, deliveryCount: 1 })
  expect(cluster.broker(leaderId)?.recordsInFlight({})).toEqual([])
})

it('SH-03 SH-13: a broker limits its sessions, and slows a member down that reads beyond its quota', async () => {
  const { a, call, cluster, member, write } = await startQueue({
    brokers: 1,
    properties: { 'group.share.max.share.sessions': '2' },
  })
  const opened = [await member('b').fetch({ maxWaitMs: 0 }), await member('c').fetch({ maxWaitMs: 0 })]
  expect(opened.map(({ response }) => errorName(response.errorCode))).toEqual(['NONE', 'SHARE_SESSION_LIMIT_REACHED'])

  await write(['x'.repeat(50_000)])
  expect(await a.fetch()).toMatchObject({ recordCount: 1, response: { throttleTimeMs: 0 } })
  const ops = [{ key: 'consumer_byte_rate', value: 1_000, remove: false }]
  await call(alterClientQuotas, {
    entries: [{ entity: [{ entityType: 'client-id', entityName: null }], ops }],
    validateOnly: false,
  })
  await cluster.caughtUp()
  await write(['x'.repeat(50_000)])
  const { recordCount, response } = await a.fetch()
  expect([recordCount, response.throttleTimeMs > 0]).toEqual([1, true])
})

it('SH-13: a member needs READ on its group and on each topic, also in a session that is open', async () => {
  const listeners = await startSecuredNode({ properties })
  const { idOf } = await prepare(listeners)
  const [admin, reader] = await Promise.all(['admin', 'reader'].map(name => connect(listeners.secured, passwordSignIn(name))))
  onTestFinished(() => [admin, reader].forEach(connection => connection?.close()))
  const [asAdmin, asReader] = [admin!, reader!].map(
    (it): Call =>
      (api, request) =>
        it.call(api, api.versions[1], request),
  )
  await joinShareGroup(asAdmin!, 'pattern-workers', ['orders', 'secret'])
  const topicIds = [idOf('orders'), idOf('secret')]
  const errorsOf = async (member: BareShareMember) => {
    const { answerOf, response } = await member.fetch({ maxWaitMs: 0 })
    return [response.errorCode, ...topicIds.map(id => answerOf(id)?.errorCode ?? 0)].map(errorName)
  }
  expect((await errorsOf(new BareShareMember(asReader!, 'others', 'a', topicIds)))[0]).toBe('GROUP_AUTHORIZATION_FAILED')
  const member = new BareShareMember(asReader!, 'pattern-workers', 'a', topicIds)
  expect(await errorsOf(member)).toEqual(['NONE', 'NONE', 'TOPIC_AUTHORIZATION_FAILED'])

  const rule = { resourceTypeFilter: aclResource.topic, resourceNameFilter: 'orders', operation: aclOperation.read }
  const filter = { ...rule, principalFilter: 'User:reader', hostFilter: null, patternTypeFilter: 1, permissionType: 1 }
  await asAdmin!(deleteAcls, { filters: [filter] })
  await expect.poll(async () => (await errorsOf(member))[1], { timeout: 30_000 }).toBe('TOPIC_AUTHORIZATION_FAILED')
})
