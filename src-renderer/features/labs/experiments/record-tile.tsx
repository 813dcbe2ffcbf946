import { Popover } from 'radix-ui'
import type { ComponentProps } from 'react'
import type { LabPosition, LabRecord } from '../../../../src-main/contract/views/labs.ts'
import { useConnection } from '../../../common/cluster/connections.ts'
import { openRecordHistory } from '../../../navigation/record-history.ts'
import styles from './picture.module.css'
import { texts } from './texts.ts'

const words = texts.record

interface RecordTileProps extends ComponentProps<'button'> {
  readonly record: LabPosition | LabRecord
  /** The id of the connection to the cluster on which the lab was run. It no longer exists once the run's records are deleted. */
  readonly connection: string | undefined
}

/**
 * A button that stands for one record in a lab's diagram, and opens that record's history. Running a lab again deletes the earlier
 * records. The tile then opens a popover with what was observed of its record.
 */
export function RecordTile({ record, connection, ...button }: RecordTileProps) {
  const labConnection = useConnection(connection ?? '')
  const details = describeRecord(record)
  if (labConnection !== undefined)
    return (
      <button
        type="button"
        {...button}
        title={`${words.open}\n${details}`}
        onClick={() => openRecordHistory(labConnection.id, record)}
      />
    )
  return (
    <Popover.Root>
      <Popover.Trigger {...button} />
      <Popover.Portal>
        <Popover.Content className={styles.record} side="bottom" sideOffset={6} aria-label={words.deleted}>
          <strong>{words.deleted}</strong>
          <p>{words.runAgain}</p>
          <p className="muted">{details}</p>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
}

/** A record's position, and the batch header fields that brokers base their decisions on. */
function describeRecord(record: LabPosition | LabRecord): string {
  const { topic, partition, offset, leaderEpoch } = record
  const parts = [topic, `partition ${partition}`, `offset ${offset}`]
  if (leaderEpoch !== undefined) parts.push(`leader epoch ${leaderEpoch}`)
  const producer = 'producer' in record ? record.producer : null
  if (producer !== null) parts.push(`producer id ${producer.id}`, `producer epoch ${producer.epoch}`)
  if (producer !== null && producer.sequence >= 0) parts.push(`sequence number ${producer.sequence}`)
  return parts.join(', ')
}
