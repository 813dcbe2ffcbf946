// Compares a time index with its segment for `dump-log`. Each entry must name the last offset of a batch and that batch's largest
// timestamp, and the timestamps must ascend. The reports have the wording of Kafka's tool.
import { readBatchHeaders, getMaxTimestamp, type SegmentFile } from '../../../log-files/batch-spans.ts'

export interface TimeIndexEntry {
  readonly timestampMs: number
  readonly offset: number
}

interface IndexedBatch {
  readonly lastOffset: number
  /** Undefined for messages in the formats from before Kafka 0.11, which are not verified. */
  readonly maxTimestampMs: number | undefined
}

const noTimestamp = -1
/** Stands for the batch of an entry whose offset is past the end of the segment. The report then shows the log offset -1. */
const noBatch: IndexedBatch = { lastOffset: -1, maxTimestampMs: noTimestamp }

/** Returns one report for each kind of problem that the index has. */
export function verifyTimeIndex(indexPath: string, entries: readonly TimeIndexEntry[], segment: SegmentFile): string[] {
  // An index file is preallocated with zeros. Its offsets are relative, so an unused entry has the segment's base offset.
  const isUnused = (entry: TimeIndexEntry) => entry.timestampMs === 0 && entry.offset === segment.baseOffset
  const writtenEntries = entries.filter(entry => !isUnused(entry))
  const batches = findBatches(
    segment,
    writtenEntries.map(it => it.offset),
  )
  const mismatches: string[] = []
  const outOfOrder: string[] = []
  const notFound: string[] = []
  let previousMs = noTimestamp
  for (const { timestampMs, offset } of writtenEntries) {
    const { lastOffset, maxTimestampMs } = batches.get(offset) ?? noBatch
    const isLegacyFormat = maxTimestampMs === undefined
    if (isLegacyFormat) continue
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

/** For each offset, finds the first batch that ends at or after it. Reads the segment's batch headers only once. */
function findBatches(segment: SegmentFile, offsets: readonly number[]): ReadonlyMap<number, IndexedBatch> {
  const batchesByOffset = new Map<number, IndexedBatch>()
  const ascendingOffsets = offsets.toSorted((one, other) => one - other).values()
  let nextOffset = ascendingOffsets.next().value
  const startPosition = 0
  for (const batch of readBatchHeaders(segment, startPosition)) {
    while (nextOffset !== undefined && nextOffset <= batch.lastOffset) {
      const isLegacyFormat = batch.old !== undefined
      const maxTimestampMs = isLegacyFormat ? undefined : getMaxTimestamp(batch)
      batchesByOffset.set(nextOffset, { lastOffset: batch.lastOffset, maxTimestampMs })
      nextOffset = ascendingOffsets.next().value
    }
    if (nextOffset === undefined) break
  }
  return batchesByOffset
}
