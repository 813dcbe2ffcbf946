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
  settingChange,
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

interface GrowingTopic {
  readonly atMs: number
  readonly isNew: boolean
  readonly before: number
  readonly configs: string[]
}

interface KnownBroker {
  fenced: boolean
  shuttingDown: boolean
}

/** Converts metadata log records to timeline events. Tracks the current state, so that it can say what each record changed. */
export class MetadataReader {
  readonly #topics = new Map<string, KnownTopic>()
  readonly #brokers = new Map<number, KnownBroker>()
  readonly #configs = new Map<string, string>()
  readonly #features = new Map<string, number>()
  /** Topics that were just created or expanded. Their partitions arrive in several records with the same timestamp. */
  readonly #growing = new Map<string, GrowingTopic>()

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
    const found = records.flatMap(({ atMs, record }) => [...this.#grown(atMs), ...this.#take(record, atMs)])
    return [...found, ...this.#grown(Number.POSITIVE_INFINITY)].sort((a, b) => timeOf(a) - timeOf(b))
  }

  /** Reports the growing topics that are complete, because a later record has arrived. */
  #grown(atMs: number): ReportedEvent[] {
    if (this.#growing.size === 0) return []
    const grown = [...this.#growing].filter(([, growth]) => growth.atMs < atMs)
    for (const [id] of grown) this.#growing.delete(id)
    return grown.flatMap(([id, growth]) => this.#growth(id, growth))
  }

  /** Reports the partitions that have no leader or have replicas out of sync, as events at the given time. */
  unhealthyPartitions(atMs: number): ReportedEvent[] {
    const found: ReportedEvent[] = []
    for (const { name, partitions } of this.#topics.values())
      for (const [partition, after] of partitions.entries()) {
        const before = { ...after, leader: after.leader < 0 ? after.lastLeader : after.leader, isr: after.replicas }
        found.push(...partitionReports({ ...this.#about(name, partition, atMs), before, after, isUnclean: false }))
      }
    return found
  }

  #take(record: MetadataRecord, atMs: number): TimelineReport[] {
    switch (record.type) {
      case 'TopicRecord':
        this.#topics.set(record.topicId, { name: record.name, partitions: [] })
        this.#growing.set(record.topicId, { atMs, isNew: true, before: 0, configs: [] })
        return []
      case 'PartitionRecord': {
        const topic = this.#topics.get(record.topicId)
        if (topic === undefined) return []
        if (!this.#growing.has(record.topicId))
          this.#growing.set(record.topicId, { atMs, isNew: false, before: topic.partitions.length, configs: [] })
        topic.partitions[record.partitionId] = { ...record, lastLeader: record.leader, adding: record.addingReplicas }
        return []
      }
      case 'PartitionChangeRecord':
        return this.#partitionChange(record, atMs)
      case 'RemoveTopicRecord':
        return this.#removedTopic(record.topicId, atMs)
      case 'ConfigRecord':
        return this.#config(record, atMs)
      case 'FeatureLevelRecord':
        return this.#feature(record.name, record.featureLevel, atMs)
      default:
        return this.#broker(record, atMs) ?? otherSetting(record, atMs)
    }
  }

  #partitionChange(record: Extract<MetadataRecord, { type: 'PartitionChangeRecord' }>, atMs: number): ReportedEvent[] {
    const topic = this.#topics.get(record.topicId)
    const before = topic?.partitions[record.partitionId]
    if (topic === undefined || before === undefined) return []
    const after = stateAfter(before, record)
    topic.partitions[record.partitionId] = after
    const isUnclean = record.leaderRecoveryState === 1
    return partitionReports({ ...this.#about(topic.name, record.partitionId, atMs), before, after, isUnclean })
  }

  #about(topic: string, partition: number, atMs: number): Pick<ChangedPartition, 'atMs' | 'topic' | 'partition' | 'absenceOf'> {
    const absenceOf = (id: number) => {
      const broker = this.#brokers.get(id)
      if (broker?.shuttingDown === true) return 'shutting down'
      return broker === undefined || broker.fenced ? 'gone' : undefined
    }
    return { atMs, topic, partition, absenceOf }
  }

  #growth(topicId: string, { atMs, isNew, before, configs }: GrowingTopic): ReportedEvent[] {
    const topic = this.#topics.get(topicId)
    if (topic === undefined) return []
    const { name } = topic
    const count = topic.partitions.length
    // Restoring a snapshot writes the same partitions again.
    if (!isNew && count === before) return []
    // The settings of internal topics are always the same.
    const shown = name.startsWith('__') ? [] : configs.slice(0, settingsShownMax)
    const others = configs.length > settingsShownMax ? [plural(configs.length - settingsShownMax, 'other setting')] : []
    const settings = shown.length === 0 ? '' : ` (${[...shown, ...others].join(', ')})`
    const text = isNew
      ? `Topic ${name} was created with ${plural(count, 'partition')}${settings}`
      : `Topic ${name} grew from ${before} to ${plural(count, 'partition')}`
    const many = isNew
      ? (n: number) => `${plural(n, 'topic')} created`
      : (n: number) => `${plural(n, 'topic')} with more partitions`
    return [{ event: newEvent('topic', text, { atMs, topic: name }), similar: { key: `topic ${isNew}`, text: many } }]
  }

  #removedTopic(topicId: string, atMs: number): ReportedEvent[] {
    const name = this.#topics.get(topicId)?.name
    this.#topics.delete(topicId)
    this.#growing.delete(topicId)
    if (name === undefined) return []
    for (const key of this.#configs.keys()) if (key.startsWith(`${resourceTypes.topic}:${name} `)) this.#configs.delete(key)
    const event = newEvent('topic', `Topic ${name} was deleted`, { atMs, topic: name })
    return [{ event, similar: { key: 'topic deleted', text: n => `${plural(n, 'topic')} deleted` } }]
  }

  #config(record: ConfigRecord, atMs: number): ReportedEvent[] {
    const { resourceType, resourceName, name, value } = record
    const key = `${resourceType}:${resourceName} ${name}`
    const before = this.#configs.get(key)
    if (value === null) this.#configs.delete(key)
    else this.#configs.set(key, value)
    // A new cluster writes its first settings before it has any broker.
    if (before === (value ?? undefined) || this.#brokers.size === 0) return []
    const creation = resourceType === resourceTypes.topic ? this.#creationOf(resourceName) : undefined
    if (creation !== undefined) {
      creation.configs.push(isSecretName(name) ? name : `${name}=${settingText(name, value ?? '')}`)
      return []
    }
    const subject = resourceText(resourceType, resourceName)
    const about = {
      topic: resourceType === resourceTypes.topic ? resourceName : null,
      group: resourceType === resourceTypes.group ? resourceName : null,
      brokerId: resourceType === resourceTypes.broker && resourceName !== '' ? Number(resourceName) : null,
    }
    const event = newEvent('configuration', `${subject}: ${settingChange(name, before, value)}`, { atMs, ...about })
    return [{ event, similar: { key: `config ${subject}`, text: n => `${subject}: ${plural(n, 'setting')} changed` } }]
  }

  /** Finds the topic if it is being created by the current batch of records. */
  #creationOf(name: string): GrowingTopic | undefined {
    for (const [id, growth] of this.#growing) if (growth.isNew && this.#topics.get(id)?.name === name) return growth
    return undefined
  }

  #feature(name: string, level: number, atMs: number): ReportedEvent[] {
    const before = this.#features.get(name)
    this.#features.set(name, level)
    // The first levels belong to the start of a new cluster.
    if (before === undefined || before === level) return []
    const event = newEvent('configuration', `Feature ${name} changed from level ${before} to ${level}`, { atMs })
    return [{ event, similar: { key: 'feature', text: n => `${plural(n, 'feature')} changed` } }]
  }

  /** Undefined if the record is not about a broker. */
  #broker(record: MetadataRecord, atMs: number): TimelineReport[] | undefined {
    switch (record.type) {
      case 'RegisterBrokerRecord': {
        const isNew = !this.#brokers.has(record.brokerId)
        this.#brokers.set(record.brokerId, { fenced: record.fenced, shuttingDown: record.inControlledShutdown })
        return isNew ? [brokerEvent(record.brokerId, 'joined the cluster', atMs)] : []
      }
      case 'UnregisterBrokerRecord':
        this.#brokers.delete(record.brokerId)
        return [brokerEvent(record.brokerId, 'was removed from the cluster', atMs)]
      case 'BrokerRegistrationChangeRecord':
        return this.#registration(record.brokerId, record.fenced, record.inControlledShutdown, atMs)
      case 'FenceBrokerRecord':
        return this.#registration(record.id, 1, 0, atMs)
      case 'UnfenceBrokerRecord':
        return this.#registration(record.id, -1, 0, atMs)
      default:
        return undefined
    }
  }

  #registration(brokerId: number, fenced: number, shuttingDown: number, atMs: number): TimelineReport[] {
    const broker = this.#brokers.get(brokerId)
    if (broker === undefined) return []
    if (shuttingDown > 0) broker.shuttingDown = true
    const wasFenced = broker.fenced
    if (fenced !== 0) broker.fenced = fenced > 0
    if (fenced < 0 && wasFenced) return [{ endedSpan: fencedSpan(brokerId), atMs }]
    if (fenced <= 0 || wasFenced || broker.shuttingDown) return []
    const text = `Broker ${brokerId} was fenced`
    const about = { atMs, brokerId, level: 'warning', reason: 'it sent no heartbeats', isOpen: true } as const
    return [{ event: newEvent('broker', text, about), similar: neverCombined, span: fencedSpan(brokerId) }]
  }
}

export const fencedSpan = (brokerId: number): string => `fenced ${brokerId}`

const timeOf = (it: TimelineReport): number => ('event' in it ? it.event.atMs : it.atMs)

function brokerEvent(brokerId: number, what: string, atMs: number): ReportedEvent {
  const event = newEvent('broker', `Broker ${brokerId} ${what}`, { atMs, brokerId })
  return { event, similar: { key: `broker ${what}`, text: n => `${plural(n, 'broker')} ${what.replace('was', 'were')}` } }
}

const settings: ReadonlySet<MetadataRecord['type']> = new Set([
  'ClientQuotaRecord',
  'UserScramCredentialRecord',
  'RemoveUserScramCredentialRecord',
  'AccessControlEntryRecord',
  'RemoveAccessControlEntryRecord',
])

/** Reports changes to quotas, SCRAM credentials and ACLs. */
function otherSetting(record: MetadataRecord, atMs: number): ReportedEvent[] {
  if (!settings.has(record.type)) return []
  const event: NewEvent = newEvent('configuration', summarizeRecord(record, new Map()), { atMs })
  return [{ event, similar: { key: record.type, text: n => `${plural(n, 'change')} to quotas, passwords or ACLs` } }]
}
