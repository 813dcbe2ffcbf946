import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { createPartitions } from '../../../kafka/protocol/messages/37-create-partitions.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { placeReplicas } from '../placement.ts'
import { manualAssignmentProblem, newPartitionRecord, partitionsPerRequestMax, placeable } from './create-topics.ts'
import { isActiveBroker, isRefusal, type Refusal, refusal, refusalFields } from './decision.ts'

type Request = RequestOf<typeof createPartitions>
type Response = ResponseOf<typeof createPartitions>
type RequestedTopic = Request['topics'][number]

/**
 * Handles CreatePartitions in the controller (META-07). Returns the response, and the records to append to the metadata log. Each topic
 * succeeds or fails on its own. A `Refusal` is a Kafka error code with its message.
 */
export function decideCreatePartitions(state: ControllerState, request: Request): ControllerDecision<Response> {
  const records: MetadataRecord[] = []
  let partitionsLeft = partitionsPerRequestMax
  const names = request.topics.map(topic => topic.name)
  const results = request.topics
    // A topic that is listed several times gets one result.
    .filter((topic, index) => names.indexOf(topic.name) === index)
    .map(requested => {
      const isRepeated = names.filter(name => name === requested.name).length > 1
      const newRecords = isRepeated
        ? refusal('INVALID_REQUEST', 'Duplicate topic name.')
        : addPartitions(state, requested, partitionsLeft)
      if (isRefusal(newRecords)) return { name: requested.name, ...refusalFields(newRecords) }
      partitionsLeft -= newRecords.length
      records.push(...newRecords)
      return { name: requested.name, errorCode: 0, errorMessage: null }
    })
  return { records: request.validateOnly ? [] : records, reply: { throttleTimeMs: 0, results } }
}

/** Returns a metadata record for each new partition of the topic. `partitionsLeft` is how many this request may still create. */
function addPartitions(
  state: ControllerState,
  requested: RequestedTopic,
  partitionsLeft: number,
): readonly MetadataRecord[] | Refusal {
  const topic = state.image.topicsByName.get(requested.name)
  if (topic === undefined) return refusal('UNKNOWN_TOPIC_OR_PARTITION')
  const currentCount = topic.partitions.length
  if (requested.count < currentCount) {
    return refusal(
      'INVALID_PARTITIONS',
      `The topic ${requested.name} currently has ${currentCount} partition(s); ${requested.count} would not be an increase.`,
    )
  }
  if (requested.count === currentCount) return refusal('INVALID_PARTITIONS', `Topic already has ${currentCount} partition(s).`)
  const addedCount = requested.count - currentCount
  if (addedCount > partitionsLeft) {
    return refusal('POLICY_VIOLATION', `Excessively large number of partitions per request: at most ${partitionsPerRequestMax}.`)
  }
  const replicationFactor = topic.partitions[0]?.replicas.length ?? state.defaults.defaultReplicationFactor
  const assignment =
    requested.assignments === null
      ? assignAutomatically(state, addedCount, replicationFactor)
      : checkManualAssignment(state, requested.assignments, addedCount, replicationFactor, currentCount)
  if (isRefusal(assignment)) return assignment
  return assignment.map((replicas, index) => newPartitionRecord(state.image, topic.topicId, currentCount + index, replicas))
}

function assignAutomatically(
  state: ControllerState,
  partitions: number,
  replicationFactor: number,
): readonly (readonly number[])[] | Refusal {
  const result = placeReplicas(placeable(state.image), { partitions, replicationFactor, fraction: state.random.fraction })
  if (result.ok) return result.replicas
  return refusal(
    'INVALID_REPLICATION_FACTOR',
    `Unable to replicate the partition ${replicationFactor} time(s): ${result.message}`,
  )
}

/** Returns the replicas that the request lists for each new partition, if they are valid. */
function checkManualAssignment(
  state: ControllerState,
  assignments: NonNullable<RequestedTopic['assignments']>,
  addedCount: number,
  replicationFactor: number,
  firstPartition: number,
): readonly (readonly number[])[] | Refusal {
  if (assignments.length !== addedCount) {
    const only = assignments.length < addedCount ? 'only ' : ''
    return refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      `Attempted to add ${addedCount} additional partition(s), but ${only}${assignments.length} assignment(s) were specified.`,
    )
  }
  for (const [index, { brokerIds }] of assignments.entries()) {
    const problem = manualAssignmentProblem(state.image, brokerIds, replicationFactor)
    if (problem !== undefined) return refusal('INVALID_REPLICA_ASSIGNMENT', problem)
    if (!brokerIds.some(brokerId => isActiveBroker(state.image.brokers.get(brokerId)))) {
      return refusal(
        'INVALID_REPLICA_ASSIGNMENT',
        `All brokers specified in the manual partition assignment for partition ${firstPartition + index} are fenced or in controlled shutdown.`,
      )
    }
  }
  return assignments.map(assignment => assignment.brokerIds)
}
