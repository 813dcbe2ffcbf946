import { type Lag, knownRecords } from '../../contract/lag.ts'
import { liveHistoryMs } from '../../contract/limits.ts'
import { minuteMs } from '../../shared/time/time-units.ts'
import type { GroupLagTracker } from '../groups/group-lag.ts'
import type { Ranked } from './segment.ts'
import { encodePartitionLags, encodePartitionList, type EncodedPartitions, type StoredSample } from './series-codec.ts'

/** The shortest time between two stored samples of a series, except after a gap. */
export const storedEveryMs = 15_000
/**
 * Each poll of a group allows the lags of this many of its partitions to be stored. So the history grows with the polling, which is
 * limited, and a group that is polled every second keeps 120 partitions in every stored sample.
 */
const partitionsPerPoll = 8
/** Even an unresponsive cluster is polled more often than this, unless the computer was asleep. */
const pollIntervalMaxMs = 60_000

interface GroupState {
  polledMs: number
  storedMs: number | undefined
  /** How many partitions may be stored now. */
  allowance: number
  /** A sliding maximum: each entry has the highest lag from its minute until now, so the lags descend. */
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
      const state = groups.get(group) ?? { polledMs: -1, storedMs: undefined, allowance: Number.POSITIVE_INFINITY, peaks: [] }
      if (state.polledMs === atMs) return undefined
      groups.set(group, state)
      state.polledMs = atMs
      state.allowance += partitionsPerPoll
      addPeak(state, atMs, knownRecords(sample.lag) ?? 0)
      const { lag, lagMs, committedPerSecond, appendedPerSecond, gapSinceMs } = sample
      const previousMs = findPrevious(state.storedMs, atMs, gapSinceMs)
      if (previousMs !== undefined && atMs - previousMs < storedEveryMs) return undefined
      state.storedMs = atMs
      const partitions = state.allowance >= partitionCount ? encodePartitions(tracker) : undefined
      if (partitions !== undefined) state.allowance = 0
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

/** A sample continues the last stored one, unless there was a gap or the clock has gone back. */
const findPrevious = (storedMs: number | undefined, atMs: number, gapSinceMs: number | undefined): number | undefined =>
  storedMs !== undefined && storedMs <= atMs && gapSinceMs === undefined ? storedMs : undefined

function encodePartitions({ now, latest }: GroupLagTracker): EncodedPartitions | undefined {
  if (now.isStale || latest === undefined) return undefined
  return { list: encodePartitionList(now.lags.partitions), lags: encodePartitionLags(latest.lags) }
}

function addPeak(state: GroupState, atMs: number, records: number): void {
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
  let polledMs: number | undefined
  let stored: StoredSample | undefined
  return (exactMs, lag) => {
    const atMs = Math.round(exactMs)
    const gapSinceMs = polledMs !== undefined && atMs - polledMs > pollIntervalMaxMs ? polledMs : undefined
    polledMs = atMs
    // A cluster without groups has no total, and so writes nothing.
    if (lag.kind === 'unknown' && (stored === undefined || stored.lag.kind === 'unknown')) return undefined
    const previousMs = findPrevious(stored?.atMs, atMs, gapSinceMs)
    if (previousMs !== undefined && atMs - previousMs < storedEveryMs) return undefined
    stored = { atMs, lag, lagMs: null, committedPerSecond: null, appendedPerSecond: null, previousMs, gapSinceMs }
    return stored
  }
}
