// Determines the range, query and columns that a visit to the Messages page starts with. They come from the URL,
// or from a saved view that the URL names. A saved view has a selection (range and query) and a layout (columns, order and decoders).
// The URL parameter `view` applies both, whereas `layout` applies only the layout.
import { useCallback, useContext, useLayoutEffect } from 'react'
import type { SavedFileState } from '../../../../src-main/contract/calls/saved.ts'
import { type ResolvedView, resolveView, listAllViews } from '../../../../src-main/shared/fields/saved-view.ts'
import { useLatest } from '../../../bridge/use-stream.ts'
import { openPage, toScope, useTabs } from '../../../navigation/tabs.ts'
import type { MessagesShown } from '../../../navigation/topic-address.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { showToast } from '../../../widgets/dialogs/toasts.ts'
import { type ListState, listField, type ListProps } from '../reading/list-state.ts'
import { viewFromUrlState, namesSavedView } from '../reading/url-state.ts'
import { hasCode } from '../scan/search.ts'
import type { MessagesViewProps } from '../use-messages.ts'
import { type OwnQueries, useOwnQueries } from './own-queries.ts'
import { texts } from './texts.ts'
import { toViewRoute, isForAnyTopic, opensOnPage } from './view-route.ts'
import { applyLayout, applySelection } from './view-state.ts'
import { bindField, TabScopeContext, useTabState, type TabScope } from '../../../tab-state/tab-state.ts'
import { texts as messageTexts } from '../texts.ts'
import { findTab } from '../../../navigation/tab-layout.ts'

const words = texts.opening

/** Applies the link once in each visit. `list` is null until then, which takes a moment if a saved view has to be looked up. */
export function useListState(props: MessagesViewProps) {
  const scope = useContext(TabScopeContext)
  const [list, setList] = useTabState(listField)
  // The stream takes no input, and null closes it.
  const { data, failure } = useLatest('saved.watch', list === null && namesSavedView(props.shown) ? undefined : null)
  const timeZone = useTimeZone()
  const ownQueries = useOwnQueries()
  useLayoutEffect(() => {
    if (bindField(listField, scope).get() !== null) return
    const { shown, at } = props
    const file = data ?? (failure && { problem: failure.message })
    if (!namesSavedView(shown)) setList(viewFromUrlState(shown, at))
    else if (file === undefined) return
    else setList(openNamedView(props, file, { timeZone, ownQueries, previousList: findPreviousList(scope) }))
    if (hasCode(shown?.query) || hasCode(shown?.draft))
      showToast({ level: 'info', title: messageTexts.foot.codeIgnored, detail: messageTexts.foot.linkWithoutCode })
  })
  const changeList = useCallback<ListProps['changeList']>(
    change => setList(before => before && { ...before, ...(typeof change === 'function' ? change(before) : change) }),
    [setList],
  )
  return { list, changeList }
}

function findPreviousList({ tabId, page }: TabScope): ListState | null {
  const entry = findTab(useTabs.getState(), tabId)?.history.back.at(-1)
  const scope = entry && toScope(tabId, entry)
  return scope?.page === page ? bindField(listField, scope).get() : null
}

type SavedFile = SavedFileState | { readonly problem: string }

interface OpeningOptions {
  readonly timeZone: string
  readonly ownQueries: OwnQueries
  readonly previousList: ListState | null
}

/** Returns the state for the saved view that the URL names, and shows a toast for each part that cannot be applied. */
function openNamedView(
  props: MessagesViewProps,
  file: SavedFile,
  { timeZone, ownQueries, previousList }: OpeningOptions,
): ListState {
  const { shown: urlState, at: linkTarget } = props
  const view = findViewOrWarn(file, urlState, timeZone)
  if (view === undefined || !('views' in file)) return viewFromUrlState(urlState, linkTarget)
  const namesOnlyLayout = urlState?.view === undefined
  if (namesOnlyLayout) return applyLayout(viewFromUrlState(urlState, linkTarget), view, props)
  // A whole saved view replaces the rest of the URL's state, so none is passed here.
  const defaultState = viewFromUrlState(undefined, linkTarget)
  if (!opensOnPage(view, props)) {
    // The view has moved to another topic since the link was made, so that topic is opened instead.
    openPage(toViewRoute(view, props))
    return defaultState
  }
  for (const detail of view.notes) showToast({ level: 'info', title: words.misread(view.name), detail })
  if (view.isRangeEmpty) showToast({ level: 'warning', title: words.misread(view.name), detail: words.emptyRange })
  const waitsForEnter = ownQueries.mustWait(view, file)
  if (waitsForEnter) showToast({ level: 'info', title: words.waits, detail: words.waitsDetail })
  // A view without a topic is only a search, so it is applied on top of the tab's current state.
  const baseState =
    isForAnyTopic(view) && previousList !== null ? { ...previousList, chosenAtMs: view.clock.nowMs } : defaultState
  return applyLayout(applySelection(baseState, view, waitsForEnter), view, props)
}

/** Finds the view that the URL names, and shows a toast if it is missing or has warnings. */
function findViewOrWarn(file: SavedFile, urlState: MessagesShown | undefined, timeZone: string): ResolvedView | undefined {
  const name = urlState?.view ?? urlState?.layout ?? ''
  if (!('views' in file) || file.problem !== null) {
    showToast({ level: 'warning', title: words.unreadable(name), detail: file.problem ?? '' })
    return undefined
  }
  const view = listAllViews(file).find(it => it.name === name)
  const missingDetail = urlState?.view === undefined ? words.missingLayout : words.missingDetail(file.path)
  if (view === undefined) showToast({ level: 'warning', title: words.missing(name), detail: missingDetail })
  const warnings = file.warnings.filter(warning => warning.list === 'views' && warning.name === urlState?.view)
  for (const { message } of warnings)
    showToast({ level: 'warning', title: words.misread(name), detail: `${file.path}: ${message}` })
  const resolved = view && resolveView(view, { timeZone, nowMs: Date.now() })
  if (resolved === undefined || !('problem' in resolved)) return resolved
  showToast({ level: 'warning', title: words.unreadable(name), detail: resolved.problem })
  return undefined
}
