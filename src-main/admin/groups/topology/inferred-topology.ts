// Reconstructs the topology of a Kafka Streams application on the classic protocol from its assignments and its topic names.
// For example, task `1_0` with the partition `shop-totals-repartition-0` shows that subtopology 1 consumes that topic.
import { groupValues } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { streamsTopicSuffix } from '../../../shared/streams-topics.ts'
import type { GroupDetail } from '../../../contract/views/groups.ts'
import type { StateStore, StreamsTopology } from '../../../contract/views/topology.ts'
import { type AssignedTask, readAssignedTasks } from './assigned-tasks.ts'
import { attributeTopics, type TopicAttribution } from './attribute-topics.ts'
import type { TopologyEvidence } from './evidence.ts'

interface KnownNames {
  readonly cluster: { readonly topics: ReadonlyMap<string, unknown> }
  readonly groups: readonly { readonly group: string }[]
}

/**
 * Lists the topics named like this application's changelogs and repartition topics. For the group `shop`, that includes
 * `shop-totals-changelog`. It does not include `shop-v2-totals-changelog` if there is also a group `shop-v2`.
 */
export function listInternalTopics(group: string, { cluster, groups }: KnownNames): string[] {
  const hasGroupPrefix = (name: string) => name.startsWith(`${group}-`)
  const longerGroupIds = groups.map(it => it.group).filter(hasGroupPrefix)
  const hasInternalSuffix = (topic: string) => streamsTopicSuffix.test(topic.slice(`${group}-`.length))
  const belongsToOtherGroup = (topic: string) => longerGroupIds.some(id => topic.startsWith(`${id}-`))
  return [...cluster.topics.keys()].filter(
    topic => hasGroupPrefix(topic) && hasInternalSuffix(topic) && !belongsToOtherGroup(topic),
  )
}

/** A classic group has no assignor while it is empty or rebalancing. It then counts as a Streams application if it has internal topics. */
export function isStreamsApplication(
  { summary, assignor }: Pick<GroupDetail, 'summary' | 'assignor'>,
  names: KnownNames,
): boolean {
  if (summary.type !== 'classic') return summary.type === 'streams'
  return assignor === null ? listInternalTopics(summary.group, names).length > 0 : assignor === 'stream'
}

/** For the group `shop`, turns `shop-totals-changelog` into `totals`. */
export function findStoreName(group: string, changelog: string): string {
  const prefix = `${group}-`
  const withoutPrefix = changelog.startsWith(prefix) ? changelog.slice(prefix.length) : changelog
  return withoutPrefix.replace(/-changelog$/, '')
}

/**
 * What is known about an application. `observed` is what its requests have revealed, such as the topics that each thread produces to. It is
 * undefined unless the local brokers or this app's proxy have seen those requests.
 */
interface ClassicApplication extends Pick<TopologyEvidence, 'group' | 'countPartitions' | 'observed'> {
  readonly members: readonly { readonly memberId: string; readonly memberAssignment: Uint8Array }[]
  readonly committedTopics: readonly string[]
  readonly internalTopics: readonly string[]
}

/**
 * Assignments show for certain which subtopology consumes a topic, but not which one produces to it. So `attributeTopics` gives
 * each topic its *candidates*, the subtopologies that could be its producer. A topic with a single candidate becomes a sink or a store of
 * that subtopology. Any other topic is listed as unattributed.
 */
export function inferTopology(application: ClassicApplication): Omit<StreamsTopology, 'topics'> {
  const { group, internalTopics } = application
  const evidence = collectEvidence(application)
  const { inputsBySubtopology, subtopologyByInput, tasks, observed } = evidence
  // The application consumes its repartition topics, but no task is assigned a partition of a changelog.
  const repartitionTopics = internalTopics.filter(it => !it.endsWith('-changelog') && subtopologyByInput.has(it))
  const changelogs = internalTopics.filter(it => it.endsWith('-changelog') && !subtopologyByInput.has(it))
  const { stores, sinks } = attributeTopics(evidence, changelogs, repartitionTopics)
  const isAttributedTo = (id: string) => (it: TopicAttribution) => it.candidates.length === 1 && it.candidates[0] === id
  const isUnattributed = (it: TopicAttribution) => it.candidates.length !== 1
  const toStore = ({ topic, isGuess }: TopicAttribution): StateStore => ({
    name: findStoreName(group, topic),
    changelog: topic,
    isGuess,
  })
  return {
    isInferred: true,
    isObserved: observed !== undefined,
    subtopologies: [...inputsBySubtopology].map(([id, topics]) => ({
      id,
      sources: topics,
      sinks: sinks.filter(isAttributedTo(id)).map(({ topic, isGuess }) => ({ topic, isGuess })),
      stores: stores.filter(isAttributedTo(id)).map(toStore),
      processors: [],
    })),
    otherStores: stores.filter(isUnattributed).map(toStore),
    unattributed: [...sinks, ...stores].filter(isUnattributed).map(({ topic, candidates }) => ({ topic, candidates })),
    globalTopics: observed?.globalTopics ?? [],
    repartitionTopics,
    tasks,
  }
}

function collectEvidence({ group, members, committedTopics, countPartitions, observed }: ClassicApplication): TopologyEvidence {
  const assignedTasks = members.flatMap(it => readAssignedTasks(it.memberId, it.memberAssignment))
  const inputs = listInputs(assignedTasks, committedTopics)
  const currentThreads = observed?.threads.filter(thread => members.some(it => it.memberId === thread.memberId)) ?? []
  // `assignedTasks` has a task once for each of its input partitions. The map removes those duplicates.
  const tasksById = new Map(assignedTasks.map(({ task }) => [`${task.memberId} ${task.subtopology}_${task.partition}`, task]))
  return {
    group,
    inputsBySubtopology: groupBySubtopology(inputs),
    subtopologyByInput: new Map(inputs.map(it => [it.topic, it.subtopology])),
    tasks: [...tasksById.values()],
    countPartitions,
    observed: observed && currentThreads.length > 0 ? { ...observed, threads: currentThreads } : undefined,
  }
}

interface SubtopologyInput {
  readonly subtopology: string
  readonly topic: string
}

const unnamedSubtopology = ''

function listInputs(assignedTasks: readonly AssignedTask[], committedTopics: readonly string[]): SubtopologyInput[] {
  const assignedInputs = assignedTasks.flatMap(({ task, topic }) =>
    topic === null ? [] : [{ subtopology: task.subtopology, topic }],
  )
  if (assignedInputs.length > 0) return assignedInputs
  // Without assignments, all topics with committed offsets count as the sources of one subtopology.
  return committedTopics.map(topic => ({ subtopology: unnamedSubtopology, topic }))
}

/** Returns the sorted input topics of each subtopology, in the order of the subtopology ids. */
function groupBySubtopology(inputs: readonly SubtopologyInput[]): Map<string, string[]> {
  const topicsBySubtopology = groupValues(
    inputs.toSorted((one, other) => Number(one.subtopology) - Number(other.subtopology)),
    it => it.subtopology,
    it => it.topic,
  )
  return new Map([...topicsBySubtopology].map(([id, topics]) => [id, [...new Set(topics)].sort()]))
}
