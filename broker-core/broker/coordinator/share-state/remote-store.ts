import { errorName } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import type { SharePartitionId, ShareStateStore, StoreAnswer } from './store.ts'

/** Rejects when the broker cannot be reached or does not respond. */
export type AskBroker = <A extends Api>(api: A, request: RequestOf<A>) => Promise<ResponseOf<A>>

interface PartitionResult {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** The share coordinator of another broker, ours or Kafka's. Nothing is tried again. */
export const remoteStore = (ask: AskBroker): ShareStateStore => ({
  read: (id, leaderEpoch) => answerOf(ask(readShareGroupState, requestOf(id, { leaderEpoch }))),
  write: (id, change) => answerOf(ask(writeShareGroupState, requestOf(id, change))),
  initialize: (id, start) => answerOf(ask(initializeShareGroupState, requestOf(id, start))),
  summary: id => answerOf(ask(readShareGroupStateSummary, requestOf(id, { leaderEpoch: -1 }))),
  delete: id => answerOf(ask(deleteShareGroupState, requestOf(id, {}))),
})

const requestOf = <Fields>({ groupId, partition, topicId }: SharePartitionId, fields: Fields) => ({
  groupId,
  topics: [{ topicId, partitions: [{ ...fields, partition }] }],
})

async function answerOf<Result extends PartitionResult>(
  asked: Promise<{ readonly results: readonly { readonly partitions: readonly Result[] }[] }>,
): Promise<StoreAnswer<Omit<Result, keyof PartitionResult>>> {
  const response = await asked.catch(() => undefined)
  if (response === undefined) return { error: 'COORDINATOR_NOT_AVAILABLE' }
  const result = response.results[0]?.partitions[0]
  if (result === undefined) return { error: 'UNKNOWN_SERVER_ERROR', message: 'The share coordinator left out the partition.' }
  const { errorCode, errorMessage, partition: _partition, ...value } = result
  const error = errorName(errorCode)
  if (error === 'NONE') return { error, ...value }
  return errorMessage === null ? { error } : { error, message: errorMessage }
}
