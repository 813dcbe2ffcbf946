import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from '@playwright/test'
import { isPortUsable } from '../../../src-main/local-cluster/port-choice.ts'
import { defaultDataDirectory } from '../../../src-main/settings/directories.ts'
import { tryReadJson, writeJsonFile } from '../../../src-main/settings/json-file.ts'
import { runningFileOf } from '../../../src-main/settings/running-file.ts'
import { hashAddress } from '../../../src-main/settings/workspace-files.ts'
import { openTabs } from '../../helpers/app/browser-workbench.ts'
import { newDataFolder, projectFolder, removeDataFolder, type ServeProcess, startServe } from '../../helpers/app/serve-process.ts'
import { type Desktop, startDesktop } from './desktop.ts'

let staging: ServeProcess
let desktop: Desktop
let scripts: string
test.beforeAll(async () => {
  scripts = newDataFolder()
  staging = await startServe({ args: ['--brokers', '1', '--no-ui', '--topic', 'orders'] })
})
test.afterEach(() => desktop.close())
test.afterAll(async () => {
  await staging.stop()
  for (const folder of [scripts, staging.dataFolder]) removeDataFolder(folder)
})

/** Scripts that pass `link` as each system does. Windows passes no other options, so there the default data directory is moved beside the script. */
const deliveries = {
  Linux: 'process.argv.push(link); await load()',
  'Linux, with a copied link': 'process.argv.push(pageLink); await load()',
  Windows: `os.homedir = () => import.meta.dirname
    syncBuiltinESMExports()
    for (const name of ['XDG_DATA_HOME', 'LOCALAPPDATA']) delete process.env[name]
    process.argv.splice(1, Infinity, '--open-url', '--', link)
    await load()`,
  'macOS, before the app is ready': `const ready = app.whenReady()
    const sent = Promise.withResolvers()
    app.whenReady = () => sent.promise.then(() => ready)
    await load()
    sent.resolve(openUrl())`,
  'macOS, after the app is ready': "app.once('browser-window-created', () => setImmediate(openUrl)); await load()",
}

function writeEntry(delivery: string): string {
  const path = join(scripts, 'entry.mjs')
  const main = pathToFileURL(join(projectFolder, 'out', 'main', 'index.js')).href
  const { clusterId } = tryReadJson(join(staging.dataFolder, 'cluster.json')) as { clusterId: string }
  const source = `import { syncBuiltinESMExports } from 'node:module'
    import os from 'node:os'
    import { app } from 'electron'
    const link = 'kafka://${staging.bootstrap}/orders'
    const pageLink = link + '?cluster=${clusterId}&show=messages&v=1'
    const load = () => import(${JSON.stringify(main)})
    const openUrl = () => app.emit('open-url', { preventDefault() {} }, link)
    process.argv.push('--brokers', '1')
    ${delivery}`
  writeFileSync(path, source)
  return path
}

function createDataFolder(): string {
  const folder = defaultDataDirectory({ platform: process.platform, home: scripts, environment: {} })
  mkdirSync(folder, { recursive: true })
  const connection = { id: 'staging', name: 'Staging', bootstrap: [staging.bootstrap], readOnly: true, colour: null }
  const profiles = [{ ...connection, security: null, registry: null }]
  const settings = { version: 1, theme: 'system', density: 'compact', timeZone: 'system', window: {}, profiles }
  writeJsonFile(join(folder, 'settings.json'), settings)
  return folder
}

const runningHeading = () => desktop.page.getByRole('heading', { name: /brokers? (is|are) running/ })

test('a link that starts the app uses the saved connection on every system, and starts no brokers', async () => {
  test.slow()
  desktop = await startDesktop({ dataFolder: createDataFolder(), entry: writeEntry('await load()') })
  await expect(runningHeading()).toBeVisible()
  for (const [system, delivery] of Object.entries(deliveries))
    await test.step(system, async () => {
      desktop = await desktop.restart('SIGTERM', writeEntry(delivery))
      await expect(desktop.page).toHaveTitle(/orders.* – Staging – /)
      await expect.poll(() => tryReadJson(runningFileOf(desktop.dataFolder))).toBeDefined()
      expect(await isPortUsable('127.0.0.1', desktop.port)).toBe(true)
      // Otherwise the next start would restore the link's tab.
      await desktop.page.evaluate("location.hash = '#/local/overview'")
      await expect(desktop.page).toHaveTitle(/^Overview – Local/)
    })
  await test.step('the next ordinary start runs the cluster', async () => {
    desktop = await desktop.restart('SIGTERM')
    await expect(runningHeading()).toBeVisible()
  })
})

test('after a start by a link, the user can start the local cluster', async () => {
  desktop = await startDesktop({ entry: writeEntry(deliveries.Linux) })
  await expect(desktop.page).toHaveTitle(new RegExp(`orders.* – ${staging.bootstrap} – `))
  expect(JSON.stringify(tryReadJson(join(desktop.dataFolder, 'settings.json')) ?? {})).not.toContain(staging.bootstrap)
  expect(await desktop.startAgain('--connection', 'local')).toContain('is already running')
  await desktop.page
    .getByRole('status')
    .getByRole('button', { name: /^Start/ })
    .click()
  await expect(runningHeading()).toBeVisible()
})

test('an address gets back the tabs and drafts that 0.6.0 or this version left there', async () => {
  test.slow()
  const dataFolder = newDataFolder()
  const fixture = join(projectFolder, 'test/fixtures/app-files/0.6.0/workspace/9c7c357cce52c075-window-1.json')
  const released = readFileSync(fixture, 'utf8').replace('127.0.0.1:39417', staging.bootstrap)
  const releasedPath = join(dataFolder, 'workspace', `${hashAddress(staging.bootstrap)}-window-1.json`)
  mkdirSync(join(dataFolder, 'workspace'))
  writeFileSync(releasedPath, released)
  const openAddress = () => writeEntry(`process.argv.push('open', '${staging.bootstrap}'); await load()`)
  const key = () => desktop.page.getByRole('textbox', { name: 'Key' }).first()
  const addressTabs = () => openTabs(desktop.page).filter({ hasNotText: 'Local' })
  const tabs = [/Overview/, /Groups/, /orders/, /Produce/]

  desktop = await startDesktop({ dataFolder, entry: openAddress() })
  await expect(addressTabs()).toHaveText(tabs)
  // Favourites and decoders are stored under this id.
  expect(desktop.page.url()).toContain('#/opened/')
  await openTabs(desktop.page).last().click()
  await desktop.page.getByRole('button', { name: 'Allow changes…' }).first().click()
  await desktop.page.getByRole('button', { name: /^Allow changes to/ }).click()
  await expect(key()).toHaveValue('left in 0.6.0')
  await key().fill('edited since')

  desktop = await desktop.restart('SIGTERM', writeEntry('await load()'))
  await expect(openTabs(desktop.page)).toHaveText([/^Overview(Local)?$/])

  desktop = await desktop.restart('SIGTERM', openAddress())
  await expect(addressTabs()).toHaveText(tabs)
  await openTabs(desktop.page).last().click()
  await desktop.page.getByRole('button', { name: 'Allow changes…' }).first().click()
  await desktop.page.getByRole('button', { name: /^Allow changes to/ }).click()
  await expect(key()).toHaveValue('edited since')
  expect(readFileSync(releasedPath, 'utf8')).toBe(released)
})

test('a link also starts the app while `serve` is using the data directory', async () => {
  const server = await startServe({ dataFolder: createDataFolder(), args: ['--brokers', '1', '--no-ui'] })
  try {
    desktop = await startDesktop({ dataFolder: server.dataFolder, entry: writeEntry(deliveries.Linux) })
    await expect(desktop.page).toHaveTitle(/orders.* – Staging – /)
    await expect(desktop.page.getByText('The local cluster is unavailable')).toBeVisible()
  } finally {
    await server.stop()
  }
})
