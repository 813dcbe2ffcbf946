import { useCallback, useMemo, useState, type ReactNode } from 'react'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useLatest } from '../../../bridge/use-stream.ts'
import type { PartitionView, TopicDetail } from '../../../../src-main/contract/views/topics.ts'
import { parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { useConnection, useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { usePageAction } from '../../../navigation/page-actions.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { FormDialog } from '../../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { Page } from '../../../widgets/layout/layout.tsx'
import { Loaded, MissingBanner } from '../../../widgets/display/states.tsx'
import { StorageBanner } from '../../../widgets/display/storage-banner.tsx'
import { uncleanableProblems } from '../../../widgets/display/storage-problems.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { useAction } from '../../../widgets/use-action.ts'
import { partitionColumns, computePartitionWidths } from './partition-columns.tsx'
import { ReassignDialog } from './reassign-dialog.tsx'
import { ReassignmentsPanel, type StartedReassignment } from './reassignments-panel.tsx'
import { texts } from '../texts.ts'
import styles from '../topics.module.css'

const words = texts.partitions

const refreshMs = 3_000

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
  const [openDialog, setOpenDialog] = useState<'add' | 'reassign' | 'edit-replicas' | null>(null)
  const [startedReassignment, setStartedReassignment] = useState<StartedReassignment | null>(null)
  const { reload } = state
  const refresh = useCallback(() => void reload(), [reload])
  const closeDialog = () => setOpenDialog(null)
  const toolsProps = { connection, readOnlyReason, onDone: refresh }
  const route = { kind: 'topic', connection, topic, view: 'partitions' } as const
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
                count={data.partitionCount}
                onClose={closeDialog}
                onDone={refresh}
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
                  refresh()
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
  readonly partitions: readonly PartitionView[]
  readonly highlighted: number | undefined
  readonly readOnlyReason: string | undefined
  readonly onEdit: () => void
  readonly tools: ReactNode
}

function PartitionTable({ connection, partitions, highlighted, readOnlyReason, onEdit, tools }: PartitionTableProps) {
  return (
    <DataTable
      {...words.table}
      rows={partitions}
      columns={useColumns(connection, partitions)}
      rowKey={getRowKey}
      storageKey="partitions"
      highlightedKey={highlighted === undefined ? undefined : String(highlighted)}
      rowMenu={() => [{ label: words.editReplicas, disabledReason: readOnlyReason, run: onEdit }]}
      empty={null}
      tools={tools}
    />
  )
}

/** Reuses the column objects while the widths are unchanged, because tables cache their rows by column identity. */
function useColumns(connection: string, partitions: readonly PartitionView[]) {
  const widths = useMemo(() => computePartitionWidths(partitions), [partitions])
  const { leader, replicas, inSync, start, end, stable, records, followers } = widths
  return useMemo(
    () => partitionColumns(connection, { leader, replicas, inSync, start, end, stable, records, followers }),
    [connection, leader, replicas, inSync, start, end, stable, records, followers],
  )
}

const getRowKey = (row: PartitionView): string => String(row.partition)

interface ToolsProps {
  readonly connection: string
  readonly detail: TopicDetail
  readonly readOnlyReason: string | undefined
  readonly onOpen: (dialog: 'add' | 'reassign') => void
  readonly onDone: () => void
}

/** The preferred replica is the first one. It can only be elected while it is in sync. */
const isPreferredReplicaInSync = ({ replicas: [preferredReplica], inSync }: PartitionView): boolean =>
  preferredReplica !== undefined && inSync.includes(preferredReplica)

function Tools({ connection, detail, readOnlyReason, onOpen, onDone }: ToolsProps) {
  const nonPreferredPartitions = detail.partitions.filter(partition => !partition.leaderIsPreferred)
  const electableCount = nonPreferredPartitions.filter(isPreferredReplicaInSync).length
  const electBlockedReason = nonPreferredPartitions.length === 0 ? words.allPreferred : words.noneReady
  const elect = async () => {
    await electLeaders(connection, detail.name)
    onDone()
  }
  return (
    <>
      <Button
        disabledReason={readOnlyReason ?? (electableCount === 0 ? electBlockedReason : undefined)}
        onClick={() => void elect()}
      >
        {words.elect(electableCount)}
      </Button>
      <Button disabledReason={readOnlyReason} onClick={() => onOpen('reassign')}>
        {words.reassign}
      </Button>
      <Button disabledReason={readOnlyReason} onClick={() => onOpen('add')}>
        {words.add}
      </Button>
    </>
  )
}

async function electLeaders(connection: string, topic: string): Promise<void> {
  try {
    const outcomes = await bridge.call('topics.electLeaders', { connection, topics: [topic] })
    const failedOutcomes = outcomes.filter(outcome => outcome.error !== null)
    if (failedOutcomes.length === 0) toast({ level: 'info', title: words.elected(outcomes.length), detail: topic })
    else
      toast({
        level: 'error',
        title: words.notElected(failedOutcomes.length),
        detail: [...new Set(failedOutcomes.map(it => it.message || it.error))].join(' · '),
      })
  } catch (error) {
    toast({ level: 'error', title: words.noElection, detail: failureOf(error).message })
  }
}

/** Warns about partitions that the log cleaner cannot compact. Only local brokers report this; Kafka's protocol does not. */
function CompactionWarning({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const isLocal = useConnection(connection)?.kind === 'local'
  // The stream takes no input, and null keeps it closed.
  const local = useLatest('local.watch', isLocal ? undefined : null).data
  return <StorageBanner troubles={uncleanableProblems(local, topic)} />
}

interface AddPartitionsProps {
  readonly connection: string
  readonly topic: string
  readonly count: number
  readonly onClose: () => void
  readonly onDone: () => void
}

const partitionsMax = 10_000

/** Has the controller validate the change before applying it. */
function AddPartitionsDialog({ connection, topic, count: currentCount, onClose, onDone }: AddPartitionsProps) {
  const [text, setText] = useState(String(currentCount + 1))
  // `ambiguity` is the error message for a number whose separator could be read in two ways.
  const { value: total, ambiguity } = parseWholeNumber(text)
  const error = ambiguity ?? validateTotal(total, currentCount)
  const { run, isRunning, failure } = useAction(async () => {
    if (error !== undefined || total === undefined) return
    await bridge.call('topics.addPartitions', { connection, topic, total, validateOnly: true })
    await bridge.call('topics.addPartitions', { connection, topic, total })
    toast({
      level: 'info',
      title: texts.addPartitions.added(total - currentCount),
      detail: texts.addPartitions.addedDetail(topic, total),
    })
    onDone()
    onClose()
  })
  return (
    <FormDialog
      title={texts.addPartitions.title}
      isOpen
      onClose={onClose}
      onSubmit={() => void run()}
      failure={failure}
      action={
        error === undefined && total !== undefined ? texts.addPartitions.add(total - currentCount) : texts.addPartitions.title
      }
      disabled={error !== undefined || isRunning}
    >
      <p className={styles.name}>{topic}</p>
      <TextField
        label={texts.addPartitions.total}
        inputMode="numeric"
        value={text}
        error={error}
        hint={texts.addPartitions.now(currentCount)}
        onChange={setText}
      />
      <p className={styles.warning}>{texts.addPartitions.warning}</p>
    </FormDialog>
  )
}

function validateTotal(total: number | undefined, currentCount: number): string | undefined {
  if (total === undefined) return texts.numbers.whole
  if (total <= currentCount) return texts.addPartitions.moreThan(currentCount)
  return total > partitionsMax ? texts.numbers.atMost(partitionsMax) : undefined
}
