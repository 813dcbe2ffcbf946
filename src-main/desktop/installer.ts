// Finds, downloads and installs updates of the desktop app, with electron-updater. Installing returns an `ExitStep`: the part of the
// work that has to wait until the brokers have stopped and the app is about to exit.
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BrowserWindow, app, autoUpdater as squirrel, net, session } from 'electron'
import type { AppUpdater, BaseUpdater } from 'electron-updater'
import { installDeb, type DebCommands } from './deb-update.ts'
import { parseReleaseVersion, type Installer, type ExitStep } from './updates.ts'
import { findOwnAppImage, startProgram } from '../base/process/installation.ts'

const timeoutMs = 10_000
const noProgressBar = -1
/** Makes electron-updater install without showing the installer's own windows. */
const isSilent = true

/** The release page redirects to the newest release, so this reads the version from the redirect's URL. Sends and stores no cookies. */
export function newestVersion(releasePage: string): Promise<string> {
  // Uses a separate session, because the app intercepts every request in the window's session.
  const request = net.request({
    method: 'HEAD',
    url: releasePage,
    redirect: 'manual',
    session: session.fromPartition('new-version'),
  })
  return new Promise<string>((resolve, reject) => {
    const noVersionError = new Error('The release page lists no version')
    setTimeout(() => reject(new Error('The release page is not responding')), timeoutMs).unref()
    request.on('redirect', (_status, _method, address) => {
      const version = parseReleaseVersion(address)
      if (version === undefined) reject(noVersionError)
      else resolve(version)
    })
    request.on('response', () => reject(noVersionError))
    request.on('error', reject)
    request.end()
  }).finally(() => request.abort())
}

type UpdaterKind = 'NsisUpdater' | 'MacUpdater' | 'AppImageUpdater' | 'DebUpdater' | 'RpmUpdater'

/** Undefined if the app was built without an update URL, or was not installed by an installer. */
function detectUpdaterKind(): UpdaterKind | undefined {
  if (!existsSync(join(process.resourcesPath, 'app-update.yml'))) return undefined
  if (process.platform === 'win32') return 'NsisUpdater'
  if (process.platform === 'darwin') return 'MacUpdater'
  const isAppImage = findOwnAppImage() !== undefined
  if (isAppImage) return 'AppImageUpdater'
  const file = join(process.resourcesPath, 'package-type')
  const type = existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined
  return type === 'deb' ? 'DebUpdater' : type === 'rpm' ? 'RpmUpdater' : undefined
}

/** Returns the update installer for this platform, if there is one. electron-updater is loaded with the first download. */
export function systemInstaller(log: (line: string) => void): Installer | undefined {
  const kind = detectUpdaterKind()
  if (kind === undefined) return undefined
  let loaded: Promise<AppUpdater> | undefined
  const updater = () => (loaded ??= loadUpdater(kind, log))
  return {
    download: async () => await download(await updater()).finally(() => showProgress(noProgressBar)),
    async install(version) {
      if (kind === 'MacUpdater') return await installOnMac()
      const baseUpdater = (await updater()) as BaseUpdater
      // Windows cannot replace a running executable, so the installer runs after exit and starts the new version.
      const runsAppAfterwards = true
      if (kind === 'NsisUpdater') return () => baseUpdater.install(isSilent, runsAppAfterwards)
      // On Linux, the update is installed now, and only the restart is left for the exit.
      if (kind === 'DebUpdater') installDeb(baseUpdater as unknown as DebCommands, () => installOnLinux(baseUpdater), version)
      else installOnLinux(baseUpdater)
      return restart
    },
  }
}

async function loadUpdater(kind: UpdaterKind, log: (line: string) => void): Promise<AppUpdater> {
  const updater = new (await import('electron-updater'))[kind]()
  const writeLog = (message: unknown) => log(`update: ${String(message)}`)
  updater.logger = { info: writeLog, warn: writeLog, error: writeLog }
  updater.autoDownload = false
  updater.autoInstallOnAppQuit = false
  updater.disableWebInstaller = true
  // A differential download would look for the old release's files at the new release's URL.
  updater.disableDifferentialDownload = true
  // By default, this header has a random id by which the server could recognize this computer.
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

/** Squirrel, the updater of macOS, verifies the signature now, and replaces the bundle after the app has exited. */
async function installOnMac(): Promise<ExitStep> {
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
  const rememberFailure = (error: Error) => (failure = error)
  updater.on('error', rememberFailure)
  const runsAppAfterwards = false
  const isInstalled = updater.install(isSilent, runsAppAfterwards)
  updater.off('error', rememberFailure)
  // The updater ignores further installs while this private flag is set, which would prevent a retry.
  Object.assign(updater, { quitAndInstallCalled: false })
  if (!isInstalled) throw failure
}

function restart(): void {
  app.releaseSingleInstanceLock()
  startProgram(process.argv.slice(1))
}
