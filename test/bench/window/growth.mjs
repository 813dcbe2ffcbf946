// What must not become slow when there is more of something: windows, partitions, or records before the newest ones.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import { projectFolder } from '../../../src-main/setup/steps.mjs'
import { appCpuSeconds, appMegabytes } from './app-cost.mjs'
import { openPage, shownAfter } from './browser.mjs'
import { goTo, openTopic, timeScan, timeSeeks, topic } from './records.mjs'

const [windows, restMs, seeks, pageWithinMs] = [10, 4_000, 3, 1_000]

export async function measureBrowse({ bootstrap }, figures) {
  figures.heading('browse, with the start of its process')
  const timed = async (...args) => {
    const command = [join(projectFolder, 'out', 'main', 'kafka-commands.js'), 'browse', topic, '-b', bootstrap, ...args]
    const startMs = performance.now()
    await promisify(execFile)(process.execPath, command)
    return performance.now() - startMs
  }
  const plainMs = await timed('--newest', '20')
  figures.plain('--newest 20', plainMs, 'ms')
  figures.atMost(
    '--newest 20 --text, the newest records match',
    await timed('--newest', '20', '--text', 'paid'),
    'ms',
    Math.round(plainMs * 2),
  )
  figures.plain('--newest 20 --text, the whole topic has fewer', await timed('--newest', '20', '--text', 'needle-'), 'ms')
}

export async function measureWindows(browser, cluster, figures, filled) {
  figures.heading(`${windows} windows on the messages of a topic`)
  const pages = []
  for (let count = 1; count <= windows; count += 1) {
    const startMs = performance.now()
    const page = await openPage(browser, cluster.workbench)
    await openTopic(page, topic)
    pages.push(page)
    if (count > 1 && count < windows) continue
    figures.plain(`window ${count}: from the address to the records`, performance.now() - startMs, 'ms')
    figures.plain(`with ${count}: the app at rest`, await restingShare(cluster.processId), '% of a core')
    figures.plain(`with ${count}: memory of the app`, appMegabytes(cluster.processId), 'MB')
  }
  figures.times(`time seek in one of ${windows}`, await timeSeeks(pages[0], filled, seeks), 150)
  for (const page of pages) await page.context().close()
}

async function restingShare(processId) {
  // The histogram is still being counted when the rows are there.
  await wait(1_000)
  const before = appCpuSeconds(processId)
  await wait(restMs)
  return ((appCpuSeconds(processId) - before) * 100_000) / restMs
}

const hasRows = cell => document.querySelector(`[role=tabpanel]:not([hidden]) ${cell}`) !== null

/** Pages, each with a cell that the one before does not have. */
const widePages = {
  'group/wide': ':is(td, [role=cell])',
  'topic/wide/keys': '[role=gridcell]',
  'topic/wide/partitions': ':is(td, [role=cell])',
  'topic/wide/messages': '[role=gridcell]',
}

/** `wide` is a topic of 1,000 partitions, and a group on all of them. */
export async function measureWide(browser, cluster, figures, filled) {
  figures.heading(`${filled.count} records over 1,000 partitions`)
  const page = await openPage(browser, cluster.workbench)
  await page.getByRole('tree').getByText('wide', { exact: true }).nth(1).waitFor()
  await goTo(page, 'trace')
  await page.waitForFunction(`!(${hasRows})('td')`)
  for (const [address, cell] of Object.entries(widePages)) {
    const shownMs = await shownAfter(page, { from: 'hashchange', condition: hasRows, argument: cell }, () => goTo(page, address))
    figures.atMost(`${address}: from the address to the first rows`, shownMs, 'ms', pageWithinMs)
  }
  figures.times('time seek', await timeSeeks(page, filled, seeks), pageWithinMs)
  figures.plain('scan for a rare string', filled.count / ((await timeScan(page)) / 1_000), 'records/s')
  await page.context().close()
}
