// What the names, ids and partition counts that Kafka Streams chooses reveal on any cluster.
import type { Clue, Evidence } from './evidence.ts'

type JoinPart = 'registration' | 'response' | 'store'

const generatedJoinName = /-KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE|STATE-STORE)-(\d+)-(?:topic|changelog)$/
const givenJoinName = /^(.+)-subscription-(registration|response|store)-(?:topic|changelog)$/

/** Finds the two topics of the foreign-key join that a topic belongs to. Streams numbers a join's registration topic first. */
function findJoin(
  topic: string,
  { consumers }: Evidence,
): { part: JoinPart; registration: string; response: string } | undefined {
  const [, name, givenPart] = givenJoinName.exec(topic) ?? []
  if (name !== undefined)
    return {
      part: givenPart as JoinPart,
      registration: `${name}-subscription-registration-topic`,
      response: `${name}-subscription-response-topic`,
    }
  const [, kind, number] = generatedJoinName.exec(topic) ?? []
  if (kind === undefined) return undefined
  const list = (wanted: string) => [...consumers.keys()].filter(it => generatedJoinName.exec(it)?.[1] === wanted).sort()
  const readNumber = (it: string) => Number(generatedJoinName.exec(it)?.[2])
  return {
    part: kind === 'STATE-STORE' ? 'store' : (kind.toLowerCase() as JoinPart),
    registration: list('REGISTRATION').findLast(it => readNumber(it) <= Number(number)) ?? '',
    response: list('RESPONSE').find(it => readNumber(it) >= Number(number)) ?? '',
  }
}

/** The left table sends registrations and receives responses. The right table stores the registrations and responds. */
export function matchJoinName(topic: string, evidence: Evidence): Clue {
  const join = findJoin(topic, evidence)
  const producer = join && evidence.consumers.get(join.part === 'registration' ? join.response : join.registration)
  return id => id === producer
}

/** An aggregation names its repartition topic after its store, and a table names its store after its source topic. */
export function matchStoreName(changelog: string, { group, consumers }: Evidence): Clue {
  const source = /^(.+)-STATE-STORE-\d+-changelog$/.exec(changelog.slice(group.length + 1))?.[1]
  const owner = consumers.get(changelog.replace(/-changelog$/, '-repartition')) ?? consumers.get(source ?? '')
  return id => id === owner
}

/** A changelog has one partition for each task. */
export function matchTaskCount(changelog: string, { sources, countPartitions }: Evidence): Clue {
  return id => {
    const counts = (sources.get(id) ?? []).map(topic => countPartitions(topic) ?? Number.NaN)
    return counts.some(Number.isNaN) || Math.max(...counts) === countPartitions(changelog)
  }
}

/** Subtopologies are numbered by their first node, so one that begins at a repartition topic comes after that topic's producer. */
export function matchOrder(topic: string, { sources, consumers }: Evidence): Clue {
  const consumer = consumers.get(topic) ?? ''
  return id => sources.get(consumer)?.length !== 1 || Number(id) < Number(consumer)
}
