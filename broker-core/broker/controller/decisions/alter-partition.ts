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
type PartitionAnswer = Response['topics'][number]['partitions'][number]

/**
 * AlterPartition (56): REPL-04, REPL-05, KIP-841, KIP-903. A reassignment that becomes complete is finished by the same record.
 */
export function decideAlterPartition(state: ControllerState, request: Request): ControllerDecision<Response> {
  const problem = brokerEpochProblem(state.image, request.brokerId, request.brokerEpoch)
  if (problem !== undefined) return replyOnly({ throttleTimeMs: 0, errorCode: errorCode('STALE_BROKER_EPOCH'), topics: [] })
  const records: MetadataRecord[] = []
  const topics = request.topics.map(requested => {
    const topic = state.image.topicsById.get(requested.topicId)
    return {
      topicId: requested.topicId,
      partitions: requested.partitions.map(partition => alterOne(state, request.brokerId, topic, partition, records)),
    }
  })
  return { records, reply: { throttleTimeMs: 0, errorCode: 0, topics } }
}

function alterOne(
  state: ControllerState,
  brokerId: number,
  topic: TopicImage | undefined,
  requested: RequestedPartition,
  records: MetadataRecord[],
): PartitionAnswer {
  const partition = topic?.partitions[requested.partitionIndex]
  if (topic === undefined) return refused(requested, 'UNKNOWN_TOPIC_ID')
  if (partition === undefined) return refused(requested, 'UNKNOWN_TOPIC_OR_PARTITION')
  const isr = isrOf(requested)
  const problem = problemWith(state, brokerId, partition, requested, isr)
  if (problem !== undefined) return refused(requested, problem)
  const leaderRecoveryState = requested.leaderRecoveryState === 1 ? 1 : 0
  const record = changeRecordFor(partition, changeContext(state, topic), {
    isr: isr.map(member => member.brokerId),
    leaderRecoveryState,
  })
  const next = record === undefined ? partition : changedPartition(partition, record)
  if (record !== undefined) records.push(record)
  if (next.leader !== brokerId) {
    // The change is made, but the requesting broker must not act on it: the finished reassignment ended its leadership.
    const isCompletion = partition.addingReplicas.length + partition.removingReplicas.length > 0
    return refused(requested, isCompletion ? 'NEW_LEADER_ELECTED' : 'FENCED_LEADER_EPOCH')
  }
  return {
    partitionIndex: requested.partitionIndex,
    errorCode: 0,
    leaderId: next.leader,
    leaderEpoch: next.leaderEpoch,
    isr: next.isr,
    leaderRecoveryState: next.leaderRecoveryState,
    partitionEpoch: next.partitionEpoch,
  }
}

interface IsrMember {
  readonly brokerId: number
  /** -1 when the request does not name it. */
  readonly brokerEpoch: number
}

const isrOf = (requested: RequestedPartition): readonly IsrMember[] =>
  requested.newIsrWithEpochs.length > 0
    ? requested.newIsrWithEpochs
    : requested.newIsr.map(brokerId => ({ brokerId, brokerEpoch: -1 }))

function problemWith(
  state: ControllerState,
  brokerId: number,
  partition: PartitionImage,
  requested: RequestedPartition,
  isr: readonly IsrMember[],
): KafkaErrorName | undefined {
  // The leader is of an earlier epoch, or of a later one if this controller is behind.
  if (requested.leaderEpoch > partition.leaderEpoch || requested.partitionEpoch > partition.partitionEpoch)
    return 'NOT_CONTROLLER'
  if (requested.leaderEpoch < partition.leaderEpoch || partition.leader !== brokerId) return 'FENCED_LEADER_EPOCH'
  if (requested.partitionEpoch < partition.partitionEpoch) return 'INVALID_UPDATE_VERSION'
  const ids = isr.map(member => member.brokerId)
  const isValid = ids.length > 0 && new Set(ids).size === ids.length && ids.every(id => partition.replicas.includes(id))
  if (!isValid || !ids.includes(brokerId)) return 'INVALID_REQUEST'
  const wantsRecovering = requested.leaderRecoveryState === 1
  if (wantsRecovering && (partition.leaderRecoveryState === 0 || ids.length > 1)) return 'INVALID_REQUEST'
  if (partition.leaderRecoveryState === 1 && wantsRecovering && ids.length > 1) return 'INVALID_REQUEST'
  return isr.every(member => isEligible(state, member)) ? undefined : 'INELIGIBLE_REPLICA'
}

function isEligible(state: ControllerState, member: IsrMember): boolean {
  const broker = state.image.brokers.get(member.brokerId)
  if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false
  return member.brokerEpoch === -1 || member.brokerEpoch === broker.brokerEpoch
}

const refused = (requested: RequestedPartition, error: KafkaErrorName): PartitionAnswer => ({
  partitionIndex: requested.partitionIndex,
  errorCode: errorCode(error),
  leaderId: 0,
  leaderEpoch: 0,
  isr: [],
  leaderRecoveryState: 0,
  partitionEpoch: 0,
})
