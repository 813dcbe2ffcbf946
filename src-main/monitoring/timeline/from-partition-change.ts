// Turns a PartitionChangeRecord of the KRaft metadata log into timeline events, such as "orders-3: leader 1 → 2".
// Each event also has a combined text, such as "40 partitions moved off broker 1", which the timeline shows for a burst of similar events.
import { plural } from '../../shared/text/numbers.ts'
import { leaderUnchanged, type PartitionChangeRecord } from '../../../broker-core/broker/controller/metadata-records.ts'
import { newEvent, type ReportedEvent, type NewEvent } from './reported-event.ts'

/** A partition as the metadata log describes it. */
export interface LoggedPartition {
  /** -1 if the partition has no leader. */
  readonly leader: number
  /** The current leader or, if there is none, the last one. */
  readonly lastLeader: number
  readonly isr: readonly number[]
  readonly replicas: readonly number[]
  /** The replicas that a running reassignment is adding. */
  readonly adding: readonly number[]
}

export interface ChangedPartition {
  readonly atMs: number
  readonly topic: string
  readonly partition: number
  readonly before: LoggedPartition
  readonly after: LoggedPartition
  /** True after an unclean election, whose new leader may lack records (LEAD-03). */
  readonly isUnclean: boolean
  /** Why a broker cannot lead or follow; undefined if it can. */
  readonly absenceOf: (brokerId: number) => 'shutting down' | 'gone' | undefined
}

export function stateAfter(before: LoggedPartition, change: PartitionChangeRecord): LoggedPartition {
  const leader = change.leader === leaderUnchanged ? before.leader : change.leader
  return {
    leader,
    lastLeader: leader < 0 ? before.lastLeader : leader,
    isr: change.isr ?? before.isr,
    replicas: change.replicas ?? before.replicas,
    adding: change.addingReplicas ?? before.adding,
  }
}

/** Reports elections, ISR changes and reassignments, each with its reason. */
export function partitionReports(change: ChangedPartition): ReportedEvent[] {
  const { before, after } = change
  const elections = before.leader === after.leader ? [] : [reportElection(change)]
  // An unclean election always makes the new leader the only replica in sync, so that ISR change is not reported separately.
  if (change.isUnclean) return elections
  // Replicas that a reassignment adds or removes are reported with that reassignment, not as ISR changes.
  const leftIsr = before.isr.filter(id => !after.isr.includes(id) && after.replicas.includes(id))
  const joinedIsr = after.isr.filter(
    id => !before.isr.includes(id) && before.replicas.includes(id) && !before.adding.includes(id),
  )
  return [
    ...elections,
    ...leftIsr.map(id => reportOutOfSync(change, id)),
    ...joinedIsr.map(id => reportInSync(change, id)),
    ...reportReassignment(change),
  ]
}

const formatIds = (ids: readonly number[]): string => ids.join(', ')

function createReport(
  { atMs, topic, partition }: ChangedPartition,
  kind: NewEvent['kind'],
  text: string,
  eventFields: Partial<NewEvent>,
  combinedText: (count: number) => string,
): ReportedEvent {
  const event = newEvent(kind, `${topic}-${partition}: ${text}`, { atMs, topic, partition, ...eventFields })
  // Events are combined if they have the same kind, wording and reason. The count 0 only serves to get the wording.
  const similar = { key: `${kind} ${combinedText(0)} ${event.reason}`, text: combinedText }
  // Elections and ISR changes are expected when the whole cluster restarts, and are hidden then.
  return kind === 'replicas' ? { event, similar } : { event, similar, isRoutineInRestart: true }
}

const formatPartitions = (count: number): string => plural(count, 'partition')

function reportElection(change: ChangedPartition): ReportedEvent {
  const { before, after, isUnclean } = change
  const oldLeader = before.leader
  const newLeader = after.leader
  if (newLeader < 0) {
    const eventFields = {
      level: 'error',
      brokerId: oldLeader,
      reason: `${describeAbsence(change, oldLeader)}, and no other replica is in sync`,
    } as const
    return createReport(change, 'election', 'no leader', eventFields, count => `${formatPartitions(count)} without a leader`)
  }
  if (isUnclean) return reportUncleanElection(change)
  if (oldLeader < 0) {
    const eventFields = { brokerId: newLeader, reason: `broker ${newLeader} is back` }
    return createReport(
      change,
      'election',
      `leader none → ${newLeader}`,
      eventFields,
      count => `${formatPartitions(count)} with a leader again`,
    )
  }
  const text = `leader ${oldLeader} → ${newLeader}`
  const reason = explainElection(change)
  if (change.absenceOf(oldLeader) !== undefined)
    return createReport(
      change,
      'election',
      text,
      { brokerId: oldLeader, reason },
      count => `${formatPartitions(count)} moved off broker ${oldLeader}`,
    )
  return createReport(
    change,
    'election',
    text,
    { brokerId: newLeader, reason },
    count => `Broker ${newLeader} leads ${plural(count, 'more partition')}`,
  )
}

/** Records may be lost (LEAD-03), unless the last leader returns and had all of them on its disk (LEAD-07). */
function reportUncleanElection(change: ChangedPartition): ReportedEvent {
  const { before, after } = change
  const newLeader = after.leader
  const isLastLeader = before.lastLeader === newLeader
  const eventFields = {
    level: isLastLeader ? 'warning' : 'error',
    brokerId: newLeader,
    reason: 'no in-sync replica was running',
  } as const
  const text = isLastLeader
    ? `its last leader ${newLeader} leads again, and may lack records that were not on its disk yet`
    : `leader ${before.leader < 0 ? 'none' : before.leader} → ${newLeader}, which was not in sync: records may be lost`
  const consequence = isLastLeader
    ? 'with their last leader again, which may lack the newest records'
    : 'with a leader that may lack records'
  // An unclean election is never routine, so it is shown during a restart too.
  const { isRoutineInRestart: _, ...report } = createReport(
    change,
    'election',
    text,
    eventFields,
    count => `${formatPartitions(count)} ${consequence}`,
  )
  return report
}

function describeAbsence(change: ChangedPartition, brokerId: number): string {
  const absence = change.absenceOf(brokerId)
  if (absence === undefined) return `broker ${brokerId} can no longer lead`
  return absence === 'gone' ? `broker ${brokerId} was down` : `broker ${brokerId} was shutting down`
}

function explainElection(change: ChangedPartition): string | null {
  const { before, after } = change
  if (change.absenceOf(before.leader) !== undefined) return describeAbsence(change, before.leader)
  if (!after.replicas.includes(before.leader)) return `the partition moved away from broker ${before.leader}`
  return after.leader === after.replicas[0] ? `broker ${after.leader} is the preferred leader` : null
}

const formatInSyncCount = ({ after }: ChangedPartition): string => `${after.isr.length} of ${after.replicas.length} in sync`

function reportOutOfSync(change: ChangedPartition, brokerId: number): ReportedEvent {
  const absence = change.absenceOf(brokerId)
  const reason = absence === undefined ? 'it fell behind the leader' : absence === 'gone' ? 'it was down' : 'it was shutting down'
  const text = `broker ${brokerId} fell out of sync (${formatInSyncCount(change)})`
  const eventFields = { level: absence === undefined ? 'warning' : 'info', brokerId, reason } as const
  return createReport(
    change,
    'in-sync',
    text,
    eventFields,
    count => `Broker ${brokerId} fell out of sync for ${formatPartitions(count)}`,
  )
}

function reportInSync(change: ChangedPartition, brokerId: number): ReportedEvent {
  const text = `broker ${brokerId} is in sync again (${formatInSyncCount(change)})`
  const eventFields = { brokerId, reason: 'it caught up with the leader' }
  return createReport(
    change,
    'in-sync',
    text,
    eventFields,
    count => `Broker ${brokerId} is in sync again for ${formatPartitions(count)}`,
  )
}

/** Reports the start, the end or the cancellation of a reassignment. Returns nothing for other changes. */
function reportReassignment(change: ChangedPartition): ReportedEvent[] {
  const { before, after } = change
  const wasReassigning = before.adding.length > 0
  const isReassigning = after.adding.length > 0
  if (isReassigning && wasReassigning) return []
  if (isReassigning) {
    const text = `copying to broker ${formatIds(after.adding)}`
    const combinedText = (count: number) => `Copying ${formatPartitions(count)} to other brokers`
    return [createReport(change, 'replicas', text, { reason: 'a reassignment started' }, combinedText)]
  }
  const hasSameReplicas =
    before.replicas.length === after.replicas.length && before.replicas.every((id, index) => id === after.replicas[index])
  if (hasSameReplicas) return []
  const originalReplicas = before.replicas.filter(id => !before.adding.includes(id))
  const isCancelled = wasReassigning && after.replicas.every(id => originalReplicas.includes(id))
  const reason = isCancelled ? 'the reassignment was cancelled' : 'a reassignment ended'
  const text = isCancelled
    ? `replicas stay on broker ${formatIds(after.replicas)}`
    : `replicas ${formatIds(originalReplicas)} → ${formatIds(after.replicas)}`
  return [createReport(change, 'replicas', text, { reason }, count => `${formatPartitions(count)} reassigned`)]
}
