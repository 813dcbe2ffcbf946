// Checks the ACLs for DeleteTopics. The topics that the user may delete are passed to `next`, the API's handler, and each of the others
// gets an error. The check uses `image`, this node's copy of the cluster metadata, which can be older than the controller's.

import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { deleteTopics } from '../../../kafka/protocol/messages/20-delete-topics.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Access } from '../../server/access.ts'
import { errorFields, mapResponse, type PermissionCheck, permissionCheck, topicAuthorizationFailed } from './permission-check.ts'

/** The name is null if the topic is identified by its id, and the id is `zeroUuid` if it is identified by its name. */
type TopicToDelete = { readonly name: string | null; readonly topicId: string }

/** `access.may` records each denial, unless it is given this flag. The flag is for checks whose failure does not deny the request. */
const isQuiet = true

export const deleteTopicsCheck: PermissionCheck = permissionCheck(deleteTopics, ({ access, image, next, request }) => {
  const mayDeleteAnyTopic = access.may(aclOperation.delete, aclResource.cluster, clusterName, isQuiet)
  if (mayDeleteAnyTopic) return next(request)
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

/** Returns undefined if the topic may be passed on to the controller. */
function findDeletionError(access: Access, image: MetadataImage, { name, topicId }: TopicToDelete): DeletionError | undefined {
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
  const mayLearnName = access.may(aclOperation.describe, aclResource.topic, name, isQuiet)
  return { name: mayLearnName ? name : null, topicId, ...errorFields(topicAuthorizationFailed) }
}

function checkDeletionByName(access: Access, image: MetadataImage, name: string): DeletionError | undefined {
  const toError = (error: KafkaErrorName) => ({ name, topicId: zeroUuid, ...errorFields(error) })
  // If the topic does not exist, a user with DESCRIBE learns that, even without DELETE. Such a request must not be passed on: the
  // controller may already know the topic, and would delete it.
  const isMissing = !image.topicsByName.has(name)
  if (isMissing && mayOnlyDescribe(access, name)) return toError('UNKNOWN_TOPIC_OR_PARTITION')
  const isAllowed =
    access.may(aclOperation.delete, aclResource.topic, name) && access.may(aclOperation.describe, aclResource.topic, name)
  return isAllowed ? undefined : toError(topicAuthorizationFailed)
}

/** Whether the user may describe the topic but not delete it. Nothing is recorded. */
const mayOnlyDescribe = (access: Access, name: string): boolean =>
  access.may(aclOperation.describe, aclResource.topic, name, isQuiet) &&
  !access.may(aclOperation.delete, aclResource.topic, name, isQuiet)
