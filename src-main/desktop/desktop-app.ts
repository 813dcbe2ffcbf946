// Starts and shuts down the desktop app in Electron's main process.
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { BrowserWindow, Menu, app, dialog } from 'electron'
import { onFallbackWarning } from '../../broker-core/kafka/env/node/codecs/fallback-warning.ts'
import { deferred } from '../base/scheduling/async.ts'
import { readPackageInfo, type PackageInfo } from '../base/process/installation.ts'
import { printError, endWith, messageOf, onComplaint } from '../base/process/process-end.ts'
import { printStackInDevelopment } from '../base/process/development.ts'
import { openAppLog, type AppLog } from '../base/process/app-log.ts'
import { brokersInThreads, brokerThreadEntry, prepareInStages } from '../local-cluster/brokers/broker-thread.ts'
import { defaultBrokers } from '../local-cluster/cluster-shape.ts'
import { parseOpenTarget } from '../connections/open-target.ts'
import { isObject } from '../shared/json/is-object.ts'
import { tryReadJson } from '../settings/json-file.ts'
import { dataDirectoryOf } from '../startup/data-directory.ts'
import { findOpenedProject } from '../startup/opened-project.ts'
import type { ResolvedProject } from '../startup/project-options.ts'
import type { ServeOptions } from '../startup/serve-options.ts'
import type { AppOptions, RunningApp } from '../startup/running-app.ts'
import { claimInstance, collectShowRequests } from './single-instance.ts'
import { mainWindow, type MainWindow } from './main-window.ts'
import { emptyMenus } from './menu.ts'
import { servePage, providePorts } from './page.ts'
import { openDesktopState } from './desktop-state.ts'
import { openDesktopSession } from './desktop-session.ts'
import { flushWindows } from './unsaved-work.ts'
import { locateWorkspace } from '../settings/workspace-files.ts'
import { isStartedByLink, type WindowRequest } from './launch-request.ts'
import { findOtherCluster } from './shown-connection.ts'
import type { ExitStep } from './updates.ts'
import { splitLaunchArguments } from './window-options.ts'
import { confinePages } from './window.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseServeOptions } from '../cli/own/program-options.ts'
import { createSystemNotifier } from './notifications.ts'

/**
 * Opens the window first, and loads everything else after its page, so this module must not import anything large. `mainFolder` contains
 * the built entry points.
 */
export function startDesktop(mainFolder: string, request: WindowRequest): void {
  // Windows shows notifications only for the id of the installer's shortcut, which is `appId` in electron-builder.yml.
  if (process.platform === 'win32' && app.isPackaged) app.setAppUserModelId('org.brokerbench.app')
  let runningApp: RunningApp | undefined
  let isClosed = false
  // True when Windows is logging off or shutting down.
  let isSessionEnding = false
  // Runs just before the process exits, for example to install an update.
  let exitStep: ExitStep | undefined
  // `shutdown.end(status)` runs this callback once, and then exits the process. A stop signal does the same.
  const shutdown = endWith(async () => {
    // At log-off, Windows waits only for apps with a visible window.
    if (!isSessionEnding) for (const window of BrowserWindow.getAllWindows()) window.hide()
    if (runningApp !== undefined) await Promise.all([flushWindows(), runningApp.close()])
    isClosed = true
    await exitStep?.()
  })
  const quit = (step: ExitStep) => {
    exitStep = step
    shutdown.end(0)
  }
  app.on('before-quit', event => {
    if (isClosed) return
    event.preventDefault()
    shutdown.end(0)
  })
  // Windows logs off and shuts down without `before-quit`. It continues when the app has exited.
  app.on('browser-window-created', (_event, window) =>
    window.on('query-session-end', event => {
      event.preventDefault()
      isSessionEnding = true
      shutdown.end(0)
    }),
  )
  start(mainFolder, request, { isEnding: () => shutdown.isEnding, quit, onOpened: opened => (runningApp = opened) }).catch(
    async (error: unknown) => {
      if (shutdown.isEnding) return
      printError(messageOf(error))
      printStackInDevelopment(error)
      for (const window of BrowserWindow.getAllWindows()) window.hide()
      await showFailure(messageOf(error), process.argv.slice(1))
      shutdown.end(error instanceof UsageFailure ? 2 : 1)
    },
  )
}

/**
 * Shows the error in a dialog if the app was started from its icon, a link or its File menu. Other arguments imply a terminal or a script, which a
 * dialog would block. Electron's own error box is unsuitable, because it blocks everything, including signals.
 */
async function showFailure(detail: string, args: readonly string[]): Promise<void> {
  const isFromIcon = args.length === 0
  // On Linux, the desktop passes links and files as plain URLs.
  const hasOnlyUrls = args.every(argument => /^(kafka|file):/.test(argument))
  const isFromDesktop = isFromIcon || isStartedByLink(args) || hasOnlyUrls
  // So does Open Project…, after Electron's switches.
  const isProjectUrl = /^file:.*\.ya?ml$/i.test(args.at(-1) ?? '')
  if (process.stderr.isTTY || !(isProjectUrl || (app.isPackaged && isFromDesktop))) return
  await app.whenReady()
  await dialog.showMessageBox({ type: 'error', title: 'Brokerbench', message: 'Brokerbench cannot start', detail })
}

interface StartCallbacks {
  readonly isEnding: () => boolean
  readonly quit: (exitStep: ExitStep) => void
  readonly onOpened: (app: RunningApp) => void
}

/** Reads and validates the project that the command line names, if any, before anything touches its data directory. */
async function resolveLaunch(
  launch: WindowRequest,
): Promise<{ request: WindowRequest; cluster: ServeOptions & ResolvedProject }> {
  const file = launch.open === undefined ? undefined : findOpenedProject(launch.open)
  const flags = parseServeOptions(launch.args)
  if (flags.file === undefined && file === undefined) return { request: launch, cluster: flags }
  if (flags.file !== undefined && launch.open !== undefined) throw new UsageFailure('--file cannot be combined with open')
  const { resolveProject } = await import('../startup/project-options.ts')
  const cluster = await resolveProject({ ...flags, file: file ?? flags.file })
  // A second launch has the same options however it names the project.
  const args = splitLaunchArguments(launch.args).options.flatMap(option => (option.name === '--file' ? [] : option.args))
  return { request: { ...launch, open: undefined, args: [...args, `--file=${cluster.project?.file}`] }, cluster }
}

async function start(mainFolder: string, launch: WindowRequest, { isEnding, quit, onOpened }: StartCallbacks): Promise<void> {
  const showRequests = collectShowRequests(isEnding)
  const log = openAppLog(join(app.getPath('userData'), 'logs', 'brokerbench.log'), Date.now)
  // Errors and warnings also go to the log file, because an app that was started from its icon has no terminal.
  onComplaint(log.add)
  onFallbackWarning(log.add)
  const packageInfo = readPackageInfo(mainFolder)
  const icon = join(mainFolder, '..', '..', 'assets', 'icon.png')
  logStartup(packageInfo, log)
  const { request, cluster } = await resolveLaunch(launch)
  const target = request.open === undefined ? undefined : parseOpenTarget(request.open)
  // Only a log directory replaces the local cluster. A link or an address is shown once the app is open, by `handleShowRequest`.
  const options = { ...cluster, open: target?.kind === 'directory' ? target : undefined }
  const dataDirectory = dataDirectoryOf(options)
  if (!claimInstance(dataDirectory, options.open?.path, request)) {
    printError('another instance is already running; bringing its window to the front')
    return app.exit(0)
  }
  // The page loads before the rest of the app, so its message port and any warnings wait for this promise.
  const running = deferred<RunningApp>()
  const warn = (problem: string) => void running.promise.then(({ notices }) => notices.add('warning', 'Window', problem))
  const projectName = cluster.project && basename(cluster.project.folder)
  if (projectName !== undefined) {
    const { takeOverProject } = await import('./running-project.ts')
    if (!(await takeOverProject(projectName, dataDirectory))) return app.exit(0)
  }
  const session = openDesktopSession(locateWorkspace(dataDirectory, options.open), warn)
  // On macOS, the link that has started the app may arrive after Electron is ready, so this is checked again when the cluster is opened.
  const findLinkedCluster = () =>
    projectName === undefined
      ? findOtherCluster(request.open ?? showRequests.lastLink, () => readClusterId(dataDirectory))
      : undefined
  // Opening a project starts it, as `up` does. A start for another cluster leaves the local one's ports to other programs.
  const staysStopped = () => (projectName === undefined && session.value.isClusterStopped) || findLinkedCluster() !== undefined
  const threads = brokersInThreads(join(mainFolder, brokerThreadEntry))
  // One broker's thread loads beside the page; more would slow the page down. The others load beside the rest of the app.
  const pageLoaded = deferred<void>()
  const startsCluster = options.open === undefined && !staysStopped()
  const prepared = prepareInStages(threads, startsCluster ? (options.brokers ?? defaultBrokers) : 0, pageLoaded.promise)
  await app.whenReady()
  // Restrict what pages may do before the first one loads.
  confinePages(hash => window.openAnother(hash))
  servePage(join(mainFolder, '..', 'renderer'))
  providePorts(port => void running.promise.then(({ serveUi }) => serveUi(port)))
  const stateStore = openDesktopState(join(app.getPath('userData'), 'program.json'), warn)
  const files = { preload: join(mainFolder, '..', 'preload', 'preload.cjs'), icon: existsSync(icon) ? icon : undefined }
  const instanceName = toInstanceName(request.args, dataDirectory, options.open && request.open)
  const window = mainWindow({ files, stateStore, projectName, instanceName }, session)
  await showWindowAndWait(window)
  if (isEnding()) return
  pageLoaded.resolve()
  await prepared
  const [{ openDesktop }, { runWindow }] = await Promise.all([import('./open-desktop.ts'), import('./run-window.ts')])
  const showNotification = createSystemNotifier(window, files.icon)
  const stopMemory = { wasStopped: staysStopped(), remember: (isClusterStopped: boolean) => session.change({ isClusterStopped }) }
  const appOptions = { ...options, mainFolder, version: packageInfo.version, threads, stopMemory, showNotification }
  const opened = await openWithFallback(open => openDesktop({ ...appOptions, open }), options.open, findLinkedCluster())
  onOpened(opened)
  running.resolve(opened)
  runWindow({
    running: opened,
    window,
    stateStore,
    files,
    request,
    packageInfo,
    isEnding,
    quit,
    log,
    showRequests,
    dataDirectory,
  })
  // The window shows the error. Brokers that did start keep running.
  await opened.startCluster().catch((error: unknown) => opened.notices.add('error', 'Cluster', messageOf(error), 'local'))
  await opened.api.startMonitoring()
}

function readClusterId(dataDirectory: string): unknown {
  const file = tryReadJson(join(dataDirectory, 'cluster.json'))
  return isObject(file) ? file.clusterId : undefined
}

/** A link to another cluster also works if the local cluster cannot be opened, for example because `serve` is running it. */
async function openWithFallback(
  open: (target: AppOptions['open']) => Promise<RunningApp>,
  logDirectory: AppOptions['open'],
  linkedCluster: readonly string[] | undefined,
): Promise<RunningApp> {
  try {
    return await open(logDirectory)
  } catch (error) {
    if (linkedCluster === undefined || !(error instanceof Error && error.name === 'ClusterRefusal')) throw error
    // A target of this kind opens neither the local cluster nor a connection of its own. Without servers, it has no address's workspace.
    const opened = await open({ kind: 'link', bootstrap: [], text: linkedCluster.join() })
    opened.notices.add('info', 'The local cluster is unavailable until you restart the app', error.message)
    return opened
  }
}

/** A page that does not load must not keep the brokers from starting. */
const pageLoadTimeoutMs = 3_000

/** Resolves when the page has loaded. Serving the page needs this thread, which would otherwise be busy loading the rest of the app. */
function showWindowAndWait(window: MainWindow): Promise<void> {
  Menu.setApplicationMenu(Menu.buildFromTemplate(emptyMenus(process.platform)))
  window.show()
  return new Promise(resolve => {
    setTimeout(resolve, pageLoadTimeoutMs)
    BrowserWindow.getAllWindows()[0]?.webContents.once('dom-ready', () => resolve())
  })
}

/** Logs the version and any child process crashes, and sets up the About panel on macOS. */
function logStartup({ version }: PackageInfo, log: AppLog): void {
  log.add(`Brokerbench ${version} starts (Electron ${process.versions['electron']}, ${process.platform} ${process.arch})`)
  app.on('child-process-gone', (_event, { type, name, reason, exitCode }) => {
    if (reason !== 'clean-exit' && reason !== 'killed') log.add(`${name ?? type} ended: ${reason} (${exitCode})`)
  })
  app.setAboutPanelOptions({
    applicationName: 'Brokerbench',
    applicationVersion: version,
    version: `Electron ${process.versions['electron']}`,
    copyright: 'The Brokerbench authors. Licence: Apache-2.0. See Help › Licences for third-party licences.',
  })
}

/**
 * Several instances of the app can run at once, and each saves its window positions under its own name. The name is empty for the
 * instance that runs the default cluster. Its main window then keeps the position that older releases have saved.
 */
function toInstanceName(args: readonly string[], dataDirectory: string, logDirectory = ''): string {
  const isDefault = logDirectory === '' && !args.some(argument => /^--(data|file)/.test(argument))
  return isDefault ? '' : `${dataDirectory} ${logDirectory}`
}
