// Compares a time index with its segment for `dump-log`. Each entry must name the last offset of a batch and that batch's largest
// timestamp, and the timestamps must ascend. The reports have the wording of Kafka's tool.
import { batchSpans, newestMsOf, type SegmentFile } from '../../../log-files/batch-spans.ts'

export interface TimeIndexEntry {
  readonly timestampMs: number
  readonly offset: number
}

interface IndexedBatch {
  readonly lastOffset: number
  /** Undefined for messages in the formats from before Kafka 0.11, which are not verified. */
  readonly maxTimestampMs: number | undefined
}

/** What the report shows as the offset if the segment ends before the entry. */
const noBatch: IndexedBatch = { lastOffset: -1, maxTimestampMs: -1 }

/** Returns one report for each kind of problem that the index has. */
export function verifyTimeIndex(indexPath: string, entries: readonly TimeIndexEntry[], segment: SegmentFile): string[] {
  // The index of an empty or new segment consists of zeros.
  const writtenEntries = entries.filter(it => it.timestampMs !== 0 || it.offset !== segment.baseOffset)
  const batches = findBatches(
    segment,
    writtenEntries.map(it => it.offset),
  )
  const mismatches: string[] = []
  const outOfOrder: string[] = []
  const notFound: string[] = []
  let previousMs = -1
  for (const { timestampMs, offset } of writtenEntries) {
    const { lastOffset, maxTimestampMs } = batches.get(offset) ?? noBatch
    if (maxTimestampMs === undefined) continue
    if (lastOffset === offset) {
      if (maxTimestampMs !== timestampMs) mismatches.push(`  Index timestamp: ${timestampMs}, log timestamp: ${maxTimestampMs}`)
      if (previousMs >= timestampMs)
        outOfOrder.push(`  Index timestamp: ${timestampMs}, Previously indexed timestamp: ${previousMs}`)
    } else {
      notFound.push(`Indexed offset: ${offset}, found log offset: ${lastOffset}`)
    }
    previousMs = timestampMs
  }
  return [
    ...formatReport(`Found timestamp mismatch in :${indexPath}`, mismatches),
    ...formatReport(`Found out of order timestamp in :${indexPath}`, outOfOrder),
    ...formatReport(`The following indexed offsets are not found in :${indexPath}`, notFound),
  ]
}

const formatReport = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [[title, ...lines].join('\n')]

/** Finds the first batch that reaches each offset, in one pass over the segment's batch headers. */
function findBatches(segment: SegmentFile, offsets: readonly number[]): ReadonlyMap<number, IndexedBatch> {
  const batches = new Map<number, IndexedBatch>()
  const descendingOffsets = offsets.toSorted((one, other) => other - one)
  let offset = descendingOffsets.pop()
  for (const span of batchSpans(segment, 0)) {
    while (offset !== undefined && offset <= span.lastOffset) {
      batches.set(offset, { lastOffset: span.lastOffset, maxTimestampMs: span.old === undefined ? newestMsOf(span) : undefined })
      offset = descendingOffsets.pop()
    }
    if (offset === undefined) break
  }
  return batches
}
