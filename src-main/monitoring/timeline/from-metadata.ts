import { plural } from '../../shared/text/numbers.ts'
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import type { MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import type { ConfigRecord, MetadataRecord } from '../../../broker-core/broker/controller/metadata-records.ts'
import type { StoredMetadataRecord } from '../../log-files/metadata/metadata-history.ts'
import { isSecretName, resourceText, summarizeRecord } from '../../log-files/metadata/record-descriptions.ts'
import { partitionReports, stateAfter, type ChangedPartition, type LoggedPartition } from './from-partition-change.ts'
import {
  newEvent,
  type ReportedEvent,
  type NewEvent,
  formatSettingChange,
  settingText,
  neverCombined,
  type TimelineReport,
} from './reported-event.ts'

/** The number of configs listed in the text about a new topic. */
const settingsShownMax = 4

interface KnownTopic {
  readonly name: string
  readonly partitions: LoggedPartition[]
}

/** A topic that was just created or got more partitions, and has not been reported yet. */
interface GrowingTopic {
  readonly atMs: number
  readonly isNew: boolean
  /** The previous partition count. */
  readonly before: number
  /** The configs that a new topic was created with, as `name=value`. */
  readonly configs: string[]
}

interface KnownBroker {
  fenced: boolean
  shuttingDown: boolean
}

/**
 * Converts KRaft metadata log records to timeline events. Tracks the current state, so that it can say what each record changed. Each event
 * is reported with a `similar` rule, with which the timeline combines a burst of events with the same key, as in "12 topics created".
 */
export class MetadataReader {
  readonly #topics = new Map<string, KnownTopic>()
  readonly #brokers = new Map<number, KnownBroker>()
  /** The config values by `RESOURCE_TYPE:RESOURCE_NAME CONFIG_NAME`. */
  readonly #configs = new Map<string, string>()
  readonly #features = new Map<string, number>()
  /** Topics that were just created or expanded. Their partitions arrive in several records with the same timestamp. */
  readonly #growingTopics = new Map<string, GrowingTopic>()

  constructor(start: MetadataImage) {
    for (const [id, { name, partitions }] of start.topicsById)
      this.#topics.set(id, {
        name,
        partitions: partitions.map(it => ({ ...it, lastLeader: it.lastKnownElr[0] ?? it.leader, adding: it.addingReplicas })),
      })
    for (const [id, broker] of start.brokers)
      this.#brokers.set(id, { fenced: broker.fenced, shuttingDown: broker.inControlledShutdown })
    for (const [key, values] of start.configs) for (const [name, value] of values) this.#configs.set(`${key} ${name}`, value)
    for (const [name, level] of start.features) this.#features.set(name, level)
  }

  read(records: readonly StoredMetadataRecord[]): TimelineReport[] {
    const reports = records.flatMap(({ atMs, record }) => [...this.#flushGrowingTopics(atMs), ...this.#applyRecord(record, atMs)])
    return [...reports, ...this.#flushGrowingTopics(Number.POSITIVE_INFINITY)].sort((a, b) => timeOf(a) - timeOf(b))
  }

  /** Reports and forgets the growing topics from before `atMs`. All of their records have been read by then. */
  #flushGrowingTopics(atMs: number): ReportedEvent[] {
    if (this.#growingTopics.size === 0) return []
    const completeTopics = [...this.#growingTopics].filter(([, growth]) => growth.atMs < atMs)
    for (const [id] of completeTopics) this.#growingTopics.delete(id)
    return completeTopics.flatMap(([id, growth]) => this.#reportGrowth(id, growth))
  }

  /** Reports the partitions that have no leader or have replicas out of sync, as events at the given time. */
  unhealthyPartitions(atMs: number): ReportedEvent[] {
    const events: ReportedEvent[] = []
    for (const { name, partitions } of this.#topics.values())
      for (const [partition, after] of partitions.entries()) {
        // Comparing the partition with a healthy version of itself yields the events that describe its problems.
        const before = { ...after, leader: after.leader < 0 ? after.lastLeader : after.leader, isr: after.replicas }
        events.push(...partitionReports({ ...this.#describePartition(name, partition, atMs), before, after, isUnclean: false }))
      }
    return events
  }

  #applyRecord(record: MetadataRecord, atMs: number): TimelineReport[] {
    switch (record.type) {
      case 'TopicRecord':
        this.#topics.set(record.topicId, { name: record.name, partitions: [] })
        this.#growingTopics.set(record.topicId, { atMs, isNew: true, before: 0, configs: [] })
        return []
      case 'PartitionRecord': {
        const topic = this.#topics.get(record.topicId)
        if (topic === undefined) return []
        if (!this.#growingTopics.has(record.topicId))
          this.#growingTopics.set(record.topicId, { atMs, isNew: false, before: topic.partitions.length, configs: [] })
        topic.partitions[record.partitionId] = { ...record, lastLeader: record.leader, adding: record.addingReplicas }
        return []
      }
      case 'PartitionChangeRecord':
        return this.#applyPartitionChange(record, atMs)
      case 'RemoveTopicRecord':
        return this.#applyTopicRemoval(record.topicId, atMs)
      case 'ConfigRecord':
        return this.#applyConfig(record, atMs)
      case 'FeatureLevelRecord':
        return this.#applyFeatureLevel(record.name, record.featureLevel, atMs)
      default:
        return this.#applyBrokerRecord(record, atMs) ?? reportAccessOrQuotaChange(record, atMs)
    }
  }

  #applyPartitionChange(record: Extract<MetadataRecord, { type: 'PartitionChangeRecord' }>, atMs: number): ReportedEvent[] {
    const topic = this.#topics.get(record.topicId)
    const before = topic?.partitions[record.partitionId]
    if (topic === undefined || before === undefined) return []
    const after = stateAfter(before, record)
    topic.partitions[record.partitionId] = after
    // State 1 is RECOVERING, which an unclean election sets.
    const isUnclean = record.leaderRecoveryState === 1
    return partitionReports({ ...this.#describePartition(topic.name, record.partitionId, atMs), before, after, isUnclean })
  }

  /** `absenceOf` tells why a broker is unavailable, so that an event can give the reason for an election or an ISR change. */
  #describePartition(
    topic: string,
    partition: number,
    atMs: number,
  ): Pick<ChangedPartition, 'atMs' | 'topic' | 'partition' | 'absenceOf'> {
    const absenceOf = (id: number) => {
      const broker = this.#brokers.get(id)
      if (broker?.shuttingDown === true) return 'shutting down'
      return broker === undefined || broker.fenced ? 'gone' : undefined
    }
    return { atMs, topic, partition, absenceOf }
  }

  #reportGrowth(topicId: string, { atMs, isNew, before, configs }: GrowingTopic): ReportedEvent[] {
    const topic = this.#topics.get(topicId)
    if (topic === undefined) return []
    const { name } = topic
    const count = topic.partitions.length
    // Restoring a snapshot writes the same partitions again.
    if (!isNew && count === before) return []
    // The settings of internal topics are always the same.
    const shownConfigs = name.startsWith('__') ? [] : configs.slice(0, settingsShownMax)
    const others = configs.length > settingsShownMax ? [plural(configs.length - settingsShownMax, 'other setting')] : []
    const settings = shownConfigs.length === 0 ? '' : ` (${[...shownConfigs, ...others].join(', ')})`
    const text = isNew
      ? `Topic ${name} was created with ${plural(count, 'partition')}${settings}`
      : `Topic ${name} grew from ${before} to ${plural(count, 'partition')}`
    const describeSeveral = isNew
      ? (n: number) => `${plural(n, 'topic')} created`
      : (n: number) => `${plural(n, 'topic')} with more partitions`
    return [{ event: newEvent('topic', text, { atMs, topic: name }), similar: { key: `topic ${isNew}`, text: describeSeveral } }]
  }

  #applyTopicRemoval(topicId: string, atMs: number): ReportedEvent[] {
    const name = this.#topics.get(topicId)?.name
    this.#topics.delete(topicId)
    this.#growingTopics.delete(topicId)
    if (name === undefined) return []
    for (const key of this.#configs.keys()) if (key.startsWith(`${resourceTypes.topic}:${name} `)) this.#configs.delete(key)
    const event = newEvent('topic', `Topic ${name} was deleted`, { atMs, topic: name })
    return [{ event, similar: { key: 'topic deleted', text: n => `${plural(n, 'topic')} deleted` } }]
  }

  #applyConfig(record: ConfigRecord, atMs: number): ReportedEvent[] {
    const { resourceType, resourceName, name, value } = record
    const key = `${resourceType}:${resourceName} ${name}`
    const before = this.#configs.get(key)
    if (value === null) this.#configs.delete(key)
    else this.#configs.set(key, value)
    // A new cluster writes its first settings before it has any broker.
    if (before === (value ?? undefined) || this.#brokers.size === 0) return []
    const creation = resourceType === resourceTypes.topic ? this.#findTopicInCreation(resourceName) : undefined
    if (creation !== undefined) {
      creation.configs.push(isSecretName(name) ? name : `${name}=${settingText(name, value ?? '')}`)
      return []
    }
    const subject = resourceText(resourceType, resourceName)
    const eventFields = {
      topic: resourceType === resourceTypes.topic ? resourceName : null,
      group: resourceType === resourceTypes.group ? resourceName : null,
      brokerId: resourceType === resourceTypes.broker && resourceName !== '' ? Number(resourceName) : null,
    }
    const event = newEvent('configuration', `${subject}: ${formatSettingChange(name, before, value)}`, { atMs, ...eventFields })
    return [{ event, similar: { key: `config ${subject}`, text: n => `${subject}: ${plural(n, 'setting')} changed` } }]
  }

  /** Finds the topic if it is being created by the current batch of records. */
  #findTopicInCreation(name: string): GrowingTopic | undefined {
    for (const [id, growth] of this.#growingTopics) if (growth.isNew && this.#topics.get(id)?.name === name) return growth
    return undefined
  }

  #applyFeatureLevel(name: string, level: number, atMs: number): ReportedEvent[] {
    const before = this.#features.get(name)
    this.#features.set(name, level)
    // The first levels belong to the start of a new cluster.
    if (before === undefined || before === level) return []
    const event = newEvent('configuration', `Feature ${name} changed from level ${before} to ${level}`, { atMs })
    return [{ event, similar: { key: 'feature', text: n => `${plural(n, 'feature')} changed` } }]
  }

  /** Undefined if the record is not about a broker. */
  #applyBrokerRecord(record: MetadataRecord, atMs: number): TimelineReport[] | undefined {
    switch (record.type) {
      case 'RegisterBrokerRecord': {
        const isNew = !this.#brokers.has(record.brokerId)
        this.#brokers.set(record.brokerId, { fenced: record.fenced, shuttingDown: record.inControlledShutdown })
        return isNew ? [reportBrokerEvent(record.brokerId, 'joined the cluster', atMs)] : []
      }
      case 'UnregisterBrokerRecord':
        this.#brokers.delete(record.brokerId)
        return [reportBrokerEvent(record.brokerId, 'was removed from the cluster', atMs)]
      case 'BrokerRegistrationChangeRecord':
        return this.#applyRegistrationChange(record.brokerId, record.fenced, record.inControlledShutdown, atMs)
      case 'FenceBrokerRecord':
        return this.#applyRegistrationChange(record.id, 1, 0, atMs)
      case 'UnfenceBrokerRecord':
        return this.#applyRegistrationChange(record.id, -1, 0, atMs)
      default:
        return undefined
    }
  }

  /**
   * Both changes are encoded as in BrokerRegistrationChangeRecord: 1 sets the flag, -1 clears it, and 0 leaves it. Being fenced is an event
   * with a duration: it begins with a report that has a `span` name, and ends with one that repeats the name as `endedSpan`.
   */
  #applyRegistrationChange(brokerId: number, fencedChange: number, shutdownChange: number, atMs: number): TimelineReport[] {
    const broker = this.#brokers.get(brokerId)
    if (broker === undefined) return []
    if (shutdownChange > 0) broker.shuttingDown = true
    const wasFenced = broker.fenced
    if (fencedChange !== 0) broker.fenced = fencedChange > 0
    if (fencedChange < 0 && wasFenced) return [{ endedSpan: fencedSpan(brokerId), atMs }]
    const isNewlyFenced = fencedChange > 0 && !wasFenced
    // Fencing is a normal step of a controlled shutdown.
    if (!isNewlyFenced || broker.shuttingDown) return []
    const text = `Broker ${brokerId} was fenced`
    const eventFields = { atMs, brokerId, level: 'warning', reason: 'it sent no heartbeats', isOpen: true } as const
    return [{ event: newEvent('broker', text, eventFields), similar: neverCombined, span: fencedSpan(brokerId) }]
  }
}

export const fencedSpan = (brokerId: number): string => `fenced ${brokerId}`

const timeOf = (it: TimelineReport): number => ('event' in it ? it.event.atMs : it.atMs)

function reportBrokerEvent(brokerId: number, what: string, atMs: number): ReportedEvent {
  const event = newEvent('broker', `Broker ${brokerId} ${what}`, { atMs, brokerId })
  return { event, similar: { key: `broker ${what}`, text: n => `${plural(n, 'broker')} ${what.replace('was', 'were')}` } }
}

const accessAndQuotaRecordTypes: ReadonlySet<MetadataRecord['type']> = new Set([
  'ClientQuotaRecord',
  'UserScramCredentialRecord',
  'RemoveUserScramCredentialRecord',
  'AccessControlEntryRecord',
  'RemoveAccessControlEntryRecord',
])

/** Reports changes to quotas, SCRAM credentials and ACLs. */
function reportAccessOrQuotaChange(record: MetadataRecord, atMs: number): ReportedEvent[] {
  if (!accessAndQuotaRecordTypes.has(record.type)) return []
  const event: NewEvent = newEvent('configuration', summarizeRecord(record, new Map()), { atMs })
  return [{ event, similar: { key: record.type, text: n => `${plural(n, 'change')} to quotas, passwords or ACLs` } }]
}
