// The open tabs of the window. Each page, such as a topic, has at most one tab. Its id is the `routeId`, which stays the same when the view
// within the page changes. The `with…` functions return a new state, and the others apply them to the store.
import { create } from 'zustand'
import { practiceConnectionPrefix } from '../../src-main/contract/limits.ts'
import { routeFromHash, routeId, routeToHash } from './route.ts'
import type { Route } from './pages.ts'
import type { TopicChoice } from './topic-address.ts'

/** Opening more tabs than this closes the least recently used one. */
export const tabsMax = 40

export interface Tab {
  readonly id: string
  readonly route: Route
  /** A sequence number: the tab with the lowest one is the least recently used. */
  readonly usedAt: number
  /** A preview tab is temporary, as in VS Code: the next preview replaces it, unless `keepTab` has made it an ordinary tab. */
  readonly isPreview?: boolean
}

export interface TabsState {
  readonly tabs: readonly Tab[]
  readonly activeId: string | null
}

export const useTabs = create<TabsState>(() => ({ tabs: [], activeId: null }))

export const useActiveRoute = (): Route | undefined =>
  useTabs(({ tabs, activeId }) => tabs.find(tab => tab.id === activeId)?.route)

/** Shows a route in the page's existing tab, or else in a new tab after the active one. */
export const openPage = (route: Route): void => useTabs.setState(state => withPageOpened(state, route))
/** Changes what the page of a topic shows, without switching back to it if the user has moved to another view or tab. */
export const changeTopicPage = (page: Route, change: Partial<TopicChoice>): void =>
  useTabs.setState(state => withTopicChanged(state, routeId(page), change))
/** Like `openPage`, but a new tab replaces the last preview instead of adding to it. */
export const previewPage = (route: Route): void => useTabs.setState(state => withPreview(state, route))
/** Like `openPage`, but a page that has no tab yet takes over the active one. */
export const switchPage = (route: Route): void => useTabs.setState(state => withPageSwitched(state, route))
/** Turns a preview into an ordinary tab. */
export const keepTab = (id: string): void => useTabs.setState(state => withTabKept(state, id))
export const closeTab = (id: string): void => useTabs.setState(state => withTabClosed(state, id))
export const activateTab = (id: string): void =>
  useTabs.setState(state => (state.tabs.some(tab => tab.id === id) ? markActiveUsed({ ...state, activeId: id }) : state))
/** Closes all tabs of a connection. */
export const closeTabsOf = (connection: string): void =>
  useTabs.setState(state =>
    state.tabs
      .filter(tab => 'connection' in tab.route && tab.route.connection === connection)
      .reduce((remaining, tab) => withTabClosed(remaining, tab.id), { tabs: state.tabs, activeId: state.activeId }),
  )

/**
 * Closes the tabs of connections that no longer exist: deleted in another window, or temporary ones from an earlier run of the app.
 * The tabs of a lab's practice cluster stay open, because they explain why that cluster is gone.
 */
export const withoutRemovedConnections = (state: TabsState, connections: ReadonlySet<string>): TabsState =>
  state.tabs
    .filter(
      ({ route }) =>
        'connection' in route && !connections.has(route.connection) && !route.connection.startsWith(practiceConnectionPrefix),
    )
    .reduce((remaining, tab) => withTabClosed(remaining, tab.id), state)

export function withPageOpened(state: TabsState, route: Route): TabsState {
  const id = routeId(route)
  if (state.tabs.some(tab => tab.id === id))
    return markActiveUsed({
      tabs: state.tabs.map(tab => (tab.id === id ? { id, route, usedAt: tab.usedAt } : tab)),
      activeId: id,
    })
  const index = state.tabs.findIndex(tab => tab.id === state.activeId)
  const tabs = [...state.tabs]
  tabs.splice(index === -1 ? tabs.length : index + 1, 0, { id, route, usedAt: 0 })
  return evictOldest(markActiveUsed({ tabs, activeId: id }))
}

export function withPageSwitched(state: TabsState, route: Route): TabsState {
  const id = routeId(route)
  if (state.activeId === null || state.tabs.some(tab => tab.id === id)) return withPageOpened(state, route)
  return { tabs: state.tabs.map(tab => (tab.id === state.activeId ? { ...tab, id, route } : tab)), activeId: id }
}

export const withTopicChanged = (state: TabsState, id: string, change: Partial<TopicChoice>): TabsState => ({
  ...state,
  tabs: state.tabs.map(tab =>
    tab.id === id && tab.route.kind === 'topic' ? { ...tab, route: { ...tab.route, ...change } } : tab,
  ),
})

function withPreview(state: TabsState, route: Route): TabsState {
  const id = routeId(route)
  if (state.tabs.some(tab => tab.id === id)) return markActiveUsed({ ...state, activeId: id })
  const preview = { id, route, usedAt: 0, isPreview: true }
  if (!state.tabs.some(tab => tab.isPreview)) {
    // There is no preview to replace, so a new tab is opened and marked as the preview.
    const opened = withPageOpened(state, route)
    return { ...opened, tabs: opened.tabs.map(tab => (tab.id === id ? { ...preview, usedAt: tab.usedAt } : tab)) }
  }
  return markActiveUsed({ tabs: state.tabs.map(tab => (tab.isPreview ? preview : tab)), activeId: id })
}

/** Rebuilds the tab without `isPreview`. */
const withTabKept = (state: TabsState, id: string): TabsState => ({
  ...state,
  tabs: state.tabs.map(tab => (tab.id === id ? { id, route: tab.route, usedAt: tab.usedAt } : tab)),
})

/** If the active tab is closed, its right neighbour becomes active, or else its left one. */
export function withTabClosed(state: TabsState, id: string): TabsState {
  const index = state.tabs.findIndex(tab => tab.id === id)
  if (index === -1) return state
  const tabs = state.tabs.filter(tab => tab.id !== id)
  if (state.activeId !== id) return { tabs, activeId: state.activeId }
  return { tabs, activeId: (tabs[index] ?? tabs[index - 1])?.id ?? null }
}

function markActiveUsed(state: TabsState): TabsState {
  const usedAt = Math.max(0, ...state.tabs.map(tab => tab.usedAt)) + 1
  return { ...state, tabs: state.tabs.map(tab => (tab.id === state.activeId ? { ...tab, usedAt } : tab)) }
}

function evictOldest(state: TabsState): TabsState {
  if (state.tabs.length <= tabsMax) return state
  const oldest = state.tabs.reduce((least, tab) => (tab.usedAt < least.usedAt ? tab : least))
  return withTabClosed(state, oldest.id)
}

/** Serializes the tabs for the preferences. The key `places` is part of the stored format. */
export const tabsToText = (state: TabsState): string =>
  JSON.stringify({ places: state.tabs.map(tab => routeToHash(tab.route)), active: state.activeId })

/** Skips stored URLs that match no page in this version. */
export function tabsFromText(text: string): TabsState {
  try {
    const { places, active } = JSON.parse(text) as { places?: unknown; active?: unknown }
    const hashes = Array.isArray(places) ? places.filter(hash => typeof hash === 'string').slice(0, tabsMax) : []
    const routes = hashes.map(hash => routeFromHash(hash)).filter(route => route !== undefined)
    const state = routes.reduce<TabsState>(withPageOpened, { tabs: [], activeId: null })
    return typeof active === 'string' && state.tabs.some(tab => tab.id === active) ? { ...state, activeId: active } : state
  } catch {
    return { tabs: [], activeId: null }
  }
}
