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
/** If a larger share of the records is unfinished, the members are merely busy. */
const openShareMax = 0.1
/** A single expired lock is just a retry. */
const expiredMin = 2
/** The number of drops that a leader keeps per partition. */
const dropsKept = 20

export const isAtLimit = (it: PartitionInFlight): boolean =>
  it.endOffset - it.startOffset >= it.recordLocksMax && it.readableEndOffset > it.endOffset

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
  const returning = partitions
    .filter(isRedelivered)
    .flatMap(it =>
      it.mostDelivered === undefined || it.mostDelivered.state === 'archiving' ? [] : { it, run: it.mostDelivered },
    )
    .sort((one, other) => other.run.deliveryCount - one.run.deliveryCount)
  const [worst] = returning
  if (worst === undefined) return []
  const { it, run } = worst
  const isOne = returning.length === 1 && countRunRecords(run) === 1
  const failuresLeft = it.deliveryCountLimit - run.deliveryCount + (run.state === 'acquired' ? 1 : 0)
  const ending = failuresLeft <= 1 ? 'The next failure drops' : `${failuresLeft} more failures drop`
  return [
    groupDraft(context, {
      id: 'record-comes-back',
      level: 'risk',
      harmless: 'This is harmless if the failure is temporary.',
      sentence: `${isOne ? 'One record keeps' : 'Records keep'} being redelivered to ${context.name}.`,
      evidence: `${formatPosition(recordAt(it, run.firstOffset))} was delivered ${run.deliveryCount} times, and never accepted. ${ending} it.`,
      cure: `Check the record. If no member can ever process it, reject it at its first delivery.`,
      members: context.members.filter(({ member }) => member.memberId === run.lock?.memberId),
      records: returning.map(each => recordAt(each.it, each.run.firstOffset)),
    }),
  ]
}

const isOpen = ({ state }: RecordRun): boolean => state !== 'acknowledged' && state !== 'archived'

function checkInFlightLimit(context: GroupContext, { partitions }: ShareGroupActivity): Draft[] {
  const atLimit = partitions.filter(isAtLimit)
  if (atLimit.length === 0) return []
  const findPartition = indexByPartition(context.partitions)
  const membersById = groupedBy(context.members, it => it.member.memberId)
  return atLimit.flatMap(it => {
    const [first] = it.runs
    const [partition] = findPartition(it)
    // A renewed lock has a low age, so also consider how long the start offset has been stalled.
    const heldMs = Math.max(first?.lock?.ageMs ?? 0, partition?.committed === it.startOffset ? partition.stalledMs : 0)
    const open = sum(it.runs.filter(isOpen).map(countRunRecords))
    if (first?.lock === undefined || heldMs < blockedMinMs || open > it.recordLocksMax * openShareMax) return []
    const members = membersById.get(first.lock.memberId) ?? []
    const record = recordAt(it, it.startOffset)
    return groupDraft(context, {
      id: 'in-flight-limit',
      of: partitionName(it.topic, it.partition),
      level: 'risk',
      harmless: 'This is harmless if the record just takes long to process.',
      sentence: `One record is blocking ${partitionName(it.topic, it.partition)} for ${context.name}.`,
      evidence: `${formatPosition(record)} has been open for ${formatSeconds(heldMs)}, and ${members[0]?.name ?? 'a member'} holds it. The limit of ${formatCount(it.recordLocksMax)} records in flight is reached, so ${plural(it.readableEndOffset - it.endOffset, 'record')} cannot be delivered.`,
      cure: 'Accept or reject the record sooner, or raise share.partition.max.record.locks of the group.',
      sinceMs: context.nowMs - heldMs,
      members,
      records: [record],
    })
  })
}

/** Acknowledgements are also rejected after a leader change, which is not the member's fault. */
function checkLocks(context: GroupContext, { lostLocks, partitions }: ShareGroupActivity): Draft[] {
  const byMember = groupedBy(lostLocks, it => it.memberId)
  const lock = formatSeconds(partitions[0]?.lockDurationMs ?? 0)
  return context.members.flatMap(consumer => {
    const lost = byMember.get(consumer.member.memberId) ?? []
    const expired = sum(lost.map(it => it.expired))
    const isLate = lost.some(it => it.expired > 0 && it.refused > 0)
    if (!isLate && expired < expiredMin) return []
    return groupDraft(context, {
      id: isLate ? 'acknowledged-too-late' : 'locks-run-out',
      of: consumer.member.memberId,
      harm: Harm.fromState('records-rejected', isLate ? lost : []),
      harmless: 'This is harmless if the member was restarted.',
      sentence: isLate ? `${consumer.name} acknowledges too late.` : `The locks of ${consumer.name} keep expiring.`,
      evidence: joinSentences(
        `It held ${plural(expired, 'record')} for longer than the lock duration of ${lock}.`,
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
  kept: {
    id: 'dead-letters',
    isLoss: false,
    outcome: 'sent to the dead-letter topic',
    cure: 'Find out why the members fail, and replay what is still needed.',
  },
} as const

function kindOf({ cause, deadLetter }: DroppedRecords): keyof typeof dropKinds {
  if (deadLetter === 'none') return cause === 'rejected' ? 'rejected' : 'failed'
  return deadLetter === 'lost' ? 'lost' : 'kept'
}

function endOf({ cause, deliveryCount }: DroppedRecords): string {
  if (cause === 'rejected') return 'was rejected'
  return `${cause === 'released' ? 'was released' : 'lost its lock'} in the last of its ${deliveryCount} deliveries,`
}

export function checkDrops(context: GroupContext): Draft[] {
  const { partitions = [], droppedWithinMs = 0 } = context.shareGroup ?? {}
  const drops = partitions.flatMap(it => it.dropped.filter(drop => drop.agoMs < droppedWithinMs).map(drop => ({ it, drop })))
  const mayBeMore = [...groupedBy(drops, ({ it }) => it).values()].some(some => some.length >= dropsKept)
  return [...groupedBy(drops, ({ drop }) => kindOf(drop))].map(([kind, some]) => {
    const { it, drop } = some.reduce((newest, each) => (each.drop.agoMs < newest.drop.agoMs ? each : newest))
    const { outcome, isLoss, ...draft } = dropKinds[kind]
    const count = sum(some.map(each => countRunRecords(each.drop)))
    const record = recordAt(it, drop.lastOffset)
    const memberIds = new Set(some.map(each => each.drop.memberId))
    return groupDraft(context, {
      ...draft,
      ...(isLoss ? { harm: Harm.fromState('records-lost', some) } : { level: 'hint' }),
      sentence: `${mayBeMore ? 'At least ' : ''}${plural(count, 'record')} ${count === 1 ? 'was' : 'were'} ${outcome}.`,
      evidence: `${formatPosition(record)} ${endOf(drop)} ${formatSeconds(drop.agoMs)} ago. It is not delivered to ${context.name} again.`,
      members: context.members.filter(({ member }) => memberIds.has(member.memberId)),
      records: [record],
    })
  })
}
