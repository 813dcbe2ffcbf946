// Builds the template of the desktop app's menu bar from the app's current state.
import type { MenuItemConstructorOptions } from 'electron'
import type { LocalBrokerView } from '../contract/views/local-cluster.ts'
import type { DesktopState } from './desktop-state.ts'
import type { Update } from './updates.ts'

export interface MenuState {
  readonly platform: string
  /** The recently used connections. */
  readonly recent: readonly { readonly id: string; readonly name: string }[]
  /** Undefined if this instance has no local cluster. */
  readonly cluster: { readonly canStart: boolean; readonly canStop: boolean } | undefined
  /** What happens to the local cluster when the window closes. */
  readonly onClose: DesktopState['onClose']
  /** Whether the daily update check is enabled. Undefined if this build has no release page, which hides all update items. */
  readonly checksForUpdates: boolean | undefined
  readonly update: Update | undefined
}

export interface MenuActions {
  /** Sends a key press to the window. With `holdsCmdOrCtrl`, Ctrl is held down, or Cmd on a Mac. */
  press(key: string, holdsCmdOrCtrl: boolean): void
  /** Shows a page of the current connection, or a global page. */
  show(page: 'overview' | 'topics' | 'groups' | 'connections' | 'settings'): void
  showConnection(id: string): void
  startCluster(): void
  stopCluster(): void
  copyAddress(): void
  openFolder(): void
  openWindow(): void
  showManual(): void
  showLogs(): void
  showLicences(): void
  showAbout(): void
  /** Undefined if this is not a release build. */
  readonly reportIssue: (() => void) | undefined
  /** Puts the `brokerbench` command on the PATH. Undefined if the installer has already done that. */
  readonly installCommand: (() => void) | undefined
  chooseOnClose(choice: DesktopState['onClose']): void
  setUpdateCheck(isEnabled: boolean): void
  openReleasePage(): void
  checkForUpdates(): void
  downloadUpdate(): void
  installUpdate(): void
}

type Items = MenuItemConstructorOptions[]
const separator = { type: 'separator' } as const

/** Values for the second argument of `MenuActions.press`. */
const withCmdOrCtrl = true
const withoutModifier = false

/**
 * Some items, such as Close Tab, are implemented by the page as keyboard shortcuts. Clicking such an item sends its key press to the page,
 * so that the item and the shortcut always behave the same. A key that the user presses reaches the page before it reaches the menu.
 */
export function menuTemplate(state: MenuState, actions: MenuActions): Items {
  const isMac = state.platform === 'darwin'
  return [
    ...(isMac ? [macAppMenu(actions)] : []),
    { label: '&File', submenu: fileItems(state, actions) },
    { label: '&Edit', submenu: editItems(actions) },
    { label: '&View', submenu: viewItems(actions) },
    { label: '&Cluster', submenu: clusterItems(state, actions) },
    ...(isMac ? [{ role: 'windowMenu' } as const] : []),
    { label: '&Help', role: 'help', submenu: helpItems(state, actions) },
  ]
}

/** Placeholder menus that reserve the space of the menu bar until the app has loaded. */
export const emptyMenus = (platform: string): Items =>
  platform === 'darwin'
    ? [{ role: 'appMenu' }]
    : ['&File', '&Edit', '&View', '&Cluster', '&Help'].map(label => ({ label, submenu: [] }))

const settingsItem = ({ show }: MenuActions): MenuItemConstructorOptions => ({
  label: 'Settings',
  accelerator: 'CmdOrCtrl+,',
  click: () => show('settings'),
})

const macAppMenu = (actions: MenuActions): MenuItemConstructorOptions => ({
  role: 'appMenu',
  submenu: [
    { role: 'about' },
    separator,
    settingsItem(actions),
    separator,
    { role: 'services' } as const,
    separator,
    { role: 'hide' } as const,
    { role: 'hideOthers' } as const,
    { role: 'unhide' } as const,
    separator,
    { role: 'quit' } as const,
  ],
})

const closeChoices = [
  ['ask', 'Ask'],
  ['stop', 'Stop the Cluster'],
  ['keep', 'Keep the Cluster Running'],
] as const

function fileItems(state: MenuState, actions: MenuActions): Items {
  const isMac = state.platform === 'darwin'
  return [
    { label: 'New Window', accelerator: 'CmdOrCtrl+Shift+N', click: actions.openWindow },
    { label: 'Open Folder…', accelerator: 'CmdOrCtrl+Shift+O', click: actions.openFolder },
    separator,
    { label: 'Connections', accelerator: 'CmdOrCtrl+O', click: () => actions.show('connections') },
    {
      label: 'Recent Connections',
      enabled: state.recent.length > 0,
      submenu: state.recent.map(({ id, name }) => ({ label: escapeMenuLabel(name), click: () => actions.showConnection(id) })),
    },
    separator,
    { label: 'Close Tab', accelerator: 'CmdOrCtrl+W', click: () => actions.press('w', withCmdOrCtrl) },
    { label: 'Close Window', accelerator: 'CmdOrCtrl+Shift+W', role: 'close' },
    {
      label: 'When the Window Closes',
      submenu: closeChoices.map(([choice, label]) => ({
        label,
        type: 'radio' as const,
        checked: state.onClose === choice,
        click: () => actions.chooseOnClose(choice),
      })),
    },
    ...(isMac ? [] : [separator, settingsItem(actions), separator, { role: 'quit', accelerator: 'Ctrl+Q' } as const]),
  ]
}

const editItems = ({ press }: MenuActions): Items => [
  { role: 'undo' } as const,
  { role: 'redo' } as const,
  separator,
  { role: 'cut' } as const,
  { role: 'copy' } as const,
  { role: 'paste' } as const,
  { role: 'selectAll' } as const,
  separator,
  // In the page, `/` is the shortcut for searching.
  { label: 'Find', accelerator: 'CmdOrCtrl+F', click: () => press('/', withoutModifier) },
]

const viewItems = ({ press, show }: MenuActions): Items => [
  { label: 'Command Palette', accelerator: 'CmdOrCtrl+K', click: () => press('k', withCmdOrCtrl) },
  separator,
  { label: 'Overview', accelerator: 'CmdOrCtrl+1', click: () => show('overview') },
  { label: 'Topics', accelerator: 'CmdOrCtrl+2', click: () => show('topics') },
  { label: 'Groups', accelerator: 'CmdOrCtrl+3', click: () => show('groups') },
  separator,
  { label: 'Next Tab', accelerator: 'Ctrl+Tab', click: () => press('PageDown', withCmdOrCtrl) },
  { label: 'Previous Tab', accelerator: 'Ctrl+Shift+Tab', click: () => press('PageUp', withCmdOrCtrl) },
  separator,
  { role: 'resetZoom' } as const,
  { role: 'zoomIn' } as const,
  { role: 'zoomOut' } as const,
  separator,
  { role: 'togglefullscreen' } as const,
  { role: 'reload' } as const,
  { role: 'toggleDevTools' } as const,
]

/** A broker that is waiting to be restarted can be stopped too, because stopping cancels the restart. */
export const toClusterMenuState = (brokers: readonly Pick<LocalBrokerView, 'state' | 'restart'>[]): MenuState['cluster'] => ({
  canStart: brokers.some(({ state }) => state === 'stopped' || state === 'failed'),
  canStop: brokers.some(({ state, restart }) => state === 'running' || state === 'starting' || restart === 'pending'),
})

const clusterItems = ({ cluster }: MenuState, actions: MenuActions): Items => [
  { label: 'Start All Brokers', enabled: cluster?.canStart === true, click: actions.startCluster },
  { label: 'Stop All Brokers', enabled: cluster?.canStop === true, click: actions.stopCluster },
  separator,
  { label: 'Copy Address', accelerator: 'CmdOrCtrl+Shift+C', enabled: cluster !== undefined, click: actions.copyAddress },
]

function helpItems(state: MenuState, actions: MenuActions): Items {
  const { reportIssue, installCommand } = actions
  const isMac = state.platform === 'darwin'
  return [
    { label: 'Manual', click: actions.showManual },
    { label: 'Keyboard Shortcuts', accelerator: 'F1', click: () => actions.press('?', withoutModifier) },
    separator,
    { label: 'Show Logs', click: actions.showLogs },
    ...(reportIssue === undefined ? [] : [{ label: 'Report an Issue', click: reportIssue }]),
    ...(installCommand === undefined ? [] : [{ label: 'Install the “brokerbench” Command', click: installCommand }]),
    { label: 'Licences', click: actions.showLicences },
    ...releaseItems(state, actions),
    ...(isMac ? [] : [separator, { label: 'About Brokerbench', click: actions.showAbout }]),
  ]
}

function releaseItems({ checksForUpdates, update }: MenuState, actions: MenuActions): Items {
  if (checksForUpdates === undefined) return []
  return [
    separator,
    updateItem(update, actions),
    {
      label: 'Check for Updates Daily',
      type: 'checkbox',
      checked: checksForUpdates,
      click: () => actions.setUpdateCheck(!checksForUpdates),
    },
    { label: 'Releases', click: actions.openReleasePage },
  ]
}

/** The menu item for the next step of the update. */
function updateItem(update: Update | undefined, actions: MenuActions): MenuItemConstructorOptions {
  if (update === undefined) return { label: 'Check for Updates', click: actions.checkForUpdates }
  const version = `Version ${update.version}`
  return {
    // The user has to download and install this update by hand.
    manual: { label: `${version} Is Available`, click: actions.openReleasePage },
    available: { label: `Download ${version}`, click: actions.downloadUpdate },
    downloading: { label: `Downloading ${version}…`, enabled: false },
    downloaded: { label: `Install ${version} and Restart`, click: actions.installUpdate },
    installing: { label: `Installing ${version}…`, enabled: false },
  }[update.step]
}

/** Escapes ampersands, which would underline the next letter. */
export const escapeMenuLabel = (name: string): string => name.replaceAll('&', '&&')
