// The panels below the tab bar, one for each open tab. Recently used tabs stay mounted but hidden, so that they keep their state.
import { Component, useState, type ComponentType, type ReactNode } from 'react'
import { ActiveTab } from '../bridge/active.ts'
import { PracticeGate } from '../features/labs/practice-connection.tsx'
import type { Route } from '../navigation/pages.ts'
import { useTabs } from '../navigation/tabs.ts'
import { Button } from '../widgets/controls/button.tsx'
import { EmptyState } from '../widgets/display/states.tsx'
import styles from './app.module.css'
import { texts } from './texts.ts'

/** How many recently used tabs stay mounted, so that they need not reload. Restored tabs load only when they are first opened. */
const mountedTabsMax = 6

/**
 * `Page` renders the page of a tab's route. `ActiveTab` is the context that tells a page whether it is visible. Labs use a temporary
 * practice cluster, and once that is gone, `PracticeGate` replaces its pages with an explanation.
 */
export function TabPanels({ Page }: { readonly Page: ComponentType<{ readonly route: Route }> }) {
  const { tabs, activeId } = useTabs()
  // The tabs that have been active at least once.
  const [openedIds, setOpenedIds] = useState<ReadonlySet<string>>(new Set())
  if (activeId !== null && !openedIds.has(activeId)) setOpenedIds(new Set([...openedIds, activeId]))
  if (tabs.length === 0) return <EmptyState title={texts.noTab}>{texts.noTabDetail}</EmptyState>
  const recentFirst = tabs.toSorted((a, b) => b.usedAt - a.usedAt)
  const recentIds = new Set(recentFirst.slice(0, mountedTabsMax).map(tab => tab.id))
  return tabs
    .filter(tab => tab.id === activeId || (recentIds.has(tab.id) && openedIds.has(tab.id)))
    .map(tab => (
      <div key={tab.id} className={styles.panel} hidden={tab.id !== activeId} role="tabpanel" tabIndex={-1}>
        <ErrorBoundary>
          <ActiveTab value={tab.id === activeId}>
            <PracticeGate route={tab.route}>
              <Page route={tab.route} />
            </PracticeGate>
          </ActiveTab>
        </ErrorBoundary>
      </div>
    ))
}

interface ErrorBoundaryState {
  readonly error: Error | undefined
}

/** Keeps an exception in one tab from unmounting the others. */
class ErrorBoundary extends Component<{ readonly children: ReactNode }, ErrorBoundaryState> {
  override state: ErrorBoundaryState = { error: undefined }

  static getDerivedStateFromError(error: unknown): ErrorBoundaryState {
    return { error: error instanceof Error ? error : new Error(String(error)) }
  }

  override render() {
    const { error } = this.state
    if (error === undefined) return this.props.children
    return (
      <EmptyState
        title={texts.crashed}
        actions={<Button onClick={() => this.setState({ error: undefined })}>{texts.crashedAgain}</Button>}
      >
        {error.message}
      </EmptyState>
    )
  }
}
