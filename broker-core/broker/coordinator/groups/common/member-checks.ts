// Validates the sender of a heartbeat in a consumer group (KIP-848) or a streams group: the group's size limit, the instance id of a
// static member, and the member epoch. A member sends `joinEpoch` (0) to join, and a negative epoch to leave.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { membersPerGroupMax } from '../settings.ts'
import { type TopicIdPartitions, joinEpoch, type MemberProgress, staticLeaveEpoch } from './members.ts'
import { ownsOnly } from './reconcile.ts'

export interface Rejection {
  readonly error: KafkaErrorName
  readonly message: string
}

/** A member of a consumer group or of a streams group. */
export interface EpochMember extends MemberProgress {
  readonly memberId: string
  /** Set for a member of a consumer group that uses the classic protocol (CG-11). */
  readonly classic?: object | null
}

interface Heartbeat {
  readonly memberId: string
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly ownedPartitions: readonly TopicIdPartitions[] | null
}

interface Membership {
  readonly members: ReadonlyMap<string, EpochMember>
  /** The static member that currently holds the heartbeat's `group.instance.id`, if any. */
  readonly instanceHolder: EpochMember | undefined
  readonly sizeMax: number
}

/** Checks whether the sender of a heartbeat may join the group, or is still in it. */
export function checkMember({ members, instanceHolder, sizeMax }: Membership, heartbeat: Heartbeat): Rejection | undefined {
  const { memberId, memberEpoch } = heartbeat
  const member = members.get(memberId)
  // CG-09: a static member that replaces the holder of its instance id does not make the group larger.
  const isNew = member === undefined && instanceHolder === undefined
  if (isNew && members.size >= Math.min(sizeMax, membersPerGroupMax))
    return { error: 'GROUP_MAX_SIZE_REACHED', message: `The group has ${members.size} members already.` }
  const instanceRejection = checkInstance(instanceHolder, heartbeat)
  if (instanceRejection !== undefined) return instanceRejection
  if (memberEpoch === joinEpoch) return undefined
  if (member === undefined) return { error: 'UNKNOWN_MEMBER_ID', message: `Member ${memberId} is not in the group.` }
  const isLeaving = memberEpoch < 0
  return isLeaving ? undefined : checkEpoch(member, heartbeat)
}

/** CG-09: an instance id belongs to one member at a time. */
function checkInstance(
  instanceHolder: EpochMember | undefined,
  { instanceId, memberEpoch, memberId }: Heartbeat,
): Rejection | undefined {
  if (instanceId === null || instanceHolder?.memberId === memberId) return undefined
  if (memberEpoch !== joinEpoch) {
    if (instanceHolder === undefined) return { error: 'UNKNOWN_MEMBER_ID', message: `Instance ${instanceId} is unknown.` }
    return { error: 'FENCED_INSTANCE_ID', message: `Instance ${instanceId} is another member now.` }
  }
  if (instanceHolder === undefined || mayBeReplaced(instanceHolder)) return undefined
  return { error: 'UNRELEASED_INSTANCE_ID', message: `Instance ${instanceId} is in use.` }
}

/**
 * A joining member may take over the instance id of one that has left temporarily. Static classic members do not report that they leave
 * (GRP-11), so they can always be replaced, as in a classic group.
 */
function mayBeReplaced(instanceHolder: EpochMember): boolean {
  const hasLeftTemporarily = instanceHolder.epoch === staticLeaveEpoch
  return hasLeftTemporarily || Boolean(instanceHolder.classic)
}

/**
 * CG-07: the previous epoch is also accepted, in case the response with the new one was lost. The member must then own only
 * partitions that are still assigned to it.
 */
function checkEpoch(member: EpochMember, { memberEpoch, ownedPartitions }: Heartbeat): Rejection | undefined {
  if (memberEpoch === member.epoch) return undefined
  const isPreviousEpoch = memberEpoch === member.previousEpoch && memberEpoch < member.epoch
  if (isPreviousEpoch && ownsOnly(ownedPartitions, member.assigned)) return undefined
  return { error: 'FENCED_MEMBER_EPOCH', message: `The member epoch ${memberEpoch} is not ${member.epoch}.` }
}
