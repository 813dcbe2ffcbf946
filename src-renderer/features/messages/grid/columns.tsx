import type { RecordRow, StreamsKeyView } from '../../../../src-main/contract/views/records.ts'
import { formatColumnTitle } from '../../../../src-main/shared/fields/column-path.ts'
import { formatBytes, formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { builtInColumns, formatHeaders } from '../../../../src-main/shared/fields/view-columns.ts'
import { formatWindow } from '../../../common/records/key-text.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { recordTime, type RecordTime } from '../../../widgets/display/time.ts'
import { firstFieldText, type FirstField, maxWidthPx } from './first-fields.ts'
import type { DetectedFormat, RowFormats } from './row-formats.ts'
import { texts } from '../texts.ts'
import { Marked } from './highlight.tsx'
import { PoisonMark, previewText, ValueCell } from './value-cell.tsx'
import { toAutomaticColumnId, toStoredColumnId, toTemporaryColumnId } from './column-keys.ts'

/**
 * Defines the columns of the message table. Besides the built-in columns, single fields of a record can have columns: because the
 * user has stored them for this topic, temporarily because the submitted query names them, or automatically because they are
 * among the first fields of the JSON value.
 */

const words = texts.grid

export interface MessageColumnOptions {
  readonly timeZone: string
  /** Whether all rows are from today. The date is then left out. */
  readonly isShortTime: boolean
  /** A text that describes the order of the rows. It is the time column's tooltip. */
  readonly order: string
  /** The detected formats of the keys and the values, which the column headers show. */
  readonly formats: RowFormats
  /** The paths of the stored columns, followed by those of the temporary columns. */
  readonly fields: readonly string[]
  /** How many of `fields` are stored as columns. The rest come from the query, and are temporary. */
  readonly storedCount?: number
  /** The fields that contain numbers. */
  readonly numericFields: readonly string[]
  /** The fields that get automatic columns until the user chooses some. */
  readonly firstFields: readonly FirstField[]
  /** Matches the search terms, which are highlighted in the cells. */
  readonly highlight: RegExp | null
  /** The fields that have visible columns. The value column omits them. */
  readonly inColumns?: readonly string[]
  /** The fields that are empty or repeat a column. The value column omits them too. */
  readonly redundantFields?: readonly string[]
  readonly widths?: ColumnWidths
  /** One for each of `fields`. */
  readonly fieldWidths?: readonly number[]
}

export type ColumnWidths = Readonly<Record<'time' | 'partition' | 'offset' | 'key' | 'value' | 'headers', number>>

/** The widths until rows are loaded. For the value column, which takes the remaining space, this is the minimum. */
export const defaultWidths: ColumnWidths = { time: 190, partition: 70, offset: 92, key: 130, value: 180, headers: 150 }
export const shortTimePx = 124

/** The columns that show batch metadata, which rows only have if it is requested. */
export const batchColumns = ['leaderEpoch', 'producer', 'sequence', 'compression']

export function messageColumns(options: MessageColumnOptions): readonly Column<RecordRow>[] {
  return [...positionColumns(options), ...payloadColumns(options), ...batchMetadataColumns]
}

function positionColumns({ timeZone, isShortTime, order, widths = defaultWidths }: MessageColumnOptions): Column<RecordRow>[] {
  return [
    {
      id: 'time',
      title: words.time,
      widthPx: isShortTime ? shortTimePx : widths.time,
      hint: order,
      mono: true,
      value: row => recordTime(row.timestampMs, timeZone).text,
      render: row => <TimeCell row={row} time={recordTime(row.timestampMs, timeZone, isShortTime ? 'time' : 'full')} />,
    },
    { id: 'partition', title: words.partition, widthPx: widths.partition, value: row => row.partition, render: partitionCell },
    {
      id: 'offset',
      title: words.offset,
      widthPx: widths.offset,
      align: 'end',
      mono: true,
      value: row => row.offset,
      render: row => formatCount(row.offset),
    },
  ]
}

function payloadColumns(options: MessageColumnOptions): Column<RecordRow>[] {
  const { formats, fields, firstFields, highlight, widths = defaultWidths } = options
  const { storedCount = fields.length, inColumns: fieldsWithColumns = [], redundantFields = [] } = options
  const fieldColumns = fields.map((path, index) => fieldColumn(path, index, options))
  const storedColumns = fieldColumns.slice(0, storedCount)
  const temporaryColumns = fieldColumns.slice(storedCount)
  return [
    {
      id: 'key',
      title: words.key,
      ...formatNote(formats.key),
      widthPx: widths.key,
      mono: true,
      value: row => row.key?.text ?? null,
      render: row => <KeyCell row={row} highlight={highlight} />,
    },
    ...temporaryColumns,
    ...firstFields.map(field => firstFieldColumn(field, highlight)),
    ...storedColumns,
    {
      id: 'value',
      title: words.value,
      ...formatNote(formats.value),
      widthPx: widths.value,
      grows: true,
      mono: true,
      value: row => row.value?.text ?? null,
      render: row => (
        <ValueCell row={row} highlight={highlight} fieldsWithColumns={fieldsWithColumns} redundantFields={redundantFields} />
      ),
    },
    {
      id: 'headers',
      title: words.headers,
      widthPx: widths.headers,
      mono: true,
      value: formatHeaders,
      render: row => <Marked text={formatHeaders(row) ?? ''} highlight={highlight} />,
    },
    {
      id: 'size',
      title: words.size,
      widthPx: 76,
      align: 'end',
      mono: true,
      value: row => row.sizeBytes,
      render: row => <span className="faint">{formatBytes(row.sizeBytes)}</span>,
    },
  ]
}

/** Text is the usual format, so it is not mentioned. */
const formatNote = (format: DetectedFormat | null): Pick<Column<RecordRow>, 'note' | 'hint'> =>
  format === null || format.title === 'Text' ? {} : { note: format.title, hint: format.reason }

const batchMetadataColumns: readonly Column<RecordRow>[] = [
  {
    id: 'leaderEpoch',
    title: words.leaderEpoch,
    widthPx: 92,
    align: 'end',
    mono: true,
    hiddenAtFirst: true,
    value: builtInColumns.leaderEpoch.cell,
  },
  {
    id: 'producer',
    title: words.producer,
    widthPx: 110,
    align: 'end',
    mono: true,
    hiddenAtFirst: true,
    value: builtInColumns.producerId.cell,
  },
  {
    id: 'sequence',
    title: words.sequence,
    widthPx: 84,
    align: 'end',
    mono: true,
    hiddenAtFirst: true,
    value: builtInColumns.producerSequence.cell,
  },
  {
    id: 'compression',
    title: words.codec,
    widthPx: 74,
    mono: true,
    hiddenAtFirst: true,
    value: builtInColumns.compression.cell,
  },
]

/** A field whose texts are too long for its column shares the spare width with the value. */
const toFieldSizing = (widthPx: number) => ({ widthPx, grows: widthPx >= maxWidthPx })

/** A stored or temporary column. `index` is the field's position both in the options' `fields` and in each row's. */
function fieldColumn(path: string, index: number, options: MessageColumnOptions): Column<RecordRow> {
  const { fields, storedCount = fields.length, fieldWidths, numericFields, highlight } = options
  return {
    id: index < storedCount ? toStoredColumnId(path) : toTemporaryColumnId(path),
    title: formatColumnTitle(path),
    ...(fieldWidths === undefined ? { widthPx: 100 } : toFieldSizing(fieldWidths[index] ?? 0)),
    mono: true,
    ...(numericFields.includes(path) ? { align: 'end' as const } : {}),
    value: row => row.fields[index] ?? null,
    render: row => <Marked text={row.fields[index] ?? ''} highlight={highlight} />,
  }
}

const firstFieldColumn = ({ name, widthPx, isNumeric }: FirstField, highlight: RegExp | null): Column<RecordRow> => ({
  id: toAutomaticColumnId(name),
  title: name,
  ...toFieldSizing(widthPx),
  mono: true,
  ...(isNumeric ? { align: 'end' as const } : {}),
  value: row => firstFieldText(row, name),
  render: row => <Marked text={firstFieldText(row, name) ?? ''} highlight={highlight} />,
})

const partitionCell = (row: RecordRow) => <PartitionBadge partition={row.partition} />

/** Warns about an implausible timestamp, which has a `hint`, and about one that is earlier than the previous record's. */
function TimeCell({ row, time }: { readonly row: RecordRow; readonly time: RecordTime }) {
  const { text, hint } = time
  if (hint !== undefined)
    return (
      <span className="warn" title={hint}>
        {text}
      </span>
    )
  if (!row.runsBackwards) return text
  return (
    <span title={words.runsBackwardsHint}>
      {text}{' '}
      <span className="warn" role="img" aria-label={words.runsBackwards}>
        ↶
      </span>
    </span>
  )
}

function KeyCell({ row, highlight }: { readonly row: RecordRow; readonly highlight: RegExp | null }) {
  if (row.damage !== undefined) return null
  if (row.key === null)
    return (
      <span className="faint" title={words.noKey}>
        ∅
      </span>
    )
  // Kafka Streams appends a time window to some keys. `inner` is the key without it.
  const { streamsKey } = row.key
  return (
    <>
      <PoisonMark row={row} part="key" />
      <Marked text={streamsKey?.inner ?? previewText(row.key)} highlight={highlight} />
      {streamsKey !== undefined && <KeyWindow streamsKey={streamsKey} />}
    </>
  )
}

function KeyWindow({ streamsKey }: { readonly streamsKey: StreamsKeyView }) {
  return <span className="muted"> {formatWindow(streamsKey, useTimeZone())}</span>
}
