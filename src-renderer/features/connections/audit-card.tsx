import { useMemo } from 'react'
import type { AuditEntry } from '../../../src-main/contract/views/app.ts'
import { auditMax } from '../../../src-main/contract/limits.ts'
import { useNewest } from '../../bridge/use-stream.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import { EmptyState, FailureText } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { timeColumn } from '../../widgets/table/time-column.tsx'
import styles from './connections.module.css'
import { texts } from './texts.ts'

const words = texts.audit

/** The audit log: changes made to remote clusters, newest first. */
export function AuditCard() {
  const { items: entries, failure } = useNewest('connections.audit', {}, auditMax)
  const timeZone = useTimeZone()
  const columns = useMemo(() => buildColumns(timeZone), [timeZone])
  return (
    <section className={styles.audit} aria-label={words.table.name}>
      <h2 className={styles.auditHead}>
        {words.title} <span className="faint">{words.note(auditMax.toLocaleString('en-US'))}</span>
      </h2>
      {failure !== undefined && <FailureText failure={failure} />}
      <DataTable
        {...words.table}
        rows={entries}
        columns={columns}
        rowKey={entry => String(entry.id)}
        storageKey="connections.audit"
        empty={<EmptyState title={words.none}>{words.noneDetail}</EmptyState>}
      />
    </section>
  )
}

const tones = { done: 'good', failed: 'bad', cancelled: 'warn' } as const

const buildColumns = (timeZone: string): readonly Column<AuditEntry>[] => [
  timeColumn(timeZone, true),
  { id: 'connection', title: words.columns.connection, widthPx: 150, value: entry => entry.connectionName },
  { id: 'call', title: words.columns.call, widthPx: 150, mono: true, value: entry => entry.call },
  { id: 'target', title: words.columns.target, widthPx: 220, grows: true, value: entry => entry.target },
  {
    id: 'outcome',
    title: words.columns.outcome,
    widthPx: 100,
    value: entry => entry.outcome,
    render: entry => <Status tone={tones[entry.outcome]}>{entry.outcome}</Status>,
  },
  { id: 'message', title: words.columns.message, widthPx: 220, grows: true, value: entry => entry.message },
  { id: 'error', title: words.columns.error, widthPx: 150, mono: true, hiddenAtFirst: true, value: entry => entry.kafkaError },
  {
    id: 'took',
    title: words.columns.took,
    widthPx: 84,
    align: 'end',
    value: entry => entry.tookMs,
    render: entry => formatDuration(entry.tookMs),
  },
]
