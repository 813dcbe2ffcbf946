// What the `search` and `ui` benchmarks share: the app, a browser, a topic with millions of records, and navigation.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { buildTool } from '../../helpers/project/build-tool.mjs'
import { fillOrders } from '../orders.mjs'
import { openBrowser, withPage } from './browser.mjs'

export const largeTopic = 'millions'
const dayMs = 86_400_000

/** Timestamps are spread evenly over the previous day. */
async function fillLargeTopic(run, app) {
  const count = run.scale(2_000_000, 1_000)
  const fromMs = Date.now() - dayMs
  const findTimestamp = index => fromMs + Math.floor((index * dayMs) / count)
  await fillOrders(run, app, largeTopic, { count, toRecord: index => ({ timestamp: findTimestamp(index) }) })
  return { count, findTimestamp }
}

export async function prepareApp(run) {
  const script = await buildTool(join(import.meta.dirname, 'fill.ts'), run.scratch, 'fill.mjs')
  const fill = async (task, { bootstrap }, ...args) =>
    JSON.parse((await promisify(execFile)(process.execPath, [script, task, bootstrap, ...args.map(String)])).stdout)
  // With a schema registry, as in the desktop app.
  const app = await run.startCluster({ args: ['--ui-port', '0', '--registry-port', '0'] })
  const records = await fillLargeTopic(run, app)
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
export async function openTopic(page, name) {
  await page.waitForFunction(() => location.hash.startsWith('#/'))
  await page.evaluate(route => {
    location.hash = `#/${location.hash.split('/')[1]}/${route}`
  }, `topic/${name}/messages`)
  await page.getByRole('grid', { name: 'Messages' }).getByRole('gridcell').first().waitFor()
}

/** Runs in the page. */
export const isKeyShown = key => {
  const panel = document.querySelector('[role=tabpanel]:not([hidden])')
  const cells = panel?.querySelectorAll('[role=grid][aria-label=Messages] [role=gridcell]') ?? []
  return [...cells].some(cell => cell.textContent === key)
}

export const openPositions = page => page.getByRole('button', { name: /^Start at/ }).click()
export const choosePosition = (page, name) => page.getByRole('dialog', { name: 'Start at' }).getByRole('button', { name }).click()

export async function startAt(page, choice) {
  await openPositions(page)
  await choosePosition(page, choice)
}
