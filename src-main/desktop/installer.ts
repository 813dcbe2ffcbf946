import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BrowserWindow, app, autoUpdater as squirrel, net, session } from 'electron'
import type { AppUpdater, BaseUpdater } from 'electron-updater'
import { installDeb, type DebCommands } from './deb-update.ts'
import { parseReleaseVersion, type Installer, type ExitStep } from './updates.ts'
import { ownImage, startProgram } from '../base/process/installation.ts'

const timeoutMs = 10_000

/** Reads the version from where the release page redirects to. Sends and stores no cookies. */
export function newestVersion(releasePage: string): Promise<string> {
  // Uses a separate session, because the app intercepts every request in the window's session.
  const request = net.request({
    method: 'HEAD',
    url: releasePage,
    redirect: 'manual',
    session: session.fromPartition('new-version'),
  })
  return new Promise<string>((resolve, reject) => {
    const none = new Error('The release page lists no version')
    setTimeout(() => reject(new Error('The release page is not responding')), timeoutMs).unref()
    request.on('redirect', (_status, _method, address) => {
      const version = parseReleaseVersion(address)
      if (version === undefined) reject(none)
      else resolve(version)
    })
    request.on('response', () => reject(none))
    request.on('error', reject)
    request.end()
  }).finally(() => request.abort())
}

type Kind = 'NsisUpdater' | 'MacUpdater' | 'AppImageUpdater' | 'DebUpdater' | 'RpmUpdater'

/** Undefined if the app was built without an update URL, or was not installed by an installer. */
function updaterKind(): Kind | undefined {
  if (!existsSync(join(process.resourcesPath, 'app-update.yml'))) return undefined
  if (process.platform === 'win32') return 'NsisUpdater'
  if (process.platform === 'darwin') return 'MacUpdater'
  if (ownImage() !== undefined) return 'AppImageUpdater'
  const file = join(process.resourcesPath, 'package-type')
  const type = existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined
  return type === 'deb' ? 'DebUpdater' : type === 'rpm' ? 'RpmUpdater' : undefined
}

/** Returns the update installer for this platform, if there is one. electron-updater is loaded with the first download. */
export function systemInstaller(log: (line: string) => void): Installer | undefined {
  const kind = updaterKind()
  if (kind === undefined) return undefined
  let loaded: Promise<AppUpdater> | undefined
  const updater = () => (loaded ??= loadUpdater(kind, log))
  return {
    download: async () => await download(await updater()).finally(() => showProgress(-1)),
    async install(version) {
      if (kind === 'MacUpdater') return await installBundle()
      const files = (await updater()) as BaseUpdater
      // Windows cannot replace a running executable, so the installer runs after exit and starts the new version.
      if (kind === 'NsisUpdater') return () => files.install(true, true)
      if (kind === 'DebUpdater') installDeb(files as unknown as DebCommands, () => installOnLinux(files), version)
      else installOnLinux(files)
      return restart
    },
  }
}

async function loadUpdater(kind: Kind, log: (line: string) => void): Promise<AppUpdater> {
  const updater = new (await import('electron-updater'))[kind]()
  const add = (message: unknown) => log(`update: ${String(message)}`)
  updater.logger = { info: add, warn: add, error: add }
  updater.autoDownload = false
  updater.autoInstallOnAppQuit = false
  updater.disableWebInstaller = true
  // A differential download would look for the old release's files next to the new one's.
  updater.disableDifferentialDownload = true
  // Replaces a random id by which the server could recognize this computer.
  updater.requestHeaders = { 'x-user-staging-id': 'none' }
  updater.on('download-progress', ({ percent }) => showProgress(percent / 100))
  updater.on('appimage-filename-updated', path => (process.env['APPIMAGE'] = path))
  return updater
}

async function download(updater: AppUpdater): Promise<string> {
  const found = await updater.checkForUpdates()
  if (found?.isUpdateAvailable !== true) throw new Error('The release has no update for this system')
  await updater.downloadUpdate()
  return found.updateInfo.version
}

/** Shows progress in the taskbar or the Dock. A negative value removes it. */
function showProgress(share: number): void {
  for (const window of BrowserWindow.getAllWindows()) window.setProgressBar(share)
}

/** Squirrel verifies the signature now, and replaces the bundle after the app has exited. */
async function installBundle(): Promise<ExitStep> {
  const verified = once(squirrel, 'update-downloaded')
  squirrel.checkForUpdates()
  await verified
  return () => {
    const quitting = once(app, 'will-quit')
    squirrel.quitAndInstall()
    return quitting
  }
}

/**
 * For a deb or rpm, the system asks for a password. Does not relaunch, because the new version would start before this one frees its
 * ports.
 */
function installOnLinux(updater: BaseUpdater): void {
  let failure = new Error('The update could not be installed')
  const keep = (error: Error) => (failure = error)
  updater.on('error', keep)
  const isInstalled = updater.install(true, false)
  updater.off('error', keep)
  // Otherwise the updater would ignore a retry.
  Object.assign(updater, { quitAndInstallCalled: false })
  if (!isInstalled) throw failure
}

function restart(): void {
  app.releaseSingleInstanceLock()
  startProgram(process.argv.slice(1))
}
