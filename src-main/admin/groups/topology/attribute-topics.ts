// Infers which subtopology produces to each topic, by ruling out candidates with the clues of `name-clues.ts` and `traffic-clues.ts`.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { Clue, TopologyEvidence } from './evidence.ts'
import { matchJoinName, matchOrder, matchStoreName, matchTaskCount } from './name-clues.ts'
import {
  findKeySources,
  isCurrent,
  matchFlushes,
  matchFirstInput,
  matchTasks,
  type Owners,
  type ThreadOutput,
} from './traffic-clues.ts'

/** The subtopologies that may produce to a topic. Only a single candidate makes an edge. */
export interface TopicAttribution {
  readonly topic: string
  readonly candidates: readonly string[]
  /** False if the tasks of the producing threads leave no other candidate. */
  readonly isGuess: boolean
}

/** Attributes the internal topics, and every other topic that a thread has produced to. An output can have several producers. */
export function attributeTopics(
  evidence: TopologyEvidence,
  changelogs: readonly string[],
  repartitionTopics: readonly string[],
): { readonly stores: readonly TopicAttribution[]; readonly sinks: readonly TopicAttribution[] } {
  const all = evidence.observed?.threads.flatMap(thread => thread.outputs.map(output => ({ ...output, thread }))) ?? []
  const writes = groupedBy(all, it => it.topic)
  const stores = changelogs.map(topic => attributeChangelog(topic, writes.get(topic) ?? [], evidence))
  const owners = new Map(stores.map(it => [it.topic, it.candidates]))
  const internal = new Set([...changelogs, ...repartitionTopics])
  const outputs = [...writes.keys()].filter(topic => !internal.has(topic)).sort()
  const attributeProducers = (topic: string) => {
    const byThread = (writes.get(topic) ?? []).map(write => attributeOutput(write, evidence, owners))
    return mergeProducers(byThread)
  }
  return {
    stores,
    sinks: [
      ...repartitionTopics.map(topic => attributeRepartitionTopic(topic, writes.get(topic) ?? [], evidence, owners)),
      ...outputs.flatMap(attributeProducers),
    ],
  }
}

/** Applies the clues in order. One that contradicts the stronger ones before it is ignored. */
function narrow(candidates: readonly string[], clues: readonly Clue[]): readonly string[] {
  let remaining = candidates
  for (const clue of clues) if (remaining.some(clue)) remaining = remaining.filter(clue)
  return remaining
}

function attributeByTasks(
  topic: string,
  writes: readonly ThreadOutput[],
  evidence: TopologyEvidence,
  isChangelog = false,
): TopicAttribution {
  const ids = [...evidence.sources.keys()]
  const proofs = writes.filter(isCurrent).map(it => matchTasks(it, evidence, isChangelog))
  const proven = ids.filter(id => proofs.every(proof => proof(id)))
  return { topic, candidates: proven.length === 0 ? ids : proven, isGuess: proofs.length === 0 || proven.length !== 1 }
}

function attributeChangelog(topic: string, writes: readonly ThreadOutput[], evidence: TopologyEvidence): TopicAttribution {
  const byTasks = attributeByTasks(topic, writes, evidence, true)
  const candidates = narrow(byTasks.candidates, [
    matchJoinName(topic, evidence),
    matchStoreName(topic, evidence),
    matchTaskCount(topic, evidence),
    ...writes.map(it => matchFirstInput(it, evidence)),
  ])
  return { ...byTasks, candidates: findKeySources(topic, candidates, evidence) ?? candidates }
}

function attributeRepartitionTopic(
  topic: string,
  writes: readonly ThreadOutput[],
  evidence: TopologyEvidence,
  owners: Owners,
): TopicAttribution {
  const byTasks = attributeByTasks(topic, writes, evidence)
  const candidates = narrow(byTasks.candidates, [
    matchJoinName(topic, evidence),
    matchOrder(topic, evidence),
    ...writes.map(it => matchFirstInput(it, evidence)),
    ...writes.map(it => matchFlushes(it, evidence, owners)),
    excludeSelfLoop(topic, evidence, owners),
  ])
  return { ...byTasks, candidates }
}

/**
 * A subtopology with several inputs can feed itself. That is ruled out only if this is its one repartition topic and the other candidates
 * have no store, as in a stream that is rekeyed for a join.
 */
function excludeSelfLoop(topic: string, { sources, consumers }: TopologyEvidence, owners: Owners): Clue {
  const consumer = consumers.get(topic) ?? ''
  const isOnlyRepartitionTopic = sources.get(consumer)?.every(it => it === topic || !it.endsWith('-repartition')) === true
  const hasOtherStores = [...owners.values()].some(candidates => !candidates.includes(consumer))
  const mayFeedItself = !isOnlyRepartitionTopic || hasOtherStores
  return id => id !== consumer || mayFeedItself
}

/** Keys alone prove nothing, because any subtopology can rekey its output. They only confirm or contradict a flush. */
function attributeOutput(write: ThreadOutput, evidence: TopologyEvidence, owners: Owners): TopicAttribution {
  const byTasks = attributeByTasks(write.topic, [write], evidence)
  const possible = narrow(byTasks.candidates, [matchFirstInput(write, evidence)])
  const flushed = possible.filter(matchFlushes(write, evidence, owners))
  if (flushed.length === 0) return { ...byTasks, candidates: possible }
  const keySources = findKeySources(write.topic, possible, evidence) ?? flushed
  return { ...byTasks, candidates: keySources.every(id => flushed.includes(id)) ? keySources : possible }
}

/** Keeps one attribution for each known producer, and one for all writes that none of those explains. */
function mergeProducers(all: readonly TopicAttribution[]): TopicAttribution[] {
  // Guesses come first, so that a proven attribution of the same producer replaces them in the map.
  const known = all.filter(it => it.candidates.length === 1).sort((one, other) => Number(other.isGuess) - Number(one.isGuess))
  const producers = new Map(known.map(it => [it.candidates[0], it]))
  const unexplained = all.filter(it => !it.candidates.some(id => producers.has(id)))
  const first = unexplained[0]
  if (first === undefined) return [...producers.values()]
  const candidates = [...new Set(unexplained.flatMap(it => it.candidates))]
  return [...producers.values(), { ...first, candidates }]
}
