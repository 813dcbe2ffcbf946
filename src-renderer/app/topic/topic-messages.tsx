// The Messages view of a topic's page: the list of records, and beside it the inspector, which shows the selected record.
// The list's state, such as its query, is kept in the URL (the route's `shown`), so that a link shows the same records.
import { useEffect, useRef, useState, type ReactNode } from 'react'
import { Inspector } from '../../features/inspector/inspector.tsx'
import { RowStepper, type StepRow } from '../../features/messages/grid/list-frame.ts'
import { findTabState } from '../../features/messages/reading/tab-state.ts'
import { MessagesView } from '../../features/messages/messages-view.tsx'
import type { SidePane } from '../../features/messages/use-messages.ts'
import type { RouteOf } from '../../navigation/pages.ts'
import { changeTopicPage } from '../../navigation/tabs.ts'
import { InspectorSplit } from './inspector-split.tsx'

interface TopicMessagesProps {
  readonly route: RouteOf<'topic'>
  /** Whether the topic was deleted and created again while its tab was open. */
  readonly isRecreated: boolean
}

export function TopicMessages({ route, isRecreated }: TopicMessagesProps) {
  const { connection, topic, at: startPosition } = route
  const { mountCount, writeToUrl } = useUrlState(route)
  // Reopen the inspector if it was open when the tab was last shown.
  const [inspectedRecord, setInspectedRecord] = useState<{ partition: number; offset: number } | null>(() => {
    const tabState = findTabState({ connection, topic, at: startPosition, isRecreated })
    return tabState?.isInspecting === true ? tabState.selected : null
  })
  // The list gets this ref from the `RowStepper` context. It stores a function in it,
  // with which the inspector moves to the previous or next record.
  const stepper = useRef<StepRow>(null)
  const renderSidePane = ({ highlight, panel: statisticsPanel, onStats }: SidePane) => {
    if (inspectedRecord === null) return statisticsPanel
    return (
      <Inspector
        connection={connection}
        topic={topic}
        record={inspectedRecord}
        highlight={highlight}
        onStep={step => stepper.current?.(step)}
        onStats={onStats}
        onClose={() => setInspectedRecord(null)}
      />
    )
  }
  const withInspector = (list: ReactNode, sidePane: SidePane) => (
    <InspectorSplit list={list} inspector={renderSidePane(sidePane)} />
  )
  return (
    <RowStepper value={stepper}>
      <MessagesView
        key={`${JSON.stringify(startPosition ?? null)} ${mountCount}`}
        connection={connection}
        topic={topic}
        at={startPosition}
        isRecreated={isRecreated}
        shown={route.shown}
        onShown={writeToUrl}
        onInspect={setInspectedRecord}
        isInspecting={inspectedRecord !== null}
        withInspector={withInspector}
      />
    </RowStepper>
  )
}

type ListState = NonNullable<RouteOf<'topic'>['shown']>

/** The states that the list itself wrote to the URL, as opposed to those that came from links. */
const statesWrittenByList = new WeakSet<ListState>()

/**
 * Keeps the list and the URL in sync. The list reports its changes with `writeToUrl`. When a link asks for another state instead,
 * `mountCount` increases. It is part of the list's React key, so the list mounts again with that state.
 */
function useUrlState(route: RouteOf<'topic'>) {
  const { shown: urlState, view } = route
  const [{ lastUrlState, mountCount }, setSynced] = useState({ lastUrlState: urlState, mountCount: 0 })
  const hasUrlChanged = view === 'messages' && urlState !== undefined && urlState !== lastUrlState
  if (hasUrlChanged) {
    const isAlreadyShown = statesWrittenByList.has(urlState) || JSON.stringify(urlState) === JSON.stringify(lastUrlState)
    setSynced({ lastUrlState: urlState, mountCount: isAlreadyShown ? mountCount : mountCount + 1 })
  }
  // The URLs of the topic's other views don't include the list's state, so restore it after returning from one.
  useEffect(() => {
    if (view === 'messages' && urlState === undefined && lastUrlState !== undefined)
      changeTopicPage(route, { shown: lastUrlState })
  }, [view, urlState, lastUrlState, route])
  const writeToUrl = (nextState: ListState = {}) => {
    statesWrittenByList.add(nextState)
    changeTopicPage(route, { shown: nextState })
  }
  return { mountCount, writeToUrl }
}
