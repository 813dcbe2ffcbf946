import { useMemo } from 'react'
import type { ResetResult } from '../../../../src-main/contract/views/resets.ts'
import { formatCount } from '../../../widgets/format.ts'
import { PartitionBadge, Status } from '../../../widgets/marks.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { partitionKey } from './reset-form.ts'
import { signed } from './plan-grid.tsx'
import { texts } from '../texts.ts'
import { texts as resetTexts } from './texts.ts'
import styles from './reset.module.css'

const words = resetTexts.reset

type OutcomeRow = ResetResult['rows'][number]

const numberColumn = (id: 'before' | 'after', title: string): Column<OutcomeRow> => ({
  id,
  title,
  widthPx: 120,
  align: 'end',
  mono: true,
  value: row => row[id],
  render: row => (row[id] === null ? <span className="muted">{words.none}</span> : formatCount(row[id])),
})

const deltaOf = ({ before, after }: OutcomeRow) => (before === null || after === null ? null : after - before)

const columns: readonly Column<OutcomeRow>[] = [
  { id: 'topic', title: texts.partitions.topic, widthPx: 160, grows: true, mono: true, value: ({ topic }) => topic },
  {
    id: 'partition',
    title: texts.partitions.partition,
    widthPx: 84,
    value: ({ partition }) => partition,
    render: ({ partition }) => <PartitionBadge partition={partition} />,
  },
  numberColumn('before', words.before),
  numberColumn('after', words.after),
  {
    id: 'delta',
    title: words.change,
    widthPx: 110,
    align: 'end',
    mono: true,
    value: deltaOf,
    render: row => {
      const delta = deltaOf(row)
      return delta === null ? '—' : signed(delta)
    },
  },
  {
    id: 'outcome',
    title: words.result,
    widthPx: 220,
    value: ({ error }) => error ?? words.moved,
    render: ({ error }) => <Status tone={error === null ? 'good' : 'bad'}>{error ?? words.moved}</Status>,
  },
]

/** Shows the offsets that the coordinator reports after the reset. */
export function ResetOutcome({ result, isUndo }: { readonly result: ResetResult; readonly isUndo: boolean }) {
  const failed = useMemo(() => result.rows.filter(row => row.error !== null).length, [result.rows])
  const stays = result.rows.length - failed - result.undo.length
  return (
    <section aria-label={words.outcome} className={styles.plan}>
      <p role="status">
        {(isUndo ? words.undone : words.applied)(result.rows.length - failed)}
        {failed > 0 && <b className="bad">{words.failed(failed)}</b>}
        {!isUndo && stays > 0 && words.notUndone(stays)}
      </p>
      <div className={styles.grid}>
        <DataTable
          name={isUndo ? words.undoTable : words.resetTable}
          rowNoun={texts.partitions.rowNoun}
          rows={result.rows}
          columns={columns}
          rowKey={partitionKey}
          storageKey="reset-outcome"
          empty={null}
        />
      </div>
    </section>
  )
}
