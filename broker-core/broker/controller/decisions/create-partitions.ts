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

/** CreatePartitions (37), META-07. Each topic succeeds or fails on its own. */
export function decideCreatePartitions(state: ControllerState, request: Request): ControllerDecision<Response> {
  const records: MetadataRecord[] = []
  let partitionsLeft = partitionsPerRequestMax
  const names = request.topics.map(topic => topic.name)
  const results = request.topics
    .filter((topic, index) => names.indexOf(topic.name) === index)
    .map(requested => {
      const isRepeated = names.filter(name => name === requested.name).length > 1
      const grown = isRepeated ? refusal('INVALID_REQUEST', 'Duplicate topic name.') : growOne(state, requested, partitionsLeft)
      if (isRefusal(grown)) return { name: requested.name, ...refusalFields(grown) }
      partitionsLeft -= grown.length
      records.push(...grown)
      return { name: requested.name, errorCode: 0, errorMessage: null }
    })
  return { records: request.validateOnly ? [] : records, reply: { throttleTimeMs: 0, results } }
}

function growOne(state: ControllerState, requested: RequestedTopic, partitionsLeft: number): readonly MetadataRecord[] | Refusal {
  const topic = state.image.topicsByName.get(requested.name)
  if (topic === undefined) return refusal('UNKNOWN_TOPIC_OR_PARTITION')
  const present = topic.partitions.length
  if (requested.count < present) {
    return refusal(
      'INVALID_PARTITIONS',
      `The topic ${requested.name} currently has ${present} partition(s); ${requested.count} would not be an increase.`,
    )
  }
  if (requested.count === present) return refusal('INVALID_PARTITIONS', `Topic already has ${present} partition(s).`)
  const wanted = requested.count - present
  if (wanted > partitionsLeft) {
    return refusal('POLICY_VIOLATION', `Excessively large number of partitions per request: at most ${partitionsPerRequestMax}.`)
  }
  const factor = topic.partitions[0]?.replicas.length ?? state.defaults.defaultReplicationFactor
  const assignment =
    requested.assignments === null ? placed(state, wanted, factor) : given(state, requested.assignments, wanted, factor, present)
  if (isRefusal(assignment)) return assignment
  return assignment.map((replicas, index) => newPartitionRecord(state.image, topic.topicId, present + index, replicas))
}

function placed(state: ControllerState, partitions: number, replicationFactor: number): readonly (readonly number[])[] | Refusal {
  const result = placeReplicas(placeable(state.image), { partitions, replicationFactor, fraction: state.random.fraction })
  if (result.ok) return result.replicas
  return refusal(
    'INVALID_REPLICATION_FACTOR',
    `Unable to replicate the partition ${replicationFactor} time(s): ${result.message}`,
  )
}

function given(
  state: ControllerState,
  assignments: NonNullable<RequestedTopic['assignments']>,
  wanted: number,
  factor: number,
  firstPartition: number,
): readonly (readonly number[])[] | Refusal {
  if (assignments.length !== wanted) {
    const only = assignments.length < wanted ? 'only ' : ''
    return refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      `Attempted to add ${wanted} additional partition(s), but ${only}${assignments.length} assignment(s) were specified.`,
    )
  }
  for (const [index, { brokerIds }] of assignments.entries()) {
    const problem = manualAssignmentProblem(state.image, brokerIds, factor)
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
