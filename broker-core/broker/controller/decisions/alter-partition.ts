import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { alterPartition } from '../../../kafka/protocol/messages/56-alter-partition.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { changedPartition } from '../image-parts.ts'
import type { PartitionImage, TopicImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { changeRecordFor } from '../partition-change.ts'
import { replyOnly, brokerEpochProblem, changeContext } from './decision.ts'

type Request = RequestOf<typeof alterPartition>
type Response = ResponseOf<typeof alterPartition>
type RequestedPartition = Request['topics'][number]['partitions'][number]
type PartitionResponse = Response['topics'][number]['partitions'][number]

/** The values of `leaderRecoveryState`. A leader is recovering after an unclean election (KIP-704). */
const recovered = 0
const recovering = 1

/**
 * Handles AlterPartition, with which a leader asks the controller to change the ISR (REPL-04, REPL-05, KIP-841, KIP-903). Returns the
 * metadata records to write, and the response. If the new ISR completes a reassignment, the same record also finishes that.
 */
export function decideAlterPartition(state: ControllerState, request: Request): ControllerDecision<Response> {
  const problem = brokerEpochProblem(state.image, request.brokerId, request.brokerEpoch)
  if (problem !== undefined) return replyOnly({ throttleTimeMs: 0, errorCode: errorCode('STALE_BROKER_EPOCH'), topics: [] })
  const records: MetadataRecord[] = []
  const topics = request.topics.map(requested => {
    const topic = state.image.topicsById.get(requested.topicId)
    return {
      topicId: requested.topicId,
      partitions: requested.partitions.map(partition => {
        const { response, record } = decidePartition(state, request.brokerId, topic, partition)
        if (record !== undefined) records.push(record)
        return response
      }),
    }
  })
  return { records, reply: { throttleTimeMs: 0, errorCode: 0, topics } }
}

function decidePartition(
  state: ControllerState,
  brokerId: number,
  topic: TopicImage | undefined,
  requested: RequestedPartition,
): { readonly response: PartitionResponse; readonly record?: MetadataRecord | undefined } {
  const partition = topic?.partitions[requested.partitionIndex]
  if (topic === undefined) return { response: errorResponse(requested, 'UNKNOWN_TOPIC_ID') }
  if (partition === undefined) return { response: errorResponse(requested, 'UNKNOWN_TOPIC_OR_PARTITION') }
  const isr = readProposedIsr(requested)
  const problem = validateIsrChange(state, brokerId, partition, requested, isr)
  if (problem !== undefined) return { response: errorResponse(requested, problem) }
  const leaderRecoveryState = requested.leaderRecoveryState === recovering ? recovering : recovered
  // There is no record if nothing changes.
  const record = changeRecordFor(partition, changeContext(state, topic), {
    isr: isr.map(member => member.brokerId),
    leaderRecoveryState,
  })
  const next = record === undefined ? partition : changedPartition(partition, record)
  if (next.leader !== brokerId) {
    // The change is made, but it has moved the leadership to another broker, so the sender gets an error.
    const wasReassigning = partition.addingReplicas.length + partition.removingReplicas.length > 0
    return { response: errorResponse(requested, wasReassigning ? 'NEW_LEADER_ELECTED' : 'FENCED_LEADER_EPOCH'), record }
  }
  const response = {
    partitionIndex: requested.partitionIndex,
    errorCode: 0,
    leaderId: next.leader,
    leaderEpoch: next.leaderEpoch,
    isr: next.isr,
    leaderRecoveryState: next.leaderRecoveryState,
    partitionEpoch: next.partitionEpoch,
  }
  return { response, record }
}

interface IsrMember {
  readonly brokerId: number
  /** -1 when the request does not name it. */
  readonly brokerEpoch: number
}

/** Requests since version 3 name each replica's broker epoch (KIP-903). Older ones have only the ids. */
const readProposedIsr = (requested: RequestedPartition): readonly IsrMember[] =>
  requested.newIsrWithEpochs.length > 0
    ? requested.newIsrWithEpochs
    : requested.newIsr.map(brokerId => ({ brokerId, brokerEpoch: -1 }))

function validateIsrChange(
  state: ControllerState,
  brokerId: number,
  partition: PartitionImage,
  requested: RequestedPartition,
  isr: readonly IsrMember[],
): KafkaErrorName | undefined {
  // If the leader knows newer epochs than this controller, another controller must have taken over.
  if (requested.leaderEpoch > partition.leaderEpoch || requested.partitionEpoch > partition.partitionEpoch)
    return 'NOT_CONTROLLER'
  if (requested.leaderEpoch < partition.leaderEpoch || partition.leader !== brokerId) return 'FENCED_LEADER_EPOCH'
  if (requested.partitionEpoch < partition.partitionEpoch) return 'INVALID_UPDATE_VERSION'
  const isrIds = isr.map(member => member.brokerId)
  const areDistinctReplicas =
    isrIds.length > 0 && new Set(isrIds).size === isrIds.length && isrIds.every(id => partition.replicas.includes(id))
  if (!areDistinctReplicas || !isrIds.includes(brokerId)) return 'INVALID_REQUEST'
  // A recovered leader cannot go back to recovering, and a recovering leader must be alone in the ISR.
  const wantsRecovering = requested.leaderRecoveryState === recovering
  if (wantsRecovering && (partition.leaderRecoveryState === recovered || isrIds.length > 1)) return 'INVALID_REQUEST'
  return isr.every(member => isEligible(state, member)) ? undefined : 'INELIGIBLE_REPLICA'
}

/** A replica may be in the ISR only if its broker is active, and has not restarted since the leader saw it (same broker epoch). */
function isEligible(state: ControllerState, member: IsrMember): boolean {
  const broker = state.image.brokers.get(member.brokerId)
  if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false
  return member.brokerEpoch === -1 || member.brokerEpoch === broker.brokerEpoch
}

const errorResponse = (requested: RequestedPartition, error: KafkaErrorName): PartitionResponse => ({
  partitionIndex: requested.partitionIndex,
  errorCode: errorCode(error),
  leaderId: 0,
  leaderEpoch: 0,
  isr: [],
  leaderRecoveryState: 0,
  partitionEpoch: 0,
})
