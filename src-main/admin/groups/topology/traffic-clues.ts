// What the requests of a stream thread reveal. A Produce request names no task, so each clue only rules subtopologies out.
import type { Clue, TopologyEvidence, ObservedKey, ObservedOutput, ObservedThread } from './evidence.ts'

/** One thread's records in one topic. */
export interface ThreadOutput extends ObservedOutput {
  readonly thread: ObservedThread
}

/** The subtopologies that may own each changelog. */
export type Owners = ReadonlyMap<string, readonly string[]>

/** A flush and the records that it causes downstream arrive within this time. */
const flushMs = 1_500
/** Longer than the default commit interval, for which a cache can hold back the input of the next subtopology. */
const startupMs = 45_000
/** Comparing keys takes quadratic time, and rarely singles out one of many. */
const comparedSubtopologiesMax = 16

const isChangelog = (topic: string): boolean => topic.endsWith('-changelog')

/** Whether the thread has produced to the topic since its last rebalance. Earlier records may come from a task that it has lost. */
export const isCurrent = ({ thread, lastMs }: ThreadOutput): boolean => lastMs > thread.rebalancedMs

/** The only clue that is a proof: a thread produces for its active tasks, and task `s_p` writes to partition `p` of its changelogs. */
export function matchTasks({ thread, partitions }: ThreadOutput, { tasks }: TopologyEvidence, isOfStore: boolean): Clue {
  const active = tasks.filter(it => it.memberId === thread.memberId && it.role === 'active')
  const needed = isOfStore ? partitions.filter(it => it.lastMs > thread.rebalancedMs) : []
  return id => {
    const own = active.filter(it => it.subtopology === id)
    return own.length > 0 && needed.every(({ partition }) => own.some(it => it.partition === partition))
  }
}

/**
 * Returns a function that tells when a subtopology first got input on the thread, or Infinity. Times from an earlier run count only if all inputs began together,
 * because a later one suggests that the topology has changed since.
 */
function createFirstInputLookup(
  { thread, firstMs }: ThreadOutput,
  { sources }: TopologyEvidence,
): ((id: string) => number) | undefined {
  const { firstInputsMs, joinedMs } = thread
  if (firstInputsMs === undefined) return undefined
  if (firstMs < joinedMs && [...firstInputsMs.values()].some(it => it > firstMs + startupMs)) return undefined
  return id => Math.min(...(sources.get(id) ?? []).map(topic => firstInputsMs.get(topic) ?? Number.POSITIVE_INFINITY))
}

/** A subtopology produces nothing before its first input, unless a punctuator does. */
export function matchFirstInput(write: ThreadOutput, evidence: TopologyEvidence): Clue {
  const findFirstInputMs = createFirstInputLookup(write, evidence)
  return id => findFirstInputMs === undefined || findFirstInputMs(id) < write.firstMs
}

/** Whether a topic is only produced to when a store is flushed. One flush can coincide with any write, so this needs two, and silence in between. */
function isWrittenAtFlushes(write: ThreadOutput, changelog: ObservedOutput): boolean {
  const spanMs = changelog.lastMs - changelog.firstMs
  const isFlushedRarely = spanMs > 2 * flushMs && changelog.activeSeconds * 1_000 <= spanMs / 2
  const coincides = Math.abs(write.firstMs - changelog.firstMs) <= flushMs && Math.abs(write.lastMs - changelog.lastMs) <= flushMs
  return isFlushedRarely && coincides && write.activeSeconds <= 1.5 * changelog.activeSeconds
}

/**
 * A cached store forwards its updates when it is flushed, so a topic downstream is written together with the changelog. A subtopology
 * that has just got its first input explains the write equally well. Matches nothing without such a flush.
 */
export function matchFlushes(write: ThreadOutput, evidence: TopologyEvidence, owners: Owners): Clue {
  const findFirstInputMs = createFirstInputLookup(write, evidence)
  const flushed = write.thread.outputs.filter(it => isWrittenAtFlushes(write, it)).flatMap(it => owners.get(it.topic) ?? [])
  if (findFirstInputMs === undefined || flushed.length === 0) return () => false
  return id => flushed.includes(id) || Math.abs(findFirstInputMs(id) - write.firstMs) <= flushMs
}

/** A windowed key is followed by a timestamp, which begins with two zero bytes. */
function isSameOrWindowedKey(key: ObservedKey, input: ObservedKey): boolean {
  const windowed = `${input.hex}0000`
  return key.hex === input.hex || key.hex.startsWith(windowed) || (key.isTruncated && windowed.startsWith(key.hex))
}

/**
 * Returns the candidates whose input may have the keys of a topic, or undefined unless one has at least half of them. A store's keys must
 * also be in the same partitions.
 */
export function findKeySources(topic: string, candidates: readonly string[], evidence: TopologyEvidence): string[] | undefined {
  const { observed, sources } = evidence
  const keys = observed?.keys.get(topic) ?? []
  if (keys.length === 0 || candidates.length > comparedSubtopologiesMax) return undefined
  const isMatch = (key: ObservedKey, input: ObservedKey) =>
    (key.partition === input.partition || !isChangelog(topic)) && isSameOrWindowedKey(key, input)
  const compared = candidates.map(id => {
    const inputTopics = (sources.get(id) ?? []).filter(it => it !== topic)
    const samples = inputTopics.map(it => observed?.keys.get(it))
    const inputs = samples.flatMap(it => it ?? [])
    const matches = keys.filter(key => inputs.some(input => isMatch(key, input))).length
    return { id, matches, isUnknown: samples.includes(undefined) }
  })
  if (!compared.some(it => 2 * it.matches >= keys.length)) return undefined
  return compared.filter(it => it.matches > 0 || it.isUnknown).map(it => it.id)
}
