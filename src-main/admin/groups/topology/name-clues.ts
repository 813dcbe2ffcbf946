// Narrows down which subtopology produces to an internal Kafka Streams topic, from the names and partition counts that Streams chooses.
// For example, `shop-totals-changelog` is produced by the subtopology that consumes `shop-totals-repartition`.
// Each exported function applies one such convention, and returns a filter for subtopology ids.
import type { ProducerFilter, TopologyEvidence } from './evidence.ts'

type JoinPart = 'registration' | 'response' | 'store'

/** The two topics of a foreign-key join, and which part of the join a given topic is. */
interface ForeignKeyJoin {
  readonly part: JoinPart
  /** Undefined if the topic has a generated name that could not be found. */
  readonly registrationTopic: string | undefined
  readonly responseTopic: string | undefined
}

/** Matches `shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic`. */
const generatedJoinName =
  /-KTABLE-FK-JOIN-SUBSCRIPTION-(?<kind>REGISTRATION|RESPONSE|STATE-STORE)-(?<number>\d+)-(?:topic|changelog)$/
/** Matches `shop-with-customer-subscription-response-topic`. */
const customJoinName = /^(?<name>.+)-subscription-(?<part>registration|response|store)-(?:topic|changelog)$/
/** Matches `customers-STATE-STORE-0000000000-changelog`, once the application id has been removed. */
const tableChangelogName = /^(?<source>.+)-STATE-STORE-\d+-changelog$/

/**
 * In a foreign-key join, the left table's subtopology produces the registrations and consumes the responses. The right table's subtopology
 * consumes the registrations, stores them and produces the responses.
 */
export function matchJoinName(topic: string, evidence: TopologyEvidence): ProducerFilter {
  const join = findNamedJoin(topic) ?? findNumberedJoin(topic, evidence)
  if (join === undefined) return () => false
  const inputOfProducer = join.part === 'registration' ? join.responseTopic : join.registrationTopic
  const producer = inputOfProducer === undefined ? undefined : evidence.subtopologyByInput.get(inputOfProducer)
  return id => id === producer
}

/** Finds the topics of a join that the application has named. All of them start with that name. */
function findNamedJoin(topic: string): ForeignKeyJoin | undefined {
  const { name, part } = customJoinName.exec(topic)?.groups ?? {}
  if (name === undefined) return undefined
  return {
    part: part as JoinPart,
    registrationTopic: `${name}-subscription-registration-topic`,
    responseTopic: `${name}-subscription-response-topic`,
  }
}

function parseGeneratedName(
  topic: string,
): { readonly topic: string; readonly part: JoinPart; readonly number: number } | undefined {
  const { kind, number } = generatedJoinName.exec(topic)?.groups ?? {}
  if (kind === undefined) return undefined
  return { topic, part: kind === 'STATE-STORE' ? 'store' : (kind.toLowerCase() as JoinPart), number: Number(number) }
}

/**
 * Finds the topics of a join with generated names. Streams numbers a join's registration topic first and its response topic last,
 * so they are the nearest registration topic at or below this topic's number, and the nearest response topic at or above it.
 */
function findNumberedJoin(topic: string, { subtopologyByInput }: TopologyEvidence): ForeignKeyJoin | undefined {
  const parsedName = parseGeneratedName(topic)
  if (parsedName === undefined) return undefined
  const joinTopics = [...subtopologyByInput.keys()].sort().flatMap(name => parseGeneratedName(name) ?? [])
  return {
    part: parsedName.part,
    registrationTopic: joinTopics.findLast(it => it.part === 'registration' && it.number <= parsedName.number)?.topic,
    responseTopic: joinTopics.find(it => it.part === 'response' && it.number >= parsedName.number)?.topic,
  }
}

/** An aggregation names its repartition topic after its store, and a table names its store after its source topic. */
export function matchStoreName(changelog: string, { group, subtopologyByInput }: TopologyEvidence): ProducerFilter {
  const repartitionTopic = changelog.replace(/-changelog$/, '-repartition')
  const nameWithoutApplicationId = changelog.slice(`${group}-`.length)
  const tableSourceTopic = tableChangelogName.exec(nameWithoutApplicationId)?.groups?.source ?? ''
  const producer = subtopologyByInput.get(repartitionTopic) ?? subtopologyByInput.get(tableSourceTopic)
  return id => id === producer
}

/** A changelog has one partition for each task. */
export function matchTaskCount(changelog: string, { inputsBySubtopology, countPartitions }: TopologyEvidence): ProducerFilter {
  return id => {
    const inputTopics = inputsBySubtopology.get(id) ?? []
    const partitionCounts = inputTopics.flatMap(topic => countPartitions(topic) ?? [])
    const isAnyCountUnknown = partitionCounts.length < inputTopics.length
    if (isAnyCountUnknown) return true
    // A subtopology has as many tasks as its largest input topic has partitions.
    return Math.max(...partitionCounts) === countPartitions(changelog)
  }
}

/**
 * Streams numbers subtopologies in the order in which they are built. If a repartition topic is the only input of its consumer,
 * the producer was built first and has the lower id. If the consumer has other inputs, any subtopology may be the producer.
 */
export function matchOrder(topic: string, { inputsBySubtopology, subtopologyByInput }: TopologyEvidence): ProducerFilter {
  const consumer = subtopologyByInput.get(topic) ?? ''
  const isOnlyInput = inputsBySubtopology.get(consumer)?.length === 1
  return id => !isOnlyInput || Number(id) < Number(consumer)
}
