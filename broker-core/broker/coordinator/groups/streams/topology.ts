// Resolves the topology of a streams group (KIP-1071). The application declares its subtopologies and their topics, and the coordinator
// works out how many partitions each internal topic needs, and how many tasks there are. A repartition topic that is declared with
// `partitions: 0` leaves its partition count to the coordinator.
import type { RecordValueOf } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import type { streamsGroupTopologyRecord } from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import { listInputTopics, type streamsStatus } from '../../../../kafka/protocol/streams-group-parts.ts'

export type Topology = RecordValueOf<typeof streamsGroupTopologyRecord>
export type SubtopologyRecord = Topology['subtopologies'][number]
export type InternalTopic = SubtopologyRecord['stateChangelogTopics'][number]

/** Kafka has no such limits. We need them because a member's tasks must fit into one record, and resolving can take quadratic time. */
export const subtopologiesMax = 5_000
export const tasksMax = 100_000

/** Why a topology cannot run. `INVALID` fails the heartbeat. The others are only reported as a status, and may be temporary. */
interface TopologyProblem {
  readonly status: keyof typeof streamsStatus | 'INVALID'
  readonly detail: string
}

interface ResolvedSubtopology extends SubtopologyRecord {
  readonly taskCount: number
}

/** A topology with the partition counts of the cluster. With a problem, it has no subtopologies, and thus no tasks. */
export interface ResolvedTopology {
  readonly subtopologies: ReadonlyMap<string, ResolvedSubtopology>
  readonly problem: TopologyProblem | undefined
  readonly missingTopics: readonly InternalTopic[]
}

/** Returns the partition count of a topic in the cluster, or undefined if the topic does not exist. */
type PartitionCountLookup = (topic: string) => number | undefined

const nameOf = ({ name }: InternalTopic): string => name

const consumersByTopology = new WeakMap<Topology, ReadonlyMap<string, string>>()

/** Returns the id of the subtopology that consumes the topic. */
export function findConsumingSubtopology(topology: Topology | undefined, topic: string): string | undefined {
  if (topology === undefined) return undefined
  let consumers = consumersByTopology.get(topology)
  if (consumers === undefined) {
    consumers = new Map(topology.subtopologies.flatMap(it => listInputTopics(it).map(name => [name, it.subtopologyId] as const)))
    consumersByTopology.set(topology, consumers)
  }
  return consumers.get(topic)
}

/**
 * Sorts the subtopologies by number, which puts upstream ones first, because Kafka Streams numbers them in that order. The numbers are
 * strings, so their lengths are compared first: `9` comes before `10`.
 */
export const sortSubtopologies = ({ subtopologies }: Topology): SubtopologyRecord[] =>
  subtopologies.toSorted(({ subtopologyId: a }, { subtopologyId: b }) => a.length - b.length || (a < b ? -1 : 1))

const namesShownMax = 3

/** The first few of a list, for a status or an error message. */
export function summarize(items: Iterable<string>): string {
  const all = [...items]
  const shown = all.slice(0, namesShownMax).join(', ')
  return all.length > namesShownMax ? `${shown} and ${all.length - namesShownMax} more` : shown
}

/** STR-03: derives the partition counts of internal topics and the number of tasks from the topics that exist. */
export function resolveTopology(topology: Topology, findExistingCount: PartitionCountLookup): ResolvedTopology {
  const declared = sortSubtopologies(topology)
  // Step 1: the counts are derived from the source topics, so all of those must exist.
  const sources = new Set(declared.flatMap(it => it.sourceTopics))
  const missingSources = [...sources].filter(name => findExistingCount(name) === undefined).sort()
  if (missingSources.length > 0) return failWith('MISSING_SOURCE_TOPICS', `Missing source topics: ${summarize(missingSources)}.`)

  // Step 2: each repartition topic gets a count from the topics upstream of it.
  const repartitionCounts = deriveRepartitionCounts(declared, findExistingCount)
  const repartitionTopics = declared.flatMap(it => it.repartitionSourceTopics.map(nameOf))
  const unreachable = repartitionTopics.filter(name => !repartitionCounts.has(name))
  if (unreachable.length > 0)
    return failWith('INVALID', `No source topic leads to the repartition topics ${summarize(unreachable)}.`)

  // Step 3: joined topics need equal counts, which may change `repartitionCounts`.
  // From here on, a topic has its count in the cluster if it exists, and otherwise the count with which it would be created.
  const countOf = (name: string): number => findExistingCount(name) ?? repartitionCounts.get(name) ?? 0
  for (const subtopology of declared) {
    const mismatch = enforceCopartitioning(subtopology, repartitionCounts, countOf)
    if (mismatch !== undefined) return failWith('INCORRECTLY_PARTITIONED_TOPICS', mismatch)
  }

  // Step 4: a subtopology has one task for each partition of its largest input, and its changelogs have one partition for each task.
  const subtopologies = declared.map((subtopology): ResolvedSubtopology => {
    const taskCount = findMax(listInputTopics(subtopology).map(countOf))
    return {
      ...subtopology,
      taskCount,
      repartitionSourceTopics: subtopology.repartitionSourceTopics.map(it => ({
        ...it,
        partitions: repartitionCounts.get(it.name) ?? 0,
      })),
      stateChangelogTopics: subtopology.stateChangelogTopics.map(it => ({ ...it, partitions: taskCount })),
    }
  })
  return checkInternalTopics(subtopologies, findExistingCount)
}

function failWith(status: TopologyProblem['status'], detail: string): ResolvedTopology {
  return { subtopologies: new Map(), problem: { status, detail }, missingTopics: [] }
}

const findMax = (counts: readonly number[]): number => counts.reduce((a, b) => Math.max(a, b), 0)

/**
 * Returns the partition count of each repartition topic. Unless it is declared, it is the largest count among the inputs of the
 * subtopology that produces to the topic. Foreign-key joins form cycles, so only the inputs whose counts are already known are used.
 */
function deriveRepartitionCounts(
  subtopologies: readonly SubtopologyRecord[],
  findExistingCount: PartitionCountLookup,
): Map<string, number> {
  const topicsWithDeclaredCount = subtopologies.flatMap(it => it.repartitionSourceTopics).filter(it => it.partitions > 0)
  const repartitionCounts = new Map(topicsWithDeclaredCount.map(it => [it.name, it.partitions]))
  // Each pass resolves the subtopologies that have an input with a known count. That can make the inputs of others known.
  let waiting = subtopologies
  for (;;) {
    const stillWaiting: SubtopologyRecord[] = []
    for (const subtopology of waiting) {
      const count = findLargestKnownInput(subtopology, repartitionCounts, findExistingCount)
      if (count === undefined) {
        stillWaiting.push(subtopology)
        continue
      }
      for (const name of subtopology.repartitionSinkTopics) if (!repartitionCounts.has(name)) repartitionCounts.set(name, count)
    }
    const hasResolvedAny = stillWaiting.length < waiting.length
    if (!hasResolvedAny) return repartitionCounts
    waiting = stillWaiting
  }
}

/** Returns the largest partition count among the subtopology's input topics, or undefined if none of their counts is known yet. */
function findLargestKnownInput(
  { sourceTopics, repartitionSourceTopics }: SubtopologyRecord,
  repartitionCounts: ReadonlyMap<string, number>,
  findExistingCount: PartitionCountLookup,
): number | undefined {
  const counts = [
    ...sourceTopics.map(name => findExistingCount(name)),
    ...repartitionSourceTopics.map(({ name }) => repartitionCounts.get(name)),
  ]
  const largest = findMax(counts.filter(count => count !== undefined))
  return largest > 0 ? largest : undefined
}

/**
 * Updates `repartitionCounts`, so that the repartition topics of each join get the partition count of the join's other inputs. Returns an
 * error message if the inputs whose counts are fixed disagree.
 */
function enforceCopartitioning(
  subtopology: SubtopologyRecord,
  repartitionCounts: Map<string, number>,
  countOf: (name: string) => number,
): string | undefined {
  for (const group of subtopology.copartitionGroups) {
    // A copartition group lists the topics of one join, as indexes into the subtopology's lists of topics.
    const repartitioned = group.repartitionSourceTopics.flatMap(index => subtopology.repartitionSourceTopics[index] ?? [])
    const sources = group.sourceTopics.flatMap(index => subtopology.sourceTopics[index] ?? [])
    // The coordinator cannot choose the count of a source topic, or of a repartition topic that is declared with one.
    const fixed = [...sources, ...repartitioned.filter(it => it.partitions > 0).map(nameOf)]
    const distinctFixedCounts = new Set(fixed.map(countOf))
    if (distinctFixedCounts.size > 1) {
      const shown = fixed.sort().map(name => `${name} has ${countOf(name)}`)
      return `Joined topics need the same number of partitions, but ${summarize(shown)}.`
    }
    // The fixed inputs agree, and set the join's count. If there are none, the largest repartition topic sets it.
    const decidingTopics = fixed.length > 0 ? fixed : repartitioned.map(nameOf)
    const joinCount = findMax(decidingTopics.map(countOf))
    for (const { name, partitions: declaredCount } of repartitioned)
      repartitionCounts.set(name, declaredCount === 0 ? joinCount : declaredCount)
  }
  return undefined
}

/** The last step of resolving: checks the number of tasks, and that each internal topic exists with the right partition count. */
function checkInternalTopics(
  subtopologies: readonly ResolvedSubtopology[],
  findExistingCount: PartitionCountLookup,
): ResolvedTopology {
  const taskCount = subtopologies.reduce((sum, it) => sum + it.taskCount, 0)
  if (taskCount > tasksMax) return failWith('INVALID', `The topology has ${taskCount} tasks, and the limit is ${tasksMax}.`)
  const internal = subtopologies.flatMap(it => [...it.repartitionSourceTopics, ...it.stateChangelogTopics])
  const existsWithOtherCount = ({ name, partitions }: InternalTopic): boolean => {
    const existingCount = findExistingCount(name)
    return existingCount !== undefined && existingCount !== partitions
  }
  const mismatched = internal.find(existsWithOtherCount)
  if (mismatched !== undefined) {
    const detail = `The internal topic ${mismatched.name} has ${findExistingCount(mismatched.name)} partitions, but needs ${mismatched.partitions}.`
    return failWith('INCORRECTLY_PARTITIONED_TOPICS', detail)
  }
  const missing = new Map(internal.filter(it => findExistingCount(it.name) === undefined).map(it => [it.name, it]))
  if (missing.size > 0) {
    const detail = `Missing internal topics: ${summarize(missing.keys())}.`
    return { ...failWith('MISSING_INTERNAL_TOPICS', detail), missingTopics: [...missing.values()] }
  }
  return { subtopologies: new Map(subtopologies.map(it => [it.subtopologyId, it])), problem: undefined, missingTopics: [] }
}
