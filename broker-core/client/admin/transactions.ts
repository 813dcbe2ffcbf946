// The admin calls for transactions (KIP-664): list and describe them, list the active producers of a partition, and abort a transaction.
import { groupValues } from '../../kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import { writeTxnMarkers } from '../../kafka/protocol/messages/27-write-txn-markers.ts'
import { describeProducers as describeProducersApi } from '../../kafka/protocol/messages/61-describe-producers.ts'
import { describeTransactions } from '../../kafka/protocol/messages/65-describe-transactions.ts'
import { listTransactions as listTransactionsApi } from '../../kafka/protocol/messages/66-list-transactions.ts'
import { throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { signalOf } from './controller-call.ts'
import { groupByTopic } from './group-by-topic.ts'

/** The error code for a response that lacks the requested entry. */
const unknownServerError = -1
/** Turns off the duration filter of ListTransactions. */
const anyDuration = -1
const firstVersionWithDurationFilter = 1

export interface ListedTransaction {
  readonly transactionalId: string
  readonly producerId: number
  /** `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit`, `CompleteAbort`, `Dead`, … */
  readonly state: string
  readonly coordinatorId: number
}

interface TransactionFilter {
  readonly states?: readonly string[]
  readonly producerIds?: readonly number[]
  /** Lists only transactions that have been open for longer than this. Brokers before Kafka 3.8 ignore this (KIP-994). */
  readonly openMs?: number
}

/** Lists all transactional ids by asking every broker for those that it coordinates (KIP-664). */
export async function listTransactions(
  client: KafkaClient,
  options: RetryOptions & TransactionFilter = {},
): Promise<readonly ListedTransaction[]> {
  // Refreshing the metadata of no topics returns just the brokers.
  const { brokers } = await client.refresh([], options)
  const requests = [...brokers.keys()].map(nodeId => client.retry(() => listTransactionsAt(client, nodeId, options), options))
  const transactions = (await Promise.all(requests)).flat()
  return transactions.sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
}

/** Makes one attempt to list the transactional ids that one broker coordinates. */
async function listTransactionsAt(
  client: KafkaClient,
  coordinatorId: number,
  options: RetryOptions & TransactionFilter,
): Promise<readonly ListedTransaction[]> {
  const buildBody = (version: number) => ({
    // `zero` has the default value of every field.
    ...listTransactionsApi.request.zero,
    stateFilters: options.states ?? [],
    producerIdFilters: options.producerIds ?? [],
    durationFilter: version >= firstVersionWithDurationFilter ? (options.openMs ?? anyDuration) : anyDuration,
  })
  const response = await client.send(listTransactionsApi, buildBody, { to: 'broker', nodeId: coordinatorId }, signalOf(options))
  throwOnError(response.errorCode, { api: listTransactionsApi.name, broker: `broker ${coordinatorId}` })
  return response.transactionStates.map(({ transactionState, ...ids }) => ({ ...ids, state: transactionState, coordinatorId }))
}

export interface TransactionDescription {
  readonly transactionalId: string
  readonly state: string
  readonly timeoutMs: number
  /** When the current or most recent transaction began, by the coordinator's clock; -1 if there has been none. */
  readonly startTimestampMs: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly partitions: readonly TopicPartition[]
}

/** Throws TRANSACTIONAL_ID_NOT_FOUND if the coordinator does not know the id. */
export async function describeTransaction(
  client: KafkaClient,
  transactionalId: string,
  options: RetryOptions = {},
): Promise<TransactionDescription> {
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'transaction', key: transactionalId } as const
    const response = await client.send(
      describeTransactions,
      { transactionalIds: [transactionalId] },
      destination,
      signalOf(options),
    )
    const result = response.transactionStates[0]
    throwOnError(result?.errorCode ?? unknownServerError, { api: describeTransactions.name, transactionalId })
    return toDescription(result as DescribedState)
  }, options)
}

/** One request describes at most this many ids, so that responses stay small. */
const idsPerRequest = 500

/**
 * Describes the ids that `listTransactions` has returned, with batched requests to each coordinator. The result leaves out ids that have
 * expired or moved to another coordinator since they were listed.
 */
export async function describeListedTransactions(
  client: KafkaClient,
  listed: readonly ListedTransaction[],
  options: RetryOptions = {},
): Promise<ReadonlyMap<string, TransactionDescription>> {
  const idsByCoordinator = groupValues(
    listed,
    it => it.coordinatorId,
    it => it.transactionalId,
  )
  const descriptions = new Map<string, TransactionDescription>()
  const describeAt = async (nodeId: number, ids: readonly string[]) => {
    for (let start = 0; start < ids.length; start += idsPerRequest) {
      const transactionalIds = ids.slice(start, start + idsPerRequest)
      const send = () => client.send(describeTransactions, { transactionalIds }, { to: 'broker', nodeId }, signalOf(options))
      const { transactionStates } = await client.retry(send, options)
      for (const state of transactionStates)
        if (state.errorCode === 0) descriptions.set(state.transactionalId, toDescription(state))
    }
  }
  await Promise.all([...idsByCoordinator].map(([nodeId, ids]) => describeAt(nodeId, ids)))
  return descriptions
}

type DescribedState = ResponseOf<typeof describeTransactions>['transactionStates'][number]

const toDescription = (state: DescribedState): TransactionDescription => ({
  transactionalId: state.transactionalId,
  state: state.transactionState,
  timeoutMs: state.transactionTimeoutMs,
  startTimestampMs: state.transactionStartTimeMs,
  producerId: state.producerId,
  producerEpoch: state.producerEpoch,
  partitions: state.topics.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition }))),
})

/** Version 6 of InitProducerId adds two-phase commit (KIP-939), which is not needed here. */
const lastVersionBeforeTwoPhaseCommit = 5

/** Aborts the open transaction of an id by sending InitProducerId, as a new producer would. This also fences the current producer. */
export async function abortTransaction(client: KafkaClient, transactionalId: string, options: RetryOptions = {}): Promise<void> {
  const destination = { to: 'coordinator', of: 'transaction', key: transactionalId } as const
  // The request needs a transaction timeout, but no transaction is begun with it.
  const body = { ...initProducerId.request.zero, transactionalId, transactionTimeoutMs: 1_000 }
  await client.retry(async () => {
    const response = await client.send(initProducerId, body, destination, {
      ...signalOf(options),
      versionMax: lastVersionBeforeTwoPhaseCommit,
    })
    throwOnError(response.errorCode, { api: initProducerId.name, transactionalId })
  }, options)
}

export interface ActiveProducer {
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly lastTimestampMs: number
  readonly coordinatorEpoch: number
  /** -1 if no transaction is open. */
  readonly transactionStartOffset: number
}

/** The active producers of a partition, as its leader reports them (KIP-664). */
export async function describeProducers(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  options: RetryOptions = {},
): Promise<readonly ActiveProducer[]> {
  return client.retry(async () => {
    const body = { topics: [{ name: topic, partitionIndexes: [partition] }] }
    const response = await client.send(describeProducersApi, body, { to: 'leader', topic, partition }, signalOf(options))
    const result = response.topics[0]?.partitions[0]
    throwOnError(
      result?.errorCode ?? unknownServerError,
      { api: describeProducersApi.name, topic, partition },
      result?.errorMessage,
    )
    return (result?.activeProducers ?? []).map(toActiveProducer)
  }, options)
}

/**
 * Returns the active producers of many partitions that one broker leads, with a single request. The result leaves out partitions with an
 * error, such as those that the broker no longer leads.
 */
export async function describeProducersOn(
  client: KafkaClient,
  nodeId: number,
  partitions: readonly TopicPartition[],
  options: RetryOptions = {},
): Promise<readonly (TopicPartition & { readonly producers: readonly ActiveProducer[] })[]> {
  const body = {
    topics: groupByTopic(partitions).map(([name, topicPartitions]) => ({
      name,
      partitionIndexes: topicPartitions.map(it => it.partition),
    })),
  }
  const send = () => client.send(describeProducersApi, body, { to: 'broker', nodeId }, signalOf(options))
  const { topics } = await client.retry(send, options)
  return topics.flatMap(({ name, partitions: results }) =>
    results
      .filter(it => it.errorCode === 0)
      .map(it => ({ topic: name, partition: it.partitionIndex, producers: it.activeProducers.map(toActiveProducer) })),
  )
}

type DescribedProducer = ResponseOf<
  typeof describeProducersApi
>['topics'][number]['partitions'][number]['activeProducers'][number]

const toActiveProducer = (producer: DescribedProducer): ActiveProducer => ({
  producerId: producer.producerId,
  producerEpoch: producer.producerEpoch,
  lastSequence: producer.lastSequence,
  lastTimestampMs: producer.lastTimestamp,
  coordinatorEpoch: producer.coordinatorEpoch,
  transactionStartOffset: producer.currentTxnStartOffset,
})

/**
 * A transaction is hanging if it is open in a partition, but its coordinator no longer knows it and will never end it. This aborts it by
 * sending an ABORT marker straight to the partition's leader (KIP-664).
 */
export async function abortHangingTransaction(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  producer: Pick<ActiveProducer, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>,
  options: RetryOptions = {},
): Promise<void> {
  const marker = {
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    // False means ABORT.
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
    // The reported epoch is -1 if no coordinator has written a marker for this producer yet. Use 0 in that case.
    coordinatorEpoch: Math.max(producer.coordinatorEpoch, 0),
    // From transaction version 2 on, a marker must have a higher epoch than the producer (KIP-1228). Version 0 accepts the same epoch.
    transactionVersion: 0,
  }
  await client.retry(async () => {
    const response = await client.send(
      writeTxnMarkers,
      { markers: [marker] },
      { to: 'leader', topic, partition },
      signalOf(options),
    )
    const code = response.markers[0]?.topics[0]?.partitions[0]?.errorCode ?? unknownServerError
    // UNKNOWN_SERVER_ERROR is reported by its name. For other errors, an undefined message selects Kafka's standard text.
    const message = code === unknownServerError ? errorName(code) : undefined
    throwOnError(code, { api: writeTxnMarkers.name, topic, partition }, message)
  }, options)
}
