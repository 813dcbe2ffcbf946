import { useCallback, useMemo, useState } from 'react'
import type { ReactNode } from 'react'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import type { PartitionView, TopicDetail } from '../../../src-main/contract/views/topics.ts'
import { useConnection, useReadOnlyReason } from '../../common/connections.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/button.tsx'
import { Page } from '../../widgets/layout.tsx'
import { Loaded, MissingBanner } from '../../widgets/states.tsx'
import { StorageBanner } from '../../widgets/storage-banner.tsx'
import { uncleanableProblems } from '../../widgets/storage-problems.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/toasts.ts'
import { AddPartitionsDialog } from './add-partitions.tsx'
import { partitionColumns } from './partition-columns.tsx'
import { partitionWidths } from './partition-widths.ts'
import { ReassignDialog } from './reassign-dialog.tsx'
import { ReassignmentsPanel } from './reassignments-panel.tsx'
import type { Started } from './reassignments-panel.tsx'
import { texts } from './texts.ts'

const words = texts.partitions

const refreshMs = 3_000

interface PartitionsViewProps {
  readonly connection: string
  readonly topic: string
  /** The partition that a link refers to. */
  readonly partition: number | undefined
}

export function PartitionsView({ connection, topic, partition }: PartitionsViewProps) {
  const state = useCall('topics.detail', { connection, topic }, { refreshMs })
  const readOnly = useReadOnlyReason(connection)
  const [open, setOpen] = useState<'add' | 'reassign' | 'edit' | null>(null)
  const [started, setStarted] = useState<Started | null>(null)
  const { reload } = state
  const after = useCallback(() => void reload(), [reload])
  const close = () => setOpen(null)
  const route = { kind: 'topic', connection, topic, view: 'partitions' } as const
  usePageAction(route, 'add-partitions', () => setOpen('add'))
  usePageAction(route, 'reassign', () => setOpen('reassign'))
  return (
    <Page label={words.title}>
      <Loaded state={state} lines={10}>
        {data => (
          <>
            <MissingBanner missing={data.missing} onRetry={after} />
            <NotCompacted connection={connection} topic={topic} />
            <ReassignmentsPanel
              connection={connection}
              detail={data}
              detailAsOfMs={state.asOfMs}
              started={started}
              readOnly={readOnly}
              onReload={after}
              onClose={() => setStarted(null)}
            />
            <PartitionTable
              connection={connection}
              partitions={data.partitions}
              highlighted={partition}
              readOnly={readOnly}
              onEdit={() => setOpen('edit')}
              tools={<Tools connection={connection} detail={data} readOnly={readOnly} onOpen={setOpen} onDone={after} />}
            />
            {open === 'add' && (
              <AddPartitionsDialog
                connection={connection}
                topic={topic}
                count={data.partitionCount}
                onClose={close}
                onDone={after}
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
                  after()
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
      rowKey={keyOf}
      storageKey="partitions"
      highlightedKey={highlighted === undefined ? undefined : String(highlighted)}
      rowMenu={() => [{ label: words.editReplicas, disabledReason: readOnly, run: onEdit }]}
      empty={null}
      tools={tools}
    />
  )
}

/** Keeps the same column objects while the widths are unchanged, because lists cache their rows by them. */
function useColumns(connection: string, partitions: readonly PartitionView[]) {
  const widths = useMemo(() => partitionWidths(partitions), [partitions])
  const { leader, replicas, inSync, start, end, stable, records } = widths
  return useMemo(
    () => partitionColumns(connection, { leader, replicas, inSync, start, end, stable, records }),
    [connection, leader, replicas, inSync, start, end, stable, records],
  )
}

const keyOf = (row: PartitionView): string => String(row.partition)

interface ToolsProps {
  readonly connection: string
  readonly detail: TopicDetail
  readonly readOnly: string | undefined
  readonly onOpen: (dialog: 'add' | 'reassign') => void
  readonly onDone: () => void
}

function Tools({ connection, detail, readOnly, onOpen, onDone }: ToolsProps) {
  const notPreferred = detail.partitions.filter(it => !it.leaderIsPreferred).length
  const elect = async () => {
    await electLeaders(connection, detail.name)
    onDone()
  }
  return (
    <>
      <Button disabledReason={readOnly ?? (notPreferred === 0 ? words.allPreferred : undefined)} onClick={() => void elect()}>
        {words.elect(notPreferred)}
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
        detail: failed.map(it => `${it.name}: ${it.error}`).join(' · '),
      })
  } catch (error) {
    toast({ level: 'error', title: words.noElection, detail: failureOf(error).message })
  }
}

/** Only local brokers report this. Kafka's protocol does not cover it. */
function NotCompacted({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const isLocal = useConnection(connection)?.kind === 'local'
  const local = useLatest('local.watch', isLocal ? undefined : null).data
  return <StorageBanner troubles={uncleanableProblems(local, topic)} />
}
