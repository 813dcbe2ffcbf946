// Checks the ACLs for requests about topics. A check passes the allowed topics on to the handler (`next`), and adds errors for the others
// to its response. A denial is recorded, unless the check is "quiet": leaving a topic out of a list, for example, is not a denial.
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
  type Asked,
  refusalOf,
  type PermissionCheck,
  permissionCheck,
  separated,
  changedAnswer,
  topicNameOf,
  topicRefused,
} from './permission-check.ts'

const topicDeniedCode = errorCode(topicRefused)

/** Like `access.may`, but does not record a denial. */
const mayQuietly = (access: Access, operation: number, resourceType: number, name: string): boolean =>
  access.may(operation, resourceType, name, true)

const mayDescribeQuietly = (access: Access, name: string): boolean =>
  mayQuietly(access, aclOperation.describe, aclResource.topic, name)

type NamedTopic = { readonly name: string | null; readonly topicId: string }
type DescribedTopic = { readonly name: string | null; readonly topicAuthorizedOperations: number }

/** KIP-430, SEC-14: says what the user may do with the topic, if the request asked for that. */
const withOperations = <T extends DescribedTopic>(access: Access, topic: T): T =>
  topic.topicAuthorizedOperations === operationsNotRequested || topic.name === null
    ? topic
    : { ...topic, topicAuthorizedOperations: access.operations(aclResource.topic, topic.name) }

const mayDescribe = (access: Access, name: string, isQuiet?: boolean): boolean =>
  access.may(aclOperation.describe, aclResource.topic, name, isQuiet)

/** The list of all topics leaves out those that the user may not see. Asking for one of them by name or id is refused. */
const metadataCheck = permissionCheck(metadata, asked => {
  const { access, context, next, request } = asked
  const requestsAllTopics = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  const { allowed, refused } = separated(namedTopics(request, context), topic => mayRequestMetadata(asked, topic))
  const errors = refused.map(({ name, topicId }) => ({
    errorCode: topicDeniedCode,
    // From version 12, a topic that was requested by id gets no name.
    name: topicId === zeroUuid || context.apiVersion < 12 ? (name ?? '') : null,
    topicId,
    partitions: [],
    isInternal: false,
    topicAuthorizedOperations: operationsNotRequested,
  }))
  // In version 0 an empty list means all topics, so the handler lists them all when every requested one was refused.
  const isVisible = ({ name }: DescribedTopic) =>
    requestsAllTopics ? name !== null && mayDescribeQuietly(access, name) : allowed.length > 0
  return changedAnswer(next(requestsAllTopics ? request : { ...request, topics: allowed }), response => ({
    ...withClusterOperations(access, response),
    topics: [...response.topics.filter(isVisible).map(topic => withOperations(access, topic)), ...errors],
  }))
})

/** A topic that the request would create needs the permission for that too. */
function mayRequestMetadata({ access, createsTopics, image, request }: Asked<typeof metadata>, topic: NamedTopic): boolean {
  const name = topicNameOf(image(), topic)
  if (name === undefined) return true
  if (!mayDescribe(access, name)) return false
  if (!createsTopics || !request.allowAutoTopicCreation || image().topicsByName.has(name)) return true
  return (
    mayQuietly(access, aclOperation.create, aclResource.cluster, clusterName) ||
    access.may(aclOperation.create, aclResource.topic, name)
  )
}

/** As in Kafka, only a user who may describe the cluster learns what it may do there. */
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
  // The handler refuses an invalid cursor without looking at any topic.
  if (names === undefined) return next(request)
  const requestsAllTopics = request.topics.length === 0
  const { allowed, refused } = separated(names, name => mayDescribe(access, name, requestsAllTopics))
  const errors = (requestsAllTopics ? [] : refused).map(name => ({
    errorCode: topicDeniedCode,
    name,
    topicId: zeroUuid,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: operationsNotRequested,
  }))
  if (allowed.length === 0) return { throttleTimeMs: 0, topics: errors, nextCursor: null }
  const cursor = request.cursor?.topicName === allowed[0] ? request.cursor : null
  return changedAnswer(next({ ...request, topics: allowed.map(name => ({ name })), cursor }), response => ({
    ...response,
    topics: [...response.topics.map(topic => withOperations(access, topic)), ...errors],
  }))
})

const createTopicsCheck = permissionCheck(createTopics, ({ access, next, request }) => {
  const mayCreateAnyTopic = mayQuietly(access, aclOperation.create, aclResource.cluster, clusterName)
  const { allowed, refused } = separated(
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
  const answer = allowed.length === 0 ? { throttleTimeMs: 0, topics: [] } : next({ ...request, topics: allowed })
  return changedAnswer<ResponseOf<typeof createTopics>>(answer, response => ({
    ...response,
    topics: [...response.topics.map(topic => (maySeeConfigs(access, topic.name) ? topic : withoutConfigs(topic))), ...errors],
  }))
})

const maySeeConfigs = (access: Access, name: string): boolean =>
  mayQuietly(access, aclOperation.describeConfigs, aclResource.topic, name)

const withoutConfigs = <T extends ResponseOf<typeof createTopics>['topics'][number]>(topic: T): T =>
  topic.errorCode === 0
    ? { ...topic, topicConfigErrorCode: topicDeniedCode, numPartitions: -1, replicationFactor: -1, configs: [] }
    : topic

const deleteTopicsCheck = permissionCheck(deleteTopics, ({ access, image, next, request }) => {
  if (mayQuietly(access, aclOperation.delete, aclResource.cluster, clusterName)) return next(request)
  const errors: ResponseOf<typeof deleteTopics>['responses'][number][] = []
  const isAllowed = (topic: NamedTopic): boolean => {
    const refusal = findDeletionError(access, image(), topic)
    if (refusal !== undefined) errors.push(refusal)
    return refusal === undefined
  }
  const topics = request.topics.filter(isAllowed)
  const topicNames = request.topicNames.filter(name => isAllowed({ name, topicId: zeroUuid }))
  if (topics.length + topicNames.length === 0) return { throttleTimeMs: 0, responses: errors }
  return changedAnswer(next({ ...request, topics, topicNames }), response => ({
    ...response,
    responses: [...response.responses, ...errors],
  }))
})

/**
 * Undefined for a topic that may be passed on. A missing topic is answered here, because the controller may already know one that
 * is being created, and would delete it.
 */
function findDeletionError(access: Access, image: MetadataImage, { name, topicId }: NamedTopic) {
  const refusal = (error: KafkaErrorName, shownName = name) => ({ name: shownName, topicId, ...refusalOf(error) })
  const mayDelete = (topicName: string) => access.may(aclOperation.delete, aclResource.topic, topicName)
  // The controller refuses a topic with both a name and an id, or with neither.
  if ((name === null) === (topicId === zeroUuid)) return undefined
  if (name === null) {
    const nameOfId = image.topicsById.get(topicId)?.name
    if (nameOfId === undefined) return refusal('UNKNOWN_TOPIC_ID')
    // SEC-14: a user who may not describe the topic does not learn its name.
    return mayDelete(nameOfId) ? undefined : refusal(topicRefused, mayDescribeQuietly(access, nameOfId) ? nameOfId : null)
  }
  const isMissing = !image.topicsByName.has(name) && mayDescribeQuietly(access, name)
  if (isMissing && !mayQuietly(access, aclOperation.delete, aclResource.topic, name)) return refusal('UNKNOWN_TOPIC_OR_PARTITION')
  return mayDelete(name) && mayDescribe(access, name) ? undefined : refusal(topicRefused)
}

const createPartitionsCheck = permissionCheck(createPartitions, ({ access, next, request }) => {
  const { allowed, refused } = separated(request.topics, ({ name }) => access.may(aclOperation.alter, aclResource.topic, name))
  if (refused.length === 0) return next(request)
  const errors = refused.map(({ name }) => ({ name, ...refusalOf(topicRefused) }))
  if (allowed.length === 0) return { throttleTimeMs: 0, results: errors }
  return changedAnswer(next({ ...request, topics: allowed }), response => ({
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
