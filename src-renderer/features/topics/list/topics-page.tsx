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
import { buildTopicRows, namedMax, type TopicRow } from './topic-rows.ts'
import { useListChanges, type WatchedList } from './use-list-changes.ts'
import { useObservedClients } from '../topic-clients.tsx'
import styles from './topic-list.module.css'

const words = texts.list
const clientsRefreshMs = 6_000

export function TopicsPage({ connection }: { readonly connection: string }) {
  const watched = useTopics(connection)
  const lags = useListChanges('topics.watchLags', watched?.isWhole === true ? { connection } : null, it => it.topic)
  const [action, setAction] = useState<TopicAction | null>(null)
  const close = () => setAction(null)
  usePageAction({ kind: 'topics', connection }, 'create-topic', () => setAction({ kind: 'create', like: null }))
  const isActive = useIsActiveTab()
  useEffect(() => {
    if (isActive) prepareWorker()
  }, [isActive])
  const summaries = watched?.topics
  const names = useMemo(() => summaries?.map(topic => topic.name) ?? [], [summaries])
  return (
    <Page label={words.title}>
      <TopicsState connection={connection} watched={watched}>
        {topics => <TopicsTable connection={connection} topics={topics} lags={lags.data} onAction={setAction} />}
      </TopicsState>
      <ActionDialogs connection={connection} action={action} known={names} onClose={close} />
    </Page>
  )
}

interface TopicsStateProps {
  readonly connection: string
  readonly watched: WatchedTopics | undefined
  readonly children: (topics: WatchedTopics['topics']) => ReactNode
}

/** Shows the list, or why it is missing, stale or incomplete. The list also refreshes automatically. */
function TopicsState({ connection, watched, children }: TopicsStateProps) {
  const retry = () => retryTopics(connection)
  const isReady = useIsListReady(watched?.topics.length ?? 0)
  if (!isReady) return <Skeleton lines={14} />
  if (watched === undefined || !hasListToShow(watched))
    return watched?.failure === undefined ? <Skeleton lines={14} /> : <FailureState failure={watched.failure} onRetry={retry} />
  return (
    <>
      {watched.failure !== undefined && <StaleBanner asOfMs={watched.asOfMs} failure={watched.failure} onRetry={retry} />}
      <MissingBanner missing={watched.missing} onRetry={retry} />
      {children(watched.topics)}
    </>
  )
}

/** The names of a long list arrive before the first poll has ended. They are shown at once, unless that poll has failed. */
function hasListToShow({ asOfMs, topics, failure }: WatchedTopics): boolean {
  const hasBeenPolled = asOfMs !== 0
  return hasBeenPolled || (topics.length > 0 && failure === undefined)
}

interface TopicsTableProps {
  readonly connection: string
  readonly topics: Parameters<typeof buildTopicRows>[0]
  readonly lags: WatchedList<'topics.watchLags'> | undefined
  readonly onAction: (action: TopicAction) => void
}

function TopicsTable({ connection, topics, lags, onAction }: TopicsTableProps) {
  const readOnly = useReadOnlyReason(connection)
  const [showInternal, setShowInternal] = useState(false)
  const [marked, setMarked] = useState<ReadonlySet<string>>(new Set())
  const marks = useTopicMarks(connection)
  const [onlyFavourites, setOnlyFavourites] = useState(false)
  const all = useMemo(
    () => buildTopicRows(topics, lags && { byTopic: lags.rows, isComplete: lags.last.incomplete === undefined }, showInternal),
    [topics, lags, showInternal],
  )
  const favourites = useMemo(() => all.filter(row => marks.favourites.has(row.topic.name)), [all, marks])
  const rows = onlyFavourites && favourites.length > 0 ? favourites : all
  const chosen = useMemo(() => rows.filter(row => marked.has(row.topic.name)), [rows, marked])
  const mayBeLimited = useMayBeLimited(connection)
  const columns = useColumns({ connection, marks, mayBeLimited }, rows, lags)
  const reportVisible = useVisibleTopics(connection)
  const internalCount = useMemo(() => topics.filter(topic => topic.internal).length, [topics])
  const create = (
    <Button tone="primary" disabledReason={readOnly} onClick={() => onAction({ kind: 'create', like: null })}>
      <Plus aria-hidden />
      {words.create}
    </Button>
  )
  const menu = (row: TopicRow) =>
    chosen.length > 1 && marked.has(row.topic.name)
      ? multipleTopicActions(chosen, readOnly, onAction)
      : [
          ...viewEntries(connection, row.topic.name, readOnly),
          ...markActions(connection, row.topic.name, marks.favourites.has(row.topic.name), onAction),
          ...topicActions(row, readOnly, onAction),
        ]
  return (
    <>
      {rows.length > 0 && <TopicSpace connection={connection} topics={rows.map(row => row.topic)} />}
      {lags?.last.incomplete !== undefined && <Banner tone="info">{texts.groupsMissing(lags.last.incomplete)}</Banner>}
      <DataTable
        {...words.table}
        rows={rows}
        columns={columns}
        rowKey={getTopicName}
        storageKey="topics"
        initialSorting={byName}
        onOpen={({ topic }) => openPage({ kind: 'topic', connection, topic: topic.name, view: 'messages' })}
        onVisibleRows={reportVisible}
        rowMenu={menu}
        marks={{ keys: marked, onChange: setMarked }}
        empty={
          <EmptyState title={mayBeLimited ? words.noneVisible : words.none} actions={create}>
            {mayBeLimited ? words.noneVisibleDetail : words.noneDetail}
          </EmptyState>
        }
        tools={
          <>
            {favourites.length > 0 && (
              <Checkbox label={texts.marks.only(favourites.length)} checked={onlyFavourites} onChange={setOnlyFavourites} />
            )}
            {internalCount > 0 && (
              <Checkbox label={words.internal(internalCount)} checked={showInternal} onChange={setShowInternal} />
            )}
            {create}
          </>
        }
      />
      <MarkedTools chosen={chosen} readOnly={readOnly} onAction={onAction} onClear={() => setMarked(new Set())} />
    </>
  )
}

function useColumns(
  { connection, marks, mayBeLimited }: Pick<TopicColumnOptions, 'connection' | 'marks' | 'mayBeLimited'>,
  rows: readonly TopicRow[],
  lags: TopicsTableProps['lags'],
) {
  // Round to two significant digits, so that new records don't re-render every row.
  const largestBytes = Number(rows.reduce((most, row) => Math.max(most, row.topic.sizeBytes ?? 0), 0).toPrecision(2))
  const clients = useObservedClients(connection, clientsRefreshMs)
  const sampledAtMs = useIsSampledInTurns(connection) ? lags?.last.asOfMs : undefined
  return useMemo(
    () => topicColumns({ connection, largestBytes, marks, rates: lags?.last.rates, mayBeLimited, clients, sampledAtMs }),
    [connection, largestBytes, marks, lags, mayBeLimited, clients, sampledAtMs],
  )
}

/** Tells the sampler to read the visible topics first, and the groups that their rows name. */
function useVisibleTopics(connection: string): (rows: readonly TopicRow[]) => void {
  const report = useOnScreen(connection)
  return useCallback(
    rows => {
      const groups = new Set(rows.flatMap(row => row.readers.slice(0, namedMax).map(it => it.group)))
      report({ topics: rows.map(getTopicName), groups: [...groups] })
    },
    [report],
  )
}

const getTopicName = (row: TopicRow): string => row.topic.name
const byName = { column: 'name', descending: false } as const

interface MarkedToolsProps {
  readonly chosen: readonly TopicRow[]
  readonly readOnly: string | undefined
  readonly onAction: (action: TopicAction) => void
  readonly onClear: () => void
}

/** The actions for the selected rows. */
function MarkedTools({ chosen, readOnly, onAction, onClear }: MarkedToolsProps) {
  if (chosen.length === 0) return null
  const disabledReason = deleteBlockedReason(chosen, readOnly)
  return (
    <div className={styles.marked} role="group" aria-label={words.selected}>
      <strong>{plural(chosen.length, 'topic')}</strong>
      <Button tone="quiet" disabledReason={disabledReason} onClick={() => onAction({ kind: 'empty', rows: chosen })}>
        {texts.empty}
      </Button>
      <Button tone="quiet" disabledReason={disabledReason} onClick={() => onAction({ kind: 'delete', rows: chosen })}>
        <span className="bad">{texts.delete}</span>
      </Button>
      <IconButton label={words.clear} onClick={onClear}>
        <X aria-hidden />
      </IconButton>
    </div>
  )
}

function viewEntries(connection: string, topic: string, readOnly: string | undefined): MenuEntry[] {
  const open = (view: 'messages' | 'partitions' | 'consumers' | 'config') => () =>
    openPage({ kind: 'topic', connection, topic, view })
  return [
    { label: words.messages, hint: 'Enter', run: open('messages') },
    { label: words.partitions, run: open('partitions') },
    { label: words.consumers, run: open('consumers') },
    { label: words.config, run: open('config') },
    { label: words.produce, disabledReason: readOnly, run: () => openPage({ kind: 'produce', connection, topic }) },
    { kind: 'separator' },
  ]
}
