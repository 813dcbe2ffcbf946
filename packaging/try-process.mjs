// Starts and stops the processes of the release trial.
import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

/** Only ends a step that hangs. The trial asserts no times. */
export const hangTimeoutMs = 300_000
export const isWindows = process.platform === 'win32'
/** Their runners and containers have no sandbox for Chromium. */
export const switches = process.platform === 'linux' ? ['--no-sandbox'] : []

/** @import { Cli } from './try-process.d.mts' */

/**
 * Returns everything that the command prints after the preamble, which must be there.
 * @param {Cli} cli
 * @param {readonly string[]} args
 */
export function run({ words, preamble = '' }, args, { input = '', status = 0, env = {} } = {}) {
  const command = [...words, ...args]
  const result = launch(spawnSync, command, { encoding: 'utf8', input, env, timeout: hangTimeoutMs })
  if (result.status !== status) {
    const output = `${result.stdout}${result.stderr}${result.error?.message ?? ''}`
    throw new Error(`${command.join(' ')} ended with status ${result.status}: ${output}`)
  }
  expectEqual(`the start of the output of ${command.join(' ')}`, result.stdout.slice(0, preamble.length), preamble)
  return result.stdout.slice(preamble.length)
}

/**
 * @param {Cli} cli
 * @param {readonly string[]} args
 * @param {string} expected
 */
export function expectOutput(cli, args, expected, options = {}) {
  expectEqual(`the output of ${args.join(' ')}`, run(cli, args, options), expected)
}

/** @param {string} subject */
export function expectEqual(subject, found, expected) {
  if (found !== expected) throw new Error(`${subject} is ${JSON.stringify(found)} instead of ${JSON.stringify(expected)}`)
}

/** Only cmd can run a batch file. */
function launch(spawner, [program, ...args], options) {
  // An AppImage is mounted by FUSE, which many containers do not have. Unpacked, each command would delete the files of the others.
  const all = { ...options, env: { ...process.env, APPIMAGE_EXTRACT_AND_RUN: '1', NO_CLEANUP: '1', ...options.env } }
  if (!/\.(cmd|bat)$/.test(program)) return spawner(program, args, all)
  return spawner([program, ...args].map(word => `"${word}"`).join(' '), { ...all, shell: true })
}

/** @param {(folder: string) => Promise<void>} use */
export async function withFolder(use) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-try-'))
  try {
    await use(folder)
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

/**
 * @param {Cli} cli
 * @param {readonly string[]} args Options of `serve`.
 * @param {(cluster: { port: string, server: string[], dataDirectory: string }) => void | Promise<void>} use
 */
export async function withCluster({ words }, args, use) {
  const child = start([...words, 'serve', '--no-ui', '--ready-json', ...args])
  child.stderr.pipe(process.stderr)
  try {
    const { bootstrap, dataDirectory } = JSON.parse(await readReadyLine(child))
    const [, port] = /^127\.0\.0\.1:(\d+)/.exec(bootstrap)
    await use({ port, server: ['--bootstrap-server', `localhost:${port}`], dataDirectory })
  } finally {
    await stop(child)
  }
}

function readReadyLine(child) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`${child.spawnfile} did not become ready`)), hangTimeoutMs).unref()
    child.once('exit', status => reject(new Error(`${child.spawnfile} ended with status ${status}`)))
    createInterface({ input: child.stdout }).on('line', line => {
      if (!line.includes('"bootstrap"')) return
      clearTimeout(timer)
      resolve(line)
    })
  })
}

/** @param {readonly string[]} command */
export function start(command, env = {}) {
  return launch(spawn, command, { stdio: 'pipe', detached: !isWindows, env })
}

/** @param {import('node:child_process').ChildProcess} child */
export const hasEnded = child => child.exitCode !== null || child.signalCode !== null

/** @param {import('node:child_process').ChildProcess} child */
export async function stop(child) {
  if (hasEnded(child)) return
  const ended = new Promise(resolve => child.once('close', resolve))
  for (const output of [child.stdout, child.stderr]) output.resume()
  // cmd and an unpacked AppImage start the program as their child, and pass no signal on.
  if (isWindows) spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f'])
  else process.kill(-Number(child.pid), 'SIGTERM')
  await ended
}
