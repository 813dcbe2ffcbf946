// What the names, ids and partition counts that Kafka Streams chooses reveal on any cluster.
import type { Clue, TopologyEvidence } from './evidence.ts'

type JoinPart = 'registration' | 'response' | 'store'

/** The two topics of a foreign-key join, and which part of the join a given topic is. */
interface ForeignKeyJoin {
  readonly part: JoinPart
  readonly registration: string
  readonly response: string
}

const generatedJoinName =
  /-KTABLE-FK-JOIN-SUBSCRIPTION-(?<kind>REGISTRATION|RESPONSE|STATE-STORE)-(?<number>\d+)-(?:topic|changelog)$/
const givenJoinName = /^(?<name>.+)-subscription-(?<part>registration|response|store)-(?:topic|changelog)$/
const tableChangelogName = /^(?<source>.+)-STATE-STORE-\d+-changelog$/

/** For a join that the application has named. */
function findNamedJoin(topic: string): ForeignKeyJoin | undefined {
  const { name, part } = givenJoinName.exec(topic)?.groups ?? {}
  if (name === undefined) return undefined
  return {
    part: part as JoinPart,
    registration: `${name}-subscription-registration-topic`,
    response: `${name}-subscription-response-topic`,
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
function findNumberedJoin(topic: string, { consumers }: TopologyEvidence): ForeignKeyJoin | undefined {
  const own = parseGeneratedName(topic)
  if (own === undefined) return undefined
  const joinTopics = [...consumers.keys()].sort().flatMap(name => parseGeneratedName(name) ?? [])
  return {
    part: own.part,
    registration: joinTopics.findLast(it => it.part === 'registration' && it.number <= own.number)?.topic ?? '',
    response: joinTopics.find(it => it.part === 'response' && it.number >= own.number)?.topic ?? '',
  }
}

/** The left table sends registrations and receives responses. The right table stores the registrations and responds. */
export function matchJoinName(topic: string, evidence: TopologyEvidence): Clue {
  const join = findNamedJoin(topic) ?? findNumberedJoin(topic, evidence)
  const producer = join && evidence.consumers.get(join.part === 'registration' ? join.response : join.registration)
  return id => id === producer
}

/** An aggregation names its repartition topic after its store, and a table names its store after its source topic. */
export function matchStoreName(changelog: string, { group, consumers }: TopologyEvidence): Clue {
  const source = tableChangelogName.exec(changelog.slice(group.length + 1))?.groups?.source
  const owner = consumers.get(changelog.replace(/-changelog$/, '-repartition')) ?? consumers.get(source ?? '')
  return id => id === owner
}

/** A changelog has one partition for each task. */
export function matchTaskCount(changelog: string, { sources, countPartitions }: TopologyEvidence): Clue {
  return id => {
    const counts = (sources.get(id) ?? []).map(topic => countPartitions(topic) ?? Number.NaN)
    return counts.some(Number.isNaN) || Math.max(...counts) === countPartitions(changelog)
  }
}

/** Subtopologies are numbered by their first node, so one that begins at a repartition topic comes after that topic's producer. */
export function matchOrder(topic: string, { sources, consumers }: TopologyEvidence): Clue {
  const consumer = consumers.get(topic) ?? ''
  return id => sources.get(consumer)?.length !== 1 || Number(id) < Number(consumer)
}
