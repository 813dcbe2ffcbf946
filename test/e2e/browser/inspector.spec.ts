import { expect } from '@playwright/test'
import type { Locator, Page } from '@playwright/test'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import {
  copiedText,
  inspector,
  messagesTable,
  openWorkbench,
  recordRows,
  workbench,
  showStorage,
} from '../../helpers/app/browser-workbench.ts'

test.use({ brokers: 3 })

const markup = '<img src=x onerror="window.hacked=1"><script>window.hacked=1</script>'
const rowOf = (id: number) => `{"id":${id},"ledger":9007199254740993,"emoji":"🎉","total":129.90}`
const longHeader = `{"id":9007199254740993,"pad":"${'h'.repeat(300_000)}"}`
const large = `[${Array.from({ length: 150_000 }, (_, id) => rowOf(id)).join(',')}]`

test.describe.configure({ mode: 'serial' })
let page: Page

test.beforeAll(async ({ browser, serve }) => {
  await writeRecords(serve.bootstrap)
  page = await (await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] })).newPage()
  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages('parts')
})
test.afterAll(() => page.close())

async function writeRecords(bootstrap: string): Promise<void> {
  const kafka = createTestKafka(bootstrap)
  const admin = kafka.admin()
  await admin.connect()
  const configEntries = [{ name: 'max.message.bytes', value: '33554432' }]
  await createTopics(admin, [{ topic: 'parts', numPartitions: 1, replicationFactor: 3, configEntries }])
  await admin.disconnect()
  const producer = kafka.producer({ maxInFlightRequests: 1 })
  await producer.connect()
  const headers = { trace: '4bf92f35', [markup]: markup }
  const messages = [
    { key: 'json', value: '{"id":"A-1","ledger":9007199254740993,"total":129.90,"items":[{"n":3}]}', headers },
    { key: markup, value: markup },
    { key: 'bytes', value: Buffer.from([0x7b, 0xff, 0xfe, 0x00, 0x80, 0x41, 0x0a, 0xc3, 0x28]) },
    { key: 'gone', value: null },
  ]
  await producer.send({ topic: 'parts', messages })
  await producer.send({ topic: 'parts', messages: [{ key: 'large', value: large, headers: { long: longHeader } }] })
  await producer.disconnect()
}

/** Selects the record with this offset. */
async function inspect(offset: number): Promise<void> {
  await recordRows(page)
    .filter({ has: page.locator('[data-column=offset]', { hasText: new RegExp(`^${offset}$`) }) })
    .first()
    .click()
  await expect(inspector(page).getByRole('group', { name: 'Record details' })).toContainText(`parts-0 @ ${offset}`)
}

const shownText = () => inspector(page).locator('.view-lines')

/** Runs in the page. Notes where the opening brace first appears: as plain text, and then in the editor. */
function recordBracePositions(): Map<string, { readonly x: number; readonly y: number }> {
  const positions = new Map<string, { x: number; y: number }>()
  new MutationObserver(() => {
    for (const selector of ['pre', '.view-line span span']) {
      const element = document.querySelector(`[aria-label=Inspector] ${selector}`)
      if (element?.textContent.startsWith('{') !== true || positions.has(selector)) continue
      const range = document.createRange()
      range.selectNodeContents(element.firstChild!)
      const { x, y } = range.getClientRects()[0]!
      positions.set(selector, { x: Math.round(x), y: Math.round(y) })
    }
  }).observe(document, { childList: true, subtree: true })
  return positions
}

test('shows the first record as text before it creates the editor, which then keeps its position', async () => {
  await recordRows(page).first().hover()
  // Monaco has been preloaded, so only the editor's creation is left to wait for.
  await page.waitForFunction(() => 'MonacoEnvironment' in globalThis)
  const positions = await page.evaluateHandle(recordBracePositions)
  await inspect(0)
  await expect(shownText()).toContainText('ledger')
  const [plain, inEditor] = await positions.evaluate(it => [...it.values()])
  expect(inEditor).toEqual(plain)
})

test('shows formatted JSON with all digits, and why it was decoded as JSON', async () => {
  await inspect(0)
  await expect(shownText()).toContainText('9007199254740993')
  await expect(shownText()).toContainText('129.90')
  await expect(inspector(page).getByRole('combobox', { name: 'Decoder for the value' })).toHaveAttribute(
    'title',
    /starts with \{/,
  )
  await expect(inspector(page).getByRole('tab', { name: 'Headers 2' })).toBeVisible()
})

test('gives two thirds of a small window to the rows and the record, and its width to the text', async () => {
  await inspect(0)
  const size = page.viewportSize()!
  await page.setViewportSize({ width: 1_024, height: 720 })
  const measure = (locator: Locator) => locator.evaluate(it => ({ width: it.clientWidth, height: it.clientHeight }))
  const content = inspector(page).getByRole('tabpanel')
  const measureDataPx = async () => {
    const titles = messagesTable(page).getByRole('row').first()
    return (await measure(messagesTable(page))).height - (await titles.boundingBox())!.height + (await measure(content)).height
  }
  await expect(inspector(page).getByRole('group', { name: 'Record details' })).toBeHidden()
  expect((await measure(content)).width).toBe((await measure(inspector(page))).width)
  await expect.poll(measureDataPx).toBeGreaterThanOrEqual(480)

  await test.step('has the details and the search in its menu', async () => {
    const choose = async (name: string) => {
      await inspector(page).getByRole('button', { name: 'More views and options' }).click()
      await page.getByRole('menuitem', { name }).click()
    }
    await choose('Find in text')
    await expect(inspector(page).getByRole('textbox', { name: 'Find' })).toBeFocused()
    await choose('Details')
    await expect(inspector(page).getByRole('group', { name: 'Record details' })).toContainText('parts-0 @ 0')
  })
  await inspector(page).getByRole('tab', { name: 'Value' }).click()
  await page.setViewportSize(size)
})

test('highlights the bytes of a field chosen in the text, and the field of chosen bytes', async () => {
  await inspect(0)
  const bytes = inspector(page).getByRole('button', { name: 'Bytes' })
  await bytes.click()
  const meaning = inspector(page).getByRole('status', { name: 'Selected bytes' })
  await shownText().getByText('9007199254740993').click()
  await expect(meaning).toContainText('at 21 (0x15) · 16 bytes')
  await expect(meaning).toContainText('ledger')
  const grid = inspector(page).getByRole('grid', { name: 'Bytes of the value' })
  await grid.locator('[data-at="67"]').first().click()
  await expect(meaning).toContainText('items[0].n')
  await expect(inspector(page).locator('.view-overlays [class*="marked"]').first()).toBeAttached()
  await bytes.click()
})

test('shows in which file a record is, and how a broker finds it', async () => {
  await inspect(0)
  await showStorage(page, 'Disk')
  const copies = inspector(page).getByRole('grid', { name: 'Replicas of the record' })
  await expect(copies.getByRole('row').filter({ hasText: 'leader' })).toBeVisible()
  await expect(inspector(page).getByRole('figure', { name: 'Segment' })).toContainText('parts-0/00000000000000000000.log')
  await expect(copies.getByRole('row').filter({ hasText: 'follower' })).toHaveCount(2)
  await expect(inspector(page).getByRole('list', { name: 'How the broker finds it' })).toContainText('1st offset in the batch')
  await inspector(page).getByRole('tab', { name: 'Value' }).click()
})

test('opens a value of 10 MB with its beginning, and loads the rest on demand', async () => {
  await inspect(4)
  await expect(inspector(page).getByText(/^First [\d,]+ characters of 10\.4 MB/)).toBeVisible()
  const bytes = inspector(page).getByRole('button', { name: 'Bytes' })
  await bytes.click()
  const grid = inspector(page).getByRole('grid', { name: 'Bytes of the value' })
  await grid.focus()
  await page.keyboard.press('Control+End')
  await expect(grid).toContainText('7d5d')
  await bytes.click()
  await inspector(page).getByRole('button', { name: 'Load all' }).click()
  // Forty requests, one after the other.
  await expect(inspector(page).getByRole('group', { name: 'Long text' })).toBeHidden({ timeout: 240_000 })
  await inspector(page).getByRole('textbox', { name: 'Value' }).focus()
  await page.keyboard.press('Control+End')
  await expect(shownText()).toContainText('149999')
  await expect(shownText()).not.toContainText('\ufffd')
})

test('copies the whole of a long value and of a long header', async () => {
  await inspect(4)
  const copy = (what: string) =>
    copiedText(page, async () => {
      await inspector(page).getByRole('button', { name: 'Copy' }).click()
      await page.getByRole('menuitem', { name: what, exact: true }).click()
    })
  // Compared as booleans, because a difference of megabytes cannot be printed.
  expect((await copy('Value')) === large).toBe(true)
  expect((await copy('Value as shown')).replaceAll(/\s/g, '') === large).toBe(true)
  expect((await copy('Value as Base64')) === Buffer.from(large).toString('base64')).toBe(true)
  expect((await copy('Record as JSON')).includes(large)).toBe(true)
  await inspector(page).getByRole('tab', { name: 'Headers 1' }).click()
  const header = await copiedText(page, async () => {
    await inspector(page).getByRole('gridcell', { name: 'long', exact: true }).click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Copy value' }).click()
  })
  expect(header === longHeader).toBe(true)
  await inspector(page).getByRole('tab', { name: 'Value' }).click()
})

test('compares two records', async () => {
  await inspect(0)
  await inspector(page).getByRole('button', { name: 'Compare', exact: true }).click()
  await inspect(1)
  await inspector(page).getByRole('button', { name: 'Compare with marked' }).click()
  const dialog = page.getByRole('dialog', { name: 'Compare two records' })
  await expect(dialog.locator('.view-lines').first()).toContainText('9007199254740993')
  await expect(dialog.locator('.view-lines').last()).toContainText('window.hacked')
  await page.keyboard.press('Escape')
  await expect(dialog).toBeHidden()
})

test('copies a record to the Produce page byte for byte', async () => {
  await inspect(2)
  await inspector(page).getByRole('button', { name: 'Edit and resend' }).click()
  await expect(page.getByRole('group', { name: 'Value of the record' }).locator('.view-lines')).toHaveText('e//+AIBBCsMo')
  await expect(page.getByRole('combobox', { name: 'Encoding of the value' })).toContainText('Base64')
  await expect(page.getByRole('textbox', { name: 'Key' })).toHaveValue('bytes')
  await workbench(page).openMessages('parts')
})

test('explores fields in a tree with the keyboard, also when maximized, and filters by one', async () => {
  await inspect(0)
  await inspector(page).getByRole('radio', { name: 'Tree' }).check()
  const tree = inspector(page).getByRole('tree')
  await expect(tree.getByRole('treeitem')).toHaveCount(6)
  for (const key of ['m', 'End', 'ArrowLeft', 'ArrowLeft']) await tree.press(key)
  await expect(messagesTable(page)).toBeHidden()
  await inspector(page).getByRole('button', { name: 'Record above' }).click()
  await expect(inspector(page)).toContainText('parts-0 @ 1')
  await inspector(page).getByRole('button', { name: 'Record below' }).click()
  await expect(tree.getByRole('treeitem', { name: '0: 1 field', expanded: false })).toBeVisible()
  await inspector(page).getByRole('button', { name: 'Maximize' }).click()
  for (const key of ['End', 'ArrowRight', 'ArrowRight', 'Enter']) await tree.press(key)
  await page.getByRole('menuitem', { name: 'Filter by this' }).click()
  const query = page.getByRole('combobox', { name: 'Query' })
  await expect(query).toHaveValue('items[*].n=3')
  await expect(messagesTable(page).locator('[data-column="query items[*].n"]')).toHaveText(['3'])
  await expect(inspector(page)).toBeVisible()
  await query.fill('')
  await inspect(0)
  await inspector(page).getByRole('radio', { name: 'Text' }).check()
})
