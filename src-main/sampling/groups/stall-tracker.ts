import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { Stall } from '../../contract/views/groups.ts'
import { type GroupLagTracker, isKeepingUpInTurn } from './group-lag.ts'
import { closeSamplesMs } from '../offset-history.ts'
import type { PartitionLag } from './partition-lag.ts'
import { PartitionRows } from './partition-rows.ts'
import { toPartitionKey } from '../polling/probe.ts'

/** Most clients commit every 5 s, so a shorter wait means nothing. */
const minStallThresholdMs = 10_000
/** Until a group's commit interval is known, allow for applications that commit only every minute or two. */
const defaultStallThresholdMs = 150_000
/** A commit interval counts as known after this many commits. */
const waitsMin = 3
const waitsMax = 8

export interface StallTracker {
  /** Takes the groups that have a new sample and those that no longer exist, and returns the stalls that have just ended. */
  add(groups: ReadonlyMap<string, GroupLagTracker>, removed?: readonly string[]): readonly Stall[]
  /** The partitions in which a group has lag and is not advancing, however briefly, by `toPartitionKey`. */
  now(group: string): ReadonlyMap<string, Stall>
  /** The current waits that are long enough to count as stalls. */
  stalls(group: string): readonly Stall[]
}

/** The times are those of the first and last sample of the current wait, and null if there is none. */
const column = { offset: 0, fromMs: 1, untilMs: 2 } as const
type Column = (typeof column)[keyof typeof column]
const columnCount = Object.keys(column).length

interface GroupWaits {
  readonly atMs: number
  readonly rows: PartitionRows<Column>
  /** By row, how long records waited for each of the last commits. */
  readonly waitsMs: (readonly number[] | undefined)[]
}

/**
 * Detects stalls: a partition has lag, but its committed offset stays the same for much longer than the group's usual commit interval. A
 * stall lasts from the first to the last sample that shows it, and a gap in the samples ends it.
 */
export function createStallTracker(): StallTracker {
  const known = new Map<string, GroupWaits>()
  const listWaits = (group: string, isIncluded: (waits: GroupWaits, row: number) => boolean): Stall[] => {
    const waits = known.get(group)
    if (waits === undefined) return []
    return waits.rows.partitions.flatMap((_, row) => (isIncluded(waits, row) ? [toStall(group, waits, row)] : []))
  }
  return {
    add(groups, removed = []) {
      const ended: Stall[] = []
      for (const [group, tracker] of groups) {
        const before = known.get(group)
        const hasNewSample = tracker.latest !== undefined && tracker.latest.atMs !== before?.atMs
        if (hasNewSample) {
          const onEnded = (row: number) => ended.push(toStall(group, before as GroupWaits, row))
          known.set(group, advance(before, tracker, onEnded))
        }
        if (isKeepingUpInTurn(tracker.now)) known.delete(group)
      }
      for (const group of removed) known.delete(group)
      return ended
    },
    now: group => new Map(listWaits(group, isWaiting).map(wait => [toPartitionKey(wait.topic, wait.partition), wait])),
    stalls: group => listWaits(group, isStalled),
  }
}

/** Applies a group's newest sample. `onEnded` gets the rows of `before` whose stall has ended. */
function advance(before: GroupWaits | undefined, { latest, now }: GroupLagTracker, onEnded: (row: number) => void): GroupWaits {
  const atMs = now.asOfMs as number
  const isAfterGap = latest?.gapSinceMs !== undefined
  const next: GroupWaits = { atMs, rows: new PartitionRows(now.lags.partitions, columnCount), waitsMs: [] }
  for (const [row, at] of now.lags.list().entries()) {
    const earlierRow = before?.rows.find(at, row) ?? -1
    startWait(next, row, at)
    if (before === undefined || earlierRow === -1) continue
    const waitsMs = before.waitsMs[earlierRow]
    if (waitsMs !== undefined) next.waitsMs[row] = waitsMs
    const offset = before.rows.get(earlierRow, column.offset) as number
    const isUnchanged = at.offset === offset && !isAfterGap
    const isStillWaiting = at.isBehind && isWaiting(before, earlierRow)
    // A sample in which the lag is unknown neither extends a wait nor ends it.
    if (isUnchanged && (at.lag === null || isStillWaiting)) {
      next.rows.set(row, column.fromMs, before.rows.get(earlierRow, column.fromMs))
      if (at.lag === null) next.rows.set(row, column.untilMs, before.rows.get(earlierRow, column.untilMs))
      continue
    }
    if (isStalled(before, earlierRow)) onEnded(earlierRow)
    const waitedMs = measureWaitMs(before, earlierRow)
    // Between distant samples, a commit says nothing about the commit interval.
    const isMeasured = waitedMs > 0 || now.stepMs <= closeSamplesMs
    if (at.offset > offset && !isAfterGap && isMeasured) next.waitsMs[row] = (waitsMs ?? []).slice(1 - waitsMax).concat(waitedMs)
  }
  return next
}

function startWait({ atMs, rows }: GroupWaits, row: number, { offset, isBehind }: PartitionLag): void {
  rows.set(row, column.offset, offset)
  rows.set(row, column.fromMs, isBehind ? atMs : null)
  rows.set(row, column.untilMs, isBehind ? atMs : null)
}

const isWaiting = ({ rows }: GroupWaits, row: number): boolean => rows.get(row, column.fromMs) !== null

const measureWaitMs = ({ rows }: GroupWaits, row: number): number =>
  (rows.get(row, column.untilMs) ?? 0) - (rows.get(row, column.fromMs) ?? 0)

function isStalled(waits: GroupWaits, row: number): boolean {
  const waitedMs = measureWaitMs(waits, row)
  if (waitedMs < minStallThresholdMs) return false
  const waitsMs = waits.waitsMs[row] ?? []
  const isIntervalKnown = waitsMs.length >= waitsMin
  if (!isIntervalKnown && waitedMs < defaultStallThresholdMs) return false
  return waitedMs >= 2 * Math.max(0, ...waitsMs)
}

function toStall(group: string, { rows }: GroupWaits, row: number): Stall {
  const { topic, partition } = rows.partitions[row] as TopicPartition
  const read = (index: Column) => rows.get(row, index) as number
  return { group, topic, partition, offset: read(column.offset), fromMs: read(column.fromMs), untilMs: read(column.untilMs) }
}
