// Decides which lag samples are stored on disk. A group's total lag is stored at most every 15 s. The lags of its partitions
// take much more space, so they are only included once the group has earned enough allowance: 8 partitions for each poll.
// Example: a group that is polled every second earns 120 partitions in 15 s. With 100 partitions, every stored sample includes
// them. With 300 partitions, every third one does.
import { type Lag, knownRecords } from '../../contract/lag.ts'
import { liveHistoryMs } from '../../contract/limits.ts'
import { minuteMs } from '../../shared/time/time-units.ts'
import type { GroupLagTracker } from '../groups/group-lag.ts'
import type { Ranked } from './segment.ts'
import { encodePartitionLags, encodePartitionList, type EncodedPartitions, type StoredSample } from './series-codec.ts'

/** The shortest time between two stored samples of a series, except after a gap. */
export const storedEveryMs = 15_000
/** The allowance that a group earns with each poll. So the history grows with the polling, which is itself limited. */
const partitionsPerPoll = 8
/** Even an unresponsive cluster is polled more often than this, unless the computer was asleep. */
const pollIntervalMaxMs = 60_000

interface GroupState {
  lastPolledMs: number | undefined
  lastStoredMs: number | undefined
  /** How many partitions may be stored now. */
  partitionAllowance: number
  /**
   * A sliding maximum: each entry has the highest lag from its minute until now, so the lags descend. For example, the lags 5,
   * 9, 3 and 4 in the minutes 1 to 4 leave two entries: 9 for minute 2, and 4 for minute 4.
   */
  peaks: { readonly minute: number; readonly records: number }[]
}

/** Decides which samples are stored. What it stores of a group depends only on that group's samples. */
export interface LagRecorder {
  /** Returns the group's newest sample if it is due. */
  recordGroup(group: string, tracker: GroupLagTracker): StoredSample | undefined
  recordTotal(atMs: number, lag: Lag): StoredSample | undefined
  forget(group: string): void
  /** The highest lag of each group in the live history, to the minute. */
  listRecentPeaks(nowMs: number): Iterable<Ranked>
}

/** The unlimited allowance makes the first stored sample include the partitions. */
const createGroupState = (): GroupState => ({
  lastPolledMs: undefined,
  lastStoredMs: undefined,
  partitionAllowance: Number.POSITIVE_INFINITY,
  peaks: [],
})

export function createLagRecorder(): LagRecorder {
  const groups = new Map<string, GroupState>()
  return {
    recordGroup(group, tracker) {
      const { latest: sample, partitionCount } = tracker
      if (sample === undefined || partitionCount === 0) {
        groups.delete(group)
        return undefined
      }
      const atMs = Math.round(sample.atMs)
      const state = groups.get(group) ?? createGroupState()
      if (state.lastPolledMs === atMs) return undefined
      groups.set(group, state)
      state.lastPolledMs = atMs
      state.partitionAllowance += partitionsPerPoll
      updatePeaks(state, atMs, knownRecords(sample.lag) ?? 0)
      const { lag, lagMs, committedPerSecond, appendedPerSecond, gapSinceMs } = sample
      const previousMs = findContinuedMs(state.lastStoredMs, atMs, gapSinceMs)
      if (previousMs !== undefined && atMs - previousMs < storedEveryMs) return undefined
      state.lastStoredMs = atMs
      const partitions = state.partitionAllowance >= partitionCount ? encodePartitions(tracker) : undefined
      if (partitions !== undefined) state.partitionAllowance = 0
      return { atMs, lag, lagMs, committedPerSecond, appendedPerSecond, previousMs, gapSinceMs, partitions }
    },
    recordTotal: createTotalRecorder(),
    forget(group) {
      groups.delete(group)
    },
    *listRecentPeaks(nowMs) {
      const firstMinute = Math.floor((nowMs - liveHistoryMs) / minuteMs)
      for (const [key, { peaks }] of groups) {
        const highest = peaks.find(it => it.minute >= firstMinute) ?? peaks.at(-1)
        yield { key, peak: highest?.records ?? 0 }
      }
    },
  }
}

/** Returns the time of the last stored sample if the new one continues it, that is, unless there was a gap or the clock has gone back. */
const findContinuedMs = (lastStoredMs: number | undefined, atMs: number, gapSinceMs: number | undefined): number | undefined =>
  lastStoredMs !== undefined && lastStoredMs <= atMs && gapSinceMs === undefined ? lastStoredMs : undefined

function encodePartitions({ now, latest }: GroupLagTracker): EncodedPartitions | undefined {
  if (now.isStale || latest === undefined) return undefined
  return { list: encodePartitionList(now.lags.partitions), lags: encodePartitionLags(latest.lags) }
}

/** Adds a lag to `state.peaks`. Removes the entries that are too old, and those that are not higher than the new lag. */
function updatePeaks(state: GroupState, atMs: number, records: number): void {
  const minute = Math.floor(atMs / minuteMs)
  const last = state.peaks.at(-1)
  if (last?.minute === minute && last.records >= records) return
  const firstMinute = minute - liveHistoryMs / minuteMs
  state.peaks = [
    ...state.peaks.filter(it => it.records > records && it.minute >= firstMinute && it.minute < minute),
    { minute, records },
  ]
}

function createTotalRecorder(): LagRecorder['recordTotal'] {
  let lastPolledMs: number | undefined
  let lastStoredSample: StoredSample | undefined
  return (exactMs, lag) => {
    const atMs = Math.round(exactMs)
    const gapSinceMs = lastPolledMs !== undefined && atMs - lastPolledMs > pollIntervalMaxMs ? lastPolledMs : undefined
    lastPolledMs = atMs
    // A cluster without groups has no total, and so writes nothing.
    if (lag.kind === 'unknown' && (lastStoredSample === undefined || lastStoredSample.lag.kind === 'unknown')) return undefined
    const previousMs = findContinuedMs(lastStoredSample?.atMs, atMs, gapSinceMs)
    if (previousMs !== undefined && atMs - previousMs < storedEveryMs) return undefined
    lastStoredSample = { atMs, lag, lagMs: null, committedPerSecond: null, appendedPerSecond: null, previousMs, gapSinceMs }
    return lastStoredSample
  }
}
