// Parses the options of `--reset-offsets` that say where to move a group's offsets, including the CSV file of `--from-file`.
import { parseIsoDurationMs } from '../../../shared/text/amounts.ts'
import { parseIsoMs } from '../../../shared/time/parse-date.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { FailureError } from '../../../contract/failure.ts'
import { CsvParser, type CsvRow, type Separator } from '../../../shared/csv/csv-parser.ts'
import { headerNames } from '../../../shared/csv/table.ts'

interface ResetFileRow {
  readonly group: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** Reads lines with `topic,partition,offset`. For several groups, the group comes first. The first line may name these columns. */
export function readResetRows(text: string, path: string, groups: readonly string[]): readonly ResetFileRow[] {
  const rows = parseCsv(text, path)
  return rows.slice(isHeaderRow(rows[0]) ? 1 : 0).map(row => {
    const cells = row.cells.map(cell => cell.text.trim())
    const omitsGroup = cells.length === 3
    const [group = '', topic = '', partition = '', offset = ''] = omitsGroup ? [groups[0], ...cells] : cells
    const hasAllColumns = cells.length === 4 || (omitsGroup && groups.length === 1)
    const hasValidNumbers = /^\d+$/.test(partition) && /^\d+$/.test(offset)
    if (!hasAllColumns || !hasValidNumbers) {
      const expectedColumns = groups.length === 1 ? 'topic,partition,offset' : 'group,topic,partition,offset'
      throw new CommandFailure(`${path}:${row.number}: each line must be ${expectedColumns}`)
    }
    return { group, topic, partition: Number(partition), offset: Number(offset) }
  })
}

const isHeaderRow = (row: CsvRow | undefined): boolean =>
  row !== undefined && /^(?:group,)?topic,partition,offset$/i.test(headerNames(row).join(','))

/** Spreadsheets also write semicolons and tabs. This takes the separator before the last cell of the first line: `;` in `orders;0;42`. */
const detectSeparator = (text: string): Separator => (/^\s*\S.*([,;\t]) *"?\w/.exec(text)?.[1] ?? ',') as Separator

function parseCsv(text: string, path: string): readonly CsvRow[] {
  const parser = new CsvParser(detectSeparator(text))
  try {
    return [...parser.take(text), ...parser.end()]
  } catch (error) {
    throw error instanceof FailureError ? new CommandFailure(`${path}: ${error.message}`) : error
  }
}

/** The `--reset-offsets` options of `consumer-groups` and `streams-groups`. `share-groups` supports most of them. */
export const resetOptions = {
  'to-earliest': flag('to the oldest record'),
  'to-latest': flag('to the end'),
  'to-current': flag('to the committed offset'),
  'to-offset': integer('OFFSET', 'to this offset'),
  'shift-by': integer('COUNT', 'by this many records; a negative number moves back'),
  'to-datetime': text(
    'TIME',
    'to the first record at or after this time: 2026-01-31T08:00:00.000, in UTC or with a zone such as +02:00',
  ),
  'by-duration': text('PnDTnHnMnS', 'to the first record within this duration before now: PT2H30M'),
  'from-file': text('FILE', 'to the offsets in a CSV file, as --export writes them'),
  execute: flag('commit the new offsets'),
  'dry-run': flag('only print them'),
  export: flag('print them as CSV'),
}

/** The new offsets that `--reset-offsets` sets. */
export type ResetTarget =
  | { readonly kind: 'earliest' | 'latest' }
  | { readonly kind: 'current' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }
  | { readonly kind: 'time'; readonly timestampMs: number }
  | { readonly kind: 'file'; readonly path: string }

export interface ResetFlags {
  readonly 'to-earliest': boolean
  readonly 'to-latest': boolean
  readonly 'to-current': boolean
  readonly 'to-offset': number | undefined
  readonly 'shift-by'?: number | undefined
  readonly 'to-datetime': string | undefined
  readonly 'by-duration'?: string | undefined
  readonly 'from-file': string | undefined
}

const targetParsers: {
  readonly [Name in keyof ResetFlags]-?: (value: NonNullable<ResetFlags[Name]>, nowMs: number) => ResetTarget
} = {
  'to-offset': offset => ({ kind: 'offset', offset }),
  'shift-by': by => ({ kind: 'shift', by }),
  'by-duration': (value, nowMs) => ({ kind: 'time', timestampMs: nowMs - parseDurationOption(value) }),
  'to-datetime': value => ({ kind: 'time', timestampMs: parseResetTimestamp(value) }),
  'to-earliest': () => ({ kind: 'earliest' }),
  'to-latest': () => ({ kind: 'latest' }),
  'to-current': () => ({ kind: 'current' }),
  'from-file': path => ({ kind: 'file', path }),
}

/** Throws UsageFailure unless exactly one target is given. */
export function resetTarget(options: ResetFlags, nowMs: number): ResetTarget {
  // A command that does not support an option has no key for it in `options`.
  const supportedNames = (Object.keys(targetParsers) as (keyof ResetFlags)[]).filter(name => name in options)
  const givenNames = supportedNames.filter(name => options[name] !== undefined && options[name] !== false)
  const [name] = givenNames
  if (name === undefined || givenNames.length > 1)
    throw new UsageFailure(`Option [reset-offsets] takes one of these options: ${supportedNames.map(it => `[${it}]`).join(', ')}`)
  const parse = targetParsers[name] as (value: unknown, nowMs: number) => ResetTarget
  return parse(options[name], nowMs)
}

/** `2026-01-31T08:00`, optionally with seconds and milliseconds. */
const dateTimePattern = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?`
/** `Z`, `+02`, `+0200` or `+02:00`. */
const zonePattern = String.raw`Z|[+-]\d\d(?::?\d\d)?`
const timestampPattern = new RegExp(`^(${dateTimePattern})(${zonePattern})?$`)

/** Rewrites `+02` and `+0200` as `+02:00`, the form that `parseIsoMs` needs. */
function normalizeZone(zone: string): string {
  if (zone === 'Z') return zone
  const signAndHours = zone.slice(0, 3)
  const minutes = zone.slice(3).replace(':', '') || '00'
  return `${signAndHours}:${minutes}`
}

/** Parses an ISO 8601 date with a time. Without a time zone it is UTC, as in Kafka's tool. */
export function parseResetTimestamp(value: string): number {
  const match = timestampPattern.exec(value.trim())
  const [, dateTime = '', zone = 'Z'] = match ?? []
  const timestampMs = match === null ? Number.NaN : parseIsoMs(`${dateTime}${normalizeZone(zone)}`)
  if (Number.isNaN(timestampMs))
    throw new CommandFailure(`${value} is not a valid time: expected a value like 2026-01-31T08:00:00.000`)
  return timestampMs
}

/** Parses a duration such as `P1DT2H30M`, like Java. It may be negative. */
export function parseDurationOption(value: string): number {
  const ms = parseIsoDurationMs(value)
  if (ms === undefined) throw new CommandFailure(`${value} is not a valid duration: expected a value like P1DT2H30M`)
  return ms
}
