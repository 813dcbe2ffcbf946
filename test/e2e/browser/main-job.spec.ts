// Covers: src-renderer/main.tsx src-renderer/app/ src-renderer/styles/
import { expect, type Page, test } from '@playwright/test'
import { removeDataFolder, type ServeProcess, startServe } from '../../helpers/app/serve-process.ts'
import { commitOffsets, createTestKafka, createTopics } from '../../helpers/clients/kafkajs-client.ts'
import { inspector, messagesTable, queryInput, openWorkbench, workbench } from '../../helpers/app/browser-workbench.ts'

const topic = 'orders'
const group = 'billing'
const firstMs = Date.UTC(2026, 0, 1)

/** One order per second, alternating between two partitions. */
const createOrders = (from: number, count: number) =>
  Array.from({ length: count }, (_, index) => from + index).map(number => ({
    partition: number % 2,
    key: `order-${number}`,
    value: JSON.stringify({ number, status: 'paid' }),
    timestamp: String(firstMs + number * 1_000),
  }))

/** The keys of the first three rows in view. Earlier rows may be rendered too, behind and above the header. */
const readTopKeys = (page: Page): Promise<string[]> =>
  messagesTable(page).evaluate(grid => {
    const headerBottom = grid.querySelector('[role=columnheader]')?.getBoundingClientRect().bottom ?? 0
    const cells = [...grid.querySelectorAll('[role=gridcell][data-column=key]')]
    const inView = cells.filter(cell => cell.getBoundingClientRect().bottom > headerBottom + 4)
    return inView.slice(0, 3).map(cell => cell.textContent)
  })

let serve: ServeProcess
test.beforeAll(async () => {
  serve = await startServe({ args: ['--brokers', '1'] })
})
test.afterAll(async () => {
  const status = await serve.stop()
  removeDataFolder(serve.dataFolder)
  // Windows has no SIGTERM: Node terminates the process, which then has no exit status.
  expect(status).toBe(process.platform === 'win32' ? null : 0)
})
test.use({ timezoneId: 'UTC' })

test('browses a topic, seeks by time, inspects a record, and charts the lag of a group', async ({ page }) => {
  const kafka = createTestKafka(serve.bootstrap)
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 2, configEntries: [{ name: 'retention.ms', value: '-1' }] }])
  await producer.send({ topic, messages: createOrders(0, 600) })
  await commitOffsets(kafka, group, topic, [
    { partition: 0, offset: '280' },
    { partition: 1, offset: '250' },
  ])
  const bench = workbench(page)

  await test.step('browse', async () => {
    await openWorkbench(page, serve.workbench)
    await bench.openMessages(topic)
    await expect.poll(() => readTopKeys(page)).toEqual(['order-599', 'order-598', 'order-597'])
  })

  await test.step('seek by time', async () => {
    await bench.startAt('At time', '2026-01-01 00:02:02.001')
    await expect.poll(() => readTopKeys(page)).toEqual(['order-123', 'order-124', 'order-125'])
  })

  await test.step('inspect', async () => {
    await messagesTable(page).getByText('order-124').click()
    await expect(inspector(page)).toContainText('"number": 124')
    await expect(inspector(page)).toContainText('2026-01-01 00:02:04.000')
  })

  await test.step('paste an error, and land on its record', async () => {
    await page.keyboard.press('ControlOrMeta+k')
    const trace = '\n\tat com.example.Billing.run(Billing.java:12)'.repeat(200)
    await page.keyboard.insertText(`2026-01-01 00:09:00 ERROR Cannot deserialize partition orders-1 at offset 200.${trace}`)
    await expect(page.getByRole('option', { selected: true })).toContainText('orders-1 @ 200')
    await page.keyboard.press('Enter')
    await expect(inspector(page)).toContainText('"number": 401')
    await expect(messagesTable(page).getByRole('row', { selected: true })).toContainText('order-401')
    await expect(messagesTable(page).getByText('order-399')).toBeVisible()
  })

  await test.step('see all partitions at that moment', async () => {
    await page.getByRole('button', { name: 'Show all partitions' }).click()
    await expect(messagesTable(page).getByText('order-400')).toBeVisible()
    await expect(messagesTable(page).getByText('order-402')).toBeVisible()
    await expect(messagesTable(page).getByRole('row', { selected: true })).toContainText('order-401')
  })

  await test.step('paste an error into the search box', async () => {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await page.evaluate(() =>
      navigator.clipboard.writeText('ERROR Skipping "record: orders-0@7\n\tat Billing.run(Billing.java:12)'),
    )
    await queryInput(page).press('ControlOrMeta+v')
    await expect(page.getByRole('option')).toHaveText([/^orders-0 @ 7/, /^Search for this text/])
    await page.keyboard.press('Enter')
    await expect(inspector(page)).toContainText('"number": 14')
    await expect(queryInput(page)).toHaveValue('')
  })

  await test.step('reverse a whole range, and keep the direction in the next one', async () => {
    await bench.startAt('At time', '2026-01-01 00:00:10 to 2026-01-01 00:09:00')
    await expect.poll(() => readTopKeys(page)).toEqual(['order-10', 'order-11', 'order-12'])
    await messagesTable(page).getByRole('button', { name: 'Time', exact: true }).click()
    await expect.poll(() => readTopKeys(page)).toEqual(['order-539', 'order-538', 'order-537'])
    await bench.startAt('At offset', '0:5..6')
    await expect.poll(() => readTopKeys(page)).toEqual(['order-12', 'order-10'])
    await expect(messagesTable(page).getByRole('columnheader', { name: 'Offset' })).toBeVisible()
    await bench.startAt('Oldest')
  })

  await test.step('list the partitions that have an offset', async () => {
    await expect.poll(() => readTopKeys(page)).toEqual(['order-10', 'order-12'])
    await bench.startAt('At offset', '0:5, 1:6')
    await expect.poll(() => readTopKeys(page)).toEqual(['order-10', 'order-12', 'order-13'])
  })

  await test.step('chart the lag', async () => {
    await bench.openGroup(group)
    const chart = page.getByRole('group', { name: 'Lag by partition, in records' })
    const total = page.getByRole('group', { name: 'Lag', exact: true })
    await expect(total).toContainText('70')
    await producer.send({ topic, messages: createOrders(600, 30) })
    await expect(total).toContainText('100')
    await expect(chart.locator('[data-line] path').first()).toHaveAttribute('d', /L/)
    // The pointer reads out the newest sample at the right end of the plot.
    const { width = 0, height = 0 } = (await chart.getByRole('application').boundingBox()) ?? {}
    await expect(async () => {
      await chart.getByRole('application').hover({ position: { x: width - 62, y: height / 2 } })
      expect(await chart.getByRole('status').textContent()).toMatch(
        /Partition 1\s*65.*Partition 0\s*35|Partition 0\s*35.*Partition 1\s*65/,
      )
    }).toPass({ timeout: 15_000 })
  })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})
