// Reads a "window" of a partition: all records with offsets from `low` up to `high` (exclusive). Reading backward needs such windows,
// because Kafka can only fetch forward. The size of the records is not known in advance, so the "width" (`high - low`) has to adapt.
// Example: the byte limit is reached after 200 of a window's 1,000 offsets → the caller tries again with a width of 100.
import { endOf, type LogRecord } from '../../formats/log-record.ts'
import type { PartitionSource, ReadLimits, SourceRead } from './partition-source.ts'

/** The start and end offset of the whole partition, as of the last fetch. */
type Bounds = Pick<SourceRead, 'startOffset' | 'endOffset'>

interface CompleteWindow {
  readonly kind: 'complete'
  readonly bounds: Bounds
  readonly records: readonly LogRecord[]
  readonly bytes: number
}

/** A limit was reached before `high`. The caller needs the newest records first, so the part that has been read is of no use. */
interface TooWideWindow {
  readonly kind: 'too-wide'
  readonly bounds: Bounds
  /** The width to try next: half of the offsets that could be read. */
  readonly narrowerWidth: number
}

/** Limits a window by its records too, because a few compressed bytes can contain millions of them. */
const windowRecordsMax = 65_536

export async function readOffsetWindow(
  source: PartitionSource,
  partition: number,
  { low, high }: { readonly low: number; readonly high: number },
  limits: ReadLimits,
): Promise<CompleteWindow | TooWideWindow> {
  const width = high - low
  const records: LogRecord[] = []
  let fetchOffset = low
  let bytes = 0
  for (;;) {
    const result = await source.read(partition, fetchOffset, { ...limits, recordsMax: high - fetchOffset })
    for (const record of result.records) if (record.offset < high) records.push(clampDamage(record, high))
    bytes += result.bytes
    const hasAdvanced = result.nextOffset > fetchOffset
    fetchOffset = Math.max(result.nextOffset, result.startOffset)
    const bounds = { startOffset: result.startOffset, endOffset: result.endOffset }
    if (fetchOffset >= high || !hasAdvanced) return { kind: 'complete', bounds, records, bytes }
    // A window of a single record is read whatever its size.
    const isFull = bytes >= limits.bytesMax || records.length >= windowRecordsMax
    if (isFull && width > 1) {
      const shareRead = Math.max(1, fetchOffset - low) / width
      return { kind: 'too-wide', bounds, narrowerWidth: Math.max(1, Math.floor(width * 0.5 * shareRead)) }
    }
  }
}

/** A damaged batch appears as one placeholder record for all of its offsets. This shortens a placeholder so that it ends before `high`. */
const clampDamage = (record: LogRecord, high: number): LogRecord =>
  record.damage === undefined || endOf(record) <= high
    ? record
    : { ...record, damage: { ...record.damage, lastOffset: high - 1 } }

/** Sizes the next window so that it takes about half of `bytesMax`. It is at most four times as wide as the last one. */
export function chooseNextWidth(lastWidth: number, lastWindow: CompleteWindow, bytesMax: number): number {
  // This happens if compaction has removed most records.
  const wasAlmostEmpty = lastWindow.records.length * 8 < lastWidth
  if (wasAlmostEmpty) return Math.min(lastWidth * 4, Number.MAX_SAFE_INTEGER)
  const bytesPerOffset = Math.max(1, lastWindow.bytes / lastWidth)
  return Math.min(Math.max(1, Math.floor((bytesMax * 0.5) / bytesPerOffset)), lastWidth * 4)
}
