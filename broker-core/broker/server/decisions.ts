// Lists the APIs that the active controller handles. For each, a `decide…` function turns the request and the current metadata into a
// decision: the records to append to the metadata log, and the response to send once they are committed.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { createTopics } from '../../kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../kafka/protocol/messages/20-delete-topics.ts'
import { alterConfigs } from '../../kafka/protocol/messages/33-alter-configs.ts'
import { createPartitions } from '../../kafka/protocol/messages/37-create-partitions.ts'
import { electLeaders } from '../../kafka/protocol/messages/43-elect-leaders.ts'
import { incrementalAlterConfigs } from '../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterPartitionReassignments } from '../../kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { listPartitionReassignments } from '../../kafka/protocol/messages/46-list-partition-reassignments.ts'
import { alterClientQuotas } from '../../kafka/protocol/messages/49-alter-client-quotas.ts'
import { alterPartition } from '../../kafka/protocol/messages/56-alter-partition.ts'
import { updateFeatures } from '../../kafka/protocol/messages/57-update-features.ts'
import { brokerRegistration } from '../../kafka/protocol/messages/62-broker-registration.ts'
import { unregisterBroker } from '../../kafka/protocol/messages/64-unregister-broker.ts'
import { allocateProducerIds } from '../../kafka/protocol/messages/67-allocate-producer-ids.ts'
import { controllerRegistration } from '../../kafka/protocol/messages/70-controller-registration.ts'
import { assignReplicasToDirs } from '../../kafka/protocol/messages/73-assign-replicas-to-dirs.ts'
import { unregisterController } from '../../kafka/protocol/messages/94-unregister-controller.ts'
import { decideAlterConfigs, decideIncrementalAlterConfigs } from '../controller/decisions/alter-configs.ts'
import { decideAlterPartition } from '../controller/decisions/alter-partition.ts'
import { decideAssignDirectories } from '../controller/decisions/assign-directories.ts'
import { decideClientQuotas } from '../controller/decisions/client-quotas.ts'
import { decideCreatePartitions } from '../controller/decisions/create-partitions.ts'
import { decideCreateTopics } from '../controller/decisions/create-topics.ts'
import { decideDeleteTopics } from '../controller/decisions/delete-topics.ts'
import { decideElectLeaders } from '../controller/decisions/elect-leaders.ts'
import { decideAllocateProducerIds } from '../controller/decisions/producer-ids.ts'
import { decideListReassignments, decideReassignments } from '../controller/decisions/reassign.ts'
import { decideBrokerRegistration } from '../controller/decisions/register-broker.ts'
import { decideControllerRegistration, decideUnregisterController } from '../controller/decisions/register-controller.ts'
import { decideUnregisterBroker } from '../controller/decisions/unregister-broker.ts'
import type { Controller, ControllerState, ControllerDecision } from '../controller/controller.ts'
import { decideUpdateFeatures } from '../controller/decisions/features.ts'
import type { Handler } from './handler.ts'
import { createControllerHandler, notController } from './handlers/decided.ts'

interface DecidedApi {
  readonly api: Api
  handler(controller: Controller): Handler
}

const defineDecidedApi = <A extends Api>(
  api: A,
  decide: (state: ControllerState, request: RequestOf<A>) => ControllerDecision<ResponseOf<A>>,
  /** The response of a node that is not the active controller. */
  respondNotController: (request: RequestOf<A>) => ResponseOf<A>,
): DecidedApi => ({ api, handler: controller => createControllerHandler(api, controller, decide, respondNotController) })

// `notController` has the `errorCode` and `errorMessage` of NOT_CONTROLLER. Some responses have only the code.
const { errorCode } = notController

/**
 * The APIs whose whole response is one decision. Brokers forward those that clients may send to the controller. In each entry, the last
 * argument builds the NOT_CONTROLLER response.
 */
export const decisions: readonly DecidedApi[] = [
  // CreateTopics (19): META-05.
  defineDecidedApi(createTopics, decideCreateTopics, request => ({
    throttleTimeMs: 0,
    topics: request.topics.map(({ name }) => ({
      name,
      topicId: zeroUuid,
      ...notController,
      topicConfigErrorCode: 0,
      numPartitions: -1,
      replicationFactor: -1,
      configs: [],
    })),
  })),
  // DeleteTopics (20): META-06.
  defineDecidedApi(deleteTopics, decideDeleteTopics, request => ({
    throttleTimeMs: 0,
    responses: [
      ...request.topics.map(topic => ({ ...topic, ...notController })),
      ...request.topicNames.map(name => ({ name, topicId: zeroUuid, ...notController })),
    ],
  })),
  // AlterConfigs (33): META-09.
  defineDecidedApi(alterConfigs, decideAlterConfigs, request => ({
    throttleTimeMs: 0,
    responses: request.resources.map(({ resourceType, resourceName }) => ({ ...notController, resourceType, resourceName })),
  })),
  // CreatePartitions (37): META-07.
  defineDecidedApi(createPartitions, decideCreatePartitions, request => ({
    throttleTimeMs: 0,
    results: request.topics.map(({ name }) => ({ name, ...notController })),
  })),
  // ElectLeaders (43): LEAD-02, LEAD-03.
  defineDecidedApi(electLeaders, decideElectLeaders, request => ({
    throttleTimeMs: 0,
    errorCode,
    // Version 0 has no top-level error, only errors of partitions.
    replicaElectionResults: (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map(partitionId => ({ partitionId, ...notController })),
    })),
  })),
  // IncrementalAlterConfigs (44): META-09.
  defineDecidedApi(incrementalAlterConfigs, decideIncrementalAlterConfigs, request => ({
    throttleTimeMs: 0,
    responses: request.resources.map(({ resourceType, resourceName }) => ({ ...notController, resourceType, resourceName })),
  })),
  // AlterPartitionReassignments (45): LEAD-09 to LEAD-11.
  defineDecidedApi(alterPartitionReassignments, decideReassignments, request => ({
    throttleTimeMs: 0,
    allowReplicationFactorChange: request.allowReplicationFactorChange,
    ...notController,
    responses: [],
  })),
  // ListPartitionReassignments (46): LEAD-11.
  defineDecidedApi(listPartitionReassignments, decideListReassignments, () => ({
    throttleTimeMs: 0,
    ...notController,
    topics: [],
  })),
  // AlterClientQuotas (49): QUO-07.
  defineDecidedApi(alterClientQuotas, decideClientQuotas, request => ({
    throttleTimeMs: 0,
    entries: request.entries.map(({ entity }) => ({ ...notController, entity })),
  })),
  // AlterPartition (56): REPL-05.
  defineDecidedApi(alterPartition, decideAlterPartition, () => ({ throttleTimeMs: 0, errorCode, topics: [] })),
  // UpdateFeatures (57): META-11.
  defineDecidedApi(updateFeatures, decideUpdateFeatures, () => ({ throttleTimeMs: 0, ...notController, results: [] })),
  // BrokerRegistration (62).
  defineDecidedApi(brokerRegistration, decideBrokerRegistration, () => ({
    throttleTimeMs: 0,
    errorCode,
    brokerEpoch: -1,
  })),
  // UnregisterBroker (64).
  defineDecidedApi(unregisterBroker, decideUnregisterBroker, () => ({ throttleTimeMs: 0, ...notController })),
  // AllocateProducerIds (67): IDEM-01.
  defineDecidedApi(allocateProducerIds, decideAllocateProducerIds, () => ({
    throttleTimeMs: 0,
    errorCode,
    producerIdStart: 0,
    producerIdLen: 0,
  })),
  // ControllerRegistration (70): KIP-919.
  defineDecidedApi(controllerRegistration, decideControllerRegistration, () => ({
    throttleTimeMs: 0,
    ...notController,
  })),
  // AssignReplicasToDirs (73): KIP-858.
  defineDecidedApi(assignReplicasToDirs, decideAssignDirectories, () => ({
    throttleTimeMs: 0,
    errorCode,
    directories: [],
  })),
  // UnregisterController (94).
  defineDecidedApi(unregisterController, decideUnregisterController, () => ({ throttleTimeMs: 0, ...notController })),
]
