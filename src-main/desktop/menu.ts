// Builds the template of the desktop app's menu bar from the table of commands and the app's current state.
import { isDeepStrictEqual } from 'node:util'
import type { ContextMenuParams, MenuItemConstructorOptions } from 'electron'
import type { Watched } from '../base/scheduling/watch.ts'
import type { LocalBrokerView } from '../contract/views/local-cluster.ts'
import { listShortcuts } from '../shared/commands/shortcuts.ts'
import { type CommandId, commands, listMenuGroup, type MenuGroup } from '../shared/commands/table.ts'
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
  run(id: CommandId): void
  showConnection(id: string): void
  startCluster(): void
  stopCluster(): void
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

const toTitleCase = (label: string): string => label.replace(/ (?!(?:a|the|to|by) )\w/g, start => start.toUpperCase())

/** The commands of these groups, with a separator between the groups. */
function commandItems({ platform }: MenuState, actions: MenuActions, ...groups: MenuGroup[]): Items {
  const toItem = (id: CommandId): MenuItemConstructorOptions => {
    const [shortcut] = listShortcuts(id, { isMac: platform === 'darwin', isBrowser: false })
    return {
      id,
      label: commands[id].menuLabel ?? toTitleCase(commands[id].label),
      ...(shortcut !== undefined && { accelerator: shortcut.replace('Mod', 'CmdOrCtrl') }),
      click: () => actions.run(id),
    }
  }
  return groups.flatMap(group => [separator, ...listMenuGroup(group).map(toItem)]).slice(1)
}

/** A key that the user presses reaches the page first, and the menu only if the page has not handled it. */
export function menuTemplate(state: MenuState, actions: MenuActions): Items {
  const isMac = state.platform === 'darwin'
  return [
    ...(isMac ? [macAppMenu(state, actions)] : []),
    { label: '&File', submenu: fileItems(state, actions) },
    { label: '&Edit', submenu: editItems(state, actions) },
    { label: '&View', submenu: viewItems(state, actions) },
    { label: '&Tab', submenu: tabItems(state, actions) },
    { label: '&Cluster', submenu: clusterItems(state, actions) },
    ...(isMac ? [{ role: 'windowMenu' } as const] : []),
    { label: '&Help', role: 'help', submenu: helpItems(state, actions) },
  ]
}

/** Placeholder menus that reserve the space of the menu bar until the app has loaded. */
export const emptyMenus = (platform: string): Items =>
  platform === 'darwin'
    ? [{ role: 'appMenu' }]
    : ['&File', '&Edit', '&View', '&Tab', '&Cluster', '&Help'].map(label => ({ label, submenu: [] }))

const macAppMenu = (state: MenuState, actions: MenuActions): MenuItemConstructorOptions => ({
  role: 'appMenu',
  submenu: [
    { role: 'about' },
    separator,
    ...commandItems(state, actions, 'file/settings'),
    separator,
    { role: 'services' } as const,
    separator,
    { role: 'hide' } as const,
    { role: 'hideOthers' } as const,
    { role: 'unhide' } as const,
    separator,
    ...commandItems(state, actions, 'file/quit'),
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
    ...commandItems(state, actions, 'file/open', 'file/connections'),
    {
      label: 'Recent Connections',
      enabled: state.recent.length > 0,
      submenu: state.recent.map(({ id, name }) => ({ label: escapeMenuLabel(name), click: () => actions.showConnection(id) })),
    },
    separator,
    ...commandItems(state, actions, 'file/close'),
    {
      label: 'When the Window Closes',
      submenu: closeChoices.map(([choice, label]) => ({
        label,
        type: 'radio' as const,
        checked: state.onClose === choice,
        click: () => actions.chooseOnClose(choice),
      })),
    },
    ...(isMac ? [] : [separator, ...commandItems(state, actions, 'file/settings', 'file/quit')]),
  ]
}

const editItems = (state: MenuState, actions: MenuActions): Items => [
  { role: 'undo' } as const,
  { role: 'redo' } as const,
  separator,
  { role: 'cut' } as const,
  { role: 'copy' } as const,
  { role: 'paste' } as const,
  { role: 'selectAll' } as const,
  separator,
  ...commandItems(state, actions, 'edit/find'),
]

const viewItems = (state: MenuState, actions: MenuActions): Items => [
  ...commandItems(state, actions, 'view/palette', 'view/pages', 'view/focus'),
  separator,
  { role: 'resetZoom' } as const,
  { role: 'zoomIn' } as const,
  { role: 'zoomOut' } as const,
  separator,
  { role: 'togglefullscreen' } as const,
  { role: 'reload' } as const,
  { role: 'toggleDevTools' } as const,
]

const tabItems = (state: MenuState, actions: MenuActions): Items => [
  ...commandItems(state, actions, 'tab/history', 'tab/switch'),
  { label: 'Go to Tab', submenu: commandItems(state, actions, 'tab/goTo') },
  separator,
  ...commandItems(state, actions, 'tab/arrange', 'tab/split', 'tab/close'),
]

type BrokerStates = readonly Pick<LocalBrokerView, 'state' | 'restart'>[]

/** A broker that is waiting to be restarted can be stopped too, because stopping cancels the restart. */
export const toClusterMenuState = (brokers: BrokerStates): MenuState['cluster'] => ({
  canStart: brokers.some(({ state }) => state === 'stopped' || state === 'failed'),
  canStop: brokers.some(({ state, restart }) => state === 'running' || state === 'starting' || restart === 'pending'),
})

/** Calls `onChange` only when an item has to be enabled or disabled, because rebuilding the menu bar blocks the main process. */
export async function watchClusterMenu(
  cluster: Pick<Watched<{ readonly brokers: BrokerStates }>, 'value' | 'read'>,
  onChange: () => void,
  signal: AbortSignal,
): Promise<void> {
  let shown = toClusterMenuState(cluster.value.brokers)
  for await (const { brokers } of cluster.read(signal)) {
    const current = toClusterMenuState(brokers)
    if (!isDeepStrictEqual(current, shown)) onChange()
    shown = current
  }
}

const clusterItems = (state: MenuState, actions: MenuActions): Items => [
  { label: 'Start All Brokers', enabled: state.cluster?.canStart === true, click: actions.startCluster },
  { label: 'Stop All Brokers', enabled: state.cluster?.canStop === true, click: actions.stopCluster },
  separator,
  ...commandItems(state, actions, 'cluster/address').map(item => ({ ...item, enabled: state.cluster !== undefined })),
]

function helpItems(state: MenuState, actions: MenuActions): Items {
  const { reportIssue, installCommand } = actions
  const isMac = state.platform === 'darwin'
  return [
    ...commandItems(state, actions, 'help/manual'),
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

/** The context menu of a text field or of selected text. Anything else has none. */
export function listTextMenu({ isEditable, selectionText, editFlags }: ContextMenuParams): Items {
  if (!isEditable) return selectionText === '' ? [] : [{ role: 'copy' }]
  return [
    { role: 'cut', enabled: editFlags.canCut },
    { role: 'copy', enabled: editFlags.canCopy },
    { role: 'paste', enabled: editFlags.canPaste },
    separator,
    { role: 'selectAll', enabled: editFlags.canSelectAll },
  ]
}

/** The role `selectAll` would select only the few lines that Monaco keeps in its hidden text area. */
export const listEditorMenu = (selectAll: () => void): Items => [
  { role: 'cut' },
  { role: 'copy' },
  { role: 'paste' },
  separator,
  { label: toTitleCase(commands.selectAll.label), click: selectAll },
]

/** Escapes ampersands, which would underline the next letter. */
export const escapeMenuLabel = (name: string): string => name.replaceAll('&', '&&')
