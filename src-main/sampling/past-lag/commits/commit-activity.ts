// Tells from the times of a group's commits what it was doing. They are the coordinator's, so no producer's timestamp is involved.
import type { CommitPeriod, TimeRange } from '../../../contract/views/past-lag.ts'
import { defaultStallThresholdMs } from '../../progress/stall-rule.ts'
import { intersectPeriods, subtractPeriods } from '../periods.ts'
import type { CommitStep } from './group-past.ts'

/** A pause is silence if it lasts this many commit intervals. */
const silenceFactor = 2.5
const silenceMinMs = 10_000
/** What remains between the holes of a compacted log says nothing. */
const periodMinMs = 2_000

/** `known` has the periods of which every commit has been read. The result is oldest first, and has no jumps yet. */
export function listCommitActivity(partitions: readonly (readonly CommitStep[])[], known: readonly TimeRange[]): CommitPeriod[] {
  const advancing: number[] = []
  const all: number[] = []
  const intervalsMs: number[] = []
  for (const steps of partitions) {
    let previousMs = -Infinity
    for (const [index, { atMs, offset, isReset, repeatedAtMs = [] }] of steps.entries()) {
      if (typeof offset !== 'number') continue
      if (!isReset && steps[index - 1]?.offset !== 'unknown') advancing.push(atMs)
      for (const commitMs of [atMs, ...repeatedAtMs]) {
        all.push(commitMs)
        if (previousMs > -Infinity) intervalsMs.push(commitMs - previousMs)
        previousMs = commitMs
      }
    }
  }
  const usualIntervalMs = sortNumbers(intervalsMs)[intervalsMs.length >> 1] ?? 0
  const pauseMaxMs = Math.min(defaultStallThresholdMs, Math.max(silenceMinMs, silenceFactor * usualIntervalMs))
  const nowMs = known.at(-1)?.toMs ?? -Infinity
  const advanced = joinCommits(sortNumbers(advancing), pauseMaxMs, nowMs)
  const committing = joinCommits(sortNumbers(all), pauseMaxMs, nowMs)
  // A group is not silent while it has no offsets.
  const withOffsets = partitions.flatMap(steps =>
    steps.flatMap(({ atMs, offset }, index) =>
      typeof offset === 'number' ? { fromMs: atMs, toMs: steps[index + 1]?.atMs ?? nowMs } : [],
    ),
  )
  const label = (kind: CommitPeriod['kind'], periods: readonly TimeRange[]) =>
    intersectPeriods(periods, known)
      .filter(it => it.toMs - it.fromMs >= (kind === 'advanced' ? 0 : periodMinMs))
      .map(it => ({ ...it, kind }))
  return [
    ...label('advanced', advanced),
    ...label('in-place', subtractPeriods(committing, advanced)),
    ...label('silent', subtractPeriods(withOffsets, committing)),
  ].sort((a, b) => a.fromMs - b.fromMs)
}

const sortNumbers = (numbers: number[]): number[] => numbers.sort((a, b) => a - b)

/** Joins the commits that follow each other closely. The wait for the next one is no pause yet. */
function joinCommits(timesMs: readonly number[], pauseMaxMs: number, nowMs: number): TimeRange[] {
  const periods: { readonly fromMs: number; toMs: number }[] = []
  for (const atMs of timesMs) {
    const last = periods.at(-1)
    if (last !== undefined && atMs - last.toMs <= pauseMaxMs) last.toMs = atMs
    else periods.push({ fromMs: atMs, toMs: atMs })
  }
  const last = periods.at(-1)
  if (last !== undefined && nowMs - last.toMs <= pauseMaxMs) last.toMs = Math.max(last.toMs, nowMs)
  return periods
}
