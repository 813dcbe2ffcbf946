// The pages of the open tabs: one, or two side by side.
import {
  Component,
  type ComponentType,
  type CSSProperties,
  type KeyboardEvent,
  memo,
  type ReactNode,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react'
import { practiceConnectionPrefix } from '../../../src-main/contract/limits.ts'
import { ActiveTab, FocusedTab } from '../../bridge/active.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { PracticeGate } from '../../features/labs/practice-connection.tsx'
import { editConnection } from '../../navigation/page-actions.ts'
import type { Route } from '../../navigation/pages.ts'
import { findConnectionId } from '../../navigation/tab-history.ts'
import { listVisibleIds, type Tab } from '../../navigation/tab-layout.ts'
import { activateTab, closeTabsOf, isCollecting, keepTab, showBeside, toScope, useTabs } from '../../navigation/tabs.ts'
import { isNumber, useRemembered } from '../../preferences/use-remembered.ts'
import { TabScopeContext } from '../../tab-state/tab-state.ts'
import { EditConnectionContext } from '../../widgets/display/states.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import { Resizer } from '../../widgets/layout/resizer.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { useWidth } from '../../widgets/layout/use-width.ts'
import { ConnectionLostBanner, FaultBand, KeychainBanner, NotStartedBanner, QuotaBanner, ReadOnlyBand } from '../bands.tsx'
import { useCurrentConnection } from '../current-connection.ts'
import { EntryTabs } from '../pages/entry-tabs.tsx'
import { texts } from '../texts.ts'
import { useDraggedTab } from './tab-bar.tsx'
import styles from './tabs.module.css'
import { usePageFocus } from './use-page-focus.ts'

/** This many recently used tabs stay mounted, so that they appear at once. The others keep their state, but fetch their data again. */
const mountedTabsMax = 20
const sideMinShare = 0.25
const sides = ['left', 'right'] as const

type Side = (typeof sides)[number]
type PageComponent = ComponentType<{ readonly route: Route }>

export function TabPanels({ Page }: { readonly Page: PageComponent }) {
  const layout = useTabs()
  const { tabs, activeId, split } = layout
  const visibleIds = listVisibleIds(layout)
  const mountedTabs = useMountedTabs(tabs, visibleIds)
  const visibleRoutes = tabs.filter(tab => visibleIds.includes(tab.id)).map(tab => tab.history.route)
  const showsTwoClusters = new Set(visibleRoutes.flatMap(route => ('connection' in route ? route.connection : []))).size > 1
  const draggedId = useDraggedTab(state => state.id)
  const [gridRef, widthPx] = useWidth()
  const [leftShare, setLeftShare] = useRemembered('split.share', 0.5, isNumber)
  return (
    <div ref={gridRef} className={styles.sheets} style={{ '--left-share': leftShare } as CSSProperties}>
      {tabs.length === 0 && (
        <EmptySheet>
          <EmptyState title={texts.noTab}>{texts.noTabDetail}</EmptyState>
        </EmptySheet>
      )}
      {mountedTabs.map(tab => (
        <Sheet
          key={tab.id}
          tab={tab}
          Page={Page}
          isVisible={visibleIds.includes(tab.id)}
          isActive={tab.id === activeId}
          side={sides[split?.indexOf(tab.id) ?? -1]}
          namesCluster={showsTwoClusters}
        />
      ))}
      {split !== null && (
        <div className={styles.divider}>
          <Resizer
            label={texts.tabs.leftWidth}
            widthPx={Math.round(widthPx * leftShare)}
            minPx={Math.round(widthPx * sideMinShare)}
            maxPx={Math.round(widthPx * (1 - sideMinShare))}
            onResize={leftPx => setLeftShare(leftPx / widthPx)}
          />
        </div>
      )}
      {draggedId !== null && sides.map(side => <DropZone key={side} tabId={draggedId} side={side} />)}
    </div>
  )
}

export const EmptySheet = ({ children }: { readonly children: ReactNode }) => <div className={styles.sheet}>{children}</div>

/** A restored tab mounts when it is first shown. The order is that of mounting, because an element that moves loses its scroll position. */
function useMountedTabs(tabs: readonly Tab[], visibleIds: readonly string[]): Tab[] {
  const [mountedIds, setMountedIds] = useState<readonly string[]>([])
  const candidates = [...new Set([...mountedIds, ...visibleIds])].flatMap(id => tabs.find(tab => tab.id === id) ?? [])
  const recent = candidates.toSorted((a, b) => b.usedAt - a.usedAt).slice(0, mountedTabsMax)
  const mounted = candidates.filter(tab => recent.includes(tab) || visibleIds.includes(tab.id) || isCollecting(tab))
  const ids = mounted.map(tab => tab.id)
  if (ids.join() !== mountedIds.join()) setMountedIds(ids)
  return mounted
}

function DropZone({ tabId, side }: { readonly tabId: string; readonly side: Side }) {
  const [isOver, setOver] = useState(false)
  return (
    <div
      className={styles.dropZone}
      data-side={side}
      data-over={isOver}
      onDragEnter={() => setOver(true)}
      onDragLeave={() => setOver(false)}
      onDragOver={event => event.preventDefault()}
      onDrop={() => showBeside(tabId, side)}
    />
  )
}

interface SheetProps {
  readonly tab: Tab
  readonly Page: PageComponent
  readonly isVisible: boolean
  readonly isActive: boolean
  readonly side: Side | undefined
  readonly namesCluster: boolean
}

/** A page between the bands of its cluster. Any input to the page keeps a preview, so that no page has to report the user's work. */
const Sheet = memo(function Sheet({ tab, Page, isVisible, isActive, side, namesCluster }: SheetProps) {
  const { route } = tab.history
  const { tabId, page, visit } = toScope(tab.id, tab.history)
  const scope = useMemo(() => ({ tabId, page, visit }), [tabId, page, visit])
  const currentConnection = useCurrentConnection()
  // A global page shows the bands of the current cluster, unless the other side already does. Labs have a cluster of their own.
  const inheritedConnection = side === undefined && route.kind !== 'labs' ? currentConnection : null
  const connection = 'connection' in route ? route.connection : inheritedConnection
  const sheetRef = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (isVisible && sheetRef.current !== null) refreshStaleStyle(sheetRef.current)
  }, [isVisible])
  const focusProps = usePageFocus(isActive)
  const activate = () => side !== undefined && activateTab(tabId)
  const keep = () => keepTab(tabId)
  const isShortcut = ({ altKey, ctrlKey, metaKey }: KeyboardEvent) => altKey || ctrlKey || metaKey
  return (
    <div
      ref={sheetRef}
      className={styles.sheet}
      hidden={!isVisible}
      data-side={side}
      data-active={isActive}
      onPointerDownCapture={activate}
      onFocusCapture={activate}
      onDropCapture={activate}
    >
      {side !== undefined && namesCluster && <ClusterName connection={connection} />}
      {isVisible && (
        <>
          <ReadOnlyBand connection={connection} />
          <StableHeight>
            <ConnectionLostBanner connection={connection} page={route.kind} />
            <NotStartedBanner connection={connection} page={route.kind} />
            <KeychainBanner connection={connection} />
            <QuotaBanner connection={connection} />
          </StableHeight>
          <EntryTabs route={route} />
        </>
      )}
      <div
        {...focusProps}
        className={styles.panel}
        role="tabpanel"
        hidden={!isVisible}
        data-active={isActive}
        tabIndex={-1}
        onPointerDownCapture={keep}
        onInputCapture={keep}
        onDropCapture={keep}
        onKeyDownCapture={event => isShortcut(event) || keep()}
      >
        <ErrorBoundary key={page}>
          <TabScopeContext value={scope}>
            <ActiveTab value={isVisible}>
              <FocusedTab value={isActive}>
                <ConnectionGate route={route}>
                  <ConnectionEditor route={route}>
                    <Page route={route} />
                  </ConnectionEditor>
                </ConnectionGate>
              </FocusedTab>
            </ActiveTab>
          </TabScopeContext>
        </ErrorBoundary>
      </div>
      {isVisible && <FaultBand connection={connection} page={route.kind} />}
    </div>
  )
})

/** A page has its own title, but does not say which cluster it shows. */
function ClusterName({ connection }: { readonly connection: string | null }) {
  const name = useConnection(connection ?? '')?.name ?? texts.tabs.removedCluster
  return (
    <div className={styles.sideHead}>
      <span className="cut" title={name}>
        {name}
      </span>
    </div>
  )
}

/** After another tab has closed, Chromium can miss that a sheet is no longer hidden. It stays blank until its parent's style changes. */
function refreshStaleStyle(sheet: HTMLElement): void {
  if (getComputedStyle(sheet).getPropertyValue('content-visibility') === 'hidden')
    sheet.parentElement?.style.setProperty('--refreshed-at', String(performance.now()))
}

/** Replaces the page with an explanation if its connection is gone. */
function ConnectionGate({ route, children }: { readonly route: Route; readonly children: ReactNode }) {
  const id = 'connection' in route ? route.connection : undefined
  const exists = useConnection(id ?? '') !== undefined
  if (id === undefined || exists || id.startsWith(practiceConnectionPrefix))
    return <PracticeGate route={route}>{children}</PracticeGate>
  return (
    <EmptyState
      title={texts.tabs.noConnection}
      actions={<Button onClick={() => closeTabsOf(id)}>{texts.tabs.closeItsTabs}</Button>}
    >
      {texts.tabs.noConnectionDetail}
    </EmptyState>
  )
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

/** Lets the page's failures offer the form of its connection. */
function ConnectionEditor({ route, children }: { readonly route: Route; readonly children: ReactNode }) {
  const id = findConnectionId(route)
  const isRemote = useConnection(id ?? '')?.kind === 'foreign'
  const edit = useMemo(() => (id !== undefined && isRemote ? () => editConnection(id) : null), [id, isRemote])
  return <EditConnectionContext value={edit}>{children}</EditConnectionContext>
}
