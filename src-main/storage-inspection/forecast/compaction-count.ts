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
import type { CompactionOutput, Pause, Removal } from '../../../broker-core/broker/storage/compaction/compaction-run.ts'
import type { Segment } from '../../../broker-core/broker/storage/segments/segment.ts'
import { hexOf } from '../../base/hex.ts'
import type { CompactionForecast, GroupLoss, RemovedRecord, RemovedRecords } from '../../contract/views/forecast.ts'
import type { EstimatedPass } from './compaction-estimate.ts'
import { groupLosses } from './deletion.ts'
import type { ForecastGroupOffset } from './stored-replica.ts'

const examplesMax = 100
const exampleKeyBytes = 64

interface CountOptions {
  /** Records before this offset are already deleted, even if they are still in their segment. */
  readonly logStartOffset: number
  readonly firstDirtyOffset: number
  /** The time from which tombstones may be removed if this is the first pass that reaches them. */
  readonly newHorizonMs: number
  readonly readers: readonly ForecastGroupOffset[]
  /** The running estimate, which this count keeps up to date. */
  readonly pass: EstimatedPass
}

type DataRemoval = Exclude<Removal, 'marker'>

const fieldOf: Readonly<Record<DataRemoval, keyof RemovedRecords>> = {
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
  readonly #unread: ReturnType<typeof unreadLosses>
  readonly #removed: Record<keyof RemovedRecords, number> = { replaced: 0, tombstones: 0, aborted: 0, withoutKey: 0 }
  readonly #examples: RemovedRecord[] = []
  #segmentsBefore = 0
  #segmentsAfter = 0
  #kept = 0
  #keysKept = 0
  #tombstonesKept = 0
  #firstDueMs = Infinity
  #lastDueMs = 0

  constructor(options: CountOptions) {
    this.#options = options
    this.#unread = unreadLosses(options.readers)
  }

  onKeysMapped(batch: Uint8Array, keys: number): void {
    this.#options.pass.takeKeys(batchRecordCount(batch, 0), keys)
  }

  begin(): void {
    this.#options.pass.startFiltering()
    this.#segmentsAfter += 1
  }

  append(): void {}

  appendAborted(): void {}

  finish(group: readonly Segment[]): Iterable<Pause> {
    this.#segmentsBefore += group.length
    return []
  }

  onRecordChecked(record: RecordCursor, batch: Uint8Array, removal: Removal | undefined, newestOffset: number): void {
    if (batchIsControl(batch, 0)) return
    const offset = batchBaseOffset(batch, 0) + record.offsetDelta
    if (offset < this.#options.logStartOffset) return
    if (removal !== undefined) return this.#remove(record, batch, { why: removal as DataRemoval, offset, newestOffset })
    this.#kept += 1
    // Each kept record counts as one key only in the part that the run covers. After it, a key may still occur several times.
    const isCovered = newestOffset >= 0 || offset < this.#options.firstDirtyOffset
    if (record.keyLength >= 0 && isCovered) this.#keysKept += 1
    if (record.valueLength < 0) this.#keepTombstone(batch)
  }

  #keepTombstone(batch: Uint8Array): void {
    const dueMs = batchHasDeleteHorizon(batch, 0) ? batchBaseTimestamp(batch, 0) : this.#options.newHorizonMs
    this.#tombstonesKept += 1
    this.#firstDueMs = Math.min(this.#firstDueMs, dueMs)
    this.#lastDueMs = Math.max(this.#lastDueMs, dueMs)
  }

  #remove(record: RecordCursor, batch: Uint8Array, { why, offset, newestOffset }: Removed): void {
    this.#removed[fieldOf[why]] += 1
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
      why: fieldOf[why],
      key: keyLength < 0 ? null : hexOf(bytes.subarray(keyAt, keyAt + Math.min(keyLength, exampleKeyBytes))),
      replacedBy: why === 'replaced' ? newestOffset : null,
    })
  }

  /** `bytes`: the sizes before and after. */
  result(bytes: { readonly before: number; readonly after: number }): Counted {
    const removed = Object.values(this.#removed).reduce((sum, count) => sum + count, 0)
    const isAnyDue = this.#tombstonesKept > 0
    return {
      before: { segments: this.#segmentsBefore, bytes: bytes.before, records: this.#kept + removed },
      after: { segments: this.#segmentsAfter, bytes: bytes.after, records: this.#kept },
      removed: this.#removed,
      keys: { kept: this.#keysKept, gone: this.#removed.tombstones },
      tombstones: {
        kept: this.#tombstonesKept,
        firstDueMs: isAnyDue ? this.#firstDueMs : null,
        lastDueMs: isAnyDue ? this.#lastDueMs : null,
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

/** Counts, for each group, the removed records that it has not consumed. Offsets must be added in ascending order. */
function unreadLosses(readers: readonly ForecastGroupOffset[]) {
  const sorted = readers.toSorted((a, b) => a.offset - b.offset)
  /** Index n counts the removed records that the n groups with the lowest offsets have not consumed. */
  const counts = Array.from({ length: sorted.length + 1 }, () => 0)
  let count = 0
  return {
    add(offset: number): void {
      while ((sorted[count]?.offset ?? Infinity) <= offset) count += 1
      counts[count] = (counts[count] ?? 0) + 1
    },
    losses(): GroupLoss[] {
      let unreadRecords = 0
      const losses = sorted.toReversed().map(({ group }, index) => {
        unreadRecords += counts[sorted.length - index] ?? 0
        return { group, unreadRecords }
      })
      return groupLosses(losses)
    },
  }
}
