import { useMemo } from 'react'
import { useIsActiveTab } from './active.ts'
import { bridge } from './bridge.ts'
import { SharedList, useSharedList } from './shared-list.ts'
import { topicListBuilder, type WatchedTopics } from './topic-list.ts'

const sharedTopics = new SharedList({
  open: (connection, signal) => bridge.stream('topics.watch', { connection }, signal),
  createBuilder: topicListBuilder,
})

/** The topics of a connection, kept up to date. All components share one stream. Undefined before the first response. */
export const useTopics = (connection: string | null): WatchedTopics | undefined => useTopicList(connection, list => list)

/** Like `useTopics`, but returns only the topics, so a refresh that changes no topic causes no re-render. */
export const useTopicSummaries = (connection: string | null): WatchedTopics['topics'] | undefined =>
  useTopicList(connection, list => list?.topics)

/** The properties of a topic that rarely change. */
export type TopicOutline = Pick<WatchedTopics['topics'][number], 'name' | 'internal' | 'cleanupPolicy'>

/** Like `useTopicSummaries`, but ignores changes to counts and sizes, which in a large cluster occur with every poll. */
export function useTopicOutlines(connection: string): readonly TopicOutline[] | undefined {
  const select = useMemo(() => createOutlineSelector(), [])
  return useTopicList(connection, select)
}

type Outlines = readonly TopicOutline[] | undefined

/** Creates a selector that keeps returning the same array until the outline of a topic changes. */
function createOutlineSelector(): (list: WatchedTopics | undefined) => Outlines {
  let previousTopics: Outlines
  let stableOutlines: Outlines
  return list => {
    const topics = list?.topics
    if (!areSameOutlines(topics, previousTopics)) stableOutlines = topics
    previousTopics = topics
    return stableOutlines
  }
}

function areSameOutlines(a: Outlines, b: Outlines): boolean {
  if (a === b) return true
  if (a === undefined || b === undefined) return false
  return a.length === b.length && a.every((topic, index) => isSameOutline(topic, b[index]))
}

const isSameOutline = (a: TopicOutline, b: TopicOutline | undefined): boolean =>
  a === b || (a.name === b?.name && a.cleanupPolicy === b.cleanupPolicy && a.internal === b.internal)

/** The names that a picker offers: all except Kafka's internal topics. Empty before the first response. */
export function useTopicNames(connection: string | null): readonly string[] {
  const topics = useTopicSummaries(connection)
  return useMemo(() => topics?.filter(({ internal }) => !internal).map(({ name }) => name) ?? [], [topics])
}

/** A single topic from the shared list, so its counts match those shown elsewhere. */
export const useTopicSummary = (connection: string, topic: string): WatchedTopics['topics'][number] | undefined =>
  useTopicList(connection, list => list?.topics.find(({ name }) => name === topic))

/** Selects a value from the shared topic list. Updates are paused while the tab is not active, so its components keep their last value. */
const useTopicList = <T>(connection: string | null, select: (list: WatchedTopics | undefined) => T): T =>
  useSharedList(sharedTopics, connection, select, !useIsActiveTab())

/** Reconnects immediately instead of waiting for the next retry. The topics stay on screen. */
export const retryTopics = (connection: string): void => sharedTopics.retry(connection)
