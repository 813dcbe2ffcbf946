import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, type Page, test } from '@playwright/test'
import * as fc from 'fast-check'
import type { Producer } from 'kafkajs'
import type { RecordPage, RecordSession } from '../../../src-main/contract/views/records.ts'
import { moveDataDirectory } from '../../helpers/system/platform.ts'
import { newDataFolder, projectFolder, removeDataFolder, type ServeProcess, startServe } from '../../helpers/app/serve-process.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { createTestKafka, createTopics } from '../../helpers/clients/kafkajs-client.ts'
import { longBrokerTimeouts } from '../../helpers/app/shared-serve.ts'
import {
  anyChoices,
  formatCell,
  type ModelRecord,
  type ModelTopic,
  partitions,
  planRecords,
  selectRecords,
  topics,
  toView,
} from '../view-model.ts'
import { copiedText, messagesTable, openWorkbench, showPage } from '../../helpers/app/browser-workbench.ts'
import { applyChange } from '../../helpers/app/apply-change.ts'

const seed = Number(process.env['PROPERTY_SEED'] ?? 1)
const viewCount = process.env['PROPERTY_CASES'] === 'all' ? 40 : 8
/** Never the app's zone, so that a part which falls back to it fails. */
const computerZone = 'Pacific/Auckland'

test.use({ permissions: ['clipboard-read', 'clipboard-write'], timezoneId: computerZone })

let home: string
let serve: ServeProcess
let app: Awaited<ReturnType<typeof connectWorkbench>>
const logs = new Map<ModelTopic, ModelRecord[]>()

test.beforeAll(async () => {
  home = newDataFolder()
  const overrides = ['--override', 'transaction.state.log.num.partitions=1', ...longBrokerTimeouts]
  serve = await startServe({ dataFolder: moveDataDirectory(home).dataDirectory, args: ['--brokers', '1', ...overrides] })
  app = await connectWorkbench(serve.workbench)
  for (const topic of topics) logs.set(topic, await fill(topic))
})

test.afterAll(async () => {
  app.close()
  await serve.stop()
  removeDataFolder(home)
})

/** Returns the records that the topic then holds. */
async function fill(topic: ModelTopic): Promise<ModelRecord[]> {
  const kafka = createTestKafka(serve.bootstrap)
  const admin = kafka.admin()
  const producer = kafka.producer(topic === 'transactional' ? { transactionalId: topic, idempotent: true } : {})
  await Promise.all([admin.connect(), producer.connect()])
  const config = topic === 'compacted' ? { name: 'cleanup.policy', value: 'compact' } : { name: 'retention.ms', value: '-1' }
  await createTopics(admin, [{ topic, numPartitions: partitions.length, configEntries: [config] }])
  const planned = planRecords(topic)
  const log: ModelRecord[] = []
  while (planned.length > 0) log.push(...(await send(producer, topic, planned.splice(0, 8))))
  await Promise.all([admin.disconnect(), producer.disconnect()])
  if (topic !== 'compacted') return log
  for (const partition of partitions) {
    await app.call('storage.roll', { connection: 'local', topic, partition })
    await applyChange(app, { kind: 'storage.compact', topic, partition })
  }
  return log.filter(record => log.findLast(({ key }) => key === record.key) === record)
}

async function send(producer: Producer, topic: ModelTopic, records: ReturnType<typeof planRecords>): Promise<ModelRecord[]> {
  const transaction = topic === 'transactional' ? await producer.transaction() : undefined
  const messages = records.map(({ partition, key, order, timestampMs }) => ({
    partition,
    key,
    value: JSON.stringify(order),
    timestamp: String(timestampMs),
  }))
  const results = await (transaction ?? producer).send({ topic, messages })
  await (records[0]?.isAborted ? transaction?.abort() : transaction?.commit())
  return results.flatMap(({ partition, baseOffset }) =>
    records.filter(it => it.partition === partition).map((record, index) => ({ ...record, offset: Number(baseOffset) + index })),
  )
}

/** Scrolls through the list, and returns the positions of its rows from top to bottom. */
async function readScreen(page: Page): Promise<string[]> {
  const loadMore = page.getByRole('button', { name: /^Load (earlier|later)/ })
  await loadMore.evaluateAll(buttons => (buttons[0] as HTMLElement | undefined)?.click())
  return await messagesTable(page).evaluate(async grid => {
    const positionsByTop = new Map<string, number>()
    for (let topPx = -grid.scrollHeight; topPx < grid.scrollHeight; topPx += grid.clientHeight) {
      grid.scrollTop = topPx
      for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame)
      for (const row of grid.querySelectorAll('[role=row]:has([role=gridcell][data-column=offset])')) {
        const cells = ['partition', 'offset'].map(column => row.querySelector(`[data-column=${column}]`)?.textContent)
        positionsByTop.set(cells.join(), row.getBoundingClientRect().top + grid.scrollTop)
      }
    }
    return [...positionsByTop].sort((a, b) => a[1] - b[1]).map(([position]) => position)
  })
}

const splitLines = (text: string) => text.trim().split(/\r?\n/).filter(Boolean)

async function copyRows(page: Page): Promise<string[]> {
  const text = await copiedText(page, async () => {
    await page.getByRole('button', { name: 'Copy rows' }).click()
    await page.getByRole('menuitem', { name: 'Copy as CSV' }).click()
  })
  return splitLines(text)
}

async function exportRows(page: Page, name: string): Promise<string[]> {
  await page.getByRole('button', { name: 'Export and import' }).click()
  await page.getByRole('menuitem', { name: 'Export…' }).click()
  await page.getByRole('combobox', { name: 'Format' }).click()
  await page.getByRole('option', { name: 'CSV' }).click()
  await page.getByRole('textbox', { name: 'File' }).fill(`${name}.csv`)
  await page.keyboard.press('Enter')
  const path = await page.getByLabel('Written to').innerText()
  await page.getByRole('dialog').getByRole('button', { name: 'Done' }).click()
  return splitLines(readFileSync(path, 'utf8'))
}

async function browse(...args: string[]): Promise<string[]> {
  const command = [join(projectFolder, 'out', 'main', 'kafka-commands.js'), 'browse', '-b', serve.bootstrap, ...args]
  const env = { ...process.env, ...moveDataDirectory(home).env, TZ: computerZone }
  return splitLines((await promisify(execFile)(process.execPath, command, { env })).stdout)
}

const toPosition = ({ partition, offset }: ModelRecord) => `${partition},${offset}`

test('a random view has the same rows on screen, in Copy rows, in an export and in the CLI as in a model', async ({ page }) => {
  const cases = fc.sample(anyChoices, { seed, numRuns: viewCount, unbiased: true }).sort((a, b) => a.zone.localeCompare(b.zone))
  for (const [index, choices] of cases.entries()) {
    if (choices.zone !== cases[index - 1]?.zone) {
      await app.call('settings.write', { timeZone: choices.zone })
      await page.goto('about:blank')
      await openWorkbench(page, serve.workbench)
    }
    const topic = topics[index % topics.length] as ModelTopic
    const view = toView(`view-${index}`, topic, choices)
    const { name, columns } = view
    const records = selectRecords(logs.get(topic) ?? [], choices)
    await test.step(`in ${choices.zone}: ${JSON.stringify(view)}`, async () => {
      await app.call('saved.changeAnyView', { before: null, after: view })
      // A narrow list may drop the columns that identify a row.
      await page.setViewportSize({ width: 1_440, height: 900 })
      await showPage(page, `#/local/topic/${topic}/messages/view/${name}`)
      await expect(page.getByRole('button', { name: `Saved views: ${name}` })).toBeVisible()
      await expect
        .configure({ soft: true })
        .poll(() => readScreen(page), `the screen of ${name}`)
        .toEqual(records.map(toPosition))
      const copied = await copyRows(page)
      await page.setViewportSize({ width: choices.exportWindowPx, height: 900 })
      const withoutOffsets = (await exportRows(page, name)).map(line => line.replace(/(?<=:\d\d\.\d{3})[+-]\d\d:\d\d/, ''))
      expect.soft(withoutOffsets, 'the export').toEqual(copied)
      const args = ['--view', name, ...(choices.range === 'newest' ? ['--newest', '1000'] : [])]
      if (columns === null) {
        const printed = (await browse(...args, '--json')).map(line => toPosition(JSON.parse(line) as ModelRecord))
        expect.soft(printed, 'the CLI').toEqual(records.map(toPosition))
        const positions = copied.slice(1).map(line => line.split(',').slice(1, 3).join())
        expect.soft(positions, 'Copy rows').toEqual(records.map(toPosition))
      } else {
        const printed = (await browse(...args)).map(line => line.replaceAll('\t', ','))
        expect.soft(printed, 'the CLI').toEqual(copied)
        const lines = records.map(record => columns.map(column => formatCell(record, column, choices)).join())
        expect.soft(copied.slice(1), 'Copy rows').toEqual(lines)
      }
    })
  }
})

test('the newest records of a result leave no gap for the old ones of an idle partition', async () => {
  const request = {
    connection: 'local',
    topic: 'bursty',
    partitions: null,
    start: { kind: 'newest' },
    isolation: 'read-committed',
  }
  const hasIdleRows = async (options: object) => {
    const { session, anchor } = (await app.call('records.open', { ...request, ...options })) as RecordSession
    const { rows } = (await app.call('records.page', { session, direction: 'backward', from: anchor, count: 160 })) as RecordPage
    return rows.some(row => row.partition === 2)
  }
  expect(await hasIdleRows({ side: 'from-start' })).toBe(false)
  expect(await hasIdleRows({}), 'as released').toBe(true)
})
