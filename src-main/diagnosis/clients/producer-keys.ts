// Checks how producers map keys to partitions, from the keys that the brokers have sampled. It reports producers of one topic with
// different partitioners, a producer that spreads one key over several partitions, and a key that most records have.
// A row of `activity.produced` describes what one client has sent to one topic. Each check returns drafts of findings for the user.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import { isSameKey, type SampledKey } from '../../../broker-core/traffic/producing/record-sampler.ts'
import { perActiveSecond } from '../../../broker-core/traffic/tally.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/producing/produced-topics.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import { isStreamsThreadClient } from '../client-ids.ts'
import type { Draft } from '../finding.ts'
import { clientName, libraryText } from '../libraries.ts'
import { Harm } from '../harm.ts'
import * as settings from '../library-settings.ts'
import { formatPercent } from '../wording.ts'
import { clientDraft, type Check, sumCounts } from './client-context.ts'
import { findDisagreements, identifyPartitioner, type KeyedProducer } from './partitioners.ts'
import { findLatest } from './recovery.ts'
import { formatList } from '../../shared/text/lists.ts'
import { keyPartitioners } from '../../../broker-core/kafka/records/key-partitioners.ts'

/** Reports the producers of a topic that would send the same key to different partitions. */
export const differentPartitioners: Check = context =>
  [...groupedBy(context.activity.produced, it => it.topic)].flatMap(([topic, produced]) => {
    if (produced.length < 2) return []
    const producers = produced.flatMap(row => identifyPartitioner(row, context) ?? [])
    const sortedProducers = producers.sort((a, b) => a.client.key.localeCompare(b.client.key))
    const disagreeingPairs = findDisagreements(sortedProducers)
    // The best example is a pair that has already sent one key to two partitions.
    const examplePair = disagreeingPairs.find(pair => findKeyInTwoPartitions(...pair) !== undefined) ?? disagreeingPairs[0]
    if (examplePair === undefined) return []
    const [one, other] = examplePair
    return [describeDisagreement(topic, one, other, disagreeingPairs.flat())]
  })

/** The same key, as it was sampled from two producers. */
interface MisplacedKey {
  readonly fromOne: SampledKey
  readonly fromOther: SampledKey
}

/** Finds a key that the two producers have sent to different partitions. */
function findKeyInTwoPartitions(one: KeyedProducer, other: KeyedProducer): MisplacedKey | undefined {
  for (const key of one.keys) {
    const keyInOtherPartition = other.keys.find(it => isSameKey(it, key) && it.partition !== key.partition)
    if (keyInOtherPartition !== undefined) return { fromOne: key, fromOther: keyInOtherPartition }
  }
  return undefined
}

/** `one` and `other` are the example in the text. `allProducers` are all those that disagree with another producer. */
function describeDisagreement(
  topic: string,
  one: KeyedProducer,
  other: KeyedProducer,
  allProducers: readonly KeyedProducer[],
): Draft {
  const haveSameName = clientName(one.client) === clientName(other.client)
  const formatName = ({ client }: KeyedProducer): string =>
    haveSameName ? `${clientName(client)} (${libraryText(client)})` : clientName(client)
  const partitionerText = `${formatName(one)} uses ${keyPartitioners[one.partitioner].title}, ${formatName(other)} uses ${keyPartitioners[other.partitioner].title}.`
  const misplacedKey = findKeyInTwoPartitions(one, other)
  const misplacedKeyText =
    misplacedKey === undefined
      ? 'If both write the same key, it can end up in two partitions.'
      : `The key "${misplacedKey.fromOne.text}" is in partition ${misplacedKey.fromOne.partition} from the first and in partition ${misplacedKey.fromOther.partition} from the second.`
  // The disagreement lasts while two partitioners have a connected producer, however rarely they send.
  const connectedPartitioners = new Set(allProducers.filter(it => it.client.connections > 0).map(it => it.partitioner))
  const goneSinceMs = findLatest(allProducers.filter(it => it.client.connections === 0).map(it => it.client.lastMs))
  return clientDraft(
    allProducers.map(it => it.client),
    {
      ...(misplacedKey === undefined
        ? { id: 'partitioners-differ' }
        : { id: 'key-in-two-partitions', harm: Harm.fromState('records-misplaced', [misplacedKey]) }),
      // Drafts with the same `id` and `sharedCause` are merged, so the topic gets one finding.
      sharedCause: topic,
      topics: [topic],
      harmless: 'This is harmless if their keys never overlap.',
      sentence: `The producers of ${topic} use different partitioners.`,
      evidence: `${partitionerText} ${misplacedKeyText} Order, joins and compaction only work within a partition.`,
      cure: 'Use murmur2 in all producers. This moves the keys of the producer that changes, in all its topics, so stop it and let the consumers catch up first. Existing records stay where they are.',
      ...(connectedPartitioners.size < 2 && { goneSinceMs }),
      toChange: allProducers.filter(it => it.partitioner !== 'murmur2').map(it => it.client),
      settings: settings.murmur2Partitioner,
    },
  )
}

/** Kafka Streams, Kafka Connect and MirrorMaker (whose ids contain `source->target`) choose some partitions themselves. */
const isFrameworkProducer = ({ clientId }: ObservedClient): boolean =>
  isStreamsThreadClient(clientId) || /^connector-producer-|->/.test(clientId)

/** A key can be sampled twice in the same partition: after a leader change, both brokers have a sample. */
const listDistinctPartitions = (keys: readonly { readonly partition: number }[]): number[] =>
  [...new Set(keys.map(key => key.partition))].sort((a, b) => a - b)

/** An empty key doesn't count, because some libraries treat it as no key. */
const isSpreadOverPartitions = (samplesOfOneKey: readonly SampledKey[]): boolean =>
  listDistinctPartitions(samplesOfOneKey).length > 1 && samplesOfOneKey[0]?.text !== ''

/** Reports a producer that sends one key to several partitions, as a round-robin partitioner does. */
export const keySpread: Check = ({ activity, clientOf }) =>
  activity.produced.flatMap(row => {
    const client = clientOf(row)
    if (row.sample.keys.length < 2) return []
    // Adding partitions to a topic moves keys with any partitioner, so such topics are skipped.
    const hasAddedPartitions = activity.grownTopics.includes(row.topic)
    if (hasAddedPartitions || isFrameworkProducer(client)) return []
    // Samples are of the same key if both of their hashes are equal.
    const samplesByKey = groupedBy(row.sample.keys, ({ hashes }) => `${hashes.murmur2} ${hashes.crc32}`)
    const spreadKeySamples = [...samplesByKey.values()].find(isSpreadOverPartitions)
    if (spreadKeySamples === undefined) return []
    return clientDraft([client], {
      id: 'key-spread',
      // This keeps a client's findings about different topics from being merged.
      of: row.topic,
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

/**
 * For each partition, estimates how many of a producer's records have its most common key. Example: if 15 of 20 sampled records have that
 * key, and the producer has sent 1,000 records to the partition, the estimate is 750.
 */
function estimateCommonKeys(row: ProducedTopic) {
  return row.sample.partitions.flatMap(({ commonKey, count: recordCount }) => {
    if (commonKey === null) return []
    const { key, matches: samplesWithKey, of: sampleCount } = commonKey
    if (sampleCount < hotKeySamplesMin) return []
    return [{ row, key, records: (recordCount.total * samplesWithKey) / sampleCount }]
  })
}

/** Reports a key that most records of a topic have. It counts all producers together, because one producer alone may well use one key. */
export const hotKey: Check = ({ clientOf, topics, activity }) =>
  [...groupedBy(activity.produced, it => it.topic)].flatMap(([topic, produced]) => {
    const partitions = topics.get(topic)?.partitions ?? 1
    const records = sumCounts(produced, it => it.counts.records)
    // An active second is one in which at least one record was produced.
    const { seconds: activeSeconds } = records
    const hasLittleTraffic = activeSeconds < hotKeyActiveSecondsMin || perActiveSecond(records) < hotKeyRecordsPerSecondMin
    if (partitions < hotKeyPartitionsMin || hasLittleTraffic) return []
    // Several producers may send the same key to a partition, so their estimates are added up.
    const estimatesByKey = groupedBy(produced.flatMap(estimateCommonKeys), ({ key }) => `${key.partition} ${key.hashes.murmur2}`)
    return [...estimatesByKey.values()].flatMap(estimates => {
      const share = estimates.reduce((sum, it) => sum + it.records, 0) / records.total
      const key = estimates[0]?.key
      if (key === undefined || share < hotKeyShareMin) return []
      return clientDraft(
        estimates.map(it => clientOf(it.row)),
        {
          id: 'hot-key',
          sharedCause: topic,
          topics: [topic],
          sentence: `Most records of ${topic} have the same key.`,
          evidence: `In a sample, ${key.text === '' ? 'the empty key' : `the key "${key.text}"`} has about ${formatPercent(share)} of ${plural(records.total, 'record')}. They go to partition ${key.partition}, one of ${formatCount(partitions)}, so one consumer of each group does most of the work.`,
          cure: 'If these records need no order among themselves and the topic is not compacted, give them a finer key, or null. More partitions do not help.',
          sinceMs: records.firstMs,
        },
      )
    })
  })
