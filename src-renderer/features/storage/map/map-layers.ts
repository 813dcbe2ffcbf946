// The partition map draws a partition's log files as one horizontal strip of bytes. Each row, or layer, divides the same bytes more finely:
// into segments, batches, records and fields. This file builds the layers: each item's position in bytes, its colour (`tone`), its texts,
// and the `StoragePart` that a click selects, such as `{ partition: 0, segment: 88000, batch: 4096 }`.
import type {
  BatchDetail,
  BatchView,
  BytesField,
  PartitionStorage,
  RecordBytes,
} from '../../../../src-main/contract/views/storage.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { batchKind, formatCodec } from '../batch/batch-format.ts'
import { batchTexts } from '../batch/batch-texts.ts'
import type { StripItem } from './strip-layout.ts'
import { texts } from '../texts.ts'
import type { LoadedBatches } from '../use-batches.ts'

/** The rows of the partition map, from top to bottom. */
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

/** One level of a partition's parts, from left to right. Positions are relative to the start of the partition. */
export interface Layer {
  readonly name: LayerName
  readonly items: readonly StripItem[]
  readonly textOf: (index: number) => LayerText
  /** Returns the part that clicking the item selects. */
  readonly partOf: (index: number) => StoragePart
}

interface LayerText {
  /** Candidate labels. The first that fits is drawn inside the item. */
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

export function buildBatchLayer({ segment, start: segmentStart, window }: LoadedBatches, partition: StoragePart): Layer {
  const { batches } = window
  return {
    name: 'batches',
    items: batches.map(batch => ({ start: segmentStart + batch.position, size: batch.sizeBytes, tone: batchKind(batch) })),
    partOf: index => ({ ...partition, segment, batch: batches[index]?.position ?? 0 }),
    textOf: index => {
      const batch = batches[index]
      if (batch === undefined) return { labels: [], title: '', lines: [] }
      if (batch.header?.isControl === true && batch.outcome !== undefined)
        return describeMarker(batch, batch.header.producerId, batch.outcome)
      const { header, baseOffset, lastOffset, position, sizeBytes, problem } = batch
      // `header` is null for a damaged batch.
      const kind = texts.segment.kinds[batchKind(batch)]
      const count = header === null ? kind : plural(header.recordCount, 'record')
      const codec = header === null ? '' : formatCodec(header.codec)
      const content = header === null ? kind : `${count} · ${kind} · ${codec}`
      const hasOneOffset = baseOffset === lastOffset
      const longRange = hasOneOffset ? words.offset(baseOffset) : words.offsets(baseOffset, lastOffset)
      const shortRange = hasOneOffset ? longRange : words.range(baseOffset, lastOffset)
      return {
        labels: [
          `${longRange} · ${content}`,
          `${longRange} · ${count}`,
          `${shortRange} · ${count}`,
          shortRange,
          formatCount(baseOffset),
        ],
        title: words.batch(baseOffset, lastOffset),
        lines: [content, ...(problem === undefined ? [] : [problem]), words.bytesAt(sizeBytes, position)],
      }
    },
  }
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

/** Compressed records are drawn to fit the space that they take in the file. Returns the file bytes per uncompressed byte. */
const computeScale = ({ detail: { codec, sizeBytes, uncompressedBytes, header } }: OpenBatch): number =>
  codec === 'none' || uncompressedBytes === null ? 1 : (sizeBytes - countBytes(header)) / Math.max(1, uncompressedBytes)

/** Returns a record's position in the strip. `at` counts from the start of the batch or, if compressed, from the end of its header. */
const locateRecord = (batch: OpenBatch, at: number): number =>
  batch.start + (batch.detail.codec === 'none' ? at : countBytes(batch.detail.header) + at * computeScale(batch))

export function buildRecordLayer(batch: OpenBatch, partition: StoragePart): Layer {
  const { segment, detail, start } = batch
  const part = { ...partition, segment, batch: detail.position }
  const headerSize = countBytes(detail.header)
  const scale = computeScale(batch)
  const items = detail.records.map(({ at, sizeBytes }) => ({
    start: locateRecord(batch, at),
    size: sizeBytes * scale,
    tone: 'record',
  }))
  // Records are loaded in pages. The batch header is drawn only with the first page, as item 0.
  const hasHeader = detail.records[0] === undefined || detail.records[0].index === 0
  return {
    name: 'records',
    items: hasHeader ? [{ start, size: headerSize, tone: 'header' }, ...items] : items,
    partOf: index => {
      const record = detail.records[hasHeader ? index - 1 : index]
      return record === undefined ? part : { ...part, record: record.index }
    },
    textOf: index => {
      const record = detail.records[hasHeader ? index - 1 : index]
      if (record === undefined) return { labels: [words.header], title: batchTexts.bytes.header, lines: [`${headerSize} bytes`] }
      const { offset, keyBytes, valueBytes, sizeBytes } = record
      return {
        labels: [`${words.offset(offset)} · ${formatBytes(sizeBytes)}`, words.offset(offset), formatCount(offset)],
        title: words.record(offset),
        lines: [words.recordBytes(sizeBytes, keyBytes, valueBytes)],
      }
    },
  }
}

/** The bytes of a header or a record, and where they are drawn. */
export interface OpenBytes {
  readonly start: number
  /** The width of one byte in file bytes. Less than 1 for compressed records. */
  readonly scale: number
  readonly hex: string
  readonly fields: readonly BytesField[]
  readonly part: StoragePart
}

export const headerBytes = ({ segment, start, detail }: OpenBatch, partition: StoragePart): OpenBytes => ({
  start,
  scale: 1,
  hex: detail.header,
  fields: detail.fields,
  part: { ...partition, segment, batch: detail.position },
})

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
