import type { Failure } from '../../src-main/contract/failure.ts'
import type { TopicListPart, TopicSummary } from '../../src-main/contract/views/topics.ts'

/** The topics of a connection, sorted by name. Unchanged topics keep their object identity. */
export interface WatchedTopics {
  readonly topics: readonly TopicSummary[]
  readonly asOfMs: number
  /** Says which details of the topics, such as their sizes, could not be read, and why. */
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
  const pendingChanges = new Map<string, TopicSummary | null>()
  let sortedTopics: readonly TopicSummary[] = []
  let isWhole = false
  let latestPart: Pick<TopicListPart, 'asOfMs' | 'missing' | 'failure'> = { asOfMs: 0, missing: [], failure: null }
  return {
    add(part) {
      for (const topic of part.changed) pendingChanges.set(topic.name, topic)
      for (const name of part.removed) pendingChanges.set(name, null)
      isWhole ||= part.isWhole
      latestPart = part
    },
    current() {
      if (pendingChanges.size > 0) sortedTopics = applyChanges(sortedTopics, pendingChanges)
      pendingChanges.clear()
      return {
        topics: sortedTopics,
        asOfMs: latestPart.asOfMs,
        missing: latestPart.missing,
        failure: latestPart.failure ?? undefined,
        isWhole,
      }
    },
  }
}

/** Returns the topics with the changes applied. It sorts only when a topic is added, since most changes only update counts and sizes. */
function applyChanges(sortedTopics: readonly TopicSummary[], changes: ReadonlyMap<string, TopicSummary | null>): TopicSummary[] {
  const topics: (TopicSummary | null)[] = [...sortedTopics]
  for (const [name, topic] of changes) {
    const index = findTopicIndex(sortedTopics, name)
    if (index === undefined) topics.push(topic)
    else topics[index] = topic
  }
  const remainingTopics = topics.filter(topic => topic !== null)
  const hasNewTopics = topics.length > sortedTopics.length
  return hasNewTopics ? remainingTopics.sort((a, b) => (a.name < b.name ? -1 : 1)) : remainingTopics
}

/** A binary search in topics that are sorted by name. */
function findTopicIndex(sortedTopics: readonly TopicSummary[], name: string): number | undefined {
  let low = 0
  let high = sortedTopics.length
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    const middleTopic = sortedTopics[middle] as TopicSummary
    if (middleTopic.name < name) low = middle + 1
    else high = middle
  }
  return sortedTopics[low]?.name === name ? low : undefined
}
