import { useMemo } from 'react'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { GroupMember } from '../../../../src-main/contract/views/groups.ts'
import type { PartitionFlight } from '../../../../src-main/contract/views/in-flight.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { EmptyState } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { type FlightRow, buildFlightRows } from './flight.ts'
import { texts } from './texts.ts'
import styles from './share.module.css'

const words = texts.table
const dotsMax = 10
const keyCharsMax = 200

const recordName = (row: PartitionPosition): string => `${partitionName(row)} @ ${formatCount(row.offset)}`

/** Fetches one record's key. The list is virtualized, so only visible rows do this. */
function Key({ connection, topic, partition, offset }: PartitionPosition & { readonly connection: string }) {
  const [{ key: keyDecoder }] = useDecoderChoices(connection, topic)
  const { data, failure } = useCall('records.detail', { connection, topic, partition, offset, keyDecoder, valueDecoder: 'hex' })
  if (data === undefined)
    return (
      failure && (
        <span className="muted" title={failure.message}>
          {words.keyUnknown}
        </span>
      )
    )
  const text = data.key?.text?.slice(0, keyCharsMax)
  return text === undefined ? (
    <span className="muted">{data.key === null ? words.noKey : words.keyUnknown}</span>
  ) : (
    <span title={text}>{text}</span>
  )
}

function lockText({ lock, drop }: FlightRow): string {
  if (lock !== undefined) return words.lockAge(lock.ageMs, lock.ageMs + lock.leftMs)
  return drop === undefined ? words.waits : words.dropped(drop.agoMs) + words.deadLetters[drop.deadLetter]
}

function Lock(row: FlightRow) {
  const { lock } = row
  if (lock === undefined)
    return (
      <span className={styles.unlocked} title={lockText(row)}>
        {lockText(row)}
      </span>
    )
  return (
    <>
      <span className={styles.meter} data-failing={row.comesBack} aria-hidden>
        <i style={{ width: `${(100 * lock.ageMs) / (lock.ageMs + lock.leftMs)}%` }} />
      </span>
      {lockText(row)}
    </>
  )
}

const Deliveries = ({ deliveryCount, limit, comesBack, drop }: FlightRow) => (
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
  { id: 'record', title: words.record, widthPx: 170, grows: true, mono: true, value: recordName },
  {
    id: 'key',
    title: words.key,
    widthPx: 110,
    mono: true,
    isUnfiltered: true,
    value: () => null,
    render: ({ topic, partition, offset }) => <Key connection={connection} topic={topic} partition={partition} offset={offset} />,
  },
  { id: 'worker', title: words.worker, widthPx: 100, mono: true, value: row => row.worker },
  { id: 'lock', title: words.lock, widthPx: 210, mono: true, value: row => row.lock?.ageMs ?? null, render: Lock },
  { id: 'deliveries', title: words.deliveries, widthPx: 130, mono: true, value: row => row.deliveryCount, render: Deliveries },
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
  const { rows, leftOut } = useMemo(() => buildFlightRows(partitions, members), [partitions, members])
  const columns = useMemo(() => buildColumns(connection), [connection])
  return (
    <DataTable
      name={words.name}
      rowNoun={words.rowNoun}
      rows={rows}
      columns={columns}
      rowKey={row => (row.drop === undefined ? recordName(row) : `${recordName(row)} dropped`)}
      storageKey="share-flight"
      onOpen={onOpen}
      rowMenu={row => [{ label: words.open, hint: 'Enter', run: () => onOpen(row) }]}
      tools={leftOut > 0 && <span className="muted">{words.leftOut(leftOut)}</span>}
      empty={<EmptyState title={isComplete ? words.none : words.noneKnown} />}
    />
  )
}
