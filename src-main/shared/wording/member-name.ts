// Gives the members of a group short, readable names, because their member ids are long and mostly random.
import type { GroupDetail, GroupMember, GroupPartition, GroupSummary } from '../../contract/views/groups.ts'

/** Returns the member's `group.instance.id`, or else its client id. If several members share that, a part of the member id is added. */
export function memberName(members: readonly GroupMember[], memberId: string | null): string {
  if (memberId === null) return 'no member'
  const names = namesByList.get(members) ?? nameMembers(members)
  namesByList.set(members, names)
  return names.get(memberId) ?? memberId
}

/** Cached, because callers look up a name for each member or partition. */
const namesByList = new WeakMap<readonly GroupMember[], ReadonlyMap<string, string>>()

function nameMembers(members: readonly GroupMember[]): Map<string, string> {
  const getName = (member: GroupMember): string => member.instanceId ?? member.clientId
  const counts = new Map<string, number>()
  for (const name of members.map(getName)) counts.set(name, (counts.get(name) ?? 0) + 1)
  return new Map(
    members.map(member => {
      const name = getName(member)
      if (name === '') return [member.memberId, member.memberId]
      return [member.memberId, counts.get(name) === 1 ? name : `${name} (${shortId(member)})`]
    }),
  )
}

/** Members of a share group share individual records (KIP-932), so neither a partition nor its lag belongs to one member. */
export const isShareGroup = ({ type }: Pick<GroupSummary, 'type'>): boolean => type === 'share'

/** The names of the members that consume a partition: at most one, except in a share group. */
export function consumerNames(
  { summary, members }: GroupDetail,
  { topic, partition, memberId }: GroupPartition,
): readonly string[] {
  if (!isShareGroup(summary)) return memberId === null ? [] : [memberName(members, memberId)]
  return members
    .filter(({ assigned }) => assigned.some(it => it.topic === topic && it.partitions.includes(partition)))
    .map(it => memberName(members, it.memberId))
}

const shortIdChars = 8

/** Most member ids begin with the client id, which is left out. */
function shortId({ memberId, clientId }: GroupMember): string {
  const uniquePart = memberId.startsWith(`${clientId}-`) ? memberId.slice(clientId.length + 1) : memberId
  return uniquePart.slice(0, shortIdChars)
}
