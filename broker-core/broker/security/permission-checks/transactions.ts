// The ACL checks for the transaction APIs. Each check passes what is allowed to the API's handler, `next`, and responds to the rest itself
// with an authorization error.
import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { initProducerId } from '../../../kafka/protocol/messages/22-init-producer-id.ts'
import { addPartitionsToTxn } from '../../../kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { addOffsetsToTxn } from '../../../kafka/protocol/messages/25-add-offsets-to-txn.ts'
import { endTxn } from '../../../kafka/protocol/messages/26-end-txn.ts'
import { writeTxnMarkers } from '../../../kafka/protocol/messages/27-write-txn-markers.ts'
import { txnOffsetCommit } from '../../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { describeTransactions } from '../../../kafka/protocol/messages/65-describe-transactions.ts'
import { listTransactions } from '../../../kafka/protocol/messages/66-list-transactions.ts'
import type { Access } from '../../server/access.ts'
import {
  clusterAuthorizationFailed,
  groupAuthorizationFailed,
  mayOnCluster,
  errorResponse,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  mapResponse,
  topicNameOf,
  topicAuthorizationFailed,
  transactionalIdAuthorizationFailed,
} from './permission-check.ts'

const topicDeniedCode = errorCode(topicAuthorizationFailed)
/**
 * `access.may` normally records each denial. With this as its last argument, it does not. That is for checks whose failure is no error:
 * they only filter a list, or another permission will do instead.
 */
const quietly = true

const mayWriteTransactionalId = (access: Access, transactionalId: string): boolean =>
  access.may(aclOperation.write, aclResource.transactionalId, transactionalId)

/** Without a transactional id, the user needs IdempotentWrite on the cluster, or Write on any topic (KIP-679). */
const initProducerIdCheck = permissionCheck(initProducerId, ({ access, next, request }) => {
  const { transactionalId } = request
  if (transactionalId !== null)
    return mayWriteTransactionalId(access, transactionalId)
      ? next(request)
      : errorResponse(initProducerId, transactionalIdAuthorizationFailed)
  // If neither permission is granted, the first is checked again without `quietly`, so that its denial is recorded.
  const isAllowed =
    access.may(aclOperation.idempotentWrite, aclResource.cluster, clusterName, quietly) ||
    access.mayWithAny(aclOperation.write, aclResource.topic) ||
    mayOnCluster(access, aclOperation.idempotentWrite)
  return isAllowed ? next(request) : errorResponse(initProducerId, clusterAuthorizationFailed)
})

type Topics = readonly { readonly name: string; readonly partitions: readonly number[] }[]

const toPartitionErrors = (topics: Topics, findErrorCode: (name: string) => number) =>
  topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map(partitionIndex => ({ partitionIndex, partitionErrorCode: findErrorCode(name) })),
  }))

/** From v4 on, only brokers send AddPartitionsToTxn, on behalf of clients. In older versions, one denied topic fails the whole request. */
const addPartitionsCheck = permissionCheck(addPartitionsToTxn, ({ access, context, next, request }) => {
  if (context.apiVersion >= 4)
    return mayOnCluster(access, aclOperation.clusterAction)
      ? next(request)
      : errorResponse(addPartitionsToTxn, clusterAuthorizationFailed)
  const { v3AndBelowTopics: topics, v3AndBelowTransactionalId: transactionalId } = request
  const respondWithErrors = (findErrorCode: (name: string) => number) => ({
    ...addPartitionsToTxn.response.zero,
    resultsByTopicV3AndBelow: toPartitionErrors(topics, findErrorCode),
  })
  if (!mayWriteTransactionalId(access, transactionalId))
    return respondWithErrors(() => errorCode(transactionalIdAuthorizationFailed))
  const { refused } = splitByPermission(topics, ({ name }) => access.may(aclOperation.write, aclResource.topic, name))
  if (refused.length === 0) return next(request)
  const deniedNames = new Set(refused.map(({ name }) => name))
  return respondWithErrors(name => (deniedNames.has(name) ? topicDeniedCode : errorCode('OPERATION_NOT_ATTEMPTED')))
})

const addOffsetsCheck = permissionCheck(addOffsetsToTxn, ({ access, next, request }) => {
  if (!mayWriteTransactionalId(access, request.transactionalId))
    return errorResponse(addOffsetsToTxn, transactionalIdAuthorizationFailed)
  return access.may(aclOperation.read, aclResource.group, request.groupId)
    ? next(request)
    : errorResponse(addOffsetsToTxn, groupAuthorizationFailed)
})

const endTxnCheck = permissionCheck(endTxn, ({ access, next, request }) =>
  mayWriteTransactionalId(access, request.transactionalId)
    ? next(request)
    : errorResponse(endTxn, transactionalIdAuthorizationFailed),
)

/** WriteTxnMarkers is sent by brokers (ClusterAction), and by administrators who abort hanging transactions (Alter). */
const writeMarkersCheck = permissionCheck(writeTxnMarkers, ({ access, next, request }) => {
  const isAllowed =
    access.may(aclOperation.alter, aclResource.cluster, clusterName, quietly) || mayOnCluster(access, aclOperation.clusterAction)
  if (isAllowed) return next(request)
  return {
    markers: request.markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map(partitionIndex => ({
          partitionIndex,
          errorCode: errorCode(clusterAuthorizationFailed),
        })),
      })),
    })),
  }
})

const offsetCommitCheck = permissionCheck(txnOffsetCommit, ({ access, image: getMetadata, next, request }) => {
  const toTopicErrors = (topics: typeof request.topics, error: number) =>
    topics.map(({ name, partitions, topicId }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
    }))
  const denyAllTopics = (error: number) => ({ throttleTimeMs: 0, topics: toTopicErrors(request.topics, error) })
  if (!mayWriteTransactionalId(access, request.transactionalId))
    return denyAllTopics(errorCode(transactionalIdAuthorizationFailed))
  if (!access.may(aclOperation.read, aclResource.group, request.groupId))
    return denyAllTopics(errorCode(groupAuthorizationFailed))
  const { allowed, refused } = splitByPermission(request.topics, topic => {
    // An unknown topic id has no name. It is passed on, so that the handler reports it.
    const name = topicNameOf(getMetadata(), topic)
    return name === undefined || access.may(aclOperation.read, aclResource.topic, name)
  })
  if (refused.length === 0) return next(request)
  const deniedTopics = toTopicErrors(refused, topicDeniedCode)
  if (allowed.length === 0) return { throttleTimeMs: 0, topics: deniedTopics }
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...deniedTopics],
  }))
})

/** Each transactional id needs Describe. The topics that the user may not describe are left out of the response. */
const describeTransactionsCheck = permissionCheck(describeTransactions, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.transactionalIds, id =>
    access.may(aclOperation.describe, aclResource.transactionalId, id),
  )
  const errors = refused.map(transactionalId => ({
    errorCode: errorCode(transactionalIdAuthorizationFailed),
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  }))
  return mapResponse(next({ ...request, transactionalIds: allowed }), response => ({
    ...response,
    transactionStates: [
      ...response.transactionStates.map(state => ({
        ...state,
        topics: state.topics.filter(({ topic }) => access.may(aclOperation.describe, aclResource.topic, topic, quietly)),
      })),
      ...errors,
    ],
  }))
})

const listTransactionsCheck = permissionCheck(listTransactions, ({ access, next, request }) =>
  mapResponse(next(request), response => ({
    ...response,
    transactionStates: response.transactionStates.filter(({ transactionalId }) =>
      access.may(aclOperation.describe, aclResource.transactionalId, transactionalId, quietly),
    ),
  })),
)

export const transactionChecks: readonly PermissionCheck[] = [
  initProducerIdCheck,
  addPartitionsCheck,
  addOffsetsCheck,
  endTxnCheck,
  writeMarkersCheck,
  offsetCommitCheck,
  describeTransactionsCheck,
  listTransactionsCheck,
]
