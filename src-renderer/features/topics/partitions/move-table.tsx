// The table in the reassignment dialog. It has a *line* for each partition: its current replicas, its new replicas, which the user can
// edit, and the bytes that the move would copy.
import { useState } from 'react'
import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { formatBytes } from '../../../../src-main/shared/text/numbers.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import type { MoveLine } from './reassignment-moves.ts'
import styles from '../topics.module.css'
import { texts } from '../texts.ts'

const words = texts.reassign

/** The most rows to show. The plan still applies to all partitions. */
const shownMax = 200

interface MoveTableProps {
  readonly lines: readonly MoveLine[]
  /** Called with the text that the user has typed for a partition's new replicas, such as `2, 3, 1`. */
  readonly onType: (partition: number, text: string) => void
}

export function MoveTable({ lines, onType }: MoveTableProps) {
  const [onlyChanged, setOnlyChanged] = useState(false)
  const changedCount = lines.filter(line => line.isChanged).length
  const listedLines = onlyChanged ? lines.filter(line => line.isChanged || line.error !== undefined) : lines
  return (
    <section aria-label={words.plan} className={styles.form}>
      <div className={styles.sectionHead}>
        <h3>{words.plan}</h3>
        <span className="muted" role="status">
          {words.moving(changedCount, lines.length)}
        </span>
        <span className="grow" />
        <Checkbox label={words.onlyMoving} checked={onlyChanged} onChange={setOnlyChanged} />
      </div>
      <div className={styles.moves} tabIndex={-1}>
        <table aria-label={words.plan}>
          <thead>
            <tr>
              <th scope="col">{words.columns.partition}</th>
              <th scope="col">{words.columns.current}</th>
              <th scope="col">{words.columns.planned}</th>
              <th scope="col" className={styles.right}>
                {words.columns.copy}
              </th>
            </tr>
          </thead>
          <tbody>
            {listedLines.slice(0, shownMax).map(line => (
              <MoveRow key={line.partition} line={line} onType={onType} />
            ))}
          </tbody>
        </table>
        {listedLines.length > shownMax && <p className="muted">{words.more(listedLines.length - shownMax)}</p>}
      </div>
    </section>
  )
}

function MoveRow({ line, onType }: { readonly line: MoveLine; readonly onType: MoveTableProps['onType'] }) {
  return (
    <tr className={line.isChanged ? styles.changedRow : undefined}>
      <td className={styles.cell}>
        <PartitionBadge partition={line.partition} />
      </td>
      <td className={`${styles.cell} ${styles.ids}`}>{line.from.join(', ')}</td>
      <td>
        <TextField
          label={words.replicasOf(line.partition)}
          hideLabel
          mono
          value={line.text}
          error={line.error}
          onChange={text => onType(line.partition, text)}
        />
      </td>
      <td className={`${styles.cell} ${styles.right} ${styles.ids}`}>{line.isChanged ? formatBytes(line.bytes) : ''}</td>
    </tr>
  )
}
