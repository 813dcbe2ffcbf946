import { basename, dirname, join } from 'node:path'
import { existsSync } from 'node:fs'
import { app, BrowserWindow, dialog, type OpenDialogOptions, type SaveDialogOptions } from 'electron'
import { openDesktopState, type DesktopStateStore } from './desktop-state.ts'
import { printError } from '../base/process/process-end.ts'

/** Dialogs with the same purpose share their last folder. */
type DialogPurpose = 'logDirectory' | 'project' | 'folder' | 'save'

/** Returns the chosen file or folder, or null if the user cancels. */
export async function choosePath(purpose: DialogPurpose, options: OpenDialogOptions): Promise<string | null> {
  const { filePaths } = await dialog.showOpenDialog({ ...options, defaultPath: findStartFolder(purpose) })
  return rememberFolder(purpose, filePaths[0] ?? null)
}

export async function chooseSavePath(name: string): Promise<string | null> {
  const options: SaveDialogOptions = {
    defaultPath: join(findStartFolder('save'), basename(name)),
    // Linux would otherwise replace a file without asking.
    properties: ['showOverwriteConfirmation', 'createDirectory'],
  }
  const window = BrowserWindow.getFocusedWindow()
  const { canceled, filePath } = await (window === null ? dialog.showSaveDialog(options) : dialog.showSaveDialog(window, options))
  return rememberFolder('save', canceled ? null : filePath)
}

const openState = (): DesktopStateStore => openDesktopState(join(app.getPath('userData'), 'program.json'), printError)

/** Since Electron 43, the system no longer restores the last folder: a dialog without `defaultPath` always opens in Downloads. */
function findStartFolder(purpose: DialogPurpose): string {
  const lastFolder = openState().value.dialogFolders[purpose]
  if (lastFolder !== undefined && existsSync(lastFolder)) return lastFolder
  return app.getPath(purpose === 'save' ? 'downloads' : 'home')
}

function rememberFolder(purpose: DialogPurpose, path: string | null): string | null {
  if (path === null) return null
  const state = openState()
  state.change({ dialogFolders: { ...state.value.dialogFolders, [purpose]: dirname(path) } })
  return path
}
