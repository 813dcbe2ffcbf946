import type { Api } from '../../../../broker-core/kafka/protocol/api.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { offsetCommit } from '../../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { deleteAcls } from '../../../../broker-core/kafka/protocol/messages/31-delete-acls.ts'
import { alterConfigs } from '../../../../broker-core/kafka/protocol/messages/33-alter-configs.ts'
import { createPartitions } from '../../../../broker-core/kafka/protocol/messages/37-create-partitions.ts'
import { createDelegationToken } from '../../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../../../broker-core/kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../../broker-core/kafka/protocol/messages/40-expire-delegation-token.ts'
import { describeDelegationToken } from '../../../../broker-core/kafka/protocol/messages/41-describe-delegation-token.ts'
import { deleteGroups } from '../../../../broker-core/kafka/protocol/messages/42-delete-groups.ts'
import { incrementalAlterConfigs } from '../../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterClientQuotas } from '../../../../broker-core/kafka/protocol/messages/49-alter-client-quotas.ts'
import { alterUserScramCredentials } from '../../../../broker-core/kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { vote } from '../../../../broker-core/kafka/protocol/messages/52-vote.ts'
import { beginQuorumEpoch } from '../../../../broker-core/kafka/protocol/messages/53-begin-quorum-epoch.ts'
import { endQuorumEpoch } from '../../../../broker-core/kafka/protocol/messages/54-end-quorum-epoch.ts'
import { alterPartition } from '../../../../broker-core/kafka/protocol/messages/56-alter-partition.ts'
import { fetchSnapshot } from '../../../../broker-core/kafka/protocol/messages/59-fetch-snapshot.ts'
import { describeCluster } from '../../../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { brokerRegistration } from '../../../../broker-core/kafka/protocol/messages/62-broker-registration.ts'
import { brokerHeartbeat } from '../../../../broker-core/kafka/protocol/messages/63-broker-heartbeat.ts'
import { allocateProducerIds } from '../../../../broker-core/kafka/protocol/messages/67-allocate-producer-ids.ts'
import { controllerRegistration } from '../../../../broker-core/kafka/protocol/messages/70-controller-registration.ts'
import { assignReplicasToDirs } from '../../../../broker-core/kafka/protocol/messages/73-assign-replicas-to-dirs.ts'
import { describeTopicPartitions } from '../../../../broker-core/kafka/protocol/messages/75-describe-topic-partitions.ts'
import { addRaftVoter } from '../../../../broker-core/kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../../../broker-core/kafka/protocol/messages/81-remove-raft-voter.ts'
import { updateRaftVoter } from '../../../../broker-core/kafka/protocol/messages/82-update-raft-voter.ts'
import { unregisterController } from '../../../../broker-core/kafka/protocol/messages/94-unregister-controller.ts'
import { findCoordinator } from '../../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { shareFetch } from '../../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../../../broker-core/kafka/protocol/messages/79-share-acknowledge.ts'
import { initializeShareGroupState } from '../../../../broker-core/kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../../broker-core/kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../../broker-core/kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../../broker-core/kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../../broker-core/kafka/protocol/messages/87-read-share-group-state-summary.ts'
import type { Prepared } from './prepare.ts'
import { ask, type PlayedRequest, topics } from './requests.ts'

const unknownId = 'dW5rbm93bi10b3BpYy1pZA'
const byName = (name: string) => ({ name, topicId: zeroUuid })

const metadataOf = (name: string, version: number, asked: readonly { name: string | null; topicId: string }[]) =>
  ask(name, metadata, version, { ...metadata.request.zero, topics: asked, allowAutoTopicCreation: version < 4 })

const page = (name: string, names: readonly string[], topicName?: string) =>
  ask(name, describeTopicPartitions, 0, {
    topics: names.map(it => ({ name: it })),
    responsePartitionLimit: 1,
    cursor: topicName === undefined ? null : { topicName, partitionIndex: 0 },
  })

/** The ways in which a topic could show to a user who may not describe it: ids, pages, and lists that mean all when empty. */
export function hiddenTopicRequests({ idOf }: Prepared): readonly PlayedRequest[] {
  const ids = [...topics.map(idOf), unknownId]
  const position = { partitionIndex: 0, committedOffset: 0, committedLeaderEpoch: -1, committedMetadata: '' }
  const fetched = { partition: 0, currentLeaderEpoch: -1, fetchOffset: 0, lastFetchedEpoch: -1, logStartOffset: -1 }
  const partitions = [{ ...fetched, partitionMaxBytes: 1, replicaDirectoryId: zeroUuid, highWatermark: Number.POSITIVE_INFINITY }]
  return [
    metadataOf('of one topic in version 0', 0, [byName('secret')]),
    metadataOf('of all in version 0', 0, []),
    metadataOf('of an internal topic', 12, [byName('__consumer_offsets')]),
    metadataOf('of a missing topic', 12, [byName('orders-missing')]),
    metadataOf(
      'by ids',
      12,
      ids.map(topicId => ({ name: null, topicId })),
    ),
    metadataOf('by a name with the id of another topic', 12, [{ name: 'orders', topicId: idOf('secret') }]),
    metadataOf('by a name and by an id', 12, [byName('orders'), { name: null, topicId: idOf('secret') }]),
    page('of all, first page', []),
    page('of all, from a topic', [], 'orders'),
    page('of all, from the last topic but one', [], 'orders-eu'),
    page('of some, first page', topics),
    page('of some, from a topic', topics, 'orders-eu'),
    page('of some, from a topic that is not among them', ['orders'], 'secret'),
    ask('by ids', fetch, 13, {
      ...fetch.request.zero,
      topics: ids.map(topicId => ({ topic: '', topicId, partitions })),
    }),
    ask('as a follower', fetch, 12, {
      ...fetch.request.zero,
      replicaId: 77,
      topics: [{ topic: 'missing', topicId: zeroUuid, partitions }],
    }),
    ask('by ids', offsetCommit, 10, {
      ...offsetCommit.request.zero,
      groupId: 'g1',
      generationIdOrMemberEpoch: -1,
      topics: ids.map(topicId => ({ name: '', topicId, partitions: [position] })),
    }),
    ask('by ids', offsetFetch, 10, {
      ...offsetFetch.request.zero,
      groups: [
        {
          groupId: 'g1',
          memberId: null,
          memberEpoch: -1,
          topics: ids.map(topicId => ({ name: '', topicId, partitionIndexes: [0] })),
        },
      ],
    }),
    ask('that cannot be found', deleteTopics, 6, {
      ...deleteTopics.request.zero,
      timeoutMs: 5000,
      topics: [{ name: null, topicId: unknownId }, { name: 'new-1', topicId: idOf('secret') }, byName('secret-missing')],
    }),
  ]
}

export const tokenRequests = ({ token: { hmac } }: Prepared): readonly PlayedRequest[] => [
  ask('', renewDelegationToken, 2, { hmac, renewPeriodMs: -1 }),
  ask('', expireDelegationToken, 2, { hmac, expiryTimePeriodMs: 3_600_000 }),
  ask('of a renewer', describeDelegationToken, 3, { owners: [{ principalType: 'User', principalName: 'renewer' }] }),
  ask('of no owner', describeDelegationToken, 3, { owners: [] }),
]

export const clusterRequests: readonly PlayedRequest[] = [
  ask('of controllers', describeCluster, 1, { ...describeCluster.request.zero, endpointType: 2 }),
]

const clusterId = 'another-cluster'

/** Requests that nodes send, and those that change the quorum. They name another cluster, or a node that does not exist. */
export const nodeRequests: readonly PlayedRequest[] = [
  ask('', vote, 2, { ...vote.request.zero, clusterId }),
  ask('', beginQuorumEpoch, 1, { ...beginQuorumEpoch.request.zero, clusterId }),
  ask('', endQuorumEpoch, 1, { ...endQuorumEpoch.request.zero, clusterId }),
  ask('', fetchSnapshot, 1, { ...fetchSnapshot.request.zero, clusterId }),
  ask('', alterPartition, 3, { ...alterPartition.request.zero, brokerId: 77 }),
  ask('', brokerRegistration, 4, { ...brokerRegistration.request.zero, brokerId: 77, clusterId }),
  ask('', brokerHeartbeat, 1, { ...brokerHeartbeat.request.zero, brokerId: 77 }),
  ask('', allocateProducerIds, 0, { brokerId: 77, brokerEpoch: 1 }),
  ask('', controllerRegistration, 0, { ...controllerRegistration.request.zero, controllerId: 77 }),
  ask('', assignReplicasToDirs, 0, { ...assignReplicasToDirs.request.zero, brokerId: 77 }),
  ask('', addRaftVoter, 0, { ...addRaftVoter.request.zero, clusterId, timeoutMs: 5000 }),
  ask('', removeRaftVoter, 0, { ...removeRaftVoter.request.zero, clusterId }),
  ask('', updateRaftVoter, 0, { ...updateRaftVoter.request.zero, clusterId }),
  ask('', unregisterController, 0, { controllerId: 78 }),
].map(it => ({ ...it, isOnlyTried: true }))

/** Requests that would change the cluster for good. They are not part of the table. */
export function harmfulRequests({ idOf }: Prepared): readonly PlayedRequest[] {
  const timeoutMs = 5000
  const configs = [{ name: 'retention.ms', value: '123456789' }]
  const resource = { resourceType: 2, resourceName: 'orders' }
  const credential = { name: 'new', mechanism: 1, iterations: 4096, salt: new Uint8Array(16), saltedPassword: new Uint8Array(32) }
  const anyAcl = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, operation: 1, permissionType: 1 }
  const newTopic = { name: 'made', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const quota = {
    entity: [{ entityType: 'user', entityName: 'x' }],
    ops: [{ key: 'producer_byte_rate', value: 1, remove: false }],
  }
  return [
    ...shareStateRequests(idOf('orders')),
    ...shareSessionRequests(idOf('orders')),
    ask('for real', createTopics, 7, { topics: [newTopic], timeoutMs, validateOnly: false }),
    ask('for real', createPartitions, 3, {
      topics: [{ name: 'orders', count: 2, assignments: null }],
      timeoutMs,
      validateOnly: false,
    }),
    ask('for real', alterConfigs, 2, { resources: [{ ...resource, configs }], validateOnly: false }),
    ask('for real', incrementalAlterConfigs, 1, {
      resources: [{ ...resource, configs: [{ name: 'segment.ms', value: '123456789', configOperation: 0 }] }],
      validateOnly: false,
    }),
    ask('for real', alterClientQuotas, 1, { entries: [quota], validateOnly: false }),
    ask('for real', alterUserScramCredentials, 0, { deletions: [], upsertions: [credential] }),
    ask('for real', deleteAcls, 3, { filters: [{ ...anyAcl, principalFilter: 'User:reader', hostFilter: null }] }),
    ask('for the super user', createDelegationToken, 3, {
      ...createDelegationToken.request.zero,
      ownerPrincipalType: 'User',
      ownerPrincipalName: 'admin',
    }),
    ask('for real', deleteGroups, 2, { groupsNames: ['g1'] }),
    ask('by name', deleteTopics, 5, { topics: [], topicNames: ['orders-eu'], timeoutMs }),
    ask('by id', deleteTopics, 6, { topics: [{ name: null, topicId: idOf('secret') }], topicNames: [], timeoutMs }),
  ]
}

function shareSessionRequests(topicId: string): PlayedRequest[] {
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }]
  const head = { groupId: 'g1', memberId: 'worker', topics }
  return [
    ask('', shareFetch, 2, { ...shareFetch.request.zero, ...head, maxRecords: 10 }),
    ask('', shareAcknowledge, 2, { ...shareAcknowledge.request.zero, ...head, shareSessionEpoch: 1 }),
  ]
}

function shareStateRequests(topicId: string): PlayedRequest[] {
  const partitions = [{ partition: 0, stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 0, stateBatches: [] }]
  const request = { groupId: 'g1', topics: [{ topicId, partitions }] }
  const apis: readonly Api[] = [
    initializeShareGroupState,
    readShareGroupState,
    writeShareGroupState,
    deleteShareGroupState,
    readShareGroupStateSummary,
  ]
  const ofShare = { ...findCoordinator.request.zero, keyType: 2, coordinatorKeys: [`g1:${topicId}:0`] }
  return [ask('of share partitions', findCoordinator, 6, ofShare), ...apis.map(api => ask('', api, 0, request))]
}
