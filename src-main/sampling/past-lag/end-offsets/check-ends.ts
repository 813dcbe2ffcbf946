// Decides which end offsets to believe. Timestamps that are *ahead* of the appends hide records, which commits reveal. Records that
// arrive *late*, after their timestamps, invent a backlog; `doubts.ts` collects the evidence for that.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { TimeRange } from '../../../contract/views/past-lag.ts'
import { isInRange } from '../../../shared/past-lag.ts'
import { findCommitted, type PastOffset } from '../commits/group-past.ts'
import { type ConsumedLog, clockToleranceMs, type EndSpan, type PastLog, type TimeQuery } from './past-log.ts'

/** `overtaken`: a commit precedes the timestamps of its records. Either they are ahead, or it was past the end. */
export type EndProblem = 'failed' | 'deleted' | 'compacted' | 'untimed' | 'ahead' | 'overtaken' | 'late'

/** One partition at one moment. */
export interface PastPoint {
  readonly atMs: number
  readonly committed: PastOffset
  /** How far the log had certainly reached: the highest commit so far that was not past the end, or else 0. */
  readonly reached: number
  /** The end offset, or why it is unknown. */
  readonly end: number | EndProblem
}

export interface PartitionPoints extends ConsumedLog {
  /** One for each moment. */
  readonly points: readonly PastPoint[]
}

/** Evidence that the timestamps were wrong in this range. */
export interface TimestampDoubt extends TimeRange {
  readonly problem: EndProblem
  readonly topic: string
  /** Absent if the evidence is a spot check. It then counts for the whole topic, whose partitions have the same producers. */
  readonly partition?: number
  /** How far before and after the range the fault may extend. */
  readonly marginMs: number
}

/** Records that wait longer than this look like a stall. */
export const usualWaitMaxMs = 2 * clockToleranceMs
/** Allows for a wrong local clock. */
const futureMinMs = 300_000
/** If the next remaining record is this close to a moment, records that a lookup skips have hardly changed the result. */
const skipToleranceMs = 2_000

export function checkEnds(
  partitions: readonly ConsumedLog[],
  moments: readonly number[],
  doubts: readonly TimestampDoubt[],
): PartitionPoints[] {
  const compactedUntil = findCompactedPeriods(partitions)
  const punctualTopics = new Map([...groupedBy(partitions, it => it.log.topic)].filter(([, logs]) => isPunctualNow(logs)))
  const doubtsByTopic = groupedBy(doubts, it => it.topic)
  return partitions.map(consumed => {
    const { log } = consumed
    const points = listPoints(consumed, moments, compactedUntil.get(log.topic))
    // If the timestamps are right now, nothing suggests that they were wrong after the last contradiction.
    const suspectUntilMs = punctualTopics.has(log.topic) ? points.findLast(it => it.end === 'overtaken')?.atMs : undefined
    for (const [index, { end }] of points.entries()) {
      if (end === 'ahead') discardAround(log, points, index, end, always)
      if (end === 'overtaken') discardAround(log, points, index, end, { ...always, toMs: suspectUntilMs ?? Infinity })
    }
    for (const doubt of doubtsByTopic.get(log.topic) ?? []) discardDoubted(log, points, doubt)
    return { ...consumed, points }
  })
}

const always: TimeRange = { fromMs: -Infinity, toMs: Infinity }

/** Judges each moment's end offset on its own. */
function listPoints(consumed: ConsumedLog, moments: readonly number[], compactedUntilMs: number | undefined): PastPoint[] {
  const { steps } = consumed.commits
  let highest = 0
  let stepIndex = 0
  return moments.map(atMs => {
    const reached = findReached(consumed, atMs)
    const end = findEnd(consumed, atMs, reached, compactedUntilMs)
    const offsetMax = typeof end === 'number' ? end : 0
    for (let step = steps[stepIndex]; step !== undefined && step.atMs <= atMs; step = steps[++stepIndex])
      if (typeof step.offset === 'number' && step.offset <= offsetMax) highest = Math.max(highest, step.offset)
    const committed = findCommitted(consumed.commits, atMs)
    return { atMs, committed, reached: Math.max(reached, highest), end }
  })
}

function discardDoubted(log: PastLog, points: PastPoint[], doubt: TimestampDoubt): void {
  const { problem, partition = log.partition, fromMs, toMs, marginMs } = doubt
  if (partition !== log.partition) return
  const limits = { fromMs: fromMs - marginMs, toMs: toMs + marginMs }
  for (const [index, point] of points.entries())
    if (isInRange(doubt, point.atMs) && isUnconfirmed(log, point)) discardAround(log, points, index, problem, limits)
}

/** Whether only timestamps say that the records existed: the group had committed nothing close to them. */
export function isUnconfirmed(log: PastLog, { atMs, reached, end }: PastPoint): boolean {
  if (typeof end !== 'number' || reached >= end) return false
  const { fromMs, estimateMs } = log.estimateAppendTime(Math.max(reached, log.startOffset))
  return fromMs === -Infinity || atMs - estimateMs > usualWaitMaxMs
}

export const listPresentQueries = ({ log }: ConsumedLog): TimeQuery[] =>
  [-1, 1].map(side => ({ log, atMs: log.readAtMs + side * clockToleranceMs }))

/** Whether a topic's newest timestamp was current when its end offsets were read. */
function isPunctualNow(partitions: readonly ConsumedLog[]): boolean {
  const hasRecordsFrom = (sideMs: number) =>
    partitions.map(({ log }) => {
      const span = log.findSpan(log.readAtMs + sideMs)
      return span && span.offset < log.endOffset
    })
  if (partitions.some(it => it.log.settings?.hasLogAppendTime)) return true
  return hasRecordsFrom(-clockToleranceMs).includes(true) && hasRecordsFrom(clockToleranceMs).every(it => it === false)
}

function findReached({ log, commits }: ConsumedLog, atMs: number): number {
  const offset = findCommitted(commits, atMs)
  return typeof offset === 'number' && offset <= log.endOffset ? offset : 0
}

function findEnd(consumed: ConsumedLog, atMs: number, reached: number, compactedUntilMs: number | undefined): PastPoint['end'] {
  const { log } = consumed
  if (reached === log.endOffset) return reached
  const span = log.findSpan(atMs)
  if (span === undefined) return 'failed'
  if (log.lacksTimestamps) return 'untimed'
  // A group that has caught up may stay before a last transaction marker.
  if (span.offset <= log.startOffset && reached < span.offset - 1) return 'deleted'
  if (span.toMs < Infinity && span.toMs > log.readAtMs + futureMinMs) return 'ahead'
  if (isOvertaken(consumed, atMs, span)) return 'overtaken'
  if (compactedUntilMs !== undefined && reached < span.offset) {
    if (findCompactionErrorMs(consumed, atMs, compactedUntilMs) > 0) return 'compacted'
    // If the oldest waiting record has been removed, it looks older than it was.
    const { toMs: oldestMs } = log.estimateAppendTime(reached)
    const ageErrorMs = reached === 0 ? 0 : findCompactionErrorMs(consumed, oldestMs, compactedUntilMs)
    if (ageErrorMs > Math.max(clockToleranceMs, (atMs - oldestMs) / 4)) return 'compacted'
  }
  return Math.max(span.offset, reached)
}

/** Whether the record that ends this span was committed before its timestamp. */
function isOvertaken(consumed: ConsumedLog, atMs: number, { offset, toMs }: EndSpan): boolean {
  if (toMs === Infinity) return false
  const latestMs = toMs - clockToleranceMs
  const reached = Math.max(findReached(consumed, latestMs), findReached(consumed, Math.min(atMs, latestMs)))
  return reached > offset
}

/** In a compacted topic, returns how much later than this moment its records may really have arrived. */
function findCompactionErrorMs(consumed: ConsumedLog, atMs: number, compactedUntilMs: number): number {
  const span = consumed.log.findSpan(atMs)
  if (span === undefined || !couldBeCompacted(consumed, atMs, span)) return 0
  // For a healthy group, removed records look like a backlog that it clears just as the next remaining record arrives.
  const isLikely = atMs <= compactedUntilMs || findReached(consumed, span.toMs + clockToleranceMs) >= span.offset
  return isLikely ? span.toMs - atMs : 0
}

/** A lookup skips the records that compaction has removed, and so counts them before they were produced. */
export function couldBeCompacted(consumed: ConsumedLog, atMs: number, { offset, toMs }: EndSpan): boolean {
  if (toMs === Infinity || toMs - atMs <= skipToleranceMs) return false
  return consumed.log.batches.get(offset - 1)?.hasGaps !== false && findReached(consumed, atMs + clockToleranceMs) < offset
}

/** Has an entry for each compacted topic: the time up to which records were seen to be missing. */
function findCompactedPeriods(partitions: readonly ConsumedLog[]): Map<string, number> {
  const untilByTopic = new Map<string, number>()
  for (const { log } of partitions) {
    const extend = (untilMs: number) => untilByTopic.set(log.topic, Math.max(untilMs, untilByTopic.get(log.topic) ?? 0))
    if (log.settings?.isCompacted) extend(0)
    for (const batch of log.batches.values()) if (batch?.hasGaps) extend(batch.maxTimestampMs)
  }
  return untilByTopic
}

/** Wrong timestamps are taken to stay wrong, in both directions, until a new commit agrees with them. */
function discardAround(log: PastLog, points: PastPoint[], start: number, problem: EndProblem, limits: TimeRange): void {
  const first = points[start] as PastPoint
  points[start] = { ...first, end: problem }
  for (const direction of [-1, 1]) {
    let neighbor = first
    for (let index = start + direction; index >= 0 && index < points.length; index += direction) {
      const point = points[index] as PastPoint
      const isProven = point.reached === (problem === 'late' ? point.end : log.endOffset)
      if (typeof point.end !== 'number' || isProven || !isInRange(limits, point.atMs)) break
      if (point.reached !== neighbor.reached && point.end !== neighbor.end && !isUnconfirmed(log, point)) break
      points[index] = { ...point, end: problem }
      neighbor = point
    }
  }
}
