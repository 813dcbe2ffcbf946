// `npm start`: installs and builds if necessary, then opens the window on a running cluster. Without a display or Electron, it serves the
// workbench for a browser. Both have a schema registry.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { findElectron } from './electron-runtime.mjs'
import { commandHelp, serverOnlyFlags, startCommand, startScriptFlags } from './flags.mjs'
import { ensureBuild, ensureDependencies, printProgress, projectFolder, requireNode } from './steps.mjs'

const parentPollMs = 500
const isWindows = process.platform === 'win32'
/** On Windows, `kill` ends the app without any cleanup, so it is stopped with a message. */
const stopChannel = isWindows ? 'ipc' : 'ignore'

requireNode()
const own = new Set(Object.keys(startScriptFlags).map(name => `--${name}`))
const given = process.argv.slice(2)
const forwarded = given.filter(argument => !own.has(argument))
if (given.includes('--help') || given.includes('-h')) {
  process.stdout.write(commandHelp(startCommand, 'npm start'))
  process.exit(0)
}

ensureDependencies(text => printProgress(`[1/3] ${text}`))
ensureBuild(text => printProgress(`[2/3] ${text}`))
const electron = windowRuntime()
if (electron.path !== undefined) openWindow(electron.path)
else serveForBrowser(electron.reason)

/** @returns {import('./electron-runtime.mjs').Runtime} */
function windowRuntime() {
  const names = given.map(argument => argument.split('=')[0])
  const withoutWindow = ['browser', ...serverOnlyFlags].find(name => names.includes(`--${name}`))
  if (withoutWindow !== undefined) return { reason: `--${withoutWindow} was given` }
  const isLinux = process.platform === 'linux'
  if (isLinux && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY) return { reason: 'no display was found' }
  return findElectron({ say: text => printProgress(`[3/3] ${text}`), again: given.includes('--setup') })
}

/** @param {string} electronPath */
function openWindow(electronPath) {
  // Without `--`, Electron on Windows exits if a value follows an argument such as localhost:9092.
  const args = [projectFolder, ...(isWindows ? ['--'] : []), ...forwarded]
  if (process.platform === 'linux' && process.getuid?.() === 0) {
    printProgress("running as root, so the window opens without Chromium's sandbox.")
    args.unshift('--no-sandbox')
  }
  follow(spawn(electronPath, args, { cwd: projectFolder, stdio: ['ignore', 'inherit', 'inherit', stopChannel] }))
}

/** @param {string} reason */
function serveForBrowser(reason) {
  const entry = join(projectFolder, 'out', 'main', 'serve.js')
  const child = spawn(process.execPath, [entry, '--registry', ...forwarded], {
    cwd: projectFolder,
    stdio: ['ignore', 'pipe', 'inherit', stopChannel],
  })
  const input = /** @type {import('node:stream').Readable} */ (child.stdout)
  createInterface({ input }).on('line', line => {
    process.stdout.write(`${line}\n`)
    const address = /^ready .*workbench=(http\S+)/.exec(line)?.[1]
    if (address) printProgress(`no window (${reason}). Open ${address} in your browser.`)
  })
  follow(child)
}

/**
 * Exits when the app exits. Stops the app when this process gets a signal, or when npm exits, because npm's shell does not forward
 * signals.
 * @param {import('node:child_process').ChildProcess} child
 */
function follow(child) {
  /** @param {NodeJS.Signals} signal */
  const stop = signal => (isWindows ? child.send('brokerbench:stop', () => undefined) : child.kill(signal))
  const parent = process.ppid
  if (process.env.npm_lifecycle_event === 'start')
    setInterval(() => process.ppid !== parent && stop('SIGTERM'), parentPollMs).unref()
  for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']))
    process.on(signal, () => stop(signal === 'SIGINT' ? signal : 'SIGTERM'))
  child.on('error', error => {
    printProgress(`could not start: ${error.message}`)
    process.exit(1)
  })
  child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGINT' || signal === 'SIGTERM' ? 0 : 1)))
}
