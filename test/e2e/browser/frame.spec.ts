// Covers: src-renderer/app/palette/ src-renderer/app/sidebar/
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, type Page } from '@playwright/test'
import { projectFolder, removeDataFolder, startServe } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { searchManual } from '../search-manual.ts'
import { forgetSettings, longBrokerTimeouts, test } from '../../helpers/app/shared-serve.ts'
import { copiedText, openWorkbench, typeToFind } from '../../helpers/app/browser-workbench.ts'

test.use({ brokers: 3 })

/** Types into the palette, and chooses its best match. */
async function doByName(page: Page, text: string, best: string): Promise<void> {
  // The palette does not open over a dialog that is still closing.
  await expect(page.getByRole('dialog')).toBeHidden()
  await page.keyboard.press('Control+k')
  await typeToFind(page, text)
  // The manual may mention an action that is still loading.
  const sections = page.getByRole('group', { name: /^(?!Best matches in the manual)/ })
  await expect(sections.getByRole('option', { selected: true })).toContainText(best)
  await page.keyboard.press('Enter')
}

test('opens a link once another tab has the token, which is in no link, cookie or lasting storage', async ({
  page,
  context,
  serve,
}) => {
  await forgetSettings(serve)
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  const link = `${new URL(serve.workbench).origin}/#/local/overview/broker/2`
  await page.goto(link)
  await expect(page.getByText('open the URL that Brokerbench printed')).toBeVisible()
  await openWorkbench(await context.newPage(), serve.workbench)
  await page.bringToFront()
  await expect(page.getByRole('listitem').filter({ hasText: 'Broker 2' }).first()).toHaveAttribute('data-active', 'true')
  expect(await copiedText(page, () => doByName(page, 'copy link', 'Copy link'))).toMatch(
    /^kafka:\/\/[\w.:]+\/\?cluster=[\w%-]+&servers=[\w.:,]+&page=overview\/broker\/2&v=1$/,
  )
  expect(await context.storageState()).toEqual({ cookies: [], origins: [] })
})

test('reveals the current page in the sidebar, and focuses its main control after the palette', async ({ page, serve }) => {
  await forgetSettings(serve)
  const workbench = await connectWorkbench(serve.workbench)
  for (const topic of ['zz-revealed-1', 'zz-revealed-2', 'zz-revealed-3', 'zz-revealed-4'])
    await workbench.call('topics.create', { connection: 'local', topic, partitions: 1, replicationFactor: 1 })
  workbench.close()
  await page.setViewportSize({ width: 1_440, height: 400 })
  await openWorkbench(page, serve.workbench)
  await doByName(page, 'zz-revealed-4', 'zz-revealed-4')
  await expect(page.getByRole('treeitem', { selected: true })).toHaveText('zz-revealed-4')
  for (const name of [/^zz-revealed-4/, /^Overview$/, /^Cluster$/])
    await expect(page.getByRole('treeitem', { name })).toBeInViewport({ ratio: 0.9 })
  for (const [text, best, control] of [
    ['Search all', 'Search all topics', page.getByRole('tabpanel').getByRole('combobox', { name: 'Query' })],
    ['Snapshots', 'Snapshots', page.getByRole('button', { name: /^Save/ })],
    ['Add a custom decoder', 'Add a custom decoder', page.getByRole('textbox', { name: 'Decoder file' })],
    ['schema folder', 'Choose the schema folder', page.getByRole('textbox', { name: /folder/i })],
    ['Server properties', 'Server properties', page.getByRole('region', { name: 'Server properties' }).locator(':focus')],
  ] as const) {
    await doByName(page, text, best)
    await expect(control).toBeFocused()
  }
  await doByName(page, 'Requests', 'Requests')
  await expect(page.getByRole('treeitem', { selected: true })).toHaveText('Clients')
  await expect(page.getByRole('tablist', { name: 'Clients' }).getByRole('tab')).toHaveText(['Map', 'Findings', 'Requests'])
  await expect(page.getByRole('searchbox', { name: 'Filter requests' })).toBeFocused()
  await page.getByRole('tab', { name: 'Requests' }).press('ArrowLeft')
  await expect(page.getByRole('tab', { name: 'Findings', selected: true })).toBeFocused()

  await test.step('arranges tabs with the keyboard alone', async () => {
    const tabs = page.getByRole('navigation', { name: 'Open tabs' })
    await doByName(page, 'revealed-4 tab local', 'zz-revealed-4')
    await expect(page).toHaveTitle(/^zz-revealed-4/)
    await doByName(page, 'side by side', 'Ctrl+\\')
    await expect(page.getByRole('tabpanel')).toHaveCount(2)
    await page.keyboard.press('Control+e')
    await expect(page).toHaveTitle(/^Findings/)
    await page.keyboard.press('Control+F6')
    await expect(page.getByRole('tree')).toBeFocused()
    await page.keyboard.press('Control+F6')
    await expect(tabs.getByRole('button', { name: 'Findings', exact: true })).toBeFocused()
    await page.keyboard.press('ContextMenu')
    await page.getByRole('menuitem', { name: 'Close other tabs' }).press('Enter')
    await expect(tabs.getByRole('button', { name: /^Close/ })).toHaveCount(1)
    await doByName(page, 'reopen', 'Reopen closed tab')
    await expect(tabs.getByRole('button', { name: /^Close/ })).toHaveCount(2)
  })
})

test('searches the manual from the palette, from its own pages and from disk', async ({ page, context, serve }) => {
  await openWorkbench(page, serve.workbench)
  await page.keyboard.press('Control+k')
  const palette = page.getByRole('dialog')
  await palette.getByRole('combobox').fill('snapshots')
  await expect(palette.getByRole('group').last()).toHaveAccessibleName('Best matches in the manual')
  await expect(palette.getByRole('option').first()).toHaveAttribute('aria-selected', 'true')
  // A word that the manual lacks must not hide the closest sections.
  await palette.getByRole('combobox').fill('weak-acks qqqxxxzzz')
  const opened = context.waitForEvent('page')
  await palette.getByRole('option', { name: /› weak-acks/ }).click()
  const manual = await opened
  await expect(manual.locator(':target')).toHaveText('weak-acks')
  await manual.waitForLoadState()
  await manual.getByRole('button', { name: 'Search' }).click()
  await searchManual(manual)

  await manual.goto(pathToFileURL(join(projectFolder, 'out', 'renderer', 'manual', 'index.html')).href)
  expect(await manual.evaluate(() => 'manualSearch' in globalThis)).toBe(false)
  await manual.keyboard.press('/')
  await searchManual(manual)
})

test('begins the actions of other pages from the palette', async ({ page }) => {
  const serve = await startServe({ args: [...longBrokerTimeouts, '--registry-port', '0'] })
  const fromElsewhere = async (text: string, best: string) => {
    await page.getByRole('tree').getByRole('button', { name: 'Search all topics' }).click()
    await doByName(page, text, best)
  }
  const expectDialog = async (name: RegExp) => {
    await expect(page.getByRole('dialog', { name })).toBeVisible()
    await page.keyboard.press('Escape')
    await expect(page.getByRole('dialog')).toBeHidden()
  }
  try {
    await openWorkbench(page, serve.workbench)
    await page.getByRole('tree').getByRole('button', { name: 'Create a topic' }).click()
    await expectDialog(/^Create topic/)
    await fromElsewhere('start shop', 'Start the sample shop')
    await expect(page.getByRole('tree').getByText('billing', { exact: true })).toBeVisible()
    await expect(page.getByRole('treeitem', { name: /^shipping-mail/ })).toBeInViewport({ ratio: 1 })
    // At its usual rate, the shop would take CPU time from every step below.
    const workbench = await connectWorkbench(serve.workbench)
    await workbench.call('sampleShop.rate', { connection: 'local', ordersPerSecond: 1 }).finally(() => workbench.close())
    expect(await page.getByRole('tree').evaluate(tree => tree.scrollHeight - tree.clientHeight)).toBe(0)
    await fromElsewhere('pause', 'Pause the sample shop')
    await expect(page.getByRole('button', { name: 'Resume consumers' })).toBeVisible()
    await fromElsewhere('secure', 'Secure this cluster')
    await expect(page.getByRole('tab', { name: 'Authentication' })).toBeVisible()
    for (const [text, best, dialog] of [
      ['learn', 'Learn what', /^Learn/],
      ['security fault', 'Add a security fault', /^Add a fault/],
      ['add acl', 'Add ACL', /ACL/],
      ['add user', 'Add user', /user/],
      ['add quota', 'Add quota', /quota/],
      ['add token', 'Add delegation token', /token/],
      ['kill broker 2', 'Kill broker 2', /^Kill broker 2/],
      ['stop broker', 'Stop broker 1', /^Stop broker 1/],
      ['wipe disk 3', 'Wipe the disk of broker 3', /broker 3/],
      ['stop cluster', 'Stop the cluster', /cluster/],
      ['reset cluster', 'Reset the local cluster', /^Reset/],
      ['delete sample shop', 'Stop and delete the sample shop', /sample shop/],
      ['delete group billing', 'Delete group billing', /^Delete group/],
      ['new group', 'Set offsets for a new group', /group/],
      ['new schema', 'New schema', /schema/i],
      ['delete schema payments', 'Delete schema payments-value', /^Delete subject/],
      ['paste settings', 'Paste client settings', /connection/i],
      ['plaintext listener', 'Close or open the plaintext listener', /listener/],
      ['save snapshot', 'Save a snapshot', /^Save/],
      ['take slice', 'Take a slice of this cluster', /slice|cluster/],
      ['open bundle', 'Open a bundle', /^Open/],
      ['notices', 'Notices', /^Notices/],
    ] as const) {
      await fromElsewhere(text, best)
      await expectDialog(dialog)
    }
    await fromElsewhere('add broker', 'Add broker')
    await fromElsewhere('kill broker 4', 'Kill broker 4')
    await page.getByRole('dialog').getByRole('button', { name: 'Kill broker 4' }).click()
    await expect(page.getByText('killed', { exact: true })).toBeVisible()
    await fromElsewhere('start broker', 'Start broker 4')
    await expect(page.getByRole('button', { name: /^Connection Local/ })).toHaveText(/Local\s*4 brokers/)
  } finally {
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  }
})
