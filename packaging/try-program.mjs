// `node packaging/try-program.mjs PROGRAM…` starts each program as its user would: its version, a cluster without a window, a record that is
// written and read, and a window that shows a running cluster. Ends with status 1 at the first that does not work.
import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'

const withinMs = 120_000
const hasGroups = process.platform !== 'win32'
/** Their runners and containers have no sandbox for Chromium. */
const switches = process.platform === 'linux' ? ['--no-sandbox'] : []

export async function tryProgram(program, version) {
  expect(ask(program, ['--version']).trim(), version)
  await startsCluster(program)
  await showsCluster(program)
}

/** The command's output. */
function ask(program, args, input = '') {
  const answer = spawnSync(program, [...switches, ...args], { encoding: 'utf8', input, timeout: withinMs, env: environment() })
  if (answer.status === 0) return answer.stdout
  throw new Error(`${program} ${args.join(' ')} said ${answer.stdout}${answer.stderr}${answer.error?.message ?? ''}`)
}

function expect(found, wanted) {
  if (found !== wanted) throw new Error(`expected ${JSON.stringify(wanted)}, found ${JSON.stringify(found)}`)
}

async function startsCluster(program) {
  const child = start(program, ['serve', '--no-ui', '--ephemeral', '--ready-json'])
  try {
    const [, address] = await lineWith(child.stdout, /"bootstrap":"(127\.0\.0\.1:\d+)/, child)
    const topic = ['--bootstrap-server', address, '--topic', 'installed']
    ask(program, ['console-producer', ...topic], 'it works\n')
    const read = ask(program, ['console-consumer', ...topic, '--from-beginning', '--max-messages', '1', '--timeout-ms', '60000'])
    expect(read.trim(), 'it works')
  } finally {
    await stop(child)
  }
}

/** The page has the connection in its title when it has reached the cluster's program. */
async function showsCluster(program) {
  const data = mkdtempSync(join(tmpdir(), 'brokerbench-try-'))
  const own = ['--data', join(data, 'data'), `--user-data-dir=${join(data, 'profile')}`, '--port', '0', '--registry-port', '0']
  const child = start(program, ['--remote-debugging-port=0', ...own])
  try {
    const [, port] = await lineWith(child.stderr, /DevTools listening on ws:\/\/127\.0\.0\.1:(\d+)/, child)
    for (const endMs = Date.now() + withinMs; ; ) {
      const pages = await (await fetch(`http://127.0.0.1:${port}/json/list`)).json()
      if (pages.some(({ title }) => title.endsWith('Local – Brokerbench'))) return
      if (Date.now() > endMs) throw new Error(`${program} shows ${JSON.stringify(pages.map(({ title }) => title))}`)
      await new Promise(next => setTimeout(next, 200))
    }
  } finally {
    await stop(child)
    rmSync(data, { recursive: true, force: true, maxRetries: 5 })
  }
}

function start(program, args) {
  return spawn(program, [...switches, ...args], { stdio: 'pipe', env: environment(), detached: hasGroups })
}

/** An AppImage is mounted by FUSE, which many containers do not have. Unpacked, each command would delete the files of the others. */
function environment() {
  return { ...process.env, APPIMAGE_EXTRACT_AND_RUN: '1', NO_CLEANUP: '1' }
}

function lineWith(stream, pattern, child) {
  return new Promise((found, failed) => {
    const timer = setTimeout(() => failed(new Error(`${child.spawnfile} said nothing like ${pattern}`)), withinMs)
    child.once('exit', status => failed(new Error(`${child.spawnfile} ended with status ${status}`)))
    createInterface({ input: stream }).on('line', line => {
      const match = pattern.exec(line)
      if (match === null) return
      clearTimeout(timer)
      found(match)
    })
  })
}

async function stop(child) {
  if (child.exitCode !== null || child.signalCode !== null) return
  const ended = new Promise(resolveEnd => child.once(hasGroups ? 'close' : 'exit', resolveEnd))
  for (const output of [child.stdout, child.stderr]) output.resume()
  // An unpacked AppImage starts the program as its child, and passes no signal on.
  process.kill(hasGroups ? -child.pid : child.pid, 'SIGTERM')
  await ended
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  for (const program of process.argv.slice(2)) {
    await tryProgram(program, version)
    process.stdout.write(`${program} works\n`)
  }
}
