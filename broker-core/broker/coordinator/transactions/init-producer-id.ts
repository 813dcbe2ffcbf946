// Decides how the transaction coordinator handles InitProducerId for a transactional id. A decision lists the state to store (`facts`)
// and the responses to send. In the command, `ticket` identifies the waiting request, and
// `expected` is the producer id and epoch of a client that wants to recover (KIP-360). It is undefined for a newly started producer.
import { unreachable } from '../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { replyWithoutChange, replyTo } from '../runtime/machine.ts'
import type { InitCommand, InitReply, TransactionDecision } from './commands.ts'
import type { ProducerIdAndEpoch } from '../../../kafka/model/ids.ts'
import { prepareFencedAbort } from './end.ts'
import {
  epochMax,
  isEpochExhausted,
  isEpochSpent,
  isPrepared,
  applyTransition,
  noEpoch,
  noPartitions,
  noProducerId,
  type Transaction,
} from './transaction.ts'

export const refusedInit = (error: KafkaErrorName): InitReply => ({ error, producerId: noProducerId, producerEpoch: noEpoch })

/** TXN-01 to TXN-05. `transaction` is the current state of the transactional id, or undefined if the id is new. */
export function decideInit(transaction: Transaction | undefined, command: InitCommand, nowMs: number): TransactionDecision {
  if (transaction === undefined) return createTransactionalId(command, nowMs)
  const { ticket, expected } = command
  // A client with an unknown producer id is fenced, except while markers are being written: ending the transaction may have given it a
  // new producer id that is not yet the current one (TXN-23).
  const isUnknownProducer = expected !== undefined && !isPrepared(transaction) && !isKnownProducer(transaction, expected)
  if (isUnknownProducer) return replyWithoutChange(ticket, refusedInit('PRODUCER_FENCED'))
  switch (transaction.status) {
    case 'PrepareCommit':
    case 'PrepareAbort':
    case 'PrepareEpochFence':
      return replyWithoutChange(ticket, refusedInit('CONCURRENT_TRANSACTIONS'))
    case 'Ongoing':
      return abortAndFence(transaction, command, nowMs)
    case 'Empty':
    case 'CompleteCommit':
    case 'CompleteAbort':
      return mustRotate(transaction, expected)
        ? rotateProducerId(transaction, command, nowMs)
        : bumpEpoch(transaction, command, nowMs)
    case 'Dead':
      return replyWithoutChange(ticket, refusedInit('INVALID_PRODUCER_ID_MAPPING'))
    default:
      return unreachable(transaction.status)
  }
}

function createTransactionalId(command: InitCommand, nowMs: number): TransactionDecision {
  const { transactionalId, timeoutMs, freshProducerId } = command
  if (freshProducerId === undefined) return requestProducerId(command)
  return storeAndRespond(command, {
    transactionalId,
    status: 'Empty',
    producerId: freshProducerId,
    producerEpoch: 0,
    previousProducerId: noProducerId,
    nextProducerId: noProducerId,
    previousEpoch: noEpoch,
    timeoutMs,
    partitions: noPartitions,
    startMs: -1,
    lastUpdateMs: nowMs,
    clientVersion: 0,
  })
}

/** TXN-03: accepts the current producer id, and also the previous one from a client that had reached its last epoch. */
function isKnownProducer(transaction: Transaction, expected: ProducerIdAndEpoch): boolean {
  if (expected.producerId === transaction.producerId) return true
  return expected.producerId === transaction.previousProducerId && expected.producerEpoch >= epochMax
}

/** TXN-02: aborts the open transaction, which bumps the epoch. The client is told to retry, and is initialized after the abort. */
function abortAndFence(transaction: Transaction, { ticket, expected }: InitCommand, nowMs: number): TransactionDecision {
  const isZombie = expected !== undefined && expected.producerEpoch !== transaction.producerEpoch
  if (isZombie) return replyWithoutChange(ticket, refusedInit('PRODUCER_FENCED'))
  // If the current producer has sent the request, its epoch is remembered as the previous one, so that its retry is not fenced.
  const abortDecision = prepareFencedAbort(transaction, nowMs, expected?.producerEpoch ?? noEpoch)
  return { ...abortDecision, replies: [replyTo(ticket, refusedInit('CONCURRENT_TRANSACTIONS'))] }
}

/** TXN-04: whether the client needs a new producer id, because the 16-bit epoch cannot be bumped any further. */
function mustRotate(transaction: Transaction, expected: ProducerIdAndEpoch | undefined): boolean {
  if (!isEpochExhausted(transaction)) return false
  if (expected === undefined || expected.producerEpoch === transaction.producerEpoch) return true
  // An abort has used the very last epoch, which no client may get, and the client is retrying with the epoch that it had before.
  return isEpochSpent(transaction) && expected.producerEpoch === transaction.previousEpoch
}

function rotateProducerId(transaction: Transaction, command: InitCommand, nowMs: number): TransactionDecision {
  const { freshProducerId, timeoutMs, expected } = command
  if (freshProducerId === undefined) return requestProducerId(command)
  return storeAndRespond(
    command,
    applyTransition(transaction, {
      ...buildEmptyState(timeoutMs, nowMs),
      producerId: freshProducerId,
      producerEpoch: 0,
      previousProducerId: transaction.producerId,
      previousEpoch: expected?.producerEpoch ?? noEpoch,
    }),
  )
}

function bumpEpoch(transaction: Transaction, command: InitCommand, nowMs: number): TransactionDecision {
  const { expected, timeoutMs } = command
  const change = buildEmptyState(timeoutMs, nowMs)
  if (expected !== undefined && expected.producerEpoch !== transaction.producerEpoch) {
    // A retry of a request that has already bumped the epoch gets the same epoch again.
    const isRetry = transaction.previousEpoch !== noEpoch && expected.producerEpoch === transaction.previousEpoch
    if (!isRetry) return replyWithoutChange(command.ticket, refusedInit('PRODUCER_FENCED'))
    return storeAndRespond(command, applyTransition(transaction, change))
  }
  const previousEpoch = expected === undefined ? noEpoch : transaction.producerEpoch
  return storeAndRespond(
    command,
    applyTransition(transaction, { ...change, producerEpoch: transaction.producerEpoch + 1, previousEpoch }),
  )
}

const buildEmptyState = (timeoutMs: number, nowMs: number) =>
  ({
    status: 'Empty',
    timeoutMs,
    partitions: noPartitions,
    startMs: -1,
    lastUpdateMs: nowMs,
    nextProducerId: noProducerId,
  }) as const

/** Stores the new state, and responds with its producer id and epoch. */
function storeAndRespond({ ticket, transactionalId }: InitCommand, transaction: Transaction): TransactionDecision {
  const { producerId, producerEpoch } = transaction
  return {
    facts: [{ transactionalId, transaction }],
    replies: [replyTo(ticket, { error: 'NONE', producerId, producerEpoch })],
    timers: [],
    effects: [],
  }
}

/** Changes nothing. The caller then allocates a producer id, and repeats the command with it as `freshProducerId`. */
const requestProducerId = ({ ticket }: InitCommand): TransactionDecision =>
  replyWithoutChange(ticket, { ...refusedInit('COORDINATOR_LOAD_IN_PROGRESS'), needsProducerId: true })
