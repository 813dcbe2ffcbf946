import { join } from 'node:path'
import { getEnvironmentData } from 'node:worker_threads'
import { app, safeStorage, utilityProcess } from 'electron'
import { printError } from '../base/process/process-end.ts'
import { registryPorts } from '../settings/registry-ports.ts'
import { whenGone, type StartWorker } from '../api/workers/worker-process.ts'
import { dataDirectoryOf } from '../startup/data-directory.ts'
import { openApp, type AppOptions, type RunningApp } from '../startup/running-app.ts'
import { choosePath, chooseSavePath } from './file-dialogs.ts'
import { openSecretStore } from './keychain.ts'
import { usedMemory } from './used-memory.ts'

/** Opens the app with Electron's facilities: the system keychain, and utility processes as workers. */
export const openDesktop = (options: Omit<AppOptions, 'door' | 'runtime' | 'secrets'>): Promise<RunningApp> =>
  openApp({
    ...options,
    // `door` says whether the UI runs in the desktop app or in a browser.
    door: 'desktop',
    runtime: `Node ${process.versions.node} · Electron ${process.versions['electron']}`,
    registryPorts: registryPorts(join(dataDirectoryOf(options), 'settings.json')),
    secrets: openSecretStore({ safeStorage, platform: process.platform, folder: app.getPath('userData'), onProblem: printError }),
    startWorker: startUtilityWorker,
    chooseFolder: () => choosePath('folder', { properties: ['openDirectory'] }),
    chooseSavePath,
    memoryBytes: usedMemory(() => app.getAppMetrics(), Date.now),
  })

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
