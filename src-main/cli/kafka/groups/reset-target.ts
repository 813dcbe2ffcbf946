import { parseIsoDurationMs } from '../../../shared/text/amounts.ts'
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
  const rows = csvRows(text, path)
  return rows.slice(isHead(rows[0]) ? 1 : 0).map(row => {
    const cells = row.cells.map(cell => cell.text.trim())
    const [group = '', topic = '', partition = '', offset = ''] = cells.length === 3 ? [groups[0], ...cells] : cells
    const isRow =
      (cells.length === 4 || (cells.length === 3 && groups.length === 1)) && /^\d+$/.test(partition) && /^\d+$/.test(offset)
    if (!isRow) {
      const requested = groups.length === 1 ? 'topic,partition,offset' : 'group,topic,partition,offset'
      throw new CommandFailure(`${path}:${row.number}: each line must be ${requested}`)
    }
    return { group, topic, partition: Number(partition), offset: Number(offset) }
  })
}

const isHead = (row: CsvRow | undefined): boolean =>
  row !== undefined && /^(?:group,)?topic,partition,offset$/i.test(headerNames(row).join(','))

/** Spreadsheets also write semicolons and tabs. The separator is the character before the last number or name of the first line. */
const separatorOf = (text: string): Separator => (/^\s*\S.*([,;\t]) *"?\w/.exec(text)?.[1] ?? ',') as Separator

function csvRows(text: string, path: string): readonly CsvRow[] {
  const parser = new CsvParser(separatorOf(text))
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

const readers: {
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
  const names = (Object.keys(readers) as (keyof ResetFlags)[]).filter(name => name in options)
  const given = names.filter(name => options[name] !== undefined && options[name] !== false)
  const [name] = given
  if (name === undefined || given.length > 1)
    throw new UsageFailure(`Option [reset-offsets] takes one of these options: ${names.map(it => `[${it}]`).join(', ')}`)
  const read = readers[name] as (value: unknown, nowMs: number) => ResetTarget
  return read(options[name], nowMs)
}

/** Parses an ISO 8601 date with a time. Without a time zone it is UTC, as in Kafka's tool. */
export function parseResetTimestamp(value: string): number {
  const input = /^(\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?)(Z|[+-]\d\d(?::?\d\d)?)?$/.exec(value.trim())
  const [, time = '', zone = 'Z'] = input ?? []
  const minutes = zone === 'Z' ? 'Z' : `${zone.slice(0, 3)}:${zone.slice(3).replace(':', '') || '00'}`
  const timestampMs = input === null ? Number.NaN : Date.parse(`${time}${minutes}`)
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
