import type { TopicLag, GroupLagOnTopic } from '../../contract/views/topics.ts'
import type { GroupLag } from '../../sampling/groups/group-lag.ts'
import { type ConsumersSample, toGroupLagOnTopic } from './topic-consumers.ts'

const topConsumersMax = 3

export interface TopicLagChanges {
  readonly changed: readonly TopicLag[]
  /** The topics that no group consumes any more. */
  readonly removed: readonly string[]
}

/** Keeps the lag of each group on each of its topics, so that an update only computes that of the groups with a new sample. */
export class TopicLagIndex {
  #indexed = new Map<string, GroupLag>()
  /** By topic and group. */
  readonly #lags = new Map<string, Map<string, GroupLagOnTopic>>()

  /** Returns the changes since the last call. The first call returns all topics that are consumed. */
  async update(sample: ConsumersSample, pauseIfDue: () => Promise<void>): Promise<TopicLagChanges> {
    const affected = new Set<string>()
    const current = new Map<string, GroupLag>()
    for (const { group } of sample.groups) {
      const now = sample.lagTracker(group)?.now
      if (now !== undefined) current.set(group, now)
    }
    for (const [group, before] of this.#indexed) {
      if (current.get(group) === before) continue
      for (const topic of before.topics) {
        this.#lags.get(topic)?.delete(group)
        affected.add(topic)
      }
    }
    for (const [group, now] of current) {
      if (this.#indexed.get(group) === now) continue
      for (const topic of now.topics) {
        const byGroup = this.#lags.get(topic) ?? new Map<string, GroupLagOnTopic>()
        byGroup.set(group, toGroupLagOnTopic(group, topic, now, sample))
        this.#lags.set(topic, byGroup)
        affected.add(topic)
      }
      await pauseIfDue()
    }
    this.#indexed = current
    return this.#summarize(affected)
  }

  #summarize(topics: ReadonlySet<string>): TopicLagChanges {
    const changed: TopicLag[] = []
    const removed: string[] = []
    for (const topic of topics) {
      const all = [...(this.#lags.get(topic)?.values() ?? [])]
      if (all.length === 0) {
        this.#lags.delete(topic)
        removed.push(topic)
        continue
      }
      const readers = all.sort(byLag).slice(0, topConsumersMax)
      const worst = readers.find(({ lag }) => lag !== null)
      changed.push({ topic, groupCount: all.length, worstLag: worst?.lag ?? null, worstGroup: worst?.group ?? null, readers })
    }
    return { changed, removed }
  }
}

const byLag = (a: GroupLagOnTopic, b: GroupLagOnTopic): number => (b.lag ?? -1) - (a.lag ?? -1) || (a.group < b.group ? -1 : 1)
