// The steps of the release trial that open the app's window. They read the page through Chromium's debugging port.
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join, resolve } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import {
  expectEqual,
  hangTimeoutMs,
  hasEnded,
  isWindows,
  run,
  start,
  stop,
  switches,
  withCluster,
  withFolder,
} from './try-process.mjs'

/**
 * The page has the connection in its title when it has reached the cluster.
 * @param {string} command
 */
export function tryWindow(command) {
  return withFolder(async folder => {
    const port = await findFreePort()
    const child = start([
      command,
      ...listSwitches(folder, port),
      '--data',
      join(folder, 'data'),
      '--port',
      '0',
      '--registry-port',
      '0',
    ])
    try {
      await waitForPage(child, port, ({ title }) => title.endsWith('Local – Brokerbench'))
      expectEqual('whether a plain start has started brokers', await hasStartedBrokers(folder), true)
    } finally {
      await stop(child)
    }
  })
}

/**
 * A start by a link to another cluster must show that cluster's topic, and start no brokers.
 * @param {string} executable
 * @param {import('./try-process.mjs').Cli} cli
 */
export function tryLink(executable, cli) {
  return withCluster(cli, ['--ephemeral', '--brokers', '1', '--topic', 'orders'], cluster =>
    withFolder(async folder => {
      const value = 'opened-by-link'
      run(cli, ['console-producer', ...cluster.server, '--topic', 'orders'], { input: `${value}\n` })
      const port = await findFreePort()
      const link = `kafka://127.0.0.1:${cluster.port}/orders`
      // On Windows, a start by a link ignores --data.
      const child = start(buildLinkCommand(executable, link, folder, port), isWindows ? { LOCALAPPDATA: folder } : {})
      try {
        await waitForPage(child, port, ({ title, text }) => title.startsWith('orders') && text.includes(value))
        expectEqual('whether a start by a link has started brokers', await hasStartedBrokers(folder), false)
      } finally {
        if (process.platform === 'darwin') await stopOpenedApp(child, port)
        await stop(child)
      }
    }),
  )
}

/** Delivers the link as the system does: as registered by installer.nsh, as an Apple event, or as the desktop entry's argument. */
function buildLinkCommand(executable, link, folder, port) {
  if (isWindows) return [executable, '--open-url', ...listSwitches(folder, port), '--', link]
  const options = [...listSwitches(folder, port), '--data', join(folder, 'data')]
  if (process.platform !== 'darwin') return [executable, ...options, link]
  return ['open', '-n', '-W', '-a', resolve(executable, '../../..'), link, '--args', ...options]
}

/** An app that `open` starts is a child of launchd, so it is identified by its debugging port. `open -W` ends when the app does. */
async function stopOpenedApp(opener, port) {
  const pid = Number.parseInt(spawnSync('lsof', ['-t', `-iTCP:${port}`, '-sTCP:LISTEN'], { encoding: 'utf8' }).stdout, 10)
  if (Number.isNaN(pid) || hasEnded(opener)) return
  process.kill(pid, 'SIGTERM')
  await once(opener, 'exit', { signal: AbortSignal.timeout(hangTimeoutMs) })
}

const listSwitches = (folder, port) => [
  ...switches,
  `--remote-debugging-port=${port}`,
  `--user-data-dir=${join(folder, 'profile')}`,
]

/** Every start formats the brokers' folders. The app writes `running.json` once it has started them, or has left them stopped. */
async function hasStartedBrokers(folder) {
  for (const deadlineMs = Date.now() + hangTimeoutMs; Date.now() < deadlineMs; await wait(200)) {
    const path = readdirSync(folder)
      .map(name => join(folder, name, 'running.json'))
      .find(existsSync)
    if (path !== undefined) return JSON.parse(readFileSync(path, 'utf8')).isStopped !== true
  }
  throw new Error(`the app has written no running.json in ${folder}`)
}

async function findFreePort() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address()
  await once(server.close(), 'close')
  return port
}

async function waitForPage(child, port, isExpected) {
  if (globalThis.WebSocket === undefined) throw new Error('this step needs Node 22, or --experimental-websocket')
  let errors = ''
  child.stdout.resume()
  child.stderr.on('data', chunk => (errors += chunk))
  let page
  for (const deadlineMs = Date.now() + hangTimeoutMs; Date.now() < deadlineMs && !hasEnded(child); await wait(200)) {
    // This fails until the window has opened, and while the page is loading.
    page = await readPage(port).catch(() => page)
    if (page !== undefined && isExpected(page)) return
  }
  const state = hasEnded(child)
    ? `ended with ${child.signalCode ?? child.exitCode}`
    : `shows ${JSON.stringify(page ?? 'no page')}`
  throw new Error(`${child.spawnargs.join(' ')} ${state}\n${errors}`)
}

async function readPage(port) {
  const signal = AbortSignal.timeout(10_000)
  const targets = await (await fetch(`http://127.0.0.1:${port}/json/list`, { signal })).json()
  const socket = new WebSocket(targets.find(({ type }) => type === 'page').webSocketDebuggerUrl)
  try {
    await once(socket, 'open', { signal })
    const params = { expression: '({ title: document.title, text: document.body.innerText })', returnByValue: true }
    socket.send(JSON.stringify({ id: 1, method: 'Runtime.evaluate', params }))
    const [{ data }] = await once(socket, 'message', { signal })
    return JSON.parse(data).result.result.value
  } finally {
    socket.close()
  }
}
