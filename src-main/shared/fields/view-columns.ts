// Defines the columns of the Messages table for everything that stores, prints or exports a view of a topic. A column is either built in,
// such as `offset`, or shows a field of the record, such as `customer.city`.
import type { RecordRow } from '../../contract/views/records.ts'
import { formatColumnTitle, toColumnPath } from './column-path.ts'
import { formatPath, tryParsePath } from './field-path.ts'
import { formatField, resolveField } from './record-field.ts'
import { formatRecordTime } from '../time/record-time.ts'
import { formatHeader } from '../text/text-search.ts'

export type Cell = string | number | null

interface BuiltInColumn {
  /** The id in the UI's table. It is stored in layouts, and can differ from the column's name in a saved view. */
  readonly id: string
  readonly title: string
  readonly cell: (row: RecordRow, timeZone: string) => Cell
}

/** The keys are the names of the columns in a saved view. All but `producerSequence` are also the names of fields in a query. */
export const builtInColumns = {
  timestamp: { id: 'time', title: 'Time', cell: (row, timeZone) => formatRecordTime(row.timestampMs, timeZone) },
  partition: { id: 'partition', title: 'Partition', cell: row => row.partition },
  offset: { id: 'offset', title: 'Offset', cell: row => row.offset },
  key: { id: 'key', title: 'Key', cell: row => row.key?.text ?? null },
  value: { id: 'value', title: 'Value', cell: row => row.value?.text ?? null },
  headers: { id: 'headers', title: 'Headers', cell: formatHeaders },
  size: { id: 'size', title: 'Size', cell: row => row.sizeBytes },
  leaderEpoch: {
    id: 'leaderEpoch',
    title: 'Leader epoch',
    cell: ({ batch }) => (batch === null || batch.leaderEpoch < 0 ? null : batch.leaderEpoch),
  },
  producerId: {
    id: 'producer',
    title: 'Producer / epoch',
    cell: ({ batch }) => (batch === null || batch.producerId < 0 ? null : `${batch.producerId}/${batch.producerEpoch}`),
  },
  producerSequence: {
    id: 'sequence',
    title: 'Sequence',
    cell: ({ batch }) => (batch === null || batch.sequence < 0 ? null : batch.sequence),
  },
  compression: { id: 'compression', title: 'Compression', cell: row => row.batch?.compression ?? null },
} as const satisfies Record<string, BuiltInColumn>

type BuiltInName = keyof typeof builtInColumns
export const builtInColumnNames = Object.keys(builtInColumns) as readonly BuiltInName[]

export function formatHeaders(row: RecordRow): string | null {
  if (row.headerCount === 0) return null
  const headersText = row.headers.map(header => formatHeader(header.name, header.value?.text)).join(' ')
  return row.headerCount > row.headers.length ? `${headersText} +${row.headerCount - row.headers.length}` : headersText
}

/** Whether any cell of the row shows only the start of its text. */
export function isTruncated({ key, value, headers, headerCount, fields }: RecordRow): boolean {
  const hasTruncatedField = fields.some(text => text?.endsWith('…') === true)
  const hasOmittedHeaders = headerCount > headers.length
  if (hasTruncatedField || hasOmittedHeaders) return true
  return [key, value, ...headers.map(header => header.value)].some(part => part?.truncated === true)
}

/** What a column shows: a built-in column, or the field at a path. */
export type ColumnSource = { readonly builtIn: BuiltInName } | { readonly path: string }

/** Resolves the name of a column in a saved view. Returns undefined if no column can have that name. */
export function findColumnSource(column: string): ColumnSource | undefined {
  // `producerSequence` is not part of the query language, which would read it as `value.producerSequence`.
  return column === 'producerSequence' ? { builtIn: column } : resolveAsInQuery(column)
}

function resolveAsInQuery(column: string): ColumnSource | undefined {
  const stepsOrErrorPosition = tryParsePath(column)
  const isInvalidPath = typeof stepsOrErrorPosition === 'number'
  if (isInvalidPath || stepsOrErrorPosition.length === 0) return undefined
  const field = resolveField(stepsOrErrorPosition)
  const path = toColumnPath(field)
  if (path !== undefined) return { path }
  // The field has no path, so it is metadata such as `offset`, or the whole key or value.
  const builtIn = builtInColumnNames.find(name => name === formatField(field))
  return builtIn === undefined ? undefined : { builtIn }
}

/**
 * Converts the id of a column in the UI's table to its name in a saved view:
 * - `time` → `timestamp`: a built-in column.
 * - `field customer.city` → `customer.city`: a column that the user has added.
 * - `query customer.city` → `customer.city`: a column that the table shows because the query mentions the field.
 * - `first total` → `total`: one of the value's first few fields, which the table shows by default.
 */
export function toViewColumn(id: string): string {
  const match = /^(?<kind>first|field|query) (?<name>.*)$/s.exec(id)
  if (match === null) return builtInColumnNames.find(builtIn => builtInColumns[builtIn].id === id) ?? id
  const { kind, name } = match.groups as Record<'kind' | 'name', string>
  const path = kind === 'first' ? formatPath([name]) : name
  const savedName = formatColumnTitle(path)
  // A field of the value that is called `producerSequence` needs the prefix, or it would be taken for the built-in column.
  return savedName === 'producerSequence' ? `value.${savedName}` : savedName
}
