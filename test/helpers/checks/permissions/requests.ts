import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import type { Api, RequestOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { produce } from '../../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { offsetCommit } from '../../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { findCoordinator } from '../../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { joinGroup } from '../../../../broker-core/kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../../../broker-core/kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../../../broker-core/kafka/protocol/messages/14-sync-group.ts'
import { describeGroups } from '../../../../broker-core/kafka/protocol/messages/15-describe-groups.ts'
import { listGroups } from '../../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { deleteRecords } from '../../../../broker-core/kafka/protocol/messages/21-delete-records.ts'
import { initProducerId } from '../../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { offsetForLeaderEpoch } from '../../../../broker-core/kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { addPartitionsToTxn } from '../../../../broker-core/kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { addOffsetsToTxn } from '../../../../broker-core/kafka/protocol/messages/25-add-offsets-to-txn.ts'
import { endTxn } from '../../../../broker-core/kafka/protocol/messages/26-end-txn.ts'
import { writeTxnMarkers } from '../../../../broker-core/kafka/protocol/messages/27-write-txn-markers.ts'
import { txnOffsetCommit } from '../../../../broker-core/kafka/protocol/messages/28-txn-offset-commit.ts'
import { describeAcls } from '../../../../broker-core/kafka/protocol/messages/29-describe-acls.ts'
import { createAcls } from '../../../../broker-core/kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../../../broker-core/kafka/protocol/messages/31-delete-acls.ts'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { alterConfigs } from '../../../../broker-core/kafka/protocol/messages/33-alter-configs.ts'
import { alterReplicaLogDirs } from '../../../../broker-core/kafka/protocol/messages/34-alter-replica-log-dirs.ts'
import { describeLogDirs } from '../../../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import { createPartitions } from '../../../../broker-core/kafka/protocol/messages/37-create-partitions.ts'
import { createDelegationToken } from '../../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { describeDelegationToken } from '../../../../broker-core/kafka/protocol/messages/41-describe-delegation-token.ts'
import { deleteGroups } from '../../../../broker-core/kafka/protocol/messages/42-delete-groups.ts'
import { electLeaders } from '../../../../broker-core/kafka/protocol/messages/43-elect-leaders.ts'
import { incrementalAlterConfigs } from '../../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterPartitionReassignments } from '../../../../broker-core/kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { listPartitionReassignments } from '../../../../broker-core/kafka/protocol/messages/46-list-partition-reassignments.ts'
import { offsetDelete } from '../../../../broker-core/kafka/protocol/messages/47-offset-delete.ts'
import { describeClientQuotas } from '../../../../broker-core/kafka/protocol/messages/48-describe-client-quotas.ts'
import { alterClientQuotas } from '../../../../broker-core/kafka/protocol/messages/49-alter-client-quotas.ts'
import { describeUserScramCredentials } from '../../../../broker-core/kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { alterUserScramCredentials } from '../../../../broker-core/kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { describeQuorum } from '../../../../broker-core/kafka/protocol/messages/55-describe-quorum.ts'
import { updateFeatures } from '../../../../broker-core/kafka/protocol/messages/57-update-features.ts'
import { describeCluster } from '../../../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { describeProducers } from '../../../../broker-core/kafka/protocol/messages/61-describe-producers.ts'
import { unregisterBroker } from '../../../../broker-core/kafka/protocol/messages/64-unregister-broker.ts'
import { describeTransactions } from '../../../../broker-core/kafka/protocol/messages/65-describe-transactions.ts'
import { listTransactions } from '../../../../broker-core/kafka/protocol/messages/66-list-transactions.ts'
import { consumerGroupHeartbeat } from '../../../../broker-core/kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { consumerGroupDescribe } from '../../../../broker-core/kafka/protocol/messages/69-consumer-group-describe.ts'
import { listConfigResources } from '../../../../broker-core/kafka/protocol/messages/74-list-config-resources.ts'
import { describeTopicPartitions } from '../../../../broker-core/kafka/protocol/messages/75-describe-topic-partitions.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'

/** A request that each user sends. It does not affect later responses. */
export interface PlayedRequest {
  readonly name: string
  readonly api: Api
  readonly version: number
  readonly request: unknown
  /** Only whether it is refused is compared. Its content is not meant to succeed. */
  readonly isOnlyTried?: boolean
}

export const topics = ['orders', 'orders-eu', 'secret']

export const ask = <A extends Api>(name: string, api: A, version: number, request: RequestOf<A>): PlayedRequest => ({
  name: `${api.name} ${name}`.trim(),
  api,
  version,
  request: { ...api.request.zero, ...(request as object) },
})

const text = (value: string) => new TextEncoder().encode(value)
const env = nodeEnv({ logger: { write: () => undefined } })
const batch = (transactional: boolean) => {
  const more = transactional ? { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true } : {}
  const bytes = encodeBatch({ ...more, records: [{ timestampMs: Date.now(), key: null, value: text('v') }] }, env)
  return { chunks: [bytes], sizeBytes: bytes.length }
}
const produced = (transactionalId: string | null) => ({
  transactionalId,
  acks: -1,
  timeoutMs: 5000,
  topicData: topics.map(name => ({
    name,
    topicId: zeroUuid,
    partitionData: [{ index: 0, records: batch(transactionalId !== null) }],
  })),
})
const one = [{ partitionIndex: 0 }]
const committed = topics.map(name => ({
  name,
  topicId: zeroUuid,
  partitions: [{ partitionIndex: 0, committedOffset: 0, committedLeaderEpoch: -1, committedMetadata: '' }],
}))
const withOne = topics.map(name => ({ name, topicId: zeroUuid, partitionIndexes: [0] }))
const configResources = [
  ...topics.map(resourceName => ({ resourceType: 2, resourceName })),
  ...['g1', 'g2'].map(resourceName => ({ resourceType: 32, resourceName })),
  { resourceType: 4, resourceName: '1' },
]
const acl = {
  resourceType: 2,
  resourceName: 'x',
  resourcePatternType: 3,
  principal: 'User:x',
  host: '*',
  operation: 3,
  permissionType: 3,
}
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: 'User:x',
  hostFilter: null,
}
const group = (groupId: string) => ({ groupId, generationId: 1, memberId: 'm', groupInstanceId: null })

/** Requests of clients that name topics by their names. `special-requests.ts` has the others. */
export const requests: readonly PlayedRequest[] = [
  ask('', produce, 9, produced(null)),
  ask('in a transaction', produce, 9, produced('tx-1')),
  ask('', fetch, 12, {
    ...fetch.request.zero,
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1_000_000,
    sessionEpoch: -1,
    topics: topics.map(topic => ({
      topic,
      topicId: zeroUuid,
      partitions: [
        {
          partition: 0,
          currentLeaderEpoch: -1,
          fetchOffset: 0,
          lastFetchedEpoch: -1,
          logStartOffset: -1,
          partitionMaxBytes: 1,
          replicaDirectoryId: zeroUuid,
          highWatermark: Number.POSITIVE_INFINITY,
        },
      ],
    })),
  }),
  ask('', listOffsets, 7, {
    replicaId: -1,
    isolationLevel: 0,
    timeoutMs: 0,
    topics: topics.map(name => ({ name, partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -2 }] })),
  }),
  ask('of all', metadata, 12, { ...metadata.request.zero, topics: null, includeTopicAuthorizedOperations: true }),
  ask('with creation', metadata, 12, {
    ...metadata.request.zero,
    topics: [...topics, 'new-by-metadata'].map(name => ({ name, topicId: zeroUuid })),
    allowAutoTopicCreation: true,
  }),
  ask('', offsetCommit, 8, { ...offsetCommit.request.zero, groupId: 'g1', generationIdOrMemberEpoch: -1, topics: committed }),
  ask('', offsetFetch, 8, {
    ...offsetFetch.request.zero,
    groups: ['g1', 'g2'].map(groupId => ({ groupId, memberId: null, memberEpoch: -1, topics: withOne })),
  }),
  ask('of all', offsetFetch, 8, {
    ...offsetFetch.request.zero,
    groups: [{ groupId: 'g1', memberId: null, memberEpoch: -1, topics: null }],
  }),
  ask('of one group', offsetFetch, 7, { ...offsetFetch.request.zero, groupId: 'g1', topics: withOne }),
  ask('of groups', findCoordinator, 4, { ...findCoordinator.request.zero, keyType: 0, coordinatorKeys: ['g1', 'g2'] }),
  ask('of transactions', findCoordinator, 3, { ...findCoordinator.request.zero, keyType: 1, key: 'tx-1' }),
  ask('', joinGroup, 7, {
    ...joinGroup.request.zero,
    groupId: 'g1',
    sessionTimeoutMs: 1,
    rebalanceTimeoutMs: 1,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
  }),
  ask('', heartbeat, 4, group('g1')),
  ask('', leaveGroup, 4, {
    ...leaveGroup.request.zero,
    groupId: 'g1',
    members: [{ memberId: 'm', groupInstanceId: null, reason: null }],
  }),
  ask('', syncGroup, 5, { ...syncGroup.request.zero, ...group('g1'), protocolType: 'consumer', protocolName: 'range' }),
  ask('', describeGroups, 5, { groups: ['g1', 'g2'], includeAuthorizedOperations: true }),
  ask('', listGroups, 4, listGroups.request.zero),
  ask('', createTopics, 6, {
    timeoutMs: 5000,
    validateOnly: true,
    topics: ['new-1', 'other'].map(name => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] })),
  }),
  ask('', deleteTopics, 5, { ...deleteTopics.request.zero, topicNames: ['missing', 'new-missing'], timeoutMs: 5000 }),
  ask('', deleteRecords, 2, {
    timeoutMs: 5000,
    topics: topics.map(name => ({ name, partitions: [{ partitionIndex: 0, offset: 0 }] })),
  }),
  ask('', initProducerId, 4, { ...initProducerId.request.zero, transactionalId: null, transactionTimeoutMs: 1000 }),
  ask('of a transaction', initProducerId, 4, {
    ...initProducerId.request.zero,
    transactionalId: 'tx-1',
    transactionTimeoutMs: 60_000,
  }),
  ask('', offsetForLeaderEpoch, 4, {
    replicaId: -1,
    topics: topics.map(topic => ({ topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] })),
  }),
  ask('', addPartitionsToTxn, 3, {
    ...addPartitionsToTxn.request.zero,
    v3AndBelowTransactionalId: 'tx-1',
    v3AndBelowProducerId: 99,
    v3AndBelowProducerEpoch: 0,
    v3AndBelowTopics: topics.map(name => ({ name, partitions: [0] })),
  }),
  ask('of a broker', addPartitionsToTxn, 4, {
    ...addPartitionsToTxn.request.zero,
    transactions: [
      {
        transactionalId: 'tx-1',
        producerId: 99,
        producerEpoch: 0,
        verifyOnly: true,
        topics: [{ name: 'orders', partitions: [0] }],
      },
    ],
  }),
  ask('', addOffsetsToTxn, 3, { transactionalId: 'tx-1', producerId: 99, producerEpoch: 0, groupId: 'g1' }),
  ask('', endTxn, 3, { transactionalId: 'tx-1', producerId: 99, producerEpoch: 0, committed: true }),
  ask('', writeTxnMarkers, 1, { markers: [] }),
  ask('', txnOffsetCommit, 3, {
    ...txnOffsetCommit.request.zero,
    transactionalId: 'tx-1',
    groupId: 'g1',
    producerId: 99,
    producerEpoch: 0,
    topics: committed,
  }),
  ask('', describeAcls, 3, { ...anyAcl, operation: 1, permissionType: 1 }),
  ask('', createAcls, 3, { creations: [acl, { ...acl, resourceName: '' }, { ...acl, resourceType: 4 }] }),
  ask('', deleteAcls, 3, { filters: [{ ...anyAcl, operation: 1, permissionType: 1 }] }),
  ask('', describeConfigs, 4, {
    includeSynonyms: false,
    includeDocumentation: false,
    resources: configResources.map(it => ({ ...it, configurationKeys: ['nothing'] })),
  }),
  ask('', incrementalAlterConfigs, 1, { resources: configResources.map(it => ({ ...it, configs: [] })), validateOnly: true }),
  ask('', alterConfigs, 2, { resources: configResources.slice(0, 3).map(it => ({ ...it, configs: [] })), validateOnly: true }),
  ask('', alterReplicaLogDirs, 2, { dirs: [{ path: '/nowhere', topics: [{ name: 'orders', partitions: [0] }] }] }),
  ask('', describeLogDirs, 4, { topics: [] }),
  ask('', createPartitions, 3, {
    timeoutMs: 5000,
    validateOnly: true,
    topics: topics.map(name => ({ name, count: 2, assignments: null })),
  }),
  ask('', createDelegationToken, 3, { ...createDelegationToken.request.zero, maxLifetimeMs: -1 }),
  ask('for another', createDelegationToken, 3, {
    ...createDelegationToken.request.zero,
    ownerPrincipalType: 'User',
    ownerPrincipalName: 'nobody',
    maxLifetimeMs: -1,
  }),
  ask('', deleteGroups, 2, { groupsNames: ['g2', 'missing'] }),
  ask('', electLeaders, 2, { electionType: 0, topicPartitions: [{ topic: 'orders', partitions: [0] }], timeoutMs: 5000 }),
  ask('', alterPartitionReassignments, 0, {
    ...alterPartitionReassignments.request.zero,
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: null }] }],
  }),
  ask('', listPartitionReassignments, 0, { timeoutMs: 5000, topics: null }),
  ask('', offsetDelete, 0, { groupId: 'g2', topics: topics.map(name => ({ name, partitions: one })) }),
  ask('', describeClientQuotas, 1, { components: [], strict: false }),
  ask('', alterClientQuotas, 1, {
    entries: [{ entity: [{ entityType: 'user', entityName: 'x' }], ops: [] }],
    validateOnly: true,
  }),
  ask('', describeUserScramCredentials, 0, { users: [{ name: 'x' }] }),
  ask('', alterUserScramCredentials, 0, { deletions: [{ name: 'x', mechanism: 1 }], upsertions: [] }),
  ask('', describeQuorum, 1, { topics: [{ topicName: 'other', partitions: [{ partitionIndex: 0 }] }] }),
  ask('', updateFeatures, 1, { ...updateFeatures.request.zero, validateOnly: true, featureUpdates: [] }),
  ask('', describeCluster, 1, { ...describeCluster.request.zero, includeClusterAuthorizedOperations: true }),
  ask('', describeProducers, 0, { topics: topics.map(name => ({ name, partitionIndexes: [0] })) }),
  ask('', unregisterBroker, 0, { brokerId: 77 }),
  ask('', describeTransactions, 0, { transactionalIds: ['tx-none', 'other'] }),
  ask('', listTransactions, 0, listTransactions.request.zero),
  ask('', consumerGroupHeartbeat, 0, {
    ...consumerGroupHeartbeat.request.zero,
    groupId: 'g3',
    memberId: 'gone',
    memberEpoch: 5,
    subscribedTopicNames: ['orders', 'secret'],
  }),
  ask('', consumerGroupDescribe, 0, { groupIds: ['g1', 'missing'], includeAuthorizedOperations: true }),
  ask('', listConfigResources, 1, { resourceTypes: [4] }),
  ask('', describeTopicPartitions, 0, {
    ...describeTopicPartitions.request.zero,
    topics: topics.map(name => ({ name })),
    responsePartitionLimit: 2000,
  }),
  ask('', describeDelegationToken, 3, { owners: [{ principalType: 'User', principalName: 'writer' }] }),
  ask('of all', describeTopicPartitions, 0, {
    ...describeTopicPartitions.request.zero,
    topics: [],
    responsePartitionLimit: 2000,
  }),
]
