// The requests of a transactional producer. They depend on the version of the transaction protocol (KIP-890). With version 1, partitions
// and offsets must be added to a transaction explicitly. With version 2 that is implicit, and each transaction ends with a new epoch.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { ProducerIdAndEpoch, TopicPartition } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import { addPartitionsToTxn } from '../../kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { addOffsetsToTxn } from '../../kafka/protocol/messages/25-add-offsets-to-txn.ts'
import { endTxn } from '../../kafka/protocol/messages/26-end-txn.ts'
import { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import { type ErrorContext, KafkaClientError, throwOnError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { throwOnRefusal, type UsedTransactionVersion } from './producer-identity.ts'

/** Later versions are only used between brokers. */
const addPartitionsVersionMax = 3
/** The versions of EndTxn and TxnOffsetCommit that each version of the transaction protocol uses (TXN-22, TXN-23, TXN-26). */
const endVersions = { 1: { versionMax: 4 }, 2: { versionMin: 5 } } as const
const offsetCommitVersions = { 1: { versionMax: 4 }, 2: { versionMin: 5, versionMax: 5 } } as const

/** Consumer offsets that are committed as part of a transaction (KIP-447). */
export interface TransactionOffsets {
  readonly groupId: string
  readonly offsets: readonly {
    readonly topic: string
    readonly partition: number
    readonly offset: number
    readonly metadata?: string
  }[]
  readonly member?: { readonly memberId: string; readonly generationOrEpoch: number; readonly instanceId?: string | null }
}

/** The producer that sends the requests. Every request of a transaction contains these fields. */
export interface TransactionOwner extends ProducerIdAndEpoch {
  readonly transactionalId: string
  readonly transactionVersion: UsedTransactionVersion
}

const toTransactionCoordinator = (owner: TransactionOwner) =>
  ({ to: 'coordinator', of: 'transaction', key: owner.transactionalId }) as const

/**
 * Adds partitions to the transaction, before their first record is sent. Waits while the previous transaction is still
 * completing.
 */
export function addPartitionsToTransaction(
  client: KafkaClient,
  owner: TransactionOwner,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const { transactionalId, producerId, producerEpoch } = owner
  const body = {
    ...addPartitionsToTxn.request.zero,
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: groupByTopic(partitions).map(([name, topicPartitions]) => ({
      name,
      partitions: topicPartitions.map(it => it.partition),
    })),
  }
  return client.retry(async () => {
    const reply = await client.send(addPartitionsToTxn, body, toTransactionCoordinator(owner), {
      versionMax: addPartitionsVersionMax,
    })
    for (const { name, resultsByPartition } of reply.resultsByTopicV3AndBelow) {
      for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
        // This partition was rejected only because of another one, which has the actual error.
        if (errorName(partitionErrorCode) === 'OPERATION_NOT_ATTEMPTED') continue
        throwOnRefusal(partitionErrorCode, {
          api: addPartitionsToTxn.name,
          transactionalId,
          topic: name,
          partition: partitionIndex,
        })
      }
    }
  })
}

/**
 * Commits or aborts a transaction. Returns the producer id and epoch for the next one. Retrying is safe, because the coordinator
 * recognizes a retry by its epoch (TXN-24).
 */
export function endTransaction(client: KafkaClient, owner: TransactionOwner, committed: boolean): Promise<ProducerIdAndEpoch> {
  const { transactionalId, producerId, producerEpoch, transactionVersion } = owner
  const body = { transactionalId, producerId, producerEpoch, committed }
  return client.retry(async () => {
    const reply = await client.send(endTxn, body, toTransactionCoordinator(owner), endVersions[transactionVersion])
    throwOnRefusal(reply.errorCode, { api: endTxn.name, transactionalId })
    return transactionVersion === 1 ? { producerId, producerEpoch } : reply
  })
}

/** Adds consumer offsets, which take effect when the transaction commits. The coordinator checks the group member (KIP-447). */
export async function addOffsets(client: KafkaClient, owner: TransactionOwner, offsets: TransactionOffsets): Promise<void> {
  if (owner.transactionVersion === 1) await addGroupToTransaction(client, owner, offsets)
  await client.retry(() => commitOffsets(client, owner, offsets))
}

async function addGroupToTransaction(
  client: KafkaClient,
  owner: TransactionOwner,
  { groupId }: TransactionOffsets,
): Promise<void> {
  const { transactionalId, producerId, producerEpoch } = owner
  await client.retry(async () => {
    const body = { transactionalId, producerId, producerEpoch, groupId }
    const reply = await client.send(addOffsetsToTxn, body, toTransactionCoordinator(owner))
    throwOnRefusal(reply.errorCode, { api: addOffsetsToTxn.name, transactionalId })
  })
}

async function commitOffsets(
  client: KafkaClient,
  owner: TransactionOwner,
  { groupId, offsets, member }: TransactionOffsets,
): Promise<void> {
  const body = (version: number) => ({
    ...txnOffsetCommit.request.zero,
    transactionalId: owner.transactionalId,
    groupId,
    producerId: owner.producerId,
    producerEpoch: owner.producerEpoch,
    // The request has fields for the group member since version 3.
    ...(version < 3 || member === undefined
      ? {}
      : {
          generationIdOrMemberEpoch: member.generationOrEpoch,
          memberId: member.memberId,
          groupInstanceId: member.instanceId ?? null,
        }),
    topics: groupByTopic(offsets).map(([name, topicOffsets]) => ({
      name,
      topicId: zeroUuid,
      partitions: topicOffsets.map(it => ({
        partitionIndex: it.partition,
        committedOffset: it.offset,
        committedLeaderEpoch: -1,
        committedMetadata: it.metadata ?? '',
      })),
    })),
  })
  const reply = await client.send(
    txnOffsetCommit,
    body,
    { to: 'coordinator', of: 'group', key: groupId },
    offsetCommitVersions[owner.transactionVersion],
  )
  for (const { name, partitions } of reply.topics) {
    for (const { partitionIndex, errorCode } of partitions) {
      throwOnError(errorCode, { api: txnOffsetCommit.name, group: groupId, topic: name, partition: partitionIndex })
    }
  }
}

/**
 * Whether the producer cannot be used any more after this error: a newer one has taken over its transactional id, or it has no
 * permission. After any other error, it can abort the transaction and begin another one.
 */
export function endsProducer(error: unknown): error is KafkaClientError {
  return error instanceof KafkaClientError && fatalErrors.has(error.code)
}

const fatalErrors: ReadonlySet<string> = new Set([
  'PRODUCER_FENCED',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'TRANSACTION_COORDINATOR_FENCED',
  'INVALID_PRODUCER_ID_MAPPING',
  'UNSUPPORTED_VERSION',
])

export function transactionContext(transactionalId: string): ErrorContext {
  return { transactionalId }
}
