// Covers: src-renderer/features/groups/share/
import { expect, type Page } from '@playwright/test'
import { Producer } from '../../../broker-core/client/node/index.ts'
import { openShareGroup } from '../../helpers/clients/share-group.ts'
import type { ServeProcess } from '../../helpers/app/serve-process.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { forgetSettings, test } from '../../helpers/app/shared-serve.ts'
import { inspector, openWorkbench } from '../../helpers/app/browser-workbench.ts'

const panel = (page: Page) => page.getByRole('tabpanel').filter({ visible: true }).first()
const count = (page: Page, name: string) => panel(page).getByRole('group', { name })
const table = (page: Page) => panel(page).getByRole('grid', { name: 'Records in flight' })

async function fill(serve: ServeProcess, topic: string, partitions: number, records: number): Promise<void> {
  const admin = createTestKafka(serve.bootstrap).admin()
  await admin.connect()
  await createTopics(admin, [{ topic, numPartitions: partitions, replicationFactor: 1 }])
  // It is idempotent, so a retry at a new leader adds no records.
  const producer = new Producer({ 'bootstrap.servers': serve.bootstrap })
  const send = (id: number) => producer.send({ topic, key: `P-${id}`, value: `parcel ${id}`, partition: id % partitions })
  await Promise.all(Array.from({ length: records }, (_, id) => send(id)))
  await Promise.all([admin.disconnect(), producer.close()])
}

async function openGroup(page: Page, serve: ServeProcess, group: string): Promise<void> {
  await forgetSettings(serve)
  await openWorkbench(page, serve.workbench)
  await page.evaluate(hash => (location.hash = hash), `#/local/group/${group}`)
}

test('names the record that keeps coming back, and opens it by keyboard', async ({ page, serve }) => {
  await fill(serve, 'labels-to-print', 1, 10)
  await using queue = await openShareGroup(serve.bootstrap, { group: 'printers', topic: 'labels-to-print' })
  const worker = queue.worker('printer-1')
  for (const record of await worker.take(10))
    if (record.offset > 0) record.acknowledge(record.offset === 3 ? 'release' : 'accept')
  for (let delivery = 2; delivery < 5; delivery += 1) (await worker.take(1))[0]?.acknowledge('release')
  const [last] = await worker.take(1)
  await openGroup(page, serve, 'printers')
  await expect(panel(page).getByRole('heading', { name: 'One record keeps being redelivered' })).toBeVisible()
  await expect(count(page, 'Acquired')).toContainText('2 records')
  await expect(count(page, 'Acknowledged')).toContainText('8 records')
  await expect(table(page).getByRole('row').nth(1)).toContainText(/labels-to-print-0 @ 3P-3printer-1[\d.]+ of 60 s5 of 5/)

  last?.acknowledge('release')
  await worker.commit()
  await expect(panel(page).getByRole('heading', { name: '1 record was dropped.' })).toBeVisible()
  await expect(table(page).getByRole('row').last()).toContainText(/labels-to-print-0 @ 3.*dropped/)
  await table(page).press('End')
  await page.keyboard.press('Enter')
  await expect(inspector(page)).toContainText('parcel 3')
})

test('changes a config, and resets the start offset once the members have left', async ({ page, serve }) => {
  await fill(serve, 'letters', 1, 10)
  await using queue = await openShareGroup(serve.bootstrap, { group: 'stampers', topic: 'letters' })
  for (const record of await queue.worker('stamper').take(10)) record.acknowledge('accept')
  await queue.close()
  await openGroup(page, serve, 'stampers')
  await panel(page).getByRole('tab', { name: 'Settings' }).click()
  await panel(page).getByRole('button', { name: 'Edit share.delivery.count.limit' }).click()
  const value = page.getByRole('dialog').getByRole('textbox')
  await value.fill('3')
  await value.press('Enter')
  const review = page.getByRole('dialog', { name: 'Change the configuration of the group stampers' })
  await expect(review).toContainText('archived after only 3 failed deliveries')
  await review.getByRole('button', { name: 'Apply' }).click()
  await expect(panel(page).getByRole('row', { name: 'share.delivery.count.limit' })).toContainText('3this group')

  await panel(page).getByRole('button', { name: 'Reset start offsets…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Reset the start offsets of stampers' })
  await dialog.getByRole('combobox', { name: 'Target' }).click()
  await page.getByRole('option', { name: 'Earliest' }).click()
  await dialog.getByRole('button', { name: 'Apply to 1 partition' }).click()
  await expect(dialog).toBeHidden()
  expect(await queue.worker('stamper').take(10)).toHaveLength(10)
})

test('reads only the keys in view of 4,000 records in 100 partitions', async ({ page, serve }) => {
  await fill(serve, 'crates', 100, 4_000)
  await using queue = await openShareGroup(serve.bootstrap, { group: 'packers', topic: 'crates' })
  await queue.worker('packer').take(4_000)
  let keysRead = 0
  page.on('websocket', socket =>
    socket.on('framesent', ({ payload }) => (keysRead += Number(payload.includes('records.detail')))),
  )
  await openGroup(page, serve, 'packers')
  await expect(count(page, 'Acquired')).toContainText('4,000 records')
  await expect(
    table(page)
      .getByText(/^P-\d+$/)
      .first(),
  ).toBeVisible()
  await panel(page).getByRole('button', { name: 'Show all 100 partitions' }).click()
  await expect(panel(page).getByRole('img', { name: /^crates-/ })).toHaveCount(100)
  expect(keysRead).toBeGreaterThan(0)
  expect(keysRead).toBeLessThan(200)
})
