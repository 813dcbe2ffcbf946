// What users do all day, in the real window.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { chromium } from 'playwright-core'
import { observeProcesses, readProc, startProgram } from '../../helpers/benchmarks/cluster.mjs'
import { measureCpuPercent, median, repeat } from '../../helpers/benchmarks/measure.mjs'
import { importHelper } from '../../helpers/project/build-tool.mjs'
import { freePortRun } from '../../helpers/system/free-ports.mjs'
import { openSlowLink } from '../slow-link.mjs'
import { fillCompany, formatOrderId, openProducer, topics } from './company.mjs'

const query = 'data.customer.name:*Becker* data.total>100'

export async function measureActions(run, { startUnpackaged }) {
  const createFolder = () => mkdtempSync(join(run.scratch, 'actions-'))
  const launchTimesMs = await repeat(run.scale(3), async () => {
    const app = await startUnpackaged(createFolder())
    await app.quit()
    return app.brokers.ms
  })
  const size = { orderCount: run.scale(8_000, 200), topicCount: run.options.topics ?? 27 }
  const start = run.options.remote ? startWithRemoteCluster : startWithLocalCluster
  const { app, cluster, connection } = await start(run, startUnpackaged, createFolder(), size)
  const browser = await chromium.connectOverCDP(app.address)
  run.defer(() => browser.close())
  const [page] = browser.contexts()[0].pages()
  page.setDefaultTimeout(120_000)
  if (connection !== undefined) await page.evaluate(id => void (location.hash = `#/${id}/overview`), connection)
  await wait(run.scale(4_000))
  return {
    'first launch until the brokers are running, ms': median(launchTimesMs),
    'open the first topic, ms': await openTopic(page),
    'open the first record, ms': await openRecord(page),
    'select the next record, CPU time of the page, ms': await selectNext(run, app, page),
    ...(await typeQuery(run, page)),
    'follow an order through all topics, ms': await followOrder(page, formatOrderId(size.orderCount >> 4)),
    'idle CPU, % of a core': await measureIdle(run, app),
    'CPU with *Live* at 20 records/s, % of a core': await measureLive(run, app, page, cluster),
  }
}

async function startWithLocalCluster(run, startApp, folder, size) {
  const port = await freePortRun(4)
  const app = await startApp(folder, { port, registryPort: port + 3 })
  run.defer(app.quit)
  const cluster = { bootstrap: `127.0.0.1:${port}`, registry: `http://127.0.0.1:${port + 3}` }
  await fillCompany(run, cluster, size)
  return { app, cluster }
}

/** The cluster is another process, behind a slow link. Its connection is saved in the app's data directory before the app starts. */
async function startWithRemoteCluster(run, startApp, folder, size) {
  const cluster = await run.startCluster({ args: ['--no-ui', '--registry-port', '0'] })
  await fillCompany(run, cluster, size)
  const { mappings } = await openSlowLink(run, cluster.bootstrap, { megabitsPerSecond: 50 })
  const server = await startProgram('open', [cluster.bootstrap, '--data', join(folder, 'data'), '--ui-port', '0'], run.checkout)
  run.defer(server.stop)
  const { connectWorkbench } = await importHelper(run, 'app/workbench-call.ts')
  const calls = await connectWorkbench(server.workbench)
  const settings = { name: 'remote', bootstrap: cluster.bootstrap.split(','), route: { mappings } }
  const { id: connection } = await calls.call('connections.add', settings)
  await calls.call('connections.update', { connection, registry: { url: cluster.registry } })
  await calls.close()
  await server.stop()
  const app = await startApp(folder)
  run.defer(app.quit)
  return { app, cluster, connection }
}

/**
 * Milliseconds from the event `from` to the frame that shows an element with this text. It observes the document, because checking in
 * every frame would keep the page busy.
 */
async function timeUntilShown(page, { from, selector, text }, act) {
  await page.evaluate(watchForText, [from, selector, text])
  await act()
  return await page.evaluate(() => globalThis.benchShown)
}

/** Runs in the page. */
function watchForText([from, selector, text]) {
  globalThis.benchShown = new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`"${text}" did not appear in ${selector}`)), 120_000)
    const watch = ({ timeStamp }) => {
      const observer = new MutationObserver(() => {
        if (![...document.querySelectorAll(selector)].some(element => text.test(element.textContent))) return
        observer.disconnect()
        requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - timeStamp)))
      })
      observer.observe(document, { childList: true, characterData: true, subtree: true })
    }
    addEventListener(from, watch, { capture: true, once: true })
  })
}

/** The pauses are those of a user, so they don't scale. */
async function chooseInPalette(page, input, option, shown) {
  await page.keyboard.press('Control+k')
  await wait(500)
  await page.keyboard.insertText(input)
  await page.getByRole('option', { selected: true }).filter({ hasText: option }).waitFor()
  await wait(1_000)
  return await timeUntilShown(page, { from: 'keydown', ...shown }, () => page.keyboard.press('Enter'))
}

const openTopic = page => chooseInPalette(page, topics.orders, topics.orders, { selector: '[role=row]', text: /ORD-/ })
const followOrder = (page, id) =>
  chooseInPalette(page, id, 'in keys, values and headers', { selector: 'main button', text: /^Done/ })
const findSearchBox = page => page.locator('main').getByRole('combobox').filter({ visible: true }).first()

async function openRecord(page) {
  await wait(2_000)
  const { x, y, height } = await page.getByRole('row').filter({ hasText: 'ORD-' }).first().boundingBox()
  const shown = { from: 'pointerdown', selector: '.view-line, pre', text: /ORD-/ }
  return await timeUntilShown(page, shown, () => page.mouse.click(x + 200, y + height / 2))
}

async function selectNext(run, app, page) {
  // The first record's editor must not count.
  await page.locator('.view-line').first().waitFor()
  await wait(2_000)
  const { cpuSeconds } = observeProcesses(() => app.processIds().filter(id => /--type=renderer/.test(readProc(id, 'cmdline'))))
  const count = run.scale(10, 2)
  const before = cpuSeconds()
  await repeat(count, () => page.keyboard.press('ArrowDown').then(() => wait(400)))
  return ((cpuSeconds() - before) * 1_000) / count
}

async function typeQuery(run, page) {
  const text = query.slice(0, run.scale(query.length, 5))
  const devtools = await page.context().newCDPSession(page)
  await devtools.send('Performance.enable')
  const readScriptMs = async () =>
    (await devtools.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'ScriptDuration').value * 1_000
  await findSearchBox(page).fill('')
  await page.evaluate(() => {
    const timesMs = (globalThis.benchKeyTimesMs = [])
    onkeydown = ({ timeStamp }) => requestAnimationFrame(() => setTimeout(() => timesMs.push(performance.now() - timeStamp)))
  })
  const before = await readScriptMs()
  await page.keyboard.type(text, { delay: 150 })
  await wait(500)
  const scriptMs = (await readScriptMs()) - before
  await devtools.detach()
  const timesMs = await page.evaluate(() => globalThis.benchKeyTimesMs)
  return {
    'median keystroke in the search box, ms': median(timesMs),
    'slowest keystroke in the search box, ms': Math.max(...timesMs),
    'script time per keystroke, ms': scriptMs / text.length,
  }
}

async function measureIdle(run, app) {
  await wait(run.scale(12_000))
  return await measureCpuPercent(app, run.scale(15_000, 500))
}

async function measureLive(run, app, page, cluster) {
  await findSearchBox(page).fill('')
  await page.keyboard.press('Enter')
  // The list does not follow new records while one is open.
  for (const button of await page.getByRole('button', { name: 'Close the inspector' }).filter({ visible: true }).all())
    await button.click()
  await page.getByRole('button', { name: 'Live' }).filter({ visible: true }).first().click()
  const producer = await openProducer(run, cluster)
  const send = () => producer.send({ topic: topics.logs, value: JSON.stringify({ level: 'INFO', ms: Math.random() }) })
  const traffic = setInterval(() => void repeat(5, send, 5), 250)
  try {
    await page
      .getByRole('group', { name: 'Live tail' })
      .getByText(/[1-9][\d,]* received/)
      .waitFor()
    await wait(run.scale(3_000))
    return await measureCpuPercent(app, run.scale(10_000, 500))
  } finally {
    clearInterval(traffic)
    await producer.close()
  }
}
