import { ByPartition } from '../../kafka/model/by-partition.ts'
import type { InFlightQuestion, PartitionInFlight, RecordRun } from '../../kafka/model/records-in-flight.ts'
import type { ContinuedOffset } from '../replication/continued-offsets.ts'
import type { Partition } from '../replication/partition.ts'
import type { Deliveries, SharePorts } from './deliveries.ts'
import { isDone, type StateRun } from './runs.ts'
import { SharePartition } from './share-partition.ts'

/**
 * The share partitions that this broker leads. A share partition is one share group's state in one topic partition. Once it is loaded, its
 * `deliveries` track the records in flight in a `ledger` of "runs": consecutive records with the same state, delivery count and lock.
 */
export class SharePartitions {
  readonly #ports: SharePorts
  /** By replica and group. */
  readonly #byReplica = new Map<Partition, Map<string, SharePartition>>()
  /** Set by `continueAt`. */
  #offsetsAfterReset = new ByPartition<ContinuedOffset>()
  #isClosed = false

  constructor(ports: SharePorts) {
    this.#ports = ports
  }

  find(groupId: string, replica: Partition): SharePartition | undefined {
    return this.#byReplica.get(replica)?.get(groupId)
  }

  /**
   * Returns the share partition for a share session, and creates it if necessary. The replica must be the leader, and the caller must call
   * `detach` on the result later. Returns undefined while the broker is stopping.
   */
  attach(groupId: string, replica: Partition): SharePartition | undefined {
    if (this.#isClosed) return undefined
    const byGroup = this.#byReplica.get(replica) ?? new Map<string, SharePartition>()
    const sharePartition =
      byGroup.get(groupId) ?? new SharePartition(groupId, replica, this.#ports, () => this.#remove(sharePartition))
    this.#byReplica.set(replica, byGroup.set(groupId, sharePartition))
    // After a reset, starting at `latest` would make a running group miss the first records of the next test.
    sharePartition.beginsAtLogStart = this.#findOffsetAfterReset(sharePartition) !== undefined
    sharePartition.attach()
    return sharePartition
  }

  /**
   * Drops the replica's share partitions, unless this broker is still the leader and the epoch has grown by at most one, as after a
   * reassignment. No other broker can have been the leader in between then, so the acquisition locks are still valid.
   */
  leadershipChanged(replica: Partition, isLeader: boolean): void {
    for (const sharePartition of this.#byReplica.get(replica)?.values() ?? []) {
      if (isLeader && replica.leaderEpoch <= sharePartition.leaderEpoch + 1) sharePartition.leaderEpoch = replica.leaderEpoch
      else this.#remove(sharePartition)
    }
  }

  /** Describes the share partitions of one group with their runs, or those of all groups without runs. */
  inFlight({ groupId }: InFlightQuestion): PartitionInFlight[] {
    const nowMs = this.#ports.clock.monotonicMs()
    return [...this.#listAll()].flatMap(sharePartition => {
      const { deliveries } = sharePartition
      if (deliveries === undefined || (groupId !== undefined && sharePartition.id.groupId !== groupId)) return []
      const runs = groupId === undefined ? [] : deliveries.ledger.runs.map(run => toRunView(run, nowMs))
      return [{ ...toPartitionView(sharePartition, deliveries, nowMs), runs }]
    })
  }

  /**
   * Called when a test cluster is reset between tests. Groups whose members keep running continue at these offsets. The share partitions
   * of all other groups are dropped.
   */
  continueAt(offsets: readonly ContinuedOffset[]): void {
    this.#offsetsAfterReset = new ByPartition()
    for (const it of offsets) this.#offsetsAfterReset.set(it.topic, it.partition, it)
    for (const sharePartition of this.#listAll()) {
      const offset = this.#findOffsetAfterReset(sharePartition)
      if (offset === undefined) this.#remove(sharePartition)
      else sharePartition.continueAt(offset)
    }
  }

  close(): void {
    this.#isClosed = true
    for (const sharePartition of this.#listAll()) this.#remove(sharePartition)
  }

  #findOffsetAfterReset({ id, replica }: SharePartition): number | undefined {
    const continued = this.#offsetsAfterReset.get(replica.topic, replica.partition)
    return continued?.shareGroupIds?.includes(id.groupId) === true ? continued.offset : undefined
  }

  *#listAll(): Iterable<SharePartition> {
    for (const byGroup of this.#byReplica.values()) yield* byGroup.values()
  }

  #remove(sharePartition: SharePartition): void {
    const byGroup = this.#byReplica.get(sharePartition.replica)
    byGroup?.delete(sharePartition.id.groupId)
    if (byGroup?.size === 0) this.#byReplica.delete(sharePartition.replica)
    sharePartition.close()
  }
}

function toPartitionView(
  { id, replica }: SharePartition,
  deliveries: Deliveries,
  nowMs: number,
): Omit<PartitionInFlight, 'runs'> {
  const { ledger, settings } = deliveries
  const redeliveredRuns = ledger.runs.filter(run => !isDone(run) && run.deliveryCount > 1)
  const mostDeliveredRun = redeliveredRuns.reduce(
    (highest, run) => (run.deliveryCount > (highest?.deliveryCount ?? 0) ? run : highest),
    redeliveredRuns[0],
  )
  return {
    groupId: id.groupId,
    topic: replica.topic,
    partition: id.partition,
    startOffset: ledger.startOffset,
    endOffset: ledger.endOffset,
    readableEndOffset: deliveries.readableEnd,
    deliveryCountLimit: settings.deliveryCountLimit,
    lockDurationMs: settings.lockDurationMs,
    recordLocksMax: settings.recordLocksMax,
    ...(mostDeliveredRun === undefined ? {} : { mostDelivered: toRunView(mostDeliveredRun, nowMs) }),
    ...deliveries.history.view(nowMs),
  }
}

function toRunView({ deliveryCount, firstOffset, lastOffset, lock, state }: Readonly<StateRun>, nowMs: number): RecordRun {
  if (lock === undefined) return { firstOffset, lastOffset, state, deliveryCount }
  // A lock only gets its deadline when the records are sent. Until then, they are shown as available, and the delivery is not counted.
  if (lock.endMs === Number.POSITIVE_INFINITY)
    return { firstOffset, lastOffset, state: 'available', deliveryCount: deliveryCount - 1 }
  const lockView = { memberId: lock.memberId, ageMs: nowMs - lock.sinceMs, leftMs: Math.max(0, lock.endMs - nowMs) }
  return { firstOffset, lastOffset, state, deliveryCount, lock: lockView }
}
