// The ACL checks of the controller listener. A check wraps the handler of one API: it either passes the request on with `next`, or
// responds with an authorization error. `onCluster` creates a check that requires one operation on the cluster resource.
import { aclOperation } from '../../../kafka/model/acls.ts'
import { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { vote } from '../../../kafka/protocol/messages/52-vote.ts'
import { beginQuorumEpoch } from '../../../kafka/protocol/messages/53-begin-quorum-epoch.ts'
import { endQuorumEpoch } from '../../../kafka/protocol/messages/54-end-quorum-epoch.ts'
import { alterPartition } from '../../../kafka/protocol/messages/56-alter-partition.ts'
import { envelope } from '../../../kafka/protocol/messages/58-envelope.ts'
import { fetchSnapshot } from '../../../kafka/protocol/messages/59-fetch-snapshot.ts'
import { describeCluster } from '../../../kafka/protocol/messages/60-describe-cluster.ts'
import { brokerRegistration } from '../../../kafka/protocol/messages/62-broker-registration.ts'
import { brokerHeartbeat } from '../../../kafka/protocol/messages/63-broker-heartbeat.ts'
import { allocateProducerIds } from '../../../kafka/protocol/messages/67-allocate-producer-ids.ts'
import { controllerRegistration } from '../../../kafka/protocol/messages/70-controller-registration.ts'
import { assignReplicasToDirs } from '../../../kafka/protocol/messages/73-assign-replicas-to-dirs.ts'
import { updateRaftVoter } from '../../../kafka/protocol/messages/82-update-raft-voter.ts'
import {
  mapResponse,
  clusterAuthorizationFailed,
  mayOnCluster,
  onCluster,
  type PermissionCheck,
  permissionCheck,
  errorResponse,
} from './permission-check.ts'
import { withClusterOperations } from './topics.ts'

/**
 * Only administrators, who may Alter the cluster, can learn where the controllers are (KIP-919). `withClusterOperations` adds the user's
 * authorized operations to the response.
 */
const describeControllersCheck = permissionCheck(describeCluster, ({ access, next, request }) =>
  mayOnCluster(access, aclOperation.alter)
    ? mapResponse(next(request), response => withClusterOperations(access, response))
    : errorResponse(describeCluster, clusterAuthorizationFailed),
)

/** The APIs that only the controller listener serves, or that it checks differently. Most of them are called by other nodes. */
export const controllerChecks: readonly PermissionCheck[] = [
  describeControllersCheck,
  onCluster(fetch, 'clusterAction'),
  onCluster(vote, 'clusterAction'),
  onCluster(beginQuorumEpoch, 'clusterAction'),
  onCluster(endQuorumEpoch, 'clusterAction'),
  onCluster(alterPartition, 'clusterAction'),
  onCluster(envelope, 'clusterAction'),
  onCluster(fetchSnapshot, 'clusterAction'),
  onCluster(brokerRegistration, 'clusterAction'),
  onCluster(brokerHeartbeat, 'clusterAction'),
  onCluster(allocateProducerIds, 'clusterAction'),
  onCluster(controllerRegistration, 'clusterAction'),
  onCluster(assignReplicasToDirs, 'clusterAction'),
  onCluster(updateRaftVoter, 'clusterAction'),
]
