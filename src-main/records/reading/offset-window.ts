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
/** A new width aims at this share of the limit, to leave room for larger records. */
const targetFillRatio = 0.5
/** A window is at most this many times as wide as the one before it. */
const growthFactorMax = 4
/** A window with more offsets per record than this is almost empty, for example after compaction. */
const sparseOffsetsPerRecord = 8

export async function readOffsetWindow(
  source: PartitionSource,
  partition: number,
  { low, high }: { readonly low: number; readonly high: number },
  { firstBytesMax = Number.POSITIVE_INFINITY, ...limits }: ReadLimits & { readonly firstBytesMax?: number | undefined },
): Promise<CompleteWindow | TooWideWindow> {
  const width = high - low
  const records: LogRecord[] = []
  let fetchOffset = low
  let bytes = 0
  for (;;) {
    const bytesMax = bytes === 0 ? Math.min(firstBytesMax, limits.bytesMax) : limits.bytesMax
    const result = await source.read(partition, fetchOffset, { ...limits, bytesMax, recordsMax: high - fetchOffset })
    for (const record of result.records) if (record.offset < high) records.push(clampDamage(record, high))
    bytes += result.bytes
    const hasAdvanced = result.nextOffset > fetchOffset
    // Retention may have moved the log start offset past the next offset.
    fetchOffset = Math.max(result.nextOffset, result.startOffset)
    const bounds = { startOffset: result.startOffset, endOffset: result.endOffset }
    if (fetchOffset >= high || !hasAdvanced) return { kind: 'complete', bounds, records, bytes }
    const isFull = bytes >= limits.bytesMax || records.length >= windowRecordsMax
    // A window of a single record is read whatever its size.
    const canBeNarrowed = width > 1
    if (isFull && canBeNarrowed) return { kind: 'too-wide', bounds, narrowerWidth: chooseNarrowerWidth(width, fetchOffset - low) }
  }
}

/** Sizes the retry of a window that reached a limit after `offsetsRead` of its offsets. */
function chooseNarrowerWidth(width: number, offsetsRead: number): number {
  const shareRead = Math.max(1, offsetsRead) / width
  return roundDownToWidth(width * targetFillRatio * shareRead)
}

/** A width is a whole number of offsets, and at least one. */
const roundDownToWidth = (offsets: number): number => Math.max(1, Math.floor(offsets))

/** A damaged batch appears as one placeholder record for all of its offsets. This shortens a placeholder so that it ends before `high`. */
const clampDamage = (record: LogRecord, high: number): LogRecord =>
  record.damage === undefined || endOf(record) <= high
    ? record
    : { ...record, damage: { ...record.damage, lastOffset: high - 1 } }

/**
 * Sizes the next window from the record sizes in the last one. Example: 1,000 offsets took 100 kB, and `bytesMax` is 1 MB. The target of
 * 500 kB would fit 5,000 offsets, but the limit on growth allows only 4,000.
 */
export function chooseNextWidth(lastWidth: number, lastWindow: CompleteWindow, bytesMax: number): number {
  const widthMax = lastWidth * growthFactorMax
  const wasAlmostEmpty = lastWindow.records.length * sparseOffsetsPerRecord < lastWidth
  // A series of empty windows keeps growing, and the width must remain an exact integer.
  if (wasAlmostEmpty) return Math.min(widthMax, Number.MAX_SAFE_INTEGER)
  const bytesPerOffset = Math.max(1, lastWindow.bytes / lastWidth)
  const targetBytes = bytesMax * targetFillRatio
  return Math.min(roundDownToWidth(targetBytes / bytesPerOffset), widthMax)
}
