// The pages of the UI with much data, in a real Chromium.
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { build } from 'vite'
import { measureCpuPercent, median, repeat, timeMs } from './measure.mjs'
import { formatKey, isKeyShown, largeTopic, prepareApp, startAt, startConnectedApp, startLocalApp } from './ui/app.mjs'
import { measureFrameRate, measureMainThreadMs, measurePageMb, shownAfter, withPage } from './ui/browser.mjs'

export const prepare = prepareApp
// `lists` runs last, so that the other parts are measured with few topics.
export const parts = { start, chart, stats, export: exportTopic, value, live, windows, lists }

const findTreeItem = (page, name) => page.getByRole('tree').getByText(name, { exact: true }).first()

/** In a new app, where nothing is loaded, compiled or connected yet. */
async function start(run, { browser, fill }) {
  const times = await repeat(run.scale(3), async () => {
    const app = await startLocalApp(run)
    const { count } = await fill('records', app, 'first', 20_000)
    const shown = { from: 'click', condition: isKeyShown, argument: formatKey(count - 1) }
    const shownMs = await withPage(browser, app.workbench, page =>
      shownAfter(page, shown, () => findTreeItem(page, 'first').click()),
    )
    await app.stop()
    return shownMs
  })
  return { 'first page of a topic, just after the start, ms': median(times) }
}

/** Includes style, layout and paint. */
async function chart(run, { browser }) {
  const [warmUps, redraws] = [60, Math.min(800, run.scale(200))]
  const lib = {
    entry: join(import.meta.dirname, 'ui', 'live-chart.tsx'),
    formats: ['iife'],
    name: 'chart',
    fileName: () => 'chart.js',
  }
  const define = { 'process.env.NODE_ENV': '"production"' }
  await build({ configFile: false, logLevel: 'error', define, build: { outDir: run.scratch, lib } })
  const drawFrames = async ([first, count]) => {
    globalThis.redraw ??= globalThis.drawLive()
    for (let step = first; step < first + count; step++) {
      await new Promise(requestAnimationFrame)
      globalThis.redraw(step)
    }
  }
  return await withPage(browser, 'about:blank', async page => {
    await page.addScriptTag({ path: join(run.scratch, 'chart.js') })
    await page.evaluate(drawFrames, [0, warmUps])
    const cpuMs = await measureMainThreadMs(page, () => page.evaluate(drawFrames, [warmUps, redraws]))
    return { 'redraw of a live lag chart, CPU ms': cpuMs / redraws }
  })
}

function stats(_run, { withTopic, records: { count } }) {
  const hasResult = () => /records read/.test(document.querySelector('section[aria-label="Field statistics"]')?.textContent)
  const isBusy = state => document.querySelector(`section[aria-label="Field statistics"][aria-busy=${state}]`) !== null
  return withTopic(largeTopic, async page => {
    await page.getByRole('slider', { name: 'Records over time' }).waitFor()
    const open = () => page.getByRole('button', { name: 'Field statistics' }).click()
    const figures = { 'statistics: first result, ms': await shownAfter(page, { from: 'pointerup', condition: hasResult }, open) }
    for (const field of ['value.status', 'value.total', 'key']) {
      await page
        .getByRole('region', { name: 'Field statistics' })
        .getByRole('button', { name: /^Field: / })
        .click()
      const elapsedMs = await timeMs(async () => {
        await Promise.all([page.waitForFunction(isBusy, true), page.getByRole('option', { name: field, exact: true }).click()])
        await page.waitForFunction(isBusy, false, { timeout: 600_000 })
      })
      figures[`statistics: ${field}, records/s`] = (count * 1_000) / elapsedMs
    }
    return figures
  })
}

function exportTopic(_run, { app, withTopic, records: { count } }) {
  const isWritten = () => [...document.querySelectorAll('[role=dialog] button')].some(button => button.textContent === 'Done')
  return withTopic(largeTopic, async page => {
    await page.getByRole('button', { name: 'Export and import' }).click()
    await page.getByRole('menuitem', { name: 'Export…' }).click()
    const dialog = page.getByRole('dialog', { name: `Export ${largeTopic}` })
    await dialog.getByRole('radio', { name: 'The whole topic' }).check()
    await dialog.getByRole('combobox', { name: 'Format' }).click()
    await page.getByRole('option', { name: /^JSON/ }).first().click()
    await dialog.getByRole('textbox', { name: 'File' }).fill(join(app.dataFolder, 'bench.jsonl'))
    const submit = () => dialog.getByRole('button', { name: 'Export', exact: true }).click()
    return { 'export, records/s': (count * 1_000) / (await shownAfter(page, { from: 'click', condition: isWritten }, submit)) }
  })
}

/** The first time also loads the editor. */
async function value(run, { app, fill, withTopic }) {
  const isShown = () => /"ledger"/.test(document.querySelector('[aria-label=Inspector] .view-lines')?.textContent ?? '')
  await fill('values', app, 'values', 10)
  const [firstMs, ...later] = await withTopic('values', page =>
    repeat(run.scale(4) + 1, async () => {
      await startAt(page, 'Refresh')
      const row = page.getByRole('grid', { name: 'Messages' }).getByRole('row').filter({ hasText: 'large' }).first()
      const shownMs = await shownAfter(page, { from: 'pointerup', condition: isShown }, () => row.click())
      await page.getByRole('region', { name: 'Inspector' }).getByRole('button', { name: /close/i }).first().click()
      return shownMs
    }),
  )
  return { 'open a value of 10 MB, ms': median(later), 'open a value of 10 MB, the first time, ms': firstMs }
}

/** At 50,000 records a second. */
async function live(run, { app, fill, withTopic }) {
  await fill('rate', app, 'live', 10, 1)
  return await withTopic('live', async page => {
    await page.getByRole('button', { name: 'Live', exact: true }).click()
    const bar = page.getByRole('group', { name: 'Live tail' })
    await bar.getByText('live', { exact: true }).waitFor()
    let produced
    const frameRate = await measureFrameRate(
      page,
      async () => (produced = await fill('rate', app, 'live', 50_000, run.scale(600))),
    )
    // The last records are still on their way.
    await wait(5_000)
    const received = Number(/([\d,]+) received/.exec(await bar.innerText())?.[1].replaceAll(',', ''))
    return {
      'live view: produced, records/s': produced.perSecond,
      'live view: records missed': produced.sent - produced.failed - received,
      'live view: frames/s': frameRate,
      'live view: memory of the UI, MB': await measurePageMb(page),
    }
  })
}

async function windows(run, { app, withTopic }) {
  const measureWith = async count => {
    if (count > 0) return await withTopic(largeTopic, () => measureWith(count - 1))
    // The histogram is still being counted when the rows are shown.
    await wait(1_000)
    return await measureCpuPercent(app, 4_000)
  }
  const many = run.scale(10, 2)
  return {
    'idle with one window, % of a core': await measureWith(1),
    [`idle with ${many} windows, % of a core`]: await measureWith(many),
  }
}

async function lists(run, { app, browser, fill }) {
  const hasRows = list => document.querySelectorAll(`[role=grid][aria-label=${list}] [role=row]`).length > 20
  const open = (page, list) =>
    shownAfter(page, { from: 'click', condition: hasRows, argument: list }, () => findTreeItem(page, list).click())
  await fill('lists', app, run.scale(10_000, 50), run.scale(2_000, 50))
  const figures = await withPage(browser, app.workbench, async page => {
    await page
      .getByRole('treeitem', { name: /^list-/ })
      .first()
      .waitFor()
    return {
      'open Topics, ms': await open(page, 'Topics'),
      'open Groups, ms': await open(page, 'Groups'),
      'with both lists: memory of the UI, MB': await measurePageMb(page),
    }
  })
  const { workbench } = await startConnectedApp(run, app.bootstrap)
  return { ...figures, 'open Topics on a new connection, ms': await withPage(browser, workbench, page => open(page, 'Topics')) }
}
