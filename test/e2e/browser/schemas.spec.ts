import { expect, type Page } from '@playwright/test'
import { removeDataFolder, type ServeProcess, startServe } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { messagesTable, openWorkbench, queryInput, showPage } from '../../helpers/app/browser-workbench.ts'

test.describe.configure({ mode: 'serial' })

const status = (...symbols: readonly string[]) => ({ name: 'status', type: { type: 'enum', name: 'Status', symbols } })
const order = (...fields: readonly object[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
const [id, note] = [
  { name: 'id', type: 'string', doc: 'Never reused.' },
  { name: 'note', type: 'string', default: '' },
] as const
const local = { connection: 'local', subject: 'orders-value', type: 'AVRO' } as const

let serve: ServeProcess
let page: Page
const problems: string[] = []
/** The requests of the page for a verdict on a draft. */
const judged: string[] = []

test.beforeAll(async ({ browser }) => {
  serve = await startServe({ args: ['--brokers', '1', '--registry-port', '0'] })
  const workbench = await connectWorkbench(serve.workbench)
  await workbench.call('registry.register', { ...local, schema: order(id, status('OPEN', 'PAID')) })
  await workbench.call('registry.register', { ...local, schema: order(id, status('OPEN', 'PAID'), note) })
  await workbench.call('topics.create', { connection: 'local', topic: 'orders', partitions: 1, replicationFactor: 1 })
  const value = { encoding: 'registry', subject: 'orders-value', text: '{"id":"A-1","status":"PAID","note":""}' }
  await workbench.call('records.produce', { connection: 'local', topic: 'orders', value })
  await workbench.call('topics.create', { connection: 'local', topic: 'clicks', partitions: 1, replicationFactor: 1 })
  const click = { encoding: 'json', text: '{"userId":5,"at":"2026-01-31T09:30:00Z"}' }
  await workbench.call('records.produce', { connection: 'local', topic: 'clicks', value: click })
  workbench.close()
  page = await (await browser.newContext()).newPage()
  page.on('pageerror', error => problems.push(error.message))
  page.on('websocket', socket =>
    socket.on('framesent', ({ payload }) => void (payload.includes('"registry.judge"') && judged.push(String(payload)))),
  )
  await openWorkbench(page, serve.workbench)
})
test.afterAll(async () => {
  await page.close()
  expect(await serve.stop()).toBe(0)
  removeDataFolder(serve.dataFolder)
  expect(problems).toEqual([])
})

const panel = () => page.getByRole('tabpanel').filter({ visible: true })
const tab = (name: string) => panel().getByRole('tab', { name, exact: true }).click()

const press = (name: string) => panel().getByRole('button', { name, exact: true }).press('Enter')
const shownVersion = () => panel().getByRole('list', { name: 'Versions' }).locator('[aria-current=true]')

/** Replaces the editor's text. Its hidden input holds only the lines around the cursor. */
async function write(schema: string): Promise<void> {
  const editor = panel().getByRole('textbox', { name: 'New schema' })
  await editor.press('ControlOrMeta+a')
  await editor.press('Delete')
  await editor.fill(schema)
}

test('leads from the tree to a subject, its fields and what changed', async () => {
  await page.getByRole('tree').getByText('Schemas', { exact: true }).click()
  const row = panel().getByRole('row').filter({ hasText: 'orders-value' })
  await expect(row).toContainText('Avro2')
  await expect(row).toContainText('Backward')
  await row.getByRole('button', { name: 'orders-value' }).click()
  const fields = panel().getByRole('tree', { name: 'Fields' })
  await expect(fields.getByRole('treeitem', { name: 'id string Never reused.' })).toBeVisible()
  await expect(panel().getByRole('button', { name: 'Open topic' })).toBeVisible()
  await expect(panel().getByRole('status')).toContainText('Last used in orders')
  await expect(shownVersion()).toHaveText('Version 2 in use, note added')
  await tab('Compare')
  await expect(panel().getByRole('row', { name: 'note' })).toContainText('new')
  await press('Show as text')
  await expect(panel().locator('.line-insert').first()).toBeVisible()
})

test('says why a change is refused and which records it breaks, and registers one that fits', async () => {
  await tab('Change')
  await press('Version 1')
  await expect(panel().getByText('Version 3 starts as a copy of 1.')).toBeVisible()
  await expect(shownVersion()).toBeFocused()
  await press('Version 2 in use, note added')
  await expect(panel().getByText('Version 3 starts as a copy of 2.')).toBeVisible()
  await press('status')
  await expect(panel().getByRole('textbox', { name: 'New schema' })).toBeFocused()
  await write(order(id, status('OPEN', 'PAID')))
  await expect(panel().getByText('This schema is already version 1.').first()).toBeVisible()
  await write(order(id, status('OPEN'), note, { name: 'region', type: 'string' }))
  await expect(panel().getByText('Version 3 cannot read the only record. 2 fields are incompatible.')).toBeVisible()
  await expect(panel().getByRole('button', { name: 'READER_FIELD_MISSING_DEFAULT_VALUE' })).toContainText('region')
  await expect(panel().getByRole('list', { name: 'Causes' }).getByRole('listitem')).toHaveText([
    'status is PAID 1',
    'no region 1',
  ])
  await expect(panel().getByRole('list', { name: 'Incompatible records' })).toContainText('{"id":"A-1"')
  await expect(panel().getByRole('button', { name: 'Register' })).toBeDisabled()
  await press('Show as table')
  await expect(panel().getByRole('row', { name: 'status' })).toContainText('PAID is removed')
  await expect(panel().getByText('Keep PAID in status and make region optional.')).toBeVisible()
  await press('Apply to the draft')
  await press('Add field')
  await page.getByRole('textbox', { name: 'Name' }).fill('gift')
  await page.keyboard.press('Enter')
  // The verdict on the draft before stays for a moment. Then Register is disabled until the new one comes, and would ignore the key.
  await expect.poll(() => judged.at(-1)).toContain('gift')
  await expect(panel().getByRole('row', { name: 'gift' })).toContainText('new (compatible)')
  await expect(panel().getByText('Version 3 can be registered. It reads the only record.')).toBeVisible()
  await press('Register')
  await expect(shownVersion()).toHaveText('Version 3 2 fields changed')
})

test('says who needs a schema before it is deleted', async () => {
  await panel().getByRole('button', { name: 'More actions' }).click()
  await page.getByRole('menuitem', { name: 'Delete subject…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Delete subject' })
  await expect(dialog.getByText(/orders: 1 of its latest values use version 2/)).toBeVisible()
  await dialog.getByRole('button', { name: 'Delete' }).click()
  await expect(panel().getByText('Version 3 is deleted.')).toBeVisible()
})

test('makes a schema from the records of a topic, offers it with a sample, and leads from a record to it', async () => {
  const open = (hash: string) => page.evaluate(to => void (location.hash = to), hash)
  await open('#/local/topic/clicks/messages')
  await panel().getByRole('button', { name: 'More actions' }).first().click()
  await page.getByRole('menuitem', { name: 'Add schema' }).click()
  await expect(panel().getByText('This draft was inferred from the only record of clicks.')).toBeVisible()
  await panel().getByRole('button', { name: 'Register' }).click()
  await expect(shownVersion()).toContainText('Version 1')
  await open('#/local/produce/clicks')
  await expect(panel().getByRole('textbox', { name: 'Value', exact: true })).toHaveValue(/"userId": 1,\s+"at": "20/)
  await panel().getByRole('button', { name: 'Send record' }).click()
  await panel().getByRole('button', { name: 'Show record' }).click()
  await page.getByRole('button', { name: 'clicks-value version 1' }).click()
  await expect(shownVersion()).toContainText('Version 1')
})

test('tells event types apart in the list, in statistics and in a query', async () => {
  const workbench = await connectWorkbench(serve.workbench)
  const events = { connection: 'local', topic: 'events' }
  await workbench.call('topics.create', { ...events, partitions: 1, replicationFactor: 1 })
  for (const name of ['com.example.shop.OrderApproved', 'com.example.shop.OrderCancelled']) {
    const subject = `events-${name}`
    await workbench.call('registry.register', {
      ...local,
      subject,
      schema: JSON.stringify({ type: 'record', name, fields: [id] }),
    })
    await workbench.call('records.produce', { ...events, value: { encoding: 'registry', subject, text: '{"id":"A-1"}' } })
  }
  workbench.close()
  await showPage(page, '#/local/topic/events/messages')
  const types = messagesTable(page).getByRole('gridcell', { name: /^Order/ })
  await expect(types).toHaveText(['OrderCancelled', 'OrderApproved'])
  await page.getByRole('button', { name: 'Options for [schema.type]' }).press('Enter')
  await page.getByRole('menuitem', { name: 'Top values' }).click()
  await expect(page.getByRole('region', { name: 'Field statistics' })).toContainText('OrderApproved')
  await queryInput(page).fill('[schema.type]:OrderCancelled')
  await queryInput(page).press('Enter')
  await expect(types).toHaveText(['OrderCancelled'])
})
