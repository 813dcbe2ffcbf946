import type { RecordValueOf } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import type { streamsGroupTopologyRecord } from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import { listInputTopics, type streamsStatus } from '../../../../kafka/protocol/streams-group-parts.ts'

export type Topology = RecordValueOf<typeof streamsGroupTopologyRecord>
export type Subtopology = Topology['subtopologies'][number]
export type InternalTopic = Subtopology['stateChangelogTopics'][number]

/** Limits of our own. The tasks of one member must fit into a record, and resolving takes up to quadratic time. */
export const subtopologiesMax = 5_000
export const tasksMax = 100_000

/** Why a topology cannot run. `INVALID` is an error for the heartbeat, the others are a status that may pass. */
interface TopologyProblem {
  readonly status: keyof typeof streamsStatus | 'INVALID'
  readonly detail: string
}

interface ResolvedSubtopology extends Subtopology {
  readonly taskCount: number
}

/** A topology with the partition counts of the cluster. With a problem, it has no subtopologies, and thus no tasks. */
export interface ResolvedTopology {
  readonly subtopologies: ReadonlyMap<string, ResolvedSubtopology>
  readonly problem: TopologyProblem | undefined
  readonly missingTopics: readonly InternalTopic[]
}

type PartitionCount = (topic: string) => number | undefined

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

/** Streams numbers subtopologies from the sources downstream, so 10 comes after 9. */
export const sortSubtopologies = ({ subtopologies }: Topology): Subtopology[] =>
  subtopologies.toSorted(({ subtopologyId: a }, { subtopologyId: b }) => a.length - b.length || (a < b ? -1 : 1))

const namesShownMax = 3

/** The first few of a list, for a status or an error message. */
export function summarize(items: Iterable<string>): string {
  const all = [...items]
  const shown = all.slice(0, namesShownMax).join(', ')
  return all.length > namesShownMax ? `${shown} and ${all.length - namesShownMax} more` : shown
}

/** STR-03: derives the partition counts of internal topics and the number of tasks from the topics that exist. */
export function resolveTopology(topology: Topology, existing: PartitionCount): ResolvedTopology {
  const declared = sortSubtopologies(topology)
  const sources = new Set(declared.flatMap(it => it.sourceTopics))
  const missingSources = [...sources].filter(name => existing(name) === undefined).sort()
  if (missingSources.length > 0)
    return unresolved('MISSING_SOURCE_TOPICS', `Missing source topics: ${summarize(missingSources)}.`)
  const counts = deriveRepartitionCounts(declared, existing)
  const underived = declared.flatMap(it => it.repartitionSourceTopics.map(nameOf)).filter(name => !counts.has(name))
  if (underived.length > 0)
    return unresolved('INVALID', `No source topic leads to the repartition topics ${summarize(underived)}.`)
  const countOf = (name: string): number => existing(name) ?? counts.get(name) ?? 0
  for (const subtopology of declared) {
    const mismatch = copartition(subtopology, counts, countOf)
    if (mismatch !== undefined) return unresolved('INCORRECTLY_PARTITIONED_TOPICS', mismatch)
  }
  const subtopologies = declared.map((subtopology): ResolvedSubtopology => {
    const taskCount = largest(listInputTopics(subtopology).map(countOf))
    return {
      ...subtopology,
      taskCount,
      repartitionSourceTopics: subtopology.repartitionSourceTopics.map(it => ({ ...it, partitions: counts.get(it.name) ?? 0 })),
      stateChangelogTopics: subtopology.stateChangelogTopics.map(it => ({ ...it, partitions: taskCount })),
    }
  })
  return checkInternalTopics(subtopologies, existing)
}

function unresolved(status: TopologyProblem['status'], detail: string): ResolvedTopology {
  return { subtopologies: new Map(), problem: { status, detail }, missingTopics: [] }
}

const largest = (counts: readonly number[]): number => counts.reduce((a, b) => Math.max(a, b), 0)

/**
 * A repartition topic without a count of its own gets the largest one among the inputs of its producer. Foreign-key joins form
 * cycles, so only the inputs whose counts are already known are used.
 */
function deriveRepartitionCounts(subtopologies: readonly Subtopology[], existing: PartitionCount): Map<string, number> {
  const fixed = subtopologies.flatMap(it => it.repartitionSourceTopics).filter(it => it.partitions > 0)
  const counts = new Map(fixed.map(it => [it.name, it.partitions]))
  let waiting = subtopologies
  for (;;) {
    const stillWaiting: Subtopology[] = []
    for (const subtopology of waiting) {
      const count = Math.max(
        largest(subtopology.sourceTopics.map(name => existing(name) ?? 0)),
        largest(subtopology.repartitionSourceTopics.map(({ name }) => counts.get(name) ?? 0)),
      )
      if (count === 0) stillWaiting.push(subtopology)
      else for (const name of subtopology.repartitionSinkTopics) counts.set(name, counts.get(name) ?? count)
    }
    if (stillWaiting.length === waiting.length) return counts
    waiting = stillWaiting
  }
}

/** Gives the repartition topics of each join the partition count of its other inputs. Returns why that is impossible. */
function copartition(
  subtopology: Subtopology,
  counts: Map<string, number>,
  countOf: (name: string) => number,
): string | undefined {
  for (const group of subtopology.copartitionGroups) {
    const repartitioned = group.repartitionSourceTopics.flatMap(at => subtopology.repartitionSourceTopics[at] ?? [])
    const sources = group.sourceTopics.flatMap(at => subtopology.sourceTopics[at] ?? [])
    const fixed = [...sources, ...repartitioned.filter(it => it.partitions > 0).map(nameOf)]
    if (new Set(fixed.map(countOf)).size > 1) {
      const shown = fixed.sort().map(name => `${name} has ${countOf(name)}`)
      return `Joined topics need the same number of partitions, but ${summarize(shown)}.`
    }
    const count = largest((fixed.length > 0 ? fixed : repartitioned.map(nameOf)).map(countOf))
    for (const { name, partitions } of repartitioned) counts.set(name, partitions || count)
  }
  return undefined
}

function checkInternalTopics(subtopologies: readonly ResolvedSubtopology[], existing: PartitionCount): ResolvedTopology {
  const taskCount = subtopologies.reduce((sum, it) => sum + it.taskCount, 0)
  if (taskCount > tasksMax) return unresolved('INVALID', `The topology has ${taskCount} tasks, and the limit is ${tasksMax}.`)
  const internal = subtopologies.flatMap(it => [...it.repartitionSourceTopics, ...it.stateChangelogTopics])
  const wrong = internal.find(({ name, partitions }) => (existing(name) ?? partitions) !== partitions)
  if (wrong !== undefined) {
    const detail = `The internal topic ${wrong.name} has ${existing(wrong.name)} partitions, but needs ${wrong.partitions}.`
    return unresolved('INCORRECTLY_PARTITIONED_TOPICS', detail)
  }
  const missing = new Map(internal.filter(it => existing(it.name) === undefined).map(it => [it.name, it]))
  if (missing.size > 0) {
    const detail = `Missing internal topics: ${summarize(missing.keys())}.`
    return { ...unresolved('MISSING_INTERNAL_TOPICS', detail), missingTopics: [...missing.values()] }
  }
  return { subtopologies: new Map(subtopologies.map(it => [it.subtopologyId, it])), problem: undefined, missingTopics: [] }
}
