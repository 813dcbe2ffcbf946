import { basename, dirname, join } from 'node:path'
import { getEnvironmentData } from 'node:worker_threads'
import { app, BrowserWindow, dialog, type SaveDialogOptions, safeStorage, utilityProcess } from 'electron'
import { z } from 'zod'
import { printError } from '../base/process/process-end.ts'
import { readJsonFile, writeJsonFile } from '../settings/json-file.ts'
import { registryPorts } from '../settings/registry-ports.ts'
import { sessionSecrets, type SecretStore } from '../settings/secret-store.ts'
import { sharedValue } from '../settings/shared-value.ts'
import { whenGone, type StartWorker } from '../api/workers/worker-process.ts'
import { dataDirectoryOf } from '../app/data-directory.ts'
import { openApp, type AppOptions, type RunningApp } from '../app/running-app.ts'
import { usedMemory } from './used-memory.ts'

/** Opens the app with Electron's facilities: the system keychain, and utility processes as workers. */
export const openDesktop = (options: Omit<AppOptions, 'door' | 'runtime' | 'secrets'>): Promise<RunningApp> =>
  openApp({
    ...options,
    // `door` says whether the UI runs in the desktop app or in a browser.
    door: 'desktop',
    runtime: `Node ${process.versions.node} · Electron ${process.versions['electron']}`,
    registryPorts: registryPorts(join(dataDirectoryOf(options), 'settings.json')),
    secrets: keychainSecrets(join(app.getPath('userData'), 'secrets.json'), printError),
    startWorker: startUtilityWorker,
    chooseFolder: async () => (await dialog.showOpenDialog({ properties: ['openDirectory'] })).filePaths[0] ?? null,
    chooseSavePath,
    memoryBytes: usedMemory(() => app.getAppMetrics(), Date.now),
  })

async function chooseSavePath(name: string): Promise<string | null> {
  const options: SaveDialogOptions = {
    defaultPath: join(app.getPath('downloads'), basename(name)),
    // Linux would otherwise replace a file without asking.
    properties: ['showOverwriteConfirmation', 'createDirectory'],
  }
  const window = BrowserWindow.getFocusedWindow()
  const { canceled, filePath } = await (window === null ? dialog.showSaveDialog(options) : dialog.showSaveDialog(window, options))
  return canceled ? null : filePath
}

/** `sealed` maps each connection's id to its encrypted secret, in base64. */
const secretsFileSchema = z.object({ version: z.literal(1), sealed: z.record(z.string().max(64), z.string().max(1_000_000)) })

/**
 * Passwords in a file, encrypted with the system's keychain. Without a keychain, they are only kept in memory. Chromium's
 * `basic_text` encrypts with a publicly known key, so it does not count as a keychain. Call this after Electron is ready.
 */
function keychainSecrets(path: string, onProblem: (problem: string) => void): SecretStore {
  if (!isRealKeychain()) return sessionSecrets()
  // Other instances of the app use the same file, so `sharedValue` reads it again before every write.
  const secretsFile = sharedValue({
    folder: dirname(path),
    read: () => readJsonFile(path, secretsFileSchema, { version: 1, sealed: {} }, onProblem),
    write: value => writeJsonFile(path, value),
    onUnsaved: error => onProblem(`the password could not be saved: ${error.message}`),
  })
  return {
    kind: 'keychain',
    refresh: secretsFile.refresh,
    read(connection) {
      const encrypted = secretsFile.value.sealed[connection]
      if (encrypted === undefined) return undefined
      try {
        return safeStorage.decryptString(Buffer.from(encrypted, 'base64'))
      } catch {
        onProblem('a password could not be read from the system keychain: enter it again')
        return undefined
      }
    },
    write(connection, secret) {
      const encrypted = secret === undefined ? undefined : safeStorage.encryptString(secret).toString('base64')
      secretsFile.change(({ sealed: { [connection]: _old, ...others } }) => ({
        version: 1,
        sealed: encrypted === undefined ? others : { ...others, [connection]: encrypted },
      }))
    },
  }
}

function isRealKeychain(): boolean {
  if (!safeStorage.isEncryptionAvailable()) return false
  return process.platform !== 'linux' || safeStorage.getSelectedStorageBackend() !== 'basic_text'
}

/** Starts worker processes as Electron utility processes, because the packaged app cannot run as plain Node. */
const startUtilityWorker: StartWorker = entryPath => {
  // A process does not inherit a thread's environment data, so the folder of the compiled code is passed as a variable.
  const env = { ...process.env, BROKERBENCH_COMPILED_FOLDER: String(getEnvironmentData('compiledFolder')) }
  const child = utilityProcess.fork(entryPath, [], { serviceName: 'Brokerbench records', stdio: 'ignore', env })
  const exitReason = new Promise<string>(resolve => {
    child.once('exit', code => resolve(`it exited unexpectedly (status ${code})`))
  })
  return {
    post: message => child.postMessage(message),
    onMessage(listener) {
      child.on('message', listener)
      return () => child.off('message', listener)
    },
    onGone: listener => whenGone(exitReason, listener),
    async end() {
      // A process that is still starting cannot be killed yet.
      if (!child.kill()) child.once('spawn', () => child.kill())
      await exitReason
    },
    // `hold` sets whether a worker keeps the app from exiting. Electron exits regardless, so there is nothing to do.
    hold: () => undefined,
  }
}
