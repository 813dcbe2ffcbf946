// `kafka-transactions.sh`, with the actions, columns and error messages of Kafka's tool. `given` has the values of the options.
import { findHangingTransactions } from '../../../../broker-core/client/admin/hanging-transactions.ts'
import {
  abortHangingTransaction,
  abortTransaction,
  describeListedTransactions,
  describeProducers,
  describeTransaction,
  listTransactions,
} from '../../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { defineCommand, runAction, withAllTopics, type CommandContext } from '../../shell/command.ts'
import { tabbedTable } from '../../shell/columns.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { listClusterPartitions } from '../topics/get-offsets.ts'
import { text, integer } from '../../shell/options.ts'
import { wholeMatch } from '../../shell/topic-pattern.ts'

const options = {
  'transactional-id': text('ID', 'with describe: the transactional id'),
  transactionalId: text('ID', 'with forceTerminateTransaction: the transactional id'),
  'duration-filter': integer('MS', 'with list: only transactions that have been open for longer than this'),
  'transactional-id-pattern': text('PATTERN', 'with list: a regular expression for ids'),
  topic: text('TOPIC', 'the topic'),
  partition: integer('NUMBER', 'the partition'),
  'broker-id': integer('ID', 'with find-hanging: only partitions that this broker leads'),
  'max-transaction-timeout': integer(
    'MINUTES',
    "with find-hanging: the minimum time since the producer's last write (default: 15)",
  ),
  'start-offset': integer('OFFSET', 'with abort: where the transaction begins, as find-hanging shows it'),
  'producer-id': integer('ID', 'with abort, for brokers before Kafka 3.0'),
  'producer-epoch': integer('EPOCH', 'with abort, for brokers before Kafka 3.0'),
  'coordinator-epoch': integer('EPOCH', 'with abort, for brokers before Kafka 3.0'),
}

type Context = CommandContext<typeof options>

export const transactions = defineCommand({
  summary: 'Lists and describes transactions, and aborts hanging ones.',
  options,
  actions: {
    list: 'list the transactional ids',
    describe: 'show the transaction of an id',
    'describe-producers': 'show the active producers of a partition',
    'find-hanging': 'find hanging transactions',
    abort: 'abort a hanging transaction in a partition',
    forceTerminateTransaction: 'terminate the open transaction of an id',
  },
  examples: ['list'],
  run: context =>
    runAction(context, {
      list,
      describe,
      'describe-producers': printProducers,
      'find-hanging': findHanging,
      abort,
      forceTerminateTransaction: terminate,
    }),
})

type Table = readonly (readonly (string | number)[])[]

async function printTable({ io, given }: Context, columnNames: readonly string[], rows: Table): Promise<void> {
  if (!given.json) return io.write(tabbedTable([columnNames, ...rows]))
  const objects = rows.map(cells => Object.fromEntries(columnNames.map((name, index) => [name, cells[index]])))
  await io.write(`${JSON.stringify(objects, null, 2)}\n`)
}

async function list(context: Context): Promise<void> {
  const { 'transactional-id-pattern': pattern, 'duration-filter': minDurationMs } = context.given
  const client = await context.connect()
  const isSelected = pattern === undefined ? () => true : wholeMatch(pattern)
  const matching = (await listTransactions(client)).filter(it => isSelected(it.transactionalId))
  // As in Kafka, a negative duration means no filter.
  const filtersByDuration = minDurationMs !== undefined && minDurationMs >= 0
  const listed = filtersByDuration ? await keepOpenLongerThan(client, matching, minDurationMs) : matching
  const rows = listed.map(it => [it.transactionalId, it.coordinatorId, it.producerId, it.state])
  await printTable(context, ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState'], rows)
}

type ListedTransactions = Awaited<ReturnType<typeof listTransactions>>

async function keepOpenLongerThan(
  client: KafkaClient,
  listed: ListedTransactions,
  durationMs: number,
): Promise<ListedTransactions> {
  const descriptionsById = await describeListedTransactions(client, listed)
  const startTimes = await Promise.all(
    listed.map(async transaction => {
      const id = transaction.transactionalId
      // A transaction that is missing from the batched response is described with a request of its own.
      const { startTimestampMs } = descriptionsById.get(id) ?? (await describeTransaction(client, id))
      return { transaction, startTimestampMs }
    }),
  )
  const startedBeforeMs = client.env.clock.nowMs() - durationMs
  return startTimes.filter(it => isOpen(it) && it.startTimestampMs < startedBeforeMs).map(it => it.transaction)
}

/** The coordinator reports a start time of -1 if no transaction is open. */
const isOpen = ({ startTimestampMs }: { readonly startTimestampMs: number }): boolean => startTimestampMs >= 0

async function describe(context: Context): Promise<void> {
  const id = context.given['transactional-id']
  if (id === undefined) throw new UsageFailure('argument --transactional-id is required')
  const client = await context.connect()
  const transaction = await describeTransaction(client, id)
  const coordinator = await client.coordinator('transaction', id)
  const { startTimestampMs } = transaction
  const columnNames = [
    'CoordinatorId',
    'TransactionalId',
    'ProducerId',
    'ProducerEpoch',
    'TransactionState',
    'TransactionTimeoutMs',
    'CurrentTransactionStartTimeMs',
    'TransactionDurationMs',
    'TopicPartitions',
  ]
  const row = [
    coordinator,
    id,
    transaction.producerId,
    transaction.producerEpoch,
    transaction.state,
    transaction.timeoutMs,
    ...(isOpen(transaction) ? [startTimestampMs, client.env.clock.nowMs() - startTimestampMs] : ['None', 'None']),
    transaction.partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(','),
  ]
  await printTable(context, columnNames, [row])
}

function requirePartition({ topic, partition }: Context['given']): TopicPartition {
  if (topic === undefined || partition === undefined) throw new UsageFailure('arguments --topic and --partition are required')
  return { topic, partition }
}

async function printProducers(context: Context): Promise<void> {
  const partition = requirePartition(context.given)
  const activeProducers = await describeProducers(await context.connect({ topics: [partition.topic] }), partition)
  const columnNames = [
    'ProducerId',
    'ProducerEpoch',
    'LatestCoordinatorEpoch',
    'LastSequence',
    'LastTimestamp',
    'CurrentTransactionStartOffset',
  ]
  const rows = activeProducers.map(it => [
    it.producerId,
    it.producerEpoch,
    it.coordinatorEpoch,
    it.lastSequence,
    it.lastTimestampMs,
    it.transactionStartOffset < 0 ? 'None' : it.transactionStartOffset,
  ])
  await printTable(context, columnNames, rows)
}

/** A transaction hangs if it is still open in a partition, although its coordinator will never end it (KIP-664). */
async function findHanging(context: Context): Promise<void> {
  const { topic, partition, 'broker-id': brokerId, 'max-transaction-timeout': quietMinutes = 15 } = context.given
  if (partition !== undefined && topic === undefined) throw new UsageFailure('The --partition argument requires --topic')
  if (topic === undefined && brokerId === undefined) throw new UsageFailure('find-hanging needs --topic or --broker-id')
  const client = await context.connect(withAllTopics)
  const partitions = listClusterPartitions(client).filter(candidate => {
    if (topic !== undefined && candidate.topic !== topic) return false
    if (partition !== undefined && candidate.partition !== partition) return false
    const leaderId = client.cluster().topics.get(candidate.topic)?.partitions[candidate.partition]?.leaderId
    return brokerId === undefined || leaderId === brokerId
  })
  const hangingTransactions = await findHangingTransactions(client, partitions, { quietMs: quietMinutes * 60_000 })
  const nowMs = client.env.clock.nowMs()
  const columnNames = [
    'Topic',
    'Partition',
    'ProducerId',
    'ProducerEpoch',
    'CoordinatorEpoch',
    'StartOffset',
    'LastTimestamp',
    'Duration(min)',
  ]
  const rows = hangingTransactions.map(it => [
    it.topic,
    it.partition,
    it.producerId,
    it.producerEpoch,
    it.coordinatorEpoch,
    it.transactionStartOffset,
    it.lastTimestampMs,
    Math.floor((nowMs - it.lastTimestampMs) / 60_000),
  ])
  await printTable(context, columnNames, rows)
}

async function abort(context: Context): Promise<void> {
  const partition = requirePartition(context.given)
  const target = requireAbortTarget(context.given)
  const client = await context.connect({ topics: [partition.topic] })
  const producer = 'startOffset' in target ? await findProducerByStartOffset(client, partition, target.startOffset) : target
  await abortHangingTransaction(client, partition, producer)
}

interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
}

/** A transaction is identified by its start offset. Brokers before Kafka 3.0 cannot look that up, so the user can name the producer. */
function requireAbortTarget(given: Context['given']): { readonly startOffset: number } | ProducerIdentity {
  const { 'start-offset': startOffset, 'producer-id': producerId } = given
  if (startOffset !== undefined) return { startOffset }
  if (producerId !== undefined)
    return { producerId, producerEpoch: given['producer-epoch'] ?? -1, coordinatorEpoch: given['coordinator-epoch'] ?? 0 }
  throw new UsageFailure(
    'The transaction to abort must be identified either with --start-offset or with --producer-id, --producer-epoch, and --coordinator-epoch',
  )
}

async function findProducerByStartOffset(
  client: KafkaClient,
  partition: TopicPartition,
  startOffset: number,
): Promise<ProducerIdentity> {
  const producer = (await describeProducers(client, partition)).find(it => it.transactionStartOffset === startOffset)
  if (producer !== undefined) return producer
  throw new CommandFailure(
    `Could not find any open transactions starting at offset ${startOffset} on partition ${partition.topic}-${partition.partition}`,
  )
}

/** `abortTransaction` starts a producer with the same id, which fences the old one. The coordinator then aborts the open transaction. */
async function terminate(context: Context): Promise<void> {
  const transactionalId = context.given.transactionalId ?? context.given['transactional-id']
  if (transactionalId === undefined) throw new UsageFailure('argument --transactionalId is required')
  const client = await context.connect()
  await abortTransaction(client, transactionalId)
}
