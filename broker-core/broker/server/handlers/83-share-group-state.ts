// Handles the five APIs with which brokers read and write the state of share partitions at a share coordinator (keys 83 to 87, SH-05).
// All requests list partitions by topic, and all responses have one result for each of them.
import type { SharePartitionId, ShareStateStore, StoreAnswer, StoredShareState } from '../../coordinator/share-state/store.ts'
import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import { handler, type Handler } from '../handler.ts'

// The placeholder values in the result of a partition that has an error. Three of the APIs return nothing but the error.
const noFields = {}
const stateOnError: StoredShareState = { stateEpoch: 0, startOffset: 0, stateBatches: [] }
const summaryOnError = { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: -1 }

export const shareGroupStateHandlers = (coordinator: ShareStateStore): Handler[] => [
  handler(initializeShareGroupState, request =>
    handleEachPartition(request, noFields, (id, start) => coordinator.initialize(id, start)),
  ),
  handler(readShareGroupState, request =>
    handleEachPartition(request, stateOnError, (id, { leaderEpoch }) => coordinator.read(id, leaderEpoch)),
  ),
  handler(writeShareGroupState, request => handleEachPartition(request, noFields, (id, change) => coordinator.write(id, change))),
  handler(deleteShareGroupState, request => handleEachPartition(request, noFields, id => coordinator.delete(id))),
  handler(readShareGroupStateSummary, request => handleEachPartition(request, summaryOnError, id => coordinator.summary(id))),
]

interface StateRequest {
  readonly groupId: string
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly { readonly partition: number }[] }[]
}

/** A partition's entry in a request. The type is spelled out, because the compiler can give up on inference at this depth. */
type PartitionOf<Request extends StateRequest> = Request['topics'][number]['partitions'][number]

interface StateResponse<Value> {
  readonly results: readonly { readonly topicId: string; readonly partitions: readonly (Value & Outcome)[] }[]
}

interface Outcome {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

async function handleEachPartition<Request extends StateRequest, Value extends object>(
  { groupId, topics }: Request,
  fieldsOnError: Value,
  handlePartition: (id: SharePartitionId, partitionRequest: PartitionOf<Request>) => Promise<StoreAnswer<NoInfer<Value>>>,
): Promise<NoInfer<StateResponse<Value>>> {
  // As in Kafka, a request without a group id, or with a topic without partitions, gets no results at all.
  if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) return { results: [] }
  async function buildPartitionResult(topicId: string, partitionRequest: PartitionOf<Request>) {
    const { partition } = partitionRequest
    const result = await handlePartition({ groupId, topicId, partition }, partitionRequest)
    if (result.error === 'NONE') return { ...(result as Value), partition, errorCode: 0, errorMessage: null }
    const { error, message } = result as StoreAnswer<never>
    return { ...fieldsOnError, partition, errorCode: errorCode(error), errorMessage: message ?? errorMessage(error) }
  }
  const topicResults = topics.map(async ({ partitions, topicId }) => ({
    topicId,
    partitions: await Promise.all(partitions.map(partitionRequest => buildPartitionResult(topicId, partitionRequest))),
  }))
  return { results: await Promise.all(topicResults) }
}
