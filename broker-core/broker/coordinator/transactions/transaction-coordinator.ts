// The transaction coordinator of one broker. It has a shard for each partition of `__transaction_state` that the broker leads, and each
// shard runs the transaction state machine. This file turns requests into commands for those shards.
// `shards.ask(transactionalId, createCommand, toErrorResponse)` resolves with the response to a command, which is matched by the command's
// `ticket`. If the shard cannot run it, for example with NOT_COORDINATOR, `toErrorResponse` builds the response from the error.
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts, PartitionLeadership, ProducerIdBlocks } from '../ports.ts'
import type { Ticket } from '../runtime/machine.ts'
import { partitionFor } from '../runtime/partitioner.ts'
import { Shards } from '../runtime/shards.ts'
import { watchedMachine } from '../runtime/watched-machine.ts'
import type {
  AddPartitionsCommand,
  EndCommand,
  EndReply,
  InitReply,
  ProducerIdAndEpoch,
  SendMarkers,
  TransactionCommand,
  TransactionFact,
  TransactionsState,
  VerifyCommand,
} from './commands.ts'
import {
  describeTransactionIn,
  listTransactionsIn,
  type DescribedTransaction,
  type TransactionListing,
  type TransactionFilters,
} from './describe.ts'
import { refusedEnd } from './end.ts'
import { refusedInit } from './init-producer-id.ts'
import { transactionMachine } from './machine.ts'
import { MarkerDelivery } from './marker-delivery.ts'
import { defaultTransactionSettings, type TransactionSettings } from './settings.ts'
import { transactionWatch } from './transaction-watch.ts'

interface InitProducerIdRequest {
  /** Null for an idempotent producer without transactions (IDEM-01). */
  readonly transactionalId: string | null
  readonly transactionTimeoutMs: number
  /** The producer id that the client has; -1 for none (TXN-03). */
  readonly producerId: number
  readonly producerEpoch: number
}

export interface ProducerIdReply extends ProducerIdAndEpoch {
  readonly error: KafkaErrorName
}

/** The fields of a command that come from the client's request. */
type RequestFields<Command> = Omit<Command, 'kind' | 'ticket' | 'freshProducerId'>

/** The transactional ids whose partition of `__transaction_state` this broker leads. All others get NOT_COORDINATOR. */
export interface TransactionCoordinator {
  /** Is told when this broker gains or loses the leadership of such a partition. */
  readonly leadership: PartitionLeadership
  /** The partition of `__transaction_state` that stores this id (INT-02). Undefined while the topic does not exist. */
  partitionOf(transactionalId: string): number | undefined
  initProducerId(request: InitProducerIdRequest): Promise<ProducerIdReply>
  addPartitions(request: RequestFields<AddPartitionsCommand>): Promise<KafkaErrorName>
  /** One error for all partitions, or one for each in order (TXN-20). */
  verifyPartitions(request: RequestFields<VerifyCommand>): Promise<KafkaErrorName | readonly KafkaErrorName[]>
  endTransaction(request: RequestFields<EndCommand>): Promise<ProducerIdReply>
  /** Undefined for an unknown transactional id. */
  describeTransaction(transactionalId: string): Promise<DescribedTransaction | KafkaErrorName | undefined>
  /** Includes an error when a partition led here is still loading. */
  listTransactions(
    filters: TransactionFilters,
  ): Promise<{ readonly error: KafkaErrorName; readonly transactions: readonly TransactionListing[] }>
  close(): void
}

type TransactionShards = Shards<TransactionsState, TransactionCommand, TransactionFact, SendMarkers>

/** How long a request waits for the markers of the previous transaction before the client is asked to try again (TXN-25). */
const concurrentWaitMs = 500

export function startTransactionCoordinator(
  ports: CoordinatorPorts,
  settings: TransactionSettings = defaultTransactionSettings,
): TransactionCoordinator {
  // The wrapper logs the changes of transactions.
  const machine = watchedMachine(transactionMachine(settings), transactionWatch(ports.logger))
  const markerDelivery = new MarkerDelivery(ports)
  const partitionOf = (transactionalId: string): number | undefined => {
    const topic = ports.metadata.topic('__transaction_state')
    return topic && partitionFor(transactionalId, topic.partitionCount)
  }
  const shards: TransactionShards = new Shards({
    machine: () => machine,
    ports,
    partitionOf,
    // Called once a PrepareCommit or PrepareAbort is replicated. Writes the markers to the partitions, and then completes the transaction.
    perform({ transaction: prepared }, shard) {
      markerDelivery.send(prepared, shard.leaderEpoch, async () => {
        const error = await shard.ask<KafkaErrorName>(ticket => ({ kind: 'complete', ticket, prepared }), returnError)
        // Returning false causes a retry. After NOT_COORDINATOR, the new coordinator completes the transaction.
        return error === 'NONE' || error === 'NOT_COORDINATOR'
      })
    },
  })
  return {
    leadership: {
      elected: log => shards.elected(log),
      resigned(partition, leaderEpoch) {
        shards.resigned(partition, leaderEpoch)
        if (shards.shard(partition) === undefined)
          markerDelivery.stop(transactionalId => partitionOf(transactionalId) === partition)
      },
    },
    partitionOf,
    ...createRequestHandlers(shards, markerDelivery, createProducerIds(ports.producerIds), settings),
    ...createQueryHandlers(shards),
    close() {
      markerDelivery.close()
      shards.close()
    },
  }
}

/** The `toErrorResponse` for a request whose response is just an error name. */
const returnError = (error: KafkaErrorName): KafkaErrorName => error

function createRequestHandlers(
  shards: TransactionShards,
  markerDelivery: MarkerDelivery,
  ids: ProducerIds,
  settings: TransactionSettings,
) {
  const init = (transactionalId: string, request: InitProducerIdRequest, freshProducerId?: number): Promise<InitReply> => {
    const { producerId, producerEpoch, transactionTimeoutMs: timeoutMs } = request
    const expected = producerId < 0 ? undefined : { producerId, producerEpoch }
    return shards.ask(
      transactionalId,
      (ticket: Ticket<InitReply>) => ({ kind: 'init', ticket, transactionalId, timeoutMs, expected, freshProducerId }),
      refusedInit,
    )
  }
  const end = (request: RequestFields<EndCommand>, freshProducerId?: number): Promise<EndReply> =>
    shards.ask(
      request.transactionalId,
      (ticket: Ticket<EndReply>) => ({ ...request, kind: 'end', ticket, freshProducerId }),
      refusedEnd,
    )
  const add = (request: RequestFields<AddPartitionsCommand>): Promise<KafkaErrorName> =>
    shards.ask(
      request.transactionalId,
      (ticket: Ticket<KafkaErrorName>) => ({ ...request, kind: 'add-partitions', ticket }),
      returnError,
    )
  return {
    async initProducerId(request: InitProducerIdRequest): Promise<ProducerIdReply> {
      const { transactionalId } = request
      const validationError = findInitError(request, settings)
      if (validationError !== undefined) return refusedInit(validationError)
      if (transactionalId === null) return initIdempotentProducer(ids)
      const reply = await withFreshId(ids, freshId => init(transactionalId, request, freshId))
      if (reply.error !== 'CONCURRENT_TRANSACTIONS') return reply
      await markerDelivery.settled(transactionalId, concurrentWaitMs)
      return withFreshId(ids, freshId => init(transactionalId, request, freshId))
    },
    async addPartitions(request: RequestFields<AddPartitionsCommand>): Promise<KafkaErrorName> {
      if (request.transactionalId === '') return 'INVALID_REQUEST'
      const error = await add(request)
      if (error !== 'CONCURRENT_TRANSACTIONS') return error
      await markerDelivery.settled(request.transactionalId, concurrentWaitMs)
      return add(request)
    },
    verifyPartitions: (request: RequestFields<VerifyCommand>): Promise<KafkaErrorName | readonly KafkaErrorName[]> =>
      shards.ask(
        request.transactionalId,
        (ticket: Ticket<KafkaErrorName | readonly KafkaErrorName[]>) => ({ ...request, kind: 'verify', ticket }),
        returnError,
      ),
    async endTransaction(request: RequestFields<EndCommand>): Promise<ProducerIdReply> {
      if (request.transactionalId === '') return refusedEnd('INVALID_REQUEST')
      return withFreshId(ids, freshId => end(request, freshId))
    },
  }
}

function createQueryHandlers(shards: TransactionShards) {
  return {
    describeTransaction: (transactionalId: string): Promise<DescribedTransaction | KafkaErrorName | undefined> =>
      shards.query<DescribedTransaction | KafkaErrorName | undefined>(
        transactionalId,
        state => describeTransactionIn(state, transactionalId),
        returnError,
      ),
    async listTransactions(filters: TransactionFilters) {
      const lists = await Promise.all(
        shards
          .all()
          .map(shard =>
            shard.query<TransactionListing[] | KafkaErrorName>(
              (state, nowMs) => listTransactionsIn(state, filters, nowMs),
              returnError,
            ),
          ),
      )
      const isLoading = lists.includes('COORDINATOR_LOAD_IN_PROGRESS')
      const error: KafkaErrorName = isLoading ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NONE'
      return { error, transactions: lists.flatMap(list => (typeof list === 'string' ? [] : list)) }
    },
  }
}

/** The state machine cannot allocate producer ids. If it responds that it needs one, the command is run again with a new id. */
async function withFreshId(
  ids: ProducerIds,
  runCommand: (freshProducerId?: number) => Promise<InitReply | EndReply>,
): Promise<ProducerIdReply> {
  let reply = await runCommand()
  if (reply.needsProducerId === true) {
    const freshId = await ids.next()
    if (typeof freshId === 'string') return refusedInit(freshId)
    reply = await runCommand(freshId)
  }
  const { error, producerId, producerEpoch } = reply
  return { error, producerId, producerEpoch }
}

async function initIdempotentProducer(ids: ProducerIds): Promise<ProducerIdReply> {
  const producerId = await ids.next()
  return typeof producerId === 'string' ? refusedInit(producerId) : { error: 'NONE', producerId, producerEpoch: 0 }
}

/** Validates an InitProducerId request (TXN-01), and returns the error, if any. */
function findInitError(request: InitProducerIdRequest, settings: TransactionSettings): KafkaErrorName | undefined {
  const { transactionalId, transactionTimeoutMs, producerId, producerEpoch } = request
  if (transactionalId === '') return 'INVALID_REQUEST'
  const hasProducerId = producerId >= 0
  const hasProducerEpoch = producerEpoch >= 0
  if (hasProducerId !== hasProducerEpoch) return 'INVALID_REQUEST'
  if (transactionalId === null) return undefined
  if (transactionTimeoutMs <= 0 || transactionTimeoutMs > settings.timeoutMsMax) return 'INVALID_TRANSACTION_TIMEOUT'
  return undefined
}

interface ProducerIds {
  /** Returns a producer id that was never used in the cluster (IDEM-01). After an error the client tries again. */
  next(): Promise<number | KafkaErrorName>
}

/** Hands out ids from blocks that the controller allocates (IDEM-01). When a block is used up, all callers wait for one shared request. */
function createProducerIds(blocks: ProducerIdBlocks): ProducerIds {
  let nextId = 0
  let remainingIds = 0
  let pendingRefill: Promise<boolean> | undefined
  const refill = async (): Promise<boolean> => {
    try {
      const block = await blocks.allocate()
      nextId = block.firstProducerId
      remainingIds = block.length
      return true
    } catch {
      // The port logs the reason. Clients learn that the coordinator is loading, and try again.
      return false
    } finally {
      pendingRefill = undefined
    }
  }
  const take = (): number | undefined => {
    if (remainingIds === 0) return undefined
    remainingIds--
    return nextId++
  }
  return {
    async next() {
      for (;;) {
        const producerId = take()
        if (producerId !== undefined) return producerId
        pendingRefill ??= refill()
        if (!(await pendingRefill)) return 'COORDINATOR_LOAD_IN_PROGRESS'
      }
    },
  }
}
