// Cuts a run of fetched record batches into the spans in which the scan cache stores them, and leaves out what is cached already.
import type { TransactionOutcome } from '../../../broker-core/client/reading/fetched-batch.ts'
import { batchBaseOffset, batchLastOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchStarts } from '../../../broker-core/kafka/records/batch-iterator.ts'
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
  readonly outcomes: TransactionOutcome[]
  to: number
  lastBatchAt: number
  endAt: number
}

/** Cuts the batches that are not cached yet into spans of a limited size. */
export function splitUncached(
  { from, bytes, outcomes }: CachedBatchSpan,
  overlapsCache: (from: number, to: number) => boolean,
): NewSpan[] {
  const batchPositions = [...batchStarts(bytes)]
  const pieces: SpanInProgress[] = []
  let nextOffset = Math.min(from, batchBaseOffset(bytes, 0))
  for (const [index, at] of batchPositions.entries()) {
    // A batch covers the offsets from the end of the previous one, including any that have no record.
    const batchFrom = nextOffset
    nextOffset = batchLastOffset(bytes, at) + 1
    if (overlapsCache(batchFrom, nextOffset)) continue
    const endAt = batchPositions[index + 1] ?? bytes.length
    let piece = pieces.at(-1)
    // Start a new span after a batch that was skipped, or if the current span would become too large.
    if (piece?.endAt !== at || endAt - piece.startAt > spanBytesMax) {
      piece = { from: batchFrom, to: nextOffset, startAt: at, lastBatchAt: at, endAt, outcomes: [] }
      pieces.push(piece)
    }
    piece.to = nextOffset
    piece.lastBatchAt = at
    piece.endAt = endAt
    piece.outcomes.push(outcomes[index] as TransactionOutcome)
  }
  return pieces.map(piece => ({
    span: { from: piece.from, to: piece.to, bytes: bytes.subarray(piece.startAt, piece.endAt), outcomes: piece.outcomes },
    lastBatchAt: piece.lastBatchAt - piece.startAt,
  }))
}
