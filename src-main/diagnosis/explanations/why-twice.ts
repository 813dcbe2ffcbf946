import type { Position } from '../../../broker-core/traffic/consuming/positions.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatAgo, formatCount, plural } from '../../shared/text/numbers.ts'
import { distinct } from '../wording.ts'
import { type ExplanationRule, namePartitions } from './rule.ts'
import { type ExplainedTopic, hasEndedBy, type TopicConsumer } from './subjects.ts'

/** Pairs each position of a group's consumers with the one that began to receive the same partition before it. */
function listSuccessions(group: string, topic: ExplainedTopic) {
  const positions = topic.consumers
    .filter(it => it.group === group)
    .flatMap(consumer => consumer.positions.filter(it => it.deliveredMs !== null).map(it => ({ ...it, consumer })))
    .sort((one, other) => one.partition - other.partition || one.receivingSinceMs - other.receivingSinceMs)
  return positions.flatMap((later, index) => {
    const earlier = positions[index - 1]
    return earlier?.partition === later.partition ? { earlier, later } : []
  })
}

const hasResumedAt = ({ offsets }: TopicConsumer, { partition }: Position, offset: number): boolean =>
  offsets?.partitions.some(it => it.partition === partition && it.resumedAt.includes(offset)) === true

/** Removes counters, times and UUIDs. */
const stripGeneratedParts = (group: string): string => group.replace(/[\da-f-]+/gi, part => (/\d/.test(part) ? '' : part))

export const whyTwice: readonly ExplanationRule[] = [
  {
    id: 'assigned-twice',
    questions: ['twice'],
    setting: 'assign()',
    lab: 'two-groups',
    ofGroupInTopic({ name }, topic) {
      const pair = listSuccessions(name, topic).find(
        ({ earlier, later }) =>
          later.receivingSinceMs <= earlier.requestedMs && !(earlier.consumer.isMember && later.consumer.isMember),
      )
      const twins = topic.consumers.filter(
        it => it.group === name && it.groupNames.length === 1 && !it.isMember && it.counts.concurrentFetches.total > 0,
      )
      const clients = pair === undefined ? twins : [pair.earlier.consumer, pair.later.consumer]
      if (clients.length === 0) return undefined
      const names = formatList(clients.map(it => it.name))
      const fact =
        pair === undefined
          ? `Several consumers named ${names} fetched the same partition of ${topic.name}`
          : `${names} both fetched ${namePartitions(topic, [pair.later])}`
      return {
        sentence: `${fact}, and each gets every record: assign() bypasses the group ${name}, and only subscribe() divides the partitions.`,
        isNotable: true,
        clients,
      }
    },
  },
  {
    id: 'new-group-id',
    questions: ['twice'],
    setting: 'group.id',
    lab: 'new-group',
    ofGroupInTopic({ name }, topic) {
      const own = topic.offsets.find(it => it.groupId === name && it.partitions.some(({ missingMs }) => missingMs > 0))
      if (own === undefined) return undefined
      const isAlike = (group: string) => stripGeneratedParts(group) === stripGeneratedParts(name)
      const related = topic.offsets.filter(it => it.groupId !== name && (it.client === own.client || isAlike(it.groupId)))
      if (related.length === 0 || !related.every(it => hasEndedBy(it, own.counts.lookups.firstMs))) return undefined
      const earlier = distinct(related.map(it => it.groupId))
      return {
        sentence: `${name} is a new group, so it did not continue where ${formatList(earlier, 2)} had stopped in ${topic.name}: committed offsets belong to one group id.`,
        isNotable: earlier.some(isAlike) && !name.startsWith('console-consumer'),
      }
    },
  },
  {
    id: 'offsets-reset',
    questions: ['twice'],
    setting: '--reset-offsets',
    lab: 'new-group',
    ofGroupInTopic({ name, lastReset }, topic, { nowMs }) {
      if (!lastReset?.topics.includes(topic.name) || lastReset.back === 0) return undefined
      return {
        sentence: `The committed offsets of ${name} moved back by ${plural(lastReset.back, 'record')} ${formatAgo(lastReset.atMs, nowMs)}, so those records are delivered again.`,
      }
    },
  },
  {
    id: 'offsets-removed',
    questions: ['twice', 'nothing'],
    setting: 'offsets.retention.minutes',
    lab: 'new-group',
    ofGroupInTopic({ name }, topic) {
      const hasLostOffsets = topic.offsets.some(({ groupId, counts, partitions }) => {
        const committedMs = counts.afterLastRecord.firstMs || counts.steps.firstMs
        return groupId === name && committedMs > 0 && partitions.every(it => it.missingMs > committedMs)
      })
      if (!hasLostOffsets) return undefined
      return {
        sentence: `The offsets that ${name} had committed in ${topic.name} expired or were deleted, so it started again like a new group.`,
        isNotable: true,
      }
    },
  },
  {
    id: 'no-committed-offsets',
    questions: ['twice'],
    setting: 'enable.auto.commit',
    lab: 'delivery',
    ofGroupInTopic({ name, committed }, topic) {
      const clients = topic.consumers.filter(it => it.group === name && it.counts.deliveries.total > 0)
      const hasCommitted = topic.offsets.some(row => row.groupId === name && row.partitions.some(it => it.offset >= 0))
      if (clients.length === 0 || hasCommitted || committed === undefined || committed.some(it => it.topic === topic.name))
        return undefined
      return {
        sentence: `${name} has fetched records of ${topic.name} but has not committed an offset, so after a restart it starts like a new group.`,
        isNotable: clients.some(it => it.groupNames.length === 1 && it.positions.some(({ repeat }) => repeat?.reconnects)),
        clients,
      }
    },
    ofConsumer({ name, topic, groupNames, counts }) {
      if (groupNames.length > 0 || counts.deliveries.total === 0) return undefined
      return {
        sentence: `${name} fetches ${topic} without joining a group or committing, so each instance gets every record of its partitions, and Kafka does not remember where it stopped.`,
        setting: 'group.id',
      }
    },
  },
  {
    id: 'resumed-from-commit',
    questions: ['twice'],
    setting: 'commitSync()',
    lab: 'delivery',
    ofGroupInTopic({ name }, topic) {
      const repeated = topic.consumers
        .filter(it => it.group === name)
        .flatMap(consumer =>
          consumer.positions.flatMap(position => position.repeats.map(({ offset }) => ({ consumer, position, offset }))),
        )
        .filter(({ consumer, position }) => (consumer.offsets?.counts.lookups.lastMs ?? 0) > (position.firstDelivery?.atMs ?? 0))
      const handedOver = listSuccessions(name, topic).flatMap(({ earlier, later }) => {
        const offset = later.firstDelivery?.offset ?? later.offset
        const wasFetched = earlier.requestedMs < later.receivingSinceMs && offset < Math.max(earlier.offset, earlier.deliveredEnd)
        return wasFetched ? { consumer: later.consumer, position: later, offset } : []
      })
      const resumed = [...repeated, ...handedOver].find(it => hasResumedAt(it.consumer, it.position, it.offset))
      if (resumed === undefined) return undefined
      return {
        sentence: `After a restart or rebalance, ${name} resumed ${namePartitions(topic, [resumed.position])} from its committed offset ${formatCount(resumed.offset)}, so the records from there on were fetched again.`,
        clients: [resumed.consumer],
      }
    },
  },
  {
    id: 'several-groups',
    questions: ['twice'],
    setting: 'group.id',
    lab: 'two-groups',
    ofTopic({ name, groupNames }) {
      if (groupNames.length < 2) return undefined
      return {
        sentence: `${formatList(groupNames)} are separate groups, so each of them gets its own copy of the records in ${name}.`,
      }
    },
  },
  {
    id: 'uncommitted-records',
    questions: ['twice'],
    setting: 'commitSync()',
    lab: 'delivery',
    ofGroupInTopic({ name, committed = [] }, topic) {
      const lagging = committed.filter(it => it.topic === topic.name && it.isBehind)
      if (lagging.length === 0) return undefined
      return {
        sentence: `${name} has not committed the last records of ${namePartitions(topic, lagging)}, so a crash or rebalance repeats any of them that it has already processed.`,
      }
    },
  },
  {
    id: 'retries-duplicate',
    questions: ['twice'],
    setting: 'enable.idempotence',
    lab: 'lost-acknowledgement',
    ofProducer({ name, topic, isIdempotent, acks, counts }) {
      if (counts.duplicates.total > 0)
        return {
          sentence: `${name} retried without idempotence, which stored ${plural(counts.duplicates.total, 'record')} in ${topic} again.`,
        }
      if (isIdempotent || acks === 0) return undefined
      return {
        sentence: `${name} is not idempotent, so a retry could store a record in ${topic} twice, although the brokers have not detected that.`,
      }
    },
  },
]
