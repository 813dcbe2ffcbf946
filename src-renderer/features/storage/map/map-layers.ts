// The partition map draws a partition's log files as one horizontal strip of bytes. Each row, or layer, divides the same bytes more finely:
// into segments, batches, records and fields. This file builds the layers: each item's position in bytes, its colour (`tone`), its texts,
// and the `StoragePart` that a click selects, such as `{ partition: 0, segment: 88000, batch: 4096 }`.
import type {
  BatchDetail,
  BatchView,
  BytesField,
  PartitionStorage,
  RecordBytes,
  StoredRecord,
} from '../../../../src-main/contract/views/storage.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { batchKind, formatCodec } from '../batch/batch-format.ts'
import { batchTexts } from '../batch/batch-texts.ts'
import type { StripItem } from './strip-layout.ts'
import { texts } from '../texts.ts'
import type { LoadedBatches } from '../use-batches.ts'

/** The rows of the partition map in pixels, from top to bottom. Only the rows that `LayerName` lists are built in this file. */
export const mapRows = {
  scale: { y: 0, height: 18 },
  segments: { y: 20, height: 46 },
  offsets: { y: 70, height: 18 },
  times: { y: 89, height: 18 },
  batches: { y: 112, height: 34 },
  records: { y: 152, height: 30 },
  fields: { y: 188, height: 22 },
  bytes: { y: 214, height: 34 },
} as const
export type MapRow = keyof typeof mapRows
export const mapHeightPx = 250

export const isInRow = (row: MapRow, y: number): boolean => y >= mapRows[row].y && y < mapRows[row].y + mapRows[row].height

export type LayerName = 'segments' | 'batches' | 'records' | 'fields'

/** One row's items, from left to right. Positions count bytes from the start of the partition, and `index` refers to `items`. */
export interface Layer {
  readonly name: LayerName
  readonly items: readonly StripItem[]
  readonly textOf: (index: number) => LayerText
  /** Returns the part that clicking the item selects. */
  readonly partOf: (index: number) => StoragePart
}

interface LayerText {
  /** Candidate labels, longest first. The first that fits is drawn inside the item. */
  readonly labels: readonly string[]
  /** Candidates for the line below the label. */
  readonly notes?: readonly string[]
  /** The title and the lines of the item's tooltip. */
  readonly title: string
  readonly lines: readonly string[]
}

const words = texts.map

/** Lays out items of these sizes end to end. */
export function layoutItems(start: number, sizes: readonly { readonly size: number; readonly tone: string }[]): StripItem[] {
  let next = start
  return sizes.map(({ size, tone }) => {
    const item = { start: next, size, tone }
    next += size
    return item
  })
}

/** `items` has one entry per segment. `partition` is the part that selects the whole partition, to which each layer adds its fields. */
export function buildSegmentLayer({ segments }: PartitionStorage, items: readonly StripItem[], partition: StoragePart): Layer {
  return {
    name: 'segments',
    items,
    partOf: index => ({ ...partition, segment: segments[index]?.baseOffset ?? 0 }),
    textOf: index => {
      const { baseOffset = 0, sizeBytes = 0, state = 'sealed' } = segments[index] ?? {}
      const name = texts.segments.states[state]
      return {
        labels: [words.offset(baseOffset), formatCount(baseOffset)],
        notes: [`${name} · ${formatBytes(sizeBytes)}`, formatBytes(sizeBytes)],
        title: words.segment(baseOffset),
        lines: [`${formatCount(sizeBytes)} bytes`, `${name}: ${texts.segments.stateHints[state]}`],
      }
    },
  }
}

/** Builds the layer for a run of consecutive batches (the `window`) in one segment. */
export function buildBatchLayer({ segment, start: segmentStart, window }: LoadedBatches, partition: StoragePart): Layer {
  const { batches } = window
  return {
    name: 'batches',
    items: batches.map(batch => ({ start: segmentStart + batch.position, size: batch.sizeBytes, tone: batchKind(batch) })),
    partOf: index => ({ ...partition, segment, batch: batches[index]?.position ?? 0 }),
    textOf: index => {
      const batch = batches[index]
      return batch === undefined ? { labels: [], title: '', lines: [] } : describeBatch(batch)
    },
  }
}

function describeBatch(batch: BatchView): LayerText {
  const { header, outcome, baseOffset, lastOffset, position, sizeBytes, problem } = batch
  if (header?.isControl === true && outcome !== undefined) return describeMarker(batch, header.producerId, outcome)
  const { brief, detailed } = summarizeContent(batch)
  const hasOneOffset = baseOffset === lastOffset
  const longRange = hasOneOffset ? words.offset(baseOffset) : words.offsets(baseOffset, lastOffset)
  const shortRange = hasOneOffset ? longRange : words.range(baseOffset, lastOffset)
  return {
    labels: [
      `${longRange} · ${detailed}`,
      `${longRange} · ${brief}`,
      `${shortRange} · ${brief}`,
      shortRange,
      formatCount(baseOffset),
    ],
    title: words.batch(baseOffset, lastOffset),
    lines: [detailed, ...(problem === undefined ? [] : [problem]), words.bytesAt(sizeBytes, position)],
  }
}

/** Says what a batch contains. A damaged batch has no header, so its record count and codec are unknown. */
function summarizeContent(batch: BatchView): { readonly brief: string; readonly detailed: string } {
  const kind = texts.segment.kinds[batchKind(batch)]
  if (batch.header === null) return { brief: kind, detailed: kind }
  const count = plural(batch.header.recordCount, 'record')
  return { brief: count, detailed: `${count} · ${kind} · ${formatCodec(batch.header.codec)}` }
}

/** Describes a control batch, which has the commit or abort marker of a transaction. */
function describeMarker(
  { baseOffset, sizeBytes, position }: BatchView,
  producerId: number,
  outcome: 'committed' | 'aborted',
): LayerText {
  const { markers, markerHints } = texts.segment
  return {
    labels: [`${formatCount(baseOffset)} · ${markers[outcome]}`, markers[outcome]],
    title: words.marker(markers[outcome], baseOffset),
    lines: [markerHints[outcome](producerId), words.bytesAt(sizeBytes, position)],
  }
}

/** A batch whose header and records have been loaded. */
export interface OpenBatch {
  /** The base offset of its segment. */
  readonly segment: number
  /** The position of the batch in the strip. */
  readonly start: number
  readonly detail: BatchDetail
}

/** Headers and records arrive as hex text, with two digits per byte. */
const countBytes = (hex: string): number => hex.length / 2

/**
 * Returns how many bytes of the strip one byte of a record takes. Records are drawn uncompressed, but must fit the space that they have in
 * the file. For example, if 1,000 bytes of records were compressed to 250, the scale is 0.25.
 */
function computeScale({ detail: { codec, sizeBytes, uncompressedBytes, header } }: OpenBatch): number {
  if (codec === 'none' || uncompressedBytes === null) return 1
  const compressedBytes = sizeBytes - countBytes(header)
  return compressedBytes / Math.max(1, uncompressedBytes)
}

/** Converts a record's position in its batch (`at`) to a position in the strip. */
function locateRecord(batch: OpenBatch, at: number): number {
  // Without compression, `at` counts from the start of the batch.
  if (batch.detail.codec === 'none') return batch.start + at
  // With compression, `at` counts uncompressed bytes from the end of the batch header.
  return batch.start + (countBytes(batch.detail.header) + at * computeScale(batch))
}

/** Builds the layer for the loaded page of a batch's records. On the first page, the batch header precedes the records as item 0. */
export function buildRecordLayer(batch: OpenBatch, partition: StoragePart): Layer {
  const { segment, detail, start } = batch
  const batchPart = { ...partition, segment, batch: detail.position }
  const headerSize = countBytes(detail.header)
  const scale = computeScale(batch)
  const recordItems = detail.records.map(({ at, sizeBytes }) => ({
    start: locateRecord(batch, at),
    size: sizeBytes * scale,
    tone: 'record',
  }))
  const firstRecordIndex = detail.records[0]?.index ?? 0
  const isFirstPage = firstRecordIndex === 0
  /** Returns undefined for the item of the batch header. */
  const findRecord = (itemIndex: number): StoredRecord | undefined => detail.records[isFirstPage ? itemIndex - 1 : itemIndex]
  return {
    name: 'records',
    items: isFirstPage ? [{ start, size: headerSize, tone: 'header' }, ...recordItems] : recordItems,
    partOf: index => {
      const record = findRecord(index)
      return record === undefined ? batchPart : { ...batchPart, record: record.index }
    },
    textOf: index => {
      const record = findRecord(index)
      return record === undefined ? describeBatchHeader(headerSize) : describeRecord(record)
    },
  }
}

const describeBatchHeader = (sizeBytes: number): LayerText => ({
  labels: [words.header],
  title: batchTexts.bytes.header,
  lines: [`${sizeBytes} bytes`],
})

const describeRecord = ({ offset, keyBytes, valueBytes, sizeBytes }: StoredRecord): LayerText => ({
  labels: [`${words.offset(offset)} · ${formatBytes(sizeBytes)}`, words.offset(offset), formatCount(offset)],
  title: words.record(offset),
  lines: [words.recordBytes(sizeBytes, keyBytes, valueBytes)],
})

/** The input of the field layer: the loaded bytes of one batch header or one record, and where they are drawn. */
export interface OpenBytes {
  readonly start: number
  /** How many bytes of the strip one of these bytes takes. It is 1 except for compressed records. */
  readonly scale: number
  readonly hex: string
  readonly fields: readonly BytesField[]
  readonly part: StoragePart
}

/** Lays out the bytes of a batch header, which is never compressed. */
export const headerBytes = ({ segment, start, detail }: OpenBatch, partition: StoragePart): OpenBytes => ({
  start,
  scale: 1,
  hex: detail.header,
  fields: detail.fields,
  part: { ...partition, segment, batch: detail.position },
})

/** Lays out the bytes of the record with this index in its batch. Returns undefined if the record is not on the loaded page. */
export function layOutRecordBytes(
  batch: OpenBatch,
  index: number,
  bytes: RecordBytes,
  partition: StoragePart,
): OpenBytes | undefined {
  const record = batch.detail.records.find(it => it.index === index)
  if (record === undefined) return undefined
  return {
    start: locateRecord(batch, record.at),
    scale: computeScale(batch),
    hex: bytes.bytes,
    fields: bytes.fields,
    part: { ...partition, segment: batch.segment, batch: batch.detail.position, record: index },
  }
}

/** The fields cycle through this many colours. */
const fieldColourCount = 6

/** Builds the layer for the fields whose bytes are all in `hex`. A click on any field selects the record or batch that contains it. */
export function buildFieldLayer({ start, scale, hex, fields, part }: OpenBytes): Layer {
  const loadedFields = fields.filter(({ at, length }) => at + length <= countBytes(hex))
  return {
    name: 'fields',
    items: loadedFields.map(({ at, length }, index) => ({
      start: start + at * scale,
      size: length * scale,
      tone: `field-${index % fieldColourCount}`,
    })),
    partOf: () => part,
    textOf: index => {
      const { name = '', value = null, length = 0, at = 0 } = loadedFields[index] ?? {}
      return {
        labels: [name],
        title: name,
        lines: [...(value === null ? [] : [formatCount(value)]), batchTexts.bytes.position(at, length)],
      }
    },
  }
}
