// Covers: src-renderer/app/topic/topic-set-page.tsx
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, type Page } from '@playwright/test'
import { createTestKafka, createTopics } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { inspector, messagesTable, openWorkbench, searchProgress, showPage } from '../../helpers/app/browser-workbench.ts'

const topics = [
  'commerce.checkout.order-placed.v1',
  'commerce.payments.payment-events.v2',
  'commerce.fulfilment.shipment-status.v1',
] as const
const [orders, payments, shipments] = topics
const fromMs = Date.now() - 3_600_000

/** Each order has the same partition and offset in all topics. */
const toEvent = (step: number, order: number) => ({
  key: `event-${order}-${step}`,
  partition: order % 2,
  timestamp: String(fromMs + order * 1_000 + step * step * 300),
  value: JSON.stringify({
    specversion: '1.0',
    type: `step-${step}`,
    source: 'x'.repeat(600),
    data: { [`ref${step}`]: `ORD-${100_500 + order}`, lines: Array.from({ length: 40 }, (_, line) => line), last: true },
  }),
})

const cells = (page: Page, column: string) => messagesTable(page).locator(`[role=gridcell][data-column="${column}"]`)
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

async function readRows(page: Page, count: number): Promise<string[]> {
  await expect(cells(page, 'key')).toHaveCount(count)
  const keys = await cells(page, 'key').allTextContents()
  return (await cells(page, 'time').allTextContents()).map((time, index) => `${time} ${keys[index]}`)
}

test('follows an order through all topics', async ({ page, serve }) => {
  const kafka = createTestKafka(serve.bootstrap)
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(
    admin,
    topics.map(topic => ({ topic, numPartitions: 2, replicationFactor: 1 })),
  )
  for (const [step, topic] of topics.entries())
    await producer.send({ topic, messages: Array.from({ length: 100 }, (_, order) => toEvent(step, order)) })
  await openWorkbench(page, serve.workbench)
  const query = page.getByRole('combobox', { name: 'Query' })
  const foot = page.getByRole('group', { name: 'About these rows' })

  await test.step('reads every match with the keyboard', async () => {
    await page.keyboard.press('Control+K')
    await page.locator('input:focus').fill('ORD-100500')
    await page.keyboard.press('Enter')
    for (const step of topics.keys()) {
      await expect(inspector(page).locator('.monaco-editor')).toContainText(`ref${step}`)
      await expect(async () => {
        await page.keyboard.press('ArrowRight')
        await expect(inspector(page).getByText('"last"')).toBeInViewport({ timeout: 500 })
      }).toPass()
      await page.keyboard.press('ArrowDown')
    }
    await expect(cells(page, '[topic]')).toHaveText([...topics])
    await expect(cells(page, 'wait')).toHaveText(['', '+300 ms', '+900 ms'])
    await expect(cells(page, 'value')).toHaveText([/ref0.*ORD-100500/, /ref1/, /ref2/])
    await expect(page.getByText(`The longest wait was 900 ms, from ${payments} to ${shipments}.`)).toBeVisible()
  })

  await test.step('keeps a match that is cut off out of the padding', async () => {
    const mark = cells(page, 'value').locator('mark').first()
    const tagInPadding = await mark.evaluate(element => {
      const cell = element.closest('[role=gridcell]') as HTMLElement
      const { x, y, width, height } = element.getBoundingClientRect()
      cell.style.maxWidth = `${x + width / 2 - cell.getBoundingClientRect().x}px`
      const tag = document.elementFromPoint(cell.getBoundingClientRect().right - 4, y + height / 2)?.tagName
      cell.style.maxWidth = ''
      return tag
    })
    expect(tagInPadding).toBe('DIV')
  })

  await test.step('searches again for the same id, and not in its tab for a similar one', async () => {
    const find = async (text: string) => {
      await showPage(page, '#/local/overview')
      await page.keyboard.press('Control+K')
      await page.locator('input:focus').fill(text)
      await page.keyboard.press('Enter')
    }
    await producer.send({ topic: orders, messages: [{ ...toEvent(0, 0), key: 'again' }] })
    await find('ORD-100500')
    await expect(cells(page, 'value')).toHaveCount(4)
    await find('ORD-10050')
    await expect(query).toHaveValue('ORD-10050')
  })

  await test.step('equals the merged lists of each topic, also in an export', async () => {
    const merged: string[] = []
    for (const topic of topics) {
      await showPage(page, `#/local/topic/${topic}/messages/query/offset<2`)
      await expect(page.getByRole('heading', { name: topic })).toBeVisible()
      merged.push(...(await readRows(page, 4)))
    }
    await showPage(page, '#/local/messages/pattern/commerce.*/query/offset<2')
    await expect(inspector(page)).toBeVisible()
    await page.keyboard.press('Escape')
    await expect(inspector(page)).toBeHidden()
    expect(await readRows(page, 12)).toEqual(merged.sort())
    await foot.getByRole('button', { name: /^Export/ }).click()
    await page.getByRole('menuitem', { name: 'Export…' }).click()
    const path = join(serve.dataFolder, 'exports', 'set.jsonl')
    await page.getByRole('dialog').getByRole('textbox').fill('set.jsonl')
    await page.keyboard.press('Enter')
    await expect(page.getByText(/Exported 12 records/).first()).toBeVisible()
    expect((await readFile(path, 'utf8')).match(/event-\d+-\d/g)).toEqual(merged.map(row => row.split(' ').at(-1)))
    await page.keyboard.press('Escape')
  })

  await test.step('keeps the query for other topics, counts them, and saves the view', async () => {
    await click(page, 'Choose topics')
    for (const name of [orders, payments]) await page.getByRole('option', { name }).click()
    await click(page, 'Show 2 topics')
    await expect(searchProgress(page)).toContainText('searched in 2 topics')
    await expect(inspector(page)).toBeVisible()
    await click(page, 'Field statistics')
    await expect(page.getByRole('region', { name: 'Field statistics' })).toContainText('event-3-1')
    await click(page, 'Saved views')
    await page.getByRole('menuitem', { name: 'Save this view…' }).click()
    await page.getByRole('dialog').getByRole('textbox').fill('First orders')
    await page.keyboard.press('Enter')
    await expect(page.getByRole('dialog')).toBeHidden()
    await showPage(page, '#/local/messages/pattern/nothing')
    await expect(page.getByText('No topic matches this pattern')).toBeVisible()
    await showPage(page, '#/local/messages/all/view/First%20orders')
    await expect(page.getByRole('button', { name: 'Saved views: First orders' })).toBeVisible()
    await expect(cells(page, '[topic]')).toHaveCount(8)
  })

  await test.step('loads pages, and narrows them while the user types', async () => {
    await showPage(page, '#/local/messages/pattern/.*')
    await expect(foot).toContainText('200 of up to 301 loaded')
    await messagesTable(page).hover()
    await page.mouse.wheel(0, 10_000)
    await expect(foot).toContainText('301 records')
    await query.fill('data.ref1:ORD-100507')
    await expect(cells(page, 'key')).toHaveText(['event-7-1'])
    await query.clear()
  })

  await test.step('mutes a topic in Live', async () => {
    await click(page, 'Live')
    await click(page, 'Clear')
    await expect(page.getByRole('group', { name: 'Live tail' }).getByText('live', { exact: true })).toBeVisible()
    await expect(page.getByText('Waiting for new records')).toBeVisible()
    await producer.send({ topic: orders, messages: [toEvent(0, 200)] })
    await click(page, `Mute ${orders}`)
    await producer.send({ topic: payments, messages: [toEvent(1, 200)] })
    await expect(cells(page, '[topic]')).toHaveText([payments])
    await click(page, `Mute ${orders}`)
    await expect(cells(page, '[topic]')).toHaveText([payments, orders])
    await click(page, 'Clear')
    await expect(page.getByText('Waiting for new records')).toBeVisible()
    await producer.send({ topic: shipments, messages: [toEvent(2, 200)] })
    await expect(cells(page, '[topic]')).toHaveText([shipments])
  })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})
