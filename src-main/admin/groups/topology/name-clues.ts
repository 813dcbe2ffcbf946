// Clues to the subtopology that produces to an internal Kafka Streams topic, from the names, ids and partition counts that Streams chooses.
// Each `match…` function returns a *clue*: a predicate that is true for the ids of the subtopologies that could be the producer.
// For example, `shop-totals-changelog` is produced by the subtopology that consumes `shop-totals-repartition`.
import type { Clue, TopologyEvidence } from './evidence.ts'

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

/** For a join that the application has named. */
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

/** For a join with generated names. Streams numbers its registration topic first, and its response topic last. */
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

/**
 * In a foreign-key join, the left table's subtopology produces the registrations and consumes the responses. The right table's subtopology
 * consumes the registrations, stores them and produces the responses. So a producer is found as the consumer of the opposite topic.
 */
export function matchJoinName(topic: string, evidence: TopologyEvidence): Clue {
  const join = findNamedJoin(topic) ?? findNumberedJoin(topic, evidence)
  const oppositeTopic = join?.part === 'registration' ? join.responseTopic : join?.registrationTopic
  const producer = oppositeTopic === undefined ? undefined : evidence.subtopologyByInput.get(oppositeTopic)
  return id => id === producer
}

/** An aggregation names its repartition topic after its store, and a table names its store after its source topic. */
export function matchStoreName(changelog: string, { group, subtopologyByInput }: TopologyEvidence): Clue {
  const source = tableChangelogName.exec(changelog.slice(group.length + 1))?.groups?.source
  const owner = subtopologyByInput.get(changelog.replace(/-changelog$/, '-repartition')) ?? subtopologyByInput.get(source ?? '')
  return id => id === owner
}

/** A changelog has one partition for each task. */
export function matchTaskCount(changelog: string, { inputsBySubtopology, countPartitions }: TopologyEvidence): Clue {
  return id => {
    const inputTopics = inputsBySubtopology.get(id) ?? []
    const partitionCounts = inputTopics.flatMap(topic => countPartitions(topic) ?? [])
    const isAnyCountUnknown = partitionCounts.length < inputTopics.length
    if (isAnyCountUnknown) return true
    // A subtopology has as many tasks as its largest input topic has partitions.
    return Math.max(...partitionCounts) === countPartitions(changelog)
  }
}

/** Subtopologies are numbered by their first node, so one that begins at a repartition topic comes after that topic's producer. */
export function matchOrder(topic: string, { inputsBySubtopology, subtopologyByInput }: TopologyEvidence): Clue {
  const consumer = subtopologyByInput.get(topic) ?? ''
  const isOnlyInput = inputsBySubtopology.get(consumer)?.length === 1
  return id => !isOnlyInput || Number(id) < Number(consumer)
}
