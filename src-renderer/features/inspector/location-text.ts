import type { FilePosition, RecordCopy } from '../../../src-main/contract/views/storage.ts'
import { texts } from './texts.ts'

const words = texts.location

/** Positions as shares of the segment's length, from 0 to 1. */
export interface SegmentStrip {
  readonly entryShare: number
  readonly batchShare: number
  readonly endShare: number
}

export function segmentStrip({ segmentBytes, position, sizeBytes, index }: FilePosition): SegmentStrip {
  const share = (at: number) => Math.max(0, Math.min(1, at / Math.max(1, segmentBytes)))
  return { entryShare: share(index.position), batchShare: share(position), endShare: share(position + sizeBytes) }
}

/** The path of the segment, or of its directory if only that is known. */
export function segmentPath({ directory, file }: RecordCopy): string | null {
  if (directory === null || file === null) return directory
  const separator = directory.includes('\\') ? '\\' : '/'
  return `${directory}${separator}${file.segment}`
}

export interface Step {
  readonly title: string
  readonly text: string
}

/** The steps in which a broker finds the record. */
export function batchSteps(file: FilePosition, offset: number): readonly Step[] {
  const { index, position, sizeBytes, scannedBatches, baseOffset, lastOffset } = file
  // A broker writes index entries in groups, so those for the latest records may not be on disk yet.
  const isNewest = file.isActive && index.entry === index.entries && scannedBatches > 1
  const entry = words.entry(index.entry, index.entries, index.offset, index.position)
  return [
    { title: words.index, text: index.entry === 0 ? withoutEntry(index) : `${entry}${isNewest ? words.newerInMemory : ''}` },
    {
      title: words.scan,
      text: scannedBatches <= 1 ? words.noScan : words.skipped(scannedBatches - 1, position - index.position),
    },
    { title: words.batch, text: words.batchStep(position, sizeBytes, baseOffset, lastOffset) },
    { title: words.record, text: words.recordStep(offset - baseOffset) },
  ]
}

const withoutEntry = ({ entries }: FilePosition['index']): string => (entries === 0 ? words.noEntries : words.noneBefore(entries))
