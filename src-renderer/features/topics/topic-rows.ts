import type { TopicLags, TopicReader, TopicSummary } from '../../../src-main/contract/views/topics.ts'
import { formatLag } from '../../../src-main/contract/lag.ts'

/** A topic with its consumer groups. */
export interface TopicRow {
  readonly topic: TopicSummary
  /** Null while unknown. */
  readonly groupCount: number | null
  /** The groups with the highest lag, highest first. */
  readonly readers: readonly TopicReader[]
}

const cachedRows = new WeakMap<TopicSummary, TopicRow>()

/** Returns the same row object for an unchanged topic, so that the list re-renders only what changed. */
export function buildTopicRows(topics: readonly TopicSummary[], lags: TopicLags | undefined, showInternal: boolean): TopicRow[] {
  const byTopic = new Map(lags?.topics.map(it => [it.topic, it]))
  return topics
    .filter(topic => showInternal || !topic.internal)
    .map(topic => {
      const { groupCount = lags === undefined ? null : 0, readers = [] } = byTopic.get(topic.name) ?? {}
      const kept = cachedRows.get(topic)
      if (kept?.groupCount === groupCount && areSame(kept.readers, readers)) return kept
      const row = { topic, groupCount, readers }
      cachedRows.set(topic, row)
      return row
    })
}

const areSame = (a: readonly TopicReader[], b: readonly TopicReader[]): boolean =>
  a.length === b.length &&
  a.every(
    ({ group, total, lagMs }, at) =>
      group === b[at]?.group && formatLag(total) === formatLag(b[at].total) && lagMs === b[at].lagMs,
  )
