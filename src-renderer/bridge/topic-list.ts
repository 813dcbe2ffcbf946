import type { Failure } from '../../src-main/contract/failure.ts'
import type { TopicListPart, TopicSummary } from '../../src-main/contract/views/topics.ts'

/** The topics of a connection, sorted by name. Unchanged topics keep their object identity. */
export interface WatchedTopics {
  readonly topics: readonly TopicSummary[]
  readonly asOfMs: number
  readonly missing: readonly string[]
  /** Set if the last refresh failed. `topics` then dates from `asOfMs`. */
  readonly failure: Failure | undefined
  /** False until the first response is complete. */
  readonly isWhole: boolean
}

export interface TopicListBuilder {
  add(part: TopicListPart): void
  current(): WatchedTopics
}

/** Assembles the topic list from the incremental messages of `topics.watch`. */
export function topicListBuilder(): TopicListBuilder {
  /** The changes since `current` was last called. Null for a removed topic. */
  const pending = new Map<string, TopicSummary | null>()
  let sorted: readonly TopicSummary[] = []
  let isWhole = false
  let last: Pick<TopicListPart, 'asOfMs' | 'missing' | 'failure'> = { asOfMs: 0, missing: [], failure: null }
  return {
    add(part) {
      for (const topic of part.changed) pending.set(topic.name, topic)
      for (const name of part.removed) pending.set(name, null)
      isWhole ||= part.isWhole
      last = part
    },
    current() {
      if (pending.size > 0) sorted = applyChanges(sorted, pending)
      pending.clear()
      return { topics: sorted, asOfMs: last.asOfMs, missing: last.missing, failure: last.failure ?? undefined, isWhole }
    },
  }
}

/** Sorts only when a topic is added, since most changes are to figures. */
function applyChanges(sorted: readonly TopicSummary[], changes: ReadonlyMap<string, TopicSummary | null>): TopicSummary[] {
  const topics: (TopicSummary | null)[] = [...sorted]
  for (const [name, topic] of changes) {
    const index = findTopicIndex(sorted, name)
    if (index === undefined) topics.push(topic)
    else topics[index] = topic
  }
  const kept = topics.filter(topic => topic !== null)
  const hasNewTopics = topics.length > sorted.length
  return hasNewTopics ? kept.sort((a, b) => (a.name < b.name ? -1 : 1)) : kept
}

/** A binary search in topics that are sorted by name. */
function findTopicIndex(sorted: readonly TopicSummary[], name: string): number | undefined {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((sorted[middle]?.name ?? name) < name) low = middle + 1
    else high = middle
  }
  return sorted[low]?.name === name ? low : undefined
}
