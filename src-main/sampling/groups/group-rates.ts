// Measures how many records per second a group commits, and how many are appended to its partitions.
// Example: in 10 s, the sum of its committed offsets grows by 800, and the sum of the end offsets by 1,000. That is 80 committed and 100
// appended per second. The sums also jump for other reasons, such as an offset reset or a new partition. Those jumps are left out.
import { RateWindow } from '../rate-window.ts'
import type { OffsetReset } from './offset-resets.ts'
import type { PartitionLag } from './partition-lag.ts'

/** Rates are averages over this period. */
const rateWindowMs = 10_000

/**
 * A `RateWindow` measures how fast a list of counters grows. These are the indexes of a group's counters: the sum of the committed
 * offsets, the sum of the end offsets, and then, from `firstTopic` on, the sum of the committed offsets in each topic.
 */
const counter = { committed: 0, appended: 1, firstTopic: 2 } as const

/** What has happened since the previous sample. */
interface SampleChanges {
  readonly havePartitionsChanged: boolean
  readonly reset: OffsetReset | null
  /** True if the group has been waiting for its turn in a large cluster. A long interval then does not restart the rates. */
  readonly wasQueued: boolean
}

/** Each rate is null until there are enough samples. */
export class GroupRateMeter {
  #window = new RateWindow(rateWindowMs)
  /** The number of partitions whose end offset was known in the last sample. */
  #knownEndCount = 0
  /** The net distance by which resets have moved the committed offsets. */
  #resetDistance = 0

  /** Adds a sample. `lags` has the committed offset and the end offset of each partition, and is sorted by topic. */
  add(atMs: number, lags: readonly PartitionLag[], { havePartitionsChanged, reset, wasQueued }: SampleChanges): void {
    // The sums jump when a partition or its end offset appears or disappears, so the rates start over then.
    const knownEndCount = lags.filter(it => it.endOffset !== null).length
    if (havePartitionsChanged || knownEndCount !== this.#knownEndCount) this.#window = new RateWindow(rateWindowMs)
    this.#knownEndCount = knownEndCount
    if (reset !== null) this.#excludeReset(reset)

    const offsetsByTopic = sumConsumedOffsetsByTopic(lags)
    const appended = lags.reduce((sum, it) => sum + (it.endOffset ?? it.offset), 0)
    const committed = offsetsByTopic.reduce((sum, offsets) => sum + offsets, 0) - this.#resetDistance
    this.#window.add(atMs, [committed, appended].concat(offsetsByTopic), wasQueued)
  }

  get committedPerSecond(): number | null {
    return this.#window.perSecond(counter.committed)
  }

  get appendedPerSecond(): number | null {
    return this.#window.perSecond(counter.appended)
  }

  /** Returns the commit rate in one topic. `topicIndex` is its position among the sorted topics of the last sample. */
  committedPerSecondIn(topicIndex: number): number | null {
    return this.#window.perSecond(counter.firstTopic + topicIndex)
  }

  /** A reset is not consumption. Its distance is subtracted from the group's counter, and the rates of the topics start over. */
  #excludeReset({ forward, back }: OffsetReset): void {
    this.#resetDistance += forward - back
    this.#window.restartFrom(counter.firstTopic)
  }
}

/** Returns one sum for each topic. `lags` is sorted by topic. */
function sumConsumedOffsetsByTopic(lags: readonly PartitionLag[]): number[] {
  const sums: number[] = []
  let topic: string | undefined
  for (const lag of lags) {
    if (lag.topic !== topic) sums.push(0)
    topic = lag.topic
    sums[sums.length - 1] = (sums.at(-1) ?? 0) + findConsumedOffset(lag)
  }
  return sums
}

/**
 * Returns how far a group has consumed, which is normally its committed offset. A share group's offset stays at its first unfinished
 * record while it consumes later ones, so its progress is derived from the lag that the broker reports (`shareLag`).
 */
const findConsumedOffset = ({ offset, shareLag, endOffset }: PartitionLag): number =>
  shareLag === undefined || endOffset === null ? offset : Math.max(offset, endOffset - shareLag)
