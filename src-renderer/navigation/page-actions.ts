import { useEffect } from 'react'
import { create } from 'zustand'
import type { Route } from './pages.ts'
import { routeId } from './route.ts'
import { openPage, useTabs } from './tabs.ts'

/** What a page can be asked to begin when it opens, such as by the palette. */
export type PageAction =
  | `${'add' | 'edit' | 'paste'}-connection`
  | 'create-topic'
  | `${'clone' | 'empty' | 'delete' | 'export'}-topic`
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

interface Asked {
  readonly page: string
  readonly action: PageAction
  /** What the action is about, if the page does not say it: the id of a connection or of a broker. */
  readonly subject: string
}

/** The last action that its page has not taken yet. */
const useAsked = create<{ readonly asked: Asked | null }>(() => ({ asked: null }))

export function openToDo(route: Route, action: PageAction, subject = ''): void {
  openPage(route)
  useAsked.setState({ asked: { page: routeId(route), action, subject } })
}

// An action that its page could not take must not begin by surprise at a later visit.
useTabs.subscribe(({ activeId }) => {
  const { asked } = useAsked.getState()
  if (asked !== null && asked.page !== activeId) useAsked.setState({ asked: null })
})

export const addConnection = (): void => openToDo({ kind: 'connections' }, 'add-connection')
export const editConnection = (id: string): void => openToDo({ kind: 'connections' }, 'edit-connection', id)

/** For a page with several views: shows the view that takes the requested action. */
export function useViewOfAction<View>(route: Route, views: Partial<Record<PageAction, View>>, show: (view: View) => void): void {
  const view = useAsked(({ asked }) => (asked?.page === routeId(route) ? views[asked.action] : undefined))
  useEffect(() => {
    if (view !== undefined) show(view)
  }, [view, show])
}

/** Runs when the action is requested of this page, once. Without `run`, the request waits until the page is ready. */
export function usePageAction(route: Route, action: PageAction, run: ((subject: string) => void) | undefined): void {
  const subject = useAsked(({ asked }) => (asked?.action === action && asked.page === routeId(route) ? asked.subject : null))
  useEffect(() => {
    // Strict mode runs an effect twice, and an action such as adding a broker must run once.
    if (subject === null || run === undefined || useAsked.getState().asked === null) return
    useAsked.setState({ asked: null })
    run(subject)
  }, [subject, run])
}
