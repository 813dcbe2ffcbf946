// Collects what the diagnosis needs to know about share groups. A member has lost a lock if it did not acknowledge a record before the
// acquisition lock expired. A record is dropped if a member rejects it, or if it reaches the delivery count limit.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { PartitionInFlight } from '../../../broker-core/kafka/model/records-in-flight.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { ShareGroupActivity, LostLocks } from '../groups/group-input.ts'
import { isRedelivered, isAtLimit } from '../groups/share-groups.ts'
import type { HostTraffic } from '../../local-cluster/host-traffic.ts'

const concurrentRequestsMax = 16

/** Whether a group has lost locks, repeated deliveries, dropped records, or a partition at its limit of records in flight. */
export const isTroubled = ({ partitions, lostLocks, droppedWithinMs }: ShareGroupActivity): boolean =>
  lostLocks.length > 0 ||
  partitions.some(it => isRedelivered(it) || isAtLimit(it) || it.dropped.some(drop => drop.agoMs < droppedWithinMs))

/** Collects the state of share groups from the local brokers. */
export class ShareGroupCollector {
  readonly #brokers: Pick<HostTraffic, 'inFlight'>
  readonly #nowMs: () => number
  #lostLocks = new Map<string, LostLocks>()

  constructor(brokers: Pick<HostTraffic, 'inFlight'>, nowMs: () => number) {
    this.#brokers = brokers
    this.#nowMs = nowMs
  }

  /** Returns the activity of each group since the last reset, which was at `sinceMs`. */
  async now(sinceMs: number): Promise<ReadonlyMap<string, ShareGroupActivity>> {
    const allPartitions = await this.#brokers.inFlight({})
    const lostLocksByGroup = groupedBy(this.#updateLostLocks(allPartitions), it => it.groupId)
    const partitionsByGroup = new Map<string, readonly PartitionInFlight[]>(groupedBy(allPartitions, it => it.groupId))
    const groupsAtLimit = [...new Set(allPartitions.filter(isAtLimit).map(it => it.groupId))]
    // The broker includes the states of the individual records only if a request names the group, so these groups are fetched again.
    await mapConcurrently(groupsAtLimit, concurrentRequestsMax, async groupId =>
      partitionsByGroup.set(groupId, await this.#brokers.inFlight({ groupId })),
    )
    const droppedWithinMs = this.#nowMs() - sinceMs
    return new Map(
      [...partitionsByGroup].map(([group, partitions]) => [
        group,
        { partitions, droppedWithinMs, lostLocks: lostLocksByGroup.get(group) ?? [] },
      ]),
    )
  }

  /** Leaders report ages. Each is converted to a time only once, so that it does not vary between polls. */
  #updateLostLocks(partitions: readonly PartitionInFlight[]): LostLocks[] {
    const nowMs = this.#nowMs()
    const previousLosses = this.#lostLocks
    this.#lostLocks = new Map()
    for (const { groupId, topic, partition, startOffset, endOffset, workers: members } of partitions)
      for (const { memberId, expired, refused, expiries } of members) {
        if (expiries === undefined) continue
        const key = JSON.stringify([groupId, topic, partition, memberId])
        const previous = previousLosses.get(key)
        const unchanged = previous?.expired === expired ? previous : undefined
        // An acknowledgement can be rejected long after its lock has expired.
        const wasJustRejected = unchanged !== undefined && refused > unchanged.refused
        this.#lostLocks.set(key, {
          groupId,
          memberId,
          expired,
          refused,
          sinceMs: previous?.sinceMs ?? nowMs - expiries.firstAgoMs,
          lastMs: wasJustRejected ? nowMs : (unchanged?.lastMs ?? nowMs - expiries.lastAgoMs),
          hasSucceededSince: unchanged?.hasSucceededSince || expiries.hasAcceptedSince || startOffset === endOffset,
        })
      }
    return [...this.#lostLocks.values()]
  }
}
