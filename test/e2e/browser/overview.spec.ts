import { expect, type Locator, type Page, test } from '@playwright/test'
import { removeDataFolder, startServe, type ServeProcess } from '../../helpers/app/serve-process.ts'
import { createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { longBrokerTimeouts } from '../../helpers/app/shared-serve.ts'
import {
  confirmShopDeletion,
  brokerRows,
  copiedText,
  expectNothingCut,
  openWorkbench,
  recordRows,
  showPage,
  typeToFind,
  workbench,
} from '../../helpers/app/browser-workbench.ts'

let serve: ServeProcess
test.beforeAll(async () => {
  serve = await startServe({ args: longBrokerTimeouts })
})
test.afterAll(async () => {
  await serve.stop()
  removeDataFolder(serve.dataFolder)
})

test.beforeEach(async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  await openWorkbench(page, serve.workbench)
  await workbench(page).openOverview()
})

test('leads in three steps from the sample shop to the code for a client', async ({ page }) => {
  const steps = page.getByRole('region', { name: 'Get started' })
  await expect(steps.getByRole('button', { name: 'Open orders' })).toBeDisabled()
  // The checklist is the only offer of the shop and of client code.
  await expect(page.getByRole('region', { name: 'Sample shop' })).toHaveCount(0)
  await expect(page.getByRole('region', { name: 'Client code' })).not.toContainText('Code for')
  await steps.getByRole('button', { name: 'Start the shop' }).click()
  await steps.getByRole('button', { name: 'Open orders' }).click()
  await expect(page.getByRole('region', { name: 'orders' })).toBeVisible()
  await test.step('follows an order across six topics, as the tutorial does', async () => {
    // The payment is produced up to a second after the shipment.
    await expect(async () => {
      await showPage(page, '#/local/topic/shipments/messages/start/oldest')
      await recordRows(page)
        .getByText(/^A-\d+$/)
        .first()
        .click({ button: 'right' })
      await page.getByRole('menuitem', { name: 'Find in all topics' }).click()
      for (const topic of ['orders', 'page-views', 'shop-log', 'payments', 'shipments', 'shop-emails'])
        await expect(recordRows(page).filter({ hasText: topic })).toBeVisible({ timeout: 5_000 })
    }).toPass()
  })
  await workbench(page).openOverview()
  await steps.getByRole('button', { name: 'Show the code' }).click()
  await page.setViewportSize({ width: 720, height: 900 })
  await expect(page.getByRole('button', { name: 'Copy snippet' })).toBeInViewport({ ratio: 1 })
  await page.setViewportSize({ width: 1440, height: 900 })
  await page.keyboard.press('Escape')
  await expect(steps).toContainText('You have seen its records')
  await steps.getByRole('button', { name: 'Hide these steps' }).click()
  await expect(steps).toBeHidden()
  await page.getByRole('button', { name: 'Stop and delete the shop' }).click()
  await confirmShopDeletion(page)
  await expect(page.getByRole('button', { name: 'Start the sample shop' })).toBeEnabled()
})

test('shows the cluster, and how to connect to it', async ({ page }) => {
  await test.step('says how the cluster is, and shows the brokers, the quorum and the features', async () => {
    await expect(page.getByRole('tabpanel').getByRole('heading', { level: 1 })).toHaveText(/^All good\. 3 brokers are running/)
    await expect(brokerRows(page).filter({ hasText: 'running' })).toHaveCount(3)
    await expect(brokerRows(page).filter({ hasText: 'Controller' })).toHaveCount(1)
    await page.getByRole('button', { name: 'Show as a list' }).click()
    const brokers = page.getByRole('table', { name: 'Brokers' })
    await expect(brokers.getByRole('row').filter({ hasText: 'running' })).toHaveCount(3)
    await expectNothingCut(page, brokers)
    await page.getByText('Quorum and features').click()
    const quorum = page.getByRole('table', { name: 'Quorum' })
    await expect(quorum.getByRole('row').filter({ hasText: 'leader' })).toHaveCount(1)
    await expect(quorum.getByRole('row').filter({ hasText: 'voter' })).toHaveCount(2)
    const features = page.getByRole('table', { name: 'Features' })
    await expect(features.getByRole('row').nth(1)).toHaveText('metadata.version4.4-IV23.7-IV2 – 4.4-IV2')
    await expect(features.getByRole('row').filter({ hasText: 'transaction.version' })).toHaveText(/20 – 2$/)
    await expectNothingCut(page, features)
    await copiesCells(page)
    await page.getByRole('button', { name: 'Show as cards' }).click()
    await expect(brokerRows(page)).toHaveCount(3)
  })

  await test.step('copies the address of the cluster, and example code', async () => {
    const copied = (button: string) => copiedText(page, () => page.getByRole('button', { name: button }).click())
    expect(await copied('Copy address')).toBe(serve.bootstrap)
    await page.getByRole('button', { name: 'Java', exact: true }).click()
    await page.getByRole('tab', { name: 'kafkajs' }).click()
    const snippet = await copied('Copy snippet')
    expect(snippet).toContain("from 'kafkajs'")
    expect(snippet).toContain("topic: 'first-steps'")
    for (const address of serve.bootstrap.split(',')) expect(snippet).toContain(address)
    await expect(page.getByLabel('kafkajs snippet')).toHaveText(snippet)
  })
})

/** Lists without a toolbar have a menu for each cell. */
async function copiesCells(page: Page): Promise<void> {
  const copied = (cell: Locator, entry: RegExp) =>
    copiedText(page, async () => {
      await cell.click({ button: 'right' })
      await page.getByRole('menuitem', { name: entry }).click()
    })
  const leader = page.getByRole('table', { name: 'Quorum' }).getByText('leader', { exact: true })
  expect(await copied(leader, /^Copy cell/)).toBe('leader')
  const host = page.getByRole('table', { name: 'Brokers' }).getByText('127.0.0.1').first()
  const column = await copied(host, /^Copy column/)
  expect(column.split('\n').toSorted()).toEqual(serve.bootstrap.split(',').toSorted())
  expect((await copied(host, /^Copy all as CSV$/)).split('\r\n')).toHaveLength(4)
}

/** Answers a call with the failure that `failureNow` returns, if any, instead of passing it on. */
async function failCalls(page: Page, name: string, failureNow: () => object | undefined): Promise<void> {
  await page.routeWebSocket('**/bridge', window => {
    const server = window.connectToServer()
    window.onMessage(message => {
      const asked = JSON.parse(String(message)) as { kind: string; id: number; name?: string }
      const failure = asked.name === name ? failureNow() : undefined
      if (failure === undefined) server.send(message)
      else window.send(JSON.stringify({ kind: 'fail', id: asked.id, failure }))
    })
  })
}

test('retries after a transient failure, and shows a lasting one', async ({ page }) => {
  // While the clock is paused, the retries never run out.
  await page.clock.setFixedTime(Date.now())
  const passing = { code: 'BROKER', message: 'the connection broke', kafkaError: 'NETWORK_EXCEPTION', retriable: true }
  const transient = [passing, passing]
  let lasting: object | undefined
  await failCalls(page, 'cluster.overview', () => transient.shift() ?? lasting)
  await page.reload()
  await expect(brokerRows(page)).toHaveCount(3)
  lasting = { code: 'BROKER', message: 'the brokers refuse it', retriable: false }
  await page.reload()
  const overview = page.getByRole('region', { name: 'Overview' })
  await expect(overview.getByRole('alert')).toContainText('the brokers refuse it')
  lasting = undefined
  // The UI retries automatically.
  await expect(page.getByRole('heading', { name: /^All good/ })).toBeVisible()
})

test('closes the streams of a hidden tab, and opens them again when it is active', async ({ page }) => {
  const open = new Map<number, string>()
  page.on('websocket', socket =>
    socket.on('framesent', ({ payload }) => {
      const sent = JSON.parse(String(payload)) as { kind: string; id: number; name: string }
      if (sent.kind === 'open') open.set(sent.id, sent.name)
      if (sent.kind === 'cancel') open.delete(sent.id)
    }),
  )
  await page.reload()
  const streams = () => [...open.values()].filter(name => /^(cluster\.rates|sampleShop\.watch|local\.watch)$/.test(name)).length
  // The shell always needs the state of the cluster.
  const ofTheShell = 1
  await expect.poll(streams).toBeGreaterThanOrEqual(3)
  await page.getByRole('tree').getByText('Topics', { exact: true }).first().click()
  await expect.poll(streams).toBe(ofTheShell)
  await workbench(page).openOverview()
  await expect.poll(streams).toBeGreaterThanOrEqual(3)
})

/** Creates the topic by writing to it, as people do when they first try a client. */
async function writeToNewTopic(topic: string): Promise<void> {
  const producer = createTestKafka(serve.bootstrap).producer()
  await producer.connect()
  await producer.send({ topic, messages: Array.from({ length: 500 }, (_, index) => ({ value: `${index}` })) })
  await producer.disconnect()
}

test('counts the first records of a new topic as written', async ({ page }) => {
  const rates: number[] = []
  page.on('websocket', socket =>
    socket.on('framereceived', ({ payload }) => {
      for (const [, rate] of String(payload).matchAll(/"recordsInPerSecond":([\d.]+)/g)) rates.push(Number(rate))
    }),
  )
  await page.reload()
  await expect(page.getByRole('contentinfo')).toContainText('0 records/s produced')
  await writeToNewTopic('orders')
  await expect.poll(() => Math.max(...rates)).toBeGreaterThan(0)
})

test('runs the sample shop next to a topic of the same name, and removes only its own', async ({ page }) => {
  const shop = page.getByRole('region', { name: 'Sample shop' })
  const tree = page.getByRole('tree')
  await expect(tree.getByText('orders', { exact: true })).toBeVisible()
  // There are records of a client already, so the first steps are hidden.
  await expect(page.getByRole('region', { name: 'Get started' })).toHaveCount(0)
  await expect(shop).toHaveCount(0)
  await page.keyboard.press('ControlOrMeta+k')
  await typeToFind(page, 'start shop')
  await page.getByRole('option', { name: 'Start the sample shop' }).click()
  await expect(shop.getByText(/[1-9][\d,]* records produced/)).toBeVisible()
  await expect(tree.getByText('payments', { exact: true })).toBeVisible()
  await test.step('shows the address and the shop without scrolling', async () => {
    for (const size of [
      { width: 1_024, height: 700 },
      { width: 1_440, height: 900 },
    ]) {
      await page.setViewportSize(size)
      await expect(page.getByRole('region', { name: 'Client code' })).toBeInViewport({ ratio: 1 })
      await expect(shop).toBeInViewport({ ratio: 1 })
    }
  })
  await shop.getByLabel('Orders per second').press('ArrowRight')
  await expect(shop.getByText('50 orders/s')).toBeVisible()
  await tree.getByText('shop-orders', { exact: true }).click()
  await expect(page.getByRole('region', { name: 'shop-orders' })).toBeVisible()
  await showShopMembers(page)
  await workbench(page).openOverview()
  await shop.getByRole('button', { name: 'Stop and delete the shop' }).click()
  const question = page.getByRole('dialog', { name: 'Stop and delete the sample shop?' })
  await expect(question).toContainText(/deletes the topics .*payments.* shop-orders.* with up to [1-9][\d,]* records/)
  await confirmShopDeletion(page)
  await expect(shop).toHaveCount(0)
  await expect(tree.getByText('shop-orders', { exact: true })).toBeHidden()
  await expect(tree.getByText('payments', { exact: true })).toBeHidden()
  await expect(tree.getByText('orders', { exact: true })).toBeVisible()
})

/** The consumers of the shop are members of their groups. They leave on request, so that the group can be reset. */
async function showShopMembers(page: Page): Promise<void> {
  await page.getByRole('tree').getByText('billing', { exact: true }).click()
  await page.getByRole('tab', { name: /^Members/ }).click()
  const members = page.getByRole('table', { name: 'Members' }).getByRole('row')
  await expect(members.filter({ hasText: /billing-[12]/ })).toHaveCount(2)
  // Only committed offsets can be reset.
  await page.getByRole('tab', { name: /^Offsets/ }).click()
  const committed = page.getByRole('grid', { name: 'Committed offsets' }).getByRole('row')
  await expect(committed.filter({ hasText: 'orders' }).first()).toBeVisible()
  await page.getByRole('tab', { name: /^Members/ }).click()
  await page.getByRole('button', { name: 'Reset offsets…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Reset offsets of billing' })
  await expect(dialog).toContainText('The group is active, so its offsets cannot be reset.')
  await dialog.getByRole('combobox', { name: 'Target' }).click()
  await page.getByRole('option', { name: 'Earliest' }).click()
  await dialog.getByRole('button', { name: /Pause the shop/ }).click()
  await expect(dialog.getByRole('button', { name: /^Apply to \d+ partitions/ })).toBeEnabled()
  await dialog.getByRole('button', { name: 'Cancel' }).click()
  await page.getByRole('button', { name: 'Resume the shop’s consumers' }).click()
  await expect(members.filter({ hasText: /billing-[12]/ })).toHaveCount(2)
}
