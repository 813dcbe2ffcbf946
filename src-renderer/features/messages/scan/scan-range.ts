import { texts } from '../texts.ts'
import { texts as scanTexts } from './texts.ts'
import type { ScanRequest } from './scan-runs.ts'

const words = scanTexts.scanRange

export type ScanRange = Pick<ScanRequest, 'partitions' | 'start' | 'untilMs'>

/** Whether the range covers the whole topic. */
export const isWholeTopic = ({
  partitions,
  start,
  untilMs,
}: Pick<ScanRange, 'start' | 'untilMs'> & { readonly partitions?: readonly number[] | null | undefined }): boolean =>
  (partitions ?? null) === null && (untilMs ?? null) === null && (start.kind === 'newest' || start.kind === 'oldest')

/** The same scan over the whole topic, starting at the same end. */
export const overWholeTopic = (request: ScanRequest): ScanRequest => ({
  ...request,
  partitions: null,
  start: { kind: request.start.kind === 'oldest' ? 'oldest' : 'newest' },
  untilMs: null,
})

/** For example `Whole topic` or `Partition 1, from offset 200`. `timeText` formats a time in the chosen zone. */
export function rangeTitle(range: ScanRange, timeText: (ms: number) => string): string {
  const { partitions, untilMs } = range
  const partitionText =
    (partitions ?? null) === null
      ? ''
      : partitions?.length === 1
        ? words.partition(partitions[0] as number)
        : texts.view.someOf(partitions?.length ?? 0)
  const until = (untilMs ?? null) === null ? '' : words.until(timeText(untilMs as number))
  const text = [partitionText, startText(range.start, timeText), until].filter(Boolean).join(', ')
  return text === '' ? words.wholeTopic : `${text.slice(0, 1).toUpperCase()}${text.slice(1)}`
}

function startText(start: ScanRange['start'], timeText: (ms: number) => string): string {
  switch (start.kind) {
    case 'newest':
    case 'oldest':
      return ''
    case 'offset':
      return words.fromOffset(start.offset)
    case 'offsets':
      return words.fromOffsets
    case 'time':
      return words.from(timeText(start.timestampMs))
  }
}
