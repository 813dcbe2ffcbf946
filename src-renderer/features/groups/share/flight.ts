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

function statusOf({ state, deliveryCount }: FlightRun): RecordStatus {
  if (state === 'acquired') return 'held'
  if (state === 'available') return 'waiting'
  if (state === 'acknowledged') return 'done'
  return deliveryCount === 0 ? 'empty' : 'dropped'
}

const isOpen = ({ state }: FlightRun): boolean => state === 'acquired' || state === 'available'
export const comesBack = (run: FlightRun): boolean => isOpen(run) && run.deliveryCount >= repeatedDeliveryMin
const total = (ranges: readonly (FlightRun | FlightDrop)[]): number => ranges.reduce((sum, it) => sum + countRunRecords(it), 0)

/** Returns a partition's runs, followed by one for the records that have never been delivered. */
const allRuns = ({ runs, endOffset, readableEndOffset }: PartitionFlight): readonly FlightRun[] =>
  readableEndOffset > endOffset
    ? [...runs, { firstOffset: endOffset, lastOffset: readableEndOffset - 1, state: 'available', deliveryCount: 0 }]
    : runs

export type StatusCounts = Readonly<Record<Exclude<RecordStatus, 'empty'>, number>>

/** The start offset immediately moves past a dropped record, so the drops that the leader remembers are counted too. */
export function countByStatus(partitions: readonly PartitionFlight[]): StatusCounts {
  const counts = { held: 0, waiting: 0, dropped: 0, done: 0, empty: 0 }
  for (const it of partitions) {
    for (const run of allRuns(it)) counts[statusOf(run)] += countRunRecords(run)
    counts.dropped += total(
      it.dropped
        .map(drop => ({ ...drop, lastOffset: Math.min(drop.lastOffset, it.startOffset - 1) }))
        .filter(drop => countRunRecords(drop) > 0),
    )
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
const weightOf = (run: FlightRun): number => (comesBack(run) ? 5 : weights[statusOf(run)]) * 100 + run.deliveryCount

/**
 * Builds a strip's cells, beginning at the start offset. With more in-flight records than cells, each cell covers several and shows the
 * most significant one.
 */
export function buildCells(partition: PartitionFlight): readonly StripCell[] {
  const { startOffset, endOffset } = partition
  const size = Math.max(1, Math.ceil((endOffset - startOffset) / cellsMax))
  const lastOffset = Math.max(endOffset, partition.readableEndOffset) - 1
  const shown: FlightRun[] = []
  for (const run of allRuns(partition)) {
    const last = Math.min(cellsMax - 1, Math.floor((run.lastOffset - startOffset) / size))
    for (let at = Math.floor((run.firstOffset - startOffset) / size); at <= last; at += 1)
      if (shown[at] === undefined || weightOf(run) > weightOf(shown[at] ?? run)) shown[at] = run
  }
  return shown.map((run, at) => ({
    firstOffset: startOffset + at * size,
    lastOffset: Math.min(lastOffset, startOffset + (at + 1) * size - 1),
    offset: Math.max(run.firstOffset, startOffset + at * size),
    status: statusOf(run),
    deliveryCount: run.deliveryCount,
    comesBack: comesBack(run),
  }))
}

export interface FlightRow extends PartitionPosition {
  readonly worker: string | null
  readonly lock: FlightRun['lock']
  readonly drop: FlightDrop | undefined
  readonly deliveryCount: number
  readonly limit: number
  readonly comesBack: boolean
}

export const rowsMax = 5_000

/**
 * Builds up to `rowsMax` rows: repeatedly redelivered records, then the oldest locks, then records awaiting redelivery, then dropped
 * ones.
 */
export function buildFlightRows(partitions: readonly PartitionFlight[], members: readonly GroupMember[]) {
  const nameOf = createMemberNameLookup(partitions, members)
  const open = partitions
    .flatMap(it => it.runs.filter(run => isOpen(run) && run.deliveryCount > 0).map(run => ({ it, run })))
    .sort(({ run: a }, { run: b }) => urgency(b) - urgency(a) || (b.lock?.ageMs ?? -1) - (a.lock?.ageMs ?? -1))
  const dropped = partitions.flatMap(it => it.dropped.map(run => ({ it, run }))).sort((a, b) => a.run.agoMs - b.run.agoMs)
  const rows: FlightRow[] = []
  for (const { it, run } of [...open, ...dropped]) {
    const [lock, drop] = 'state' in run ? [run.lock, undefined] : [undefined, run]
    const memberId = (lock ?? drop)?.memberId
    const { topic, partition, deliveryCountLimit: limit } = it
    const worker = memberId === undefined ? null : nameOf(memberId)
    const shared = {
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
      rows.push({ ...shared, offset })
  }
  return { rows, leftOut: total([...open, ...dropped].map(it => it.run)) - rows.length }
}

const urgency = (run: FlightRun): number => (comesBack(run) ? run.deliveryCount : 0)

/** Falls back to the leader's list, which still has the client ids of members that have left. */
function createMemberNameLookup(partitions: readonly PartitionFlight[], members: readonly GroupMember[]) {
  const names = new Map(partitions.flatMap(it => it.workers.map(worker => [worker.memberId, worker.clientId] as const)))
  for (const { memberId } of members) names.set(memberId, memberName(members, memberId))
  return (memberId: string): string => names.get(memberId) || memberId
}

export interface ShareMemberActivity {
  readonly memberId: string
  readonly name: string
  /** This and the rate are null if a leader has not reported one of the member's partitions. */
  readonly held: number | null
  readonly acceptedPerSecond: number | null
}

const partitionKey = (topic: string, partition: number): string => `${topic} ${partition}`

function acceptedBy({ partitions }: InFlight): Map<string, number> {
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
  const known = partitionKeysOf(now)
  const knownBefore = partitionKeysOf(earlier ?? now)
  const accepted = acceptedBy(now)
  const before = acceptedBy(earlier ?? now)
  const seconds = (now.asOfMs - (earlier ?? now).asOfMs) / 1_000
  const held = new Map<string, number>()
  for (const run of now.partitions.flatMap(it => it.runs))
    if (run.lock !== undefined) held.set(run.lock.memberId, (held.get(run.lock.memberId) ?? 0) + countRunRecords(run))
  const activity = members.map(({ memberId, assigned }) => {
    const indexes = assigned.flatMap(it => it.partitions.map(partition => partitionKey(it.topic, partition)))
    const increases = indexes.map(key => (accepted.get(`${key} ${memberId}`) ?? 0) - (before.get(`${key} ${memberId}`) ?? 0))
    const isKnown = indexes.every(key => known.has(key))
    // A new leader's counters start from zero.
    const hasRate = isKnown && seconds > 0 && indexes.every(key => knownBefore.has(key)) && increases.every(it => it >= 0)
    return {
      memberId,
      name: memberName(members, memberId),
      held: isKnown ? (held.get(memberId) ?? 0) : null,
      acceptedPerSecond: hasRate ? increases.reduce((sum, it) => sum + it, 0) / seconds : null,
    }
  })
  return activity.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
}
