import { unreachable } from '../../../kafka/base/assert.ts'
import { answer, type Machine, replyTo, nothing } from '../runtime/machine.ts'
import type {
  SendMarkers,
  TransactionCommand,
  TransactionDecision,
  TransactionFact,
  TransactionsState,
  AddPartitionsCommand,
  ProducerIdAndEpoch,
  VerifyCommand,
} from './commands.ts'
import { decideComplete, decideEnd, prepareFencedAbort } from './end.ts'
import { decideInit, refusedInit } from './init-producer-id.ts'
import { decodeTransactionFact, encodeTransactionFact } from './records.ts'
import { type TransactionSettings, transactionalIdsPerPartitionMax } from './settings.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import {
  hasAllPartitions,
  includesPartition,
  isEpochSpent,
  isPrepared,
  next,
  noPartitions,
  type Transaction,
  withPartitions,
} from './transaction.ts'

type TransactionMachine = Machine<TransactionsState, TransactionCommand, TransactionFact, SendMarkers>

/** The transactional ids of one partition of `__transaction_state`. */
export function transactionMachine(settings: TransactionSettings): TransactionMachine {
  return {
    initial: () => new Map(),
    decide: (state, command, nowMs) => decide(state, command, nowMs, settings),
    evolve(state, { transactionalId, transaction }) {
      if (transaction === undefined) state.delete(transactionalId)
      else state.set(transactionalId, transaction)
    },
    encode: encodeTransactionFact,
    decode: decodeTransactionFact,
    loaded: state => afterLoading(state, settings),
  }
}

function decide(
  state: TransactionsState,
  command: TransactionCommand,
  nowMs: number,
  settings: TransactionSettings,
): TransactionDecision {
  switch (command.kind) {
    case 'init':
      if (state.size >= transactionalIdsPerPartitionMax && !state.has(command.transactionalId)) {
        return answer(command.ticket, refusedInit('COORDINATOR_NOT_AVAILABLE'))
      }
      return decideInit(state.get(command.transactionalId), command, nowMs)
    case 'add-partitions':
      return decideAddPartitions(state.get(command.transactionalId), command, nowMs)
    case 'verify':
      return decideVerify(state.get(command.transactionalId), command)
    case 'end':
      return decideEnd(state.get(command.transactionalId), command, nowMs)
    case 'complete':
      return decideComplete(state.get(command.prepared.transactionalId), command, nowMs)
    case 'abort-timed-out':
      return decideAbortTimedOut(state, nowMs, settings)
    case 'expire-ids':
      return decideExpireIds(state, nowMs, settings)
    default:
      return unreachable(command)
  }
}

/** TXN-05: compares the requesting producer with the present one of the transactional id. */
function producerRefusal(transaction: Transaction | undefined, identity: ProducerIdAndEpoch): KafkaErrorName | undefined {
  if (transaction === undefined || transaction.producerId !== identity.producerId) return 'INVALID_PRODUCER_ID_MAPPING'
  if (transaction.producerEpoch !== identity.producerEpoch) return 'PRODUCER_FENCED'
  return isEpochSpent(transaction) ? 'PRODUCER_FENCED' : undefined
}

/** AddPartitionsToTxn and AddOffsetsToTxn: TXN-06, TXN-08. */
function decideAddPartitions(
  transaction: Transaction | undefined,
  command: AddPartitionsCommand,
  nowMs: number,
): TransactionDecision {
  const { ticket, topics, clientVersion, transactionalId } = command
  // Checked before the producer: while markers are being written, the request may use the producer id that the end of the
  // transaction assigned (TXN-23).
  const isEnding = transaction !== undefined && isPrepared(transaction)
  const refusal = isEnding ? 'CONCURRENT_TRANSACTIONS' : producerRefusal(transaction, command)
  if (transaction === undefined || refusal !== undefined) return answer(ticket, refusal ?? 'INVALID_PRODUCER_ID_MAPPING')
  const isOpen = transaction.status === 'Ongoing'
  if (isOpen && hasAllPartitions(transaction.partitions, topics)) return answer(ticket, 'NONE')
  const grown = next(transaction, {
    status: 'Ongoing',
    partitions: withPartitions(isOpen ? transaction.partitions : noPartitions, topics),
    startMs: isOpen ? transaction.startMs : nowMs,
    lastUpdateMs: nowMs,
    clientVersion,
    // With a new transaction the client shows that it knows its epoch, so the previous one is fenced for good.
    previousEpoch: isOpen ? transaction.previousEpoch : -1,
  })
  return { facts: [{ transactionalId, transaction: grown }], replies: [replyTo(ticket, 'NONE')], timers: [], effects: [] }
}

/** TXN-20: may this producer write to these partitions now? */
function decideVerify(transaction: Transaction | undefined, command: VerifyCommand): TransactionDecision {
  const refusal = producerRefusal(transaction, command)
  if (transaction === undefined || refusal !== undefined) return answer(command.ticket, refusal ?? 'INVALID_PRODUCER_ID_MAPPING')
  if (isPrepared(transaction)) return answer(command.ticket, 'CONCURRENT_TRANSACTIONS')
  const isOpen = transaction.status === 'Ongoing'
  const errors = command.topics.flatMap(({ topic, partitions }) =>
    partitions.map(
      (partition): KafkaErrorName =>
        isOpen && includesPartition(transaction.partitions, topic, partition) ? 'NONE' : 'TRANSACTION_ABORTABLE',
    ),
  )
  return answer(command.ticket, errors)
}

/** Transactions that one run aborts, or ids that one run removes, at most; the next one goes on, soon. */
const perRunMax = 1_000
const nextRunMs = 20

/** TXN-13 */
function decideAbortTimedOut(state: TransactionsState, nowMs: number, settings: TransactionSettings): TransactionDecision {
  const facts: TransactionFact[] = []
  const effects: SendMarkers[] = []
  for (const transaction of state.values()) {
    if (transaction.status !== 'Ongoing' || transaction.startMs + transaction.timeoutMs > nowMs) continue
    const aborting = prepareFencedAbort(transaction, nowMs, transaction.producerEpoch)
    facts.push(...aborting.facts)
    effects.push(...aborting.effects)
    if (facts.length >= perRunMax) break
  }
  return {
    facts,
    effects,
    replies: [],
    timers: [timeoutTimer(facts.length < perRunMax ? settings.timeoutCheckIntervalMs : nextRunMs)],
  }
}

/** TXN-14 */
function decideExpireIds(state: TransactionsState, nowMs: number, settings: TransactionSettings): TransactionDecision {
  const facts: TransactionFact[] = []
  for (const transaction of state.values()) {
    if (!isIdle(transaction) || transaction.lastUpdateMs + settings.transactionalIdExpirationMs > nowMs) continue
    facts.push({ transactionalId: transaction.transactionalId, transaction: undefined })
    if (facts.length >= perRunMax) break
  }
  return { ...nothing, facts, timers: [expiryTimer(facts.length < perRunMax ? settings.expirationCheckIntervalMs : nextRunMs)] }
}

const isIdle = ({ status }: Transaction): boolean =>
  status === 'Empty' || status === 'CompleteCommit' || status === 'CompleteAbort'

/** TXN-15: transactions that were prepared when the coordinator moved get their markers again. */
function afterLoading(state: TransactionsState, settings: TransactionSettings): TransactionDecision {
  const effects: SendMarkers[] = []
  for (const transaction of state.values()) if (isPrepared(transaction)) effects.push({ kind: 'send-markers', transaction })
  return {
    ...nothing,
    effects,
    timers: [timeoutTimer(settings.timeoutCheckIntervalMs), expiryTimer(settings.expirationCheckIntervalMs)],
  }
}

const timeoutTimer = (delayMs: number) => ({ key: 'abort-timed-out', delayMs, command: { kind: 'abort-timed-out' } }) as const

const expiryTimer = (delayMs: number) => ({ key: 'expire-ids', delayMs, command: { kind: 'expire-ids' } }) as const
