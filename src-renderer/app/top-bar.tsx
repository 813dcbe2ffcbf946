import { type CSSProperties, useEffect, useRef } from 'react'
import { ChevronDown, FlaskConical, Menu as Lines, Moon, Search, Settings, Sun, X } from 'lucide-react'
import { setPreferences } from '../preferences/preferences.ts'
import { useTheme } from '../preferences/use-appearance.ts'
import { useClusterState } from '../common/cluster-state.ts'
import { useConnection, useConnections, connectionColour } from '../common/connections.ts'
import { openPage, activateTab, closeTab, keepTab, useTabs, type Tab } from '../navigation/tabs.ts'
import { IconButton, Button } from '../widgets/button.tsx'
import { Menu, type MenuEntry } from '../widgets/menu.tsx'
import { useWidth } from '../widgets/use-width.ts'
import { setPaletteOpen, setTreeOpen } from './overlays.ts'
import { useCurrentConnection } from './current-connection.ts'
import { useIsNarrow } from './use-narrow.ts'
import styles from './app.module.css'
import { texts } from './texts.ts'
import { pageOf } from '../navigation/pages.ts'
import { pageTitle } from '../navigation/route.ts'

const words = texts.tools

export function TopBar() {
  const theme = useTheme()
  const isNarrow = useIsNarrow()
  return (
    <header className={styles.top}>
      <div className={styles.cluster}>
        {isNarrow && (
          <IconButton label={words.tree} onClick={() => setTreeOpen(true)}>
            <Lines aria-hidden />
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
        <IconButton label={words.labs} onClick={() => openPage({ kind: 'labs' })}>
          <FlaskConical aria-hidden />
        </IconButton>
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
  const { tone, text } = useClusterState(id)
  const entries: MenuEntry[] = [
    ...connections.map(one => ({
      label: one.name,
      hint: one.kind === 'local' ? texts.connection.onThisMachine : one.bootstrap.join(', '),
      run: () => openPage({ kind: 'overview', connection: one.id }),
    })),
    { kind: 'separator' },
    { label: texts.connection.all, run: () => openPage({ kind: 'connections' }) },
  ]
  return (
    <Menu entries={entries}>
      <button type="button" className={styles.clusterButton}>
        <span className="visually-hidden">{texts.connection.label}</span>
        <span className={styles.dot} style={{ '--dot': `var(--${tone})` } as CSSProperties} aria-hidden />
        <span className="cut">{connection?.name ?? texts.connection.none}</span>
        {!isShort && text !== '' && <span className={`${styles.clusterNote} muted cut`}>{text}</span>}
        <span className="grow" />
        <ChevronDown size={14} aria-hidden className="faint" />
      </button>
    </Menu>
  )
}

/** With more tabs than this, some may not fit into the bar, and a menu lists them all. */
const besideMax = 6

/** The open tabs, or the active one and a menu in a narrow window. */
function OpenTabs() {
  const { tabs, activeId } = useTabs()
  const isNarrow = useIsNarrow()
  const several = new Set(tabs.flatMap(tab => ('connection' in tab.route ? [tab.route.connection] : []))).size > 1
  const shown = isNarrow ? tabs.filter(tab => tab.id === activeId) : tabs
  const [bar, barPx] = useWidth()
  return (
    <div ref={bar} className={styles.tabs}>
      <nav className={styles.tabList} aria-label={texts.tabs.open}>
        {shown.map(tab => (
          <OneTab key={tab.id} tab={tab} isActive={tab.id === activeId} showConnection={several} barPx={barPx} />
        ))}
      </nav>
      {(isNarrow ? tabs.length > 1 : tabs.length > besideMax) && (
        <AllTabs label={isNarrow ? texts.tabs.more(tabs.length - shown.length) : texts.tabs.all} />
      )}
    </div>
  )
}

function AllTabs({ label }: { readonly label: string }) {
  const { tabs } = useTabs()
  const connections = useConnections(state => state.connections)
  const nameOf = (id: string) => connections.find(connection => connection.id === id)?.name ?? ''
  const entries = tabs.map(({ id, route }) => ({
    label: pageTitle(route),
    hint: 'connection' in route ? nameOf(route.connection) : '',
    run: () => activateTab(id),
  }))
  return (
    <Menu entries={entries} align="end">
      <Button tone="quiet">
        {label}
        <ChevronDown aria-hidden />
      </Button>
    </Menu>
  )
}

interface OneTabProps {
  readonly tab: Tab
  readonly isActive: boolean
  readonly showConnection: boolean
  /** The active tab stays in sight when the bar gets narrower. */
  readonly barPx: number
}

function OneTab({ tab, isActive, showConnection, barPx }: OneTabProps) {
  const connection = useConnection('connection' in tab.route ? tab.route.connection : '')
  const title = pageTitle(tab.route)
  const Icon = pageOf(tab.route.kind).icon
  const element = useRef<HTMLDivElement>(null)
  useEffect(() => {
    if (isActive) element.current?.scrollIntoView({ block: 'nearest', inline: 'nearest' })
  }, [isActive, barPx])
  return (
    <div
      ref={element}
      className={styles.tab}
      data-active={isActive}
      data-preview={tab.isPreview === true}
      title={connection === undefined ? title : `${title} · ${connection.name}`}
      onAuxClick={event => event.button === 1 && closeTab(tab.id)}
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
        {showConnection && connection !== undefined && (
          <>
            <span className={styles.dot} style={{ '--dot': connectionColour(connection) } as CSSProperties} aria-hidden />
            <span className={`${styles.tabCluster} cut`}>{connection.name}</span>
          </>
        )}
      </button>
      <button type="button" className={styles.tabClose} aria-label={texts.tabs.close(title)} onClick={() => closeTab(tab.id)}>
        <X size={12} aria-hidden />
      </button>
    </div>
  )
}
