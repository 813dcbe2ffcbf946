// The columns that only a list of several topics has.
import { createContext, useContext } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'
import { Name } from '../../../widgets/display/name.tsx'
import { type Column, estimateNameWidth } from '../../../widgets/table/column.ts'
import type { PreviewOptions } from '../grid/columns/field-previews.ts'
import { ValueCell } from '../grid/value-cell.tsx'
import { measureWaits } from './match-waits.ts'
import styles from './topic-set.module.css'
import { topicFieldName } from '../../../../src-main/contract/fields/record-field.ts'

/** A context, so that new rows don't change the columns, which would render all cells again. */
export const WaitsContext = createContext(measureWaits([]))

/** *Wait* describes the list and not a record, so it is neither sorted, exported nor saved. */
export const isDerivedColumn = (id: string): boolean => id === 'wait'

export interface SetColumns {
  readonly hasWaits: boolean
  readonly hasMatches: boolean
}

interface SetColumnOptions extends SetColumns {
  readonly topics: readonly string[]
  readonly roomPx: number
}

const topicShareMax = 0.28
const valueShareMin = 0.37

export function addSetColumns(columns: readonly Column<RecordRow>[], options: SetColumnOptions): Column<RecordRow>[] {
  return columns.flatMap(({ note: _mixedFormats, ...column }) => {
    // The query may name the topic, which has a column already.
    if (column.title === topicFieldName) return []
    if (column.id === 'time') return [column, ...(options.hasWaits ? [waitColumn] : []), buildTopicColumn(options)]
    if (column.id === 'value')
      return [{ ...column, widthPx: Math.max(column.widthPx, Math.round(options.roomPx * valueShareMin)) }]
    return [column]
  })
}

const buildTopicColumn = ({ topics, roomPx }: SetColumnOptions): Column<RecordRow> => ({
  id: topicFieldName,
  title: 'Topic',
  widthPx: Math.round(Math.max(110, Math.min(estimateNameWidth(topics), roomPx * topicShareMax))),
  value: row => row.topic ?? null,
  render: ({ topic = '' }) => (
    <span className={styles.topic}>
      <i style={{ background: partitionColour(topics.indexOf(topic)) }} />
      <Name name={topic} siblings={topics} />
    </span>
  ),
})

const waitColumn: Column<RecordRow> = {
  id: 'wait',
  title: 'Wait',
  hint: 'The time since the previous match, by the records’ timestamps. The clocks of their producers may disagree.',
  widthPx: 102,
  align: 'end',
  mono: true,
  value: () => null,
  render: row => <WaitCell row={row} />,
}

function WaitCell({ row }: { readonly row: RecordRow }) {
  const { msByRow, longest } = useContext(WaitsContext)
  const ms = msByRow.get(row)
  if (ms === undefined) return null
  const text = `${ms < 0 ? '−' : '+'}${formatDuration(Math.abs(ms))}`
  return (
    <span className={longest?.to === row ? styles.longest : 'muted'} title={text}>
      {text}
    </span>
  )
}

/** Lets the value column make up for the columns that have been dropped, and names the matched fields in its tooltip. */
export const adaptValueColumn = (
  shown: readonly Column<RecordRow>[],
  preview: PreviewOptions,
  highlight: RegExp | null,
): Column<RecordRow>[] =>
  shown.map(column => {
    if (column.id !== 'value') return column
    const render = (row: RecordRow) => (
      <span title={formatMatchedFields(row)}>
        <ValueCell row={row} highlight={highlight} preview={preview} />
      </span>
    )
    return { ...column, render }
  })

const formatMatchedFields = ({ matchedFields = [] }: RecordRow): string | undefined =>
  matchedFields.length === 0 ? undefined : matchedFields.map(({ field, text }) => `Matched in ${field}: ${text}`).join('\n')
