import { expect } from '@playwright/test'
import { createTestKafka, createTopics } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { openWorkbench, workbench } from '../../helpers/app/browser-workbench.ts'

const firstMs = Date.UTC(2026, 0, 1)
const hostile = '<img src=x onerror="window.hacked=1">'

test.use({ timezoneId: 'UTC' })

test('shows a topic as a table of keys, and what changed since a time', async ({ page, serve }) => {
  const kafka = createTestKafka(serve.bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: 'accounts', numPartitions: 1, configEntries: [{ name: 'retention.ms', value: '-1' }] }])
  const at = (second: number, key: string, value: object | null) => ({
    key,
    value: value === null ? null : JSON.stringify(value),
    timestamp: String(firstMs + second * 1_000),
  })
  const messages = [
    ...['A-9', 'A-10', 'A-11'].map(key => at(1, key, { owner: hostile, plan: 'free' })),
    at(5, 'A-9', { owner: hostile, plan: 'team' }),
    at(5, 'A-11', null),
    at(5, 'A-12', { owner: 'new', plan: 'free' }),
  ]
  await producer.send({ topic: 'accounts', messages })
  await Promise.all([admin.disconnect(), producer.disconnect()])

  await page.setViewportSize({ width: 1440, height: 900 })
  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages('accounts')
  await page.getByRole('tab', { name: 'Keys' }).click()
  const rows = page.getByRole('grid', { name: 'Keys' }).getByRole('row')
  await expect(rows).toHaveText([/Key/, /A-9.*onerror.*team2/, /A-10.*free1/, /A-12newfree1/])
  await expect(page.getByRole('heading', { name: '3 keys, 1 tombstone.' })).toBeVisible()
  await rows.filter({ hasText: 'A-9' }).getByRole('button', { name: '2' }).click()
  await expect(page.getByRole('list', { name: 'Versions' }).getByRole('listitem')).toHaveText([/team/, /free/])
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'Deleted 1', exact: true }).click()
  await expect(rows.filter({ hasText: 'A-11' })).toBeVisible()
  await test.step('typing narrows the keys, and Enter runs a query on their newest records', async () => {
    const query = page.getByRole('search', { name: 'Search keys' }).getByRole('combobox')
    await query.fill('a-1')
    await expect(rows).toHaveText([/Key/, /A-10/, /A-11/, /A-12/])
    await query.fill('pla')
    await expect(page.getByText('No listed key contains the text “pla”')).toBeVisible()
    await query.press('n')
    await expect(page.getByRole('option', { name: /^plan/ })).toBeVisible()
    await query.fill('plan:free')
    await query.press('Enter')
    await expect(rows).toHaveText([/Key/, /A-10/, /A-12/])
    await query.fill('plan:free 12')
    await expect(rows).toHaveText([/Key/, /A-12/])
    await query.fill('a-9')
    await expect(rows).toHaveText([/Key/, /A-9/])
    await page.getByRole('button', { name: 'Clear the search' }).click()
    await expect(rows).toHaveCount(5)
  })

  await page.getByRole('button', { name: 'View', exact: true }).click()
  await page.getByRole('combobox', { name: 'Compare' }).click()
  await page.getByRole('option', { name: 'Changes since time' }).click()
  const since = page.getByRole('textbox', { name: 'Time to compare with' })
  await since.fill('2026-01-01 00:00:03')
  await since.press('Enter')
  await page.keyboard.press('Escape')
  await expect(rows).toHaveText([/ownerplan/, /A-9Changed.*free → team/, /A-11Deleted.*free/, /A-12Newnewfree/])
  await expect(page.getByRole('heading', { name: '3 of 4 keys changed. 1 is new. 1 is deleted.' })).toBeVisible()
  await rows.filter({ hasText: 'A-9' }).click()
  const change = page.getByRole('region', { name: 'Change of the selected key' })
  await expect(change).toContainText('free')
  await expect(change).toContainText('team')
  expect(await page.evaluate(() => 'hacked' in window)).toBe(false)
})
