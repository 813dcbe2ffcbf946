import { BrowserWindow, app, nativeTheme, screen, session } from 'electron'
import { printError, messageOf } from '../base/process/process-end.ts'
import { closeManualIfAlone, isManualWindow, showManual } from './manual-window.ts'
import { isManualPage, isOwnPage, pageOfWindow } from './page.ts'
import type { DesktopStateStore } from './desktop-state.ts'
import { openPositionStore, type PositionStore, type WindowName, openingArea, minimumSize } from './window-position.ts'

/** Background colours until the page is painted. They match the renderer's design tokens. */
const background = { dark: '#0b0d11', light: '#f2f3f5' }

/**
 * By default, the page's memory grows to several times what is in use before V8 collects garbage. The live view discards DOM nodes constantly,
 * which would cost over 100 MB.
 */
const smallHeapSwitch = '--js-flags=--optimize-for-size'

export interface WindowAssets {
  readonly preload: string
  readonly icon: string | undefined
}

export interface WindowStart extends WindowName {
  readonly files: WindowAssets
  readonly memory: DesktopStateStore
  /** The hash of the page to show first, for example `#/local/topics`. */
  readonly hash: string
}

export function openWindow({ files, memory, program, number, open, hash }: WindowStart): BrowserWindow {
  const position = openPositionStore(memory, { program, number, open })
  const { before } = position
  const displays = [screen.getPrimaryDisplay(), ...screen.getAllDisplays()].map(display => display.workArea)
  const window = new BrowserWindow({
    ...openingArea(before, displays),
    minWidth: minimumSize.width,
    minHeight: minimumSize.height,
    show: false,
    title: 'Brokerbench',
    backgroundColor: nativeTheme.shouldUseDarkColors ? background.dark : background.light,
    ...(files.icon === undefined ? {} : { icon: files.icon }),
    webPreferences: {
      preload: files.preload,
      sandbox: true,
      contextIsolation: true,
      nodeIntegration: false,
      webviewTag: false,
      navigateOnDragDrop: false,
      spellcheck: false,
      additionalArguments: [smallHeapSwitch],
    },
  })
  if (before?.isMaximized) window.maximize()
  if (before?.isFullScreen) window.setFullScreen(true)
  window.webContents.once('dom-ready', () => {
    if (!window.isDestroyed()) window.show()
  })
  rememberPosition(window, position)
  window.on('closed', closeManualIfAlone)
  window.webContents.on('render-process-gone', (_event, details) => {
    // This happens when the app exits.
    if (details.reason === 'clean-exit') return
    printError(`the window's process ended: ${details.reason}`)
    window.reload()
  })
  window.loadURL(`${pageOfWindow(number)}${hash}`).catch((error: unknown) => printError(`page: ${messageOf(error)}`))
  return window
}

const rememberAfterMs = 500

/**
 * Saves the position when the window closes, and after it is shown, moved or resized. Those events are debounced, because dragging fires
 * one for every pixel. The next window cascades from a saved position.
 */
function rememberPosition(window: BrowserWindow, position: PositionStore): void {
  let timer: NodeJS.Timeout | undefined
  const remember = () => {
    clearTimeout(timer)
    position.remember({ ...window.getNormalBounds(), isMaximized: window.isMaximized(), isFullScreen: window.isFullScreen() })
  }
  const rememberSoon = () => {
    clearTimeout(timer)
    timer = setTimeout(remember, rememberAfterMs)
  }
  window
    .on('show', rememberSoon)
    .on('resize', rememberSoon)
    .on('move', rememberSoon)
    .on('maximize', rememberSoon)
    .on('unmaximize', rememberSoon)
  window
    .on('close', remember)
    .on('hide', remember)
    .on('closed', () => clearTimeout(timer))
}

/**
 * Restricts every page of the app: it cannot navigate away, open any window but the manual's, or get any permission except copying to
 * the clipboard.
 */
export function confinePages(): void {
  app.on('web-contents-created', (_event, contents) => {
    contents.on('will-navigate', event => {
      const isAllowed = isManualWindow(contents) ? isManualPage(event.url) : isOwnPage(event.url)
      if (!isAllowed) event.preventDefault()
    })
    contents.on('will-attach-webview', event => event.preventDefault())
    contents.setWindowOpenHandler(({ url }) => {
      if (isManualPage(url)) showManual(url)
      return { action: 'deny' }
    })
  })
  const allowed = (permission: string) => permission === 'clipboard-sanitized-write'
  session.defaultSession.setPermissionRequestHandler((_contents, permission, answer) => answer(allowed(permission)))
  session.defaultSession.setPermissionCheckHandler((_contents, permission) => allowed(permission))
}
