import { expect, test } from '@playwright/test'
import { createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { inspector, openTabs, queryInput, showPage } from '../../helpers/app/browser-workbench.ts'
import { type Desktop, startDesktop } from './desktop.ts'

let desktop: Desktop
test.beforeAll(async () => {
  desktop = await startDesktop()
})
test.afterAll(() => desktop.close())

type Recorder = typeof globalThis & { shown: Electron.Notification[] }

/** The test's display has no notification service, so this takes its place. */
const recordNotifications = () =>
  desktop.inMain(({ Notification }) => {
    const shown: Electron.Notification[] = []
    Object.assign(globalThis, { shown })
    Notification.isSupported = () => true
    Notification.prototype.show = function (this: Electron.Notification) {
      // A stalled test machine counts as an interruption.
      if (!this.title.endsWith('interrupted')) shown.push(this)
      this.emit('show')
    }
  })
const listShown = () => desktop.inMain(() => (globalThis as Recorder).shown.map(it => `${it.title}. ${it.body}`))
const statusButton = () => desktop.page.getByRole('contentinfo').getByRole('button', { name: /^\d+ (watch|notification)/ })

test('notifies while the window is hidden, opens the evidence, and says when watching has ended', async () => {
  const { page } = desktop
  await expect(page.getByRole('heading', { name: '3 brokers are running' })).toBeVisible()
  await recordNotifications()
  const kafka = createTestKafka(`127.0.0.1:${desktop.port}`)
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 1 }] })
  const commit = (offset: string) =>
    admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset }] })

  await test.step('a burst of matches', async () => {
    await showPage(page, '#/local/topic/orders/messages/start/live/query/CANARY')
    await page.getByRole('button', { name: 'Notify me of a match' }).click()
    await expect(statusButton()).toHaveText(/^1 watch(?! · 1 (starting|interrupted))/)
    await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.hide())
    for (const value of ['other', 'CANARY 1', 'CANARY 2'])
      await producer.send({ topic: 'orders', messages: [{ key: value, value }] })
    await expect.poll(listShown).toEqual([expect.stringMatching(/^New match in orders\. [\w ]+: Partition 0, offset 1\.$/)])
    await desktop.inMain(() => (globalThis as Recorder).shown[0]?.emit('click'))
    await expect(inspector(page)).toContainText('CANARY 1')
    expect(await desktop.inMain(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible())).toBe(true)
    await expect(openTabs(page)).toHaveCount(3)
    await openTabs(page).nth(1).click()
    await expect(queryInput(page)).toHaveValue('CANARY')
  })

  await test.step('a group above its limit', async () => {
    await commit('1')
    await showPage(page, '#/local/group/billing')
    await page.getByRole('button', { name: 'Notify me', exact: true }).click()
    await page.getByRole('menuitemcheckbox', { name: 'The lag exceeds' }).click()
    await page.getByLabel('Limit in records').fill('1')
    await page.getByRole('button', { name: 'Start watching' }).click()
    await expect.poll(listShown).toEqual([expect.anything(), expect.stringContaining('The lag of billing is above 1.')])
  })

  await test.step('without system notifications, the window shows that it has caught up', async () => {
    await desktop.inMain(({ Notification }) => void (Notification.isSupported = () => false))
    await page.getByRole('button', { name: 'Notify me', exact: true }).click()
    await page.getByRole('menuitemcheckbox', { name: 'caught up' }).click()
    await showPage(page, '#/local/overview')
    await Promise.all([commit('3'), expect(page.getByRole('status').getByText('billing has caught up')).toBeVisible()])
    await Promise.all([admin.disconnect(), producer.disconnect()])
  })

  await test.step('the status bar stops a watch, and the next launch reports the others', async () => {
    await page.getByRole('button', { name: 'Notify me of problems' }).click()
    await statusButton().click()
    await page.getByRole('menuitemcheckbox', { name: 'lag of billing' }).click()
    await expect(statusButton()).toContainText('2 watches')
    desktop = await desktop.restart('SIGTERM')
    await statusButton().click()
    await expect(desktop.page.getByRole('menuitem', { name: 'No longer watching orders and 1 more' })).toBeVisible()
  })
})
