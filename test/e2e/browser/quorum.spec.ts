import { expect, test } from '@playwright/test'
import { removeDataFolder, startServe, type ServeProcess } from '../../helpers/app/serve-process.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { brokerRows, openWorkbench, workbench } from '../../helpers/app/browser-workbench.ts'

let serve: ServeProcess
test.beforeAll(async () => {
  serve = await startServe({})
  const admin = createTestKafka(serve.bootstrap).admin()
  await admin.connect()
  await createTopics(admin, [{ topic: 'orders', numPartitions: 3, replicationFactor: 3 }])
  await admin.disconnect()
})
test.afterAll(async () => {
  await serve.stop()
  removeDataFolder(serve.dataFolder)
})

test('says that the quorum is lost, on every page, until a voter is back', async ({ page }) => {
  await openWorkbench(page, serve.workbench)
  await workbench(page).openOverview()
  const headline = page.getByRole('tabpanel').getByRole('heading', { level: 1 })
  await expect(headline).toHaveText(/^All good/)
  for (const [brokerId, promise] of [
    [3, /take over|leads no partitions/],
    [2, /there will be no controller/],
  ] as const) {
    const name = `Kill broker ${brokerId}`
    await page.getByRole('button', { name }).click()
    await expect(page.getByRole('dialog')).toContainText(promise)
    await page.getByRole('dialog').getByRole('button', { name }).click()
    await expect(brokerRows(page).nth(brokerId - 1)).toContainText('killed')
  }
  await expect(headline).toHaveText('No controller: 2 of 3 voters are down.')
  await expect(page.getByRole('tabpanel').getByText('No leader can change until one is back.')).toBeVisible()
  await expect(brokerRows(page).first()).not.toContainText(/controller/i)
  await expect(page.getByRole('contentinfo')).not.toContainText('produced')

  await page.evaluate(() => (location.hash = '#/local/topics'))
  await expect(page.getByRole('main').getByText('No controller: 2 of 3 voters are down.').filter({ visible: true })).toHaveCount(
    1,
  )
  const toasts = page.getByRole('status').filter({ hasText: /reach (the controller|a majority)/ })
  await expect(toasts).toHaveCount(0)
  await page.getByRole('button', { name: 'Open Overview' }).click()
  await page.getByRole('button', { name: 'Start broker 3' }).click()
  await expect(headline).toHaveText(/^Broker 2 is down/)
  await page.evaluate(() => (location.hash = '#/local/topics'))
  await expect(page.getByRole('grid', { name: 'Topics' })).toBeVisible()
  await expect(toasts).toHaveCount(0)
})
