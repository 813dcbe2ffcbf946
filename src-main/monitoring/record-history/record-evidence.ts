import type { HistoryBasis, HistoryEvent, RecordHistory } from '../../contract/views/record-history.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import type { Finding, PartitionPosition } from '../../contract/views/findings.ts'
import type { ObservedHistory } from '../../local-cluster/host-traffic.ts'
import type { OffsetJump } from '../../sampling/groups/offset-resets.ts'

/** Everything that is known about one record, as plain data. `buildRecordHistory` draws all conclusions. */
export interface RecordEvidence extends Pick<RecordHistory, 'asOfMs' | 'topic' | 'row' | 'matches'> {
  readonly source: HistoryBasis['source']
  /** When the app began to sample the cluster; null without the app. */
  readonly sampledSinceMs: number | null
  /** The key that the caller gave. */
  readonly key: string | null
  /** `leaderEpoch` is the one that the caller gave. Null if nothing matches. */
  readonly position: RecordHistory['position']
  /** Null without a position, or if the partition could not be read. */
  readonly log: LogAtOffset | null
  /** False only if the partition is known to have no transactional producers, so that nothing can have held the record back. */
  readonly mayHaveTransactions: boolean
  /** The leader epochs that had a record at this offset which the log no longer has. */
  readonly lostEpochs: readonly number[]
  /** Must have been read after `groups`, which must have been read after `log`. */
  readonly observed: ObservedHistory
  /** When the topic was last seen being created, or 0. Evidence that knows only its name may be about an earlier topic. */
  readonly createdMs: number
  readonly groups: readonly GroupState[]
  /** The retention events of the partition, oldest first. */
  readonly retention: readonly TimelineEvent[]
  /** After compaction: the offset of the newest record with the given key. */
  readonly newerOffset: number | null
  /** If nothing matches: the start of each partition whose first records were deleted. Null if they could not be read. */
  readonly logStarts?: readonly LogStart[] | null
  readonly deadLetters: readonly DeadLetterCopy[]
  /** The records nearby that have the same key and value. */
  readonly identicalRecords: readonly IdenticalRecord[]
  /** The problems and risks that the doctor currently reports about the topic, its groups or groups that could not form. */
  readonly findings: readonly Finding[]
  /** What could not be checked, in whole sentences. */
  readonly notes: readonly string[]
}

export interface IdenticalRecord {
  readonly offset: number
  /** True if it is in another batch, with the same timestamp and no producer id, as after a retry without idempotence. */
  readonly isLikeRetry: boolean
}

export interface LogStart extends PartitionPosition {
  /** Of the first record. Missing if the partition is empty, or if it is unknown. */
  readonly timestampMs?: number
}

export interface LogAtOffset {
  /** The log was read at this time or later. */
  readonly readAtMs: number
  readonly startOffset: number
  readonly lastStableOffset: number
  readonly highWatermark: number
  readonly leaderId: number
  /**
   * What the offset holds. `ended`: a record whose transaction has ended, with an unknown result. `outside`: the offset is before the
   * start of the log, or not below its high watermark.
   */
  readonly content:
    | 'record'
    | 'committed'
    | 'aborted'
    | 'open'
    | 'ended'
    | 'marker'
    | 'compacted'
    | 'missing'
    | 'damaged'
    | 'outside'
  /** Of the batch at the offset, if there is one. */
  readonly leaderEpoch: number | null
}

/** The records from a committed offset up to the explained one. Markers and compacted offsets are not records. */
export type EarlierRecords = 'none' | 'aborted' | 'other'

export interface DiagnosedStall {
  /** The committed offset, or where the group keeps resuming. */
  readonly offset: number
  /** Since when the committed offset has not moved; null if it is unknown. */
  readonly sinceMs: number | null
  readonly fix: string | null
  readonly earlier: EarlierRecords
}

export interface GroupState {
  readonly group: string
  /** Undefined if the offset could not be read or is past the end of the log, and null if the partition has none. */
  readonly committedOffset: number | null | undefined
  /** Set if the committed offset is past the end of the log. */
  readonly pastEnd?: { readonly committedOffset: number; readonly endOffset: number } | undefined
  readonly hasMembers: boolean
  /** An estimate of how fast the committed offset of this partition advances; null if it is unknown. */
  readonly offsetsPerSecond: number | null
  /** Set if the group's diagnosis says that it is stuck at the record or before it. */
  readonly stall: DiagnosedStall | null
  /** The problems and risks that the doctor currently reports about the group, unless they are about other topics. */
  readonly findings: readonly Finding[]
  /** The resets and deletions that the samples have shown in this partition. */
  readonly jumps: readonly OffsetJump[]
}

/** A record in a dead-letter topic whose headers name the record as its origin. */
export interface DeadLetterCopy extends PartitionPosition {
  /** The group or connector that failed, if the headers name it. */
  readonly consumer: string | null
  readonly exception: string
}

export const createEvent = (kind: HistoryEvent['kind'], text: string, given: Partial<HistoryEvent> = {}): HistoryEvent => ({
  kind,
  time: null,
  text,
  clientId: null,
  memberId: null,
  link: null,
  ...given,
})

/** The fields that attribute an event to a client. */
export const attributeToClient = ({
  clientId,
  key,
}: {
  readonly clientId: string
  readonly key: string
}): Pick<HistoryEvent, 'clientId' | 'link'> => ({ clientId, link: { kind: 'client', key } })

export const createDeadLetterEvent = ({ consumer, exception, ...position }: DeadLetterCopy): HistoryEvent =>
  createEvent('dead-lettered', `${consumer ?? 'A consumer'} sent it to ${position.topic}${exception && ` after ${exception}`}.`, {
    link: { kind: 'record', ...position },
  })
