import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, type Page } from '@playwright/test'
import kafkajs from 'kafkajs'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import {
  batchAttributeBits,
  batchHeaderBytes,
  readBatchHeader,
  stampCrc,
  writeBatchHeader,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { batchEnd } from '../../../broker-core/kafka/records/batch-iterator.ts'
import type { ServeProcess } from '../../helpers/app/serve-process.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import {
  copiedText,
  inspector as inspectorOf,
  messagesTable,
  openWorkbench,
  positionButton,
  queryInput,
  recordRows,
  workbench,
} from '../../helpers/app/browser-workbench.ts'

const firstMs = Date.UTC(2026, 5, 1, 12)
const hostile = '<b onclick="window.hacked=1">bold</b>'
const rightToLeft = 'مرحبا \u202Ebackwards 👩‍👩‍👧'

let server: ServeProcess
let page: Page
let kafka: kafkajs.Kafka
test.beforeAll(async ({ browser, serve }) => {
  server = serve
  kafka = createTestKafka(server.bootstrap)
  await fill()
  page = await browser.newPage({
    viewport: { width: 1440, height: 900 },
    timezoneId: 'Europe/Berlin',
    permissions: ['clipboard-read', 'clipboard-write'],
  })
  await openWorkbench(page, serve.workbench)
  await expect(page.getByRole('tree').getByText('odd-things')).toBeVisible()
})
test.afterAll(() => page.close())

async function fill(): Promise<void> {
  const admin = kafka.admin()
  await admin.connect()
  const configEntries = [{ name: 'retention.ms', value: '-1' }]
  const topics = ['ledger', 'odd-things', 'half-damaged'].map(topic => ({ topic, numPartitions: 2, configEntries }))
  await createTopics(admin, topics)
  await admin.disconnect()
  await fillLedger()
  await fillOddThings()
  await fillHalfDamaged()
}

/** Stores a batch that cannot be decompressed between two valid ones. The broker would reject it, so its file is changed. */
async function fillHalfDamaged(): Promise<void> {
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  // The second batch is too large for the broker to serve it from memory.
  for (const values of [['in front'], ['lost 1', 'lost 2', 'lost 3'.repeat(1000)], ['behind']])
    await producer.send({ topic: 'half-damaged', messages: values.map(value => ({ partition: 0, value })) })
  await producer.disconnect()
  const names = readdirSync(server.dataFolder, { recursive: true, encoding: 'utf8' })
  const path = join(server.dataFolder, names.find(name => /half-damaged-0.\d+\.log$/.test(name))!)
  const segment = readFileSync(path)
  const at = batchEnd(segment, 0)
  writeBatchHeader(segment, at, { ...readBatchHeader(segment, at), attributes: batchAttributeBits({ compression: 'zstd' }) })
  segment.write('nonsense', at + batchHeaderBytes)
  stampCrc(segment, at, crc32c)
  writeFileSync(path, segment, { flag: 'r+' })
}

/** Writes two committed records, with two of an aborted transaction between them. */
async function fillLedger(): Promise<void> {
  const producer = kafka.producer({ transactionalId: 'ledger', maxInFlightRequests: 1, idempotent: true })
  await producer.connect()
  const send = async (keys: readonly string[], isCommitted: boolean) => {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'ledger', messages: keys.map(key => ({ partition: 0, key, value: '{"amount":12.5}' })) })
    await (isCommitted ? transaction.commit() : transaction.abort())
  }
  await send(['kept-1'], true)
  await send(['undone-1', 'undone-2'], false)
  await send(['kept-2'], true)
  await producer.disconnect()
}

async function fillOddThings(): Promise<void> {
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  const timestamp = (step: number) => String(firstMs + step * 1_000)
  await producer.send({
    topic: 'odd-things',
    messages: [
      {
        partition: 0,
        key: hostile,
        value: '{"id":"A-1","ledger":9007199254740993,"lines":[{"sku":"s1"}]}',
        timestamp: timestamp(0),
      },
      { partition: 0, key: 'late', value: rightToLeft, timestamp: timestamp(-60), headers: { [hostile]: hostile } },
      { partition: 0, key: null, value: 'without a key', timestamp: timestamp(2) },
      { partition: 0, key: 'gone', value: null, timestamp: timestamp(3) },
      { partition: 1, key: 'other', value: Buffer.from([0xff, 0xfe, 0x00, 0x9f]), timestamp: timestamp(4) },
    ],
  })
  await producer.disconnect()
}

async function open(topic: string): Promise<void> {
  await page.evaluate(hash => (location.hash = hash), `#/local/topic/${topic}/messages`)
  await expect(messagesTable(page).getByRole('gridcell').first()).toBeVisible()
}

const row = (text: string | RegExp) => recordRows(page).filter({ hasText: text })
const copied = (entry: string, of: string): Promise<string> =>
  copiedText(page, async () => {
    await row(of).click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Copy', exact: true }).click()
    await page.getByRole('menuitem', { name: entry, exact: true }).click()
  })

test('hides aborted records with read committed, and strikes them through with read uncommitted', async () => {
  await open('ledger')
  await expect(row('kept-2')).toBeVisible()
  await expect(row('undone')).toHaveCount(0)
  await page.getByRole('button', { name: 'View', exact: true }).click()
  await page.getByRole('combobox', { name: 'Isolation' }).click()
  await page.getByRole('option', { name: 'Read uncommitted' }).click()
  await expect(row('undone')).toHaveCount(2)
  await expect(row('undone-1')).toContainText('aborted')
  await expect(row('undone-1').getByRole('gridcell').last()).toHaveCSS('text-decoration-line', 'line-through')
  await page.getByRole('checkbox', { name: 'Show transaction markers' }).check()
  await page.keyboard.press('Escape')
  await expect(row('abort marker')).toHaveCount(1)
  await expect(row('commit marker')).toHaveCount(2)
})

test('shows missing keys, tombstones, timestamps that run backwards and hostile text', async () => {
  await open('odd-things')
  await expect(row('without a key')).toContainText('∅')
  await expect(row('gone')).toContainText('tombstone')
  await expect(row('late').getByRole('img', { name: 'out of order' })).toBeVisible()
  await expect(row('late')).toContainText(`${hostile}=${hostile}`)
  await expect(row('A-1')).toContainText(hostile)
  await expect(messagesTable(page).locator('b')).toHaveCount(0)
  await row(hostile).first().click()
  expect(await page.evaluate(() => 'hacked' in window)).toBe(false)
  await expect(page.getByTitle('Ordered by create time, partition, offset').filter({ visible: true }).first()).toBeVisible()
})

test('shows damaged records as a row, with their bytes in the inspector, and reads the records after them', async () => {
  await open('half-damaged')
  // The first row has the titles.
  await expect(recordRows(page)).toHaveText([/Offset/, /behind/, /damaged.*Offsets 1 to 3: cannot be decompressed/, /in front/])
  await row('damaged').click()
  const inspector = page.getByRole('region', { name: 'Inspector' })
  await expect(inspector).toContainText('Offsets 1 to 3 cannot be read: cannot be decompressed')
  await expect(inspector.getByRole('grid', { name: 'Bytes of the value' })).toContainText('sense')
  await expect(inspector.getByRole('button', { name: 'Edit and resend' })).toBeDisabled()
})

test('moves through the rows with the arrow keys, and shows each in the inspector', async () => {
  await open('odd-things')
  await workbench(page).startAt('Oldest')
  await expect(row('A-1')).toBeVisible()
  await messagesTable(page).focus()
  await page.keyboard.press('Home')
  await expect(page.getByRole('region', { name: 'Inspector' })).toContainText('A-1')
  await page.keyboard.press('ArrowDown')
  await expect(page.getByRole('region', { name: 'Inspector' })).toContainText('backwards')
  await page.keyboard.press('End')
  await expect(recordRows(page).last()).toHaveAttribute('aria-selected', 'true')
})

test('copies every digit and every byte', async () => {
  await open('odd-things')
  expect(await copied('Value', 'A-1')).toBe('{"id":"A-1","ledger":9007199254740993,"lines":[{"sku":"s1"}]}')
  expect(await copied('Record as JSON', 'A-1')).toContain('"ledger":9007199254740993')
  expect(await copied('kcat command to resend it', 'other')).toContain(
    String.raw`printf '\157\164\150\145\162\001\377\376\000\237' | kcat -P -b ${server.bootstrap}`,
  )
  expect(await copied('Python code', 'A-1')).toContain('TopicPartition("odd-things", 0, 0)')

  await test.step('copies a cell, the selected records, or the selected text', async () => {
    const key = row('late').locator('[data-column=key]')
    await key.click({ button: 'right' })
    await page.getByRole('menuitem', { name: 'Copy', exact: true }).click()
    expect(await copiedText(page, () => page.getByRole('menuitem', { name: 'Cell' }).click())).toBe('late')
    await row('A-1').click({ modifiers: ['ControlOrMeta'] })
    const pressCopy = () => copiedText(page, () => page.keyboard.press('ControlOrMeta+c'))
    expect(await pressCopy()).toMatch(/^Time\t.*\n.*9007199254740993.*\n.*\tlate\t.*$/)
    await key.selectText()
    expect((await pressCopy()).trim()).toBe('late')
    await row('gone').click()
  })

  await test.step('filters by any cell', async () => {
    const cells = [
      ['late', 'key'],
      ['late', 'time'],
      ['late', 'headers'],
      ['late', 'value'],
      ['A-1', 'value'],
      ['A-1', 'first id'],
      ['other', 'partition'],
    ] as const
    for (const [text, column] of cells) {
      await inspectorOf(page).getByRole('button', { name: /close/i }).first().click()
      await row(text)
        .locator(`[data-column="${column}"]`)
        .click({ button: 'right', position: { x: 30, y: 8 } })
      await page.getByRole('menuitem', { name: 'Filter by this' }).click()
      await expect(page.getByRole('status').filter({ hasText: /^1 found$/ }), column).toBeVisible()
      await expect(row(text)).toBeVisible()
      await queryInput(page).fill('')
    }
  })
})

test('selects a range of the histogram with the keys', async () => {
  await open('odd-things')
  await row('A-1').click()
  await page.keyboard.press('Escape')
  await page.getByRole('slider', { name: 'Records over time' }).focus()
  await page.keyboard.press('End')
  await page.keyboard.press('Shift+PageUp')
  await page.keyboard.press('Enter')
  await expect(positionButton(page)).toHaveText(/^2026-06-01 .* to /)
  await expect(row('other')).toBeVisible()
  await expect(row('late')).toHaveCount(0)
})

test('selects a record when it opens the messages around it, and shows earlier ones too', async () => {
  await open('odd-things')
  await workbench(page).startAt('Oldest')
  await row('without a key').click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Show surrounding records' }).click()
  await expect(positionButton(page)).toHaveText(/^Around \d:\d/)
  await expect(row('without a key')).toHaveAttribute('aria-selected', 'true')
  await expect(row('A-1')).toBeVisible()
})

test('follows a key through all topics, and shows what happened to a record', async () => {
  await open('ledger')
  await row('kept-1').getByText('kept-1').first().click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Find in all topics' }).click()
  await expect(page).toHaveURL(/messages\/all\/.*query\/kept-1/)
  await row('kept-1').click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'What happened to this record?' }).click()
  const history = page.getByRole('region', { name: 'Record history' })
  await expect(history).toContainText('None of its consumers is known to produce to a topic.')
  await expect(page).toHaveURL(/messages\/all/)

  const enterInPalette = async (text: string) => {
    await page.keyboard.press('Control+k')
    await page.getByRole('dialog').getByRole('combobox').fill(text)
    await page.keyboard.press('Enter')
  }
  // The same link works again after the inspector was closed.
  for (let time = 0; time < 2; time++) {
    await enterInPalette('ledger-0 @ 512,404')
    await expect(history).toContainText('This offset has not been written yet')
    await page.getByRole('button', { name: 'Close the inspector' }).click()
    await expect(history).toBeHidden()
  }
  await page.goto(page.url().replace(/#.*/, '#/local/topic/ledger/messages/record/0/0/selected/0:0/history/7'))
  await expect(inspectorOf(page)).toContainText('has reused this offset')

  await test.step('explains a rejected record, which has only a key', async () => {
    const producer = kafka.producer({ retry: { retries: 0 } })
    await producer.connect()
    const messages = [{ key: 'too-large', value: 'x'.repeat(1_100_000) }]
    await expect(producer.send({ topic: 'ledger', messages })).rejects.toThrow(/larger/)
    await producer.disconnect()
    await page.goto(page.url().replace(/#.*/, '#/local/topic/ledger/messages/query/key:too-large'))
    await expect(page.getByText('The newest record with this key was rejected.')).toBeVisible()
    await page.getByRole('button', { name: 'What happened to this record?' }).click()
    await expect(history).toContainText('MESSAGE_TOO_LARGE')
    await page.keyboard.press('Escape')
  })
})

test('copies a record to the Produce page for editing', async () => {
  await open('odd-things')
  await row('A-1').click({ button: 'right' })
  expect(await page.getByRole('menuitem').count()).toBeLessThanOrEqual(16)
  await page.getByRole('menuitem', { name: 'Edit and resend…' }).click()
  await expect(page.getByRole('button', { name: 'Send record' })).toBeVisible()
  await expect(page.getByRole('textbox', { name: 'Key' }).first()).toHaveValue(hostile)
  await expect(page.getByRole('combobox', { name: 'Encoding of the value' })).toHaveText('JSON')
  await expect(page.locator('.view-lines').filter({ visible: true }).first()).toContainText('"ledger": 9007199254740993')
})

test('copies rows with the whole of a long value, and every digit', async () => {
  const value = `{"id":1541815603606036481,"note":"${'x'.repeat(300_000)}","total":10.50}`
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: 'long-copies', numPartitions: 1 }])
  await producer.send({ topic: 'long-copies', messages: [{ key: 'long-1', value }] })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await open('long-copies')
  await expect(row('long-1')).toBeVisible()
  const copied = await copiedText(page, async () => {
    await page.getByRole('button', { name: 'Copy rows' }).filter({ visible: true }).click()
    await page.getByRole('menuitem', { name: 'Copy as TSV' }).click()
  })
  expect([copied.includes('\t1541815603606036481\t'), copied.includes(value)]).toEqual([true, true])
})

test('highlights a match in its row, in the histogram and in the inspector', async () => {
  const lines = Array.from({ length: 80 }, (_, index) => index)
  const note = `${'n'.repeat(210)}-end`
  const messages = lines.map(index => ({
    key: `hit-${index}`,
    value: JSON.stringify({ city: 'Lyon', lines, item: { sku: 1, title: index % 2 === 0 ? 'Headset' : 'Cable' } }),
    headers: { note },
    timestamp: String(firstMs + index * 1_000),
  }))
  const [admin, producer] = [kafka.admin(), kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: 'hits', numPartitions: 1, configEntries: [{ name: 'retention.ms', value: '-1' }] }])
  await producer.send({ topic: 'hits', messages })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await open('hits')
  await workbench(page).search('headset')
  const histogram = page.getByRole('slider', { name: 'Records over time' })
  await expect(histogram.locator('[data-layer=hits]')).toHaveCount(40)
  await expect(histogram.locator('[data-layer=searched]')).toHaveCount(80)
  await expect(row('hit-78').locator('mark')).toHaveText('Headset')

  await row('hit-78').click()
  await expect(inspectorOf(page).locator('.view-overlays [class*="match"]').first()).toBeInViewport()
  await expect(histogram).toBeHidden()
  await expect(recordRows(page).nth(22)).toBeInViewport({ ratio: 0.9 })

  await row('hit-78').click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Add column', exact: true }).click()
  await page.getByRole('menuitem', { name: 'header.note' }).click()
  await expect(row('hit-78').locator('[data-column="field header:note"]')).toContainText('n…')
  const copied = await copiedText(page, async () => {
    await page.getByRole('button', { name: 'Copy rows' }).filter({ visible: true }).click()
    await page.getByRole('menuitem', { name: 'Copy as TSV' }).click()
  })
  expect(copied).toContain(`\t${note}\t`)

  await test.step('exports the rows and columns of the table, in its order', async () => {
    const table = await copiedText(page, async () => {
      await page.getByRole('button', { name: 'Copy rows' }).filter({ visible: true }).click()
      await page.getByRole('menuitem', { name: 'Copy as CSV' }).click()
    })
    await page.getByRole('button', { name: 'Export and import' }).filter({ visible: true }).click()
    await page.getByRole('menuitem', { name: 'Export…' }).click()
    await page.getByRole('combobox', { name: 'Format' }).click()
    await page.getByRole('option', { name: 'CSV' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Export', exact: true }).click()
    const lines = readFileSync(await page.getByLabel('Written to').innerText(), 'utf8')
      .trim()
      .split('\n')
    expect(lines[1]).toContain('hit-78')
    expect(lines.map(line => line.replace(/(?<=:\d\d\.\d{3})[+-]\d\d:\d\d/, ''))).toEqual(table.split(/\r?\n/))
    await page.getByRole('button', { name: 'Done' }).click()
  })
})

test('hides empty and repeated columns until the user, the query or a record asks for them', async () => {
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: 'logs', numPartitions: 1, configEntries: [{ name: 'retention.ms', value: '-1' }] }])
  const log = {
    value: JSON.stringify({ at: new Date(firstMs), level: 'WARN', http: { status: 500 } }),
    timestamp: String(firstMs),
  }
  await producer.send({ topic: 'logs', messages: [log] })
  await open('logs')
  const cells = (column: string) => row('WARN').locator(`[data-column="${column}"]`)
  await expect(cells('value')).toHaveText('status 500')
  await expect(cells('key').or(cells('first at'))).toHaveCount(0)
  await queryInput(page).fill('at:*')
  await expect(cells('first at')).toBeVisible()
  await queryInput(page).fill('')
  await page.getByRole('button', { name: 'View', exact: true }).click()
  await page.getByRole('button', { name: 'Columns' }).click()
  await page.getByRole('menuitemcheckbox', { name: 'at Within 1 s of Time' }).click()
  await expect(cells('first at')).toBeVisible()
  await page.keyboard.press('Escape')
  await page.keyboard.press('Escape')
  await producer.send({ topic: 'logs', messages: [{ ...log, key: 'pod-1' }] })
  await expect(cells('key')).toHaveText(['pod-1', '∅'])
  await Promise.all([admin.disconnect(), producer.disconnect()])
})

test('says when a format is ambiguous, and shows the alternative after one click', async () => {
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic: 'celsius', numPartitions: 1 }])
  const messages = ['41a065c9', '41a2aaab', '41a12492'].map(hex => ({ key: '35=D\x0155=X\x01', value: Buffer.from(hex, 'hex') }))
  await producer.send({ topic: 'celsius', messages })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await open('celsius')
  await expect(row('20.0497')).toContainText('35=D␁55=X␁')
  const hint = page.getByRole('status').filter({ hasText: 'The format of the values is ambiguous' })
  await hint.getByRole('button', { name: 'Show as 32-bit integer' }).click()
  await expect(row('1101030857')).toBeVisible()
  await expect(hint).toHaveCount(0)
})

test('shows the payload of an envelope that is longer than a preview, and builds on its fields', async () => {
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  const topic = 'cdc.shopdb.public.customer_subscriptions'
  await createTopics(admin, [{ topic, numPartitions: 1 }])
  const schema = { type: 'struct', fields: Array.from({ length: 60 }, (_, index) => ({ field: `column_${index}` })) }
  const messages = ['basic', 'team', 'business'].map((plan, id) => {
    const after = { id, plan, seats: 10 + id }
    const payload = { before: { ...after, seats: 5 }, after, source: { table: 'customer_subscriptions' }, op: 'u' }
    return { key: JSON.stringify({ schema: { type: 'struct' }, payload: { id } }), value: JSON.stringify({ schema, payload }) }
  })
  await producer.send({ topic, messages })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await open(topic)
  const cell = (column: string) => row('team').locator(`[data-column="${column}"]`)
  await expect(cell('auto payload.op')).toHaveText('update')
  await expect(cell('key')).toHaveText('{"id":1}')
  await expect(cell('value')).toContainText(/^seats 5 → 11 /)

  await cell('value').getByText('seats 5 → 11').click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Filter by this' }).click()
  await expect(queryInput(page)).toHaveValue('payload.after.seats=11')
  await expect(recordRows(page)).toHaveCount(2)
  await expect(cell('auto payload.after.plan')).toHaveText('team')
  await inspectorOf(page).getByRole('radio', { name: 'Tree' }).check()
  await expect(inspectorOf(page).getByRole('treeitem', { name: /^plan/ })).toBeInViewport()
  await inspectorOf(page).getByRole('radio', { name: 'Text' }).check()
})
