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
interface Place {
  readonly topicId: string
  readonly partition: number
  readonly holders: Set<Holder>
}

/** Topics with the same subscribers are balanced together. */
interface Pool {
  readonly holders: readonly Holder[]
  readonly places: Place[]
}

/**
 * SH-01. In each pool, all partitions have the same number of members: the smallest that leaves no member idle. The members'
 * numbers of partitions differ by at most one, and within these limits they keep what they have.
 */
export function assignShares(members: readonly SharingMember[], topics: TargetAssignment): ReadonlyMap<string, TargetAssignment> {
  const holders = members.map((member): Holder => ({ ...member, next: new Map() }))
  for (const pool of poolsOf(holders, topics)) {
    fill(pool, keep(pool))
    for (const { topicId, partition, holders: chosen } of pool.places) {
      for (const { next } of chosen) next.set(topicId, (next.get(topicId) ?? new Set<number>()).add(partition))
    }
  }
  return new Map(holders.map(({ memberId, next }) => [memberId, next]))
}

function poolsOf(all: readonly Holder[], topics: TargetAssignment): Iterable<Pool> {
  const pools = new Map<string, Pool>()
  for (const [topicId, partitions] of topics) {
    const holders = all.filter(holder => holder.topics.has(topicId))
    if (holders.length === 0 || partitions.size === 0) continue
    const key = all.map(holder => Number(holder.topics.has(topicId))).join('')
    const pool = pools.get(key) ?? { holders, places: [] }
    for (const partition of partitions) pool.places.push({ topicId, partition, holders: new Set() })
    pools.set(key, pool)
  }
  return pools.values()
}

const membersPerPartition = ({ holders, places }: Pool): number => Math.ceil(holders.length / places.length)

/** Returns how many partitions each member keeps. */
function keep(pool: Pool): Map<Holder, number> {
  const sharing = membersPerPartition(pool)
  const total = pool.places.length * sharing
  const counts = new Map(pool.holders.map(holder => [holder, 0]))
  const keepUpTo = (holder: Holder, countMax: number): boolean => {
    const count = counts.get(holder) ?? 0
    const kept = pool.places
      .filter(({ topicId, partition }) => holder.present.get(topicId)?.has(partition) === true)
      .filter(({ holders }) => holders.size < sharing && !holders.has(holder))
      .slice(0, countMax - count)
    for (const { holders } of kept) holders.add(holder)
    counts.set(holder, count + kept.length)
    return count + kept.length === countMax
  }
  const fairShare = Math.floor(total / pool.holders.length)
  let spare = total % pool.holders.length
  for (const holder of pool.holders.filter(it => keepUpTo(it, fairShare))) {
    if (spare > 0 && keepUpTo(holder, fairShare + 1)) spare--
  }
  return counts
}

/** Gives each open place to the member that has the fewest partitions. */
function fill(pool: Pool, counts: Map<Holder, number>): void {
  const sharing = membersPerPartition(pool)
  for (const { holders } of pool.places) {
    while (holders.size < sharing) {
      const candidates = [...counts].filter(([holder]) => !holders.has(holder))
      const [holder, count] = candidates.reduce((best, next) => (next[1] < best[1] ? next : best))
      holders.add(holder)
      counts.set(holder, count + 1)
    }
  }
}
