import { existsSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, dirname } from 'node:path'
import { BrowserWindow, app, dialog, safeStorage, utilityProcess } from 'electron'
import { brokersInThreads, brokerThreadEntry } from '../../local-cluster/broker-thread.ts'
import { defaultBrokers } from '../../local-cluster/cluster-shape.ts'
import { CommandLineError, parseServeOptions } from '../command-line.ts'
import { packageFacts, type PackageFacts } from '../../base/package-version.ts'
import { complain, endWith, messageOf, onComplaint } from '../../base/process-end.ts'
import { openProgramLog, type ProgramLog } from '../../base/program-log.ts'
import { dataDirectoryOf, openApp, type AppOptions, type RunningApp } from '../running-app.ts'
import { registryPorts } from '../../settings/registry-ports.ts'
import { parseOpenTarget } from '../../workbench/connections/open-target.ts'
import { claimProgram } from './claim-program.ts'
import { servePage } from './page.ts'
import { openProgramMemory } from './program-memory.ts'
import type { WindowRequest } from './program-request.ts'
import { runWindow } from './run-window.ts'
import type { LastStep } from './updates.ts'
import { usedMemory } from './used-memory.ts'
import { confinePages } from './window.ts'
import { z } from 'zod'
import { readJsonFile, writeJsonFile } from '../../settings/json-file.ts'
import { sessionSecrets, type SecretStore } from '../../settings/secret-store.ts'
import { sharedValue } from '../../settings/shared-value.ts'
import { whenGone, type StartWorker } from '../../workbench/workers/worker-process.ts'

/** Opens the window immediately and starts the brokers at the same time. `mainFolder` contains the built entries. */
export function startDesktop(mainFolder: string, request: WindowRequest): void {
  let running: RunningApp | undefined
  let isClosed = false
  let lastStep: LastStep | undefined
  const ending = endWith(async () => {
    for (const window of BrowserWindow.getAllWindows()) window.hide()
    await running?.close()
    isClosed = true
    await lastStep?.()
  })
  const quit = (step: LastStep) => {
    lastStep = step
    ending.end(0)
  }
  app.on('before-quit', event => {
    if (isClosed) return
    event.preventDefault()
    ending.end(0)
  })
  start(mainFolder, request, { isEnding: () => ending.isEnding, quit, onOpened: opened => (running = opened) }).catch(
    async (error: unknown) => {
      if (ending.isEnding) return
      complain(messageOf(error))
      await showFailure(messageOf(error), process.argv.slice(1))
      ending.end(error instanceof CommandLineError ? 2 : 1)
    },
  )
}

/**
 * Shows the error in a dialog if the program was started by its icon or a link. With other arguments it was started by a terminal or
 * a script, which would wait for a click. Electron's own error box would not do: it blocks everything else, signals included.
 */
async function showFailure(detail: string, args: readonly string[]): Promise<void> {
  if (!app.isPackaged || process.stderr.isTTY || !args.every(argument => /^(kafka|file):/.test(argument))) return
  await app.whenReady()
  await dialog.showMessageBox({ type: 'error', title: 'Brokerbench', message: 'Brokerbench cannot start', detail })
}

/** Chromium needs a writable profile folder. If the home directory is read-only, it gets a temporary one. */
function ensureProfile(): void {
  try {
    app.getPath('userData')
  } catch {
    app.setPath('userData', mkdtempSync(join(tmpdir(), 'brokerbench-profile-')))
  }
}

interface StartCallbacks {
  readonly isEnding: () => boolean
  readonly quit: (lastStep: LastStep) => void
  readonly onOpened: (app: RunningApp) => void
}

async function start(mainFolder: string, request: WindowRequest, { isEnding, quit, onOpened }: StartCallbacks): Promise<void> {
  ensureProfile()
  const log = openProgramLog(join(app.getPath('userData'), 'logs', 'brokerbench.log'), Date.now)
  onComplaint(log.add)
  const facts = packageFacts(mainFolder)
  const icon = join(mainFolder, '..', '..', 'assets', 'icon.png')
  introduce(facts, log, icon)
  const options = {
    ...parseServeOptions(request.args),
    open: request.open === undefined ? undefined : parseOpenTarget(request.open),
  }
  const claim = claimProgram(options, request, isEnding)
  if (!claim.isFirst) {
    complain('it runs already; its window has been asked to come to the front')
    return app.exit(0)
  }
  const threads = brokersInThreads(join(mainFolder, brokerThreadEntry))
  // Load the brokers' code on other cores while Electron starts.
  if (options.open === undefined) threads.prepare(options.brokers ?? defaultBrokers)
  await app.whenReady()
  confinePages()
  servePage(join(mainFolder, '..', 'renderer'))
  const ports = registryPorts(join(dataDirectoryOf(options), 'settings.json'))
  const opened = await openApp({ ...appOptions(mainFolder, facts.version), ...options, registryPorts: ports, threads })
  onOpened(opened)
  const memory = openProgramMemory(join(app.getPath('userData'), 'program.json'), problem =>
    opened.notices.add('warning', 'Window', problem),
  )
  const files = { preload: join(mainFolder, '..', 'preload', 'preload.cjs'), icon: existsSync(icon) ? icon : undefined }
  runWindow({
    ...{ running: opened, memory, files, request, facts, isEnding, quit, log, secondStarts: claim.secondStarts },
    dataDirectory: dataDirectoryOf(options),
  })
  // The window shows the error. Brokers that did start keep running.
  await opened.startCluster().catch((error: unknown) => opened.notices.add('error', 'Cluster', messageOf(error), 'local'))
  await opened.loadWorkbench()
}

/** For the log, and for the About window of each system. */
function introduce({ version }: PackageFacts, log: ProgramLog, iconPath: string): void {
  log.add(`Brokerbench ${version} starts (Electron ${process.versions['electron']}, ${process.platform} ${process.arch})`)
  app.on('child-process-gone', (_event, { type, name, reason, exitCode }) => {
    if (reason !== 'clean-exit' && reason !== 'killed') log.add(`${name ?? type} ended: ${reason} (${exitCode})`)
  })
  app.setAboutPanelOptions({
    applicationName: 'Brokerbench',
    applicationVersion: version,
    version: `Electron ${process.versions['electron']}`,
    copyright: 'The Brokerbench authors. Licence: Apache-2.0. Help › Licences shows those of its parts.',
    ...(existsSync(iconPath) ? { iconPath } : {}),
  })
}

const appOptions = (
  mainFolder: string,
  version: string,
): Pick<AppOptions, 'door' | 'version' | 'runtime' | 'mainFolder' | 'secrets' | 'startWorker' | 'memoryBytes'> => ({
  door: 'desktop',
  version,
  runtime: `Node ${process.versions.node} · Electron ${process.versions['electron']}`,
  mainFolder,
  secrets: keychainSecrets(join(app.getPath('userData'), 'secrets.json'), complain),
  startWorker: startUtilityWorker,
  memoryBytes: usedMemory(() => app.getAppMetrics(), Date.now),
})

const file = z.object({ version: z.literal(1), sealed: z.record(z.string().max(64), z.string().max(1_000_000)) })

/**
 * Passwords in a file, encrypted with the system's keychain. Without a keychain, they are only kept in memory. Chromium's
 * `basic_text` encrypts with a publicly known key, so it does not count as a keychain. Call this after Electron is ready.
 */
function keychainSecrets(path: string, onProblem: (problem: string) => void): SecretStore {
  if (!isRealKeychain()) return sessionSecrets()
  const shared = sharedValue({
    folder: dirname(path),
    read: () => readJsonFile(path, file, { version: 1, sealed: {} }, onProblem),
    write: value => writeJsonFile(path, value),
    onUnsaved: error => onProblem(`the password could not be saved: ${error.message}`),
  })
  return {
    kind: 'keychain',
    read(connection) {
      const text = shared.value.sealed[connection]
      if (text === undefined) return undefined
      try {
        return safeStorage.decryptString(Buffer.from(text, 'base64'))
      } catch {
        onProblem('a password could not be opened with the keychain of this system: enter it again')
        return undefined
      }
    },
    write(connection, secret) {
      const text = secret === undefined ? undefined : safeStorage.encryptString(secret).toString('base64')
      shared.change(({ sealed: { [connection]: _old, ...others } }) => ({
        version: 1,
        sealed: text === undefined ? others : { ...others, [connection]: text },
      }))
    },
  }
}

function isRealKeychain(): boolean {
  if (!safeStorage.isEncryptionAvailable()) return false
  return process.platform !== 'linux' || safeStorage.getSelectedStorageBackend() !== 'basic_text'
}

/** Starts worker processes as Electron utility processes, because the packaged program cannot run as plain Node. */
const startUtilityWorker: StartWorker = entryPath => {
  const child = utilityProcess.fork(entryPath, [], { serviceName: 'Brokerbench records', stdio: 'ignore' })
  const gone = new Promise<string>(resolve => {
    child.once('exit', code => resolve(`it ended by itself (status ${code})`))
  })
  return {
    post: message => child.postMessage(message),
    onMessage(listener) {
      child.on('message', listener)
      return () => child.off('message', listener)
    },
    onGone: listener => whenGone(gone, listener),
    async end() {
      // A process that is still starting cannot be ended yet.
      if (!child.kill()) child.once('spawn', () => child.kill())
      await gone
    },
    // Nothing to do: Electron exits even if processes are running.
    hold: () => undefined,
  }
}
