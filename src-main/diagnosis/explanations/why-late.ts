import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { identifyLibrary } from '../libraries.ts'
import { formatSeconds, formatTimes } from '../wording.ts'
import { type ExplanationRule, namePartitions } from './rule.ts'
import { findTopicChange, listStableMembers } from './subjects.ts'

const defaultFetchWaitMs = 500
const kafkaGoBatchSize = 100
/** When a member's session expires, the others learn of it with their next heartbeat. */
const takeoverMs = { earliest: -1_000, latest: 10_000 }
/** A producer's first batches can wait this long for its connection and producer id. */
const producerStartupMs = 2_000

export const whyLate: readonly ExplanationRule[] = [
  {
    id: 'fetch-min-bytes',
    questions: ['late'],
    setting: 'fetch.min.bytes',
    lab: 'consumer',
    ofConsumer({ name, topic, minBytes, maxWaitMs, counts: { heldBack, deliveries } }) {
      if (minBytes <= 1 || (heldBack.total === 0 && deliveries.total > 0)) return undefined
      return {
        sentence: `${name} requests at least ${plural(minBytes, 'byte')} per fetch, so the broker holds back smaller amounts of ${topic} for up to ${formatDuration(maxWaitMs)}.`,
        isNotable: heldBack.total > 0 && maxWaitMs > defaultFetchWaitMs,
      }
    },
  },
  {
    id: 'quota',
    questions: ['late'],
    setting: 'consumer_byte_rate',
    lab: 'growing-lag',
    ofConsumer({ name, topic, counts: { throttled } }) {
      if (throttled.total === 0) return undefined
      return {
        sentence: `${name} exceeded a quota, so the brokers throttled its fetches of ${topic} ${formatTimes(throttled.total)}.`,
        isNotable: true,
      }
    },
    ofProducer({ name, topic, counts: { throttled } }) {
      if (throttled.total === 0) return undefined
      return {
        sentence: `${name} exceeded a quota while producing to ${topic}, so the brokers throttled it ${formatTimes(throttled.total)}.`,
        setting: 'producer_byte_rate',
        isNotable: true,
      }
    },
  },
  {
    id: 'waited-for-session-timeout',
    questions: ['late', 'nothing'],
    setting: 'session.timeout.ms',
    lab: 'consumer',
    ofGroup({ name, observedMembers, description }, { consumerSessionTimeoutMs }) {
      const dead = observedMembers.filter(it => it.end === null && it.disconnectedMs !== null && it.assigned?.length)
      const assignedTimes = [...new Set(observedMembers.flatMap(member => member.assigned?.map(it => it.sinceMs) ?? []))]
      const currentIds = new Set(description?.members.map(it => it.memberId))
      for (const member of dead.reverse()) {
        const timeoutMs = member.protocol === 'consumer' ? consumerSessionTimeoutMs : member.sessionTimeoutMs
        if (!timeoutMs) continue
        const expiryMs = member.lastMs + timeoutMs
        const hasWaited = assignedTimes.some(ms => ms >= expiryMs + takeoverMs.earliest && ms <= expiryMs + takeoverMs.latest)
        if (!hasWaited && !currentIds.has(member.memberId)) continue
        return {
          sentence: `${member.name} disconnected without leaving ${name}, so its partitions ${hasWaited ? 'were' : 'are'} not reassigned until the end of its session timeout of ${formatDuration(timeoutMs)}.`,
          // During the wait, the group has the finding `member-gone`.
          isNotable: hasWaited && assignedTimes.every(ms => ms <= expiryMs + takeoverMs.latest),
          clients: [member],
          ...(member.protocol === 'consumer' && { setting: 'group.consumer.session.timeout.ms' }),
        }
      }
      return undefined
    },
  },
  {
    id: 'metadata-age',
    questions: ['late', 'nothing'],
    setting: 'metadata.max.age.ms',
    lab: 'assignors',
    ofGroupInTopic(group, topic, { clients }) {
      const assigned = listStableMembers(group).flatMap(member => member.assignment.filter(it => it.topic === topic.name))
      if (group.type !== 'classic' || !findTopicChange(clients, topic.name, 'grown') || assigned.length === 0) return undefined
      const unassigned = topic.partitions.slice(1 + Math.max(...assigned.map(it => it.partition)))
      if (unassigned.length === 0) return undefined
      return {
        sentence: `${topic.name} has new partitions, and ${group.name} will not consume ${namePartitions(topic, unassigned)} until its leader refreshes its metadata and rebalances.`,
        isNotable: true,
      }
    },
    ofTopic({ name }, { clients }) {
      if (!findTopicChange(clients, name, 'grown')) return undefined
      return {
        sentence: `Partitions were added to ${name}, and running clients use them only after their next metadata refresh, which can take minutes.`,
      }
    },
  },
  {
    id: 'producer-linger',
    questions: ['late'],
    setting: 'linger.ms',
    lab: 'producer',
    ofProducer({ name, topic, identity, counts: { batches, delayed, delayMs, throttled } }) {
      const hasLinger = identifyLibrary(identity)?.library !== 'kafkajs'
      if (!hasLinger || throttled.total > 0 || 2 * delayed.total <= batches.total) return undefined
      const averageMs = Math.round(delayMs.total / delayed.total)
      if (delayed.seconds < 2 && averageMs < producerStartupMs) return undefined
      const delay = averageMs < 1_000 ? formatDuration(averageMs) : formatSeconds(averageMs)
      return {
        sentence: `Most batches from ${name} reached ${topic} about ${delay} after their first timestamp; a producer holds a batch until it is full, flushed or has lingered long enough.`,
      }
    },
  },
  {
    // kafka-go sets the timestamps when it sends a batch, so they don't show how long the batch has waited.
    id: 'writer-batch-timeout',
    questions: ['late'],
    setting: 'linger.ms',
    lab: 'producer',
    ofProducer({ name, topic, identity, counts: { records, batches } }) {
      if (identifyLibrary(identity)?.library !== 'kafka-go' || records.total >= kafkaGoBatchSize * batches.total) return undefined
      return {
        sentence: `${name} sends small batches to ${topic}, and by default, kafka-go's Writer holds a batch of fewer than ${kafkaGoBatchSize} records for 1 s.`,
      }
    },
  },
  {
    id: 'waits-for-transaction',
    questions: ['late'],
    setting: 'isolation.level',
    lab: 'killed-copy',
    ofConsumer({ name, isReadCommitted }, topic) {
      if (!isReadCommitted || !topic.hasTransactions) return undefined
      return {
        sentence: `${name} uses read_committed, so it gets a record of ${topic.name} only after every transaction up to that offset has ended.`,
      }
    },
  },
  {
    id: 'initial-rebalance-delay',
    questions: ['late'],
    setting: 'group.initial.rebalance.delay.ms',
    lab: 'group-forming',
    ofGroup({ name, observedMembers }, { initialRebalanceDelayMs }) {
      if (!initialRebalanceDelayMs || observedMembers.at(-1)?.protocol !== 'classic') return undefined
      return {
        sentence: `When the first member joins ${name}, the coordinator waits ${formatDuration(initialRebalanceDelayMs)} for others before partitions are assigned.`,
      }
    },
  },
]
