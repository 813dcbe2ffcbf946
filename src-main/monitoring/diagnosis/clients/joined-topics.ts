// Finds topics that a group joins, but whose producers put the same key into different partitions.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { SampledKey } from '../../../../broker-core/traffic/record-sampler.ts'
import { modelApplications } from '../../applications/application-model.ts'
import type { Draft } from '../finding.ts'
import { clientName, isStreamsMember } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { distinct, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft, rowsOfTopic } from './client-context.ts'
import { findDisagreements, identifyPartitioner, type KeyedProducer } from './producer-keys.ts'

/** Topics with the same number of partitions, which a group may expect to be co-partitioned. */
interface Join {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly partitions: number
  /** Only the streams protocol tells the brokers what is joined. For the others, it is a guess from the subscription. */
  readonly isDeclared: boolean
  readonly isStreams: boolean
}

/** One of the joined topics, with a producer of it. */
interface Side {
  readonly topic: string
  readonly client: KeyedProducer['client']
  readonly partitioner: KeyedProducer['partitioner'] | undefined
}

type ProducedKey = Side & SampledKey

/** Two topics of a join that are partitioned differently. `split` is a key that was sampled in both, in different partitions. */
type Mismatch = { readonly sides: readonly [Side, Side]; readonly split?: readonly [ProducedKey, ProducedKey] }

/** These assignors give a member unrelated partitions of each topic, so an application that uses one cannot join by partition. */
const scatteringAssignor = /round-?robin|sticky|^uniform$/i
/** A retry or dead-letter topic has the keys of its main topic, and is consumed by the same group without being joined. */
const retryTopic = /(^|[._-])(retry|retries|dlt|dlq)([._-]|$)/i

/** Considers the groups that were active in the period of the activity. */
export function listJoins({ activity, topics }: ClientContext): Join[] {
  const active = activity.members.filter(({ counts }) => counts.heartbeats.total + counts.joins.total > 0)
  const declared = new Map(activity.topologies.map(it => [it.groupId, it.copartitionGroups]))
  return [...groupedBy(active, it => it.groupId)].flatMap(([groupId, members]) => {
    const newest = members.reduce((one, other) => (other.lastMs > one.lastMs ? other : one))
    const declaredSets = newest.protocol === 'streams' ? declared.get(groupId) : undefined
    const isDeclared = declaredSets !== undefined
    const isStreams = isStreamsMember(newest)
    return (declaredSets ?? [guessJoinedTopics(newest)]).flatMap(candidates => {
      const byPartitionCount = groupedBy(candidates, topic => topics.get(topic)?.partitions ?? 1)
      return [...byPartitionCount]
        .filter(([partitions, joined]) => partitions > 1 && joined.length > 1)
        .map(([partitions, joined]) => ({ partitions, groupId, topics: distinct(joined), isDeclared, isStreams }))
    })
  })
}

function guessJoinedTopics({ protocol, assignors, topics }: ObservedMember): string[] {
  const assignor = assignors[0] ?? 'uniform'
  const mayJoin = protocol === 'streams' || (protocol !== 'share' && !scatteringAssignor.test(assignor))
  return mayJoin ? (topics ?? []).filter(topic => !retryTopic.test(topic)) : []
}

export const joinedTopics: Check = context => {
  // The table of a join is often loaded long before the stream arrives.
  const samples = context.cumulative ?? context
  const keysByTopic = new Map<string, ProducedKey[]>()
  const listKeys = (topic: string): ProducedKey[] => {
    if (!keysByTopic.has(topic)) keysByTopic.set(topic, listProducedKeys(samples, topic))
    return keysByTopic.get(topic) ?? []
  }
  return listJoins(context).flatMap(join => {
    const mismatch = join.isDeclared ? checkDeclared(samples, join, listKeys) : checkGuessed(samples, join, listKeys)
    return mismatch === undefined ? [] : describeMismatch(join, mismatch)
  })
}

const toKeyId = ({ hashes }: SampledKey): string => `${hashes.murmur2} ${hashes.CRC32}`

/** Returns where each sampled key of a topic was last produced. */
function listProducedKeys(context: ClientContext, topic: string): ProducedKey[] {
  const keys = rowsOfTopic(context.activity.produced, topic).flatMap(row => {
    const partitioner = identifyPartitioner(row, context)[0]?.partitioner
    // Keys that fit no partitioner may date from before the topic grew.
    if (partitioner === undefined && context.activity.grownTopics.includes(topic)) return []
    return row.sample.keys
      .filter(key => key.text !== '')
      .map(key => ({ ...key, topic, client: context.clientOf(row), partitioner }))
  })
  const oldestFirst = keys.sort((one, other) => one.lastMs - other.lastMs)
  const latestByKey = new Map(oldestFirst.map(key => [toKeyId(key), key]))
  return [...latestByKey.values()]
}

function findSplitKey(keys: readonly ProducedKey[]): Mismatch | undefined {
  for (const [first, ...others] of groupedBy(keys, toKeyId).values()) {
    const second = others.find(it => it.partition !== first?.partition)
    if (first !== undefined && second !== undefined) return { sides: [first, second], split: [first, second] }
  }
  return undefined
}

type KeyLister = (topic: string) => readonly ProducedKey[]

function checkDeclared(context: ClientContext, { topics }: Join, listKeys: KeyLister): Mismatch | undefined {
  const split = findSplitKey(topics.flatMap(listKeys))
  if (split !== undefined) return split
  // A producer whose keys have all been produced again by another one no longer matters.
  const producers = topics.flatMap(topic =>
    rowsOfTopic(context.activity.produced, topic)
      .filter(row => listKeys(topic).some(key => key.client.key === row.client))
      .flatMap(row => identifyPartitioner(row, context).map(it => ({ ...it, topic }))),
  )
  const sides = findDisagreements(producers).find(([one, other]) => one.topic !== other.topic)
  return sides && { sides }
}

/** A guessed join needs stronger evidence: a key in different partitions, from two recognized partitioners. */
function checkGuessed(context: ClientContext, { groupId, topics }: Join, listKeys: KeyLister): Mismatch | undefined {
  const model = modelApplications(context.activity)
  const keys = topics.flatMap(listKeys)
  const isOwn = (key: ProducedKey) => model.findGroupOfProducer(key.client.key) === groupId
  // An application that repartitions a topic itself has solved the problem.
  const repartitioned = new Set(keys.filter(isOwn).map(toKeyId))
  const mismatch = findSplitKey(keys.filter(key => key.partitioner !== undefined && !isOwn(key)))
  const isSolved = mismatch?.sides.some(({ topic }) => listKeys(topic).some(key => repartitioned.has(toKeyId(key))))
  return isSolved === true ? undefined : mismatch
}

function describeMismatch({ groupId, partitions, isDeclared, isStreams }: Join, { sides, split }: Mismatch): Draft {
  const [one, other] = sides
  const both = `${one.topic} and ${other.topic}`
  const describeSide = ({ client, partitioner, topic }: Side) =>
    partitioner !== undefined && `${clientName(client)} produces to ${topic} with ${partitioner}.`
  // Too few keys identify no partitioner, but one is enough to show which side does not use murmur2.
  const toChange =
    split?.filter(key => key.hashes.murmur2 % partitions !== key.partition) ?? sides.filter(it => it.partitioner !== 'murmur2')
  return clientDraft([one.client, other.client], {
    id: 'join-partitioners-differ',
    sharedCause: `${groupId} ${both}`,
    level: 'hint',
    // Most plain consumers of several topics join nothing, so the guess must not become the headline of their group.
    role: isStreams ? 'other' : 'advice',
    harmless: isDeclared
      ? ''
      : `This is harmless unless ${groupId} joins them, which is only a guess from their equal partition counts.`,
    sentence: isDeclared
      ? `${groupId} joins ${both}, which are partitioned differently.`
      : `${groupId} consumes ${both}, which are partitioned differently.`,
    evidence: joinSentences(
      ...sides.map(describeSide),
      split === undefined
        ? 'No key was sampled in both topics.'
        : `The key "${split[0].text}" is in partition ${split[0].partition} of ${one.topic} and in partition ${split[1].partition} of ${other.topic}.`,
      'A join only matches records with the same partition number, and misses the others without an error.',
    ),
    cure: joinSentences(
      `${isDeclared ? 'Use' : 'If it joins them, use'} murmur2 for ${distinct(toChange.map(it => it.topic)).join(' and ')}, and produce the existing records again.`,
      isStreams && 'Or call repartition() before the join.',
    ),
    settings: settings.murmur2Partitioner,
    toChange: toChange.map(it => it.client),
    groups: [groupId],
    topics: [one.topic, other.topic],
  })
}
