import type { TargetAssignment } from '../common/members.ts'

export const shareAssignorName = 'simple'

export interface SharingMember {
  readonly memberId: string
  /** Ids of the topics that it subscribes to. */
  readonly topics: ReadonlySet<string>
  readonly present: TargetAssignment
}

interface Holder extends SharingMember {
  readonly next: Map<string, Set<number>>
}

/** A partition, and who has got it so far. */
interface SharedPartition {
  readonly topicId: string
  readonly partition: number
  readonly holders: Set<Holder>
}

/** Topics with the same subscribers are balanced together. */
interface Pool {
  readonly holders: readonly Holder[]
  readonly partitions: SharedPartition[]
}

/**
 * SH-01. In each pool, all partitions have the same number of members: the smallest that leaves no member idle. The members'
 * numbers of partitions differ by at most one, and within these limits they keep what they have.
 */
export function assignShares(members: readonly SharingMember[], topics: TargetAssignment): ReadonlyMap<string, TargetAssignment> {
  const holders = members.map((member): Holder => ({ ...member, next: new Map() }))
  for (const pool of createPools(holders, topics)) {
    const counts = keep(pool)
    fill(pool, counts)
    for (const { topicId, partition, holders: chosen } of pool.partitions) {
      for (const { next } of chosen) next.set(topicId, (next.get(topicId) ?? new Set<number>()).add(partition))
    }
  }
  return new Map(holders.map(({ memberId, next }) => [memberId, next]))
}

function createPools(all: readonly Holder[], topics: TargetAssignment): Iterable<Pool> {
  const pools = new Map<string, Pool>()
  for (const [topicId, partitions] of topics) {
    const holders = all.filter(holder => holder.topics.has(topicId))
    if (holders.length === 0 || partitions.size === 0) continue
    const key = all.map(holder => Number(holder.topics.has(topicId))).join('')
    const pool = pools.get(key) ?? { holders, partitions: [] }
    for (const partition of partitions) pool.partitions.push({ topicId, partition, holders: new Set() })
    pools.set(key, pool)
  }
  return pools.values()
}

const membersPerPartition = ({ holders, partitions }: Pool): number => Math.ceil(holders.length / partitions.length)

/** Returns how many partitions each member keeps. */
function keep(pool: Pool): Map<Holder, number> {
  const sharing = membersPerPartition(pool)
  const total = pool.partitions.length * sharing
  const counts = new Map(pool.holders.map(holder => [holder, 0]))
  /** Lets the member keep more of its present partitions. Returns true if it has `countMax` afterwards. */
  const keepUpTo = (holder: Holder, countMax: number): boolean => {
    const count = counts.get(holder) ?? 0
    const kept = pool.partitions
      .filter(({ topicId, partition }) => holder.present.get(topicId)?.has(partition) === true)
      .filter(({ holders }) => holders.size < sharing && !holders.has(holder))
      .slice(0, countMax - count)
    for (const { holders } of kept) holders.add(holder)
    counts.set(holder, count + kept.length)
    return count + kept.length === countMax
  }
  const fairShare = Math.floor(total / pool.holders.length)
  let spare = total % pool.holders.length
  const withFairShare: Holder[] = []
  for (const holder of pool.holders) {
    if (keepUpTo(holder, fairShare)) withFairShare.push(holder)
  }
  for (const holder of withFairShare) {
    if (spare > 0 && keepUpTo(holder, fairShare + 1)) spare--
  }
  return counts
}

/** Gives each partition that still lacks members to those that have the fewest partitions. */
function fill(pool: Pool, counts: Map<Holder, number>): void {
  const sharing = membersPerPartition(pool)
  for (const { holders } of pool.partitions) {
    while (holders.size < sharing) {
      const candidates = [...counts].filter(([holder]) => !holders.has(holder))
      const [holder, count] = candidates.reduce((best, next) => (next[1] < best[1] ? next : best))
      holders.add(holder)
      counts.set(holder, count + 1)
    }
  }
}
