// The pages of the UI with much data, in a real Chromium.
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { median, repeat } from '../helpers/benchmarks/measure.mjs'
import { fillOrders } from './orders.mjs'
import { isKeyShown, largeTopic, openTopic, prepareApp } from './ui/app.mjs'
import { measureFrameRate, shownAfter, withPage } from './ui/browser.mjs'

export const caption = 'uses the UI in Chromium.'
export const prepare = prepareApp
// `lists` runs last, so that the other parts are measured with few topics.
export const parts = { export: exportTopic, live, tabs, lists }

const findTreeItem = (page, name) => page.getByRole('tree').getByText(name, { exact: true }).first()

function exportTopic(_run, { app, withTopic, records: { count } }) {
  const isWritten = () => [...document.querySelectorAll('[role=dialog] button')].some(button => button.textContent === 'Done')
  return withTopic(largeTopic, async page => {
    await page.getByRole('button', { name: 'Export and import' }).click()
    await page.getByRole('menuitem', { name: 'Export…' }).click()
    const dialog = page.getByRole('dialog', { name: `Export ${largeTopic}` })
    await dialog.getByRole('radio', { name: 'The whole topic' }).check()
    await dialog.getByRole('radio', { name: 'For importing' }).check()
    await dialog.getByRole('textbox', { name: 'File' }).fill(join(app.dataFolder, 'bench.jsonl'))
    const submit = () => dialog.getByRole('button', { name: 'Export', exact: true }).click()
    return {
      'unsorted export, records/s': (count * 1_000) / (await shownAfter(page, { from: 'click', condition: isWritten }, submit)),
    }
  })
}

async function live(run, { app, fill, withTopic }) {
  await fill('rate', app, 'live', 10, 1)
  return await withTopic('live', async page => {
    await page.getByRole('button', { name: 'Live', exact: true }).click()
    const bar = page.getByRole('group', { name: 'Live tail' })
    await bar.getByText('live', { exact: true }).waitFor()
    let produced
    const frameRate = await measureFrameRate(
      page,
      async () => (produced = await fill('rate', app, 'live', 50_000, run.scale(60, 3))),
    )
    if (produced.perSecond < 47_500) throw new Error(`Only ${produced.perSecond} records/s were produced`)
    // The last records are still on their way.
    await wait(5_000)
    const received = Number(/([\d,]+) received/.exec(await bar.innerText())?.[1].replaceAll(',', ''))
    const sent = produced.sent - produced.failed
    if (received !== sent) throw new Error(`Live has counted ${received} of ${sent} records`)
    const skipped = /([\d,]+) records? arrived too fast/.exec(await page.locator('body').innerText())?.[1] ?? '0'
    return {
      '*Live* at 50,000 records/s, frames/s': frameRate,
      'records that *Live* skips at 50,000 records/s, %': (100 * Number(skipped.replaceAll(',', ''))) / sent,
    }
  })
}

/** Each tab has a full page of records. Their key is the topic's name, which tells the tabs apart. */
async function tabs(run, { app, browser }) {
  const topics = Array.from({ length: 15 }, (_, index) => `tab-${index}`)
  for (const topic of topics) await fillOrders(run, app, topic, { count: 200, toRecord: () => ({ key: topic }) })
  return await withPage(browser, app.workbench, async page => {
    for (const topic of topics) {
      await openTopic(page, topic)
      await page.waitForFunction(isKeyShown, topic)
    }
    const timesMs = await repeat(run.scale(3) * topics.length, round => {
      const topic = topics[round % topics.length]
      const activate = () => page.locator('nav[aria-label="Open tabs"]').getByTitle(topic, { exact: true }).first().click()
      return shownAfter(page, { from: 'click', condition: isKeyShown, argument: topic }, activate)
    })
    return { 'median switch between 15 tabs, ms': median(timesMs), 'slowest switch between 15 tabs, ms': Math.max(...timesMs) }
  })
}

async function lists(run, { app, browser, fill }) {
  const hasRows = list => document.querySelectorAll(`[role=grid][aria-label=${list}] [role=row]`).length > 20
  const open = (page, list) =>
    shownAfter(page, { from: 'click', condition: hasRows, argument: list }, () => findTreeItem(page, list).click())
  await fill('lists', app, run.scale(10_000, 50), run.scale(2_000, 50))
  return await withPage(browser, app.workbench, async page => {
    await page
      .getByRole('treeitem', { name: /^list-/ })
      .first()
      .waitFor()
    return {
      'list 10,000 topics, ms': await open(page, 'Topics'),
      'list 2,000 groups, ms': await open(page, 'Groups'),
    }
  })
}
