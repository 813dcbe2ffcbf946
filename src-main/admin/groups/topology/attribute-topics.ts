import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { Clue, Evidence } from './evidence.ts'
import { matchJoinName, matchOrder, matchStoreName, matchTaskCount } from './name-clues.ts'
import { findKeySources, isCurrent, matchFlushes, matchFirstInput, matchTasks, type Owners, type Write } from './traffic-clues.ts'

/** The subtopologies that may produce to a topic. Only a single candidate makes an edge. */
export interface Attribution {
  readonly topic: string
  readonly candidates: readonly string[]
  /** False if the tasks of the producing threads leave no other candidate. */
  readonly isGuess: boolean
}

/** Attributes the internal topics, and every other topic that a thread has produced to. An output can have several producers. */
export function attributeTopics(
  evidence: Evidence,
  changelogs: readonly string[],
  repartitionTopics: readonly string[],
): { readonly stores: readonly Attribution[]; readonly sinks: readonly Attribution[] } {
  const all = evidence.observed?.threads.flatMap(thread => thread.outputs.map(output => ({ ...output, thread }))) ?? []
  const writes = groupedBy(all, it => it.topic)
  const stores = changelogs.map(topic => attributeChangelog(topic, writes.get(topic) ?? [], evidence))
  const owners = new Map(stores.map(it => [it.topic, it.candidates]))
  const internal = new Set([...changelogs, ...repartitionTopics])
  const outputs = [...writes.keys()].filter(topic => !internal.has(topic)).sort()
  return {
    stores,
    sinks: [
      ...repartitionTopics.map(topic => attributeRepartitionTopic(topic, writes.get(topic) ?? [], evidence, owners)),
      ...outputs.flatMap(topic => mergeProducers(writes.get(topic)?.map(it => attributeOutput(it, evidence, owners)) ?? [])),
    ],
  }
}

/** Applies the clues in order. One that contradicts the stronger ones before it is ignored. */
function narrow(candidates: readonly string[], clues: readonly Clue[]): readonly string[] {
  return clues.reduce((left, clue) => (left.some(clue) ? left.filter(clue) : left), candidates)
}

function attributeByTasks(topic: string, writes: readonly Write[], evidence: Evidence, isOfStore = false): Attribution {
  const ids = [...evidence.sources.keys()]
  const proofs = writes.filter(isCurrent).map(it => matchTasks(it, evidence, isOfStore))
  const proven = ids.filter(id => proofs.every(proof => proof(id)))
  return { topic, candidates: proven.length === 0 ? ids : proven, isGuess: proofs.length === 0 || proven.length !== 1 }
}

function attributeChangelog(topic: string, writes: readonly Write[], evidence: Evidence): Attribution {
  const byTasks = attributeByTasks(topic, writes, evidence, true)
  const candidates = narrow(byTasks.candidates, [
    matchJoinName(topic, evidence),
    matchStoreName(topic, evidence),
    matchTaskCount(topic, evidence),
    ...writes.map(it => matchFirstInput(it, evidence)),
  ])
  return { ...byTasks, candidates: findKeySources(topic, candidates, evidence) ?? candidates }
}

function attributeRepartitionTopic(topic: string, writes: readonly Write[], evidence: Evidence, owners: Owners): Attribution {
  const byTasks = attributeByTasks(topic, writes, evidence)
  const candidates = narrow(byTasks.candidates, [
    matchJoinName(topic, evidence),
    matchOrder(topic, evidence),
    ...writes.map(it => matchFirstInput(it, evidence)),
    ...writes.map(it => matchFlushes(it, evidence, owners)),
    matchOnlyFeeder(topic, evidence, owners),
  ])
  return { ...byTasks, candidates }
}

/**
 * A subtopology with several inputs can feed itself. That is ruled out only if this is its one repartition topic and the other candidates
 * have no store, as in a stream that is rekeyed for a join.
 */
function matchOnlyFeeder(topic: string, { sources, consumers }: Evidence, owners: Owners): Clue {
  const consumer = consumers.get(topic) ?? ''
  const isOnly = sources.get(consumer)?.every(it => it === topic || !it.endsWith('-repartition')) === true
  const hasOtherStores = [...owners.values()].some(candidates => !candidates.includes(consumer))
  return id => id !== consumer || !isOnly || hasOtherStores
}

/** Keys alone prove nothing, because any subtopology can rekey its output. They only confirm or contradict a flush. */
function attributeOutput(write: Write, evidence: Evidence, owners: Owners): Attribution {
  const byTasks = attributeByTasks(write.topic, [write], evidence)
  const possible = narrow(byTasks.candidates, [matchFirstInput(write, evidence)])
  const flushed = possible.filter(matchFlushes(write, evidence, owners))
  if (flushed.length === 0) return { ...byTasks, candidates: possible }
  const keySources = findKeySources(write.topic, possible, evidence) ?? flushed
  return { ...byTasks, candidates: keySources.every(id => flushed.includes(id)) ? keySources : possible }
}

/** Keeps one attribution for each known producer, and one for all writes that none of those explains. */
function mergeProducers(all: readonly Attribution[]): Attribution[] {
  const known = all.filter(it => it.candidates.length === 1).sort((one, other) => Number(other.isGuess) - Number(one.isGuess))
  const producers = new Map(known.map(it => [it.candidates[0], it]))
  const open = all.filter(it => !it.candidates.some(id => producers.has(id)))
  const candidates = [...new Set(open.flatMap(it => it.candidates))]
  return [...producers.values(), ...open.slice(0, 1).map(it => ({ ...it, candidates }))]
}
