// Finds the stalls of a rebuilt period, as `stall-rule.ts` defines them.
import { findFirstIndex } from '../../../broker-core/kafka/base/find-first-index.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Stall } from '../../contract/views/groups.ts'
import type { PastLag, TimeRange } from '../../contract/views/past-lag.ts'
import { defaultStallThresholdMs, isStall, knownIntervalCommitsMin, recentWaitsMax } from '../progress/stall-rule.ts'
import { isInRange } from '../../shared/past-lag.ts'
import { type PartitionPoints, type PastPoint, usualWaitMaxMs } from './end-offsets/check-ends.ts'
import type { CommitStep } from './commits/group-past.ts'
import { findWitnessedMs } from './commits/witnesses.ts'
import type { CheckedPeriod } from './compute-samples.ts'
import { rateWindowMinMs } from './moments.ts'
import { countUsualMarkers, findOldest } from './past-ages.ts'
import { type ConsumedLog, clockToleranceMs, type PastLog } from './end-offsets/past-log.ts'
import { intersectPeriods, unitePeriods } from './periods.ts'

export type PastStalls = Pick<PastLag, 'stalls' | 'possibleStalls'>

const catchUpCommitsMax = 3
/** How much of the records expected during a pause the next commits must make up for. */
const catchUpFraction = 1 / 3
const stallsMax = 1_000
/** A proof that covers only the end of a stall would hide the rest of it, so it must come within this part, and within this time. */
const proofDelayFraction = 1 / 4
export const proofDelayMaxMs = 60_000
/** Consecutive stretches end and start on whole seconds. */
const seamMs = 1_000

/** How long before a period its commits must be read. A short one may lie inside a stall, which only the commits before it reveal. */
export const findStallLeadMs = ({ fromMs, toMs }: TimeRange): number =>
  Math.max(0, defaultStallThresholdMs + 90_000 - (toMs - fromMs))

/** A stall starts when its record had certainly arrived, and ends at the last point that shows it. */
export function findPastStalls(group: string, checked: CheckedPeriod): PastStalls {
  const stalls = judgeStalls(group, checked)
  const select = (isPossible: boolean) =>
    keepNewest(
      stalls.filter(it => it.isPossible === isPossible).map(it => it.stall),
      0,
    )
  return { stalls: select(false), possibleStalls: select(true) }
}

export interface JudgedStall {
  readonly log: PastLog
  readonly stall: Stall
  readonly isPossible: boolean
  /** What could still make it certain. */
  readonly needs?: 'witness' | 'batch' | undefined
}

export function judgeStalls(group: string, { period, moments, partitions, witnesses = [] }: CheckedPeriod): JudgedStall[] {
  const markerCounts = countUsualMarkers(partitions)
  return partitions.flatMap(consumed => {
    const { log, points } = consumed
    const { steps } = consumed.commits
    const pointsByStep = groupedBy(points, point => findFirstIndex(steps, it => it.atMs > point.atMs) - 1)
    const markerCount = markerCounts.get(log.topic) ?? null
    // A group that stays before a transaction marker looks the same, and `findOldest` already skips that.
    const correction = !markerCount && commitsLastOffset(consumed) ? 1 : 0
    return [...pointsByStep].flatMap(([index, run]): JudgedStall[] => {
      const step = steps[index]
      const last = run.at(-1) as PastPoint
      if (typeof step?.offset !== 'number') return []
      const { topic, partition } = log
      if (typeof last.end === 'string') {
        const untilMs = last.end === 'late' ? undefined : findBacklogCommitMs(steps, index)
        if (untilMs === undefined || untilMs <= period.fromMs) return []
        const times = { fromMs: Math.max(step.atMs, period.fromMs), untilMs: Math.min(untilMs, period.toMs) }
        return [{ log, stall: { group, topic, partition, offset: step.offset, ...times, isProbable: true }, isPossible: true }]
      }
      const oldest = findOldest(log, { ...last, committed: step.offset + correction }, markerCount)
      if (typeof oldest !== 'object' || last.atMs <= period.fromMs) return []
      const knownSinceMs = run.findLast((_, position) => typeof run[position - 1]?.end === 'string')?.atMs ?? step.atMs
      const batch = log.batches.get(step.offset)
      const isDated = batch?.markerCount === 0 && isInRange(oldest, batch.maxTimestampMs)
      const fromMs = Math.max(knownSinceMs, isDated ? batch.maxTimestampMs : oldest.toMs)
      const usualWaitsMs = listUsualWaitsMs(consumed, index)
      if (!isStall(last.atMs - fromMs, usualWaitsMs)) return []
      const stall = { group, topic, partition, offset: step.offset, fromMs: Math.max(fromMs, period.fromMs), untilMs: last.atMs }
      // An open transaction hides appended records from the group. After a rewind, an earlier commit proves that it could read them.
      if ((log.settings?.hasLogAppendTime && markerCount === 0) || last.reached > step.offset)
        return [{ log, stall, isPossible: false }]

      // A witness may be `read_uncommitted`, so in transactions only the markers count. A reset may have passed an open transaction.
      const isPlain = markerCount === 0 || (batch?.isTransactional === false && !step.isReset)
      const provenMs = isPlain
        ? Math.min(...witnesses.map(it => findWitnessedMs(it, log, stall.offset + correction)))
        : ((step.isReset ? undefined : batch?.readableMs) ?? Infinity)
      const delayMs = provenMs - Math.max(fromMs, (moments[0] ?? 0) + rateWindowMinMs)
      const delayMaxMs = Math.min(proofDelayMaxMs, Math.max(usualWaitMaxMs, (last.atMs - fromMs) * proofDelayFraction))
      if (delayMs <= delayMaxMs && isStall(last.atMs - Math.max(fromMs, provenMs), usualWaitsMs))
        return [{ log, stall: delayMs > clockToleranceMs ? { ...stall, fromMs: provenMs } : stall, isPossible: false }]
      const isInPlace = (step.repeatedAtMs?.at(-1) ?? -Infinity) > (fromMs + last.atMs) / 2
      const needs = isPlain ? 'witness' : batch === undefined ? 'batch' : undefined
      return [{ log, stall: { ...stall, isProbable: true }, isPossible: isInPlace, needs }]
    })
  })
}

/** Without end offsets, a pause shows a backlog if the next commits make up for it, at the rate before it. Returns when it ended. */
function findBacklogCommitMs(steps: readonly CommitStep[], index: number): number | undefined {
  const isIrregular = (it: CommitStep) => typeof it.offset !== 'number' || it.isReset
  const earlier = steps.slice(Math.max(0, index - recentWaitsMax), index)
  const stretch = [...earlier.slice(earlier.findLastIndex(isIrregular) + 1), ...steps.slice(index, index + 1 + catchUpCommitsMax)]
  if (stretch.some(isIrregular)) return undefined
  const [first, step, next, last] = [stretch[0], steps[index], steps[index + 1], stretch.at(-1)]
  if (first === undefined || step === undefined || next === undefined || last === undefined || first === step) return undefined
  const before = stretch.slice(0, stretch.indexOf(step))
  const intervalsMs = before.map((it, position) => (stretch[position + 1] as CommitStep).atMs - it.atMs)
  if (!isStall(next.atMs - step.atMs, intervalsMs)) return undefined
  const recordsPerMs = (Number(step.offset) - Number(first.offset)) / Math.max(1, step.atMs - first.atMs)
  const excess = Number(last.offset) - Number(step.offset) - recordsPerMs * (last.atMs - next.atMs)
  return excess >= recordsPerMs * (next.atMs - step.atMs) * catchUpFraction ? next.atMs : undefined
}

/** Whether the group commits the last consumed offset instead of the next: it never reaches the end, and repeatedly stops one short. */
function commitsLastOffset({ log, commits: { steps }, points }: PartitionPoints): boolean {
  if (points.some(it => it.committed === it.end && it.end !== 0)) return false
  const ends = new Set([log.endOffset, ...points.filter(it => it.end === Number(it.committed) + 1).map(it => it.end)])
  const oneShort = steps.filter(
    ({ atMs, offset }) => typeof offset === 'number' && ends.has(offset + 1) && log.estimateAppendTime(offset).fromMs <= atMs,
  )
  return oneShort.length > 1
}

/** Returns the waits before a step. At the start of a period, where too few have been read, those after it count too. */
function listUsualWaitsMs({ log, commits: { steps } }: ConsumedLog, index: number): number[] {
  const measure = (from: number, until: number) =>
    steps.slice(from, until).flatMap(({ atMs, offset, repeatedAtMs }, position) => {
      const next = steps[from + position + 1]
      if (typeof offset !== 'number' || typeof next?.offset !== 'number' || next.offset <= offset) return []
      return Math.max(0, next.atMs - Math.max(repeatedAtMs?.at(-1) ?? atMs, log.estimateAppendTime(offset).fromMs))
    })
  const before = measure(Math.max(0, index - recentWaitsMax), index)
  // One earlier stall, or an outage upstream, must not hide the next.
  if (before.length === recentWaitsMax) return before.sort((a, b) => a - b).slice(0, -1)
  return before.length >= knownIntervalCommitsMin ? before : [...before, ...measure(index + 1, index + 1 + recentWaitsMax)]
}

export const toStallKey = ({ topic, partition, offset }: Stall): string => `${topic} ${partition} ${offset}`

/** Merges what several stretches have seen of each stall, and clips it to the periods. */
export function joinStalls(stalls: readonly Stall[], periods: readonly TimeRange[]): Stall[] {
  const joined = [...groupedBy(stalls, toStallKey).values()].flatMap(parts => {
    const { omittedBefore: _omitted, ...stall } = parts.find(it => !it.isProbable) ?? (parts[0] as Stall)
    const widened = unitePeriods(parts.map(it => ({ fromMs: it.fromMs, toMs: it.untilMs + seamMs })))
    const united = widened.map(it => ({ ...it, toMs: it.toMs - seamMs }))
    return intersectPeriods(united, periods).map(it => ({ ...stall, fromMs: it.fromMs, untilMs: it.toMs }))
  })
  return keepNewest(
    joined,
    stalls.reduce((most, it) => Math.max(most, it.omittedBefore ?? 0), 0),
  )
}

function keepNewest(stalls: readonly Stall[], alreadyOmitted: number): Stall[] {
  const kept = stalls.toSorted((a, b) => a.fromMs - b.fromMs).slice(-stallsMax)
  const omittedBefore = alreadyOmitted + stalls.length - kept.length
  return kept.map((it, index) => (index === 0 && omittedBefore > 0 ? { ...it, omittedBefore } : it))
}
