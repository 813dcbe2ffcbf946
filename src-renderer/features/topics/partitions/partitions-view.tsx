import { useCallback, useMemo, useState, type ReactNode } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import { useLatest } from '../../../bridge/use-stream.ts'
import { useTopicSummary } from '../../../bridge/use-topics.ts'
import type { PartitionView, TopicDetail } from '../../../../src-main/contract/views/topics.ts'
import { useConnection, useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { usePageAction } from '../../../navigation/page-actions.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Page } from '../../../widgets/layout/layout.tsx'
import { Loaded, MissingBanner } from '../../../widgets/display/states.tsx'
import { StorageBanner } from '../../../widgets/display/storage-banner.tsx'
import { uncleanableProblems } from '../../../widgets/display/storage-problems.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { partitionColumns, computePartitionWidths } from './partition-columns.tsx'
import { ReassignDialog } from './reassign-dialog.tsx'
import { findReassignObstacle } from './reassignment-moves.ts'
import { ReassignmentsPanel, type StartedReassignment } from './reassignments-panel.tsx'
import { texts } from '../texts.ts'
import { AddPartitionsDialog } from './add-partitions-dialog.tsx'
import { ElectPreferredLeadersButton } from './elect-leaders-button.tsx'
import { memoryField, useTabState } from '../../../tab-state/tab-state.ts'

const words = texts.partitions

const refreshMs = 3_000

const reassignmentField = memoryField<StartedReassignment | null>('partitions.reassignment', null)

interface PartitionsViewProps {
  readonly connection: string
  readonly topic: string
  /** The partition to highlight, when opened from a link. */
  readonly partition: number | undefined
}

/** Lists a topic's partitions, and offers to elect preferred leaders, reassign replicas and add partitions. */
export function PartitionsView({ connection, topic, partition }: PartitionsViewProps) {
  const state = useCall('topics.detail', { connection, topic }, { refreshMs })
  const readOnlyReason = useReadOnlyReason(connection)
  // `reassign` and `edit-replicas` open the same dialog, which starts from an even spread or from the current replicas, respectively.
  const [openDialog, setOpenDialog] = useState<'add' | 'reassign' | 'edit-replicas' | null>(null)
  // The reassignment that was last started here. The panel above the table shows its progress.
  const [startedReassignment, setStartedReassignment] = useTabState(reassignmentField)
  const { reload } = state
  const refresh = useCallback(() => void reload(), [reload])
  const closeDialog = () => setOpenDialog(null)
  const toolsProps = { connection, readOnlyReason }
  const route = { kind: 'topic', connection, topic, view: 'partitions' } as const
  // These let other parts of the app, such as the command palette, open the dialogs.
  usePageAction(route, 'add-partitions', () => setOpenDialog('add'))
  usePageAction(route, 'reassign', () => setOpenDialog('reassign'))
  return (
    <Page label={words.title}>
      <Loaded state={state} lines={10}>
        {data => (
          <>
            <MissingBanner missing={data.missing} onRetry={refresh} />
            <CompactionWarning connection={connection} topic={topic} />
            <ReassignmentsPanel
              connection={connection}
              detail={data}
              detailAsOfMs={state.asOfMs}
              started={startedReassignment}
              readOnly={readOnlyReason}
              onReload={refresh}
              onClose={() => setStartedReassignment(null)}
            />
            <PartitionTable
              topic={topic}
              connection={connection}
              partitions={data.partitions}
              highlighted={partition}
              readOnlyReason={readOnlyReason}
              onEdit={() => setOpenDialog('edit-replicas')}
              tools={<Tools {...toolsProps} detail={data} onOpen={setOpenDialog} />}
            />
            {openDialog === 'add' && (
              <AddPartitionsDialog
                connection={connection}
                topic={topic}
                currentCount={data.partitionCount}
                onClose={closeDialog}
              />
            )}
            {(openDialog === 'reassign' || openDialog === 'edit-replicas') && (
              <ReassignDialog
                connection={connection}
                detail={data}
                initialPlan={openDialog === 'edit-replicas' ? 'current' : 'even'}
                onClose={closeDialog}
                onStarted={(moves, throttle) => {
                  setStartedReassignment({ atMs: Date.now(), moves, throttle })
                  closeDialog()
                }}
              />
            )}
          </>
        )}
      </Loaded>
    </Page>
  )
}

interface PartitionTableProps {
  readonly connection: string
  readonly topic: string
  readonly partitions: readonly PartitionView[]
  readonly highlighted: number | undefined
  readonly readOnlyReason: string | undefined
  readonly onEdit: () => void
  readonly tools: ReactNode
}

function PartitionTable({ connection, topic, partitions, highlighted, readOnlyReason, onEdit, tools }: PartitionTableProps) {
  const columns = useColumns(connection, topic, partitions)
  return (
    <DataTable
      {...words.table}
      rows={partitions}
      columns={columns}
      rowKey={getRowKey}
      storageKey="partitions"
      highlightedKey={highlighted === undefined ? undefined : String(highlighted)}
      rowMenu={() => [
        { label: words.editReplicas, disabledReason: readOnlyReason ?? findReassignObstacle(partitions), run: onEdit },
      ]}
      empty={null}
      tools={tools}
    />
  )
}

/** Reuses the column objects while the widths are unchanged, because tables cache their rows by column identity. */
function useColumns(connection: string, topic: string, partitions: readonly PartitionView[]) {
  const isTiered = useTopicSummary(connection, topic)?.isTiered === true
  const widths = useMemo(() => computePartitionWidths(partitions), [partitions])
  const { leader, replicas, inSync, start, end, stable, records } = widths
  return useMemo(
    () => partitionColumns(connection, topic, { leader, replicas, inSync, start, end, stable, records }, isTiered),
    [connection, topic, leader, replicas, inSync, start, end, stable, records, isTiered],
  )
}

const getRowKey = (row: PartitionView): string => String(row.partition)

interface ToolsProps {
  readonly connection: string
  readonly detail: TopicDetail
  readonly readOnlyReason: string | undefined
  readonly onOpen: (dialog: 'add' | 'reassign') => void
}

function Tools({ connection, detail, readOnlyReason, onOpen }: ToolsProps) {
  return (
    <>
      <ElectPreferredLeadersButton connection={connection} detail={detail} readOnlyReason={readOnlyReason} />
      <Button disabledReason={readOnlyReason ?? findReassignObstacle(detail.partitions)} onClick={() => onOpen('reassign')}>
        {words.reassign}
      </Button>
      <Button disabledReason={readOnlyReason} onClick={() => onOpen('add')}>
        {words.add}
      </Button>
    </>
  )
}

/** Warns about partitions that the log cleaner cannot compact. Only local brokers report this; Kafka's protocol does not. */
function CompactionWarning({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const isLocal = useConnection(connection)?.kind === 'local'
  // This stream takes no input, so undefined opens it. Null keeps it closed.
  const local = useLatest('local.watch', isLocal ? { skipsDelays: true } : null).data
  return <StorageBanner troubles={uncleanableProblems(local, topic)} />
}
