// Compares two descriptions of a group, to tell which members joined or left and which partitions moved between them.
import type { RebalanceEvent, RebalanceMember } from '../../contract/views/groups.ts'
import { toPartitionKey, type DescribedGroup, type DescribedMember } from '../polling/probe.ts'

/** An event lists at most this many moved partitions. */
const movedMax = 100
const memberNamesMax = 3

/** The fields of a rebalance event that follow from two descriptions alone. */
export interface RebalanceChange extends Omit<RebalanceEvent, 'id' | 'atMs' | 'sinceMs' | 'group' | 'unsettledMs'> {
  readonly membersBefore: number
  readonly membersAfter: number
}

/** Undefined if nothing has changed. */
export function compareDescriptions(before: DescribedGroup, after: DescribedGroup): RebalanceChange | undefined {
  const idsBefore = new Set(before.members.map(it => it.memberId))
  const idsAfter = new Set(after.members.map(it => it.memberId))
  const joined = after.members.filter(it => !idsBefore.has(it.memberId)).map(toRebalanceMember)
  const left = before.members.filter(it => !idsAfter.has(it.memberId)).map(toRebalanceMember)
  const moved = listMovedPartitions(before.members, after.members)
  const hasEpochChanged = after.epoch !== null && before.epoch !== null && before.epoch !== after.epoch
  if (joined.length === 0 && left.length === 0 && moved.length === 0 && !hasEpochChanged) return undefined
  return {
    state: after.state,
    epoch: after.epoch,
    epochBefore: before.epoch,
    reason: describeReason({ before, after, joined, left, movedTotal: moved.length }),
    membersBefore: before.members.length,
    membersAfter: after.members.length,
    joined,
    left,
    moved: moved.slice(0, movedMax),
    movedTotal: moved.length,
  }
}

const toRebalanceMember = ({ memberId, clientId, host }: DescribedMember): RebalanceMember => ({ memberId, clientId, host })

function listMovedPartitions(
  before: readonly DescribedMember[],
  after: readonly DescribedMember[],
): RebalanceEvent['moved'][number][] {
  const ownersBefore = indexOwners(before)
  const ownersAfter = indexOwners(after)
  const keys = new Set([...ownersBefore.keys(), ...ownersAfter.keys()])
  return [...keys].flatMap(key => {
    const from = ownersBefore.get(key)
    const to = ownersAfter.get(key)
    const assigned = to ?? from
    if (assigned === undefined || from?.member.memberId === to?.member.memberId) return []
    const { topic, partition } = assigned
    return [{ topic, partition, from: from?.member ?? null, to: to?.member ?? null }]
  })
}

/** Returns each assigned partition with its member, by partition key. */
function indexOwners(members: readonly DescribedMember[]) {
  const owners = new Map<string, { readonly topic: string; readonly partition: number; readonly member: RebalanceMember }>()
  for (const member of members)
    for (const { topic, partition } of member.assignment)
      owners.set(toPartitionKey(topic, partition), { topic, partition, member: toRebalanceMember(member) })
  return owners
}

interface MembershipChange {
  readonly before: DescribedGroup
  readonly after: DescribedGroup
  readonly joined: readonly RebalanceMember[]
  readonly left: readonly RebalanceMember[]
  readonly movedTotal: number
}

function describeReason({ before, after, joined, left, movedTotal }: MembershipChange): string {
  // A client that restarts gets a new member id, so it appears both among the members that left and among those that joined.
  const isSameClient = (one: RebalanceMember, other: RebalanceMember) =>
    one.clientId === other.clientId && one.host === other.host
  const rejoined = joined.filter(member => left.some(it => isSameClient(it, member)))
  const hasRejoined = (member: RebalanceMember) => rejoined.some(it => isSameClient(it, member))
  const added = joined.filter(it => !hasRejoined(it))
  const removed = left.filter(it => !hasRejoined(it))
  const parts = [
    ...describeMembers(rejoined, 'rejoined'),
    ...describeMembers(added, 'joined'),
    ...describeMembers(removed, 'left'),
  ]
  const countBefore = before.members.length
  const countAfter = after.members.length
  const countChange = countBefore === countAfter ? '' : ` (${countBefore} → ${countAfter} members)`
  if (parts.length > 0) return `${parts.join(', ')}${countChange}`
  if (movedTotal > 0) return `${movedTotal} partitions were reassigned among the same members`
  return `no partition moved (group epoch ${before.epoch} → ${after.epoch})`
}

/** Returns a phrase such as "a, b, c and 2 more joined", or nothing if there are no members. */
function describeMembers(members: readonly RebalanceMember[], verb: string): string[] {
  if (members.length === 0) return []
  const names = members.slice(0, memberNamesMax).map(it => (it.clientId === '' ? it.memberId : it.clientId))
  const remainder = members.length > memberNamesMax ? ` and ${members.length - memberNamesMax} more` : ''
  return [`${names.join(', ')}${remainder} ${verb}`]
}
