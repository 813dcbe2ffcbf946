// Covers: src-renderer/app/tabs/ src-renderer/app/restore-tabs.ts src-renderer/app/address.ts
import { expect } from '@playwright/test'
import { test } from '../../helpers/app/shared-serve.ts'
import {
  chooseInTabMenu,
  memoryDraft,
  openTabs,
  openWorkbench,
  savedDraft,
  showPage,
} from '../../helpers/app/browser-workbench.ts'

test('arranges tabs, and keeps their work through Back, a reload and a second browser tab', async ({ page, context, serve }) => {
  const tabs = openTabs(page)
  await openWorkbench(page, serve.workbench)
  await showPage(page, '#/settings')
  await savedDraft(page).fill('first')

  await test.step('Back and Forward tell two tabs with one URL apart', async () => {
    await chooseInTabMenu(page, 'Settings', 'Duplicate tab')
    await savedDraft(page).fill('second')
    await page.goBack()
    await expect(savedDraft(page)).toHaveValue('first')
    await page.goBack()
    await expect(page).toHaveTitle(/^Overview/)
    await page.goForward()
    await page.goForward()
    await expect(savedDraft(page)).toHaveValue('second')
  })

  await test.step('drag to reorder, and to the side', async () => {
    await tabs.first().dragTo(tabs.last())
    await expect(tabs).toHaveText(['Settings', 'Settings', 'Overview'])
    await tabs.last().hover()
    await page.mouse.down()
    await page.mouse.move(1_100, 400, { steps: 5 })
    await page.mouse.up()
    await expect(page.getByRole('tabpanel')).toHaveCount(2)
  })

  await test.step('move a tab with a draft that is not on disk', async () => {
    await showPage(page, '#/local/connect')
    await memoryDraft(page).fill('secret')
    const [other] = await Promise.all([
      context.waitForEvent('page'),
      chooseInTabMenu(page, 'Kafka Connect', 'Move tab to a new window'),
    ])
    await expect(memoryDraft(other)).toHaveValue('secret')
    await expect(tabs).toHaveCount(3)
    await memoryDraft(other).press('x')
    const asked = other.waitForEvent('dialog').then(dialog => dialog.accept())
    await Promise.all([asked, other.reload()])
    await expect(openTabs(other)).toHaveText(['Kafka Connect'])
    await expect(memoryDraft(other)).toHaveValue('')
  })

  await test.step('reload right after typing', async () => {
    await chooseInTabMenu(page, 'Overview', 'Show side by side')
    await savedDraft(page).fill('last')
    await page.reload()
    await expect(savedDraft(page)).toHaveValue('last')
    await expect(tabs).toHaveText(['Settings', 'Settings', 'Overview'])
    await expect(page.getByRole('tabpanel')).toHaveCount(2)
  })
})

test('starts without the tabs of the previous test, and explains a link to a missing connection', async ({ page, serve }) => {
  await openWorkbench(page, serve.workbench)
  await showPage(page, '#/gone/topics')
  await page.getByRole('button', { name: 'Close its tabs' }).click()
  await expect(openTabs(page)).toHaveText(['Overview'])
})
