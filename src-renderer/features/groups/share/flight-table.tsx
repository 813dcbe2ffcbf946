// The table of a share group's in-flight records. Each row is a record that a member has acquired (the row has a `lock`), that is waiting
// to be redelivered, or that was recently archived after a rejection or too many deliveries (the row has a `drop`).
import { useMemo } from 'react'
import type { PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { GroupMember } from '../../../../src-main/contract/views/groups.ts'
import type { PartitionFlight } from '../../../../src-main/contract/views/in-flight.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import { EmptyState } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { type FlightRow, buildFlightRows } from './flight.ts'
import { texts } from './texts.ts'
import { formatSeekPosition } from '../../../../src-main/shared/seek/seek-target.ts'
import styles from './share.module.css'

const tableTexts = texts.table
/** Deliveries are drawn as one dot for each allowed attempt, unless the delivery limit is higher than this. */
const dotsMax = 10
const keyCharsMax = 200

/** Fetches one record's key. The list is virtualized, so only visible rows do this. */
function KeyCell({ connection, topic, partition, offset }: PartitionPosition & { readonly connection: string }) {
  const [{ key: keyDecoder }] = useDecoderChoices(connection, topic)
  // The value is not shown, so it gets a decoder that needs no schema.
  const { data, failure } = useCall('records.detail', { connection, topic, partition, offset, keyDecoder, valueDecoder: 'hex' })
  if (data === undefined)
    return (
      failure && (
        <span className="muted" title={failure.message}>
          {tableTexts.keyUnknown}
        </span>
      )
    )
  const text = data.key?.text?.slice(0, keyCharsMax)
  return text === undefined ? (
    <span className="muted">{data.key === null ? tableTexts.noKey : tableTexts.keyUnknown}</span>
  ) : (
    <span title={text}>{text}</span>
  )
}

function formatLock({ lock, drop }: FlightRow): string {
  if (lock !== undefined) return tableTexts.lockAge(lock.ageMs, lock.ageMs + lock.leftMs)
  return drop === undefined ? tableTexts.waits : tableTexts.dropped(drop.agoMs) + tableTexts.deadLetters[drop.deadLetter]
}

/** Shows how much of the lock's duration has passed. `comesBack` marks a record that has been delivered three or more times. */
function LockCell(row: FlightRow) {
  const { lock } = row
  if (lock === undefined)
    return (
      <span className={styles.unlocked} title={formatLock(row)}>
        {formatLock(row)}
      </span>
    )
  return (
    <>
      <span className={styles.meter} data-failing={row.comesBack} aria-hidden>
        <i style={{ width: `${(100 * lock.ageMs) / (lock.ageMs + lock.leftMs)}%` }} />
      </span>
      {formatLock(row)}
    </>
  )
}

const DeliveriesCell = ({ deliveryCount, limit, comesBack, drop }: FlightRow) => (
  <>
    <span className={styles.dots} data-failing={comesBack || drop !== undefined} aria-hidden>
      {Array.from({ length: limit > dotsMax ? 0 : limit }, (_, at) => (
        <i key={at} data-used={at < deliveryCount} />
      ))}
    </span>
    {deliveryCount} of {limit}
  </>
)

const buildColumns = (connection: string): readonly Column<FlightRow>[] => [
  { id: 'record', title: tableTexts.record, widthPx: 170, grows: true, mono: true, value: formatSeekPosition },
  {
    id: 'key',
    title: tableTexts.key,
    widthPx: 110,
    mono: true,
    // Each cell loads its own key, so the table has no values to filter or sort by.
    isUnfiltered: true,
    value: () => null,
    render: ({ topic, partition, offset }) => (
      <KeyCell connection={connection} topic={topic} partition={partition} offset={offset} />
    ),
  },
  { id: 'worker', title: tableTexts.worker, widthPx: 100, mono: true, value: row => row.worker },
  { id: 'lock', title: tableTexts.lock, widthPx: 210, mono: true, value: row => row.lock?.ageMs ?? null, render: LockCell },
  {
    id: 'deliveries',
    title: tableTexts.deliveries,
    widthPx: 130,
    mono: true,
    value: row => row.deliveryCount,
    render: DeliveriesCell,
  },
]

interface FlightTableProps {
  readonly connection: string
  readonly partitions: readonly PartitionFlight[]
  readonly members: readonly GroupMember[]
  /** False if some partition's leader has not reported its state. */
  readonly isComplete: boolean
  readonly onOpen: (record: PartitionPosition) => void
}

export function FlightTable({ connection, partitions, members, isComplete, onOpen }: FlightTableProps) {
  const { rows, leftOut: omittedCount } = useMemo(() => buildFlightRows(partitions, members), [partitions, members])
  const columns = useMemo(() => buildColumns(connection), [connection])
  return (
    <DataTable
      name={tableTexts.name}
      rowNoun={tableTexts.rowNoun}
      rows={rows}
      columns={columns}
      rowKey={row => (row.drop === undefined ? formatSeekPosition(row) : `${formatSeekPosition(row)} dropped`)}
      storageKey="share-flight"
      onOpen={onOpen}
      rowMenu={row => [{ label: tableTexts.open, hint: 'Enter', run: () => onOpen(row) }]}
      tools={omittedCount > 0 && <span className="muted">{tableTexts.leftOut(omittedCount)}</span>}
      empty={<EmptyState title={isComplete ? tableTexts.none : tableTexts.noneKnown} />}
    />
  )
}
