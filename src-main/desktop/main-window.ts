import { type BrowserWindow, dialog } from 'electron'
import { savedWindowsMax } from '../contract/limits.ts'
import type { CommandId } from '../shared/commands/table.ts'
import type { DesktopSession } from './desktop-session.ts'
import { connectionIn } from './shown-connection.ts'
import { commandMessage, showPage } from '../shared/commands/menu-messages.ts'
import { openWindow, type WindowStart } from './window.ts'

/** The app's windows. They can be closed while the cluster keeps running. */
export interface MainWindow {
  /** Brings the window that was used last to the front, or restores the windows. `hash`, for example `#/local/topics`, selects the page. */
  show(hash?: string): void
  /** Opens another window, with its own position and tabs. */
  openAnother(hash?: string): void
  /** Runs a command in the window that was used last. */
  run(id: CommandId): void
  /** The id of the Kafka connection that the active tab shows, or that was shown last. */
  readonly connection: string | undefined
  /** Calls the listener for each window, including those that are already open. */
  onOpened(listener: (window: BrowserWindow) => void): void
  /** Calls the listener with the current `connection`, if there is one, and whenever it changes. */
  onConnection(listener: (id: string) => void): void
}

export function mainWindow(options: Omit<WindowStart, 'hash' | 'number' | 'open'>, session: DesktopSession): MainWindow {
  let onOpened: ((window: BrowserWindow) => void) | undefined
  let onConnection: ((id: string) => void) | undefined
  /** Keyed by window number, with the most recently used last. */
  const windows = new Map<number, BrowserWindow>()
  let connection: string | undefined
  const findLastUsedWindow = () => [...windows.values()].at(-1)
  const updateConnection = (url: string) => {
    const shownConnection = connectionIn(url)
    if (shownConnection === undefined || shownConnection === connection) return
    connection = shownConnection
    onConnection?.(shownConnection)
  }
  const rememberWindows = () => session.change({ windows: [...windows.keys()] })
  const createWindow = (number: number, hash: string) => {
    const lastUsedBounds = findLastUsedWindow()?.getNormalBounds()
    const window = openWindow({ ...options, hash, number, open: lastUsedBounds })
    const markAsLastUsed = () => {
      windows.delete(number)
      windows.set(number, window)
    }
    markAsLastUsed()
    window.on('focus', () => {
      markAsLastUsed()
      updateConnection(window.webContents.getURL())
    })
    window.on('closed', () => {
      windows.delete(number)
      // The last window returns. So do all that are open at a quit, which only hides them.
      if (windows.size > 0) rememberWindows()
    })
    window.webContents.on('did-navigate-in-page', (_event, url) => updateConnection(url))
    onOpened?.(window)
  }
  const restoreWindows = (hash: string) => {
    const numbers = [...new Set(session.value.windows)]
    for (const number of numbers) createWindow(number, number === numbers.at(-1) ? hash : '')
  }
  return {
    show(hash) {
      const window = findLastUsedWindow()
      if (window === undefined) return restoreWindows(hash ?? '')
      if (window.isMinimized()) window.restore()
      window.show()
      window.focus()
      if (hash === undefined) return
      const send = () => window.webContents.send(showPage, hash)
      // A page that is still loading would miss the message.
      if (window.webContents.isLoadingMainFrame()) window.webContents.once('did-stop-loading', send)
      else send()
    },
    openAnother(hash = '') {
      if (windows.size === 0) return restoreWindows(hash)
      // A window gets the lowest free number, under which its position and tabs are saved.
      let number = 1
      while (windows.has(number)) number += 1
      if (number > savedWindowsMax)
        return void dialog.showMessageBox({ message: `At most ${savedWindowsMax} windows can be open` })
      createWindow(number, hash)
      rememberWindows()
    },
    run(id) {
      findLastUsedWindow()?.webContents.focus()
      findLastUsedWindow()?.webContents.send(commandMessage, id)
    },
    onOpened(listener) {
      onOpened = listener
      for (const window of windows.values()) listener(window)
    },
    onConnection(listener) {
      onConnection = listener
      if (connection !== undefined) listener(connection)
    },
    get connection() {
      return connection
    },
  }
}
