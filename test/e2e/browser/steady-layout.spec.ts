// Covers: src-renderer/features/inspector/ src-renderer/features/messages/ src-renderer/features/topics/list/
import { expect, type Locator } from '@playwright/test'
import { inspector, messagesTable, openWorkbench, recordRows } from '../../helpers/app/browser-workbench.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { createTestKafka, createTopics } from '../../helpers/clients/kafkajs-client.ts'

test.use({ viewport: { width: 1_280, height: 720 } })

const topic = 'commerce.payments.payment-events.v2'
const longValue = JSON.stringify(Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`field${index}`, 'ORD-1'])))

const measure = (parts: readonly Locator[]) => Promise.all(parts.map(part => part.boundingBox()))

test.beforeAll(async ({ serve }) => {
  const kafka = createTestKafka(serve.bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(
    admin,
    [topic, 'log'].map(name => ({ topic: name, numPartitions: 1, replicationFactor: 1 })),
  )
  await producer.send({ topic, messages: [{ value: longValue, headers: { trace: '4bf9' } }, { value: '{"id":2}' }] })
  await producer.send({ topic: 'log', messages: [{ value: 'accepted ORD-1' }] })
  await admin.setOffsets({ groupId: 'ledger-writer', topic, partitions: [{ partition: 0, offset: '1' }] })
  await admin.setOffsets({ groupId: 'warehouse-sync', topic, partitions: [{ partition: 0, offset: '2' }] })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})

test('keeps the list and the inspector in place, and shows 20 lines of a value', async ({ page, serve }) => {
  await openWorkbench(page, serve.workbench)
  await page.keyboard.press('Control+K')
  await page.locator('input:focus').fill('ORD-1')
  await page.keyboard.press('Enter')
  const rows = recordRows(page).filter({ has: page.getByRole('gridcell') })
  const query = page.getByRole('combobox', { name: 'Query' })
  const summary = inspector(page).getByRole('group', { name: 'Record details' })
  const parts = [
    inspector(page).getByRole('tab', { name: 'History' }),
    inspector(page).getByRole('tabpanel'),
    inspector(page).getByRole('button', { name: 'Edit and resend' }),
    summary,
    summary.getByText('Timestamp', { exact: true }),
  ]
  const measureCorners = async () => (await measure(parts)).map(box => [Math.round(box!.x), box!.y, box!.height])
  await expect(page.getByText(/^2 matches in 2 topics[.,]/)).toBeVisible()
  await rows.last().click()
  await expect(summary).toContainText('log-0 @ 0')
  const corners = await measureCorners()

  await test.step('moves no part of the inspector for a record with headers, groups and a long topic name', async () => {
    await rows.first().click()
    await expect(summary).toContainText('ledger-writer')
    expect(await measureCorners()).toEqual(corners)
  })

  await test.step('shows 20 lines', async () => {
    const editor = inspector(page).locator('.monaco-editor')
    await expect(editor).toContainText('field18')
    const [editorBox, lineBox] = await measure([editor, editor.locator('.view-line').first()])
    expect(editorBox!.height / lineBox!.height).toBeGreaterThanOrEqual(20)
  })

  await test.step('moves neither the list nor the inspector when notices come and go', async () => {
    const measureListTop = async () => (await messagesTable(page).boundingBox())!.y
    const listTopPx = await measureListTop()
    await query.fill('ORD-1 field1:ORD-1')
    await query.press('Enter')
    await expect(page.getByText('1 match in 1 topic.')).toBeVisible()
    await expect(page.getByText('field1 is ORD-1')).toBeVisible()
    expect(await measureListTop()).toBe(listTopPx)
    await rows.first().click()
    await expect(summary).toBeVisible()
    expect(await measureCorners()).toEqual(corners)
    await query.fill('')
    await query.press('Enter')
    await expect(rows).toHaveCount(3)
    expect(await measureListTop()).toBe(listTopPx)
  })
})

test('shows the record count of a topic with a long name, and its groups in full with their lag', async ({ page, serve }) => {
  await openWorkbench(page, serve.workbench)
  await page.getByRole('tree').getByText('Topics', { exact: true }).first().click()
  const row = page.getByRole('row').filter({ hasText: topic })
  await expect(page.getByRole('columnheader', { name: /^Records/ })).toBeVisible()
  await expect(row.getByRole('gridcell', { name: '2', exact: true })).toBeInViewport({ ratio: 1 })
  await expect(row.getByText('lag 1')).toBeInViewport({ ratio: 1 })
  await expect(row).toContainText('warehouse-sync')
  await expect(row).not.toContainText('…')
})
