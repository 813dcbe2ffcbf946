// Forecasts a compaction with a dry run. The broker's compaction code reads the log as usual, first to map the keys of the dirty part and
// then to filter the records. It reports to this output, which counts the records instead of writing new segments.
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchHasDeleteHorizon,
  batchIsControl,
  batchIsLogAppendTime,
  batchMaxTimestamp,
  batchRecordCount,
} from '../../../broker-core/kafka/records/batch-header.ts'
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import type { RemovalReason } from '../../../broker-core/broker/storage/compaction/batch-cleaner.ts'
import type { CompactionOutput, Pause } from '../../../broker-core/broker/storage/compaction/compaction-run.ts'
import type { Segment } from '../../../broker-core/broker/storage/segments/segment.ts'
import { hexOf } from '../../base/hex.ts'
import type { CompactionForecast, GroupLoss, RemovedRecord, RemovedRecords } from '../../contract/views/forecast.ts'
import type { EstimatedPass } from './compaction-estimate.ts'
import { sumLossesByGroup } from './deletion.ts'
import type { ForecastGroupOffset } from './stored-replica.ts'

const examplesMax = 100
const exampleKeyBytes = 64

interface CountOptions {
  /** Records before this offset are already deleted, even if they are still in their segment. */
  readonly logStartOffset: number
  readonly firstDirtyOffset: number
  /** The time from which tombstones may be removed if this is the first pass that reaches them. */
  readonly newHorizonMs: number
  /** The committed offsets of the groups that consume the partition. */
  readonly readers: readonly ForecastGroupOffset[]
  /** Extrapolates the result while the dry run is in progress. `CompactionCount` updates it. */
  readonly pass: EstimatedPass
}

/** Why a record other than a transaction marker is removed. */
type DataRemoval = Exclude<RemovalReason, 'marker'>

const counterByReason: Readonly<Record<DataRemoval, keyof RemovedRecords>> = {
  replaced: 'replaced',
  tombstone: 'tombstones',
  aborted: 'aborted',
  'without-key': 'withoutKey',
}

/** A compaction output that only counts what is kept and removed, in constant memory. */
export class CompactionCount implements CompactionOutput {
  /** Never stale, because the open files do not change even if the broker replaces them. */
  readonly isStale = false
  readonly #options: CountOptions
  readonly #unread: ReturnType<typeof createUnreadCounter>
  readonly #removed: Record<keyof RemovedRecords, number> = { replaced: 0, tombstones: 0, aborted: 0, withoutKey: 0 }
  readonly #examples: RemovedRecord[] = []
  #segmentsBefore = 0
  #segmentsAfter = 0
  #kept = 0
  #keysKept = 0
  #tombstonesKept = 0
  /** The earliest and the latest time at which a kept tombstone may be removed. */
  #firstDueMs = Infinity
  #lastDueMs = 0

  constructor(options: CountOptions) {
    this.#options = options
    this.#unread = createUnreadCounter(options.readers)
  }

  onKeysMapped(batch: Uint8Array, keys: number): void {
    this.#options.pass.takeKeys(batchRecordCount(batch, 0), keys)
  }

  /** Called for each new segment. */
  begin(): void {
    this.#options.pass.startFiltering()
    this.#segmentsAfter += 1
  }

  append(): void {}

  appendAborted(): void {}

  /** Called when a new segment is complete. There is nothing to write, so it yields no pauses. */
  finish(replacedSegments: readonly Segment[]): Iterable<Pause> {
    this.#segmentsBefore += replacedSegments.length
    return []
  }

  /** `removal` is undefined if the record is kept. `newestOffset` is the newest offset of its key, or -1 if the key was not mapped. */
  onRecordChecked(record: RecordCursor, batch: Uint8Array, removal: RemovalReason | undefined, newestOffset: number): void {
    if (batchIsControl(batch, 0)) return
    const offset = batchBaseOffset(batch, 0) + record.offsetDelta
    if (offset < this.#options.logStartOffset) return
    if (removal !== undefined) return this.#countRemoval(record, batch, { why: removal as DataRemoval, offset, newestOffset })
    this.#kept += 1
    // A kept record stands for one distinct key only in the part that this run compacts. After that part, keys may still repeat.
    const isKeyMapped = newestOffset >= 0
    const isAlreadyClean = offset < this.#options.firstDirtyOffset
    const hasKey = record.keyLength >= 0
    if (hasKey && (isKeyMapped || isAlreadyClean)) this.#keysKept += 1
    const isTombstone = record.valueLength < 0
    if (isTombstone) this.#countKeptTombstone(batch)
  }

  #countKeptTombstone(batch: Uint8Array): void {
    // A batch that an earlier pass has marked stores its delete horizon in the base timestamp.
    const dueMs = batchHasDeleteHorizon(batch, 0) ? batchBaseTimestamp(batch, 0) : this.#options.newHorizonMs
    this.#tombstonesKept += 1
    this.#firstDueMs = Math.min(this.#firstDueMs, dueMs)
    this.#lastDueMs = Math.max(this.#lastDueMs, dueMs)
  }

  #countRemoval(record: RecordCursor, batch: Uint8Array, { why, offset, newestOffset }: Removed): void {
    this.#removed[counterByReason[why]] += 1
    if (offset < this.#options.firstDirtyOffset) this.#options.pass.removeClean()
    // Consumers skip aborted records anyway.
    if (why !== 'aborted') this.#unread.add(offset)
    if (this.#examples.length === examplesMax) return
    const { bytes, keyAt, keyLength } = record
    this.#examples.push({
      offset,
      timestampMs: batchIsLogAppendTime(batch, 0)
        ? batchMaxTimestamp(batch, 0)
        : batchBaseTimestamp(batch, 0) + record.timestampDelta,
      why: counterByReason[why],
      key: keyLength < 0 ? null : hexOf(bytes.subarray(keyAt, keyAt + Math.min(keyLength, exampleKeyBytes))),
      replacedBy: why === 'replaced' ? newestOffset : null,
    })
  }

  /** `bytes`: the sizes before and after. */
  result(bytes: { readonly before: number; readonly after: number }): Counted {
    const removed = Object.values(this.#removed).reduce((sum, count) => sum + count, 0)
    const hasKeptTombstones = this.#tombstonesKept > 0
    return {
      before: { segments: this.#segmentsBefore, bytes: bytes.before, records: this.#kept + removed },
      after: { segments: this.#segmentsAfter, bytes: bytes.after, records: this.#kept },
      removed: this.#removed,
      keys: { kept: this.#keysKept, gone: this.#removed.tombstones },
      tombstones: {
        kept: this.#tombstonesKept,
        firstDueMs: hasKeptTombstones ? this.#firstDueMs : null,
        lastDueMs: hasKeptTombstones ? this.#lastDueMs : null,
      },
      examples: this.#examples,
      groups: this.#unread.losses(),
    }
  }
}

type Counted = Pick<CompactionForecast, 'before' | 'after' | 'removed' | 'keys' | 'tombstones' | 'examples' | 'groups'>

interface Removed {
  readonly why: DataRemoval
  readonly offset: number
  readonly newestOffset: number
}

/**
 * Counts, for each group, the removed records that it has not consumed. Offsets must be added in ascending order.
 * Example: offsets 10, 20 and 30 are removed, and a group has committed 15. One record came before that offset, so it misses 3 - 1 = 2.
 */
function createUnreadCounter(committedOffsets: readonly ForecastGroupOffset[]) {
  const groupsByOffset = committedOffsets.toSorted((a, b) => a.offset - b.offset)
  /** The groups whose committed offset has been reached, each with the number of removed records before that offset. */
  const reachedGroups: { readonly group: GroupLoss['group']; readonly consumedCount: number }[] = []
  let removedCount = 0
  return {
    add(offset: number): void {
      let nextGroup = groupsByOffset[reachedGroups.length]
      while (nextGroup !== undefined && nextGroup.offset <= offset) {
        reachedGroups.push({ group: nextGroup.group, consumedCount: removedCount })
        nextGroup = groupsByOffset[reachedGroups.length]
      }
      removedCount += 1
    },
    losses(): GroupLoss[] {
      // A group that was never reached has consumed all removed records.
      const losses = reachedGroups.map(({ group, consumedCount }) => ({ group, unreadRecords: removedCount - consumedCount }))
      return sumLossesByGroup(losses)
    },
  }
}
