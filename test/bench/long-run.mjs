// The memory of the packaged app during an hour with the sample shop and Live, beside a blank Electron app. No garbage collection is
// forced, and no debugger stays attached: it would keep objects alive.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { chromium } from 'playwright-core'
import { median } from '../helpers/benchmarks/measure.mjs'

export { prepare } from './desktop.mjs'
export const caption = 'shows the sample shop in *Live*, and measures private memory beyond a blank Electron app.'
export const parts = { shop }

const minuteMs = 60_000
const say = text => process.stdout.write(`${text}\n`)

async function shop(run, { startOurs, startBlank }) {
  const folder = mkdtempSync(join(run.scratch, 'long-run-'))
  const blank = await startBlank(folder)
  run.defer(blank.quit)
  await wait(run.scale(30_000))
  const blankMemory = blank.readMemory()
  await blank.quit()
  const app = await startOurs(folder)
  run.defer(app.quit)
  await withPage(app, openLive)
  const minutes = run.scale(60)
  const added = await sampleMemory(app, blankMemory, minutes)
  // Garbage collection makes single samples jump, so periods are compared by their medians.
  const medianBefore = minute => median(added.slice(Math.max(0, minute - 9), minute + 1))
  if (!((await withPage(app, readReceived)) > 0)) throw new Error('Live received no records')
  return {
    'memory after half an hour, MB': medianBefore(Math.floor(minutes / 2)),
    'memory after an hour, MB': medianBefore(minutes),
  }
}

/** Prints a line every minute, and returns the totals. */
async function sampleMemory(app, blankMemory, minutes) {
  const startMs = performance.now()
  const totals = []
  for (let minute = 0; minute <= minutes; minute++) {
    await wait(Math.max(0, startMs + minute * minuteMs - performance.now()))
    const { privateMb, privateMbByRole } = app.readMemory()
    const roles = Object.entries(privateMbByRole).map(
      ([role, megabytes]) => `${role} ${Math.round(megabytes - blankMemory.privateMbByRole[role])}`,
    )
    totals.push(privateMb - blankMemory.privateMb)
    say(`minute ${minute}: we add ${Math.round(totals.at(-1))} MB (${roles.join(', ')})`)
  }
  return totals
}

async function withPage(app, action) {
  const browser = await chromium.connectOverCDP(app.address)
  try {
    const [page] = browser.contexts()[0].pages()
    page.setDefaultTimeout(120_000)
    return await action(page)
  } finally {
    await browser.close()
  }
}

async function openLive(page) {
  const steps = page.getByRole('region', { name: 'Get started' })
  await steps.getByRole('button', { name: 'Start the shop' }).click()
  await steps.getByRole('button', { name: 'Open orders' }).click()
  await page.getByRole('button', { name: 'Live', exact: true }).click()
  await page.getByRole('group', { name: 'Live tail' }).getByText('live', { exact: true }).waitFor()
}

async function readReceived(page) {
  const text = await page.getByRole('group', { name: 'Live tail' }).innerText()
  return Number(/([\d,]+) received/.exec(text)?.[1].replaceAll(',', ''))
}
