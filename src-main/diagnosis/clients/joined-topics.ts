// Finds topics that a group joins, but whose producers put the same key into different partitions. It first lists the topics that
// each group joins, or may join, and then compares the keys that the brokers have sampled in them.
// Example: a group consumes orders and customers. The key "42" is in partition 1 of orders (Java, murmur2) and in partition 4 of
// customers (librdkafka, CRC32), so the join misses that key.
// The input is `context.activity`, the client requests that the brokers have observed. The output is a `Draft` of a finding for each
// affected join. Its `sentence`, `evidence` and `cure` are the headline, the explanation and the fix.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { Draft } from '../finding.ts'
import { clientName, isStreamsMember } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { distinct, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft } from './client-context.ts'
import { CoPartitioningChecker, type JoinSide, type PartitioningMismatch, type ProducedKey } from './co-partitioning.ts'
import { keyPartitioners } from '../../../broker-core/kafka/records/key-partitioners.ts'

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

export const joinedTopics: Check = context => {
  // In a stream-table join, the table's topic is often produced long before the stream's, so old key samples are needed too.
  // If `context` covers only the recent past, its `cumulative` field has the activity of all time.
  const checker = new CoPartitioningChecker(context.cumulative ?? context)
  return listJoins(context).flatMap(join => {
    const mismatch = join.isInTopology ? checker.checkKnownJoin(join.topics) : checker.checkGuessedJoin(join.topics, join.groupId)
    return mismatch === undefined ? [] : describeMismatch(join, mismatch)
  })
}

/** These assignors give a member unrelated partitions of each topic, so an application that uses one cannot join by partition. */
const scatteringAssignor = /round-?robin|sticky|^uniform$/i
/** A retry or dead-letter topic has the keys of its main topic, and is consumed by the same group without being joined. */
const retryTopic = /(^|[._-])(retry|retries|dlt|dlq)([._-]|$)/i

/** Lists the joins of the groups that were active in the period of the activity. */
function listJoins({ activity, topics }: ClientContext): Join[] {
  const activeMembers = activity.members.filter(({ counts }) => counts.heartbeats.total + counts.joins.total > 0)
  // A streams group sends its topology, whose copartition groups are the sets of topics that it joins.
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

/** The mismatch has two `sides`, each a topic with a producer. It may also have a `misplacedKey`: one key as it was found on each side. */
function describeMismatch({ groupId, partitions, isInTopology, isStreams }: Join, mismatch: PartitioningMismatch): Draft {
  const { sides, misplacedKey } = mismatch
  const [one, other] = sides
  const bothTopics = `${one.topic} and ${other.topic}`
  const describeSide = ({ client, partitioner, topic }: JoinSide) =>
    partitioner !== undefined && `${clientName(client)} produces to ${topic} with ${keyPartitioners[partitioner].title}.`
  const sidesToChange = listSidesWithoutMurmur2(mismatch, partitions)
  return clientDraft([one.client, other.client], {
    id: 'join-partitioners-differ',
    // Drafts with the same text here are merged into one finding.
    sharedCause: `${groupId} ${bothTopics}`,
    // Most plain consumers of several topics join nothing. They get the role `advice`, which never becomes the headline of a page.
    ...(isStreams && { roleOverride: 'other' }),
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
function listSidesWithoutMurmur2({ sides, misplacedKey }: PartitioningMismatch, partitions: number): JoinSide[] {
  if (misplacedKey === undefined) return sides.filter(it => it.partitioner !== 'murmur2')
  return misplacedKey.filter(key => key.hashes.murmur2 % partitions !== key.partition)
}

const describeMisplacedKey = (one: ProducedKey, other: ProducedKey): string =>
  `The key "${one.text}" is in partition ${one.partition} of ${one.topic} and in partition ${other.partition} of ${other.topic}.`
