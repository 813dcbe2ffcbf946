// Measures the work of a share group's members: how many records each one holds, and how many it accepts per second.
// The numbers come from the leaders of the member's partitions. A leader reports the records that are locked at present, and a running
// count of the records that each member has accepted. If a leader has not reported, the member's numbers are unknown (null).
import type { GroupMember } from '../../../../src-main/contract/views/groups.ts'
import { type InFlight, countRecordsInRange } from '../../../../src-main/contract/views/in-flight.ts'

/** One response of the leaders, indexed for lookups. */
interface ShareCounters {
  readonly asOfMs: number
  /** The number of locked records, by member id. */
  readonly heldByMember: ReadonlyMap<string, number>
  /** The number of accepted records, by partition key and then by member id. Every reported partition has an entry. */
  readonly acceptedByPartition: ReadonlyMap<string, ReadonlyMap<string, number>>
}

const toPartitionKey = (topic: string, partition: number): string => `${topic} ${partition}`

export function readShareCounters({ asOfMs, partitions }: InFlight): ShareCounters {
  const heldByMember = new Map<string, number>()
  // A run is a range of consecutive offsets in the same state.
  for (const run of partitions.flatMap(it => it.runs)) {
    if (run.lock === undefined) continue
    const { memberId } = run.lock
    heldByMember.set(memberId, (heldByMember.get(memberId) ?? 0) + countRecordsInRange(run))
  }
  const acceptedByPartition = new Map<string, ReadonlyMap<string, number>>()
  for (const { topic, partition, workers: members } of partitions)
    acceptedByPartition.set(toPartitionKey(topic, partition), new Map(members.map(it => [it.memberId, it.accepted])))
  return { asOfMs, heldByMember, acceptedByPartition }
}

const listAssignedKeys = ({ assigned }: GroupMember): string[] =>
  assigned.flatMap(({ topic, partitions }) => partitions.map(partition => toPartitionKey(topic, partition)))

/** Whether all of a member's partitions have been reported. That is also true for a member without partitions. */
const isFullyReported = (member: GroupMember, { acceptedByPartition }: ShareCounters): boolean =>
  listAssignedKeys(member).every(key => acceptedByPartition.has(key))

export const countHeldRecords = (member: GroupMember, counters: ShareCounters): number | null =>
  isFullyReported(member, counters) ? (counters.heldByMember.get(member.memberId) ?? 0) : null

/** Returns the records per second that a member has accepted between two responses. */
export function computeAcceptRate(member: GroupMember, now: ShareCounters, earlier: ShareCounters): number | null {
  const seconds = (now.asOfMs - earlier.asOfMs) / 1_000
  if (seconds <= 0 || !isFullyReported(member, now) || !isFullyReported(member, earlier)) return null
  const countAccepted = (counters: ShareCounters, key: string) => counters.acceptedByPartition.get(key)?.get(member.memberId) ?? 0
  const increases = listAssignedKeys(member).map(key => countAccepted(now, key) - countAccepted(earlier, key))
  // A count decreases when a new leader starts counting from zero, and the rate is then unknown.
  if (increases.some(increase => increase < 0)) return null
  return increases.reduce((sum, increase) => sum + increase, 0) / seconds
}
