import { app, type BrowserWindow, dialog, Menu, Tray, nativeImage } from 'electron'
import type { PackageInfo } from '../base/process/installation.ts'
import type { RunningApp } from '../app/running-app.ts'
import { localConnection } from '../connections/connections.ts'
import { handleSecondInstance } from './second-instance.ts'
import type { SecondInstanceRequests } from './single-instance.ts'
import { knownConnections } from './known-connections.ts'
import type { MainWindow } from './main-window.ts'
import { countAppWindows } from './manual-window.ts'
import { refreshMenus } from './menu-actions.ts'
import { withRecentConnection, type DesktopStateStore } from './desktop-state.ts'
import type { WindowRequest } from './launch-request.ts'
import type { WindowAssets } from './window.ts'
import { newestVersion, systemInstaller } from './installer.ts'
import { newUpdates, type ExitStep, type Updates } from './updates.ts'
import type { AppLog } from '../base/process/app-log.ts'
import { bridgeTo } from '../base/calls/handlers.ts'

interface TrayActions {
  readonly icon: string | undefined
  readonly address: string
  readonly open: () => void
  readonly quit: () => void
}

const trayIconSizePx = 24

/** Shows an icon in the notification area while the cluster runs without a window. Returns a function that removes it. */
function showTray({ icon, address, open, quit }: TrayActions): () => void {
  const image =
    icon === undefined ? nativeImage.createEmpty() : nativeImage.createFromPath(icon).resize({ width: trayIconSizePx })
  const tray = new Tray(image)
  tray.setToolTip(`Brokerbench: ${address}`)
  tray.setContextMenu(
    Menu.buildFromTemplate([
      { label: 'Open Brokerbench', click: open },
      { label: `Cluster at ${address}`, enabled: false },
      { type: 'separator' },
      { label: 'Stop the Cluster and Quit', click: quit },
    ]),
  )
  tray.on('click', open)
  return () => tray.destroy()
}

export interface WindowParts {
  readonly running: RunningApp
  readonly window: MainWindow
  /** The persisted desktop state, such as the recent connections. */
  readonly stateStore: DesktopStateStore
  readonly files: WindowAssets
  readonly request: WindowRequest
  readonly packageInfo: PackageInfo
  /** The directory that contains the settings. */
  readonly dataDirectory: string
  readonly log: AppLog
  /** What to open when the user launches the app again while it is running. */
  readonly secondInstances: SecondInstanceRequests
  /** Whether the app is already quitting. */
  readonly isEnding: () => boolean
  readonly quit: (lastStep: ExitStep) => void
}

/** Sets up everything around the window: menus, tray icon, second instances and updates. */
export function runWindow(parts: WindowParts): void {
  const { running, window, stateStore, files, packageInfo, isEnding } = parts
  const releasePage = app.isPackaged ? packageInfo.releasePage : undefined
  let removeTray: (() => void) | undefined
  const appInfo = {
    releasePage,
    version: packageInfo.version,
    dataDirectory: parts.dataDirectory,
    logPath: parts.log.path,
    icon: files.icon,
  }
  const updateMenus = () => refreshMenus({ ...appInfo, running, window, connections, stateStore, updates })
  const updates = releasePage === undefined ? undefined : watchReleases(parts, releasePage, () => updateMenus())
  // The menu lists the saved connections, which it gets through the same API as the UI, for as long as the app runs.
  const connections = knownConnections(
    bridgeTo(running.api.dispatcher('ui'), 'menu'),
    () => updateMenus(),
    new AbortController().signal,
  )
  const closeGuard = createCloseGuard({
    stateStore,
    runningAt: () => findClusterAddress(running),
    isEnding,
    platform: process.platform,
  })
  window.onOpened(opened => {
    closeGuard.guard(opened)
    removeTray?.()
    removeTray = undefined
  })
  window.onConnection(id => {
    if (id === localConnection) return
    stateStore.change({ recent: withRecentConnection(stateStore.value.recent, id) })
    updateMenus()
  })
  updateMenus()
  app.on('activate', () => window.show())
  app.on('window-all-closed', () => {
    if (!closeGuard.keepsRunning()) return app.quit()
    // On macOS, the Dock icon can reopen the window, so no tray icon is needed.
    if (process.platform === 'darwin') return
    removeTray = showTray({
      icon: files.icon,
      address: findClusterAddress(running) ?? '',
      open: () => window.show(),
      quit: () => app.quit(),
    })
  })
  parts.secondInstances.onRequest(
    request => void handleSecondInstance(request, { running, window, connections, args: parts.request.args }),
  )
  void watchBrokerStates(running, updateMenus)
}

/** The check repeats, because the app may stay open for weeks, or start without a network. */
const updateCheckIntervalMs = 3_600_000

function watchReleases(parts: WindowParts, releasePage: string, onChange: () => void): Updates {
  const { running, stateStore, packageInfo, log, quit } = parts
  const updates = newUpdates({
    version: packageInfo.version,
    stateStore,
    notices: running.notices,
    nowMs: Date.now,
    quit,
    onChange,
    newestVersion: () => newestVersion(releasePage),
    installer: systemInstaller(log.add),
    wantsRestart: async version =>
      (await dialog.showMessageBox(createRestartPrompt(version, findClusterAddress(running)))).response === 0,
  })
  void updates.checkIfDue()
  setInterval(() => void updates.checkIfDue(), updateCheckIntervalMs).unref()
  return updates
}

const createRestartPrompt = (version: string, address: string | undefined) => ({
  type: 'question' as const,
  title: 'Brokerbench',
  message: `Version ${version} is ready to install`,
  detail: `${address === undefined ? '' : `Clients of ${address} will be disconnected briefly. `}Topics, records and connections are kept.`,
  buttons: ['Install and Restart', 'Later'],
  cancelId: 1,
})

/** Returns the address of the local cluster, or undefined unless it is running or starting. */
function findClusterAddress({ cluster }: RunningApp): string | undefined {
  const view = cluster?.host.view.value
  return view !== undefined && ['running', 'starting'].includes(view.state) ? view.bootstrap : undefined
}

/** Calls `onChange` when a broker starts or stops, to update the menu. */
async function watchBrokerStates({ cluster }: RunningApp, onChange: () => void): Promise<void> {
  if (cluster === undefined) return
  let previousState: string | undefined
  for await (const { brokers } of cluster.host.view.read(new AbortController().signal)) {
    const state = brokers.map(broker => `${broker.state} ${broker.restart}`).join()
    if (state !== previousState) onChange()
    previousState = state
  }
}

interface ClosingOptions {
  readonly stateStore: DesktopStateStore
  /** The address of the running cluster, which would stop with the app; undefined when none is running. */
  readonly runningAt: () => string | undefined
  readonly isEnding: () => boolean
  readonly platform: string
}

interface CloseGuard {
  /** Asks the user before the window closes, unless the settings already say what to do. */
  guard(window: BrowserWindow): void
  /** Whether the app keeps running after its last window has closed. */
  keepsRunning(): boolean
}

/** Keeps the user from accidentally stopping a cluster that is in use by closing the last window. */
function createCloseGuard({ stateStore, runningAt, isEnding, platform }: ClosingOptions): CloseGuard {
  let decision: 'stop' | 'keep' | undefined
  let isPrompting = false
  const promptAndClose = async (window: BrowserWindow, address: string) => {
    const { response, checkboxChecked } = await dialog.showMessageBox(window, createClosePrompt(address, platform))
    // `response` is the index of the button. The third one cancels.
    const choice = (['stop', 'keep'] as const)[response]
    if (choice === undefined) return
    if (checkboxChecked) stateStore.change({ onClose: choice })
    decision = choice
    window.close()
  }
  return {
    guard(window) {
      decision = undefined
      window.on('close', event => {
        const address = runningAt()
        // Other windows keep the app running.
        if (countAppWindows() > 1) return
        if (isEnding() || address === undefined) return
        const isDecided = decision !== undefined || stateStore.value.onClose !== 'ask'
        if (isDecided) return
        event.preventDefault()
        if (isPrompting) return
        isPrompting = true
        void promptAndClose(window, address).finally(() => (isPrompting = false))
      })
    },
    keepsRunning: () => runningAt() !== undefined && (decision ?? stateStore.value.onClose) === 'keep',
  }
}

const createClosePrompt = (address: string, platform: string) => ({
  type: 'question' as const,
  message: 'The cluster stops when the window closes',
  detail: `Clients of ${address} will be disconnected. Topics and records are kept for the next start.\n\nThe cluster can also keep running in the background. Use ${platform === 'darwin' ? 'the Dock' : 'the tray icon or the launcher'} to reopen the window.`,
  buttons: ['Stop the Cluster', 'Keep It Running', 'Cancel'],
  cancelId: 2,
  checkboxLabel: 'Remember my choice',
})
