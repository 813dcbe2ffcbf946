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

/** Saves the user's choices twice: in the URL, for links, and in the tab's state, for returning to the tab. */
export function useSavedChoices(props: TopicPageState, source: RowSource, { selected, isFollowing }: ListState) {
  // `openView` is the saved view that the user has opened, if any. `choice` says where in the topic reading starts.
  const [openView] = useOpenView()
  const { choice, partitions, isolation, showControl, sorting } = source.reading
  const { search, fieldFilters } = source.searching
  const userChoices = { choice, partitions, isolation, showControl, sorting, search, fieldFilters, openView }
  const urlState = viewToUrlState(userChoices, props.at)
  useUrlSync(urlState, searchToUrlState(search), props)

  // The pager has the loaded rows, and the read session in the main process that they come from.
  const { session: openedSession, window: rowWindow } = source.pager
  const onTopRow = useTabState(props, topRow => {
    const isScrolled = !isFollowing && topRow !== undefined && openedSession !== null
    return {
      ...userChoices,
      isInspecting: props.isInspecting,
      selected: selected === null ? null : { partition: selected.partition, offset: selected.offset },
      position: isScrolled ? positionOfRow(rowWindow, topRow, openedSession) : null,
    }
  })
  return { urlState, onTopRow }
}

const typingPauseMs = 400

/** Writes the view state to the URL at once, so that a copied link is current. While the user is typing a search, it waits for a pause. */
function useUrlSync(urlState: MessagesShown | undefined, search: object, props: TopicPageState): void {
  // `useDebounced` returns null until the value has stopped changing.
  const isTyping = useDebounced(search, typingPauseMs) === null
  const stateJson = isTyping ? null : JSON.stringify(urlState ?? null)
  const onShown = useLatestValue(props.onShown)
  // A URL may have just the name of a saved view. Starting with null makes the effect replace that name with the view's state at once.
  // Otherwise, opening the same view again would not change the URL, and so would have no effect.
  const lastWrittenJson = useRef(props.shown?.view === undefined ? stateJson : null)
  useEffect(() => {
    if (stateJson === null || lastWrittenJson.current === stateJson) return
    lastWrittenJson.current = stateJson
    onShown.current((JSON.parse(stateJson) as MessagesShown | null) ?? undefined)
  }, [stateJson, onShown])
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
