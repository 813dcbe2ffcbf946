import { expect } from '@playwright/test'
import { connectWorkbench } from '../../helpers/workbench-call.ts'
import { expectAccessible } from '../accessibility.ts'
import { createTopics, patientKafka } from '../kafka-client.ts'
import { forgetSettings, test } from '../shared-serve.ts'
import { openWorkbench, recordRows, workbench } from '../workbench.ts'

test.beforeEach(({ serve }) => forgetSettings(serve))

test('a row and a topic are copied, and a stopped copy continues', { tag: '@full' }, async ({ page, serve }) => {
  const kafka = patientKafka(serve.bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: 'copied-from', numPartitions: 2, replicationFactor: 1 }])
  const messages = Array.from({ length: 600 }, (_, index) => ({ key: `k${index}`, value: `v${index}` }))
  await producer.send({ topic: 'copied-from', messages })
  const countIn = async (topic: string) => (await admin.fetchTopicOffsets(topic)).reduce((sum, it) => sum + Number(it.high), 0)
  const calls = await connectWorkbench(serve.workbench)
  await calls.call('connections.add', { name: 'Only to read', bootstrap: serve.bootstrap.split(',') })
  calls.close()

  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages('copied-from')
  const dialog = page.getByRole('dialog')
  await recordRows(page).filter({ hasText: /v\d/ }).first().click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Copy to…' }).click()
  await dialog.getByRole('combobox', { name: 'To connection' }).click()
  await expect(page.getByRole('listbox').getByRole('option')).toHaveCount(1)
  await page.keyboard.press('Escape')
  await dialog.getByLabel('To topic').fill('copied-to')
  await expect(dialog.getByRole('status')).toContainText('1 record will go to the new topic copied-to')
  await expectAccessible(page)
  await dialog.getByRole('button', { name: 'Create topic and copy 1 record' }).click()
  await dialog.getByRole('button', { name: 'Done' }).click()
  expect(await countIn('copied-to')).toBe(1)

  const openDialog = async () => {
    await page.getByRole('button', { name: 'Export and import' }).click()
    await page.getByRole('menuitem', { name: 'Copy to…' }).click()
  }
  await openDialog()
  await dialog.getByLabel('To topic').fill('copied-to')
  await dialog.getByLabel('Records per second').fill('60')
  await expect(dialog.getByRole('status')).toContainText('600 records will go to copied-to')
  await dialog.getByRole('button', { name: 'Copy 600 records' }).click()
  await expect(dialog.getByText(/^[1-9]\d* records/)).toBeVisible()
  await dialog.getByRole('button', { name: 'Stop' }).click()
  await expect(dialog.getByRole('status')).toContainText('Stopped.')
  await page.keyboard.press('Escape')
  await openDialog()
  await dialog.getByRole('button', { name: 'Copy the rest' }).click()
  await dialog.getByRole('button', { name: 'Continue in the background' }).click()
  await expect(page.getByText('Copied 600 records to copied-to').first()).toBeVisible({ timeout: 60_000 })
  expect(await countIn('copied-to')).toBe(601)
  await Promise.all([admin.disconnect(), producer.disconnect()])
})
