import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, type Page } from '@playwright/test'
import { projectFolder } from '../../helpers/serve-process.ts'
import { expectAccessible } from '../accessibility.ts'
import { createTestKafka, createTopics } from '../kafka-client.ts'
import { forgetSettings, test } from '../shared-serve.ts'
import { hurriedFilters, slowFilter } from '../slow-filter.ts'
import { copiedText, inspector, messagesTable, openWorkbench, recordRows, searchField, workbench } from '../workbench.ts'

const topic = 'counted'
const hostile = '<img src=x onerror=alert(1)>'
const cities = ['Lyon', 'Lyon', 'Lyon', 'Lyon', 'Turin', 'Turin', 'Turin', undefined, hostile, '=1+1']
const fromMs = Date.now() - 3_600_000

test.beforeAll(async ({ serve }) => {
  const kafka = createTestKafka(serve.bootstrap)
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 2, replicationFactor: 1 }])
  const messages = Array.from({ length: 1_000 }, (_, index) => ({
    key: `K-${index}`,
    value: JSON.stringify({ total: index / 10, city: cities[index % 10] }),
    timestamp: String(fromMs + index * 1_000),
  }))
  await producer.send({ topic, messages: [{ key: 'gone', value: null, timestamp: String(fromMs) }, ...messages] })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})

test.beforeEach(async ({ serve }) => await forgetSettings(serve))

async function open(page: Page, address: string): Promise<void> {
  await openWorkbench(page, address)
  await workbench(page).openMessages(topic)
  await expect(recordRows(page).nth(1)).toBeVisible()
}

const panel = (page: Page) => page.getByRole('region', { name: 'Field statistics' })
const found = (page: Page) => searchField(page).getByRole('status')

test('counts a field from its column, and filters by a bar, with the keyboard', async ({ page, context, serve }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  await open(page, serve.workbench)
  await messagesTable(page).focus()
  for (const key of ['Tab', ...Array<string>(5).fill('ArrowRight')]) await page.keyboard.press(key)
  await expect(page.getByRole('button', { name: 'Options for city' })).toBeFocused()
  await page.keyboard.press('Enter')
  await expect(page.getByRole('menuitem', { name: 'Top values' })).toBeFocused()
  await page.keyboard.press('Enter')
  await expect(panel(page)).toBeFocused()
  const bars = panel(page).getByRole('group', { name: 'Top values' }).getByRole('button')
  await expect(bars).toHaveText(['Lyon40044.4%', 'Turin30033.3%', `${hostile}10011.1%`, '=1+110011.1%', 'missing101'])
  await expect(panel(page)).toContainText('1,001 records read')
  await expect(page.locator('img')).toHaveCount(0)
  await bars.first().focus()
  for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key)
  await expect(found(page)).toHaveText('300 found')
  await expect(bars.nth(1)).toHaveAttribute('aria-pressed', 'true')
  await expectAccessible(page, '[aria-label="Field statistics"]')
  expect(await copiedText(page, () => panel(page).getByRole('button', { name: 'Copy' }).click())).toContain("\r\n'=1+1,100")
  await workbench(page).search('total 99.')
  await expect(panel(page)).toContainText('1,001 records read, 9 matching')
  await expect(found(page)).toHaveText('3 found')
  await page.getByRole('button', { name: 'Remove the filter value.city = Turin' }).click()
  await expect(found(page)).toHaveText('9 found')
})

test('summarizes the field at the cursor of the inspector, and narrows the range by a bar', async ({ page, serve }) => {
  await open(page, serve.workbench)
  await recordRows(page).nth(1).click()
  await inspector(page).locator('.view-line').filter({ hasText: 'total' }).click()
  await inspector(page).getByRole('button', { name: 'Statistics of the field' }).click()
  await page.getByRole('menuitem', { name: 'Statistics' }).click()
  await expect(panel(page)).toContainText('Sum49,950Mean49.95Minimum0')
  await expectAccessible(page, '[aria-label="Field statistics"]')
  await panel(page).getByRole('region', { name: 'Over time' }).getByRole('button').nth(3).click()
  await expect(panel(page).getByRole('group', { name: 'Values', exact: true })).toHaveText('Values30')
  await page.keyboard.press('Escape')
  await expect(page.getByRole('button', { name: 'Field statistics' })).toBeFocused()
})

test('sorts by any column, keeps typed matches after Enter, and closes the previous record', async ({ page, serve }) => {
  await open(page, serve.workbench)
  await recordRows(page).nth(1).click()
  await expect(inspector(page)).toBeVisible()
  await workbench(page).search('tombstone')
  await expect(found(page)).toHaveText('1 found')
  await expect(inspector(page)).toBeHidden()
  await workbench(page).search('city Lyon')
  await expect(found(page)).toHaveText('400 found')
  for (const key of ['K-0', 'K-993']) {
    await messagesTable(page).getByRole('button', { name: 'total', exact: true }).click()
    await expect(recordRows(page).nth(1).locator('[data-column=key]')).toHaveText(key)
  }
})

test('starts over after a lost connection, without counting anything twice', async ({ page, serve }) => {
  const filters = await hurriedFilters(page)
  await open(page, serve.workbench)
  await searchField(page).getByRole('button', { name: 'Search options' }).click()
  await page.getByRole('menuitemcheckbox', { name: 'JavaScript' }).click()
  await searchField(page).locator('.monaco-editor').first().click()
  await page.keyboard.insertText(slowFilter('true', { every: 20 }))
  await searchField(page).getByRole('button', { name: 'Search', exact: true }).click()
  await page.getByRole('button', { name: 'Field statistics' }).click()
  await expect(panel(page)).toContainText('read so far')
  filters.hurry()
  await filters.cut()
  await expect(panel(page)).toContainText('1,001 records read')
  await expect(panel(page).getByRole('group', { name: 'Values', exact: true })).toHaveText('Values1,001')
})

test('gives the same figures on the command line, through the app and by address', async ({ serve }) => {
  const program = [
    join(projectFolder, 'src-main/setup/brokerbench.mjs'),
    'stats',
    topic,
    '--field',
    'value.total',
    '--text',
    'Lyon',
  ]
  const run = async (...words: string[]) => (await promisify(execFile)(process.execPath, [...program, ...words])).stdout
  const expected = { state: 'done', recordsRead: 1_001, recordsMatched: 400, numbers: { sum: '19860' } }
  expect(JSON.parse(await run('--data', serve.dataFolder, '--json'))).toMatchObject(expected)
  expect(await run('-b', serve.bootstrap)).toMatch(/^value\.total: 1,001 records read, 400 matching\n[^]+\nSum +19,860\n/)
})
