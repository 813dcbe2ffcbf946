import { errorName } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import type { SharePartitionId, ShareStateStore, StoreAnswer } from './store.ts'

/** Sends one request to a broker. Rejects if the broker cannot be reached or does not respond. */
export type AskBroker = <A extends Api>(api: A, request: RequestOf<A>) => Promise<ResponseOf<A>>

interface PartitionResult {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Reads and writes share group state by sending requests to the share coordinator on another broker. It does not retry. */
export const remoteStore = (callBroker: AskBroker): ShareStateStore => ({
  read: (id, leaderEpoch) => readPartitionResult(callBroker(readShareGroupState, buildRequest(id, { leaderEpoch }))),
  write: (id, change) => readPartitionResult(callBroker(writeShareGroupState, buildRequest(id, change))),
  initialize: (id, start) => readPartitionResult(callBroker(initializeShareGroupState, buildRequest(id, start))),
  summary: id => readPartitionResult(callBroker(readShareGroupStateSummary, buildRequest(id, { leaderEpoch: -1 }))),
  delete: id => readPartitionResult(callBroker(deleteShareGroupState, buildRequest(id, {}))),
})

/** All five APIs take lists of topics and partitions. This builds a request for one partition, with the API's own `fields`. */
const buildRequest = <Fields>({ groupId, partition, topicId }: SharePartitionId, fields: Fields) => ({
  groupId,
  topics: [{ topicId, partitions: [{ ...fields, partition }] }],
})

/** Returns the error of the response's only partition, or else its other fields. */
async function readPartitionResult<Result extends PartitionResult>(
  pendingResponse: Promise<{ readonly results: readonly { readonly partitions: readonly Result[] }[] }>,
): Promise<StoreAnswer<Omit<Result, keyof PartitionResult>>> {
  const response = await pendingResponse.catch(() => undefined)
  if (response === undefined) return { error: 'COORDINATOR_NOT_AVAILABLE' }
  const result = response.results[0]?.partitions[0]
  if (result === undefined) return { error: 'UNKNOWN_SERVER_ERROR', message: 'The share coordinator left out the partition.' }
  const { errorCode, errorMessage, partition: _partition, ...value } = result
  const error = errorName(errorCode)
  if (error === 'NONE') return { error, ...value }
  return errorMessage === null ? { error } : { error, message: errorMessage }
}
