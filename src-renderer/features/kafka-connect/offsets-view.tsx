import { useState } from 'react'
import type { ConnectorDetail, ConnectorOffset } from '../../../src-main/contract/views/connect.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { TextArea, TextField } from '../../widgets/controls/fields.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { Banner, EmptyState, Loaded } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import type { ConnectorActions } from './connector-actions.tsx'
import { formatConnectorOffset, parseSinkOffset, parseConnectorOffset } from './connector-offsets.ts'
import type { WorkersKafkaCluster } from './use-workers-kafka-cluster.ts'
import styles from './connect.module.css'
import { texts } from './texts.ts'

const words = texts.offsets
const refreshMs = 5_000

function showWarning(warning: string | null): void {
  if (warning !== null) toast({ level: 'warning', title: words.mayHaveMore, detail: warning })
}

interface OffsetsViewProps {
  readonly connection: string
  readonly detail: ConnectorDetail
  /** The Kafka cluster that the Connect workers use. `isSame` says whether it is this connection's cluster. */
  readonly kafka: WorkersKafkaCluster
  readonly actions: ConnectorActions
}

/**
 * Shows and edits a connector's offsets, in its topics (sink) or in the external system (source). Connect allows changes only while the
 * connector is stopped. There are dialogs to change an existing offset, to add a `new` one, and to `reset` all.
 */
export function ConnectorOffsetsView({ connection, detail, kafka, actions }: OffsetsViewProps) {
  const { name: connector } = detail
  const isSink = detail.type === 'sink'
  const isStopped = detail.state === 'STOPPED'
  const offsets = useCall('connect.offsets', { connection, connector }, { refreshMs })
  const [dialogRequest, openDialog] = useState<ConnectorOffset | 'new' | 'reset' | null>(null)
  const disabledReason = actions.readOnly ?? (isStopped ? undefined : words.mustStop)
  const linkedConnection = kafka.isSame === true ? connection : null
  const onClose = () => openDialog(null)
  const reset = () => bridge.call('connect.resetOffsets', { connection, connector }).then(showWarning).then(offsets.reload)
  const stopButton = (
    <Button disabledReason={actions.readOnly} onClick={() => actions.openDialog({ kind: 'stop', connector })}>
      {texts.actions.stop}…
    </Button>
  )
  const tools = (
    <>
      <Button disabledReason={disabledReason} onClick={() => openDialog('new')}>
        {words.set}
      </Button>
      <Button disabledReason={disabledReason} onClick={() => openDialog('reset')}>
        {words.reset}
      </Button>
    </>
  )
  return (
    <>
      {!isStopped && (
        <Banner tone="info" actions={stopButton}>
          {words.mustStop}
        </Banner>
      )}
      <Loaded state={offsets}>
        {rows => (
          <DataTable
            {...words.table}
            rows={rows}
            tools={tools}
            columns={buildColumns({ linkedConnection, isSink, disabledReason, openDialog })}
            rowKey={row => row.partition}
            storageKey="connector.offsets"
            initialSorting={{ column: 'partition', descending: false }}
            onOpen={row => disabledReason === undefined && openDialog(row)}
            empty={<EmptyState title={words.none} />}
          />
        )}
      </Loaded>
      <ConfirmDialog
        title={words.resetTitle(connector)}
        isOpen={dialogRequest === 'reset'}
        action={words.resetAction}
        typeToConfirm={connector}
        run={reset}
        onClose={onClose}
      >
        {words.resetWhat(isSink)}
      </ConfirmDialog>
      {dialogRequest !== null && dialogRequest !== 'reset' && (
        <OffsetDialog
          connection={connection}
          connector={connector}
          isSink={isSink}
          onClose={onClose}
          currentOffset={dialogRequest === 'new' ? undefined : formatConnectorOffset(dialogRequest, isSink)}
          onSaved={offsets.reload}
        />
      )}
    </>
  )
}

interface ColumnOptions {
  /** The connection that offsets link to, or null if the workers use another cluster. */
  readonly linkedConnection: string | null
  readonly isSink: boolean
  readonly disabledReason: string | undefined
  readonly openDialog: (row: ConnectorOffset) => void
}

const buildColumns = ({
  linkedConnection,
  isSink,
  disabledReason,
  openDialog,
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
    value: row => (isSink ? parseSinkOffset(row)?.offset : undefined) ?? row.offset,
    render(row) {
      const sinkOffset = isSink ? parseSinkOffset(row) : undefined
      if (sinkOffset === undefined || linkedConnection === null) return formatConnectorOffset(row, isSink).offset
      const { topic, ...position } = sinkOffset
      return (
        <PageLink
          route={{ kind: 'topic', connection: linkedConnection, topic, view: 'messages', at: { kind: 'record', ...position } }}
        >
          {formatCount(position.offset)}
        </PageLink>
      )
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
        onClick={() => openDialog(row)}
      >
        {words.change}
      </Button>
    ),
  },
]

interface OffsetDialogProps {
  readonly connection: string
  readonly connector: string
  readonly isSink: boolean
  /** Undefined for a partition that has no offset yet. */
  readonly currentOffset: ConnectorOffset | undefined
  readonly onSaved: () => Promise<void>
  readonly onClose: () => void
}

/** Adds or changes the offset of one partition. Leaving an existing offset empty deletes it. */
function OffsetDialog({ connection, connector, isSink, currentOffset, onSaved, onClose }: OffsetDialogProps) {
  const [typed, setTyped] = useState(currentOffset ?? { partition: '', offset: '' })
  const [problems, setProblems] = useState<Partial<ConnectorOffset>>({})
  const saving = useAction(async () => {
    const parsed = parseConnectorOffset(typed, isSink)
    setProblems('problems' in parsed ? parsed.problems : {})
    if ('problems' in parsed) return
    showWarning(await bridge.call('connect.alterOffsets', { connection, connector, offsets: [parsed] }))
    await onSaved()
    onClose()
  })
  const buildFieldProps = (part: keyof ConnectorOffset, hint: string) => ({
    label: words[part],
    hint,
    className: 'mono',
    value: typed[part],
    error: problems[part],
    onChange: (text: string) => setTyped({ ...typed, [part]: text }),
  })
  return (
    <FormDialog
      title={currentOffset === undefined ? words.setTitle : words.changeOf(currentOffset.partition)}
      isOpen
      onClose={onClose}
      onSubmit={() => void saving.run()}
      failure={saving.failure}
      action={typed.offset.trim() === '' && currentOffset !== undefined ? words.delete : words.save}
      disabled={saving.isRunning}
    >
      {currentOffset === undefined ? (
        <TextField {...buildFieldProps('partition', isSink ? words.sinkPartitionHint : words.sourcePartitionHint)} />
      ) : (
        <p className={styles.verdict}>{words.was(currentOffset.offset)}</p>
      )}
      {isSink ? (
        <TextField {...buildFieldProps('offset', words.sinkHint)} />
      ) : (
        <TextArea {...buildFieldProps('offset', words.sourceHint)} rows={4} />
      )}
    </FormDialog>
  )
}
