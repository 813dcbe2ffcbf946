import { useState } from 'react'
import { formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import type { PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import { type PartitionFlight, countRunRecords } from '../../../../src-main/contract/views/in-flight.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { usePaged } from '../../../widgets/layout/use-paged.tsx'
import { type StripCell, buildCells, comesBack, countByStatus, type RecordStatus } from './flight.ts'
import { texts } from './texts.ts'
import styles from './share.module.css'

export interface PartitionStrip {
  readonly topic: string
  readonly partition: number
  /** Undefined if the leader has not reported it. */
  readonly flight: PartitionFlight | undefined
}

type Open = (record: PartitionPosition) => void

const tallMax = 3
const shownMax = 6
export const countedStatuses = ['held', 'done', 'waiting', 'dropped'] as const
/** Ensures that no state is conveyed by color alone. Available records are outlined, and acquired ones are filled. */
export const signs: Readonly<Record<RecordStatus, string>> = { held: '', waiting: '', done: '✓', dropped: '×', empty: '·' }

/** Ranks how busy a partition is. The ranks are coarse, so that the set of visible partitions doesn't change with every poll. */
function rank({ flight }: PartitionStrip): number {
  if (flight === undefined) return 0
  if (flight.runs.some(comesBack)) return 3
  return flight.readableEndOffset > flight.startOffset ? 2 : 1
}

/** Draws a strip of records for each partition. The table below offers the same records to keyboard users. */
export function Strips({ strips, onOpen }: { readonly strips: readonly PartitionStrip[]; readonly onOpen: Open }) {
  const [showsAll, setShowsAll] = useState(false)
  const busiest = new Set(strips.toSorted((a, b) => rank(b) - rank(a)).slice(0, shownMax))
  const [shown, moreButton] = usePaged(strips.filter(it => showsAll || busiest.has(it)))
  return (
    <section aria-label={texts.strips} className={styles.strips} data-chart data-tall={strips.length <= tallMax}>
      {strips.length > shownMax && (
        <div>
          <Button aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? texts.showFewer : texts.showAll(strips.length)}
          </Button>
        </div>
      )}
      {shown.map(strip => (
        <div key={partitionName(strip)} className={styles.strip}>
          <div className={styles.name}>
            <PartitionBadge partition={strip.partition} />
            <span className="muted cut" title={strip.topic}>
              {strip.topic}
            </span>
          </div>
          {strip.flight === undefined ? (
            <p className={styles.nothing}>{texts.unknown}</p>
          ) : (
            <Cells flight={strip.flight} onOpen={onOpen} />
          )}
        </div>
      ))}
      {moreButton}
    </section>
  )
}

function Cells({ flight, onOpen }: { readonly flight: PartitionFlight; readonly onOpen: Open }) {
  const cells = buildCells(flight)
  const first = cells[0]
  const last = cells.at(-1)
  if (first === undefined || last === undefined) return <p className={styles.nothing}>{texts.allDone(flight.startOffset)}</p>
  const counts = countByStatus([{ ...flight, dropped: [] }])
  const summary = countedStatuses.map(status => `${texts.looks[status]}: ${plural(counts[status], 'record')}`).join(', ')
  return (
    <>
      <div className={styles.cells} role="img" aria-label={`${partitionName(flight)}. ${summary}`}>
        {cells.map(cell => (
          <i
            key={cell.firstOffset}
            data-look={cell.status}
            data-comes-back={cell.comesBack}
            title={describeCell(cell)}
            onClick={() => onOpen({ topic: flight.topic, partition: flight.partition, offset: cell.offset })}
          >
            {signs[cell.status] || (cell.deliveryCount > 1 && cell.deliveryCount)}
          </i>
        ))}
      </div>
      <div className={styles.scale} style={{ width: `${cells.length * 2}%` }}>
        <span>{formatCount(first.firstOffset)}</span>
        {countRunRecords(first) > 1 && <span>{texts.perCell(countRunRecords(first))}</span>}
        {cells.length > 1 && <span>{formatCount(last.lastOffset)}</span>}
      </div>
    </>
  )
}

function describeCell({ offset, status, deliveryCount }: StripCell): string {
  const state = `${formatCount(offset)}: ${texts.looks[status]}`
  return deliveryCount === 0 ? state : `${state}, ${texts.delivered(deliveryCount)}`
}
