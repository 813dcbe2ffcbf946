import type { TopicLag, GroupLagOnTopic, TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import { formatLag } from '../../../../src-main/contract/lag.ts'

/** A topic with its consumer groups. */
export interface TopicRow {
  readonly topic: TopicSummary
  /** Null while unknown. */
  readonly groupCount: number | null
  /** The groups with the highest lag, highest first. */
  readonly readers: readonly GroupLagOnTopic[]
}

export interface KnownLags {
  readonly byTopic: ReadonlyMap<string, TopicLag>
  /** False while a topic without an entry may still have groups. */
  readonly isComplete: boolean
}

const cachedRows = new WeakMap<TopicSummary, TopicRow>()

/** Returns the same row object for an unchanged topic, so that the list re-renders only what changed. */
export function buildTopicRows(topics: readonly TopicSummary[], lags: KnownLags | undefined, showInternal: boolean): TopicRow[] {
  return topics
    .filter(topic => showInternal || !topic.internal)
    .map(topic => {
      const { groupCount = lags?.isComplete === true ? 0 : null, readers = [] } = lags?.byTopic.get(topic.name) ?? {}
      const kept = cachedRows.get(topic)
      if (kept?.groupCount === groupCount && areSame(kept.readers, readers)) return kept
      const row = { topic, groupCount, readers }
      cachedRows.set(topic, row)
      return row
    })
}

const areSame = (a: readonly GroupLagOnTopic[], b: readonly GroupLagOnTopic[]): boolean =>
  a === b ||
  (a.length === b.length &&
    a.every(
      ({ group, total, lagMs, asOfMs }, at) =>
        group === b[at]?.group && formatLag(total) === formatLag(b[at].total) && lagMs === b[at].lagMs && asOfMs === b[at].asOfMs,
    ))

/** The most groups to name in a row. */
export const namedMax = 2

/** When the oldest figure of a row was read; null if it has none. */
export function findOldestMs({ topic, readers }: TopicRow): number | null {
  const times = [topic, ...readers.slice(0, namedMax)].flatMap(it => it.asOfMs ?? [])
  return times.length === 0 ? null : Math.min(...times)
}
