// Prepares the in-flight records of a share group (KIP-932) for display, in this order: counts by status, a strip of cells for each
// partition, the rows of a table, and the activity of each member. The input has a `PartitionFlight` for each share partition, with:
// - `runs`: ranges of consecutive offsets in the same state, from the start offset on. For example, 100 to 104 are acquired.
// - `dropped`: the recent *drops*. A drop is a range that the group has given up on, because it was rejected or delivered too often.
import { memberName } from '../../../../src-main/shared/wording/member-name.ts'
import type { PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { GroupMember } from '../../../../src-main/contract/views/groups.ts'
import {
  repeatedDeliveryMin,
  type FlightDrop,
  type FlightRun,
  type InFlight,
  type PartitionFlight,
  countRecordsInRange,
} from '../../../../src-main/contract/views/in-flight.ts'
import { computeAcceptRate, countHeldRecords, readShareCounters } from './member-counters.ts'

/** The display names of Kafka's record states. `empty` marks offsets with nothing to deliver, such as transaction markers. */
export type RecordStatus = 'held' | 'waiting' | 'dropped' | 'done' | 'empty'

function toStatus({ state, deliveryCount }: FlightRun): RecordStatus {
  if (state === 'acquired') return 'held'
  if (state === 'available') return 'waiting'
  if (state === 'acknowledged') return 'done'
  // The remaining states are `archiving` and `archived`.
  return deliveryCount === 0 ? 'empty' : 'dropped'
}

const isUnfinished = ({ state }: FlightRun): boolean => state === 'acquired' || state === 'available'
/** Whether the records keep coming back, which means that they are still unfinished after several deliveries. */
export const keepsBeingRedelivered = (run: FlightRun): boolean => isUnfinished(run) && run.deliveryCount >= repeatedDeliveryMin

type OffsetRange = Pick<FlightRun, 'firstOffset' | 'lastOffset'>

const sumRecords = (ranges: readonly OffsetRange[]): number => ranges.reduce((sum, it) => sum + countRecordsInRange(it), 0)

/** The reported runs stop at `endOffset`, after the last delivered record. This appends a run for the readable records beyond it. */
const listAllRuns = ({ runs, endOffset, readableEndOffset }: PartitionFlight): readonly FlightRun[] =>
  readableEndOffset > endOffset
    ? [...runs, { firstOffset: endOffset, lastOffset: readableEndOffset - 1, state: 'available', deliveryCount: 0 }]
    : runs

export type StatusCounts = Readonly<Record<Exclude<RecordStatus, 'empty'>, number>>

/** Counts the records in each status. The runs begin at the start offset, so the recent drops below that offset are added. */
export function countByStatus(partitions: readonly PartitionFlight[]): StatusCounts {
  const counts = { held: 0, waiting: 0, dropped: 0, done: 0, empty: 0 }
  for (const partition of partitions) {
    for (const run of listAllRuns(partition)) counts[toStatus(run)] += countRecordsInRange(run)
    const dropsBelowStart = partition.dropped
      .map(drop => ({ ...drop, lastOffset: Math.min(drop.lastOffset, partition.startOffset - 1) }))
      .filter(drop => countRecordsInRange(drop) > 0)
    counts.dropped += sumRecords(dropsBelowStart)
  }
  return counts
}

/** One square in a partition's strip. It covers one offset, or several if there are more in-flight records than cells. */
export interface StripCell {
  readonly firstOffset: number
  readonly lastOffset: number
  /** The offset of the record that represents the cell. The following fields describe that record. */
  readonly offset: number
  readonly status: RecordStatus
  readonly deliveryCount: number
  readonly comesBack: boolean
}

const cellsMax = 50
const weights: Readonly<Record<RecordStatus, number>> = { empty: 0, done: 1, waiting: 2, held: 3, dropped: 4 }
const comesBackWeight = 5

const weighStatus = (run: FlightRun): number => (keepsBeingRedelivered(run) ? comesBackWeight : weights[toStatus(run)])

/** Runs rank by their status, and within a status by their delivery count. Records that keep coming back rank highest. */
function outranks(run: FlightRun, other: FlightRun): boolean {
  const weight = weighStatus(run)
  const otherWeight = weighStatus(other)
  return weight === otherWeight ? run.deliveryCount > other.deliveryCount : weight > otherWeight
}

/** Builds a strip's cells, beginning at the start offset. If a cell has to cover several records, it shows the highest-ranked one. */
export function buildCells(partition: PartitionFlight): readonly StripCell[] {
  const { startOffset, endOffset } = partition
  const recordsPerCell = Math.max(1, Math.ceil((endOffset - startOffset) / cellsMax))
  const lastOffset = Math.max(endOffset, partition.readableEndOffset) - 1
  const runByCell: FlightRun[] = []
  const findCell = (offset: number) => Math.floor((offset - startOffset) / recordsPerCell)
  for (const run of listAllRuns(partition)) {
    // The in-flight records always fit, but the records that have never been delivered are cut off at the end of the strip.
    const lastCell = Math.min(cellsMax - 1, findCell(run.lastOffset))
    for (let cell = findCell(run.firstOffset); cell <= lastCell; cell += 1) {
      const bestSoFar = runByCell[cell]
      if (bestSoFar === undefined || outranks(run, bestSoFar)) runByCell[cell] = run
    }
  }
  return runByCell.map((run, cell) => {
    const cellStart = startOffset + cell * recordsPerCell
    const nextCellStart = cellStart + recordsPerCell
    return {
      firstOffset: cellStart,
      lastOffset: Math.min(lastOffset, nextCellStart - 1),
      // The run's first record within this cell.
      offset: Math.max(run.firstOffset, cellStart),
      status: toStatus(run),
      deliveryCount: run.deliveryCount,
      comesBack: keepsBeingRedelivered(run),
    }
  })
}

/** One record in the table. */
export interface FlightRow extends PartitionPosition {
  /** The name of the member that holds the record, or that had it last before it was dropped. */
  readonly worker: string | null
  readonly lock: FlightRun['lock']
  readonly drop: FlightDrop | undefined
  readonly deliveryCount: number
  /** The delivery count limit. */
  readonly limit: number
  readonly comesBack: boolean
}

export const rowsMax = 5_000

/** Builds a row for each record, up to `rowsMax`: first the unfinished records, then the dropped ones. `leftOut` counts the rest. */
export function buildFlightRows(partitions: readonly PartitionFlight[], members: readonly GroupMember[]) {
  const findName = createMemberNameLookup(partitions, members)
  const ranges = [...listUnfinishedRanges(partitions), ...listDroppedRanges(partitions)]
  const rows: FlightRow[] = []
  for (const range of ranges) {
    const { source, lock, drop, deliveryCount, comesBack: keepsBeingRedelivered } = range
    const { topic, partition, deliveryCountLimit: limit } = source
    const memberId = (lock ?? drop)?.memberId
    const worker = memberId === undefined ? null : findName(memberId)
    for (let offset = range.firstOffset; offset <= range.lastOffset && rows.length < rowsMax; offset += 1)
      rows.push({ topic, partition, limit, lock, drop, worker, deliveryCount, comesBack: keepsBeingRedelivered, offset })
  }
  return { rows, leftOut: sumRecords(ranges) - rows.length }
}

/** A run or a drop, with the partition that it belongs to. Its rows differ only in their offset. */
interface RowRange extends OffsetRange, Pick<FlightRow, 'lock' | 'drop' | 'deliveryCount' | 'comesBack'> {
  readonly source: PartitionFlight
}

/** Lists the delivered, unfinished runs: those that keep coming back, then the oldest locks, then the runs that await redelivery. */
function listUnfinishedRanges(partitions: readonly PartitionFlight[]): RowRange[] {
  const ranges: RowRange[] = partitions.flatMap(source =>
    source.runs
      .filter(run => isUnfinished(run) && run.deliveryCount > 0)
      .map(run => ({ ...run, source, lock: run.lock, drop: undefined, comesBack: keepsBeingRedelivered(run) })),
  )
  const rankUrgency = (range: RowRange) => (range.comesBack ? range.deliveryCount : 0)
  // A run without a lock is awaiting redelivery. It ranks below even the newest lock.
  const rankLockAge = ({ lock }: RowRange) => lock?.ageMs ?? -1
  return ranges.sort((a, b) => rankUrgency(b) - rankUrgency(a) || rankLockAge(b) - rankLockAge(a))
}

/** Lists the drops, most recent first. */
const listDroppedRanges = (partitions: readonly PartitionFlight[]): RowRange[] =>
  partitions
    .flatMap(source => source.dropped.map(drop => ({ ...drop, source, lock: undefined, drop, comesBack: false })))
    .sort((a, b) => a.agoMs - b.agoMs)

/** Returns a function that names a member. For one that has left, it uses the client id that the partition's leader remembers. */
function createMemberNameLookup(partitions: readonly PartitionFlight[], members: readonly GroupMember[]) {
  const names = new Map(partitions.flatMap(it => it.workers.map(worker => [worker.memberId, worker.clientId] as const)))
  for (const { memberId } of members) names.set(memberId, memberName(members, memberId))
  return (memberId: string): string => names.get(memberId) || memberId
}

export interface ShareMemberActivity {
  readonly memberId: string
  readonly name: string
  /** The number of records that the member holds. Both numbers are null if one of the member's partitions has not been reported. */
  readonly held: number | null
  readonly acceptedPerSecond: number | null
}

/** Computes each member's activity, sorted by name. Rates cover the time since the response `earlier`, and are null without one. */
export function computeMemberActivity(
  members: readonly GroupMember[],
  now: InFlight,
  earlier: InFlight | undefined,
): readonly ShareMemberActivity[] {
  const counters = readShareCounters(now)
  const earlierCounters = earlier && readShareCounters(earlier)
  const activity = members.map(member => ({
    memberId: member.memberId,
    name: memberName(members, member.memberId),
    held: countHeldRecords(member, counters),
    acceptedPerSecond: earlierCounters === undefined ? null : computeAcceptRate(member, counters, earlierCounters),
  }))
  return activity.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
}
