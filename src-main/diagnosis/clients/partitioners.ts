// Identifies a producer's partitioner from the keys that the brokers have sampled. Each sampled key comes with its partition, and
// with its hash for each known partitioner. A partitioner is possible if it would put every key where that key was found.
// A few keys can match by chance, so there must be enough of them. With 6 partitions, two keys match by chance once in 6² = 36
// times. That is enough to accept the library's default partitioner, whereas any other one needs four keys.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/producing/produced-topics.ts'
import type { SampledKey } from '../../../broker-core/traffic/producing/record-sampler.ts'
import { identifyLibrary, type Library } from '../libraries.ts'
import type { ClientContext } from './client-context.ts'
import { detectPartitioner, type PartitionerName } from '../../../broker-core/kafka/records/key-partitioners.ts'

/** A producer whose partitioner has been identified. */
export interface KeyedProducer {
  readonly client: ObservedClient
  readonly partitioner: PartitionerName
  /** All partitioners that are consistent with its sampled keys. */
  readonly possiblePartitioners: readonly PartitionerName[]
  readonly keys: readonly SampledKey[]
}

/** All other libraries default to murmur2. */
const defaultPartitioners: Partial<Readonly<Record<Library, PartitionerName>>> = { librdkafka: 'crc32', sarama: 'fnv1a' }

/**
 * Keys can match a partitioner by chance, for example if the application chose their partitions itself. With `otherwise: 1_000`, a match is
 * accepted if chance would produce it at most once in 1,000 times. The library's default is likely anyway, so it needs less evidence.
 */
const oddsNeeded = { libraryDefault: 8, libraryDefaultInOnePartition: 100, otherwise: 1_000 }

/** Returns undefined if the sampled keys don't identify a partitioner. */
export function identifyPartitioner(
  row: ProducedTopic,
  { clientOf, topics, activity }: ClientContext,
): KeyedProducer | undefined {
  const partitions = topics.get(row.topic)?.partitions ?? 1
  // Libraries disagree on whether an empty key is a key.
  const keys = row.sample.keys.filter(key => key.text !== '')
  const { possible: possiblePartitioners, distinctKeys, oddsAgainstChance } = detectPartitioner(keys, partitions)
  const client = clientOf(row)
  const defaultPartitioner = findDefaultPartitioner(client)
  const partitioner = possiblePartitioners.find(it => it === defaultPartitioner) ?? possiblePartitioners[0]
  if (partitioner === undefined) return undefined
  // If partitions were added, some keys may have been assigned with the old partition count, so even the default needs more evidence.
  const werePartitionsAdded = activity.grownTopics.includes(row.topic)
  const isExpectedMatch = partitioner === defaultPartitioner && !werePartitionsAdded
  const oddsMin = isExpectedMatch ? chooseOddsForDefault(keys, distinctKeys) : oddsNeeded.otherwise
  return oddsAgainstChance >= oddsMin ? { client, partitioner, possiblePartitioners, keys } : undefined
}

function findDefaultPartitioner(client: ObservedClient): PartitionerName | undefined {
  const library = identifyLibrary(client)?.library
  return library === undefined ? undefined : (defaultPartitioners[library] ?? 'murmur2')
}

/** Several keys that are all in one partition suggest that the application chose that partition, so they need more evidence. */
function chooseOddsForDefault(keys: readonly SampledKey[], distinctKeys: number): number {
  const areInOnePartition = distinctKeys > 1 && new Set(keys.map(key => key.partition)).size === 1
  return areInOnePartition ? oddsNeeded.libraryDefaultInOnePartition : oddsNeeded.libraryDefault
}

/** Producers are compared in pairs, which is slow. Of those with the same possible partitioners, only this many are compared. */
const similarProducersMax = 8

/** Finds pairs of producers that have no possible partitioner in common. */
export function findDisagreements<Producer extends KeyedProducer>(producers: readonly Producer[]): [Producer, Producer][] {
  const byPartitioners = groupedBy(producers, it => `${it.partitioner} ${it.possiblePartitioners.join()}`)
  const comparedProducers = [...byPartitioners.values()].flatMap(similarProducers =>
    similarProducers.slice(0, similarProducersMax),
  )
  const pairs: [Producer, Producer][] = []
  for (const [index, one] of comparedProducers.entries()) {
    for (const other of comparedProducers.slice(index + 1)) {
      const agree = one.possiblePartitioners.some(partitioner => other.possiblePartitioners.includes(partitioner))
      if (!agree) pairs.push([one, other])
    }
  }
  return pairs
}
