// Builds the error response that an injected fault returns. Many APIs report errors for each topic, partition or group, so the response
// must repeat the entries of the request, each with the error code and with placeholder values in its other fields.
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

interface ErrorFields {
  readonly errorCode: number
  readonly errorMessage: null
}

type BuildErrorResponse<A extends Api> = (request: RequestOf<A>, error: ErrorFields, version: number) => Partial<ResponseOf<A>>

/** Creates an entry of `buildersByApi`, with the request and response types of that API. */
const forApi = <A extends Api>(api: A, build: BuildErrorResponse<A>): [Api, BuildErrorResponse<Api>] => [api, build]

const notAppended = { baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1, recordErrors: [] }
const noLeader = { leaderId: -1, leaderEpoch: -1 }
const noNode = { nodeId: -1, host: '', port: -1 }
const noGroup = { groupState: '', protocolType: '', protocolData: '', members: [], authorizedOperations: -(2 ** 31) }
const noTopic = { topicId: uuid.zero, topicConfigErrorCode: 0, numPartitions: -1, replicationFactor: -1, configs: null }

/** Builds the entries of a response from those of its request. Fields that the response does not have are ignored when it is encoded. */
const withFields = <Part, Fields>(parts: readonly Part[], fields: Fields): (Part & Fields)[] =>
  parts.map(part => ({ ...part, ...fields }))
const withPartitionFields = <Topic extends { readonly partitions: readonly object[] }, Fields>(
  topics: readonly Topic[],
  fields: Fields,
) =>
  topics.map(topic => ({
    ...(topic as Omit<Topic, 'partitions'>),
    partitions: withFields<Topic['partitions'][number], Fields>(topic.partitions, fields),
  }))

/** The APIs whose error is more than a top-level field of the response. */
const buildersByApi = new Map([
  forApi(produce, ({ topicData }, error) => ({
    responses: topicData.map(topic => ({
      ...topic,
      partitionResponses: withFields(topic.partitionData, { ...error, ...notAppended, currentLeader: noLeader }),
    })),
  })),
  forApi(listOffsets, ({ topics }, error) => ({
    topics: withPartitionFields(topics, { ...error, timestamp: -1, offset: -1, leaderEpoch: -1 }),
  })),
  forApi(offsetCommit, ({ topics }, error) => ({ topics: withPartitionFields(topics, error) })),
  forApi(txnOffsetCommit, ({ topics }, error) => ({ topics: withPartitionFields(topics, error) })),
  forApi(deleteRecords, ({ topics }, error) => ({ topics: withPartitionFields(topics, { ...error, lowWatermark: -1 }) })),
  forApi(offsetForLeaderEpoch, ({ topics }, error) => ({
    topics: withPartitionFields(topics, { ...error, leaderEpoch: -1, endOffset: -1 }),
  })),
  forApi(addPartitionsToTxn, ({ v3AndBelowTopics }, { errorCode }) => ({
    errorCode,
    resultsByTopicV3AndBelow: v3AndBelowTopics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map(partitionIndex => ({ partitionIndex, partitionErrorCode: errorCode })),
    })),
  })),
  forApi(findCoordinator, ({ coordinatorKeys }, error, version) =>
    version < 4 ? { ...error, ...noNode } : { coordinators: coordinatorKeys.map(key => ({ key, ...error, ...noNode })) },
  ),
  forApi(joinGroup, ({ memberId }, { errorCode }) => ({ errorCode, memberId, protocolName: '' })),
  forApi(describeGroups, ({ groups }, error) => ({ groups: groups.map(groupId => ({ groupId, ...error, ...noGroup })) })),
  forApi(deleteGroups, ({ groupsNames }, error) => ({ results: groupsNames.map(groupId => ({ groupId, ...error })) })),
  forApi(createTopics, ({ topics }, error) => ({ topics: topics.map(({ name }) => ({ name, ...error, ...noTopic })) })),
  forApi(deleteTopics, ({ topics, topicNames }, error) => ({
    responses: withFields([...topics, ...topicNames.map(name => ({ name, topicId: uuid.zero }))], error),
  })),
  forApi(createPartitions, ({ topics }, error) => ({ results: withFields(topics, error) })),
  forApi(createAcls, ({ creations }, error) => ({ results: creations.map(() => error) })),
  forApi(deleteAcls, ({ filters }, error) => ({ filterResults: filters.map(() => ({ ...error, matchingAcls: [] })) })),
  forApi(describeConfigs, ({ resources }, error) => ({ results: withFields(resources, { ...error, configs: [] }) })),
  forApi(alterConfigs, ({ resources }, error) => ({ responses: withFields(resources, error) })),
  forApi(incrementalAlterConfigs, ({ resources }, error) => ({ responses: withFields(resources, error) })),
])

/** Builds a response that fails everything in the request with this error code. */
export function buildInjectedError(api: Api, version: number, request: unknown, errorCode: number): Record<string, unknown> {
  const build = buildersByApi.get(api)
  return { ...api.response.zero, ...(build?.(request, { errorCode, errorMessage: null }, version) ?? { errorCode }) }
}
