import { expect, type Locator, type Page } from '@playwright/test'
import kafkajs from 'kafkajs'
import type { ServeProcess } from '../../helpers/app/serve-process.ts'
import { createTopics, deleteTopic, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import {
  copiedText,
  inspector,
  messagesTable,
  openTabs,
  openWorkbench,
  positionButton,
  queryInput,
  recordRows,
  searchProgress,
  workbench,
} from '../../helpers/app/browser-workbench.ts'

const topic = 'long-orders'
const count = 6_000
const firstMs = Date.UTC(2026, 0, 1)
const stepMs = 1_000

let server: ServeProcess
let page: Page
test.beforeAll(async ({ browser, serve }) => {
  server = serve
  await fill()
  page = await browser.newPage({ viewport: { width: 1440, height: 900 }, timezoneId: 'UTC' })
  await openWorkbench(page, serve.workbench)
  await workbench(page).openMessages(topic)
})
test.afterAll(() => page.close())

const kafkaClient = () => createTestKafka(server.bootstrap)

async function fill(): Promise<void> {
  const kafka = kafkaClient()
  const admin = kafka.admin()
  await admin.connect()
  await createTopics(admin, [{ topic, numPartitions: 3, configEntries: [{ name: 'retention.ms', value: '-1' }] }])
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  for (let from = 0; from < count; from += 2_000) {
    const messages = Array.from({ length: 2_000 }, (_, index) => message(from + index))
    await producer.send({ topic, messages })
  }
  await producer.disconnect()
  await admin.disconnect()
}

const hostile = '<img src=x onerror="window.hacked=1">'
const message = (number: number) => ({
  partition: number % 3,
  key: `K-${number}`,
  value: JSON.stringify({
    number,
    note: number === 3_010 ? hostile : number === 3_040 ? `${'hay '.repeat(5_000)}thimble` : 'hay',
  }),
  headers: { trace: `t-${number}` },
  timestamp: String(firstMs + number * stepMs),
})

const keyOf = (number: number) => page.getByRole('gridcell', { name: `K-${number}`, exact: true })

test('has a new start in its link at once', async ({ page: own, serve }) => {
  await openWorkbench(own, serve.workbench)
  await workbench(own).openMessages(topic)
  // Timers no longer fire, so a debounced update would never arrive.
  await own.evaluate(() => Object.assign(window, { setTimeout: () => 0 }))
  await workbench(own).startAt('Oldest')
  await expect(own).toHaveURL(/\/messages\/start\/oldest$/)
})

test('says how much earlier the last record is if none is at or after the chosen time', async () => {
  await workbench(page).startAt('At time', '2027-01-01')
  await expect(page.getByText(/No records at or after this time; the last record is 364 d 22 h earlier/)).toBeVisible()
})

test('keeps earlier records out of the result', async () => {
  const dividers = messagesTable(page).locator('[data-divider]')
  const showEarlier = page.getByRole('button', { name: 'Show earlier records' })
  const foot = page.getByRole('group', { name: 'About these rows' })
  await workbench(page).startAt('At time', '2027-01-01')
  await showEarlier.click()
  await expect(keyOf(count - 1)).toBeInViewport()
  await expect(foot.getByRole('status')).toHaveText('0 records')

  await workbench(page).startAt('At time', '2026-01-01 01:39:57')
  await expect(recordRows(page)).toHaveText([/Key/, /K-5997/, /K-5998/, /K-5999/])
  await expect(dividers).toHaveText([/^Records from 2026-01-01 01:39:57/, 'No newer records yet'])
  await showEarlier.press('Enter')
  await expect(keyOf(5_996)).toBeInViewport()
  await page.keyboard.press('ArrowDown')
  await expect(inspector(page)).toContainText('"number": 5997')
  await page.keyboard.press('ArrowUp')
  await expect(inspector(page)).toContainText('"number": 5996')
  await page.keyboard.press('ControlOrMeta+a')
  await keyOf(5_995).click({ modifiers: ['Shift'] })
  await expect(foot).toContainText(/3 selected\s*3 records/)
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  const copied = await copiedText(page, () => page.keyboard.press('ControlOrMeta+c'))
  expect(copied.match(/K-\d+/g)).toEqual(['K-5997', 'K-5998', 'K-5999'])
  await page.keyboard.press('Escape')
  await page.keyboard.press('Escape')
  await queryInput(page).fill('K-599')
  await expect(recordRows(page)).toHaveCount(4)
  await queryInput(page).fill('')

  await workbench(page).startAt('At offset', '1000')
  await expect(keyOf(3_000)).toBeInViewport()
  await messagesTable(page).getByRole('button', { name: 'Time', exact: true }).click()
  await expect(keyOf(count - 1)).toBeInViewport()
  await workbench(page).startAt('At offset', '1000')
  await showEarlier.click()
  await expect(keyOf(2_997)).toBeInViewport()
  await expect(keyOf(3_000)).toBeInViewport()
  await workbench(page).startAt('All records')
})

test('keeps a selected row visible when the inspector opens over it', async () => {
  for (const [start, number] of [
    ['Newest', count - 1],
    ['Newest', count - 6],
    ['Oldest', 16],
  ] as const) {
    await workbench(page).startAt(start)
    await keyOf(number).click()
    await expect(page.getByRole('region', { name: 'Inspector' })).toContainText(`"number": ${number}`)
    await expect.poll(() => isWhole(keyOf(number))).toBe(true)
    await page.getByRole('region', { name: 'Inspector' }).getByRole('button', { name: /close/i }).first().click()
  }
})

/** Whether the cell is completely visible between the titles and the end of the list. */
async function isWhole(cell: Locator): Promise<boolean> {
  const [row, grid] = [await cell.boundingBox(), await messagesTable(page).boundingBox()]
  return row !== null && grid !== null && row.y >= grid.y + 26 && row.y + row.height <= grid.y + grid.height + 1
}

test('shows every record exactly once while scrolling from the first to the last and back', async () => {
  // Three times as many rows as in a window of normal height.
  await page.setViewportSize({ width: 1440, height: 2200 })
  await workbench(page).startAt('Oldest')
  await expect(keyOf(0)).toBeVisible()
  const down = await scrolledKeys(1)
  expect([down.size, down.has(0), down.has(count - 1)]).toEqual([count, true, true])
  const up = await scrolledKeys(-1)
  expect(up.size).toBe(count)
  await page.setViewportSize({ width: 1440, height: 900 })
})

/** Scrolls through the list one screen at a time, and returns the numbers of all rows. Throws if a row is missing between two others. */
async function scrolledKeys(direction: 1 | -1): Promise<Set<number>> {
  const found = await messagesTable(page).evaluate(
    async (grid, { way, last }) => {
      const seen = new Set<number>()
      const edge = way === 1 ? last : 0
      const isDrawn = (rows: readonly Element[]) => {
        const frame = grid.getBoundingClientRect()
        const boxes = rows.map(row => row.getBoundingClientRect())
        const isAtEnd = grid.scrollTop + grid.clientHeight >= grid.scrollHeight - 1
        return boxes.some(it => it.top <= frame.top + 30) && (isAtEnd || boxes.some(it => it.bottom >= frame.bottom - 1))
      }
      while (!seen.has(edge)) {
        await new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve)))
        const rows = [...grid.querySelectorAll('[role=row]')].filter(row => /K-\d/.test(row.textContent))
        if (!isDrawn(rows)) continue
        const numbers = rows.map(row => Number(row.querySelector('[data-column=key]')?.textContent.slice(2)))
        for (const [index, number] of numbers.entries()) {
          if (index > 0 && number !== (numbers[index - 1] as number) + 1)
            throw new Error(`${numbers[index - 1]} is followed by ${number}`)
          seen.add(number)
        }
        grid.scrollBy({ top: way * (grid.clientHeight - 60) })
      }
      return [...seen]
    },
    { way: direction, last: count - 1 },
  )
  return new Set(found)
}

test('filters the loaded rows at once, and highlights the matches', async () => {
  const bench = workbench(page)
  await bench.startAt('At offset', '1000')
  await expect(keyOf(3_000)).toBeVisible()
  await page.keyboard.press('Escape')
  await queryInput(page).fill('K-3003')
  await expect(recordRows(page).filter({ hasText: 'K-3003' })).toHaveCount(1)
  await expect(messagesTable(page).locator('mark').first()).toHaveText('K-3003')

  // Until long values are searched to their end, it must not say that nothing matches.
  const seen = await page.evaluateHandle(() => {
    const said = { noMatch: false }
    const look = () => (said.noMatch ||= document.body.textContent.includes('No match in'))
    new MutationObserver(look).observe(document.body, { childList: true, subtree: true, characterData: true })
    return said
  })
  await queryInput(page).fill('thimble')
  await expect(keyOf(3_040)).toBeVisible()
  expect(await seen.jsonValue()).toEqual({ noMatch: false })
  expect(await page.evaluate(() => 'hacked' in window)).toBe(false)
  await queryInput(page).fill('')
})

test('adds columns for a field and a header, and still has them after a reload', async () => {
  for (const choice of ['All records', 'Newest'] as const) await workbench(page).startAt(choice)
  await keyOf(count - 1).click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Add column' }).click()
  await page.getByRole('menuitem', { name: 'header.trace' }).click()
  await expect(messagesTable(page).getByRole('columnheader', { name: 'header.trace' })).toBeVisible()
  await expect(page.getByRole('gridcell', { name: `t-${count - 1}`, exact: true })).toBeVisible()
  // The first fields of the payload have columns from the beginning.
  await expect(page.getByRole('gridcell', { name: `${count - 1}`, exact: true })).toHaveCSS('text-align', 'right')
  await page.reload()
  await expect(page.getByRole('gridcell', { name: `t-${count - 1}`, exact: true })).toBeVisible()
})

test('keeps the time labels of the histogram clear of its bars', async () => {
  await keyOf(count - 1).click()
  await page.keyboard.press('Escape')
  const histogram = page.getByRole('slider', { name: 'Records over time' })
  const label = await histogram.locator('span[aria-hidden]').first().boundingBox()
  const barStarts = await histogram.locator('[data-layer]').evaluateAll(bars => bars.map(bar => bar.getBoundingClientRect().left))
  expect(label!.x + label!.width).toBeLessThan(Math.min(...barStarts))
})

test('stays at the newest match while a query is typed, in both orders', async () => {
  const typeQuery = async () => {
    await queryInput(page).fill('note:ha')
    await expect(page.getByText(/^No match in/)).toBeVisible()
    await queryInput(page).press('y')
    await expect(keyOf(count - 1)).toBeInViewport()
    await queryInput(page).fill('')
  }
  await workbench(page).startAt('Newest')
  await typeQuery()
  await messagesTable(page).getByRole('button', { name: 'Time', exact: true }).click()
  await expect(positionButton(page)).toHaveText('Oldest first')
  await keyOf(0).click()
  await page.keyboard.press('Escape')
  await page.keyboard.press('ControlOrMeta+End')
  await expect(positionButton(page)).toHaveText('Newest records')
  await typeQuery()
  await workbench(page).startAt('Newest')
  await expect(recordRows(page).nth(1)).toContainText(`K-${count - 1}`)
})

test('wraps a long query, and joins pasted lines at the caret', async () => {
  const input = queryInput(page)
  const terms = '-needle '.repeat(30)
  await input.fill(`${terms}hay`)
  await input.press('ControlOrMeta+Home')
  await page.keyboard.insertText('K-59\n  -pin\n')
  await page.keyboard.type('5 ')
  await expect(input).toHaveValue(`K-59 -pin 5 ${terms}hay`)
  expect(await input.evaluate(it => [it.clientHeight > 40, it.scrollHeight - it.clientHeight])).toEqual([true, 0])
  await input.press('ArrowDown')
  await expect(input).toBeFocused()
  await input.fill('')
})

test('reads the time range that was selected on the histogram', async () => {
  const strip = page.getByRole('slider', { name: 'Records over time' })
  const box = await strip.boundingBox()
  if (box === null) throw new Error('no histogram')
  const isNewestFirst = (await strip.getAttribute('data-newest-first')) === 'true'
  await page.mouse.move(box.x + 10, box.y + box.height * (isNewestFirst ? 0.75 : 0.25))
  await page.mouse.down()
  await page.mouse.move(box.x + 10, box.y + box.height * 0.5, { steps: 4 })
  await page.mouse.up()
  await expect(positionButton(page)).toHaveText(/^2026-01-01 00:.* to 00:/)
  await expect(recordRows(page).nth(1)).toContainText(isNewestFirst ? /K-(29|30)\d\d/ : /K-(14|15)\d\d/)
})

test('shows new records live, and keeps receiving them while paused', async () => {
  await workbench(page).startAt('All records')
  await workbench(page).startAt('Live')
  const bar = page.getByRole('group', { name: 'Live tail' })
  await expect(bar.getByText('live', { exact: true })).toBeVisible()
  const producer = kafkaClient().producer()
  await producer.connect()
  const send = (key: string) => producer.send({ topic, messages: [{ key, value: 'live' }] })
  await send('first-live')
  await expect(page.getByRole('gridcell', { name: 'first-live' })).toBeVisible()
  await messagesTable(page).focus()
  await page.keyboard.press(' ')
  await send('while-paused')
  await expect(bar.getByText(/paused · 1 new/)).toBeVisible()
  await expect(page.getByRole('gridcell', { name: 'while-paused' })).toBeHidden()
  await page.keyboard.press(' ')
  await expect(page.getByRole('gridcell', { name: 'while-paused' })).toBeVisible()
  await queryInput(page).fill('key:first-*')
  await expect(page.getByRole('gridcell', { name: 'while-paused' })).toBeHidden()
  await send('first-after-typing')
  await expect(recordRows(page)).toHaveText([/Key/, /first-after-typing/, /first-live/])
  await queryInput(page).fill('')
  await test.step('keeps following on the side that does not have the focus', async () => {
    await page.getByRole('button', { name: 'Produce', exact: true }).click()
    const produceTab = page.getByRole('navigation', { name: 'Open tabs' }).getByRole('button', { name: /^Produce/ })
    await produceTab.click({ button: 'right' })
    await page.getByRole('menuitem', { name: /side/i }).click()
    await page.getByRole('textbox', { name: 'Key' }).click()
    for (const batch of ['a', 'b', 'c']) {
      await producer.send({ topic, messages: named(batch, 15).map(key => ({ key, value: 'live', partition: 0 })) })
      await expect(keyCell(`${batch}-15`)).toBeInViewport()
    }
    await produceTab.click({ button: 'middle' })
  })
  await producer.disconnect()
})

test('shows a burst live, and opens the records that did not fit', async () => {
  const bench = workbench(page)
  await bench.createTopic('bursts', 1)
  await bench.openMessages('bursts')
  await expect(page.getByText('bursts is empty')).toBeVisible()
  const bar = page.getByRole('group', { name: 'Live tail' })
  // A link cannot carry this query.
  await bench.search('js:offset !== 1')
  await bench.startAt('Live')
  await expect(bar.getByText('live', { exact: true })).toBeVisible()
  const producer = kafkaClient().producer()
  await producer.connect()
  await producer.send({ topic: 'bursts', messages: named('burst', 10_003).map(key => ({ key, value: 'live' })) })
  await producer.disconnect()
  await expect(bar).toContainText('10,002 received10,000 listed')
  await bar.getByRole('button', { name: 'Pause' }).click()
  await messagesTable(page).evaluate(grid => grid.scrollTo(0, grid.scrollHeight))
  await messagesTable(page).getByRole('row', { name: '2 records skipped' }).getByRole('button', { name: 'Open' }).click()
  await expect(positionButton(page)).toContainText('Offsets 0:0..2')
  await expect(searchProgress(page)).toContainText('Done')
  await expect(recordRows(page)).toHaveText([/Key/, /burst-1/, /burst-3/])
  const tabs = openTabs(page).filter({ hasText: 'bursts' })
  await tabs.last().click({ button: 'middle' })
  await expect(bar).toContainText('10,000 listed')
  await tabs.click({ button: 'middle' })
})

test('says that a topic is empty, and offers to produce', async () => {
  const bench = workbench(page)
  await bench.createTopic('nothing-here', 1)
  await bench.openMessages('nothing-here').catch(() => undefined)
  await expect(page.getByText('nothing-here is empty')).toBeVisible()
})

/** All keys go to one partition, so that the last key is in the last row. */
async function send(to: string, keys: readonly string[]): Promise<void> {
  const producer = kafkaClient().producer()
  await producer.connect()
  await producer.send({ topic: to, messages: keys.map(key => ({ key, value: '{}', partition: 0 })) })
  await producer.disconnect()
}
const named = (name: string, length: number): string[] => Array.from({ length }, (_, index) => `${name}-${index + 1}`)
const keyCell = (key: string) => messagesTable(page).getByRole('gridcell', { name: key, exact: true })

test('follows the newest record until the user scrolls away, then counts new records', async () => {
  await page.getByRole('tree').getByText(topic, { exact: true }).first().dblclick()
  expect(await page.evaluate(() => String(getSelection()))).toBe('')
  await workbench(page).openMessages(topic)
  await workbench(page).startAt('Newest')
  await expect(recordRows(page).nth(5)).toBeVisible()
  await send(topic, named('first', 40))
  await expect(keyCell('first-40')).toBeInViewport()
  await page.setViewportSize({ width: 1440, height: 1000 })
  await expect(keyCell('first-40')).toBeInViewport()
  await page.setViewportSize({ width: 1440, height: 900 })
  await send(topic, named('second', 40))
  await expect(keyCell('second-40')).toBeInViewport()
  await messagesTable(page).hover()
  await page.mouse.wheel(0, 2_500)
  await expect(keyCell('second-40')).toBeHidden()
  await send(topic, named('third', 56))
  await page.getByRole('button', { name: '56 new' }).click()
  await expect(keyCell('third-56')).toBeInViewport()
  await send(topic, ['last'])
  await expect(keyCell('last')).toBeInViewport()
  // The inspector takes the lower half of the list: the selected row stays in view, and new records no longer move it.
  await keyCell('last').click()
  await expect(inspector(page)).toBeVisible()
  await send(topic, named('later', 40))
  await expect(page.getByRole('button', { name: '40 new' })).toBeVisible()
  await expect(keyCell('last')).toBeInViewport()
  await page.keyboard.press('Escape')
})

test('shows no old records of a topic that was deleted and created again', async () => {
  const admin = kafkaClient().admin()
  await admin.connect()
  const created = [{ topic: 'short-lived', numPartitions: 1 }]
  await createTopics(admin, created)
  await send('short-lived', ['old'])
  await workbench(page).openMessages('short-lived')
  await keyCell('old').click()
  await deleteTopic(admin, 'short-lived')
  await createTopics(admin, created)
  await expect(page.getByText('short-lived is empty')).toBeVisible()
  await expect(keyCell('old')).toHaveCount(0)
  await expect(page.getByRole('region', { name: 'Inspector' }).filter({ visible: true })).toHaveCount(0)
  await send('short-lived', ['new'])
  await expect(keyCell('new')).toBeVisible()
  await admin.disconnect()
})

test('sorts matches like the list, says what was searched, and continues with the whole topic', async () => {
  await workbench(page).openMessages(topic)
  await workbench(page).startAt('At time', '2026-01-01 00:50:00')
  await workbench(page).search('"number":30')
  const strip = searchProgress(page)
  await expect(positionButton(page)).toHaveText('From 2026-01-01 00:50:00')
  await expect(page.getByRole('status').filter({ hasText: /^100 found$/ })).toBeVisible()
  await strip.getByRole('button', { name: 'Search the whole topic' }).click()
  await expect(positionButton(page)).toHaveText('Newest first')
  await expect(strip.getByRole('button', { name: 'Search the whole topic' })).toHaveCount(0)
  await expect(page.getByRole('status').filter({ hasText: /^111 found$/ })).toBeVisible()
  const keys = () => messagesTable(page).getByRole('gridcell', { name: /^K-/ }).allTextContents()
  await expect.poll(keys).toContain('K-3099')
  const numbers = (await keys()).map(key => Number(key.slice(2)))
  expect(numbers.length).toBeGreaterThan(10)
  expect(numbers).toEqual(numbers.toSorted((a, b) => b - a))
  await test.step('offers the records that have arrived since, and adds their matches', async () => {
    await page.getByRole('tab', { name: 'Partitions' }).click()
    await send(topic, ['other', '"number":30'])
    await page.getByRole('tab', { name: 'Messages' }).click()
    await strip.getByRole('button', { name: 'Search up to 2 new records' }).click()
    await expect(page.getByRole('status').filter({ hasText: /^112 found$/ })).toBeVisible()
    await expect(keyCell('"number":30')).toBeInViewport()
    await expect(strip.getByRole('button')).toHaveText([/^Done/])
  })
  await page.getByRole('button', { name: 'Clear the search' }).click()
})

test('keeps the choices while another view is shown, and after a reload', async () => {
  await workbench(page).openMessages(topic)
  await workbench(page).startAt('At offset', '1000')
  await page.getByRole('button', { name: 'View', exact: true }).click()
  await page.getByRole('combobox', { name: 'Isolation' }).click()
  await page.getByRole('option', { name: 'Read uncommitted' }).click()
  await page.getByRole('button', { name: 'Choose partitions' }).click()
  await page.getByRole('menuitemcheckbox', { name: 'Partition 1' }).click()
  await page.keyboard.press('Escape')
  await page.keyboard.press('Escape')
  await expect(keyOf(3_001)).toBeVisible()
  await messagesTable(page).hover()
  await page.mouse.wheel(0, 5_000)
  await expect(keyOf(3_001)).toBeHidden()
  await expect(keyOf(3_571)).toBeVisible()
  await keyOf(3_571).click()
  const isAsBefore = async () => {
    await expect(positionButton(page)).toHaveText('From offset 1,000')
    await expect(page.getByRole('group', { name: 'Reading options' })).toContainText(/Partition 1\s*Read uncommitted/)
    await expect(recordRows(page).filter({ hasText: 'K-3571' })).toHaveAttribute('aria-selected', 'true')
    await expect(keyOf(3_571)).toBeInViewport()
    await expect.poll(firstShown).toBe(top)
  }
  const firstShown = () =>
    messagesTable(page).evaluate(grid => {
      const { x, y } = grid.getBoundingClientRect()
      const row = document.elementFromPoint(x + 20, y + 45)?.closest('[role=row]')
      return row?.querySelector('[data-column=key]')?.textContent
    })
  await expect(page.getByRole('region', { name: 'Inspector' })).toContainText('3571')
  // The list may scroll once more after the inspector has taken its lower half.
  await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))))
  const top = await firstShown()
  await page.getByRole('tab', { name: 'Partitions' }).click()
  await expect(messagesTable(page)).toBeHidden()
  await page.goBack()
  await isAsBefore()
  await page.goForward()
  await expect(messagesTable(page)).toBeHidden()
  await page.getByRole('tab', { name: 'Messages' }).click()
  await isAsBefore()
  await page.reload()
  await isAsBefore()
  await expect(page.getByRole('region', { name: 'Inspector' })).toContainText('3571')
})

test('compares two records in one dialog, however many tabs are open', async () => {
  const admin = kafkaClient().admin()
  await admin.connect()
  await createTopics(admin, [{ topic: 'beside', numPartitions: 1 }])
  await admin.disconnect()
  await send('beside', ['one'])
  await workbench(page).openMessages('beside')
  await keyCell('one').click()
  await expect(page.getByRole('region', { name: 'Inspector' })).toBeVisible()
  await workbench(page).openMessages(topic)
  await recordRows(page).nth(14).click()
  await recordRows(page)
    .nth(15)
    .click({ modifiers: ['ControlOrMeta'] })
  await recordRows(page).nth(15).click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Compare selected records' }).click()
  await expect(page.getByRole('dialog').getByText(`Local · ${topic}`)).toHaveCount(2)
  await expect(page.getByRole('dialog', { name: 'Compare two records' })).toHaveCount(1)
  await page.keyboard.press('Escape')
  await expect(page.getByRole('dialog')).toHaveCount(0)
})
