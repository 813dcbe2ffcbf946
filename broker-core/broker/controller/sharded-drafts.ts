// Collects changes to the two large parts of a metadata image: the topics and the configs. An image is an immutable snapshot of the
// cluster's metadata, so a draft copies a topic or a resource's configs at its first change, and `finish` builds the next image's maps.
// Those are `ShardedMap`s, of which an edit copies only the shards that change. A map without changes is shared with the previous image.
import { assert } from '../../kafka/base/assert.ts'
import { ShardedMap, type ShardedMapEdit } from '../../kafka/base/sharded-map.ts'
import { changedPartition, hasElr, newPartition } from './image-parts.ts'
import { configKey, type MetadataImage, type PartitionImage, type TopicImage } from './image.ts'
import type { ConfigRecord, PartitionChangeRecord, RecordOfType } from './metadata-records.ts'

interface MutableTopic {
  readonly name: string
  readonly topicId: string
  partitions: PartitionImage[]
}

/** A record about a topic or partition that does not exist fails an assertion. */
export class TopicsDraft {
  /** The topics that were created, or in which a partition has changed. */
  readonly changedIds = new Set<string>()
  readonly deleted: TopicImage[] = []
  private readonly previous: MetadataImage
  /** The copies of the changed topics, by id. */
  private readonly copies = new Map<string, MutableTopic>()
  /** The edits of the image's two topic maps. Each is undefined until it is first needed. */
  private byName: ShardedMapEdit<string, TopicImage> | undefined
  private byId: ShardedMapEdit<string, TopicImage> | undefined

  constructor(previous: MetadataImage) {
    this.previous = previous
  }

  create({ name, topicId }: RecordOfType<'TopicRecord'>): void {
    this.copies.set(topicId, { name, topicId, partitions: [] })
    this.changedIds.add(topicId)
  }

  addPartition(record: RecordOfType<'PartitionRecord'>): void {
    this.editTopic(record.topicId).partitions[record.partitionId] = newPartition(record)
  }

  changePartition(record: PartitionChangeRecord): void {
    const topic = this.editTopic(record.topicId)
    const partition = topic.partitions[record.partitionId]
    assert(partition !== undefined, `metadata: change of the unknown partition ${topic.name}-${record.partitionId}`)
    topic.partitions[record.partitionId] = changedPartition(partition, record)
  }

  /** Clears the eligible leader replicas (ELR, KIP-966) of one topic, or of all topics if the name is empty. */
  clearElr(topicName: string): void {
    const isSelected = (topic: TopicImage) => topicName === '' || topic.name === topicName
    const previousTopics = topicName === '' ? this.previous.topicsById.values() : [this.previous.topicsByName.get(topicName)]
    const unchangedTopics = [...previousTopics].filter(topic => topic !== undefined).filter(topic => this.isUnchanged(topic))
    const changedTopics = [...this.copies.values()].filter(isSelected)
    for (const topic of [...unchangedTopics, ...changedTopics]) {
      if (!topic.partitions.some(hasElr)) continue
      const mutableTopic = this.editTopic(topic.topicId)
      mutableTopic.partitions = mutableTopic.partitions.map(partition =>
        hasElr(partition) ? { ...partition, eligibleLeaderReplicas: [], lastKnownElr: [] } : partition,
      )
    }
  }

  /** Returns the removed topic. */
  remove(topicId: string): TopicImage {
    const topic = this.copies.get(topicId) ?? this.previous.topicsById.get(topicId)
    assert(topic !== undefined, `metadata: removal of the unknown topic ${topicId}`)
    this.byName ??= startEdit(this.previous.topicsByName)
    this.byId ??= startEdit(this.previous.topicsById)
    this.copies.delete(topicId)
    this.changedIds.delete(topicId)
    if (this.byName.get(topic.name)?.topicId === topicId) this.byName.delete(topic.name)
    // A topic that was also created in this draft never appeared in an image, so it is not reported as deleted.
    const wasInImage = this.byId.delete(topicId)
    if (wasInImage) this.deleted.push(topic)
    return topic
  }

  finish(): Pick<MetadataImage, 'topicsByName' | 'topicsById'> {
    for (const [topicId, topic] of this.copies) {
      this.byName ??= startEdit(this.previous.topicsByName)
      this.byId ??= startEdit(this.previous.topicsById)
      this.byName.set(topic.name, topic)
      this.byId.set(topicId, topic)
    }
    return {
      topicsByName: this.byName?.finish() ?? this.previous.topicsByName,
      topicsById: this.byId?.finish() ?? this.previous.topicsById,
    }
  }

  /** Whether this draft has neither edited nor removed a topic of the previous image. */
  private isUnchanged({ topicId }: TopicImage): boolean {
    const isRemoved = this.byId !== undefined && this.byId.get(topicId) === undefined
    return !isRemoved && !this.copies.has(topicId)
  }

  /** Returns the mutable copy of a topic, which is created on first use. */
  private editTopic(topicId: string): MutableTopic {
    const existingCopy = this.copies.get(topicId)
    if (existingCopy !== undefined) return existingCopy
    const topic = this.byId?.get(topicId) ?? this.previous.topicsById.get(topicId)
    assert(topic !== undefined, `metadata: record about the unknown topic ${topicId}`)
    const copy: MutableTopic = { name: topic.name, topicId, partitions: [...topic.partitions] }
    this.copies.set(topicId, copy)
    this.changedIds.add(topicId)
    return copy
  }
}

/** Configs are stored per resource, such as a topic or a broker. `configKey` builds a resource's key from its type and name. */
export class ConfigsDraft {
  private readonly previous: MetadataImage['configs']
  /** The copies of the changed resources' configs. A resource whose copy is empty is left out of the next image. */
  private readonly copies = new Map<string, Map<string, string>>()

  constructor(previous: MetadataImage['configs']) {
    this.previous = previous
  }

  /** Sets one config, or removes it if the record's value is null. */
  change(record: ConfigRecord): void {
    const key = configKey(record.resourceType, record.resourceName)
    let values = this.copies.get(key)
    if (values === undefined) {
      values = new Map(this.previous.get(key))
      this.copies.set(key, values)
    }
    if (record.value === null) values.delete(record.name)
    else values.set(record.name, record.value)
  }

  removeResource(key: string): void {
    this.copies.set(key, new Map())
  }

  listChangedKeys(): Set<string> {
    return new Set(this.copies.keys())
  }

  finish(): MetadataImage['configs'] {
    if (this.copies.size === 0) return this.previous
    const edit = startEdit(this.previous)
    for (const [key, values] of this.copies) {
      if (values.size === 0) edit.delete(key)
      else edit.set(key, values)
    }
    return edit.finish()
  }
}

function startEdit<K extends string | number, V>(map: ReadonlyMap<K, V>): ShardedMapEdit<K, V> {
  if (map instanceof ShardedMap) return map.edit()
  const edit = new ShardedMap<K, V>().edit()
  for (const [key, value] of map) edit.set(key, value)
  return edit
}
