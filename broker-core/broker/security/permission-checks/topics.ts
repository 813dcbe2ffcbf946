// Checks the ACLs for requests about topics. Each check passes the allowed topics to `next`, the API's handler, and adds authorization
// errors for the others to the handler's response.

import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { metadata } from '../../../kafka/protocol/messages/03-metadata.ts'
import { createTopics } from '../../../kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../kafka/protocol/messages/20-delete-topics.ts'
import { createPartitions } from '../../../kafka/protocol/messages/37-create-partitions.ts'
import { describeTopicPartitions } from '../../../kafka/protocol/messages/75-describe-topic-partitions.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Access } from '../../server/access.ts'
import { operationsNotRequested } from '../../server/authorized-operations.ts'
import { namedTopics } from '../../server/handlers/03-metadata.ts'
import { namesFromCursor } from '../../server/handlers/75-describe-topic-partitions.ts'
import {
  type CheckedRequest,
  errorFields,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  mapResponse,
  topicNameOf,
  topicAuthorizationFailed,
} from './permission-check.ts'

const topicDeniedCode = errorCode(topicAuthorizationFailed)

/** Like `access.may`, but a denial is not logged. For checks of something that the client has not explicitly requested. */
function mayQuietly(access: Access, operation: number, resourceType: number, name: string): boolean {
  const isQuiet = true
  return access.may(operation, resourceType, name, isQuiet)
}

const mayDescribe = (access: Access, name: string): boolean => access.may(aclOperation.describe, aclResource.topic, name)

const mayDescribeQuietly = (access: Access, name: string): boolean =>
  mayQuietly(access, aclOperation.describe, aclResource.topic, name)

type NamedTopic = { readonly name: string | null; readonly topicId: string }
type DescribedTopic = { readonly name: string | null; readonly topicAuthorizedOperations: number }

/** KIP-430, SEC-14: fills in the operations that the user may perform on the topic, if the request asked for them. */
const withOperations = <T extends DescribedTopic>(access: Access, topic: T): T =>
  topic.topicAuthorizedOperations === operationsNotRequested || topic.name === null
    ? topic
    : { ...topic, topicAuthorizedOperations: access.operations(aclResource.topic, topic.name) }

/** The list of all topics leaves out those that the user may not see. Asking for one of them by name or id is refused. */
const metadataCheck = permissionCheck(metadata, checked => {
  const { access, context, next, request } = checked
  const requestsAllTopics = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  const { allowed, refused } = splitByPermission(namedTopics(request, context), topic => mayRequestMetadata(checked, topic))
  const errors = refused.map(({ name, topicId }) => ({
    errorCode: topicDeniedCode,
    // From version 12, a topic that was requested by id gets no name.
    name: topicId === zeroUuid || context.apiVersion < 12 ? (name ?? '') : null,
    topicId,
    partitions: [],
    isInternal: false,
    topicAuthorizedOperations: operationsNotRequested,
  }))
  const isVisible = ({ name }: DescribedTopic) => {
    if (requestsAllTopics) return name !== null && mayDescribeQuietly(access, name)
    // If every topic was denied, the handler gets an empty list. In version 0 that means all topics, and none of them may be returned.
    return allowed.length > 0
  }
  return mapResponse(next(requestsAllTopics ? request : { ...request, topics: allowed }), response => ({
    ...withClusterOperations(access, response),
    topics: [...response.topics.filter(isVisible).map(topic => withOperations(access, topic)), ...errors],
  }))
})

/** The user needs DESCRIBE on the topic, and also CREATE if the request would auto-create it. */
function mayRequestMetadata(
  { access, createsTopics: isAutoCreationEnabled, image, request }: CheckedRequest<typeof metadata>,
  topic: NamedTopic,
): boolean {
  const name = topicNameOf(image(), topic)
  // The handler returns the error for an unknown topic id.
  if (name === undefined) return true
  if (!mayDescribe(access, name)) return false
  const wouldCreateTopic = isAutoCreationEnabled && request.allowAutoTopicCreation && !image().topicsByName.has(name)
  if (!wouldCreateTopic) return true
  return (
    mayQuietly(access, aclOperation.create, aclResource.cluster, clusterName) ||
    access.may(aclOperation.create, aclResource.topic, name)
  )
}

/** As in Kafka, only a user who may describe the cluster learns their authorized operations on it. Others get 0, an empty bit set. */
export function withClusterOperations<R extends { readonly clusterAuthorizedOperations: number }>(
  access: Access,
  response: R,
): R {
  if (response.clusterAuthorizedOperations === operationsNotRequested) return response
  const mayDescribeCluster = mayQuietly(access, aclOperation.describe, aclResource.cluster, clusterName)
  const allowed = mayDescribeCluster ? access.operations(aclResource.cluster, clusterName) : 0
  return { ...response, clusterAuthorizedOperations: allowed }
}

/** The handler gets only the names that the user may see. So neither the size of a page nor its cursor reveals another topic. */
const describeTopicPartitionsCheck = permissionCheck(describeTopicPartitions, ({ access, image, next, request }) => {
  const names = namesFromCursor(request, image())
  // The handler rejects an invalid cursor without looking at any topic.
  const isCursorInvalid = names === undefined
  if (isCursorInvalid) return next(request)
  const requestsAllTopics = request.topics.length === 0
  const { allowed, refused } = splitByPermission(names, name =>
    requestsAllTopics ? mayDescribeQuietly(access, name) : mayDescribe(access, name),
  )
  const errors = (requestsAllTopics ? [] : refused).map(name => ({
    errorCode: topicDeniedCode,
    name,
    topicId: zeroUuid,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: operationsNotRequested,
  }))
  if (allowed.length === 0) return { throttleTimeMs: 0, topics: errors, nextCursor: null }
  // The cursor names the topic and partition at which the page starts. If that topic was denied, it starts with the first allowed one.
  const cursor = request.cursor?.topicName === allowed[0] ? request.cursor : null
  return mapResponse(next({ ...request, topics: allowed.map(name => ({ name })), cursor }), response => ({
    ...response,
    topics: [...response.topics.map(topic => withOperations(access, topic)), ...errors],
  }))
})

const createTopicsCheck = permissionCheck(createTopics, ({ access, next, request }) => {
  const mayCreateAnyTopic = mayQuietly(access, aclOperation.create, aclResource.cluster, clusterName)
  const { allowed, refused } = splitByPermission(
    request.topics,
    ({ name }) => mayCreateAnyTopic || access.may(aclOperation.create, aclResource.topic, name),
  )
  const emptyResult = { topicId: zeroUuid, topicConfigErrorCode: 0, numPartitions: -1, replicationFactor: -1, configs: [] }
  const errors = refused.map(({ name }) => ({
    name,
    ...emptyResult,
    errorCode: topicDeniedCode,
    errorMessage: 'Authorization failed.',
  }))
  const handlerResponse = allowed.length === 0 ? { throttleTimeMs: 0, topics: [] } : next({ ...request, topics: allowed })
  return mapResponse<ResponseOf<typeof createTopics>>(handlerResponse, response => ({
    ...response,
    topics: [...response.topics.map(topic => (maySeeConfigs(access, topic.name) ? topic : withoutConfigs(topic))), ...errors],
  }))
})

const maySeeConfigs = (access: Access, name: string): boolean =>
  mayQuietly(access, aclOperation.describeConfigs, aclResource.topic, name)

/** KIP-525: hides the configuration of a created topic from a user who may not describe it. */
const withoutConfigs = <T extends ResponseOf<typeof createTopics>['topics'][number]>(topic: T): T =>
  topic.errorCode === 0
    ? { ...topic, topicConfigErrorCode: topicDeniedCode, numPartitions: -1, replicationFactor: -1, configs: [] }
    : topic

const deleteTopicsCheck = permissionCheck(deleteTopics, ({ access, image, next, request }) => {
  if (mayQuietly(access, aclOperation.delete, aclResource.cluster, clusterName)) return next(request)
  // From v6 on, the request has `topics`, each with a name or an id. Before, it has `topicNames`. The other list is empty.
  const topicErrors = request.topics.map(topic => findDeletionError(access, image(), topic))
  const nameErrors = request.topicNames.map(name => findDeletionError(access, image(), { name, topicId: zeroUuid }))
  const topics = request.topics.filter((_, index) => topicErrors[index] === undefined)
  const topicNames = request.topicNames.filter((_, index) => nameErrors[index] === undefined)
  const errors = [...topicErrors, ...nameErrors].filter(error => error !== undefined)
  if (topics.length + topicNames.length === 0) return { throttleTimeMs: 0, responses: errors }
  return mapResponse(next({ ...request, topics, topicNames }), response => ({
    ...response,
    responses: [...response.responses, ...errors],
  }))
})

type DeletionError = ResponseOf<typeof deleteTopics>['responses'][number]

/** Returns undefined if the topic may be passed on to the controller. `image` is this broker's copy of the cluster metadata. */
function findDeletionError(access: Access, image: MetadataImage, { name, topicId }: NamedTopic): DeletionError | undefined {
  const hasId = topicId !== zeroUuid
  if (name === null && hasId) return checkDeletionById(access, image, topicId)
  if (name !== null && !hasId) return checkDeletionByName(access, image, name)
  // The controller itself rejects a topic with both a name and an id, or with neither.
  return undefined
}

function checkDeletionById(access: Access, image: MetadataImage, topicId: string): DeletionError | undefined {
  const name = image.topicsById.get(topicId)?.name
  // An unknown id is not passed on. The controller may already know the topic, and would delete it without a check.
  if (name === undefined) return { name: null, topicId, ...errorFields('UNKNOWN_TOPIC_ID') }
  if (access.may(aclOperation.delete, aclResource.topic, name)) return undefined
  // SEC-14: a user who may not describe the topic does not learn its name.
  return { name: mayDescribeQuietly(access, name) ? name : null, topicId, ...errorFields(topicAuthorizationFailed) }
}

function checkDeletionByName(access: Access, image: MetadataImage, name: string): DeletionError | undefined {
  const toError = (error: KafkaErrorName) => ({ name, topicId: zeroUuid, ...errorFields(error) })
  // If the topic does not exist, a user with DESCRIBE but without DELETE gets that error instead of an authorization error.
  // The error cannot be left to the controller. Its metadata may be newer and have the topic, which it would then delete.
  const isMissing = !image.topicsByName.has(name)
  const mayOnlyDescribe = () =>
    mayDescribeQuietly(access, name) && !mayQuietly(access, aclOperation.delete, aclResource.topic, name)
  if (isMissing && mayOnlyDescribe()) return toError('UNKNOWN_TOPIC_OR_PARTITION')
  const isAllowed = access.may(aclOperation.delete, aclResource.topic, name) && mayDescribe(access, name)
  return isAllowed ? undefined : toError(topicAuthorizationFailed)
}

const createPartitionsCheck = permissionCheck(createPartitions, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.alter, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const errors = refused.map(({ name }) => ({ name, ...errorFields(topicAuthorizationFailed) }))
  if (allowed.length === 0) return { throttleTimeMs: 0, results: errors }
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    results: [...response.results, ...errors],
  }))
})

export const topicChecks: readonly PermissionCheck[] = [
  metadataCheck,
  describeTopicPartitionsCheck,
  createTopicsCheck,
  deleteTopicsCheck,
  createPartitionsCheck,
]
