// A large cluster is polled about once a second, but a poll can read only a few of its groups and topics ("items"). This file lists the
// items that deserve to be among them, most urgent first: those that the user has on screen, and the groups that are lagging.
// The caller takes as many from each list as its traffic budget allows.
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'
import { type GroupOrTopic, isGroup } from './batch-builder.ts'
import type { OnScreen } from './on-screen.ts'
import { hasSamplesForRate, secondSampleAfterMs } from './warm-up.ts'

/** Items on screen are ranked by the age of their last sample divided by their interval. These limits keep that ratio finite. */
const overdueAgeMaxMs = 60_000
const overdueIntervalMinMs = 500

const laggingGroupsMax = 25
const highestLagIntervalMs = 4_000
/** `takeHighest` leaves out the items with this score. */
const skippedScore = 0

interface SelectionSources {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  /** The names of the items on screen, each with the interval at which it should be sampled. */
  readonly onScreen: OnScreen
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class PollSelection {
  readonly #sources: SelectionSources
  readonly #partitionsMax: number

  /** An item with more than `partitionsMax` partitions is never listed. */
  constructor(sources: SelectionSources, partitionsMax: number) {
    this.#sources = sources
    this.#partitionsMax = partitionsMax
  }

  /** Returns the items on screen that are due. The most overdue come first, so that each gets its turn even if the budget is too small. */
  listDueOnScreen(): GroupOrTopic[] {
    const { groups, offsets, onScreen } = this.#sources
    const shownGroups = onScreen.groups
      .list()
      .map(name => ({ item: groups.get(name), intervalMs: onScreen.groups.findIntervalMs(name) }))
    const shownTopics = onScreen.topics
      .list()
      .map(name => ({ item: offsets.topics.get(name), intervalMs: onScreen.topics.findIntervalMs(name) }))
    const dueItems = [...shownGroups, ...shownTopics].flatMap(({ item, intervalMs }) => {
      if (item === undefined || this.#isTooLarge(item)) return []
      const ageMs = this.#sampleAgeMs(item)
      // An item is always due until it has the two samples that a rate needs.
      if (hasSamplesForRate(item) && ageMs < intervalMs) return []
      return [{ item, overdueRatio: Math.min(ageMs, overdueAgeMaxMs) / Math.max(overdueIntervalMinMs, intervalMs) }]
    })
    return dueItems.sort((a, b) => b.overdueRatio - a.overdueRatio).map(it => it.item)
  }

  /** Returns the lagging groups that are due, least recently sampled first. */
  listDueLagging(): TrackedGroup[] {
    return [...this.#listHighestLag(), ...this.#listAwaitingLagAge()].sort((a, b) => a.sampledAtMs - b.sampledAtMs)
  }

  #listHighestLag(): TrackedGroup[] {
    const scoreByLag = (group: TrackedGroup) =>
      this.#isTooLarge(group) || isAbandoned(group) ? skippedScore : (knownRecords(group.lag.now.lag) ?? skippedScore)
    const highestGroups = takeHighest(this.#sources.groups.all, laggingGroupsMax, scoreByLag)
    return highestGroups.filter(group => this.#sampleAgeMs(group) >= highestLagIntervalMs)
  }

  /**
   * Returns groups for which the age of the oldest unconsumed record is unknown. That age can only be derived from two samples that are
   * close in time, so the groups that were sampled most recently are preferred.
   */
  #listAwaitingLagAge(): TrackedGroup[] {
    const isDue = (group: TrackedGroup) =>
      group.needsSampleForLagAge && !this.#isTooLarge(group) && this.#sampleAgeMs(group) >= secondSampleAfterMs
    const scoreByRecency = (group: TrackedGroup) => (isDue(group) ? 1 / this.#sampleAgeMs(group) : skippedScore)
    return takeHighest(this.#sources.groups.all, laggingGroupsMax, scoreByRecency)
  }

  #isTooLarge(item: GroupOrTopic): boolean {
    const partitionCount = isGroup(item) ? (item.committedCount ?? 0) : item.metadata.partitions.length
    return partitionCount > this.#partitionsMax
  }

  #sampleAgeMs(item: GroupOrTopic): number {
    return this.#sources.clock.monotonicMs() - item.sampledAtMs
  }
}

/** A group without members and without commits may have a huge lag, but frequent samples would show nothing new. */
const isAbandoned = ({ state, lag }: TrackedGroup): boolean => state === 'Empty' && (lag.now.committedPerSecond ?? 0) === 0
