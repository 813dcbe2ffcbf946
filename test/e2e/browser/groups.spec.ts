import { join } from 'node:path'
import { spawn } from 'node:child_process'
import { expect, type Page } from '@playwright/test'
import type { Kafka, Producer } from 'kafkajs'
import type { ServeProcess } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { commitOffsets, createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { forgetTabs, test } from '../../helpers/app/shared-serve.ts'
import { goTo, openWorkbench, typeToFind, workbench } from '../../helpers/app/browser-workbench.ts'
import { applyChange } from '../../helpers/app/apply-change.ts'
import { readGroupList } from '../../helpers/app/watched-lists.ts'
import { knownRecords } from '../../../src-main/contract/lag.ts'

const topic = 'parcels'
const partitions = 3
const perPartition = 40
const hostile = '<img src=x onerror="document.title=1">'

let server: ServeProcess
let kafka: Kafka
let producer: Producer

test.beforeAll(async ({ serve }) => {
  server = serve
  kafka = createTestKafka(server.bootstrap, { clientId: 'spec' })
  const admin = kafka.admin()
  producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: partitions, replicationFactor: 1 }])
  await append(perPartition)
  for (const groupId of ['shippers', hostile]) await commitOffsets(kafka, groupId, topic, positions('10'))
  await admin.disconnect()
})
// A tab would keep its zoom from the previous test.
test.beforeEach(({ serve }) => forgetTabs(serve))
test.afterAll(() => producer.disconnect())

const positions = (offset: string) => Array.from({ length: partitions }, (_, partition) => ({ partition, offset }))

async function append(count: number): Promise<void> {
  const messages = Array.from({ length: count * partitions }, (_, index) => ({
    value: `v${index}`,
    partition: index % partitions,
  }))
  await producer.send({ topic, messages })
}

async function committedOf(groupId: string): Promise<number[]> {
  const admin = kafka.admin()
  await admin.connect()
  const [found] = await admin.fetchOffsets({ groupId, topics: [topic] })
  await admin.disconnect()
  return (found?.partitions ?? []).toSorted((a, b) => a.partition - b.partition).map(({ offset }) => Number(offset))
}

const commitAt = (groupId: string, offset: string) => commitOffsets(kafka, groupId, topic, [{ partition: 0, offset }])

async function openGroup(page: Page, group: string): Promise<void> {
  await openWorkbench(page, server.workbench)
  await workbench(page).openGroup(group)
}

const planRows = (page: Page) => page.getByRole('table', { name: 'Reset plan' }).getByRole('row')
const choose = async (page: Page, name: string, option: string) => {
  await page.getByRole('combobox', { name }).click()
  await page.getByRole('option', { name: option, exact: true }).click()
}

test('leads from the list of groups to a group, its lag and a reset', async ({ page }) => {
  await openWorkbench(page, server.workbench)

  await test.step('lists groups with finding and lag, and shows a group id with markup as text', async () => {
    await page.getByRole('tree').getByText('Groups', { exact: true }).first().click()
    const grid = page.getByRole('grid', { name: 'Groups' })
    const row = grid.getByRole('row').filter({ hasText: 'shippers' })
    await expect(row).toContainText(`${(perPartition - 10) * partitions}`)
    await expect(row).toContainText('no members')
    await expect(row).not.toContainText(/growing|shrinking/)
    await expect(grid.getByRole('columnheader', { name: 'Finding' })).toBeVisible()
    await expect(grid.getByText(hostile)).toBeVisible()
    await row.click({ button: 'right' })
    await expect(page.getByRole('menuitem', { name: /Open|Reset offsets|Delete/ })).toHaveText([
      /^Open/,
      /new tab/,
      /side/,
      /^Reset offsets/,
      /^Delete.*offsets/,
      /^Delete/,
    ])
    expect(await page.title()).not.toBe('1')
    await page.keyboard.press('Escape')
    await row.dblclick()
  })

  await test.step('updates the lag while records are written, and reads out its values with the keys', async () => {
    const behind = page.getByRole('group', { name: 'Lag', exact: true })
    await expect(behind).toContainText(/\d/)
    const before = Number((await behind.locator('div').nth(1).innerText()).replaceAll(',', ''))
    const chart = page.getByRole('region', { name: 'Lag' }).getByRole('group', { name: 'Lag by partition, in records' })
    await expect(chart).toBeVisible()
    const line = chart.locator('[data-line] path').first()
    const path = await line.getAttribute('d')
    await append(20)
    await expect(behind).toContainText(String(before + 20 * partitions))
    await expect(line).not.toHaveAttribute('d', path ?? '')
    // The values follow the time that moves under a resting pointer.
    const { width = 0 } = (await chart.boundingBox()) ?? {}
    await chart.hover({ position: { x: width - 62, y: 60 } })
    const moment = chart.getByRole('status').getByText(/\d\d:\d\d:\d\d$/)
    await expect(moment).not.toHaveText(await moment.innerText())
    await page.mouse.move(0, 0)
    await chart.getByRole('application').focus()
    await page.keyboard.press('ArrowRight')
    await expect(chart.getByRole('status')).toContainText('Partition 0')
    await page.getByRole('button', { name: 'Partition 0' }).click()
    await expect(page.getByRole('button', { name: 'Partition 0' })).toHaveAttribute('aria-pressed', 'false')
    // The total is a line too.
    await expect(chart.locator('[data-line]')).toHaveCount(partitions)
  })

  await test.step('plans, applies and undoes a reset of an empty group', async () => {
    const before = await committedOf('shippers')
    await page.getByRole('button', { name: 'Reset offsets…' }).click()
    const dialog = page.getByRole('dialog', { name: 'Reset offsets of shippers' })
    await expect(dialog.getByRole('combobox', { name: 'Target' })).toHaveText('Choose…')
    await expect(dialog.getByRole('button', { name: 'Apply' })).toBeDisabled()
    await choose(page, 'Target', 'Shift by')
    await dialog.getByRole('textbox', { name: 'Records' }).fill('-4')
    await expect(dialog.getByText('consume up to 12 records again')).toBeVisible()
    await expect(planRows(page)).toHaveCount(partitions + 1)
    await expect(planRows(page).nth(1)).toContainText('−4')
    expect(await committedOf('shippers')).toEqual(before)
    await dialog.getByRole('button', { name: 'Apply to 3 partitions' }).click()
    await expect(dialog).toBeHidden()
    expect(await committedOf('shippers')).toEqual(before.map(offset => offset - 4))
    const shiftedAt = new Date().toISOString()
    await page.getByRole('button', { name: 'Undo', exact: true }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Undo' }).click()
    await expect(page.getByRole('dialog')).toBeHidden()
    expect(await committedOf('shippers')).toEqual(before)
    await page.getByRole('button', { name: 'Reset offsets…' }).click()
    await choose(page, 'Target', 'Where this group was at…')
    await dialog.getByRole('textbox', { name: 'Time' }).fill('2020-01-01 14:00')
    await expect(dialog.getByText(/^3 partitions will not change/).first()).toBeVisible()
    await dialog.getByRole('textbox', { name: 'Time' }).fill(shiftedAt)
    await expect(dialog.getByText('consume up to 12 records again')).toBeVisible()
  })
})

/** The page takes its time from the lines of lag, whose times are moved forward by `aheadMs`. */
async function shiftedSamples(page: Page): Promise<{ aheadMs: number }> {
  const samples = { aheadMs: 0 }
  const shifted = (times: string) => times.replaceAll(/\d+/g, time => String(Number(time) + samples.aheadMs))
  await page.routeWebSocket('**/bridge', window => {
    window.connectToServer().onMessage(message => window.send(String(message).replaceAll(/"atMs":\[[\d,]*\]/g, shifted)))
  })
  return samples
}

test('explains the period that was dragged over in a chart, and resets the zoom', async ({ page }) => {
  const samples = await shiftedSamples(page)
  await openWorkbench(page, server.workbench)
  await page.getByRole('tree').getByText('Lag', { exact: true }).click()
  const chart = page.getByRole('group', { name: 'Lag of the selected groups' })
  await expect(chart.locator('[data-line="shippers"] path').first()).toHaveAttribute('d', /L/)
  const box = await chart.boundingBox()
  if (box === null) throw new Error('the chart has no size')
  await page.mouse.move(box.x + box.width * 0.02, box.y + 100)
  await page.mouse.down()
  // Up to now: on a quick machine, there is no lag before the last seconds.
  await page.mouse.move(box.x + box.width * 0.94, box.y + 120, { steps: 3 })
  await page.mouse.up()
  const story = page.getByRole('region', { name: 'What happened' })
  await expect(story).toContainText(/lag of /i)
  await expect(page.getByRole('slider')).toHaveCount(2)
  // The edges of the overview move the period with the keys too, and keep the focus.
  const period = story.getByText(/^\d\d:\d\d:\d\d – /)
  const start = (await period.innerText()).slice(0, 8)
  await page.getByRole('slider').first().press('ArrowLeft')
  await page.keyboard.press('ArrowLeft')
  await expect(period).not.toContainText(start)
  // Every minute, the overview gets new limits. Only the end of the period is sure to move then: its start may be at the left limit.
  const end = page.getByRole('slider', { name: 'End' })
  const before = await end.getAttribute('style')
  samples.aheadMs = 60_000
  await expect(end).not.toHaveAttribute('style', before ?? '')
  await expect(page.getByRole('slider').first()).toBeFocused()
  await chart.dblclick()
  await expect(story).toBeHidden()
  await page.getByRole('checkbox', { name: 'Show shippers' }).uncheck()
  await expect(chart.locator('[data-line="shippers"]')).toHaveCount(0)
  // The legend's link opens the group at the same period.
  await page.getByRole('checkbox', { name: 'Show shippers' }).check()
  await chart.getByRole('application').press('+')
  const back = page.getByRole('button', { name: 'Back to now' })
  await expect(back).toBeVisible()
  await page.getByRole('main').getByRole('button', { name: 'shippers', exact: true }).click()
  await expect(page.getByRole('group', { name: 'Lag by partition, in records' })).toBeVisible()
  await expect(back).toBeVisible()
  await test.step('a typed range stays in its tab, and Back undoes each change', async () => {
    const range = page.getByRole('button', { name: /^(Time range|Start at): / })
    const typed = '2025-06-01 14:00:00 to 14:30:00'
    await page.getByRole('tree').getByText('Overview', { exact: true }).click()
    await expect(back).toBeHidden()
    await range.click()
    await page.getByRole('textbox', { name: 'From' }).fill('2025-06-01 14:00')
    await page.getByRole('textbox', { name: 'Until' }).fill('14:30')
    await page.keyboard.press('Enter')
    await page.getByRole('tab', { name: 'Timeline' }).click()
    const axis = page.getByRole('group', { name: 'Events over time' })
    await expect(axis).toBeVisible()
    await expect(range).toHaveText(typed)
    await page.keyboard.down('Shift')
    await axis.dragTo(axis, { sourcePosition: { x: 100, y: 10 }, targetPosition: { x: 300, y: 10 } })
    await page.keyboard.up('Shift')
    await expect(range).not.toHaveText(typed)
    await page.goBack()
    await expect(range).toHaveText(typed)
    await page.getByRole('tree').getByText(topic, { exact: true }).click()
    await page.getByRole('button', { name: 'Start at: Newest first' }).click()
    await page.getByRole('button', { name: 'Last day' }).click()
    await expect(page).toHaveURL(/last-1d\/first\/newest$/)
    await page.goBack()
    await expect(range).toHaveText('Newest first')
  })
})

test('warns about a group past the end in the list, on its page and in the plan', async ({ page }) => {
  await commitAt('beyond', '1000')
  await openWorkbench(page, server.workbench)
  await page.getByRole('tree').getByText('Groups', { exact: true }).first().click()
  const row = page.getByRole('grid', { name: 'Groups' }).getByRole('row').filter({ hasText: 'beyond' })
  await expect(row).toContainText(`The offset of beyond is past the end of ${topic}-0.`)
  await expect(page.getByRole('tree').getByTitle('is past the end of')).toBeVisible()
  await row.dblclick()
  await expect(page.getByRole('status').filter({ hasText: /is \d+ records past the end/ })).toContainText('auto.offset.reset')
  await expect(page.getByRole('heading', { name: 'is past the end of' })).toBeVisible()
  await page.getByRole('button', { name: 'Reset offsets…' }).click()
  await choose(page, 'Target', 'Earliest')
  await expect(planRows(page).nth(1)).toContainText('1000 is past the end')
  await page.getByRole('button', { name: 'Cancel' }).click()
  await commitAt('beyond', '30')
  await expect(page.getByRole('heading', { name: 'The group has no consumers' })).toBeVisible()
})

test('says on every page that a killed member is gone', async ({ page }) => {
  const program = join(import.meta.dirname, '../../interop/kafkajs-member.mjs')
  const member = spawn(process.execPath, [program, server.bootstrap, 'crashing', topic, '300000'], {
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  const cards = page.getByRole('list', { name: 'Members' })
  try {
    await openGroup(page, 'crashing')
    await expect(page.getByRole('heading', { name: 'The group is keeping up.' })).toBeVisible()
    await expect(cards).toContainText('Last heartbeat')
  } finally {
    member.kill('SIGKILL')
  }
  await expect(page.getByRole('heading', { name: /disconnected without leaving/ })).toBeVisible()
  await expect(cards).toContainText('Gone.')
  await test.step('the chart marks the finding, and the palette leads to it from everyday words', async () => {
    await expect(page.getByRole('img', { name: /disconnected without leaving/ })).toBeVisible()
    await page.keyboard.press('Control+k')
    await typeToFind(page, 'no messages')
    await expect(page.getByRole('option', { selected: true })).toContainText('crashing')
    await page.keyboard.press('Enter')
    await expect(page.getByRole('region', { name: 'Why are records not arriving?' })).toContainText(
      'disconnected without leaving',
    )
  })
  await page.getByRole('tree').getByText('Groups', { exact: true }).first().click()
  await expect(page.getByRole('grid', { name: 'Groups' }).getByRole('row').filter({ hasText: 'crashing' })).toContainText(
    'disconnected without leaving',
  )
  await page.getByRole('tree').getByText('Lag', { exact: true }).click()
  await expect(page.getByRole('heading', { name: /disconnected without leaving crashing/ })).toBeVisible()
})

test('includes all groups in the total if the Lag page cannot list them all', async ({ page }) => {
  const names = Array.from({ length: 51 }, (_, index) => `many-${index}`)
  const moves = [{ topic, partition: 0, from: null, to: 1 }]
  const app = await connectWorkbench(server.workbench)
  try {
    await Promise.all(names.map(group => applyChange(app, { kind: 'groups.applyReset', group, moves })))
    await openWorkbench(page, server.workbench)
    await goTo(page, 'Lag')
    const legend = page.getByRole('group', { name: 'Groups in the chart' })
    await expect(legend.getByText(/^\d more groups? on the Groups page$/)).toBeVisible()
    await expect(async () => {
      const { groups } = await readGroupList(app)
      const total = groups.reduce((sum, it) => sum + (knownRecords(it.lag) ?? 0), 0)
      await expect(legend).toContainText(`${total.toLocaleString('en-US')}all groups`, { timeout: 2_000 })
    }).toPass()
  } finally {
    app.close()
  }
})
