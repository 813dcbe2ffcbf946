import { useCallback, useEffect, useRef } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import type { MessagesShown } from '../../../navigation/topic-address.ts'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import { positionOfRow } from './row-window.ts'
import { autoSaveTabState, type TabState, type TopicTab } from './tab-state.ts'
import { viewToUrlState } from './url-state.ts'
import { searchToUrlState } from '../scan/search.ts'
import { useOpenView } from '../views/open-view.tsx'
import type { RowSource } from './use-row-source.ts'

/** The state of the topic page around the Messages view. Its `at` is the position in the topic at which the tab was opened, if any. */
export interface TopicPageState extends TopicTab {
  /** Whether the record inspector is open. */
  readonly isInspecting: boolean
  /** The view state from the URL. */
  readonly shown: MessagesShown | undefined
  /** Writes the view state to the URL. */
  readonly onShown: (shown: MessagesShown | undefined) => void
}

interface ListState {
  readonly selected: RecordRow | null
  /** True while the list stays at its end as new records arrive. */
  readonly isFollowing: boolean
}

/**
 * Saves what the user has chosen in the Messages view, such as the start position, the partitions and the search. The choices go into
 * the URL, for links, and into the tab's state, for returning to the tab. `onTopRow` must be called with the topmost visible row.
 */
export function useSavedChoices(props: TopicPageState, source: RowSource, { selected, isFollowing }: ListState) {
  // `openView` is the saved view that the user has opened, if any. `choice` says where in the topic reading starts.
  const [openView] = useOpenView()
  const { choice, partitions, isolation, showControl, sorting } = source.reading
  const { search, fieldFilters } = source.searching
  const userChoices = { choice, partitions, isolation, showControl, sorting, search, fieldFilters, openView }
  const urlState = viewToUrlState(userChoices, props.at)
  useUrlSync(urlState, searchToUrlState(search), props)

  const { session: readSession, window: loadedRows } = source.pager
  const onTopRow = useTabState(props, topRow => {
    const hasScrollPosition = !isFollowing && topRow !== undefined && readSession !== null
    return {
      ...userChoices,
      isInspecting: props.isInspecting,
      selected: selected === null ? null : { partition: selected.partition, offset: selected.offset },
      position: hasScrollPosition ? positionOfRow(loadedRows, topRow, readSession) : null,
    }
  })
  return { urlState, onTopRow }
}

const typingPauseMs = 400

/** Writes the view state to the URL at once, so that a copied link is current. While the user is typing a search, it waits for a pause. */
function useUrlSync(urlState: MessagesShown | undefined, search: object, props: TopicPageState): void {
  // `useDebounced` returns null until the value has stopped changing.
  const isTyping = useDebounced(search, typingPauseMs) === null
  // The state is compared as JSON, because `urlState` is a new object on each render. Null means that nothing should be written yet.
  const stateJson = isTyping ? null : JSON.stringify(urlState ?? null)
  const writeToUrl = useLatestValue(props.onShown)
  // The initial state normally comes from the URL, so it counts as written. But a URL that only names a saved view must be replaced by
  // that view's state. If the name stayed, opening the same view again would not change the URL, and so would have no effect.
  const urlNamesSavedView = props.shown?.view !== undefined
  const lastWrittenJson = useRef(urlNamesSavedView ? null : stateJson)
  useEffect(() => {
    if (stateJson === null || lastWrittenJson.current === stateJson) return
    lastWrittenJson.current = stateJson
    writeToUrl.current((JSON.parse(stateJson) as MessagesShown | null) ?? undefined)
  }, [stateJson, writeToUrl])
}

/**
 * Saves the choices of this view, so that they are restored when the tab or the page is opened again. Returns a callback that
 * must be given the row at the top of the screen.
 */
function useTabState(
  { connection, topic, at }: TopicTab,
  buildState: (topRow: RecordRow | undefined) => TabState,
): (topRow: RecordRow | undefined) => void {
  const topRow = useRef<RecordRow | undefined>(undefined)
  const latestBuildState = useLatestValue(buildState)
  useEffect(
    () => autoSaveTabState({ connection, topic, at }, () => latestBuildState.current(topRow.current)),
    [connection, topic, at, latestBuildState],
  )
  return useCallback(row => {
    topRow.current = row
  }, [])
}
