// The time lag at a past moment. It is interpolated between known end offsets where that cannot mislead, and is otherwise a lower bound,
// which further lookups can improve.
import type { TimeLag } from '../../contract/lag.ts'
import type { PartitionPoints, PastPoint } from './end-offsets/check-ends.ts'
import { staggerMs } from './moments.ts'
import { type AppendTime, clockToleranceMs, type PastLog, type TimeQuery } from './end-offsets/past-log.ts'

export interface PastAge extends TimeLag {
  /** The lookups that would improve a lower bound. */
  readonly queries?: readonly TimeQuery[]
}

/** A search splits a long period into this many parts in each round trip. */
const searchParts = 8
/** Only the oldest record of a moment matters, so a few partitions are enough to confirm an estimate. */
const confirmationsPerMoment = 4

/** Returns a function that gives the ages of all partitions at the moment with some index. */
export function createAgeEstimator(partitions: readonly PartitionPoints[], stepMs: number): (index: number) => PastAge[] {
  const markerCounts = countUsualMarkers(partitions)
  return index => {
    const atMs = partitions[0]?.points[index]?.atMs ?? 0
    const times = partitions.map(({ log, points }) => findOldest(log, points[index] as PastPoint, markerCounts.get(log.topic)))
    const known = times.filter(it => typeof it === 'object')
    const provenMs = known.reduce((most, it) => Math.max(most, atMs - it.toMs), 0)
    const precisionMs = Math.max(stepMs + staggerMs, clockToleranceMs, provenMs / 50)
    const confirmedUntilMs = known.map(it => it.estimateMs).sort((a, b) => a - b)[confirmationsPerMoment - 1] ?? Infinity
    return partitions.map(({ log }, column): PastAge => {
      const time = times[column]
      if (typeof time !== 'object') return { lagMs: time === 'none' ? 0 : null }
      const { fromMs, toMs, estimateMs } = time
      const toLowerBound = (moments: readonly number[]) => ({
        lagMs: null,
        lagMsAtLeast: Math.max(0, atMs - toMs),
        queries: moments.map(it => ({ log, atMs: Math.round(it) })),
      })
      if (atMs - fromMs > provenMs + precisionMs) return toLowerBound(splitPeriod(time, atMs))
      // Records may have arrived in a burst at the end of a step. Interpolation would then invent a wait.
      const ageMs = Math.max(0, Math.round(atMs - estimateMs))
      if (ageMs <= provenMs + Math.max(clockToleranceMs, provenMs / 4)) return { lagMs: ageMs }
      return toLowerBound(estimateMs <= confirmedUntilMs ? [estimateMs + ageMs / 10] : [])
    })
  }
}

/** The search for an old record starts nearby, because the start of the log may be in tiered storage. */
function splitPeriod({ fromMs, toMs }: AppendTime, atMs: number): number[] {
  if (fromMs > -Infinity)
    return Array.from({ length: searchParts - 1 }, (_, index) => fromMs + ((index + 1) * (toMs - fromMs)) / searchParts)
  return atMs - toMs < 3_600_000 ? [toMs - 60_000, toMs - 3_600_000].map(it => Math.max(0, it)) : [0]
}

export function findOldest(
  log: PastLog,
  { committed, end }: PastPoint,
  usualMarkers: number | null = 0,
): AppendTime | 'none' | 'unknown' {
  if (typeof committed !== 'number' || typeof end !== 'number') return 'none'
  const nextOffset = Math.max(committed, log.startOffset)
  if (nextOffset >= end) return 'none'
  // Transaction markers count as lag, but nobody waits for them.
  const markerCount = log.batches.get(nextOffset)?.markerCount ?? usualMarkers
  const recordOffset = nextOffset + (markerCount ?? 1)
  if (recordOffset < end) return log.estimateAppendTime(recordOffset)
  return markerCount === null ? 'unknown' : 'none'
}

/** How many markers to expect at a committed offset that was not fetched. Null for a topic whose batches cannot be read. */
export function countUsualMarkers(partitions: readonly PartitionPoints[]): Map<string, number | null> {
  const counts = new Map<string, number | null>()
  for (const { log } of partitions) {
    for (const batch of log.batches.values()) {
      const count = counts.get(log.topic) ?? null
      counts.set(log.topic, batch === null ? count : Math.max(count ?? 0, batch.markerCount, Number(batch.isTransactional)))
    }
  }
  return counts
}
