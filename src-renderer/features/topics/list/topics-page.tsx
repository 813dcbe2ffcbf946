import { useEffect, useMemo, useState, type ReactNode } from 'react'
import { useIsActiveTab } from '../../../bridge/active.ts'
import type { WatchedTopics } from '../../../bridge/topic-list.ts'
import { retryTopics, useTopics } from '../../../bridge/use-topics.ts'
import { prepareWorker } from '../../../common/records/prepare-worker.ts'
import { usePageAction } from '../../../navigation/page-actions.ts'
import { Page } from '../../../widgets/layout/layout.tsx'
import { FailureState, MissingBanner, Skeleton, StaleBanner } from '../../../widgets/display/states.tsx'
import { useIsListReady } from '../../../widgets/table/use-list-ready.ts'
import { texts } from '../texts.ts'
import { ActionDialogs } from '../topic-actions.tsx'
import type { TopicAction } from '../topic-actions.tsx'
import { useListChanges } from './use-list-changes.ts'
import { TopicsTable } from './topics-table.tsx'

const words = texts.list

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
  // A very long list is not ready in the first render, so that the tab opens at once.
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
