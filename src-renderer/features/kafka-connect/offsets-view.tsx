import { useState } from 'react'
import type { ConnectorDetail, ConnectorOffset } from '../../../src-main/contract/views/connect.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { ChangeDialog } from '../../common/changes/change-dialog.tsx'
import { Banner, EmptyState, Loaded } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import type { ConnectorActions } from './connector-actions.tsx'
import { ConnectorOffsetDialog } from './connector-offset-dialog.tsx'
import { formatConnectorOffset, parseSinkOffset } from '../../../src-main/shared/connector-values.ts'
import type { WorkersKafkaCluster } from './use-workers-kafka-cluster.ts'
import styles from './connect.module.css'
import { texts } from './texts.ts'
import { OffsetLink } from '../../navigation/position-link.tsx'

const words = texts.offsets
const refreshMs = 5_000

interface OffsetsViewProps {
  readonly connection: string
  readonly detail: ConnectorDetail
  /** The Kafka cluster that the Connect workers use. `isSame` says whether it is this connection's cluster. */
  readonly kafka: WorkersKafkaCluster
  readonly actions: ConnectorActions
}

/** The dialog to show: for adding an offset, for changing one, or for confirming that all offsets are reset. */
type DialogRequest =
  | { readonly kind: 'add' }
  | { readonly kind: 'change'; readonly offset: ConnectorOffset }
  | { readonly kind: 'reset' }

/**
 * Shows and edits a connector's offsets: its position in its topics (sink) or in the external system (source). Kafka Connect allows changes
 * only while the connector is stopped.
 */
export function ConnectorOffsetsView({ connection, detail, kafka, actions }: OffsetsViewProps) {
  const { name: connector } = detail
  const isSink = detail.type === 'sink'
  const isStopped = detail.state === 'STOPPED'
  const offsets = useCall('connect.offsets', { connection, connector }, { refreshMs })
  const [dialogRequest, openDialog] = useState<DialogRequest | null>(null)
  const disabledReason = actions.readOnly ?? (isStopped ? undefined : words.mustStop)
  const linkedConnection = kafka.isSame === true ? connection : null
  const onClose = () => openDialog(null)
  const onChangeOffset = (offset: ConnectorOffset) => openDialog({ kind: 'change', offset })
  const tools = (
    <>
      <Button disabledReason={disabledReason} onClick={() => openDialog({ kind: 'add' })}>
        {words.set}
      </Button>
      <Button disabledReason={disabledReason} onClick={() => openDialog({ kind: 'reset' })}>
        {words.reset}
      </Button>
    </>
  )
  return (
    <>
      {!isStopped && <MustStopBanner connector={connector} actions={actions} />}
      <Loaded state={offsets}>
        {rows => (
          <DataTable
            {...words.table}
            rows={rows}
            tools={tools}
            columns={buildColumns({ linkedConnection, isSink, disabledReason, onChangeOffset })}
            rowKey={row => row.partition}
            storageKey="connector.offsets"
            initialSorting={{ column: 'partition', descending: false }}
            onOpen={row => disabledReason === undefined && onChangeOffset(row)}
            empty={<EmptyState title={words.none} />}
          />
        )}
      </Loaded>
      {dialogRequest?.kind === 'reset' && (
        <ChangeDialog
          connection={connection}
          change={{ kind: 'connect.resetOffsets', connector }}
          title={words.resetTitle(connector)}
          action={words.resetAction}
          onClose={onClose}
        />
      )}
      {dialogRequest !== null && dialogRequest.kind !== 'reset' && (
        <ConnectorOffsetDialog
          connection={connection}
          connector={connector}
          isSink={isSink}
          onClose={onClose}
          currentOffset={dialogRequest.kind === 'change' ? formatConnectorOffset(dialogRequest.offset, isSink) : undefined}
        />
      )}
    </>
  )
}

/** Explains why the offsets cannot be changed, and offers to stop the connector. */
function MustStopBanner({ connector, actions }: { readonly connector: string; readonly actions: ConnectorActions }) {
  const stopButton = (
    <Button disabledReason={actions.readOnly} onClick={() => actions.openDialog({ kind: 'stop', connector })}>
      {texts.actions.stop}…
    </Button>
  )
  return (
    <Banner tone="info" actions={stopButton}>
      {words.mustStop}
    </Banner>
  )
}

interface ColumnOptions {
  /** A sink's offset links to its record in this connection. Null unless the workers are known to use the connection's cluster. */
  readonly linkedConnection: string | null
  readonly isSink: boolean
  readonly disabledReason: string | undefined
  readonly onChangeOffset: (row: ConnectorOffset) => void
}

const buildColumns = ({
  linkedConnection,
  isSink,
  disabledReason,
  onChangeOffset,
}: ColumnOptions): readonly Column<ConnectorOffset>[] => [
  {
    id: 'partition',
    title: words.columns.partition,
    widthPx: 260,
    grows: true,
    mono: true,
    value: row => formatConnectorOffset(row, isSink).partition,
  },
  {
    id: 'offset',
    title: words.columns.offset,
    widthPx: 260,
    grows: true,
    mono: true,
    // A sink's offsets are sorted as numbers. A source's offsets are JSON text.
    value: row => (isSink ? parseSinkOffset(row)?.offset : undefined) ?? row.offset,
    render(row) {
      const sinkOffset = isSink ? parseSinkOffset(row) : undefined
      if (sinkOffset === undefined || linkedConnection === null) return formatConnectorOffset(row, isSink).offset
      return <OffsetLink connection={linkedConnection} offset={sinkOffset.offset} record={sinkOffset} />
    },
  },
  {
    id: 'actions',
    title: words.columns.actions,
    widthPx: 100,
    value: () => null,
    render: row => (
      <Button
        tone="quiet"
        className={styles.inRow}
        disabledReason={disabledReason}
        aria-label={words.changeOf(formatConnectorOffset(row, isSink).partition)}
        onClick={() => onChangeOffset(row)}
      >
        {words.change}
      </Button>
    ),
  },
]
