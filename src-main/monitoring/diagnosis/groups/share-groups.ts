// Checks a share group for records that keep being redelivered, block their partition, lose their locks or are dropped. Each
// check returns drafts of findings.
// The records "in flight" in a partition lie between its start offset (everything before is done) and its end offset (the next
// record to deliver). A "run" is a range of them with the same state. A "drop" is a range that the group has given up on.
// Example: one member holds the record at the start offset, and all later ones are done. Once `recordLocksMax` records are in
// flight, no more can be delivered, which gives "One record is blocking orders-0".
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import type { DroppedRecords, PartitionInFlight, RecordRun } from '../../../../broker-core/kafka/model/records-in-flight.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../../contract/views/findings.ts'
import { repeatedDeliveryMin, countRunRecords } from '../../../contract/views/in-flight.ts'
import type { ShareGroupActivity } from './group-input.ts'
import type { GroupContext } from './group-context.ts'
import { indexByPartition } from './partition-index.ts'
import { type Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import { groupDraft, formatPosition } from './group-draft.ts'

/** A busy partition is always at its in-flight limit, but its start offset advances. */
const blockedMinMs = 5_000
/** If a larger fraction of the records is open (unfinished), the members are merely busy. */
const openFractionMax = 0.1
/** A single expired lock is just a retry. */
const expiredLocksMin = 2
/** The number of drops that a leader keeps per partition. */
const dropsKept = 20

/** Whether more records are available, but the limit of records in flight keeps them from being delivered. */
export const isAtLimit = ({ startOffset, endOffset, readableEndOffset, recordLocksMax }: PartitionInFlight): boolean =>
  endOffset - startOffset >= recordLocksMax && readableEndOffset > endOffset

export const isRedelivered = (it: PartitionInFlight): boolean => (it.mostDelivered?.deliveryCount ?? 0) >= repeatedDeliveryMin

/** Finds what keeps a share group from finishing its records, causes first. */
export function checkShareGroup(context: GroupContext): Draft[] {
  const { shareGroup } = context
  if (shareGroup === undefined) return []
  return [
    ...checkInFlightLimit(context, shareGroup),
    ...checkLocks(context, shareGroup),
    ...checkRedeliveries(context, shareGroup),
  ]
}

const recordAt = ({ topic, partition }: PartitionInFlight, offset: number): PartitionPosition => ({ topic, partition, offset })
const sum = (numbers: readonly number[]): number => numbers.reduce((all, it) => all + it, 0)

function checkRedeliveries(context: GroupContext, { partitions }: ShareGroupActivity): Draft[] {
  const redelivered = partitions
    .filter(isRedelivered)
    .flatMap(inFlight => {
      const run = inFlight.mostDelivered
      return run === undefined || run.state === 'archiving' ? [] : { inFlight, run }
    })
    .sort((one, other) => other.run.deliveryCount - one.run.deliveryCount)
  const [mostRedelivered] = redelivered
  if (mostRedelivered === undefined) return []
  const { inFlight, run } = mostRedelivered
  const isSingleRecord = redelivered.length === 1 && countRunRecords(run) === 1
  // While the record is acquired, its current delivery is counted but has not failed yet.
  const failuresLeft = inFlight.deliveryCountLimit - run.deliveryCount + (run.state === 'acquired' ? 1 : 0)
  const outlookText = failuresLeft <= 1 ? 'The next failure drops' : `${failuresLeft} more failures drop`
  return [
    groupDraft(context, {
      id: 'record-comes-back',
      level: 'risk',
      harmless: 'This is harmless if the failure is temporary.',
      sentence: `${isSingleRecord ? 'One record keeps' : 'Records keep'} being redelivered to ${context.name}.`,
      evidence: `${formatPosition(recordAt(inFlight, run.firstOffset))} was delivered ${run.deliveryCount} times, and never accepted. ${outlookText} it.`,
      cure: `Check the record. If no member can ever process it, reject it at its first delivery.`,
      members: context.members.filter(({ member }) => member.memberId === run.lock?.memberId),
      records: redelivered.map(it => recordAt(it.inFlight, it.run.firstOffset)),
    }),
  ]
}

const isOpen = ({ state }: RecordRun): boolean => state !== 'acknowledged' && state !== 'archived'

function checkInFlightLimit(context: GroupContext, { partitions }: ShareGroupActivity): Draft[] {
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
    // A renewed lock has a low age, so also consider how long the start offset has been stalled.
    const stalledAtStartMs = partition?.committed === startOffset ? partition.stalledMs : 0
    const heldMs = Math.max(lock.ageMs, stalledAtStartMs)
    const openRecords = sum(runs.filter(isOpen).map(countRunRecords))
    const isMerelyBusy = openRecords > recordLocksMax * openFractionMax
    if (heldMs < blockedMinMs || isMerelyBusy) return []
    const members = membersById.get(lock.memberId) ?? []
    const record = recordAt(inFlight, startOffset)
    const name = partitionName(inFlight.topic, inFlight.partition)
    return groupDraft(context, {
      id: 'in-flight-limit',
      of: name,
      level: 'risk',
      harmless: 'This is harmless if the record just takes long to process.',
      sentence: `One record is blocking ${name} for ${context.name}.`,
      evidence: `${formatPosition(record)} has been open for ${formatSeconds(heldMs)}, and ${members[0]?.name ?? 'a member'} holds it. The limit of ${formatCount(recordLocksMax)} records in flight is reached, so ${plural(readableEndOffset - endOffset, 'record')} cannot be delivered.`,
      cure: 'Accept or reject the record sooner, or raise share.partition.max.record.locks of the group.',
      sinceMs: context.nowMs - heldMs,
      members,
      records: [record],
    })
  })
}

/**
 * Reports members whose locks expire. A rejected acknowledgement (`refused`) counts only together with an expired lock, because
 * acknowledgements are also rejected after a leader change, which is not the member's fault.
 */
function checkLocks(context: GroupContext, { lostLocks, partitions }: ShareGroupActivity): Draft[] {
  const byMember = groupedBy(lostLocks, it => it.memberId)
  const lockDuration = formatSeconds(partitions[0]?.lockDurationMs ?? 0)
  return context.members.flatMap(consumer => {
    const memberLosses = byMember.get(consumer.member.memberId) ?? []
    const expiredCount = sum(memberLosses.map(it => it.expired))
    const isLate = memberLosses.some(it => it.expired > 0 && it.refused > 0)
    if (!isLate && expiredCount < expiredLocksMin) return []
    return groupDraft(context, {
      id: isLate ? 'acknowledged-too-late' : 'locks-run-out',
      of: consumer.member.memberId,
      harm: Harm.fromState('records-rejected', isLate ? memberLosses : []),
      harmless: 'This is harmless if the member was restarted.',
      sentence: isLate ? `${consumer.name} acknowledges too late.` : `The locks of ${consumer.name} keep expiring.`,
      evidence: joinSentences(
        `It held ${plural(expiredCount, 'record')} for longer than the lock duration of ${lockDuration}.`,
        isLate
          ? 'Its later acknowledgements were rejected, so its work did not count.'
          : 'Each time counts as a failed delivery.',
      ),
      cure: 'Fetch fewer records at once, renew the locks, or raise share.record.lock.duration.ms of the group.',
      members: [consumer],
    })
  })
}

const dropKinds = {
  lost: {
    id: 'dead-letter-lost',
    isLoss: true,
    outcome: 'dropped and could not be dead-lettered',
    cure: 'Make sure that the topic in errors.deadletterqueue.topic.name exists, has errors.deadletterqueue.group.enable=true, and accepts records of this size.',
  },
  failed: {
    id: 'records-dropped',
    isLoss: true,
    outcome: 'dropped',
    cure: 'Find out why the members fail. To keep track of such records, name a topic in errors.deadletterqueue.topic.name of the group.',
  },
  rejected: {
    id: 'records-rejected',
    isLoss: false,
    outcome: 'rejected without a dead-letter topic',
    cure: 'To keep track of such records, name a topic in errors.deadletterqueue.topic.name of the group.',
  },
  deadLettered: {
    id: 'dead-letters',
    isLoss: false,
    outcome: 'sent to the dead-letter topic',
    cure: 'Find out why the members fail, and replay what is still needed.',
  },
} as const

function classifyDrop({ cause, deadLetter }: DroppedRecords): keyof typeof dropKinds {
  if (deadLetter === 'none') return cause === 'rejected' ? 'rejected' : 'failed'
  return deadLetter === 'lost' ? 'lost' : 'deadLettered'
}

function describeDropCause({ cause, deliveryCount }: DroppedRecords): string {
  if (cause === 'rejected') return 'was rejected'
  return `${cause === 'released' ? 'was released' : 'lost its lock'} in the last of its ${deliveryCount} deliveries,`
}

/** Reports recent drops, with one draft for each of the `dropKinds`. */
export function checkDrops(context: GroupContext): Draft[] {
  const { partitions = [], droppedWithinMs = 0 } = context.shareGroup ?? {}
  const drops = partitions.flatMap(inFlight => {
    const recentDrops = inFlight.dropped.filter(drop => drop.agoMs < droppedWithinMs)
    return recentDrops.map(drop => ({ inFlight, drop }))
  })
  const byPartition = groupedBy(drops, it => it.inFlight)
  // If all the drops that a leader keeps are recent, it may have forgotten further recent ones.
  const mayBeMore = [...byPartition.values()].some(partitionDrops => partitionDrops.length >= dropsKept)
  return [...groupedBy(drops, it => classifyDrop(it.drop))].map(([kind, dropsOfKind]) => {
    const { inFlight, drop } = dropsOfKind.reduce((newest, it) => (it.drop.agoMs < newest.drop.agoMs ? it : newest))
    const { outcome, isLoss, ...idAndCure } = dropKinds[kind]
    const count = sum(dropsOfKind.map(it => countRunRecords(it.drop)))
    const record = recordAt(inFlight, drop.lastOffset)
    const memberIds = new Set(dropsOfKind.map(it => it.drop.memberId))
    return groupDraft(context, {
      ...idAndCure,
      ...(isLoss ? { harm: Harm.fromState('records-lost', dropsOfKind) } : { level: 'hint' }),
      sentence: `${mayBeMore ? 'At least ' : ''}${plural(count, 'record')} ${count === 1 ? 'was' : 'were'} ${outcome}.`,
      evidence: `${formatPosition(record)} ${describeDropCause(drop)} ${formatSeconds(drop.agoMs)} ago. It is not delivered to ${context.name} again.`,
      members: context.members.filter(({ member }) => memberIds.has(member.memberId)),
      records: [record],
    })
  })
}
