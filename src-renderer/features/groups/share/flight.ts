// Prepares the in-flight records of a share group (KIP-932) for display: counts by status, a strip of cells per partition, and table rows.
// A "run" is a range of consecutive offsets in the same state. A "drop" is a range that the group has given up on, because it was rejected
// or reached the delivery count limit. A `PartitionFlight` has the runs and the recent drops of one share partition.
import { memberName } from '../../../../src-main/shared/wording/member-name.ts'
import type { PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { GroupMember } from '../../../../src-main/contract/views/groups.ts'
import {
  repeatedDeliveryMin,
  type FlightDrop,
  type FlightRun,
  type InFlight,
  type PartitionFlight,
  countRunRecords,
} from '../../../../src-main/contract/views/in-flight.ts'

/** `empty` marks offsets with nothing to deliver, such as transaction markers. */
export type RecordStatus = 'held' | 'waiting' | 'dropped' | 'done' | 'empty'

function toStatus({ state, deliveryCount }: FlightRun): RecordStatus {
  if (state === 'acquired') return 'held'
  if (state === 'available') return 'waiting'
  if (state === 'acknowledged') return 'done'
  return deliveryCount === 0 ? 'empty' : 'dropped'
}

const isOpen = ({ state }: FlightRun): boolean => state === 'acquired' || state === 'available'
/** Whether the records are still unfinished after several deliveries. */
export const comesBack = (run: FlightRun): boolean => isOpen(run) && run.deliveryCount >= repeatedDeliveryMin
const sumRecords = (ranges: readonly (FlightRun | FlightDrop)[]): number =>
  ranges.reduce((sum, it) => sum + countRunRecords(it), 0)

/** Returns a partition's runs, followed by one for the records that have never been delivered. */
const listAllRuns = ({ runs, endOffset, readableEndOffset }: PartitionFlight): readonly FlightRun[] =>
  readableEndOffset > endOffset
    ? [...runs, { firstOffset: endOffset, lastOffset: readableEndOffset - 1, state: 'available', deliveryCount: 0 }]
    : runs

export type StatusCounts = Readonly<Record<Exclude<RecordStatus, 'empty'>, number>>

/** Counts the records in each status. The runs begin at the start offset, so the recent drops below that offset are added. */
export function countByStatus(partitions: readonly PartitionFlight[]): StatusCounts {
  const counts = { held: 0, waiting: 0, dropped: 0, done: 0, empty: 0 }
  for (const partition of partitions) {
    for (const run of listAllRuns(partition)) counts[toStatus(run)] += countRunRecords(run)
    const dropsBelowStart = partition.dropped
      .map(drop => ({ ...drop, lastOffset: Math.min(drop.lastOffset, partition.startOffset - 1) }))
      .filter(drop => countRunRecords(drop) > 0)
    counts.dropped += sumRecords(dropsBelowStart)
  }
  return counts
}

export interface StripCell {
  readonly firstOffset: number
  readonly lastOffset: number
  /** The offset of the cell's most significant record. The following fields describe that record. */
  readonly offset: number
  readonly status: RecordStatus
  readonly deliveryCount: number
  readonly comesBack: boolean
}

const cellsMax = 50
const weights: Readonly<Record<RecordStatus, number>> = { empty: 0, done: 1, waiting: 2, held: 3, dropped: 4 }
const comesBackWeight = 5

/** Ranks a run by its status, and within a status by its delivery count. Repeatedly redelivered records rank highest. */
function rankRun(run: FlightRun): number {
  const statusWeight = comesBack(run) ? comesBackWeight : weights[toStatus(run)]
  return statusWeight * 100 + run.deliveryCount
}

/**
 * Builds a strip's cells, beginning at the start offset. With more in-flight records than cells, each cell covers several and shows the
 * most significant one.
 */
export function buildCells(partition: PartitionFlight): readonly StripCell[] {
  const { startOffset, endOffset } = partition
  const recordsPerCell = Math.max(1, Math.ceil((endOffset - startOffset) / cellsMax))
  const lastOffset = Math.max(endOffset, partition.readableEndOffset) - 1
  const runByCell: FlightRun[] = []
  for (const run of listAllRuns(partition)) {
    const firstCell = Math.floor((run.firstOffset - startOffset) / recordsPerCell)
    const lastCell = Math.min(cellsMax - 1, Math.floor((run.lastOffset - startOffset) / recordsPerCell))
    for (let cell = firstCell; cell <= lastCell; cell += 1) {
      const bestSoFar = runByCell[cell]
      if (bestSoFar === undefined || rankRun(run) > rankRun(bestSoFar)) runByCell[cell] = run
    }
  }
  return runByCell.map((run, cell) => ({
    firstOffset: startOffset + cell * recordsPerCell,
    lastOffset: Math.min(lastOffset, startOffset + (cell + 1) * recordsPerCell - 1),
    offset: Math.max(run.firstOffset, startOffset + cell * recordsPerCell),
    status: toStatus(run),
    deliveryCount: run.deliveryCount,
    comesBack: comesBack(run),
  }))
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

/**
 * Builds up to `rowsMax` rows: repeatedly redelivered records, then the oldest locks, then records awaiting redelivery, then dropped
 * ones. `leftOut` is the number of records that did not fit.
 */
export function buildFlightRows(partitions: readonly PartitionFlight[], members: readonly GroupMember[]) {
  const nameOf = createMemberNameLookup(partitions, members)
  const open = partitions
    .flatMap(source => source.runs.filter(run => isOpen(run) && run.deliveryCount > 0).map(run => ({ source, run })))
    .sort(({ run: a }, { run: b }) => rankUrgency(b) - rankUrgency(a) || (b.lock?.ageMs ?? -1) - (a.lock?.ageMs ?? -1))
  const dropped = partitions
    .flatMap(source => source.dropped.map(run => ({ source, run })))
    .sort((a, b) => a.run.agoMs - b.run.agoMs)
  const rows: FlightRow[] = []
  for (const { source, run } of [...open, ...dropped]) {
    // A run has a `state`, and a drop does not.
    const lock = 'state' in run ? run.lock : undefined
    const drop = 'state' in run ? undefined : run
    const memberId = (lock ?? drop)?.memberId
    const { topic, partition, deliveryCountLimit: limit } = source
    const worker = memberId === undefined ? null : nameOf(memberId)
    const commonFields = {
      topic,
      partition,
      limit,
      lock,
      drop,
      worker,
      deliveryCount: run.deliveryCount,
      comesBack: 'state' in run && comesBack(run),
    }
    for (let offset = run.firstOffset; offset <= run.lastOffset && rows.length < rowsMax; offset += 1)
      rows.push({ ...commonFields, offset })
  }
  return { rows, leftOut: sumRecords([...open, ...dropped].map(it => it.run)) - rows.length }
}

const rankUrgency = (run: FlightRun): number => (comesBack(run) ? run.deliveryCount : 0)

/** Returns a function that names a member. For one that has left, it uses the client id that the partition's leader remembers. */
function createMemberNameLookup(partitions: readonly PartitionFlight[], members: readonly GroupMember[]) {
  const names = new Map(partitions.flatMap(it => it.workers.map(worker => [worker.memberId, worker.clientId] as const)))
  for (const { memberId } of members) names.set(memberId, memberName(members, memberId))
  return (memberId: string): string => names.get(memberId) || memberId
}

export interface ShareMemberActivity {
  readonly memberId: string
  readonly name: string
  /** The number of records that the member holds. This and the rate are null if one of its partitions has not been reported. */
  readonly held: number | null
  readonly acceptedPerSecond: number | null
}

const partitionKey = (topic: string, partition: number): string => `${topic} ${partition}`

/** Returns how many records each member has accepted, keyed by partition and member id. */
function mapAcceptedCounts({ partitions }: InFlight): Map<string, number> {
  return new Map(
    partitions.flatMap(it =>
      it.workers.map(({ memberId, accepted }) => [`${partitionKey(it.topic, it.partition)} ${memberId}`, accepted]),
    ),
  )
}

/** Computes each member's activity. Rates cover the time since `earlier`. */
export function computeMemberActivity(
  members: readonly GroupMember[],
  now: InFlight,
  earlier: InFlight | undefined,
): readonly ShareMemberActivity[] {
  const partitionKeysOf = (flight: InFlight) => new Set(flight.partitions.map(it => partitionKey(it.topic, it.partition)))
  const reportedKeys = partitionKeysOf(now)
  const reportedKeysBefore = partitionKeysOf(earlier ?? now)
  const accepted = mapAcceptedCounts(now)
  const acceptedBefore = mapAcceptedCounts(earlier ?? now)
  const seconds = (now.asOfMs - (earlier ?? now).asOfMs) / 1_000
  const held = new Map<string, number>()
  for (const run of now.partitions.flatMap(it => it.runs))
    if (run.lock !== undefined) held.set(run.lock.memberId, (held.get(run.lock.memberId) ?? 0) + countRunRecords(run))
  const activity = members.map(({ memberId, assigned }) => {
    const assignedKeys = assigned.flatMap(it => it.partitions.map(partition => partitionKey(it.topic, partition)))
    const increases = assignedKeys.map(
      key => (accepted.get(`${key} ${memberId}`) ?? 0) - (acceptedBefore.get(`${key} ${memberId}`) ?? 0),
    )
    const isKnown = assignedKeys.every(key => reportedKeys.has(key))
    // A counter that has decreased gives no rate. That happens when a new leader starts counting from zero.
    const hasRate =
      isKnown && seconds > 0 && assignedKeys.every(key => reportedKeysBefore.has(key)) && increases.every(it => it >= 0)
    return {
      memberId,
      name: memberName(members, memberId),
      held: isKnown ? (held.get(memberId) ?? 0) : null,
      acceptedPerSecond: hasRate ? increases.reduce((sum, it) => sum + it, 0) / seconds : null,
    }
  })
  return activity.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
}
