import { plural } from '../../shared/text/numbers.ts'
import { leaderUnchanged, type PartitionChangeRecord } from '../../../broker-core/broker/controller/metadata-records.ts'
import { newEvent, type ReportedEvent, type NewEvent } from './reported-event.ts'

/** A partition as the metadata log describes it. */
export interface LoggedPartition {
  /** -1: none. */
  readonly leader: number
  /** The current leader or, if there is none, the last one. */
  readonly lastLeader: number
  readonly isr: readonly number[]
  readonly replicas: readonly number[]
  readonly adding: readonly number[]
}

export interface ChangedPartition {
  readonly atMs: number
  readonly topic: string
  readonly partition: number
  readonly before: LoggedPartition
  readonly after: LoggedPartition
  /** The new leader may lack records (LEAD-03). */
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
  const elections = before.leader === after.leader ? [] : [election(change)]
  // An unclean election makes the new leader the only replica in sync.
  if (change.isUnclean) return elections
  // Replicas that are added or removed are part of a move.
  const left = before.isr.filter(id => !after.isr.includes(id) && after.replicas.includes(id))
  const joined = after.isr.filter(id => !before.isr.includes(id) && before.replicas.includes(id) && !before.adding.includes(id))
  return [...elections, ...left.map(id => outOfSync(change, id)), ...joined.map(id => inSync(change, id)), ...moves(change)]
}

const list = (ids: readonly number[]): string => ids.join(', ')

function report(
  { atMs, topic, partition }: ChangedPartition,
  kind: NewEvent['kind'],
  text: string,
  about: Partial<NewEvent>,
  many: (count: number) => string,
): ReportedEvent {
  const event = newEvent(kind, `${topic}-${partition}: ${text}`, { atMs, topic, partition, ...about })
  const similar = { key: `${kind} ${many(0)} ${event.reason}`, text: many }
  return kind === 'replicas' ? { event, similar } : { event, similar, isRoutineInRestart: true }
}

const partitions = (count: number): string => plural(count, 'partition')

function election(change: ChangedPartition): ReportedEvent {
  const { before, after, isUnclean } = change
  const from = before.leader
  const to = after.leader
  if (to < 0) {
    const about = {
      level: 'error',
      brokerId: from,
      reason: `${absenceText(change, from)}, and no other replica is in sync`,
    } as const
    return report(change, 'election', 'no leader', about, count => `${partitions(count)} without a leader`)
  }
  if (isUnclean) return uncleanElection(change)
  if (from < 0) {
    const about = { brokerId: to, reason: `broker ${to} is back` }
    return report(change, 'election', `leader none → ${to}`, about, count => `${partitions(count)} with a leader again`)
  }
  const text = `leader ${from} → ${to}`
  const reason = reasonForElection(change)
  if (change.absenceOf(from) !== undefined)
    return report(change, 'election', text, { brokerId: from, reason }, n => `${partitions(n)} moved off broker ${from}`)
  return report(
    change,
    'election',
    text,
    { brokerId: to, reason },
    count => `Broker ${to} leads ${plural(count, 'more partition')}`,
  )
}

/** Records may be lost (LEAD-03), unless the last leader returns and had all of them on its disk (LEAD-07). */
function uncleanElection(change: ChangedPartition): ReportedEvent {
  const { before, after } = change
  const to = after.leader
  const isLast = before.lastLeader === to
  const about = { level: isLast ? 'warning' : 'error', brokerId: to, reason: 'no in-sync replica was running' } as const
  const text = isLast
    ? `its last leader ${to} leads again, and may lack records that were not on its disk yet`
    : `leader ${before.leader < 0 ? 'none' : before.leader} → ${to}, which was not in sync: records may be lost`
  const many = isLast ? 'with their last leader again, which may lack the newest records' : 'with a leader that may lack records'
  const { isRoutineInRestart: _, ...happened } = report(change, 'election', text, about, count => `${partitions(count)} ${many}`)
  return happened
}

function absenceText(change: ChangedPartition, brokerId: number): string {
  const absence = change.absenceOf(brokerId)
  if (absence === undefined) return `broker ${brokerId} can no longer lead`
  return absence === 'gone' ? `broker ${brokerId} was down` : `broker ${brokerId} was shutting down`
}

function reasonForElection(change: ChangedPartition): string | null {
  const { before, after } = change
  if (change.absenceOf(before.leader) !== undefined) return absenceText(change, before.leader)
  if (!after.replicas.includes(before.leader)) return `the partition moved away from broker ${before.leader}`
  return after.leader === after.replicas[0] ? `broker ${after.leader} is the preferred leader` : null
}

const inSyncCount = ({ after }: ChangedPartition): string => `${after.isr.length} of ${after.replicas.length} in sync`

function outOfSync(change: ChangedPartition, brokerId: number): ReportedEvent {
  const absence = change.absenceOf(brokerId)
  const reason = absence === undefined ? 'it fell behind the leader' : absence === 'gone' ? 'it was down' : 'it was shutting down'
  const text = `broker ${brokerId} fell out of sync (${inSyncCount(change)})`
  const about = { level: absence === undefined ? 'warning' : 'info', brokerId, reason } as const
  return report(change, 'in-sync', text, about, count => `Broker ${brokerId} fell out of sync for ${partitions(count)}`)
}

function inSync(change: ChangedPartition, brokerId: number): ReportedEvent {
  const text = `broker ${brokerId} is in sync again (${inSyncCount(change)})`
  const about = { brokerId, reason: 'it caught up with the leader' }
  return report(change, 'in-sync', text, about, count => `Broker ${brokerId} is in sync again for ${partitions(count)}`)
}

function moves(change: ChangedPartition): ReportedEvent[] {
  const { before, after } = change
  if (after.adding.length > 0) {
    if (before.adding.length > 0) return []
    const text = `copying to broker ${list(after.adding)}`
    return [
      report(change, 'replicas', text, { reason: 'a reassignment started' }, n => `Copying ${partitions(n)} to other brokers`),
    ]
  }
  const was = before.replicas.filter(id => !before.adding.includes(id))
  if (before.replicas.length === after.replicas.length && before.replicas.every((id, at) => id === after.replicas[at])) return []
  const isBack = before.adding.length > 0 && after.replicas.every(id => was.includes(id))
  const reason = isBack ? 'the reassignment was cancelled' : 'a reassignment ended'
  const text = isBack ? `replicas stay on broker ${list(after.replicas)}` : `replicas ${list(was)} → ${list(after.replicas)}`
  return [report(change, 'replicas', text, { reason }, n => `${partitions(n)} reassigned`)]
}
