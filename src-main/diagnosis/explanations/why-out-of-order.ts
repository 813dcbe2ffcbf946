import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { distinct } from '../wording.ts'
import type { ExplanationRule } from './rule.ts'
import { findTopicChange, listFilledPartitions, mayHaveRecords } from './subjects.ts'

export const whyOutOfOrder: readonly ExplanationRule[] = [
  {
    id: 'keyless-records',
    questions: ['out-of-order'],
    setting: 'record key',
    lab: 'same-key',
    ofProducer({ name, topic, counts, sample }) {
      if (counts.keyless.total === 0 || sample.partitions.length < 2) return undefined
      return {
        sentence: `${name} sends records without a key and has used ${plural(sample.partitions.length, 'partition')} of ${topic}, but Kafka keeps order only within a partition.`,
      }
    },
  },
  {
    id: 'partitions-added',
    questions: ['out-of-order'],
    setting: '--partitions',
    lab: 'same-key',
    ofTopic({ name, producers }, { clients }) {
      const grownMs = findTopicChange(clients, name, 'grown')?.lastMs
      const keyed = producers.filter(it => it.sample.keys.length > 0)
      if (grownMs === undefined || !keyed.some(it => it.lastMs > grownMs)) return undefined
      return {
        sentence: `Partitions were added to ${name}, so a key's new records can go to another partition and overtake its old ones.`,
        isNotable: keyed.some(it => it.counts.records.firstMs < grownMs),
      }
    },
  },
  {
    id: 'order-per-partition',
    questions: ['out-of-order'],
    setting: 'record key',
    lab: 'same-key',
    ofTopic(topic) {
      const usedCount = topic.partitions.length === 0 ? topic.partitionCount : listFilledPartitions(topic).length
      if (usedCount < 2) return undefined
      return {
        sentence: `${topic.name} has ${plural(topic.partitionCount, 'partition')}, and Kafka keeps order only within each, so records that must stay in order need the same key.`,
      }
    },
    ofGroup({ name, type, topicNames }) {
      if (type === 'share')
        return {
          sentence: `${name} is a share group, so its members process one partition in parallel, and a released record comes back after later ones.`,
          setting: 'group type',
        }
      if (topicNames.length < 2) return undefined
      return {
        sentence: `${name} consumes ${formatList(topicNames)}, and Kafka keeps no order between topics.`,
        setting: 'subscribe()',
      }
    },
  },
  {
    id: 'several-producers',
    questions: ['out-of-order'],
    setting: 'send()',
    lab: 'producer',
    ofTopic({ name, producers }) {
      const clients = producers.filter(it => it.lastMs >= (producers[0]?.counts.records.firstMs ?? 0))
      if (clients.length < 2) return undefined
      return {
        sentence: `${name} has ${clients.length} producers (${formatList(distinct(clients.map(it => it.name)))}), and a partition stores their records in the order of arrival.`,
        clients,
      }
    },
  },
  {
    id: 'retries-reorder',
    questions: ['out-of-order'],
    setting: 'enable.idempotence',
    lab: 'order-under-retries',
    ofProducer({ name, topic, isIdempotent, acks, counts }) {
      if (isIdempotent || acks === 0 || counts.batches.total < 2) return undefined
      return {
        sentence: `${name} is not idempotent, so if it retries with several requests in flight, a later batch can reach ${topic} first.`,
      }
    },
  },
  {
    id: 'create-time',
    questions: ['out-of-order'],
    setting: 'message.timestamp.type',
    lab: 'producer',
    ofTopic(topic) {
      if (topic.config?.timestampType !== 'CreateTime' || !mayHaveRecords(topic)) return undefined
      return {
        sentence: `Producers set the timestamps in ${topic.name} (CreateTime), and records are delivered by offset, not by timestamp.`,
      }
    },
  },
]
