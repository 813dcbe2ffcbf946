import { useEffect } from 'react'
import { create } from 'zustand'
import type { Route } from './pages.ts'
import { routeId } from './route.ts'
import { openPage } from './tabs.ts'

/** What a page can be asked to begin when it opens, such as by the palette. */
export type PageAction =
  | 'add-connection'
  | 'edit-connection'
  | 'create-topic'
  | `${'clone' | 'empty' | 'delete' | 'export'}-topic`
  | 'import-records'
  | 'edit-note'
  | 'add-partitions'
  | 'reassign'
  | 'reset-offsets'
  | `${'add' | 'edit' | 'stop' | 'delete'}-connector`

interface Asked {
  readonly page: string
  readonly action: PageAction
  /** What the action is about, if the page does not say it: the id of a connection. */
  readonly subject: string
}

/** The last action that its page has not taken yet. */
const useAsked = create<{ readonly asked: Asked | null }>(() => ({ asked: null }))

export function openToDo(route: Route, action: PageAction, subject = ''): void {
  useAsked.setState({ asked: { page: routeId(route), action, subject } })
  openPage(route)
}

export const addConnection = (): void => openToDo({ kind: 'connections' }, 'add-connection')
export const editConnection = (id: string): void => openToDo({ kind: 'connections' }, 'edit-connection', id)

/** Runs when the action is requested of this page, once. Without `run`, the request waits until the page is ready. */
export function usePageAction(route: Route, action: PageAction, run: ((subject: string) => void) | undefined): void {
  const subject = useAsked(({ asked }) => (asked?.action === action && asked.page === routeId(route) ? asked.subject : null))
  useEffect(() => {
    if (subject === null || run === undefined) return
    useAsked.setState({ asked: null })
    run(subject)
  }, [subject, run])
}
