// Covers: src-renderer/features/messages/topic-set/uncommitted-note.tsx
import { expect } from '@playwright/test'
import { openWorkbench, showPage } from '../../helpers/app/browser-workbench.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { createTestKafka, createTopics, quickConsumer } from '../../helpers/clients/kafkajs-client.ts'

test('names the stuck group that has not committed a match, until it catches up', async ({ page, serve }) => {
  const kafka = createTestKafka(serve.bootstrap, { clientId: 'shipping' })
  const [admin, producer, consumer] = [kafka.admin(), kafka.producer(), quickConsumer(kafka, 'shipping')]
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()])
  try {
    await createTopics(
      admin,
      ['orders', 'payments'].map(topic => ({ topic, numPartitions: 1, replicationFactor: 1 })),
    )
    const send = (topic: string, key: string) => producer.send({ topic, messages: [{ key, value: '{"total":42}' }] })
    await send('payments', 'ORD-100499')
    await consumer.subscribe({ topic: 'payments', fromBeginning: true })
    await consumer.run({ autoCommitThreshold: 1, eachMessage: async () => undefined })
    const fetchCommitted = async () => (await admin.fetchOffsets({ groupId: 'shipping', topics: ['payments'] }))[0]?.partitions[0]
    await expect.poll(fetchCommitted).toMatchObject({ offset: '1' })
    consumer.pause([{ topic: 'payments' }])
    await send('orders', 'ORD-100500')
    await send('payments', 'ORD-100500')
    await page.setViewportSize({ width: 1280, height: 720 })
    await openWorkbench(page, serve.workbench)
    await page.keyboard.press('Control+K')
    await page.locator('input:focus').fill('ORD-100500')
    await page.keyboard.press('Enter')
    const note = page.locator('p:visible', { hasText: 'shipping has not committed the record in payments yet.' })
    // A stall is reported after 30 s without a fetch.
    await expect(note).toContainText('It has been stuck for', { timeout: 90_000 })
    await note.getByRole('button', { name: 'shipping' }).click()
    await expect(page).toHaveURL(/group\/shipping/)
    await showPage(page, '#/local/topic/payments/messages/query/ORD-100500')
    await expect(page.getByRole('heading', { name: 'payments', exact: true })).toBeVisible()
    await expect(note).toBeVisible()
    consumer.resume([{ topic: 'payments' }])
    await expect(note).toBeHidden()
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()])
  }
})
