// Replays records of the metadata log on a metadata image, which is an immutable snapshot of the cluster's brokers, topics and configs.
// A draft collects the changes, and then builds the next image. The previous image is never modified.
import { assert } from '../../kafka/base/assert.ts'
import { ShardedMap, type ShardedMapEdit } from '../../kafka/base/sharded-map.ts'
import { resourceTypes } from '../../kafka/model/config-values.ts'
import {
  changedPartition,
  endpointOf,
  featureRanges,
  hasElr,
  newPartition,
  ownCredential,
  registration,
  changedRegistrationFields,
} from './image-parts.ts'
import {
  configKey,
  quotaEntityKey,
  scramKey,
  type BrokerRegistration,
  type ControllerRegistration,
  type MetadataDelta,
  type MetadataImage,
  type PartitionImage,
  type QuotaImage,
  type ScramCredential,
  type TopicImage,
} from './image.ts'
import type { ClientQuotaRecord, ConfigRecord, MetadataRecord, PartitionChangeRecord, RecordOfType } from './metadata-records.ts'

/**
 * `apply` takes the records in log order, and `finish` returns the next image and what changed. A record about a topic, partition or
 * broker that does not exist fails an assertion, because the controller validates every change before it writes it.
 */
export interface ImageDraft {
  apply(record: MetadataRecord): void
  finish(position: { readonly offset: number; readonly epoch: number }): MetadataDelta
}

export function draftImage(previous: MetadataImage): ImageDraft {
  const draft = new Draft(previous)
  return { apply: record => draft.apply(record), finish: position => draft.finish(position) }
}

/** Applies all `records` and returns only the next image. */
export function evolveImage(
  image: MetadataImage,
  records: readonly MetadataRecord[],
  position: { readonly offset: number; readonly epoch: number },
): MetadataImage {
  const draft = draftImage(image)
  for (const record of records) draft.apply(record)
  return draft.finish(position).next
}

/**
 * Copies on write: each optional map is undefined until its first change, and is otherwise shared with the previous image. Methods such
 * as `ownBrokers` return the draft's own copy. The large maps are `ShardedMap`s, of which an edit copies only the shards that change.
 */
class Draft {
  private readonly previous: MetadataImage
  private brokers: Map<number, BrokerRegistration> | undefined
  private features: Map<string, number> | undefined
  private quotas: Map<string, QuotaImage> | undefined
  private controllers: Map<number, ControllerRegistration> | undefined
  /** The topics by name, and below by id. */
  private byName: ShardedMapEdit<string, TopicImage> | undefined
  private byId: ShardedMapEdit<string, TopicImage> | undefined
  private configs: ShardedMapEdit<string, ReadonlyMap<string, string>> | undefined
  private scramCredentials: Map<string, ScramCredential> | undefined
  private accessControlEntries: Map<string, RecordOfType<'AccessControlEntryRecord'>> | undefined
  private delegationTokens: Map<string, RecordOfType<'DelegationTokenRecord'>> | undefined
  /** "Open" configs and topics are mutable copies of those that records have changed. `finish` moves them into the maps above. */
  private readonly openConfigs = new Map<string, Map<string, string>>()
  private readonly openTopics = new Map<string, { name: string; topicId: string; partitions: PartitionImage[] }>()
  private readonly changedTopicIds = new Set<string>()
  private readonly deletedTopics: TopicImage[] = []
  private nextProducerId: number

  constructor(previous: MetadataImage) {
    this.previous = previous
    this.nextProducerId = previous.nextProducerId
  }

  apply(record: MetadataRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        this.ownBrokers().set(record.brokerId, registration(record))
        return
      case 'UnregisterBrokerRecord':
        this.ownBrokers().delete(record.brokerId)
        return
      case 'FenceBrokerRecord':
        return this.changeBroker(record.id, { fenced: true })
      case 'UnfenceBrokerRecord':
        return this.changeBroker(record.id, { fenced: false })
      case 'BrokerRegistrationChangeRecord':
        return this.changeBroker(record.brokerId, changedRegistrationFields(record))
      case 'TopicRecord':
        this.openTopics.set(record.topicId, { name: record.name, topicId: record.topicId, partitions: [] })
        this.changedTopicIds.add(record.topicId)
        return
      case 'PartitionRecord':
        this.openTopic(record.topicId).partitions[record.partitionId] = newPartition(record)
        return
      case 'PartitionChangeRecord':
        return this.changePartition(record)
      case 'RemoveTopicRecord':
        return this.removeTopic(record.topicId)
      case 'ConfigRecord':
        return this.changeConfig(record)
      case 'FeatureLevelRecord':
        if (record.featureLevel === 0) this.ownFeatures().delete(record.name)
        else this.ownFeatures().set(record.name, record.featureLevel)
        return
      case 'ProducerIdsRecord':
        this.nextProducerId = record.nextProducerId
        return
      case 'ClientQuotaRecord':
        return this.changeQuota(record)
      case 'RegisterControllerRecord':
        this.ownControllers().set(record.controllerId, {
          controllerId: record.controllerId,
          incarnationId: record.incarnationId,
          endpoints: record.endPoints.map(endpointOf),
          features: featureRanges(record.features),
        })
        return
      case 'UnregisterControllerRecord':
        this.ownControllers().delete(record.controllerId)
        return
      case 'ClearElrRecord':
        return this.clearElr(record.topicName)
      default:
        return this.applySecurity(record)
    }
  }

  private applySecurity(record: MetadataRecord): void {
    switch (record.type) {
      case 'UserScramCredentialRecord':
        this.scramCredentials ??= new Map(this.previous.scramCredentials)
        this.scramCredentials.set(scramKey(record.name, record.mechanism), ownCredential(record))
        return
      case 'RemoveUserScramCredentialRecord':
        this.scramCredentials ??= new Map(this.previous.scramCredentials)
        this.scramCredentials.delete(scramKey(record.name, record.mechanism))
        return
      case 'AccessControlEntryRecord':
        this.accessControlEntries ??= new Map(this.previous.accessControlEntries)
        this.accessControlEntries.set(record.id, record)
        return
      case 'RemoveAccessControlEntryRecord':
        this.accessControlEntries ??= new Map(this.previous.accessControlEntries)
        this.accessControlEntries.delete(record.id)
        return
      case 'DelegationTokenRecord':
        this.delegationTokens ??= new Map(this.previous.delegationTokens)
        this.delegationTokens.set(record.tokenId, record)
        return
      case 'RemoveDelegationTokenRecord':
        this.delegationTokens ??= new Map(this.previous.delegationTokens)
        this.delegationTokens.delete(record.tokenId)
        return
      default:
        // No-ops, and the markers of Kafka's metadata transactions and of its migration, which do not change the image.
        return
    }
  }

  finish(position: { readonly offset: number; readonly epoch: number }): MetadataDelta {
    const { previous } = this
    for (const [topicId, topic] of this.openTopics) this.putTopic(topicId, topic)
    for (const [key, values] of this.openConfigs) {
      this.configs ??= startEdit(previous.configs)
      if (values.size === 0) this.configs.delete(key)
      else this.configs.set(key, values)
    }
    const next: MetadataImage = {
      ...position,
      clusterId: previous.clusterId,
      brokers: this.brokers ?? previous.brokers,
      topicsByName: this.byName?.finish() ?? previous.topicsByName,
      topicsById: this.byId?.finish() ?? previous.topicsById,
      configs: this.configs?.finish() ?? previous.configs,
      features: this.features ?? previous.features,
      nextProducerId: this.nextProducerId,
      quotas: this.quotas ?? previous.quotas,
      controllers: this.controllers ?? previous.controllers,
      scramCredentials: this.scramCredentials ?? previous.scramCredentials,
      accessControlEntries: this.accessControlEntries ?? previous.accessControlEntries,
      delegationTokens: this.delegationTokens ?? previous.delegationTokens,
    }
    return {
      previous,
      next,
      changedTopicIds: this.changedTopicIds,
      deletedTopics: this.deletedTopics,
      changedConfigKeys: new Set(this.openConfigs.keys()),
      brokersChanged: this.brokers !== undefined,
      featuresChanged: this.features !== undefined,
      quotasChanged: this.quotas !== undefined,
    }
  }

  private putTopic(topicId: string, topic: TopicImage): void {
    this.byName ??= startEdit(this.previous.topicsByName)
    this.byId ??= startEdit(this.previous.topicsById)
    this.byName.set(topic.name, topic)
    this.byId.set(topicId, topic)
  }

  /** Returns the mutable copy of a topic, which is created on first use. */
  private openTopic(topicId: string): { name: string; topicId: string; partitions: PartitionImage[] } {
    let mutableTopic = this.openTopics.get(topicId)
    if (mutableTopic === undefined) {
      const topic = this.byId?.get(topicId) ?? this.previous.topicsById.get(topicId)
      assert(topic !== undefined, `metadata: record about the unknown topic ${topicId}`)
      mutableTopic = { name: topic.name, topicId, partitions: [...topic.partitions] }
      this.openTopics.set(topicId, mutableTopic)
      this.changedTopicIds.add(topicId)
    }
    return mutableTopic
  }

  private changePartition(record: PartitionChangeRecord): void {
    const topic = this.openTopic(record.topicId)
    const partition = topic.partitions[record.partitionId]
    assert(partition !== undefined, `metadata: change of the unknown partition ${topic.name}-${record.partitionId}`)
    topic.partitions[record.partitionId] = changedPartition(partition, record)
  }

  private removeTopic(topicId: string): void {
    const topic = this.openTopics.get(topicId) ?? this.previous.topicsById.get(topicId)
    assert(topic !== undefined, `metadata: removal of the unknown topic ${topicId}`)
    this.byName ??= startEdit(this.previous.topicsByName)
    this.byId ??= startEdit(this.previous.topicsById)
    this.openTopics.delete(topicId)
    this.changedTopicIds.delete(topicId)
    if (this.byName.get(topic.name)?.topicId === topicId) this.byName.delete(topic.name)
    if (this.byId.delete(topicId)) this.deletedTopics.push(topic)
    // An empty map makes `finish` delete the topic's configs.
    this.openConfigs.set(configKey(resourceTypes.topic, topic.name), new Map())
  }

  private changeConfig(record: ConfigRecord): void {
    const key = configKey(record.resourceType, record.resourceName)
    let values = this.openConfigs.get(key)
    if (values === undefined) {
      values = new Map(this.previous.configs.get(key))
      this.openConfigs.set(key, values)
    }
    if (record.value === null) values.delete(record.name)
    else values.set(record.name, record.value)
  }

  private changeQuota(record: ClientQuotaRecord): void {
    this.quotas ??= new Map(this.previous.quotas)
    const key = quotaEntityKey(record.entity)
    const values = new Map(this.quotas.get(key)?.values)
    if (record.remove) values.delete(record.key)
    else values.set(record.key, record.value)
    if (values.size === 0) this.quotas.delete(key)
    else this.quotas.set(key, { entity: record.entity, values })
  }

  /** Clears the eligible leader replicas (ELR, KIP-966) of one topic, or of all topics if the name is empty. */
  private clearElr(topicName: string): void {
    const topics = topicName === '' ? [...this.previous.topicsById.values()] : [this.previous.topicsByName.get(topicName)]
    for (const topic of topics) {
      if (topic === undefined || !topic.partitions.some(hasElr)) continue
      const mutableTopic = this.openTopic(topic.topicId)
      mutableTopic.partitions = mutableTopic.partitions.map(partition =>
        hasElr(partition) ? { ...partition, eligibleLeaderReplicas: [], lastKnownElr: [] } : partition,
      )
    }
  }

  private changeBroker(brokerId: number, change: Partial<BrokerRegistration>): void {
    const brokers = this.ownBrokers()
    const broker = brokers.get(brokerId)
    assert(broker !== undefined, `metadata: change of the unknown broker ${brokerId}`)
    brokers.set(brokerId, { ...broker, ...change })
  }

  private ownBrokers(): Map<number, BrokerRegistration> {
    return (this.brokers ??= new Map(this.previous.brokers))
  }

  private ownFeatures(): Map<string, number> {
    return (this.features ??= new Map(this.previous.features))
  }

  private ownControllers(): Map<number, ControllerRegistration> {
    return (this.controllers ??= new Map(this.previous.controllers))
  }
}

function startEdit<K extends string | number, V>(map: ReadonlyMap<K, V>): ShardedMapEdit<K, V> {
  if (map instanceof ShardedMap) return map.edit()
  const edit = new ShardedMap<K, V>().edit()
  for (const [key, value] of map) edit.set(key, value)
  return edit
}
