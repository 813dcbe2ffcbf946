// Reconstructs the topology of a Kafka Streams application on the classic protocol from its assignments and its topic names.
// For example, task `1_0` with the partition `shop-totals-repartition-0` shows that subtopology 1 consumes that topic.
// Who produces to a topic is inferred in `attribute-topics.ts`, which returns the *candidate* subtopologies for each topic.
import { Reader } from '../../../../broker-core/kafka/base/bytes/reader.ts'
import { groupValues } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { comparePartitions } from '../../../../broker-core/kafka/model/ids.ts'
import { consumerProtocolAssignment } from '../../../../broker-core/kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned } from '../../../../broker-core/kafka/protocol/message.ts'
import { streamsTopicSuffix } from '../../../shared/streams-topics.ts'
import type { GroupDetail } from '../../../contract/views/groups.ts'
import type { StateStore, StreamsTask, StreamsTopology } from '../../../contract/views/topology.ts'
import { attributeTopics, type TopicAttribution } from './attribute-topics.ts'
import type { TopologyEvidence } from './evidence.ts'

interface KnownNames {
  readonly cluster: { readonly topics: ReadonlyMap<string, unknown> }
  readonly groups: readonly { readonly group: string }[]
}

/** Lists the topics that are named like this application's changelogs and repartition topics. `shop-v2-…` belongs to `shop-v2`, not `shop`. */
export function listInternalTopics(group: string, { cluster, groups }: KnownNames): string[] {
  const hasGroupPrefix = (name: string) => name.startsWith(`${group}-`)
  const longerGroupIds = groups.map(it => it.group).filter(hasGroupPrefix)
  const hasInternalSuffix = (topic: string) => streamsTopicSuffix.test(topic.slice(group.length + 1))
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
export const findStoreName = (group: string, changelog: string): string =>
  changelog.slice(changelog.startsWith(`${group}-`) ? group.length + 1 : 0).replace(/-changelog$/, '')

interface ClassicApplication extends Pick<TopologyEvidence, 'group' | 'countPartitions' | 'observed'> {
  readonly members: readonly { readonly memberId: string; readonly memberAssignment: Uint8Array }[]
  readonly committedTopics: readonly string[]
  readonly internalTopics: readonly string[]
}

/**
 * Assignments say for certain which subtopology consumes which topic. Nothing says which one produces to a topic, so that edge is drawn
 * only if the evidence leaves a single candidate.
 */
export function inferTopology(application: ClassicApplication): Omit<StreamsTopology, 'topics'> {
  const { group, internalTopics } = application
  const evidence = collectEvidence(application)
  const { inputsBySubtopology, subtopologyByInput, tasks, observed } = evidence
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
  const assignedTasks = members.flatMap(it => readTasks(it.memberId, it.memberAssignment))
  const assignedInputs = assignedTasks.flatMap(({ task, topic }) => (topic === null ? [] : [{ id: task.subtopology, topic }]))
  // Without assignments, all topics with committed offsets count as the sources of one unnamed subtopology.
  const inputs = assignedInputs.length > 0 ? assignedInputs : committedTopics.map(topic => ({ id: '', topic }))
  const sources = groupValues(
    inputs.toSorted((one, other) => Number(one.id) - Number(other.id)),
    it => it.id,
    it => it.topic,
  )
  const threads = observed?.threads.filter(thread => members.some(it => it.memberId === thread.memberId)) ?? []
  // A task appears once for each of its input partitions.
  const tasksById = new Map(assignedTasks.map(({ task }) => [`${task.memberId} ${task.subtopology}_${task.partition}`, task]))
  return {
    group,
    inputsBySubtopology: new Map([...sources].map(([id, topics]) => [id, [...new Set(topics)].sort()])),
    subtopologyByInput: new Map(inputs.map(it => [it.topic, it.id])),
    tasks: [...tasksById.values()],
    countPartitions,
    observed: observed && threads.length > 0 ? { ...observed, threads } : undefined,
  }
}

interface AssignedTask {
  readonly task: StreamsTask
  /** One of the topics that an active task consumes; null for a standby. */
  readonly topic: string | null
}

/** Returns nothing for an assignment that is empty, as during a rebalance, or that Streams did not write. */
function readTasks(memberId: string, bytes: Uint8Array): AssignedTask[] {
  try {
    return decodeTasks(memberId, bytes)
  } catch {
    return []
  }
}

/** The versions of `AssignmentInfo` that added these fields. */
const firstVersionWithSupportedVersion = 3
const firstVersionWithTopologyName = 10
const partitionNumberBytes = 4

/** Reads the start of Streams' `AssignmentInfo`, which has one active task for each assigned partition, in sorted order. */
function decodeTasks(memberId: string, bytes: Uint8Array): AssignedTask[] {
  const { assignedPartitions, userData } = decodeVersioned(consumerProtocolAssignment, bytes)
  const partitions = assignedPartitions.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))
  const reader = new Reader(userData ?? new Uint8Array())
  const version = reader.int32()
  // Skips the highest version that all members support.
  if (version >= firstVersionWithSupportedVersion) reader.int32()
  const readTask = (role: StreamsTask['role']): StreamsTask => {
    const task = { memberId, subtopology: String(reader.int32()), partition: reader.int32(), role, restore: null }
    const topologyNameLength = version >= firstVersionWithTopologyName ? reader.int32() : 0
    if (topologyNameLength !== 0) reader.fail('named topologies are not supported')
    return task
  }
  const activeCount = reader.int32()
  if (activeCount !== partitions.length) reader.fail('the tasks do not match the partitions')
  const tasks = partitions.sort(comparePartitions).map(({ topic, partition }): AssignedTask => {
    const task = readTask('active')
    return task.partition === partition ? { task, topic } : reader.fail('the tasks do not match the partitions')
  })
  for (let standbysLeft = reader.int32(); standbysLeft > 0; standbysLeft -= 1) {
    tasks.push({ task: readTask('standby'), topic: null })
    // Skips its partitions, each a topic name and an int32.
    for (let partitionsLeft = reader.int32(); partitionsLeft > 0; partitionsLeft -= 1)
      reader.advance(reader.uint16() + partitionNumberBytes)
  }
  return tasks
}
