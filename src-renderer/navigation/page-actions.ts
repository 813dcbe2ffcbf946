import { useContext, useEffect } from 'react'
import { create } from 'zustand'
import { shellScope, TabScopeContext } from '../tab-state/tab-state.ts'
import type { Route } from './pages.ts'
import { routeId } from './route.ts'
import { openPage, useTabs } from './tabs.ts'

/** An action that a page starts when it opens, for example at the request of the command palette. */
export type PageAction =
  | `${'add' | 'edit' | 'paste'}-connection`
  | `${'import' | 'export'}-connections`
  | 'create-topic'
  | `${'clone' | 'empty' | 'delete' | 'export' | 'compare'}-topic`
  | 'import-records'
  | 'edit-note'
  | 'explain'
  | 'show-top-keys'
  | 'add-partitions'
  | 'reassign'
  | `${'reset' | 'delete'}-offsets`
  | `${'new' | 'delete'}-group`
  | `${'add' | 'control' | 'retire' | 'empty'}-broker`
  | `${'stop' | 'reset'}-cluster`
  | 'elect-leaders'
  | 'add-fault'
  | 'choose-scenario'
  | 'save-state'
  | 'restore-snapshot'
  | 'abort-transaction'
  | 'secure-cluster'
  | 'toggle-plaintext'
  | 'take-slice'
  | 'slice-list'
  | 'open-bundle'
  | 'delete-shop'
  | `add-${'acl' | 'user' | 'quota' | 'token'}`
  | 'learn'
  | 'add-security-fault'
  | 'show-client-settings'
  | `${'add' | 'change'}-schema`
  | 'delete-subject'
  | 'show-notices'
  | `${'add' | 'edit' | 'stop' | 'delete'}-connector`

interface PendingAction {
  readonly tabId: string | null
  /** The `routeId`. */
  readonly page: string
  readonly action: PageAction
  /** The action's target, if the route does not identify it: a connection id, a broker id or a name. */
  readonly subject: string
}

/** The latest requested action, until its page handles it. */
const usePendingAction = create<{ readonly pending: PendingAction | null }>(() => ({ pending: null }))

/** Opens a page, and leaves the action pending until that page's `usePageAction` runs it. */
export function openWithAction(route: Route, action: PageAction, subject = ''): void {
  openPage(route)
  usePendingAction.setState({ pending: { tabId: useTabs.getState().activeId, page: routeId(route), action, subject } })
}

// Drop an unhandled action when the user leaves its page, so that it does not start unexpectedly on a later visit.
useTabs.subscribe(({ activeId }) => {
  const { pending } = usePendingAction.getState()
  if (pending !== null && pending.tabId !== activeId) usePendingAction.setState({ pending: null })
})

export const addConnection = (): void => openWithAction({ kind: 'connections' }, 'add-connection')
/** Continues with the slice dialog once the connection is added. */
export const addSliceSource = (): void => openWithAction({ kind: 'connections' }, 'add-connection', 'slice')
export const editConnection = (id: string): void => openWithAction({ kind: 'connections' }, 'edit-connection', id)

/** A page can be open twice, and only the tab in which the action was requested may run it. */
function useActionOfPage(route: Route): PendingAction | null {
  const { tabId } = useContext(TabScopeContext)
  const isOwn = (pending: PendingAction) => pending.page === routeId(route) && [pending.tabId, shellScope.tabId].includes(tabId)
  return usePendingAction(({ pending }) => (pending !== null && isOwn(pending) ? pending : null))
}

/** For a page with several views: switches to the view that handles the requested action. */
export function useViewOfAction<View>(route: Route, views: Partial<Record<PageAction, View>>, show: (view: View) => void): void {
  const pending = useActionOfPage(route)
  const view = pending === null ? undefined : views[pending.action]
  useEffect(() => {
    if (view !== undefined) show(view)
  }, [view, show])
}

/** Calls `run` once when the action is requested for this page. While `run` is undefined, the request stays pending. */
export function usePageAction(route: Route, action: PageAction, run: ((subject: string) => void) | undefined): void {
  const pending = useActionOfPage(route)
  const subject = pending?.action === action ? pending.subject : null
  useEffect(() => {
    // Strict mode runs an effect twice, and an action such as adding a broker must run once.
    if (subject === null || run === undefined || usePendingAction.getState().pending === null) return
    usePendingAction.setState({ pending: null })
    run(subject)
  }, [subject, run])
}
