// Computes a group's lag in one partition, in records (`lag`) and as the age of the next unconsumed record (`lagMs`).
// Example: the committed offset is 100, the log starts at 120 and ends at 150. Then 20 records were `removed` unread, the next
// offset to consume is 120, and the lag is 30. If offsets 120 to 149 are all transaction markers, `isBehind` is false and `lagMs` is 0.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { type Lag, sumLags, toLag, unknownLag } from '../../contract/lag.ts'
import type { PastEnd } from '../../contract/views/groups.ts'
import type { OffsetHistory } from '../offset-history.ts'
import { findFirstFrom, PartitionRows } from './partition-rows.ts'
import type { Committed } from '../polling/probe.ts'

export interface PartitionLag extends Committed {
  readonly endOffset: number | null
  /** The number of unconsumed records that still exist. Null if the start or end offset is unknown, or if the commit is past the end. */
  readonly lag: number | null
  /** True if a record is waiting. False if the lag is zero or unknown, or consists only of transaction markers. */
  readonly isBehind: boolean
  /** The age of the first waiting record: 0 if none is waiting, and null if it is unknown. */
  readonly lagMs: number | null
  readonly recordsPastEnd: number
  /** Unread records that retention has removed. */
  readonly removed: number
}

/** What is known about the logs that a group consumes. */
export interface Ends {
  /** Must have been read after the committed offsets. An older end offset would make the lag too small. */
  end(at: TopicPartition): number | undefined
  /** The earlier samples of the topic's end offsets, which tell when a record was appended. */
  history(at: TopicPartition): (Pick<OffsetHistory, 'appendedAtMs'> & Partial<Pick<OffsetHistory, 'contradicts'>>) | undefined
  readonly partitionCount?: ((topic: string) => number) | undefined
  /** Returns the one object that all groups share for a partition, which saves memory. */
  readonly intern?: (at: TopicPartition) => TopicPartition
  /** Details of the records that the group has not consumed. If absent, all logs are taken to start at offset 0. */
  readonly unread?: UnreadOffsets
}

export interface UnreadOffsets {
  /** The log start offset. Undefined while unknown. */
  startOffset(at: TopicPartition): number | undefined
  /** The time of the record at this offset, if it has been read. */
  timestampMs(at: TopicPartition, offset: number): number | undefined
  /** The offset itself, or a later one if only transaction markers are known to lie between them. */
  pastMarkers(at: TopicPartition, offset: number): number
}

/** `appendedAtMs` is the time of the group's next record, if an earlier sample has found it. */
export function computePartitionLag(atMs: number, committed: Committed, ends: Ends, appendedAtMs?: number): PartitionLag {
  const { topic, partition, offset, shareLag } = committed
  const endOffset = ends.end(committed) ?? null
  const startOffset = findRelevantStartOffset(committed, endOffset, ends)
  const nextOffset = Math.max(offset, startOffset ?? 0)
  // Without the start offset, deleted records would count as lag.
  const lag = startOffset === undefined ? null : countLag(committed, nextOffset, endOffset)
  const waitingOffset = lag !== null && lag > 0 ? findWaitingOffset(committed, nextOffset, endOffset, ends) : undefined
  const isBehind = waitingOffset !== undefined
  const waitingSinceMs = isBehind ? findAppendedAtMs(committed, ends, { nextOffset, waitingOffset }, appendedAtMs) : undefined
  const ageMs = waitingSinceMs === undefined ? null : Math.max(0, atMs - waitingSinceMs)
  const isCaughtUp = lag !== null && !isBehind
  return {
    topic,
    partition,
    offset,
    metadata: null,
    ...(shareLag !== undefined && { shareLag }),
    endOffset,
    lag,
    isBehind,
    lagMs: isCaughtUp ? 0 : ageMs,
    recordsPastEnd: Math.max(0, offset - (endOffset ?? offset)),
    removed: endOffset === null ? 0 : Math.max(0, Math.min(nextOffset, endOffset) - offset),
  }
}

/** The log start offset only matters to a group that has not reached the end, and counts as 0 otherwise. Undefined if it is unknown. */
function findRelevantStartOffset(committed: Committed, endOffset: number | null, { unread }: Ends): number | undefined {
  const isBeforeEnd = committed.offset < (endOffset ?? 0)
  return isBeforeEnd && unread !== undefined ? unread.startOffset(committed) : 0
}

/** Null if the end offset is unknown, or if the commit is past it. */
function countLag({ offset, shareLag }: Committed, nextOffset: number, endOffset: number | null): number | null {
  const isCommitWithinLog = endOffset !== null && offset <= endOffset
  if (!isCommitWithinLog) return null
  // The broker reports a share group's lag itself. It can be lower, because records are acknowledged out of order.
  return Math.max(0, Math.min(endOffset - nextOffset, shareLag ?? Number.POSITIVE_INFINITY))
}

/** Returns the offset of the first waiting record, or undefined if only transaction markers are left. */
function findWaitingOffset(
  at: TopicPartition,
  nextOffset: number,
  endOffset: number | null,
  { unread }: Ends,
): number | undefined {
  const offsetAfterMarkers = unread?.pastMarkers(at, nextOffset) ?? nextOffset
  return offsetAfterMarkers < (endOffset ?? 0) ? offsetAfterMarkers : undefined
}

/**
 * Returns when the first waiting record was appended, preferably from the sampled end offsets, and otherwise from its timestamp.
 * A timestamp is ignored if it is later than a sample that already had the record, because it would make a stuck group look as
 * if its records had just arrived.
 */
function findAppendedAtMs(
  at: Committed,
  ends: Ends,
  { nextOffset, waitingOffset }: { readonly nextOffset: number; readonly waitingOffset: number },
  committedRecordAtMs: number | undefined,
): number | undefined {
  const history = ends.history(at)
  const sampledMs = history?.appendedAtMs(at.partition, waitingOffset)
  if (sampledMs !== undefined) return sampledMs
  // The time from an earlier sample only applies to the record at the committed offset.
  const earlierResultMs = waitingOffset === at.offset ? committedRecordAtMs : undefined
  const timestampMs = ends.unread?.timestampMs(at, nextOffset) ?? earlierResultMs
  if (timestampMs === undefined) return undefined
  const isImplausible = history?.contradicts?.(at.partition, waitingOffset, timestampMs) === true
  return isImplausible ? undefined : timestampMs
}

const column = { offset: 0, endOffset: 1, lag: 2, lagMs: 3, removed: 4, isBehind: 5, shareLag: 6 } as const
type Column = (typeof column)[keyof typeof column]
const columnCount = Object.keys(column).length

/** The lags of a group's partitions in one sample, stored compactly. */
export class PartitionLags {
  readonly #rows: PartitionRows<Column>

  /** `partitions` must be sorted, and `lags` must be in the same order. */
  constructor(partitions: readonly TopicPartition[], lags: readonly PartitionLag[]) {
    const rows = new PartitionRows<Column>(partitions, columnCount)
    for (const [row, lag] of lags.entries()) {
      rows.set(row, column.offset, lag.offset)
      rows.set(row, column.endOffset, lag.endOffset)
      rows.set(row, column.lag, lag.lag)
      rows.set(row, column.lagMs, lag.lagMs)
      rows.set(row, column.removed, lag.removed)
      rows.set(row, column.isBehind, Number(lag.isBehind))
      rows.set(row, column.shareLag, lag.shareLag ?? null)
    }
    this.#rows = rows
  }

  get partitions(): readonly TopicPartition[] {
    return this.#rows.partitions
  }

  list(): PartitionLag[] {
    return this.partitions.map((_, row) => this.#read(row))
  }

  listTopic(topic: string): PartitionLag[] {
    const lags: PartitionLag[] = []
    for (let row = findFirstFrom(this.partitions, { topic, partition: 0 }); this.partitions[row]?.topic === topic; row++)
      lags.push(this.#read(row))
    return lags
  }

  find(partition: TopicPartition, likelyRow?: number): PartitionLag | undefined {
    const row = this.#rows.find(partition, likelyRow)
    return row === -1 ? undefined : this.#read(row)
  }

  #read(row: number): PartitionLag {
    const rows = this.#rows
    const { topic, partition } = rows.partitions[row] as TopicPartition
    const offset = rows.get(row, column.offset) as number
    const endOffset = rows.get(row, column.endOffset)
    const shareLag = rows.get(row, column.shareLag)
    const lag = {
      topic,
      partition,
      offset,
      metadata: null,
      endOffset,
      lag: rows.get(row, column.lag),
      isBehind: rows.get(row, column.isBehind) === 1,
      lagMs: rows.get(row, column.lagMs),
      recordsPastEnd: Math.max(0, offset - (endOffset ?? offset)),
      removed: rows.get(row, column.removed) as number,
    }
    return shareLag === null ? lag : { ...lag, shareLag }
  }
}

/** The partitions without a commit in the topics that a group has committed to, unless they are known to be empty. `committed` is sorted. */
export function findUncommitted(
  committed: readonly TopicPartition[],
  ends: Pick<Ends, 'end' | 'partitionCount'> & { readonly unread?: Pick<UnreadOffsets, 'startOffset'> },
): TopicPartition[] {
  const uncommitted: TopicPartition[] = []
  let index = 0
  while (index < committed.length) {
    // Each iteration handles one topic. It compares all partitions of the topic with the next entries of `committed`.
    const { topic } = committed[index] as TopicPartition
    const count = ends.partitionCount?.(topic) ?? 0
    for (let partition = 0; partition < count; partition++) {
      const hasCommit = committed[index]?.topic === topic && committed[index]?.partition === partition
      if (hasCommit) index += 1
      else uncommitted.push({ topic, partition })
    }
    // Skips commits to partitions that the metadata does not have.
    while (committed[index]?.topic === topic) index += 1
  }
  const isEmpty = (at: TopicPartition) => ends.end(at) === (ends.unread?.startOffset(at) ?? 0)
  return uncommitted.filter(it => !isEmpty(it))
}

export const sumGroupLag = (committed: readonly PartitionLag[], uncommitted: readonly TopicPartition[]): Lag =>
  sumLags([...committed.map(it => toLag(it.lag)), ...(uncommitted.length > 0 ? [unknownLag] : [])])

/** Summarizes the committed offsets that are past the end of their partition. */
export function summarizePastEnd(partitions: readonly (TopicPartition & { readonly recordsPastEnd: number })[]): PastEnd | null {
  const pastEnd = partitions.filter(it => it.recordsPastEnd > 0)
  if (pastEnd.length === 0) return null
  const { topic, partition, recordsPastEnd } = pastEnd.reduce((most, it) => (it.recordsPastEnd > most.recordsPastEnd ? it : most))
  return { topic, partition, records: recordsPastEnd, partitionCount: pastEnd.length }
}
