import type { Cut, RecordPage } from '../../contract/views/records.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { PartitionCursor } from '../reading/partition-cursor.ts'
import { sizeOf } from '../../formats/log-record.ts'
import { mergeByTime, mergeCursors, type MergedRecord } from '../reading/merge.ts'
import type { ReadLimits } from '../reading/partition-source.ts'
import type { RowColumns } from './row-columns.ts'
import { markBackwards, recordRow, rowBytes } from './record-row.ts'
import type { Gap } from '../../contract/coverage.ts'
import { createDamageCount } from '../reading/batch-records.ts'
import { keyAndValue, MissingSchemas } from '../reading/missing-schemas.ts'

export interface PageRequest {
  readonly direction: 'forward' | 'backward'
  /** The current offset of each cursor, in the same order as the cursors. */
  readonly from: Cut
  readonly count: number
  /** Limits the size of the rows that are sent to the UI. */
  readonly bytesMax: number
  readonly read: ReadLimits
  /**
   * The offset at which each cursor started the session. A partition that is still at that offset hasn't been shown yet. If omitted, rows
   * are ordered by timestamp alone.
   */
  readonly anchor?: Cut
}

/** Records stay in memory until the whole page is built, so a page of large records has fewer rows. */
const cachedBytesMax = 268_435_456

export type CursorPage = Omit<RecordPage, 'missing' | 'coverage' | 'tookMs'> & { readonly gaps: readonly Gap[] }

/** Advances the cursors by one page. The page is limited by count and size, but has at least one row if any records remain. */
export async function readRecordPage(
  cursors: readonly PartitionCursor[],
  request: PageRequest,
  decoding: Pick<Decoding, 'prepare' | 'findSchemaProblem' | 'preview' | 'loadUsualFormats' | 'checkFormat'>,
  columns?: RowColumns,
): Promise<CursorPage> {
  const all: MergedRecord[] = []
  let bytes = 0
  let keptBytes = 0
  const scannedBefore = scannedOf(cursors)
  const { anchor, from } = request
  const unseen = new Set(cursors.filter((_, index) => anchor !== undefined && from[index] === anchor[index]))
  const rowsBefore = from.reduce((sum, offset, index) => sum + Math.abs(offset - (anchor?.[index] ?? offset)), 0)
  const limits = { count: request.count, read: request.read, unseen, rowsBefore }
  const isByTime = await mergeCursors(cursors, request.direction, limits, taken => {
    all.push(taken)
    bytes += rowBytes(taken.record)
    keptBytes += sizeOf(taken.record)
    return bytes < request.bytesMax && keptBytes < cachedBytesMax
  })
  const schemas = new MissingSchemas(decoding)
  const damaged = createDamageCount()
  await schemas.load(all.map(({ record }) => record))
  if (all.length > 0) await decoding.loadUsualFormats()
  for (const { partition, record } of all)
    if (record.damage === undefined) schemas.check(record, keyAndValue)
    else damaged.add(partition, record)
  const isForward = request.direction === 'forward'
  const inOrder = isByTime ? (isForward ? all : all.toReversed()) : mergeByTime(all)
  const rows = inOrder.map(({ partition, record }) => recordRow(partition, record, decoding, columns))
  const reached = cursors.map(cursor => cursor.cut())
  return {
    rows: markBackwards(rows),
    gaps: [...schemas.gaps(), ...damaged.gaps()],
    start: isForward ? request.from : reached,
    end: isForward ? reached : request.from,
    atStart: cursors.every((cursor, index) =>
      isForward ? (request.from[index] ?? 0) <= cursor.bounds.startOffset : cursor.isExhausted(),
    ),
    atEnd: cursors.every((cursor, index) =>
      isForward ? cursor.isExhausted() : (request.from[index] ?? 0) >= cursor.bounds.endOffset,
    ),
    endOffsets: cursors.map(cursor => cursor.bounds.endOffset),
    scannedRecords: scannedOf(cursors) - scannedBefore,
    partitionsToCome: cursors.filter(
      (cursor, at) => unseen.has(cursor) && cursor.head() !== undefined && reached[at] === request.from[at],
    ).length,
  }
}

const scannedOf = (cursors: readonly PartitionCursor[]): number => cursors.reduce((sum, cursor) => sum + cursor.scanned, 0)
