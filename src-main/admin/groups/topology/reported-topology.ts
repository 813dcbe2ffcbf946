import type { StreamsGroup } from '../../../../broker-core/client/admin/streams-group.ts'
import { topologyNodeType } from '../../../../broker-core/kafka/protocol/streams-group-parts.ts'
import type { Processor, StreamsTask, StreamsTopology, Subtopology } from '../../../contract/views/topology.ts'
import { findStoreName } from './inferred-topology.ts'

type ReportedSubtopology = NonNullable<NonNullable<StreamsGroup['topology']>['subtopologies']>[number]
type Member = StreamsGroup['members'][number]

/** Combines the topology that a streams group's coordinator holds with the application's description of its processors. */
export function readReportedTopology(group: StreamsGroup): Omit<StreamsTopology, 'topics'> {
  const reported = group.topology?.subtopologies ?? []
  const repartitionTopics = new Set(reported.flatMap(it => it.repartitionSourceTopics.map(topic => topic.name)))
  const globalStores = (group.topologyDescription?.globalStores ?? []).flatMap(({ source, processor }) =>
    processor.stores.map(name => ({ name, changelog: source.sourceTopics[0] ?? null, isGuess: false })),
  )
  const globalStoreNames = globalStores.map(it => it.name)
  return {
    isInferred: false,
    subtopologies: reported.map(it => readSubtopology(group, it, repartitionTopics, globalStoreNames)),
    otherStores: globalStores,
    repartitionTopics: [...repartitionTopics],
    tasks: group.members.flatMap(listTasks),
  }
}

function readSubtopology(
  { groupId, topologyDescription }: StreamsGroup,
  reported: ReportedSubtopology,
  repartitionTopics: ReadonlySet<string>,
  globalStores: readonly string[],
): Subtopology {
  const id = reported.subtopologyId
  const nodes = topologyDescription?.subtopologies.find(it => it.subtopologyId === id)?.nodes ?? []
  // A description names internal topics without the application id.
  const resolve = (topic: string) => (repartitionTopics.has(`${groupId}-${topic}`) ? `${groupId}-${topic}` : topic)
  const sinks = new Set([...reported.repartitionSinkTopics, ...nodes.flatMap(it => it.sinkTopic ?? []).map(resolve)])
  const changelogs = new Map(reported.stateChangelogTopics.map(({ name }) => [findStoreName(groupId, name), name]))
  const stores = new Set([...changelogs.keys(), ...nodes.flatMap(it => it.stores).filter(name => !globalStores.includes(name))])
  return {
    id,
    sources: [...reported.sourceTopics, ...reported.repartitionSourceTopics.map(it => it.name)],
    sinks: [...sinks].map(topic => ({ topic, isGuess: false })),
    hasDynamicSink: nodes.some(it => it.nodeType === topologyNodeType.sink && it.sinkTopic === null),
    stores: [...stores].map(name => ({ name, changelog: changelogs.get(name) ?? null, isGuess: false })),
    globalStores: findGlobalStores(nodes, globalStores),
    processors: nodes.map(({ name, sourceTopics, sinkTopic, stores, successors }) => ({
      name,
      topics: (sinkTopic === null ? sourceTopics : [sinkTopic]).map(resolve),
      stores,
      successors,
    })),
  }
}

/**
 * A description does not connect a join to its global table. But such a join is the only `KSTREAM-LEFTJOIN` without a store, which is enough
 * if there is just one global store.
 */
function findGlobalStores(nodes: readonly Pick<Processor, 'name' | 'stores'>[], globalStores: readonly string[]) {
  const hasGlobalJoin = nodes.some(it => /^KSTREAM-LEFTJOIN-\d+$/.test(it.name) && it.stores.length === 0)
  return globalStores.flatMap(name => {
    if (nodes.some(it => it.stores.includes(name))) return [{ name, isGuess: false }]
    return hasGlobalJoin && globalStores.length === 1 ? [{ name, isGuess: true }] : []
  })
}

function listTasks({ memberId, assignment, taskOffsets, taskEndOffsets }: Member): StreamsTask[] {
  const offsets = indexOffsets(taskOffsets)
  const endOffsets = indexOffsets(taskEndOffsets)
  const list = (role: StreamsTask['role'], tasks: Member['assignment']['activeTasks']) =>
    tasks.flatMap(({ subtopologyId: subtopology, partitions }) =>
      partitions.map((partition): StreamsTask => {
        const offset = offsets.get(`${subtopology}_${partition}`)
        const endOffset = endOffsets.get(`${subtopology}_${partition}`)
        const restore = offset === undefined || endOffset === undefined ? null : { offset, endOffset }
        return { memberId, subtopology, partition, role, restore }
      }),
    )
  return [
    ...list('active', assignment.activeTasks),
    ...list('standby', assignment.standbyTasks),
    ...list('warm-up', assignment.warmupTasks),
  ]
}

/** Streams reports an offset that it does not know as a negative number or as the largest int64. */
const indexOffsets = (offsets: Member['taskOffsets']): ReadonlyMap<string, number> =>
  new Map(
    offsets
      .filter(({ offset }) => offset >= 0 && Number.isSafeInteger(offset))
      .map(it => [`${it.subtopologyId}_${it.partition}`, it.offset]),
  )
