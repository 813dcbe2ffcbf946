// The ACL checks of the APIs about records and their offsets. Each check runs before the API's handler, which it calls as `next`.
// It passes on only the authorized topics, and adds the other topics to the response with TOPIC_AUTHORIZATION_FAILED.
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

const topicDeniedCode = errorCode(topicAuthorizationFailed)

const produceCheck = permissionCheck(produce, ({ access, context, image: getMetadata, next, request }) => {
  const { transactionalId } = request
  const toErrorResults = (topics: typeof request.topicData, error: number) =>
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
  const rejectRequest = (topics: typeof request.topicData, error: number) => {
    // With acks=0 there is no response, so the only way to tell the client is to close the connection (WIRE-13).
    if (request.acks === 0) throw new ConnectionMustClose('not authorized to produce with acks=0')
    return { responses: toErrorResults(topics, error), throttleTimeMs: 0, nodeEndpoints: [] }
  }
  const mayUseTransactionalId = () =>
    transactionalId !== null && access.may(aclOperation.write, aclResource.transactionalId, transactionalId)
  const isTransactionDenied = hasTransactions(request) && !mayUseTransactionalId()
  if (isTransactionDenied) return rejectRequest(request.topicData, errorCode(transactionalIdAuthorizationFailed))
  const mayWrite = (topic: (typeof request.topicData)[number]) => {
    // From version 13 on, topics are identified by id. An unknown id is passed on, so that the handler reports it.
    const name = context.apiVersion < 13 ? topic.name : topicNameOf(getMetadata(), { topicId: topic.topicId })
    return name === undefined || access.may(aclOperation.write, aclResource.topic, name)
  }
  const topics = splitByPermission(request.topicData, mayWrite)
  if (topics.refused.length === 0) return next(request)
  if (topics.allowed.length === 0 || request.acks === 0) return rejectRequest(topics.refused, topicDeniedCode)
  return mapResponse(next({ ...request, topicData: topics.allowed }), response => ({
    ...response,
    responses: [...response.responses, ...toErrorResults(topics.refused, topicDeniedCode)],
  }))
})

/** Whether a request has transactional records. As in Kafka, only the first batch of each partition is checked. */
function hasTransactions({ topicData }: RequestOf<typeof produce>): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => startsWithTransactionalBatch(records?.chunks[0])),
  )
}

function startsWithTransactionalBatch(bytes: Uint8Array | undefined): boolean {
  if (bytes === undefined || bytes.length < batchHeaderBytes) return false
  const batchStart = 0
  return batchMagic(bytes, batchStart) === currentMagic && batchIsTransactional(bytes, batchStart)
}

const listOffsetsCheck = permissionCheck(listOffsets, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.describe, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const deniedResults = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: topicDeniedCode,
      timestamp: -1,
      offset: -1,
      leaderEpoch: -1,
    })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...deniedResults],
  }))
})

const deleteRecordsCheck = permissionCheck(deleteRecords, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.delete, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const deniedResults = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: -1, errorCode: topicDeniedCode })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...deniedResults],
  }))
})

/** Followers are authorized by ClusterAction on the cluster. Consumers need Describe on each topic. */
const offsetForLeaderEpochCheck = permissionCheck(offsetForLeaderEpoch, ({ access, next, request }) => {
  // `access.may` records each denial, unless the check is quiet. This one is, because it is normal for consumers to fail it.
  const isQuiet = true
  if (access.may(aclOperation.clusterAction, aclResource.cluster, clusterName, isQuiet)) return next(request)
  const { allowed, refused } = splitByPermission(request.topics, ({ topic }) =>
    access.may(aclOperation.describe, aclResource.topic, topic),
  )
  if (refused.length === 0) return next(request)
  const deniedResults = refused.map(({ partitions, topic }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({ partition, errorCode: topicDeniedCode, leaderEpoch: -1, endOffset: -1 })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...deniedResults],
  }))
})

const describeProducersCheck = permissionCheck(describeProducers, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.read, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const deniedResults = refused.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map(partitionIndex => ({
      partitionIndex,
      ...errorFields(topicAuthorizationFailed),
      activeProducers: [],
    })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...deniedResults],
  }))
})

export const dataChecks: readonly PermissionCheck[] = [
  produceCheck,
  listOffsetsCheck,
  deleteRecordsCheck,
  offsetForLeaderEpochCheck,
  describeProducersCheck,
]
