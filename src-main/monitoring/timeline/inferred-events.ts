// Infers events that happened between two polls of a remote cluster, from the epochs and timestamps that they have changed.
import { plural } from '../../shared/text/numbers.ts'
import type { ClusterMetadata, PartitionMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { newEvent, type ReportedEvent, type NewEvent } from './reported-event.ts'
import type { TransactionDescription } from '../../../broker-core/client/admin/transactions.ts'
import { describeQuorum, type QuorumDescription } from '../../../broker-core/client/admin/cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'

type Leader = Pick<QuorumDescription, 'leaderId' | 'leaderEpoch'>

/** Detects re-elections of the same controller, which only show in the leader epoch. */
export function createQuorumPoll(client: KafkaClient): (atMs: number, signal: AbortSignal) => Promise<ReportedEvent[]> {
  let before: (Leader & { readonly atMs: number }) | undefined
  return async (atMs, signal) => {
    const now = await describeQuorum(client, { signal, timeoutMs: 5_000 }).catch((error: unknown) => {
      // A cluster without a quorum has no such elections.
      if (!isUnsupported(error)) throw error
    })
    if (now === undefined) return []
    const was = before
    before = { leaderId: now.leaderId, leaderEpoch: now.leaderEpoch, atMs }
    return was === undefined ? [] : controllerElectedAgain(was, now, { sinceMs: was.atMs, atMs })
  }
}

export function controllerElectedAgain(
  was: Leader,
  now: Leader,
  times: { readonly sinceMs: number; readonly atMs: number },
): ReportedEvent[] {
  const elections = now.leaderEpoch - was.leaderEpoch
  if (elections < 1 || now.leaderId !== was.leaderId) return []
  const reason = `the controller epoch increased from ${was.leaderEpoch} to ${now.leaderEpoch}`
  const event = newEvent('cluster', `Broker ${now.leaderId} was re-elected as the controller`, {
    ...times,
    brokerId: now.leaderId,
    reason,
  })
  return [{ event, similar: { key: 'controller again', text: n => `The controller was re-elected ${plural(n, 'time')}` } }]
}

/** A transactional id as its coordinator described it at some time. */
export interface SeenTransaction extends TransactionDescription {
  readonly seenMs: number
}

const outcomeByState = new Map([
  ['CompleteCommit', 'committed'],
  ['CompleteAbort', 'aborted'],
])

/**
 * Infers what a transactional id did between two polls. Only its newest transaction can be seen, by its start time. A new
 * producer without a transaction can be seen by the epoch.
 */
export function inferTransactionActivity(before: SeenTransaction, after: SeenTransaction): ReportedEvent[] {
  const { transactionalId, state, startTimestampMs, partitions } = after
  const end = outcomeByState.get(state)
  if (end !== undefined && startTimestampMs > before.startTimestampMs) {
    const topics = [...new Set(partitions.map(it => it.topic))]
    const about = { atMs: startTimestampMs, transactionalId, topic: topics.length === 1 ? (topics[0] ?? null) : null }
    const describeMany = (count: number) => `${transactionalId} ${end} at least ${plural(count, 'transaction')}`
    return [activityReport(`Transaction of ${transactionalId} ${end}`, about, `${end} ${transactionalId}`, describeMany)]
  }
  if (after.producerId === before.producerId && after.producerEpoch <= before.producerEpoch) return []
  if (state !== 'Empty') return []
  const reason =
    after.producerId === before.producerId
      ? `the producer epoch increased from ${before.producerEpoch} to ${after.producerEpoch}`
      : `the producer id changed from ${before.producerId} to ${after.producerId}`
  const about = { atMs: after.seenMs, sinceMs: before.seenMs, transactionalId, reason }
  const describeMany = (count: number) => `New producers of ${transactionalId}, seen ${plural(count, 'time')}`
  return [activityReport(`A new producer of ${transactionalId} started`, about, `producer ${transactionalId}`, describeMany)]
}

const activityReport = (
  text: string,
  about: Pick<NewEvent, 'atMs'> & Partial<NewEvent>,
  key: string,
  describeMany: (count: number) => string,
): ReportedEvent => ({ event: newEvent('transaction', text, about), similar: { key: `passed ${key}`, text: describeMany } })

export interface ClusterSnapshot {
  readonly asOfMs: number
  readonly cluster: ClusterMetadata
}

/** Detects leaders that came and went between two samples. The samples don't show them, but each election increments the leader epoch. */
export function detectMissedElections(before: ClusterSnapshot, after: ClusterSnapshot): ReportedEvent[] {
  const found: ReportedEvent[] = []
  for (const topic of after.cluster.topics.values()) {
    const known = before.cluster.topics.get(topic.name)
    if (known === undefined || known.topicId !== topic.topicId || known.partitions === topic.partitions) continue
    for (const now of topic.partitions) {
      const was = known.partitions[now.partition]
      if (was === undefined || !hadOtherLeader(was, now)) continue
      found.push(reportOtherLeader(topic.name, was, now, { sinceMs: before.asOfMs, atMs: after.asOfMs }))
    }
  }
  return found
}

/** Two elections mean a leader in between. Some versions of Kafka also raise the epoch for each replica that falls out of sync. */
function hadOtherLeader(was: PartitionMetadata, now: PartitionMetadata): boolean {
  if (was.leaderEpoch < 0 || was.leaderId < 0 || now.leaderId < 0) return false
  const lost = was.isr.filter(id => id !== was.leaderId && !now.isr.includes(id)).length
  return now.leaderEpoch - was.leaderEpoch - lost >= 2
}

function reportOtherLeader(
  topic: string,
  was: PartitionMetadata,
  now: PartitionMetadata,
  times: { readonly sinceMs: number; readonly atMs: number },
): ReportedEvent {
  const reason = `its leader epoch increased from ${was.leaderEpoch} to ${now.leaderEpoch}`
  const about = { ...times, topic, partition: now.partition, brokerId: now.leaderId, reason }
  const text = 'briefly had another leader, or none'
  return {
    event: newEvent('election', `${topic}-${now.partition}: ${text}`, about),
    similar: { key: 'led in between', text: count => `${plural(count, 'partition')} ${text}` },
  }
}
