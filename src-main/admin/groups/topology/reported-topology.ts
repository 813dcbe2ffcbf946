// Converts what the coordinator of a streams group (KIP-1071) reports into the topology view. The response has two parts: `topology` lists
// the topics of each subtopology, and the optional `topologyDescription` adds the processor nodes, as in `Topology#describe()`.
// For classic groups, the same view has to be inferred from traffic, which is why it has the flags `isInferred` and `isGuess`.
import type { DescribedStreamsGroup } from '../../../../broker-core/client/admin/streams-group.ts'
import { topologyNodeType } from '../../../../broker-core/kafka/protocol/streams-group-parts.ts'
import type { Processor, StreamsTask, StreamsTopology, Subtopology } from '../../../contract/views/topology.ts'
import { findStoreName } from './inferred-topology.ts'

type ReportedSubtopology = NonNullable<NonNullable<DescribedStreamsGroup['topology']>['subtopologies']>[number]
type Member = DescribedStreamsGroup['members'][number]

/** Combines the topology that a streams group's coordinator holds with the application's description of its processors. */
export function readReportedTopology(group: DescribedStreamsGroup): Omit<StreamsTopology, 'topics'> {
  const reportedSubtopologies = group.topology?.subtopologies ?? []
  const repartitionTopics = new Set(reportedSubtopologies.flatMap(it => it.repartitionSourceTopics.map(topic => topic.name)))
  // A global store is restored from its source topic, which therefore serves as its changelog.
  const globalStores = (group.topologyDescription?.globalStores ?? []).flatMap(({ source, processor }) =>
    processor.stores.map(name => ({ name, changelog: source.sourceTopics[0] ?? null, isGuess: false })),
  )
  const globalStoreNames = globalStores.map(it => it.name)
  return {
    isInferred: false,
    subtopologies: reportedSubtopologies.map(it => readSubtopology(group, it, repartitionTopics, globalStoreNames)),
    otherStores: globalStores,
    repartitionTopics: [...repartitionTopics],
    tasks: group.members.flatMap(listTasks),
  }
}

/** Merges the two parts of the response for one subtopology: `reported` has its topics, and the description has its processor `nodes`. */
function readSubtopology(
  { groupId, topologyDescription }: DescribedStreamsGroup,
  reported: ReportedSubtopology,
  repartitionTopics: ReadonlySet<string>,
  globalStoreNames: readonly string[],
): Subtopology {
  const id = reported.subtopologyId
  const nodes = topologyDescription?.subtopologies.find(it => it.subtopologyId === id)?.nodes ?? []
  // The description names repartition topics without their prefix, the application id, which is also the group id.
  const toFullTopicName = (topic: string) => (repartitionTopics.has(`${groupId}-${topic}`) ? `${groupId}-${topic}` : topic)

  // Of the topics that the subtopology produces to, `reported` has only the repartition topics. The nodes add the application's outputs.
  const sinksOfNodes = nodes.flatMap(it => it.sinkTopic ?? []).map(toFullTopicName)
  const sinks = new Set([...reported.repartitionSinkTopics, ...sinksOfNodes])

  // `reported` reveals a store only by the name of its changelog topic. The nodes add the stores that have no changelog.
  const changelogByStore = new Map(reported.stateChangelogTopics.map(({ name }) => [findStoreName(groupId, name), name]))
  const localStoresOfNodes = nodes.flatMap(it => it.stores).filter(name => !globalStoreNames.includes(name))
  const storeNames = new Set([...changelogByStore.keys(), ...localStoresOfNodes])
  return {
    id,
    sources: [...reported.sourceTopics, ...reported.repartitionSourceTopics.map(it => it.name)],
    sinks: [...sinks].map(topic => ({ topic, isGuess: false })),
    // A sink node without a topic chooses the topic for each record at run time.
    hasDynamicSink: nodes.some(it => it.nodeType === topologyNodeType.sink && it.sinkTopic === null),
    stores: [...storeNames].map(name => ({ name, changelog: changelogByStore.get(name) ?? null, isGuess: false })),
    globalStores: findGlobalStores(nodes, globalStoreNames),
    processors: nodes.map(({ name, sourceTopics, sinkTopic, stores, successors }) => ({
      name,
      topics: (sinkTopic === null ? sourceTopics : [sinkTopic]).map(toFullTopicName),
      stores,
      successors,
    })),
  }
}

/**
 * Returns the global stores that a subtopology uses. The description does not say which global table a join reads. However, such a join is
 * the only `KSTREAM-LEFTJOIN` node without a store, so if the application has just one global store, that store is returned as a guess.
 */
function findGlobalStores(nodes: readonly Pick<Processor, 'name' | 'stores'>[], globalStoreNames: readonly string[]) {
  const hasGlobalJoin = nodes.some(it => /^KSTREAM-LEFTJOIN-\d+$/.test(it.name) && it.stores.length === 0)
  return globalStoreNames.flatMap(name => {
    if (nodes.some(it => it.stores.includes(name))) return [{ name, isGuess: false }]
    return hasGlobalJoin && globalStoreNames.length === 1 ? [{ name, isGuess: true }] : []
  })
}

function listTasks({ memberId, assignment, taskOffsets, taskEndOffsets }: Member): StreamsTask[] {
  const offsets = indexOffsets(taskOffsets)
  const endOffsets = indexOffsets(taskEndOffsets)
  const listWithRole = (role: StreamsTask['role'], tasks: Member['assignment']['activeTasks']) =>
    tasks.flatMap(({ subtopologyId: subtopology, partitions }) =>
      partitions.map((partition): StreamsTask => {
        const offset = offsets.get(`${subtopology}_${partition}`)
        const endOffset = endOffsets.get(`${subtopology}_${partition}`)
        // How far the task has restored its state from the changelogs.
        const restore = offset === undefined || endOffset === undefined ? null : { offset, endOffset }
        return { memberId, subtopology, partition, role, restore }
      }),
    )
  return [
    ...listWithRole('active', assignment.activeTasks),
    ...listWithRole('standby', assignment.standbyTasks),
    ...listWithRole('warm-up', assignment.warmupTasks),
  ]
}

/** Maps task ids such as `0_1` to offsets. Leaves out unknown offsets, which Streams reports as negative or as the largest int64. */
const indexOffsets = (offsets: Member['taskOffsets']): ReadonlyMap<string, number> =>
  new Map(
    offsets
      .filter(({ offset }) => offset >= 0 && Number.isSafeInteger(offset))
      .map(it => [`${it.subtopologyId}_${it.partition}`, it.offset]),
  )
