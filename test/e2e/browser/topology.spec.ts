import { expect, type Page } from '@playwright/test'
import { test } from '../../helpers/app/shared-serve.ts'
import { hostileProcessor, joinStreamsGroup, streamsGroup } from '../streams-group.ts'
import { openWorkbench } from '../../helpers/app/browser-workbench.ts'

const panel = (page: Page) => page.getByRole('tabpanel').filter({ visible: true }).first()

test('finds a missing source topic among 200 subtopologies, and opens a store by keyboard', async ({ page, serve }) => {
  await joinStreamsGroup(serve.bootstrap)
  await openWorkbench(page, serve.workbench)
  await page.evaluate(hash => (location.hash = hash), `#/local/group/${streamsGroup}`)
  await page.getByRole('tab', { name: 'Topology' }).click()
  await expect(panel(page).getByRole('heading', { name: 'A source topic is missing.' })).toBeVisible()
  const missing = panel(page).getByRole('button', { name: 'Topic absent not found' })
  await expect(missing).toBeDisabled()
  await expect(missing).toHaveAccessibleDescription('Topic absent to Subtopology 120')
  await expect(panel(page).getByText('Showing 8 of 200 subtopologies.')).toBeVisible()

  await panel(page).getByRole('button', { name: 'Find a subtopology, topic or store' }).press('Enter')
  await page.keyboard.type('counts')
  await page.keyboard.press('Enter')
  await expect(panel(page).getByRole('region', { name: 'Processors of subtopology 150' })).toContainText(hostileProcessor)
  await panel(page).getByRole('button', { name: 'Store counts' }).press('Enter')
  await expect(page).toHaveURL(/topic\/shop-counts-changelog\/keys/)
})
