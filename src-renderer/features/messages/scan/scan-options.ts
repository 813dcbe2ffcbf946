import type { ReadContext } from '../reading/read-context.ts'
import type { MenuEntry } from '../../../widgets/menu.tsx'
import { texts } from './texts.ts'
import type { ScanFilter } from './filter-draft.ts'
import type { ScanRange } from './scan-range.ts'
import type { ScanRequest } from './scan-runs.ts'

const words = texts.scanRange

const scanOrigins = ['view', 'oldest', 'newest'] as const
const hitsChoices = [1_000, 10_000, 100_000] as const

export interface ScanOptions {
  readonly from: (typeof scanOrigins)[number]
  readonly hitsMax: number
}

export const firstScanOptions: ScanOptions = { from: 'view', hitsMax: 1_000 }

export const isScanOptions = (value: unknown): value is ScanOptions =>
  typeof value === 'object' &&
  value !== null &&
  scanOrigins.some(origin => origin === (value as ScanOptions).from) &&
  hitsChoices.some(count => count === (value as ScanOptions).hitsMax)

/** The range that a scan with these options covers. */
export const scanRange = (context: ReadContext, options: ScanOptions): ScanRange => ({
  partitions: context.partitions === null ? null : [...context.partitions],
  start: options.from === 'view' ? context.start : { kind: options.from },
  untilMs: options.from === 'view' ? context.untilMs : null,
})

/** The input for `records.scan`. */
export function scanInput(
  context: ReadContext,
  filter: ScanFilter,
  options: ScanOptions,
  fields: readonly string[] | undefined,
): ScanRequest {
  const { connection, topic, isolation, keyDecoder, valueDecoder } = context
  return {
    connection,
    topic,
    ...scanRange(context, options),
    isolation,
    keyDecoder,
    valueDecoder,
    filter,
    hitsMax: options.hitsMax,
    ...(fields === undefined ? {} : { fields }),
  }
}

/** Describes where the scan starts and ends. `timeText` formats a time in the chosen zone. */
export function rangeText(context: ReadContext, options: ScanOptions, timeText: (ms: number) => string): string {
  const start = options.from === 'view' ? context.start : { kind: options.from }
  const until = options.from === 'view' && context.untilMs !== null ? `, ${words.until(timeText(context.untilMs))}` : ''
  return `${startText(start, timeText)}${until}`
}

function startText(start: ReadContext['start'], timeText: (ms: number) => string): string {
  switch (start.kind) {
    case 'newest':
      return words.wholeNewest
    case 'oldest':
      return words.wholeOldest
    case 'offset':
      return words.fromOffset(start.offset)
    case 'offsets':
      return words.fromOffsets
    case 'time':
      return words.from(timeText(start.timestampMs))
  }
}

export function optionEntries(options: ScanOptions, viewText: string, onChange: (options: ScanOptions) => void): MenuEntry[] {
  const origin = (from: ScanOptions['from'], label: string): MenuEntry => ({
    kind: 'check',
    label,
    checked: options.from === from,
    run: () => onChange({ ...options, from }),
  })
  return [
    { kind: 'title', label: words.title },
    origin('view', words.asTable(viewText)),
    origin('oldest', words.oldestFirst),
    origin('newest', words.newestFirst),
    { kind: 'separator' },
    { kind: 'title', label: words.stopAfter },
    ...hitsChoices.map(
      (hitsMax): MenuEntry => ({
        kind: 'check',
        label: words.records(hitsMax),
        checked: options.hitsMax === hitsMax,
        run: () => onChange({ ...options, hitsMax }),
      }),
    ),
  ]
}
