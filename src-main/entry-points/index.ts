// The entry point of the desktop app, which opens a window or runs a CLI command. Electron looks for a display as soon as this module has
// finished loading. A CLI command is therefore awaited at the top level, so that it runs without a display. Opening the window is not
// awaited, because Electron only becomes ready after this module has loaded.
import { mkdtempSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { setFlagsFromString } from 'node:v8'
import { setEnvironmentData } from 'node:worker_threads'
import { Menu, app } from 'electron'
import { runBundle } from '../base/process/compiled-code.ts'
import { raiseHeapFloor } from '../base/process/heap-floor.ts'
import { limitHeapGrowthWhenLarge } from '../base/process/heap-trimmer.ts'
import type * as Desktop from '../desktop/desktop-code.ts'
import { findHiddenSwitches, isStartedByLink, parseLaunchRequest, type LaunchRequest } from '../desktop/launch-request.ts'
import { printError, messageOf } from '../base/process/process-end.ts'
import { isBundle } from '../transfer/slices/bundle/is-bundle.ts'

const mainFolder = import.meta.dirname
const workerEntry = join(mainFolder, 'worker.js')
const args = process.argv.slice(1)

// The installed app cannot run as plain Node, so a CLI command starts its worker processes by starting the app again with `workerEntry`.
// Arguments that come from a `kafka://` link must never start a worker.
if (args.includes(workerEntry) && !isStartedByLink(args)) await runWorker()
else await run(await parseRequest())

/** Never resolves, so that Electron does not go on to look for a display. */
async function runWorker(): Promise<never> {
  await import(pathToFileURL(workerEntry).href)
  return await new Promise<never>(() => undefined)
}

async function run(request: LaunchRequest): Promise<void> {
  if (request.kind === 'window') {
    if (!hasDisplay()) {
      printError('there is no display for a window; `brokerbench serve` runs the cluster with a workbench for the browser')
      return process.exit(1)
    }
    applyHiddenSwitches()
    skipUnneededStartup()
    const desktop = loadDesktop()
    desktop.startReadingLoginShell()
    return desktop.startDesktop(mainFolder, request)
  }
  const { runWithoutWindow } = await import('../desktop/run-command.ts')
  await runWithoutWindow(mainFolder, request)
}

/** Loads the bundled code of the desktop app, with V8's code cache for a faster start. */
function loadDesktop(): typeof Desktop {
  ensureProfile()
  // The code cache is kept in the profile, because the folder of an installed app is not writable.
  setEnvironmentData('compiledFolder', join(app.getPath('userData'), 'compiled'))
  // V8 rejects a code cache that was saved with other flags, so they are set before the bundle runs.
  raiseHeapFloor()
  preferSmallHeaps()
  limitHeapGrowthWhenLarge()
  return runBundle(mainFolder, 'desktop-code.cjs') as typeof Desktop
}

/** Chromium needs a writable profile folder. If the home directory is read-only, it gets a temporary one. */
function ensureProfile(): void {
  try {
    app.getPath('userData')
  } catch {
    app.setPath('userData', mkdtempSync(join(tmpdir(), 'brokerbench-profile-')))
  }
}

/**
 * A window stays open all day, so V8 should compact its heaps and keep their young generations small. The sizes apply to new threads.
 * This thread's heap already exists, and can only be kept from growing.
 * Measure any change of these flags in Electron, not in Node 20, where the first flag overrides the sizes and slows the brokers down.
 */
function preferSmallHeaps(): void {
  setFlagsFromString('--optimize-for-size --semi-space-growth-factor=1 --min-semi-space-size=2 --max-semi-space-size=2')
}

/**
 * The Windows launcher puts `--` before all arguments, which hides switches such as `--lang=de` from Chromium, so they are passed on here.
 * It is too late for `--user-data-dir`, which Electron has already looked for, so that path is set directly.
 */
function applyHiddenSwitches(): void {
  for (const [name, value] of findHiddenSwitches(args))
    if (name === 'user-data-dir') app.setPath('userData', resolve(value))
    else app.commandLine.appendSwitch(name, value)
}

/** Skips what Electron would load before it is ready, although the window does not need it. */
function skipUnneededStartup(): void {
  Menu.setApplicationMenu(null)
  if (process.platform !== 'linux' || process.env['GDK_GL'] !== undefined) return
  // GTK only draws dialogs here, but would load the graphics driver into this process unless GL is disabled.
  // The variable is deleted afterwards, so that programs which the app opens don't inherit it.
  process.env['GDK_GL'] = 'disable'
  void app.whenReady().then(() => delete process.env['GDK_GL'])
}

/** Chromium crashes without a display. */
function hasDisplay(): boolean {
  if (process.platform !== 'linux') return true
  const hasPlatformSwitch = process.argv.some(argument => /^--(headless|ozone-platform)/.test(argument))
  return hasPlatformSwitch || ['DISPLAY', 'WAYLAND_DISPLAY'].some(name => Boolean(process.env[name]))
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false
}

async function parseRequest(): Promise<LaunchRequest> {
  try {
    return parseLaunchRequest(args, { hasAppPath: !app.isPackaged, isFolder, isBundle })
  } catch (error) {
    printError(messageOf(error))
    // In Electron, `process.exit` may return before the process ends.
    return await new Promise<never>(() => process.exit(2))
  }
}
