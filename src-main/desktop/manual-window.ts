import { BrowserWindow, shell, type Input, type WebContents } from 'electron'
import { messageOf, printError } from '../base/process/process-end.ts'
import { isManualPage, manualAddress } from './page.ts'

let manual: BrowserWindow | undefined

/** Shows a page of the manual in its one window. The window has no preload script, so it cannot reach the main process. */
export function showManual(url = manualAddress): void {
  manual ??= openManualWindow()
  if (manual.isMinimized()) manual.restore()
  manual.show()
  manual.loadURL(url).catch((error: NodeJS.ErrnoException) => {
    // ERR_ABORTED only means that the user opened another page before this one had loaded.
    if (error.code !== 'ERR_ABORTED') printError(`manual: ${messageOf(error)}`)
  })
}

export const isManualWindow = (contents: WebContents): boolean => contents === manual?.webContents

export const countAppWindows = (): number => BrowserWindow.getAllWindows().filter(window => window !== manual).length

/** The manual alone does not keep the app running. */
export function closeManualIfAlone(): void {
  if (countAppWindows() === 0) manual?.close()
}

function openManualWindow(): BrowserWindow {
  const window = new BrowserWindow({
    width: 1180,
    height: 820,
    title: 'Brokerbench manual',
    autoHideMenuBar: true,
    webPreferences: { sandbox: true, contextIsolation: true, nodeIntegration: false, spellcheck: false },
  })
  window.on('closed', () => (manual = undefined))
  window.webContents.on('will-navigate', ({ url: linkInManual }) => {
    if (linkInManual.startsWith('https://') && !isManualPage(linkInManual)) void shell.openExternal(linkInManual)
  })
  window.webContents.on('before-input-event', (event, input) => {
    const action = findShortcut(window, input)
    if (action === undefined) return
    event.preventDefault()
    action()
  })
  return window
}

/** Returns the action for a key that the manual handles itself. Ctrl+W is one, because it would trigger the app menu's Close Tab. */
function findShortcut(window: BrowserWindow, { type, key, alt, control, meta }: Input): (() => void) | undefined {
  if (type !== 'keyDown') return undefined
  const history = window.webContents.navigationHistory
  if ((control || meta) && key === 'w') return () => window.close()
  if (alt && key === 'ArrowLeft') return () => history.goBack()
  if (alt && key === 'ArrowRight') return () => history.goForward()
  return undefined
}
