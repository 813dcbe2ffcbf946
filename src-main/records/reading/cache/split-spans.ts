// Cuts a run of fetched record batches into the spans in which the scan cache stores them, and leaves out what is cached already.
// The scan cache keeps batches that a search has read. A span is the bytes of adjacent batches, for the offsets `from` to `to` (exclusive).
import type { TransactionOutcome } from '../../../../broker-core/client/reading/fetched-batch.ts'
import { batchBaseOffset, batchLastOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchStarts } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import type { CachedBatchSpan } from './scan-cache.ts'

/** Spans are kept small, so that a small range is served without copying much more than it needs. */
const spanBytesMax = 262_144

interface NewSpan {
  readonly span: CachedBatchSpan
  /** The position of the last batch in the span's bytes. */
  readonly lastBatchAt: number
}

/** A span that is being built. `from` and `to` are offsets, and the fields that end in `At` are byte positions. */
interface SpanInProgress {
  readonly from: number
  readonly startAt: number
  /** For each batch, how its transaction ended. */
  readonly outcomes: TransactionOutcome[]
  to: number
  lastBatchAt: number
  endAt: number
}

/** A batch can join a span if it directly follows the span's last batch, and the span stays within its size limit. */
const canAppend = (span: SpanInProgress, batchAt: number, batchEndAt: number): boolean =>
  span.endAt === batchAt && batchEndAt - span.startAt <= spanBytesMax

/** Takes one large span with all fetched batches, and cuts those that are not cached yet into spans of a limited size. */
export function splitUncached(
  { from: fetchOffset, bytes, outcomes }: CachedBatchSpan,
  overlapsCache: (from: number, to: number) => boolean,
): NewSpan[] {
  const batchPositions = [...batchStarts(bytes)]
  const spans: SpanInProgress[] = []
  // The first batch may begin before the fetch offset, because batches are sent whole. After compaction, it may also begin later.
  const firstBaseOffset = batchBaseOffset(bytes, 0)
  let nextOffset = Math.min(fetchOffset, firstBaseOffset)
  for (const [index, batchAt] of batchPositions.entries()) {
    // A batch covers the offsets from the end of the previous one, including any that have no record.
    const batchFrom = nextOffset
    nextOffset = batchLastOffset(bytes, batchAt) + 1
    if (overlapsCache(batchFrom, nextOffset)) continue
    const endAt = batchPositions[index + 1] ?? bytes.length
    let current = spans.at(-1)
    if (current === undefined || !canAppend(current, batchAt, endAt)) {
      current = { from: batchFrom, to: nextOffset, startAt: batchAt, lastBatchAt: batchAt, endAt, outcomes: [] }
      spans.push(current)
    }
    current.to = nextOffset
    current.lastBatchAt = batchAt
    current.endAt = endAt
    current.outcomes.push(outcomes[index] as TransactionOutcome)
  }
  return spans.map(current => ({
    span: {
      from: current.from,
      to: current.to,
      bytes: bytes.subarray(current.startAt, current.endAt),
      outcomes: current.outcomes,
    },
    lastBatchAt: current.lastBatchAt - current.startAt,
  }))
}
