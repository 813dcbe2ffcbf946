// Checks a share group for records that keep being redelivered, block their partition, or lose their locks. Each check returns
// drafts of findings. As in KIP-932, the records in flight lie between the start offset and the end offset of a share partition.
// Example: one member holds the record at the start offset, and all later ones are done. Once the limit of records in flight is
// reached, no more can be delivered, which gives "One record is blocking orders-0".
// In a draft, `of` tells findings with the same id apart, `cure` is the fix, and `harmless` says when the user can ignore the finding.
// A draft has either the `level` "risk", or `harm`: proof of real damage. With that proof it becomes a problem, and without it a risk.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { PartitionInFlight, RecordRun } from '../../../broker-core/kafka/model/records-in-flight.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { repeatedDeliveryMin, countRecordsInRange } from '../../contract/views/in-flight.ts'
import type { ShareGroupActivity } from './group-input.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import { indexByPartition } from './partition-index.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import { groupDraft } from './group-draft.ts'
import { closeIfEnded } from '../lifetime.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** A record counts as blocking after this time. A partition that is merely busy is at its limit too, but its start offset advances. */
const blockedMinMs = 5_000
/** If the unfinished records exceed this fraction of the in-flight limit, the members are merely busy, and no single record is to blame. */
const unfinishedFractionMax = 0.1
/** A single expired lock is just a retry. */
const expiredLocksMin = 2

/** Whether more records are available, but the limit of records in flight keeps them from being delivered. */
export const isAtLimit = ({ startOffset, endOffset, readableEndOffset, recordLocksMax }: PartitionInFlight): boolean =>
  endOffset - startOffset >= recordLocksMax && readableEndOffset > endOffset

export const isRedelivered = (it: PartitionInFlight): boolean => (it.mostDelivered?.deliveryCount ?? 0) >= repeatedDeliveryMin

/** Finds what keeps a share group from finishing its records, causes first. */
export function checkShareGroup(context: GroupDiagnosisContext): Draft[] {
  const { shareGroup } = context
  if (shareGroup === undefined) return []
  return [
    ...checkInFlightLimit(context, shareGroup),
    ...checkLocks(context, shareGroup).map(it => closeIfEnded(it, context.nowMs)),
    ...checkRedeliveries(context, shareGroup),
  ]
}

export const recordAt = ({ topic, partition }: PartitionInFlight, offset: number): PartitionPosition => ({
  topic,
  partition,
  offset,
})
const sum = (numbers: readonly number[]): number => numbers.reduce((all, it) => all + it, 0)

const isUnfinished = ({ state }: RecordRun): boolean => state !== 'acknowledged' && state !== 'archived'

/** `runs` are the records in flight, as ranges of offsets with the same state. */
function isMerelyBusy({ runs, recordLocksMax }: PartitionInFlight): boolean {
  const unfinishedRecords = sum(runs.filter(isUnfinished).map(countRecordsInRange))
  return unfinishedRecords > recordLocksMax * unfinishedFractionMax
}

/** Reports partitions that are at their limit because one member has been holding the record at the start offset. */
function checkInFlightLimit(context: GroupDiagnosisContext, { partitions }: ShareGroupActivity): Draft[] {
  const atLimit = partitions.filter(isAtLimit)
  if (atLimit.length === 0) return []
  const findPartition = indexByPartition(context.partitions)
  const membersById = groupedBy(context.members, it => it.member.memberId)
  return atLimit.flatMap(inFlight => {
    const { startOffset, endOffset, readableEndOffset, recordLocksMax, runs } = inFlight
    // The lock on the record at the start offset.
    const lock = runs[0]?.lock
    if (lock === undefined) return []
    const [partition] = findPartition(inFlight)
    // A member can renew its lock, which resets the lock's age. So also consider how long the start offset has been stalled.
    // For a share group, a partition's `committed` offset is its start offset.
    const stalledAtStartMs = partition?.committed === startOffset ? partition.stalledMs : 0
    const heldMs = Math.max(lock.ageMs, stalledAtStartMs)
    if (heldMs < blockedMinMs || isMerelyBusy(inFlight)) return []
    const members = membersById.get(lock.memberId) ?? []
    const record = recordAt(inFlight, startOffset)
    const name = partitionName(inFlight.topic, inFlight.partition)
    return groupDraft(context, {
      id: 'in-flight-limit',
      of: name,
      harmless: 'This is harmless if the record just takes long to process.',
      sentence: `One record is blocking ${name} for ${context.name}.`,
      evidence: `${formatSeekPosition(record)} has been open for ${formatSeconds(heldMs)}, and ${members[0]?.name ?? 'a member'} holds it. The limit of ${formatCount(recordLocksMax)} records in flight is reached, so ${plural(readableEndOffset - endOffset, 'record')} cannot be delivered.`,
      cure: 'Accept or reject the record sooner, or raise share.partition.max.record.locks of the group.',
      sinceMs: context.nowMs - heldMs,
      members,
      records: [record],
    })
  })
}

/**
 * Reports members whose locks expire. A rejected acknowledgement counts only together with an expired lock, because
 * acknowledgements are also rejected after a leader change, which is not the member's fault.
 */
function checkLocks(context: GroupDiagnosisContext, { lostLocks, partitions }: ShareGroupActivity): Draft[] {
  // Each entry of `lostLocks` counts a member's expired locks and its rejected acknowledgements.
  const byMember = groupedBy(lostLocks, it => it.memberId)
  const lockDuration = formatSeconds(partitions[0]?.lockDurationMs ?? 0)
  return context.members.flatMap(consumer => {
    const memberLosses = byMember.get(consumer.member.memberId) ?? []
    const expiredCount = sum(memberLosses.map(it => it.expired))
    const acknowledgesTooLate = memberLosses.some(
      ({ expired, refused: rejectedAcknowledgements }) => expired > 0 && rejectedAcknowledgements > 0,
    )
    if (!acknowledgesTooLate && expiredCount < expiredLocksMin) return []
    return groupDraft(context, {
      ...(acknowledgesTooLate
        ? { id: 'acknowledged-too-late', harm: Harm.fromState('records-rejected', memberLosses) }
        : { id: 'locks-run-out' }),
      of: consumer.member.memberId,
      harmless: 'This is harmless if the member was restarted.',
      sentence: acknowledgesTooLate ? `${consumer.name} acknowledges too late.` : `The locks of ${consumer.name} keep expiring.`,
      evidence: joinSentences(
        `It held ${plural(expiredCount, 'record')} for longer than the lock duration of ${lockDuration}.`,
        acknowledgesTooLate
          ? 'Its later acknowledgements were rejected, so its work did not count.'
          : 'Each time counts as a failed delivery.',
      ),
      cure: 'Fetch fewer records at once, renew the locks, or raise share.record.lock.duration.ms of the group.',
      members: [consumer],
      sinceMs: Math.min(...memberLosses.map(it => it.sinceMs)),
      lastMs: Math.max(...memberLosses.map(it => it.lastMs)),
      occurrences: expiredCount,
      recovery: { kind: 'intermittent', lastSuccessMs: memberLosses.some(it => it.hasSucceededSince) ? context.nowMs : 0 },
    })
  })
}

/** Returns one draft for all partitions with repeatedly delivered records. Its evidence names the most often delivered record. */
function checkRedeliveries(context: GroupDiagnosisContext, { partitions }: ShareGroupActivity): Draft[] {
  const redelivered = partitions
    .filter(isRedelivered)
    .flatMap(inFlight => {
      // The range of offsets in this partition that has been delivered most often.
      const range = inFlight.mostDelivered
      // A record that is being archived will not be delivered again.
      return range === undefined || range.state === 'archiving' ? [] : { inFlight, range }
    })
    .sort((one, other) => other.range.deliveryCount - one.range.deliveryCount)
  const [mostRedelivered] = redelivered
  if (mostRedelivered === undefined) return []
  const { inFlight, range } = mostRedelivered
  const isSingleRecord = redelivered.length === 1 && countRecordsInRange(range) === 1
  // While the record is acquired, its current delivery is counted but has not failed yet.
  const failedDeliveries = range.state === 'acquired' ? range.deliveryCount - 1 : range.deliveryCount
  const failuresLeft = inFlight.deliveryCountLimit - failedDeliveries
  const outlookText = failuresLeft <= 1 ? 'The next failure drops' : `${failuresLeft} more failures drop`
  return [
    groupDraft(context, {
      id: 'record-comes-back',
      harmless: 'This is harmless if the failure is temporary.',
      sentence: `${isSingleRecord ? 'One record keeps' : 'Records keep'} being redelivered to ${context.name}.`,
      evidence: `${formatSeekPosition(recordAt(inFlight, range.firstOffset))} was delivered ${range.deliveryCount} times, and never accepted. ${outlookText} it.`,
      cure: `Check the record. If no member can ever process it, reject it at its first delivery.`,
      members: context.members.filter(({ member }) => member.memberId === range.lock?.memberId),
      records: redelivered.map(it => recordAt(it.inFlight, it.range.firstOffset)),
    }),
  ]
}
