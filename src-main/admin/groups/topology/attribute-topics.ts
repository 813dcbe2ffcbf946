// Infers which subtopology of a Kafka Streams application produces to each topic, which the classic protocol does not tell.
// Every subtopology starts as a *candidate*. A *clue* is a predicate that rules candidates out, based on topic names (`name-clues.ts`)
// or on observed requests (`traffic-clues.ts`).
//
// Example: a thread with tasks of subtopologies 0 and 1 writes to `shop-totals-changelog`, so both are candidates. Subtopology 1 consumes
// `shop-totals-repartition`, which is named after the same store. That clue leaves ['1'], and the result is marked as a guess.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { Clue, TopologyEvidence } from './evidence.ts'
import { matchJoinName, matchOrder, matchStoreName, matchTaskCount } from './name-clues.ts'
import {
  findCandidatesByKeys,
  isSinceLastRebalance,
  matchFlushes,
  matchFirstInput,
  matchTasks,
  type OwnersByChangelog,
  type ThreadOutput,
} from './traffic-clues.ts'

/** The subtopologies that may produce to a topic. The graph shows an edge only if there is exactly one candidate. */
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
  const allThreadOutputs =
    evidence.observed?.threads.flatMap(thread => thread.outputs.map(output => ({ ...output, thread }))) ?? []
  const threadOutputsByTopic = groupedBy(allThreadOutputs, it => it.topic)
  const stores = changelogs.map(topic => attributeChangelog(topic, threadOutputsByTopic.get(topic) ?? [], evidence))
  const changelogOwners = new Map(stores.map(it => [it.topic, it.candidates]))
  const internalTopics = new Set([...changelogs, ...repartitionTopics])
  const outputTopics = [...threadOutputsByTopic.keys()].filter(topic => !internalTopics.has(topic)).sort()
  const attributeProducers = (topic: string) => {
    const attributionsOfThreads = (threadOutputsByTopic.get(topic) ?? []).map(output =>
      attributeOutput(output, evidence, changelogOwners),
    )
    return mergeProducers(attributionsOfThreads)
  }
  return {
    stores,
    sinks: [
      ...repartitionTopics.map(topic =>
        attributeRepartitionTopic(topic, threadOutputsByTopic.get(topic) ?? [], evidence, changelogOwners),
      ),
      ...outputTopics.flatMap(attributeProducers),
    ],
  }
}

/** Applies the clues in order. One that contradicts the stronger ones before it is ignored. */
function narrow(candidates: readonly string[], clues: readonly Clue[]): readonly string[] {
  let remaining = candidates
  for (const clue of clues) if (remaining.some(clue)) remaining = remaining.filter(clue)
  return remaining
}

/** Keeps the subtopologies that have an active task on every thread that currently writes to the topic. If none has, all remain. */
function attributeByTasks(
  topic: string,
  threadOutputs: readonly ThreadOutput[],
  evidence: TopologyEvidence,
  { isChangelog } = { isChangelog: false },
): TopicAttribution {
  const allSubtopologies = [...evidence.inputsBySubtopology.keys()]
  const taskClues = threadOutputs.filter(isSinceLastRebalance).map(it => matchTasks(it, evidence, isChangelog))
  const provenCandidates = allSubtopologies.filter(id => taskClues.every(clue => clue(id)))
  return {
    topic,
    candidates: provenCandidates.length === 0 ? allSubtopologies : provenCandidates,
    isGuess: taskClues.length === 0 || provenCandidates.length !== 1,
  }
}

function attributeChangelog(topic: string, threadOutputs: readonly ThreadOutput[], evidence: TopologyEvidence): TopicAttribution {
  const attributionByTasks = attributeByTasks(topic, threadOutputs, evidence, { isChangelog: true })
  const candidates = narrow(attributionByTasks.candidates, [
    matchJoinName(topic, evidence),
    matchStoreName(topic, evidence),
    matchTaskCount(topic, evidence),
    ...threadOutputs.map(it => matchFirstInput(it, evidence)),
  ])
  return { ...attributionByTasks, candidates: findCandidatesByKeys(topic, candidates, evidence) ?? candidates }
}

function attributeRepartitionTopic(
  topic: string,
  threadOutputs: readonly ThreadOutput[],
  evidence: TopologyEvidence,
  changelogOwners: OwnersByChangelog,
): TopicAttribution {
  const attributionByTasks = attributeByTasks(topic, threadOutputs, evidence)
  const candidates = narrow(attributionByTasks.candidates, [
    matchJoinName(topic, evidence),
    matchOrder(topic, evidence),
    ...threadOutputs.map(it => matchFirstInput(it, evidence)),
    ...threadOutputs.map(it => matchFlushes(it, evidence, changelogOwners)),
    excludeSelfLoop(topic, evidence, changelogOwners),
  ])
  return { ...attributionByTasks, candidates }
}

/**
 * A subtopology with several inputs can produce to a repartition topic that it also consumes. This clue rules that out only if the topic
 * is the consumer's only repartition topic and every store may belong to the consumer, as when a stream is rekeyed for a join.
 */
function excludeSelfLoop(
  topic: string,
  { inputsBySubtopology, subtopologyByInput }: TopologyEvidence,
  changelogOwners: OwnersByChangelog,
): Clue {
  const consumer = subtopologyByInput.get(topic) ?? ''
  const isOnlyRepartitionTopic =
    inputsBySubtopology.get(consumer)?.every(it => it === topic || !it.endsWith('-repartition')) === true
  const hasOtherStores = [...changelogOwners.values()].some(candidates => !candidates.includes(consumer))
  const mayFeedItself = !isOnlyRepartitionTopic || hasOtherStores
  return id => id !== consumer || mayFeedItself
}

/**
 * Attributes one thread's write to an output topic. The main clue is a write at the same time as a store's flush. Equal keys in input and
 * output prove nothing alone, because any subtopology can rekey its output, so they only confirm or contradict that clue.
 */
function attributeOutput(output: ThreadOutput, evidence: TopologyEvidence, changelogOwners: OwnersByChangelog): TopicAttribution {
  const attributionByTasks = attributeByTasks(output.topic, [output], evidence)
  const possibleProducers = narrow(attributionByTasks.candidates, [matchFirstInput(output, evidence)])
  const flushingProducers = possibleProducers.filter(matchFlushes(output, evidence, changelogOwners))
  if (flushingProducers.length === 0) return { ...attributionByTasks, candidates: possibleProducers }
  const candidatesByKeys = findCandidatesByKeys(output.topic, possibleProducers, evidence) ?? flushingProducers
  const doKeysConfirmFlush = candidatesByKeys.every(id => flushingProducers.includes(id))
  return { ...attributionByTasks, candidates: doKeysConfirmFlush ? candidatesByKeys : possibleProducers }
}

/**
 * Merges the attributions of one topic's threads. Keeps one for each identified producer, and combines those that include no identified
 * producer. For example, the candidates [0], [0, 1], [2, 3] and [3, 4] become [0] and [2, 3, 4].
 */
function mergeProducers(attributions: readonly TopicAttribution[]): TopicAttribution[] {
  // Guesses come first, so that a proven attribution of the same producer replaces them in the map.
  const unambiguousAttributions = attributions
    .filter(it => it.candidates.length === 1)
    .sort((one, other) => Number(other.isGuess) - Number(one.isGuess))
  const attributionsByProducer = new Map(unambiguousAttributions.map(it => [it.candidates[0], it]))
  const unexplainedAttributions = attributions.filter(it => !it.candidates.some(id => attributionsByProducer.has(id)))
  const firstUnexplained = unexplainedAttributions[0]
  if (firstUnexplained === undefined) return [...attributionsByProducer.values()]
  const candidates = [...new Set(unexplainedAttributions.flatMap(it => it.candidates))]
  return [...attributionsByProducer.values(), { ...firstUnexplained, candidates }]
}
