// Collects what the diagnosis needs to know about share groups. A member has lost a lock if it did not acknowledge a record before the
// acquisition lock expired. A record is dropped if a member rejects it, or if it reaches the delivery count limit.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { PartitionInFlight } from '../../../../broker-core/kafka/model/records-in-flight.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { type ShareGroupActivity, LockHistory, type LostLocks, incidentWindowMs } from '../groups/group-input.ts'
import { isRedelivered, isAtLimit } from '../groups/share-groups.ts'
import type { HostTraffic } from '../../../local-cluster/host-traffic.ts'

const concurrentRequestsMax = 16

/** Whether a group has lost locks, repeated deliveries, recently dropped records, or a partition at its limit of records in flight. */
export const isTroubled = ({ partitions, lostLocks, droppedWithinMs }: ShareGroupActivity): boolean =>
  lostLocks.length > 0 ||
  partitions.some(it => isRedelivered(it) || isAtLimit(it) || it.dropped.some(drop => drop.agoMs < droppedWithinMs))

/** Collects the state of share groups from the local brokers. */
export class ShareGroupCollector {
  readonly #brokers: Pick<HostTraffic, 'inFlight'>
  readonly #nowMs: () => number
  readonly #lockHistory = new LockHistory()

  constructor(brokers: Pick<HostTraffic, 'inFlight'>, nowMs: () => number) {
    this.#brokers = brokers
    this.#nowMs = nowMs
  }

  /**
   * Returns the activity of each group. By default, only recently lost locks and dropped records count. With `sinceMs`, the records
   * that were dropped since then count, and so do all lost locks.
   */
  async now(sinceMs: number | undefined): Promise<ReadonlyMap<string, ShareGroupActivity>> {
    const allPartitions = await this.#brokers.inFlight({})
    const recentlyLostLocks = this.#lockHistory.lately(allPartitions, this.#nowMs())
    const lostLocksByGroup = groupedBy(
      sinceMs === undefined ? recentlyLostLocks : allPartitions.flatMap(listAllLostLocks),
      it => it.groupId,
    )
    const partitionsByGroup = new Map<string, readonly PartitionInFlight[]>(groupedBy(allPartitions, it => it.groupId))
    const groupsAtLimit = [...new Set(allPartitions.filter(isAtLimit).map(it => it.groupId))]
    // The broker includes the states of the individual records only if a request names the group, so these groups are fetched again.
    await mapConcurrently(groupsAtLimit, concurrentRequestsMax, async groupId =>
      partitionsByGroup.set(groupId, await this.#brokers.inFlight({ groupId })),
    )
    const droppedWithinMs = sinceMs === undefined ? incidentWindowMs : this.#nowMs() - sinceMs
    return new Map(
      [...partitionsByGroup].map(([group, partitions]) => [
        group,
        { partitions, droppedWithinMs, lostLocks: lostLocksByGroup.get(group) ?? [] },
      ]),
    )
  }
}

const listAllLostLocks = ({ groupId, workers: members }: PartitionInFlight): LostLocks[] =>
  members.filter(it => it.expired > 0).map(({ memberId, expired, refused }) => ({ groupId, memberId, expired, refused }))
