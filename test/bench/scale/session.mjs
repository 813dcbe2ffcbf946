// Starts the three processes of the `scale` benchmark: the simulated cluster, the app and Chromium.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { importHelper } from '../../helpers/project/build-tool.mjs'
import { observeProcesses, startProgram } from '../../helpers/benchmarks/cluster.mjs'
import { openBrowser, withPage } from '../ui/browser.mjs'

/** The id of the connection that `brokerbench open` creates. */
export const connection = 'opened'

/** Runs `work` on the Overview of a new app. `clusterArgs` are the options of serve.mjs. */
export async function withSession(run, clusterArgs, work) {
  const stops = []
  const stopAll = async () => {
    while (stops.length > 0) await stops.pop()()
  }
  const keep = subject => {
    stops.push(() => subject.close())
    return subject
  }
  run.defer(stopAll)
  try {
    const company = keep(await forkCompany(clusterArgs))
    const browser = keep(await openBrowser())
    const app = keep(await startApp(run, company))
    const startedAtMs = Date.now()
    return await withPage(browser, app.workbench, async page => {
      await page.evaluate(watchLongTasks)
      return await work({ company, app, page, renderer: await observeRenderers(browser), startedAtMs })
    })
  } finally {
    await stopAll()
  }
}

async function forkCompany(args) {
  const child = fork(join(import.meta.dirname, 'serve.mjs'), args)
  const exited = once(child, 'exit')
  const failed = exited.then(() => Promise.reject(new Error('The simulated cluster has exited')))
  const [description] = await Promise.race([once(child, 'message'), failed])
  const resolvers = []
  child.on('message', ({ id, result }) => resolvers[id](result))
  const call = (method, argument) =>
    Promise.race([new Promise(resolve => child.send({ id: resolvers.push(resolve) - 1, method, argument })), failed])
  const close = async () => {
    child.kill()
    await exited
  }
  return { ...description, call, close }
}

async function startApp(run, { bootstrap, registry }) {
  const folder = mkdtempSync(join(run.scratch, 'app-'))
  const { connectWorkbench } = await importHelper(run, 'app/workbench-call.ts')
  const { readGroupList } = await importHelper(run, 'app/watched-lists.ts')
  const file = join(folder, 'blocks')
  writeFileSync(file, '')
  const preload = new URL(`watch-blocks.mjs?${new URLSearchParams({ file, parent: String(process.pid) })}`, import.meta.url)
  const args = [bootstrap.split(',')[0], '--data', join(folder, 'data'), '--ui-port', '0']
  const app = await startProgram('open', args, run.checkout, ['--import', preload.href])
  run.defer(app.stop)
  const calls = await connectWorkbench(app.workbench)
  await calls.call('connections.update', { connection, registry: { url: registry } })
  const readBlocks = () =>
    [...readFileSync(file, 'utf8').matchAll(/^(\S+) (\S+)$/gm)].map(([, atMs, durationMs]) => ({
      atMs: Number(atMs),
      durationMs: Number(durationMs),
    }))
  const close = async () => {
    calls.close()
    await app.stop()
  }
  return { ...app, listGroups: () => readGroupList({ ...calls, connection }), readBlocks, close }
}

async function observeRenderers(browser) {
  const session = await browser.newBrowserCDPSession()
  const { processInfo } = await session.send('SystemInfo.getProcessInfo')
  return observeProcesses(() => processInfo.filter(({ type }) => type === 'renderer').map(({ id }) => id))
}

/** Runs in the page. The browser reports tasks of 50 ms or more, including earlier ones. */
function watchLongTasks() {
  globalThis.benchBlocks = []
  const observer = new PerformanceObserver(list => {
    for (const { startTime, duration } of list.getEntries())
      globalThis.benchBlocks.push({ atMs: performance.timeOrigin + startTime, durationMs: duration })
  })
  observer.observe({ type: 'longtask', buffered: true })
}
