import {
  type CSSProperties,
  memo,
  useEffect,
  useState,
  Component,
  type ReactNode,
  type FunctionComponent,
  type ReactElement,
} from 'react'
import { Search } from 'lucide-react'
import { Dialog as Radix } from 'radix-ui'
import { useStream } from '../bridge/use-stream.ts'
import { useAppearance } from '../preferences/use-appearance.ts'
import { useConnections, useConnection } from '../common/cluster/connections.ts'
import { useLocalCluster } from '../common/cluster/local-cluster.ts'
import { classes } from '../widgets/classes.ts'
import { EmptyState } from '../widgets/display/states.tsx'
import { useLink } from '../bridge/bridge.ts'
import { RecordDiffDialog } from '../features/inspector/record-diff.tsx'
import { KeyHistoryDialog } from '../features/inspector/key-history-dialog.tsx'
import styles from './app.module.css'
import { FaultBand, QuotaBanner, ReadOnlyBand, ConnectionLostBanner } from './bands.tsx'
import { Palette } from './palette/palette.tsx'
import { ShortcutHelp } from './shortcut-help.tsx'
import { StatusBar } from './status-bar.tsx'
import { texts } from './texts.ts'
import { showNotice, Toasts } from './toast-list.tsx'
import { TopBar } from './top-bar.tsx'
import { useAppKeys, useDroppedFiles, useTitle } from './shell-hooks.ts'
import { useRestoredTabs } from './restore-tabs.ts'
import { useIsNarrow, setPaletteOpen, setTreeOpen, useOverlays } from './overlays.ts'
import { useActiveRoute, useTabs } from '../navigation/tabs.ts'
import { Button } from '../widgets/controls/button.tsx'
import { useCurrentConnection } from './current-connection.ts'
import { useFirstSteps, useStepTracking } from '../features/overview/use-first-steps.ts'
import { SideTree } from './sidebar/sidebar-tree.tsx'
import { ActiveTab } from '../bridge/active.ts'
import type { PageKind, Route, RouteOf } from '../navigation/pages.ts'
import { AccessPage } from '../features/access/access-page.tsx'
import { ConnectPage } from '../features/kafka-connect/connect-page.tsx'
import { ConnectorPage } from '../features/kafka-connect/connector-page.tsx'
import { ConnectionsPage } from '../features/connections/connections-page.tsx'
import { DirectoriesPage } from '../features/storage/directories/directories-page.tsx'
import { EntryTabs } from './pages/entry-tabs.tsx'
import { FaultsPage } from './pages/faults-page.tsx'
import { ProxyPage } from '../features/connections/proxy-page.tsx'
import { ScenariosPage } from './pages/scenarios-page.tsx'
import { SlicesPage } from '../features/slices/slices-page.tsx'
import { GroupPage } from '../features/groups/group-page.tsx'
import { GroupsPage } from '../features/groups/groups-page.tsx'
import { RecordResetDialog } from '../features/groups/reset/record-reset-dialog.tsx'
import { LagPage } from '../features/groups/lag/lag-page.tsx'
import { SnapshotsPage } from './pages/snapshots-page.tsx'
import { LabsPage } from '../features/labs/labs-page.tsx'
import { PracticeGate, PracticeKeepAlive } from '../features/labs/practice-connection.tsx'
import { MetadataPage } from '../features/metadata/metadata-page.tsx'
import { OverviewPage } from '../features/overview/overview-page.tsx'
import { ProducePage } from '../features/produce/produce-page.tsx'
import { SchemasPage } from '../features/schemas/schemas-page.tsx'
import { SubjectPage } from '../features/schemas/subject-page.tsx'
import { SettingsPage } from '../features/settings/settings-page.tsx'
import { TimelinePage } from '../features/timeline/timeline-page.tsx'
import { TopicsPage } from '../features/topics/list/topics-page.tsx'
import { SearchAllTopicsPage } from '../features/record-history/search-all-topics-page.tsx'
import { TransactionsPage } from '../features/transactions/transactions-page.tsx'
import { ApplicationsPage } from '../features/applications/applications-page.tsx'
import { FindingsPage, RequestsPage } from '../features/requests/requests-page.tsx'
import { TopicPage } from './topic/topic-page.tsx'
import { isRecentList, recentKey, withRecent } from '../navigation/recent-pages.ts'
import { useRemembered, isNumber } from '../preferences/use-remembered.ts'
import { followDrag } from '../widgets/input/follow-drag.ts'
import { StableHeight } from '../widgets/layout/stable-height.tsx'

/**
 * The app shell. Only `app` imports the features. Do not keep frequently changing state in this component, since every change
 * re-renders all open tabs.
 */
export function App() {
  useAppearance()
  useAppKeys()
  useDroppedFiles()
  useTitle()
  useStream('connections.watch', { includesPractice: true }, connections =>
    useConnections.setState({ connections, isKnown: true }),
  )
  useStream('local.watch', undefined, local => useLocalCluster.setState({ local }))
  useStream('app.notices', undefined, notice => {
    if (notice.atMs >= openedAtMs) showNotice(notice)
  })
  const areTabsRestored = useRestoredTabs(useConnections(state => state.isKnown))
  useRecentPages(areTabsRestored)
  const [sideWidthPx, setSideWidth] = useSideWidth()
  const isNarrow = useIsNarrow()
  return (
    <div
      className={classes(styles.app, isNarrow && styles.narrow)}
      style={{ '--side-width': `${isNarrow ? 0 : sideWidthPx}px` } as CSSProperties}
    >
      <TopBar />
      {isNarrow ? <SidebarDrawer /> : <Sidebar widthPx={sideWidthPx} onResize={setSideWidth} />}
      <main className={styles.main}>
        <ReadOnlyBand />
        <StableHeight>
          <ConnectionLostBanner />
          <QuotaBanner />
        </StableHeight>
        {areTabsRestored && <GettingStarted />}
        {/* The title and sub-tabs of the active sidebar entry. */}
        {areTabsRestored && <EntryTabs />}
        {areTabsRestored ? <TabContent /> : <ConnectingState />}
        <FaultBand />
      </main>
      <StatusBar />
      <Palette />
      <ShortcutHelp />
      <RecordDiffDialog />
      <KeyHistoryDialog />
      <RecordResetDialog />
      <Toasts />
      <PracticeKeepAlive />
    </div>
  )
}

/** Notices from before the window was opened are not shown. */
const openedAtMs = Date.now()

/** Shown until the tabs are restored. It is empty unless the main process cannot be reached. */
function ConnectingState() {
  const { needsToken, problem } = useLink()
  if (needsToken) return <EmptyState title={texts.noToken}>{texts.noTokenDetail}</EmptyState>
  return problem === null ? null : <EmptyState title={texts.unreachable}>{problem}</EmptyState>
}

/** Ticks off the steps of the local cluster's getting-started checklist. The overview shows that list, but steps are done elsewhere too. */
function GettingStarted() {
  const connection = useCurrentConnection()
  const kind = useConnection(connection ?? '')?.kind
  return connection === null || kind !== 'local' ? null : <StepTracker connection={connection} />
}

function StepTracker({ connection }: { readonly connection: string }) {
  useStepTracking(useFirstSteps(connection))
  return null
}

/** The sidebar: the command palette button and the navigation tree. */
const Sidebar = ({ widthPx, onResize }: { readonly widthPx: number; readonly onResize: (widthPx: number) => void }) => (
  <aside className={styles.side}>
    <FindButton />
    <SideTree />
    <Resizer widthPx={widthPx} onResize={onResize} />
  </aside>
)

/** The sidebar as a drawer, for narrow windows. It closes when the user opens a page. */
function SidebarDrawer() {
  const isOpen = useOverlays(state => state.isTreeOpen)
  const route = useActiveRoute()
  useEffect(() => setTreeOpen(false), [route])
  return (
    <Radix.Root open={isOpen} onOpenChange={setTreeOpen}>
      <Radix.Portal>
        <Radix.Overlay className={styles.veil} />
        <Radix.Content className={styles.drawer} aria-describedby={undefined}>
          <Radix.Title className="visually-hidden">{texts.tools.tree}</Radix.Title>
          <FindButton />
          <SideTree />
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  )
}

function FindButton() {
  const open = () => {
    setTreeOpen(false)
    setPaletteOpen(true)
  }
  return (
    <button type="button" className={styles.find} onClick={open}>
      <Search size={14} aria-hidden />
      <span className="cut">{texts.tools.palette}</span>
      <span className="grow" />
      <kbd>{navigator.platform.startsWith('Mac') ? '⌘ K' : 'Ctrl K'}</kbd>
    </button>
  )
}

/** How many recently used tabs stay mounted, so that they need not reload. Restored tabs load only when they are first opened. */
const mountedTabsMax = 6

/**
 * Renders the pages of the mounted tabs, and hides all but the active one. Labs use a temporary practice cluster, and once that is gone,
 * `PracticeGate` replaces its pages with an explanation.
 */
function TabContent() {
  const { tabs, activeId } = useTabs()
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
              <PageContent route={tab.route} />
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

/** The component of each page in `navigation/pages.ts`. It receives the route's fields as props. A `key` resets its state on a change. */
const pageComponents: { readonly [Kind in PageKind]: FunctionComponent<RouteOf<Kind>> } = {
  overview: OverviewPage,
  lag: LagPage,
  applications: ApplicationsPage,
  findings: FindingsPage,
  wire: RequestsPage,
  proxy: ProxyPage,
  timeline: route => <TimelinePage key={route.connection} {...route} />,
  trace: SearchAllTopicsPage,
  access: AccessPage,
  connect: ConnectPage,
  connector: route => <ConnectorPage route={route} />,
  topics: TopicsPage,
  topic: route => <TopicPage route={route} />,
  produce: ProducePage,
  groups: GroupsPage,
  group: route => <GroupPage key={route.rebalanceMs} {...route} />,
  schemas: SchemasPage,
  subject: route => <SubjectPage route={route} />,
  transactions: route => <TransactionsPage key={JSON.stringify(route.chosen)} {...route} />,
  'log-directories': DirectoriesPage,
  metadata: MetadataPage,
  faults: route => <FaultsPage key={route.connection} {...route} />,
  scenarios: ScenariosPage,
  slices: route => <SlicesPage key={route.connection} {...route} />,
  snapshots: route => <SnapshotsPage key={route.connection} {...route} />,
  connections: ConnectionsPage,
  labs: LabsPage,
  settings: SettingsPage,
}

/** Memoized, so that switching tabs does not render the other hidden pages. */
const PageContent = memo(function PageContent({ route }: { readonly route: Route }): ReactElement {
  const Component = pageComponents[route.kind] as FunctionComponent<Route>
  return <Component {...route} />
})

const noPages: string[] = []

/** Records the visited pages for the palette's list of recent pages. */
function useRecentPages(areTabsRestored: boolean): void {
  const route = useActiveRoute()
  const [recentRoutes, remember] = useRemembered(recentKey, noPages, isRecentList)
  useEffect(() => {
    if (!areTabsRestored || route === undefined) return
    const updatedRoutes = withRecent(recentRoutes, route)
    const hasChanged = updatedRoutes.join(' ') !== recentRoutes.join(' ')
    if (hasChanged) remember(updatedRoutes)
  }, [areTabsRestored, route, recentRoutes, remember])
}

const sideMinPx = 160
const sideMaxPx = 480
const sideDefaultPx = 224
const keyStepPx = 16

function useSideWidth(): readonly [number, (widthPx: number) => void] {
  const [widthPx, save] = useRemembered('side.width', sideDefaultPx, isNumber)
  return [clamp(widthPx), next => save(clamp(next))]
}

const clamp = (widthPx: number): number => Math.max(sideMinPx, Math.min(sideMaxPx, Math.round(widthPx)))

/** The handle for resizing the sidebar. */
function Resizer({ widthPx, onResize }: { readonly widthPx: number; readonly onResize: (widthPx: number) => void }) {
  return (
    <div
      role="separator"
      aria-orientation="vertical"
      aria-label={texts.treeWidth}
      aria-valuenow={widthPx}
      aria-valuemin={sideMinPx}
      aria-valuemax={sideMaxPx}
      tabIndex={0}
      className={styles.resizer}
      onPointerDown={event => followDrag(event, ({ x }) => onResize(widthPx + x))}
      onKeyDown={event => {
        if (event.key === 'ArrowRight') onResize(widthPx + keyStepPx)
        if (event.key === 'ArrowLeft') onResize(widthPx - keyStepPx)
      }}
    />
  )
}
