// What `__consumer_offsets` says about one group's past. All times are those of the group's coordinator.
import { findFirstIndex } from '../../../../broker-core/kafka/base/find-first-index.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { CommitPeriod, PastGroupEvent, PastOmission, TimeRange } from '../../../contract/views/past-lag.ts'

/** `none`: the group had no committed offset. `unknown`: the commit may have been compacted away, or has not been read. */
export type PastOffset = number | 'none' | 'unknown'

/** Holds from `atMs` until the next step. */
export interface CommitStep {
  readonly atMs: number
  readonly offset: PastOffset
  /** The offset was changed from outside the group, or moved backwards, so the difference is not consumption. */
  readonly isReset?: true
  /** It jumped past deleted records: see `past-skips.ts`. */
  readonly isSkip?: true
  /** When the same offset was committed again. */
  readonly repeatedAtMs?: readonly number[]
}

export interface PartitionPast extends TopicPartition {
  /** Oldest first. Of several commits within a second, only the last may be left, so the steps are exact at whole seconds. */
  readonly steps: readonly CommitStep[]
}

/** The range is the part of the requested one that has been read so far. It grows towards the past. */
export interface GroupPast extends TimeRange {
  /** Offsets in a topic that has since been deleted or recreated are `unknown`. */
  readonly partitions: readonly PartitionPast[]
  /** Oldest first. */
  readonly events: readonly PastGroupEvent[]
  /** Oldest first, and without jumps. */
  readonly activity: readonly CommitPeriod[]
  /** Why offsets are `unknown`. */
  readonly omissions: readonly PastOmission[]
  /** The estimated download that would complete the range, if the budget did not suffice. */
  readonly remainingBytes: number | null
  /** How much of `bytesMax` this read has used. */
  readonly downloadedBytes: number
  readonly isDone: boolean
}

export function findCommitted({ steps }: PartitionPast, atMs: number): PastOffset {
  return steps[findFirstIndex(steps, it => it.atMs > atMs) - 1]?.offset ?? 'unknown'
}
