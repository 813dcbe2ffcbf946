// Checks whether topics are co-partitioned, so that equal keys have the same partition number in all of them. It compares the keys that the
// brokers have sampled: `activity.produced` has a row for each producer and topic, with some of its keys and their partitions.
// Example: the key "42" is in partition 1 of orders (Java, murmur2) and in partition 4 of customers (librdkafka, CRC32).
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { SampledKey } from '../../../broker-core/traffic/producing/record-sampler.ts'
import { modelApplications } from '../application-model.ts'
import { type ClientContext, rowsOfTopic } from './client-context.ts'
import { findDisagreements, identifyPartitioner, type KeyedProducer } from './partitioners.ts'

/** One of the joined topics, with a producer of it. */
export interface JoinSide {
  readonly topic: string
  readonly client: KeyedProducer['client']
  /** Undefined if the sampled keys do not identify one. */
  readonly partitioner: KeyedProducer['partitioner'] | undefined
}

export type ProducedKey = JoinSide & SampledKey

/** Two topics that are partitioned differently. */
export interface PartitioningMismatch {
  readonly sides: readonly [JoinSide, JoinSide]
  /** One key as it was sampled in each of the topics, in different partitions. Absent if only the partitioners are known to differ. */
  readonly misplacedKey?: readonly [ProducedKey, ProducedKey]
}

export class CoPartitioningChecker {
  readonly #context: ClientContext
  readonly #keysByTopic = new Map<string, readonly ProducedKey[]>()

  constructor(context: ClientContext) {
    this.#context = context
  }

  /** Checks topics that are known to be joined. Different partitioners are enough, even if no key was sampled in two of the topics. */
  checkKnownJoin(topics: readonly string[]): PartitioningMismatch | undefined {
    const mismatch = findKeyInTwoPartitions(topics.flatMap(topic => this.#listKeys(topic)))
    if (mismatch !== undefined) return mismatch
    const producers = topics.flatMap(topic => this.#listCurrentProducers(topic))
    const sides = findDisagreements(producers).find(([one, other]) => one.topic !== other.topic)
    return sides === undefined ? undefined : { sides }
  }

  /** Checks topics that a group may be joining. This needs more evidence: a key in different partitions, from known partitioners. */
  checkGuessedJoin(topics: readonly string[], groupId: string): PartitioningMismatch | undefined {
    const model = modelApplications(this.#context.activity)
    const keys = topics.flatMap(topic => this.#listKeys(topic))
    const isProducedByGroup = (key: ProducedKey) => model.findGroupOfProducer(key.client.key) === groupId
    const mismatch = findKeyInTwoPartitions(keys.filter(key => key.partitioner !== undefined && !isProducedByGroup(key)))
    if (mismatch === undefined) return undefined

    // The group may solve the problem itself, by copying a topic's records to a repartition topic that it also consumes.
    // In that case, the group produces some of the keys of the original topic.
    const keyIdsFromGroup = new Set(keys.filter(isProducedByGroup).map(toKeyId))
    const isRepartitioned = ({ topic }: JoinSide) => this.#listKeys(topic).some(key => keyIdsFromGroup.has(toKeyId(key)))
    return mismatch.sides.some(isRepartitioned) ? undefined : mismatch
  }

  /** Lists the producers with a known partitioner. A producer is left out once others have produced all its keys again, as after a fix. */
  #listCurrentProducers(topic: string): (KeyedProducer & { readonly topic: string })[] {
    const keys = this.#listKeys(topic)
    return rowsOfTopic(this.#context.activity.produced, topic)
      .filter(row => keys.some(key => key.client.key === row.client))
      .flatMap(row => identifyPartitioner(row, this.#context) ?? [])
      .map(producer => ({ ...producer, topic }))
  }

  /** Returns each sampled key of a topic, with the producer that last produced it and the partition that it chose. */
  #listKeys(topic: string): readonly ProducedKey[] {
    const keys = this.#keysByTopic.get(topic) ?? collectLatestKeys(this.#context, topic)
    this.#keysByTopic.set(topic, keys)
    return keys
  }
}

/** Identifies a key by two of its hashes, because its sampled text may be truncated. */
const toKeyId = ({ hashes }: SampledKey): string => `${hashes.murmur2} ${hashes.crc32}`

function collectLatestKeys(context: ClientContext, topic: string): ProducedKey[] {
  const keys = rowsOfTopic(context.activity.produced, topic).flatMap(row => {
    const partitioner = identifyPartitioner(row, context)?.partitioner
    // If partitions were added to the topic, keys that match no partitioner may have been hashed with the old partition count.
    if (partitioner === undefined && context.activity.grownTopics.includes(topic)) return []
    // Empty keys are left out, because libraries disagree on whether they are keys.
    return row.sample.keys
      .filter(key => key.text !== '')
      .map(key => ({ ...key, topic, client: context.clientOf(row), partitioner }))
  })
  const oldestFirst = keys.sort((one, other) => one.lastMs - other.lastMs)
  const latestByKey = new Map(oldestFirst.map(key => [toKeyId(key), key]))
  return [...latestByKey.values()]
}

function findKeyInTwoPartitions(keys: readonly ProducedKey[]): PartitioningMismatch | undefined {
  for (const [first, ...otherOccurrences] of groupedBy(keys, toKeyId).values()) {
    const second = otherOccurrences.find(it => it.partition !== first?.partition)
    if (first !== undefined && second !== undefined) return { sides: [first, second], misplacedKey: [first, second] }
  }
  return undefined
}
