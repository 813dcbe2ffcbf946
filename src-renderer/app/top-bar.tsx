import type { CSSProperties } from 'react'
import { ChevronDown, FlaskConical, Menu as MenuIcon, Moon, Search, Settings, Sun, X } from 'lucide-react'
import type { ConnectionView } from '../../src-main/contract/views/app.ts'
import { setPreferences } from '../preferences/preferences.ts'
import { useTheme } from '../preferences/use-appearance.ts'
import { useClusterState } from '../common/cluster/cluster-state.ts'
import { useConnection, useConnections, connectionColour } from '../common/cluster/connections.ts'
import { openPage, activateTab, closeTab, keepTab, useTabs, type Tab } from '../navigation/tabs.ts'
import { IconButton, Button } from '../widgets/controls/button.tsx'
import { Menu, type MenuEntry } from '../widgets/controls/menu.tsx'
import { useWidth } from '../widgets/layout/use-width.ts'
import { setPaletteOpen, setTreeOpen, useIsNarrow } from './overlays.ts'
import { useCurrentConnection } from './current-connection.ts'
import styles from './app.module.css'
import { tabsThatFit } from './tabs-that-fit.ts'
import { texts } from './texts.ts'
import { pageOf } from '../navigation/pages.ts'
import { pageTitle } from '../navigation/route.ts'

const words = texts.tools
const middleMouseButton = 1

/** The bar at the top of the window: the cluster menu, the open tabs and the global buttons. */
export function TopBar() {
  const theme = useTheme()
  const isNarrow = useIsNarrow()
  return (
    <header className={styles.top}>
      <div className={styles.cluster}>
        {isNarrow && (
          <IconButton label={words.tree} onClick={() => setTreeOpen(true)}>
            <MenuIcon aria-hidden />
          </IconButton>
        )}
        <ClusterSwitch isShort={isNarrow} />
      </div>
      <OpenTabs />
      <div className={styles.topTools}>
        {isNarrow && (
          <IconButton label={words.palette} onClick={() => setPaletteOpen(true)}>
            <Search aria-hidden />
          </IconButton>
        )}
        <Button tone="quiet" title={words.labsHint} onClick={() => openPage({ kind: 'labs' })}>
          <FlaskConical aria-hidden />
          {words.labs}
        </Button>
        <IconButton
          label={theme === 'dark' ? words.lightTheme : words.darkTheme}
          onClick={() => setPreferences({ theme: theme === 'dark' ? 'light' : 'dark' })}
        >
          {theme === 'dark' ? <Sun aria-hidden /> : <Moon aria-hidden />}
        </IconButton>
        <IconButton label={words.settings} onClick={() => openPage({ kind: 'settings' })}>
          <Settings aria-hidden />
        </IconButton>
      </div>
    </header>
  )
}

function ClusterSwitch({ isShort }: { readonly isShort: boolean }) {
  const connections = useConnections(state => state.connections)
  const id = useCurrentConnection()
  const connection = useConnection(id ?? '')
  const { tone, text: stateText } = useClusterState(id)
  const entries: MenuEntry[] = [
    ...connections.map(one => ({
      label: one.name,
      hint: one.kind === 'local' || one.kind === 'practice' ? texts.connection.onThisMachine : one.bootstrap.join(', '),
      run: () => openPage({ kind: 'overview', connection: one.id }),
    })),
    { kind: 'separator' },
    { label: texts.connection.all, run: () => openPage({ kind: 'connections' }) },
  ]
  return (
    <Menu entries={entries}>
      <button type="button" className={styles.clusterButton} title={`${connection?.name ?? ''} ${stateText}`.trim()}>
        <span className="visually-hidden">{texts.connection.label}</span>
        <span className={styles.dot} style={{ '--dot': `var(--${tone})` } as CSSProperties} aria-hidden />
        <span className="cut">{connection?.name ?? texts.connection.none}</span>
        {!isShort && stateText !== '' && <span className={`${styles.clusterNote} muted cut`}>{stateText}</span>}
        <span className="grow" />
        <ChevronDown size={14} aria-hidden className="faint" />
      </button>
    </Menu>
  )
}

/** The tabs that fit without truncation, and an overflow menu with the rest. */
function OpenTabs() {
  const { tabs, activeId } = useTabs()
  const connections = useConnections(state => state.connections)
  const currentConnectionId = useCurrentConnection()
  const [barRef, barWidthPx] = useWidth()
  const findConnection = ({ route }: Tab) => connections.find(({ id }) => 'connection' in route && id === route.connection)
  // A tab names its connection only if that is not the current one.
  const findOtherConnection = (tab: Tab) => (findConnection(tab)?.id === currentConnectionId ? undefined : findConnection(tab))
  const formatTabText = (tab: Tab) => [pageTitle(tab.route), findOtherConnection(tab)?.name].filter(Boolean).join(' · ')
  const visibleTabs = tabsThatFit(tabs, activeId, barWidthPx, formatTabText)
  const overflowEntries = tabs
    .filter(tab => !visibleTabs.includes(tab))
    .map(tab => ({ label: pageTitle(tab.route), hint: findOtherConnection(tab)?.name ?? '', run: () => activateTab(tab.id) }))
  const closeOthers = () => useTabs.setState({ tabs: tabs.filter(tab => tab.id === activeId) })
  return (
    <div ref={barRef} className={styles.tabs}>
      <nav className={styles.tabList} aria-label={texts.tabs.open}>
        {visibleTabs.map(tab => (
          <OneTab
            key={tab.id}
            tab={tab}
            text={formatTabText(tab)}
            isActive={tab.id === activeId}
            cluster={findOtherConnection(tab)}
          />
        ))}
      </nav>
      {overflowEntries.length > 0 && (
        <Menu
          entries={[...overflowEntries, { kind: 'separator' }, { label: texts.tabs.closeOthers, run: closeOthers }]}
          align="end"
        >
          <Button tone="quiet">
            {texts.tabs.more(overflowEntries.length)}
            <ChevronDown aria-hidden />
          </Button>
        </Menu>
      )}
    </div>
  )
}

interface OneTabProps {
  readonly tab: Tab
  readonly text: string
  readonly isActive: boolean
  /** The tab's connection, if it differs from the current one. */
  readonly cluster: ConnectionView | undefined
}

/** A preview tab is replaced by the next preview, unless the user double-clicks it to keep it. */
function OneTab({ tab, text, isActive, cluster }: OneTabProps) {
  const title = pageTitle(tab.route)
  const Icon = pageOf(tab.route.kind).icon
  return (
    <div
      className={styles.tab}
      data-active={isActive}
      data-preview={tab.isPreview === true}
      title={text}
      onAuxClick={event => event.button === middleMouseButton && closeTab(tab.id)}
    >
      <button
        type="button"
        className={styles.tabName}
        aria-current={isActive ? 'page' : undefined}
        onClick={() => activateTab(tab.id)}
        onDoubleClick={() => keepTab(tab.id)}
      >
        <Icon size={14} strokeWidth={1.75} aria-hidden />
        <span className="cut">{title}</span>
        {cluster !== undefined && (
          <>
            <span className={styles.dot} style={{ '--dot': connectionColour(cluster) } as CSSProperties} aria-hidden />
            <span className={`${styles.tabCluster} cut`}>{cluster.name}</span>
          </>
        )}
      </button>
      <button type="button" className={styles.tabClose} aria-label={texts.tabs.close(title)} onClick={() => closeTab(tab.id)}>
        <X size={12} aria-hidden />
      </button>
    </div>
  )
}
