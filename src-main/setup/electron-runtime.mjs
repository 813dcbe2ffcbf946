// Finds a working Electron runtime, and downloads one if there is none. The result is cached in node_modules, even a failure, so that a
// machine without access to the download does not retry at every start. `npm start -- --setup` retries.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFolder } from './steps.mjs'

/** @import { ReportProgress } from './steps.mjs' */
/** @typedef {{ path: string, reason?: undefined } | { path?: undefined, reason: string }} Runtime */

const cacheFile = join(projectFolder, 'node_modules', '.brokerbench-electron.json')
const downloadTimeoutMs = 300_000
/** @type {Partial<Record<NodeJS.Platform, string>>} */
const executableNames = { darwin: 'Electron.app/Contents/MacOS/Electron', win32: 'electron.exe' }
const executableName = executableNames[process.platform] ?? 'electron'
const ownExecutable = join(projectFolder, 'node_modules', 'electron', 'dist', executableName)

/**
 * Returns the `{ path }` of an executable that runs here, or a `{ reason }`. Only `ELECTRON_OVERRIDE_DIST_PATH` can name
 * a runtime outside the project.
 * @param {{ say: ReportProgress, again?: boolean }} options
 * @returns {Runtime}
 */
export function findElectron({ say, again = false }) {
  const override = process.env.ELECTRON_OVERRIDE_DIST_PATH
  if (override) return probe(join(override, executableName))
  const known = again ? undefined : readCache()
  if (known?.reason || (known?.path === ownExecutable && existsSync(ownExecutable))) return known
  if (!existsSync(ownExecutable)) download(say)
  return writeCache(existsSync(ownExecutable) ? probe(ownExecutable) : { reason: 'the Electron runtime could not be downloaded' })
}

/** @param {ReportProgress} say */
function download(say) {
  say('Downloading the Electron runtime (about 115 MB) …')
  const installer = join(projectFolder, 'node_modules', 'electron', 'install.js')
  spawnSync(process.execPath, [installer], { stdio: 'ignore', timeout: downloadTimeoutMs })
}

/**
 * Runs the executable once, so that a missing system library is noticed before the window opens.
 * @param {string} path
 * @returns {Runtime}
 */
function probe(path) {
  if (!existsSync(path)) return { reason: `there is no Electron runtime at ${path}` }
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' }
  const result = spawnSync(path, ['-e', '0'], { env, encoding: 'utf8', timeout: 30_000 })
  if (result.status === 0) return { path }
  const detail = (result.stderr || result.error?.message || `exit status ${result.status}`).trim().split('\n')[0]
  return { reason: `the Electron runtime does not start: ${detail}` }
}

/** @returns {Runtime | undefined} */
function readCache() {
  try {
    return JSON.parse(readFileSync(cacheFile, 'utf8'))
  } catch {
    return undefined
  }
}

/** @param {Runtime} result */
function writeCache(result) {
  writeFileSync(cacheFile, JSON.stringify(result))
  return result
}
