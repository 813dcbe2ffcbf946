import type { TopicPartitions } from '../../coordinator/transactions/transaction.ts'
import type { TransactionCoordinator } from '../../coordinator/transactions/transaction-coordinator.ts'
import { isInternalTopic } from '../../../kafka/model/internal-topics.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { addPartitionsToTxn } from '../../../kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { fencedError } from '../fenced-error.ts'
import { handler, type Handler } from '../handler.ts'
import type { TopicFinder } from '../topic-address.ts'

type Request = RequestOf<typeof addPartitionsToTxn>
type Transaction = Request['transactions'][number]
type Response = ResponseOf<typeof addPartitionsToTxn>
type TopicResult = Response['resultsByTopicV3AndBelow'][number]

/** From this version on, the request comes from brokers instead of clients, and can have several transactions. */
const firstBrokerVersion = 4
/** The first versions that know the errors PRODUCER_FENCED and TRANSACTION_ABORTABLE. Older ones get a substitute. */
const firstVersionWithFenced = 2
const firstVersionWithAbortable = 5

interface Deps {
  readonly transactions: Pick<TransactionCoordinator, 'addPartitions' | 'verifyPartitions'>
  readonly topics: Pick<TopicFinder, 'topic'>
}

/** AddPartitionsToTxn v0-5 (TXN-06). A broker can also just verify that partitions belong to a transaction (TXN-07, TXN-20). */
export function addPartitionsToTxnHandler(deps: Deps): Handler<typeof addPartitionsToTxn> {
  return handler(addPartitionsToTxn, async (request, { apiVersion }) => {
    if (apiVersion < firstBrokerVersion) {
      const transaction: Transaction = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
        verifyOnly: false,
        topics: request.v3AndBelowTopics,
      }
      return {
        ...addPartitionsToTxn.response.zero,
        resultsByTopicV3AndBelow: await handleTransaction(deps, transaction, apiVersion),
      }
    }
    const resultsByTransaction = await Promise.all(
      request.transactions.map(async transaction => ({
        transactionalId: transaction.transactionalId,
        topicResults: await handleTransaction(deps, transaction, apiVersion),
      })),
    )
    return { ...addPartitionsToTxn.response.zero, resultsByTransaction }
  })
}

async function handleTransaction(deps: Deps, transaction: Transaction, apiVersion: number): Promise<readonly TopicResult[]> {
  const findPartitionError = (topic: string, partition: number): KafkaErrorName | undefined => {
    // Clients must use AddOffsetsToTxn for their offsets; brokers may add them directly.
    if (apiVersion < firstBrokerVersion && isInternalTopic(topic)) return 'TOPIC_AUTHORIZATION_FAILED'
    const partitionCount = deps.topics.topic(topic)?.partitionCount ?? 0
    return partition >= 0 && partition < partitionCount ? undefined : 'UNKNOWN_TOPIC_OR_PARTITION'
  }
  const hasInvalidPartition = transaction.topics.some(({ name, partitions }) =>
    partitions.some(partition => findPartitionError(name, partition)),
  )
  if (hasInvalidPartition) {
    return toTopicResults(
      transaction.topics,
      (topic, partition) => findPartitionError(topic, partition) ?? 'OPERATION_NOT_ATTEMPTED',
    )
  }
  const reply = await addOrVerifyPartitions(deps, transaction, apiVersion)
  // The reply is one error for all partitions, or a list with one for each, in the order in which `toTopicResults` visits them.
  let replyIndex = 0
  return toTopicResults(transaction.topics, () => {
    const error = typeof reply === 'string' ? reply : (reply[replyIndex++] ?? 'UNKNOWN_SERVER_ERROR')
    if (error === 'TRANSACTION_ABORTABLE' && apiVersion < firstVersionWithAbortable) return 'INVALID_TXN_STATE'
    return fencedError(error, apiVersion, firstVersionWithFenced)
  })
}

function addOrVerifyPartitions(
  { transactions }: Deps,
  { transactionalId, producerId, producerEpoch, verifyOnly, topics }: Transaction,
  apiVersion: number,
): Promise<KafkaErrorName | readonly KafkaErrorName[]> {
  const requestedTopics: TopicPartitions[] = topics.map(({ name, partitions }) => ({ topic: name, partitions }))
  const common = { transactionalId, producerId, producerEpoch, topics: requestedTopics }
  if (verifyOnly) return transactions.verifyPartitions(common)
  // A broker only adds partitions for clients with transaction version 2, which no longer send this request themselves (TXN-22).
  return transactions.addPartitions({ ...common, clientVersion: apiVersion >= firstBrokerVersion ? 2 : 0 })
}

const toTopicResults = (
  topics: Transaction['topics'],
  findError: (topic: string, partition: number) => KafkaErrorName,
): readonly TopicResult[] =>
  topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map(partitionIndex => ({
      partitionIndex,
      partitionErrorCode: errorCode(findError(name, partitionIndex)),
    })),
  }))
