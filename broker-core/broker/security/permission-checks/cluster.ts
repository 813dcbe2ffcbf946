// The ACL checks for the APIs that administer configs and the cluster. A check runs before the API's handler, which it calls as `next`.
// It passes on the request, or only its authorized part, and builds the error response for the rest itself.
import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { describeAcls } from '../../../kafka/protocol/messages/29-describe-acls.ts'
import { createAcls } from '../../../kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../../kafka/protocol/messages/31-delete-acls.ts'
import { describeConfigs } from '../../../kafka/protocol/messages/32-describe-configs.ts'
import { alterConfigs } from '../../../kafka/protocol/messages/33-alter-configs.ts'
import { alterReplicaLogDirs } from '../../../kafka/protocol/messages/34-alter-replica-log-dirs.ts'
import { describeLogDirs } from '../../../kafka/protocol/messages/35-describe-log-dirs.ts'
import { electLeaders } from '../../../kafka/protocol/messages/43-elect-leaders.ts'
import { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterPartitionReassignments } from '../../../kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { listPartitionReassignments } from '../../../kafka/protocol/messages/46-list-partition-reassignments.ts'
import { describeClientQuotas } from '../../../kafka/protocol/messages/48-describe-client-quotas.ts'
import { alterClientQuotas } from '../../../kafka/protocol/messages/49-alter-client-quotas.ts'
import { describeUserScramCredentials } from '../../../kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { alterUserScramCredentials } from '../../../kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { describeQuorum } from '../../../kafka/protocol/messages/55-describe-quorum.ts'
import { updateFeatures } from '../../../kafka/protocol/messages/57-update-features.ts'
import { describeCluster } from '../../../kafka/protocol/messages/60-describe-cluster.ts'
import { unregisterBroker } from '../../../kafka/protocol/messages/64-unregister-broker.ts'
import { listConfigResources } from '../../../kafka/protocol/messages/74-list-config-resources.ts'
import { addRaftVoter } from '../../../kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../../kafka/protocol/messages/81-remove-raft-voter.ts'
import { unregisterController } from '../../../kafka/protocol/messages/94-unregister-controller.ts'
import type { Access } from '../../server/access.ts'
import {
  type CheckedRequest,
  clusterAuthorizationFailed,
  groupAuthorizationFailed,
  onCluster,
  errorFields,
  errorResponse,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  mapResponse,
  topicAuthorizationFailed,
} from './permission-check.ts'
import { withClusterOperations } from './topics.ts'

/** The `errorCode` and `errorMessage` of CLUSTER_AUTHORIZATION_FAILED. */
const deniedFields = errorFields(clusterAuthorizationFailed)
const deniedErrorCode = errorCode(clusterAuthorizationFailed)

interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** Returns the error if the user may not perform `operation` on the configs. Those of anything but a topic or group need a cluster ACL. */
function findConfigAccessError(
  access: Access,
  operation: number,
  { resourceName, resourceType: type }: ConfigResource,
): KafkaErrorName | undefined {
  if (type === resourceTypes.topic)
    return access.may(operation, aclResource.topic, resourceName) ? undefined : topicAuthorizationFailed
  if (type === resourceTypes.group)
    return access.may(operation, aclResource.group, resourceName) ? undefined : groupAuthorizationFailed
  return access.may(operation, aclResource.cluster, clusterName) ? undefined : clusterAuthorizationFailed
}

/** Returns the resources that the user is authorized for, and an error result for each of the others. */
function splitConfigResources<R extends ConfigResource>(access: Access, operation: number, resources: readonly R[]) {
  const errors = new Map(resources.map(it => [it, findConfigAccessError(access, operation, it)]))
  const { allowed, refused } = splitByPermission(resources, it => errors.get(it) === undefined)
  const deniedResults = refused.map(it => ({
    ...errorFields(errors.get(it) ?? clusterAuthorizationFailed),
    resourceType: it.resourceType,
    resourceName: it.resourceName,
  }))
  return { allowed, answers: deniedResults }
}

const describeConfigsCheck = permissionCheck(describeConfigs, ({ access, next, request }) => {
  const { allowed, answers: deniedResults } = splitConfigResources(access, aclOperation.describeConfigs, request.resources)
  if (deniedResults.length === 0) return next(request)
  const deniedWithoutConfigs = deniedResults.map(result => ({ ...result, configs: [] }))
  return mapResponse(next({ ...request, resources: allowed }), response => ({
    ...response,
    results: [...response.results, ...deniedWithoutConfigs],
  }))
})

type AlterConfigsApi = typeof alterConfigs | typeof incrementalAlterConfigs

const createAlterConfigsCheck = <A extends AlterConfigsApi>(api: A): PermissionCheck =>
  permissionCheck(api as typeof alterConfigs, ({ access, next, request }: CheckedRequest<typeof alterConfigs>) => {
    const { allowed, answers: deniedResults } = splitConfigResources(access, aclOperation.alterConfigs, request.resources)
    if (deniedResults.length === 0) return next(request)
    if (allowed.length === 0) return { throttleTimeMs: 0, responses: deniedResults }
    return mapResponse(next({ ...request, resources: allowed }), response => ({
      ...response,
      responses: [...response.responses, ...deniedResults],
    }))
  })

/** Everybody may call DescribeCluster. Only the authorized operations in the response depend on the user. */
export const describeClusterCheck = permissionCheck(describeCluster, ({ access, next, request }) =>
  mapResponse(next(request), response => withClusterOperations(access, response)),
)

export const clusterChecks: readonly PermissionCheck[] = [
  describeConfigsCheck,
  createAlterConfigsCheck(alterConfigs),
  createAlterConfigsCheck(incrementalAlterConfigs),
  // Each of these APIs needs one operation on the cluster. The third argument builds the response to a denied request, if a top-level
  // error code is not enough.
  onCluster(describeAcls, 'describe'),
  onCluster(createAcls, 'alter', ({ creations }) => ({ throttleTimeMs: 0, results: creations.map(() => deniedFields) })),
  onCluster(deleteAcls, 'alter', ({ filters }) => ({
    throttleTimeMs: 0,
    filterResults: filters.map(() => ({ ...deniedFields, matchingAcls: [] })),
  })),
  onCluster(alterReplicaLogDirs, 'alter', ({ dirs }) => ({
    throttleTimeMs: 0,
    results: dirs.flatMap(({ topics }) =>
      topics.map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map(partitionIndex => ({ partitionIndex, errorCode: deniedErrorCode })),
      })),
    ),
  })),
  onCluster(describeLogDirs, 'describe'),
  onCluster(electLeaders, 'alter', ({ topicPartitions }) => ({
    throttleTimeMs: 0,
    errorCode: deniedErrorCode,
    replicaElectionResults: (topicPartitions ?? []).map(({ partitions, topic }) => ({
      topic,
      partitionResult: partitions.map(partitionId => ({ partitionId, ...deniedFields })),
    })),
  })),
  onCluster(alterPartitionReassignments, 'alter', ({ topics }) => ({
    ...errorResponse(alterPartitionReassignments, clusterAuthorizationFailed),
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...deniedFields })),
    })),
  })),
  onCluster(listPartitionReassignments, 'describe'),
  onCluster(describeClientQuotas, 'describeConfigs', () => ({ throttleTimeMs: 0, ...deniedFields, entries: null })),
  onCluster(alterClientQuotas, 'alterConfigs', ({ entries }) => ({
    throttleTimeMs: 0,
    entries: entries.map(({ entity }) => ({ ...deniedFields, entity })),
  })),
  onCluster(describeUserScramCredentials, 'describe', ({ users }) => ({
    throttleTimeMs: 0,
    ...deniedFields,
    // As in Kafka, the results do not repeat the names of the users.
    results: (users ?? []).map(() => ({ user: '', ...deniedFields, credentialInfos: [] })),
  })),
  onCluster(alterUserScramCredentials, 'alter', ({ deletions, upsertions }) => ({
    throttleTimeMs: 0,
    results: [...new Set([...deletions, ...upsertions].map(({ name }) => name))].map(user => ({ user, ...deniedFields })),
  })),
  onCluster(describeQuorum, 'describe'),
  onCluster(updateFeatures, 'alter'),
  onCluster(unregisterBroker, 'alter'),
  onCluster(listConfigResources, 'describeConfigs'),
  onCluster(addRaftVoter, 'alter'),
  onCluster(removeRaftVoter, 'alter'),
  onCluster(unregisterController, 'alter'),
]
