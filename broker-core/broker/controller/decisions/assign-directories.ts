import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { assignReplicasToDirs } from '../../../kafka/protocol/messages/73-assign-replicas-to-dirs.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { type MetadataRecord, partitionChange } from '../metadata-records.ts'
import { replyOnly, brokerEpochProblem } from './decision.ts'

type Request = RequestOf<typeof assignReplicasToDirs>

/**
 * Handles AssignReplicasToDirs in the controller: a broker with several log directories reports which one has each replica (KIP-858).
 * Returns the response, and the records to append to the metadata log. `state.image` is the current cluster metadata.
 */
export function decideAssignDirectories(
  state: ControllerState,
  request: Request,
): ControllerDecision<ResponseOf<typeof assignReplicasToDirs>> {
  const epochError = brokerEpochProblem(state.image, request.brokerId, request.brokerEpoch)
  if (epochError !== undefined) return replyOnly({ throttleTimeMs: 0, errorCode: errorCode(epochError), directories: [] })
  const registeredDirectoryIds = state.image.brokers.get(request.brokerId)?.logDirectoryIds ?? []
  const records: MetadataRecord[] = []
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const recordOrError = registeredDirectoryIds.includes(id)
          ? assignReplica(state, request.brokerId, topicId, partitionIndex, id)
          : 'INVALID_REQUEST'
        if (typeof recordOrError === 'object') records.push(recordOrError)
        return { partitionIndex, errorCode: typeof recordOrError === 'string' ? errorCode(recordOrError) : 0 }
      }),
    })),
  }))
  return { records, reply: { throttleTimeMs: 0, errorCode: 0, directories } }
}

/** Returns the metadata record that stores the replica's directory, the name of an error, or undefined if nothing changes. */
function assignReplica(
  state: ControllerState,
  brokerId: number,
  topicId: string,
  partitionIndex: number,
  directoryId: string,
): MetadataRecord | KafkaErrorName | undefined {
  const topic = state.image.topicsById.get(topicId)
  if (topic === undefined) return 'UNKNOWN_TOPIC_ID'
  const partition = topic.partitions[partitionIndex]
  if (partition === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION'
  const replicaIndex = partition.replicas.indexOf(brokerId)
  if (replicaIndex < 0) return 'NOT_LEADER_OR_FOLLOWER'
  // `directories` has one entry for each replica, in the same order.
  if (partition.directories[replicaIndex] === directoryId) return undefined
  return { ...partitionChange(topicId, partitionIndex), directories: partition.directories.with(replicaIndex, directoryId) }
}
