// Narrows down which subtopology produces to a topic, from the observed requests of a Kafka Streams thread. A Produce request names no
// task, so subtopologies can only be ruled out: by the thread's tasks, by the timing of its writes, or by the keys of its records.
//
// Example: a thread first produced to `alerts` at 10:00:05, but got the first input of subtopology 1 at 10:00:30. That rules out 1.
// Each `match…` function returns a `ProducerFilter`, which takes the id of a subtopology and says whether it could be the producer.
import type { ProducerFilter, TopologyEvidence, ObservedKey, ObservedOutput, ObservedThread } from './evidence.ts'

/** One thread's writes to one topic. */
export interface ThreadOutput extends ObservedOutput {
  readonly thread: ObservedThread
}

/** For each changelog topic, the ids of the subtopologies that may own its store. */
export type OwnersByChangelog = ReadonlyMap<string, readonly string[]>

/** A store flushes its cache to its changelog, usually at a commit. The records that this causes downstream arrive within this time. */
const flushWindowMs = 1_500
/** All subtopologies get their first input within this time of the start. It allows for a cache that holds records for a 30 s commit. */
const startupMs = 45_000
/** With more candidates than this, keys are not compared: it is slow, and rarely leaves a single candidate. */
const comparedSubtopologiesMax = 16

/**
 * A topic's "active seconds" are the seconds in which the thread produced to it. If it is only written at flushes, it has about as many
 * as the changelog. This is the highest ratio accepted.
 */
const activeSecondsRatioMax = 1.5

const isChangelog = (topic: string): boolean => topic.endsWith('-changelog')

/** Whether the thread has produced to the topic since its last rebalance. Earlier records may come from a task that it has lost. */
export const isSinceLastRebalance = ({ thread, lastMs }: ThreadOutput): boolean => lastMs > thread.rebalancedMs

/** A thread produces only for its active tasks. Unlike the filters that use timing, this one is certain. */
export function matchTasks({ thread }: ThreadOutput, evidence: TopologyEvidence): ProducerFilter {
  const activeTasks = listActiveTasks(thread, evidence)
  return id => activeTasks.some(it => it.subtopology === id)
}

/** A stricter `matchTasks` for changelogs: partition 2 of a changelog is written only by a task for partition 2, such as `1_2`. */
export function matchChangelogTasks({ thread, partitions }: ThreadOutput, evidence: TopologyEvidence): ProducerFilter {
  const activeTasks = listActiveTasks(thread, evidence)
  const writtenPartitions = partitions.filter(it => it.lastMs > thread.rebalancedMs).map(it => it.partition)
  return id => {
    const taskPartitions = activeTasks.filter(it => it.subtopology === id).map(it => it.partition)
    return taskPartitions.length > 0 && writtenPartitions.every(partition => taskPartitions.includes(partition))
  }
}

const listActiveTasks = ({ memberId }: ObservedThread, { tasks }: TopologyEvidence) =>
  tasks.filter(it => it.memberId === memberId && it.role === 'active')

/** A subtopology produces nothing before its first input, unless a punctuator does. */
export function matchFirstInput(output: ThreadOutput, evidence: TopologyEvidence): ProducerFilter {
  if (!hasComparableInputTimes(output)) return () => true
  return id => findFirstInputMs(id, output.thread, evidence) < output.firstMs
}

/** Whether the times of the thread's first inputs are known, and can be compared with the time of its first write. */
function hasComparableInputTimes({ thread, firstMs: firstWriteMs }: ThreadOutput): boolean {
  if (thread.firstInputsMs === undefined) return false
  // The first write may come from before a restart of the application. If an input began only long after that write, it may have been
  // added with the restart, and the write then says nothing about the current topology.
  const isWriteFromEarlierRun = firstWriteMs < thread.joinedMs
  const hasLateInput = [...thread.firstInputsMs.values()].some(inputMs => inputMs > firstWriteMs + startupMs)
  const mayTopologyHaveChanged = isWriteFromEarlierRun && hasLateInput
  return !mayTopologyHaveChanged
}

/** Returns when the thread first received records for a subtopology, or Infinity if it never did. */
function findFirstInputMs(subtopologyId: string, thread: ObservedThread, { inputsBySubtopology }: TopologyEvidence): number {
  const inputTopics = inputsBySubtopology.get(subtopologyId) ?? []
  return Math.min(...inputTopics.map(topic => thread.firstInputsMs?.get(topic) ?? Number.POSITIVE_INFINITY))
}

/**
 * A cached store forwards its updates when it is flushed, so a topic downstream is written together with the store's changelog.
 * Matches the subtopologies that may own such a store, and nothing if there is none.
 */
export function matchFlushes(
  output: ThreadOutput,
  evidence: TopologyEvidence,
  changelogOwners: OwnersByChangelog,
): ProducerFilter {
  const flushedStoreOwners = output.thread.outputs
    .filter(changelog => isWrittenAtFlushes(output, changelog))
    .flatMap(changelog => changelogOwners.get(changelog.topic) ?? [])
  if (!hasComparableInputTimes(output) || flushedStoreOwners.length === 0) return () => false
  // The first write may also have been caused by an input that arrived just then, not by a flush. So its subtopology matches too.
  const gotInputAtFirstWrite = (id: string) =>
    Math.abs(findFirstInputMs(id, output.thread, evidence) - output.firstMs) <= flushWindowMs
  return id => flushedStoreOwners.includes(id) || gotInputAtFirstWrite(id)
}

/**
 * Whether a topic is only produced to when a store is flushed, for example if both it and the changelog were written at 0 s, 30 s and 60 s.
 * A single flush can coincide with a write by chance, so this requires at least two, with idle time in between.
 */
function isWrittenAtFlushes(output: ThreadOutput, changelog: ObservedOutput): boolean {
  const spanMs = changelog.lastMs - changelog.firstMs
  const hasSeveralFlushes = spanMs > 2 * flushWindowMs
  const isMostlyIdle = changelog.activeSeconds * 1_000 <= spanMs / 2
  const startsTogether = Math.abs(output.firstMs - changelog.firstMs) <= flushWindowMs
  const endsTogether = Math.abs(output.lastMs - changelog.lastMs) <= flushWindowMs
  const isWrittenAsRarely = output.activeSeconds <= activeSecondsRatioMax * changelog.activeSeconds
  return hasSeveralFlushes && isMostlyIdle && startsTogether && endsTogether && isWrittenAsRarely
}

/**
 * Most operations keep the key, so a topic's producer probably consumes the same keys. Returns the candidates that do, and those whose
 * input keys are unknown. Returns undefined if the result is inconclusive, because no candidate has consumed at least half of the keys.
 */
export function findCandidatesByKeys(
  topic: string,
  candidates: readonly string[],
  evidence: TopologyEvidence,
): string[] | undefined {
  const { observed, inputsBySubtopology } = evidence
  const outputKeys = observed?.keys.get(topic) ?? []
  if (outputKeys.length === 0 || candidates.length > comparedSubtopologiesMax) return undefined
  const comparisons = candidates.map(id => {
    const inputTopics = (inputsBySubtopology.get(id) ?? []).filter(it => it !== topic)
    const inputKeys = inputTopics.flatMap(it => observed?.keys.get(it) ?? [])
    const hasUnsampledInput = inputTopics.some(it => observed?.keys.get(it) === undefined)
    return { id, matchCount: countMatchingKeys(topic, outputKeys, inputKeys), hasUnsampledInput }
  })
  const isConclusive = comparisons.some(it => it.matchCount >= outputKeys.length / 2)
  if (!isConclusive) return undefined
  return comparisons.filter(it => it.matchCount > 0 || it.hasUnsampledInput).map(it => it.id)
}

function countMatchingKeys(outputTopic: string, outputKeys: readonly ObservedKey[], inputKeys: readonly ObservedKey[]): number {
  const isMatch = (outputKey: ObservedKey, inputKey: ObservedKey) => {
    // A task writes to the changelog partition that has the same number as its input partition.
    if (isChangelog(outputTopic) && outputKey.partition !== inputKey.partition) return false
    return isSameOrWindowedKey(outputKey, inputKey)
  }
  return outputKeys.filter(outputKey => inputKeys.some(inputKey => isMatch(outputKey, inputKey))).length
}

/** A windowed key is the input key followed by an int64 timestamp, whose first two bytes are zero. */
function isSameOrWindowedKey(outputKey: ObservedKey, inputKey: ObservedKey): boolean {
  const windowedPrefix = `${inputKey.hex}0000`
  if (outputKey.hex === inputKey.hex || outputKey.hex.startsWith(windowedPrefix)) return true
  // Only the start of a long key is known, so it is enough that this start agrees.
  return outputKey.isTruncated && windowedPrefix.startsWith(outputKey.hex)
}
