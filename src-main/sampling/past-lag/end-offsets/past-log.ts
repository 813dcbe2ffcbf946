// What ListOffsets by time has revealed of one partition. The first record at or after a moment marks the end offset at that moment,
// provided that the timestamps are the times of the appends. `check-ends.ts` decides whether to believe that.
import { findFirstIndex } from '../../../../broker-core/kafka/base/find-first-index.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { TimeRange } from '../../../contract/views/past-lag.ts'
import { computeTimestampMinMs } from '../../record-times.ts'
import type { PartitionPast } from '../commits/group-past.ts'
import type { BatchSummary, LogBounds, TimedOffset, TopicSettings } from '../log-probe.ts'

/** The accepted difference between two clocks, and between a timestamp and the append. */
export const clockToleranceMs = 10_000

/** A period with a constant end offset. `toMs` is the timestamp of the record at `offset`, or Infinity if there is none yet. */
export interface EndSpan extends TimeRange {
  readonly offset: number
}

/** `fromMs` is -Infinity if no older record is known. */
export interface AppendTime extends TimeRange {
  readonly estimateMs: number
}

export interface ConsumedLog {
  readonly log: PastLog
  readonly commits: PartitionPast
}

export interface TimeQuery {
  readonly log: PastLog
  readonly atMs: number
}

export interface BatchQuery {
  readonly log: PastLog
  readonly offset: number
}

export class PastLog implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  readonly endOffset: number
  readonly readAtMs: number
  readonly settings: TopicSettings | undefined
  /** The batches that have been fetched, by the requested offset. Null if one could not be read. */
  readonly batches: Map<number, BatchSummary | null>
  /** Why a request has failed. No further ones are sent for this partition. */
  failure: string | undefined
  /** Whether records were seen to arrive with old timestamps. Undefined if that has not been checked. */
  hasLateRecords: boolean | undefined
  /** Ascending in both offset and time. */
  readonly #spans: EndSpan[]
  #idleSinceMs: number

  /** Continues from `previous`, unless the log has been truncated since. */
  constructor(bounds: LogBounds, readAtMs: number, settings: TopicSettings | undefined, previous?: PastLog) {
    this.topic = bounds.topic
    this.partition = bounds.partition
    this.startOffset = bounds.startOffset
    this.endOffset = bounds.endOffset
    this.failure = bounds.failure
    this.readAtMs = readAtMs
    this.settings = settings
    const isSameLog = previous !== undefined && previous.startOffset <= this.startOffset && previous.endOffset <= this.endOffset
    this.#spans = isSameLog ? previous.#spans : []
    this.batches = new Map(isSameLog ? [...previous.batches].filter(([, batch]) => batch !== null) : [])
    this.#idleSinceMs = isSameLog && previous.endOffset === this.endOffset ? previous.#idleSinceMs : Infinity
    if (this.failure === undefined && this.startOffset === this.endOffset) this.#idleSinceMs = 0
  }

  get entryCount(): number {
    return 1 + this.#spans.length + this.batches.size
  }

  get timestampMinMs(): number {
    return computeTimestampMinMs(this.readAtMs)
  }

  get lacksTimestamps(): boolean {
    return this.#idleSinceMs <= this.timestampMinMs && this.startOffset < this.endOffset
  }

  /** `found` is null if there is no record at or after that time. */
  add(atMs: number, found: TimedOffset | null): void {
    if (found === null) {
      this.#idleSinceMs = Math.min(this.#idleSinceMs, atMs)
      return
    }
    const { offset } = found
    const toMs = Math.max(atMs, found.timestampMs)
    const index = findFirstIndex(this.#spans, it => it.offset >= offset)
    const next = this.#spans[index]
    if (next?.offset !== offset) this.#spans.splice(index, 0, { offset, fromMs: atMs, toMs })
    else this.#spans[index] = { offset, fromMs: Math.min(atMs, next.fromMs), toMs: Math.max(toMs, next.toMs) }
  }

  /** Undefined if this moment still has to be looked up. */
  findSpan(atMs: number): EndSpan | undefined {
    const span = this.#spans[findFirstIndex(this.#spans, it => it.toMs >= atMs)]
    if (span !== undefined && span.fromMs <= atMs) return span
    return atMs >= this.#idleSinceMs ? this.#idleSpan : undefined
  }

  estimateAppendTime(offset: number): AppendTime {
    const index = findFirstIndex(this.#spans, it => it.offset > offset)
    const before = this.#spans[index - 1]
    if (before?.offset === offset) return exactly(before.toMs)
    const after = this.#spans[index] ?? this.#idleSpan
    // If compaction has removed the start of the log, the first remaining record is the one that is waiting.
    if (after.fromMs === 0 || after.offset <= offset) return exactly(after.toMs)
    if (before === undefined) return { fromMs: -Infinity, toMs: after.fromMs, estimateMs: after.fromMs }
    const fraction = (offset - before.offset) / (after.offset - before.offset)
    return { fromMs: before.toMs, toMs: after.fromMs, estimateMs: before.toMs + fraction * (after.fromMs - before.toMs) }
  }

  get #idleSpan(): EndSpan {
    return { offset: this.endOffset, fromMs: this.#idleSinceMs, toMs: Infinity }
  }
}

const exactly = (atMs: number): AppendTime => ({ fromMs: atMs, toMs: atMs, estimateMs: atMs })
