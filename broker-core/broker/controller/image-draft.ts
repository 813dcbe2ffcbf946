// Replays records of the metadata log on a metadata image, which is an immutable snapshot of the cluster's brokers, topics and configs.
// A draft collects the changes, and then builds the next image. The previous image is never modified.
import { assert } from '../../kafka/base/assert.ts'
import { resourceTypes } from '../../kafka/model/config-values.ts'
import { endpointOf, featureRanges, copyCredential, registration, changedRegistrationFields } from './image-parts.ts'
import {
  configKey,
  quotaEntityKey,
  scramKey,
  type BrokerRegistration,
  type ControllerRegistration,
  type MetadataDelta,
  type MetadataImage,
  type QuotaImage,
  type ScramCredential,
} from './image.ts'
import type { ClientQuotaRecord, MetadataRecord, RecordOfType } from './metadata-records.ts'
import { ConfigsDraft, TopicsDraft } from './sharded-drafts.ts'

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

/** Copies on write: each optional map stays undefined until its first change, and the next image shares the unchanged maps. */
class Draft {
  private readonly previous: MetadataImage
  /** Topics and configs can be numerous, so they have drafts of their own, which copy only the parts that change. */
  private readonly topics: TopicsDraft
  private readonly configs: ConfigsDraft
  private brokers: Map<number, BrokerRegistration> | undefined
  private features: Map<string, number> | undefined
  private quotas: Map<string, QuotaImage> | undefined
  private controllers: Map<number, ControllerRegistration> | undefined
  private scramCredentials: Map<string, ScramCredential> | undefined
  private accessControlEntries: Map<string, RecordOfType<'AccessControlEntryRecord'>> | undefined
  private delegationTokens: Map<string, RecordOfType<'DelegationTokenRecord'>> | undefined
  private nextProducerId: number

  constructor(previous: MetadataImage) {
    this.previous = previous
    this.topics = new TopicsDraft(previous)
    this.configs = new ConfigsDraft(previous.configs)
    this.nextProducerId = previous.nextProducerId
  }

  apply(record: MetadataRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        this.editBrokers().set(record.brokerId, registration(record))
        return
      case 'UnregisterBrokerRecord':
        this.editBrokers().delete(record.brokerId)
        return
      case 'FenceBrokerRecord':
        return this.changeBroker(record.id, { fenced: true })
      case 'UnfenceBrokerRecord':
        return this.changeBroker(record.id, { fenced: false })
      case 'BrokerRegistrationChangeRecord':
        return this.changeBroker(record.brokerId, changedRegistrationFields(record))
      case 'TopicRecord':
        return this.topics.create(record)
      case 'PartitionRecord':
        return this.topics.addPartition(record)
      case 'PartitionChangeRecord':
        return this.topics.changePartition(record)
      case 'RemoveTopicRecord':
        return this.removeTopic(record.topicId)
      case 'ConfigRecord':
        return this.configs.change(record)
      case 'FeatureLevelRecord':
        // Level 0 disables the feature.
        if (record.featureLevel === 0) this.editFeatures().delete(record.name)
        else this.editFeatures().set(record.name, record.featureLevel)
        return
      case 'ProducerIdsRecord':
        this.nextProducerId = record.nextProducerId
        return
      case 'ClientQuotaRecord':
        return this.changeQuota(record)
      case 'RegisterControllerRecord':
        this.editControllers().set(record.controllerId, {
          controllerId: record.controllerId,
          incarnationId: record.incarnationId,
          endpoints: record.endPoints.map(endpointOf),
          features: featureRanges(record.features),
        })
        return
      case 'UnregisterControllerRecord':
        this.editControllers().delete(record.controllerId)
        return
      case 'ClearElrRecord':
        return this.topics.clearElr(record.topicName)
      default:
        return this.applySecurity(record)
    }
  }

  private applySecurity(record: MetadataRecord): void {
    switch (record.type) {
      case 'UserScramCredentialRecord':
        this.scramCredentials ??= new Map(this.previous.scramCredentials)
        this.scramCredentials.set(scramKey(record.name, record.mechanism), copyCredential(record))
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
    const next: MetadataImage = {
      ...position,
      clusterId: previous.clusterId,
      brokers: this.brokers ?? previous.brokers,
      ...this.topics.finish(),
      configs: this.configs.finish(),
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
      changedTopicIds: this.topics.changedIds,
      deletedTopics: this.topics.deleted,
      changedConfigKeys: this.configs.listChangedKeys(),
      brokersChanged: this.brokers !== undefined,
      featuresChanged: this.features !== undefined,
      quotasChanged: this.quotas !== undefined,
    }
  }

  private removeTopic(topicId: string): void {
    const removed = this.topics.remove(topicId)
    this.configs.removeResource(configKey(resourceTypes.topic, removed.name))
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

  private changeBroker(brokerId: number, change: Partial<BrokerRegistration>): void {
    const brokers = this.editBrokers()
    const broker = brokers.get(brokerId)
    assert(broker !== undefined, `metadata: change of the unknown broker ${brokerId}`)
    brokers.set(brokerId, { ...broker, ...change })
  }

  private editBrokers(): Map<number, BrokerRegistration> {
    return (this.brokers ??= new Map(this.previous.brokers))
  }

  private editFeatures(): Map<string, number> {
    return (this.features ??= new Map(this.previous.features))
  }

  private editControllers(): Map<number, ControllerRegistration> {
    return (this.controllers ??= new Map(this.previous.controllers))
  }
}
