// One start of the packaged app, or of a blank Electron app, watched through Chromium's debugging port. The page notes its own times, so
// that they do not depend on how soon this script asks.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { WebSocket } from 'ws'
import { observeProcesses, readPrivateMb, readProc, readProportionalMb } from '../helpers/benchmarks/cluster.mjs'

const withinMs = 120_000

/** Runs in the page. Resolves to the time at which a change of the document makes `condition` true. */
const timeWhen = condition => `new Promise(resolve => {
  const check = () => {
    if (!(${condition})) return
    observer.disconnect()
    resolve(Date.now())
  }
  const observer = new MutationObserver(check)
  observer.observe(document, { subtree: true, childList: true, characterData: true })
  check()
})`

const sidebarTime = timeWhen(`document.querySelector('[role=tree] [role=treeitem]')`)
const brokersTime = timeWhen(
  `[...document.querySelectorAll('[aria-label=Brokers] li')].filter(card => /running/i.test(card.textContent)).length === 3`,
)
const paintTime = `new Promise(resolve => {
  new PerformanceObserver(() => {
    const [paint] = performance.getEntriesByName('first-contentful-paint')
    if (paint) resolve(performance.timeOrigin + paint.startTime)
  }).observe({ type: 'paint', buffered: true })
})`

/** Resolves when the window shows three running brokers. `folder` keeps the app's files between starts. */
export function startApp([program, ...appArgs], folder, env, { port = 0, registryPort = 0 } = {}) {
  const args = [...appArgs, '--data', join(folder, 'data'), '--port', String(port), '--registry-port', String(registryPort)]
  return launch({ program, args, folder, env, title: 'Brokerbench' }, async reach => {
    const sidebar = await reach(sidebarTime)
    const brokers = await reach(brokersTime)
    return { sidebar, brokers, window: await reach(paintTime) }
  })
}

const blankApp = `const { app, BrowserWindow } = require('electron')
app.whenReady().then(() => new BrowserWindow({ width: 1440, height: 900 }).loadURL('data:text/html,<title>Blank</title>Blank'))
`

/** Resolves when a window with a single word has been painted. This is the cost of Electron itself. */
export function startBlankApp(electron, folder, env) {
  mkdirSync(folder, { recursive: true })
  const script = join(folder, 'blank.cjs')
  writeFileSync(script, blankApp)
  return launch({ program: electron, args: [script], folder, env, title: 'Blank' }, async reach => ({
    window: await reach(paintTime),
  }))
}

/** `watch` gets a function that waits for an expression in the page, and returns the time and the CPU time since the click. */
async function launch({ program, args, folder, env, title }, watch) {
  const switches = [
    // Chromium's sandbox cannot run as root.
    ...(process.getuid() === 0 ? ['--no-sandbox'] : []),
    `--user-data-dir=${join(folder, 'profile')}`,
    '--remote-debugging-port=0',
  ]
  const clickedAtMs = Date.now()
  const child = spawn(program, [...switches, ...args], { stdio: ['ignore', 'ignore', 'pipe'], env: { ...process.env, ...env } })
  const { cpuSeconds, processIds } = observeProcesses(() => [child.pid])
  const ended = once(child, 'exit')
  /** Returns the milliseconds until the app has exited. */
  const quit = async () => {
    const askedAtMs = Date.now()
    child.kill('SIGTERM')
    await ended
    return Date.now() - askedAtMs
  }
  try {
    const address = await inTime(debuggerAddress(child))
    const milestones = await watch(async expression => {
      const atMs = await inTime(evaluateInPage(address, title, expression))
      return { ms: atMs - clickedAtMs, cpuSeconds: cpuSeconds() }
    })
    return { ...milestones, clickedAtMs, address, cpuSeconds, processIds, readMemory: () => readMemory(processIds()), quit }
  } catch (error) {
    await quit()
    throw error
  }
}

const inTime = promise =>
  Promise.race([promise, pause(withinMs, undefined, { ref: false }).then(() => Promise.reject(new Error('no window in time')))])

function debuggerAddress(child) {
  return new Promise((resolve, reject) => {
    child.once('exit', status => reject(new Error(`the program ended with status ${status}`)))
    createInterface({ input: child.stderr }).on('line', line => {
      const port = /DevTools listening on ws:\/\/127\.0\.0\.1:(\d+)/.exec(line)?.[1]
      if (port !== undefined) resolve(`http://127.0.0.1:${port}`)
    })
  })
}

/** A page that is still being opened responds with an error, so the expression is retried. */
async function evaluateInPage(address, pageTitle, expression) {
  for (; ; await pause(50)) {
    const pages = await (await fetch(`${address}/json/list`)).json()
    const page = pages.find(({ type, title }) => type === 'page' && title.endsWith(pageTitle))
    const value = page && (await evaluate(page.webSocketDebuggerUrl, expression))
    if (value !== undefined) return value
  }
}

async function evaluate(address, expression) {
  const socket = new WebSocket(address)
  await once(socket, 'open')
  socket.send(
    JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression, awaitPromise: true, returnByValue: true } }),
  )
  const [answer] = await once(socket, 'message')
  socket.close()
  return JSON.parse(String(answer)).result?.result.value
}

const roles = [
  [/--type=renderer/, 'the page'],
  [/NodeService/, 'record workers'],
  [/--type=/, "Chromium's helpers"],
  [/^/, 'the main process'],
]

/** `totalMb` also counts mapped files, mostly Electron's code. */
function readMemory(processIds) {
  const memory = { totalMb: 0, privateMb: 0, privateMbByRole: Object.fromEntries(roles.map(([, role]) => [role, 0])) }
  for (const processId of processIds) {
    const [, role] = roles.find(([pattern]) => pattern.test(readProc(processId, 'cmdline')))
    const privateMb = readPrivateMb(processId)
    memory.totalMb += readProportionalMb(processId)
    memory.privateMb += privateMb
    memory.privateMbByRole[role] += privateMb
  }
  return memory
}
