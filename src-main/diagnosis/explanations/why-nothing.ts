import { formatList } from '../../shared/text/lists.ts'
import { formatCount, formatDuration, plural } from '../../shared/text/numbers.ts'
import { rowsOfClient, rowsOfTopic } from '../clients/client-context.ts'
import { identifyLibrary, isTool } from '../libraries.ts'
import { countWithVerb, distinct, formatSeconds } from '../wording.ts'
import { type ExplanationRule, namePartitions } from './rule.ts'
import { findTopicChange, listFilledPartitions, listObservedGroups, listStableMembers, mayHaveRecords } from './subjects.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** A consumer that has just started is expected to have received nothing. */
const startupMs = 5_000
/** Fewer records can end up in one partition by chance. */
const skewRecordsMin = 10
const routineJoinErrors = /MEMBER_ID|REBALANCE|COORDINATOR/

const extractPrefix = (topic: string): string => topic.replace(/[\d._-].*/, '')

export const whyNothing: readonly ExplanationRule[] = [
  {
    id: 'empty-topic',
    questions: ['nothing'],
    setting: 'auto.create.topics.enable',
    lab: 'producer',
    ofTopic({ name, partitions }, { clients, findSimilarTopic }) {
      if (partitions.length === 0 || partitions.some(it => it.endOffset > 0)) return undefined
      const creation = findTopicChange(clients, name, 'auto-created')
      const similar = findSimilarTopic(name)
      const origin = creation ? ` was auto-created when ${creation.clientId || 'a client'} requested it, and` : ''
      const alternative = similar === undefined ? '' : `, but the similarly named ${similar} has records`
      return {
        sentence: `${name}${origin} has never received a record${alternative}.`,
        isNotable: similar !== undefined && (creation ?? findTopicChange(clients, similar, 'auto-created')) !== undefined,
        ...(creation === undefined && { setting: 'send()' }),
      }
    },
  },
  {
    id: 'subscription-matches-nothing',
    questions: ['nothing'],
    setting: 'subscribe()',
    lab: 'consumer',
    ofGroup(group, { countPartitions, findSimilarTopic }) {
      const topics = group.observedMembers.at(-1)?.topics
      const unknown = topics?.find(it => countPartitions(it) === 0)
      if (unknown !== undefined) {
        const similar = findSimilarTopic(unknown)
        const alternative = similar === undefined ? '' : `, but the similarly named ${similar} does`
        return {
          sentence: `${group.name} subscribed to ${unknown}, which does not exist${alternative}.`,
          isNotable: similar !== undefined,
        }
      }
      const members = listStableMembers(group)
      if (members.some(it => it.assignment.length > 0) || group.type === 'streams') return undefined
      if (members.length === 0 && topics?.length !== 0) return undefined
      if (topics?.length === 0)
        return { sentence: `${group.name} was assigned no partitions, because its subscription is empty.`, isNotable: true }
      return {
        sentence: `${group.name} was assigned no partitions, and a subscription matches only the topics that existed at the last metadata refresh.`,
        isNotable: !topics,
      }
    },
  },
  {
    id: 'left-before-assignment',
    questions: ['nothing'],
    setting: 'poll()',
    lab: 'group-forming',
    ofGroup({ name, observedMembers }, { clients, initialRebalanceDelayMs }) {
      const member = observedMembers.at(-1)
      const leftMs = member?.end?.atMs ?? member?.disconnectedMs ?? null
      if (clients === undefined || member?.protocolType !== 'consumer' || leftMs === null) return undefined
      const errors = rowsOfClient(clients.activity.errors, member.client)
      if (member.end?.how === 'expelled' || errors.some(it => it.groupId === name && !routineJoinErrors.test(it.error)))
        return undefined
      const hasSent = (api: string) => member.identity.apis.some(it => it.api === api && it.count.lastMs >= member.firstMs)
      // The admin client of kafkajs joins a group just to set its offsets.
      if (member.assigned !== null && identifyLibrary(member.identity)?.library === 'kafkajs' && hasSent('OffsetCommit'))
        return undefined
      const hasSeenJoin = member.firstMs >= clients.activity.sinceMs
      if (!hasSeenJoin || (member.assigned !== null && (hasSent('Fetch') || member.counts.heartbeats.total > 1))) return undefined
      const wasDelayed = member.assigned === null && member.protocol === 'classic' && initialRebalanceDelayMs
      const delay = wasDelayed ? `, which takes at least ${formatDuration(initialRebalanceDelayMs)} in an empty group` : ''
      const step = member.assigned?.length ? 'its first fetch' : 'it was assigned any partitions'
      return {
        sentence: `${member.name} left ${name} before ${step}: polls return nothing until joining is complete${delay}.`,
        isNotable: true,
        clients: [member],
      }
    },
  },
  {
    id: 'idle-member',
    questions: ['nothing'],
    setting: 'num.partitions',
    lab: 'idle-consumer',
    ofGroup(group, { countPartitions }) {
      const members = listStableMembers(group)
      const ids = new Set(members.map(it => it.memberId))
      const observed = group.observedMembers.filter(it => ids.has(it.memberId))
      const idleIds = new Set(members.filter(it => it.assignment.length === 0).map(it => it.memberId))
      const topics = distinct(members.flatMap(member => member.assignment.map(it => it.topic)))
      // A dead member or differing subscriptions would be the real cause.
      const hasOtherCause = observed.some(it => it.disconnectedMs !== null || it.topics?.some(topic => !topics.includes(topic)))
      if (idleIds.size === 0 || topics.length === 0 || hasOtherCause) return undefined
      const counts = topics.map(countPartitions)
      const total = counts.reduce((sum, count) => sum + count, 0)
      const idle = `${countWithVerb(idleIds.size, 'member', 'is', 'are')} idle`
      const shared = { isNotable: true, clients: observed.filter(it => idleIds.has(it.memberId)) }
      if (members.length > total)
        return {
          ...shared,
          sentence: `${group.name} has ${members.length} members for ${plural(total, 'partition')}, and each partition goes to only one member, so ${idle}.`,
        }
      const largest = Math.max(...counts)
      if (members.length <= largest || observed[0]?.assignors[0] !== 'range') return undefined
      return {
        ...shared,
        sentence: `The range assignor divides each topic separately, and no topic of ${group.name} has more than ${plural(largest, 'partition')}, so ${idle}.`,
        setting: 'partition.assignment.strategy',
      }
    },
    ofGroupInTopic({ name, observedMembers, description }, topic) {
      const idle = observedMembers.findLast(it => it.assigned?.length === 0 && it.topics?.includes(topic.name))
      if (idle === undefined || description?.members.some(it => it.memberId === idle.memberId)) return undefined
      const owners = observedMembers.filter(it => it.assigned?.length && it.firstMs <= idle.lastMs && it.lastMs >= idle.firstMs)
      if (owners.length < topic.partitionCount || (idle.end ?? idle.disconnectedMs) === null) return undefined
      return {
        sentence: `${idle.name} was idle when it left ${name}: ${topic.name} has ${plural(topic.partitionCount, 'partition')}, and each partition goes to only one member.`,
        clients: [idle],
      }
    },
  },
  {
    id: 'started-at-latest',
    questions: ['nothing'],
    setting: 'auto.offset.reset',
    lab: 'new-group',
    ofConsumer({ name, identity, group, groupNames, offsets, positions, counts, maxWaitMs, ignoresCommits }, topic, { nowMs }) {
      const starts = positions.flatMap(({ partition, startAtEnd }) => {
        if (startAtEnd === null || startAtEnd.atMs < Math.max(counts.rewinds.lastMs, offsets?.counts.lookups.firstMs ?? 0))
          return []
        const committed = offsets?.partitions.find(it => it.partition === partition)
        const hadNoOffset = committed !== undefined && committed.missingMs > 0
        // Some clients look up the end offset even if they resume from a commit.
        const hasResumed = committed?.resumedAt.includes(startAtEnd.offset) && (!hadNoOffset || counts.offsets.total > 0)
        const skipped = startAtEnd.offset - (topic.partitions[partition]?.startOffset ?? startAtEnd.offset)
        return skipped > 0 && !hasResumed ? { ...startAtEnd, skipped, hadNoOffset } : []
      })
      const [start] = starts
      if (start === undefined || ignoresCommits) return undefined
      const hasConsumed = counts.deliveries.lastMs >= start.atMs
      // If it has consumed and then stopped, what it is missing are the newer records.
      const hasStopped = positions.every(it => nowMs - it.requestedMs > startupMs + maxWaitMs)
      const hasNewerRecords = positions.some(
        it => (topic.partitions[it.partition]?.endOffset ?? 0) > Math.max(it.offset, it.deliveredEnd),
      )
      if (hasConsumed && hasStopped && hasNewerRecords) return undefined
      const skipped = starts.reduce((sum, it) => sum + it.skipped, 0)
      const reason = start.hadNoOffset ? `${group} had no committed offset, so ` : ''
      return {
        sentence: `${reason}${name} started at the end of ${topic.name}, skipping up to ${plural(skipped, 'earlier record')}.`,
        // An application's group already gets the finding `started-at-end`.
        isNotable: !hasConsumed && (groupNames.length === 0 || isTool(identity)),
      }
    },
  },
  {
    id: 'partial-assignment',
    questions: ['nothing'],
    setting: 'assign()',
    lab: 'consumer',
    ofConsumer({ name, isMember, positions }, topic) {
      if (isMember) return undefined
      const own = new Set(positions.map(it => it.partition))
      const missed = listFilledPartitions(topic).filter(it => !own.has(it.partition))
      if (missed.length === 0) return undefined
      return {
        sentence: `${name} chooses its own partitions and has fetched only ${namePartitions(topic, positions)}, so it misses the records in ${namePartitions(topic, missed)}.`,
        // Several consumers may be dividing the partitions among themselves, as Kafka Streams does to restore its state.
        isNotable: topic.consumers.filter(it => !it.isMember).length === 1 && !name.endsWith('restore-consumer'),
      }
    },
  },
  {
    id: 'open-transaction',
    questions: ['nothing', 'late'],
    setting: 'isolation.level',
    lab: 'killed-copy',
    ofTopic(topic) {
      const blocked = topic.partitions.find(it => (it.lastStableOffset ?? it.endOffset) < it.endOffset)
      const isIrrelevant = topic.consumers.length > 0 && !topic.consumers.some(it => it.isReadCommitted)
      if (blocked === undefined || isIrrelevant) return undefined
      return {
        sentence: `A transaction is open in ${namePartitions(topic, [blocked])}, so read_committed consumers get nothing from offset ${formatCount(blocked.lastStableOffset)} on until it ends, even from other producers.`,
      }
    },
  },
  {
    id: 'aborted-transaction',
    questions: ['nothing'],
    setting: 'isolation.level',
    lab: 'killed-copy',
    ofConsumer({ name, topic, counts, isReadCommitted }) {
      if (!isReadCommitted || counts.abortsSkipped.total === 0) return undefined
      return { sentence: `${name} uses read_committed, so it has skipped the records of aborted transactions in ${topic}.` }
    },
  },
  {
    id: 'records-deleted',
    questions: ['nothing'],
    setting: 'retention.ms',
    lab: 'compaction',
    ofTopic(topic) {
      const { name, config, partitions, producers, consumers } = topic
      const deleted = partitions.reduce((sum, it) => sum + it.startOffset, 0)
      if (deleted === 0 || config?.delete !== true) return undefined
      const isEmpty = listFilledPartitions(topic).length === 0
      const limits = [
        ...(config.retentionMs < 0 ? [] : [`retention.ms (${formatDuration(config.retentionMs)})`]),
        ...(config.retentionBytes < 0 ? [] : ['retention.bytes']),
        'a DeleteRecords request',
      ]
      return {
        sentence: `${isEmpty ? 'All' : 'The oldest'} records of ${name} (${plural(deleted, 'offset')}) were deleted by ${limits.join(' or ')}, whether or not they had been consumed.`,
        isNotable: isEmpty && producers.length > 0 && consumers.some(it => it.counts.deliveries.total === 0),
      }
    },
  },
  {
    id: 'one-partition-used',
    questions: ['nothing'],
    setting: 'record key',
    lab: 'same-key',
    ofTopic(topic) {
      const [used, ...others] = topic.partitions.filter(it => it.endOffset > 0)
      if (used === undefined || used.endOffset < 2 || others.length > 0 || topic.partitionCount === 1) return undefined
      const keyCount = new Set(topic.producers.flatMap(it => it.sample.keys.map(key => key.hashes.murmur2))).size
      const hasKeyless = topic.producers.some(it => it.counts.keyless.total > 0)
      const fact = `All records of ${topic.name} went to partition ${used.partition}, so only one member of a group gets any`
      if (keyCount === 1 && !hasKeyless) return { sentence: `${fact}; all sampled records have the same key.` }
      const detail =
        keyCount === 0 && hasKeyless ? '; they have no key, and a sticky partitioner keeps such records together' : ''
      return { sentence: `${fact}${detail}.`, setting: 'partitioner.class' }
    },
  },
  {
    id: 'empty-partitions-assigned',
    questions: ['nothing'],
    setting: 'record key',
    lab: 'same-key',
    ofGroupInTopic(group, topic) {
      const starved = listStableMembers(group).filter(
        ({ assignment }) =>
          assignment.length > 0 &&
          assignment.every(it => it.topic === topic.name && topic.partitions[it.partition]?.endOffset === 0),
      )
      const used = topic.partitions.filter(it => it.endOffset > 0)
      if (starved.length === 0 || used.length === 0) return undefined
      return {
        sentence: `In ${group.name}, ${countWithVerb(starved.length, 'member', 'has', 'have')} only empty partitions, because all records went to ${namePartitions(topic, used)}.`,
        isNotable: used.some(it => it.endOffset >= skewRecordsMin),
      }
    },
  },
  {
    id: 'not-fetching',
    questions: ['nothing', 'late'],
    setting: 'pause()',
    lab: 'max-poll-interval',
    ofGroupInTopic({ name, observedMembers }, topic) {
      for (const member of observedMembers) {
        const owned = member.assigned?.find(it => it.topic === topic.name)
        if (owned === undefined || (member.end ?? member.disconnectedMs) !== null || topic.partitions.length === 0) continue
        const [consumer] = rowsOfClient(topic.consumers, member.client)
        const fetchTimes = consumer?.positions.map(it => it.requestedMs) ?? []
        const pauseMs = member.lastMs - Math.max(owned.sinceMs, member.counts.heartbeats.firstMs, ...fetchTimes)
        if (pauseMs > startupMs + (consumer?.maxWaitMs ?? 0) && !consumer?.counts.throttled.total)
          return {
            sentence: `${member.name} is still in ${name}, but has not fetched ${topic.name} for ${formatSeconds(pauseMs)}.`,
            clients: [member],
          }
      }
      return undefined
    },
  },
  {
    id: 'members-split-partitions',
    questions: ['nothing'],
    setting: 'group.id',
    lab: 'two-groups',
    ofGroupInTopic(group, topic) {
      const owners = group.observedMembers.filter(member => member.assigned?.some(it => it.topic === topic.name))
      const haveOverlapped = owners.some((member, index) => member.firstMs < (owners[index - 1]?.lastMs ?? 0))
      const current = listStableMembers(group).filter(
        ({ assignment }) => assignment.length === 0 || assignment.some(it => it.topic === topic.name),
      )
      if (current.length < 2 && !haveOverlapped) return undefined
      return {
        sentence: `The members of ${group.name} split the partitions of ${topic.name}, so each record goes to only one of them; a consumer that needs every record needs its own group.`,
      }
    },
  },
  {
    id: 'not-subscribed',
    questions: ['nothing'],
    setting: 'subscribe()',
    lab: 'consumer',
    ofTopic({ name, groupNames }, { clients }) {
      if (!clients?.seesAllClients || clients.activity.forgotten > 0) return undefined
      const consumers = rowsOfTopic(clients.activity.consumed, name)
      if (groupNames.length + consumers.length + listObservedGroups(clients, name).length > 0) return undefined
      return { sentence: `No application has subscribed to ${name} or fetched from it since the cluster was started or reset.` }
    },
    ofGroup({ name, observedMembers, topicNames }, { clients, countPartitions }) {
      const member = observedMembers.findLast(it => (it.end ?? it.disconnectedMs) === null)
      if (clients === undefined || member?.protocol !== 'classic' || !member.topics?.length) return undefined
      const created = clients.activity.topicChanges.filter(
        it => (it.kind === 'created' || it.kind === 'auto-created') && it.lastMs > member.firstMs,
      )
      // A classic member sends topic names, not its pattern, so this guesses which topics a pattern might cover.
      const prefixes = new Set(member.topics.map(extractPrefix))
      const newer = distinct(created.map(it => it.topic)).filter(
        it => !topicNames.includes(it) && prefixes.has(extractPrefix(it)) && countPartitions(it) > 0,
      )
      if (newer.length === 0) return undefined
      const fact = `${name} is not subscribed to ${formatList(newer)}, created after ${member.name} joined`
      return identifyLibrary(member.identity)?.library === 'kafkajs'
        ? { sentence: `${fact}; kafkajs matches a pattern only once, in subscribe().` }
        : { sentence: `${fact}; a pattern matches a new topic only after a metadata refresh.`, setting: 'metadata.max.age.ms' }
    },
  },
  {
    id: 'committed-offsets-win',
    questions: ['nothing'],
    setting: 'auto.offset.reset',
    lab: 'new-group',
    ofGroupInTopic({ name, committed = [], description }, topic, { nowMs }) {
      const filled = listFilledPartitions(topic)
      const offsets = new Map(committed.filter(it => it.topic === topic.name).map(it => [it.partition, it.offset]))
      const positions = filled.flatMap(({ partition, startOffset, endOffset }) => {
        const offset = offsets.get(partition) ?? -1
        return offset > startOffset && offset <= endOffset ? formatSeekPosition({ topic: topic.name, partition, offset }) : []
      })
      if (positions.length === 0 || topic.consumers.some(it => it.group === name && it.ignoresCommits)) return undefined
      const rows = topic.offsets.filter(
        it => it.groupId === name && (it.closedMs !== null || nowMs - it.counts.lookups.lastMs > startupMs),
      )
      const resumed = new Set(rows.flatMap(row => row.partitions.map(it => `${it.partition} ${it.resumedAt.at(-1)}`)))
      const hasResumedAtEnd = filled.every(it => resumed.has(`${it.partition} ${it.endOffset}`))
      const start = hasResumedAtEnd
        ? `resumed from its committed offsets, at the end of ${topic.name}`
        : `resumes from its committed offsets (${formatList(positions, 2)})`
      return {
        sentence: `${name} ${start}; "earliest" or "from the beginning" applies only to a group without offsets.`,
        // With several members, any rebalance makes the group resume.
        isNotable: hasResumedAtEnd && (description?.members.length ?? 0) < 2,
      }
    },
  },
  {
    id: 'transaction-markers',
    questions: ['nothing'],
    setting: 'transactional.id',
    lab: 'killed-copy',
    ofGroupInTopic({ name, committed = [] }, topic) {
      const lagging = committed.filter(it => it.topic === topic.name && it.lag !== null && it.offset < (it.endOffset ?? 0))
      if (!topic.hasTransactions || lagging.length === 0 || lagging.some(it => it.isBehind)) return undefined
      return {
        sentence: `${name} has not committed the last offsets of ${namePartitions(topic, lagging)}, but no record is waiting there: transaction markers count as lag.`,
      }
    },
    ofTopic({ name, hasTransactions }) {
      if (!hasTransactions) return undefined
      return {
        sentence: `Each transaction in ${name} ends with a marker that takes up an offset but is never delivered, so offsets have gaps and lag can stay above 0.`,
      }
    },
  },
  {
    id: 'records-compacted',
    questions: ['nothing'],
    setting: 'cleanup.policy',
    lab: 'compaction',
    ofTopic(topic) {
      if (topic.config?.compact !== true || !mayHaveRecords(topic)) return undefined
      return {
        sentence: `${topic.name} is compacted, so a record can be removed once its key has a newer one, which leaves a gap in the offsets.`,
      }
    },
  },
]
