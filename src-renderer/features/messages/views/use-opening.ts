// Determines the range, query and columns that the Messages page starts with. They come from the tab's remembered state, from the URL,
// or from a saved view that the URL names. A saved view has a selection (range and query) and a layout (columns, order and decoders).
// The URL parameter `view` applies both, whereas `layout` applies only the layout.
import { useEffect, useState } from 'react'
import type { SavedFileState, SavedView } from '../../../../src-main/contract/calls/saved.ts'
import { useLatest } from '../../../bridge/use-stream.ts'
import { openPage } from '../../../navigation/tabs.ts'
import type { MessagesShown } from '../../../navigation/topic-address.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { showToast } from '../../../widgets/dialogs/toasts.ts'
import { findTabState, type TabState } from '../reading/tab-state.ts'
import { viewFromScan, viewFromUrlState, viewToUrlState } from '../reading/url-state.ts'
import { scanKey, useScanRuns } from '../scan/scan-runs.ts'
import { mustWaitForEnter } from '../scan/search.ts'
import type { MessagesViewProps } from '../use-messages.ts'
import { texts } from './texts.ts'
import { toViewRoute } from './view-route.ts'
import { applyLayout, applySelection, isRangeEmpty } from './view-state.ts'

const words = texts.opening

/** Returns the state in which the page opens, or undefined while a view that the URL names is being looked up. */
export function useInitialState(props: MessagesViewProps): TabState | undefined {
  const [initialState, setInitialState] = useState(() => findStateWithoutSavedView(props))
  // The file of saved views is only needed until the initial state is known. The stream takes no input, and null closes it.
  const needsSavedFile = initialState === undefined
  const { data, failure } = useLatest('saved.watch', needsSavedFile ? undefined : null)
  const timeZone = useTimeZone()
  useEffect(() => {
    const isLoading = data === undefined && failure === undefined
    if (initialState !== undefined || isLoading) return
    // Closes the inspector, which may still show a record from before.
    props.onInspect(null)
    setInitialState(openNamedView(props, data ?? { problem: failure?.message ?? '' }, timeZone))
  }, [initialState, data, failure, props, timeZone])
  return initialState
}

const isSameUrlState = (a: MessagesShown = {}, b: MessagesShown = {}): boolean => JSON.stringify(a) === JSON.stringify(b)

/**
 * Returns the initial state, or undefined if the URL names a saved view, which has to be loaded first. The state in the URL takes
 * precedence over the tab's. If they agree, the tab's is used, since it has more detail.
 */
function findStateWithoutSavedView({ shown: urlState, ...tab }: MessagesViewProps): TabState | undefined {
  // A link to the page may point to a record or a time, at which the list then starts.
  const { connection, topic, at: linkTarget, isRecreated: isTopicRecreated } = tab
  const tabState = findTabState(tab)
  const agreesWithUrl = (state: TabState) => urlState === undefined || isSameUrlState(viewToUrlState(state, linkTarget), urlState)
  if (tabState !== undefined && agreesWithUrl(tabState)) return tabState
  const namesSavedView = urlState?.view !== undefined || urlState?.layout !== undefined
  if (namesSavedView) return undefined
  // If nothing else is requested, the page returns to this topic's last search.
  const earlierScan = useScanRuns.getState().runs.get(scanKey(connection, topic))
  const hasNoRequestedState = urlState === undefined && linkTarget === undefined
  if (hasNoRequestedState && !isTopicRecreated && earlierScan !== undefined) return viewFromScan(earlierScan.request)
  return viewFromUrlState(urlState, linkTarget)
}

type SavedFile = SavedFileState | { readonly problem: string }

/** Returns the state for the saved view that the URL names, and shows a toast for each part that cannot be applied. */
function openNamedView(props: MessagesViewProps, file: SavedFile, timeZone: string): TabState {
  const { shown: urlState, at: linkTarget, topic } = props
  const view = findViewOrWarn(file, urlState)
  if (view === undefined) return viewFromUrlState(urlState, linkTarget)
  const namesOnlyLayout = urlState?.view === undefined
  if (namesOnlyLayout) return applyLayout(viewFromUrlState(urlState, linkTarget), view, props)
  // A whole saved view replaces the rest of the URL's state, so none is passed here.
  const defaultState = viewFromUrlState(undefined, linkTarget)
  if (view.topic !== null && view.topic !== topic) {
    // The view has moved to another topic since the link was made, so that topic is opened instead.
    openPage(toViewRoute(view, props))
    return defaultState
  }
  const timeContext = { timeZone, nowMs: Date.now() }
  if (isRangeEmpty(view, timeContext)) showToast({ level: 'warning', title: words.misread(view.name), detail: words.emptyRange })
  // A query with code or a regular expression does not run until the user has seen it and pressed Enter.
  if (mustWaitForEnter(view.query)) showToast({ level: 'info', title: words.waits, detail: words.waitsDetail })
  // A view without a topic is only a search, so it is applied on top of the tab's current state.
  const baseState = view.topic === null ? (findTabState(props) ?? defaultState) : defaultState
  return applyLayout(applySelection(baseState, view, timeContext), view, props)
}

/** Finds the view that the URL names, and shows a toast if it is missing or has warnings. */
function findViewOrWarn(file: SavedFile, urlState: MessagesShown | undefined): SavedView | undefined {
  const name = urlState?.view ?? urlState?.layout ?? ''
  if (!('views' in file) || file.problem !== null) {
    showToast({ level: 'warning', title: words.unreadable(name), detail: file.problem ?? '' })
    return undefined
  }
  const view = file.views.find(it => it.name === name)
  const missingDetail = urlState?.view === undefined ? words.missingLayout : words.missingDetail(file.path)
  if (view === undefined) showToast({ level: 'warning', title: words.missing(name), detail: missingDetail })
  const warnings = file.warnings.filter(warning => warning.list === 'views' && warning.name === urlState?.view)
  for (const { message } of warnings)
    showToast({ level: 'warning', title: words.misread(name), detail: `${file.path}: ${message}` })
  return view
}
