import type {
  SeekExplanation,
  SeekTarget,
  BatchView,
  PartitionStorage,
  RecordBytes,
  StoredRecord,
} from '../../../../src-main/contract/views/storage.ts'
import { texts } from '../texts.ts'
import type { Sentence } from '../../../common/monitoring/sentence.ts'
import { formatBytes, formatCount } from '../../../../src-main/shared/text/numbers.ts'

/** A cell in one level of a lookup. The next level shows the contents of the `found` cell. */
export interface RungCell {
  readonly kind: 'plain' | 'found' | 'skipped' | 'rest' | 'entries'
  readonly label: string
  readonly note?: string
  /** The cell's relative width. */
  readonly weight: number
}

/** The context that is drawn around a lookup's path, as far as it has loaded. */
export interface SeekSurroundings {
  readonly segments: PartitionStorage['segments']
  /** The batches from the start of the scan onward. */
  readonly batches: readonly BatchView[]
  readonly records: readonly StoredRecord[]
  readonly bytes: RecordBytes | undefined
}

export const recordsShown = 8
const segmentsShown = 6
const skippedShown = 3

/** Builds the cells for each step of a lookup, keyed by the step's title. */
export function buildSeekRungs(found: SeekExplanation, around: SeekSurroundings): ReadonlyMap<string, readonly RungCell[]> {
  return new Map([
    [words.segment, segmentCells(around.segments, found.segment)],
    [words.timeIndex, indexCells(found.timeIndex)],
    [words.index, indexCells(found.offsetIndex)],
    [words.scan, batchCells(around.batches, found)],
    [words.batch, around.records.slice(0, recordsShown).map(it => recordCell(it, found))],
    [words.record, found.record === null || around.bytes === undefined ? [] : fieldCells(around.bytes)],
  ])
}

const more = (count: number): RungCell[] => (count > 0 ? [{ kind: 'rest', label: words.more(count), weight: 0.6 }] : [])

function segmentCells(segments: SeekSurroundings['segments'], chosen: number | null): RungCell[] {
  const at = segments.findIndex(it => it.baseOffset === chosen)
  const first = Math.max(0, Math.min(at - segmentsShown / 2, segments.length - segmentsShown))
  const cells = segments.slice(first, first + segmentsShown).map(
    ({ baseOffset, sizeBytes }): RungCell => ({
      kind: baseOffset === chosen ? 'found' : 'plain',
      weight: 1,
      label: formatCount(baseOffset),
      note: formatBytes(sizeBytes),
    }),
  )
  return [...more(first), ...cells, ...more(segments.length - first - segmentsShown)]
}

/** Entry 0 represents the start of the segment. */
function indexCells(search: { readonly entry: number; readonly count: number } | null): RungCell[] {
  if (search === null) return []
  const { entry, count } = search
  const cells: RungCell[] = [
    { kind: 'entries', label: '', weight: entry - 1 },
    { kind: 'found', label: entry === 0 ? words.start : words.entry(entry), weight: Math.max(1, count) / 5 },
    { kind: 'entries', label: '', weight: count - entry },
  ]
  return cells.filter(it => it.weight > 0)
}

function batchCells(batches: readonly BatchView[], { batch, scannedBatches }: SeekExplanation): RungCell[] {
  if (batch === null) return []
  const toCell = (kind: RungCell['kind'], { baseOffset, lastOffset, sizeBytes }: BatchView): RungCell => ({
    kind,
    note: formatBytes(sizeBytes),
    weight: 1,
    label: baseOffset === lastOffset ? formatCount(baseOffset) : texts.map.range(baseOffset, lastOffset),
  })
  const skipped = batches.filter(it => it.position < batch.position).slice(0, skippedShown)
  return [
    ...skipped.map(it => toCell('skipped', it)),
    ...more(scannedBatches - 1 - skipped.length),
    toCell('found', batch),
    ...batches
      .filter(it => it.position > batch.position)
      .slice(0, 1)
      .map(it => toCell('plain', it)),
  ]
}

const recordCell = ({ offset, index }: StoredRecord, { record }: SeekExplanation): RungCell => ({
  kind: index === record?.index ? 'found' : 'plain',
  label: formatCount(offset),
  weight: 1,
})

const previewBytes = 160

function fieldCells({ bytes, fields }: RecordBytes): RungCell[] {
  const shown = fields.filter(({ name, length }) => (name === 'key' || name === 'value') && length > 0)
  return shown.map(({ name, at, length }) => {
    const digits = bytes.slice(at * 2, (at + Math.min(length, previewBytes)) * 2).match(/../g) ?? []
    const text = new TextDecoder().decode(Uint8Array.from(digits, pair => Number.parseInt(pair, 16)))
    const label = text.replace(/[\p{C}\uFFFD]/gu, '·')
    return { kind: 'plain', label, note: `${name}, ${formatBytes(length)}`, weight: name === 'key' ? 1 : 4 }
  })
}

/** Builds the headline, which says how much reading the index saved. */
export function describeSeek({ record, batch, scannedBytes }: SeekExplanation): Sentence {
  if (record === null || batch === null) return { tone: 'muted', main: words.notFound, rest: '' }
  const rest = batch.position > scannedBytes ? words.withoutIndex(batch.position) : words.fromStart
  return { tone: 'muted', main: words.foundAfter(record.offset, scannedBytes), rest }
}

const words = texts.seek

export interface SeekStep {
  readonly title: string
  readonly text: string
}

/** Lists the steps of a broker's lookup, in order. */
export function listSeekSteps(found: SeekExplanation, to: SeekTarget, timeText: (ms: number) => string): SeekStep[] {
  const { segment, segmentCount, furtherSegments, timeIndex, offsetIndex, batch, scannedBytes, scannedBatches } = found
  if (segment === null || offsetIndex === null) return [{ title: words.record, text: words.nothing }]
  const chosen = 'offset' in to ? words.segmentByOffset : words.segmentByTime
  const further = furtherSegments === 0 ? '' : words.further(furtherSegments)
  const times = timeIndex === null ? [] : [{ title: words.timeIndex, text: timeStep(timeIndex, timeText) }]
  const inBatch = batch === null ? [] : [batchStep(batch)]
  return [
    { title: words.segment, text: chosen(segment, segmentCount) + further },
    ...times,
    { title: words.index, text: offsetStep(offsetIndex) },
    { title: words.scan, text: words.scanned(scannedBytes, scannedBatches) },
    ...inBatch,
    { title: words.record, text: recordStep(found, to, timeText) },
  ]
}

const batchStep = ({ baseOffset, lastOffset, position }: NonNullable<SeekExplanation['batch']>): SeekStep => ({
  title: words.batch,
  text: words.batchAt(baseOffset, lastOffset, position),
})

type Search = Pick<NonNullable<SeekExplanation['offsetIndex']>, 'count' | 'isDamaged'>

function withoutEntry({ count, isDamaged }: Search): string {
  if (isDamaged === true) return words.damagedIndex
  return count === 0 ? words.noEntries : words.noneBefore(count)
}

function timeStep(search: NonNullable<SeekExplanation['timeIndex']>, timeText: (ms: number) => string): string {
  const { entry, count, comparisons, timestampMs, offset } = search
  if (entry === 0) return withoutEntry(search)
  return `${words.found(entry, count, comparisons)}, ${words.toOffset(timeText(timestampMs), offset)}`
}

function offsetStep(search: NonNullable<SeekExplanation['offsetIndex']>): string {
  const { entry, count, comparisons, offset, position, isDamaged } = search
  if (entry === 0) return withoutEntry(search)
  const found = `${words.found(entry, count, comparisons)}: ${words.toByte(offset, position)}`
  return isDamaged === true ? `${found}; ${words.damagedEntries}` : found
}

function recordStep({ record, problem }: SeekExplanation, to: SeekTarget, timeText: (ms: number) => string): string {
  if (record === null) return problem === null ? words.nothing : words.damaged(problem)
  const gap = 'offset' in to && record.offset !== to.offset ? words.gap(to.offset) : ''
  return words.recordAt(record.offset, timeText(record.timestampMs), record.index) + gap
}
