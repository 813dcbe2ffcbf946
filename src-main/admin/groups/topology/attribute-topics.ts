// Infers which subtopology of a Kafka Streams application produces to each topic, which the classic protocol does not report.
// It works by elimination. First, only the subtopologies with a task on the producing threads are kept. Heuristics then narrow them
// down by topic names, timing and keys. Changelogs come first, because `matchFlushes` needs their owners for the other topics.
//
// Example: a thread with tasks of subtopologies 0 and 1 writes to `shop-totals-changelog`, so both are candidates. Subtopology 1 consumes
// `shop-totals-repartition`, which is named after the same store. That leaves ['1'], and the result is marked as a guess.
//
// Each imported `match…` function is one heuristic. It returns a filter that accepts the subtopologies that may be the producer:
// - matchTasks: it has an active task on the producing thread. matchChangelogTasks also requires a task for each written partition.
// - matchJoinName, matchStoreName: it consumes a topic that is named after the same foreign-key join, or the same store.
// - matchTaskCount: it has as many tasks as the changelog has partitions.
// - matchOrder: it has a lower id than the subtopology that consumes the topic.
// - matchFirstInput: it received its first input before the thread first produced to the topic.
// - matchFlushes: it owns a store whose changelog is written at the same times as the topic, which happens when a store flushes its cache.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ProducerFilter, TopologyEvidence } from './evidence.ts'
import { matchJoinName, matchOrder, matchStoreName, matchTaskCount } from './name-clues.ts'
import {
  findCandidatesByKeys,
  isSinceLastRebalance,
  matchChangelogTasks,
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
  /** True unless the task assignment alone proves which subtopology is the producer. */
  readonly isGuess: boolean
}

/**
 * Returns the attributions of the changelogs as `stores`, and those of the repartition and output topics as `sinks`. An output topic
 * can have several producers, and then appears once for each.
 */
export function attributeTopics(
  evidence: TopologyEvidence,
  changelogs: readonly string[],
  repartitionTopics: readonly string[],
): { readonly stores: readonly TopicAttribution[]; readonly sinks: readonly TopicAttribution[] } {
  // A thread output is what one stream thread has been seen producing to one topic.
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

function attributeChangelog(topic: string, threadOutputs: readonly ThreadOutput[], evidence: TopologyEvidence): TopicAttribution {
  const attributionByTasks = attributeByTasks(topic, threadOutputs, evidence, matchChangelogTasks)
  const candidates = narrow(attributionByTasks.candidates, [
    matchJoinName(topic, evidence),
    matchStoreName(topic, evidence),
    matchTaskCount(topic, evidence),
    ...threadOutputs.map(it => matchFirstInput(it, evidence)),
  ])
  // Finally, prefer the candidates that consume the same record keys as the changelog has, if that is conclusive.
  return { ...attributionByTasks, candidates: findCandidatesByKeys(topic, candidates, evidence) ?? candidates }
}

/** Keeps the subtopologies that have a matching task on every thread that currently writes to the topic. If none has, all remain. */
function attributeByTasks(
  topic: string,
  threadOutputs: readonly ThreadOutput[],
  evidence: TopologyEvidence,
  createTaskFilter: (output: ThreadOutput, evidence: TopologyEvidence) => ProducerFilter,
): TopicAttribution {
  const allSubtopologies = [...evidence.inputsBySubtopology.keys()]
  const taskFilters = threadOutputs.filter(isSinceLastRebalance).map(output => createTaskFilter(output, evidence))
  const matchingSubtopologies = allSubtopologies.filter(id => taskFilters.every(matches => matches(id)))
  const isProven = taskFilters.length > 0 && matchingSubtopologies.length === 1
  return { topic, candidates: matchingSubtopologies.length === 0 ? allSubtopologies : matchingSubtopologies, isGuess: !isProven }
}

/** Applies the filters in order, the most reliable first. A filter that would leave no candidate is skipped. */
function narrow(candidates: readonly string[], filters: readonly ProducerFilter[]): readonly string[] {
  let remaining = candidates
  for (const matches of filters) if (remaining.some(matches)) remaining = remaining.filter(matches)
  return remaining
}

function attributeRepartitionTopic(
  topic: string,
  threadOutputs: readonly ThreadOutput[],
  evidence: TopologyEvidence,
  changelogOwners: OwnersByChangelog,
): TopicAttribution {
  const attributionByTasks = attributeByTasks(topic, threadOutputs, evidence, matchTasks)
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
 * Rules out that the subtopology that consumes a repartition topic also produces to it. That can happen in a complex topology, so this only
 * applies to a simple one, in which a stream is rekeyed for a join. It is recognized by two signs: the consumer has no other repartition
 * topic, and is a candidate for every changelog.
 */
function excludeSelfLoop(
  topic: string,
  { inputsBySubtopology, subtopologyByInput }: TopologyEvidence,
  changelogOwners: OwnersByChangelog,
): ProducerFilter {
  const consumer = subtopologyByInput.get(topic) ?? ''
  const isOnlyRepartitionTopic =
    inputsBySubtopology.get(consumer)?.every(it => it === topic || !it.endsWith('-repartition')) === true
  const mayOwnAllStores = [...changelogOwners.values()].every(owners => owners.includes(consumer))
  const isSimpleJoin = isOnlyRepartitionTopic && mayOwnAllStores
  return isSimpleJoin ? id => id !== consumer : () => true
}

/**
 * Attributes one thread's writes to an output topic. If they coincide with the flushes of a store, its subtopology is the likely producer.
 * Keys only confirm or contradict that. They prove nothing alone, because any subtopology can rekey its output.
 */
function attributeOutput(output: ThreadOutput, evidence: TopologyEvidence, changelogOwners: OwnersByChangelog): TopicAttribution {
  const attributionByTasks = attributeByTasks(output.topic, [output], evidence, matchTasks)
  const possibleProducers = narrow(attributionByTasks.candidates, [matchFirstInput(output, evidence)])
  const flushingProducers = possibleProducers.filter(matchFlushes(output, evidence, changelogOwners))
  if (flushingProducers.length === 0) return { ...attributionByTasks, candidates: possibleProducers }
  // These are the candidates whose input has the same keys as the topic. If the keys are inconclusive, the flushes decide alone.
  const candidatesByKeys = findCandidatesByKeys(output.topic, possibleProducers, evidence) ?? flushingProducers
  const doKeysConfirmFlush = candidatesByKeys.every(id => flushingProducers.includes(id))
  return { ...attributionByTasks, candidates: doKeysConfirmFlush ? candidatesByKeys : possibleProducers }
}

/**
 * Merges the attributions of all threads that write to one topic. For example, the candidates [0], [0, 1], [2, 3] and [3, 4] become
 * [0] and [2, 3, 4]: subtopology 0 is a known producer, which also explains [0, 1], and the rest is combined into one ambiguous entry.
 */
function mergeProducers(attributions: readonly TopicAttribution[]): TopicAttribution[] {
  const unambiguous = attributions.filter(it => it.candidates.length === 1)
  const guessed = unambiguous.filter(it => it.isGuess)
  const proven = unambiguous.filter(it => !it.isGuess)
  // A proven attribution overwrites a guess of the same producer.
  const knownProducers = new Map([...guessed, ...proven].map(it => [it.candidates[0], it]))
  const unexplained = attributions.filter(it => !it.candidates.some(id => knownProducers.has(id)))
  const [firstUnexplained] = unexplained
  if (firstUnexplained === undefined) return [...knownProducers.values()]
  const candidates = [...new Set(unexplained.flatMap(it => it.candidates))]
  return [...knownProducers.values(), { ...firstUnexplained, candidates }]
}
