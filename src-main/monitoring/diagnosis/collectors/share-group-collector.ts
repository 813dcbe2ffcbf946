import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { PartitionInFlight } from '../../../../broker-core/kafka/model/records-in-flight.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { type ShareGroupActivity, LockHistory, type LostLocks, incidentWindowMs } from '../groups/group-input.ts'
import { isRedelivered, isAtLimit } from '../groups/share-groups.ts'
import type { HostTraffic } from '../../../local-cluster/host-traffic.ts'

/** Record states are fetched for the groups at their in-flight limit, this many at a time. */
const groupsAtOnce = 16

export const isTroubled = ({ partitions, lostLocks, droppedWithinMs }: ShareGroupActivity): boolean =>
  lostLocks.length > 0 ||
  partitions.some(it => isRedelivered(it) || isAtLimit(it) || it.dropped.some(drop => drop.agoMs < droppedWithinMs))

/** Collects the state of share groups from the local brokers. */
export class ShareGroupCollector {
  readonly #brokers: Pick<HostTraffic, 'inFlight'>
  readonly #nowMs: () => number
  readonly #locks = new LockHistory()

  constructor(brokers: Pick<HostTraffic, 'inFlight'>, nowMs: () => number) {
    this.#brokers = brokers
    this.#nowMs = nowMs
  }

  /** Returns the state by group. With `sinceMs`, all incidents since then count, otherwise only recent ones. */
  async now(sinceMs: number | undefined): Promise<ReadonlyMap<string, ShareGroupActivity>> {
    const all = await this.#brokers.inFlight({})
    const lately = this.#locks.lately(all, this.#nowMs())
    const lost = groupedBy(sinceMs === undefined ? lately : all.flatMap(everLost), it => it.groupId)
    const byGroup = new Map<string, readonly PartitionInFlight[]>(groupedBy(all, it => it.groupId))
    const atLimit = [...new Set(all.filter(isAtLimit).map(it => it.groupId))]
    await mapConcurrently(atLimit, groupsAtOnce, async groupId => byGroup.set(groupId, await this.#brokers.inFlight({ groupId })))
    const droppedWithinMs = sinceMs === undefined ? incidentWindowMs : this.#nowMs() - sinceMs
    return new Map(
      [...byGroup].map(([group, partitions]) => [group, { partitions, droppedWithinMs, lostLocks: lost.get(group) ?? [] }]),
    )
  }
}

const everLost = ({ groupId, workers }: PartitionInFlight): LostLocks[] =>
  workers.filter(it => it.expired > 0).map(({ memberId, expired, refused }) => ({ groupId, memberId, expired, refused }))
