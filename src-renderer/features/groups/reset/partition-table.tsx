import { DataTable, type DataTableProps } from '../../../widgets/table/data-table.tsx'
import { texts } from '../texts.ts'
import styles from './reset.module.css'

/** This many rows fit without scrolling, and so need no filter. */
const fittedRowsMax = 8

/** The partitions of a reset's plan or outcome. */
export function PartitionTable<Row>(props: Omit<DataTableProps<Row>, 'rowNoun' | 'isFitted'>) {
  const isFitted = props.rows.length <= fittedRowsMax
  // A short table has no column picker. It stores its settings separately, so that it doesn't inherit columns hidden in a long table.
  const storageKey = isFitted ? `${props.storageKey}-short` : props.storageKey
  return (
    <div className={styles.grid} data-fitted={isFitted}>
      <DataTable {...props} key={storageKey} storageKey={storageKey} rowNoun={texts.partitions.rowNoun} isFitted={isFitted} />
    </div>
  )
}
