import { knownRecords } from '../../contract/lag.ts'
import type { TopicLag, GroupLagOnTopic } from '../../contract/views/topics.ts'
import type { GroupLag } from '../../sampling/groups/group-lag.ts'
import { type ConsumersSample, toGroupLagOnTopic } from './topic-consumers.ts'

const topConsumersMax = 3

export interface TopicLagChanges {
  readonly changed: readonly TopicLag[]
  /** The topics that no group consumes any more. */
  readonly removed: readonly string[]
}

/**
 * Provides the list of topics with each topic's number of consumer groups and the groups with the highest lag. It keeps the lag of
 * each group on each of its topics, so that an update only recomputes the groups that have been polled since the last one.
 */
export class TopicLagIndex {
  /** The sample of each group from which `#lagsByTopic` was computed. A new poll of a group yields a new object. */
  #indexedSamples = new Map<string, GroupLag>()
  /** For each topic, the lag by group id. */
  readonly #lagsByTopic = new Map<string, Map<string, GroupLagOnTopic>>()

  /**
   * Returns the changes since the last call. The first call returns all topics that are consumed. `pauseIfDue` yields to the event loop
   * from time to time.
   */
  async update(consumers: ConsumersSample, pauseIfDue: () => Promise<void>): Promise<TopicLagChanges> {
    const affectedTopics = new Set<string>()
    const latestSamples = new Map<string, GroupLag>()
    for (const { group } of consumers.groups) {
      // A tracker's `now` is the group's latest sample.
      const groupSample = consumers.lagTracker(group)?.now
      if (groupSample !== undefined) latestSamples.set(group, groupSample)
    }
    // Removes the entries of the groups that have a new sample or no longer exist.
    for (const [group, previousSample] of this.#indexedSamples) {
      if (latestSamples.get(group) === previousSample) continue
      for (const topic of previousSample.topics) {
        this.#lagsByTopic.get(topic)?.delete(group)
        affectedTopics.add(topic)
      }
    }
    // Adds the entries of the new samples.
    for (const [group, groupSample] of latestSamples) {
      if (this.#indexedSamples.get(group) === groupSample) continue
      for (const topic of groupSample.topics) {
        const byGroup = this.#lagsByTopic.get(topic) ?? new Map<string, GroupLagOnTopic>()
        byGroup.set(group, toGroupLagOnTopic(group, topic, groupSample, consumers))
        this.#lagsByTopic.set(topic, byGroup)
        affectedTopics.add(topic)
      }
      await pauseIfDue()
    }
    this.#indexedSamples = latestSamples
    return this.#summarize(affectedTopics)
  }

  /** Summarizes these topics, and removes those without groups from the index. */
  #summarize(topics: ReadonlySet<string>): TopicLagChanges {
    const changed: TopicLag[] = []
    const removed: string[] = []
    for (const topic of topics) {
      const groupLags = [...(this.#lagsByTopic.get(topic)?.values() ?? [])]
      if (groupLags.length === 0) {
        this.#lagsByTopic.delete(topic)
        removed.push(topic)
        continue
      }
      changed.push({ topic, groupCount: groupLags.length, readers: groupLags.sort(byLag).slice(0, topConsumersMax) })
    }
    return { changed, removed }
  }
}

/** Sorts the highest lag first and an unknown lag last, and equal lags by group id. */
const byLag = (a: GroupLagOnTopic, b: GroupLagOnTopic): number =>
  (knownRecords(b.total) ?? -1) - (knownRecords(a.total) ?? -1) || (a.group < b.group ? -1 : 1)
