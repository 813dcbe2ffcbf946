import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { PartitionInFlight } from '../../../broker-core/kafka/model/records-in-flight.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { GroupDetail, RebalanceEvent } from '../../contract/views/groups.ts'
import type { HeldPartition } from '../../contract/views/transactions.ts'
import type { LagTotal } from './trend/lag-points.ts'
import type { GroupProgress } from '../../sampling/progress/progress.ts'
import { type Draft } from '../finding.ts'

/** Counts the records that a member of a share group held for longer than their acquisition lock. */
export interface LostLocks {
  readonly groupId: string
  readonly memberId: string
  /** Records whose lock expired while the member held them. */
  readonly expired: number
  /** Acknowledgements that were rejected, because the member no longer held the record. */
  readonly refused: number
  /** When the first lock expired, and when either count last rose. */
  readonly sinceMs: number
  readonly lastMs: number
  /** Whether the member has had a record accepted since, or nothing is left in flight. */
  readonly hasSucceededSince: boolean
}

/** The input of a group's diagnosis. Only `detail` is required; each other field allows more findings. */
export interface GroupInput {
  readonly detail: GroupDetail
  /** An earlier sample to compare `detail` with, for callers that don't track `progress`. */
  readonly earlier?: GroupDetail | undefined
  /** The history of all samples up to `detail`. */
  readonly progress?: GroupProgress | undefined
  /** The recent totals of the lag, oldest first. Without them, a trend is only inferred from the produce and consume rates. */
  readonly totals?: readonly LagTotal[] | undefined
  /** What the brokers have observed about clients. Only available for the local cluster. */
  readonly clientActivity?: ClientActivity | undefined
  /** The same since the last reset, which still has the clients that have exited. */
  readonly cumulativeActivity?: ClientActivity | undefined
  /** What the checks of clients have found about this group, as drafts of findings. */
  readonly clientDrafts?: readonly Draft[] | undefined
  /** Only available for a share group of the local cluster. */
  readonly shareGroup?: ShareGroupActivity | undefined
  /** Partitions in which read_committed consumers wait for an open transaction. A producer that is unknown has the id -1. */
  readonly held?: readonly HeldPartition[] | undefined
  /** The group's rebalances, oldest first. */
  readonly rebalances?: readonly Rebalance[] | undefined
  /** Set if `progress` reaches back further than `rebalances`, which begin at this time. */
  readonly rebalancesSinceMs?: number | undefined
  /** Whether a record follows this offset, and not only transaction markers and aborted records. Undefined if unknown. */
  readonly hasRecordsFrom?: (partition: TopicPartition & { readonly offset: number }) => boolean | undefined
  /** The offset of that record. Undefined if unknown. */
  readonly findFirstRecord?: (partition: TopicPartition & { readonly offset: number }) => number | undefined
  /** The partition's end offset at about this time, or as early as it is known. */
  readonly findEarlierEnd?: (partition: TopicPartition, sinceMs: number) => EarlierEnd | undefined
  readonly cleanupPolicy?: (topic: string) => string | null | undefined
  /** Undefined if it is unknown, or if the topic keeps its records. */
  readonly retentionMs?: (topic: string) => number | undefined
}

export interface EarlierEnd {
  readonly atMs: number
  readonly offset: number
}

/** The state of a share group, as reported by the leaders of its partitions. */
export interface ShareGroupActivity {
  /** Their `runs` (ranges of offsets in the same state) are only needed while a partition is at its limit of records in flight. */
  readonly partitions: readonly PartitionInFlight[]
  readonly lostLocks: readonly LostLocks[]
  /** The time since the last reset. Records that were dropped longer ago do not count. */
  readonly droppedWithinMs: number
}

export type Rebalance = Pick<RebalanceEvent, 'atMs' | 'reason' | 'joined' | 'left' | 'membersAfter'>
