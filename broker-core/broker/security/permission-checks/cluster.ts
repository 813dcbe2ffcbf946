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

const refusal = errorFields(clusterAuthorizationFailed)
const refusedCluster = errorCode(clusterAuthorizationFailed)

interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** Settings belong to a topic, a group, or else to the cluster. Returns the error for a user who may not do this with them. */
function configError(
  access: Access,
  wanted: number,
  { resourceName, resourceType: type }: ConfigResource,
): KafkaErrorName | undefined {
  if (type === resourceTypes.topic)
    return access.may(wanted, aclResource.topic, resourceName) ? undefined : topicAuthorizationFailed
  if (type === resourceTypes.group)
    return access.may(wanted, aclResource.group, resourceName) ? undefined : groupAuthorizationFailed
  return access.may(wanted, aclResource.cluster, clusterName) ? undefined : clusterAuthorizationFailed
}

/** Separates resources, and gives each refused one its error. */
function separatedConfigs<R extends ConfigResource>(access: Access, wanted: number, resources: readonly R[]) {
  const errors = new Map(resources.map(it => [it, configError(access, wanted, it)]))
  const { allowed, refused } = splitByPermission(resources, it => errors.get(it) === undefined)
  const answers = refused.map(it => ({
    ...errorFields(errors.get(it) ?? clusterAuthorizationFailed),
    resourceType: it.resourceType,
    resourceName: it.resourceName,
  }))
  return { allowed, answers }
}

const describeConfigsCheck = permissionCheck(describeConfigs, ({ access, next, request }) => {
  const { allowed, answers } = separatedConfigs(access, aclOperation.describeConfigs, request.resources)
  if (answers.length === 0) return next(request)
  const refused = answers.map(answer => ({ ...answer, configs: [] }))
  return mapResponse(next({ ...request, resources: allowed }), response => ({
    ...response,
    results: [...response.results, ...refused],
  }))
})

type Altering = typeof alterConfigs | typeof incrementalAlterConfigs

const alteringCheck = <A extends Altering>(api: A): PermissionCheck =>
  permissionCheck(api as typeof alterConfigs, ({ access, next, request }: CheckedRequest<typeof alterConfigs>) => {
    const { allowed, answers } = separatedConfigs(access, aclOperation.alterConfigs, request.resources)
    if (answers.length === 0) return next(request)
    if (allowed.length === 0) return { throttleTimeMs: 0, responses: answers }
    return mapResponse(next({ ...request, resources: allowed }), response => ({
      ...response,
      responses: [...response.responses, ...answers],
    }))
  })

/** Everybody may learn where the brokers are. */
export const describeClusterCheck = permissionCheck(describeCluster, ({ access, next, request }) =>
  mapResponse(next(request), response => withClusterOperations(access, response)),
)

export const clusterChecks: readonly PermissionCheck[] = [
  describeConfigsCheck,
  alteringCheck(alterConfigs),
  alteringCheck(incrementalAlterConfigs),
  onCluster(describeAcls, 'describe'),
  onCluster(createAcls, 'alter', ({ creations }) => ({ throttleTimeMs: 0, results: creations.map(() => refusal) })),
  onCluster(deleteAcls, 'alter', ({ filters }) => ({
    throttleTimeMs: 0,
    filterResults: filters.map(() => ({ ...refusal, matchingAcls: [] })),
  })),
  onCluster(alterReplicaLogDirs, 'alter', ({ dirs }) => ({
    throttleTimeMs: 0,
    results: dirs.flatMap(({ topics }) =>
      topics.map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map(partitionIndex => ({ partitionIndex, errorCode: refusedCluster })),
      })),
    ),
  })),
  onCluster(describeLogDirs, 'describe'),
  onCluster(electLeaders, 'alter', ({ topicPartitions }) => ({
    throttleTimeMs: 0,
    errorCode: refusedCluster,
    replicaElectionResults: (topicPartitions ?? []).map(({ partitions, topic }) => ({
      topic,
      partitionResult: partitions.map(partitionId => ({ partitionId, ...refusal })),
    })),
  })),
  onCluster(alterPartitionReassignments, 'alter', ({ topics }) => ({
    ...errorResponse(alterPartitionReassignments, clusterAuthorizationFailed),
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...refusal })),
    })),
  })),
  onCluster(listPartitionReassignments, 'describe'),
  onCluster(describeClientQuotas, 'describeConfigs', () => ({ throttleTimeMs: 0, ...refusal, entries: null })),
  onCluster(alterClientQuotas, 'alterConfigs', ({ entries }) => ({
    throttleTimeMs: 0,
    entries: entries.map(({ entity }) => ({ ...refusal, entity })),
  })),
  onCluster(describeUserScramCredentials, 'describe', ({ users }) => ({
    throttleTimeMs: 0,
    ...refusal,
    // As in Kafka, the results do not repeat the names of the users.
    results: (users ?? []).map(() => ({ user: '', ...refusal, credentialInfos: [] })),
  })),
  onCluster(alterUserScramCredentials, 'alter', ({ deletions, upsertions }) => ({
    throttleTimeMs: 0,
    results: [...new Set([...deletions, ...upsertions].map(({ name }) => name))].map(user => ({ user, ...refusal })),
  })),
  onCluster(describeQuorum, 'describe'),
  onCluster(updateFeatures, 'alter'),
  onCluster(unregisterBroker, 'alter'),
  onCluster(listConfigResources, 'describeConfigs'),
  onCluster(addRaftVoter, 'alter'),
  onCluster(removeRaftVoter, 'alter'),
  onCluster(unregisterController, 'alter'),
]
