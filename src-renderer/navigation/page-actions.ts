import { useEffect } from 'react'
import { create } from 'zustand'
import type { Route } from './pages.ts'
import { routeId } from './route.ts'
import { openPage, useTabs } from './tabs.ts'

/** An action that a page starts when it opens, for example at the request of the command palette. */
export type PageAction =
  | `${'add' | 'edit' | 'paste'}-connection`
  | 'create-topic'
  | `${'clone' | 'empty' | 'delete' | 'export' | 'compare'}-topic`
  | 'import-records'
  | 'edit-note'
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
  /** The `routeId` of the page, which is also the id of its tab. */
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
  usePendingAction.setState({ pending: { page: routeId(route), action, subject } })
}

// Drop an unhandled action when the user leaves its page, so that it does not start unexpectedly on a later visit.
useTabs.subscribe(({ activeId }) => {
  const { pending } = usePendingAction.getState()
  if (pending !== null && pending.page !== activeId) usePendingAction.setState({ pending: null })
})

export const addConnection = (): void => openWithAction({ kind: 'connections' }, 'add-connection')
/** Continues with the slice dialog once the connection is added. */
export const addSliceSource = (): void => openWithAction({ kind: 'connections' }, 'add-connection', 'slice')
export const editConnection = (id: string): void => openWithAction({ kind: 'connections' }, 'edit-connection', id)

/** For a page with several views: switches to the view that handles the requested action. */
export function useViewOfAction<View>(route: Route, views: Partial<Record<PageAction, View>>, show: (view: View) => void): void {
  const view = usePendingAction(({ pending }) => (pending?.page === routeId(route) ? views[pending.action] : undefined))
  useEffect(() => {
    if (view !== undefined) show(view)
  }, [view, show])
}

/** Calls `run` once when the action is requested for this page. While `run` is undefined, the request stays pending. */
export function usePageAction(route: Route, action: PageAction, run: ((subject: string) => void) | undefined): void {
  const subject = usePendingAction(({ pending }) =>
    pending?.action === action && pending.page === routeId(route) ? pending.subject : null,
  )
  useEffect(() => {
    // Strict mode runs an effect twice, and an action such as adding a broker must run once.
    if (subject === null || run === undefined || usePendingAction.getState().pending === null) return
    usePendingAction.setState({ pending: null })
    run(subject)
  }, [subject, run])
}
