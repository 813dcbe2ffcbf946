import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeProducers } from '../../../kafka/protocol/messages/61-describe-producers.ts'
import { handler, type Handler } from '../handler.ts'
import { findReplica, type PartitionDirectory } from '../partition-access.ts'

type PartitionResponse = ResponseOf<typeof describeProducers>['topics'][number]['partitions'][number]

/**
 * Handles DescribeProducers v0 (IDEM-11). As in Kafka, followers respond too, so that their producer state can be inspected.
 */
export function describeProducersHandler(partitionDirectory: PartitionDirectory): Handler<typeof describeProducers> {
  return handler(describeProducers, request => ({
    throttleTimeMs: 0,
    topics: request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(partition => describePartition(partitionDirectory, name, partition)),
    })),
  }))
}

const uncheckedLeaderEpoch = -1
const mayBeFollower = true

function describePartition(partitionDirectory: PartitionDirectory, topic: string, partitionIndex: number): PartitionResponse {
  // This returns the name of an error if the broker has no replica of the partition.
  const replica = findReplica(partitionDirectory, { topic, topicId: '', partition: partitionIndex, byId: false })
  if (typeof replica === 'string') return toErrorResponse(partitionIndex, replica)
  const error = replica.accessRefusal(uncheckedLeaderEpoch, mayBeFollower)
  if (error !== undefined) return toErrorResponse(partitionIndex, error)
  const activeProducers = replica.log.producers().map(producer => ({
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    lastSequence: producer.lastSequence,
    lastTimestamp: producer.lastTimestampMs,
    coordinatorEpoch: producer.coordinatorEpoch,
    currentTxnStartOffset: producer.currentTransactionStartOffset,
  }))
  return { partitionIndex, errorCode: 0, errorMessage: null, activeProducers }
}

const toErrorResponse = (partitionIndex: number, error: KafkaErrorName): PartitionResponse => ({
  partitionIndex,
  errorCode: errorCode(error),
  errorMessage: errorMessage(error),
  activeProducers: [],
})
