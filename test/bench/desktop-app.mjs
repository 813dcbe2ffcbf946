// One start of the packaged app, watched through Chromium's debugging port. The page notes its own times, so that they do not
// depend on how soon this script asks.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { WebSocket } from 'ws'
import { observeProcesses, readProc, readProportionalMb } from './cluster.mjs'

const withinMs = 120_000

/** Runs in the page. Resolves when it shows three running brokers. */
const pageTimes = `new Promise(resolve => {
  const look = () => {
    const cards = [...document.querySelectorAll('[aria-label=Brokers] li')].filter(card => /running/i.test(card.textContent))
    const [paint] = performance.getEntriesByName('first-contentful-paint')
    if (cards.length === 3 && paint) resolve({ windowAtMs: performance.timeOrigin + paint.startTime, brokersAtMs: Date.now() })
    else setTimeout(look, 10)
  }
  look()
})`

/** `folder` keeps the app's files between starts. */
export async function startApp(program, folder, env) {
  const args = [
    // Chromium's sandbox cannot run as root.
    ...(process.getuid() === 0 ? ['--no-sandbox'] : []),
    `--user-data-dir=${join(folder, 'profile')}`,
    '--remote-debugging-port=0',
    '--data',
    join(folder, 'data'),
    '--port',
    '0',
    '--registry-port',
    '0',
  ]
  const clickedAtMs = Date.now()
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'], env: { ...process.env, ...env } })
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
    const { windowAtMs, brokersAtMs } = await inTime(timesOfPage(address))
    const times = { windowMs: windowAtMs - clickedAtMs, brokersMs: brokersAtMs - clickedAtMs }
    return { ...times, clickedAtMs, address, readMemory: () => readMemory(child.pid), quit }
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

/** A page that is still being opened answers with an error, and is asked again. */
async function timesOfPage(address) {
  for (; ; await pause(100)) {
    const pages = await (await fetch(`${address}/json/list`)).json()
    const page = pages.find(({ type, title }) => type === 'page' && title.endsWith('Brokerbench'))
    const times = page && (await evaluate(page.webSocketDebuggerUrl, pageTimes))
    if (times !== undefined) return times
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
  [/NodeService/, 'the record worker'],
  [/--type=/, "Chromium's helpers"],
  [/^/, 'the main process with the brokers'],
]

function readMemory(mainId) {
  const figures = {}
  for (const processId of observeProcesses(() => [mainId]).processIds()) {
    const [, role] = roles.find(([pattern]) => pattern.test(readProc(processId, 'cmdline')))
    const megabytes = readProportionalMb(processId)
    for (const label of ['idle memory, MB', `idle memory of ${role}, MB`]) figures[label] = (figures[label] ?? 0) + megabytes
  }
  return figures
}
