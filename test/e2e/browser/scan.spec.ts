import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from '@playwright/test'
import type { Locator, Page } from '@playwright/test'
import type { ServeProcess } from '../../helpers/app/serve-process.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { forgetSettings, test } from '../../helpers/app/shared-serve.ts'
import { hurriedFilters, slowFilter } from '../slow-filter.ts'
import {
  copiedText,
  inspector,
  messagesTable,
  openWorkbench,
  positionButton,
  queryInput,
  recordRows,
  searchField,
  searchProgress,
  workbench,
} from '../../helpers/app/browser-workbench.ts'

const orderCount = 1_200
const manyCount = 20_000
const hostile = '<img src=x onerror=alert(1)>'
let server: ServeProcess

test.beforeAll(async ({ serve }) => {
  server = serve
  await fill(serve.bootstrap)
})
// A restored tab has the search of the test before, if its window had the time to save it.
test.beforeEach(({ serve }) => forgetSettings(serve))

const sales = Array.from({ length: orderCount }, (_, index) => ({
  key: `K-${index}`,
  value: JSON.stringify({
    id: `A-${index}`,
    total: index / 10,
    status: index % 400 === 7 ? 'open' : 'paid',
    note: index === 777 ? hostile : 'n',
  }),
  headers: index % 300 === 5 ? { carrier: 'dhl' } : {},
}))

function order(id: string, city: string, daysAgo: number) {
  const date = new Date()
  return { value: JSON.stringify({ id, customer: { city } }), timestamp: String(date.setDate(date.getDate() - daysAgo)) }
}

async function fill(bootstrap: string): Promise<void> {
  const kafka = createTestKafka(bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  const topic = (name: string, numPartitions: number) => ({ topic: name, numPartitions, replicationFactor: 1 })
  await createTopics(admin, [topic('sales', 3), topic('many', 2), topic('copy', 3), topic('orders', 1)])
  await producer.send({ topic: 'orders', messages: [order('W-1', 'Lyon', 1), order('W-2', 'Turin', 1), order('W-3', 'Lyon', 0)] })
  await producer.send({ topic: 'sales', messages: sales })
  const many = Array.from({ length: manyCount }, (_, index) => ({
    key: `${index}`,
    value: `record ${index}`,
    partition: index % 2,
  }))
  await producer.send({ topic: 'many', messages: many })
  await Promise.all([admin.disconnect(), producer.disconnect()])
}

async function open(page: Page, topic: string): Promise<void> {
  await openWorkbench(page, server.workbench)
  await workbench(page).openMessages(topic)
}
const found = (page: Page, count: string): Locator => page.getByRole('status').filter({ hasText: new RegExp(`^${count} found$`) })
const scanButton = (page: Page): Locator => searchField(page).getByRole('button', { name: 'Search', exact: true })
const stoppedEarly = (page: Page): Locator => page.getByRole('status').filter({ hasText: 'The search stopped early' })

const openViews = (page: Page): Promise<void> => page.getByRole('button', { name: /^Saved views/ }).click()

async function saveView(page: Page, name: string): Promise<void> {
  await openViews(page)
  await page.getByRole('menuitem', { name: 'Save this view' }).click()
  await page.getByRole('textbox', { name: 'Name' }).fill(name)
  await page.keyboard.press('Enter')
  await expect(page.getByRole('dialog')).toBeHidden()
}

const fillIn = (page: Page, text: string) => queryInput(page).fill(text)
const typeExpression = (page: Page, expression: string) => fillIn(page, `js: ${expression}`)

/** The keys of the rows on screen. Use it only for short lists. */
const keysFound = async (page: Page): Promise<string[]> => {
  const rows = await messagesTable(page).getByRole('row').allTextContents()
  return rows.flatMap(text => /K-\d+/.exec(text)?.[0] ?? []).toSorted()
}

test('searches a topic with valid and invalid queries', async ({ page }) => {
  await open(page, 'sales')

  await test.step('finds exactly the matching records with every kind of term', async () => {
    const cases: readonly (readonly [string, readonly string[]])[] = [
      ['"A-99"', ['K-99']],
      [String.raw`/"id":"A-1{3}\d"/`, range(1110, 1120)],
      ['key:K-119*', ['K-119', ...range(1190, 1200)]],
      ['header.carrier:* total>50', ['K-605', 'K-905']],
    ]
    for (const [query, keys] of cases) {
      await fillIn(page, query)
      await scanButton(page).click()
      await expect(searchProgress(page)).toContainText('Done')
      await expect(found(page, String(keys.length))).toBeVisible()
      await expect.poll(() => keysFound(page)).toEqual([...keys].toSorted())
    }
    await typeExpression(page, "value.total > 119.5 && headers.carrier !== 'dhl'")
    await scanButton(page).click()
    await expect.poll(() => keysFound(page)).toEqual(range(1196, 1200).toSorted())
    await expect(searchProgress(page)).toContainText('1,200 records searched')
    await searchProgress(page).getByRole('button', { name: 'Done' }).click()
    await expect(page.getByRole('dialog', { name: 'Search details' }).getByRole('row')).toHaveCount(4)
    await page.keyboard.press('Escape')
  })

  await test.step('explains an invalid query, and one without matches', async () => {
    await workbench(page).search('"A-777"')
    await expect(found(page, '1')).toBeVisible()
    await expect(messagesTable(page).getByText(hostile).first()).toBeVisible()
    await expect(page.locator('img')).toHaveCount(0)
    await fillIn(page, 'paid /(/')
    await expect(page.getByRole('alert')).toContainText('unterminated group')
    await expect(searchField(page).locator('[data-error]')).toHaveText('/(/')
    await expect(scanButton(page)).toBeHidden()
    await workbench(page).search('statsu:payd')
    await page.getByRole('button', { name: 'Use status' }).click()
    await page.getByRole('button', { name: 'Use status:paid' }).click()
    await expect(page.getByRole('group', { name: 'Terms of the query' })).toContainText(/status is paid [≈>]?\d\d+%/)
    await typeExpression(page, 'value.total >')
    await scanButton(page).click()
    await expect(stoppedEarly(page)).toContainText('expression:')
  })

  await test.step('stops a filter that never ends, without affecting anything else', async () => {
    await typeExpression(page, '(() => { for (;;); })()')
    await scanButton(page).click()
    await page.getByRole('tab', { name: 'Settings' }).click()
    await page.getByRole('tab', { name: 'Messages' }).click()
    await expect(stoppedEarly(page)).toContainText('took more than 3 s for one record')
    await expect(searchProgress(page).getByRole('button', { name: 'Resume' })).toHaveCount(0)
    await page.getByRole('button', { name: 'Clear the search' }).click()
    await expect(messagesTable(page).getByRole('row').nth(1)).toBeVisible()
  })

  await test.step('searches again when the position or an option changes, and filters matches and rows while the user types', async () => {
    await fillIn(page, 'open')
    await expect(searchField(page).getByRole('status')).toHaveText(/^\d of \d+ loaded$/)
    await workbench(page).search('open')
    await expect(found(page, '3')).toBeVisible()
    await fillIn(page, 'open K-407')
    await expect(searchField(page).getByRole('status')).toHaveText('1 of 3 matches')
    await expect(messagesTable(page).locator('mark').first()).toHaveText('K-407')
    await workbench(page).search('OPEN')
    await expect(found(page, '3')).toBeVisible()
    await searchField(page).getByRole('button', { name: 'Match case' }).click()
    await expect(queryInput(page)).toBeFocused()
    await expect(found(page, '0')).toBeVisible()
    await workbench(page).search('open')
    await expect(found(page, '3')).toBeVisible()
    await workbench(page).startAt('At time', '2099-01-01')
    await expect(found(page, '0')).toBeVisible()
    expect(await keysFound(page)).toEqual([])
    await page.getByRole('button', { name: 'Search the whole topic' }).click()
    await expect(found(page, '3')).toBeVisible()
    await expect(page).toHaveURL(/messages\/query\/open\/case\/match$/)
  })
})

test('keeps its work while the user looks elsewhere', async ({ page }) => {
  let scanCount = 0
  page.on('websocket', socket => socket.on('framesent', ({ payload }) => (scanCount += Number(payload.includes('records.scan')))))
  await openWorkbench(page, server.workbench)
  const preview = (topic: string) => page.getByRole('tree').getByText(topic, { exact: true }).click()

  await test.step('a click in the sidebar discards neither the position, the filter nor the selection', async () => {
    await preview('sales')
    await workbench(page).startAt('Last hour')
    await fillIn(page, 'paid')
    await recordRows(page).nth(3).click()
    await preview('orders')
    await expect(page).toHaveURL(/orders\/messages$/)
    await expect(recordRows(page)).toHaveCount(4)
    await preview('sales')
    await expect(positionButton(page)).toHaveText('Last hour')
    await expect(queryInput(page)).toHaveValue('paid')
    await expect(recordRows(page).nth(3)).toHaveAttribute('aria-selected', 'true')
  })

  for (const [start, width] of [
    ['Oldest', 1_440],
    ['Newest', 1_024],
  ] as const)
    await test.step(`Back returns from the surrounding records to the same matches at ${width} px`, async () => {
      await page.setViewportSize({ width, height: 900 })
      await workbench(page).startAt(start)
      await workbench(page).search('total<12')
      await expect(found(page, '120')).toBeVisible()
      await expect(searchProgress(page)).toContainText('Done')
      await recordRows(page).nth(3).click()
      await messagesTable(page).evaluate(grid => grid.scrollTo({ top: 1_111 }))
      await expect(messagesTable(page).getByRole('row', { selected: true })).toHaveCount(0)
      const match = await recordRows(page).nth(13).locator('[data-column=key]').innerText()
      const scansBefore = scanCount
      await recordRows(page).nth(13).click({ button: 'right' })
      await page.getByRole('menuitem', { name: 'Show surrounding records' }).click()
      await expect(positionButton(page)).toHaveText(/^Around/)
      await page.goBack()
      await expect(found(page, '120')).toBeVisible()
      await expect(messagesTable(page).getByRole('row', { selected: true })).toContainText(match)
      await expect(messagesTable(page)).toHaveJSProperty('scrollTop', 1_111)
      expect([scansBefore > 0, scanCount]).toEqual([true, scansBefore])
    })
})

const range = (from: number, to: number): string[] => Array.from({ length: to - from }, (_, index) => `K-${from + index}`)

test("finds yesterday's order by a nested field with one typed line and one click", async ({ page }) => {
  await openWorkbench(page, server.workbench)
  await expect(page.getByRole('tree')).toContainText('orders')
  const clicks = await page.evaluateHandle(() => {
    const counter = { count: 0 }
    document.addEventListener('pointerdown', () => (counter.count += 1), true)
    return counter
  })
  await page.getByRole('tree').getByText('orders', { exact: true }).click()
  await expect(recordRows(page)).toHaveCount(4)
  await page.keyboard.type('/cit')
  await expect(page.getByRole('option')).toHaveText([/^customer\.city/])
  await page.keyboard.press('Tab')
  await expect(page.getByRole('option')).toHaveText([/^Lyon/, /^Turin/])
  await expect(recordRows(page)).toHaveCount(4)
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('Enter')
  await expect(searchField(page).getByRole('status')).toHaveText('2 of 3 loaded')
  await page.keyboard.type('timestamp:yesterday\n')
  await expect(queryInput(page)).toHaveValue('customer.city:Lyon timestamp:yesterday')
  await expect(found(page, '1')).toBeVisible()
  await expect(page.getByRole('columnheader', { name: 'customer.city' })).toBeVisible()
  await page.keyboard.press('ArrowDown')
  await expect(inspector(page)).toContainText('W-1')
  expect(await clicks.jsonValue()).toEqual({ count: 1 })
  await page.getByRole('button', { name: 'Clear the search' }).click()
  await workbench(page).startAt('At time', 'yesterday 00:00')
  await expect(positionButton(page)).toHaveText(/^From \d{4}-\d\d-\d\d/)
  await expect(page.getByRole('columnheader', { name: 'customer.city' })).toBeHidden()
})

test('keeps saved views and the query after a reload, and searches again', async ({ page }) => {
  await open(page, 'many')
  await typeExpression(page, slowFilter('false', { every: 5 }))
  await saveView(page, 'slow one')
  await openViews(page)
  await page.getByRole('menuitem', { name: 'slow one' }).click()
  // Code from the file waits for Enter.
  await expect(page.getByRole('button', { name: 'Saved views: slow one' })).toBeVisible()
  await expect(searchField(page).getByRole('button', { name: 'Search', exact: true })).toBeVisible()
  await page.keyboard.press('Enter')
  await expect(searchField(page)).toContainText(/in [1-9][\d,]* records/)
  await expect(page.getByRole('contentinfo')).toContainText('searching many')
  await page.reload()
  await expect(searchField(page)).toContainText(/in [1-9][\d,]* records/)
  await expect(page.getByRole('contentinfo')).toContainText('searching many')
  await page.getByRole('contentinfo').getByRole('button', { name: 'Cancel searching many' }).click()
  await expect(searchProgress(page)).toContainText('Stopped.')
  await openViews(page)
  await expect(page.getByRole('menuitem', { name: /^slow one/ })).toBeVisible()
})

test('saves a view, and opens it from the palette and from a link', async ({ page }) => {
  await open(page, 'sales')
  await workbench(page).startAt('At time', '-6h')
  await workbench(page).search('status:open')
  const total = page.getByRole('columnheader', { name: 'total' })
  await expect(found(page, '3')).toBeVisible()
  await total.click()
  await total.click()
  await saveView(page, 'Open sales')
  expect(readFileSync(join(server.dataFolder, 'saved.yaml'), 'utf8')).toMatch(/from: -6h\n.*order: total desc/s)
  const expectView = async () => {
    await expect(page.getByRole('button', { name: 'Saved views: Open sales' })).toBeVisible()
    await expect(recordRows(page)).toContainText(['total', 'K-807', 'K-407', 'K-7'])
  }

  await workbench(page).openMessages('copy')
  await page.keyboard.press('Control+k')
  await page.getByRole('dialog').getByRole('combobox').fill('open sal')
  await page.getByRole('option', { name: 'Open sales' }).click()
  await expectView()
  await page.reload()
  await expectView()
  await workbench(page).search('A-777')
  await expect(found(page, '1')).toBeVisible()
  await page.evaluate(() => void (location.hash = '#/local/topic/sales/messages/view/Open%20sales'))
  await expectView()
})

test('imports an export into another topic with the same records', async ({ page }) => {
  const file = join(server.dataFolder, 'exports', 'sales.raw.jsonl')
  await open(page, 'sales')
  await exportRaw(page, 'sales', '/proc/nowhere/x.raw.jsonl')
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('cannot be written')
  await page.getByRole('button', { name: 'Edit and retry' }).click()
  await page.getByRole('textbox', { name: 'File' }).fill('sales.raw.jsonl')
  await page.getByRole('dialog').getByRole('button', { name: 'Export', exact: true }).click()
  await expect(page.getByLabel('Written to')).toHaveText(file)
  await page.getByRole('button', { name: 'Done' }).click()
  // The second export to the same file has to be confirmed.
  await exportRaw(page, 'sales', 'sales.raw.jsonl')
  await expect(page.getByRole('alert').filter({ hasText: 'already exists' }).first()).toBeVisible()
  await page.getByRole('button', { name: 'Replace it' }).click()
  await page.getByRole('button', { name: 'Done' }).click()

  await page.getByRole('tree').getByText('copy', { exact: true }).first().click()
  await expect(page.getByText('copy is empty')).toBeVisible()
  await transferEntry(page, 'Import…')
  const dialog = page.getByRole('dialog', { name: 'Import into copy' })
  await dialog.getByRole('combobox', { name: 'File' }).fill('sales.raw.jsonl')
  await expect(dialog.getByRole('combobox', { name: 'Format' })).toContainText('Raw')
  await dialog.getByRole('button', { name: 'Import' }).click()
  await expect(dialog).toContainText('All records were acknowledged')
  await dialog.getByRole('button', { name: 'Done' }).click()
  await exportRaw(page, 'copy', 'copy.raw.jsonl')
  await expect(page.getByLabel('Written to')).toHaveText(file.replace('sales.raw', 'copy.raw'))
  const lines = (path: string) => readFileSync(path, 'utf8').trim().split('\n').toSorted()
  expect(lines(file)).toHaveLength(orderCount)
  expect(lines(file.replace('sales.raw', 'copy.raw'))).toEqual(lines(file))

  await test.step('previews a file that is dropped on the page', async () => {
    await page.getByRole('button', { name: 'Done' }).click()
    const dataTransfer = await page.evaluateHandle(() => {
      const transfer = new DataTransfer()
      transfer.items.add(new File(['key,value\na,1\nb,2\n'], 'dropped.csv'))
      return transfer
    })
    await messagesTable(page).dispatchEvent('drop', { dataTransfer })
    await expect(dialog.getByRole('button', { name: 'Import 2 records' })).toBeEnabled()
  })
})

const activePanel = (page: Page): Locator => page.getByRole('tabpanel').filter({ visible: true })

async function transferEntry(page: Page, name: string): Promise<void> {
  await activePanel(page).getByRole('button', { name: 'Export and import' }).click()
  await page.getByRole('menuitem', { name }).click()
}

async function exportRaw(page: Page, topic: string, name: string): Promise<void> {
  await transferEntry(page, 'Export…')
  const dialog = page.getByRole('dialog', { name: `Export ${topic}` })
  await dialog.getByRole('radio', { name: 'The whole topic' }).check()
  await dialog.getByRole('radio', { name: 'For importing' }).check()
  await dialog.getByRole('textbox', { name: 'File' }).fill(name)
  await dialog.getByRole('button', { name: 'Export', exact: true }).click()
}

test('opens searches from links', async ({ page }) => {
  await open(page, 'sales')

  await test.step('starts the search that a link names, and keeps the next one in the address', async () => {
    await page.evaluate(() => void (location.hash = '#/local/topic/sales/messages/query/open'))
    await expect(found(page, '3')).toBeVisible()
    await workbench(page).search('A-777')
    await expect(page).toHaveURL(/\/query\/A-777$/)
    await expect(found(page, '1')).toBeVisible()
    await expect(searchProgress(page)).toContainText('Done')
    // No page of records is loaded here, for which the histogram could wait.
    await page.reload()
    await expect(page.getByRole('slider', { name: 'Records over time' })).toBeVisible()
    await page.evaluate(() => void (location.hash = '#/local/topic/sales/messages/query/open%20js:%20false'))
    await expect(page.getByText('The JavaScript in this link was ignored')).toBeVisible()
    await expect(found(page, '3')).toBeVisible()
  })

  await test.step('fits the bar and the line under the table into the window, however crowded', async () => {
    const view = `start/between/from/1000/until/4000000000000/partitions/0,2/isolation/read-uncommitted/markers/shown`
    await page.evaluate(hash => void (location.hash = hash), `#/local/topic/sales/messages/${view}/query/${'long'.repeat(80)}`)
    await expect(found(page, '0')).toBeVisible()
    for (const width of [1_440, 1_024, 720]) {
      await page.setViewportSize({ width, height: 800 })
      // The query takes up to five lines, and its buttons another.
      for (const [name, maxPx] of [
        ['Reading options', 150],
        ['About these rows', 48],
      ] as const) {
        const line = page.getByRole('group', { name })
        await expect.poll(() => line.evaluate(it => it.scrollWidth - it.clientWidth)).toBe(0)
        expect(await line.evaluate(it => it.clientHeight)).toBeLessThanOrEqual(maxPx)
      }
      expect(await searchField(page).evaluate(it => it.scrollWidth - it.clientWidth)).toBe(0)
      expect((await queryInput(page).boundingBox())?.width).toBeGreaterThan(60)
    }
  })
})

test('replaces, limits, stops and resumes a long search', async ({ page }) => {
  const filters = await hurriedFilters(page)
  await open(page, 'many')

  await test.step('does not show the matches of a running search under another search', async () => {
    await typeExpression(page, slowFilter('offset % 50 === 0', { every: 50 }))
    await scanButton(page).click()
    await expect(found(page, '[1-9]\\d*')).toBeVisible()
    await fillIn(page, 'record')
    await expect(page.getByRole('contentinfo')).not.toContainText('searching many')
    await expect(found(page, '\\d+')).toHaveCount(0)
    await workbench(page).search('record 19999')
    await expect(found(page, '1')).toBeVisible()
    await expect(recordRows(page)).toHaveCount(2)
  })

  await test.step('stops at the limit of matches, and finds more on request', async () => {
    await fillIn(page, 'record 1')
    await scanButton(page).click()
    await expect(searchField(page)).toContainText(/1,000 found in [\d,]+ records so far/)
    await searchProgress(page).getByRole('button', { name: 'Search older records' }).click()
    await expect(found(page, '2,000')).toBeVisible()
    await expect.poll(async () => Number(await messagesTable(page).getAttribute('aria-rowcount'))).toBeGreaterThanOrEqual(2_000)
  })

  await test.step('keeps the matches of a cancelled scan, and continues it without a gap', async () => {
    await typeExpression(page, slowFilter('offset % 50 === 0', { every: 50 }))
    await scanButton(page).click()
    await expect(page.getByRole('contentinfo')).toContainText('searching many')
    await expect(page.getByRole('status').filter({ hasText: /^[1-9]\d* found$/ })).toBeVisible()
    await page.getByRole('button', { name: 'Stop', exact: true }).click()
    await expect(searchProgress(page)).toContainText('Stopped.')
    await expect(page.getByRole('contentinfo')).not.toContainText('searching many')
    await expect(found(page, String(manyCount / 50))).toHaveCount(0)
    filters.hurry()
    await searchProgress(page).getByRole('button', { name: 'Resume' }).click()
    await expect(searchProgress(page)).toContainText('Done')
    await expect(found(page, String(manyCount / 50))).toBeVisible()
    await expect(searchProgress(page)).toContainText('20,000 records searched')
  })
})

test('copies a link that opens with the same position, view, matches and record', async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  await open(page, 'many')
  await workbench(page).startAt('At offset', '9000')
  await page.getByRole('button', { name: 'View', exact: true }).click()
  await page.getByRole('textbox', { name: 'Partitions' }).fill('1')
  await page.getByRole('checkbox', { name: 'Show transaction markers' }).check()
  await page.keyboard.press('Escape')
  await workbench(page).search('999')
  await recordRows(page).filter({ hasText: 'record 18999' }).click()
  const link = await copiedText(page, () => page.getByRole('button', { name: 'Copy link' }).click())
  const second = await context.newPage()
  await openWorkbench(second, `${new URL(page.url()).origin}/#/local/overview`)
  await second.getByRole('button', { name: 'Find anything' }).click()
  await second.getByRole('dialog', { name: 'Command palette' }).getByRole('combobox').fill(`(${link}).`)
  await second.getByRole('option', { name: /^Open many/ }).click()
  for (const tab of [page, second]) {
    await expect(positionButton(tab)).toHaveText('From offset 9,000')
    await expect(tab.getByRole('group', { name: 'Reading options' })).toContainText(/Partition 1\s*Markers/)
    await expect(found(tab, '6')).toBeVisible()
    await expect(inspector(tab)).toContainText('record 18999')
  }
})

test('says that a search lost its connection, and resumes it without a gap', async ({ page }) => {
  const filters = await hurriedFilters(page)
  await open(page, 'many')
  await typeExpression(page, slowFilter('offset % 50 === 0', { every: 50 }))
  await scanButton(page).click()
  await expect(found(page, '[1-9]\\d*')).toBeVisible()
  await filters.cut()
  await expect(stoppedEarly(page)).toBeVisible()
  await expect(searchField(page)).toContainText('so far')
  filters.hurry()
  // Resuming fails until the page has connected again.
  await expect(async () => {
    if (await stoppedEarly(page).isVisible()) await searchProgress(page).getByRole('button', { name: 'Resume' }).click()
    await expect(searchProgress(page)).toContainText('20,000 records searched', { timeout: 2_000 })
  }).toPass()
  await expect(found(page, String(manyCount / 50))).toBeVisible()
})
