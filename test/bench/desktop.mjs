// Start, memory and exit of the packaged app.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { chromium } from 'playwright-core'
import { findElectron } from '../../src-main/setup/electron-runtime.mjs'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { findDisplay } from '../setup/requirements.mjs'
import { startDisplay } from '../setup/suites.mjs'
import { startApp } from './desktop-app.mjs'
import { findMedians, prefixLabels, repeat } from './measure.mjs'

const say = text => process.stdout.write(`${text}\n`)

export const parts = { starts }

/** Returns a function that starts the app, always with the same data directory. */
export async function prepare(run) {
  const xvfb = findDisplay()
  if (xvfb.reason) throw new Error(xvfb.reason)
  const program = run.options.program ?? packageApp(run.scratch)
  const display = xvfb.path && (await startDisplay(xvfb.path))
  run.defer(() => display?.stop())
  return () => startApp(program, run.scratch, display ? { DISPLAY: display.display } : {})
}

function packageApp(folder) {
  const electron = findElectron({ say })
  if (electron.reason) throw new Error(electron.reason)
  const runtime = dirname(electron.path)
  const version = readFileSync(join(runtime, 'version'), 'utf8').trim().replace(/^v/, '')
  say(`Packaging with Electron ${version} …`)
  const args = [`-c.electronDist=${runtime}`, `-c.electronVersion=${version}`, `-c.directories.output=${folder}`]
  const script = join(projectFolder, 'packaging', 'build-installers.mjs')
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, '--linux', 'dir', ...args], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${stdout}${stderr}`)
  const unpacked = readdirSync(folder).find(name => name.endsWith('-unpacked'))
  return join(folder, unpacked, 'brokerbench')
}

async function starts(run, start) {
  const measureStart = async measure => {
    const app = await start()
    const figures = await measure(app).catch(async error => {
      await app.quit()
      throw error
    })
    const quitMs = await app.quit()
    return {
      'click to window, ms': app.windowMs,
      'click to three brokers, ms': app.brokersMs,
      ...figures,
      'quitting, ms': quitMs,
    }
  }
  const first = await measureStart(async app => ({
    'click to the first record, ms': (await seeOwnRecord(app.address)) - app.clickedAtMs,
  }))
  const later = await repeat(run.scale(3), () => measureStart(app => wait(run.scale(12_000)).then(app.readMemory)))
  return { ...prefixLabels('first start', first), ...prefixLabels('later starts', findMedians(later)) }
}

async function seeOwnRecord(address) {
  const browser = await chromium.connectOverCDP(address)
  const [page] = browser.contexts()[0].pages()
  page.setDefaultTimeout(60_000)
  const click = (name, within = page) => within.getByRole('button', { name }).first().click()
  const inTree = text => page.getByRole('tree').getByText(text, { exact: true }).first().click()
  await inTree('Topics')
  await click('Create topic')
  const dialog = page.getByRole('dialog', { name: 'Create topic' })
  await dialog.getByRole('textbox', { name: 'Topic name' }).fill('first')
  await click('Create topic', dialog)
  await inTree('first')
  await click('Produce')
  await page.getByRole('textbox', { name: 'Key' }).fill('my-own-key')
  await click('Send record')
  await page
    .getByText(/offset \d+/i)
    .first()
    .waitFor()
  await inTree('first')
  await page.getByRole('grid', { name: 'Messages' }).getByText('my-own-key').first().waitFor()
  const seenAtMs = Date.now()
  await inTree('Overview')
  // The tabs are saved a moment later, and the next starts need the overview.
  await wait(600)
  await browser.close()
  return seenAtMs
}
