import type { BrokerForPlan, PartitionReplicas } from '../topics/reassignment-plan.ts'
import type { MovingPartition } from '../topics/throttled-replicas.ts'

/**
 * Plans how to move all replicas off the broker `brokerId`. Each goes to the broker in `others` with the fewest replicas, if possible on
 * a rack that its partition does not use yet. All other replicas stay. If the drained broker was the preferred leader, that role goes to
 * the replica whose broker is the preferred leader of the fewest partitions. Throws a RangeError if no broker is left for a replica.
 */
export function planDrain(
  partitions: readonly PartitionReplicas[],
  others: readonly BrokerForPlan[],
  brokerId: number,
): readonly MovingPartition[] {
  const replicaCounts = new Map(others.map(broker => [broker.brokerId, 0]))
  const leaderCounts = new Map(replicaCounts)
  for (const { replicas } of partitions) {
    for (const id of replicas) increment(replicaCounts, id)
    increment(leaderCounts, replicas[0] as number)
  }
  const plan: MovingPartition[] = []
  for (const { topic, partition, replicas } of partitions) {
    if (!replicas.includes(brokerId)) continue
    const staying = replicas.filter(id => id !== brokerId)
    const targetId = chooseTargetBroker(staying, others, replicaCounts)
    if (targetId === undefined) throw new RangeError(tooFewBrokersMessage(topic, partition, replicas.length, others.length))
    increment(replicaCounts, targetId)
    const to = replicas.map(id => (id === brokerId ? targetId : id))
    if (replicas[0] === brokerId) {
      const newLeaderId = moveNewLeaderToFront(to, leaderCounts)
      increment(leaderCounts, newLeaderId)
    }
    plan.push({ topic, partition, from: replicas, to })
  }
  return plan
}

const tooFewBrokersMessage = (topic: string, partition: number, factor: number, remaining: number) =>
  `${topic}-${partition} has ${factor} ${factor === 1 ? 'replica' : 'replicas'}, which must be on different brokers; ` +
  `only ${remaining} ${remaining === 1 ? 'broker remains' : 'brokers remain'}`

/** Ignores a broker that is not in the map, such as the drained one. */
function increment(counts: Map<number, number>, brokerId: number): void {
  const count = counts.get(brokerId)
  if (count !== undefined) counts.set(brokerId, count + 1)
}

/** Chooses a broker without a replica of the partition. It prefers an unused rack, then the fewest replicas, then the lowest id. */
function chooseTargetBroker(
  staying: readonly number[],
  others: readonly BrokerForPlan[],
  replicaCounts: ReadonlyMap<number, number>,
): number | undefined {
  const usedRacks = new Set(others.filter(it => staying.includes(it.brokerId) && it.rack !== null).map(it => it.rack))
  const toSortKey = ({ brokerId, rack }: BrokerForPlan) => [
    rack !== null && usedRacks.has(rack) ? 1 : 0,
    replicaCounts.get(brokerId) ?? 0,
    brokerId,
  ]
  const candidates = others.filter(it => !staying.includes(it.brokerId))
  return candidates.sort((a, b) => compareSortKeys(toSortKey(a), toSortKey(b)))[0]?.brokerId
}

/** Compares two lists by their first differing element. */
function compareSortKeys(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((value, index) => value !== b[index])
  return at < 0 ? 0 : (a[at] as number) - (b[at] as number)
}

/** Changes `to` in place: swaps the broker that is the preferred leader of the fewest partitions to the front, and returns its id. */
function moveNewLeaderToFront(to: number[], leaderCounts: ReadonlyMap<number, number>): number {
  let bestIndex = 0
  for (let at = 1; at < to.length; at += 1)
    if (getLeaderCount(leaderCounts, to[at]) < getLeaderCount(leaderCounts, to[bestIndex])) bestIndex = at
  const leaderId = to[bestIndex] as number
  to[bestIndex] = to[0] as number
  to[0] = leaderId
  return leaderId
}

/** A broker that is not running is not in the map. It counts as Infinity, so that it is not chosen. */
const getLeaderCount = (leaderCounts: ReadonlyMap<number, number>, brokerId: number | undefined): number =>
  leaderCounts.get(brokerId ?? -1) ?? Number.POSITIVE_INFINITY
