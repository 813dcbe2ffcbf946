import { ByPartition } from '../../kafka/model/by-partition.ts'
import type { InFlightQuestion, PartitionInFlight, RecordRun } from '../../kafka/model/records-in-flight.ts'
import type { ContinuedOffset } from '../replication/continued-offsets.ts'
import type { Partition } from '../replication/partition.ts'
import type { Deliveries, SharePorts } from './deliveries.ts'
import { isDone, type Run } from './runs.ts'
import { SharePartition } from './share-partition.ts'

/** The share partitions that this broker leads. */
export class SharePartitions {
  readonly #ports: SharePorts
  /** By replica and group. */
  readonly #all = new Map<Partition, Map<string, SharePartition>>()
  #continued = new ByPartition<ContinuedOffset>()
  #isClosed = false

  constructor(ports: SharePorts) {
    this.#ports = ports
  }

  find(groupId: string, replica: Partition): SharePartition | undefined {
    return this.#all.get(replica)?.get(groupId)
  }

  /** The replica has to be the leader. The caller has to `detach` from what it gets. Undefined while the broker stops. */
  attach(groupId: string, replica: Partition): SharePartition | undefined {
    if (this.#isClosed) return undefined
    const ofReplica = this.#all.get(replica) ?? new Map<string, SharePartition>()
    const share = ofReplica.get(groupId) ?? new SharePartition(groupId, replica, this.#ports, () => this.#remove(share))
    this.#all.set(replica, ofReplica.set(groupId, share))
    share.beginsAtLogStart = this.#continuedOffsetOf(share) !== undefined
    share.attach()
    return share
  }

  /** Locks survive the very next epoch of the same leader, as after a reassignment: nobody else can have led in between. */
  leadershipChanged(replica: Partition, isLeader: boolean): void {
    for (const share of this.#all.get(replica)?.values() ?? []) {
      if (isLeader && replica.leaderEpoch <= share.leaderEpoch + 1) share.leaderEpoch = replica.leaderEpoch
      else this.#remove(share)
    }
  }

  inFlight({ groupId }: InFlightQuestion): PartitionInFlight[] {
    const nowMs = this.#ports.clock.monotonicMs()
    return [...this.#every()].flatMap(share => {
      const { deliveries } = share
      if (deliveries === undefined || (groupId !== undefined && share.id.groupId !== groupId)) return []
      const runs = groupId === undefined ? [] : deliveries.ledger.runs.map(run => runView(run, nowMs))
      return [{ ...partitionView(share, deliveries, nowMs), runs }]
    })
  }

  /** A test cluster is reset. Groups that go on running continue at these offsets, and all others are being deleted. */
  continueAt(offsets: readonly ContinuedOffset[]): void {
    this.#continued = new ByPartition()
    for (const it of offsets) this.#continued.set(it.topic, it.partition, it)
    for (const share of this.#every()) {
      const offset = this.#continuedOffsetOf(share)
      if (offset === undefined) this.#remove(share)
      else share.continueAt(offset)
    }
  }

  close(): void {
    this.#isClosed = true
    for (const share of this.#every()) this.#remove(share)
  }

  #continuedOffsetOf({ id, replica }: SharePartition): number | undefined {
    const continued = this.#continued.get(replica.topic, replica.partition)
    return continued?.shareGroupIds?.includes(id.groupId) === true ? continued.offset : undefined
  }

  *#every(): Iterable<SharePartition> {
    for (const ofReplica of this.#all.values()) yield* ofReplica.values()
  }

  #remove(share: SharePartition): void {
    const ofReplica = this.#all.get(share.replica)
    ofReplica?.delete(share.id.groupId)
    if (ofReplica?.size === 0) this.#all.delete(share.replica)
    share.close()
  }
}

function partitionView({ id, replica }: SharePartition, deliveries: Deliveries, nowMs: number): Omit<PartitionInFlight, 'runs'> {
  const { ledger, settings } = deliveries
  const often = ledger.runs.filter(run => !isDone(run) && run.deliveryCount > 1)
  const most = often.reduce((first, run) => (run.deliveryCount > (first?.deliveryCount ?? 0) ? run : first), often[0])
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
    ...(most === undefined ? {} : { mostDelivered: runView(most, nowMs) }),
    ...deliveries.history.view(nowMs),
  }
}

/** A record that is acquired but not yet sent is still waiting, as far as anybody outside can tell. */
function runView({ deliveryCount, firstOffset, lastOffset, lock, state }: Readonly<Run>, nowMs: number): RecordRun {
  if (lock === undefined) return { firstOffset, lastOffset, state, deliveryCount }
  if (lock.endMs === Number.POSITIVE_INFINITY)
    return { firstOffset, lastOffset, state: 'available', deliveryCount: deliveryCount - 1 }
  const held = { memberId: lock.memberId, ageMs: nowMs - lock.sinceMs, leftMs: Math.max(0, lock.endMs - nowMs) }
  return { firstOffset, lastOffset, state, deliveryCount, lock: held }
}
