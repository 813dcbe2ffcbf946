import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { findCoordinator } from '../../kafka/protocol/messages/10-find-coordinator.ts'
import { joinGroup } from '../../kafka/protocol/messages/11-join-group.ts'
import { describeGroups } from '../../kafka/protocol/messages/15-describe-groups.ts'
import { createTopics } from '../../kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../kafka/protocol/messages/20-delete-topics.ts'
import { deleteRecords } from '../../kafka/protocol/messages/21-delete-records.ts'
import { offsetForLeaderEpoch } from '../../kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { addPartitionsToTxn } from '../../kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { createAcls } from '../../kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../kafka/protocol/messages/31-delete-acls.ts'
import { describeConfigs } from '../../kafka/protocol/messages/32-describe-configs.ts'
import { alterConfigs } from '../../kafka/protocol/messages/33-alter-configs.ts'
import { createPartitions } from '../../kafka/protocol/messages/37-create-partitions.ts'
import { deleteGroups } from '../../kafka/protocol/messages/42-delete-groups.ts'
import { incrementalAlterConfigs } from '../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { uuid } from '../../kafka/protocol/schema/primitives.ts'

interface Failed {
  readonly errorCode: number
  readonly errorMessage: null
}

type Refuse<A extends Api> = (request: RequestOf<A>, failed: Failed, version: number) => Partial<ResponseOf<A>>

const refusing = <A extends Api>(api: A, refuse: Refuse<A>): [Api, Refuse<Api>] => [api, refuse]

const unwritten = { baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1, recordErrors: [] }
const noLeader = { leaderId: -1, leaderEpoch: -1 }
const noNode = { nodeId: -1, host: '', port: -1 }
const noGroup = { groupState: '', protocolType: '', protocolData: '', members: [], authorizedOperations: -(2 ** 31) }
const noTopic = { topicId: uuid.zero, topicConfigErrorCode: 0, numPartitions: -1, replicationFactor: -1, configs: null }

/** Builds the entries of a response from those of its request. Fields that the response does not have are ignored when it is encoded. */
const each = <Part, More>(parts: readonly Part[], more: More): (Part & More)[] => parts.map(part => ({ ...part, ...more }))
const eachPartition = <Topic extends { readonly partitions: readonly object[] }, More>(topics: readonly Topic[], more: More) =>
  topics.map(topic => ({
    ...(topic as Omit<Topic, 'partitions'>),
    partitions: each<Topic['partitions'][number], More>(topic.partitions, more),
  }))

/** The APIs whose error is more than a top-level field of the response. */
const refusals = new Map([
  refusing(produce, ({ topicData }, failed) => ({
    responses: topicData.map(topic => ({
      ...topic,
      partitionResponses: each(topic.partitionData, { ...failed, ...unwritten, currentLeader: noLeader }),
    })),
  })),
  refusing(listOffsets, ({ topics }, failed) => ({
    topics: eachPartition(topics, { ...failed, timestamp: -1, offset: -1, leaderEpoch: -1 }),
  })),
  refusing(offsetCommit, ({ topics }, failed) => ({ topics: eachPartition(topics, failed) })),
  refusing(txnOffsetCommit, ({ topics }, failed) => ({ topics: eachPartition(topics, failed) })),
  refusing(deleteRecords, ({ topics }, failed) => ({ topics: eachPartition(topics, { ...failed, lowWatermark: -1 }) })),
  refusing(offsetForLeaderEpoch, ({ topics }, failed) => ({
    topics: eachPartition(topics, { ...failed, leaderEpoch: -1, endOffset: -1 }),
  })),
  refusing(addPartitionsToTxn, ({ v3AndBelowTopics }, { errorCode }) => ({
    errorCode,
    resultsByTopicV3AndBelow: v3AndBelowTopics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map(partitionIndex => ({ partitionIndex, partitionErrorCode: errorCode })),
    })),
  })),
  refusing(findCoordinator, ({ coordinatorKeys }, failed, version) =>
    version < 4 ? { ...failed, ...noNode } : { coordinators: coordinatorKeys.map(key => ({ key, ...failed, ...noNode })) },
  ),
  refusing(joinGroup, ({ memberId }, { errorCode }) => ({ errorCode, memberId, protocolName: '' })),
  refusing(describeGroups, ({ groups }, failed) => ({ groups: groups.map(groupId => ({ groupId, ...failed, ...noGroup })) })),
  refusing(deleteGroups, ({ groupsNames }, failed) => ({ results: groupsNames.map(groupId => ({ groupId, ...failed })) })),
  refusing(createTopics, ({ topics }, failed) => ({ topics: topics.map(({ name }) => ({ name, ...failed, ...noTopic })) })),
  refusing(deleteTopics, ({ topics, topicNames }, failed) => ({
    responses: each([...topics, ...topicNames.map(name => ({ name, topicId: uuid.zero }))], failed),
  })),
  refusing(createPartitions, ({ topics }, failed) => ({ results: each(topics, failed) })),
  refusing(createAcls, ({ creations }, failed) => ({ results: creations.map(() => failed) })),
  refusing(deleteAcls, ({ filters }, failed) => ({ filterResults: filters.map(() => ({ ...failed, matchingAcls: [] })) })),
  refusing(describeConfigs, ({ resources }, failed) => ({ results: each(resources, { ...failed, configs: [] }) })),
  refusing(alterConfigs, ({ resources }, failed) => ({ responses: each(resources, failed) })),
  refusing(incrementalAlterConfigs, ({ resources }, failed) => ({ responses: each(resources, failed) })),
])

/** Builds a response that fails everything in the request with this error code. */
export function buildInjectedError(api: Api, version: number, request: unknown, errorCode: number): Record<string, unknown> {
  const refuse = refusals.get(api)
  return { ...api.response.zero, ...(refuse?.(request, { errorCode, errorMessage: null }, version) ?? { errorCode }) }
}
