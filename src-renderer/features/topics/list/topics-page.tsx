import { useCallback, useEffect, useMemo, useState, type ReactNode } from 'react'
import { Plus, X } from 'lucide-react'
import { useIsActiveTab } from '../../../bridge/active.ts'
import type { WatchedTopics } from '../../../bridge/topic-list.ts'
import { retryTopics, useTopics } from '../../../bridge/use-topics.ts'
import { useMayBeLimited, useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { useIsSampledInTurns } from '../../../common/cluster/cluster-state.ts'
import { useOnScreen } from '../../../common/monitoring/use-on-screen.ts'
import { prepareWorker } from '../../../common/records/prepare-worker.ts'
import { useTopicMarks } from '../../../common/topics/topic-marks.ts'
import { usePageAction } from '../../../navigation/page-actions.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Button, IconButton } from '../../../widgets/controls/button.tsx'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { plural } from '../../../../src-main/shared/text/numbers.ts'
import { Page } from '../../../widgets/layout/layout.tsx'
import type { MenuEntry } from '../../../widgets/controls/menu.tsx'
import { Banner, EmptyState, FailureState, MissingBanner, Skeleton, StaleBanner } from '../../../widgets/display/states.tsx'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { useIsListReady } from '../../../widgets/table/use-list-ready.ts'
import { texts } from '../texts.ts'
import { type TopicColumnOptions, topicColumns } from './topic-columns.tsx'
import { ActionDialogs, markActions, topicActions, multipleTopicActions, deleteBlockedReason } from '../topic-actions.tsx'
import type { TopicAction } from '../topic-actions.tsx'
import { TopicSpace } from './topic-space.tsx'
import { buildTopicRows, type KnownLags, namedGroupsMax, type TopicRow } from './topic-rows.ts'
import { useListChanges, type WatchedList } from './use-list-changes.ts'
import { useObservedClients } from '../topic-clients.tsx'
import styles from './topic-list.module.css'

const words = texts.list
const clientsRefreshMs = 6_000

/** Lists a cluster's topics with their sizes, rates and consumers, and offers to create, empty and delete them. */
export function TopicsPage({ connection }: { readonly connection: string }) {
  const topicList = useTopics(connection)
  // Lags are only requested once the whole topic list has arrived.
  const lagsRequest = topicList?.isWhole === true ? { connection } : null
  const lags = useListChanges('topics.watchLags', lagsRequest, it => it.topic)
  // The action whose dialog is open. For 'create', `like` is an existing topic to copy the settings from, if any.
  const [action, setAction] = useState<TopicAction | null>(null)
  const closeDialog = () => setAction(null)
  // Lets the command palette and the sidebar open the dialog.
  usePageAction({ kind: 'topics', connection }, 'create-topic', () => setAction({ kind: 'create', like: null }))
  const isActive = useIsActiveTab()
  useEffect(() => {
    // Starts the worker that reads records in advance, so that a topic opens quickly.
    if (isActive) prepareWorker()
  }, [isActive])
  const summaries = topicList?.topics
  const names = useMemo(() => summaries?.map(topic => topic.name) ?? [], [summaries])
  return (
    <Page label={words.title}>
      <TopicsState connection={connection} topicList={topicList}>
        {topics => <TopicsTable connection={connection} topics={topics} lags={lags.data} onAction={setAction} />}
      </TopicsState>
      <ActionDialogs connection={connection} action={action} known={names} onClose={closeDialog} />
    </Page>
  )
}

interface TopicsStateProps {
  readonly connection: string
  readonly topicList: WatchedTopics | undefined
  readonly children: (topics: WatchedTopics['topics']) => ReactNode
}

/** Shows the list, or why it is missing, stale or incomplete. The list also refreshes automatically. */
function TopicsState({ connection, topicList, children }: TopicsStateProps) {
  const retry = () => retryTopics(connection)
  const isReady = useIsListReady(topicList?.topics.length ?? 0)
  if (!isReady || topicList === undefined) return <Skeleton lines={14} />
  if (!hasListToShow(topicList))
    return topicList.failure === undefined ? (
      <Skeleton lines={14} />
    ) : (
      <FailureState failure={topicList.failure} onRetry={retry} />
    )
  return (
    <>
      {topicList.failure !== undefined && <StaleBanner asOfMs={topicList.asOfMs} failure={topicList.failure} onRetry={retry} />}
      <MissingBanner missing={topicList.missing} onRetry={retry} />
      {children(topicList.topics)}
    </>
  )
}

/** In a large cluster, the topics' names arrive before the first poll has ended. They are shown at once, unless that poll has failed. */
function hasListToShow({ asOfMs, topics, failure }: WatchedTopics): boolean {
  const hasBeenPolled = asOfMs !== 0
  return hasBeenPolled || (topics.length > 0 && failure === undefined)
}

interface TopicsTableProps {
  readonly connection: string
  readonly topics: WatchedTopics['topics']
  /** The lags by topic. `latestPoll.incomplete` is set if the offsets of some groups are missing from them. */
  readonly lags: WatchedList<'topics.watchLags'> | undefined
  readonly onAction: (action: TopicAction) => void
}

function TopicsTable({ connection, topics, lags, onAction }: TopicsTableProps) {
  const readOnlyReason = useReadOnlyReason(connection)
  const [showInternal, setShowInternal] = useState(false)
  const [selectedNames, setSelectedNames] = useState<ReadonlySet<string>>(new Set())
  // The user's favourites and notes.
  const topicMarks = useTopicMarks(connection)
  const [onlyFavourites, setOnlyFavourites] = useState(false)
  const allRows = useMemo(() => buildTopicRows(topics, lags && toKnownLags(lags), showInternal), [topics, lags, showInternal])
  const favouriteRows = useMemo(() => allRows.filter(row => topicMarks.favourites.has(row.topic.name)), [allRows, topicMarks])
  const rows = onlyFavourites && favouriteRows.length > 0 ? favouriteRows : allRows
  const selectedRows = useMemo(() => rows.filter(row => selectedNames.has(row.topic.name)), [rows, selectedNames])
  // This user's ACLs may hide some topics and groups.
  const mayBeRestricted = useMayBeLimited(connection)
  const columns = useColumns({ connection, marks: topicMarks, mayBeRestricted }, rows, lags)
  const reportVisible = useVisibleTopics(connection)
  const internalCount = useMemo(() => topics.filter(topic => topic.internal).length, [topics])
  const createButton = <CreateButton readOnlyReason={readOnlyReason} onAction={onAction} />
  const buildRowMenu = (row: TopicRow) =>
    selectedRows.length > 1 && selectedNames.has(row.topic.name)
      ? multipleTopicActions(selectedRows, readOnlyReason, onAction)
      : [
          ...buildNavigationEntries(connection, row.topic.name, readOnlyReason),
          ...markActions(connection, row.topic.name, topicMarks.favourites.has(row.topic.name), onAction),
          ...topicActions(row, readOnlyReason, onAction),
        ]
  return (
    <>
      {rows.length > 0 && <TopicSpace connection={connection} topics={rows.map(row => row.topic)} />}
      {lags?.latestPoll.incomplete !== undefined && (
        <Banner tone="info">{texts.groupsMissing(lags.latestPoll.incomplete)}</Banner>
      )}
      <DataTable
        {...words.table}
        rows={rows}
        columns={columns}
        rowKey={getTopicName}
        storageKey="topics"
        initialSorting={byName}
        onOpen={({ topic }) => openPage({ kind: 'topic', connection, topic: topic.name, view: 'messages' })}
        onVisibleRows={reportVisible}
        rowMenu={buildRowMenu}
        marks={{ keys: selectedNames, onChange: setSelectedNames }}
        empty={
          <EmptyState title={mayBeRestricted ? words.noneVisible : words.none} actions={createButton}>
            {mayBeRestricted ? words.noneVisibleDetail : words.noneDetail}
          </EmptyState>
        }
        tools={
          <>
            {favouriteRows.length > 0 && (
              <Checkbox label={texts.marks.only(favouriteRows.length)} checked={onlyFavourites} onChange={setOnlyFavourites} />
            )}
            {internalCount > 0 && (
              <Checkbox label={words.internal(internalCount)} checked={showInternal} onChange={setShowInternal} />
            )}
            {createButton}
          </>
        }
      />
      <SelectionTools
        selectedRows={selectedRows}
        readOnlyReason={readOnlyReason}
        onAction={onAction}
        onClear={() => setSelectedNames(new Set())}
      />
    </>
  )
}

const toKnownLags = ({ rows, latestPoll }: WatchedList<'topics.watchLags'>): KnownLags => ({
  byTopic: rows,
  isComplete: latestPoll.incomplete === undefined,
})

const CreateButton = ({ readOnlyReason, onAction }: Pick<SelectionToolsProps, 'readOnlyReason' | 'onAction'>) => (
  <Button tone="primary" disabledReason={readOnlyReason} onClick={() => onAction({ kind: 'create', like: null })}>
    <Plus aria-hidden />
    {words.create}
  </Button>
)

function useColumns(
  { connection, marks, mayBeRestricted }: Pick<TopicColumnOptions, 'connection' | 'marks' | 'mayBeRestricted'>,
  rows: readonly TopicRow[],
  lags: TopicsTableProps['lags'],
) {
  // The size bars are scaled to the largest topic. Its size is rounded to two digits, so that new records don't re-render every row.
  const largestBytes = Number(rows.reduce((max, row) => Math.max(max, row.topic.sizeBytes ?? 0), 0).toPrecision(2))
  const clients = useObservedClients(connection, clientsRefreshMs)
  // A large cluster is polled a part at a time, so its table also shows the age of each row.
  const sampledAtMs = useIsSampledInTurns(connection) ? lags?.latestPoll.asOfMs : undefined
  return useMemo(
    () => topicColumns({ connection, largestBytes, marks, rates: lags?.latestPoll.rates, mayBeRestricted, clients, sampledAtMs }),
    [connection, largestBytes, marks, lags, mayBeRestricted, clients, sampledAtMs],
  )
}

/** Returns a callback that reports the visible topics and the groups that their rows name, so that those are polled first. */
function useVisibleTopics(connection: string): (rows: readonly TopicRow[]) => void {
  const report = useOnScreen(connection)
  return useCallback(
    rows => {
      const groups = new Set(rows.flatMap(row => row.slowestGroups.slice(0, namedGroupsMax).map(it => it.group)))
      report({ topics: rows.map(getTopicName), groups: [...groups] })
    },
    [report],
  )
}

const getTopicName = (row: TopicRow): string => row.topic.name
const byName = { column: 'name', descending: false } as const

interface SelectionToolsProps {
  readonly selectedRows: readonly TopicRow[]
  readonly readOnlyReason: string | undefined
  readonly onAction: (action: TopicAction) => void
  readonly onClear: () => void
}

/** The actions for the selected rows. */
function SelectionTools({ selectedRows, readOnlyReason, onAction, onClear }: SelectionToolsProps) {
  if (selectedRows.length === 0) return null
  const disabledReason = deleteBlockedReason(selectedRows, readOnlyReason)
  return (
    <div className={styles.marked} role="group" aria-label={words.selected}>
      <strong>{plural(selectedRows.length, 'topic')}</strong>
      <Button tone="quiet" disabledReason={disabledReason} onClick={() => onAction({ kind: 'empty', rows: selectedRows })}>
        {texts.empty}
      </Button>
      <Button tone="quiet" disabledReason={disabledReason} onClick={() => onAction({ kind: 'delete', rows: selectedRows })}>
        <span className="bad">{texts.delete}</span>
      </Button>
      <IconButton label={words.clear} onClick={onClear}>
        <X aria-hidden />
      </IconButton>
    </div>
  )
}

function buildNavigationEntries(connection: string, topic: string, readOnlyReason: string | undefined): MenuEntry[] {
  const open = (view: 'messages' | 'partitions' | 'consumers' | 'config') => () =>
    openPage({ kind: 'topic', connection, topic, view })
  return [
    { label: words.messages, hint: 'Enter', run: open('messages') },
    { label: words.partitions, run: open('partitions') },
    { label: words.consumers, run: open('consumers') },
    { label: words.config, run: open('config') },
    { label: words.produce, disabledReason: readOnlyReason, run: () => openPage({ kind: 'produce', connection, topic }) },
    { kind: 'separator' },
  ]
}
