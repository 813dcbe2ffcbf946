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

export function PartitionsView({ connection, topic, partition }: PartitionsViewProps) {
  const state = useCall('topics.detail', { connection, topic }, { refreshMs })
  const readOnly = useReadOnlyReason(connection)
  const [open, setOpen] = useState<'add' | 'reassign' | 'edit' | null>(null)
  const [started, setStarted] = useState<StartedReassignment | null>(null)
  const { reload } = state
  const refresh = useCallback(() => void reload(), [reload])
  const close = () => setOpen(null)
  const route = { kind: 'topic', connection, topic, view: 'partitions' } as const
  usePageAction(route, 'add-partitions', () => setOpen('add'))
  usePageAction(route, 'reassign', () => setOpen('reassign'))
  return (
    <Page label={words.title}>
      <Loaded state={state} lines={10}>
        {data => (
          <>
            <MissingBanner missing={data.missing} onRetry={refresh} />
            <NotCompacted connection={connection} topic={topic} />
            <ReassignmentsPanel
              connection={connection}
              detail={data}
              detailAsOfMs={state.asOfMs}
              started={started}
              readOnly={readOnly}
              onReload={refresh}
              onClose={() => setStarted(null)}
            />
            <PartitionTable
              connection={connection}
              partitions={data.partitions}
              highlighted={partition}
              readOnly={readOnly}
              onEdit={() => setOpen('edit')}
              tools={<Tools connection={connection} detail={data} readOnly={readOnly} onOpen={setOpen} onDone={refresh} />}
            />
            {open === 'add' && (
              <AddPartitionsDialog
                connection={connection}
                topic={topic}
                count={data.partitionCount}
                onClose={close}
                onDone={refresh}
              />
            )}
            {(open === 'reassign' || open === 'edit') && (
              <ReassignDialog
                connection={connection}
                detail={data}
                byHand={open === 'edit'}
                onClose={close}
                onStarted={(moves, throttle) => {
                  setStarted({ atMs: Date.now(), moves, throttle })
                  close()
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
  readonly readOnly: string | undefined
  readonly onEdit: () => void
  readonly tools: ReactNode
}

function PartitionTable({ connection, partitions, highlighted, readOnly, onEdit, tools }: PartitionTableProps) {
  return (
    <DataTable
      {...words.table}
      rows={partitions}
      columns={useColumns(connection, partitions)}
      rowKey={getRowKey}
      storageKey="partitions"
      highlightedKey={highlighted === undefined ? undefined : String(highlighted)}
      rowMenu={() => [{ label: words.editReplicas, disabledReason: readOnly, run: onEdit }]}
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
  readonly readOnly: string | undefined
  readonly onOpen: (dialog: 'add' | 'reassign') => void
  readonly onDone: () => void
}

function Tools({ connection, detail, readOnly, onOpen, onDone }: ToolsProps) {
  const notPreferred = detail.partitions.filter(it => !it.leaderIsPreferred)
  const electable = notPreferred.filter(it => it.inSync.includes(it.replicas[0] ?? -1)).length
  const electBlockedReason = notPreferred.length === 0 ? words.allPreferred : words.noneReady
  const elect = async () => {
    await electLeaders(connection, detail.name)
    onDone()
  }
  return (
    <>
      <Button disabledReason={readOnly ?? (electable === 0 ? electBlockedReason : undefined)} onClick={() => void elect()}>
        {words.elect(electable)}
      </Button>
      <Button disabledReason={readOnly} onClick={() => onOpen('reassign')}>
        {words.reassign}
      </Button>
      <Button disabledReason={readOnly} onClick={() => onOpen('add')}>
        {words.add}
      </Button>
    </>
  )
}

async function electLeaders(connection: string, topic: string): Promise<void> {
  try {
    const outcomes = await bridge.call('topics.electLeaders', { connection, topics: [topic] })
    const failed = outcomes.filter(outcome => outcome.error !== null)
    if (failed.length === 0) toast({ level: 'info', title: words.elected(outcomes.length), detail: topic })
    else
      toast({
        level: 'error',
        title: words.notElected(failed.length),
        detail: [...new Set(failed.map(it => it.message || it.error))].join(' · '),
      })
  } catch (error) {
    toast({ level: 'error', title: words.noElection, detail: failureOf(error).message })
  }
}

/** Warns about partitions that the log cleaner cannot compact. Only local brokers report this; Kafka's protocol does not. */
function NotCompacted({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const isLocal = useConnection(connection)?.kind === 'local'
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

const totalMax = 10_000

/** Has the controller validate the change before applying it. */
function AddPartitionsDialog({ connection, topic, count, onClose, onDone }: AddPartitionsProps) {
  const [text, setText] = useState(String(count + 1))
  const { value: total, ambiguity } = parseWholeNumber(text)
  const error = ambiguity ?? totalError(total, count)
  const { run, isRunning, failure } = useAction(async () => {
    if (error !== undefined || total === undefined) return
    await bridge.call('topics.addPartitions', { connection, topic, total, validateOnly: true })
    await bridge.call('topics.addPartitions', { connection, topic, total })
    toast({
      level: 'info',
      title: texts.addPartitions.added(total - count),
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
      action={error === undefined && total !== undefined ? texts.addPartitions.add(total - count) : texts.addPartitions.title}
      disabled={error !== undefined || isRunning}
    >
      <p className={styles.name}>{topic}</p>
      <TextField
        label={texts.addPartitions.total}
        inputMode="numeric"
        value={text}
        error={error}
        hint={texts.addPartitions.now(count)}
        onChange={setText}
      />
      <p className={styles.warning}>{texts.addPartitions.warning}</p>
    </FormDialog>
  )
}

function totalError(total: number | undefined, count: number): string | undefined {
  if (total === undefined) return texts.numbers.whole
  if (total <= count) return texts.addPartitions.moreThan(count)
  return total > totalMax ? texts.numbers.atMost(totalMax) : undefined
}
