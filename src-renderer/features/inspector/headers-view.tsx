import { useMemo } from 'react'
import * as z from 'zod/mini'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { EmptyState } from '../../widgets/display/states.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { headerField, type ShowStats, statsEntries } from '../../common/records/stats-target.ts'
import { listHeaderNodes } from './field-nodes.ts'
import { FieldTreeView } from './field-tree.tsx'
import { PartView, type TextOptions } from './part-view.tsx'
import { copyHeader } from './record-actions.tsx'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { copyText } from '../../widgets/input/clipboard.ts'
import { formatBytes } from '../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'
import { findInAllTopics, findInAllTopicsLabel, loadPartQuery } from '../../common/records/find-in-all-topics.ts'

const selectedField = savedField('inspector.header', z.int(), 0, { scope: 'visit' })

const headerTexts = texts.headers
/** How much of a header's value its table cell shows. */
const headerCharsMax = 400

interface HeaderRow {
  readonly index: number
  readonly name: string
  readonly value: RecordDetail['headers'][number]['value']
}

/** A narrow table drops the columns that have a `spare` number, lowest first. */
const headerColumns: readonly Column<HeaderRow>[] = [
  { id: 'name', title: headerTexts.name, widthPx: 100, isName: true, mono: true, value: row => row.name },
  {
    id: 'value',
    title: headerTexts.value,
    widthPx: 120,
    preferredPx: 320,
    grows: true,
    mono: true,
    value: ({ value }) => (value === null ? 'null' : (value.text ?? value.failure ?? '').slice(0, headerCharsMax)),
    render: ({ value }) => (value === null ? <span className="faint">null</span> : formatHeaderPreview(value.text ?? '')),
  },
  {
    id: 'decoder',
    title: headerTexts.decoder,
    widthPx: 96,
    spare: 1,
    value: ({ value }) => (value === null ? '' : decoderTitle(value.decoder)),
  },
  {
    id: 'size',
    title: headerTexts.size,
    widthPx: 68,
    spare: 2,
    align: 'end',
    value: ({ value }) => value?.sizeBytes ?? 0,
    render: ({ value }) => formatBytes(value?.sizeBytes ?? 0),
  },
]

const formatHeaderPreview = (text: string): string => text.slice(0, headerCharsMax).replace(/\s+/g, ' ')

interface HeadersViewProps {
  readonly record: RecordId
  readonly headers: RecordDetail['headers']
  readonly options: TextOptions
  /** Shows statistics of a header across the topic's records. */
  readonly onStats: ShowStats | undefined
}

/** Lists a record's headers in a table, with the selected one in full beside or below it. In tree mode, shows them as a tree instead. */
export function HeadersView({ record, headers, options, onStats }: HeadersViewProps) {
  const [selectedIndex, setSelectedIndex] = useTabState(selectedField)
  const rows = useMemo(() => headers.map(({ name, value }, index) => ({ index, name, value })), [headers])
  const roots = useMemo(() => listHeaderNodes(headers), [headers])
  if (headers.length === 0) return <EmptyState title={headerTexts.none}>{headerTexts.noneHint}</EmptyState>
  if (options.tree !== null) return <FieldTreeView {...options.tree} label={texts.bar.headers} roots={roots} />
  const selectedHeader = rows[selectedIndex] ?? (rows[0] as HeaderRow)
  return (
    <div className={styles.headers}>
      <div className={styles.headerTable}>
        <DataTable
          name={texts.bar.headers}
          rowNoun={headerTexts.rowNoun}
          rows={rows}
          columns={headerColumns}
          rowKey={row => String(row.index)}
          storageKey="inspector-headers"
          isFitted
          selectedKey={String(selectedHeader.index)}
          onSelect={row => setSelectedIndex(row.index)}
          rowMenu={row => [
            {
              label: findInAllTopicsLabel,
              disabledReason: row.value === null ? texts.copy.isNull('value') : undefined,
              run: () => findInAllTopics(record, loadPartQuery(record, { header: row.index }, row.value, row.name)),
            },
            ...(onStats === undefined ? [] : statsEntries(headerField(row.name), onStats)),
            { label: headerTexts.copyName, run: () => void copyText(row.name, headerTexts.copiedName) },
            {
              label: headerTexts.copyValue,
              disabledReason: row.value === null ? texts.copy.isNull('value') : undefined,
              run: () => copyHeader(record, row.index),
            },
          ]}
          empty={null}
        />
      </div>
      <div className={styles.headerPart}>
        <PartView
          record={record}
          name={{ header: selectedHeader.index }}
          title={texts.part.header(selectedHeader.name)}
          part={selectedHeader.value}
          decoder="auto"
          {...options}
        />
      </div>
    </div>
  )
}
