// What the `search` and `ui` benchmarks share: the app, a browser, a topic with millions of records, and navigation.
import { execFile } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { buildTool } from '../build-tool.mjs'
import { startProgram } from '../cluster.mjs'
import { openBrowser, withPage } from './browser.mjs'

export const largeTopic = 'millions'

/** With a schema registry, as in the desktop app. */
export const startLocalApp = run => run.startCluster({ args: ['--ui-port', '0', '--registry-port', '0'] })

/** Starts an app without brokers of its own. */
export async function startConnectedApp(run, bootstrap) {
  const data = mkdtempSync(join(run.scratch, 'app-'))
  const app = await startProgram('serve', ['--open', bootstrap.split(',')[0], '--ui-port', '0', '--data', data], run.checkout)
  run.defer(app.stop)
  return { ...app, bootstrap }
}

export async function prepareApp(run) {
  const script = await buildTool(join(import.meta.dirname, 'fill.ts'), run.scratch, 'fill.mjs')
  const fill = async (task, { bootstrap }, ...args) =>
    JSON.parse((await promisify(execFile)(process.execPath, [script, task, bootstrap, ...args.map(String)])).stdout)
  const app = run.isKafka ? await startConnectedApp(run, (await run.startCluster()).bootstrap) : await startLocalApp(run)
  const records = await fill('records', app, largeTopic, run.scale(run.options.records ?? 5_000_000, 1_000))
  const browser = await openBrowser()
  run.defer(() => browser.close())
  const withTopic = (topic, work) =>
    withPage(browser, app.workbench, async page => {
      await openTopic(page, topic)
      return await work(page)
    })
  return { app, browser, records, fill, withTopic }
}

/** Uses the URL, since the tree does not show all of thousands of topics. */
async function openTopic(page, name) {
  await page.waitForFunction(() => location.hash.startsWith('#/'))
  await page.evaluate(route => {
    location.hash = `#/${location.hash.split('/')[1]}/${route}`
  }, `topic/${name}/messages`)
  await page.getByRole('grid', { name: 'Messages' }).getByRole('gridcell').first().waitFor()
}

export const formatKey = index => `A-${String(index).padStart(7, '0')}`

/** Runs in the page. */
export const isKeyShown = key => {
  const cells = document.querySelectorAll('[role=tabpanel]:not([hidden]) [role=grid][aria-label=Messages] [role=gridcell]')
  return [...cells].some(cell => cell.textContent === key)
}

export const openPositions = page => page.getByRole('button', { name: /^Start at/ }).click()
export const choosePosition = (page, name) => page.getByRole('dialog', { name: 'Start at' }).getByRole('button', { name }).click()

export async function startAt(page, choice) {
  await openPositions(page)
  await choosePosition(page, choice)
}
