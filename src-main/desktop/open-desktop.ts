import { dirname, join } from 'node:path'
import { getEnvironmentData } from 'node:worker_threads'
import { app, dialog, safeStorage, utilityProcess } from 'electron'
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
    door: 'desktop',
    runtime: `Node ${process.versions.node} · Electron ${process.versions['electron']}`,
    registryPorts: registryPorts(join(dataDirectoryOf(options), 'settings.json')),
    secrets: keychainSecrets(join(app.getPath('userData'), 'secrets.json'), printError),
    startWorker: startUtilityWorker,
    chooseFolder: async () => (await dialog.showOpenDialog({ properties: ['openDirectory'] })).filePaths[0] ?? null,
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
    refresh: shared.refresh,
    read(connection) {
      const text = shared.value.sealed[connection]
      if (text === undefined) return undefined
      try {
        return safeStorage.decryptString(Buffer.from(text, 'base64'))
      } catch {
        onProblem('a password could not be read from the system keychain: enter it again')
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

/** Starts worker processes as Electron utility processes, because the packaged app cannot run as plain Node. */
const startUtilityWorker: StartWorker = entryPath => {
  const env = { ...process.env, BROKERBENCH_COMPILED_FOLDER: String(getEnvironmentData('compiledFolder')) }
  const child = utilityProcess.fork(entryPath, [], { serviceName: 'Brokerbench records', stdio: 'ignore', env })
  const gone = new Promise<string>(resolve => {
    child.once('exit', code => resolve(`it exited unexpectedly (status ${code})`))
  })
  return {
    post: message => child.postMessage(message),
    onMessage(listener) {
      child.on('message', listener)
      return () => child.off('message', listener)
    },
    onGone: listener => whenGone(gone, listener),
    async end() {
      // A process that is still starting cannot be killed yet.
      if (!child.kill()) child.once('spawn', () => child.kill())
      await gone
    },
    // Nothing to do: Electron exits even if processes are running.
    hold: () => undefined,
  }
}
