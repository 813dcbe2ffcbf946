// A compact store for what has happened to offsets, without an entry for each record. A *run* is a range of consecutive offsets
// that one source has produced, fetched or committed. Its *owner*, such as a connection or a group, is the key under which it is
// found to be continued. A run is divided into *spans*, each with the period in which its offsets were handled.
// Example: a run from 0 to 300 with the spans [0, 1000, 1050, 200, 5000, 5010] means that offsets 0 to 199 were handled between
// the times 1000 and 1050, and offsets 200 to 299 between 5000 and 5010.

import type { TopicNames } from '../exchange.ts'

/** The current state of a topic. `partitions` is indexed by partition number. */
export interface CurrentTopic {
  readonly topicId: string
  readonly partitions: readonly { readonly leaderEpoch: number }[]
}

export interface TopicLookup {
  readonly topicNames: TopicNames
  /** A proxy has none, because it does not know the current ids and leader epochs. It then tracks no producers. */
  readonly topicNamed?: (name: string) => CurrentTopic | undefined
}

/**
 * Returns the key of a topic in the history. A broker uses the topic id, so that a recreated topic starts without history. A
 * proxy can only use the name. `name` is empty if the request has only the id.
 */
export function findTopicKey({ topicNames, topicNamed }: TopicLookup, name: string, topicId: string): string | undefined {
  const isProxy = topicNamed === undefined
  if (name === '') return isProxy ? topicNames(topicId) : topicId
  return isProxy ? name : topicNamed(name)?.topicId
}

export interface PartitionKey {
  readonly topicKey: string
  readonly partition: number
}

/** Consecutive offsets of a partition that one source has produced, fetched or committed. Plain data. */
export interface Run<Source> extends PartitionKey {
  readonly source: Source
  readonly firstOffset: number
  /** Exclusive. */
  endOffset: number
  lastMs: number
  /** Three numbers for each span of the run: its first offset, and the earliest and latest time of its offsets. */
  readonly spans: number[]
}

/** Something happened at some moment between these times, inclusive. */
export interface Period {
  readonly fromMs: number
  readonly toMs: number
}

/** A span is extended for at most this long. Later offsets start a new one. */
const spanMs = 100
const spansMax = 32

// The positions of a span's numbers in `Run.spans`.
const firstOffsetAt = 0
const fromMsAt = 1
const toMsAt = 2
const numbersPerSpan = 3

/** Adds the offsets up to `endOffset`, which were handled between the two times. */
export function extendRun(run: Run<unknown>, endOffset: number, fromMs: number, toMs: number): void {
  const { spans } = run
  const lastSpanIndex = spans.length - numbersPerSpan
  run.lastMs = toMs
  if (endOffset <= run.endOffset) return
  const fitsLastSpan = lastSpanIndex >= 0 && toMs - spans[lastSpanIndex + fromMsAt]! < spanMs
  if (fitsLastSpan) spans[lastSpanIndex + toMsAt] = toMs
  else spans.push(run.endOffset, fromMs, toMs)
  if (spans.length > spansMax * numbersPerSpan) mergeSpans(spans, toMs)
  run.endOffset = endOffset
}

/** Merges the two adjacent spans whose combined duration is smallest relative to their age, so that recent times stay precise. */
function mergeSpans(spans: number[], nowMs: number): void {
  let bestIndex = 0
  let lowestRatio = Number.POSITIVE_INFINITY
  for (let spanIndex = 0; spanIndex + numbersPerSpan < spans.length; spanIndex += numbersPerSpan) {
    const startMs = spans[spanIndex + fromMsAt]!
    const endMs = spans[spanIndex + numbersPerSpan + toMsAt]!
    const durationToAgeRatio = (endMs - startMs) / (nowMs - endMs + spanMs)
    if (durationToAgeRatio >= lowestRatio) continue
    lowestRatio = durationToAgeRatio
    bestIndex = spanIndex
  }
  // This leaves the first span's offset and start, and the second one's end.
  spans.splice(bestIndex + toMsAt, numbersPerSpan)
}

/** Returns when an offset was handled, and where its span ends. Undefined if the run does not contain the offset. */
export function findSpan(
  { firstOffset, endOffset, spans }: Run<unknown>,
  offset: number,
): { time: Period; endOffset: number } | undefined {
  if (offset < firstOffset || offset >= endOffset) return undefined
  let spanIndex = spans.length - numbersPerSpan
  while (spans[spanIndex + firstOffsetAt]! > offset) spanIndex -= numbersPerSpan
  const time: Period = { fromMs: spans[spanIndex + fromMsAt]!, toMs: spans[spanIndex + toMsAt]! }
  return { time, endOffset: spans[spanIndex + numbersPerSpan + firstOffsetAt] ?? endOffset }
}

/** A bounded list of runs. At the limit, the least recently used quarter is evicted. */
export class OffsetRuns<Source> {
  all: Run<Source>[] = []
  /** Nothing that happened after this time has been evicted. */
  evictedUntilMs = 0
  readonly #runsMax: number
  /** The run that each owner may continue, by topic and partition. */
  readonly #newest = new Map<string, Map<number, Map<string | number, Run<Source>>>>()

  constructor(runsMax: number) {
    this.#runsMax = runsMax
  }

  newest(topicKey: string, partition: number, owner: string | number): Run<Source> | undefined {
    return this.#newest.get(topicKey)?.get(partition)?.get(owner)
  }

  /** Adds an empty run, which becomes the owner's newest. */
  start(
    { topicKey, partition }: PartitionKey,
    owner: string | number,
    source: Source,
    offset: number,
    nowMs: number,
  ): Run<Source> {
    if (this.all.length >= this.#runsMax) this.#evict()
    const run: Run<Source> = { topicKey, partition, source, firstOffset: offset, endOffset: offset, lastMs: nowMs, spans: [] }
    const partitions = this.#newest.get(topicKey) ?? new Map<number, Map<string | number, Run<Source>>>()
    const owners = partitions.get(partition) ?? new Map<string | number, Run<Source>>()
    owners.set(owner, run)
    partitions.set(partition, owners)
    this.#newest.set(topicKey, partitions)
    this.all.push(run)
    return run
  }

  /** Keeps the owner's newest run from being continued. */
  end(topicKey: string, partition: number, owner: string | number): void {
    this.#newest.get(topicKey)?.get(partition)?.delete(owner)
  }

  clear(): void {
    this.all = []
    this.#newest.clear()
  }

  #evict(): void {
    const oldestFirst = this.all.toSorted((a, b) => a.lastMs - b.lastMs)
    const evictedRuns = new Set(oldestFirst.slice(0, this.#runsMax / 4))
    for (const { lastMs } of evictedRuns) this.evictedUntilMs = Math.max(this.evictedUntilMs, lastMs)
    this.all = this.all.filter(run => !evictedRuns.has(run))
    for (const [topicKey, partitions] of this.#newest) {
      for (const [partition, owners] of partitions) {
        for (const [owner, run] of owners) if (evictedRuns.has(run)) owners.delete(owner)
        if (owners.size === 0) partitions.delete(partition)
      }
      if (partitions.size === 0) this.#newest.delete(topicKey)
    }
  }
}
