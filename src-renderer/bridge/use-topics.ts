import { useMemo } from 'react'
import type { PartitionCounts } from '../../src-main/shared/seek/position-tokens.ts'
import { useIsActiveTab } from './active.ts'
import { bridge } from './bridge.ts'
import { SharedList, useSharedList } from './shared-list.ts'
import { topicListBuilder, type WatchedTopics } from './topic-list.ts'

const lastPartitionCounts = new Map<string, PartitionCounts>()

const sharedTopics = new SharedList({
  open: (connection, signal) => bridge.stream('topics.watch', { connection }, signal),
  createBuilder: topicListBuilder,
  onClosed: (connection, { topics }) => lastPartitionCounts.set(connection, toPartitionCounts(topics)),
})

export const toPartitionCounts = (topics: WatchedTopics['topics']): PartitionCounts =>
  new Map(topics.map(it => [it.name, it.partitionCount]))

/** The topics that this window has last seen on a connection. It never connects. */
export function recallPartitionCounts(connection: string): PartitionCounts | undefined {
  const topics = sharedTopics.get(connection)?.topics
  return topics === undefined ? lastPartitionCounts.get(connection) : toPartitionCounts(topics)
}

/** The topics of a connection, kept up to date. All components share one stream. Undefined before the first response. */
export const useTopics = (connection: string | null): WatchedTopics | undefined => useTopicList(connection, list => list)

/** Like `useTopics`, but returns only the topics, so a refresh that changes no topic causes no re-render. */
export const useTopicSummaries = (connection: string | null): WatchedTopics['topics'] | undefined =>
  useTopicList(connection, list => list?.topics)

type Topic = WatchedTopics['topics'][number]

/** Like `useTopicSummaries`, but only follows the names and one field. In a large cluster, counts and sizes change with every poll. */
export function useTopicOutlines<Field extends keyof Topic>(
  connection: string,
  field: Field,
): readonly Pick<Topic, 'name' | Field>[] | undefined {
  const select = useMemo(() => createOutlineSelector(field), [field])
  return useTopicList(connection, select)
}

type Outlines = readonly Topic[] | undefined

/** Creates a selector that keeps returning the same array until a name or this field changes. */
function createOutlineSelector(field: keyof Topic): (list: WatchedTopics | undefined) => Outlines {
  let previousTopics: Outlines
  let stableOutlines: Outlines
  return list => {
    const topics = list?.topics
    if (!areSameOutlines(topics, previousTopics, field)) stableOutlines = topics
    previousTopics = topics
    return stableOutlines
  }
}

function areSameOutlines(a: Outlines, b: Outlines, field: keyof Topic): boolean {
  if (a === b) return true
  if (a === undefined || b === undefined) return false
  const isSame = (one: Topic, other: Topic | undefined) =>
    one === other || (one.name === other?.name && one[field] === other[field])
  return a.length === b.length && a.every((topic, index) => isSame(topic, b[index]))
}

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
