// Finds topics that a group joins, but whose producers put the same key into different partitions. It first lists the topics that
// each group joins, or may join, and then compares the keys that the brokers have sampled in them.
// Example: a group consumes orders and customers. The key "42" is in partition 1 of orders (Java, murmur2) and in partition 4 of
// customers (librdkafka, CRC32), so the join misses that key.
// The input is `context.activity`, the client requests that the brokers have observed. Its table `produced` has a row for each producer
// and topic, with a sample of the keys. The output is a `Draft` of a finding for each affected join.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { SampledKey } from '../../../../broker-core/traffic/record-sampler.ts'
import { modelApplications } from '../../applications/application-model.ts'
import type { Draft } from '../finding.ts'
import { clientName, isStreamsMember } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { distinct, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft, rowsOfTopic } from './client-context.ts'
import { findDisagreements, identifyPartitioner, type KeyedProducer } from './partitioners.ts'

/** Topics with the same number of partitions, which a group may expect to be co-partitioned. */
interface Join {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly partitions: number
  /** True if the group's topology names the join. Only the streams protocol sends one. Other joins are guessed from the subscription. */
  readonly isInTopology: boolean
  /** True for a Kafka Streams application, whichever protocol it uses. */
  readonly isStreams: boolean
}

/** One of the joined topics, with a producer of it. */
interface Side {
  readonly topic: string
  readonly client: KeyedProducer['client']
  /** Undefined if the sampled keys do not identify one. */
  readonly partitioner: KeyedProducer['partitioner'] | undefined
}

type ProducedKey = Side & SampledKey

/** Two topics of a join that are partitioned differently. */
interface Mismatch {
  readonly sides: readonly [Side, Side]
  /** One key as it was sampled in each of the topics, in different partitions. */
  readonly misplacedKey?: readonly [ProducedKey, ProducedKey]
}

export const joinedTopics: Check = context => {
  // In a stream-table join, the table's topic is often produced long before the stream's, so old key samples are needed too.
  // If `context` covers only the recent past, its `cumulative` field has the activity of all time.
  const allTimeContext = context.cumulative ?? context
  const keysByTopic = new Map<string, ProducedKey[]>()
  const listKeys = (topic: string): ProducedKey[] => {
    if (!keysByTopic.has(topic)) keysByTopic.set(topic, listProducedKeys(allTimeContext, topic))
    return keysByTopic.get(topic) ?? []
  }
  return listJoins(context).flatMap(join => {
    const mismatch = join.isInTopology
      ? checkTopologyJoin(allTimeContext, join, listKeys)
      : checkGuessedJoin(allTimeContext, join, listKeys)
    return mismatch === undefined ? [] : describeMismatch(join, mismatch)
  })
}

/** These assignors give a member unrelated partitions of each topic, so an application that uses one cannot join by partition. */
const scatteringAssignor = /round-?robin|sticky|^uniform$/i
/** A retry or dead-letter topic has the keys of its main topic, and is consumed by the same group without being joined. */
const retryTopic = /(^|[._-])(retry|retries|dlt|dlq)([._-]|$)/i

/** Lists the joins of the groups that were active in the period of the activity. */
export function listJoins({ activity, topics }: ClientContext): Join[] {
  const activeMembers = activity.members.filter(({ counts }) => counts.heartbeats.total + counts.joins.total > 0)
  const copartitionedByGroup = new Map(activity.topologies.map(it => [it.groupId, it.copartitionGroups]))
  return [...groupedBy(activeMembers, it => it.groupId)].flatMap(([groupId, members]) => {
    const newestMember = members.reduce((one, other) => (other.lastMs > one.lastMs ? other : one))
    const topologyJoins = newestMember.protocol === 'streams' ? copartitionedByGroup.get(groupId) : undefined
    const isInTopology = topologyJoins !== undefined
    const isStreams = isStreamsMember(newestMember)
    const topicSets = topologyJoins ?? [guessJoinedTopics(newestMember)]
    return topicSets
      .flatMap(topicNames => splitByPartitionCount(topicNames, topics))
      .map(it => ({ ...it, groupId, isInTopology, isStreams }))
  })
}

/** Returns the sets of at least two topics with the same partition count. With a single partition, no key can be misplaced. */
function splitByPartitionCount(
  topicNames: readonly string[],
  knownTopics: ClientContext['topics'],
): Pick<Join, 'partitions' | 'topics'>[] {
  // An unknown topic counts as having one partition, so that it is left out too.
  const byPartitionCount = groupedBy(topicNames, topic => knownTopics.get(topic)?.partitions ?? 1)
  return [...byPartitionCount]
    .filter(([partitions, names]) => partitions > 1 && names.length > 1)
    .map(([partitions, names]) => ({ partitions, topics: distinct(names) }))
}

/** Returns the subscribed topics that the member could be joining. */
function guessJoinedTopics(member: ObservedMember): string[] {
  return canJoinByPartition(member) ? (member.topics ?? []).filter(topic => !retryTopic.test(topic)) : []
}

function canJoinByPartition({ protocol, assignors }: ObservedMember): boolean {
  if (protocol === 'streams') return true
  if (protocol === 'share') return false
  const brokerDefaultAssignor = 'uniform'
  return !scatteringAssignor.test(assignors[0] ?? brokerDefaultAssignor)
}

/** Identifies a key by two of its hashes, because its sampled text may be truncated. */
const toKeyId = ({ hashes }: SampledKey): string => `${hashes.murmur2} ${hashes.CRC32}`

/** Returns where each sampled key of a topic was last produced. */
function listProducedKeys(context: ClientContext, topic: string): ProducedKey[] {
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

function findKeyInTwoPartitions(keys: readonly ProducedKey[]): Mismatch | undefined {
  for (const [first, ...otherOccurrences] of groupedBy(keys, toKeyId).values()) {
    const second = otherOccurrences.find(it => it.partition !== first?.partition)
    if (first !== undefined && second !== undefined) return { sides: [first, second], misplacedKey: [first, second] }
  }
  return undefined
}

type KeyLister = (topic: string) => readonly ProducedKey[]

/**
 * A join in a Streams topology is certain. It is reported if a key is in different partitions, or even if the producers of two
 * of its topics merely use different partitioners.
 */
function checkTopologyJoin(context: ClientContext, { topics }: Join, listKeys: KeyLister): Mismatch | undefined {
  const mismatch = findKeyInTwoPartitions(topics.flatMap(listKeys))
  if (mismatch !== undefined) return mismatch
  // A producer no longer matters once another one has produced all its keys again, for example after a fix.
  const isLastProducerOfAnyKey = (topic: string, client: string) => listKeys(topic).some(key => key.client.key === client)
  const producers = topics.flatMap(topic =>
    rowsOfTopic(context.activity.produced, topic)
      .filter(row => isLastProducerOfAnyKey(topic, row.client))
      .flatMap(row => identifyPartitioner(row, context) ?? [])
      .map(producer => ({ ...producer, topic })),
  )
  const sides = findDisagreements(producers).find(([one, other]) => one.topic !== other.topic)
  return sides === undefined ? undefined : { sides }
}

/**
 * A join that is only guessed from a subscription needs stronger evidence: a key in different partitions, from two recognized
 * partitioners.
 */
function checkGuessedJoin(context: ClientContext, { groupId, topics }: Join, listKeys: KeyLister): Mismatch | undefined {
  const model = modelApplications(context.activity)
  const keys = topics.flatMap(listKeys)
  const isProducedByGroup = (key: ProducedKey) => model.findGroupOfProducer(key.client.key) === groupId
  const mismatch = findKeyInTwoPartitions(keys.filter(key => key.partitioner !== undefined && !isProducedByGroup(key)))
  if (mismatch === undefined) return undefined

  // The group may repartition a mismatched topic itself, by copying its records to another topic that it consumes. That solves the
  // problem, and shows in the group producing the same keys as that topic has.
  const keyIdsFromGroup = new Set(keys.filter(isProducedByGroup).map(toKeyId))
  const isRepartitioned = ({ topic }: Side) => listKeys(topic).some(key => keyIdsFromGroup.has(toKeyId(key)))
  return mismatch.sides.some(isRepartitioned) ? undefined : mismatch
}

function describeMismatch({ groupId, partitions, isInTopology, isStreams }: Join, mismatch: Mismatch): Draft {
  const { sides, misplacedKey } = mismatch
  const [one, other] = sides
  const bothTopics = `${one.topic} and ${other.topic}`
  const describeSide = ({ client, partitioner, topic }: Side) =>
    partitioner !== undefined && `${clientName(client)} produces to ${topic} with ${partitioner}.`
  const sidesToChange = listSidesWithoutMurmur2(mismatch, partitions)
  return clientDraft([one.client, other.client], {
    id: 'join-partitioners-differ',
    // Drafts with the same text here are merged into one finding.
    sharedCause: `${groupId} ${bothTopics}`,
    level: 'hint',
    // Most plain consumers of several topics join nothing. They get the role `advice`, which never becomes the headline of a page.
    role: isStreams ? 'other' : 'advice',
    harmless: isInTopology
      ? ''
      : `This is harmless unless ${groupId} joins them, which is only a guess from their equal partition counts.`,
    sentence: isInTopology
      ? `${groupId} joins ${bothTopics}, which are partitioned differently.`
      : `${groupId} consumes ${bothTopics}, which are partitioned differently.`,
    evidence: joinSentences(
      ...sides.map(describeSide),
      misplacedKey === undefined ? 'No key was sampled in both topics.' : describeMisplacedKey(...misplacedKey),
      'A join only matches records with the same partition number, and misses the others without an error.',
    ),
    cure: joinSentences(
      `${isInTopology ? 'Use' : 'If it joins them, use'} murmur2 for ${distinct(sidesToChange.map(it => it.topic)).join(' and ')}, and produce the existing records again.`,
      isStreams && 'Or call repartition() before the join.',
    ),
    settings: settings.murmur2Partitioner,
    toChange: sidesToChange.map(it => it.client),
    groups: [groupId],
    topics: [one.topic, other.topic],
  })
}

/** A misplaced key shows which side does not use murmur2, even if there are too few keys to identify that side's partitioner. */
function listSidesWithoutMurmur2({ sides, misplacedKey }: Mismatch, partitions: number): Side[] {
  if (misplacedKey === undefined) return sides.filter(it => it.partitioner !== 'murmur2')
  return misplacedKey.filter(key => key.hashes.murmur2 % partitions !== key.partition)
}

const describeMisplacedKey = (one: ProducedKey, other: ProducedKey): string =>
  `The key "${one.text}" is in partition ${one.partition} of ${one.topic} and in partition ${other.partition} of ${other.topic}.`
