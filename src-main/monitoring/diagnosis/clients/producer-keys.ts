// Checks how producers map keys to partitions. The brokers sample keys, each with its partition and its hash for each known
// partitioner. Each check returns drafts of findings.
// Example: with 6 partitions, two keys that are both where murmur2 puts them identify murmur2 for a Java producer, because the
// odds against chance are 6² = 36. A partitioner that is not the library's default needs four such keys.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedClient } from '../../../../broker-core/traffic/clients.ts'
import {
  type PartitionerName,
  partitionerNames,
  isSameKey,
  type SampledKey,
} from '../../../../broker-core/traffic/record-sampler.ts'
import { perActiveSecond } from '../../../../broker-core/traffic/tally.ts'
import type { ProducedTopic } from '../../../../broker-core/traffic/produced-topics.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { isStreamsThreadClient } from '../../applications/client-ids.ts'
import type { Draft } from '../finding.ts'
import { clientName, type Library, identifyLibrary, libraryText } from '../libraries.ts'
import { Harm } from '../harm.ts'
import * as settings from '../library-settings.ts'
import { formatPercent } from '../wording.ts'
import { clientDraft, type Check, type ClientContext, sumCounts } from './client-context.ts'
import { formatList } from '../../../shared/text/lists.ts'

/** A producer whose partitioner has been identified. */
export interface KeyedProducer {
  readonly client: ObservedClient
  readonly partitioner: PartitionerName
  /** All partitioners that are consistent with its sampled keys. */
  readonly possiblePartitioners: readonly PartitionerName[]
  readonly keys: readonly SampledKey[]
}

/** All other libraries default to murmur2. */
const defaultPartitioners: Partial<Readonly<Record<Library, PartitionerName>>> = { librdkafka: 'CRC32', sarama: 'FNV-1a' }

/**
 * Partitions that were chosen manually, or from an earlier partition count, can match a partitioner by chance. A match is accepted if the
 * odds against chance are at least these. The library's default needs little evidence, so that a short test is enough.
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
  const possiblePartitioners = partitionerNames.filter(partitioner =>
    keys.every(key => key.hashes[partitioner] % partitions === key.partition),
  )
  const client = clientOf(row)
  const defaultPartitioner = findDefaultPartitioner(client)
  const partitioner = possiblePartitioners.find(it => it === defaultPartitioner) ?? possiblePartitioners[0]
  if (partitioner === undefined) return undefined
  const werePartitionsAdded = activity.grownTopics.includes(row.topic)
  const oddsMin = partitioner === defaultPartitioner && !werePartitionsAdded ? chooseOddsForDefault(keys) : oddsNeeded.otherwise
  const oddsAgainstChance = partitions ** countDistinctKeys(keys)
  return oddsAgainstChance >= oddsMin ? { client, partitioner, possiblePartitioners, keys } : undefined
}

function findDefaultPartitioner(client: ObservedClient): PartitionerName | undefined {
  const library = identifyLibrary(client)?.library
  return library === undefined ? undefined : (defaultPartitioners[library] ?? 'murmur2')
}

/** Several keys that are all in one partition suggest that the application chose that partition, so they need more evidence. */
function chooseOddsForDefault(keys: readonly SampledKey[]): number {
  const areInOnePartition = countDistinctKeys(keys) > 1 && new Set(keys.map(key => key.partition)).size === 1
  return areInOnePartition ? oddsNeeded.libraryDefaultInOnePartition : oddsNeeded.libraryDefault
}

const countDistinctKeys = (keys: readonly SampledKey[]): number => new Set(keys.map(key => key.hashes.murmur2)).size

export const differentPartitioners: Check = context =>
  [...groupedBy(context.activity.produced, it => it.topic)].flatMap(([topic, produced]) => {
    const producers = produced.length < 2 ? [] : produced.flatMap(row => identifyPartitioner(row, context) ?? [])
    const pairs = findDisagreements(producers.sort((one, other) => one.client.key.localeCompare(other.client.key)))
    const pair = pairs.find(it => findKeyInTwoPartitions(...it) !== undefined) ?? pairs[0]
    return pair === undefined ? [] : [describeDisagreement(topic, ...pair, pairs.flat())]
  })

/** Producers are compared in pairs, so only this many represent those with the same possible partitioners. */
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

/** Finds a key that the two producers have sent to different partitions. */
function findKeyInTwoPartitions(one: KeyedProducer, other: KeyedProducer): readonly [SampledKey, SampledKey] | undefined {
  for (const key of one.keys) {
    const keyInOtherPartition = other.keys.find(it => isSameKey(it, key) && it.partition !== key.partition)
    if (keyInOtherPartition !== undefined) return [key, keyInOtherPartition]
  }
  return undefined
}

function describeDisagreement(
  topic: string,
  one: KeyedProducer,
  other: KeyedProducer,
  allProducers: readonly KeyedProducer[],
): Draft {
  const haveSameName = clientName(one.client) === clientName(other.client)
  const formatName = ({ client }: KeyedProducer): string =>
    haveSameName ? `${clientName(client)} (${libraryText(client)})` : clientName(client)
  const partitionerText = `${formatName(one)} uses ${one.partitioner}, ${formatName(other)} uses ${other.partitioner}.`
  const misplacedKey = findKeyInTwoPartitions(one, other)
  const misplacedKeyText =
    misplacedKey === undefined
      ? 'If both write the same key, it can end up in two partitions.'
      : `The key "${misplacedKey[0].text}" is in partition ${misplacedKey[0].partition} from the first and in partition ${misplacedKey[1].partition} from the second.`
  return clientDraft(
    allProducers.map(it => it.client),
    {
      id: misplacedKey === undefined ? 'partitioners-differ' : 'key-in-two-partitions',
      sharedCause: topic,
      topics: [topic],
      harm: Harm.fromState('records-misplaced', misplacedKey ?? []),
      harmless: 'This is harmless if their keys never overlap.',
      sentence: `The producers of ${topic} use different partitioners.`,
      evidence: `${partitionerText} ${misplacedKeyText} Order, joins and compaction only work within a partition.`,
      cure: 'Use murmur2 in all producers. This moves the keys of the producer that changes, in all its topics, so stop it and let the consumers catch up first. Existing records stay where they are.',
      toChange: allProducers.filter(it => it.partitioner !== 'murmur2').map(it => it.client),
      settings: settings.murmur2Partitioner,
    },
  )
}

/** Kafka Streams, Kafka Connect and MirrorMaker (whose ids contain `source->target`) choose some partitions themselves. */
const isFrameworkProducer = ({ clientId }: ObservedClient): boolean =>
  isStreamsThreadClient(clientId) || /^connector-producer-|->/.test(clientId)

/** After a leader change, two brokers have sampled the same key in the same partition. */
const listDistinctPartitions = (keys: readonly { readonly partition: number }[]): number[] =>
  [...new Set(keys.map(key => key.partition))].sort((a, b) => a - b)

/** Reports a producer that sends one key to several partitions, as a round-robin partitioner does. */
export const keySpread: Check = ({ activity, clientOf }) =>
  activity.produced.flatMap(row => {
    const client = clientOf(row)
    if (row.sample.keys.length < 2 || activity.grownTopics.includes(row.topic) || isFrameworkProducer(client)) return []
    const byKey = groupedBy(row.sample.keys, ({ hashes }) => `${hashes.murmur2} ${hashes.CRC32}`)
    const spreadKeySamples = [...byKey.values()].find(
      samples => listDistinctPartitions(samples).length > 1 && samples[0]?.text !== '',
    )
    if (spreadKeySamples === undefined) return []
    return clientDraft([client], {
      id: 'key-spread',
      of: row.topic,
      level: 'risk',
      harmless: 'This is fine if the order of records with one key does not matter.',
      sentence: `${clientName(client)} sends one key to several partitions of ${row.topic}.`,
      evidence: `The key "${spreadKeySamples[0]?.text}" went to partitions ${formatList(listDistinctPartitions(spreadKeySamples))}. Order, joins and compaction only work within a partition.`,
      cure: 'Use a partitioner that hashes the key, and do not set the partition yourself.',
      settings: settings.murmur2Partitioner,
      topics: [row.topic],
      sinceMs: row.counts.records.firstMs,
    })
  })

// A hot key is only reported for a topic that has enough samples, partitions and traffic.
const hotKeySamplesMin = 12
const hotKeyPartitionsMin = 3
const hotKeyActiveSecondsMin = 4
const hotKeyRecordsPerSecondMin = 100
/** A key is hot if it has this share of a topic's records. */
const hotKeyShareMin = 0.6

/** Estimates how many of a producer's records have the most common key of each partition. */
function estimateCommonKeys(row: ProducedTopic) {
  return row.sample.partitions.flatMap(({ commonKey, count }) => {
    // `commonKey.matches` of the `commonKey.of` sampled records of the partition had this key.
    if (commonKey === null || commonKey.of < hotKeySamplesMin) return []
    return [{ row, key: commonKey.key, records: (count.total * commonKey.matches) / commonKey.of }]
  })
}

/** Reports a key that most records of a topic have. All producers count together, because each may rightly have one key of its own. */
export const hotKey: Check = ({ clientOf, topics, activity }) =>
  [...groupedBy(activity.produced, it => it.topic)].flatMap(([topic, produced]) => {
    const partitions = topics.get(topic)?.partitions ?? 1
    const records = sumCounts(produced, it => it.counts.records)
    const hasLittleTraffic = records.seconds < hotKeyActiveSecondsMin || perActiveSecond(records) < hotKeyRecordsPerSecondMin
    if (partitions < hotKeyPartitionsMin || hasLittleTraffic) return []
    const byKey = groupedBy(produced.flatMap(estimateCommonKeys), ({ key }) => `${key.partition} ${key.hashes.murmur2}`)
    return [...byKey.values()].flatMap(estimates => {
      const share = estimates.reduce((sum, it) => sum + it.records, 0) / records.total
      const key = estimates[0]?.key
      if (key === undefined || share < hotKeyShareMin) return []
      return clientDraft(
        estimates.map(it => clientOf(it.row)),
        {
          id: 'hot-key',
          sharedCause: topic,
          topics: [topic],
          role: 'advice',
          level: 'hint',
          sentence: `Most records of ${topic} have the same key.`,
          evidence: `In a sample, ${key.text === '' ? 'the empty key' : `the key "${key.text}"`} has about ${formatPercent(share)} of ${plural(records.total, 'record')}. They go to partition ${key.partition}, one of ${formatCount(partitions)}, so one consumer of each group does most of the work.`,
          cure: 'If these records need no order among themselves and the topic is not compacted, give them a finer key, or null. More partitions do not help.',
          sinceMs: records.firstMs,
        },
      )
    })
  })
