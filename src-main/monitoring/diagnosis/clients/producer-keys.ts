// Checks how producers map keys to partitions, from the keys that the brokers have sampled.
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
  readonly fitting: readonly PartitionerName[]
  readonly keys: readonly SampledKey[]
}

const defaultPartitioners: Partial<Readonly<Record<Library, PartitionerName>>> = { librdkafka: 'CRC32', sarama: 'FNV-1a' }

/**
 * Partitions that were chosen manually, or from an earlier partition count, can match a partitioner by chance. A match is accepted if the
 * odds against chance are at least these. The library's default needs little evidence, so that a short test is enough.
 */
const oddsNeeded = { usual: 8, usualInOnePartition: 100, otherwise: 1_000 }

/** Returns the producer with its partitioner, or an empty list if the sampled keys don't identify one. */
export function identifyPartitioner(row: ProducedTopic, { clientOf, topics, activity }: ClientContext): KeyedProducer[] {
  const partitions = topics.get(row.topic)?.partitions ?? 1
  // Libraries disagree on whether an empty key is a key.
  const keys = row.sample.keys.filter(key => key.text !== '')
  const fitting = partitionerNames.filter(partitioner =>
    keys.every(key => key.hashes[partitioner] % partitions === key.partition),
  )
  const client = clientOf(row)
  const library = identifyLibrary(client)?.library
  const usual = library === undefined ? undefined : (defaultPartitioners[library] ?? 'murmur2')
  const partitioner = fitting.find(it => it === usual) ?? fitting[0]
  if (partitioner === undefined) return []
  const distinctKeys = new Set(keys.map(key => key.hashes.murmur2)).size
  const isInOnePartition = distinctKeys > 1 && new Set(keys.map(key => key.partition)).size === 1
  const isUsual = partitioner === usual && !activity.grownTopics.includes(row.topic)
  const neededIfUsual = isInOnePartition ? oddsNeeded.usualInOnePartition : oddsNeeded.usual
  const needed = isUsual ? neededIfUsual : oddsNeeded.otherwise
  const oddsAgainstChance = partitions ** distinctKeys
  return oddsAgainstChance >= needed ? [{ client, partitioner, fitting, keys }] : []
}

export const differentPartitioners: Check = context =>
  [...groupedBy(context.activity.produced, it => it.topic)].flatMap(([topic, produced]) => {
    const producers = produced.length < 2 ? [] : produced.flatMap(row => identifyPartitioner(row, context))
    const pairs = findDisagreements(producers.sort((one, other) => one.client.key.localeCompare(other.client.key)))
    const pair = pairs.find(it => findSplitKey(...it) !== undefined) ?? pairs[0]
    return pair === undefined ? [] : [describeDisagreement(topic, ...pair, pairs.flat())]
  })

/** Producers are compared in pairs, so only this many represent those that fit the same partitioners. */
const comparedPerKind = 8

/** Finds pairs of producers that have no fitting partitioner in common. */
export function findDisagreements<Producer extends KeyedProducer>(producers: readonly Producer[]): [Producer, Producer][] {
  const byKind = groupedBy(producers, it => `${it.partitioner} ${it.fitting.join()}`)
  const compared = [...byKind.values()].flatMap(ofKind => ofKind.slice(0, comparedPerKind))
  const pairs: [Producer, Producer][] = []
  for (const [index, one] of compared.entries()) {
    for (const other of compared.slice(index + 1)) {
      const agree = one.fitting.some(partitioner => other.fitting.includes(partitioner))
      if (!agree) pairs.push([one, other])
    }
  }
  return pairs
}

/** Finds a key that the two producers have sent to different partitions. */
function findSplitKey(one: KeyedProducer, other: KeyedProducer): readonly [SampledKey, SampledKey] | undefined {
  for (const key of one.keys) {
    const elsewhere = other.keys.find(it => isSameKey(it, key) && it.partition !== key.partition)
    if (elsewhere !== undefined) return [key, elsewhere]
  }
  return undefined
}

function describeDisagreement(topic: string, one: KeyedProducer, other: KeyedProducer, all: readonly KeyedProducer[]): Draft {
  const haveOneName = clientName(one.client) === clientName(other.client)
  const formatName = ({ client }: KeyedProducer): string =>
    haveOneName ? `${clientName(client)} (${libraryText(client)})` : clientName(client)
  const rules = `${formatName(one)} uses ${one.partitioner}, ${formatName(other)} uses ${other.partitioner}.`
  const split = findSplitKey(one, other)
  const seen =
    split === undefined
      ? 'If both write the same key, it can end up in two partitions.'
      : `The key "${split[0].text}" is in partition ${split[0].partition} from the first and in partition ${split[1].partition} from the second.`
  return clientDraft(
    all.map(it => it.client),
    {
      id: split === undefined ? 'partitioners-differ' : 'key-in-two-partitions',
      sharedCause: topic,
      topics: [topic],
      harm: Harm.fromState('records-misplaced', split ?? []),
      harmless: 'This is harmless if their keys never overlap.',
      sentence: `The producers of ${topic} use different partitioners.`,
      evidence: `${rules} ${seen} Order, joins and compaction only work within a partition.`,
      cure: 'Use murmur2 in all producers. This moves the keys of the producer that changes, in all its topics, so stop it and let the consumers catch up first. Existing records stay where they are.',
      toChange: all.filter(it => it.partitioner !== 'murmur2').map(it => it.client),
      settings: settings.murmur2Partitioner,
    },
  )
}

/** Kafka Streams, Kafka Connect and MirrorMaker choose some partitions themselves. */
const isFrameworkProducer = ({ clientId }: ObservedClient): boolean =>
  isStreamsThreadClient(clientId) || /^connector-producer-|->/.test(clientId)

/** After a leader change, two brokers have sampled the same key in the same partition. */
const listDistinctPartitions = (keys: readonly { readonly partition: number }[]): number[] =>
  [...new Set(keys.map(key => key.partition))].sort((a, b) => a - b)

export const keySpread: Check = ({ activity, clientOf }) =>
  activity.produced.flatMap(row => {
    const client = clientOf(row)
    if (row.sample.keys.length < 2 || activity.grownTopics.includes(row.topic) || isFrameworkProducer(client)) return []
    const byKey = groupedBy(row.sample.keys, ({ hashes }) => `${hashes.murmur2} ${hashes.CRC32}`)
    const spread = [...byKey.values()].find(same => listDistinctPartitions(same).length > 1 && same[0]?.text !== '')
    if (spread === undefined) return []
    return clientDraft([client], {
      id: 'key-spread',
      of: row.topic,
      level: 'risk',
      harmless: 'This is fine if the order of records with one key does not matter.',
      sentence: `${clientName(client)} sends one key to several partitions of ${row.topic}.`,
      evidence: `The key "${spread[0]?.text}" went to partitions ${formatList(listDistinctPartitions(spread))}. Order, joins and compaction only work within a partition.`,
      cure: 'Use a partitioner that hashes the key, and do not set the partition yourself.',
      settings: settings.murmur2Partitioner,
      topics: [row.topic],
      sinceMs: row.counts.records.firstMs,
    })
  })

/** Estimates how many of a producer's records have the most common key of each partition. */
function estimateCommonKeys(row: ProducedTopic) {
  return row.sample.partitions.flatMap(({ commonKey, count }) => {
    if (commonKey === null || commonKey.of < 12) return []
    return [{ row, key: commonKey.key, records: (count.total * commonKey.matches) / commonKey.of }]
  })
}

/** All producers of a topic count together: each may have one key of its own. */
export const hotKey: Check = ({ clientOf, topics, activity }) =>
  [...groupedBy(activity.produced, it => it.topic)].flatMap(([topic, produced]) => {
    const partitions = topics.get(topic)?.partitions ?? 1
    const records = sumCounts(produced, it => it.counts.records)
    if (partitions < 3 || records.seconds < 4 || perActiveSecond(records) < 100) return []
    const byKey = groupedBy(produced.flatMap(estimateCommonKeys), ({ key }) => `${key.partition} ${key.hashes.murmur2}`)
    return [...byKey.values()].flatMap(ofKey => {
      const share = ofKey.reduce((sum, it) => sum + it.records, 0) / records.total
      const key = ofKey[0]?.key
      if (key === undefined || share < 0.6) return []
      return clientDraft(
        ofKey.map(it => clientOf(it.row)),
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
