import { uuidFromRandom, zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { internalTopics } from '../../../kafka/model/internal-topics.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { topicConfigProblem, topicConfigsProblem } from '../../../kafka/model/topic-config-checks.ts'
import { listTopicConfigs, topicConfig } from '../../../kafka/model/topic-configs.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { createTopics } from '../../../kafka/protocol/messages/19-create-topics.ts'
import type { ControllerDecision, ControllerState } from '../controller.ts'
import type { BrokerRegistration, MetadataImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { placeReplicas } from '../placement.ts'
import { topicNameProblem } from '../../../kafka/model/topic-name.ts'
import { findCaseTwins, foldedTopicName } from '../topic-names.ts'
import { clusterWideConfig } from '../topic-settings.ts'
import { isActiveBroker, isRefusal, refusal, refusalFields, type Refusal } from './decision.ts'

type Request = RequestOf<typeof createTopics>
type Response = ResponseOf<typeof createTopics>
type RequestedTopic = Request['topics'][number]
type TopicResult = Response['topics'][number]

/** The records must fit into one batch; larger creations need several requests. */
export const partitionsPerRequestMax = 10_000

/**
 * Validates a CreateTopics request (META-05), and returns the metadata records to append and the response. Each topic succeeds or fails on
 * its own. A `Refusal` is the error code and message for one topic.
 */
export function decideCreateTopics(state: ControllerState, request: Request): ControllerDecision<Response> {
  const records: MetadataRecord[] = []
  const names = new TopicNameChecker(state, request.topics)
  // Each accepted topic subtracts its partitions from this.
  const budget = { partitionsLeft: partitionsPerRequestMax }
  // A name that occurs several times gets only one result, which is an error.
  const results = request.topics
    .filter((topic, index) => request.topics.findIndex(other => other.name === topic.name) === index)
    .map(requested => {
      const outcome = createTopic(state, requested, names, budget)
      if (isRefusal(outcome)) return buildErrorResult(requested.name, outcome)
      names.take(requested.name)
      records.push(...outcome.records)
      return outcome.reply
    })
  return { records: request.validateOnly ? [] : records, reply: { throttleTimeMs: 0, topics: results } }
}

const metadataTopic = '__cluster_metadata'

/** Rejects the topic names that are invalid, exist, collide with others, or occur twice in this request. */
class TopicNameChecker {
  private readonly image: MetadataImage
  private readonly ignoresCase: boolean
  private readonly repeated: ReadonlySet<string>
  /** The existing names, keyed by their spelling with `_` instead of `.`. Built on first use. */
  private folded: Map<string, string> | undefined
  /** The names that were accepted earlier in this request. */
  private readonly taken = new Set<string>()
  /** By lower-case name. Internal topics are listed before they exist, so that a name that differs only in case cannot block them. */
  private readonly reserved = new Map([metadataTopic, ...internalTopics].map(name => [name, name]))

  constructor({ image, defaults }: ControllerState, topics: readonly RequestedTopic[]) {
    this.image = image
    this.ignoresCase = defaults.ignoresCase
    const seen = new Set<string>()
    const repeated = new Set<string>()
    for (const { name } of topics) {
      if (seen.has(name)) repeated.add(name)
      seen.add(name)
    }
    this.repeated = repeated
  }

  problem(name: string): Refusal | undefined {
    if (this.repeated.has(name)) return refusal('INVALID_REQUEST', 'Duplicate topic name.')
    if (name === metadataTopic) return refusal('INVALID_REQUEST', `Creation of internal topic ${name} is prohibited.`)
    if (this.image.topicsByName.has(name)) return refusal('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
    const problem = topicNameProblem(name) ?? this.caseProblem(name)
    if (problem !== undefined) return refusal('INVALID_TOPIC_EXCEPTION', problem)
    const other = /[._]/.test(name) ? this.colliding(name) : undefined
    return other === undefined
      ? undefined
      : refusal('INVALID_TOPIC_EXCEPTION', `Topic '${name}' collides with existing topic: ${other}`)
  }

  take(name: string): void {
    this.taken.add(name)
    this.reserved.set(name.toLowerCase(), name)
  }

  /** META-13: on a case-insensitive file system, topics whose names differ only in case would share their partition directories. */
  private caseProblem(name: string): string | undefined {
    if (!this.ignoresCase) return undefined
    const twin = findCaseTwins(this.image, name)[0]?.name ?? this.reserved.get(name.toLowerCase())
    if (twin === undefined || twin === name) return undefined
    return `Topic '${name}' collides with topic '${twin}': the names differ only in case, which the cluster's file system ignores. Choose another name.`
  }

  /** Finds a topic whose name differs only in `.` and `_`. Kafka rejects that, because both would have the same metric names. */
  private colliding(name: string): string | undefined {
    this.folded ??= new Map([...this.image.topicsByName.keys()].map(existing => [foldedTopicName(existing), existing]))
    const folded = foldedTopicName(name)
    return this.folded.get(folded) ?? [...this.taken].find(other => foldedTopicName(other) === folded)
  }
}

interface Created {
  readonly records: readonly MetadataRecord[]
  readonly reply: TopicResult
}

function createTopic(
  state: ControllerState,
  requested: RequestedTopic,
  names: TopicNameChecker,
  budget: { partitionsLeft: number },
): Created | Refusal {
  const nameProblem = names.problem(requested.name)
  if (nameProblem !== undefined) return nameProblem
  const configs = validateConfigs(requested)
  if (isRefusal(configs)) return configs
  const assignment =
    requested.assignments.length > 0 ? validateManualAssignment(state, requested) : assignAutomatically(state, requested, budget)
  if (isRefusal(assignment)) return assignment
  if (assignment.length > budget.partitionsLeft) {
    return refusal('POLICY_VIOLATION', `Excessively large number of partitions per request: at most ${partitionsPerRequestMax}.`)
  }
  budget.partitionsLeft -= assignment.length
  const topicId = uuidFromRandom(state.random.bytes(16))
  const records: MetadataRecord[] = [{ type: 'TopicRecord', name: requested.name, topicId }]
  for (const [name, value] of configs) {
    records.push({ type: 'ConfigRecord', resourceType: resourceTypes.topic, resourceName: requested.name, name, value })
  }
  assignment.forEach((replicas, index) => records.push(newPartitionRecord(state.image, topicId, index, replicas)))
  return { records, reply: buildSuccessResult(state, requested.name, topicId, assignment, configs) }
}

/** A new partition without records: all live replicas are in sync, and the first of them leads. */
export function newPartitionRecord(
  image: MetadataImage,
  topicId: string,
  partitionId: number,
  replicas: readonly number[],
): MetadataRecord {
  const isr = replicas.filter(replica => isActiveBroker(image.brokers.get(replica)))
  return {
    type: 'PartitionRecord',
    partitionId,
    topicId,
    replicas,
    isr,
    removingReplicas: [],
    addingReplicas: [],
    leader: isr[0] ?? -1,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: replicas.map(replica => directoryFor(image.brokers.get(replica))),
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }
}

/** Returns the id of the broker's only log directory. A broker with several gets the zero id, and later reports its choice (KIP-858). */
export function directoryFor(broker: BrokerRegistration | undefined): string {
  const [only, ...others] = broker?.logDirectoryIds ?? []
  return only !== undefined && others.length === 0 ? only : zeroUuid
}

function validateConfigs(requested: RequestedTopic): ReadonlyMap<string, string> | Refusal {
  const configs = new Map<string, string>()
  for (const { name, value } of requested.configs) {
    if (value === null) return refusal('INVALID_CONFIG', `Null value not supported for topic configs: ${name}`)
    configs.set(name, value)
  }
  for (const [name, value] of configs) {
    const problem = topicConfig(name) === undefined ? `Unknown topic config name: ${name}` : topicConfigProblem(name, value)
    if (problem !== undefined) return refusal('INVALID_CONFIG', problem)
  }
  const problem = topicConfigsProblem(Object.fromEntries(configs))
  return problem === undefined ? configs : refusal('INVALID_CONFIG', problem)
}

function validateManualAssignment(state: ControllerState, requested: RequestedTopic): readonly (readonly number[])[] | Refusal {
  if (requested.replicationFactor !== -1) {
    return refusal('INVALID_REQUEST', 'A manual partition assignment was specified, but replication factor was not set to -1.')
  }
  if (requested.numPartitions !== -1) {
    return refusal('INVALID_REQUEST', 'A manual partition assignment was specified, but numPartitions was not set to -1.')
  }
  const byIndex = new Map<number, readonly number[]>()
  let factor: number | undefined
  for (const { partitionIndex, brokerIds } of requested.assignments) {
    if (byIndex.has(partitionIndex)) {
      return refusal('INVALID_REPLICA_ASSIGNMENT', `Found multiple manual partition assignments for partition ${partitionIndex}`)
    }
    const problem = manualAssignmentProblem(state.image, brokerIds, factor)
    if (problem !== undefined) return refusal('INVALID_REPLICA_ASSIGNMENT', problem)
    factor = brokerIds.length
    if (!brokerIds.some(brokerId => isActiveBroker(state.image.brokers.get(brokerId)))) {
      return refusal(
        'INVALID_REPLICA_ASSIGNMENT',
        `All brokers specified in the manual partition assignment for partition ${partitionIndex} are fenced or in controlled shutdown.`,
      )
    }
    byIndex.set(partitionIndex, brokerIds)
  }
  const assignment = [...byIndex.keys()].sort((a, b) => a - b).map(index => byIndex.get(index) ?? [])
  if (!assignment.every((_, index) => byIndex.has(index))) {
    return refusal('INVALID_REPLICA_ASSIGNMENT', 'partitions should be a consecutive 0-based integer sequence')
  }
  return assignment
}

function assignAutomatically(
  state: ControllerState,
  requested: RequestedTopic,
  budget: { partitionsLeft: number },
): readonly (readonly number[])[] | Refusal {
  if (requested.replicationFactor < -1 || requested.replicationFactor === 0) {
    return refusal('INVALID_REPLICATION_FACTOR', 'Replication factor must be larger than 0, or -1 to use the default value.')
  }
  if (requested.numPartitions < -1 || requested.numPartitions === 0) {
    return refusal('INVALID_PARTITIONS', 'Number of partitions was set to an invalid non-positive value.')
  }
  const partitions = requested.numPartitions === -1 ? state.defaults.numPartitions : requested.numPartitions
  const replicationFactor =
    requested.replicationFactor === -1 ? state.defaults.defaultReplicationFactor : requested.replicationFactor
  if (partitions > budget.partitionsLeft) {
    return refusal('POLICY_VIOLATION', `Excessively large number of partitions per request: at most ${partitionsPerRequestMax}.`)
  }
  const placed = placeReplicas(placeable(state.image), { partitions, replicationFactor, fraction: state.random.fraction })
  if (placed.ok) return placed.replicas
  return refusal(
    'INVALID_REPLICATION_FACTOR',
    `Unable to replicate the partition ${replicationFactor} time(s): ${placed.message}`,
  )
}

function isFullyCordoned(broker: BrokerRegistration | undefined): boolean {
  const { logDirectoryIds = [], cordonedLogDirectoryIds = [] } = broker ?? {}
  return logDirectoryIds.length > 0 && logDirectoryIds.every(id => cordonedLogDirectoryIds.includes(id))
}

/** Lists the candidates for new replicas. A stopping broker counts as fenced. One with only cordoned directories is left out (KIP-1066). */
export const placeable = (image: MetadataImage) =>
  [...image.brokers.values()]
    .filter(broker => !isFullyCordoned(broker))
    .map(broker => ({ brokerId: broker.brokerId, rack: broker.rack, fenced: !isActiveBroker(broker) }))

function buildSuccessResult(
  state: ControllerState,
  name: string,
  topicId: string,
  assignment: readonly (readonly number[])[],
  configs: ReadonlyMap<string, string>,
): TopicResult {
  return {
    name,
    topicId,
    errorCode: 0,
    errorMessage: null,
    topicConfigErrorCode: 0,
    numPartitions: assignment.length,
    replicationFactor: assignment[0]?.length ?? -1,
    configs: listTopicConfigs(configs).map(definition => {
      const { value, source } = clusterWideConfig(state.image, state.defaults, configs, definition)
      return { name: definition.name, value, readOnly: false, configSource: source, isSensitive: false }
    }),
  }
}

const buildErrorResult = (name: string, why: Refusal): TopicResult => ({
  name,
  topicId: zeroUuid,
  ...refusalFields(why),
  topicConfigErrorCode: why.error === 'INVALID_CONFIG' ? errorCode('INVALID_CONFIG') : 0,
  numPartitions: -1,
  replicationFactor: -1,
  configs: [],
})

/**
 * META-05 and LEAD-11: why a partition cannot be assigned to this list of brokers. `factor` is the number of replicas of the
 * partitions before it.
 */
export function manualAssignmentProblem(
  image: MetadataImage,
  brokerIds: readonly number[],
  factor: number | undefined,
): string | undefined {
  if (brokerIds.length === 0) return 'The manual partition assignment includes an empty replica list.'
  const unknown = brokerIds.find(brokerId => !image.brokers.has(brokerId))
  if (unknown !== undefined)
    return `The manual partition assignment includes broker ${unknown}, but no such broker is registered.`
  const cordoned = brokerIds.find(brokerId => isFullyCordoned(image.brokers.get(brokerId)))
  if (cordoned !== undefined)
    return `The manual partition assignment includes broker ${cordoned}, but all its log directories are cordoned.`
  const repeated = brokerIds.find((brokerId, index) => brokerIds.indexOf(brokerId) !== index)
  if (repeated !== undefined) return `The manual partition assignment includes the broker ${repeated} more than once.`
  if (factor !== undefined && brokerIds.length !== factor) {
    return `The manual partition assignment includes a partition with ${brokerIds.length} replica(s), but this is not consistent with previous partitions, which have ${factor} replica(s).`
  }
  return undefined
}
