import { expect, type Page } from '@playwright/test'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { forgetSettings, test } from '../../helpers/app/shared-serve.ts'
import { inspector, messagesTable, openWorkbench, recordRows, workbench } from '../../helpers/app/browser-workbench.ts'

test.beforeEach(({ serve }) => forgetSettings(serve))

test('a row and a topic are copied, and a stopped copy continues', async ({ page, serve }) => {
  const kafka = createTestKafka(serve.bootstrap)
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
  await page.getByRole('menuitem', { name: 'Copy', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Copy to…' }).click()
  await dialog.getByRole('combobox', { name: 'To connection' }).click()
  await expect(page.getByRole('listbox').getByRole('option')).toHaveCount(1)
  await page.keyboard.press('Escape')
  await dialog.getByLabel('To topic').fill('copied-to')
  await expect(dialog.getByRole('status')).toContainText('1 record will go to the new topic copied-to')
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
  await expect(dialog.getByRole('list', { name: /^Masking of/ })).toContainText('kept: no values')
  await expect(dialog.getByRole('status')).toContainText('600 records will go to copied-to')
  await dialog.getByRole('button', { name: 'Copy 600 records' }).click()
  await expect(dialog.getByText(/^[1-9]\d* of about 600 records/)).toBeVisible()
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

type Message = { key: string | null; value: string }

/** Fills a topic of one partition, and creates the compacted topic `TOPIC-to`. */
async function fill(bootstrap: string, topic: string, messages: Message[]): Promise<void> {
  const kafka = createTestKafka(bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [
    { topic, numPartitions: 1, replicationFactor: 1 },
    {
      topic: `${topic}-to`,
      numPartitions: 1,
      replicationFactor: 1,
      configEntries: [{ name: 'cleanup.policy', value: 'compact' }],
    },
  ])
  for (let at = 0; at < messages.length; at += 5_000) await producer.send({ topic, messages: messages.slice(at, at + 5_000) })
  await Promise.all([admin.disconnect(), producer.disconnect()])
}

const numbered = (count: number): Message[] =>
  Array.from({ length: count }, (_, index) => ({ key: `k${index}`, value: `${index % 2 === 0 ? 'even' : 'odd'}-${index}` }))

async function askToCopy(page: Page, to: string): Promise<void> {
  await page.getByRole('button', { name: 'Export and import' }).click()
  await page.getByRole('menuitem', { name: 'Copy to…' }).click()
  await page.getByRole('dialog').getByLabel('To topic').fill(to)
  await page.getByRole('checkbox', { name: 'Anonymize' }).uncheck()
}

const values = (numbers: number[]) => numbers.map(number => new RegExp(`(even|odd)-${number}`))

test('selected rows are copied', async ({ page, serve }) => {
  await fill(serve.bootstrap, 'picked', numbered(10))
  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages('picked')
  const dialog = page.getByRole('dialog')
  const click = (number: number, ...modifiers: ('Shift' | 'ControlOrMeta')[]) =>
    messagesTable(page).getByText(`k${number}`, { exact: true }).click({ modifiers })
  const selected = messagesTable(page).getByRole('row', { selected: true })
  await click(9, 'ControlOrMeta')
  await click(7, 'ControlOrMeta')
  await expect(dialog).toHaveCount(0)
  await click(5, 'ControlOrMeta')
  await click(3, 'ControlOrMeta')
  await expect(selected).toHaveText(values([9, 7, 5, 3]))
  await page.keyboard.press('Escape')
  await expect(selected).toHaveCount(0)

  await click(8)
  await click(5, 'Shift')
  await page.keyboard.press('Shift+ArrowUp')
  await expect(selected).toHaveText(values([8, 7, 6]))
  await page.keyboard.press('Escape')
  await expect(selected).toHaveText(values([6]))
  await expect(inspector(page)).toBeVisible()
  await click(4, 'Shift')
  await click(5, 'ControlOrMeta')
  await click(1, 'ControlOrMeta')
  await page.keyboard.press('Shift+ArrowDown')
  await expect(selected).toHaveText(values([6, 4, 1, 0]))
  await expect(page.getByRole('group', { name: 'About these rows' })).toContainText('4 selected')
  await selected.first().click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Copy', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Copy to…' }).click()
  await expect(dialog.getByLabel('The 4 selected records')).toBeChecked()
  await dialog.getByLabel('To topic').fill('picked-to')
  await dialog.getByRole('checkbox', { name: 'Anonymize' }).uncheck()
  await dialog.getByRole('button', { name: 'Copy 4 records' }).click()
  await dialog.getByRole('button', { name: 'Open target topic' }).click()
  await expect(recordRows(page).filter({ hasText: /k\d/ })).toHaveText(values([6, 4, 1, 0]))
})

test('copies all matches of a search, or the selected ones', async ({ page, serve }) => {
  await fill(serve.bootstrap, 'sought', numbered(10))
  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages('sought')
  const dialog = page.getByRole('dialog')
  const rows = recordRows(page).filter({ hasText: /k\d/ })
  await workbench(page).search('odd')
  await expect(rows).toHaveCount(5)
  await rows.nth(0).click()
  await rows.nth(2).click({ modifiers: ['Shift'] })
  await askToCopy(page, 'sought-to')
  await expect(dialog.getByRole('status')).toContainText('3 records will go to sought-to')
  await dialog.getByRole('radio', { name: /odd/ }).check()
  await dialog.getByRole('button', { name: 'Copy 5 records' }).click()
  await dialog.getByRole('button', { name: 'Open target topic' }).click()
  await expect(rows).toHaveText(values([9, 7, 5, 3, 1]))
})

test('takes the matches of a search to the local cluster as a slice', async ({ page, serve }) => {
  await fill(serve.bootstrap, 'sliced', numbered(10))
  const calls = await connectWorkbench(serve.workbench)
  const { id } = (await calls.call('connections.add', { name: 'Production', bootstrap: serve.bootstrap.split(',') })) as {
    id: string
  }
  calls.close()
  await openWorkbench(page, serve.workbench)
  await page.evaluate(hash => void (location.hash = hash), `#/${id}/topic/sliced/messages/query/odd`)
  await expect(recordRows(page).filter({ hasText: /k\d/ })).toHaveCount(5)
  await page.getByRole('button', { name: 'Export and import' }).click()
  await page.getByRole('menuitem', { name: 'Take a slice…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Take a slice' })
  await expect(dialog.getByLabel('Local name of sliced')).toHaveValue('sliced-from-production')
  await dialog.getByRole('button', { name: 'Take slice' }).click()
  const result = page.getByRole('region', { name: 'Slice of Production' })
  await expect(result).toContainText('Imported 5 records from Production.')
  await expect(result).toContainText(/fields? (was|were) masked/)
})

test('records that are refused beyond the preview can be left out', async ({ page, serve }) => {
  await fill(serve.bootstrap, 'one-refused', [...numbered(60_000), { key: null, value: 'refused' }, ...numbered(2)])
  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages('one-refused')
  const dialog = page.getByRole('dialog')
  await askToCopy(page, 'one-refused-to')
  await expect(dialog.getByRole('status')).toContainText('Up to 60,003 records')
  await dialog.getByRole('button', { name: 'Copy', exact: true }).click()
  await dialog.getByRole('button', { name: 'Skip them' }).click({ timeout: 60_000 })
  await expect(dialog).toContainText(/1 record.* left out/)
  const admin = createTestKafka(serve.bootstrap).admin()
  await admin.connect()
  expect(await admin.fetchTopicOffsets('one-refused-to')).toMatchObject([{ high: '60002' }])
  await admin.disconnect()
})
