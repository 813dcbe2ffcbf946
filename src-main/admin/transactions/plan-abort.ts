// Plans aborting one transaction: through its coordinator, or with markers if it is hanging.
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import {
  abortHangingTransaction,
  abortTransaction,
  type ActiveProducer,
  describeProducers,
  describeTransaction,
  listTransactions,
} from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { comparePartitions, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { reasonOf, refused } from '../../base/failures.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { ChangeOf } from '../../contract/calls/changes.ts'
import type { Effect } from '../../contract/views/changes.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { harmlessEffect, knownEffect, unknownEffect, warningEffect } from '../changes/effects.ts'
import type { AssessedDifference, PreparedChange } from '../changes/prepared-change.ts'
import { findOldestOpen, toPartitionName } from '../../records/transactions/partition-holders.ts'

const timeoutMs = 5_000
const concurrency = 16
const offsetsTopic = '__consumer_offsets'
const endedText = 'This transaction has already ended.'
const undo = { kind: 'impossible', reason: 'An aborted transaction cannot be committed.' } as const

export async function planAbort(
  client: KafkaClient,
  { transactionalId, startedAtMs }: ChangeOf<'transactions.abort'>,
  signal: AbortSignal,
): Promise<PreparedChange> {
  const fetchTransaction = () => describeTransaction(client, transactionalId, { signal, timeoutMs })
  const { state, producerId, producerEpoch, startTimestampMs, partitions } = await fetchTransaction()
  const isOpen = state === 'Ongoing' && (startedAtMs ?? startTimestampMs) === startTimestampMs
  const affected = await fetchProducers(client, isOpen ? partitions : [], producerId, signal)
  const fencing = warningEffect(
    'Its producer is fenced: the next request fails with ProducerFencedException, and the application has to create a new one.',
  )
  return {
    title: `Abort the transaction of ${transactionalId}`,
    differences: await assessAbort(client, affected, fencing, signal),
    undo,
    blocked: isOpen ? null : endedText,
    precondition: isOpen && [producerId, producerEpoch, startTimestampMs, affected.map(toPartitionName)],
    async apply() {
      // The producer may have gone on while its partitions were being read, and Kafka cannot abort on a condition.
      const latest = await fetchTransaction()
      if (latest.state !== 'Ongoing' || latest.startTimestampMs !== startTimestampMs) throw refused(endedText)
      await abortTransaction(client, transactionalId, { signal })
      return []
    },
    readBack: () => listStillOpen(client, affected, producerId, signal),
  }
}

export async function planHangingAbort(
  client: KafkaClient,
  { producerId, partitions }: ChangeOf<'transactions.abortHanging'>,
  signal: AbortSignal,
): Promise<PreparedChange> {
  const states = await fetchProducers(client, partitions, producerId, signal)
  const affected = states.filter(it => it.own?.transactionStartOffset === it.startOffset)
  const unread = states.filter(it => it.problem !== undefined)
  const unreadText = `${formatList(unread.map(toPartitionName))} could not be read: ${unread[0]?.problem}`
  const marker = harmlessEffect('Its producer is not affected, because the abort markers are written directly.')
  return {
    title: 'Abort the hanging transaction',
    differences: await assessAbort(client, affected, marker, signal),
    undo,
    blocked: unread.length > 0 ? unreadText : affected.length === 0 ? endedText : null,
    precondition: affected.map(it => [toPartitionName(it), it.own?.producerEpoch, it.own?.lastSequence]),
    async apply() {
      const problems: string[] = []
      for (const partition of affected)
        await abortHangingTransaction(client, partition, partition.own as ActiveProducer, { signal }).catch((error: unknown) =>
          problems.push(`${toPartitionName(partition)}: ${reasonOf(error)}`),
        )
      return problems
    },
    readBack: () => listStillOpen(client, affected, producerId, signal),
  }
}

interface PartitionProducers extends TopicPartition {
  /** The transaction's producer, if it has written here. */
  readonly own?: ActiveProducer | undefined
  /** The producer of the oldest other open transaction. */
  readonly other?: ActiveProducer | undefined
  /** Why the producers could not be read. */
  readonly problem?: string
}

function fetchProducers<Partition extends TopicPartition>(
  client: KafkaClient,
  partitions: readonly Partition[],
  producerId: number,
  signal: AbortSignal,
): Promise<(Partition & PartitionProducers)[]> {
  return mapConcurrently(partitions.toSorted(comparePartitions), concurrency, async partition => {
    try {
      const producers = await describeProducers(client, partition, { signal, timeoutMs })
      const own = findOldestOpen(producers.filter(it => it.producerId === producerId))
      return { ...partition, own, other: findOldestOpen(producers.filter(it => it !== own)) }
    } catch (error) {
      signal.throwIfAborted()
      return { ...partition, problem: reasonOf(error) }
    }
  })
}

async function listStillOpen(
  client: KafkaClient,
  affected: readonly PartitionProducers[],
  producerId: number,
  signal: AbortSignal,
): Promise<string[]> {
  const written = affected.flatMap(({ topic, partition, own }) => (own ? { topic, partition, earlier: own } : []))
  return (await fetchProducers(client, written, producerId, signal))
    .filter(it => it.problem !== undefined || it.own?.transactionStartOffset === it.earlier.transactionStartOffset)
    .map(it => `The transaction may still be open in ${toPartitionName(it)}.`)
}

async function assessAbort(
  client: KafkaClient,
  affected: readonly PartitionProducers[],
  producerEffect: Effect,
  signal: AbortSignal,
): Promise<AssessedDifference[]> {
  const withRecords = affected.filter(it => it.topic !== offsetsTopic)
  // Basis: TXN-05, TXN-08, TXN-33
  const lostRecords = `The records that it produced to ${formatList(withRecords.map(toPartitionName))} are lost. They stay in the log, but consumers with isolation.level=read_committed never see them.`
  const lostOffsets = 'Offsets committed in the transaction are discarded, so the application consumes those records again.'
  const recordEffects = [knownEffect('destructive', lostRecords), ...(await describeConsumers(client, withRecords, signal))]
  return affected.map(partition => ({
    name: toPartitionName(partition),
    before: 'open',
    after: 'aborted',
    effects: [...(partition.topic === offsetsTopic ? [warningEffect(lostOffsets)] : recordEffects), producerEffect],
  }))
}

/** Consumers continue only as far as the next open transaction. */
async function describeConsumers(
  client: KafkaClient,
  partitions: readonly PartitionProducers[],
  signal: AbortSignal,
): Promise<Effect[]> {
  const formatNames = (some: readonly TopicPartition[]) => formatList(some.map(toPartitionName))
  const options = { signal, timeoutMs }
  const unread = partitions.filter(it => it.problem !== undefined)
  const blocked = partitions.filter(it => it.other !== undefined)
  const freed = partitions.filter(it => it.own !== undefined && it.other === undefined)
  const effects: Effect[] = []
  if (unread.length > 0) effects.push(unknownEffect(`${formatNames(unread)} could not be checked for other open transactions.`))
  if (blocked.length > 0) {
    const producerIds = [...new Set(blocked.flatMap(it => it.other?.producerId ?? []))]
    const listed = await listTransactions(client, { ...options, producerIds }).catch(() => [])
    const names = producerIds.map(id => listed.find(it => it.producerId === id)?.transactionalId ?? `producer ${id}`)
    effects.push(
      warningEffect(`Consumers of ${formatNames(blocked)} will still wait for the open transaction of ${formatList(names)}.`),
    )
  }
  if (freed.length > 0) {
    const queries = freed.map(({ topic, partition }) => ({ topic, partition, at: 'latest' }) as const)
    const ends = await listOffsets(client, queries, { ...options, isolation: 'read_uncommitted' })
    const count = ends.reduce((sum, { offset }, index) => sum + offset - (freed[index]?.own?.transactionStartOffset ?? offset), 0)
    const waiting = ends.every(it => it.error === 'NONE')
      ? `: up to ${plural(count, 'record')} ${count === 1 ? 'is' : 'are'} waiting, including its own`
      : ''
    effects.push(harmlessEffect(`Consumers of ${formatNames(freed)} can continue${waiting}.`))
  }
  return effects
}
