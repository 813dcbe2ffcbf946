import type { CleanupDelay } from '../../contract/views/forecast.ts'
import { formatBytes, formatDuration, plural } from '../../shared/text/numbers.ts'
import { explainCompactionDelay, explainOverdueRetention, generalCleanupDelays } from '../../shared/wording/cleanup-delays.ts'
import { type ExplanationRule, namePartitions, type RuleStatement } from './rule.ts'
import { type ExplainedTopic, findTopicChange, listExpiredPartitions, mayHaveRecords } from './subjects.ts'

const clockToleranceMs = 60_000

const describeDelay = (topic: ExplainedTopic, { sentence, setting }: CleanupDelay): RuleStatement => ({
  sentence: `In ${topic.name}, ${sentence.replace(/^./, first => first.toLowerCase())}`,
  setting,
})

/** Undefined for an empty topic, in which no record can be overdue. */
const findCleanupConfig = (topic: ExplainedTopic) => (mayHaveRecords(topic) ? topic.config : undefined)

export const whyStillHere: readonly ExplanationRule[] = [
  {
    id: 'topic-recreated',
    questions: ['still-here'],
    setting: 'auto.create.topics.enable',
    lab: 'producer',
    ofTopic({ name }, { clients }) {
      const creation = findTopicChange(clients, name, 'auto-created')
      if (creation === undefined || !findTopicChange(clients, name, 'deleted')) return undefined
      return {
        sentence: `${name} was deleted, and then auto-created again when ${creation.clientId || 'a client'} requested its metadata.`,
        isNotable: true,
      }
    },
  },
  {
    id: 'future-timestamps',
    questions: ['still-here'],
    setting: 'message.timestamp.type',
    lab: 'compaction',
    ofTopic(topic, { nowMs }) {
      const config = findCleanupConfig(topic)
      const ahead = topic.partitions.find(({ newestMs = nowMs }) => newestMs > nowMs + clockToleranceMs)
      if (!config?.delete || config.retentionMs < 0 || ahead?.newestMs === undefined) return undefined
      return {
        sentence: `${namePartitions(topic, [ahead])} has a timestamp ${formatDuration(ahead.newestMs - nowMs)} in the future, and retention.ms counts from there for its segment and all later ones.`,
        isNotable: true,
      }
    },
  },
  {
    id: 'retention-pending',
    questions: ['still-here'],
    setting: 'segment.ms',
    lab: 'compaction',
    ofTopic(topic, { isDiskFull, nowMs }) {
      const { forecast } = topic
      const config = findCleanupConfig(topic)
      if (!config?.delete) return undefined
      // With longer retention, such as the default, a segment's worth of expired records is ordinary.
      const isNotable = config.retentionMs < config.segmentMs || config.retentionBytes >= 0
      const expired = listExpiredPartitions(topic, nowMs)
      const isAllExpired = expired.some(({ newestMs = nowMs }) => nowMs - newestMs > config.retentionMs)
      if (forecast?.now ? forecast.now.deletion.segments > 0 : isAllExpired) {
        const interval = forecast?.checks.retentionMs ? `, which runs every ${formatDuration(forecast.checks.retentionMs)}` : ''
        return {
          sentence: `${topic.name} has records that are due for deletion, and they stay until the broker's next retention check${interval}.`,
          setting: 'log.retention.check.interval.ms',
          isNotable,
        }
      }
      const generalDelay = expired.length > 0 ? generalCleanupDelays.expired : undefined
      const delay = forecast?.now ? explainOverdueRetention(forecast.now, nowMs) : generalDelay
      if (isDiskFull && delay?.setting === 'segment.bytes')
        return {
          sentence: `${topic.name} exceeds retention.bytes, but that deletes only whole segments, and frees nothing more while the disk is full. Lower retention.ms instead.`,
          setting: 'retention.ms',
          isNotable,
        }
      return delay && { ...describeDelay(topic, delay), isNotable: isNotable && forecast !== undefined }
    },
  },
  {
    id: 'retention-bytes-per-partition',
    questions: ['still-here'],
    setting: 'retention.bytes',
    lab: 'compaction',
    ofTopic(topic) {
      const config = findCleanupConfig(topic)
      if (!config?.delete || config.retentionBytes < 0) return undefined
      return {
        sentence: `retention.bytes applies to each partition, so with ${plural(topic.partitionCount, 'partition')} ${topic.name} can keep ${formatBytes(config.retentionBytes * topic.partitionCount)}, plus up to one segment per partition.`,
      }
    },
  },
  {
    id: 'compaction-pending',
    questions: ['still-here'],
    setting: 'min.cleanable.dirty.ratio',
    lab: 'compaction',
    ofTopic(topic, { nowMs }) {
      if (!findCleanupConfig(topic)?.compact) return undefined
      const replica = topic.forecast?.now
      if (!replica) return describeDelay(topic, generalCleanupDelays.superseded)
      const segment = replica.segments.find(it => it.compaction !== 'clean' && it.sizeBytes > 0)
      const delay = segment && explainCompactionDelay(replica, segment, nowMs)
      return delay && describeDelay(topic, delay)
    },
  },
  {
    id: 'compact-ignores-retention',
    questions: ['still-here'],
    setting: 'cleanup.policy',
    lab: 'compaction',
    ofTopic(topic) {
      const config = findCleanupConfig(topic)
      if (!config?.compact || config.delete) return undefined
      return {
        sentence: `${topic.name} has cleanup.policy=compact, which ignores retention.ms and retention.bytes, and keeps each key's last record until a tombstone (a null value) follows.`,
      }
    },
  },
  {
    id: 'tombstones-kept',
    questions: ['still-here'],
    setting: 'delete.retention.ms',
    lab: 'compaction',
    ofTopic(topic) {
      const config = findCleanupConfig(topic)
      if (config?.compact) return describeDelay(topic, generalCleanupDelays.tombstone)
      if (config === undefined || !topic.producers.some(it => it.sample.keys.length > 0)) return undefined
      return {
        sentence: `${topic.name} is not compacted, so neither a newer record nor a tombstone removes a key's earlier records.`,
        setting: 'cleanup.policy',
      }
    },
  },
  {
    id: 'consuming-keeps-records',
    questions: ['still-here'],
    setting: 'retention.ms',
    lab: 'two-groups',
    ofTopic(topic) {
      const config = findCleanupConfig(topic)
      if (config === undefined) return undefined
      const limit =
        config.delete && config.retentionMs >= 0
          ? `a retention time of ${formatDuration(config.retentionMs)}`
          : 'no retention time limit'
      return { sentence: `Consuming or committing a record does not delete it, and ${topic.name} has ${limit}.` }
    },
  },
]
