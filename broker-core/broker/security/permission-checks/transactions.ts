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

const refusedTopic = errorCode(topicAuthorizationFailed)

const mayWrite = (access: Access, transactionalId: string): boolean =>
  access.may(aclOperation.write, aclResource.transactionalId, transactionalId)

/** KIP-679: whoever may write to any topic may write without duplicates. */
const initProducerIdCheck = permissionCheck(initProducerId, ({ access, next, request }) => {
  const { transactionalId } = request
  if (transactionalId !== null)
    return mayWrite(access, transactionalId) ? next(request) : errorResponse(initProducerId, transactionalIdAuthorizationFailed)
  const isAllowed =
    access.may(aclOperation.idempotentWrite, aclResource.cluster, clusterName, true) ||
    access.mayWithAny(aclOperation.write, aclResource.topic) ||
    mayOnCluster(access, aclOperation.idempotentWrite)
  return isAllowed ? next(request) : errorResponse(initProducerId, clusterAuthorizationFailed)
})

type Topics = readonly { readonly name: string; readonly partitions: readonly number[] }[]

const partitionErrors = (topics: Topics, errorOf: (name: string) => number) =>
  topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map(partitionIndex => ({ partitionIndex, partitionErrorCode: errorOf(name) })),
  }))

/** From v4 on only brokers send it, for their clients. In older versions, no partition is added if one topic is refused. */
const addPartitionsCheck = permissionCheck(addPartitionsToTxn, ({ access, context, next, request }) => {
  if (context.apiVersion >= 4)
    return mayOnCluster(access, aclOperation.clusterAction)
      ? next(request)
      : errorResponse(addPartitionsToTxn, clusterAuthorizationFailed)
  const { v3AndBelowTopics: topics, v3AndBelowTransactionalId: transactionalId } = request
  const answer = (errorOf: (name: string) => number) => ({
    ...addPartitionsToTxn.response.zero,
    resultsByTopicV3AndBelow: partitionErrors(topics, errorOf),
  })
  if (!mayWrite(access, transactionalId)) return answer(() => errorCode(transactionalIdAuthorizationFailed))
  const { refused } = splitByPermission(topics, ({ name }) => access.may(aclOperation.write, aclResource.topic, name))
  if (refused.length === 0) return next(request)
  const names = new Set(refused.map(({ name }) => name))
  return answer(name => (names.has(name) ? refusedTopic : errorCode('OPERATION_NOT_ATTEMPTED')))
})

const addOffsetsCheck = permissionCheck(addOffsetsToTxn, ({ access, next, request }) => {
  if (!mayWrite(access, request.transactionalId)) return errorResponse(addOffsetsToTxn, transactionalIdAuthorizationFailed)
  return access.may(aclOperation.read, aclResource.group, request.groupId)
    ? next(request)
    : errorResponse(addOffsetsToTxn, groupAuthorizationFailed)
})

const endTxnCheck = permissionCheck(endTxn, ({ access, next, request }) =>
  mayWrite(access, request.transactionalId) ? next(request) : errorResponse(endTxn, transactionalIdAuthorizationFailed),
)

/** It is sent by brokers, and by administrators who end hanging transactions. */
const writeMarkersCheck = permissionCheck(writeTxnMarkers, ({ access, next, request }) => {
  const isAllowed =
    access.may(aclOperation.alter, aclResource.cluster, clusterName, true) || mayOnCluster(access, aclOperation.clusterAction)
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

const offsetCommitCheck = permissionCheck(txnOffsetCommit, ({ access, image, next, request }) => {
  const errors = (topics: typeof request.topics, error: number) =>
    topics.map(({ name, partitions, topicId }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
    }))
  const all = (error: number) => ({ throttleTimeMs: 0, topics: errors(request.topics, error) })
  if (!mayWrite(access, request.transactionalId)) return all(errorCode(transactionalIdAuthorizationFailed))
  if (!access.may(aclOperation.read, aclResource.group, request.groupId)) return all(errorCode(groupAuthorizationFailed))
  const { allowed, refused } = splitByPermission(request.topics, topic => {
    const name = topicNameOf(image(), topic)
    return name === undefined || access.may(aclOperation.read, aclResource.topic, name)
  })
  if (refused.length === 0) return next(request)
  const topics = errors(refused, refusedTopic)
  if (allowed.length === 0) return { throttleTimeMs: 0, topics }
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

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
        topics: state.topics.filter(({ topic }) => access.may(aclOperation.describe, aclResource.topic, topic, true)),
      })),
      ...errors,
    ],
  }))
})

const listTransactionsCheck = permissionCheck(listTransactions, ({ access, next, request }) =>
  mapResponse(next(request), response => ({
    ...response,
    transactionStates: response.transactionStates.filter(({ transactionalId }) =>
      access.may(aclOperation.describe, aclResource.transactionalId, transactionalId, true),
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
