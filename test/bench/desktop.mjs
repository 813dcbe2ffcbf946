// `npm run bench:desktop`: start, memory and end of the packaged program on Linux, and the size of the installers in `dist`.
// `--program PATH` measures a program that is installed or unpacked already.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { chromium } from 'playwright-core'
import { ensureBuild, ensureDependencies, fail, projectFolder } from '../../src-main/setup/steps.mjs'
import { findElectron } from '../../src-main/setup/electron-runtime.mjs'
import { findDisplay } from '../setup/requirements.mjs'
import { startDisplay } from '../setup/suites.mjs'
import { startProgram } from './desktop/started-program.mjs'
import { newFigures } from './window/measured.mjs'

const laterStarts = 3
const restMs = 12_000
const say = text => process.stdout.write(`${text}\n`)
if (process.platform !== 'linux') fail('This reads memory and processor time from /proc, which only Linux has.')
const { values } = parseArgs({ options: { program: { type: 'string' } } })
const xvfb = findDisplay()
if (xvfb.reason) fail(xvfb.reason)
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
const display = xvfb.path && (await startDisplay(xvfb.path))
const figures = newFigures()
try {
  const program = values.program ?? packaged()
  const start = () => startProgram(program, folder, display ? { DISPLAY: display.display } : {})
  await firstStart(start)
  await nextStarts(start)
  installerSizes(join(projectFolder, 'dist'))
  figures.close()
} finally {
  display?.stop()
  rmSync(folder, { recursive: true, force: true })
}

function packaged() {
  ensureDependencies(say)
  ensureBuild(say)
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

async function firstStart(start) {
  figures.heading('The first start, with an empty data directory')
  const started = await start()
  try {
    figures.atMost('click to window', started.windowMs, 'ms', 1_500)
    figures.atMost('click to three brokers in it', started.brokersMs, 'ms', 2_500)
    const seenAtMs = await seeOwnRecord(started.address)
    figures.atMost('click to the first own record, by a script that does not think', seenAtMs - started.clickedAtMs, 'ms', 10_000)
  } finally {
    await started.quit()
  }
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
  await pause(600)
  await browser.close()
  return seenAtMs
}

async function nextStarts(start) {
  const runs = []
  for (let run = 1; run <= laterStarts; run += 1) {
    const started = await start()
    const used = started.processes()
    await pause(run === laterStarts ? restMs : 500)
    const atRest = started.processes()
    runs.push({ ...started, used, atRest, ...(await started.quit()) })
  }
  const each = name => runs.map(run => run[name])
  figures.heading('Later starts')
  figures.times('click to window', each('windowMs'), 1_500)
  figures.times('click to three brokers in it', each('brokersMs'), 2_000)
  figures.times('quitting', each('quitMs'), 1_000)
  figures.equal('starts that did not end with status 0', each('status').filter(status => status !== 0).length, '', 0)
  const mean = each('used')
    .flat()
    .map(it => ({ ...it, processorMs: it.processorMs / laterStarts }))
  figures.plain('processor time until the brokers are shown', sum(mean, 'processorMs'), 'ms')
  byPart(mean, 'processorMs', 'ms')
  const { atRest } = runs.at(-1)
  figures.atMost(`memory after ${restMs / 1_000} s at rest, shared pages counted once`, sum(atRest, 'megabytes'), 'MB', 350)
  byPart(atRest, 'megabytes', 'MB')
  figures.plain('  of all that, files that the system can drop and read again', sum(atRest, 'fileMegabytes'), 'MB')
}

function sum(processes, name) {
  return processes.reduce((total, it) => total + it[name], 0)
}

function byPart(processes, name, unit) {
  for (const part of new Set(processes.map(it => it.part)))
    figures.plain(
      `  ${part}`,
      sum(
        processes.filter(it => it.part === part),
        name,
      ),
      unit,
    )
}

function installerSizes(dist) {
  const names = existsSync(dist) ? readdirSync(dist).filter(name => /\.(AppImage|deb|rpm|dmg|exe)$/.test(name)) : []
  figures.heading(names.length === 0 ? 'No installers in dist: `node packaging/build-installers.mjs` builds them' : 'Installers')
  for (const name of names) figures.atMost(name, statSync(join(dist, name)).size / 1e6, 'MB', 80)
}
