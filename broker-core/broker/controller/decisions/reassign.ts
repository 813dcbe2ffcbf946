import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { alterPartitionReassignments } from '../../../kafka/protocol/messages/45-alter-partition-reassignments.ts'
import type { listPartitionReassignments } from '../../../kafka/protocol/messages/46-list-partition-reassignments.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { PartitionImage, TopicImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { changeRecordFor, type WantedChange } from '../partition-change.ts'
import { allowsUncleanElection } from '../topic-settings.ts'
import { directoryFor, manualAssignmentProblem } from './create-topics.ts'
import { replyOnly, changeContext, isRefusal, partitionsWhere, type Refusal, refusal, refusalFields } from './decision.ts'

type Request = RequestOf<typeof alterPartitionReassignments>
type Response = ResponseOf<typeof alterPartitionReassignments>

/** AlterPartitionReassignments (45): LEAD-09 to LEAD-11. Each partition succeeds or fails on its own. */
export function decideReassignments(state: ControllerState, request: Request): ControllerDecision<Response> {
  const records: MetadataRecord[] = []
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(requested => {
      const outcome = reassignOne(state, name, requested, request.allowReplicationFactorChange)
      if (isRefusal(outcome)) return { partitionIndex: requested.partitionIndex, ...refusalFields(outcome) }
      if (outcome !== undefined) records.push(outcome)
      return { partitionIndex: requested.partitionIndex, errorCode: 0, errorMessage: null }
    }),
  }))
  const { allowReplicationFactorChange } = request
  return { records, reply: { throttleTimeMs: 0, allowReplicationFactorChange, errorCode: 0, errorMessage: null, responses } }
}

type RequestedPartition = Request['topics'][number]['partitions'][number]

function reassignOne(
  state: ControllerState,
  name: string,
  requested: RequestedPartition,
  mayChangeFactor: boolean,
): MetadataRecord | Refusal | undefined {
  const topic = state.image.topicsByName.get(name)
  if (topic === undefined) return refusal('UNKNOWN_TOPIC_OR_PARTITION', `Unable to find a topic named ${name}.`)
  const partition = topic.partitions[requested.partitionIndex]
  if (partition === undefined)
    return refusal('UNKNOWN_TOPIC_OR_PARTITION', `Unable to find partition ${name}:${requested.partitionIndex}.`)
  const wanted =
    requested.replicas === null
      ? cancelled(state, topic, partition)
      : started(state, partition, requested.replicas, mayChangeFactor)
  return isRefusal(wanted) ? wanted : changeRecordFor(partition, changeContext(state, topic), wanted)
}

const isReassigning = (partition: PartitionImage): boolean =>
  partition.addingReplicas.length > 0 || partition.removingReplicas.length > 0

/** The replicas before the reassignment that is in progress. */
const originalReplicas = (partition: PartitionImage): number[] =>
  partition.replicas.filter(replica => !partition.addingReplicas.includes(replica))

/**
 * The replicas that have everything that was acknowledged: those in sync, otherwise the eligible ones, otherwise the last known
 * leader.
 */
function holdersOf({ isr, eligibleLeaderReplicas, lastKnownElr }: PartitionImage): readonly number[] {
  return [isr, eligibleLeaderReplicas, lastKnownElr].find(list => list.length > 0) ?? []
}

/**
 * LEAD-09: the target first, then the replicas to remove. Replicas that only an earlier target included are removed at once
 * (LEAD-10), unless no other replica has the data; then they are removed with the others at the end.
 */
function started(
  state: ControllerState,
  partition: PartitionImage,
  target: readonly number[],
  mayChangeFactor: boolean,
): WantedChange | Refusal {
  const problem = manualAssignmentProblem(state.image, target, undefined)
  if (problem !== undefined) return refusal('INVALID_REPLICA_ASSIGNMENT', problem)
  const original = originalReplicas(partition)
  if (!mayChangeFactor && target.length !== original.length) {
    return refusal(
      'INVALID_REPLICATION_FACTOR',
      `The replication factor is changed from ${original.length} to ${target.length}, which the request does not allow.`,
    )
  }
  const isKept = (replica: number): boolean => original.includes(replica) || target.includes(replica)
  const holders = holdersOf(partition)
  const onlyHolders = holders.some(isKept) ? [] : holders.filter(replica => partition.replicas.includes(replica))
  const removingReplicas = [...original, ...onlyHolders].filter(replica => !target.includes(replica))
  const replicas = [...target, ...removingReplicas]
  return {
    replicas,
    addingReplicas: target.filter(replica => !original.includes(replica)),
    removingReplicas,
    isr: partition.isr.filter(replica => replicas.includes(replica)),
    directories: directoriesOf(state, partition, replicas),
  }
}

function directoriesOf(state: ControllerState, partition: PartitionImage, replicas: readonly number[]): readonly string[] {
  return replicas.map(
    replica => partition.directories[partition.replicas.indexOf(replica)] ?? directoryFor(state.image.brokers.get(replica)),
  )
}

/** LEAD-10. */
function cancelled(state: ControllerState, topic: TopicImage, partition: PartitionImage): WantedChange | Refusal {
  if (!isReassigning(partition)) return refusal('NO_REASSIGNMENT_IN_PROGRESS')
  const replicas = originalReplicas(partition)
  const isr = partition.isr.filter(replica => replicas.includes(replica))
  const holders = holdersOf(partition)
  const isLoss = holders.length > 0 && !holders.some(replica => replicas.includes(replica))
  if (isLoss && !allowsUncleanElection(state.image, state.defaults, topic.name)) {
    return refusal(
      'INVALID_REPLICA_ASSIGNMENT',
      `Unable to revert partition assignment for ${topic.name}:${partition.partition} because it would require an unclean leader election.`,
    )
  }
  return { replicas, addingReplicas: [], removingReplicas: [], isr, directories: directoriesOf(state, partition, replicas) }
}

/** ListPartitionReassignments (46), LEAD-11: only those in progress. */
export function decideListReassignments(
  state: ControllerState,
  request: RequestOf<typeof listPartitionReassignments>,
): ControllerDecision<ResponseOf<typeof listPartitionReassignments>> {
  const requested = request.topics && new Map(request.topics.map(topic => [topic.name, new Set(topic.partitionIndexes)]))
  const byTopic = new Map<string, PartitionImage[]>()
  for (const { topic, partition } of partitionsWhere(state.image, isReassigning)) {
    if (requested !== null && requested.get(topic.name)?.has(partition.partition) !== true) continue
    byTopic.set(topic.name, [...(byTopic.get(topic.name) ?? []), partition])
  }
  const topics = [...byTopic].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, replicas, addingReplicas, removingReplicas }) => ({
      partitionIndex: partition,
      replicas,
      addingReplicas,
      removingReplicas,
    })),
  }))
  return replyOnly({ throttleTimeMs: 0, errorCode: 0, errorMessage: null, topics })
}
