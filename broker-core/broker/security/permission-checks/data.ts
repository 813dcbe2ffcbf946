import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { produce } from '../../../kafka/protocol/messages/00-produce.ts'
import { listOffsets } from '../../../kafka/protocol/messages/02-list-offsets.ts'
import { deleteRecords } from '../../../kafka/protocol/messages/21-delete-records.ts'
import { offsetForLeaderEpoch } from '../../../kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { describeProducers } from '../../../kafka/protocol/messages/61-describe-producers.ts'
import type { RequestOf } from '../../../kafka/protocol/api.ts'
import { batchHeaderBytes, batchIsTransactional, batchMagic, currentMagic } from '../../../kafka/records/batch-header.ts'
import { ConnectionMustClose } from '../../server/connection-must-close.ts'
import {
  errorFields,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  mapResponse,
  topicNameOf,
  topicAuthorizationFailed,
  transactionalIdAuthorizationFailed,
} from './permission-check.ts'

const refusedTopic = errorCode(topicAuthorizationFailed)

const produceCheck = permissionCheck(produce, ({ access, context, image, next, request }) => {
  const { transactionalId } = request
  const refused = (topics: typeof request.topicData, error: number) =>
    topics.map(({ name, partitionData, topicId }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({
        index,
        errorCode: error,
        baseOffset: -1,
        logAppendTimeMs: -1,
        logStartOffset: -1,
        recordErrors: [],
        errorMessage: null,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
      })),
    }))
  const answer = (topics: typeof request.topicData, error: number) => {
    // WIRE-13: without a reply, only closing the connection tells the client.
    if (request.acks === 0) throw new ConnectionMustClose('not authorized to produce with acks=0')
    return { responses: refused(topics, error), throttleTimeMs: 0, nodeEndpoints: [] }
  }
  if (
    hasTransactions(request) &&
    !(transactionalId !== null && access.may(aclOperation.write, aclResource.transactionalId, transactionalId))
  )
    return answer(request.topicData, errorCode(transactionalIdAuthorizationFailed))
  const mayWrite = (topic: (typeof request.topicData)[number]) => {
    const name = context.apiVersion < 13 ? topic.name : topicNameOf(image(), { topicId: topic.topicId })
    return name === undefined || access.may(aclOperation.write, aclResource.topic, name)
  }
  const topics = splitByPermission(request.topicData, mayWrite)
  if (topics.refused.length === 0) return next(request)
  if (topics.allowed.length === 0 || request.acks === 0) return answer(topics.refused, refusedTopic)
  return mapResponse(next({ ...request, topicData: topics.allowed }), response => ({
    ...response,
    responses: [...response.responses, ...refused(topics.refused, refusedTopic)],
  }))
})

/** As in Kafka, only the first batch of each partition is looked at. */
function hasTransactions({ topicData }: RequestOf<typeof produce>): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => {
      const first = records?.chunks[0]
      return (
        first !== undefined &&
        first.length >= batchHeaderBytes &&
        batchMagic(first, 0) === currentMagic &&
        batchIsTransactional(first, 0)
      )
    }),
  )
}

const listOffsetsCheck = permissionCheck(listOffsets, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.describe, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const topics = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: refusedTopic,
      timestamp: -1,
      offset: -1,
      leaderEpoch: -1,
    })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

const deleteRecordsCheck = permissionCheck(deleteRecords, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.delete, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const topics = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: -1, errorCode: refusedTopic })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

/** Followers have the permission for the cluster; consumers need one for each topic. */
const offsetForLeaderEpochCheck = permissionCheck(offsetForLeaderEpoch, ({ access, next, request }) => {
  if (access.may(aclOperation.clusterAction, aclResource.cluster, clusterName, true)) return next(request)
  const { allowed, refused } = splitByPermission(request.topics, ({ topic }) =>
    access.may(aclOperation.describe, aclResource.topic, topic),
  )
  if (refused.length === 0) return next(request)
  const topics = refused.map(({ partitions, topic }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({ partition, errorCode: refusedTopic, leaderEpoch: -1, endOffset: -1 })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

const describeProducersCheck = permissionCheck(describeProducers, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.read, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const topics = refused.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map(partitionIndex => ({
      partitionIndex,
      ...errorFields(topicAuthorizationFailed),
      activeProducers: [],
    })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

/** The checks of the APIs about records and their offsets. */
export const dataChecks: readonly PermissionCheck[] = [
  produceCheck,
  listOffsetsCheck,
  deleteRecordsCheck,
  offsetForLeaderEpochCheck,
  describeProducersCheck,
]
