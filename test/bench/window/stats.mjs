// Field statistics of a topic with millions of records: their speed, the first result on screen, and the app's memory.
import { appCpuSeconds, appMegabytes } from './app-cost.mjs'
import { openPage, shownAfter } from './browser.mjs'
import { openTopic, topic } from './records.mjs'

const fields = ['value.status', 'value.total', 'key']

const footSays = pattern =>
  new RegExp(pattern).test(document.querySelector('section[aria-label="Field statistics"]')?.textContent)
const isDone = () => document.querySelector('section[aria-label="Field statistics"][aria-busy=false]') !== null

export async function measureStats(browser, { workbench, processId }, figures, { count }) {
  figures.heading(`statistics of ${count} records of 200 bytes, each with its own key`)
  const page = await openPage(browser, workbench)
  await openTopic(page, topic)
  await page.getByRole('slider', { name: 'Records over time' }).waitFor()
  const panel = page.getByRole('region', { name: 'Field statistics' })
  const first = { from: 'pointerup', condition: footSays, argument: 'records read' }
  const firstMs = await shownAfter(page, first, () => page.getByRole('button', { name: 'Field statistics' }).click())
  figures.atMost('statistics: from the click to the first result on the screen', firstMs, 'ms', 300)
  for (const field of fields) {
    await panel.getByRole('button', { name: /^Field: / }).click()
    const cpuBefore = appCpuSeconds(processId)
    const startMs = performance.now()
    await page.getByRole('option', { name: field, exact: true }).click()
    await page.waitForFunction(footSays, 'so far')
    let megabytes = 0
    const sampling = setInterval(() => (megabytes = Math.max(megabytes, appMegabytes(processId))), 100)
    await page.waitForFunction(isDone, undefined, { timeout: 600_000 })
    clearInterval(sampling)
    const seconds = (performance.now() - startMs) / 1_000
    const cpuSeconds = appCpuSeconds(processId) - cpuBefore
    const figure = async name => Number((await panel.getByRole('group', { name, exact: true }).innerText()).replaceAll(/\D/g, ''))
    figures.atLeast(`${field}: per second`, count / seconds, 'records/s', 300_000)
    figures.plain(`${field}: per second of CPU time, with the brokers`, count / cpuSeconds, 'records/s')
    figures.equal(`${field}: values counted`, await figure('Values'), '', count)
    figures.plain(`${field}: distinct values`, await figure('Distinct'), '')
    figures.plain(`${field}: peak memory of the app`, megabytes, 'MB')
  }
  await page.context().close()
}
