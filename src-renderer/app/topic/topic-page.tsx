import { memo, useCallback, useEffect, useState, type ReactNode } from 'react'
import { ActiveTab, useIsActiveTab } from '../../bridge/active.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { StorageView } from '../../features/storage/storage-view.tsx'
import { ConfigView } from '../../features/topics/config/config-view.tsx'
import { ConsumersView } from '../../features/topics/consumers-view.tsx'
import { PartitionsView } from '../../features/topics/partitions/partitions-view.tsx'
import { TopicNote } from '../../features/topics/topic-note.tsx'
import { createGroupsBadge, TopicHeadline } from '../../features/topics/topic-headline.tsx'
import { TopicClients } from '../../features/topics/topic-clients.tsx'
import { useTopicMarks } from '../../common/topics/topic-marks.ts'
import type { RouteOf } from '../../navigation/pages.ts'
import { closePage } from '../../navigation/tabs.ts'
import { RecentEventsStrip } from '../../timeline/recent-strip.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { Page } from '../../widgets/layout/layout.tsx'
import { Banner } from '../../widgets/display/states.tsx'
import { TopicHead } from './topic-head.tsx'
import { TopicMessages } from './topic-messages.tsx'
import { TopicKeysPane, TopicDeadLetters } from './topic-views.tsx'
import { texts } from '../texts.ts'
import styles from '../app.module.css'
import topicStyles from './topic-page.module.css'
import type { TopicDetail } from '../../../src-main/contract/views/topics.ts'
import { FileExport } from '../../features/messages/transfer/file-export.tsx'
import { ImportDialog } from '../../features/messages/transfer/import-dialog.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { useTabState } from '../../tab-state/tab-state.ts'
import { useTimesRecreated } from './use-times-recreated.ts'
import { droppedFileField, importDropProps } from '../../navigation/import-file.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { texts as transferTexts } from '../../features/messages/transfer/texts.ts'
import { ExplanationsBar } from '../../common/monitoring/explanations-bar.tsx'
import { type ListStatus, ListStatusContext } from '../../common/monitoring/list-status.ts'

type TopicRoute = RouteOf<'topic'>

/**
 * The page of a topic: its header and the selected view. The views that list records stay mounted while another one is shown, and
 * start afresh if the topic is deleted and created again.
 */
export function TopicPage({ route }: { readonly route: TopicRoute }) {
  const { connection, topic, view } = route
  const detail = useCall('topics.detail', { connection, topic }, { refreshMs: 5_000 })
  const timesRecreated = useTimesRecreated(detail.data)
  // `route.seek` is a record that the Storage view looks up on disk. The view starts afresh for each such record.
  const storageViewKey = JSON.stringify(route.seek ?? null)
  const [listStatus, setListStatus] = useState<ListStatus>({ isSettled: false, isEmpty: false, isCramped: false })
  const reportListStatus = useCallback(
    (flag: keyof ListStatus, isSet: boolean) => setListStatus(it => ({ ...it, [flag]: isSet })),
    [],
  )
  const [isAwaitingRows, setAwaitingRows] = useState(true)
  if (isAwaitingRows && (view !== 'messages' || listStatus.isSettled)) setAwaitingRows(false)
  return (
    <div className={topicStyles.dropArea} {...importDropProps(connection, topic)}>
      <Page label={topic}>
        <TopicHeader
          route={route}
          detail={detail.data}
          isGone={detail.failure?.code === 'NOT_FOUND'}
          isAwaitingRows={isAwaitingRows}
        />
        <TopicTransfer route={route} />
        {(view === 'partitions' || view === 'consumers') && <TopicClients connection={connection} topic={topic} />}
        {(view === 'messages' || view === 'keys') && <ScanCache connection={connection} topic={topic} />}
        <ListStatusContext value={reportListStatus}>
          <RecordViews key={timesRecreated} route={route} />
        </ListStatusContext>
        {(view === 'partitions' || view === 'config') && <RecentEventsStrip connection={connection} filter={{ topic }} />}
        {view === 'partitions' && <PartitionsView connection={connection} topic={topic} partition={route.part?.partition} />}
        {view === 'consumers' && <ConsumersView connection={connection} topic={topic} />}
        {view === 'storage' && (
          <StorageView key={storageViewKey} connection={connection} topic={topic} seek={route.seek} part={route.part} />
        )}
        {view === 'config' && <ConfigView connection={connection} topic={topic} />}
        <TopicExplanations route={route} list={listStatus} />
      </Page>
    </div>
  )
}

/** Memoized, because each poll of the topic's details re-renders the page. */
const RecordViews = memo(function RecordViews({ route }: { readonly route: TopicRoute }) {
  const { connection, topic, view } = route
  return (
    <>
      <KeepMounted isShown={view === 'messages'}>
        <TopicMessages route={route} />
      </KeepMounted>
      <KeepMounted isShown={view === 'keys'}>
        <TopicKeysPane route={route} />
      </KeepMounted>
      <KeepMounted isShown={view === 'dead-letters'}>
        <TopicDeadLetters connection={connection} topic={topic} />
      </KeepMounted>
    </>
  )
})

const useTopicDiagnosis = ({ connection, topic }: TopicRoute) =>
  useCall('findings.topic', { connection, topic }, { refreshMs: 2_000 }).data

function TopicExplanations({ route, list }: { readonly route: TopicRoute; readonly list: ListStatus }) {
  const findings = useTopicDiagnosis(route)?.findings
  const listsRecords = ['messages', 'keys', 'dead-letters'].includes(route.view)
  return <ExplanationsBar route={route} findings={findings} topics={[route.topic]} isCompact={listsRecords} list={list} />
}

interface TopicHeaderProps {
  readonly route: TopicRoute
  readonly detail: TopicDetail | undefined
  readonly isGone: boolean
  readonly isAwaitingRows: boolean
}

/** Polls the diagnosis in a component of its own, so that a response does not re-render the views of the page. */
function TopicHeader({ route, detail, isGone, isAwaitingRows }: TopicHeaderProps) {
  const { connection, topic, view } = route
  const diagnosis = useTopicDiagnosis(route)
  const note = useTopicMarks(connection).notes.get(topic)
  return (
    <>
      <TopicHead
        route={route}
        detail={detail}
        groupsBadge={diagnosis && createGroupsBadge(diagnosis)}
        isAwaitingRows={isAwaitingRows}
      />
      {note !== undefined && <TopicNote route={route} note={note} />}
      {isGone && <TopicGone route={route} />}
      {diagnosis !== undefined && (
        <TopicHeadline
          connection={connection}
          diagnosis={diagnosis}
          showsOnlyTopicProblems={view !== 'partitions' && view !== 'consumers'}
        />
      )}
    </>
  )
}

/**
 * While this stream is open, the main process caches the records that searches, statistics and the Keys view have fetched. It is
 * rendered before those views, so that the stream opens before any search that they start when they mount.
 */
function ScanCache({ connection, topic }: Pick<TopicRoute, 'connection' | 'topic'>) {
  useStream('records.cacheScans', { connection, topic }, () => undefined)
  return null
}

/** Shown if the topic does not exist: it was deleted, or the link is out of date. */
const TopicGone = ({ route }: { readonly route: TopicRoute }) => (
  <Banner tone="bad" actions={<Button onClick={() => closePage(route)}>{texts.topic.closeTab}</Button>}>
    {texts.topic.gone(route.topic)}
  </Banner>
)

/**
 * Mounts its children when they are first shown, and then only hides them, so that scroll position and selection are kept. While they
 * are hidden, `ActiveTab` is false, which stops them from refreshing their data.
 */
function KeepMounted({ isShown, children }: { readonly isShown: boolean; readonly children: ReactNode }) {
  const isActiveTab = useIsActiveTab()
  const [wasShown, setWasShown] = useState(isShown)
  if (isShown && !wasShown) setWasShown(true)
  if (!wasShown) return null
  return (
    <div hidden={!isShown} className={styles.keptView}>
      <ActiveTab value={isActiveTab && isShown}>{children}</ActiveTab>
    </div>
  )
}

/** The export and import dialogs for a whole topic, opened by a command or a dropped file. Partial exports are in the Messages view. */
function TopicTransfer({ route }: { readonly route: TopicRoute }) {
  const { connection, topic } = route
  const [dialog, setDialog] = useState<'export' | 'import' | null>(null)
  usePageAction(route, 'export-topic', () => setDialog('export'))
  usePageAction(route, 'import-records', () => setDialog('import'))
  const onClose = () => setDialog(null)
  const [dropped, setDropped] = useTabState(droppedFileField)
  const readOnlyReason = useReadOnlyReason(connection)
  useEffect(() => {
    if (dropped === null || readOnlyReason === undefined) return
    showToast({ level: 'warning', title: transferTexts.import.notImported(dropped.file.name), detail: readOnlyReason })
    setDropped(null)
  }, [dropped, readOnlyReason, setDropped])
  if (dropped !== null && readOnlyReason === undefined)
    return <ImportDialog connection={connection} topic={topic} {...dropped} onClose={() => setDropped(null)} />
  if (dialog === 'import') return <ImportDialog connection={connection} topic={topic} onClose={onClose} />
  return dialog === null ? null : (
    <FileExport request={{ connection, topic }} onClose={onClose}>
      <p className="muted">{texts.topic.wholeExport}</p>
    </FileExport>
  )
}
