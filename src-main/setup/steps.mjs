// Installs dependencies and builds, if necessary. Uses only Node, because nothing is installed yet.
// Each step writes a stamp: a file with the hash of its inputs, such as `out/.build-stamp` for the sources. If the hash still
// matches, the next start skips the step. Stamps are only written under a lock, so if several starts run in parallel, one does
// the work and the others wait for it.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { removePath, withLock } from './setup-lock.mjs'

/** @typedef {(text: string) => void} ReportProgress Reports progress to the user. */

export const projectFolder = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
/** A checkout has the sources and can build; an installed package has only the build. */
export const isCheckout = existsSync(join(projectFolder, 'electron.config.ts'))

const nodeVersionMin = { major: 20, minor: 19 }
const stderrDescriptor = 2
const dependencyStamp = join(projectFolder, 'node_modules', '.brokerbench-dependencies')
const buildStamp = join(projectFolder, 'out', '.build-stamp')
const manualStamp = join(projectFolder, 'out', '.manual-stamp')
/** Not in node_modules, which `npm ci` deletes. */
const setupLock = join(projectFolder, 'out', '.setup-lock')
const buildInputs = [
  'broker-core',
  'src-main',
  'src-renderer',
  'assets',
  'electron.config.ts',
  'package.json',
  'package-lock.json',
]
const manualInputs = ['docs', 'README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'packaging/manual']
/** The sources of the CLI commands. To start quickly, `areCommandsBuilt` checks only these, and by their file times. */
const commandInputs = ['src-main/cli', 'src-main/setup', 'broker-core/client', 'package-lock.json']

/** Exits with an error message if this version of Node is too old. */
export function requireNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
  if (major > nodeVersionMin.major || (major === nodeVersionMin.major && minor >= nodeVersionMin.minor)) return
  fail(`Brokerbench needs Node ${nodeVersionMin.major}.${nodeVersionMin.minor} or later; you have ${process.versions.node}.`)
}

/** @type {ReportProgress} */
export const printProgress = text => void process.stderr.write(`Brokerbench: ${text}\n`)

/**
 * @param {string} message
 * @returns {never}
 */
export function fail(message) {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}

/**
 * Runs `npm ci` unless the installed packages match the lock file.
 * @param {ReportProgress} report
 */
export function ensureDependencies(report) {
  if (!isCheckout) return
  const lockFileHash = createHash('sha256')
    .update(readFileSync(join(projectFolder, 'package-lock.json')))
    .digest('hex')
  runStepIfOutdated(dependencyStamp, lockFileHash, report, () => {
    report('Installing dependencies (npm ci; this can take a minute or two the first time) …')
    // Under `npm start`, this is the script of the running npm, which may differ from the one on the PATH.
    const npmScript = process.env.npm_execpath
    const npmOnPath = process.platform === 'win32' ? 'npm.cmd' : 'npm'
    const [command, args] = npmScript ? [process.execPath, [npmScript]] : [npmOnPath, []]
    run(
      command,
      [...args, 'ci', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error'],
      'Installing dependencies failed',
    )
  })
}

/**
 * Builds the main process, the preload script and the renderer unless `out/` was built from the current sources. If only the manual
 * has changed, builds only the manual.
 * @param {ReportProgress} report
 */
export function ensureBuild(report) {
  if (!isCheckout) return
  const checkedAt = new Date()
  const manualHash = hashSources(manualInputs)
  const hasBuilt = runStepIfOutdated(buildStamp, hashSources(buildInputs), report, () => {
    report('Building the app …')
    const tool = join(projectFolder, 'node_modules', 'electron-vite', 'bin', 'electron-vite.js')
    const args = [tool, 'build', '--config', 'electron.config.ts', '--logLevel', 'warn']
    run(process.execPath, args, 'The build failed', { NODE_ENV: 'production' })
    // The full build includes the manual, so the next step has nothing to do.
    writeFileSync(manualStamp, manualHash)
  })
  runStepIfOutdated(manualStamp, manualHash, report, () =>
    run(process.execPath, [join(projectFolder, 'packaging', 'manual', 'run.mjs')], 'Building the manual failed'),
  )
  // File times can change without the content, as after switching branches and back. The quick check by time has to pass again then.
  if (hasBuilt || !areCommandsBuilt()) markBuildChecked(checkedAt)
}

/**
 * Sets the modification time of the build stamp, with which `areCommandsBuilt` compares the sources. `time` is from before the build, so
 * that a file edited during the build counts as changed.
 * @param {Date} time
 */
function markBuildChecked(time) {
  try {
    utimesSync(buildStamp, time, time)
  } catch {
    // In a read-only checkout, each start makes the full check instead.
  }
}

/**
 * Runs `step` and writes the stamp, unless the stamp already has this hash. Returns true if the step ran.
 * @param {string} stamp
 * @param {string} inputHash
 * @param {ReportProgress} report
 * @param {() => void} step
 */
function runStepIfOutdated(stamp, inputHash, report, step) {
  if (readStamp(stamp) === inputHash) return false
  /** @param {number} pid */
  const onWait = pid => report(`Waiting for process ${pid}, which is installing or building …`)
  try {
    return withLock(setupLock, onWait, () => {
      // Another process may have run the step while this one was waiting for the lock.
      if (readStamp(stamp) === inputHash) return false
      // The stamp is removed first, so that an interrupted step is repeated at the next start.
      removePath(stamp)
      step()
      writeFileSync(stamp, inputHash)
      return true
    })
  } catch (error) {
    return fail(error instanceof Error ? error.message : String(error))
  }
}

/** @param {string} path */
function readStamp(path) {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}

/**
 * @param {string} command
 * @param {readonly string[]} args
 * @param {string} failure
 * @param {NodeJS.ProcessEnv} env
 */
function run(command, args, failure, env = {}) {
  const result = spawnSync(command, args, {
    cwd: projectFolder,
    // The output goes to stderr, because stdout belongs to the command that the user has started.
    stdio: ['ignore', stderrDescriptor, stderrDescriptor],
    env: { ...process.env, ...env },
    shell: command.endsWith('.cmd'),
  })
  if (result.error) throw new Error(`${failure}: ${result.error.message}`)
  if (result.status !== 0) throw new Error(`${failure} (exit status ${result.status ?? result.signal}); see the message above.`)
}

/**
 * Returns true if no source of the CLI commands was changed, moved or created since the build. Hashing all sources would take longer
 * than many commands do, so this only compares file times. It uses ctime, which is also new for a copy of an old file.
 */
export function areCommandsBuilt() {
  if (!isCheckout) return true
  const builtAt = statSync(buildStamp, { throwIfNoEntry: false })?.mtimeMs
  if (builtAt === undefined) return false
  /** @type {(path: string) => boolean} */
  const isUnchangedSinceBuild = path => {
    const entry = statSync(path, { throwIfNoEntry: false })
    if (entry === undefined || entry.ctimeMs >= builtAt) return false
    return !entry.isDirectory() || readdirSync(path).every(name => isUnchangedSinceBuild(`${path}/${name}`))
  }
  return commandInputs.every(input => isUnchangedSinceBuild(join(projectFolder, input)))
}

/** @param {readonly string[]} inputs */
function hashSources(inputs) {
  const hash = createHash('sha256')
  for (const input of inputs)
    for (const file of listFilesRecursively(join(projectFolder, input))) {
      hash
        .update(`${relative(projectFolder, file)}\0`)
        .update(readFileSync(file))
        .update('\0')
    }
  return hash.digest('hex')
}

/**
 * @param {string} path
 * @returns {string[]}
 */
function listFilesRecursively(path) {
  if (!existsSync(path)) return []
  if (!statSync(path).isDirectory()) return [path]
  return readdirSync(path)
    .sort()
    .flatMap(name => listFilesRecursively(join(path, name)))
}
