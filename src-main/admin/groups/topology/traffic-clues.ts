// Clues to the subtopology that produces to a topic, from the requests of a Kafka Streams thread. A Produce request names no task, so a
// *clue* can only rule subtopologies out: it is a predicate that is true for the ids of those that could still be the producer.
//
// Example: a thread first produced to `alerts` at 10:00:05, but got the first input of subtopology 1 at 10:00:30. That rules out 1.
import type { Clue, TopologyEvidence, ObservedKey, ObservedOutput, ObservedThread } from './evidence.ts'

/** One thread's records in one topic. */
export interface ThreadOutput extends ObservedOutput {
  readonly thread: ObservedThread
}

/** The subtopologies that may own each changelog. */
export type OwnersByChangelog = ReadonlyMap<string, readonly string[]>

/** A store flushes its cache to its changelog, usually at a commit. The records that this causes downstream arrive within this time. */
const flushWindowMs = 1_500
/** All subtopologies get their first input within this time. It exceeds the default commit interval, for which a cache can delay records. */
const startupMs = 45_000
/** Comparing keys takes quadratic time, and rarely singles out one of many. */
const comparedSubtopologiesMax = 16

/** A topic that is written at flushes may be active in up to this many times as many seconds as the changelog. */
const activeSecondsRatioMax = 1.5

const isChangelog = (topic: string): boolean => topic.endsWith('-changelog')

/** Whether the thread has produced to the topic since its last rebalance. Earlier records may come from a task that it has lost. */
export const isSinceLastRebalance = ({ thread, lastMs }: ThreadOutput): boolean => lastMs > thread.rebalancedMs

/** The only clue that is a proof: a thread produces for its active tasks, and task `s_p` writes to partition `p` of its changelogs. */
export function matchTasks({ thread, partitions }: ThreadOutput, { tasks }: TopologyEvidence, isChangelogWrite: boolean): Clue {
  const activeTasks = tasks.filter(it => it.memberId === thread.memberId && it.role === 'active')
  const writtenChangelogPartitions = isChangelogWrite ? partitions.filter(it => it.lastMs > thread.rebalancedMs) : []
  return id => {
    const tasksOfSubtopology = activeTasks.filter(it => it.subtopology === id)
    return (
      tasksOfSubtopology.length > 0 &&
      writtenChangelogPartitions.every(({ partition }) => tasksOfSubtopology.some(it => it.partition === partition))
    )
  }
}

/**
 * Returns a function that tells when a subtopology first got input on the thread, or Infinity if it never did. Returns undefined if these
 * times are unknown, or cannot be compared with the time of the first write.
 */
function createFirstInputLookup(
  { thread, firstMs }: ThreadOutput,
  { inputsBySubtopology }: TopologyEvidence,
): ((id: string) => number) | undefined {
  const { firstInputsMs, joinedMs } = thread
  if (firstInputsMs === undefined) return undefined
  const isFromEarlierRun = firstMs < joinedMs
  // An input that began long after an earlier run's first write suggests that the topology has changed since.
  if (isFromEarlierRun && [...firstInputsMs.values()].some(it => it > firstMs + startupMs)) return undefined
  return id => Math.min(...(inputsBySubtopology.get(id) ?? []).map(topic => firstInputsMs.get(topic) ?? Number.POSITIVE_INFINITY))
}

/** A subtopology produces nothing before its first input, unless a punctuator does. */
export function matchFirstInput(output: ThreadOutput, evidence: TopologyEvidence): Clue {
  const findFirstInputMs = createFirstInputLookup(output, evidence)
  return id => findFirstInputMs === undefined || findFirstInputMs(id) < output.firstMs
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
 * A cached store forwards its updates when it is flushed, so a topic downstream is written together with the changelog. A subtopology
 * that has just got its first input explains the write equally well. Matches nothing without such a flush.
 */
export function matchFlushes(output: ThreadOutput, evidence: TopologyEvidence, changelogOwners: OwnersByChangelog): Clue {
  const findFirstInputMs = createFirstInputLookup(output, evidence)
  const flushedStoreOwners = output.thread.outputs
    .filter(it => isWrittenAtFlushes(output, it))
    .flatMap(it => changelogOwners.get(it.topic) ?? [])
  if (findFirstInputMs === undefined || flushedStoreOwners.length === 0) return () => false
  return id => flushedStoreOwners.includes(id) || Math.abs(findFirstInputMs(id) - output.firstMs) <= flushWindowMs
}

/** A windowed key is followed by a timestamp, which begins with two zero bytes. */
function isSameOrWindowedKey(key: ObservedKey, inputKey: ObservedKey): boolean {
  const windowedPrefix = `${inputKey.hex}0000`
  return key.hex === inputKey.hex || key.hex.startsWith(windowedPrefix) || (key.isTruncated && windowedPrefix.startsWith(key.hex))
}

/**
 * Compares the sampled keys of a topic with those of each candidate's input topics. Returns the candidates that have one of these keys, or
 * that have an input without a sample. Returns undefined if the comparison is inconclusive, because no candidate has at least half of the
 * keys. For a changelog, a key only matches if it also has the same partition number.
 */
export function findCandidatesByKeys(
  topic: string,
  candidates: readonly string[],
  evidence: TopologyEvidence,
): string[] | undefined {
  const { observed, inputsBySubtopology } = evidence
  const keys = observed?.keys.get(topic) ?? []
  if (keys.length === 0 || candidates.length > comparedSubtopologiesMax) return undefined
  const isMatch = (key: ObservedKey, inputKey: ObservedKey) =>
    (key.partition === inputKey.partition || !isChangelog(topic)) && isSameOrWindowedKey(key, inputKey)
  const comparisons = candidates.map(id => {
    const inputTopics = (inputsBySubtopology.get(id) ?? []).filter(it => it !== topic)
    const keysPerInputTopic = inputTopics.map(it => observed?.keys.get(it))
    const inputKeys = keysPerInputTopic.flatMap(it => it ?? [])
    const matchCount = keys.filter(key => inputKeys.some(inputKey => isMatch(key, inputKey))).length
    return { id, matchCount, hasUnsampledInput: keysPerInputTopic.includes(undefined) }
  })
  const isConclusive = comparisons.some(it => it.matchCount >= keys.length / 2)
  if (!isConclusive) return undefined
  return comparisons.filter(it => it.matchCount > 0 || it.hasUnsampledInput).map(it => it.id)
}
