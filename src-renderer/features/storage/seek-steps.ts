import type { SeekExplanation, SeekTarget } from '../../../src-main/contract/views/storage.ts'
import { texts } from './texts.ts'

const words = texts.seek

export interface SeekStep {
  readonly title: string
  readonly text: string
}

/** The steps that a broker takes, in order. */
export function seekSteps(found: SeekExplanation, to: SeekTarget, timeText: (ms: number) => string): SeekStep[] {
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
