// Checks the ACLs for requests about topics. Each check passes the allowed topics to `next`, the API's handler, and adds authorization
// errors for the others to the handler's response. `access` checks the permissions of the request's principal, and records each denial.
// `image` returns the current cluster metadata.

import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { metadata } from '../../../kafka/protocol/messages/03-metadata.ts'
import { createTopics } from '../../../kafka/protocol/messages/19-create-topics.ts'
import { createPartitions } from '../../../kafka/protocol/messages/37-create-partitions.ts'
import { describeTopicPartitions } from '../../../kafka/protocol/messages/75-describe-topic-partitions.ts'
import type { Access } from '../../server/access.ts'
import { operationsNotRequested } from '../../server/authorized-operations.ts'
import { namedTopics } from '../../server/handlers/03-metadata.ts'
import { namesFromCursor } from '../../server/handlers/75-describe-topic-partitions.ts'
import { deleteTopicsCheck } from './delete-topics.ts'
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

/** Like `access.may`, but a denial is not recorded. For checks of something that the client has not explicitly requested. */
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

const metadataCheck = permissionCheck(metadata, checked => {
  const { context, request } = checked
  const requestsAllTopics = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  return requestsAllTopics ? checkMetadataOfAllTopics(checked) : checkMetadataOfNamedTopics(checked)
})

/** The topics that the user may not describe are left out, without an error. */
function checkMetadataOfAllTopics({ access, next, request }: CheckedRequest<typeof metadata>) {
  const isVisible = ({ name }: DescribedTopic): boolean => name !== null && mayDescribeQuietly(access, name)
  return mapResponse(next(request), response => ({
    ...withClusterOperations(access, response),
    topics: response.topics.filter(isVisible).map(topic => withOperations(access, topic)),
  }))
}

/** Each topic that the request lists, by name or by id, gets an error if the user may not have its metadata. */
function checkMetadataOfNamedTopics(checked: CheckedRequest<typeof metadata>) {
  const { access, context, next, request } = checked
  const { allowed, refused } = splitByPermission(namedTopics(request, context), topic => mayRequestMetadata(checked, topic))
  const errors = refused.map(({ name, topicId }) => {
    // From version 12 on, the error for a topic that was requested by id has no name.
    const isRequestedById = topicId !== zeroUuid && context.apiVersion >= 12
    return {
      errorCode: topicDeniedCode,
      name: isRequestedById ? null : (name ?? ''),
      topicId,
      partitions: [],
      isInternal: false,
      topicAuthorizedOperations: operationsNotRequested,
    }
  })
  return mapResponse(next({ ...request, topics: allowed }), response => {
    // In version 0, the handler takes an empty list to mean all topics. So if no topic was allowed, its topics are discarded.
    const describedTopics = allowed.length === 0 ? [] : response.topics
    return {
      ...withClusterOperations(access, response),
      topics: [...describedTopics.map(topic => withOperations(access, topic)), ...errors],
    }
  })
}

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

/** The handler gets only the names that the user may see. So neither the size of a page nor its cursor reveals another topic. */
const describeTopicPartitionsCheck = permissionCheck(describeTopicPartitions, ({ access, image, next, request }) => {
  // The response comes in pages. These are the names of the requested topics in order, from the request's cursor on.
  const names = namesFromCursor(request, image())
  // The handler rejects an invalid cursor without looking at any topic.
  const isCursorInvalid = names === undefined
  if (isCursorInvalid) return next(request)
  const requestsAllTopics = request.topics.length === 0
  const { allowed, refused } = splitByPermission(names, name =>
    requestsAllTopics ? mayDescribeQuietly(access, name) : mayDescribe(access, name),
  )
  // A list of all topics leaves out the denied ones, without an error.
  const namesWithError = requestsAllTopics ? [] : refused
  const errors = namesWithError.map(name => ({
    errorCode: topicDeniedCode,
    name,
    topicId: zeroUuid,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: operationsNotRequested,
  }))
  if (allowed.length === 0) return { throttleTimeMs: 0, topics: errors, nextCursor: null }
  // The cursor names the topic and partition at which the page starts. Without one, the page starts with the first allowed topic.
  const isCursorTopicAllowed = request.cursor !== null && request.cursor.topicName === allowed[0]
  const cursor = isCursorTopicAllowed ? request.cursor : null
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
