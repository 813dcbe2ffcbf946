// Before a broker appends transactional records, it checks with the transaction coordinator that the partitions belong to the producer's
// ongoing transaction (KIP-890). With transaction version 2, it adds them to the transaction instead.
import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { TransactionCoordinator } from '../coordinator/transactions/transaction-coordinator.ts'
import { errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { addPartitionsToTxn } from '../../kafka/protocol/messages/24-add-partitions-to-txn.ts'

/** A producer's claim that partitions belong to its transaction. */
export interface TransactionClaim {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  /** `verify`: the partitions must have been added before (TXN-20). `add`: they are added now (TXN-22). */
  readonly mode: 'verify' | 'add'
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

interface TransactionClaimDeps {
  readonly nodeId: number
  readonly transactions: Pick<TransactionCoordinator, 'addPartitions' | 'verifyPartitions' | 'partitionOf'>
  partitionLeader(topic: string, partition: number): number | undefined
  /** Sends AddPartitionsToTxn to another broker. Rejects when it cannot be reached. */
  ask(nodeId: number, request: RequestOf<typeof addPartitionsToTxn>): Promise<ResponseOf<typeof addPartitionsToTxn>>
}

/** Resolves with one error for each partition of the claim, in order. `NONE` means success. */
export type AskCoordinator = (claim: TransactionClaim) => Promise<readonly KafkaErrorName[]>

/** Verifies a claim with the coordinator of the transaction, on whichever broker that is. */
export function coordinatorOfTransactions(deps: TransactionClaimDeps): AskCoordinator {
  return async claim => {
    const forAllPartitions = (error: KafkaErrorName) => claim.partitions.map(() => error)
    const statePartition = deps.transactions.partitionOf(claim.transactionalId)
    const nodeId = statePartition === undefined ? undefined : deps.partitionLeader('__transaction_state', statePartition)
    if (nodeId === undefined || nodeId < 0) return forAllPartitions('COORDINATOR_NOT_AVAILABLE')
    if (nodeId !== deps.nodeId) return callRemoteCoordinator(deps, nodeId, claim)
    const topics = groupByTopic(claim)
    const request = { ...claim, topics }
    // Only clients with transaction version 2 leave it to the broker to add partitions.
    if (claim.mode === 'add') return forAllPartitions(await deps.transactions.addPartitions({ ...request, clientVersion: 2 }))
    const verified = await deps.transactions.verifyPartitions(request)
    // The result is one error for all partitions, or one for each in the order of `topics`, which may differ from the claim's.
    if (typeof verified === 'string') return forAllPartitions(verified)
    const partitionNames = topics.flatMap(({ topic, partitions }) => partitions.map(id => `${topic}-${id}`))
    const errors = new Map(partitionNames.map((name, index) => [name, verified[index]]))
    return claim.partitions.map(({ topic, partition: id }) => errors.get(`${topic}-${id}`) ?? 'UNKNOWN_SERVER_ERROR')
  }
}

async function callRemoteCoordinator(
  deps: TransactionClaimDeps,
  nodeId: number,
  claim: TransactionClaim,
): Promise<readonly KafkaErrorName[]> {
  const { transactionalId, producerId, producerEpoch } = claim
  const topics = groupByTopic(claim).map(({ topic, partitions }) => ({ name: topic, partitions }))
  const transaction = { transactionalId, producerId, producerEpoch, verifyOnly: claim.mode === 'verify', topics }
  try {
    const response = await deps.ask(nodeId, { ...addPartitionsToTxn.request.zero, transactions: [transaction] })
    const errors = new Map<string, KafkaErrorName>()
    for (const { name, resultsByPartition } of response.resultsByTransaction[0]?.topicResults ?? []) {
      for (const result of resultsByPartition)
        errors.set(`${name}-${result.partitionIndex}`, errorName(result.partitionErrorCode))
    }
    return claim.partitions.map(({ topic, partition }) => errors.get(`${topic}-${partition}`) ?? 'UNKNOWN_SERVER_ERROR')
  } catch {
    // The coordinator is unreachable or has timed out. This error makes the client retry.
    return claim.partitions.map(() => 'COORDINATOR_NOT_AVAILABLE')
  }
}

function groupByTopic(claim: TransactionClaim): { readonly topic: string; readonly partitions: number[] }[] {
  const topics = groupedBy(claim.partitions, it => it.topic)
  return [...topics].map(([topic, topicPartitions]) => ({ topic, partitions: topicPartitions.map(it => it.partition) }))
}
