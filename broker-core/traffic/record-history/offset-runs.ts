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

/** A broker keys a topic by its id, so that a recreated topic has no history. A proxy can only use the name. */
export function findTopicKey({ topicNames, topicNamed }: TopicLookup, name: string, topicId: string): string | undefined {
  if (name === '') return topicNamed === undefined ? topicNames(topicId) : topicId
  return topicNamed === undefined ? name : topicNamed(name)?.topicId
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

const spanMs = 100
const spansMax = 32

// The positions of a span's numbers in `Run.spans`.
const firstOffsetAt = 0
const fromMsAt = 1
const toMsAt = 2
const spanLength = 3

/** Adds the offsets up to `endOffset`, which were handled between the two times. */
export function extendRun(run: Run<unknown>, endOffset: number, fromMs: number, toMs: number): void {
  const { spans } = run
  const last = spans.length - spanLength
  run.lastMs = toMs
  if (endOffset <= run.endOffset) return
  const fitsLastSpan = last >= 0 && toMs - spans[last + fromMsAt]! < spanMs
  if (fitsLastSpan) spans[last + toMsAt] = toMs
  else spans.push(run.endOffset, fromMs, toMs)
  if (spans.length > spansMax * spanLength) mergeSpans(spans, toMs)
  run.endOffset = endOffset
}

/** Merges the two adjacent spans whose combined duration is smallest relative to their age, so that recent times stay precise. */
function mergeSpans(spans: number[], nowMs: number): void {
  let best = 0
  let leastShare = Number.POSITIVE_INFINITY
  for (let at = 0; at + spanLength < spans.length; at += spanLength) {
    const startMs = spans[at + fromMsAt]!
    const endMs = spans[at + spanLength + toMsAt]!
    const share = (endMs - startMs) / (nowMs - endMs + spanMs)
    if (share >= leastShare) continue
    leastShare = share
    best = at
  }
  // This leaves the first span's offset and start, and the second one's end.
  spans.splice(best + toMsAt, spanLength)
}

/** Returns when an offset was handled, and where its span ends. Undefined if the run does not contain the offset. */
export function findSpan(
  { firstOffset, endOffset, spans }: Run<unknown>,
  offset: number,
): { time: Period; endOffset: number } | undefined {
  if (offset < firstOffset || offset >= endOffset) return undefined
  let at = spans.length - spanLength
  while (spans[at + firstOffsetAt]! > offset) at -= spanLength
  const time: Period = { fromMs: spans[at + fromMsAt]!, toMs: spans[at + toMsAt]! }
  return { time, endOffset: spans[at + spanLength + firstOffsetAt] ?? endOffset }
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
    const oldestFirst = this.all.toSorted((one, other) => one.lastMs - other.lastMs)
    const evicted = new Set(oldestFirst.slice(0, this.#runsMax / 4))
    for (const { lastMs } of evicted) this.evictedUntilMs = Math.max(this.evictedUntilMs, lastMs)
    this.all = this.all.filter(run => !evicted.has(run))
    for (const [topicKey, partitions] of this.#newest) {
      for (const [partition, owners] of partitions) {
        for (const [owner, run] of owners) if (evicted.has(run)) owners.delete(owner)
        if (owners.size === 0) partitions.delete(partition)
      }
      if (partitions.size === 0) this.#newest.delete(topicKey)
    }
  }
}
