// Shows the partitions that are assigned to a group member: each topic's name, followed by a badge for each partition.
// In a very large group, a member's `assigned` lists only some of its partitions. Only then does it have `totals`, which covers them all.
import type { GroupMember } from '../../../src-main/contract/views/groups.ts'
import { PartitionBadge } from '../../widgets/display/marks.tsx'
import { texts } from './texts.ts'
import styles from './groups.module.css'

const memberTexts = texts.members

/** The most partition badges to show per topic. */
const badgesMax = 24
/** The most topics to show per member. The table of partitions lists them all. */
const topicsMax = 6

const countListedPartitions = (assigned: GroupMember['assigned']): number =>
  assigned.reduce((sum, { partitions }) => sum + partitions.length, 0)

export const countMemberPartitions = ({ assigned, totals }: GroupMember): number =>
  totals?.partitions ?? countListedPartitions(assigned)

interface AssignedProps {
  readonly member: GroupMember
  readonly isShareMember: boolean
}

export function AssignedPartitions({ member, isShareMember }: AssignedProps) {
  const { assigned } = member
  const unlistedText = describeUnlisted(member)
  return countMemberPartitions(member) === 0 ? (
    <span className="muted">{isShareMember ? memberTexts.noneShared : memberTexts.noneAssigned}</span>
  ) : (
    <span className={styles.assigned}>
      {assigned.slice(0, topicsMax).map(({ topic, partitions }) => (
        <span key={topic} className={styles.badges}>
          <span className="mono">{topic}</span>
          {partitions.slice(0, badgesMax).map(partition => (
            <PartitionBadge key={partition} partition={partition} />
          ))}
          {partitions.length > badgesMax && <span className="muted">{memberTexts.more(partitions.length - badgesMax)}</span>}
        </span>
      ))}
      {unlistedText !== '' && <span className="muted">{unlistedText}</span>}
    </span>
  )
}

/** Describes what the badges leave out, such as "and 3 more topics". Empty if they show everything. */
function describeUnlisted({ assigned, totals }: GroupMember): string {
  if (totals === undefined) return assigned.length > topicsMax ? memberTexts.moreTopics(assigned.length - topicsMax) : ''
  // In a very large group, the number of topics is unknown, so partitions are counted instead.
  const unlistedCount = totals.partitions - countListedPartitions(assigned.slice(0, topicsMax))
  const hasBadges = assigned.length > 0
  return unlistedCount === 0 ? '' : memberTexts.unlisted(unlistedCount, hasBadges)
}
